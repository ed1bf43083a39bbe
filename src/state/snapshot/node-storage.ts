import type { NodeId } from '../../base/brands.ts';
import type { GossipCore } from '../../gossip/core.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import { toGossipConfig } from '../../platform/config/effective.ts';
import { given } from '../../platform/config/read.ts';
import { deleteLeftovers } from '../../platform/files/temporary.ts';
import { readSecretEntry } from '../../platform/kubernetes/secret-entry.ts';
import { EssentialChanges } from './essential-changes.ts';
import { SnapshotKeeper } from './keeper.ts';
import { type MeshTrust, meshTrustOf } from './mesh-trust.ts';
import type { NextSnapshot } from './replace-snapshot.ts';
import { type Restored, type RestoreOptions, restore } from './restore.ts';
import { StateExchange, type StateParts } from './state-exchange.ts';
import { StateKeeper } from './state-keeper.ts';
import { HISTORY_KEY, MAX_BYTES_BESIDE_HISTORY } from './state-rules.ts';
import { StoredMembers } from './stored-members.ts';
import type { UnusedSnapshot } from './unused-snapshot.ts';

const STATE_KEY = 'state';
const HISTORY = { key: HISTORY_KEY, beyondBytes: MAX_BYTES_BESIDE_HISTORY };

interface NodeStorageOptions
  extends Pick<RestoreOptions, 'config' | 'logger' | 'readOnlyDataDir' | 'foundOverrides'>,
    StateParts {
  readonly metrics: Metrics;
  /** Publishes whether the state Secret works. */
  readonly report: (keepsState: boolean) => void;
}

/** Where a node keeps what it knows: in the snapshot of its data directory, in its state Secret, in both or nowhere. */
export class NodeStorage {
  readonly members: StoredMembers;
  readonly #options: NodeStorageOptions;
  readonly #exchange: StateExchange;
  readonly #secret: StateKeeper | undefined;
  readonly #essentials = new EssentialChanges();
  #file: SnapshotKeeper | undefined;
  #unused: UnusedSnapshot | undefined;
  #overrides: string | undefined;
  #hasSeenPeer = false;

  constructor(options: NodeStorageOptions) {
    const { config, clock, directives, tls } = options;
    const { stateSecret: name, stateTokenFile: tokenFile } = config;
    this.#options = options;
    this.members = new StoredMembers(toGossipConfig(config), options);
    this.#exchange = new StateExchange(config.nodeId, config.mesh, this.members, options);
    if (name !== undefined && tokenFile !== undefined) {
      this.#secret = new StateKeeper({
        ...options,
        name,
        read: async (ended) =>
          readSecretEntry({ name, key: STATE_KEY, yielding: HISTORY, tokenFile, env: process.env }, ended),
        owner: this.#exchange,
        now: () => clock().wall,
      });
    }
    directives.onChange(() => {
      this.members.dropRemoved();
      this.#file?.writeNow();
      this.#secret?.syncNow();
    });
    tls?.onChange(() => this.trustChanged());
  }

  /**
   * Whether the memberlist may show a revoked member, because the directives have come neither from the Secret nor from
   * a peer.
   */
  get isAwaited(): boolean {
    if (this.#secret?.isAwaited !== true) return false;
    const { core } = this.#options.driver;
    // Keep waiting if the sync with peers has brought no directives, because the peer may itself be a new pod, or the
    // revoked member.
    return core === undefined || core.directives.size === 0 || !core.hasSyncedDirectives;
  }

  get warnings(): readonly string[] {
    return [this.#unused, this.#file, this.#secret].flatMap((part) => part?.warnings ?? []);
  }

  /** The certificates must have been loaded first. */
  get trust(): MeshTrust {
    const { tls, directives } = this.#options;
    return meshTrustOf(tls?.current.credentials.authorities ?? [], directives.keys);
  }

  /** Reads what the node knew before its restart. The certificates must have been loaded first. */
  async restore(): Promise<Restored> {
    const { config, clock, driver, signing } = this.#options;
    if (config.dataDir !== undefined) deleteLeftovers(config.dataDir);
    const stored = await this.#secret?.load();
    const shared = stored && (async () => this.#exchange.restore(stored));
    const parts = { verifier: signing?.verifier, members: this.members, trust: () => this.trust };
    return restore({ ...this.#options, ...parts, metadata: driver.metadata, now: clock().wall, shared });
  }

  /** Starts the core, and stores its changes from then on. */
  start(core: GossipCore, { snapshotOf, unused }: Restored): void {
    const { config, logger, metrics, driver, directives } = this.#options;
    const toWrite: NextSnapshot = async (stored) => {
      unused?.requireOutOfTheWay();
      await directives.adopt(stored);
      return { ...snapshotOf(core), ...given({ overrides: this.#overrides }) };
    };
    this.#unused = unused;
    if (config.dataDir !== undefined) this.#file = new SnapshotKeeper(config.dataDir, toWrite, logger, metrics);
    driver.start(core);
    this.#secret?.start();
  }

  /**
   * Schedules saving the change of a member. The first peer is written to the state Secret at once, since it may be the
   * next pod's only way into the mesh. Later changes wait for the Secret's next sync.
   */
  memberChanged(id: NodeId): void {
    this.members.memberChanged(id);
    this.#file?.changed(this.#isEssential(id));
    if (this.#hasSeenPeer || id === this.#options.config.nodeId) return;
    this.#hasSeenPeer = true;
    this.#secret?.syncNow();
  }

  /** Saves the text of the last valid overrides file in the snapshot, or removes it from there. */
  keepOverrides(text: string | undefined): void {
    if (text === this.#overrides) return;
    this.#overrides = text;
    this.memberChanged(this.#options.config.nodeId);
  }

  /**
   * Saves the state after the certificates or the policy keys have changed. The Secret may lack the renewed
   * certificate, or hold directives that a newly trusted key has signed.
   */
  trustChanged(): void {
    this.#file?.changed(true);
    this.#secret?.syncNow();
  }

  /** See {@link SnapshotKeeper.errorCode}. */
  get fileErrorCode(): string | undefined {
    return this.#file?.errorCode;
  }

  /** Writes the snapshot at once, and resolves when that has ended, also with a failure. */
  async writeFile(): Promise<void> {
    this.#file?.writeNow();
    await this.#file?.written;
  }

  /** Resolves when the writes in progress have ended, also with a failure. */
  async written(): Promise<void> {
    await Promise.all([this.#file?.written, this.#secret?.synced()]);
  }

  /** Syncs the state Secret a last time. It must be called before the core stops. */
  async closeSecret(limitMs?: number): Promise<void> {
    await this.#secret?.close(limitMs);
  }

  async closeFile(): Promise<void> {
    await this.#file?.close();
  }

  /**
   * Whether the change of a member must be saved soon. Changes of this node always must: no peer can restore its
   * settings, and after a restart its version must exceed all that it has published.
   */
  #isEssential(id: NodeId): boolean {
    const { config, driver, clock } = this.#options;
    if (id === config.nodeId) return true;
    return this.#essentials.note(id, driver.core?.record(id), driver.core?.member(id, clock().wall)?.state);
  }
}
