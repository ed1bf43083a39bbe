import type { UrlReply } from '../../../platform/net/url-probe.ts';
import type { Probe } from '../contract.ts';
import { Baseline } from './baseline.ts';
import { FailureRun } from './failure-run.ts';
import {
  type Finding,
  failsAtRest,
  findingOf,
  isDefaultBackend,
  isErrorOfSite,
  isOutOfContact,
  isSilence,
  meaningOf,
  needsPast,
} from './findings.ts';
import { type UrlOwner, weightOf } from './owner.ts';
import { Reach } from './reach.ts';
import {
  isExpected,
  isUnproven,
  type Predecessor,
  predecessorBehind,
  type TrackRecord,
  trackRecordOf,
} from './track-record.ts';
import { UplinkProof } from './uplink-proof.ts';
import { UrlHealth } from './url-health.ts';
import { type KnownUrl, keyOf } from './watch-memory.ts';
import { type Facts, failureOf, isFirm, mayCountAtRest, type ProbeFacts, weigh } from './weigh.ts';

/** How long a probe at rest may take. The timeout of a shorter one counts only during its doubt. */
export const TIMEOUT_MS = 5_000;
/** A new 404 or 500 is usual if the member still passes its own public check after this time. */
const VOUCHED_MS = 60_000;
/** nginx rejects the requests over its rate limit with this status. */
const OVER_LIMIT = 503;
/** How many hints are remembered. If two pods publish together, an earlier hint can show again for a moment. */
const KNOWN_HINTS = 4;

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

/** What news of a URL demands of its schedule. */
interface Followup {
  readonly needsProbe: boolean;
}

interface Judged {
  readonly finding: Finding;
  /** How many more failures would make a fault at rest. It is 0 if the reply gives no reason to find out. */
  readonly missingFailures: number;
}

/** What this pod knows of one URL from its replies, from its member and from other pods. */
export class UrlKnowledge {
  readonly key: string;
  readonly isHttps: boolean;
  readonly baseline = new Baseline();
  readonly health = new UrlHealth();
  readonly reach = new Reach();
  readonly run = new FailureRun();
  /** The member that decides how the URL is judged. */
  owner: UrlOwner;
  /** When that member last ceased or began to offer its server, or its doubt changed. */
  changedAt = Number.NEGATIVE_INFINITY;
  /** The last reply that was judged, with what the other URLs said about it. */
  last: { readonly reply: UrlReply; readonly isShared: boolean; readonly isPlain: boolean } | undefined;
  /** Whether that reply was a success. */
  hasJustWorked = false;
  /** Whether the last probe of the present doubt got an error status that proves that this agent's uplink works. */
  hasReturnedError = false;
  /** Whether a probe has succeeded during the present doubt. */
  #hasResponded = false;
  /** The URL that this one has replaced, if that has worked from here. */
  #predecessor: Predecessor | undefined;
  /** How many probes in a row have not succeeded although the member vouched for its server. */
  #misses = 0;
  /** The ids of the latest hints. */
  #hintIds: readonly number[] = [];
  readonly #proof = new UplinkProof();

  constructor(owner: UrlOwner) {
    this.key = keyOf(owner.url);
    this.isHttps = new URL(owner.url).protocol === 'https:';
    this.owner = owner;
  }

  /** Whether the URL responds. It is undefined unless that has been put to the test. */
  get responds(): boolean | undefined {
    if (this.health.fault !== undefined) return false;
    return this.#hasResponded ? true : undefined;
  }

  /** Whether the URL has a fault that may be that of this agent's uplink. */
  get failsWithoutProof(): boolean {
    return this.responds === false && !this.#proof.isComplete;
  }

  /** Whether that fault began when this agent had lost contact, so that nothing at all speaks against the member. */
  get failsOnlyOutOfContact(): boolean {
    return this.failsWithoutProof && isOutOfContact(this.health.fault?.firstDoubt ?? 'none');
  }

  get trackRecord(): TrackRecord {
    const { baseline, health } = this;
    return trackRecordOf({
      usual: baseline.usual,
      fault: health.fault,
      predecessor: this.#predecessor,
      misses: this.#misses,
    });
  }

  /** Whether the URL has got a request, and has worked for no pod of this cluster. */
  get hasNeverWorked(): boolean {
    return this.last !== undefined && this.trackRecord !== 'worked';
  }

  /** Whether the URL has worked, and its fault is a gateway error or 503. */
  get failsAtGateway(): boolean {
    return this.health.fault?.reply.outcome === 'gatewayError' && this.trackRecord === 'worked';
  }

