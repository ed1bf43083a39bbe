import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { decodeHistory, encodeHistory } from '../../../../src/state/history/stored-history.ts';
import { NOON } from '../../http/fixture.ts';

const period = (start: number, cause = 'its server returned 503') =>
  ({ kind: 'failure', cause, vagueness: 0, start, end: start + 5_000, count: 1, workedMs: 0 }) as const;
const since = NOON - 86_400_000;
/** Format 1, which later releases must still read. */
const stored = (periods: unknown[], changes = {}) =>
  gzipSync(
    JSON.stringify({ format: 1, mesh: 'shop', since, until: NOON, members: [['eu', { since, periods }]], ...changes }),
  );
async function historyIn(bytes: Uint8Array) {
  const reading = await decodeHistory(bytes, 'shop');
  if (reading.kind !== 'found') throw new Error(`the history is ${reading.kind}`);
  return reading.history;
}
const periodsIn = async (bytes: Uint8Array) => (await historyIn(bytes)).members.get('eu')?.periods;

describe('a stored history', () => {
  it('opens whole', async () => {
    const periods = [period(NOON - 60_000), { ...period(NOON - 9_000), end: undefined, check: 'public' }];
    const observed = { since, until: NOON, members: new Map([['eu', { since, periods }]]) };
    expect(await historyIn(stored(periods))).toEqual(observed);
    expect(await historyIn(await encodeHistory(observed, 'shop', 65_536))).toEqual(observed);
  });

  it.each([
    ['not gzip', Buffer.from('{}')],
    ['cut short', stored([]).subarray(0, 40)],
    ['not JSON', gzipSync('{')],
    ['null', gzipSync('null')],
    ['huge when unpacked', gzipSync(Buffer.alloc(40 << 20, ' '))],
    ['without a valid time', stored([], { until: 1e300 })],
  ])('is damaged if it is %s', async (_what, bytes) => {
    expect(await decodeHistory(bytes, 'shop')).toMatchObject({ kind: 'damaged' });
  });

  it.each([
    [{ format: 2 }, 'later-format'],
    [{ mesh: 'other' }, 'other-mesh'],
  ])('with %j counts as %s', async (changes, kind) => {
    expect(await decodeHistory(stored([], changes), 'shop')).toMatchObject({ kind });
  });

  it('loses a period whose cause is no line of text, and a member whose periods overlap', async () => {
    expect(await periodsIn(stored([period(NOON - 60_000, 'a\u001b[2J'), period(NOON - 9_000)]))).toHaveLength(1);
    expect(await periodsIn(stored([period(NOON - 9_000), period(NOON - 8_000)]))).toBeUndefined();
  });

  it('drops its oldest periods to fit, and then begins later', async () => {
    const members = Array.from({ length: 300 }, (_, member) => {
      const starts = Array.from(
        { length: 32 },
        (_each, at) => since + at * 2_000_000 + ((member * at * 7_919) % 999_983),
      );
      return [
        `m${member}`,
        { since, periods: starts.map((start) => period(start, `cause ${start % 7_907}`)) },
      ] as const;
    });
    const bytes = await encodeHistory({ since, until: NOON, members: new Map(members) }, 'shop', 65_536);
    const kept = await historyIn(bytes);
    expect(bytes.length).toBeLessThanOrEqual(65_536);
    expect(bytes.length).toBeGreaterThan(45_000);
    expect(kept.since).toBeGreaterThan(since);
    for (const [id, { periods }] of members)
      expect(kept.members.get(id)).toEqual({
        since: kept.since,
        periods: periods.filter(({ end }) => end > kept.since),
      });
  });
});
