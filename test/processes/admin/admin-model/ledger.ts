import assert from 'node:assert/strict';
import { BLOCK_KIND, BlockIndex } from '../../../../src/directives/block.ts';
import { type Directive, slotOf } from '../../../../src/store/directive.ts';
import type { Directives } from '../../../../src/store/directive-set.ts';
import type { Cluster } from './cluster.ts';
import type { Mesh } from './mesh.ts';

/** What an accepted command has promised. */
export interface Effect extends Pick<Directive, 'kind' | 'name'> {
  /** For the message of a failure: `dave is blocked`. */
  readonly what: string;
  readonly holds: (directives: Directives) => boolean;
}

interface Entry extends Effect {
  readonly invariant: 1 | 4;
  /** A cluster that does not obey this key owes nothing. The command has named such clusters. */
  signer: string;
}

export function blockedIn(directives: Directives): readonly string[] {
  return [...new BlockIndex(directives).standing.keys()];
}

/** The model: the effects that must hold after healing. */
export class Ledger {
  readonly #mesh: Mesh;
  #entries: readonly Entry[] = [];
  readonly #lastSeen = new Map<Cluster, { readonly blocked: readonly string[]; readonly records: number }>();

  constructor(mesh: Mesh) {
    this.#mesh = mesh;
  }

  /** The effect holds until the next command for the same user or cluster. */
  expectUntilReplaced(effect: Effect, signer: string): void {
    this.doubt(effect);
    this.#entries = [...this.#entries, { ...effect, signer, invariant: 1 }];
  }

  /** No later command may undo the effect. */
  expectForGood(effect: Effect, signer: string): void {
    this.#entries = [...this.#entries, { ...effect, signer, invariant: 4 }];
  }

  /** Either state is right, as after a command that has failed when it had sent something. */
  doubt(slot: Effect): void {
    this.#entries = this.#entries.filter((each) => each.invariant === 4 || slotOf(each) !== slotOf(slot));
  }

  /** Follows the directives that carry the effects to their new key. */
  noteSigned(sent: readonly Directive[]): void {
    for (const entry of this.#entries) {
      const directive = sent.find((each) => slotOf(each) === slotOf(entry));
      const isCarried = this.#mesh.admitted.some(
        ({ directives }) =>
          entry.holds(directives) && directives.get(entry.kind, entry.name)?.signer === directive?.signer,
      );
      if (directive !== undefined && isCarried) entry.signer = directive.signer;
    }
  }

  /** For an announced loss of keys. */
  discard(keys: readonly string[]): void {
    this.#entries = this.#entries.filter(({ signer }) => !keys.includes(signer));
  }

  /** What only a refused or uninstalled cluster has got never arrives. Its command has exited with 3. */
  dropStranded(): void {
    const { admitted } = this.#mesh;
    this.#entries = this.#entries.filter(({ holds }) => admitted.some(({ directives }) => holds(directives)));
  }

  /** Invariants 1 and 4. A block that ends without an unblock or an announced discard breaks the first. */
  checkEffects(): void {
    if (!this.#mesh.isHealed) return;
    for (const { invariant, what, holds, signer } of this.#entries) {
      for (const cluster of this.#mesh.members.filter(
        (each) => each.obeys(signer) && this.#mesh.carries(signer, [each]),
      )) {
        assert(holds(cluster.directives), `invariant ${invariant}: after healing, ${cluster.id} denies that ${what}`);
      }
    }
  }

  /** Invariant 3: each change of a block has an audit record in each auth server. */
  checkAudit(): void {
    for (const cluster of this.#mesh.clusters) if (cluster.file === undefined) this.#lastSeen.delete(cluster);
    for (const cluster of this.#mesh.members.filter(({ kind }) => !kind.isAgentOnly)) {
      const before = this.#lastSeen.get(cluster) ?? { blocked: [], records: 0 };
      const blocked = blockedIn(cluster.directives);
      const records = cluster.log.records.slice(before.records);
      for (const name of new Set([...before.blocked, ...blocked])) {
        if (blocked.includes(name) === before.blocked.includes(name)) continue;
        const isRecorded = records.some(
          ({ audit, directive }) =>
            directive === `${BLOCK_KIND}/${name}` && (audit === 'block') === blocked.includes(name),
        );
        assert(isRecorded, `invariant 3: ${cluster.id} has no audit record that the block of ${name} has changed`);
      }
      this.#lastSeen.set(cluster, { blocked, records: cluster.log.records.length });
    }
  }
}
