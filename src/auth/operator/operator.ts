import type { Logger } from 'pino';
import { type Answered, CONFLICT, isTemporary, type KubernetesProblem } from '../../kubernetes/client.ts';
import type { SessionSettings } from '../sessions/draft.ts';
import { isAccount, objectsOf, pathOf } from '../sessions/objects.ts';
import type { SignIn } from '../sessions/sign-in.ts';
import type { FoundObject, SessionStore } from '../sessions/store.ts';
import { type Admission, obstacleIn } from './admission.ts';
import { MarkerCleanup } from './marker-cleanup.ts';
import { Provisioner } from './provisioner.ts';
import { EXPIRED, judge, type Rules, type Verdict } from './verdicts.ts';

/** Time between two passes. */
const LOOK_MS = 30_000;
/** Least time between two passes that nobody has asked for. */
const SOON_MS = 1_000;
/** How long a pass may delete bindings without an account. */
const REMOVAL_MS = 1_000;
/** Time until the next pass after a problem. */
const RETRY_MS = 5_000;

interface OperatorOptions {
  readonly store: SessionStore;
  readonly sources: Rules['sources'];
  readonly settings?: SessionSettings;
  readonly logger: Logger;
  /**
   * Whether only auth servers can write sessions. Nobody gets a role before that is certain. It is no condition of the start, because `muster
   * up` would stop the agent too.
   */
  readonly admission: () => Answered<Admission>;
}

/**
 * Makes the service accounts and bindings in the cluster those of the present sessions. Each pass compares all of them and depends on
 * nothing that an earlier one has done, so it does not matter where the auth server was killed, what it missed, or how many replicas there
 * are. docs/guides/set-up-sign-in.md, "What happens when parts fail", lists the cases.
 */
export class Operator {
  readonly #store: SessionStore;
  readonly #rules: Omit<Rules, 'now'>;
  readonly #markers: MarkerCleanup;
  readonly #logger: Logger;
  readonly #admission: OperatorOptions['admission'];
  /** Undefined until the admission policy was found. */
  #admitted: Admission | undefined;
  /** Whether the last pass could read the sessions. */
  #hasListed = false;
  #timer: NodeJS.Timeout | undefined;
  #running: Promise<void> | undefined;
  #isWoken = false;
  #isStopped = false;
  #reported = '';
  #obstacle: string | undefined;

  constructor({ store, sources, settings = {}, logger, admission }: OperatorOptions) {
    this.#store = store;
    this.#rules = { sources, settings };
    this.#markers = new MarkerCleanup(store);
    this.#logger = logger;
    this.#admission = admission;
  }

  /** Whether the admission policy was found, so that people can sign in. */
  get isReady(): boolean {
    return this.#admitted !== undefined && this.#hasListed;
  }

  /** What an administrator must correct before people can sign in, if that is known. Everybody may read it. */
  get obstacle(): string | undefined {
    return this.isReady ? undefined : this.#obstacle;
  }

