import type { Logger } from 'pino';
import type { ClusterSettings } from '../base/metadata.ts';
import type { Result } from '../base/result.ts';
import { configChanges } from '../config/changes.ts';
import type { EffectiveConfig, GossipTls } from '../config/effective.ts';
import type { BootstrapTarget } from '../gossip/input.ts';
import type { Metrics } from '../observability/metrics.ts';

/** The parts of a node that a reload can change. */
export interface Reloadable {
  configureMetadata(configured: ClusterSettings): void;
  join(targets: readonly BootstrapTarget[]): void;
  configureTls(sources: GossipTls): void;
  setPolicyKeys(keys: readonly string[]): void;
}

export interface Reload {
  /** Applies what has changed, or notes the problems of an invalid configuration. */
  run(loaded: Result<EffectiveConfig, readonly string[]>): void;
  /** Says that the changed configuration was refused, as long as this is so. */
  warnings(): readonly string[];
  /** `cluster.apiEndpoint` of the last valid configuration. */
  readonly apiEndpoint: () => string;
  /** `cluster.labels` of the last valid configuration. */
  readonly labels: () => ClusterSettings['labels'];
  /** `gossip.tls.ca` of the last valid configuration. */
  readonly meshCa: () => string | undefined;
  /** `policy.keys` of the last valid configuration. */
  readonly policyKeys: () => readonly string[];
}

export interface ReloadOptions {
  readonly node: Reloadable;
  readonly logger: Logger;
  readonly metrics: Pick<Metrics, 'httpReloads'>;
  /** The configuration that the agent was started with. */
  readonly started: EffectiveConfig;
}

/**
 * Reloads the configuration of a running agent. It applies only the differences from the configuration that was read last, so metadata that
 * were changed over HTTP stay until their setting changes. An invalid configuration changes nothing.
 */
export function createReload({ node, logger, metrics, started }: ReloadOptions): Reload {
  let last = started;
  let refused: readonly string[] = [];

  function apply(next: EffectiveConfig): void {
    const { cluster, gossip } = next;
    node.configureMetadata(cluster);
    node.configureTls(gossip.tls);
    const known = new Set(last.gossip.bootstrapPeers.map(({ target }) => target));
    const added = gossip.bootstrapPeers.filter(({ target }) => !known.has(target));
    if (added.length > 0) node.join(added);
    const haveKeysChanged = next.policy.keys.join() !== last.policy.keys.join();
    last = next;
    if (haveKeysChanged) node.setPolicyKeys(next.policy.keys);
  }

  function run(loaded: Result<EffectiveConfig, readonly string[]>): void {
    refused = loaded.ok ? [] : loaded.error;
    metrics.httpReloads.inc({ what: 'settings', result: loaded.ok ? 'ok' : 'failed' });
    if (!loaded.ok) return;
    const next = loaded.value;
    const { reloadable } = configChanges(last, next);
    const { fixed } = configChanges(started, next);
    apply(next);
    logger.info({ code: 'RELOADED', changed: reloadable }, 'reloaded the configuration');
    if (fixed.length > 0) {
      logger.warn({ code: 'RESTART_NEEDED', settings: fixed }, 'some changed settings need a restart');
    }
  }

  return {
    run,
    apiEndpoint: () => last.cluster.apiEndpoint,
    labels: () => last.cluster.labels,
    meshCa: () => last.gossip.tls.ca,
    policyKeys: () => last.policy.keys,
    warnings: () => refused.slice(0, 1).map((problem) => `The changed configuration is not in use: ${problem}`),
  };
}
