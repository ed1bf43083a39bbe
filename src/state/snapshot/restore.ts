import type { Logger } from 'pino';
import type { UnixMillis } from '../../base/brands.ts';
import type { NodeDirectives } from '../../driver/directives.ts';
import type { KeptMetadata, OwnMetadata } from '../../driver/own-metadata.ts';
import type { GossipCore } from '../../gossip/core.ts';
import { rejoinAddresses } from '../../gossip/joining/reconnect.ts';
import type { CoreSetup } from '../../gossip/parts.ts';
import { type EffectiveConfig, isReplica } from '../../platform/config/effective.ts';
import type { RecordVerifier } from '../../transport/signing/record-verifier.ts';
import type { MeshTrust } from './mesh-trust.ts';
import { readSnapshot, type Snapshot, type SnapshotReading } from './snapshot.ts';
import type { StoredMembers } from './stored-members.ts';
import { NO_STATE, type StoredState } from './stored-state.ts';
import { UnusedSnapshot } from './unused-snapshot.ts';

export interface RestoreOptions {
  readonly config: EffectiveConfig;
  readonly readOnlyDataDir?: string | undefined;
  readonly logger: Logger;
  /** The node's own metadata, into which the saved values are restored. */
  readonly metadata: OwnMetadata;
  /** Called with the text of the saved overrides file. */
  readonly foundOverrides?: ((text: string) => void) | undefined;
  /** The node's directives, into which the saved directives are restored. */
  readonly directives: Pick<NodeDirectives, 'restore' | 'current'>;
  readonly verifier: RecordVerifier | undefined;
  readonly members: StoredMembers;
  readonly trust: () => MeshTrust;
  readonly now: UnixMillis;
  /** Restores the content of the state Secret, and returns its verified members. */
  readonly shared?: (() => Promise<Pick<StoredState, 'records' | 'localDeaths' | 'peers'>>) | undefined;
}

export interface Restored {
  /** The part of a core's setup that depends on the snapshot. */
  readonly setup: Pick<CoreSetup, 'bootstrap' | 'formerVersion' | 'remembered' | 'localDeaths'>;
  /** Builds the snapshot to write from the current state of the core. */
  readonly snapshotOf: (core: GossipCore) => Snapshot;
  readonly unused: UnusedSnapshot | undefined;
}

/** Reads what a node knew before its restart, from the snapshot in its data directory and from its state Secret. */
export async function restore(options: RestoreOptions): Promise<Restored> {
  const { config, metadata, directives, verifier, members, trust } = options;
  const reading = await read(options);
  const snapshot = reading.kind === 'found' ? reading.snapshot : undefined;
  // The saved overrides may configure the labels again. That comes first, or the labels that were changed over HTTP
  // would be dropped as outdated.
  if (snapshot?.overrides !== undefined) options.foundOverrides?.(snapshot.overrides);
  restoreMetadata(options, snapshot ?? {});
  const { version, records: kept = [], peers } = snapshot ?? {};
  // Restore the state Secret first, because verifying the records needs the revocations of both the Secret and the
  // snapshot.
  const shared = (await options.shared?.()) ?? NO_STATE;
  // Verify the saved records again, because the snapshot may be from a time without certificates or with another CA.
  const proven = (await verifier?.proven(kept)) ?? kept;
  const { records, localDeaths } = members.hold(
    { records: proven, localDeaths: snapshot?.localDeaths ?? new Map() },
    shared,
  );
  members.dropRemoved();
  const configured = config.gossip.bootstrapPeers;
  const known = new Set(configured.map(({ target }) => target));
  const addresses = [...rejoinAddresses(members.records), ...(peers ?? []), ...shared.peers].filter(
    (address) => !known.has(address),
  );
  return {
    unused: reading.kind === 'unusable' ? new UnusedSnapshot(reading) : undefined,
    setup: {
      bootstrap: [...configured, ...addresses.map((target) => ({ target, origin: 'snapshot' as const }))],
      ...(version === undefined ? {} : { formerVersion: version }),
      ...(records.length === 0 ? {} : { remembered: records, localDeaths }),
    },
    snapshotOf: (core) => {
      const pending = core.pendingMembers();
      const others = members.complete({
        records: [...core.otherRecords(), ...pending.remembered],
        localDeaths: new Map([...core.localDeaths(), ...pending.localDeaths]),
      });
      return {
        mesh: config.mesh,
        trust: trust(),
        nodeId: config.nodeId,
        version: core.ownVersion,
        ...others,
        // Keep the saved peer addresses until the node knows a member, since it may restart again before any peer
        // responds.
        ...(peers === undefined || others.records.length > 0 ? {} : { peers }),
        ...(directives.current.size === 0 ? {} : { directives: [...directives.current.values()] }),
        ...metadata.toKeep,
      };
    },
  };
}

async function read(options: RestoreOptions): Promise<SnapshotReading> {
  const { config, logger, directives, now, trust } = options;
  const folder = config.dataDir ?? options.readOnlyDataDir;
  if (folder === undefined) return { kind: 'none' };
  const defaultPort = config.sources['cluster.apiPort'].kind === 'default' ? config.cluster.apiPort : undefined;
  const reading = await readSnapshot(folder, config.mesh, config.nodeId, new Date(now), defaultPort, trust());
  if (reading.kind === 'found') await directives.restore(reading.snapshot.directives ?? []);
  if (reading.kind === 'unusable') {
    const { code, problem, setAside } = reading;
    logger.warn({ code, problem, setAside }, 'the snapshot is not used');
  }
  return reading;
}

function restoreMetadata({ config, logger, metadata: own }: RestoreOptions, kept: KeptMetadata): void {
  const { metadata, ...observed } = kept;
  if (isReplica(config) && metadata !== undefined) {
    logger.warn(
      { code: 'METADATA_NOT_RESTORED', ...metadata },
      'a pod publishes only its configuration, not the metadata that were set before the restart',
    );
    own.restore(observed);
    return;
  }
  own.restore(kept);
  if (own.otherwise === undefined) return;
  logger.info(
    { code: 'METADATA_RESTORED', ...own.otherwise },
    'restored the metadata that were set before the restart',
  );
}
