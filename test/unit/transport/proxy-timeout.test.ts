import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { millis } from '../../../src/base/brands.ts';
import { GrpcConnection } from '../../../src/transport/grpc/connection.ts';
import { freeze } from '../../helpers/general/fake-time.ts';

const expire = (): unknown => vi.advanceTimersByTime(20);

test.for([
  ['https://', {}, /does not speak TLS; most proxies need http:\/\//],
  ['http://', undefined, /the proxy is down, or cannot reach this address\)$/],
] as const)('gossip names the likely causes if an %s proxy does not answer', async ([, tls, wanted]) => {
  // So does a plain HTTP proxy that waits for the end of a request line in a TLS handshake.
  const silent = createServer((socket) => socket.on('error', () => undefined).once('data', expire)).listen(
    0,
    '127.0.0.1',
  );
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const address = { host: '127.0.0.1', port: (silent.address() as AddressInfo).port };
  freeze('setTimeout', 'clearTimeout', 'performance');
  const connection = new GrpcConnection(address, { connectTimeout: millis(20), proxy: { address, tls } });
  const reply = await connection.ask('/any', Buffer.alloc(0), millis(5_000));
  expect(reply).toMatchObject({ ok: false, detail: expect.stringMatching(wanted) });
});
