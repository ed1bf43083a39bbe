import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { onTerminal } from '../../../../src/cli/login/terminal.ts';
import { attempt } from '../../../../src/cli/terminal/complain.ts';
import type { Consent } from '../../../../src/cli/terminal/confirm.ts';
import { checkHost, findServer } from '../../../../src/sign-in/login/trust/trust.ts';
import { recordedInvocation } from '../../../helpers/cli/invocation.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';
import { type Issued, makeCa, makeCertificate } from '../../../helpers/platform/certificates.ts';

const confirm = vi.fn<() => Promise<Consent>>();
const invocation = { ...onTerminal('muster login', new AbortController().signal), confirm };

const ca = await makeCa();
const us = await makeCertificate({
  issuer: ca,
  names: [
    { type: 6, value: 'spiffe://acme/auth/us' },
    { type: 2, value: 'login.us.test' },
    { type: 7, ip: '10.0.0.7' },
  ],
});
const company = await makeCa();
const site = await makeCertificate({ issuer: company, names: [{ type: 7, ip: '127.0.0.1' }] });

let printed = '';
beforeEach(() => {
  printed = '';
  confirm.mockReset().mockResolvedValue('unasked');
  const write = vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    printed += String(text);
    return true;
  });
  return () => write.mockRestore();
});

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function authServer(certificate: Issued): Promise<string> {
  const info = { mesh: 'acme', cluster: 'us', sources: [], certificateAuthority: ca.cert, urls: ['https://us.test'] };
  return `https://${await listen(createTlsServer(certificate, (_request, response) => response.end(JSON.stringify(info))))}`;
}

async function find(url: string, authority?: Issued) {
  return findServer(url, authority?.cert, [], recordedInvocation({ ended: AbortSignal.timeout(HANG_MS) }));
}

/** The auth server of us, as if it had answered at a host. */
async function usAt(host: string) {
  const { server, info } = await find(await authServer(us), ca);
  return { server: { ...server, url: `https://${host}` }, info };
}

it.each(['login.us.test', '10.0.0.7:8443', 'localhost:8443', '127.0.0.1', '[::1]'])(
  'host name: muster login says nothing at %s, which is in the certificate or is loopback',
  async (host) => {
    await checkHost(await usAt(host), true, invocation);
    expect(printed).toBe('');
    expect(confirm).not.toHaveBeenCalled();
  },
);

it('host name: without a terminal, muster login warns if another cluster answers, and goes on', async () => {
  await checkHost(await usAt('login.eu.test'), true, invocation);
  expect(printed).toMatch(/cluster us answers .* for login.us.test, 10.0.0.7, not for login.eu.test; .*load balancer/);
});

it('host name: on a terminal, muster login asks before another cluster gets a static token', async () => {
  const server = await usAt('login.eu.test');
  confirm.mockResolvedValue('no');
  await expect(checkHost(server, true, invocation)).rejects.toThrow('the token was not sent');
  await expect(checkHost(server, false, invocation)).resolves.toBeUndefined();
  confirm.mockResolvedValue('yes');
  await expect(checkHost(server, true, invocation)).resolves.toBeUndefined();
});

it('muster login prints the whole remedy of a long certificate error', async () => {
  const url = await authServer(site);
  await attempt('muster login', async () => find(url).then(() => 0));
  expect(printed).toMatch(/; or log in at https:\/\/us.test, which it names as its address in the mesh\n$/);
});

it('muster login shortens the message of an error from elsewhere', async () => {
  await attempt('muster login', async () => Promise.reject(new Error('x '.repeat(500))));
  expect(printed).toMatch(/^muster login: .{240}…\n$/);
});

it("muster login says that --ca is not for the company's CA", async () => {
  await expect(find(await authServer(site), company)).rejects.toThrow(/^--ca is for the CA of the mesh.*NODE_EXTRA_CA/);
});

it('muster login says that a port that answers 404 may be the HTTP port of an agent', async () => {
  const address = await listen(createHttpServer((_request, response) => response.writeHead(404).end()));
  await expect(find(`http://${address}`)).rejects.toThrow(/returned 404.*HTTP port of an agent.*sign-in server/);
});

it('muster login says that a port without HTTP may be the gossip port', async () => {
  const address = await listen(createServer((socket) => socket.once('data', () => socket.end('\0\0\0gossip'))));
  await expect(find(`http://${address}`)).rejects.toThrow(
    /not valid HTTP; this may be the gossip port.*sign-in server/,
  );
});
