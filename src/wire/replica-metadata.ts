import type { ClusterObservations, NodeMetadata } from '../base/metadata.ts';
import type { MetadataRules } from '../gossip/contract/metadata-rules.ts';
import type { RelayRules } from '../gossip/members/routes.ts';
import { DEFAULT_WIRE_LIMITS } from './limits.ts';
import { encodeMetadata, keysFrom, validMetadataOf } from './metadata.ts';
import { RELAY_RULES } from './relay-metadata.ts';
import { notesOf, withReplicaNotes } from './replica-notes.ts';
import { differingIn, heldWording, PRECEDENCE_RULES, SETTINGS, saysTheSame } from './replica-precedence.ts';

/**
 * The fields that list the paths by which others reach an outbound member or sign in to it. Any replica of the member
 * may provide them.
 */
const PATHS = ['relays', 'tunnelRelays', 'authServer'] as const;

const OF_POD = keysFrom('pod');

/**
 * The functions through which the core reads metadata, which are otherwise opaque to it. They cover the relays, and how
 * replicas compare and combine their metadata (docs/internals/replicas.md).
 */
export const METADATA_RULES: MetadataRules & RelayRules = {
  ...RELAY_RULES,
  precedence: PRECEDENCE_RULES,

  withBalancer(bytes) {
    const notes = notesOf(bytes);
    return notes.balanced === true ? bytes : withReplicaNotes(bytes, { ...notes, balanced: true });
  },

  differingSettings(ownBytes, heldBytes) {
    return differingIn(SETTINGS, validMetadataOf(ownBytes), validMetadataOf(heldBytes));
  },

  contradicts(ownBytes, heldBytes) {
    const own = validMetadataOf(ownBytes);
    const held = validMetadataOf(heldBytes);
    if (own === undefined) return false;
    // Contradict a held `hasDuplicate` that this replica has not observed. A single agent that these replicas have
    // replaced may have reported them as its duplicates.
    if (held?.hasDuplicate === true && own.hasDuplicate === undefined) return true;
    if (OF_POD.some((name) => !saysTheSame(name, own, held))) return true;
    if (own.passesPublicCheck !== held?.passesPublicCheck && notesOf(heldBytes).passWithdrawn !== true) return true;
    if (own.authServer !== undefined && own.authServer.status !== held?.authServer?.status) return true;
    if (statusOf(own) === undefined) return false;
    if (own.kubernetesVersion !== undefined && own.kubernetesVersion !== held?.kubernetesVersion) return true;
    const hasOtherAuthority =
      own.certificateAuthority !== undefined && own.certificateAuthority !== held?.certificateAuthority;
    return statusOf(own) !== statusOf(held ?? {}) || hasOtherAuthority;
  },

  merge(ownBytes, heldBytes) {
    const own = validMetadataOf(ownBytes);
    const held = validMetadataOf(heldBytes);
    // Keep none of the held observations if the held record has another API endpoint, because they say nothing about
    // this one.
    if (own === undefined || held?.apiEndpoint !== own.apiEndpoint) return ownBytes;
    const isAskedByOtherRelease = notesOf(heldBytes).questions.some(({ fields }) => fields.includes('musterVersion'));
    const merged = encodeMetadata({
      ...own,
      ...keptObservations(own, held),
      ...keptAuthServer(own, held),
      ...keptService(own, held),
      ...(isAskedByOtherRelease && heldWording(own, held)),
    });
    return merged.length <= DEFAULT_WIRE_LIMITS.maxMetadataBytes ? merged : ownBytes;
  },

  differingPaths(ownBytes, heldBytes) {
    return PATHS.filter((name) => pathsIn(ownBytes, name).join() !== pathsIn(heldBytes, name).join());
  },

  withPaths(ownBytes, siblingBytes) {
    const own = validMetadataOf(ownBytes);
    const sibling = validMetadataOf(siblingBytes);
    const kept = PATHS.filter((name) => {
      const ours = pathsIn(ownBytes, name);
      const theirs = pathsIn(siblingBytes, name);
      if (ours.length > theirs.length || ours.join() === theirs.join()) return false;
      // Keep the sibling's list if this replica has no paths or shares one with it. One common path is enough to reach
      // this replica after the sibling has stopped.
      return ours.length === 0 || ours.some((path) => theirs.includes(path));
    });
    if (own === undefined || kept.length === 0) return ownBytes;
    const merged = encodeMetadata({ ...own, ...Object.fromEntries(kept.map((name) => [name, sibling?.[name]])) });
    return merged.length <= DEFAULT_WIRE_LIMITS.maxMetadataBytes ? merged : ownBytes;
  },

  withoutLostPaths(siblingBytes, before, after) {
    const sibling = validMetadataOf(siblingBytes);
    const lost = PATHS.filter((name) =>
      pathsIn(siblingBytes, name).some(
        (path) => pathsIn(before, name).includes(path) && !pathsIn(after, name).includes(path),
      ),
    );
    if (sibling === undefined || lost.length === 0) return siblingBytes;
    return encodeMetadata({ ...sibling, ...Object.fromEntries(lost.map((name) => [name, undefined])) });
  },
};

/**
 * Returns the paths in one field of the metadata: the ids of relays, or a single path for an auth server that is ready.
 */
function pathsIn(bytes: Uint8Array, name: (typeof PATHS)[number]): readonly string[] {
  const metadata = validMetadataOf(bytes);
  if (name !== 'authServer') return metadata?.[name] ?? [];
  return metadata?.authServer?.status === 'READY' ? [name] : [];
}

/**
 * Returns what a replica takes over from the held record about the API server. Before its own first check, it takes all
 * observations of the endpoint. Afterwards it takes only the Kubernetes version if it has none, and the `since` time if
 * the status is the same.
 */
function keptObservations(own: NodeMetadata, held: NodeMetadata): ClusterObservations {
  if (statusOf(own) === undefined) {
    const found: readonly string[] = keysFrom('endpoint');
    return Object.fromEntries(Object.entries(held).filter(([name]) => found.includes(name)));
  }
  const { kubernetesVersion = held.kubernetesVersion } = own;
  const version = kubernetesVersion === undefined ? {} : { kubernetesVersion };
  if (own.apiServer === undefined || own.apiServer.status !== held.apiServer?.status) return version;
  return { ...version, apiServer: { ...own.apiServer, since: held.apiServer.since } };
}

/**
 * Returns the health of the auth server to publish. Before its own first check, a replica takes the held health, but
 * only for the same URL: otherwise the health of a removed auth server would stay for ever. Afterwards it takes only
 * the `since` time, if the status is the same.
 */
function keptAuthServer({ authServer: own, authUrl }: NodeMetadata, held: NodeMetadata): ClusterObservations {
  const { authServer } = held;
  if (own !== undefined)
    return { authServer: own.status === authServer?.status ? { ...own, since: authServer.since } : own };
  return authServer !== undefined && authUrl !== undefined && authUrl === held.authUrl ? { authServer } : {};
}

/**
 * Returns the replica's health of the service with the `since` time of the held record, if both have the same status.
 */
function keptService({ service: own }: NodeMetadata, { service }: NodeMetadata): ClusterObservations {
  return own !== undefined && own.status === service?.status ? { service: { ...own, since: service.since } } : {};
}

/** Returns the status of the API server, which is undefined before the first check. */
function statusOf({ apiServer, apiServerUnknown }: ClusterObservations): string | undefined {
  return apiServerUnknown === undefined ? apiServer?.status : 'UNKNOWN';
}
