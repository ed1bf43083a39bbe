/**
 * The content of the state Secret (docs/internals/wire.md, "The state Secret").
 *
 * It is gzipped JSON, with bytes in base64. Besides `format`, `mesh`, `writtenAt` and `extension`, it has four lists,
 * which snapshot.json has too:
 *
 * - `records`, each as in `recordShape`.
 * - `peers`, each a gossip address.
 * - `localDeaths`, each the id and the time of death of a member that is dead by a local verdict.
 * - `directives`, each with `kind`, `name`, `version`, `content`, `signer` and `signature`.
 */
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import * as z from 'zod';
import { parseJson } from '../../base/json.ts';
import { quote } from '../../base/text.ts';
import { DIRECTIVE_JSON } from '../../directives/json.ts';
import { MAX_DIRECTIVES } from '../../store/directive.ts';
import { isAddress } from '../../wire/address.ts';
import { toJson } from '../../wire/recording.ts';
import { localDeathShape, MAX_RECORDS, recordShape, type Snapshot, validEntries } from './snapshot.ts';

const FORMAT = 1;
/** The largest size of the unpacked JSON. A megabyte of gzip can hold a gigabyte. */
const MAX_JSON_BYTES = 8 << 20;
/**
 * The most JSON values that are parsed, because each takes far more memory than its two or three characters. A record
 * has about 13 values.
 */
const MAX_VALUES = 400_000;
const VALUE_MARKS = Buffer.from(',[{');
/**
 * The Secret may hold twice as many directives as a node. For each kind and name it may keep a second directive, signed
 * by a key that the writing pod does not trust.
 */
const MAX_STORED_DIRECTIVES = 2 * MAX_DIRECTIVES;

/**
 * The part of a snapshot that all pods of a member share in the state Secret. It omits the node's own settings and
 * observations, because others may write the Secret, and the node would sign whatever it restored from there. `records`
 * includes the member's own record.
 */
export interface StoredState extends Required<Pick<Snapshot, 'records' | 'peers' | 'localDeaths' | 'directives'>> {
  /** The member's renewed certificate, in PEM. The key says "extension", because earlier releases store it so. */
  readonly extension?: string | undefined;
}

export const NO_STATE: StoredState = { records: [], peers: [], localDeaths: new Map(), directives: [] };

/**
 * The result of decoding the Secret. A `found` state is not verified yet. `foreign` content is from another mesh or a
 * later release, and must not be overwritten.
 */
export type StateReading =
  | { readonly kind: 'found'; readonly state: StoredState; readonly writtenAt: number }
  | { readonly kind: 'empty' }
  | { readonly kind: 'damaged' | 'foreign'; readonly problem: string };

const headShape = z.object({ format: z.int().min(1) });
const contentShape = z.object({
  mesh: z.string(),
  writtenAt: z.number(),
  records: validEntries(recordShape, MAX_RECORDS),
  peers: validEntries(z.string().refine(isAddress), MAX_RECORDS),
  localDeaths: validEntries(localDeathShape, MAX_RECORDS).transform((pairs) => new Map(pairs)),
  directives: validEntries(DIRECTIVE_JSON, MAX_STORED_DIRECTIVES),
  extension: z.string().max(16_384).optional().catch(undefined),
});

/** Decodes the stored state. It never rejects: damaged content is reported in the result. */
export async function decodeState(bytes: Uint8Array, mesh: string): Promise<StateReading> {
  if (bytes.length === 0) return { kind: 'empty' };
  const content = await unpacked(bytes);
  if (content === null)
    return { kind: 'damaged', problem: 'its content is not gzip, or is too large when it is unpacked' };
  const format = headShape.safeParse(content).data?.format;
  if (format !== undefined && format > FORMAT) {
    return { kind: 'foreign', problem: `a later release has written it, in format ${format}` };
  }
  const parsed = contentShape.safeParse(content);
  if (format === undefined || !parsed.success) return { kind: 'damaged', problem: 'its content is not a state' };
  const { mesh: owner, writtenAt, ...state } = parsed.data;
  if (owner !== mesh) return { kind: 'foreign', problem: `it belongs to the mesh ${quote(owner)}` };
  return { kind: 'found', state, writtenAt };
}

/**
 * Reads gzipped JSON that anybody may have written. Returns null if it is not gzip or is too large, and undefined if it
 * is not JSON.
 */
export async function unpacked(bytes: Uint8Array): Promise<unknown> {
  const json = await promisify(gunzip)(bytes, { maxOutputLength: MAX_JSON_BYTES }).catch(() => undefined);
  return json === undefined || !isWithinLimits(json) ? null : (parseJson(json.toString()) ?? undefined);
}

/** Encodes a state as gzipped JSON. Returns undefined if it is so large that {@link decodeState} would refuse it. */
export async function encodeState(state: StoredState, mesh: string, writtenAt: number): Promise<Buffer | undefined> {
  const { records, peers, directives } = state;
  if (Math.max(records.length, peers.length) > MAX_RECORDS || directives.length > MAX_STORED_DIRECTIVES)
    return undefined;
  const json = Buffer.from(JSON.stringify(toJson({ format: FORMAT, mesh, writtenAt, ...state })));
  return isWithinLimits(json) ? promisify(gzip)(json) : undefined;
}

function isWithinLimits(json: Buffer): boolean {
  let values = 0;
  for (const mark of VALUE_MARKS) {
    for (let at = json.indexOf(mark); at >= 0 && values <= MAX_VALUES; at = json.indexOf(mark, at + 1)) values += 1;
  }
  return json.length <= MAX_JSON_BYTES && values <= MAX_VALUES;
}
