import type { Logger } from 'pino';
import type { UnixMillis } from '../../base/brands.ts';
import { type EffectiveConfig, isReplica } from '../../config/effective.ts';
import type { GossipCore } from '../../gossip/core.ts';
import type { CoreSetup } from '../../gossip/parts.ts';
import { rejoinAddresses } from '../../gossip/reconnect.ts';
import type { NodeDirectives } from '../directives.ts';
import type { KeptMetadata, OwnMetadata } from '../own-metadata.ts';
import type { RecordVerifier } from '../signing/record-verifier.ts';
import { readSnapshot, type Snapshot } from './snapshot.ts';

export interface RestoreOptions {
  readonly config: EffectiveConfig;
  readonly logger: Logger;
  /** Gets the metadata of the snapshot. */
  readonly metadata: OwnMetadata;
  /** Gets the directives of the snapshot. */
  readonly directives: Pick<NodeDirectives, 'restore'>;
  readonly verifier: RecordVerifier | undefined;
  readonly now: UnixMillis;
}

export interface Restored {
  /** The part of a core's setup that depends on the snapshot. */
  readonly setup: Pick<CoreSetup, 'bootstrap' | 'formerVersion' | 'remembered' | 'localDeaths'>;
  /** The snapshot to write next. */
  readonly snapshotOf: (core: GossipCore) => Snapshot;
}

/** Reads what a node knew before its restart, if it has a data directory with a usable snapshot. */
export async function restore(options: RestoreOptions): Promise<Restored> {
  const { config, metadata } = options;
  const snapshot = await read(options);
  restoreMetadata(options, snapshot ?? {});
  const { version, records = [], peers, localDeaths } = snapshot ?? {};
  const configured = config.gossip.bootstrapPeers;
  const known = new Set(configured.map(({ target }) => target));
  const addresses = [...rejoinAddresses(records), ...(peers ?? [])].filter((address) => !known.has(address));
  return {
    setup: {
      bootstrap: [...configured, ...addresses.map((target) => ({ target, origin: 'snapshot' as const }))],
      ...(version === undefined ? {} : { formerVersion: version, remembered: records }),
      ...(localDeaths === undefined ? {} : { localDeaths }),
    },
    snapshotOf: (core) => {
      const others = core.otherRecords();
      return {
        mesh: config.mesh,
        nodeId: config.nodeId,
        version: core.ownVersion,
        records: others,
        // They are kept until the node knows a member, since it may restart again before one answers.
        ...(peers === undefined || others.length > 0 ? {} : { peers }),
        localDeaths: core.localDeaths(),
        ...(core.directives.size === 0 ? {} : { directives: [...core.directives.values()] }),
        ...metadata.toKeep,
      };
    },
  };
}

async function read({ config, logger, directives, verifier, now }: RestoreOptions): Promise<Snapshot | undefined> {
  if (config.dataDir === undefined) return undefined;
  const defaultPort = config.sources['cluster.apiPort'].kind === 'default' ? config.cluster.apiPort : undefined;
  const reading = await readSnapshot(config.dataDir, config.mesh, config.nodeId, new Date(now), defaultPort);
  if (reading.kind === 'found') {
    const { snapshot } = reading;
    // First, since the verification of records needs the revocations.
    await directives.restore(snapshot.directives ?? []);
    // It may be from a time without certificates or with another CA.
    return verifier ? { ...snapshot, records: await verifier.proven(snapshot.records) } : snapshot;
  }
  if (reading.kind === 'unusable') {
    const { code, problem, setAside } = reading;
    logger.warn({ code, problem, setAside }, 'the snapshot is not used');
  }
  return undefined;
}

function restoreMetadata({ config, logger, metadata: own }: RestoreOptions, kept: KeptMetadata): void {
  const { metadata, ...observed } = kept;
  if (isReplica(config) && metadata !== undefined) {
    logger.warn(
      { code: 'METADATA_NOT_RESTORED', ...metadata },
      'a replica publishes only its configuration, not the metadata that were set before the restart',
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
