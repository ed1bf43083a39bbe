/** Begins the session of a login in one cluster. */
import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { OWN_SESSION } from '../auth/paths.ts';
import { err, ok, type Result } from '../base/result.ts';
import type { Entry } from '../kubernetes/kubeconfig/document.ts';
import type { JsonProblem } from '../net/json-client.ts';
import { AuthApi, type AuthServerPlace, SIGN_IN_INFO } from '../remote/auth-server/auth-api.ts';
import { contact, isUnreached } from '../remote/auth-server/contact.ts';
import { grantsOf, SESSION, type Session } from '../remote/auth-server/session.ts';
import type { FoundCluster } from './clusters.ts';
import { credentialsOf, type User } from './credentials/user.ts';
import type { Invocation } from './invocation.ts';
import { Profiles, type SignedInCluster } from './profile/profile.ts';
import { API_SERVER, routeTo } from './routes/api-route.ts';
import { readEntry } from './routes/stored-routes.ts';
import { proxyTo } from './routes/tunnel.ts';
import { unknownWish, type Wish } from './wish.ts';

/** An account is mostly ready within half a second. `muster credential` waits for a slower one. */
const ATTEMPTS = 20;
const RETRY_MS = 250;
/** For all requests to one cluster, so that a slow one does not hold up the others. */
const CLUSTER_MS = 30_000;
/** For the end of a useless session, in a cluster that may have just fallen silent. */
const UNDO_MS = 2_000;
const UNAUTHENTICATED = 401;
const FORBIDDEN = 403;
const NOT_FOUND = 404;
const DECLINED: ReadonlySet<number | undefined> = new Set([400, 409]);
const BAD_GATEWAY = 502;
const OUTBOUND_REMEDY = 'log in again later, or ask its operator to run "muster doctor"';

const STATE = z.object({ ready: z.boolean() });
const ISSUED = z.object({ status: z.object({ token: z.string() }) });
const BEGUN = SESSION.extend({
  apiServer: API_SERVER,
  ticket: z.string().optional(),
  /** Released auth servers have only shared sessions. */
  shared: z.boolean().default(true),
});

type BegunSession = z.infer<typeof BEGUN>;

export interface SignedIn {
  readonly kind: 'signed_in';
  readonly cluster: SignedInCluster;
  readonly session: BegunSession;
  readonly entry: Entry;
  /** False for a shared session that another machine may have begun. */
  readonly isNew: boolean;
}

export interface LeftOut {
  /**
   * `refused`: the cluster grants nothing of the wish. `declined`: it does not take the request, such as one without a reason. `unreached`:
   * its auth server has not answered.
   */
  readonly kind: 'refused' | 'declined' | 'unreached' | 'failed';
  readonly id: string;
  /** Safe to print. */
  readonly why: string;
}

export interface Gateway extends AuthServerPlace {
  /** For tunnels to the auth servers of other clusters. */
  readonly ticket?: string | undefined;
}

/** The auth server of a cluster, with the tunnel that leads to it if there is one. */
export function placeOf(
  { id, url }: FoundCluster,
  { url: gateway, mesh, ca, revoked, ticket, login }: Gateway,
): AuthServerPlace {
  const hasTunnel = url !== gateway && ca !== undefined && ticket !== undefined;
  return { id, url, mesh, ca, revoked, login, proxy: hasTunnel ? proxyTo(id, gateway, ticket) : undefined };
}

/** Signs in to a cluster, through the gateway if the cluster is outbound or this machine does not reach it. */
export async function signIn(
  found: FoundCluster,
  gateway: Gateway,
  user: User,
  wish: Wish,
  invocation: Invocation,
): Promise<SignedIn | LeftOut> {
  const cancelled = invocation.ended;
  const ended = AbortSignal.any([cancelled, AbortSignal.timeout(CLUSTER_MS)]);
  const { id, url, labels, outbound = false, hasPlaceholder = false } = found;
  const { mesh, ca, login } = gateway;
  const leftOut = (kind: LeftOut['kind'], why: string): LeftOut => ({ kind, id, why });
  const place = placeOf(found, gateway);
  if (hasPlaceholder && place.proxy === undefined) {
    const why = `only a tunnel leads to it, and ${gateway.url} gives you no ticket for one; log in at a cluster where you have a role`;
    return leftOut('unreached', why);
  }
  const { server, proxy, before } = await contact(place, user, hasPlaceholder, ended);
  if (!before.ok && isUnreached(before)) {
    const { status = 0, message } = before.error;
    return leftOut('unreached', outbound && status >= BAD_GATEWAY ? `${message}; ${OUTBOUND_REMEDY}` : message);
  }
  const answer = await server.send({ method: 'POST', path: '/login', body: wish });
  if (!answer.ok) {
    const { status, message } = answer.error;
    if (isUnreached(answer)) return leftOut('unreached', message);
    if (status === FORBIDDEN) return leftOut('refused', saidIn(answer.error));
    if (DECLINED.has(status)) return leftOut('declined', unknownWish(wish, answer.error) ?? saidIn(answer.error));
    return leftOut('failed', (status === UNAUTHENTICATED ? await sourceProblem(server, user) : undefined) ?? message);
  }
  const parsed = BEGUN.safeParse(answer.value.body);
  if (!parsed.success) return leftOut('failed', 'its answer is not that of an auth server');
  const begun = parsed.data;
  // This ticket lasts as long as the session.
  const tunnel =
    begun.ticket === undefined || ca === undefined
      ? undefined
      : { proxy: proxyTo(id, proxy === undefined ? url : gateway.url, begun.ticket), ca };
  let awaited: ReturnType<typeof awaitAccount> | undefined;
  const account = async () => (awaited ??= awaitAccount(server, begun));
  const token = async () => ((await account()).ok ? issuedToken(server, begun.shared) : undefined);
  const hadTunnel = async () => hasStoredTunnel(mesh, id);
  const entry = await routeTo({ id, mesh, outbound }, begun.apiServer, tunnel, { token, hadTunnel }, ended);
  const ready = entry.ok ? await account() : entry;
  if (!entry.ok || !ready.ok) {
    // Nobody could use it.
    if (!begun.shared) await undo({ ...place, proxy }, user, cancelled);
    return leftOut('failed', ready.ok ? '' : ready.error);
  }
  const session = ready.value;
  const cluster = {
    id,
    url,
    labels,
    ...endsOf(session, server),
    ...(session.shared ? {} : { login }),
    ...(proxy === undefined ? {} : { proxy: tunnel?.proxy ?? proxy }),
  };
  const isNew = !session.shared || (!before.ok && before.error.status === NOT_FOUND);
  return { kind: 'signed_in', cluster, session, isNew, entry: { ...entry.value, ...entryFieldsOf(session) } };
}

