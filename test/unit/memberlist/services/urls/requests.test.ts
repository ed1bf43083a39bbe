import { describe, expect, it } from 'vitest';
import { named } from '../../reader-stage.ts';
import { type Behaviour, DAY, NOT_READY, only, preferring, Sites, watched } from './sites.ts';

/** The sites whose URL keeps getting requests in the next minute, without a reader. */
function requestedNext(sites: Sites): readonly string[] {
  sites.wait(1);
  sites.takeRequests();
  sites.wait(60);
  return Object.keys(sites.takeRequests()).toSorted();
}

describe('the watch of URLs requests', () => {
  it('the first three entries of a query, every 10 s', () => {
    const sites = watched({}, [...named('s', 6), 'own']);
    sites.run(1_000, {}, 1);
    const about100 = expect.closeTo(100, -1);
    expect(sites.takeRequests()).toEqual({ s0: about100, s1: about100, s2: about100 });
  });

  it('the fourth entry too, while one of the first three has failed', () => {
    const sites = watched({}, [...named('s', 6), 'own']);
    sites.run(30, { s0: 502 });
    expect(requestedNext(sites)).toEqual(['s0', 's1', 's2', 's3']);
    sites.run(30, { s0: 200 });
    expect(requestedNext(sites)).toEqual(['s0', 's1', 's2']);
  });

  it('eight entries in all: the leaders of all queries, and then the others of the latest queries', () => {
    const groups = ['a', 'b', 'c', 'd', 'e'].map((kind) => named(kind, 4));
    const sites = new Sites([...groups.flat(), 'own']);
    for (const group of groups) sites.order(only(...group));
    expect(requestedNext(sites)).toEqual(['a0', 'b0', 'c0', 'c1', 'd0', 'd1', 'e0', 'e1']);
  });

  it('the leaders of the latest eight queries', () => {
    const names = named('s', 10);
    const sites = new Sites([...names, 'own']);
    for (const name of [...names.slice(0, 8), 's0', 's8', 's9']) sites.order(only(name));
    expect(requestedNext(sites)).toEqual(names.filter((name) => name !== 's1' && name !== 's2'));
  });

  it('for a day after the last read, so that a rare reader gets the truth', () => {
    const sites = watched({}, ['eu', 'own']);
    sites.wait(DAY - 100, 60);
    sites.urls['eu'] = 502;
    sites.wait(20);
    expect(sites.order()).toEqual(['own', 'eu!']);
  });

  it('nothing once the last read is a day old', () => {
    const sites = watched();
    sites.wait(DAY + 60, 60);
    expect(requestedNext(sites)).toEqual([]);
  });

  it('nothing at rest if nobody reads the list, or only a page shows it', () => {
    const sites = new Sites();
    sites.wait(60);
    sites.list.services(sites.query, true);
    sites.publish('eu', NOT_READY);
    sites.wait(10);
    sites.publish('eu');
    sites.wait(600);
    expect(sites.takeRequests()).toEqual({});
  });

  it.each([
    [50, 10],
    [300, 60],
  ])('in a mesh of %i every %i s', (size, seconds) => {
    const sites = watched({}, [...named('s', size - 1), 'own']);
    sites.wait(10 * seconds, 10);
    expect(sites.takeRequests()['s0']).toBeCloseTo(10, -0.5);
  });

  it('a failed URL until it responds, even if nobody reads the list any more', () => {
    const sites = watched();
    sites.run(20, { eu: 502 });
    sites.wait(DAY + 60, 60);
    expect(requestedNext(sites)).toEqual(['eu']);
    sites.urls['eu'] = 200;
    sites.wait(15);
    expect(requestedNext(sites)).toEqual([]);
  });

  it.each([
    [4_900, 'eu'],
    [5_100, 'eu us'],
  ])('with a limit of 5 s, so that responses after %i ms leave the leaders "%s"', (tookMs, leaders) => {
    expect(watched().run(120, { eu: { status: 200, tookMs } })).toBe(leaders);
  });

  it('again at once after a failure, so that an ingress that returns 502 loses its place within 15 s', () => {
    const sites = watched();
    expect(sites.secondsUntil('us', { eu: 502 })).toBeLessThan(15);
    const times = sites.requests.filter(({ name }) => name === 'eu').map(({ at }) => at);
    expect(times).toHaveLength(16);
    expect(sites.seconds - Math.min(...times)).toBeLessThan(2);
  });
});

const ready = (sites: Sites, turn: number) => sites.publish('eu', turn % 2 === 0 ? NOT_READY : {});
const doubt = (sites: Sites, turn: number) => sites.publish('eu', {}, turn % 2 === 0);
const newUrl = (sites: Sites, turn: number) => sites.publish('eu', { serviceUrl: `https://eu.example/${turn}` });
const twoUrls = (sites: Sites, turn: number) => newUrl(sites, turn % 2);

/** The requests to `eu` in five minutes, in which it changes its record four times a second. */
function requestsDuring(toggle: typeof ready, sites: Sites): number | undefined {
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
    expect(requestedNext(sites).length).toBeLessThanOrEqual(8);
  });
});
