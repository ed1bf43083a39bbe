import { type UnixMillis, unixMillis } from '../../base/brands.ts';
import type { IdentitySources } from '../identity/identity.ts';
import { runningBindings, withOnly } from './bindings.ts';
import { accountInToken, accountNamesOf, plainAccountOf } from './objects.ts';
import { isName, isPresent, loginOf, type SignIn } from './sign-in.ts';
import { hasLostBindingSince } from './status.ts';
import type { SessionStore } from './store.ts';

/** Twice within the 30 s after which streams must have ended, so that one request may fail. */
const CHECK_MS = 10_000;

/** A session as a ticket names it. Without `uid`, any session with this name. */
export interface NamedSession {
  readonly name: string;
  readonly uid?: string | undefined;
}

interface Stream {
  readonly belongsTo: (session: SignIn) => boolean;
  readonly end: () => void;
  /** By `performance.now()`: the clock of the API server may not be known yet. */
  readonly beganAt: number;
}

/**
 * Ends the tunnels and streams of sessions that have ended or lost a binding: the API server checks a token only when a request begins. It reads the sessions
 * from the cluster, so it does not matter who has ended one. An API server that does not answer ends nothing.
 */
export class SessionWatch {
  readonly #store: SessionStore;
  readonly #sources: Pick<IdentitySources, 'isGrantedNow'>;
  readonly #streams = new Set<Stream>();
  #timer: NodeJS.Timeout | undefined;

  constructor(store: SessionStore, sources: Pick<IdentitySources, 'isGrantedNow'>) {
    this.#store = store;
    this.#sources = sources;
  }

  /**
   * Calls `end` when the session of a ticket has ended or has got another role.
   *
   * @param closed aborts when the tunnel has closed
   * @param note gets the session, if the API server has it
   * @returns false if the session has ended already
   */
  async followTicket(
    { name, uid }: NamedSession,
    closed: AbortSignal,
    end: () => void,
    note?: (session: SignIn) => void,
  ): Promise<boolean> {
    const isNamed = ({ metadata }: SignIn): boolean => metadata.name === name && (uid ?? metadata.uid) === metadata.uid;
    if (!isName(name)) return false;
    const found = await this.#store.signIn(name);
    if (!found.ok) {
      this.#follow({ belongsTo: isNamed, end }, closed);
      return true;
    }
    if (found.value === undefined || !isNamed(found.value)) return false;
    note?.(found.value);
    if (!(await this.#goesOn(found.value))) return false;
    this.#followAccount(plainAccountOf(found.value), closed, end);
    return true;
  }

  /** Calls `end` when the session of a token has ended. Tokens that are not those of a session are ignored. */
  followToken(token: string, closed: AbortSignal, end: () => void): void {
    // The API server verifies the token. Whoever forges the name gets no stream.
    const account = accountInToken(token);
    if (account !== undefined) this.#followAccount(account, closed, end);
  }

  /** Ends the streams whose sessions have ended. Never rejects. */
  async check(): Promise<void> {
    // The session of a later stream may be too new for the list.
    const streams = [...this.#streams];
    if (streams.length === 0) return;
    const listed = await this.#store.signIns();
    if (!listed.ok) return;
    const verdicts = new Map<SignIn | undefined, Promise<boolean>>();
    await Promise.all(
      streams.map(async (stream) => {
        const session = listed.value.find(stream.belongsTo);
        const goesOn = verdicts.get(session) ?? this.#goesOn(session);
        verdicts.set(session, goesOn);
        const mayStay = (await goesOn) && session !== undefined && !hasLostBindingSince(session, this.#beginOf(stream));
        if (!mayStay && this.#streams.delete(stream)) stream.end();
      }),
    );
  }

  async #goesOn(session: SignIn | undefined): Promise<boolean> {
    if (session === undefined || !isPresent(session, this.#store.now)) return false;
    const running = runningBindings(session.spec, this.#store.now);
    if (await this.#sources.isGrantedNow(withOnly(session, running))) return true;
    // Without claims, the operator may not know which bindings to remove.
    if (loginOf(session).claims === undefined) return false;
    for (const binding of running) if (await this.#sources.isGrantedNow(withOnly(session, [binding]))) return true;
    return false;
  }

  #followAccount(account: string, closed: AbortSignal, end: () => void): void {
    this.#follow({ belongsTo: (session) => accountNamesOf(session).includes(account), end }, closed);
  }

  #beginOf({ beganAt }: Stream): UnixMillis {
    return unixMillis(this.#store.now - Math.ceil(performance.now() - beganAt));
  }

  #follow(followed: Omit<Stream, 'beganAt'>, closed: AbortSignal): void {
    if (closed.aborted) return;
    const stream = { ...followed, beganAt: performance.now() };
    this.#streams.add(stream);
    this.#timer ??= setInterval(() => void this.check(), CHECK_MS).unref();
    closed.addEventListener('abort', () => {
      this.#streams.delete(stream);
      if (this.#streams.size > 0) return;
      clearInterval(this.#timer);
      this.#timer = undefined;
    });
  }
}
