import type { Logger } from 'pino';
import { Listeners } from '../../../base/listeners.ts';
import { type Answered, CONFLICT, isTemporary, type KubernetesProblem } from '../../../platform/kubernetes/client.ts';
import { writeAudit } from '../../../platform/observability/audit.ts';
import { PassLoop } from '../../../platform/timers/pass-loop.ts';
import { sessionFields } from '../sessions/audit-fields.ts';
import type { SignIn } from '../sessions/sign-in.ts';
import type { SessionStore } from '../sessions/store.ts';
import { type Admission, setupProblemIn } from './admission.ts';
import { briefCause } from './causes.ts';
import { MarkerCleanup } from './marker-cleanup.ts';
import { Provisioner } from './provisioner.ts';
import { Removal } from './removal.ts';
import { EXPIRED, judge, LOST_ACCESS, type Rules } from './session-verdict.ts';

/** Time between two passes. */
const LOOK_MS = 30_000;
/** The shortest delay before a pass that the operator schedules itself. */
const SOON_MS = 1_000;
/** Time until the next pass after a problem. */
const RETRY_MS = 5_000;

interface OperatorOptions extends Omit<Rules, 'now'> {
  readonly store: SessionStore;
  readonly logger: Logger;
  /**
   * Checks that the admission policy lets only auth servers write sessions. Nobody gets a role until this check has
   * passed. The server starts even if it fails, because otherwise `muster up` would stop the agent too.
   */
  readonly admission: () => Answered<Admission>;
  /** Returns the checksum of the directives that the identity sources enforce now; undefined until they are loaded. */
  readonly directives?: () => string | undefined;
}

/**
 * Whether the sessions in the cluster have only the access that the rules allow. The causes are safe to show to
 * anybody.
 */
export interface Enforcement {
  /** The checksum of the last directives for which all deletions have succeeded. */
  readonly checksum?: string | undefined;
  /** Why a session, an account or a binding that should be gone is still there. */
  readonly undeleted?: string | undefined;
  /** Why the last pass could not look at the sessions. */
  readonly unread?: string | undefined;
}

/**
 * Makes the service accounts and bindings in the cluster match the present sessions. Each pass compares all of them and
 * depends on nothing that an earlier one has done, so it does not matter where the auth server was killed, what it
 * missed, or how many replicas there are. docs/sign-in/reference/sessions.md, "What happens when parts fail", lists the
 * cases.
 */
export class Operator {
  readonly #listeners = new Listeners();
  /** Registers a listener that is called whenever a pass has updated {@link enforcement}. */
  readonly onPass = this.#listeners.add;
  readonly #store: SessionStore;
  readonly #options: OperatorOptions;
  readonly #markers: MarkerCleanup;
  readonly #logger: Logger;
  readonly #loop = new PassLoop(async () => this.pass());
  #enforcement: Enforcement = {};
  /** What the admission policy allows. It is undefined until the policy has been found. */
  #admitted: Admission | undefined;
  /** Whether the last pass could read the sessions. */
  #hasListed = false;
  /** The sessions that the last pass has listed. Only the audit records depend on them. */
  #listed: readonly SignIn[] = [];
  #setupProblem: string | undefined;

  constructor(options: OperatorOptions) {
    this.#options = options;
    this.#store = options.store;
    this.#markers = new MarkerCleanup(options.store);
    this.#logger = options.logger;
  }

  /** Whether people can sign in: the admission policy was found, and the last pass could list the sessions. */
  get isReady(): boolean {
    return this.#admitted !== undefined && this.#hasListed;
  }

  /**
   * What an administrator must correct before people can sign in, if known. It is safe to show to unauthenticated
   * clients.
   */
  get setupProblem(): string | undefined {
    return this.isReady ? undefined : this.#setupProblem;
  }

