import { describe, expect, it } from 'vitest';
import { type Behaviour, preferring, Rig, watched } from '../../rig.ts';

const NEW = { serviceUrl: 'https://new.example' };
const OUT_OF_REACH: readonly Behaviour[] = [503, 'noConnection', 'timeout', 'unknownName', 'defaultBackend'];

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
    expect(sites.serviceOf('eu')?.cause).toMatch(/because it has replaced .*serviceUrl.* start and end a maintenance/);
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

  describe.each(OUT_OF_REACH)('with %j, beside a new pod of the reader', (behaviour) => {
    /** Returns a pod that has never seen the previous URL, and has requested this one for some seconds. */
    function newPod(seconds: number): Rig {
      const sites = new Rig([]);
      sites.query = preferring('eu', 'us');
      for (const name of ['us', 'own']) sites.publish(name);
      moved(behaviour, sites).run(seconds);
      return sites;
    }

    it.each([0, 20])('stays last in that pod if it reads the stored fault after %i s', (seconds) => {
      const before = moved(behaviour);
      before.run(30);
      const sites = newPod(seconds);
      sites.list.memory.adopt(before.list.memory.toStore());
      expect(sites.run(120)).toBe('us');
      expect(sites.serviceOf('eu')?.cause).toContain('start and end a maintenance');
      expect(sites.run(15, { new: 200 })).toBe('us eu');
    });

    it('stays last in the old pod if the new one stores its first impression', () => {
      const before = moved(behaviour);
      before.run(30);
      before.list.memory.adopt(newPod(20).list.memory.toStore());
      expect(before.run(120)).toBe('us');
    });
  });

  it('keeps its place if it moves to a private CA and has a 404 root', () => {
    const chain = { state: 'unverified', issuer: 'private', authorities: 'public' } as const;
    const sites = moved({ status: 404, chain });
    expect([sites.run(120), sites.unhealthy]).toEqual(['eu', []]);
  });

  it('keeps its place with a default backend if its certificate was for another name before too', () => {
    expect(moved('defaultBackend', watched({ eu: { status: 200, certificate: 'otherName' } })).run(120)).toBe('eu');
  });

  it('is healthy with a 404 root once the ingress has its certificate', () => {
    const sites = moved('defaultBackend');
    expect([sites.run(30), sites.run(30, { new: 404 }), sites.unhealthy]).toEqual(['eu us', 'us eu', []]);
  });
});

it('a URL that replaces one that has never worked keeps its place', () => {
  expect(moved('noConnection', watched({ eu: 'noConnection' })).run(120)).toBe('eu');
});
