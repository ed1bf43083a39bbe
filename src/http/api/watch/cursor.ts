import type { JudgedMember } from '../../../memberlist/verdict/member-facts.ts';
import { type MemberQuery, matches } from '../member-query.ts';
import type { ChangeFeed, MemberChange, StateChange } from './change-feed.ts';
import type { ChangeType, EndReason, SharedFrames } from './watch-event.ts';

/**
 * The most members and changes that one call of {@link WatchCursor.take} examines. This bounds the call's time if a
 * query matches none of thousands of members.
 */
const MAX_STEPS = 64;

export interface WatchCursorOptions {
  readonly feed: ChangeFeed;
  readonly frames: SharedFrames;
  readonly query: MemberQuery;
  /** The last change that the client has seen. If undefined, the watch begins with the initial list. */
  readonly resumeAt: number | undefined;
}

/**
 * The position of one watcher in the memberlist and its changes. It stores no events, so a watcher that does not read
 * takes no memory.
 *
 * The initial list is sent in the order of ids while the memberlist continues to change. At any time the client has all
 * members up to one id, in their state after one change. Changes of members beyond that id are skipped, because the
 * list will include them.
 *
 * When an incomplete memberlist has become complete, the whole list is sent again in the same way.
 */
export class WatchCursor {
  readonly #feed: ChangeFeed;
  readonly #frames: SharedFrames;
  readonly #query: MemberQuery;
  /**
   * The progress of sending the list: the last id that was examined, and how many members the client has. It is
   * undefined once the whole list has been sent.
   */
  #list: { sentTo: string; count: number } | undefined;
  /** The number of the last change that was sent or skipped. */
  #position: number;
  #bookmarkDue: boolean;
  /** Whether the client still has members from a list that was sent earlier. */
  #hasEarlierList: boolean;
  #isPatient: boolean;
  #steps = 0;

  constructor({ feed, frames, query, resumeAt }: WatchCursorOptions) {
    this.#feed = feed;
    this.#frames = frames;
    this.#query = query;
    this.#list = resumeAt === undefined ? { sentTo: '', count: 0 } : undefined;
    this.#position = resumeAt ?? feed.sequence;
    // The bookmark tells a resuming client that it has received all missed changes.
    this.#bookmarkDue = resumeAt !== undefined;
    this.#hasEarlierList = resumeAt !== undefined;
    this.#isPatient = resumeAt === undefined && feed.state.incomplete === true;
  }

  /**
   * Whether a new watch is holding back its initial list, because the memberlist is incomplete and may soon be
   * complete.
   */
  get isWaiting(): boolean {
    return this.#isPatient && this.#feed.state.incomplete === true;
  }

  /** Ends the wait for a complete memberlist, so that the initial list is sent even if it is incomplete. */
  stopWaiting(): void {
    // The client has received nothing yet, so it needs none of the changes that happened while it waited.
    if (this.#isPatient) this.#position = this.#feed.sequence;
    this.#isPatient = false;
  }

  /** The watch must end if the journal no longer has the next change. */
  get endReason(): EndReason | undefined {
    return this.#isPatient || this.#feed.reachesBackTo(this.#position) ? undefined : 'slow_reader';
  }

  /** True if there is nothing to send now. */
  get isAtEnd(): boolean {
    if (this.isWaiting) return true;
    return this.#list === undefined && this.#position === this.#feed.sequence && !this.#bookmarkDue;
  }

  /** Increases whenever the watcher makes progress. */
  get steps(): number {
    return this.#steps;
  }

  /** Sends a BOOKMARK after all pending events. */
  requestBookmark(): void {
    this.#bookmarkDue = true;
  }

  /**
   * Returns the next events, up to a total size of about `bytes`. An empty result does not mean that there are no more
   * events: see {@link isAtEnd}.
   */
  take(bytes: number): readonly Buffer[] {
    const events: Buffer[] = [];
    if (this.endReason !== undefined || this.isWaiting) return events;
    this.stopWaiting();
    let taken = 0;
    for (let step = 0; step < MAX_STEPS && taken < bytes && !this.isAtEnd; step += 1) {
      this.#steps += 1;
      const event = this.#next();
      if (event === undefined) continue;
      events.push(event);
      taken += event.length;
    }
    return events;
  }

  /**
   * The last event of the watch. It has no id before the initial list is complete, because a client cannot resume
   * within the list.
   */
  ended(reason: EndReason): Buffer {
    return this.#frames.encode({ type: 'ENDED', reason }, this.#list === undefined ? this.#resumeId() : undefined);
  }

  #next(): Buffer | undefined {
    const change = this.#feed.change(this.#position + 1);
    if (change !== undefined) return 'state' in change ? this.#nextState(change) : this.#nextChange(change);
    if (this.#list !== undefined) return this.#nextOfList(this.#list);
    this.#bookmarkDue = false;
    return this.#frames.encode({ type: 'BOOKMARK', ...this.#feed.state }, this.#resumeId());
  }

  #nextState({ sequence, state, hasBecomeWhole }: StateChange): Buffer | undefined {
    this.#position = sequence;
    // While a list is being sent, no event is needed, because the SYNCED event at its end carries the state.
    if (this.#list !== undefined) return undefined;
    if (!hasBecomeWhole) return this.#frames.encode({ type: 'BOOKMARK', ...state }, this.#resumeId());
    this.#list = { sentTo: '', count: 0 };
    return undefined;
  }

  #nextChange(change: MemberChange): Buffer | undefined {
    this.#position = change.sequence;
    const type = this.#typeOf(change);
    if (this.#list !== undefined && change.member.id > this.#list.sentTo) {
      return this.#hasEarlierList && type === 'DELETED' ? this.#frames.ofMember(change.member, type) : undefined;
    }
    if (type === undefined) return undefined;
    if (this.#list === undefined) return this.#frames.ofChange(change, type, this.#resumeId());
    if (type === 'ADDED') this.#list.count += 1;
    if (type === 'DELETED') this.#list.count -= 1;
    return this.#frames.ofMember(change.member, type);
  }

  #nextOfList(list: { sentTo: string; count: number }): Buffer | undefined {
    const member = this.#feed.memberAfter(list.sentTo);
    if (member === undefined) {
      this.#list = undefined;
      this.#hasEarlierList = true;
      return this.#frames.encode({ type: 'SYNCED', count: list.count, ...this.#feed.state }, this.#resumeId());
    }
    list.sentTo = member.id;
    if (!this.#shows(member)) return undefined;
    list.count += 1;
    return this.#frames.ofMember(member, 'ADDED');
  }

  #typeOf({ before, after, isQuiet }: MemberChange): ChangeType | undefined {
    const was = this.#shows(before);
    if (was !== this.#shows(after)) return was ? 'DELETED' : 'ADDED';
    return was && !isQuiet ? 'MODIFIED' : undefined;
  }

  #shows(member: JudgedMember | undefined): boolean {
    return member !== undefined && matches(member, this.#query, member.verdict.judgedAt);
  }

  #resumeId(): string {
    return this.#feed.resumeId(this.#position);
  }
}
