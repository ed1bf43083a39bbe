import { LRUCache } from 'lru-cache';
import pLimit, { type LimitFunction } from 'p-limit';
import type { Millis, NodeId } from '../../base/brands.ts';
import { type PolicyTrust, verifyDirective } from '../../directives/signature.ts';
import type { Input } from '../../gossip/contract/input.ts';
import type { DeltaAnswer } from '../../gossip/contract/messages.ts';
import type { Directive } from '../../store/directive.ts';
import type { Directives } from '../../store/directive-set.ts';

/**
 * How many signatures are verified at a time. The verification of records, DNS and the disk share the thread pool, and
 * so wait for at most one batch.
 */
const BATCH = 16;
/** The most messages of all peers that may wait for verification. The next constant is the limit for a single peer. */
const MAX_WAITING = 64;
const MAX_WAITING_OF_PEER = 16;
/**
 * How long the node verifies no directives from a peer after that peer has sent an invalid signature, which a correct
 * peer never does.
 */
const PENALTY_MS = 1_000;

/**
 * Why the runtime drops a directive of a peer.
 *
 * - `untrusted`: its signer is not in `policy.keys`.
 * - `signature_invalid`: its signer has not signed this content for this mesh.
 */
export type DirectiveRefusal = 'untrusted' | 'signature_invalid';

export interface DirectiveVerifierOptions {
  readonly trust: () => PolicyTrust;
  readonly held: () => Directives;
  readonly refused: (reason: DirectiveRefusal, directive: Directive, source: NodeId) => void;
  /** Called with the newly verified directives of a message, before the core gets them. */
  readonly verified: (directives: readonly Directive[], source: NodeId) => void;
  readonly monotonic: () => Millis;
  /** How long the verification may delay a message, in ms. */
  readonly patience: number;
}

/**
 * Drops directives that no policy key has signed before they reach the core (docs/internals/trust.md). Under load it
 * also drops valid ones, which a later sync brings again.
 */
export class DirectiveVerifier {
  readonly #options: DirectiveVerifierOptions;
  /**
   * Directives from gossip and from the HTTP port are verified in separate queues, so that peers and HTTP clients
   * cannot delay each other.
   */
  readonly #gossipTurns = pLimit(1);
  readonly #localTurns = pLimit(1);
  /** The sender of each waiting message. */
  readonly #waiting: NodeId[] = [];
  readonly #penalisedUntil = new LRUCache<NodeId, number>({ max: 1_024 });

  constructor(options: DirectiveVerifierOptions) {
    this.#options = options;
  }

  /**
   * Returns the input with only its verified directives. The result is a promise if new directives have to be verified
   * first.
   */
  screen(input: Input): Input | Promise<Input> {
    switch (input.kind) {
      case 'diffReceived':
      case 'heartbeatAnswered':
        return this.#screen(input.message, (message) => ({ ...input, message })) ?? input;
      case 'diffAnswered':
        return this.#screen(input.message, (message) => ({ ...input, message })) ?? input;
      default:
        return input;
    }
  }

  /**
   * Verifies directives from the snapshot or the HTTP port, without a limit. Returns undefined in the place of each
   * unproven directive.
   */
  async proven(directives: readonly Directive[]): Promise<readonly (Directive | undefined)[]> {
    const proven: (Directive | undefined)[] = [];
    for (let at = 0; at < directives.length; at += BATCH) {
      proven.push(...(await this.#inTurn(this.#localTurns, directives.slice(at, at + BATCH), () => true)));
    }
    return proven;
  }

  #screen<Message extends Pick<DeltaAnswer, 'source' | 'directives'>>(
    message: Message,
    toInput: (message: Message) => Input,
  ): Input | Promise<Input> | undefined {
    const { source, directives } = message;
    if (directives?.items === undefined) return undefined;
    const { trust, held, refused } = this.#options;
    const { keys } = trust();
    const items: Directive[] = [];
    const unknown: Directive[] = [];
    // A node without policy keys drops all directives, and does not report them as refused.
    for (const item of keys.length === 0 ? [] : directives.items) {
      const own = held().get(item.kind, item.name);
      if (!keys.includes(item.signer)) refused('untrusted', item, source);
      else if (own !== undefined && hasSameContent(item, own)) items.push(own);
      else unknown.push(item);
    }
    const pass = (verified: readonly Directive[]): Input =>
      toInput({ ...message, directives: { ...directives, items: [...items, ...verified] } });
    if (unknown.length === 0 || !this.#hasRoomFor(source)) return pass([]);
    return this.#verify(unknown, source).then(pass);
  }

  #hasRoomFor(source: NodeId): boolean {
    const ofPeer = this.#waiting.filter((sender) => sender === source).length;
    return !this.#isPenalised(source) && this.#waiting.length < MAX_WAITING && ofPeer < MAX_WAITING_OF_PEER;
  }

  #isPenalised(source: NodeId): boolean {
    return this.#options.monotonic() < (this.#penalisedUntil.get(source) ?? Number.NEGATIVE_INFINITY);
  }

  /**
   * Verifies directives in batches, and returns the valid ones that were done before the deadline. Each batch queues
   * behind the batches of other messages.
   */
  async #verify(directives: readonly Directive[], source: NodeId): Promise<readonly Directive[]> {
    const { monotonic, patience, refused } = this.#options;
    const deadline = monotonic() + patience;
    const isWanted = (): boolean => monotonic() < deadline && !this.#isPenalised(source);
    const verified: Directive[] = [];
    this.#waiting.push(source);
    for (let at = 0; at < directives.length && isWanted(); at += BATCH) {
      const batch = directives.slice(at, at + BATCH);
      const proven = await this.#inTurn(this.#gossipTurns, batch, isWanted, (forged) => {
        this.#penalisedUntil.set(source, monotonic() + PENALTY_MS);
        refused('signature_invalid', forged, source);
      });
      verified.push(...proven.filter((directive) => directive !== undefined));
    }
    this.#waiting.splice(this.#waiting.indexOf(source), 1);
    this.#options.verified(verified, source);
    return verified;
  }

  async #inTurn(
    turns: LimitFunction,
    batch: readonly Directive[],
    isWanted: () => boolean,
    forged?: (directive: Directive) => void,
  ): Promise<readonly (Directive | undefined)[]> {
    const { trust, held } = this.#options;
    const prove = async (directive: Directive): Promise<Directive | undefined> => {
      const own = held().get(directive.kind, directive.name);
      // Return the directive that the node already holds, because the received copy may have an invalid signature.
      if (own !== undefined && hasSameContent(directive, own)) return own;
      if (await verifyDirective(directive, trust())) return directive;
      forged?.(directive);
      return undefined;
    };
    return turns(async () => (isWanted() ? Promise.all(batch.map(prove)) : []));
  }
}

/**
 * Whether two directives of the same kind and name are equal, apart from their signatures. It compares the bytes,
 * because hashing a forged policy would block the main thread for milliseconds.
 */
function hasSameContent(one: Directive, other: Directive): boolean {
  return (
    one.version === other.version && one.signer === other.signer && Buffer.compare(one.content, other.content) === 0
  );
}
