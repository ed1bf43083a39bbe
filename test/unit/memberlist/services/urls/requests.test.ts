import { describe, expect, it } from 'vitest';
import { named } from '../../gossiping-mesh.ts';
import { DAY, only, Rig, total, watched } from '../../rig.ts';

/** The sites whose URL gets a request about every 10 s in the next minute, without a reader. */
function requestedOften(sites: Rig): readonly string[] {
  sites.wait(1);
  sites.takeRequests();
  sites.wait(60);
  return Object.entries(sites.takeRequests())
    .flatMap(([name, count]) => (count >= 5 ? name : []))
    .toSorted();
}

describe('without a reader, the watch of URLs requests', () => {
  it.each([2, 3, 30, 300])('among %i members its own URL every 10 s, and the others in turn', (size) => {
    const sites = new Rig([...named('s', size - 1), 'own']);
    sites.wait(3_000, 10);
    const { own, ...others } = sites.takeRequests();
    expect(own).toBeCloseTo(300, -1);
    expect(total(others) / Math.min(600, 300 * (size - 1))).toBeCloseTo(1, 1);
    expect(Object.keys(others)).toHaveLength(size - 1);
    expect(Math.max(...Object.values(others))).toBeLessThanOrEqual(
      Math.min(301, Math.min(...Object.values(others)) + 3),
    );
  });

  it('the other members in turn, although one keeps changing its URL', () => {
    const sites = new Rig([...named('s', 5), 'own']);
    for (let turn = 0; turn < 250; turn += 1) {
      sites.publish('s0', { serviceUrl: `https://s0.example/${turn}` });
      sites.wait(1);
    }
    const { s0, own: _, ...others } = sites.takeRequests();
    expect(Object.values(others)).toEqual(named('s', 4).map(() => expect.closeTo(11, -0.7)));
    expect(s0).toBeLessThanOrEqual(12 + 25 + 11);
  });
});

describe('the watch of URLs requests', () => {
  it('the first three entries of a query, every 10 s', () => {
    const sites = watched({}, [...named('s', 9), 'own']);
    sites.run(1_000, {}, 1);
    const about100 = expect.closeTo(100, -1);
    expect(sites.takeRequests()).toMatchObject({
      s0: about100,
      s1: about100,
      s2: about100,
      s3: expect.closeTo(33, -1),
    });
  });

  it('the fourth entry too, while one of the first three has failed', () => {
    const sites = watched({}, [...named('s', 9), 'own']);
    sites.run(30, { s0: 502 });
    expect(requestedOften(sites)).toEqual(['own', 's0', 's1', 's2', 's3']);
    sites.run(30, { s0: 200 });
    expect(requestedOften(sites)).toEqual(['own', 's0', 's1', 's2']);
  });

  it('eight entries in all: the leaders of all queries, and then the others of the latest queries', () => {
    const groups = ['a', 'b', 'c', 'd', 'e'].map((kind) => named(kind, 4));
    const sites = new Rig([...groups.flat(), 'own']);
    for (const group of groups) sites.order(only(...group));
    expect(requestedOften(sites)).toEqual(['a0', 'b0', 'c0', 'c1', 'd0', 'd1', 'e0', 'e1', 'own']);
  });

  it('a primary as before, after any number of other queries', () => {
    const names = named('s', 30);
    const sites = watched({}, [...names, 'own']);
    for (let turn = 0; turn < 100; turn += 1) sites.order(only(`s${10 + (turn % 12)}`, `flood${turn}`));
    expect(requestedOften(sites)).toContain('s0');
  });

  it('for as long as the agent runs, so that a rare reader gets the truth', () => {
    const sites = watched({}, [...named('s', 9), 'own']);
    sites.wait(DAY + 100, 60);
    expect(requestedOften(sites)).toEqual(['own', 's0', 's1', 's2']);
  });

  it("the first entries in the agent's default order, although nobody reads the list", () => {
    const sites = new Rig([...named('s', 9), 'own']);
    sites.list.defaultOrder = sites.query.prefer;
    expect(requestedOften(sites)).toEqual(['own', 's0', 's1', 's2']);
  });

  it('as often as in a mesh of two, beside 300 members that have stopped', () => {
    const sites = watched({}, ['eu', 'own']);
    for (const name of named('s', 300)) sites.publish(name, { service: undefined });
    expect(requestedOften(sites)).toEqual(['eu', 'own']);
  });

  it.each([
    [50, 10],
    [300, 60],
  ])('in a mesh of %i every %i s', (size, seconds) => {
    const sites = watched({}, [...named('s', size - 1), 'own']);
    sites.wait(10 * seconds, 10);
    expect(sites.takeRequests()['s0']).toBeCloseTo(10, -0.5);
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
