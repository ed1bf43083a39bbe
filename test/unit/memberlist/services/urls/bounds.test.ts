// @module-tag long
import { describe, expect, it } from 'vitest';
import { named } from '../../gossiping-mesh.ts';
import { type Behaviour, NOT_READY, preferring, type Rig, total, watched } from '../../rig.ts';

const ready = (sites: Rig, turn: number) => sites.publish('eu', turn % 2 === 0 ? NOT_READY : {});
const doubt = (sites: Rig, turn: number) => sites.publish('eu', {}, turn % 2 === 0 ? 'asking' : 'healthy');
const newUrl = (sites: Rig, turn: number) => sites.publish('eu', { serviceUrl: `https://eu.example/${turn}` });
const twoUrls = (sites: Rig, turn: number) => newUrl(sites, turn % 2);

/** The requests to `eu` in five minutes, in which it changes its record four times a second. */
function requestsDuring(toggle: typeof ready, sites: Rig): number | undefined {
  sites.takeRequests();
  for (let turn = 0; turn < 1_200; turn += 1) {
    toggle(sites, turn);
    sites.run(0.25);
  }
  return sites.takeRequests()['eu'];
}

describe('the requests are bounded', () => {
  describe.each([
    ['its READY', ready],
    ['its doubt', doubt],
    ['to new URLs', newUrl],
    ['between two URLs', twoUrls],
  ])('for a member that toggles %s', (_what, toggle) => {
    it('to a burst and then two in 10 s, while its URL works', () => {
      expect(requestsDuring(toggle, watched())).toBeLessThanOrEqual(12 + 2 * 30);
    });

    it.each<Behaviour>([502, 'timeout'])('to two a second, while its URLs fail with %s', (failure) => {
      const sites = watched();
      for (const turn of [0, 1]) {
        toggle(sites, turn);
        sites.run(30, { eu: 200 });
        sites.run(30, { eu: failure });
      }
      expect(requestsDuring(toggle, sites) ?? 0).toBeLessThanOrEqual(2 * 300);
    });
  });

  it('for a reader that floods the agent with different queries: no URL gets more than at rest', () => {
    const names = named('s', 20);
    const sites = watched({}, [...names, 'own']);
    for (let turn = 0; turn < 1_200; turn += 1) {
      sites.order(preferring(`s${turn % names.length}`, `flood${turn}`));
      sites.wait(0.05);
    }
    expect(Math.max(...Object.values(sites.takeRequests()))).toBeLessThanOrEqual(7);
  });

  it('if every third request hangs', () => {
    const sites = watched();
    let count = 0;
    expect(sites.run(600, { eu: () => ((count += 1) % 3 === 0 ? 'timeout' : 200) })).toBe('eu');
    expect(count).toBeLessThan(120);
  });

  it('to one a second for bursts that end in a success, and a run of failures is still completed', () => {
    const sites = watched();
    let count = 0;
    expect(sites.run(300, { eu: () => ((count += 1) % 16 === 0 ? 200 : 502) })).toBe('eu');
    expect(count).toBeLessThanOrEqual(300);
    sites.urls['eu'] = 502;
    sites.takeRequests();
    while (sites.takeRequests()['eu'] === undefined) sites.wait(0.05);
    expect(sites.secondsUntil('us')).toBeLessThan(2);
  });

  it('to one in 2 s once a fault has lasted a minute', () => {
    const sites = watched();
    sites.secondsUntil('us', { eu: 502 });
    sites.run(60);
    sites.takeRequests();
    sites.run(60);
    expect(sites.takeRequests()['eu']).toBeLessThanOrEqual(30);
  });

  it.each<Behaviour>([502, 'noConnection', 'timeout'])(
    'to five a second if the URLs of 300 members begin to give %s, and the primary still returns soon',
    (failure) => {
      const names = named('s', 300);
      const sites = watched({}, [...names, 'own']);
      sites.wait(1_600, 10);
      // These two are the witnesses that the agent's own network works.
      for (const name of names) sites.urls[name] = ['s1', 's2'].includes(name) ? 200 : failure;
      sites.wait(300);
      sites.takeRequests();
      sites.wait(600);
      expect(total(sites.takeRequests())).toBeLessThanOrEqual(5 * 600);
      expect(sites.secondsUntil('s0', { s0: 200 })).toBeLessThan(35);
    },
  );

  it('to five a second if an agent is cut off from 300 members, whose URLs refuse at once', () => {
    const names = named('s', 300);
    const sites = watched({}, [...names, 'own']);
    for (const name of names) sites.urls[name] = 'noConnection';
    sites.isIsolated = true;
    sites.wait(3);
    expect(sites.order()).toContain('s0!');
    sites.wait(60);
    sites.takeRequests();
    sites.wait(120);
    expect(total(sites.takeRequests())).toBeLessThanOrEqual(5 * 120);
  });
});
