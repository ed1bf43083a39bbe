import type { NodeId } from '../../../base/brands.ts';
import type { UrlHint } from '../../../base/metadata.ts';
import type { UrlReply } from '../../../platform/net/url-probe.ts';
import type { Probe } from '../contract.ts';
import { Baseline } from './baseline.ts';
import { FailureRun } from './failure-run.ts';
import {
  DOUBTS,
  type Doubt,
  type Finding,
  failsAtRest,
  failsInDoubt,
  findingOf,
  isErrorOfSite,
  isOutOfContact,
  isSilence,
  meaningOf,
  NO_ROUTE,
} from './findings.ts';
import { Reach } from './reach.ts';
import { UrlHealth } from './url-health.ts';
import { type KnownUrl, keyOf } from './watch-memory.ts';

/** How long a probe at rest may take. The timeout of a shorter one counts only during its doubt. */
export const TIMEOUT_MS = 5_000;
/** A new 404 or 500 is usual if the member still passes its own public check after this time. */
const VOUCHED_MS = 60_000;
/** nginx rejects the requests over its rate limit with this status. */
const OVER_LIMIT = 503;
/**
 * How many failed probes in a row, after the first, must each come with a new sign that the uplink works. One is not
 * enough, because the uplink may have returned while that probe was already lost.
 */
const PROVING_FAILURES = 2;
/** How many requests must miss a URL that has never worked before that is worth a warning. One may have been lost. */
const MISSES = 2;
/** How many hints are remembered. If two pods publish together, an earlier hint can show again for a moment. */
const KNOWN_HINTS = 4;

/** A member that publishes a URL. */
export interface UrlOwner {
  readonly id: NodeId;
  readonly url: string;
  readonly isLocal: boolean;
  /** Whether `/services` has the member, and not just as a last resort. One that it lacks has the doubt `question`. */
  readonly isListed: boolean;
  /** Whether the member is in maintenance or has stopped. An earlier fault says nothing about the time after that. */
  readonly isOutOnPurpose: boolean;
  readonly isInMaintenance: boolean;
  readonly doubt: Doubt;
  readonly passesPublicCheck: boolean;
  readonly hint?: UrlHint | undefined;
}

/** What the other URLs say about a failure of this one. */
export interface Neighbours {
  /** The URLs whose responses show that a silence is not due to this agent's own network. */
  readonly witnesses: readonly Reach[];
  /**
   * Whether the other sites have begun to return the same 404 or 500, as after a rollout of a new version. It is
   * undefined while their replies are awaited.
   */
  readonly isShared: boolean | undefined;
  /** Whether the reply is a failure even at a URL without a baseline. */
  readonly isPlain: boolean;
}

/** Decides from the replies of one URL whether it has a fault. */
export class Target {
  readonly url: string;
  readonly key: string;
  readonly isHttps: boolean;
  readonly baseline = new Baseline();
  readonly health = new UrlHealth();
  readonly reach = new Reach();
  readonly run = new FailureRun();
  readonly open = new Set<Probe>();
  /** The member that decides how the URL is judged. Of several, that is a listed one with the gravest doubt. */
  owner: UrlOwner;
  /** When that member last left the list or returned, or its doubt changed. */
  changedAt = Number.NEGATIVE_INFINITY;
  lastProbe: Probe | undefined;
  /** The last reply that was judged, with what the other URLs said about it. */
  last: { readonly reply: UrlReply; readonly isShared: boolean; readonly isPlain: boolean } | undefined;
  /** When the last probe ended. */
  endedAt = Number.NEGATIVE_INFINITY;
  /** Why the next probe should start now. `news` is subject to the member's credit. */
  hurry: 'news' | 'witness' | 'round' | undefined;
  /** Whether the URL has been the first entry of a list that somebody reads. */
  hasLed = false;
  /** How many more failures would make a fault at rest. It is 0 while the last reply gives no reason to find out. */
  missingFailures = 0;
  /** Whether the last probe of the present doubt got an error status that proves that this agent's uplink works. */
  hasReturnedError = false;
  /** When a hint came, or the URL replaced another, if no probe has started since. */
  alertedAt: number | undefined;
  /** Whether the last reply was a success. */
  hasJustWorked = false;
  /** Whether the URL has replaced one that has worked from here. Otherwise a typing error would go on leading. */
  #isSuccessor = false;
  /** How many probes in a row have not succeeded although the member vouched for its server. */
  #misses = 0;
  /** The ids of the latest hints. */
  #hintIds: readonly number[] = [];
  /** Whether a probe has succeeded during the present doubt. */
  #hasResponded = false;
  /** Whether the next probe gets a unique query, because a cache has responded. */
  #avoidsCache = false;
  /** When the last failure ended, and how many in a row came with a working uplink, up to {@link PROVING_FAILURES}. */
  #proof: { readonly at: number; readonly count: number } | undefined;
  readonly #owners = new Map<NodeId, UrlOwner>();

