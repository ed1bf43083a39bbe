import type { NodeId } from '../../base/brands.ts';
import type { SiblingVerdict } from '../../gossip/contract/input.ts';
import { serviceFieldsOf } from '../../wire/service-fields.ts';
import type { PodService, SiblingRequest, SiblingResponse } from '../../wire/sibling-messages.ts';
import type { Check, PodFindings, PodRuntime, PublicRequest, PublicResponse, ServerFinding } from './contract.ts';
import { CopyCheck, type PodRole } from './copy-check.ts';
import { JointCheck } from './joint-check.ts';
import { News } from './news.ts';
import { type PodSettings, ServerChecks } from './server-checks.ts';
import { DEFAULT_TOLERANCE_MS, type ServerState } from './service-health.ts';
import { ServicePoll } from './service-poll.ts';
import { Siblings } from './siblings.ts';
import { Timers } from './timers.ts';
import { verdictOf } from './verdict.ts';

const POLL_INTERVAL_MS = 1_000;
/** How long the first calls to the siblings may take before the pod asks its question in the record. */
const HEAD_START_MS = 500;
/** How long a stopping pod waits for its calls, and then for the broadcast of its last version. */
const PARTING_MS = 1_000;
const BROADCAST_MS = 300;

/**
 * A period in which the member's record says `READY` while this pod's own server is not ready, so that only a sibling's
 * server can justify the status.
 */
interface UnreadyPeriod {
  /**
   * Runs whenever the pod has passed a verdict on its siblings' servers to the core. A stopping pod waits for the first
   * one.
   */
  decided?: (() => void) | undefined;
}

/** The state of the server as it was first published with its present status and message. */
interface Published {
  readonly state: ServerState;
  /** The failed check that the message is about. Later checks may have failed with another status. */
  readonly failure?: ServerFinding | undefined;
}

const NOTHING_PUBLISHED: Published = { state: { name: 'starting' } };

/**
 * Makes an agent's decisions from the checks of its server and the calls to its siblings, which are the other pods of
 * the same member (docs/internals/replicas.md). Like the core, it has no clock or I/O of its own, so the simulator runs
 * it too.
 */
export class Pod {
  readonly #runtime: PodRuntime;
  readonly #isReplica: boolean;
  readonly #timers: Timers;
  readonly #joint: JointCheck;
  readonly #checks: ServerChecks;
  readonly #siblings: Siblings | undefined;
  readonly #poll: ServicePoll | undefined;
  readonly #news: News | undefined;
  readonly #copy: CopyCheck | undefined;
  #isRunning = false;
  #published = NOTHING_PUBLISHED;
  #unreadyPeriod: UnreadyPeriod | undefined;

