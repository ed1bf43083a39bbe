import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { createServer as createHttp2Server, createSecureServer, type ServerHttp2Stream } from 'node:http2';
import { createServer as createTcpServer, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import { type handleUnaryCall, Server, ServerCredentials, type ServiceDefinition, status } from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import protobuf from 'protobufjs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { probeService } from '../../../src/checks/probes/service/probe.ts';
import { freeze } from '../../helpers/general/fake-time.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { makeCa, makeNodeCertificate } from '../../helpers/platform/certificates.ts';

const READY = { status: 'READY', message: '' };
const NOT_GRPC = { status: 'UNREACHABLE', message: expect.stringContaining('no gRPC response') };
const PROTO = `syntax = "proto3"; package grpc.health.v1;
  message Request { string service = 1; }
  message Response { enum Status { UNKNOWN = 0; SERVING = 1; NOT_SERVING = 2; } Status status = 1; }
  service Health { rpc Check(Request) returns (Response); }`;
const STATUSES: Readonly<Record<string, string>> = { '': 'SERVING', 'api.Dex': 'NOT_SERVING', starting: 'UNKNOWN' };

const ignore = (): void => undefined;
const certificate = async () => makeNodeCertificate('acme', 'shop', await makeCa());

const check: handleUnaryCall<{ service?: string }, object> = ({ request: { service = '' } }, respond) =>
  service in STATUSES
    ? respond(null, { status: STATUSES[service] })
    : respond({ code: status.NOT_FOUND, details: 'secret' });

/** A server of grpc-js, with none of Muster's code. Returns its address. */
async function grpcServer(methods = {}, credentials = ServerCredentials.createInsecure()): Promise<string> {
  const server = new Server();
  server.addService(
    fromJSON(protobuf.parse(PROTO).root.toJSON())['grpc.health.v1.Health'] as ServiceDefinition,
    methods,
  );
  onTestFinished(() => server.forceShutdown());
  return `127.0.0.1:${await promisify(server.bindAsync.bind(server))('127.0.0.1:0', credentials)}`;
}

/** A server that says nothing. `closed` resolves when its first client has gone. */
async function silentServer(scheme: string) {
  const server = createTcpServer((socket) => socket.on('error', ignore).resume());
  const closed = once(server, 'connection').then(
    async ([socket]) => new Promise((resolve) => void (socket as Socket).on('close', resolve)),
  );
  return { ...(await listen(server, scheme)), closed };
}

test('a tcp:// check passes while the port is open, and closes its connection', async () => {
  const { url, stop, closed } = await silentServer('tcp');
  expect(await probeService(url, HANG_MS)).toEqual(READY);
  await closed;
  stop();
  expect(await probeService(url, HANG_MS)).toEqual({ status: 'UNREACHABLE', message: 'connection refused' });
});

describe('a grpc:// check', () => {
  test.each([
    ['', 'READY', /^$/],
    ['/', 'READY', /^$/],
    ['/api.Dex', 'NOT_READY', /^the health check returned NOT_SERVING$/],
    ['/starting', 'NOT_READY', /^the health check returned UNKNOWN$/],
    ['/secret', 'NOT_READY', /^(?!.*secret).*NOT_FOUND/],
  ])('of the service "%s" is %s', async (path, found, message) => {
    const url = `grpc://${await grpcServer({ check })}${path}`;
    expect(await probeService(url, HANG_MS)).toEqual({ status: found, message: expect.stringMatching(message) });
  });

  test('names the remedy for a server without the health service', async () => {
    expect((await probeService(`grpc://${await grpcServer()}`, HANG_MS)).message).toMatch(/UNIMPLEMENTED.*tcp:/);
  });

  test('needs grpcs:// for TLS', async () => {
    const { cert, key } = await certificate();
    const pair = { cert_chain: Buffer.from(cert), private_key: Buffer.from(key) };
    const address = await grpcServer({ check }, ServerCredentials.createSsl(null, [pair]));
    expect(await probeService(`grpcs://${address}`, HANG_MS)).toEqual(READY);
    expect(await probeService(`grpc://${address}`, HANG_MS)).toEqual(NOT_GRPC);
  });

  test('fails at a server of HTTP/1', async () => {
    const { url } = await listen(createServer(), 'grpc');
    expect(await probeService(url, HANG_MS)).toEqual(NOT_GRPC);
  });

  test('ends in time at a silent server, and closes its connection', async () => {
    const { url, closed } = await silentServer('grpc');
    expect((await probeService(url, 200)).message).toMatch(/^[\w ,]*timed out(?: \(|$)/);
    await closed;
  });

  test.each([
    ['no message', ''],
    ['two messages', '00000000020801'.repeat(2)],
    ['a damaged message', '00000000020aff'],
    ['a message of 4 GiB', '00ffffffff'],
  ])('fails with %s', async (_, hex) => {
    const server = createHttp2Server().on('stream', (stream: ServerHttp2Stream) => {
      stream.on('error', ignore).respond({ 'grpc-status': '0' });
      stream.end(Buffer.from(hex, 'hex'));
    });
    expect(await probeService((await listen(server, 'grpc')).url, HANG_MS)).toEqual(NOT_GRPC);
  });
});

test.each([
  ['https', 'login.invalid:8443', 'login.invalid'],
  ['grpcs', 'login.invalid', 'login.invalid'],
  ['https', '[::1]', false],
])('a check over %s sends the Host %s, and the server name %s', async (scheme, host, name) => {
  const seen: unknown[] = [];
  const server = createSecureServer({ ...(await certificate()), allowHTTP1: true }, ({ headers, socket }, response) => {
    seen.push(headers[':authority'] ?? headers.host, (socket as TLSSocket).servername);
    response.end();
  });
  await probeService((await listen(server, scheme)).url, HANG_MS, { host });
  expect(seen).toEqual([host, name]);
});

test.each(['https', 'grpcs'])('a %s:// check that verifies refuses an unknown authority', async (scheme) => {
  const { url } = await listen(createSecureServer({ ...(await certificate()), allowHTTP1: true }), scheme);
  expect(await probeService(url, HANG_MS, { verifies: true })).toEqual({
    status: 'UNREACHABLE',
    message: expect.stringMatching(/unknown authority: see NODE_EXTRA_CA_CERTS$/),
  });
});

test.each(['http', 'https', 'grpc'])('a %s:// check on loopback that times out blames the server', async (scheme) => {
  expect(await probeService((await silentServer(scheme)).url, 50)).toMatchObject({
    isTimeout: true,
    message: expect.stringMatching(/timed out \(the server is stuck, or slower than the check allows\)$/),
  });
});

const answering = async (answer: (socket: Socket) => void) =>
  (await listen(createTcpServer((socket) => socket.on('error', ignore).once('data', () => answer(socket))))).url;

describe('an http:// check', () => {
  test('hints at https:// if a port with TLS hangs up, sends an alert or responds with 400', async () => {
    const urls = [
      (await listen(createSecureServer(await certificate()))).url,
      await answering((socket) => socket.end(Buffer.from('15030300020250', 'hex'))),
      await answering((socket) => socket.end('HTTP/1.0 400 Bad Request\r\n\r\n')),
    ];
    const findings = await Promise.all(urls.map(async (url) => probeService(url, HANG_MS)));
    for (const { message } of findings) expect(message).toMatch(/use https:\/\/$/);
  });

  test('accepts any type, and hangs up only after a late body or its own time limit', async () => {
    freeze('setTimeout', 'clearTimeout');
    const responses: ServerResponse[] = [];
    const { url } = await listen(
      createServer((_request, response) => {
        responses.push(response);
        response.flushHeaders();
      }),
    );
    // By the end of the later checks, the server would have noticed that the first one has hung up.
    const ask = async () => probeService(url, HANG_MS);
    expect([await ask(), await ask(), await ask()]).toEqual([READY, READY, READY]);
    expect(responses.map(({ req, destroyed }) => `${req.headers.accept} ${destroyed}`)).toEqual(
      Array(3).fill('*/* false'),
    );
    const closed = responses.map(async (response) => once(response, 'close'));
    responses[0]?.end('ok');
    responses[1]?.write(Buffer.alloc(1 << 20));
    await Promise.all(closed.slice(0, 2));
    vi.advanceTimersByTime(1_000);
    await closed[2];
  });

  test.each(['content-length: 9', 'transfer-encoding: chunked', 'content-encoding: gzip'])(
    'passes with a body that breaks "%s"',
    async (header) => {
      const url = await answering((socket) => socket.end(`HTTP/1.1 200 OK\r\n${header}\r\n\r\nxx`));
      expect(await probeService(url, HANG_MS)).toEqual(READY);
    },
  );
});