  constructor(owner: UrlOwner) {
    this.url = owner.url;
    this.key = keyOf(owner.url);
    this.isHttps = new URL(owner.url).protocol === 'https:';
    this.owner = owner;
  }

  get listedIds(): readonly NodeId[] {
    return [...this.#owners.values()].filter(({ isListed }) => isListed).map(({ id }) => id);
  }

  /** Whether the URL responds. It is undefined unless that has been put to the test. */
  get responds(): boolean | undefined {
    if (this.health.fault !== undefined) return false;
    return this.#hasResponded ? true : undefined;
  }

  /** Whether the URL has a fault that may be that of this agent's uplink. */
  get failsWithoutProof(): boolean {
    return this.responds === false && this.#proof?.count !== PROVING_FAILURES;
  }

  /** Whether it is known how the URL responds, or that it has a fault. */
  get isKnown(): boolean {
    return this.isExpected || this.health.fault !== undefined;
  }

  /** Whether its failures count. At any other URL they may come from a firewall, a private name or a bare root. */
  get isExpected(): boolean {
    return this.baseline.usual !== undefined || this.health.fault?.isFirm === true || this.#isSuccessor;
  }

  /** Whether the URL has got a request, and has worked for no pod of this cluster. */
  get hasNeverWorked(): boolean {
    return this.last !== undefined && this.baseline.usual === undefined;
  }

  /** Whether the URL has worked, and its fault is a gateway error or 503. */
  get failsAtGateway(): boolean {
    return this.health.fault?.reply.outcome === 'gatewayError' && this.baseline.usual !== undefined;
  }

  /** Whether it keeps its place only because it has never worked. */
  get keepsMissing(): boolean {
    return !this.isKnown && this.#misses >= MISSES;
  }

  get needsSecondChance(): boolean {
    return !this.isKnown && this.#misses > 0 && this.#misses < MISSES;
  }

  /** Whether its fault would not count at another URL that has never worked, so that a maintenance ends it for good. */
  get mayBeOutOfReach(): boolean {
    const { isFirm = false, reply } = this.health.fault ?? {};
    return isFirm && this.baseline.usual === undefined && (isSilence(reply?.outcome) || reply?.status === NO_ROUTE);
  }

  /** Whether the member's latest hint says that the URL fails. */
  get isSaidToFail(): boolean {
    const { hint } = this.owner;
    return hint?.url === this.key && !hint.works;
  }

  /**
   * Whether no old firewall explains a silence. Some networks do not lead from every node back to their own ingress, so
   * another pod's success says nothing there.
   */
  get #isReached(): boolean {
    return this.reach.isReached || this.#isSuccessor || (this.isExpected && !this.owner.isLocal);
  }