  /**
   * Why the operator is not ready, including causes other than the cluster's setup. Show it only to clients that may
   * read the memberlist.
   */
  get cause(): string | undefined {
    return this.isReady ? undefined : (this.#setupProblem ?? this.#loop.problem ?? 'it waits for the API server');
  }

  /** What an administrator should correct, although people can sign in. */
  get warnings(): readonly string[] {
    return this.#admitted?.warnings ?? [];
  }

  /** False if the cluster is known to lack the rights or the admission policy for impersonation. */
  get canImpersonate(): boolean {
    return this.#admitted?.allowsImpersonation ?? true;
  }

  get enforcement(): Enforcement {
    return this.#enforcement;
  }

  /** Starts a pass now, or after the present one. */
  wake(): void {
    this.#loop.wake();
  }

  /** Stops the operator, and waits for the current pass to finish. */
  async stop(): Promise<void> {
    await this.#loop.stop();
  }

  /**
   * Compares all sessions with their objects once. Never rejects.
   *
   * @returns the time until the next pass is due, in milliseconds
   */
  async pass(): Promise<number> {
    // Read the checksum before listing, so that the pass claims only directives that had arrived before the lists were
    // made.
    const checksum = this.#options.directives?.();
    const refusal = await this.#checkAdmission();
    if (refusal !== undefined) return this.#giveUp(refusal);
    // List the objects before the sessions. An object whose session is missing from the later list is then surely
    // orphaned.
    const objects = await this.#store.objects({ withRoles: this.#admitted?.allowsImpersonation === true });
    const listed = objects.ok ? await this.#store.signIns() : objects;
    this.#hasListed = listed.ok;
    if (!objects.ok) return this.#giveUp(objects.error);
    if (!listed.ok) return this.#giveUp(listed.error);

    this.#recordVanished(listed.value);
    const verdicts = judge(listed.value, { ...this.#options, now: this.#store.now });
    const live = verdicts.filter(({ reasonToEnd }) => reasonToEnd === undefined);
    const removal = new Removal(this.#store, objects.value);
    for (const { signIn, reasonToEnd } of verdicts) {
      if (reasonToEnd === undefined) removal.keep(signIn);
      else await this.#remove(signIn, reasonToEnd, removal);
    }
    await removal.removeAccounts();
    const provisioner = new Provisioner(this.#store, this.#logger, objects.value, this.canImpersonate);
    let problem: KubernetesProblem | undefined;
    let next = LOOK_MS;
    for (const verdict of live) {
      const withdrawn = await provisioner.withdraw(verdict);
      if (withdrawn.ok) {
        problem = (await provisioner.provide(verdict)) ?? problem;
        continue;
      }
      removal.fail(withdrawn.error);
      if (isTemporary(withdrawn.error) || withdrawn.error.status === CONFLICT) continue;
      // The binding cannot be deleted and would outlast its grant. End the session: without its account, the binding is
      // harmless.
      await this.#end(verdict.signIn, 'a binding can not be deleted');
      next = SOON_MS;
    }
    // Check the admission policy again after a new refusal, because somebody may have applied a manifest for other
    // settings.
    if (provisioner.hasNewRoleRefusal && this.warnings.length === 0) await this.#admit();
    await removal.removeRest(() => this.#loop.isWoken);
    this.#conclude(checksum, removal);
    if (!removal.isFinished) next = Math.min(next, RETRY_MS);
    if (removal.hasConflict) next = SOON_MS;
    problem =
      (await this.#markers.sweep(() => this.#loop.isWoken || this.#loop.isStopped)) ?? removal.problem ?? problem;
    for (const { kept } of live) {
      for (const { endsAt } of kept) next = Math.min(next, Math.max(SOON_MS, endsAt - this.#store.now));
    }
    return Math.min(next, this.#report(problem));
  }

  async #remove(signIn: SignIn, reason: string, removal: Removal): Promise<void> {
    // If the user has lost access, delete the account first. Only the `SignIn` names the user, so it stays as long as
    // the tokens work.
    if (LOST_ACCESS.has(reason) && !(await removal.removeSession(signIn))) return;
    // Otherwise the `SignIn` is deleted first, because that decides the race with a renewal.
    const ended = await this.#end(signIn, reason);
    if (ended.ok) return;
    removal.fail(ended.error);
    if (ended.error.status === CONFLICT) removal.keep(signIn);
  }

  #conclude(checksum: string | undefined, { failure, hasConflict, isFinished }: Removal): void {
    const former = this.#enforcement;
    // Keep the previous failure if this pass has not tried every deletion, because it may have skipped the failing one.
    const kept = hasConflict || !isFinished ? former.undeleted : undefined;
    const undeleted = failure === undefined ? kept : briefCause(failure);
    const isEnforced = undeleted === undefined && !hasConflict;
    this.#enforcement = { checksum: isEnforced ? checksum : former.checksum, undeleted };
    this.#listeners.notify();
  }

  /** Ends a pass that cannot look at the sessions. */
  #giveUp(problem: KubernetesProblem): number {
    this.#enforcement = { ...this.#enforcement, unread: this.#setupProblem ?? briefCause(problem) };
    this.#listeners.notify();
    return this.#report(problem);
  }

  /**
   * Checks the admission policy if necessary. Returns a problem only if no check has succeeded yet.
   *
   * @returns a problem until the admission policy was found once
   */
  async #checkAdmission(): Promise<KubernetesProblem | undefined> {
    // Skip the check while all is well. A warning or a failed listing may mean that the manifest has changed.
    if (this.#admitted?.warnings.length === 0 && this.#hasListed) return undefined;
    return this.#admit();
  }

  async #admit(): Promise<KubernetesProblem | undefined> {
    const admitted = await this.#options.admission();
    this.#setupProblem = admitted.ok ? undefined : setupProblemIn(admitted.error, this.#options.settings);
    if (!admitted.ok) return this.#admitted === undefined ? admitted.error : undefined;
    for (const warning of admitted.value.warnings) {
      if (!this.warnings.includes(warning)) this.#logger.warn({ code: 'ADMISSION_OUTDATED' }, warning);
    }
    this.#admitted = admitted.value;
    return undefined;
  }

  async #end(signIn: SignIn, reason: string): Answered<unknown> {
    const isRecorded = signIn.metadata.deletionTimestamp !== undefined && this.#store.hasEnded(signIn);
    const ended = await (reason === EXPIRED ? this.#markers.expire(signIn) : this.#store.end(signIn));
    if (!ended.ok) return ended;
    // Record the end only once, although a finalizer may keep the deleted session for several passes.
    if (!isRecorded) {
      const fields = { ...sessionFields(signIn), reason, cause: reason };
      writeAudit(this.#logger, { audit: 'session-end', code: 'SESSION_ENDED', ...fields }, 'a session has ended');
    }
    return ended;
  }

  /** Records the sessions that somebody else has deleted: an administrator, or another replica. */
  #recordVanished(listed: readonly SignIn[]): void {
    const present = new Set(listed.map(({ metadata }) => metadata.uid));
    const vanished = this.#listed.filter((each) => !present.has(each.metadata.uid) && !this.#store.hasEnded(each));
    this.#listed = listed;
    for (const { signIn, reasonToEnd } of judge(vanished, { ...this.#options, now: this.#store.now })) {
      const fields = { cause: reasonToEnd ?? 'deleted', ...sessionFields(signIn) };
      writeAudit(this.#logger, { audit: 'session-end', code: 'SESSION_GONE', ...fields }, 'a session was deleted');
    }
  }

  /** Logs a problem when it begins, changes and ends. Returns the time until the next pass, in milliseconds. */
  #report(problem: KubernetesProblem | undefined): number {
    const message = problem?.message;
    if (this.#loop.noteProblem(message) && !this.#loop.isStopped) {
      if (message === undefined) this.#logger.info({ code: 'SESSIONS_UPDATED' }, 'all sessions are up to date again');
      else this.#logger.error({ code: 'SESSIONS_OUTDATED', problem: message }, 'some sessions cannot be updated');
    }
    return message === undefined ? LOOK_MS : RETRY_MS;
  }
}
