import { Decoder, Encoder } from '@msgpack/msgpack';
import { MAX_ID_BYTES, type NodeId, nodeId, PLAIN_NAME } from '../base/brands.ts';
import { forLog } from '../base/for-log.ts';
import {
  API_SERVER_STATUSES,
  type ApiServerHealth,
  CHECKSUM,
  type ClusterObservations,
  endpointProblem,
  isApiMessage,
  isCertificates,
  isKubernetesVersion,
  isMusterVersion,
  isPort,
  isServerName,
  isUnixMillis,
  isWebUrl,
  labelKeyProblem,
  labelValueProblem,
  MAX_LABELS,
  MAX_POLICY_KEYS,
  MAX_RELAYS,
  type NodeMetadata,
  type PolicyState,
} from '../base/metadata.ts';
import { err, ok, type Result } from '../base/result.ts';

/** The port if the metadata of a member have none: the default of `--api-port`. */
const DEFAULT_API_PORT = 443;

/** Why metadata are invalid. */
export interface MetadataError {
  readonly code:
    | 'malformed'
    | 'endpoint_invalid'
    | 'port_invalid'
    | 'labels_invalid'
    | 'too_many_labels'
    | 'observations_invalid';
  /** One line of printable text, safe to log. */
  readonly detail: string;
}

const encoder = new Encoder({ sortKeys: true, ignoreUndefined: true });

// The decoder allocates an array before it has read any item. Arrays are short, also those of unknown extensions.
const decoder = new Decoder({ maxArrayLength: 64 });

/**
 * Encodes metadata as a MessagePack map. All keys are sorted, so equal metadata give equal bytes. The function does not check them, and 64
 * long labels can exceed `maxMetadataBytes`.
 */
export function encodeMetadata(metadata: NodeMetadata): Uint8Array {
  const { apiEndpoint, apiPort, labels, apiServerUnknown, authUrl, certificateAuthority, musterVersion } = metadata;
  return encoder.encode({
    apiEndpoint,
    apiPort,
    labels,
    apiServer: withoutEmptyMessage(metadata.apiServer),
    apiServerUnknown,
    kubernetesVersion: metadata.kubernetesVersion,
    authServer: withoutEmptyMessage(metadata.authServer),
    authUrl,
    authPublicUrl: metadata.authPublicUrl,
    hasAuthServer: metadata.hasAuthServer,
    hasDuplicate: metadata.hasDuplicate,
    certificateAuthority,
    musterVersion,
    tlsServerName: metadata.tlsServerName,
    relaysGossip: metadata.relaysGossip,
    relaysTunnels: metadata.relaysTunnels,
    relays: unlessEmpty(metadata.relays),
    tunnelRelays: unlessEmpty(metadata.tunnelRelays),
    policy: metadata.policy,
  });
}

function withoutEmptyMessage(health: ApiServerHealth | undefined): object | undefined {
  return health && { ...health, message: health.message || undefined };
}

function unlessEmpty(ids: readonly NodeId[] | undefined): readonly NodeId[] | undefined {
  return ids?.length === 0 ? undefined : ids;
}

/**
 * Decodes and checks metadata. Numbers may have any width, since other languages encode them differently. Unknown keys are ignored. A key
 * that is missing or nil gives an empty endpoint, port 443 or no labels. Never throws, whatever the bytes are.
 *
 * @returns labels in an object without a prototype, since `toString` is a valid key
 */
export function decodeMetadata(bytes: Uint8Array): Result<NodeMetadata, MetadataError> {
  let content: unknown;
  try {
    content = decoder.decode(bytes);
  } catch (error) {
    return refuse('malformed', error instanceof Error ? error.message : String(error));
  }
  if (!isMap(content)) return refuse('malformed', 'not a map');
  const apiEndpoint = content['apiEndpoint'] ?? '';
  if (typeof apiEndpoint !== 'string') return refuse('endpoint_invalid', 'apiEndpoint is not a text');
  const problem = endpointProblem(apiEndpoint);
  if (problem !== undefined) return refuse('endpoint_invalid', `apiEndpoint ${problem}`);
  const apiPort = content['apiPort'] ?? DEFAULT_API_PORT;
  if (typeof apiPort !== 'number' || !isPort(apiPort)) {
    return refuse('port_invalid', 'apiPort is not a number from 1 to 65535');
  }
  const labels = readLabels(content['labels'] ?? {});
  if (!labels.ok) return labels;
  const observations = readObservations(content);
  return observations.ok ? ok({ apiEndpoint, apiPort, labels: labels.value, ...observations.value }) : observations;
}

const decoded = new WeakMap<Uint8Array, Result<NodeMetadata, MetadataError>>();

/** {@link decodeMetadata} with a cache. The array must never change, as in a record. */
export function metadataOf(bytes: Uint8Array): Result<NodeMetadata, MetadataError> {
  const known = decoded.get(bytes);
  if (known !== undefined) return known;
  const result = decodeMetadata(bytes);
  decoded.set(bytes, result);
  return result;
}

function readLabels(content: unknown): Result<NodeMetadata['labels'], MetadataError> {
  if (!isMap(content)) return refuse('labels_invalid', 'labels are not a map');
  const entries = Object.entries(content);
  if (entries.length > MAX_LABELS)
    return refuse('too_many_labels', `${entries.length} labels, more than ${MAX_LABELS}`);
  const labels: Record<string, string> = Object.create(null);
  for (const [key, value] of entries) {
    if (typeof value !== 'string') return refuse('labels_invalid', `the label ${forLog(key)} is not a text`);
    const problem = labelKeyProblem(key) ?? labelValueProblem(value);
    if (problem !== undefined) return refuse('labels_invalid', `the label ${forLog(key)} ${problem}`);
    labels[key] = value;
  }
  return ok(labels);
}

