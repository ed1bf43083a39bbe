import { describe, expect, it } from 'vitest';
import { judgedJson } from '../../../../../src/memberlist/json/memberlist-json.ts';
import { READY, Rig } from '../../rig.ts';

const standby = (stalenessThreshold = 5) => new Rig(['eu', 'own'], { node: { stalenessThreshold } });
const serviceOfPrimary = (rig: Rig) => rig.list.port.members().map(judgedJson)[0]?.service;
const DOUBTS = [
  ['stall', { status: { stalled: true } }],
  ['silence', { isSilent: true }],
] as const;

describe('doubted services', () => {
  it("a single agent's doubt is a question, and its cause shows once the entry has moved", () => {
    const rig = standby();
    const message = 'the health check returned 503';
    rig.publish('eu', { service: { ...READY, message } });
    expect(rig.run(5)).toBe('eu');
    expect(serviceOfPrimary(rig)).toEqual({ url: 'https://eu.example', status: 'READY', since: expect.any(String) });
    expect(rig.run(4, { eu: 503 })).toBe('eu own');
    expect(serviceOfPrimary(rig)).toMatchObject({ status: 'READY', responds: false, message });
  });

  it.each(DOUBTS)('during a %s, a new 500 needs as many failures as at rest', (_, doubt) => {
    const rig = standby();
    rig.run(1);
    rig.takeRequests();
    Object.assign(rig, doubt).secondsUntil('own', { eu: 500 });
    expect(rig.takeRequests()['eu']).toBe(16);
  });

  it('a URL that always returns 500 counts as responding when it is back from a partition', () => {
    const rig = standby();
    rig.run(1, { eu: 500 });
    rig.isIsolated = true;
    expect(rig.run(10, { eu: 'timeout' })).toBe('eu own');
    expect(rig.run(6, { eu: 500 })).toBe('own eu');
    expect(rig.list.services(rig.query).services[0]).toMatchObject({ id: 'eu', responds: true });
  });

  it('a failed entry gets responds: false alone, keeps its status, and returns when its URL works', () => {
    const rig = standby();
    rig.publish('eu', {}, 'asking');
    expect(rig.run(1.5, { eu: 503 })).toBe('eu own');
    const last = { id: 'eu', url: 'https://eu.example', labels: { name: 'eu' }, responds: false };
    expect(rig.list.services(rig.query)).toEqual({ services: [expect.anything(), last] });
    expect(serviceOfPrimary(rig)).toMatchObject({ status: 'READY', responds: false });
    expect(rig.run(4, { eu: 200 })).toBe('own eu');
    expect(rig.list.services(rig.query).services[0]).not.toHaveProperty('responds');
  });

  it('a working URL gets a request every 10 s again after the question', () => {
    const rig = standby();
    rig.publish('eu', {}, 'asking');
    rig.run(1);
    rig.takeRequests();
    rig.publish('eu');
    rig.run(35);
    expect(rig.takeRequests()['eu']).toBe(3);
  });

  it.each(DOUBTS)('a long %s does not slow the tests, and they follow a new URL', (_, doubt) => {
    const rig = Object.assign(standby(), doubt);
    rig.run(120);
    expect(rig.takeRequests()['eu']).toBeGreaterThan(50);
    rig.publish('eu', { serviceUrl: 'https://new.example' });
    expect(rig.run(1.5, { new: 503 })).toBe('eu own');
  });

  it('the last credit of a budget suffices to confirm a failure', () => {
    const rig = standby();
    rig.publish('eu', {}, 'asking');
    rig.run(59);
    // The next request is affordable 10 s after this one.
    for (rig.takeRequests(); rig.takeRequests()['eu'] === undefined;) rig.run(0.25);
    rig.run(9);
    expect(rig.run(3, { eu: 503 })).toBe('eu own');
  });

  it.each([
    [2, 2.5],
    [5, 2.5],
    [20, 10],
  ])(
    'with stalenessThreshold %i, silence starts the tests after %d s, even if the clock jumps',
    (threshold, seconds) => {
      const rig = standby(threshold);
      rig.run(60);
      rig.takeRequests();
      Object.assign(rig, { isSilent: true, clockStepMs: 3_600_000 }).run(seconds);
      // One request may be due at rest.
      expect(rig.takeRequests()['eu'] ?? 0).toBeLessThanOrEqual(1);
      rig.run(0.5);
      expect(rig.takeRequests()['eu']).toBe(1);
    },
  );

  it.each(['question', 'URL'])(
    'a member that toggles its %s gets a burst, and then two requests in 10 s at most',
    (toggled) => {
      const rig = standby();
      for (let at = 0; at < 600; at += 1) {
        if (toggled === 'URL') rig.publish('eu', { serviceUrl: `https://eu.example/${at}` }, 'asking');
        else rig.publish('eu', {}, at % 2 === 0 ? 'asking' : 'healthy');
        rig.run(0.5);
      }
      expect(rig.takeRequests()['eu']).toBeLessThanOrEqual(12 + 2 * 30);
      // An empty budget does not delay the failover from a site that vanishes.
      rig.change('eu', {}, 'healthy');
      rig.isSilent = true;
      expect(rig.run(7, { eu: 'timeout' })).toBe('eu own');
    },
  );
});
