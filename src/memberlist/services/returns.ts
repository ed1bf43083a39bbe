import type { NodeId, Now } from '../../base/brands.ts';
import type { SourceMember } from '../verdict/source-member.ts';

/**
 * A new pod without a ready server asks its siblings, by a question in the record, within this many cycles of the
 * member's return.
 */
const FIRST_QUESTION_CYCLES = 5;
/**
 * The number of cycles after a member's return in which an answer to its question is not trusted yet. If two new pods
 * start together, the first version of one can overwrite the question of the other, which looks like an answer. That
 * pod's own question follows within this time. After a real answer, a pod waits longer than this before it asks again.
 */
const SECOND_QUESTION_CYCLES = 3.5;
/** An agent that is cut off loses one member after the other, at most this many cycles apart. */
const CUT_OFF_CYCLES = 10;

/** What is remembered of a member that was shown as down, until it is clear whether its service works again. */
interface Absence {
  readonly id: NodeId;
  readonly lostAt: number;
  /**
   * The `since` of the `READY` in the member's last record. A `READY` with another `since` is the result of a later
   * check.
   */
  readySince: number | undefined;
  /** Whether only this agent has found the member down, while its record does not say `DEAD`. */
  isLocalVerdict: boolean;
  /** Whether another member was lost at about the same time, which suggests that this agent was the one cut off. */
  wasLostWithOthers: boolean;
  hasAsked: boolean;
  seemsAnswered?: boolean;
  backAt: number | undefined;
}

/**
 * Hides the outdated `READY` of a cluster that returns. After a crash, that `READY` still shows until the new pod's
 * question arrives.
 *
 * A new pod takes over the last record of its member. It keeps the `READY` in that record, which may be a sibling's,
 * and asks whether any server still works. If the whole cluster was down, no sibling will respond, but only the other
 * agents know of the outage. So they hide the status while that first question is open.
 */
export class Returns {
  readonly #cycleMs: number;
  readonly #clock: () => Now;
  readonly #absences = new Map<NodeId, Absence>();
  readonly #hidden = new Set<NodeId>();
  readonly #reliesOnCalls: () => boolean;
  #latest: Absence | undefined;
  #hasSeenOwnReady = false;

  /**
   * @param reliesOnCalls whether this agent calls its siblings and lacks a working server. If the agent starts in that
   *   state, a question in its own member's record means that no sibling has confirmed the `READY`
   */
  constructor(cycleMs: number, clock: () => Now, reliesOnCalls: () => boolean) {
    this.#reliesOnCalls = reliesOnCalls;
    this.#cycleMs = cycleMs;
    this.#clock = clock;
  }

  /**
   * Notes a change of a member, and must be called for each one. `member` is undefined if it has left the memberlist.
   */
  note(id: NodeId, member: SourceMember | undefined): void {
    const wasHidden = this.#hidden.delete(id);
    if (member === undefined) this.#absences.delete(id);
    else if (member.state === 'DEAD' || member.unconfirmed === true) this.#noteAbsence(member);
    else this.#notePresence(member, wasHidden);
  }

  /**
   * The hidden members whose answer can be trusted by now. They must be noted again, although they have not changed.
   */
  get due(): readonly NodeId[] {
    return [...this.#hidden].filter((id) => {
      const absence = this.#absences.get(id);
      return absence?.seemsAnswered === true && this.#trustsAnswers(absence);
    });
  }

  show(member: SourceMember): SourceMember {
    if (!this.#hidden.has(member.id)) return member;
    const { service: _, ...decoded } = member.decoded;
    return { ...member, decoded };
  }

  #notePresence(member: SourceMember, wasHidden: boolean): void {
    if (member.isLocal && !this.#hasSeenOwnReady && readySince(member) !== undefined) {
      this.#hasSeenOwnReady = true;
      if (this.#reliesOnCalls()) this.#noteAbsence(member);
    }
    const absence = this.#absences.get(member.id);
    if (absence === undefined) return;
    const wasCutOff = absence.wasLostWithOthers && absence.isLocalVerdict && !absence.hasAsked;
    if (this.#hasEnded(absence, member)) this.#absences.delete(member.id);
    else if (member.isQuestioned === true && !wasCutOff) {
      absence.hasAsked = true;
      this.#hidden.add(member.id);
    } else if (member.isLocal && wasHidden && absence.seemsAnswered === true) {
      // A new pod has never seen its own URL work, so no request would correct a false answer. For other members, the
      // wait would prolong the failure of a cluster that is back after a partition.
      this.#hidden.add(member.id);
    }
  }

  #noteAbsence(member: SourceMember): void {
    const { id, state, gossipedState = state, isQuestioned = false } = member;
    const known = this.#absences.get(id);
    const facts = {
      readySince: readySince(member),
      isLocalVerdict: !member.isLocal && gossipedState !== 'DEAD',
      hasAsked: isQuestioned,
    };
    if (known !== undefined && known.backAt === undefined) {
      Object.assign(known, facts, { readySince: facts.readySince ?? known.readySince });
      return;
    }
    const absence: Absence = {
      id,
      lostAt: this.#clock().monotonic,
      wasLostWithOthers: false,
      backAt: undefined,
      ...facts,
    };
    this.#absences.set(id, absence);
    if (!absence.isLocalVerdict) return;
    const latest = this.#latest;
    this.#latest = absence;
    if (latest?.isLocalVerdict !== true || latest.id === id) return;
    absence.wasLostWithOthers = absence.lostAt - latest.lostAt <= CUT_OFF_CYCLES * this.#cycleMs;
    latest.wasLostWithOthers ||= absence.wasLostWithOthers;
  }

  #hasEnded(absence: Absence, member: SourceMember): boolean {
    const now = this.#clock().monotonic;
    absence.backAt ??= now;
    const isLate = now - absence.backAt > FIRST_QUESTION_CYCLES * this.#cycleMs;
    if (readySince(member) === undefined) {
      // A pod has returned without a `READY`, so the cluster was really down. A second new pod may still take over the
      // earlier record.
      absence.wasLostWithOthers = false;
      absence.hasAsked = false;
      absence.seemsAnswered = false;
      return isLate;
    }
    if (readySince(member) !== absence.readySince) return true;
    if (!absence.hasAsked) return isLate;
    const isOpen = member.isQuestioned === true && absence.seemsAnswered !== true;
    absence.seemsAnswered = member.isQuestioned !== true;
    return !isOpen && this.#trustsAnswers(absence);
  }

  #trustsAnswers({ backAt }: Absence): boolean {
    return backAt !== undefined && this.#clock().monotonic - backAt > SECOND_QUESTION_CYCLES * this.#cycleMs;
  }
}

function readySince({ decoded: { service } }: SourceMember): number | undefined {
  return service?.status === 'READY' ? service.since : undefined;
}