  /** Why it is not ready, also if that is no mistake in the cluster's setup. Only for those who may read the memberlist. */
  get cause(): string | undefined {
    return this.isReady ? undefined : (this.#obstacle ?? (this.#reported || 'it waits for the API server'));
  }

  /** What an administrator should correct, although people can sign in. */
  get warnings(): readonly string[] {
    return this.#admitted?.warnings ?? [];
  }

  /** False if the cluster is known to lack the rights or the admission policy for impersonation. */
  get canImpersonate(): boolean {
    return this.#admitted?.allowsImpersonation ?? true;
  }

  /** Starts a pass now, or after the present one. */
  wake(): void {
    if (this.#isStopped) return;
    this.#isWoken = true;
    clearTimeout(this.#timer);
    this.#running ??= this.#run();
  }

  /** Finishes the present pass. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#isWoken = false;
    clearTimeout(this.#timer);
    await this.#running;
  }

  async #run(): Promise<void> {
    let pause = LOOK_MS;
    while (this.#isWoken) {
      this.#isWoken = false;
      pause = await this.pass();
    }
    this.#running = undefined;
    if (!this.#isStopped) this.#timer = setTimeout(() => this.wake(), pause);
  }

  /**
   * Compares all sessions with their objects once. Never rejects.
   *
   * @returns the time until the next pass is due, in milliseconds
   */
  async pass(): Promise<number> {
    const refusal = await this.#checkAdmission();
    if (refusal !== undefined) return this.#report(refusal);
    // First the objects: whatever has no session in the later list has lost it, and is not about to get it.
    const objects = await this.#store.objects({ withRoles: this.#admitted?.allowsImpersonation === true });
    const listed = objects.ok ? await this.#store.signIns() : objects;
    this.#hasListed = listed.ok;
    if (!objects.ok || !listed.ok) return this.#report(listed.ok ? undefined : listed.error);

    let problem: KubernetesProblem | undefined;
    let next = LOOK_MS;
    const live: Verdict[] = [];
    const owned = new Set<string>();
    for (const verdict of judge(listed.value, { ...this.#rules, now: this.#store.now })) {
      const { signIn, reasonToEnd } = verdict;
      if (reasonToEnd === undefined) live.push(verdict);
      else {
        // This comes before the deletion of the objects, because it decides the race with a renewal.
        const ended = await this.#end(signIn, reasonToEnd);
        if (ended.ok) continue;
        if (ended.error.status !== CONFLICT) {
          problem = ended.error;
          continue;
        }
        next = SOON_MS;
      }
      for (const object of objectsOf(signIn)) owned.add(pathOf(object));
    }

    const unwanted = objects.value.filter(({ path }) => !owned.has(path));
    const remove = async (object: FoundObject): Promise<void> => {
      const deleted = await this.#store.delete(object);
      if (!deleted.ok) problem = deleted.error;
    };
    // With their accounts, all tokens of a session end. Only auth servers can create accounts that look like these.
    for (const object of unwanted.filter(isAccount)) await remove(object);
    const provisioner = new Provisioner(this.#store, this.#logger, objects.value, this.canImpersonate);
    for (const verdict of live) {
      const withdrawn = await provisioner.withdraw(verdict);
      if (withdrawn.ok) problem = (await provisioner.provide(verdict)) ?? problem;
      else if (isTemporary(withdrawn.error) || withdrawn.error.status === CONFLICT) problem = withdrawn.error;
      else {
        // The binding would outlast its grant. Without the account it gives nobody a role.
        await this.#end(verdict.signIn, 'a binding can not be deleted');
        problem = withdrawn.error;
        next = SOON_MS;
      }
    }
    // Somebody may have applied the manifest for other settings.
    if (provisioner.hasNewRoleRefusal && this.warnings.length === 0) await this.#admit();
    // The bindings that are left give nobody a role. Administrators of a namespace can create any number that look like them.
    const removesUntil = performance.now() + REMOVAL_MS;
    for (const object of unwanted.filter((each) => !isAccount(each))) {
      if (this.#isWoken || performance.now() > removesUntil) {
        next = Math.min(next, RETRY_MS);
        break;
      }
      await remove(object);
    }
    problem = (await this.#markers.sweep(() => this.#isWoken || this.#isStopped)) ?? problem;
    for (const { kept } of live) {
      for (const { endsAt } of kept) next = Math.min(next, Math.max(SOON_MS, endsAt - this.#store.now));
    }
    return Math.min(next, this.#report(problem));
  }

  /** @returns a problem until the admission policy was found once */
  async #checkAdmission(): Promise<KubernetesProblem | undefined> {
    // The manifest may have changed if the last pass could not list everything.
    if (this.#admitted?.warnings.length === 0 && this.#hasListed) return undefined;
    return this.#admit();
  }

  async #admit(): Promise<KubernetesProblem | undefined> {
    const admitted = await this.#admission();
    this.#obstacle = admitted.ok ? undefined : obstacleIn(admitted.error, this.#rules.settings);
    if (!admitted.ok) return this.#admitted === undefined ? admitted.error : undefined;
    for (const warning of admitted.value.warnings) {
      if (!this.warnings.includes(warning)) this.#logger.warn({ code: 'ADMISSION_OUTDATED' }, warning);
    }
    this.#admitted = admitted.value;
    return undefined;
  }

  async #end(signIn: SignIn, reason: string): Answered<unknown> {
    const ended = await (reason === EXPIRED ? this.#markers.expire(signIn) : this.#store.end(signIn));
    if (!ended.ok) return ended;
    const { source, subject, username, role } = signIn.spec;
    this.#logger.info({ code: 'SESSION_ENDED', source, subject, username, role, reason }, 'a session has ended');
    return ended;
  }

  /** Logs a problem when it begins, changes and ends. */
  #report(problem: KubernetesProblem | undefined): number {
    const message = problem?.message ?? '';
    if (message !== this.#reported && !this.#isStopped) {
      if (message === '') this.#logger.info({ code: 'SESSIONS_UPDATED' }, 'all sessions are up to date again');
      else this.#logger.error({ code: 'SESSIONS_OUTDATED', problem: message }, 'some sessions can not be updated');
    }
    this.#reported = message;
    return message === '' ? LOOK_MS : RETRY_MS;
  }
}
