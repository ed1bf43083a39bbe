import { isDeepStrictEqual } from 'node:util';
import type { NodeId, Now } from '../../../base/brands.ts';
import type { UrlOutcome, UrlReply } from '../../../platform/net/url-probe.ts';
import { isSilence } from './findings.ts';
import { isSharedChange, witnessesOf } from './neighbours.ts';
import { restPauseMs, TIMEOUT_MS, type Turn, timeoutMsOf, turnsOf } from './pace.ts';
import { RequestBudget } from './request-budget.ts';
import { isErrorOfSite, Uplink } from './uplink.ts';
import type { WatchMemory } from './watch-memory.ts';
import { type Neighbours, type UrlOwner, type UrlRequest, WatchedUrl } from './watched-url.ts';

/** How many entries of each list are watched, not counting those that have failed, and how many of all lists. */
const WATCHED = { perList: 3, inAll: 8 };
/**
 * The most URLs that have requests open at once. Without a limit, an agent that is cut off from hundreds of clusters
 * would request all their URLs together.
 */
const MAX_OPEN = 8;

export type { UrlOutcome, UrlReply };

/** The means to request URLs. The agent and the simulator each provide them. */
export interface UrlRequester {
  /** Requests a URL. It calls `done` exactly once, and never synchronously. */
  probe(url: string, timeoutMs: number, done: (reply: UrlReply) => void): void;
  after(ms: number, run: () => void): void;
}

interface UrlWatchOptions {
  readonly requester: UrlRequester;
  readonly clock: () => Now;
  readonly memory: WatchMemory;
  /** Whether the agent may send requests now. */
  readonly isActive: () => boolean;
  /** Is called with the members whose URL has got another verdict. */
  readonly onVerdict: (ids: readonly NodeId[]) => void;
  /** Is called when another member that has led a list leaves it or returns, or its question begins or ends. */
  readonly onNews: (id: NodeId) => void;
}

/**
 * Requests the URLs that lead readers' lists, are in doubt or have failed (docs/reference/health.md, "When a server
 * leaves, moves last or returns"). {@link WatchedUrl} judges the replies, and {@link turnsOf} says when the next
 * request is due.
 */
export class UrlWatch {
  readonly #options: UrlWatchOptions;
  readonly #budget = new RequestBudget();
  readonly #uplink = new Uplink();
  readonly #owners = new Map<NodeId, UrlOwner>();
  readonly #urls = new Map<string, WatchedUrl>();
  /** The URLs that may need a request. In a mesh at rest, these are only the watched ones. */
  readonly #active = new Set<WatchedUrl>();
  readonly #open = new Set<WatchedUrl>();
  /** The URLs whose entries were held back at the last look. */
  readonly #held = new Set<WatchedUrl>();
  /** The first entries of the lists that count as read, the most important first. */
  #watched: readonly WatchedUrl[] = [];
  #wakeAt = Number.POSITIVE_INFINITY;
  /** Whether a request may be due before the timer. */
  #hasChanged = false;

