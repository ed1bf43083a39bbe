/** A laptop and two clusters that get out only by `HTTPS_PROXY`: only the proxies resolve the names below `.test`. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { unixMillis } from '../../../src/base/brands.ts';
import { addressOf } from '../../../src/platform/net/address.ts';
import { sendRequest } from '../../../src/platform/net/http-client.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { closedAddress, reservePorts } from '../../helpers/general/ports.ts';
import { exitOf, type ProgramOptions, runMuster, startMuster } from '../../helpers/general/program.ts';
import { allHealthy, type MemberJson } from '../../helpers/node/agent-process.ts';
import { makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import { type ForwardProxyOptions, startForwardProxy, withOwnNames } from '../../helpers/platform/forward-proxy.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { listen } from '../../helpers/sign-in/auth-servers.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';
import { startIdentityProvider } from '../../helpers/sign-in/identity-provider.ts';

const NAMES = ['idp.test', 'eu.test', 'us.test'];
const GRANTS = { rules: [{ when: { groups: 'platform' }, grants: [{ role: 'view', period: '1h' }] }] };

async function startProxy(options: ForwardProxyOptions) {
  const proxy = await startForwardProxy({ names: NAMES, ...options });
  onTestFinished(async () => proxy.stop());
  return proxy;
}

/** Starts the agent and the auth server `ID.test`. Gossip stays on loopback. */
async function startCluster(
  folder: string,
  id: string,
  issuer: string,
  seed: number,
  gossip: number,
  options: ProgramOptions,
) {
  const [http = 0, auth = 0] = await reservePorts(2);
  const api = new FakeCluster();
  api.serverTime = unixMillis(Date.now());
  const server = await api.listen();
  const file = async (name: string, content: object): Promise<string> => {
    await writeFile(join(folder, name), JSON.stringify(content));
    return join(folder, name);
  };
  const invited = await runMuster(['invite', id, `--dir=${folder}/acme`, `--host=${id}.test`, `--auth-port=${auth}`]);
  const config = parse(invited.stdout) as Record<'cluster' | 'gossip' | 'auth', object>;
  const url = `https://${id}.test:${auth}`;
  const bind = `127.0.0.1:${gossip}`;
  const settings = await file(`${id}.yaml`, {
    ...config,
    http: { bind: `127.0.0.1:${http}`, insecure: true, tls: { cert: `${folder}/site.crt`, key: `${folder}/site.key` } },
    cluster: { ...config.cluster, authUrl: url, apiEndpoint: `https://${await closedAddress()}` },
    gossip: { ...config.gossip, bind, advertise: bind, bootstrapPeers: [`127.0.0.1:${seed}`] },
    auth: {
      ...config.auth,
      bind: `127.0.0.1:${auth}`,
      agent: `https://127.0.0.1:${http}`,
      kubeconfig: await file(`${id}.kubeconfig`, {
        'current-context': id,
        contexts: [{ name: id, context: { cluster: id } }],
        clusters: [{ name: id, cluster: { server } }],
      }),
      usersFile: await file('users.yaml', GRANTS),
      oidc: { issuer, clientId: 'muster' },
      trustedGateways: ['eu'],
    },
  });
  const up = new AuthProcess([settings], ['up'], options);
  onTestFinished(async () => {
    up.kill('SIGTERM');
    await up.exited;
  });
  await up.ready();
  return { url, auth, http, up };
}

/** Follows the redirects of the identity provider, as a browser with this proxy does. */
async function browse(start: string, proxy: string, ca: string): Promise<void> {
  const cookies = new Map<string, string>();
  const route = { tls: { ca }, proxy: { address: addressOf(new URL(proxy)) } };
  for (let url: URL | undefined = new URL(start); url !== undefined;) {
    const request = { headers: { cookie: [...cookies.values()].join('; ') }, maxBytes: 0, timeoutMs: 60_000 };
    const { headers } = await sendRequest(url, request, url.protocol === 'https:' ? route : {});
    for (const [pair = ''] of (headers['set-cookie'] ?? []).map((cookie) => cookie.split(';'))) {
      cookies.set(pair.split('=')[0] ?? '', pair);
    }
    url = headers.location === undefined ? undefined : new URL(headers.location, url);
  }
}

