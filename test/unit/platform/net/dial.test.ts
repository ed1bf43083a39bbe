import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer as createHttpServer, type IncomingMessage } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect, createServer, isIP, type LookupFunction, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createServer as createTlsServer } from 'node:tls';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { HostPort } from '../../../../src/platform/net/address.ts';
import { addressOf, dial, Overdue } from '../../../../src/platform/net/dial.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';
import { closedAddress } from '../../../helpers/general/ports.ts';
import { type Issued, selfSigned } from '../../../helpers/platform/certificates.ts';
import { listen } from '../../../helpers/sign-in/auth-servers.ts';

const ESTABLISHED = 'HTTP/1.1 200 OK\r\n\r\n';
const toLoopback: LookupFunction = (_name, _options, found) => found(null, [{ address: '127.0.0.1', family: 4 }]);

let issued: Issued;

beforeAll(async () => {
  issued = await selfSigned('localhost');
});

async function start(server: Server): Promise<HostPort> {
  server.on('connection', (socket) => socket.on('error', () => undefined));
  return addressOf(new URL(`http://${await listen(server)}`));
}

/** Sends the name that the client has asked for. */
function tlsServer(): Server {
  return createTlsServer(issued, (socket) => socket.end(`for ${socket.servername}`));
}

describe('dial', () => {
  it('connects to a Unix socket in place of the address', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'muster-dial-'));
    const socketPath = join(folder, 'socket');
    const server = createServer((socket) => socket.end('hello')).listen(socketPath);
    onTestFinished(async () => {
      server.close();
      await rm(folder, { recursive: true });
    });
    await once(server, 'listening');
    const closed = addressOf(new URL(`http://${await closedAddress()}`));
    expect(await text(await dial(closed, { socketPath }))).toBe('hello');
  });

  it('names the host to a TLS server, unless it is an IP address', async () => {
    const address = await start(tlsServer());
    const tls = { ca: issued.cert };
    expect(await text(await dial({ ...address, host: 'localhost' }, { tls, lookup: toLoopback }))).toBe(
      'for localhost',
    );
    expect(await text(await dial(address, { tls }))).toBe('for false');
  });

  it('checks the authority and the name in a certificate', async () => {
    const address = await start(tlsServer());
    await expect(dial(address, { tls: {} })).rejects.toMatchObject({ code: 'DEPTH_ZERO_SELF_SIGNED_CERT' });
    const other = dial({ ...address, host: 'other.localhost' }, { tls: { ca: issued.cert }, lookup: toLoopback });
    await expect(other).rejects.toMatchObject({ code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
  });

  it.each(['http', 'https'])(
    'speaks TLS through an %s proxy, which gets the credentials and resolves the name',
    async (scheme) => {
      const server = await start(tlsServer());
      const asked: unknown[] = [];
      const proxy = scheme === 'http' ? createHttpServer() : createHttpsServer(issued);
      proxy.on('connect', ({ url, headers }: IncomingMessage, client: Socket) => {
        asked.push(url, headers['proxy-authorization']);
        client.on('error', () => undefined).write(ESTABLISHED);
        client.pipe(connect(server).on('error', () => undefined)).pipe(client);
      });
      const tls = { ca: issued.cert };
      const by = { address: await start(proxy), tls: scheme === 'http' ? undefined : tls, authorization: 'Basic YTpi' };
      expect(await text(await dial({ ...server, host: 'localhost' }, { tls, proxy: by }))).toBe('for localhost');
      expect(asked).toEqual([`localhost:${server.port}`, 'Basic YTpi']);
    },
  );

  it('sends nothing to a proxy whose certificate is not trusted', async () => {
    const asked: unknown[] = [];
    const address = await start(createHttpsServer(issued).on('connect', ({ headers }) => asked.push(headers)));
    const dialed = dial(address, { proxy: { address, tls: {}, authorization: 'Basic YTpi' } });
    await expect(dialed).rejects.toThrow(/^the proxy https:.* its certificate is self-signed/);
    expect(asked).toEqual([]);
  });

  it.each([undefined, {}])('names a proxy that does not listen, with TLS %j', async (tls) => {
    const address = addressOf(new URL(`http://${await closedAddress()}`));
    await expect(dial(address, { proxy: { address, tls } })).rejects.toThrow(
      /^the proxy https?:.* connection refused; /,
    );
  });

  it('keeps the bytes that arrive together with the response of a proxy', async () => {
    const address = await start(createServer((socket) => socket.resume().end(`${ESTABLISHED}early`)));
    expect(await text(await dial(address, { proxy: { address } }))).toBe('early');
  });

  it('reports the status with which a proxy refuses, and closes the connection', async () => {
    const proxy = createServer((socket) => socket.resume().write('HTTP/1.1 407 Sign in first\r\n\r\n'));
    const closed = once(proxy, 'connection').then(async ([socket]) => once(socket, 'close'));
    const address = await start(proxy);
    await expect(dial(address, { proxy: { address } })).rejects.toMatchObject({
      status: 407,
      message: expect.stringContaining('returned 407 Sign in first'),
    });
    await closed;
  });

  it.each(['TLS server', 'proxy'])('closes the connection to a silent %s when it is aborted', async (what) => {
    const silent = createServer();
    const address = await start(silent);
    const ended = new AbortController();
    const dialed = dial(address, {
      ...(what === 'proxy' ? { proxy: { address } } : { tls: {} }),
      signal: ended.signal,
    });
    const [socket] = (await once(silent, 'connection')) as [Socket];
    await once(socket, 'data');
    ended.abort(new Error('stopped'));
    await expect(dialed).rejects.toThrow('stopped');
    await once(socket, 'close');
  });

  it.each([
    ['127.0.0.1', '::1'],
    ['::1', '127.0.0.1'],
  ])('keeps trying %s when the attempt at %s begins, and takes the one that connects', async (...addresses) => {
    const { port } = await start(createServer((socket) => socket.end('hello')));
    freeze('setTimeout', 'clearTimeout');
    const socket = await dial(
      { host: 'localhost', port },
      {
        lookup: (_name, _options, found) =>
          found(
            null,
            addresses.map((address) => ({ address, family: isIP(address) })),
          ),
        onStep: ({ kind }) => kind === 'connecting' && queueMicrotask(() => vi.advanceTimersByTime(10_000)),
      },
    );
    expect(await text(socket)).toBe('hello');
  });

  it('gives up on a silent resolver at the time limit', async () => {
    const address = { ...(await start(createServer())), host: 'localhost' };
    await expect(dial(address, { lookup: () => undefined, timeoutMs: 10 })).rejects.toThrow(Overdue);
  });

  it('leaves an open connection alone when the signal aborts', async () => {
    const ended = new AbortController();
    const socket = await dial(await start(createServer((peer) => peer.pipe(peer))), { signal: ended.signal });
    ended.abort();
    expect(await text(socket.end('echo'))).toBe('echo');
  });
});

it.each([
  ['http://a.example', 'a.example', 80],
  ['https://a.example/path', 'a.example', 443],
  ['https://[::1]:6443', '::1', 6443],
])('addressOf: %s', (url, host, port) => {
  expect(addressOf(new URL(url))).toEqual({ host, port });
});
