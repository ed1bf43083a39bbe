import type { FastifyRequest } from 'fastify';
import * as z from 'zod';
import type { UnixMillis } from '../../../base/brands.ts';
import { HttpError } from '../../../http/middleware/errors.ts';
import { Blocks } from '../sessions/blocks.ts';
import { loginOf, type SignIn, type SignInSpec } from '../sessions/sign-in.ts';
import { allows, type Grant } from './grants.ts';
import { namedLogin, USER_LOGIN, type UserLogin } from './login.ts';

/** An authenticated user, and what the identity source grants to the user. */
export interface Identity {
  /** The name of the identity source. The same subject of two sources is two users. */
  readonly source: string;
  /** Identifies the user within the source, also if the username changes. */
  readonly subject: string;
  /** The user's display name, such as `alice@example.com`. */
  readonly username: string;
  readonly grants: readonly Grant[];
  /** An explanation for administrators of why no further rule matches the user. It goes only to the log. */
  readonly whyNotMore?: string;
  /** When the user has proven this identity; absent if every request proves it anew. */
  readonly provenAt?: UnixMillis;
  /**
   * The evidence from which the grants can be computed again: the digest of a token, a public key, or the claims that
   * rules match, with the user's aliases. It is short enough for a cookie. It is absent for Tailscale users, who need
   * no cookie.
   */
  readonly basis?: KnownUser['basis'];
  /**
   * The name and groups for impersonation, without the prefix. The field is absent if the source has no name that users
   * cannot edit.
   */
  readonly person?: Person | undefined;
  /**
   * Looks up `person` for a browser login. The lookup may need a request to the API server, so only clusters that
   * impersonate call it.
   *
   * @throws {HttpError}
   */
  readonly findPerson?: (() => Promise<Person>) | undefined;
  /** The address of the user's machine, if that identifies the user. */
  readonly address?: string;
  /** The login to which the request belongs. It is absent if neither the credentials nor the client name a login. */
  readonly login?: UserLogin | undefined;
}

/** The name and the groups of a user, as the identity source gives them. */
export interface Person {
  readonly name: string;
  readonly groups: readonly string[];
}

export const PERSON: z.ZodType<Person> = z.object({ name: z.string(), groups: z.array(z.string()) });

/**
 * A user whom an auth server has authenticated before. Grants are not stored but computed again, as they may change.
 */
export type KnownUser = Readonly<z.infer<typeof KNOWN_USER>>;

export const KNOWN_USER = z.object({
  source: z.string(),
  subject: z.string(),
  username: z.string(),
  basis: z.record(z.string(), z.unknown()),
  login: USER_LOGIN.optional(),
});

/** A user who has logged in with a browser. */
export type LoggedInUser = KnownUser & { readonly login: UserLogin & { readonly until: number } };

export function knownUserOf({ source, subject, username, basis = {}, login }: Identity): KnownUser {
  return { source, subject, username, basis, login };
}

/** @throws {HttpError} NO_GRANT */
export function checkGrants({ grants }: Identity): void {
  if (grants.length === 0) throw new HttpError('NO_GRANT', 'You may not sign in here.');
}

/** What clients need to know to sign in with a source. */
export type SourceInfo =
  | { readonly type: 'token' | 'key' | 'tailscale' }
  | { readonly type: 'oidc'; readonly issuer: string; readonly clientId: string };

/**
 * Authenticates users.
 *
 * To add a source:
 *
 * 1. Implement this interface, using `TailscaleSource` as a model, and add the setting that enables it to
 *    `hasIdentitySource`.
 * 2. Add the source to `current` and `loginProblem` in `EffectiveSources`. Take care where you put it: the first source
 *    that recognises a request decides the outcome, and the users file rejects every bearer token that it does not
 *    know.
 * 3. Add it to `SOURCES` in sessions/blocks.ts, so that blocking a user also blocks their tickets. Then give it a
 *    prefix in impersonation/names.ts. The compiler will not notice if you skip either.
 * 4. On the client side, extend `SIGN_IN_INFO`, `USER`, `authenticate` and the login page, login.eta. Set
 *    `isForAllClusters` only if a cluster that receives the credentials cannot replay them to another. If users of your
 *    source need neither a key nor a token file, update `needsFile` too.
 */
export interface IdentitySource {
  /** The name of the source, which its users and their sessions have in the field `source`. */
  readonly name: string;
  readonly info: SourceInfo;
  /**
   * Returns the user who sent a request; undefined if the request has no credentials for this source.
   *
   * @throws {HttpError} if the credentials are not valid or cannot be checked
   */
  identify(request: FastifyRequest): Promise<Identity | undefined>;
  /**
   * Whether the rules could still allow a session that has stored no claims. If not, the auth server ends the session.
   */
  isGranted(session: SignInSpec): boolean;
  /**
   * Asks an external service, such as tailscaled, whether a session has lost its grant. The result is false if that is
   * uncertain. Never rejects.
   */
  hasLostGrant?(session: SignIn): Promise<boolean>;
  /** The present grants of a user. A browser session ends when there are none. */
  grantsOf(user: KnownUser): readonly Grant[];
  /** Returns the current name and groups of a user. A source that learns them only at the login lacks this method. */
  personOf?(user: KnownUser): Person | undefined;
}

