/**
 * These tests need a kernel that frees the port of a connection at once when it is reset, and the address 127.0.0.2.
 */
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from 'node:net';
import { connect } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { ESTABLISHED, splice } from '../../../src/sign-in/gateway/forwarding.ts';
import { GossipServer } from '../../../src/transport/grpc/gossip-server.ts';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { selfSigned } from '../../helpers/platform/certificates.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';
import { setUpSecured } from '../../unit/http/secured.ts';

it('a client is served from the port of a tunnel that it has reset, and whose other side has not ended yet', async () => {
  const api = createServer({ allowHalfOpen: true }, (socket) => socket.on('error', () => undefined).resume());
  const { port: apiPort } = new URL(`https://${await listen(api)}`);
  const { app } = setUpSecured({ certificate: await selfSigned('unit') });
  const tunnels: Socket[] = [];
  app.server.on('connect', (_request, client: Socket) => {
    tunnels.push(client.on('error', () => undefined));
    client.write(ESTABLISHED);
    splice(client, connectTcp(Number(apiPort), '127.0.0.1'));
  });
  await app.listen({ host: '127.0.0.1', port: 0 });
  const { port } = app.server.address() as AddressInfo;
  const [localPort = 0] = await reservePorts(1);
  const openTunnel = async () => {
    const raw = connectTcp({ host: '127.0.0.1', port, localPort });
    const socket = connect({ socket: raw, rejectUnauthorized: false }).on('error', () => undefined);
    socket.write('CONNECT api:6443 HTTP/1.1\r\nHost: api:6443\r\n\r\n');
    expect(String(await once(socket, 'data'))).toBe(ESTABLISHED);
    return { raw, socket };
  };
  onTestFinished(async () => {
    for (const tunnel of tunnels) tunnel.destroy();
    await app.close();
  });

  const { raw, socket } = await openTunnel();
  // After the end of its input the server reads no more, so it misses the reset.
  await Promise.all([once(socket.end(), 'finish'), ...tunnels.map(async (tunnel) => once(tunnel, 'end'))]);
  await once(raw.resetAndDestroy(), 'close');
  await openTunnel();
  expect(tunnels.map(({ destroyed }) => destroyed)).toEqual([true, false]);
});

it('the gossip port goes on checking the calls of a connection after it has refused another from the same port', async () => {
  const traffic = { bytes: () => undefined, delta: () => undefined };
  const refused: string[] = [];
  const server = new GossipServer({
    traffic,
    refusedMessage: (reason) => refused.push(reason),
    droppedRecords: () => undefined,
    input: () => undefined,
  });
  const port = await server.listen({ host: '0.0.0.0', port: 0 });
  const [localPort = 0] = await reservePorts(1);
  const dial = (host: string): Socket => connectTcp({ host, port, localAddress: '127.0.0.1', localPort });
  const session = connectHttp2(`http://127.0.0.1:${port}`, { createConnection: () => dial('127.0.0.1') });
  onTestFinished(async () => {
    session.destroy();
    await server.stop();
  });
  await once(session, 'remoteSettings');
  await once(dial('127.0.0.2').resume(), 'close');

  const headers = { ':method': 'POST', ':path': gossipService(traffic).probe.path, 'content-type': 'application/grpc' };
  session.request(headers).resume().end();
  await eventually({ what: 'the empty call is reported', read: () => refused, until: ({ length }) => length > 0 });
  expect(refused).toEqual(['unread']);
});