  constructor(runtime: PodRuntime, settings: PodSettings) {
    this.#runtime = runtime;
    this.#isReplica = settings.isReplica;
    this.#timers = new Timers(runtime);
    this.#joint = new JointCheck(runtime, () => this.#askSiblings());
    this.#checks = new ServerChecks(runtime, this.#timers, settings, (state) => {
      this.#publish(state);
      this.review();
    });
    if (runtime.siblings === undefined) return;
    this.#siblings = new Siblings(runtime.siblings, this.#timers);
    this.#poll = new ServicePoll(this.#siblings, this.#checks, this.#timers);
    this.#news = new News(this.#timers, {
      send: (id) => this.#siblings?.tell(id),
      contact: (id) => runtime.input({ kind: 'siblingHasNews', id }),
    });
    if (!runtime.siblings.isReachable) return;
    this.#copy = new CopyCheck(this.#siblings, this.#timers, () => {
      const isSilent = this.#copy?.isSilent === true;
      runtime.input({ kind: 'followingChanged', isFollowing: this.#role !== 'member', ...(isSilent && { isSilent }) });
      this.review();
    });
  }

  get isCopy(): boolean {
    return this.#role === 'copy' || this.#runtime.isClone?.() === true;
  }

  /** See {@link Siblings.isUnlisted}. */
  get isUnlisted(): boolean {
    return this.#siblings?.isUnlisted === true;
  }

  /** Whether the pod knows if its member's service works. That takes a check's result, and a ready sibling's record. */
  get knowsService(): boolean {
    return this.#joint.hasResult && !this.#awaitsRecord;
  }

  /** The findings, or undefined if the pod has nothing to add to the record. */
  get findings(): PodFindings | undefined {
    const { isCopy } = this;
    const { failure } = this.#checks;
    if (!isCopy && failure === undefined) return undefined;
    return { isCopy, lastCheckFailure: failure?.message, othersMayDiffer: this.#isReplica || this.#joint.hasPublic };
  }

  /** Whether the pod calls its siblings, and has no working server of its own. */
  get reliesOnCalls(): boolean {
    return this.#siblings !== undefined && this.#published.state.name !== 'ready';
  }

  /**
   * Sets the check in the pod, and how long it may fail. If `check` is a different function than before, the checks
   * start anew.
   */
  configure(check: Check | undefined, toleranceMs = DEFAULT_TOLERANCE_MS): void {
    if (check === undefined) this.#published = NOTHING_PUBLISHED;
    this.#checks.configure(this.#joint.around(check), toleranceMs);
  }

  /** Begins a public check, which replaces an earlier one. `onResult` gets each result that counts. */
  startPublicCheck<Result extends PublicResponse>(
    request: PublicRequest<Result>,
    onResult?: (result: Result) => void,
  ): void {
    this.#joint.startPublic({
      isReady: this.#published.state.name === 'ready',
      request,
      onResult: (result, hasChanged) => {
        onResult?.(result);
        if (hasChanged) this.#checks.hasten();
      },
    });
  }

  stopPublicCheck(): void {
    this.#joint.removePublic();
  }

  /** Tells the siblings that the service of another member has changed. See {@link News}. */
  tellSiblings(id: NodeId): void {
    if (this.#isRunning) this.#news?.tell(id);
  }

  /** Must be called when the core has started. */
  start(): void {
    this.#isRunning = true;
    this.#siblings?.keepGreeting();
    this.#copy?.start();
    this.review();
  }

  /** Must be called after each step of the core. */
  review(): void {
    this.#checks.noticeFreeze();
    const record = this.#isRunning ? this.#runtime.record() : undefined;
    if (record === undefined) return;
    this.#poll?.noteRecord(record);
    this.#checks.noteMemberFailure(record.failingSince);
    if (record.hasReadyService) this.#checks.noteMemberReady();
    if (record.isCalledInSilence === true) this.#copy?.noteOwnAddress();
    const mayAsk = this.#role === 'member' || this.#role === 'starting';
    if (!mayAsk || !record.hasReadyService || this.#checks.service === 'ready') this.#unreadyPeriod = undefined;
    else if (this.#unreadyPeriod === undefined) this.#consultSiblings({});
  }

  /** Responds to a call of an agent of this member. */
  serve(request: SiblingRequest, respond: (response: SiblingResponse) => void): void {
    const siblings = this.#siblings;
    if (siblings === undefined || !this.#isRunning) return;
    if (request.ask === 'identity') {
      // This call came through the advertised address, so this pod may publish for the member. That rule ensures that
      // the pods of a member can never all take themselves for copies.
      this.#copy?.noteOwnAddress();
      siblings.relationOf(request, (relation) => respond({ ...siblings.identity, relation }));
      return;
    }
    this.#checks.noticeFreeze();
    siblings.noteCaller(request);
    if (request.news !== undefined) {
      this.#news?.hear(request.news);
      respond(siblings.identity);
      return;
    }
    this.#checks.noteCall();
    const report = (service: PodService): void =>
      respond({
        ...siblings.identity,
        service,
        versions: this.#poll?.published,
        ownsAddress: this.#copy?.ownsAddress,
        failsOnlyInPublic: (service !== 'ready' && this.#checks.failure?.isPublic) || undefined,
      });
    if (this.isCopy) respond({ ...siblings.identity, service: 'unsure' });
    else this.#checks.confirm(report);
  }

  /**
   * Prepares the pod to stop. A replica that stops can no longer confirm that its server works. Unless a sibling
   * reports a working server, it withdraws `READY` or leaves a question in the record.
   */
  part(done: () => void): void {
    this.#checks.stop();
    const record = this.#runtime.record();
    if (record?.hasReadyService !== true || this.#role !== 'member' || !this.#isRunning) {
      done();
      return;
    }
    const decided = this.#timers.within(PARTING_MS, () => {
      if (this.#runtime.record()?.version === record.version) done();
      else this.#timers.after(BROADCAST_MS, done);
    });
    const period = { decided };
    this.#unreadyPeriod = period;
    this.#publish({ name: 'stopping' });
    this.#consultSiblings(period);
  }

  /** Stops all checks, and leaves the published fields as they are. */
  stop(): void {
    this.#joint.stop();
    this.#isRunning = false;
    this.#unreadyPeriod = undefined;
    this.#checks.stop();
    this.#timers.stop();
  }

  get #role(): PodRole {
    return this.#copy?.role ?? 'member';
  }

  /** Whether a sibling has a working server, but this new pod still lacks the record that says so. */
  get #awaitsRecord(): boolean {
    const reports = this.#siblings?.reports ?? [];
    if (this.#checks.service === 'ready' || !reports.some(({ service }) => service === 'ready')) return false;
    return this.#runtime.record()?.isPending === true;
  }

  #publish(next: ServerState): void {
    const { failure, onlyTimesOut } = this.#checks;
    const { health: last } = this.#published.state;
    // A new time alone is not worth a new version of the record.
    const isRepeated =
      last !== undefined && last.status === next.health?.status && last.message === next.health.message;
    if (!isRepeated) this.#published = { state: next, failure };
    const { state } = this.#published;
    const verdict = verdictOf({
      state,
      failure: this.#published.failure,
      onlyTimesOut,
      passesPublicCheck: this.#joint.passesPublic,
      siblingFailsOnlyInPublic: this.#siblings?.reports.some(({ failsOnlyInPublic }) => failsOnlyInPublic) === true,
    });
    const fields = serviceFieldsOf(verdict);
    this.#runtime.observe(fields);
    this.#runtime.published?.({ fields, health: state.health, failure });
  }

  /** Asks the siblings about their servers, unless the pod does so anyway because the record says `READY`. */
  #askSiblings(): void {
    if (this.#isRunning && this.#unreadyPeriod === undefined) this.#siblings?.callEach(() => undefined);
  }

  #consultSiblings(period: UnreadyPeriod): void {
    this.#unreadyPeriod = period;
    const tell = (verdict: SiblingVerdict): void => {
      if (period === this.#unreadyPeriod) this.#runtime.input({ kind: 'siblingsCalled', verdict });
    };
    const poll = this.#poll;
    if (poll === undefined) {
      tell('ask');
      period.decided?.();
      return;
    }
    // After a freeze the member may count as dead, and must not return with a `READY` that nobody questions.
    tell(this.#checks.isOutdated ? 'ask' : 'wait');
    const cancelQuestion = this.#timers.after(HEAD_START_MS, () => tell('ask'));
    const round = (): void => {
      if (period !== this.#unreadyPeriod) return;
      poll.run((verdict) => {
        this.#timers.after(POLL_INTERVAL_MS, round);
        // A pod that may yet turn out to be a copy asks no question before `HEAD_START_MS` has passed.
        if (this.#role === 'starting' && verdict !== 'wait') return;
        cancelQuestion();
        tell(verdict);
        period.decided?.();
      });
    };
    round();
  }
}