  /** Notes that the member has had another URL until now. */
  replace(previous: Target, now: number): void {
    if (previous.health.fault !== undefined) this.health.awaitTest();
    const hasWorked = previous.baseline.usual !== undefined && previous.#isReached;
    if (this.baseline.usual !== undefined || !(hasWorked || previous.#isSuccessor)) return;
    this.#isSuccessor = true;
    this.run.shorten();
    this.alertedAt = now;
  }

  /** Makes a change, and returns the URL's members if anything has changed that their rows depend on. */
  noticing(change: () => void): readonly NodeId[] {
    const { health } = this;
    const verdict = (): string =>
      JSON.stringify([
        this.responds,
        this.hasReturnedError,
        this.failsWithoutProof,
        health.fault?.reply,
        health.isUntested,
        this.hasNeverWorked,
        this.failsAtGateway,
        this.mayBeOutOfReach,
        this.keepsMissing && this.reach.isSilent,
        this.keepsMissing,
      ]);
    const before = verdict();
    change();
    return verdict() === before ? [] : [...this.#owners.keys()];
  }

  noteOwner(owner: UrlOwner, mayReturn: boolean, now: number): void {
    if (mayReturn && !this.owner.isListed && owner.isListed && this.isKnown) this.health.awaitTest();
    this.#owners.set(owner.id, owner);
    this.#chooseOwner(now);
    if (owner.isLocal && owner.isListed && this.lastProbe === undefined) this.hasten('news');
  }

  /** Notes that a member no longer publishes the URL, and returns those that still do. */
  release(id: NodeId, now: number): readonly NodeId[] {
    this.#owners.delete(id);
    this.#chooseOwner(now);
    return [...this.#owners.keys()];
  }

  lead(): void {
    this.hasLed = true;
  }

  hasten(reason: Target['hurry']): void {
    this.hurry = reason;
  }

  /** Takes over what another pod has stored. A fault or recovery holds unless the last reply contradicts it. */
  adopt({ usual, fault, changedAt }: KnownUrl, now: number): void {
    this.baseline.adopt(usual);
    // A stored fault has its first reply, which this pod's own has outdated.
    const { reply = fault?.reply, isFirm = false } = this.health.fault ?? {};
    if (fault !== undefined && reply !== undefined && !isFirm && !this.#contradictsFault && !this.owner.isOutOnPurpose)
      this.health.fail({ ...fault, reply }, now);
    // A pod whose probes say nothing would otherwise keep an adopted fault for ever.
    if (fault === undefined && !this.run.isFailing && changedAt > 0) this.health.endFault();
  }

  start(timeoutMs: number, isDecisive: boolean, startedAt: number): Probe {
    const { url, owner, health, lastProbe } = this;
    const isHasty = (health.fault?.passes ?? 0) > 0 && lastProbe?.isHasty === false;
    const probe = {
      url,
      startedAt,
      timeoutMs,
      doubt: owner.doubt,
      isDecisive,
      isHasty,
      avoidsCache: this.#avoidsCache,
    };
    this.hurry = undefined;
    this.alertedAt = undefined;
    this.lastProbe = probe;
    this.open.add(probe);
    return probe;
  }

  /** Notes the end of a probe, and returns whether it tells anything new. It does not if a later one was faster. */
  end(probe: Probe, { outcome }: UrlReply, now: number): boolean {
    if (!this.open.delete(probe)) return false;
    this.endedAt = now;
    const { startedAt } = probe;
    const failedAt = this.run.last?.startedAt ?? Number.NEGATIVE_INFINITY;
    return (
      !isSilence(outcome) || (startedAt >= this.reach.reachedAt && (outcome !== 'timeout' || startedAt >= failedAt))
    );
  }

  take(probe: Probe, reply: UrlReply, neighbours: Neighbours, uplinkAt: number, now: number): void {
    const { baseline, health, owner } = this;
    const isVouchedFor = probe.doubt === 'none' && owner.doubt === 'none';
    if (isVouchedFor && this.#passesInPublic(now)) baseline.accept(reply);
    // A 404 or 500 that comes with a doubt is probably the outage, whatever the other sites return.
    const isShared = neighbours.isShared === true && (isVouchedFor || this.last?.isShared === true);
    this.last = { reply, isShared, isPlain: neighbours.isPlain };
    const finding = this.findingOf(reply);
    const hasFault = health.fault !== undefined;
    const works = this.#works(finding, hasFault);
    // A first reply that comes with the hint of a fault may be that fault.
    const mayLearn = isVouchedFor && (baseline.usual !== undefined || !this.isSaidToFail);
    if (mayLearn && !failsAtRest(finding)) baseline.learn(reply, now);
    else baseline.doubt(reply, owner.isListed);
    if (works && !hasFault && owner.isListed) baseline.worked(reply);
    // A server may dislike the unique query, so a probe without it has to confirm a new 404 or 500.
    const mayDislikeQuery = probe.avoidsCache && (finding === 'notFound' || finding === 'serverError');
    this.#avoidsCache = reply.standIn === 'cache' || (this.#avoidsCache && !mayDislikeQuery);
    this.missingFailures = 0;
    const mayBeLimited = probe.isHasty && (reply.status === OVER_LIMIT || !failsAtRest(finding));
    this.hasJustWorked = works;
    this.#misses = works ? 0 : this.#misses + Number(isVouchedFor && finding !== 'rateLimit');
    if (works) this.#succeed(probe, reply);
    else if (!owner.isOutOnPurpose && !mayBeLimited) this.#weigh(probe, reply, finding, neighbours, now);
    this.hasReturnedError = probe.doubt !== 'none' && isErrorOfSite(finding, this.isHttps);
    this.#noteProof(finding, uplinkAt, now);
  }

  /** What a reply has found. A status that the other sites have begun to return too is a response. */
  findingOf(reply: UrlReply): Finding {
    if (this.last?.isPlain === true && reply.certificate === 'expired') return 'defect';
    if (this.#confirmsHint(reply)) return reply.outcome;
    return this.last?.isShared === true ? 'response' : findingOf(reply, this.baseline.usual);
  }

  /**
   * Whether a reply is a failure of a URL without a baseline, because its member has seen it work and then fail. The
   * member's own pods take a 500 for the usual response, or nobody could say that such a root works again.
   */
  #confirmsHint({ outcome }: UrlReply): boolean {
    const isError = outcome === 'gatewayError' || (outcome === 'serverError' && !this.owner.isLocal);
    return isError && this.isSaidToFail && this.baseline.usual === undefined;
  }

  /** Has the URL requested once for a new hint, unless this agent has found the same already. */
  #takeHint(wasSaidToFail: boolean, now: number): void {
    const { hint } = this.owner;
    const hasFault = this.health.fault !== undefined;
    if (wasSaidToFail && !this.isSaidToFail && !this.isExpected) this.health.endFault();
    if (hint?.url !== this.key || this.#hintIds.includes(hint.id)) return;
    this.#hintIds = [...this.#hintIds, hint.id].slice(-KNOWN_HINTS);
    if (hint.works ? !hasFault && !this.hasNeverWorked : hasFault) return;
    this.alertedAt = now;
    if (!hint.works) this.run.shorten();
  }

  #chooseOwner(now: number): void {
    const { owner: before, isSaidToFail } = this;
    this.owner = [...this.#owners.values()].toSorted((a, b) => weightOf(b) - weightOf(a))[0] ?? before;
    const { isOutOnPurpose, isInMaintenance, isListed, doubt } = this.owner;
    this.#takeHint(isSaidToFail, now);
    if (isInMaintenance) this.#isSuccessor = false;
    if (isOutOnPurpose) this.health.endFault();
    if (weightOf(this.owner) === weightOf(before)) return;
    this.changedAt = now;
    if (isListed && doubt !== 'none') return;
    this.#hasResponded = false;
    this.hasReturnedError = false;
  }

  /** Whether the member has passed its own public check although the root has had a new 404 or 500 for long. */
  #passesInPublic(now: number): boolean {
    const { reply, since = now } = this.health.fault ?? {};
    const isNewStatus = reply?.outcome === 'notFound' || reply?.outcome === 'serverError';
    return isNewStatus && this.owner.passesPublicCheck && now - since >= VOUCHED_MS;
  }

  /** Whether this pod's last reply outweighs another pod's fault. A cache or a firewall may only hide that fault. */
  get #contradictsFault(): boolean {
    if (this.last === undefined || this.last.reply.standIn === 'cache') return false;
    const finding = this.findingOf(this.last.reply);
    return this.#works(finding, finding === 'refusal' || this.health.fault !== undefined);
  }

  #works(finding: Finding, hasFault: boolean): boolean {
    return meaningOf(finding, { usual: this.baseline.usual, hasFault, doubt: this.owner.doubt }) === 'works';
  }

  #succeed(probe: Probe, { standIn }: UrlReply): void {
    this.run.clear();
    this.health.succeed();
    // A cache hit may end a fault, because the site has refilled the cache. It says nothing about a present doubt.
    this.#hasResponded = probe.doubt !== 'none' && this.owner.doubt !== 'none' && standIn !== 'cache';
  }

  #weigh(probe: Probe, reply: UrlReply, finding: Finding, neighbours: Neighbours, now: number): void {
    const { run, health, owner } = this;
    const { witnesses, isShared, isPlain } = neighbours;
    const isReached = this.#isReached;
    const needsNoHint = this.isExpected || isPlain;
    const isSilent = isSilence(finding);
    const isKnown = failsAtRest(finding) && (needsNoHint || this.#confirmsHint(reply)) && (isReached || !isSilent);
    const countsAtRest = isKnown && !(finding === 'timeout' && probe.timeoutMs < TIMEOUT_MS);
    // The doubt may have changed during the probe. A failure must count under both.
    const countsInDoubt = [probe.doubt, owner.doubt].every((doubt) => failsInDoubt(finding, doubt, isReached));
    run.add({ startedAt: probe.startedAt, countsInDoubt, countsAtRest, isSilent });
    const mayCount = isKnown && (!isSilent || witnesses.some((each) => !each.isSilent));
    const isFirm = countsAtRest && mayCount && (!isSilent || run.counted(witnesses) >= run.atRest.failures);
    // If the same question has been open since the probe began, the member's own check has not passed meanwhile either.
    const isDecisive = finding === 'timeout' && probe.isDecisive && probe.startedAt >= this.changedAt;
    const isFaultInDoubt = countsInDoubt && (run.isFaultInDoubt || isDecisive);
    const isFaultAtRest = isFirm && isShared !== undefined && run.counted(witnesses) >= run.atRest.failures;
    // A URL that has failed, or whose member was out until just now, needs no second failure.
    const goesOn = (health.fault !== undefined || health.isUntested) && (countsInDoubt || isFirm);
    const restsOnHint = this.isSaidToFail && !this.isExpected;
    const mayEnd = !isOutOfContact(owner.doubt) && finding !== 'rateLimit' && !restsOnHint;
    if (isFaultInDoubt || isFaultAtRest || goesOn) health.fail({ reply, isFirm: isFirm && needsNoHint }, now);
    else if (!mayCount && !countsInDoubt) health.abstain(mayEnd, now);
    else health.stumble();
    if (mayCount) this.missingFailures = Math.max(1, run.atRest.failures - run.pending(witnesses));
  }

  /** A single failure proves nothing. */
  #noteProof(finding: Finding, uplinkAt: number, now: number): void {
    const before = this.#proof;
    if (!this.run.isFailing) this.#proof = this.health.fault && before;
    else if (before === undefined) this.#proof = { at: now, count: 0 };
    else if (before.count === PROVING_FAILURES || isErrorOfSite(finding, this.isHttps))
      this.#proof = { at: now, count: PROVING_FAILURES };
    else this.#proof = { at: now, count: uplinkAt > before.at ? before.count + 1 : 0 };
  }
}

function weightOf({ isListed, doubt }: UrlOwner): number {
  return isListed ? DOUBTS.indexOf(doubt) : -1;
}
