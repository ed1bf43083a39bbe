import { setTimeout as delay } from 'node:timers/promises';
import type { LoggedInUser } from '../identity/identity.ts';
import type { RequestOrigin } from '../request-origin.ts';
import { markerName } from '../sessions/markers.ts';
import type { Sessions } from '../sessions/sessions.ts';
import type { TokenAnswers } from '../sessions/token-answers.ts';

/** How old the list of logouts may be when a request uses it. */
const FRESH_MS = 1_000;
/** How long requests wait for a newer list. */
const WAIT_MS = 1_000;
/** How long requests wait for the first list of logouts. Without it, all logins from before the start are refused. */
const FIRST_WAIT_MS = 5_000;
const RETRY_MS = 5_000;

/**
 * Tracks the browser logins that have logged out at any replica. Each logout is stored as a marker (`markers.ts`) in
 * the cluster. While the API server is down, which is when people need the page most, the last list that was read stays
 * in use.
 */
export class Logouts {
  readonly #sessions: Pick<Sessions, 'logOut' | 'logouts'>;
  readonly #records: Pick<TokenAnswers, 'signedOut'>;
  /** When this process began, as wall time in milliseconds. */
  readonly #startedAt = Date.now();
  /** The names of the logout markers; undefined until they have been read once. */
  #listed: ReadonlySet<string> | undefined;
  #reading: Promise<unknown> = Promise.resolve();
  /** Until when the list needs no new read, by the monotonic clock. */
  #freshUntil = 0;

  constructor(sessions: Pick<Sessions, 'logOut' | 'logouts'>, records: Pick<TokenAnswers, 'signedOut'>) {
    this.#records = records;
    this.#sessions = sessions;
  }

  /** Reads the logouts again if the list is old. Never rejects, and waits only briefly for an API server that hangs. */
  async refresh(): Promise<void> {
    if (performance.now() >= this.#freshUntil) {
      const patience = this.#listed === undefined ? FIRST_WAIT_MS : WAIT_MS;
      this.#reading = Promise.race([this.#read(), delay(patience, undefined, { ref: false })]);
    }
    await this.#reading;
  }

  /**
   * Whether a login has logged out. Until the list has been read, every login older than this process counts as logged
   * out.
   *
   * @param begunAt when the login began, as wall time in milliseconds
   */
  has(user: LoggedInUser, begunAt: number): boolean {
    return this.#listed === undefined ? begunAt < this.#startedAt : this.lists(user);
  }

  /** False until the list has been read once. */
  get isKnown(): boolean {
    return this.#listed !== undefined;
  }

  /** Whether a login is known to have logged out. */
  lists(user: LoggedInUser): boolean {
    return this.#listed?.has(markerName('logout', user, user.login.id)) === true;
  }

  /**
   * Stores a logout and ends the session of the login in this cluster. If that fails, it is repeated until the login
   * expires.
   */
  async add(user: LoggedInUser, origin: RequestOrigin): Promise<void> {
    try {
      const ended = await this.#sessions.logOut(user);
      if (ended !== undefined) this.#records.signedOut(origin, ended);
    } catch {
      if (Date.now() < user.login.until) setTimeout(() => void this.add(user, origin), RETRY_MS).unref();
    }
  }

  async #read(): Promise<void> {
    this.#freshUntil = Number.POSITIVE_INFINITY;
    const listed = await this.#sessions.logouts();
    if (listed.ok) this.#listed = new Set(listed.value.map(({ name }) => name));
    this.#freshUntil = performance.now() + FRESH_MS;
  }
}
