import dns from 'node:dns';
import { createServer, type ServerOptions } from 'node:https';
import { createServer as createTcpServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findingOf, type Usual } from '../../../src/memberlist/services/urls/findings.ts';
import { probeUrl } from '../../../src/platform/net/url-probe.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { makeCertificate } from '../../helpers/platform/certificates.ts';
import { useProxyVariables } from '../../helpers/platform/proxy-variables.ts';

const HAS_WORKED: Usual = { outcome: 'response', hasGoodCertificate: true, refuses: false };
/** A TLS record with the fatal alert `handshake_failure`. */
const HANDSHAKE_FAILURE = Buffer.from([21, 3, 3, 0, 2, 2, 40]);

const probe = async (url: string) => probeUrl(url, '127.0.0.1:7946', HANG_MS);
const certificate = async () => makeCertificate({ names: [{ type: 7, ip: '127.0.0.1' }] });

/** Starts a server that returns the status in the path, and counts its connections. */
async function serve(options: ServerOptions) {
  const seen = { connections: 0 };
  const server = createServer(options, ({ url = '' }, response) => response.writeHead(Number(url.slice(1))).end());
  server.on('connection', () => (seen.connections += 1));
  return { ...(await listen(server, 'https')), seen };
}

test.each(['TLSv1.2', 'TLSv1.3'] as const)(
  'URL check: a %s server without a certificate has a fault, but only if it has worked',
  async (maxVersion) => {
    const { url, seen } = await serve({ maxVersion });
    const reply = await probe(`${url}/200`);
    expect([findingOf(reply, HAS_WORKED), findingOf(reply, undefined)]).toEqual(['defect', 'unknown']);
    expect(reply.cause).toBe('it broke off the TLS handshake before it sent a certificate');
    expect(seen.connections).toBe(2);
  },
);

test.each(['X25519MLKEM768', 'SecP256r1MLKEM768', 'SecP384r1MLKEM1024'])(
  'URL check: a server that accepts only %s is judged by its status',
  async (ecdhCurve) => {
    const { url } = await serve({ ...(await certificate()), ecdhCurve });
    const reply = await probe(`${url}/200`);
    expect(reply).toMatchObject({ status: 200, certificate: 'good' });
    expect(findingOf(reply, HAS_WORKED)).toBe('response');
    expect(findingOf(await probe(`${url}/502`), HAS_WORKED)).toBe('gatewayError');
  },
);

test.each<[ServerOptions, number]>([
  [{ maxVersion: 'TLSv1.2' }, 1],
  [{ maxVersion: 'TLSv1.3' }, 1],
  [{ ecdhCurve: 'X25519MLKEM768' }, 2],
])('URL check: a server with %j that demands a client certificate only refuses', async (options, connections) => {
  const { url, seen } = await serve({ ...(await certificate()), ...options, requestCert: true });
  expect(findingOf(await probe(`${url}/200`), HAS_WORKED)).toBe('refusal');
  expect(seen.connections).toBe(connections);
});

test('URL check: an alert that the second request does not confirm is no broken handshake', async () => {
  let connections = 0;
  const server = createTcpServer((socket) => {
    const isFirst = (connections += 1) === 1;
    socket
      .on('error', () => undefined)
      .once('data', () => (isFirst ? socket.end(HANDSHAKE_FAILURE) : socket.destroy()));
  });
  const reply = await probe((await listen(server, 'https')).url);
  expect([reply.outcome, reply.breaksHandshake]).toEqual(['noConnection', undefined]);
});

test("URL check: a proxy's own alert says nothing about the server", async () => {
  const lookup = vi.spyOn(dns.promises, 'lookup').mockRejectedValue(new Error('no such host'));
  onTestFinished(() => lookup.mockRestore());
  const proxy = await serve({});
  useProxyVariables({ HTTPS_PROXY: proxy.url });
  const reply = await probe('https://shop.invalid/');
  expect(findingOf(reply, HAS_WORKED)).toBe('unknown');
  expect(proxy.seen.connections).toBe(1);
});
