import { mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { isVersion, type NodeId, nodeId, unixMillis, type Version } from '../../base/brands.ts';
import { parseJson } from '../../base/json.ts';
import { API_SERVER_STATUSES, isApiMessage, isKubernetesVersion, isUnixMillis } from '../../base/metadata.ts';
import { rawMessageOf } from '../../base/text.ts';
import { DIRECTIVE_JSON } from '../../directives/json.ts';
import type { KeptMetadata } from '../../driver/own-metadata.ts';
import { DEFAULT_GOSSIP_CONFIG } from '../../gossip/contract/config.ts';
import type { LocalDeaths } from '../../gossip/members/member-table.ts';
import { given } from '../../platform/config/read.ts';
import { formatLimit, MAX_BYTES } from '../../platform/files/limits.ts';
import { OWNER_ALL } from '../../platform/files/owner.ts';
import { codeOf } from '../../platform/files/read.ts';
import { readBytes } from '../../platform/files/read-bytes.ts';
import { writeWhole } from '../../platform/files/write.ts';
import { type Directive, MAX_DIRECTIVES } from '../../store/directive.ts';
import { MAX_DIED_AFTER, MemberRecord, PEER_STATES } from '../../store/record.ts';
import { isAddress } from '../../wire/address.ts';
import { decodeDeltaResponse } from '../../wire/decode.ts';
import { encodeDeltaResponse } from '../../wire/encode.ts';
import { DEFAULT_WIRE_LIMITS, type WireLimits } from '../../wire/limits.ts';
import { decodeMetadata, encodeMetadata } from '../../wire/metadata.ts';
import { toJson } from '../../wire/recording.ts';
import { EARLIER_MESH, isFromEarlierMesh, MESH_TRUST, type MeshTrust } from './mesh-trust.ts';

export const SNAPSHOT_FILE = 'snapshot.json';
/**
 * The format number of the snapshot. Do not raise it for a new field: after a rollback, the older agent then ignores
 * that field and keeps its members.
 */
const FORMAT = 2;
/** The default of `cluster.apiPort` that applies to a snapshot of format 1. */
const FORMAT_1_API_PORT = 443;
export const MAX_RECORDS = 10_000;
/**
 * Relaxed limits for validating stored records. The usual limits of a message protect against peers, and would refuse a
 * large snapshot.
 */
const UNLIMITED: WireLimits = {
  ...DEFAULT_WIRE_LIMITS,
  maxRecords: MAX_RECORDS,
  maxDeltaBytes: Number.MAX_SAFE_INTEGER,
  maxInvalidRecords: MAX_RECORDS,
  maxMessageBytes: Number.MAX_SAFE_INTEGER,
};

/**
 * What a node keeps across a restart: its version, the records of all other members, directives, metadata that were
 * changed over HTTP, and what it has found of the API server and the auth server.
 */
export interface Snapshot extends KeptMetadata {
  /** The text of the last valid overrides file, for a start with an invalid one. */
  readonly overrides?: string;
  readonly mesh: string;
  readonly trust?: MeshTrust;
  readonly nodeId: NodeId;
  readonly version: Version;
  readonly records: readonly MemberRecord[];
  /** Addresses of members whose records are unknown. They come from a snapshot of format 1, which stored no records. */
  readonly peers?: readonly string[];
  readonly localDeaths?: LocalDeaths;
  /** The directives of a snapshot that has just been read are not verified yet. */
  readonly directives?: readonly Directive[];
}

export interface UnusableSnapshot {
  readonly kind: 'unusable';
  readonly code: 'SNAPSHOT_DAMAGED' | 'SNAPSHOT_OTHER_MESH' | 'SNAPSHOT_UNREADABLE';
  readonly problem: string;
  readonly file: string;
  /** The new path of the file, if it could be renamed. */
  readonly setAside?: string;
}

export type SnapshotReading =
  { readonly kind: 'found'; readonly snapshot: Snapshot } | { readonly kind: 'none' } | UnusableSnapshot;

const metadataShape = z
  .object({ apiEndpoint: z.string(), apiPort: z.number(), labels: z.record(z.string(), z.string()) })
  .refine((metadata) => decodeMetadata(encodeMetadata(metadata)).ok, 'must be metadata');

const idShape = z.string().transform(nodeId);
const versionShape = z.number().refine(isVersion, 'must be a version');
const bytesShape = z.base64().transform((text) => new Uint8Array(Buffer.from(text, 'base64')));

/** The schema of a stored record. It does not check the address and the metadata; {@link validRecords} does. */
export const recordShape = z
  .object({
    id: idShape,
    version: versionShape,
    state: z.enum(PEER_STATES),
    left: z.boolean(),
    forgotten: z.boolean(),
    diedAfter: z.int().min(0).max(MAX_DIED_AFTER),
    address: z.string(),
    metadata: bytesShape,
    proof: z.object({ certificate: bytesShape, signature: bytesShape }).exactOptional(),
  })
  .transform((record) => new MemberRecord(record.id, record, record.metadata, record.proof));

export const localDeathShape = z.tuple([idShape, z.number().transform(unixMillis)]);

/** Returns the schema of a list that skips invalid entries instead of failing as a whole. */
export function validEntries<Entry>(shape: z.ZodType<Entry>, most: number): z.ZodType<Entry[]> {
  return z
    .array(z.unknown())
    .max(most)
    .transform((entries) => entries.map((entry) => shape.safeParse(entry).data).filter((entry) => entry !== undefined));
}

export const STORED_DIRECTIVES = validEntries(DIRECTIVE_JSON, MAX_DIRECTIVES);

const ownerFields = { mesh: z.string(), nodeId: z.string(), version: versionShape };
const peersShape = z.array(z.string().refine(isAddress, 'must be host:port')).max(MAX_RECORDS);

const format1Shape = z.object({
  format: z.literal(1),
  ...ownerFields,
  peers: peersShape,
  metadata: z.object({ configured: metadataShape, told: metadataShape }).optional(),
});

const format2Shape = z.object({
  format: z.literal(FORMAT),
  ...ownerFields,
  trust: MESH_TRUST,
  records: z.array(recordShape).max(MAX_RECORDS),
  peers: peersShape.optional(),
  localDeaths: z
    .array(localDeathShape)
    .transform((pairs) => new Map(pairs))
    .optional(),
  directives: STORED_DIRECTIVES.optional(),
  metadata: z.object({ configured: metadataShape, published: metadataShape }).optional(),
  overrides: z.string().optional().catch(undefined),
  apiServer: z
    .object({
      endpoint: z.string(),
      status: z.enum(API_SERVER_STATUSES),
      since: z.number().refine(isUnixMillis, 'must be a time'),
      message: z.string(),
      certificateAuthority: z.string().optional(),
      kubernetesVersion: z.string().refine(isKubernetesVersion).optional().catch(undefined),
    })
    .optional(),
  authServer: z
    .object({
      status: z.enum(API_SERVER_STATUSES),
      since: z.number().refine(isUnixMillis),
      message: z.string().refine(isApiMessage),
    })
    .optional()
    .catch(undefined),
});

const fileShape = z.discriminatedUnion('format', [format1Shape, format2Shape]);

/**
 * Reads the snapshot of a data directory. One that is unreadable, damaged or of another mesh is renamed, and never
 * prevents a start. Of another node's snapshot only the records, addresses and directives are used.
 *
 * @param now wall time, for the new name of an unusable file
 * @param defaultPort the default of `cluster.apiPort`, if the configuration has no other value
 */
export async function readSnapshot(
  directory: string,
  mesh: string,
  self: NodeId,
  now: Date,
  defaultPort?: number,
  trust: MeshTrust = [],
): Promise<SnapshotReading> {
  const file = join(directory, SNAPSHOT_FILE);
  const unusable = async (code: UnusableSnapshot['code'], problem: string): Promise<UnusableSnapshot> => ({
    kind: 'unusable',
    code,
    problem,
    file,
    ...(await setAside(file, code === 'SNAPSHOT_OTHER_MESH' ? 'other-mesh' : 'damaged', now)),
  });
  let bytes: Buffer | undefined;
  try {
    bytes = await readBytes(file, MAX_BYTES.snapshot);
  } catch (error) {
    // ENOTDIR means that there is no snapshot either. The first write reports that the directory is unusable.
    if (codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR') return { kind: 'none' };
    return unusable('SNAPSHOT_UNREADABLE', rawMessageOf(error));
  }
  const damaged = async (problem: string): Promise<SnapshotReading> => unusable('SNAPSHOT_DAMAGED', problem);
  if (bytes === undefined) return damaged(`it is larger than ${formatLimit(MAX_BYTES.snapshot)}`);
  const parsed = fileShape.safeParse(parseJson(bytes.toString()));
  if (!parsed.success) return damaged(z.prettifyError(parsed.error).replaceAll('\n', ' '));
  const content = parsed.data.format === 1 ? migrated(parsed.data, defaultPort) : parsed.data;
  const { version, records, peers, localDeaths, directives, nodeId, metadata, apiServer, authServer } = content;
  if (content.mesh !== mesh)
    return unusable('SNAPSHOT_OTHER_MESH', `it is from mesh '${content.mesh}', but this agent belongs to '${mesh}'`);
  if (isFromEarlierMesh(content.trust, trust)) return unusable('SNAPSHOT_OTHER_MESH', EARLIER_MESH);
  // Ignore a saved version that is too far ahead of the clock, because peers would refuse it. The node then starts
  // without one, and raises its version above that of its own record in the mesh.
  const latest = now.getTime() + DEFAULT_GOSSIP_CONFIG.maxVersionLead;
  const isOwn = nodeId === self;
  const own = isOwn && version <= latest ? version : (0 as Version);
  const ownOnly = { metadata, localDeaths, apiServer, authServer, overrides: content.overrides };
  const optional = given({ peers, directives, ...(isOwn && ownOnly) });
  const others = validRecords(records, self).filter(({ id }) => id !== self);
  return {
    kind: 'found',
    snapshot: { mesh, nodeId: self, version: own, records: others, ...optional },
  };
}

/**
 * Writes the snapshot to a temporary file and renames it, so that a crash leaves the old or the new snapshot.
 *
 * @param beforeRename see {@link writeWhole}
 * @throws {Error} from `node:fs` when the directory is not writable
 */
export async function writeSnapshot(directory: string, snapshot: Snapshot, beforeRename?: () => void): Promise<void> {
  await mkdir(directory, { recursive: true, mode: OWNER_ALL });
  const text = `${JSON.stringify(toJson({ format: FORMAT, ...snapshot }))}\n`;
  await writeWhole(join(directory, SNAPSHOT_FILE), text, undefined, beforeRename);
}

/**
 * Converts a snapshot of format 1 to format 2. If a port that was set over HTTP overrides the old default of
 * `cluster.apiPort`, the new default is stored as the configured value. Otherwise the changed default would look like a
 * changed setting, which discards the override.
 */
function migrated(
  { metadata, ...others }: z.infer<typeof format1Shape>,
  defaultPort: number | undefined,
): z.infer<typeof format2Shape> {
  const content = { ...others, format: FORMAT, records: [] } satisfies z.infer<typeof format2Shape>;
  if (metadata === undefined) return content;
  const { configured, told: published } = metadata;
  const overridesDefault = configured.apiPort === FORMAT_1_API_PORT && published.apiPort !== FORMAT_1_API_PORT;
  const apiPort = overridesDefault ? (defaultPort ?? configured.apiPort) : configured.apiPort;
  return { ...content, metadata: { configured: { ...configured, apiPort }, published } };
}

/** Drops stored records that would be refused as invalid if they came from a peer. They could not be displayed. */
export function validRecords(records: readonly MemberRecord[], self: NodeId): readonly MemberRecord[] {
  const bytes = encodeDeltaResponse({ source: self, mesh: '', delta: records });
  const decoded = decodeDeltaResponse(bytes, UNLIMITED);
  return decoded.ok ? decoded.value.message.delta : [];
}

/** Renames a file that cannot be used, so that nothing is lost. */
export async function setAside(file: string, why: string, now: Date): Promise<{ readonly setAside?: string }> {
  const aside = `${file}.${why}-${now.toISOString().replaceAll(/[:.]/g, '-')}`;
  try {
    await rename(file, aside);
    return { setAside: aside };
  } catch {
    return {};
  }
}
