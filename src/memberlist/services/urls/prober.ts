import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { NodeId, Now } from '../../../base/brands.ts';
import type { UrlHint } from '../../../base/metadata.ts';
import type { UrlReply } from '../../../platform/net/url-probe.ts';
import type { Effect, Probe } from '../contract.ts';
import { Budget } from './budget.ts';
import { isFromSite } from './findings.ts';
import type { UrlKnowledge } from './knowledge.ts';
import { neighboursOf } from './neighbours.ts';
import { OwnHints } from './own-hints.ts';
import type { UrlOwner } from './owner.ts';
import { restPauseMs, type Turn, timeoutMsOf, turnsOf } from './pace.ts';
import { Round } from './round.ts';
import { Target } from './target.ts';
import { isTestable } from './track-record.ts';
import { type StoredWatch, WatchMemory } from './watch-memory.ts';

/** How many entries of each list are watched, not counting those that have failed, and how many of all lists. */
const WATCHED = { perList: 3, inAll: 8 };
/** The most URLs with open probes. An agent that is cut off from hundreds of clusters must not probe all together. */
const MAX_OPEN = 8;

/**
 * Probes the URLs of all listed members in a {@link Round}, and more often the agent's own and those that lead readers'
 * lists, are in doubt or have failed. {@link turnsOf} says when a probe is due, and each {@link UrlKnowledge}
 * judges its replies. The methods that take news return the members whose URL has another verdict.
 */
export class Prober {
  readonly memory = new WatchMemory();
  /** Whether any URL has worked from here, so that this agent's requests do get out. */
  hasAnyWorked = false;
  readonly #budget = new Budget();
  readonly #ownHints = new OwnHints();
  /** This agent's place among all that react to the same news, from 0 to 1. */
  readonly #rank: number;
  readonly #round: Round;
  readonly #targets = new Map<string, Target>();
  /** The first entries of the latest lists, the most important first, without those that have failed. */
  #leading: readonly Target[] = [];
  #wakeAt = Number.POSITIVE_INFINITY;
  /** Whether a probe may be due before the timer. */
  #hasNews = false;
  /** The hint that the next {@link run} publishes. */
  #hint: UrlHint | undefined;

  constructor(ownId: string) {
    this.#round = new Round(ownId);
    this.#rank = new DataView(sha256(utf8ToBytes(ownId)).buffer).getUint32(0) / 2 ** 32;
  }

  knownOf(url: string | undefined): UrlKnowledge | undefined {
    return this.#of(url)?.known;
  }

  /** The members that offer their servers. Only they count towards the size of the mesh. */
  get offered(): readonly (readonly [NodeId, Target])[] {
    return [...this.#targets.values()].flatMap((target) => target.offeredIds.map((id) => [id, target] as const));
  }

  /** @param mayReturn whether readers may have missed the member */
  note(before: UrlOwner | undefined, owner: UrlOwner | undefined, mayReturn: boolean, now: Now): readonly NodeId[] {
    if (JSON.stringify(before) === JSON.stringify(owner)) return [];
    const { monotonic } = now;
    this.#hasNews = true;
    const previous = this.#of(before?.url);
    const left = before?.url === owner?.url ? [] : this.#release(before, monotonic);
    if (owner === undefined) return left;
    const target = this.#of(owner.url) ?? this.#add(owner, previous, monotonic);
    const ids = this.#noticing(target, () => target.noteOwner(owner, mayReturn, monotonic));
    if (before?.isOffered === true && !target.owner.isOffered) this.#unwatch(target);
    if (owner.isOutOnPurpose) this.#remember(target, now);
    return [...left, ...ids];
  }

  forget(id: NodeId, owner: UrlOwner | undefined, now: number): readonly NodeId[] {
    this.#budget.forget(id);
    return this.#release(owner, now);
  }

  /**
   * Whether another member has given a hint, or one with a known URL has left the list or returned, or its question has
   * begun or ended.
   */
  isNews(before: UrlOwner | undefined, owner: UrlOwner | undefined): boolean {
    if (owner === undefined || owner.isLocal) return false;
    if (before !== undefined && owner.hint !== undefined && owner.hint.id !== before.hint?.id) return true;
    if (!isTestable(this.knownOf(owner.url)?.trackRecord ?? 'untried')) return false;
    return before?.isOffered !== owner.isOffered || (before.doubt === 'question') !== (owner.doubt === 'question');
  }

  adopt(watch: StoredWatch, now: Now): readonly NodeId[] {
    const newer = this.memory.adopt(watch);
    return [...this.#targets.values()].flatMap((target) => {
      const stored = newer.get(target.known.key);
      if (stored === undefined) return [];
      this.#hasNews = true;
      const ids = this.#noticing(target, () => target.known.adopt(stored, now.monotonic));
      // The stored entry may only seem later, because its writer's clock was ahead.
      if (stored.fault === undefined && target.known.responds === false) this.#remember(target, now);
      return ids;
    });
  }

