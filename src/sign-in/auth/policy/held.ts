import { Listeners } from '../../../base/listeners.ts';
import type { DirectiveOutcome } from '../../../directives/api.ts';
import { type PolicyTrust, verifyDirective } from '../../../directives/signature.ts';
import { parsePublicKey } from '../../../platform/security/user-key.ts';
import { type Directive, hashOf, isAhead, supersedes } from '../../../store/directive.ts';
import { DirectiveSet, type Directives } from '../../../store/directive-set.ts';

/**
 * How far the version (a timestamp) of a directive may be ahead of the clock. Agents with certificates use the same
 * limit.
 */
const MAX_LEAD_MS = 3_600_000;

/** The directives that an auth server enforces. It verifies each one itself, wherever it comes from. */
export class HeldDirectives {
  readonly #listeners = new Listeners<readonly Directive[]>();
  /**
   * Registers a listener for changes of {@link current}, {@link trust} or {@link isLoaded}. The listener gets the new
   * directives. That list is empty if the keys have changed or the loading has finished.
   */
  readonly onChange = this.#listeners.add;
  readonly #discards = new Listeners<Directive>();
  /** Registers a listener that is called once for each directive that is discarded because its key is not trusted. */
  readonly onDiscard = this.#discards.add;
  /**
   * The hashes of the discarded directives, so that a directive is not reported again when its stored copy is found.
   */
  readonly #discarded = new Set<string>();
  readonly #set = new DirectiveSet();
  readonly #stored = new WeakSet<Directive>();
  readonly #now: () => number;
  #trust: PolicyTrust;
  #isLoaded = false;

  /** @param now wall time in milliseconds */
  constructor(trust: PolicyTrust, now: () => number = Date.now) {
    this.#trust = trust;
    this.#now = now;
  }

  /** The held directives. This is always the same object. Its `checksum` changes with its content. */
  get current(): Directives {
    return this.#set;
  }

  /**
   * The mesh and the trusted policy keys. The object is replaced when the keys change, so callers can compare it by
   * identity.
   */
  get trust(): PolicyTrust {
    return this.#trust;
  }

  /**
   * Whether the stored directives have been read, so that no block or policy is missing. It is always true without
   * policy keys.
   */
  get isLoaded(): boolean {
    return this.#isLoaded || this.#trust.keys.length === 0;
  }

  /**
   * Whether a directive of {@link onChange} has been read from the cluster, where another process must have stored it.
   */
  wasStored(directive: Directive): boolean {
    return this.#stored.has(directive);
  }

  /**
   * Verifies directives, and keeps those that supersede the held ones. Never rejects.
   *
   * @param isStored skips the check for future dates, which stored directives have already passed. So a clock that was
   *   set back cannot undo a block.
   */
  async add(directives: readonly Directive[], { isStored = false } = {}): Promise<DirectiveOutcome[]> {
    const verified = await Promise.all(directives.map(async (directive) => this.#isSigned(directive)));
    const latest = isStored ? Number.POSITIVE_INFINITY : this.#now() + MAX_LEAD_MS;
    const outcomes = directives.map((directive, index): DirectiveOutcome => {
      // Check the signer again, because the keys may have changed during the verification.
      if (verified[index] !== true || !this.#trust.keys.includes(directive.signer)) return 'untrusted';
      const held = this.#set.get(directive.kind, directive.name);
      if (held !== undefined && hashOf(held) === hashOf(directive)) return 'known';
      if (!supersedes(directive, held)) return 'superseded';
      return isAhead(directive, held, latest) ? 'ahead' : this.#set.add(directive);
    });
    for (const [index, { kind, name }] of isStored ? directives.entries() : []) {
      const held = this.#set.get(kind, name);
      if (held !== undefined && (outcomes[index] === 'added' || outcomes[index] === 'known')) this.#stored.add(held);
    }
    const added = directives.filter((_, index) => outcomes[index] === 'added');
    for (const directive of added) this.#discarded.delete(hashOf(directive));
    if (added.length > 0) this.#listeners.notify(added);
    return outcomes;
  }

  /** Applies `policy.keys` of a new configuration. The directives of all other keys are discarded. */
  setKeys(keys: readonly string[]): void {
    if (keys.join() === this.#trust.keys.join()) return;
    this.#trust = { ...this.#trust, keys };
    const lost = [...this.#set.values()].filter(({ signer }) => !keys.includes(signer));
    this.#set.keepSigners(keys);
    for (const directive of lost) this.#noteDiscard(directive);
    this.#listeners.notify([]);
  }

  /**
   * Reports a stored directive that is about to be deleted because its key is not trusted. Forged ones are not
   * reported.
   */
  async discardStored(directive: Directive): Promise<void> {
    const keys = parsePublicKey(directive.signer).ok ? [directive.signer] : [];
    if (await verifyDirective(directive, { ...this.#trust, keys })) this.#noteDiscard(directive);
  }

  #noteDiscard(directive: Directive): void {
    if (this.#discarded.has(hashOf(directive))) return;
    this.#discarded.add(hashOf(directive));
    this.#discards.notify(directive);
  }

  markLoaded(): void {
    if (this.#isLoaded) return;
    this.#isLoaded = true;
    this.#listeners.notify([]);
  }

  async #isSigned(directive: Directive): Promise<boolean> {
    const held = this.#set.get(directive.kind, directive.name);
    const isHeld =
      held !== undefined &&
      Buffer.compare(held.signature, directive.signature) === 0 &&
      hashOf(held) === hashOf(directive);
    return isHeld || verifyDirective(directive, this.#trust);
  }
}
