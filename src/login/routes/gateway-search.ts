import { checkServerIdentity } from 'node:tls';
import pLimit from 'p-limit';
import { AUTH_SERVER } from '../../auth/paths.ts';
import { err, ok } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { addressOf, dialUrl, Overdue, withinLimits } from '../../net/dial.ts';
import { failureReason } from '../../net/failure-reason.ts';
import { sendRequest } from '../../net/http-client.ts';
import { unreachable } from '../../net/json-client.ts';
import { proxyFor } from '../../net/proxy.ts';
import { connectHandshake } from '../../net/proxy-handshake.ts';
import { staggered } from '../../net/staggered.ts';
import { identityOf, isBlocked } from '../../remote/auth-server/client.ts';
import { type Revocations, whyRevoked } from '../../remote/auth-server/revocations.ts';
import { tlsTo } from '../../security/certificate.ts';
import type { Profile } from '../profile/profile.ts';
import { knownGateways } from './gateways.ts';
import { gatewayOf, gatewayTo } from './tunnel.ts';

/** After this time without a tunnel through the present gateway, the others are asked too. */
const HEAD_START_MS = 3_000;
/** For the TLS handshake. The kernel, or a load balancer, accepts connections for a process that hangs. */
const GATEWAY_MS = 5_000;
/** A gateway allows itself 5 s for the next hop, and then says why. */
const TUNNEL_MS = 7_000;
/** For all other gateways together. */
const SEARCH_MS = 15_000;
/** Their tunnels count towards the 100 of a user at the cluster. */
const AT_ONCE = 16;
const MAX_NAMED = 8;

/** The tunnel to a cluster. */
export interface Tunnel {
  readonly id: string;
  /** Its URL, with the ticket. */
  readonly proxy: string;
}

/** A gateway that was asked for a tunnel. */
export interface Tried {
  /** Its origin. */
  readonly url: string;
  /** Absent if the profile has it only as a route. */
  readonly id: string | undefined;
  /** Whether it responds, with a certificate that kubectl accepts. */
  readonly isUp: boolean;
  /** Why it does not lead to the cluster, safe to print. Absent if it does. */
  readonly problem?: string | undefined;
  /** The HTTP status of its refusal. */
  readonly status?: number | undefined;
  /** Whether it has refused because an administrator has blocked the user. */
  readonly isBlocked?: boolean;
}

interface Candidate extends Pick<Tried, 'url' | 'id'> {
  readonly tls: { readonly ca: string; readonly checkServerIdentity: typeof checkServerIdentity };
}

/**
 * Asks the gateway of a tunnel whether it leads to the auth server of the cluster, and if not, the other known ones. A gateway that is up
 * gets all its time, so a slow cluster changes nothing.
 *
 * @returns the present gateway, and the others that were asked to the end. At most one of all has no problem.
 */
export async function searchGateways(
  profile: Profile,
  { id, proxy }: Tunnel,
  ended: AbortSignal,
): Promise<readonly [Tried, ...Tried[]]> {
  const { mesh, ca = '', revoked, clusters } = profile;
  const url = gatewayOf(proxy);
  const known = knownGateways(profile).map((each) => ({ id: each.id, url: gatewayOf(each.url) }));
  const tls = { ca, checkServerIdentity: asUnrevoked(mesh, revoked) };
  const present = { url, id: known.find((each) => each.url === url)?.id, tls };
  const others = known
    .filter((each) => each.url !== url && each.url.startsWith('https:'))
    .map((each) => ({
      id: each.id,
      url: each.url,
      tls: { ca, checkServerIdentity: asGateway(mesh, each.id, revoked) },
    }));
  const isOwn = clusters.some((cluster) => cluster.id === id && gatewayOf(cluster.url) === url);

  let isUp = false;
  const askPresent = async (signal: AbortSignal) => {
    const tried = await (isOwn ? askOwn(present, signal) : ask(present, proxy, signal, () => (isUp = true)));
    return isLeading(tried) ? ok([tried]) : err([tried]);
  };
  const askRest = async (signal: AbortSignal) => {
    const tried = await askOthers(others, proxy, signal);
    return !isUp && tried.some(isLeading) ? ok(tried) : err(tried);
  };
  const schedule = { headStartMs: HEAD_START_MS, signal: ended };
  const { winner, failures } = await staggered([askPresent, askRest], async (step, signal) => step(signal), schedule);
  ended.throwIfAborted();
  const triedBy = (step: typeof askRest) => (winner?.candidate === step ? winner.value : (failures.get(step) ?? []));
  const silent = { url, id: present.id, isUp: false, problem: new Overdue(HEAD_START_MS).message };
  const [first = silent] = triedBy(askPresent);
  return isLeading(first) ? [first] : [first, ...triedBy(askRest)];
}