function readObservations(content: Readonly<Record<string, unknown>>): Result<ClusterObservations, MetadataError> {
  const keys = ['apiServer', 'apiServerUnknown', 'authUrl', 'certificateAuthority', 'musterVersion'];
  const [apiServer, apiServerUnknown, authUrl, certificateAuthority, musterVersion] = keys.map(
    (key) => content[key] ?? undefined,
  );
  const health = apiServer === undefined ? undefined : readHealth(apiServer);
  if (apiServer !== undefined && health === undefined) return refuse('observations_invalid', 'apiServer is invalid');
  if (apiServerUnknown !== undefined && !isText(apiServerUnknown, isApiMessage)) {
    return refuse('observations_invalid', 'apiServerUnknown is not a short text in printable ASCII');
  }
  if (authUrl !== undefined && !isText(authUrl, isWebUrl)) {
    return refuse('observations_invalid', 'authUrl is not an absolute http:// or https:// URL without credentials');
  }
  if (certificateAuthority !== undefined && !isText(certificateAuthority, isCertificates)) {
    return refuse('observations_invalid', 'certificateAuthority is not a PEM certificate');
  }
  if (musterVersion !== undefined && !isText(musterVersion, isMusterVersion)) {
    return refuse('observations_invalid', 'musterVersion is not a version');
  }
  // Released agents accept a record with any value of these keys, and all agents must accept the same records.
  const { authPublicUrl, hasAuthServer, kubernetesVersion, tlsServerName, relaysGossip, relaysTunnels } = content;
  const authServer = readHealth(content['authServer']);
  const [relays, tunnelRelays] = [readRelays(content['relays']), readRelays(content['tunnelRelays'])];
  const policy = readPolicy(content['policy']);
  return ok({
    ...(policy === undefined ? {} : { policy }),
    ...(authServer === undefined ? {} : { authServer }),
    ...(isText(kubernetesVersion, isKubernetesVersion) ? { kubernetesVersion } : {}),
    ...(typeof relaysGossip === 'boolean' ? { relaysGossip } : {}),
    ...(typeof hasAuthServer === 'boolean' ? { hasAuthServer } : {}),
    ...(relaysTunnels === true ? { relaysTunnels } : {}),
    ...(content['hasDuplicate'] === true ? { hasDuplicate: true } : {}),
    ...(relays.length === 0 ? {} : { relays }),
    ...(tunnelRelays.length === 0 ? {} : { tunnelRelays }),
    ...(isText(authPublicUrl, isWebUrl) ? { authPublicUrl } : {}),
    ...(isText(tlsServerName, isServerName) ? { tlsServerName } : {}),
    ...(health === undefined ? {} : { apiServer: health }),
    ...(apiServerUnknown === undefined ? {} : { apiServerUnknown }),
    ...(authUrl === undefined ? {} : { authUrl }),
    ...(certificateAuthority === undefined ? {} : { certificateAuthority }),
    ...(musterVersion === undefined ? {} : { musterVersion }),
  });
}

/** The first valid ids of a list. So a member can not make all relays of the mesh watch it. */
function readRelays(content: unknown): readonly NodeId[] {
  if (!Array.isArray(content)) return [];
  const ids = content.filter((id) => isText(id, (text) => text.length <= MAX_ID_BYTES && PLAIN_NAME.test(text)));
  return [...new Set(ids)].slice(0, MAX_RELAYS).map(nodeId);
}

function readPolicy(content: unknown): PolicyState | undefined {
  if (!isMap(content)) return undefined;
  const { keys, held, enforced, problem, matchesAliases } = content;
  if (!Array.isArray(keys) || !isText(held, isChecksum)) return undefined;
  return {
    keys: keys.filter((key) => isText(key, (text) => /^[A-Za-z0-9+/]{8}$/.test(text))).slice(0, MAX_POLICY_KEYS),
    held,
    ...(isText(enforced, isChecksum) ? { enforced } : {}),
    ...(isText(problem, isApiMessage) ? { problem } : {}),
    ...(matchesAliases === true ? { matchesAliases } : {}),
  };
}

function isChecksum(text: string): boolean {
  return CHECKSUM.test(text);
}

function readHealth(content: unknown): ApiServerHealth | undefined {
  if (!isMap(content)) return undefined;
  const { since, message = '' } = content;
  const status = API_SERVER_STATUSES.find((known) => known === content['status']);
  if (status === undefined || typeof since !== 'number' || !isUnixMillis(since)) return undefined;
  return isText(message, isApiMessage) ? { status, since, message } : undefined;
}

function isText(value: unknown, isValid: (text: string) => boolean): value is string {
  return typeof value === 'string' && isValid(value);
}

/** Distinguishes a MessagePack map from other values that decode to an object. */
function isMap(content: unknown): content is Readonly<Record<string, unknown>> {
  return typeof content === 'object' && content !== null && Object.getPrototypeOf(content) === Object.prototype;
}

function refuse(code: MetadataError['code'], detail: string): Result<never, MetadataError> {
  return err({ code, detail: forLog(detail) });
}
