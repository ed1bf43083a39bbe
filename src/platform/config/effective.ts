import { type Millis, millis } from '../../base/brands.ts';
import type { ClusterObservations } from '../../base/metadata.ts';
import { DEFAULT_GOSSIP_CONFIG, type GossipConfig } from '../../gossip/contract/config.ts';
import type { Advertised } from './advertise.ts';
import type { Group } from './draft.ts';
import type { ConfigProblem, Source } from './problem.ts';
import type { SettingKey } from './settings.ts';

/**
 * The configuration that an agent runs with: validated, complete and deeply frozen. It has the same structure as the
 * configuration file, so a setting's key is also the path of its value. The table in `settings.ts` gives each value its
 * type and says what it means.
 */
export interface EffectiveConfig extends Group<''> {
  /** Whether the agent accepts the links of outbound members. */
  readonly isRelay: boolean;
  /** Present if the agent runs in a Kubernetes pod. */
  readonly isInPod?: true;
  /**
   * Whether the settings describe an auth server. Only an outbound member has this field, because other members show
   * the same by publishing their auth server's URL.
   */
  readonly hasAuthServer?: boolean;
  /**
   * What the agent starts to publish once an auth server has reported to it. The field is present only if the settings
   * leave open whether the cluster has an auth server.
   */
  readonly possibleAuthServer?: Pick<ClusterObservations, 'authUrl' | 'hasAuthServer'>;
  /**
   * Present if the settings describe an auth server beside this agent. `localUrl` is absent if that server binds any
   * free port.
   */
  readonly authServer?: { readonly localUrl?: string };
  readonly gossip: Group<'gossip.'> & {
    /** The address that the node advertises. An outbound member has a placeholder. */
    readonly advertise: Advertised;
    readonly tls: Group<'gossip.tls.'>;
    readonly rpcTimeout: Millis;
  };
  readonly http: HttpConfig;
  readonly metrics: Group<'metrics.'>;
  readonly cluster: Group<'cluster.'>;
  readonly policy: Group<'policy.'>;
  readonly log: Group<'log.'>;
  readonly sources: Readonly<Record<SettingKey, Source>>;
  /** The probable mistakes in the settings that do not prevent a start. The field is absent if there are none. */
  readonly warnings?: readonly ConfigProblem[];
}

/** Certificate, key and CAs: each in PEM, or the path of its file. All are present or all are absent. */
export type GossipTls = Omit<Group<'gossip.tls.'>, 'identity'>;

/** Settings of the HTTP server. `basePath` has no slash at its end, and is empty for none. */
export interface HttpConfig extends Group<'http.'> {
  /** Issuer and audience are both present or both absent. */
  readonly oidc: Group<'http.oidc.'>;
  /** The certificate and the key are both present or both absent. */
  readonly tls: Group<'http.tls.'>;
  readonly burst: number;
}

const HOUR = 3_600_000;
const DAY = 24 * HOUR;

/** Whether other agents with the same id may run at the same time, either permanently or during a rolling update. */
export function isReplica(config: Pick<EffectiveConfig, 'replicated' | 'rollingUpdate'>): boolean {
  return config.replicated || config.rollingUpdate;
}

/**
 * Returns the DNS name by which this agent finds its siblings, the other pods of the same member. Returns undefined if
 * it neither calls siblings nor accepts their calls.
 */
export function siblingsNameOf({ siblings, replicated, gossip }: EffectiveConfig): string | undefined {
  return replicated && gossip.tls.cert !== undefined ? siblings : undefined;
}

/** The settings of the gossip core. Those that are not configurable have their defaults. */
export function toGossipConfig(config: EffectiveConfig): GossipConfig {
  const { mesh, gossip, relays } = config;
  return Object.freeze({
    ...DEFAULT_GOSSIP_CONFIG,
    mesh,
    gossipFactor: gossip.factor,
    gossipInterval: gossip.interval,
    stalenessThreshold: gossip.stalenessThreshold,
    deadThreshold: gossip.deadThreshold,
    deadRetention: gossip.deadRetention,
    leftRetention: gossip.leftRetention,
    tombstoneTtl: millis(Math.max(gossip.deadRetention, gossip.leftRetention) + DAY),
    ...(gossip.schedule === 'fixed' ? { fixedSchedule: true as const } : {}),
    ...(isReplica(config) ? { replicated: true as const } : {}),
    ...(config.rollingUpdate && !config.replicated ? { rollingUpdate: true as const } : {}),
    ...(relays.length > 0 ? { allowedRelays: relays } : {}),
    // With certificates, a version may be at most an hour ahead of the clock, because certificates need a correct clock
    // anyway.
    ...(gossip.tls.cert === undefined ? {} : { signed: true as const, maxVersionLead: millis(HOUR) }),
  });
}

/** Freezes plain data recursively and returns it. */
export function deepFreeze<Value>(value: Value): Value {
  // The bytes of a Buffer cannot be frozen.
  if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value) && !Object.isFrozen(value)) {
    Object.freeze(value);
    for (const inner of Object.values(value)) deepFreeze(inner);
  }
  return value;
}
