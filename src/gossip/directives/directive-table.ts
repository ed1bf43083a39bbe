import {
  type Directive,
  hashOf,
  hashOfKeys,
  isAhead,
  MAX_DIRECTIVES,
  slotOf,
  supersedes,
} from '../../store/directive.ts';
import { DirectiveSet, type Directives } from '../../store/directive-set.ts';
import {
  DIRECTIVE_BUCKETS,
  type DirectiveOutcome,
  type ShortHash,
  shortHashOf,
} from '../contract/directive-messages.ts';

/** The policy keys of a node and the directives that it holds, with the indexes that a sync needs. */
export class DirectiveTable {
  readonly #set: DirectiveSet;
  #keys: readonly string[] = [];
  #revision = 0;
  // This cache and the next two are filled at their first use after a change.
  #summary: ShortHash | undefined;
  #byHash: ReadonlyMap<ShortHash, Directive> | undefined;
  readonly #sumsBySigner = new Map<string, BigUint64Array>();

  /**
   * @param stored the directives from the snapshot. They are kept whatever the clock says, since they were accepted
   *   before.
   */
  constructor(keys: readonly string[], stored: readonly Directive[]) {
    this.#set = new DirectiveSet(stored.filter(({ signer }) => keys.includes(signer)));
    this.setKeys(keys);
  }

  /** The policy keys, sorted and without duplicates. */
  get keys(): readonly string[] {
    return this.#keys;
  }

  get directives(): Directives {
    return this.#set;
  }

  get revision(): number {
    return this.#revision;
  }

  /** A hash that is equal at two nodes if they have the same keys and the same directives. */
  get summary(): ShortHash {
    this.#summary ??= hexOf(BigInt(`0x${hashOfKeys(this.#keys).slice(0, 16)}`) ^ BigInt(`0x${this.#set.checksum}`));
    return this.#summary;
  }

  get byHash(): ReadonlyMap<ShortHash, Directive> {
    this.#byHash ??= new Map([...this.#set.values()].map((directive) => [shortHashOf(directive), directive]));
    return this.#byHash;
  }

  setKeys(keys: readonly string[]): void {
    this.#keys = [...new Set(keys)].toSorted();
    this.#summary = undefined;
    if (this.#set.keepSigners(keys)) this.#noteChange();
  }

  /**
   * Returns what {@link add} would do with each directive.
   *
   * @param latest the highest version that the clock allows
   */
  outcomesOf(items: readonly Directive[], latest: number): readonly DirectiveOutcome[] {
    const added = new Map<string, Directive>();
    let { size } = this.#set;
    return items.map((item) => {
      if (!this.#keys.includes(item.signer)) return 'untrusted';
      const held = added.get(slotOf(item)) ?? this.#set.get(item.kind, item.name);
      if (held !== undefined && !supersedes(item, held)) return hashOf(item) === hashOf(held) ? 'known' : 'superseded';
      if (isAhead(item, held, latest)) return 'ahead';
      if (held === undefined && size >= MAX_DIRECTIVES) return 'full';
      if (held === undefined) size += 1;
      added.set(slotOf(item), item);
      return 'added';
    });
  }

  /** @returns the directives that were new */
  add(items: readonly Directive[], latest: number): readonly Directive[] {
    const outcomes = this.outcomesOf(items, latest);
    const added = items.filter((_, at) => outcomes[at] === 'added');
    for (const item of added) this.#set.add(item);
    if (added.length > 0) this.#noteChange();
    return added;
  }

  /** True if this node holds that directive or a newer one. */
  covers(item: Directive): boolean {
    return !supersedes(item, this.#set.get(item.kind, item.name));
  }

  /** Returns one checksum for each bucket: the XOR of the hashes of the directives that one of `signers` has signed. */
  sums(signers: readonly string[]): readonly ShortHash[] {
    const parts = this.#keys.filter((key) => signers.includes(key)).map((key) => this.#sumsOf(key));
    return Array.from({ length: DIRECTIVE_BUCKETS }, (_, bucket) =>
      hexOf(parts.reduce((sum, part) => sum ^ (part[bucket] ?? 0n), 0n)),
    );
  }

  /** Returns the hashes of the directives in these buckets that one of `signers` has signed. */
  list(signers: readonly string[], buckets: readonly number[]): readonly ShortHash[] {
    const wanted = new Set(buckets);
    const hashes: ShortHash[] = [];
    for (const [hash, { signer }] of this.byHash) {
      if (wanted.has(bucketOf(hash)) && signers.includes(signer)) hashes.push(hash);
    }
    return hashes;
  }

  #sumsOf(key: string): BigUint64Array {
    const known = this.#sumsBySigner.get(key);
    if (known !== undefined) return known;
    const sums = new BigUint64Array(DIRECTIVE_BUCKETS);
    for (const [hash, { signer }] of this.byHash) {
      if (signer === key) sums[bucketOf(hash)] = (sums[bucketOf(hash)] ?? 0n) ^ BigInt(`0x${hash}`);
    }
    this.#sumsBySigner.set(key, sums);
    return sums;
  }

  #noteChange(): void {
    this.#revision += 1;
    this.#summary = undefined;
    this.#byHash = undefined;
    this.#sumsBySigner.clear();
  }
}

function bucketOf(hash: ShortHash): number {
  return Number.parseInt(hash.slice(0, 2), 16);
}

function hexOf(sum: bigint): ShortHash {
  return sum.toString(16).padStart(16, '0');
}