  constructor(options: UrlWatchOptions) {
    this.#options = options;
    options.memory.onAdopted((keys) => this.#adopt(keys));
  }

  /** What is known of a URL that a member publishes. */
  of(url: string | undefined): WatchedUrl | undefined {
    return this.#urls.get(url ?? '');
  }

  /** Whether the entries of a URL stay behind the others, although it has no fault. */
  isHeld(url: string): boolean {
    const found = this.of(url);
    return found !== undefined && this.#held.has(found);
  }

  /** Whether {@link note} has got this state of a member. */
  isNoted(id: NodeId, owner: UrlOwner | undefined): boolean {
    return isDeepStrictEqual(this.#owners.get(id), owner);
  }

  /**
   * Notes the present state of a member. `owner` is undefined if it has no valid URL.
   *
   * @param mayReturn whether readers may have missed the member. They have not while the agent was still joining
   */
  note(id: NodeId, owner: UrlOwner | undefined, mayReturn: boolean): void {
    if (this.isNoted(id, owner)) return;
    const before = this.#owners.get(id);
    if (before?.url !== owner?.url) this.#release(id);
    if (owner === undefined) return;
    this.#owners.set(id, owner);
    const url = this.of(owner.url) ?? this.#add(owner);
    const wasListed = url.owner.isListed;
    url.noteOwner(id, owner, this.#now);
    if (mayReturn && !wasListed && owner.isListed && this.#hasLed(url)) url.standing.isReturning = true;
    if (owner.isOutOnPurpose) this.#remember(url);
    this.#activate(url);
    this.#reviewHold(url);
    const hasNews =
      before?.isListed !== owner.isListed || (before.doubt === 'question') !== (owner.doubt === 'question');
    if (mayReturn && hasNews && !owner.isLocal && this.#hasLed(url)) this.#options.onNews(id);
  }

  /** Notes that a message of another member has arrived at this monotonic time. */
  noteContact(at: number): void {
    this.#uplink.noteSign(at);
  }

  /**
   * Takes the URLs of each list that counts as read, in the order that its reader prefers. The latest list is first.
   */
  watch(lists: readonly (readonly string[])[]): void {
    const ranked = lists.flatMap((list) =>
      list
        .flatMap((url) => this.of(url) ?? [])
        .filter((url) => url.standing.fault === undefined || !url.owner.isListed)
        .slice(0, WATCHED.perList)
        .map((url, rank) => ({ url, rank })),
    );
    // The leader of an older list matters more than the third entry of the latest.
    const leaders = ranked.toSorted((a, b) => a.rank - b.rank).map(({ url }) => url);
    const before = this.#watched;
    this.#watched = [...new Set(leaders)].slice(0, WATCHED.inAll);
    for (const url of this.#watched) {
      if (url.lastRequest === undefined) url.hurry = 'news';
      this.#activate(url);
    }
    if (this.#watched.some((url) => !before.includes(url))) this.#wake(this.#now);
  }

  /** Starts the requests that are due, and sets a timer for the next one. */
  run(): void {
    const now = this.#now;
    const released = [...this.#held].filter((url) => this.#reviewHold(url));
    if (released.length > 0) this.#options.onVerdict(released.flatMap((url) => url.ownerIds));
    if ((!this.#hasChanged && now < this.#wakeAt) || !this.#options.isActive()) return;
    this.#hasChanged = false;
    this.#budget.prune(now);
    let wakeAt = Number.POSITIVE_INFINITY;
    for (const url of this.#inOrder()) {
      if (this.#open.size >= MAX_OPEN && !this.#open.has(url)) continue;
      const due = this.#turnsOf(url).find(({ at }) => at <= now);
      if (due !== undefined) this.#request(url, due.costMs);
      wakeAt = Math.min(wakeAt, ...this.#turnsOf(url).map(({ at }) => at));
    }
    this.#wake(wakeAt);
  }

  get #now(): number {
    return this.#options.clock().monotonic;
  }

  /** Whether a URL has led a list, even if its member is out now, and any list still counts as read. */
  #hasLed({ key }: WatchedUrl): boolean {
    const { memory, clock } = this.#options;
    return memory.get(key) !== undefined && memory.queries(clock().wall).length > 0;
  }

  #add(owner: UrlOwner): WatchedUrl {
    const url = new WatchedUrl(owner);
    const known = this.#options.memory.get(url.key);
    if (known !== undefined) url.adopt(known, this.#now);
    this.#urls.set(owner.url, url);
    return url;
  }

  #activate(url: WatchedUrl): void {
    this.#active.add(url);
    this.#hasChanged = true;
  }

  #release(id: NodeId): void {
    const url = this.of(this.#owners.get(id)?.url);
    this.#owners.delete(id);
    url?.noteOwner(id, undefined, this.#now);
    if (url?.ownerIds.length !== 0) return;
    this.#urls.delete(url.url);
    this.#active.delete(url);
    this.#held.delete(url);
    this.#watched = this.#watched.filter((each) => each !== url);
  }

  #adopt(keys: ReadonlySet<string>): void {
    const ids: NodeId[] = [];
    for (const url of this.#urls.values()) {
      const known = keys.has(url.key) ? this.#options.memory.get(url.key) : undefined;
      if (known === undefined) continue;
      const before = this.#verdictOn(url);
      url.adopt(known, this.#now);
      this.#activate(url);
      if (this.#verdictOn(url) !== before) ids.push(...url.ownerIds);
    }
    this.#options.onVerdict(ids);
  }

  /** Brings {@link isHeld} up to date, and returns whether it has changed. */
  #reviewHold(url: WatchedUrl): boolean {
    const wasHeld = this.#held.has(url);
    if (url.standing.isHeld(this.#now)) this.#held.add(url);
    else this.#held.delete(url);
    return this.#held.has(url) !== wasHeld;
  }

  #inOrder(): readonly WatchedUrl[] {
    const others = [...this.#active].filter((url) => !this.#watched.includes(url));
    return [...this.#watched, ...others.toSorted((a, b) => rankOf(a) - rankOf(b))];
  }

  /** The turns of a URL, as late as the member's budget demands. */
  #turnsOf(url: WatchedUrl): readonly Turn[] {
    const turns = turnsOf(url, this.#watched.includes(url), this.#owners.size);
    if (turns.length === 0 && url.open.size === 0) this.#active.delete(url);
    return turns.map(({ at, costMs }) => ({
      at: Math.max(at, this.#budget.affordableAt(url.owner.id, costMs)),
      costMs,
    }));
  }

  #wake(at: number): void {
    if (at >= this.#wakeAt) return;
    this.#wakeAt = at;
    this.#options.requester.after(Math.max(1, Math.ceil(at - this.#now)), () => {
      if (this.#wakeAt !== at) return;
      this.#wakeAt = Number.POSITIVE_INFINITY;
      this.#hasChanged = true;
      this.run();
    });
  }

  #request(url: WatchedUrl, costMs: number): void {
    const startedAt = this.#now;
    const { id, doubt } = url.owner;
    // A single timeout counts only in the first request for a while. One bad pod keeps asking, and over a lossy link
    // one of the many requests that follow would time out.
    const isNewQuestion = doubt === 'question' && url.responds !== false;
    const isDecisive = isNewQuestion && this.#budget.isCalm(id, startedAt);
    if (isNewQuestion) this.#budget.noteOutage(id, false);
    if (costMs > 0) this.#budget.spend(id, costMs, doubt !== 'none', startedAt);
    const timeoutMs = timeoutMsOf(url);
    const request = { startedAt, doubt, isShort: timeoutMs < TIMEOUT_MS, isDecisive };
    url.hurry = undefined;
    url.lastRequest = request;
    url.open.add(request);
    this.#open.add(url);
    this.#options.requester.probe(url.url, timeoutMs, ({ outcome, status, redirectsTo, certificate }) =>
      this.#ended(url, request, { outcome, status, redirectsTo, certificate }),
    );
  }

  #ended(url: WatchedUrl, request: UrlRequest, reply: UrlReply): void {
    url.open.delete(request);
    url.endedAt = this.#now;
    this.#hasChanged = true;
    if (url.open.size === 0) this.#open.delete(url);
    const before = this.#verdictOn(url);
    if (!url.isOvertaken(request, reply) && this.of(url.url) === url) this.#take(url, request, reply);
    if (this.#verdictOn(url) !== before) this.#options.onVerdict(url.ownerIds);
    this.run();
  }

  #take(url: WatchedUrl, request: UrlRequest, reply: UrlReply): void {
    const now = this.#now;
    const hadFault = url.responds === false;
    url.reach.note(reply.outcome, request.startedAt, now, 2 * restPauseMs(this.#owners.size));
    const finding = url.take(request, reply, this.#consultNeighbours(url, request, reply), now);
    const { run, owner } = url;
    if (!owner.isLocal) this.#uplink.noteFinding(url.url, finding, request.startedAt);
    url.hasReturnedError = request.doubt !== 'none' && isErrorOfSite(url.url, finding);
    if (run.isFailing) url.failures = this.#uplink.withFailure(url.failures, url.url, finding, now);
    if (url.responds === false && !hadFault) this.#budget.noteOutage(owner.id, true);
    this.#remember(url);
    this.#reviewHold(url);
  }

  #remember(url: WatchedUrl): void {
    const { memory, clock } = this.#options;
    if (this.#watched.includes(url) || memory.get(url.key) !== undefined)
      memory.remember(url.key, url.habit.usual, url.standing.fault, clock().wall);
  }

  /** Finds out what the other URLs say about a reply, and has them requested if their word is too old. */
  #consultNeighbours(url: WatchedUrl, request: UrlRequest, reply: UrlReply): Neighbours {
    const finding = url.habit.findingOf(reply);
    const since = Math.max(Math.min(url.run.startedAt, request.startedAt), this.#now - restPauseMs(this.#owners.size));
    const ask = (others: readonly WatchedUrl[]): readonly WatchedUrl[] => {
      const isOpen = url.standing.fault?.isFirm !== true && !url.isShared;
      const outdated = others.filter(({ lastRequest }) => (lastRequest?.startedAt ?? Number.NEGATIVE_INFINITY) < since);
      for (const other of isOpen ? outdated : []) {
        other.hurry = 'witness';
        this.#activate(other);
      }
      return others;
    };
    if (finding === 'notFound' || finding === 'serverError') {
      const known = new Set([...this.#watched, ...this.#active]);
      const others = [...known].filter((each) => each !== url && each.owner.isListed).slice(0, WATCHED.inAll);
      return { witnesses: [], isShared: isSharedChange(url, reply, ask(others), since) };
    }
    const needsWitness = isSilence(finding) && url.habit.usual !== undefined;
    const witnesses = needsWitness ? witnessesOf(url, [...new Set([...this.#watched, ...this.#urls.values()])]) : [];
    return { witnesses: ask(witnesses).map(({ reach }) => reach), isShared: false };
  }

  /** Sums up all that the list gets to know about a URL, so that a change is easy to notice. */
  #verdictOn(url: WatchedUrl): string {
    const { responds, hasReturnedError, failures, standing } = url;
    const place = [standing.fault?.reply, standing.isReturning, this.#held.has(url)];
    return JSON.stringify([responds, hasReturnedError, failures?.isProven, place]);
  }
}

/** A failure that waits to be confirmed comes first, and then the URL whose last request is the oldest. */
function rankOf({ run, responds, lastRequest }: WatchedUrl): number {
  return run.last !== undefined && responds !== false ? -1 : (lastRequest?.startedAt ?? 0);
}
