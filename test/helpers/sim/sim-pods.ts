import type { ReplicaKind } from '../../../sim/engine/host.ts';
import { metadataOf } from '../../../sim/engine/identity.ts';
import { VALIDITY } from '../../../sim/engine/signatures.ts';
import type { World } from '../../../sim/engine/world.ts';
import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import type { ClusterObservations, NodeMetadata } from '../../../src/base/metadata.ts';
import { encodeMetadata, validMetadataOf } from '../../../src/wire/metadata.ts';
import { meshWithKeys } from './sim-directives.ts';

const APP = nodeId('app');
const PEERS = ['n0', 'n1', 'n2'];

export type PodsKind = ReplicaKind | 'reachable';
type Release = `v${number}`;

export function labelsOf(release: Release): NodeMetadata['labels'] {
  return { region: '', revision: release.slice(1) };
}

/** The pods of the member `app` in a simulated mesh, and what three other members see of it. */
export class Pods {
  readonly world: World;
  readonly #kind: PodsKind;
  readonly #own = new Map<string, NodeMetadata>();
  /** For each peer, the metadata of each version since {@link watch}. */
  readonly #history = new Map<string, { readonly version: number; readonly metadata: NodeMetadata }[]>();

  constructor(kind: PodsKind, seed: number) {
    this.#kind = kind;
    this.world = meshWithKeys(['', '', ''], { seed, config: { signed: true } });
    this.world.listen(({ host }) => this.#look(host.name));
  }

  start(pod: string, release: Release, more: Partial<NodeMetadata> = {}, clockAhead = 0): this {
    const host = this.world.addReplica(pod, APP, ['n0:7946'], this.#kind === 'reachable' ? undefined : this.#kind);
    host.labelsSet = Number(release.slice(1));
    host.clock.ahead = clockAhead;
    this.world.start(pod);
    return Object.keys(more).length === 0 ? this : this.change(pod, more);
  }

  change(pod: string, fields: Partial<NodeMetadata>, without?: keyof ClusterObservations): this {
    const before = this.#own.get(pod) ?? validMetadataOf(metadataOf(this.world.host(pod)));
    if (before === undefined) throw new Error('invalid metadata');
    const own = { ...before, ...fields };
    if (without !== undefined) delete own[without];
    this.#own.set(pod, own);
    this.world.send(pod, { kind: 'metadataChanged', metadata: encodeMetadata(own) });
    return this;
  }

  replaceKey(pod: string): this {
    const [{ life }, own] = [this.world.host(pod), this.#own.get(pod)];
    if (life === undefined || own === undefined) throw new Error(`${pod} does not run with a service`);
    const signable = this.world.signatures?.replaceKey(life, APP);
    this.world.send(pod, { kind: 'metadataChanged', metadata: encodeMetadata(own), signable });
    return this;
  }

  /** Lets a pod see the member's second certificate. The simulator has no TLS handshakes that would show it. */
  showKey(pod: string): this {
    this.world.send(pod, { kind: 'siblingKeyShown', issuedAt: unixMillis(VALIDITY.from + 1) });
    return this;
  }

  /** The status of the service in a pod's own list. */
  statusAt(pod: string): string | undefined {
    const record = this.world.host(pod).life?.core.record(APP);
    return record && validMetadataOf(record.metadata)?.service?.status;
  }

  stop(pod: string): this {
    this.world.leave(pod);
    return this;
  }

  kill(pod: string): this {
    this.world.crash(pod);
    return this;
  }

  run(seconds: number): this {
    this.world.runUntil(this.world.now + 1_000 * seconds);
    return this;
  }

  /** Begins the history anew. */
  watch(): this {
    this.#history.clear();
    for (const peer of PEERS) this.#look(peer);
    return this;
  }

  /** The values that a peer has seen one after the other. There is one entry if all peers have seen the same. */
  seen(read: (metadata: NodeMetadata) => string): readonly string[] {
    const lines = [...this.#history.values()].map((history) =>
      history
        .map(({ metadata }) => read(metadata))
        .filter((value, index, all) => value !== all[index - 1])
        .join(' '),
    );
    return [...new Set(lines)];
  }

  get releases(): readonly string[] {
    return this.seen(({ labels }) => `v${labels['revision']}`);
  }

  get statuses(): readonly string[] {
    return this.seen(({ service }) => service?.status ?? 'none');
  }

  /** The most new versions that a peer has seen. */
  get versions(): number {
    return Math.max(...[...this.#history.values()].map(({ length }) => length - 1));
  }

  #look(name: string): void {
    const record = PEERS.includes(name) ? this.world.host(name).life?.core.record(APP) : undefined;
    const metadata = record && validMetadataOf(record.metadata);
    if (record === undefined || metadata === undefined) return;
    const history = this.#history.get(name) ?? [];
    this.#history.set(name, history);
    if (history.at(-1)?.version !== record.version) history.push({ version: record.version, metadata });
  }
}
