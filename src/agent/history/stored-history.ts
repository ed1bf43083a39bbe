/** The history of outages as the data folder and the state Secret keep it (docs/internals/wire.md, "The history of outages"). */
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import * as z from 'zod';
import { MAX_ID_BYTES } from '../../base/brands.ts';
import { isLine, isUnixMillis } from '../../base/metadata.ts';
import { lastPart, type Observed } from '../../memberlist/outages.ts';
import { MAX_PERIODS, PERIOD_KINDS, type Timeline } from '../../memberlist/timeline.ts';
import { validEntries } from '../../node/snapshot/snapshot.ts';
import { unpacked } from '../../node/snapshot/stored-state.ts';

const FORMAT = 1;
const MAX_MEMBERS = 2_000;
/** More periods than this would make the JSON too large to be read again. */
const MAX_ALL_PERIODS = 10_000;

const time = z.number().refine(isUnixMillis);
const PERIOD = z.object({
  kind: z.enum(PERIOD_KINDS),
  cause: z.string().max(1_024).refine(isLine),
  vagueness: z.int(),
  start: time,
  end: time.optional(),
  count: z.int().min(1).max(1e9),
  workedMs: z.int().min(0),
});
const TIMELINE = z.object({ since: time, periods: validEntries(PERIOD, MAX_PERIODS) });
const HEAD = z.object({ format: z.int().min(1), mesh: z.string() });
const CONTENT = z.object({
  since: time,
  until: time,
  members: validEntries(z.tuple([z.string().min(1).max(MAX_ID_BYTES), TIMELINE]), MAX_MEMBERS),
});

/** Never rejects. A `foreign` history is of another mesh or a later release, and must stay. A damaged one is undefined, like none. */
export async function decodeHistory(bytes: Uint8Array, mesh: string): Promise<Observed | 'foreign' | undefined> {
  const content = await unpacked(bytes);
  const [head, body] = [HEAD.safeParse(content).data, CONTENT.safeParse(content).data];
  if (head !== undefined && (head.format > FORMAT || head.mesh !== mesh)) return 'foreign';
  if (head === undefined || body === undefined) return undefined;
  return { ...body, members: new Map(body.members.filter(([, timeline]) => isInOrder(timeline, body.until))) };
}

/** Leaves out the oldest periods until the rest fits. Returns no bytes if even the list of members does not. */
export async function encodeHistory(observed: Observed, mesh: string, maxBytes: number): Promise<Uint8Array> {
  const { until } = observed;
  const ends = [...observed.members.values()].flatMap(({ periods }) => periods.map(({ end = until }) => end));
  ends.sort((a, b) => b - a);
  for (let kept = Math.min(ends.length, MAX_ALL_PERIODS); ; ) {
    const { since, members } = lastPart(observed, ends[kept] ?? 0);
    const json = JSON.stringify({ format: FORMAT, mesh, since, until, members: [...members].slice(0, MAX_MEMBERS) });
    const bytes = await promisify(gzip)(json);
    if (bytes.length <= maxBytes) return bytes;
    if (kept === 0) return Uint8Array.of();
    kept = Math.floor((0.9 * kept * maxBytes) / bytes.length);
  }
}

/** The first period may have begun before `since`. */
function isInOrder({ periods }: Timeline, until: number): boolean {
  return periods.every(
    ({ start, end = until, workedMs }, at) => start + workedMs <= end && end <= (periods[at + 1]?.start ?? until),
  );
}
