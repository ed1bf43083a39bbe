import type { Socket } from 'node:net';
import { HttpError } from '../../http/middleware/errors.ts';
import { KEEP_ALIVE_MS } from '../../net/keep-alive.ts';
import { connectByDialBack, type PathOptions } from '../dial-back/paths.ts';
import { LINGER_MS } from '../forwarding.ts';
import { isOnOneMachine, verifiedMembers } from './members.ts';
import { dialAuthServer, refuseRevoked } from './remote.ts';

/**
 * Opens a TLS connection to the auth server of another cluster: at the address in its record or, if it is outbound, by dial-back.
 *
 * @throws {HttpError} NO_SUCH_MEMBER, CLUSTER_DEAD, CLUSTER_UNREACHABLE or CLUSTER_TIMEOUT
 */
export async function connectToCluster(id: string, options: PathOptions): Promise<Socket> {
  const { config, fetchMemberlist } = options;
  const { nodeId: own } = config;
  refuseRevoked(id, config);
  const members = await verifiedMembers(fetchMemberlist, [id, own]);
  const [member, self] = [id, own].map((wanted) => members.find((each) => each.id === wanted));
  if (member === undefined) throw new HttpError('NO_SUCH_MEMBER', `${own} knows no cluster ${id}`);
  if (member.peerState === 'DEAD') {
    const fate = member.left === true ? 'has stopped' : 'is dead';
    const reason = member.orphaned === true ? `the relays of ${id} are down` : `the cluster ${id} ${fate}`;
    throw new HttpError('CLUSTER_DEAD', reason);
  }
  const ownRelays = self?.state.relays ?? [];
  if (ownRelays.length > 0) members.push(...(await verifiedMembers(fetchMemberlist, ownRelays)));
  const origin = { config, allowsLocal: isOnOneMachine(own, members) };
  return member.outbound === true ? connectByDialBack(member, origin, options) : dialAuthServer(member, origin);
}

export const ESTABLISHED = 'HTTP/1.1 200 Connection established\r\n\r\n';

/** Accepts a `CONNECT`, and waits until the response is written: TLS must not begin on a socket with a write in progress. */
export async function establish(client: Socket): Promise<void> {
  await new Promise<unknown>((written) => client.write(ESTABLISHED, written));
}

/** Passes bytes on in both directions, no faster than they are read. After one side has ended, the other one can finish. */
export function splice(client: Socket, upstream: Socket): void {
  for (const [from, to] of [
    [client, upstream],
    [upstream, client],
  ] as const) {
    from.allowHalfOpen = true;
    from.setKeepAlive(true, KEEP_ALIVE_MS).setNoDelay().pipe(to);
    from.once('end', () => to.setTimeout(LINGER_MS, () => client.destroy()));
  }
  upstream.on('error', (error) => client.destroy(error));
  // A dial-back is a connection of the HTTP server, whose limits may close it.
  upstream.once('close', () => upstream.readableEnded || client.destroy());
  client.once('close', () => upstream.destroy());
  if (client.destroyed || upstream.destroyed) for (const socket of [client, upstream]) socket.destroy();
}