  /** Whether its fault counts only because it has replaced another URL, so that a maintenance ends it for good. */
  get failsOnlyAsSuccessor(): boolean {
    const { fault } = this.health;
    return this.trackRecord === 'successor' && fault?.isFirm === true && needsPast(fault.reply);
  }

  /**
   * The last reply, if the URL keeps its place although it seems never to have worked. A silence at the own URL is no
   * sign of that, because many networks have no way back to their ingress. A name that does not exist is one.
   */
  get miss(): UrlReply | undefined {
    const { reply } = this.last ?? {};
    if (!isUnproven(this.trackRecord) || this.health.fault !== undefined) return undefined;
    return this.owner.isLocal && this.reach.isSilent && reply?.lacksName !== true ? undefined : reply;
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
    const { trackRecord, reach, owner } = this;
    return reach.isReached || trackRecord === 'successor' || (isExpected(trackRecord) && !owner.isLocal);
  }

  /** Sums up all that the rows of the URL's members depend on, so that a change is easy to notice. */
  get summary(): string {
    return JSON.stringify([
      this.responds,
      this.hasReturnedError,
      this.failsWithoutProof,
      this.health.fault?.reply,
      this.health.isUntested,
      this.hasNeverWorked,
      this.failsAtGateway,
      this.failsOnlyAsSuccessor,
      this.miss,
    ]);
  }

  /** Notes that the member has had another URL until now. */
  replace(previous: UrlKnowledge): Followup {
    if (previous.health.fault !== undefined) this.health.awaitTest();
    this.#predecessor = previous.#asPredecessor;
    const isSuccessor = this.trackRecord === 'successor';
    if (isSuccessor) this.run.shorten();
    return { needsProbe: isSuccessor };
  }

  /** What the member's next URL is measured against. A second typing error must not be judged by the first. */
  get #asPredecessor(): Predecessor | undefined {
    if (this.trackRecord === 'successor') return this.#predecessor;
    if (this.trackRecord !== 'worked' || !this.#isReached) return undefined;
    return { hadGoodCertificate: this.baseline.usual?.hasGoodCertificate === true };
  }

  /** Takes the latest news of the member that decides how the URL is judged. */
  setOwner(owner: UrlOwner, now: number): Followup {
    const { owner: before, isSaidToFail } = this;
    this.owner = owner;
    const followup = this.#takeHint(isSaidToFail);
    if (owner.isInMaintenance) this.#predecessor = undefined;
    if (owner.isOutOnPurpose) this.health.endFault();
    if (weightOf(owner) === weightOf(before)) return followup;
    this.changedAt = now;
    if (!owner.isOffered || owner.doubt === 'none') {
      this.#hasResponded = false;
      this.hasReturnedError = false;
    }
    return followup;
  }