  /** Watches the first entries of these lists from now on. */
  follow(lists: readonly (readonly string[])[], now: number): readonly Effect[] {
    const ranked = lists.flatMap((list) => {
      const targets = list.flatMap((url) => this.#of(url) ?? []);
      if (targets[0] !== undefined) targets[0].schedule.hasLed = true;
      const working = targets.filter(({ known, owner }) => known.health.fault === undefined || !owner.isOffered);
      return working.slice(0, WATCHED.perList).map((target, rank) => ({ target, rank }));
    });
    // The leader of an older list matters more than the third entry of the latest.
    const leaders = ranked.toSorted((a, b) => a.rank - b.rank).map(({ target }) => target);
    const before = this.#leading;
    this.#leading = [...new Set(leaders)].slice(0, WATCHED.inAll);
    this.#hasNews ||= leaders.length > 0;
    for (const { schedule } of this.#leading) if (schedule.lastProbe === undefined) schedule.hurry = 'news';
    return this.#leading.every((target) => before.includes(target)) ? [] : this.#timer(now);
  }

  wake(at: number): void {
    if (at !== this.#wakeAt) return;
    this.#wakeAt = Number.POSITIVE_INFINITY;
    this.#hasNews = true;
  }

  /** Starts the probes that are due, and sets a timer for the next one. */
  run(now: number): readonly Effect[] {
    if (!this.#hasNews && now < this.#wakeAt) return [];
    this.#hasNews = false;
    const { offered } = this;
    const isOwed = (target: Target): boolean =>
      !target.schedule.hasLed && target.known.health.fault === undefined && !this.#isWatched(target);
    const round = this.#round.advance(
      offered.filter(([, target]) => isOwed(target)),
      now,
    );
    if (round.due !== undefined) round.due.schedule.hurry = 'round';
    let wakeAt = round.nextAt;
    const effects: Effect[] = this.#hint === undefined ? [] : [{ kind: 'hint', hint: this.#hint }];
    this.#hint = undefined;
    const open = new Set(this.#targets.values().filter((target) => target.schedule.open.size > 0));
    const first = (target: Target): number => Number(this.#isFirstServed(target));
    const waiting = this.#inOrder.filter((target) => this.#turnsOf(target, offered.length).length > 0);
    for (const target of waiting.toSorted((a, b) => first(b) - first(a) || rankOf(a) - rankOf(b))) {
      if (open.size >= MAX_OPEN && !open.has(target)) continue;
      const due = this.#turnsOf(target, offered.length).find(({ at }) => at <= now);
      if (due !== undefined) {
        effects.push({ kind: 'probe', probe: this.#start(target, due.costMs, now) });
        open.add(target);
      }
      wakeAt = Math.min(wakeAt, ...this.#turnsOf(target, offered.length).map(({ at }) => at));
    }
    return [...effects, ...this.#timer(wakeAt)];
  }

  /** @param uplinkAt when this agent's uplink has last worked */
  take(probe: Probe, reply: UrlReply, uplinkAt: number, time: Now): { ids: readonly NodeId[]; showsUplink: boolean } {
    const now = time.monotonic;
    const target = this.#of(probe.url);
    this.#hasNews = true;
    if (target?.schedule.end(probe, now) !== true || !target.known.isNews(probe, reply))
      return { ids: [], showsUplink: false };
    const { known, schedule } = target;
    const pauseMs = restPauseMs(this.offered.length);
    const hadFault = target.known.responds === false;
    const ids = this.#noticing(target, () => {
      known.reach.note(reply.outcome, probe.startedAt, now, 2 * pauseMs);
      const since = Math.max(Math.min(known.run.startedAt, probe.startedAt), now - pauseMs);
      const neighbours = neighboursOf(target, reply, this.#inOrder, since);
      for (const other of neighbours.wants) other.schedule.hurry = 'witness';
      const { finding, missingFailures } = known.take(probe, reply, neighbours, uplinkAt, now);
      schedule.follow(probe, reply, finding, missingFailures);
    });
    this.#remember(target, time);
    if (target.known.responds === false && !hadFault) this.#budget.noteOutage(target.owner.id, true, now);
    if (target.owner.isLocal) this.#hint = this.#ownHints.after(target, time);
    return { ids, showsUplink: !target.owner.isLocal && isFromSite(known.findingOf(reply), known.isHttps) };
  }

  #of(url: string | undefined): Target | undefined {
    return this.#targets.get(url ?? '');
  }

  /**
   * Makes a change, and returns the URL's members if anything has changed that their rows depend on. The first URL that
   * works also concerns those that never have.
   */
  #noticing(target: Target, change: () => void): readonly NodeId[] {
    const before = target.known.summary;
    change();
    const ids = target.known.summary === before ? [] : target.ids;
    if (this.hasAnyWorked || target.known.trackRecord !== 'worked') return ids;
    this.hasAnyWorked = true;
    return [...ids, ...this.offered.flatMap(([id, { known }]) => (known.miss === undefined ? [] : id))];
  }

  /** All URLs, the watched ones first. */
  get #inOrder(): readonly Target[] {
    return [...new Set([...this.#leading, ...this.#targets.values()])];
  }

  #isWatched(target: Target): boolean {
    return (target.owner.isLocal && target.owner.isOffered) || this.#leading.includes(target);
  }

  /** Whether the URL's probes come first: it is watched, is a leader that has failed, or is asked as a witness. */
  #isFirstServed(target: Target): boolean {
    const isTroubled = target.known.health.fault !== undefined || target.owner.doubt === 'question';
    return this.#isWatched(target) || target.schedule.hurry === 'witness' || (target.schedule.hasLed && isTroubled);
  }

  /** The turns of a URL, as late as the budget demands. */
  #turnsOf(target: Target, members: number): readonly Turn[] {
    const { id, isLocal } = target.owner;
    const turns = turnsOf(target, this.#isWatched(target), isLocal ? 1 : members, this.#rank);
    return turns.map(({ at, costMs, completes }) => ({
      at: completes ? at : Math.max(at, this.#budget.affordableAt(id, costMs, this.#isFirstServed(target))),
      costMs,
    }));
  }

  #start(target: Target, costMs: number, now: number): Probe {
    const { id, url, doubt } = target.owner;
    const hasFault = target.known.responds === false;
    // A single timeout counts only in the first probe for a while. One bad pod keeps asking, and over a lossy link one
    // of the many probes that follow would time out.
    const isNewQuestion = doubt === 'question' && !hasFault;
    const isDecisive = isNewQuestion && this.#budget.isCalm(id, now);
    if (isNewQuestion) this.#budget.noteOutage(id, false, now);
    this.#budget.spend(id, costMs, { hasDoubt: doubt !== 'none', hasFault }, now);
    const planned = { url, startedAt: now, timeoutMs: timeoutMsOf(target), doubt, isDecisive };
    return target.schedule.start(planned, (target.known.health.fault?.passes ?? 0) > 0);
  }

  #add(owner: UrlOwner, previous: Target | undefined, now: number): Target {
    const target = new Target(owner);
    const { known, schedule } = target;
    const stored = this.memory.get(known.key);
    if (stored !== undefined) known.adopt(stored, now);
    if (previous !== undefined && known.replace(previous.known).needsProbe) schedule.alertedAt = now;
    this.#targets.set(owner.url, target);
    return target;
  }

  #remember({ known: { key, baseline, health }, schedule: { hasLed } }: Target, { wall }: Now): void {
    const fault = health.fault && { reply: health.fault.reply, isFirm: health.fault.isFirm };
    this.memory.remember(key, { usual: baseline.usual, fault }, hasLed, wall);
  }

  #release(owner: UrlOwner | undefined, now: number): readonly NodeId[] {
    const target = this.#of(owner?.url);
    if (owner === undefined || target === undefined) return [];
    target.release(owner.id, now);
    const others = target.ids;
    if (others.length === 0 && this.#targets.delete(owner.url)) this.#unwatch(target);
    this.#hasNews = true;
    return others;
  }

  #unwatch(target: Target): void {
    this.#leading = this.#leading.filter((each) => each !== target);
  }

  #timer(at: number): readonly Effect[] {
    if (at >= this.#wakeAt) return [];
    this.#wakeAt = at;
    return [{ kind: 'wake', at }];
  }
}

/** A failure that waits to be confirmed comes first, and then the URL whose last probe is the oldest. */
function rankOf({ known: { run, responds }, schedule: { lastProbe } }: Target): number {
  return run.last !== undefined && responds !== false ? -1 : (lastProbe?.startedAt ?? 0);
}
