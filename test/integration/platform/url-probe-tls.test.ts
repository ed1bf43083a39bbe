import { createServer } from 'node:https';
import { connect, createServer as createTcpServer } from 'node:net';
import { expect, test } from 'vitest';
import { DAY_MS } from '../../../src/base/duration.ts';
import { probeUrl } from '../../../src/platform/net/url-probe.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { type MadeCertificate, makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';

const inDays = (days: number) => new Date(Date.now() + days * DAY_MS);
const probe = async (url: string) => probeUrl(url, '127.0.0.1:7946');

/** Starts a server that returns the status in the path, and the location in the query. Nobody trusts its issuer. */
async function serve(made: MadeCertificate = {}) {
  const certificate = await makeCertificate({ names: [{ type: 7, ip: '127.0.0.1' }], ...made });
  const paths: string[] = [];
  const server = createServer(certificate, ({ url = '' }, response) => {
    const [path = '', location] = url.split('?');
    paths.push(path);
    response.writeHead(Number(path.slice(1)), location === undefined ? {} : { location }).end();
  });
  return { ...(await listen(server, 'https')), server, paths };
}

test.each<[string, string, MadeCertificate]>([
  ['is valid', 'good', {}],
  ['has expired', 'expired', { from: inDays(-2), to: inDays(-1) }],
  ['is not valid yet', 'early', { from: inDays(1), to: inDays(2) }],
  ['is for another name', 'otherName', { names: [{ type: 2, value: 'other.example.com' }] }],
  ['is for another address', 'otherName', { names: [{ type: 7, ip: '127.0.0.2' }] }],
])('URL check: a certificate that %s is "%s", whoever has issued it', async (_what, certificate, made) => {
  for (const issuer of [{}, { issuer: await makeCa() }]) {
    const { url } = await serve({ ...made, ...issuer });
    expect(await probe(`${url}/200`)).toMatchObject({ outcome: 'response', status: 200, certificate });
  }
});

test('URL check: each request sees the certificate that the server has at that time', async () => {
  const { url, server } = await serve();
  expect(await probe(`${url}/200`)).toMatchObject({ certificate: 'good' });
  server.setSecureContext(await makeCertificate({ from: inDays(-2), to: inDays(-1) }));
  expect(await probe(`${url}/200`)).toMatchObject({ certificate: 'expired' });
});

test.each([
  [401, 'refusal'],
  [403, 'refusal'],
  [429, 'rateLimit'],
  [404, 'notFound'],
  [502, 'gatewayError'],
])('URL check: a %i over TLS is a %s', async (status, outcome) => {
  expect(await probe(`${(await serve()).url}/${status}`)).toMatchObject({ outcome, status, certificate: 'good' });
});

test.each([
  [302, 'https://Sorry.example.com/page', 'sorry.example.com'],
  [308, '//sorry.example.com', 'sorry.example.com'],
  [302, '/503', undefined],
  [301, 'https://127.0.0.1/503', undefined],
  [302, 'https://[', undefined],
  [201, 'https://sorry.example.com', undefined],
])('URL check: a %i to %s names the other host %s, and is not followed', async (status, location, redirectsTo) => {
  const { url, paths } = await serve();
  const result = await probe(`${url}/${status}?${location}`);
  expect([result.outcome, result.status, result.redirectsTo]).toEqual(['response', status, redirectsTo]);
  expect(paths).toEqual([`/${status}`]);
});

test.each([
  ['/?a=1', {}, true],
  ['/?a=1#top', {}, true],
  ['/?a=1', { 'set-cookie': 'tried=1' }, undefined],
  ['/?a=2', {}, undefined],
  ['/login?a=1', {}, undefined],
  ['http://127.0.0.1/?a=1', {}, undefined],
])('URL check: a redirect from /?a=1 to %s with the headers %j loops: %s', async (location, headers, loops) => {
  const server = createServer(await makeCertificate(), (_request, response) =>
    response.writeHead(302, { location, ...headers }).end(),
  );
  expect((await probe(`${(await listen(server, 'https')).url}/?a=1`)).loops).toBe(loops);
});

test('URL check: a server that prefers ML-KEM takes the classical share, without asking for another one', async () => {
  const options = { ...(await makeCertificate()), ecdhCurve: 'X25519MLKEM768/X25519' };
  const server = createServer(options, (_request, response) => response.end());
  const { port } = await listen(server, 'https');
  const sent: Buffer[] = [];
  const relay = createTcpServer((client) => {
    const upstream = connect(port, '127.0.0.1').on('error', () => client.destroy());
    client.on('data', (chunk: Buffer) => sent.push(chunk)).on('error', () => upstream.destroy());
    client.pipe(upstream).pipe(client);
  });
  expect(await probe((await listen(relay, 'https')).url)).toMatchObject({ status: 200 });
  // A second ClientHello would be another TLS record of the type 22, and a share of ML-KEM alone has 1,184 bytes.
  const bytes = Buffer.concat(sent);
  const hellos: number[] = [];
  for (let at = 0; at < bytes.length; at += 5 + bytes.readUInt16BE(at + 3))
    if (bytes[at] === 22) hellos.push(bytes.readUInt16BE(at + 3));
  expect(hellos).toHaveLength(1);
  expect(hellos[0]).toBeLessThan(1_184);
});