/** What a session adds to its entries in a kubeconfig. */
export function entryFieldsOf(session: Session): Pick<Entry, 'namespace' | 'impersonation'> {
  const [namespace, other] = new Set(grantsOf(session).flatMap(({ namespaces = [] }) => namespaces));
  return { namespace: other === undefined ? namespace : undefined, impersonation: session.impersonation };
}

/** Returns undefined if the account is not ready. */
async function issuedToken(server: AuthApi, isShared: boolean): Promise<string | undefined> {
  const answer = await server.send({ method: 'POST', path: isShared ? '/credential' : OWN_SESSION.credential });
  return ISSUED.safeParse(answer.ok && answer.value.body).data?.status.token;
}

async function hasStoredTunnel(mesh: string, id: string): Promise<boolean> {
  const stored = await readEntry(new Profiles(), mesh, id).catch(() => undefined);
  return stored?.tunnel !== undefined;
}

/** The words of the server, without its address and the status. */
function saidIn({ status, message }: JsonProblem): string {
  const start = ` answers ${status}: `;
  return message.slice(message.indexOf(start) + start.length);
}

/** When a session and its elevation end, by the clock of this machine. */
function endsOf({ until, grants = [] }: Session, server: AuthApi): Pick<SignedInCluster, 'until' | 'elevatedUntil'> {
  const lead = clockLeadOf(server);
  const last = (times: readonly string[]): number | undefined => {
    const end = Math.max(...times.map((time) => Date.parse(time) - lead));
    return Number.isFinite(end) ? end : undefined;
  };
  const elevations = grants.filter(({ isElevated }) => isElevated).map((grant) => grant.until);
  return { until: last([until]), elevatedUntil: last(elevations) };
}

/** 0 for a server whose responses have no `Date`. */
function clockLeadOf(server: AuthApi): number {
  try {
    return server.serverTime - Date.now();
  } catch {
    return 0;
  }
}

async function undo(place: AuthServerPlace, user: User, cancelled: AbortSignal): Promise<void> {
  const overdue = new AbortController();
  const timer = setTimeout(() => overdue.abort(), UNDO_MS);
  const server = new AuthApi(place, user, AbortSignal.any([cancelled, overdue.signal]));
  await server.send({ method: 'POST', path: OWN_SESSION.end });
  clearTimeout(timer);
  overdue.abort();
}

/** Says so if an auth server refuses a user because it does not have their provider, or accepts no keys. */
async function sourceProblem(server: AuthApi, user: User): Promise<string | undefined> {
  const credentials = credentialsOf(user);
  if (credentials.whyNotAccepted === undefined) return undefined;
  const answer = await server.send({ method: 'GET', path: '/sign-in' });
  const info = SIGN_IN_INFO.safeParse(answer.ok && answer.value.body);
  return info.success ? credentials.whyNotAccepted(info.data) : undefined;
}

/**
 * Waits for the account of a session. Only then is it known which of its grants the cluster has accepted.
 *
 * @returns the session as it is then, or why the cluster refuses it
 */
async function awaitAccount(api: AuthApi, begun: BegunSession): Promise<Result<BegunSession, string>> {
  for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1) {
    const answer = await api.send({ method: 'GET', path: '/login' });
    if (!answer.ok) return err(answer.error.message);
    const { body } = answer.value;
    if (STATE.safeParse(body).data?.ready === true) return ok({ ...begun, ...SESSION.safeParse(body).data });
    await delay(RETRY_MS);
  }
  return ok(begun);
}