  /** Takes over what another pod has stored. A fault or recovery holds unless the last reply contradicts it. */
  adopt({ usual, fault, changedAt }: KnownUrl, now: number): void {
    this.baseline.adopt(usual);
    if (!this.owner.isOutOnPurpose) this.#predecessor ??= predecessorBehind(fault, usual);
    // A stored fault has its first reply, which this pod's own has outdated.
    const own = this.health.fault;
    if (fault !== undefined && own?.isFirm !== true && !this.#contradictsFault && !this.owner.isOutOnPurpose)
      this.health.fail({ ...fault, reply: own?.reply ?? fault.reply }, this.owner.doubt, now);
    // A pod whose probes say nothing would otherwise keep an adopted fault for ever.
    if (fault === undefined && !this.run.isFailing && changedAt > 0) this.health.endFault();
  }

  /** Whether a reply tells anything new. A silence does not if a later probe was faster. */
  isNews({ startedAt }: Probe, { outcome }: UrlReply): boolean {
    const failedAt = this.run.last?.startedAt ?? Number.NEGATIVE_INFINITY;
    return (
      !isSilence(outcome) || (startedAt >= this.reach.reachedAt && (outcome !== 'timeout' || startedAt >= failedAt))
    );
  }

  /** @param uplinkAt when this agent's uplink has last worked */
  take(probe: Probe, reply: UrlReply, neighbours: Neighbours, uplinkAt: number, now: number): Judged {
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
    else baseline.doubt(reply, owner.isOffered);
    if (works && !hasFault && owner.isOffered) baseline.worked(reply);
    const mayBeLimited = probe.isHasty && (reply.status === OVER_LIMIT || !failsAtRest(finding));
    this.hasJustWorked = works;
    this.#misses = works ? 0 : this.#misses + Number(isVouchedFor && finding !== 'rateLimit');
    if (works) this.#succeed(probe, reply);
    const counts = !works && !owner.isOutOnPurpose && !mayBeLimited;
    const missingFailures = counts ? this.#fail(probe, reply, finding, neighbours, now) : 0;
    this.hasReturnedError = probe.doubt !== 'none' && isErrorOfSite(finding, this.isHttps);
    if (this.run.isFailing) this.#proof.add(isErrorOfSite(finding, this.isHttps), uplinkAt, now);
    else if (health.fault === undefined) this.#proof.clear();
    return { finding, missingFailures };
  }

  /** What a reply has found. A status that the other sites have begun to return too is a response. */
  findingOf(reply: UrlReply): Finding {
    if (this.last?.isPlain === true && reply.certificate === 'expired') return 'defect';
    if (this.#isMisdirected(reply)) return 'defect';
    if (this.#confirmsHint(reply)) return reply.outcome;
    return this.last?.isShared === true ? 'response' : findingOf(reply, this.baseline.usual);
  }

  /** Whether a new URL leads to an ingress's default backend, as a mistyped name does under wildcard DNS. */
  #isMisdirected(reply: UrlReply): boolean {
    return (
      isDefaultBackend(reply) && this.trackRecord === 'successor' && this.#predecessor?.hadGoodCertificate === true
    );
  }

  /**
   * Whether a reply is a failure of a URL without a baseline, because its member has seen it work and then fail. The
   * member's own pods take a 500 for the usual response, or nobody could say that such a root works again.
   */
  #confirmsHint({ outcome }: UrlReply): boolean {
    const isError = outcome === 'gatewayError' || (outcome === 'serverError' && !this.owner.isLocal);
    return isError && this.isSaidToFail && this.trackRecord !== 'worked';
  }

  /** A new hint needs one probe, unless this agent has found the same already. */
  #takeHint(wasSaidToFail: boolean): Followup {
    const { hint } = this.owner;
    const hasFault = this.health.fault !== undefined;
    if (wasSaidToFail && !this.isSaidToFail && !isExpected(this.trackRecord)) this.health.endFault();
    if (hint?.url !== this.key || this.#hintIds.includes(hint.id)) return { needsProbe: false };
    this.#hintIds = [...this.#hintIds, hint.id].slice(-KNOWN_HINTS);
    if (!hint.works && !hasFault) this.run.shorten();
    return { needsProbe: hint.works ? hasFault || this.hasNeverWorked : !hasFault };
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

  /** Gathers the facts for {@link weigh}, and acts on its result. Returns {@link Judged.missingFailures}. */
  #fail(probe: Probe, reply: UrlReply, finding: Finding, neighbours: Neighbours, now: number): number {
    const { run, health } = this;
    const wasExpected = isExpected(this.trackRecord);
    const { witnesses, isShared, isPlain } = neighbours;
    const ofProbe: ProbeFacts = {
      finding,
      doubtAtStart: probe.doubt,
      doubt: this.owner.doubt,
      isShort: probe.timeoutMs < TIMEOUT_MS,
      shouldWork: wasExpected || isPlain || this.#confirmsHint(reply),
      // A network without a way back to its own ingress does not explain an unknown name.
      isReached: this.#isReached || (wasExpected && reply.lacksName === true),
    };
    run.add({ startedAt: probe.startedAt, ...failureOf(ofProbe) });
    const facts: Facts = {
      ...ofProbe,
      isDownOrUntested: health.fault !== undefined || health.isUntested,
      isSecondInDoubt: run.isFaultInDoubt,
      isDecisive: probe.isDecisive && probe.startedAt >= this.changedAt,
      isRunComplete: run.counted(witnesses) >= run.atRest.failures,
      hasWitness: witnesses.some(({ isSilent }) => !isSilent),
      awaitsOthers: isShared === undefined,
      restsOnHint: this.isSaidToFail && !wasExpected,
    };
    const result = weigh(facts);
    // A fault that only a hint makes count must end with that hint.
    if (result === 'fault') health.fail({ reply, isFirm: isFirm(facts) && (wasExpected || isPlain) }, facts.doubt, now);
    else if (result === 'stumble') health.stumble();
    else health.abstain(result === 'lapse', now);
    return mayCountAtRest(facts) ? Math.max(1, run.atRest.failures - run.pending(witnesses)) : 0;
  }
}
