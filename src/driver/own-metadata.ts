import { isDeepStrictEqual } from 'node:util';
import { MAX_ID_BYTES } from '../base/brands.ts';
import { FIELDS } from '../base/member-fields.ts';
import {
  type AuthServerHealth,
  type ClusterObservations,
  type ClusterSettings,
  type EndpointHealth,
  MAX_RELAYS,
  type NodeMetadata,
} from '../base/metadata.ts';
import { metadataSizeProblem } from '../platform/config/conflicts.ts';
import type { EffectiveConfig } from '../platform/config/effective.ts';
import { given } from '../platform/config/read.ts';
import { DEFAULT_WIRE_LIMITS } from '../wire/limits.ts';
import { encodeMetadata, keysFrom, MAX_ANNOTATED_BYTES, validMetadataOf } from '../wire/metadata.ts';

/** The most that the core adds to the metadata of an outbound member: the key `relays`, and each id with its length. */
const RELAYS_BYTES = 8 + MAX_RELAYS * (MAX_ID_BYTES + 2);

/**
 * The role of a node with regard to relays. A `plaintext` node has no certificates, and so takes no part in relaying. A
 * `direct` node calls and is called by its peers, but does not relay.
 */
export type Role = 'plaintext' | 'direct' | 'replica' | 'relay' | 'outbound';

export function roleOf({ outbound, isRelay, replicated, gossip }: EffectiveConfig): Role {
  if (gossip.tls.cert === undefined) return 'plaintext';
  if (outbound) return 'outbound';
  if (isRelay) return 'relay';
  return replicated ? 'replica' : 'direct';
}

/** The configured and the published settings of a cluster. They differ in what was changed over HTTP. */
export interface PublishedMetadata {
  readonly configured: ClusterSettings;
  readonly published: ClusterSettings;
}

/** What the snapshot keeps of a node's own metadata. */
export interface KeptMetadata {
  /** The configured and the published settings. They are absent while the two are equal. */
  readonly metadata?: PublishedMetadata;
  /** The last known health of the API server, if there is one. */
  readonly apiServer?: EndpointHealth;
  readonly authServer?: AuthServerHealth;
}

/**
 * The observations to change. The value `undefined` removes an observation, and observations that are not named stay.
 */
export type ObservationChanges = { readonly [Key in keyof ClusterObservations]?: ClusterObservations[Key] | undefined };

/** The change that removes every observation that was made at the API server's endpoint. */
export const WITHOUT_ENDPOINT: ObservationChanges = Object.fromEntries(
  keysFrom('endpoint').map((key) => [key, undefined]),
);

/**
 * The metadata fields that are copied from the setting `cluster.NAME` of the same name. `hasAuthServer` is excluded,
 * because it also depends on other settings.
 */
const NAMED_SETTINGS = keysFrom('setting').filter((key) => key in FIELDS && key !== 'hasAuthServer');

/**
 * Returns the metadata to publish under a new configuration, or after a restart: a value that was changed over HTTP
 * stays until its setting changes.
 *
 * @param before metadata under the former configuration; undefined if that is unknown
 */
export function underConfiguration(
  configured: ClusterSettings,
  before: PublishedMetadata | undefined,
  outbound = false,
): ClusterSettings {
  if (before === undefined) return configured;
  const labelsChanged = !isDeepStrictEqual({ ...configured.labels }, { ...before.configured.labels });
  const metadata: ClusterSettings = {
    apiEndpoint: (configured.apiEndpoint === before.configured.apiEndpoint ? before.published : configured).apiEndpoint,
    apiPort: (configured.apiPort === before.configured.apiPort ? before.published : configured).apiPort,
    labels: (labelsChanged ? configured : before.published).labels,
  };
  // Fall back to the configuration if the mix of kept and new values exceeds the size limit, as an old endpoint with
  // new labels may.
  return metadataSizeProblem(metadata, { outbound }) === undefined ? metadata : configured;
}

/**
 * The metadata that a node publishes: the settings of its cluster, which may differ from the configured ones, and what
 * it observes.
 */
export class OwnMetadata {
  readonly #role: Role;
  readonly #reservedBytes: number;
  #configured: ClusterSettings;
  #published: ClusterSettings;
  #observations: ClusterObservations = {};
  #settings: ObservationChanges = {};

  constructor(configured: ClusterSettings, role: Role = 'plaintext') {
    this.#role = role;
    this.#reservedBytes = role === 'outbound' ? RELAYS_BYTES : 0;
    this.#configured = settingsOf(configured);
    this.#published = this.#configured;
  }

  get current(): ClusterSettings {
    return this.#published;
  }

