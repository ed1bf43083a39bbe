/**
 * The requests that auth servers send to a relay. A request is a `CONNECT` with a statement that the client signs with
 * its mesh certificate, and that is bound to the TLS connection. This authenticates both ends like mutual TLS. Mutual
 * TLS itself is not possible, because browsers use the same port and must not be asked for a certificate.
 *
 * The statement travels as `Proxy-Authorization: Muster STATEMENT`, and its binding to the connection prevents replay.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import * as z from 'zod';
import { type NodeId, unixMillis } from '../../../base/brands.ts';
import { invariant } from '../../../base/invariant.ts';
import { bearerToken } from '../../../http/middleware/access.ts';
import type { Certificate } from '../../../http/middleware/certificate.ts';
import { HttpError } from '../../../http/middleware/errors.ts';
import { failureReason } from '../../../platform/net/failure-reason.ts';
import { namingStalls } from '../../../platform/net/limits.ts';
import { connectHandshake, ProxyRefusal } from '../../../platform/net/proxy-handshake.ts';
import { statementKind } from '../../../platform/security/statement.ts';
import type { Member } from '../tunnel/members.ts';
import { authoritiesOf, dialAuthServer, type Origin, type OwnCluster } from '../tunnel/remote.ts';

const RELAY = { host: 'relay.muster.internal', port: 443 };
/** The target of a `CONNECT` that is addressed to a relay. The name is only a marker, and is never looked up in DNS. */
export const RELAY_TARGET = `${RELAY.host}:${RELAY.port}`;
const SCHEME = 'Muster';

/** A random id that a process sends with all its links and dial-backs. */
const PROCESS = z.string().max(64);

const REPLICA = z.object({
  process: PROCESS,
  /** How long the process has run. Unlike a start time, a duration does not depend on synchronised clocks. */
  uptimeMs: z.number().nonnegative(),
  /** Whether replicas run side by side for good, and not only during a rolling update. */
  isLasting: z.boolean(),
});

/** Describes an auth server that is one of several replicas, so that other processes with its id may have links too. */
export type LinkingReplica = z.infer<typeof REPLICA>;

const REQUEST = z.discriminatedUnion('kind', [
  /** The connection becomes the control link of the client. */
  z.object({ kind: z.literal('link'), process: PROCESS, replica: REPLICA.optional() }),
  /** The connection is the dial-back that the relay has asked the client for. */
  z.object({ kind: z.literal('dial-back'), process: PROCESS, token: z.string() }),
  /** The client asks the relay to connect it to an outbound member. */
  z.object({ kind: z.literal('path'), member: z.string() }),
]);

export type RelayRequest = z.infer<typeof REQUEST>;

const STATEMENT = statementKind(
  'muster-relay-v1',
  z.object({ request: REQUEST, binding: z.string(), until: z.number() }),
);

/**
 * Returns the channel binding of a TLS connection (RFC 9266): a value that its two ends share, and that no other
 * connection has.
 */
function bindingOf(socket: Socket): string {
  invariant(socket instanceof TLSSocket, 'sign-in servers of a mesh use TLS');
  return socket.exportKeyingMaterial(32, 'EXPORTER-Channel-Binding', Buffer.of()).toString('base64url');
}

/**
 * Signs a request to a relay, and returns the value of `Proxy-Authorization`. The signature is valid only on this
 * connection, so it needs no expiry and no synchronised clocks.
 */
export function signRelayRequest(request: RelayRequest, socket: Socket, certificate: Certificate): string {
  const statement = { request, binding: bindingOf(socket), until: Number.MAX_SAFE_INTEGER };
  return `${SCHEME} ${STATEMENT.sign(statement, certificate)}`;
}

/** A relay has refused a request. The message is its reason. */
export class RelayRefusal extends HttpError {
  /** The HTTP status of the relay's response. */
  readonly status: number;

  constructor({ status, message }: ProxyRefusal) {
    super(status === 504 ? 'CLUSTER_TIMEOUT' : 'CLUSTER_UNREACHABLE', message);
    this.status = status;
  }
}

/**
 * Connects to a relay, and returns the connection when the relay has accepted the request.
 *
 * @throws {HttpError} CLUSTER_UNREACHABLE or CLUSTER_TIMEOUT, with a message that names the relay
 */
export async function askRelay(
  relay: Member,
  request: RelayRequest,
  origin: Origin & { readonly certificate: Certificate; readonly signal: AbortSignal },
): Promise<Socket> {
  const socket = await dialAuthServer(relay, origin);
  try {
    const authorization = signRelayRequest(request, socket, origin.certificate);
    const ask = async () =>
      connectHandshake(socket, { address: RELAY, target: RELAY_TARGET, authorization }, RELAY, origin.signal);
    await namingStalls(origin.signal, () => ({ kind: 'response' }), ask);
    return socket;
  } catch (error) {
    socket.destroy();
    if (error instanceof ProxyRefusal) throw new RelayRefusal(error);
    throw new HttpError('CLUSTER_UNREACHABLE', `${relay.id} has not answered: ${failureReason(error, '', true)}`);
  }
}

/**
 * Verifies a request, and returns it with the cluster whose auth server has sent it. The connection closes when that
 * cluster is revoked.
 *
 * @throws {HttpError} FORBIDDEN
 */
export async function readRelayRequest(
  { headers, socket }: IncomingMessage,
  config: OwnCluster,
): Promise<RelayRequest & { readonly client: NodeId }> {
  const binding = bindingOf(socket);
  const rules = { ca: await authoritiesOf(config), mesh: config.mesh, at: unixMillis(Date.now()) };
  const read = await STATEMENT.read(bearerToken(headers['proxy-authorization'] ?? '', SCHEME) ?? '', rules);
  if (!read.ok || read.value.binding !== binding) {
    throw new HttpError('FORBIDDEN', `${config.nodeId} relays only for a valid auth certificate of its mesh`);
  }
  const { request, issuer, validity } = read.value;
  const refusal = config.revoked?.refusal('relay_request', issuer, validity);
  if (refusal !== undefined) throw new HttpError('FORBIDDEN', `${config.nodeId} does not relay, because ${refusal}`);
  config.revoked?.follow(socket, issuer, validity);
  return { ...request, client: issuer };
}
