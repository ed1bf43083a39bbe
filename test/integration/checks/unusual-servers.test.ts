// Go's HTTP client, which the kubelet uses, gets a 200 from each server that must pass here.
import { createSecureServer } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import { createServer as createTcpServer, type Server } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { describe, expect, test } from 'vitest';
import { probeService } from '../../../src/checks/probes/service/probe.ts';
import { sendRequest } from '../../../src/platform/net/http-client.ts';
import { requestPublicUrl } from '../../../src/platform/net/public-url.ts';
import { probeUrl } from '../../../src/platform/net/url-probe.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { makeCa, makeNodeCertificate } from '../../helpers/platform/certificates.ts';
import { useProxyVariables } from '../../helpers/platform/proxy-variables.ts';

const certificate = async () => makeNodeCertificate('acme', 'shop', await makeCa());

/** A server that responds to the first bytes of each connection with these. */
const sending = (response: string | Buffer): Server =>
  createTcpServer((socket) => socket.on('error', () => undefined).once('data', () => socket.end(response)));

async function messageOf(server: Server, scheme: string): Promise<string> {
  return (await probeService((await listen(server, scheme)).url, HANG_MS)).message;
}

describe.each([
  ['bare line feeds', 'HTTP/1.1 STATUS\nA: b\n\n'],
  ['a header of two lines', 'HTTP/1.1 STATUS\r\nA: b\n  c\r\n\r\n'],
  ['a space in the name of a header', 'HTTP/1.1 STATUS\r\nA b : c\r\n\r\n'],
  ['a repeated length', 'HTTP/1.1 STATUS\r\nContent-Length: 0\r\nContent-Length: 0\r\n\r\n'],
  ['a length and chunks', 'HTTP/1.1 STATUS\r\nContent-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n'],
  ['a large header', `HTTP/1.1 STATUS\r\nA: ${'b'.repeat(100_000)}\r\n\r\n`],
  ['two spaces before the status', 'HTTP/1.1  STATUS\r\n\r\n'],
  ['early hints and bare line feeds', 'HTTP/1.1 103 Early Hints\nLink: </a>\n\nHTTP/1.1 STATUS\n\n'],
])('a response with %s', (_name, response) => {
  test.each([
    ['200 OK', 'READY', 'passed', 'response'],
    ['503 Down', 'NOT_READY', 'failed', 'gatewayError'],
  ])('has its status %s in the check, in the public check and for readers', async (line, status, verdict, outcome) => {
    const { url } = await listen(sending(response.replace('STATUS', line)));
    expect(await probeService(url, HANG_MS)).toMatchObject({ status });
    expect(await requestPublicUrl(new URL(url))).toMatchObject({ verdict });
    expect(await probeUrl(url, '127.0.0.1:7946')).toMatchObject({ outcome });
  });
});

test('the public check is as lenient through a proxy', async () => {
  useProxyVariables({ HTTP_PROXY: (await listen(sending('HTTP/1.1 200 OK\nA: b\n\n'))).url });
  expect(await requestPublicUrl(new URL('http://shop.invalid/'))).toMatchObject({ verdict: 'passed' });
});

test('other requests refuse a malformed response', async () => {
  const { url } = await listen(sending('HTTP/1.1 200 OK\nA: b\n\n'));
  await expect(sendRequest(new URL(url), { maxBytes: 0, timeoutMs: HANG_MS })).rejects.toThrow('Parse Error');
});

describe('a check that fails names the cause:', () => {
  test.each([
    ['a response that breaks off', 'HTTP/1.1 200 OK\r\n', /^the connection was reset$/],
    ['a status line after another greeting', 'SSH-2.0\r\n\r\nHTTP/1.1 200 OK\r\n\r\n', /not valid HTTP/],
    ['a status of four digits', 'HTTP/1.1 2000 OK\r\n\r\n', /not valid HTTP/],
  ])('%s', async (_name, response, message) => {
    expect(await messageOf(sending(response), 'http')).toMatch(message);
  });

  // To a client without the right name, nginx with ssl_reject_handshake sends 112, and servers in Go may send 80.
  test.each([
    [112, /^the TLS handshake failed: unrecognized name; .*set serviceCheckHost$/],
    [80, /^the TLS handshake failed: internal error; if .*set serviceCheckHost$/],
    [70, /^the TLS handshake failed: protocol version$/],
    [40, /^the TLS handshake failed: handshake failure$/],
  ])('the TLS alert %i', async (alert, message) => {
    expect(await messageOf(sending(Buffer.from([21, 3, 3, 0, 2, 2, alert])), 'https')).toMatch(message);
  });

  test('a server that accepts only HTTP/2, unlike one that forbids the path', async () => {
    const credentials = await certificate();
    const binary = createTlsServer({ ...credentials, ALPNProtocols: ['h2'] }, (socket) =>
      socket.on('error', () => undefined).end(Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0])),
    );
    for (const server of [createSecureServer(credentials), binary])
      expect(await messageOf(server, 'https')).toMatch(/^it does not accept HTTP\/1\.1.*tcp:/);
    const forbidding = createHttpsServer(credentials, (_request, response) => response.writeHead(403).end());
    expect(await messageOf(forbidding, 'https')).toBe('the health check returned 403');
  });
});