interface SourceList {
  readonly current: readonly IdentitySource[];
  /** Registers a listener for changes of the users and rules, and returns a function that removes it. */
  readonly onChange?: (listener: () => void) => () => void;
}

/**
 * All identity sources of an auth server. Every user is identified through this class, so it also enforces blocks,
 * which override all grants.
 */
export class IdentitySources {
  readonly blocks: Blocks;
  readonly onChange: SourceList['onChange'];
  readonly #list: SourceList;

  /** @param list the sources, which the policy may change */
  constructor(list: SourceList, blocks = new Blocks()) {
    this.blocks = blocks;
    this.#list = list;
    this.onChange = list.onChange;
  }

  get info(): readonly SourceInfo[] {
    return this.#list.current.map(({ info }) => info);
  }

  /**
   * Identifies the sender of a request. Returns undefined if no source finds credentials in it.
   *
   * @throws {HttpError}
   */
  async find(request: FastifyRequest): Promise<Identity | undefined> {
    // Refuse credentials with 503 until the policy is loaded, because the policy may define the source that accepts
    // them.
    if (request.headers.authorization !== undefined) this.blocks.checkLoaded();
    for (const source of this.#list.current) {
      const identity = await source.identify(request);
      if (identity === undefined) continue;
      request.requester = identity;
      this.blocks.check(identity);
      if (identity.provenAt !== undefined) this.blocks.checkProvenAt(identity, identity.provenAt);
      return { ...identity, login: identity.login ?? namedLogin(request.headers) };
    }
    return undefined;
  }

  /** @throws {HttpError} */
  async identify(request: FastifyRequest): Promise<Identity> {
    const identity = await this.find(request);
    if (identity !== undefined) return identity;
    throw new HttpError('UNAUTHENTICATED', 'The request has no credentials that are accepted here.', {
      'www-authenticate': 'Bearer realm="muster"',
    });
  }

  /** Whether the user of a session is blocked, or has been since it began. */
  isBlocked(session: SignIn): boolean {
    const user = { ...session.spec, basis: loginOf(session).claims };
    return this.blocks.has(user) || this.blocks.hasEnded(user, Date.parse(user.requestedAt));
  }

  /**
   * Whether the present rules allow a session, for the claims that it has stored. True while the policy is not known.
   */
  isGranted(session: SignIn): boolean {
    if (this.isBlocked(session)) return false;
    if (!this.blocks.isLoaded) return true;
    const { spec } = session;
    const { claims } = loginOf(session);
    const source = this.#list.current.find(({ name }) => name === spec.source);
    if (source === undefined) return false;
    return claims === undefined ? source.isGranted(spec) : allows(source.grantsOf({ ...spec, basis: claims }), spec);
  }

  /**
   * Decides as {@link isGranted} does, but also asks the sources that know grants only on request. It never rejects.
   */
  async isGrantedNow(session: SignIn): Promise<boolean> {
    const source = this.#list.current.find(({ name }) => name === session.spec.source);
    return this.isGranted(session) && (await source?.hasLostGrant?.(session)) !== true;
  }

  /** The present name and groups of the user of a session; undefined if the source learns them only at the login. */
  personOf(session: SignIn): Person | undefined {
    if (!this.blocks.isLoaded) return undefined;
    const { spec } = session;
    const source = this.#list.current.find(({ name }) => name === spec.source);
    return source?.personOf?.({ ...spec, basis: loginOf(session).claims ?? {} });
  }

  /**
   * Returns a user with the present grants; undefined if there are none.
   *
   * @throws {HttpError} as {@link Blocks.check}
   */
  recall(user: KnownUser): Identity | undefined {
    this.blocks.check(user);
    const { source, subject, username, basis, login } = user;
    // Refuse users identified by a public key. Browsers never log in that way, and a gateway could claim anybody's
    // public key.
    if (source === 'file' && 'publicKey' in basis) return undefined;
    const known = this.#list.current.find(({ name }) => name === source);
    const grants = known?.grantsOf(user) ?? [];
    if (grants.length === 0) return undefined;
    return { source, subject, username, basis, login, grants, person: known?.personOf?.(user) };
  }
}

/** Whether a user who was admitted earlier is now refused. A temporary failure (status 5xx) does not end a login. */
export async function hasLoginEnded(identify: () => Promise<Identity>): Promise<boolean> {
  try {
    await identify();
    return false;
  } catch (error) {
    const isTemporary = error instanceof HttpError && error.statusCode >= 500;
    return !isTemporary;
  }
}
