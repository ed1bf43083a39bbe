/**
 * The likely causes of a connection that does not reach an agent. They quote nothing that the other side has sent: it
 * may be any host.
 */
import { short } from '../../base/text.ts';
import { BUSY_ALERT, PROXY_PROTOCOL, refusalIn } from './turn-away.ts';

const PASS_THROUGH = 'gossip needs a load balancer in TCP mode, or TLS passthrough';
/** The types of TLS records with an alert and with a handshake message (RFC 8446, section 5.1). */
const TLS_RECORDS: ReadonlySet<number | undefined> = new Set([0x15, 0x16]);

export const CAUSES = {
  noTlsToProxy:
    'connected, but the TLS handshake with the proxy timed out: it is stuck, or does not speak TLS; most proxies need http:// in their URL, not https://',
  closed:
    'the connection was accepted and closed without a response: probably a load balancer whose agent is down, or that has no route for this name. If the agent runs, see its log',
  busy: 'the TLS handshake was refused with "internal error": the agent has too many connections, see its log; or an ingress terminates TLS',
  proxyProtocol:
    'the load balancer in front of the agent sends a PROXY protocol header, which Muster does not accept: turn the PROXY protocol off for this port',
  plaintextAgent: 'the other agent runs without certificates, and this agent has one: give both agents certificates',
  notHttp2: `the response is not HTTP/2: this is not a gossip port, or an HTTP ingress is in front of it; ${PASS_THROUGH}`,
  notTls: `the response is not TLS: this is not a gossip port, or an HTTP ingress is in front of it; ${PASS_THROUGH}`,
  terminatesTls: `a server that is not an agent responded to the TLS handshake: probably an ingress that terminates TLS, or has no route for this name; ${PASS_THROUGH}`,
} as const;

/** The cause if the first bytes in response to a TLS handshake are not TLS, or are the alert of a busy agent. */
export function firstBytesCause(head: Buffer): string | undefined {
  if (head.equals(BUSY_ALERT)) return CAUSES.busy;
  if (TLS_RECORDS.has(head[0])) return undefined;
  const reason = refusalIn(head);
  if (reason === PROXY_PROTOCOL) return CAUSES.proxyProtocol;
  return reason === 'unexpected_tls' ? CAUSES.plaintextAgent : CAUSES.notTls;
}

/** The cause if a TLS server has failed the handshake. Agents finish it even with a peer that they refuse. */
export function handshakeCause(error: (Error & { readonly reason?: string }) | undefined): string {
  const what = short(error?.reason ?? error?.message ?? 'the connection was closed');
  return `the TLS handshake failed (${what}): an ingress may terminate TLS, or have no route for this name; ${PASS_THROUGH}`;
}

/** The cause if a call gets another HTTP status than 200, which no agent sends. */
export function httpStatusCause(status: number): string {
  const answered = `an HTTP proxy or ingress returned ${status} in place of the agent`;
  if (status === 404) return `${answered}: it has no route for gossip; ${PASS_THROUGH}`;
  if (status >= 502 && status <= 504) return `${answered}: the agent is down, or it cannot reach it; ${PASS_THROUGH}`;
  return `${answered}; ${PASS_THROUGH}`;
}

/**
 * Whether the cause says that a load balancer, an ingress or another server has accepted the connection without passing
 * it on to the agent.
 */
export function isOfOtherServer(cause: string): boolean {
  return cause === CAUSES.closed || cause === CAUSES.proxyProtocol || cause.endsWith(PASS_THROUGH);
}