function isLeading({ problem }: Tried): boolean {
  return problem === undefined;
}

/** Muster goes by the identity in a certificate, and kubectl by the host. */
function asGateway(mesh: string, id: string, revoked: Revocations): typeof checkServerIdentity {
  const tls = tlsTo(identityOf(mesh, id), '', (validity) => whyRevoked(revoked, id, validity));
  return (host, certificate) => tls.checkServerIdentity?.(host, certificate) ?? checkServerIdentity(host, certificate);
}

/** The present gateway may be of any cluster that is not revoked. */
function asUnrevoked(mesh: string, revoked: Revocations): typeof checkServerIdentity {
  return (host, certificate) => {
    const names = certificate.subjectaltname?.split(', ') ?? [];
    const entry = revoked?.find(({ id }) => names.includes(`URI:${identityOf(mesh, id)}`));
    return (entry === undefined ? checkServerIdentity : asGateway(mesh, entry.id, revoked))(host, certificate);
  };
}

/** Ends with the first one that leads to the cluster. */
async function askOthers(others: readonly Candidate[], proxy: string, ended: AbortSignal): Promise<readonly Tried[]> {
  const inTurn = pLimit(AT_ONCE);
  const results = new Map<Candidate, Tried>();
  const found = new AbortController();
  await withinLimits({ timeoutMs: SEARCH_MS, signal: ended }, async (limit) => {
    const signal = AbortSignal.any([limit, found.signal]);
    // kubectl can not use a gateway behind the proxy of the environment, so those are the last resort.
    for (const round of [others.filter(isDirect), others.filter((each) => !isDirect(each))]) {
      await inTurn.map(round, async (candidate) => {
        if (signal.aborted) return;
        const tried = await ask(candidate, proxy, signal);
        if (found.signal.aborted) return;
        results.set(candidate, tried);
        if (isLeading(tried)) found.abort();
      });
    }
  });
  return others.flatMap((candidate) => results.get(candidate) ?? []);
}

function isDirect({ url }: Candidate): boolean {
  return proxyFor(new URL(url)) === undefined;
}

/** Opens a tunnel to the auth server of a cluster, and closes it. Only a gateway with the right certificate gets the ticket. Never rejects. */
async function ask({ url, id, tls }: Candidate, proxy: string, signal: AbortSignal, onUp?: () => void): Promise<Tried> {
  let isUp = false;
  try {
    const socket = await dialUrl(new URL(url), { tls, timeoutMs: GATEWAY_MS, signal });
    isUp = true;
    onUp?.();
    await withinLimits({ timeoutMs: TUNNEL_MS, signal }, async (limit) =>
      connectHandshake(socket, gatewayTo(AUTH_SERVER, proxy, tls), addressOf(new URL(url)), limit),
    ).finally(() => socket.destroy());
    return { url, id, isUp };
  } catch (error) {
    const refusal = unreachable(error, new URL(url), true);
    return { url, id, isUp, problem: refusal.detail, status: refusal.status, isBlocked: isBlocked(refusal) };
  }
}

/** For a gateway that is the auth server of the cluster. With Tailscale it refuses tunnels to itself. Never rejects. */
async function askOwn({ url, id, tls }: Candidate, signal: AbortSignal): Promise<Tried> {
  return sendRequest(new URL('/livez', url), { maxBytes: 0, timeoutMs: GATEWAY_MS, signal }, { tls }).then(
    () => ({ url, id, isUp: true }),
    (error: unknown) => ({ url, id, isUp: false, problem: failureReason(error, url, true) }),
  );
}

/** For messages: `eu (https://muster.eu.example.com:8443)`. */
export function gatewayName({ id, url }: Tried): string {
  return printable(id === undefined ? url : `${id} (${url})`);
}

/** Names the gateways that do not lead to a cluster, each with its reason. Those that are up know best. */
export function noGatewayText(cluster: string, tried: readonly Tried[]): string {
  const inOrder = [...tried.slice(0, 1), ...tried.slice(1).toSorted((a, b) => Number(b.isUp) - Number(a.isUp))];
  const named = inOrder.slice(0, MAX_NAMED).map((each) => `${gatewayName(each)}: ${each.problem}`);
  const more = tried.length > MAX_NAMED ? [`and ${tried.length - MAX_NAMED} more`] : [];
  return `no gateway leads to ${printable(cluster)}. Tried ${[...named, ...more].join('; ')}`;
}
