/**
 * The history of outages as the data folder and the state Secret keep it (docs/internals/wire.md, "The history of
 * outages").
 *
 * It is gzipped JSON with the fields of `HEAD` and `CONTENT`. Times are Unix milliseconds, and a period that lasts has
 * no `end`. A history that is damaged, or whose `trust` shows an earlier mesh of the same name, is set aside in the
 * folder and replaced in the Secret. One of a later format is left alone.
 *
 * A release that does not know these optional fields drops them without losing an outage:
 *
 * - `earlierCauses` has the earlier reasons of a period of maintenance.
 * - `latestCause` has the last cause of a failure, if that is not its `cause`.
 * - `firstServers` is the timeline of the servers that clients got first. It is left out if it alone is too large.
 * - `isFinal` marks a history that was written at a shutdown. Another agent may still have run since.
 * - `watch` tells a new pod what is known of up to 64 URLs (stored-watch.ts). It is left out if it alone is too large.
 */
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import * as z from 'zod';
import { MAX_ID_BYTES } from '../../base/brands.ts';
import { isLine, isUnixMillis } from '../../base/metadata.ts';
import { quote } from '../../base/text.ts';
import { FIRST_SERVER_KINDS } from '../../memberlist/outages/flaps.ts';
import { lastPart, type Observed } from '../../memberlist/outages/outages.ts';
import { MAX_EARLIER_CAUSES, MAX_PERIODS, PERIOD_KINDS, type Timeline } from '../../memberlist/outages/timeline.ts';
import type { StoredWatch } from '../../memberlist/services/urls/watch-memory.ts';
import { EARLIER_MESH, isFromEarlierMesh, MESH_TRUST, type MeshTrust } from '../snapshot/mesh-trust.ts';
import { validEntries } from '../snapshot/snapshot.ts';
import { unpacked } from '../snapshot/stored-state.ts';
import { STORED_WATCH } from './stored-watch.ts';

const FORMAT = 1;
const MAX_MEMBERS = 2_000;
/** The most periods to store for all members together. More would make the JSON too large to be read again. */
const MAX_ALL_PERIODS = 10_000;

const time = z.number().refine(isUnixMillis);
const CAUSE = z.string().max(1_024).refine(isLine);
const ID = z.string().min(1).max(MAX_ID_BYTES);
const PERIOD = z.object({
  kind: z.enum(PERIOD_KINDS),
  cause: CAUSE,
  earlierCauses: z.array(CAUSE).max(MAX_EARLIER_CAUSES).optional().catch(undefined),
  latestCause: CAUSE.optional().catch(undefined),
  vagueness: z.int(),
  // Nothing sets or reads this field, but stored histories have it, and saving them again must not lose it.
  check: z.enum(['local', 'public']).optional().catch(undefined),
  start: time,
  end: time.optional(),
  count: z.int().min(1).max(1e9),
  workedMs: z.int().min(0),
});
const TIMELINE = z.object({ since: time, periods: validEntries(PERIOD, MAX_PERIODS) });
const FIRST_SERVER = PERIOD.extend({
  kind: z.enum([...FIRST_SERVER_KINDS, 'unobserved']),
  server: ID.optional(),
  reason: CAUSE.optional().catch(undefined),
  between: z.array(ID).max(MAX_EARLIER_CAUSES).optional().catch(undefined),
});
const FIRST_SERVERS = z.object({ since: time, periods: validEntries(FIRST_SERVER, MAX_PERIODS) });
const HEAD = z.object({ format: z.int().min(1) });
const CONTENT = z.object({
  mesh: z.string(),
  trust: MESH_TRUST,
  since: time,
  until: time,
  isFinal: z.literal(true).optional().catch(undefined),
  members: validEntries(z.tuple([ID, TIMELINE]), MAX_MEMBERS),
  firstServers: FIRST_SERVERS.optional().catch(undefined),
  watch: STORED_WATCH.optional().catch(undefined),
});

export interface StoredHistory extends Observed {
  readonly watch?: StoredWatch | undefined;
}

export type HistoryReading =
  | { readonly kind: 'found'; readonly history: StoredHistory }
  | { readonly kind: 'empty' }
  | {
      readonly kind: 'damaged' | 'earlier-mesh' | 'other-mesh' | 'later-format' | 'too-large';
      readonly problem: string;
    };

/** Decodes a stored history, or says why it cannot be used. Never rejects. */
export async function decodeHistory(bytes: Uint8Array, mesh: string, trust: MeshTrust = []): Promise<HistoryReading> {
  if (bytes.length === 0) return { kind: 'empty' };
  const content = await unpacked(bytes);
  if (content === null) return { kind: 'damaged', problem: 'it is not gzip, or is too large when it is unpacked' };
  const { format = 0 } = HEAD.safeParse(content).data ?? {};
  if (format > FORMAT) return { kind: 'later-format', problem: `a later release has written it, in format ${format}` };
  const body = CONTENT.safeParse(content).data;
  if (format === 0 || body === undefined) return { kind: 'damaged', problem: 'its content is not a history' };
  const { mesh: owner, since, until, isFinal, members, firstServers, watch } = body;
  if (owner !== mesh) return { kind: 'other-mesh', problem: `it belongs to the mesh ${quote(owner)}` };
  if (isFromEarlierMesh(body.trust, trust)) return { kind: 'earlier-mesh', problem: EARLIER_MESH };
  const valid = members.filter(([, timeline]) => isInOrder(timeline, until));
  const optional = { ...(firstServers && isInOrder(firstServers, until) && { firstServers }), ...(watch && { watch }) };
  return { kind: 'found', history: { since, until, isFinal, members: new Map(valid), ...optional } };
}

/**
 * Encodes a history as gzipped JSON, and drops the oldest outages until it fits into `maxBytes`. If that is not enough,
 * it leaves out the memory of URLs, and then the first servers. The result is empty if even the list of members does
 * not fit.
 */
export async function encodeHistory(
  observed: StoredHistory,
  mesh: string,
  maxBytes: number,
  trust?: MeshTrust,
): Promise<Uint8Array> {
  const { until, isFinal, firstServers } = observed;
  const watch = observed.watch?.urls.length === 0 ? undefined : observed.watch;
  const ends = [...observed.members.values()].flatMap(({ periods }) => periods.map(({ end = until }) => end));
  ends.sort((a, b) => b - a);
  for (let kept = Math.min(ends.length, MAX_ALL_PERIODS); ;) {
    const { since, members } = lastPart(observed, ends[kept] ?? 0);
    const json = JSON.stringify({
      format: FORMAT,
      mesh,
      trust,
      since,
      until,
      isFinal,
      members: [...members].slice(0, MAX_MEMBERS),
      firstServers,
      watch,
    });
    const bytes = await promisify(gzip)(json);
    if (bytes.length <= maxBytes) return bytes;
    if (kept === 0 && watch) return encodeHistory({ ...observed, watch: undefined }, mesh, maxBytes, trust);
    if (kept === 0 && firstServers)
      return encodeHistory({ ...observed, firstServers: undefined }, mesh, maxBytes, trust);
    if (kept === 0) return Uint8Array.of();
    kept = Math.floor((0.9 * kept * maxBytes) / bytes.length);
  }
}

/**
 * Whether the periods are in order, do not overlap, and end by `until`. `since` is not checked, because the first
 * period may have begun earlier.
 */
function isInOrder({ periods }: Timeline, until: number): boolean {
  return periods.every(
    ({ start, end = until, workedMs }, at) => start + workedMs <= end && end <= (periods[at + 1]?.start ?? until),
  );
}
