import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Profile, Profiles } from '../../../../src/sign-in/login/profile/profile.ts';
import { checkTunnel } from '../../../../src/sign-in/login/routes/failover.ts';
import { closedAddress } from '../../../helpers/general/ports.ts';
import { type Issued, makeCa, makeCertificate } from '../../../helpers/platform/certificates.ts';
import { listen } from '../../../helpers/sign-in/auth-servers.ts';

const NEVER = new AbortController().signal;

let ca: Issued;
beforeAll(async () => {
  ca = await makeCa();
});

/** Responds to `CONNECT` with a status line, and notes the credentials. */
async function startGateway(id: string, { response = '200 OK', identity = id, ip = '127.0.0.1' } = {}) {
  const names = [
    { type: 6 as const, value: `spiffe://acme/auth/${identity}` },
    { type: 7 as const, ip },
  ];
  const seen: string[] = [];
  const server = createServer(await makeCertificate({ issuer: ca, names }), ({ headers }, answer) => {
    if (headers.authorization !== undefined) seen.push(headers.authorization);
    answer.end();
  }).on('connect', ({ headers }, socket: Socket) => {
    seen.push(Buffer.from(headers['proxy-authorization']?.slice(6) ?? '', 'base64').toString());
    socket.on('error', () => undefined).end(`HTTP/1.1 ${response}\r\n\r\n`);
  });
  return { id, url: `https://${await listen(server)}`, seen };
}

const tunnel = (id: string, gateway: string): string => `${gateway.replace('//', `//${id}:ticket-${id}@`)}/`;
const entry = (name: string, proxy: string, member = name, mesh = 'acme'): string => `
- name: ${name}   # typed
  cluster: {server: 'https://api.test', proxy-url: "${proxy}", extensions: [{name: muster, extension: {mesh: ${mesh}, member: ${member}}}]}`;

/** A login with a static token, whose clusters `us` and `ap` are behind the gateway `eu`. */
async function signedIn(eu: string, others: readonly { readonly id: string; readonly url: string }[]) {
  const home = await mkdtemp(join(tmpdir(), 'muster-failover-'));
  onTestFinished(async () => rm(home, { recursive: true }));
  const [personal, atLogin] = [join(home, 'config'), join(home, 'at-login')];
  const env = { XDG_CONFIG_HOME: home, KUBECONFIG: personal };
  const profiles = new Profiles(env);
  const behind = ['us', 'ap'].map((id) => ({ id, url: `https://${id}.test`, proxy: tunnel(id, eu), labels: {} }));
  const profile: Profile = {
    mesh: 'acme',
    url: eu,
    ca: ca.cert,
    user: { type: 'token', token: 'static-secret' },
    gateways: others.map(({ id, url }) => ({ id, url })),
    clusters: [{ id: 'eu', url: eu, labels: {} }, ...behind],
    kubeconfigs: [atLogin],
    signedInAt: 1,
  };
  await mkdir(join(home, 'muster'));
  await profiles.update(profile);
  const text = `clusters:${['eu', 'us', 'ap'].map((id) => entry(id, tunnel(id, eu))).join('')}\n`;
  const paths = [profiles.kubeconfigOf('acme'), personal, atLogin];
  for (const path of paths) await writeFile(path, text);
  return {
    profiles,
    personal,
    text,
    read: async () => Promise.all(paths.map(async (path) => readFile(path, 'utf8'))),
    run: async () => checkTunnel(profile, { id: 'us', proxy: tunnel('us', eu) }, NEVER, env),
  };
}

const moved = (text: string, ids: readonly string[], from: string, to: string): string =>
  ids.reduce((changed, id) => changed.replaceAll(tunnel(id, from), tunnel(id, to)), text);

test('failover: a gateway that is down is replaced in all files, but not for its own cluster, other meshes or own proxies', async () => {
  const [eu, asia] = [`https://${await closedAddress()}`, await startGateway('asia')];
  const { run, read, text, personal, profiles } = await signedIn(eu, [asia]);
  const theirs = `${entry('mine', 'socks5://127.0.0.1:1', 'ap')}${entry('lab', tunnel('us', eu), 'us', 'lab')}\n`;
  await writeFile(personal, text + theirs);
  await Promise.all([run(), run()]);
  const expected = moved(text, ['us', 'ap'], eu, asia.url);
  expect(await read()).toEqual([expected, expected + theirs, expected]);
  const { clusters } = await profiles.of('acme');
  expect(clusters.map(({ proxy }) => proxy)).toEqual([undefined, tunnel('us', asia.url), tunnel('ap', asia.url)]);
  expect(asia.seen).toEqual(['us:ticket-us', 'us:ticket-us']);
});

test("failover: a server with another cluster's identity, or without its host in the certificate, gets no ticket", async () => {
  const eu = `https://${await closedAddress()}`;
  const others = [await startGateway('asia', { identity: 'us' }), await startGateway('af', { ip: '127.0.0.2' })];
  const { run, read, text } = await signedIn(eu, others);
  const { problem } = await run();
  expect(problem).toMatch(/eu .*connection refused; asia .*not that of spiffe:.*asia; af .*for another host name$/);
  expect(others.flatMap(({ seen }) => seen)).toEqual([]);
  expect(await read()).toEqual([text, text, text]);
});

test('failover: a gateway that is up is replaced only for a cluster to which another one leads', async () => {
  const [eu, asia] = [await startGateway('eu', { response: '502 us cannot be reached' }), await startGateway('asia')];
  const { run, read, text } = await signedIn(eu.url, [asia]);
  expect(await run()).toMatchObject({ gateway: asia.url });
  expect(new Set(await read())).toEqual(new Set([moved(text, ['us'], eu.url, asia.url)]));

  const working = await signedIn(asia.url, [await startGateway('af')]);
  expect(await working.run()).toEqual({});
});

test('failover: if the cluster is down too, the gateway is replaced and the error is that of the cluster', async () => {
  const [eu, asia] = [`https://${await closedAddress()}`, await startGateway('asia', { response: '503 us is dead' })];
  const { run } = await signedIn(eu, [asia]);
  expect(await run()).toMatchObject({ gateway: asia.url, problem: expect.stringContaining('us is dead') });
});

test('failover: a damaged kubeconfig stays as it is, and is named', async () => {
  const [eu, asia] = [`https://${await closedAddress()}`, await startGateway('asia')];
  const { run, read, text, personal } = await signedIn(eu, [asia]);
  await writeFile(personal, 'clusters: [');
  expect(await run()).toMatchObject({ gateway: asia.url, notRepaired: expect.stringContaining(personal) });
  const expected = moved(text, ['us', 'ap'], eu, asia.url);
  expect(await read()).toEqual([expected, 'clusters: [', expected]);
});
