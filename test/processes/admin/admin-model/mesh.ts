import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { shortKey } from '../../../../src/base/metadata.ts';
import { isRevoked } from '../../../../src/directives/revocation.ts';
import { type Directive, supersedes } from '../../../../src/store/directive.ts';
import { eventually } from '../../../helpers/general/eventually.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';
import { Cluster, type ClusterKind } from './cluster.ts';
import { Network } from './network.ts';

/**
 * How long a command waits for a cluster that may never confirm. Each invariant holds for any exit code, so this can be
 * too short.
 */
const BRIEF_MS = 1_500;

/** All clusters, and what an observer who sees into each of them can tell. */
export class Mesh {
  readonly network = new Network();
  readonly clusters: Cluster[] = [];

  async add(id: string, kind: ClusterKind, root: string): Promise<void> {
    this.clusters.push(await Cluster.create(id, kind, join(root, `data-${id}`), this.network));
  }

  cluster(id: string): Cluster {
    const found = this.clusters.find((each) => each.id === id);
    if (found === undefined) throw new Error(`there is no cluster ${id}`);
    return found;
  }

  get running(): readonly Cluster[] {
    return this.clusters.filter(({ isRunning }) => isRunning);
  }

  /** The installed clusters whose certificate no cluster refuses. */
  get admitted(): readonly Cluster[] {
    const isRefused = ({ id, file }: Cluster): boolean =>
      this.clusters.some(({ directives }) => isRevoked(directives, id, file));
    return this.clusters.filter((each) => each.file !== undefined && !isRefused(each));
  }

  get members(): readonly Cluster[] {
    return this.admitted.filter(({ isRunning }) => isRunning);
  }

  get isHealed(): boolean {
    return this.network.isWhole && this.admitted.every(({ isRunning }) => isRunning);
  }

  /** The `--timeout` of the next command. */
  get timeout(): number {
    const keySets = new Set(this.running.map(({ file }) => file?.keys.toSorted().join()));
    return this.network.isWhole && keySets.size === 1 && this.members.length === this.running.length
      ? HANG_MS
      : BRIEF_MS;
  }

  /** Whether a command learns something from whichever server it asks. */
  allKnow(knows: (server: Cluster) => boolean): boolean {
    return this.running.length > 0 && this.running.every(knows);
  }

  /** Whether all servers list a member with the certificate that it has now. */
  isKnownMember(cluster: Cluster): boolean {
    const lists = (server: Cluster): boolean => server.viewOf(cluster)?.certificate?.from === cluster.file?.from;
    return this.members.includes(cluster) && this.allKnow(lists);
  }

  /**
   * Waits until the members on each side of the partition have nothing left to exchange. It does not wait for them to
   * notice the partition.
   */
  async settle(): Promise<void> {
    await eventually({
      what: 'the members agree',
      // Up to ten servers share one thread.
      deadlineMs: 4 * HANG_MS,
      read: () => {
        const { members } = this;
        return members.flatMap((one) =>
          members.flatMap((other) => {
            const lag = this.#connects(one, other)
              ? lagOf(one, other, (key) => this.carries(key, [one, other]))
              : undefined;
            return lag === undefined ? [] : [`${one.id} lacks ${lag} of ${other.id}`];
          }),
        );
      },
      until: (lags) => lags.length === 0,
    });
  }

  /** An interrupted command leaves its change with an auth server, where {@link settle} does not look. */
  async untilAnyAgentHolds(sent: readonly Directive[]): Promise<void> {
    const isLacking = (each: Directive): boolean =>
      this.running.every(({ directives }) => supersedes(each, directives.get(each.kind, each.name)));
    await eventually({
      what: 'the auth server has handed the change to its agent',
      deadlineMs: 4 * HANG_MS,
      read: () => sent.filter(isLacking).map(({ kind, name }) => `${kind} ${name}`),
      until: (lacking) => lacking.length === 0,
    });
  }

  /** Whether what a key has signed is sure to travel between clusters. A relay passes on only what it obeys itself. */
  carries(key: string, between: readonly Cluster[]): boolean {
    return between
      .filter(({ kind }) => kind.isOutbound)
      .map((each) => this.#relaysFor(each))
      .every((relays) => relays.length > 0 && relays.every((relay) => relay.obeys(key)));
  }

  #relaysFor({ id }: Cluster): readonly Cluster[] {
    return this.members.filter((each) => !each.kind.isOutbound && this.network.connects(id, each.id));
  }

  #connects(one: Cluster, other: Cluster): boolean {
    return one === other || (this.network.connects(one.id, other.id) && this.#relaysFor(one).length > 0);
  }

  introduce(): void {
    const { running } = this;
    for (const one of running) one.join(running.filter((other) => other !== one && !other.kind.isOutbound));
  }

  async close(): Promise<void> {
    await Promise.all(this.clusters.map(async (each) => each.stop()));
    this.network.close();
  }
}

function lagOf(one: Cluster, other: Cluster, isCarried: (key: string) => boolean): string | undefined {
  const [seen, own] = [one.viewOf(other), other.viewOf(other)];
  const { checksum } = other.directives;
  if (seen?.state !== 'HEALTHY') return 'a sign of life';
  if (seen.certificate?.from !== other.file?.from || seen.certificate?.to !== own?.certificate?.to)
    return 'the certificate';
  if (!isDeepStrictEqual({ ...seen.labels }, other.kind.ownLabels ?? other.file?.labels)) return 'the labels';
  if (seen.policy?.keys.toSorted().join() !== other.file?.keys.map(shortKey).toSorted().join()) return 'the keys';
  if (seen.policy?.held !== checksum || seen.policy.enforced !== (other.kind.isAgentOnly ? undefined : checksum))
    return 'the confirmation';
  const missing = [...other.directives.values()].find(
    (each) =>
      one.obeys(each.signer) && isCarried(each.signer) && supersedes(each, one.directives.get(each.kind, each.name)),
  );
  return missing && `the ${missing.kind} ${missing.name}`;
}