test('the laptop gets out only by HTTPS_PROXY: muster login, credential and members work', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'muster-company-'));
  onTestFinished(async () => rm(folder, { recursive: true, force: true }));
  const company = await makeCa();
  const names = [...NAMES, 'localhost'].map((value) => ({ type: 2 as const, value }));
  const site = await makeCertificate({ issuer: company, names: [...names, { type: 7, ip: '127.0.0.1' }] });
  const pems = { 'company.crt': company.cert, 'site.crt': site.cert, 'site.key': site.key };
  for (const [name, pem] of Object.entries(pems)) await writeFile(join(folder, name), pem);
  const [port = 0, seed = 0, second = 0] = await reservePorts(3);
  const provider = await startIdentityProvider('muster', [], { host: 'idp.test', tls: site, port });
  onTestFinished(provider.stop);
  await runMuster(['init', 'acme', `--dir=${folder}/acme`]);

  const egress = await startProxy({});
  const inside = await withOwnNames(folder, []);
  const trust = { HOME: folder, SSL_CERT_FILE: join(folder, 'company.crt') };
  const eu = await startCluster(folder, 'eu', provider.url, seed, seed, {
    env: { ...trust, HTTPS_PROXY: egress.url },
    inside,
  });
  const us = await startCluster(folder, 'us', provider.url, seed, second, {
    env: { ...trust, https_proxy: egress.url },
    inside,
  });
  const office = await startProxy({
    credentials: { user: 'ana', password: 'hunter2' },
    ports: [port, eu.auth, eu.http],
  });
  const env = { ...trust, KUBECONFIG: join(folder, 'kubeconfig'), HTTPS_PROXY: office.url, BROWSER: 'true' };

  const members = ['members', `--http=https://eu.test:${eu.http}`, '--output=json'];
  await eventually({
    what: 'muster members shows both clusters',
    read: async () => runMuster(members, { env, inside }),
    until: ({ stdout }) => stdout !== '' && allHealthy('eu', 'us')(JSON.parse(stdout) as MemberJson[]),
  });
  const untrusting = await runMuster(members, { env: { HOME: folder, HTTPS_PROXY: office.url }, inside });
  expect(untrusting.stderr).toMatch(/its certificate is from an unknown authority.*may inspect TLS/);

  const login = startMuster(['login', eu.url, `--ca=${folder}/acme/ca.crt`], { env, inside });
  onTestFinished(() => void login.kill('SIGKILL'));
  const exited = exitOf(login);
  let output = '';
  for (const stream of [login.stdout, login.stderr]) stream.on('data', (text: string) => (output += text));
  const address = (): string => /^(https:\/\/idp\.test\S+)\n/m.exec(output)?.[1] ?? '';
  await eventually({ what: 'login names the provider', read: () => output, until: () => address() !== '' });
  await browse(address(), egress.url, company.cert);
  expect(await exited, output).toMatchObject({ code: 0 });
  expect(output).toMatch(/^eu +alice@example.com +view .*\nus +alice@example.com +view /m);

  // The office does not allow the port of us, so its credentials have come through the gateway of eu, behind both
  // proxies.
  const tunnels = async (): Promise<number> => (await office.log()).split(`CONNECT eu.test:${eu.auth} `).length;
  for (const id of ['eu', 'us']) {
    const before = await tunnels();
    // The first call may take the token of the login. A program that comes back gets a new one.
    await runMuster(['credential', '--mesh=acme', id], { env, inside });
    const issued = await runMuster(['credential', '--mesh=acme', id], { env, inside });
    expect(issued).toMatchObject({ code: 0, stdout: expect.stringContaining('ExecCredential') });
    expect(await tunnels()).toBeGreaterThan(before);
  }
  expect(await office.log()).not.toContain('Established connection to host "us.test"');
  expect(await egress.log()).toContain(`CONNECT us.test:${us.auth} `);
  expect(await egress.log()).not.toMatch(/CONNECT 127\./);
  expect(output + eu.up.output + (await readFile(env.KUBECONFIG, 'utf8'))).not.toContain('hunter2');
  expect(eu.up.output + us.up.output).not.toContain('PROXY_');

  // A laptop that knows the mesh would go on to another gateway, and wait for the browser.
  const fresh = { ...env, HOME: join(folder, 'fresh') };
  const refused = await runMuster(['login', us.url, `--ca=${folder}/acme/ca.crt`], { env: fresh, inside });
  expect(refused.stderr).toContain(`(HTTPS_PROXY) returned 403 Access violation for us.test:${us.auth}`);
});

test('a webhook injects HTTPS_PROXY: the agent still reaches its API server, and warns', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'muster-injected-'));
  onTestFinished(async () => rm(folder, { recursive: true, force: true }));
  const issued = await makeCertificate({ names: [{ type: 2, value: 'api.test' }] });
  await writeFile(join(folder, 'api.crt'), issued.cert);
  const api = await listen(createServer(issued, (_request, response) => response.end('ok')));
  const proxy = await startProxy({ ports: [443] });
  const flags = {
    'gossip-bind': '127.0.0.1:0',
    'http-bind': '127.0.0.1:0',
    'api-endpoint': `https://${api.replace('127.0.0.1', 'api.test')}`,
    'api-ca-file': join(folder, 'api.crt'),
    'log-format': 'json',
  };
  const options = { env: { HOME: folder, HTTPS_PROXY: proxy.url }, inside: await withOwnNames(folder, ['api.test']) };
  const agent = new AuthProcess(
    Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    ['agent'],
    options,
  );
  onTestFinished(() => agent.kill('SIGKILL'));
  await eventually({
    what: 'the agent warns',
    read: () => agent.output,
    until: (output) => /"PROXY_BYPASSED".*returned 403/.test(output) && output.includes('"httpAddress"'),
  });
  const address = /"httpAddress":"([^"]+)"/.exec(agent.output)?.[1];
  await eventually({
    what: 'the API server is ready',
    read: async () => (await fetch(`http://${address}/api/v1alpha1/local/info`)).json(),
    until: (info) => (info as { apiServer: { status: string } }).apiServer.status === 'READY',
  });
});
