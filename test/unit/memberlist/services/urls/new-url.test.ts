import { describe, expect, it } from 'vitest';
import { type Behaviour, Rig, watched } from '../../rig.ts';

const NEW = { serviceUrl: 'https://new.example' };
const OUT_OF_REACH: readonly Behaviour[] = [503, 'noConnection', 'timeout'];

function moved(behaviour: Behaviour, sites = watched()): Rig {
  sites.urls['new'] = behaviour;
  sites.publish('eu', NEW);
  return sites;
}

describe('a URL that replaces one that has worked', () => {
  it('keeps its place if it works', () => {
    expect(moved(200).run(60)).toBe('eu');
  });

  it.each(OUT_OF_REACH)('moves last with %j after a few requests, and says what clears that', (behaviour) => {
    const sites = moved(behaviour);
    expect(sites.secondsUntil('us')).toBeLessThan(12);
    expect(sites.takeRequests()['new']).toBeLessThanOrEqual(4);
    expect(sites.serviceOf('eu')?.cause).toContain('start and end a maintenance');
    expect(sites.run(300)).toBe('us');
    expect(sites.run(10, { new: 200 })).toBe('us eu');
  });

  it.each(OUT_OF_REACH)('has its place again with %j after a maintenance, and is then a warning', (behaviour) => {
    const sites = moved(behaviour);
    sites.run(30);
    sites.publish('eu', { ...NEW, serviceMaintenance: 'migration' });
    sites.publish('eu', NEW);
    expect(sites.run(120)).toBe('eu');
    expect(sites.serviceOf('eu')?.neverWorked).toBe(true);
  });

  it('keeps its place if it came during a maintenance', () => {
    const sites = watched({ new: 'noConnection' });
    sites.publish('eu', { ...NEW, serviceMaintenance: 'migration' });
    sites.publish('eu', NEW);
    expect(sites.run(120)).toBe('eu');
  });

  it('stays last after a restart of its agent, and after a second typing error', () => {
    const sites = moved('noConnection');
    sites.run(30, { other: 503 });
    sites.publish('eu', NEW, 'left');
    sites.publish('eu', NEW);
    expect(sites.run(30)).toBe('us');
    sites.publish('eu', { serviceUrl: 'https://other.example' });
    expect(sites.run(5)).toBe('us');
    expect(sites.order()).toEqual(['us', 'own', 'eu!']);
  });

  it('stays last in a new pod of the reader', () => {
    const before = moved('noConnection');
    before.run(30);
    const sites = moved('noConnection', new Rig());
    sites.list.memory.adopt(before.list.memory.toStore());
    expect(sites.run(120)).toBe('us');
    expect(sites.serviceOf('eu')?.cause).toContain('start and end a maintenance');
  });
});

it('a URL that replaces one that has never worked keeps its place', () => {
  expect(moved('noConnection', watched({ eu: 'noConnection' })).run(120)).toBe('eu');
});
