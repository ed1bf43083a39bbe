/** HTTP/2 lets a client send its calls without waiting for the server's settings (RFC 9113, section 3.4). */
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { Duplex, getDefaultHighWaterMark, PassThrough, setDefaultHighWaterMark } from 'node:stream';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import { GOSSIP_SERVICE } from '../../../src/transport/grpc/contract.ts';
import { framed } from '../../../src/transport/grpc/frames.ts';
import { encodeHeartbeatRequest } from '../../../src/wire/encode.ts';
import { heartbeatOf, meshCa, startMember, startRelay, until } from '../../helpers/transport/link-ends.ts';
import { certificateOf } from '../../helpers/transport/linked-nodes.ts';

/** A protobuf field of 100 bytes with the number 1000, which a decoder skips. */
const UNKNOWN_FIELD = Buffer.concat([Buffer.from([0xc2, 0x3e, 97]), Buffer.alloc(97, 'x')]);

beforeEach(() => {
  // As on a fast machine, the node passes all bytes that have arrived to TLS in one turn.
  const usage = vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 });
  // The default buffer of a socket is too large for one call to fill it.
  const previous = getDefaultHighWaterMark(false);
  setDefaultHighWaterMark(false, 16_384);
  return () => {
    usage.mockRestore();
    setDefaultHighWaterMark(false, previous);
  };
});

/** Lets the client of Node.js write a whole call before it has a socket. The outcome is a gRPC status or an error. */
async function prepareCall(source: string, bytes: number) {
  const [sent, received] = [new PassThrough({ highWaterMark: 2 * bytes }), new PassThrough()];
  const session = connectHttp2('http://localhost', {
    createConnection: () =>
      // @ts-expect-error -- @types/node lacks this documented form
      Duplex.from({ writable: sent, readable: received }),
  });
  onTestFinished(() => session.destroy());
  const path = `/${GOSSIP_SERVICE}/SendHeartbeat`;
  const call = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
  const outcome = new Promise((resolve) => {
    session.on('error', resolve);
    call
      .on('error', resolve)
      .on('close', resolve)
      .on('trailers', (trailers) => resolve(trailers['grpc-status']));
  });
  call
    .resume()
    .end(framed(Buffer.concat([encodeHeartbeatRequest(heartbeatOf(source)), Buffer.alloc(bytes, UNKNOWN_FIELD)])));
  await until(() => expect(sent.readableLength).toBeGreaterThan(bytes));
  const sendOver = (socket: TLSSocket): void => {
    socket
      .on('error', () => undefined)
      .setNoDelay(true)
      .write(sent.read(sent.readableLength) as Buffer);
    sent.pipe(socket).pipe(received);
  };
  return { outcome, sendOver };
}

describe.for([1_000, 20_000, 40_000, 60_000])('a call of %i bytes right after the TLS handshake', (bytes) => {
  test('is served at the gossip port', async () => {
    const node = await startRelay();
    const { outcome, sendOver } = await prepareCall('peer', bytes);
    const socket = connect({
      ...(await certificateOf('peer', await meshCa())),
      host: '127.0.0.1',
      port: Number(node.address.split(':')[1]),
      ALPNProtocols: ['h2'],
      rejectUnauthorized: false,
    });
    onTestFinished(() => void socket.destroy());
    socket.once('secureConnect', () => sendOver(socket));
    expect(await outcome).toBe('0');
    expect(node.behaviour.calls).toBe(1);
  });

  test('is served over the link of an outbound member', async () => {
    const member = await startMember();
    const { outcome, sendOver } = await prepareCall('hub', bytes);
    const credentials = await certificateOf('hub', await meshCa());
    const relay = createServer({ ...credentials, ALPNProtocols: ['muster-link/2'] }, sendOver);
    onTestFinished(() => void relay.close());
    await once(relay.listen(0, '127.0.0.1'), 'listening');
    member.links.open(nodeId('hub'), `127.0.0.1:${(relay.address() as AddressInfo).port}`);
    expect(await outcome).toBe('0');
    expect(member.behaviour.calls).toBe(1);
  });
});
