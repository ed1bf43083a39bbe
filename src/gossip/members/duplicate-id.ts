import { type Millis, millis, type NodeId } from '../../base/brands.ts';
import type { Claim } from '../../store/record.ts';
import type { DuplicateId } from '../contract/view.ts';

/** This many signs within {@link WINDOW_MS} prove a duplicate (docs/internals/gossip.md, "Duplicate node ids"). */
const SIGNS = 3;
const WINDOW_MS = millis(60_000);
/**
 * How long two nodes with one id may run without a report, as the old and the new agent of a cluster do in a rolling
 * update.
 */
const OVERLAP_MS = millis(30_000);
/** The minimum time between refutations of a proven duplicate. Every refutation makes all nodes broadcast. */
const PACE_MS = millis(15_000);
/**
 * How long a duplicate is reported after its last sign. The next constant is the minimum time between two log lines
 * about it.
 */
const MEMORY_MS = millis(120_000);
const REPORT_EVERY_MS = millis(60_000);
/** The most duplicate ids that a node lists. A hostile peer could invent any number of them. */
export const MAX_LISTED_DUPLICATES = 10;

/** Decides when repeated signs prove that two running nodes have the same id, and when to report it. */
class Proof {
  /** The times of the latest signs, at most {@link SIGNS} of them. */
  readonly #signs: Millis[] = [];
  #since = millis(0);
  #validUntil: Millis | undefined;
  #reportedAt: Millis | undefined;

  /** Adds a sign, and returns whether to report the duplicate now. */
  add(now: Millis): boolean {
    this.#signs.push(now);
    if (this.#signs.length > SIGNS) this.#signs.shift();
    const earliest = this.#signs.at(-SIGNS);
    if (earliest === undefined || now - earliest > WINDOW_MS) return false;
    if (!this.isValid(now)) {
      this.#since = earliest;
      this.#reportedAt = undefined;
    }
    this.#validUntil = millis(now + MEMORY_MS);
    const isDue =
      this.#reportedAt === undefined ? now - this.#since >= OVERLAP_MS : now - this.#reportedAt >= REPORT_EVERY_MS;
    if (isDue) this.#reportedAt = now;
    return isDue;
  }

  isValid(now: Millis): boolean {
    return this.#validUntil !== undefined && now <= this.#validUntil;
  }

  isReported(now: Millis): boolean {
    return this.#reportedAt !== undefined && this.isValid(now);
  }
}

/**
 * Distinguishes a running node with this node's id from a previous process of this node. The record of a previous
 * process needs one refutation; a running duplicate answers each refutation with a higher version.
 */
export class OwnIdDuplicate {
  readonly #proof = new Proof();
  #otherAddress = '';
  #answeredAt: Millis | undefined;

  /**
   * Notes that a peer holds a higher version of this node's record than this node has published.
   *
   * @returns whether to refute it now, and whether to report the duplicate
   */
  round(claim: Claim, ownAddress: string, now: Millis): { readonly answer: boolean; readonly report: boolean } {
    const paced = this.#answeredAt !== undefined && now - this.#answeredAt < PACE_MS;
    // Suspicions and deaths are always refuted: the duplicate may have stopped, while this node is alive.
    if (paced && claim.state === 'HEALTHY' && this.#proof.isValid(now)) return { answer: false, report: false };
    this.#answeredAt = now;
    if (claim.address !== ownAddress || this.#otherAddress === '') this.#otherAddress = claim.address;
    return { answer: true, report: this.#proof.add(now) };
  }

  hasRecentSign(now: Millis): boolean {
    return this.#answeredAt !== undefined && now - this.#answeredAt <= WINDOW_MS;
  }

  /** Returns the address of the duplicate while it is reported, and otherwise undefined. */
  address(now: Millis): string | undefined {
    return this.#proof.isReported(now) ? this.#otherAddress : undefined;
  }
}

interface Moves {
  from: string;
  to: string;
  readonly proof: Proof;
}

/**
 * Finds members whose record goes back and forth between two addresses, because two running nodes refute each other. A
 * member that was moved does not return to its former address.
 */
export class DuplicateMembers {
  readonly #moves = new Map<NodeId, Moves>();

  /** Notes that the address of a member has changed, and returns whether to report a duplicate. */
  moved(id: NodeId, from: string, to: string, now: Millis): boolean {
    const moves = this.#moves.getOrInsertComputed(id, () => ({ from: '', to: '', proof: new Proof() }));
    const isBack = moves.from === to;
    Object.assign(moves, { from, to });
    return isBack && moves.proof.add(now);
  }

  removed(id: NodeId): void {
    this.#moves.delete(id);
  }

  /** The reported duplicates, at most {@link MAX_LISTED_DUPLICATES}. */
  list(now: Millis): readonly DuplicateId[] {
    const reported = [...this.#moves].filter(([, { proof }]) => proof.isReported(now));
    return reported
      .slice(0, MAX_LISTED_DUPLICATES)
      .map(([id, { from, to }]) => ({ id, addresses: [from, to].toSorted() }));
  }
}