  /**
   * The settings and observations, encoded for the wire. If they are too large, parts are left out in this order: the
   * certificate authority, the URLs of the auth server, all observations except the policy and the keys about relays,
   * and last the policy. At each step, the fields that are only displayed (`authServer`, `kubernetesVersion`,
   * `restartProblem`) are kept only if they fit. Annotations get only the room that is left.
   */
  get encoded(): Uint8Array {
    const fitting = this.#fitting(this.#observations);
    const bytes = encodeMetadata({ ...fitting, ...given({ annotations: this.#observations.annotations }) });
    return bytes.length + this.#reservedBytes <= MAX_ANNOTATED_BYTES ? bytes : encodeMetadata(fitting);
  }

  get warnings(): readonly string[] {
    const isLeftOut = this.#observations.annotations && !validMetadataOf(this.encoded)?.annotations;
    return isLeftOut
      ? ['The annotations are not published, because they exceed the size limit: shorten them or the labels.']
      : [];
  }

  /** Whether {@link encoded} would keep this certificate authority. */
  hasRoomForAuthority(certificateAuthority: string): boolean {
    return this.#fitting({ ...this.#observations, certificateAuthority }).certificateAuthority !== undefined;
  }

  #fitting(observed: ClusterObservations): NodeMetadata {
    const { relaysTunnels: _tunnels, tunnelRelays: _relays, annotations: _annotations, ...others } = observed;
    const { authServer, kubernetesVersion, restartProblem, ...all } = others;
    const { certificateAuthority: _, ...small } = all;
    const { authUrl: __, authPublicUrl: ___, ...smallest } = small;
    const required = { ...this.#published, ...this.#relayKeys() };
    const most = DEFAULT_WIRE_LIMITS.maxMetadataBytes - this.#reservedBytes;
    for (const observations of [all, small, smallest, given({ policy: all.policy })]) {
      for (const shown of [given({ authServer, kubernetesVersion, restartProblem }), {}]) {
        const metadata = { ...observations, ...shown, ...required };
        if (encodeMetadata(metadata).length <= most) return metadata;
      }
    }
    return required;
  }

  /** What the node has observed of its cluster. */
  get observations(): ClusterObservations {
    return this.#observations;
  }

  /** The configured and the published settings if they differ, and otherwise undefined. */
  get otherwise(): PublishedMetadata | undefined {
    const configured = this.#configured;
    const published = this.#published;
    return areEqual(configured, published) ? undefined : { configured, published };
  }

  get toKeep(): KeptMetadata {
    const { apiServer: health, authServer, certificateAuthority, kubernetesVersion } = this.#observations;
    const found = { certificateAuthority, ...given({ kubernetesVersion }) };
    const apiServer = health && { endpoint: this.#published.apiEndpoint, ...health, ...found };
    return given({ authServer, metadata: this.otherwise, apiServer });
  }

  /**
   * Replaces the published settings. If the endpoint of the API server changes, the observations of the previous
   * endpoint are removed.
   *
   * @returns whether the settings have changed
   */
  set(metadata: ClusterSettings): boolean {
    const isChanged = !areEqual(metadata, this.#published);
    if (metadata.apiEndpoint !== this.#published.apiEndpoint) this.observe(WITHOUT_ENDPOINT);
    this.#published = metadata;
    return isChanged;
  }

  /**
   * Changes the named observations, and keeps all others.
   *
   * @returns whether any has changed
   */
  observe(changes: ObservationChanges): boolean {
    const observations: ClusterObservations = given({ ...this.#observations, ...changes });
    const isChanged = !isDeepStrictEqual(observations, this.#observations);
    this.#observations = observations;
    return isChanged;
  }

  /**
   * Copies those {@link NAMED_SETTINGS} that have changed into the observations, and returns whether any observation
   * has changed. Unchanged settings are not copied, because the agent may have found a value where none is configured.
   */
  observeSettings({ annotations = {}, ...others }: ObservationChanges): boolean {
    const settings = { ...others, annotations: Object.keys(annotations).length > 0 ? annotations : undefined };
    const changed = NAMED_SETTINGS.filter((key) => settings[key] !== this.#settings[key]);
    this.#settings = settings;
    return this.observe(Object.fromEntries(changed.map((key) => [key, settings[key]])));
  }

  /** Restores after a restart what the node published before, as far as its configuration is the same. */
  restore({ metadata, apiServer, authServer }: KeptMetadata): void {
    this.#published = underConfiguration(this.#configured, metadata, this.#role === 'outbound');
    this.#observations = { ...this.#observations, ...given({ authServer }) };
    if (apiServer?.endpoint !== this.#published.apiEndpoint) return;
    const { endpoint: _, certificateAuthority, kubernetesVersion, ...health } = apiServer;
    const found = given({ certificateAuthority, kubernetesVersion });
    this.#observations = { ...this.#observations, apiServer: health, ...found };
  }

  /**
   * Applies a new configuration.
   *
   * @returns the metadata to publish, which the caller must pass to {@link set}
   */
  configure(configured: ClusterSettings): ClusterSettings {
    const before = { configured: this.#configured, published: this.#published };
    this.#configured = settingsOf(configured);
    return underConfiguration(this.#configured, before, this.#role === 'outbound');
  }

  /** Returns the metadata keys about relays for this node's role (docs/internals/outbound.md, "Records"). */
  #relayKeys(): ClusterObservations {
    const { relaysTunnels, tunnelRelays } = this.#observations;
    if (this.#role === 'plaintext') return {};
    if (this.#role === 'outbound') return tunnelRelays === undefined ? {} : { tunnelRelays };
    if (this.#role === 'replica') return { relaysGossip: false };
    return { relaysGossip: this.#role === 'relay', ...(relaysTunnels && { relaysTunnels }) };
  }
}

/** Picks the endpoint, port and labels, because the cluster configuration that callers pass has further fields. */
function settingsOf({ apiEndpoint, apiPort, labels }: ClusterSettings): ClusterSettings {
  return { apiEndpoint, apiPort, labels };
}

function areEqual(one: ClusterSettings, other: ClusterSettings): boolean {
  return Buffer.compare(encodeMetadata(one), encodeMetadata(other)) === 0;
}
