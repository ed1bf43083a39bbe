/**
 * Load balancers, proxies and public certificates in front of API servers and auth servers. The public name is
 * `localhost`.
 */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { type HttpRequest, sendRequest } from '../../../src/platform/net/http-client.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { type Issued, makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { type Haproxy, startHaproxy } from '../../helpers/transport/haproxy.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';

const run = promisify(execFile);
const TOKEN = 'alice-0123456789';
const PREFIX = '/k8s/clusters/c1';
const SIGNED_IN = 'system:serviceaccount:muster-sessions:';
const LOCALHOST = [{ type: 2 as const, value: 'localhost' }];

interface Cluster {
  readonly file: string;
  readonly agent: string;
  readonly endpoint: string;
  readonly url: string;
  readonly publicUrl: string;
}

const folder = await mkdtemp(join(tmpdir(), 'muster-fronts-'));
const path = (name: string): string => join(folder, name);
const byName = (address: string): string => `https://${address.replace('127.0.0.1', 'localhost')}`;
const PUBLIC_TRUST = { NODE_EXTRA_CA_CERTS: path('public-ca.crt') };
const started: AuthProcess[] = [];
let api: ApiServer;
let haproxy: Haproxy<'balancer' | 'edge' | 'front' | 'ingress' | 'passthrough'>;
let publicCa: Issued;
/**
 * Its API server is behind a balancer whose name is not in the certificate. Its auth server serves a public
 * certificate.
 */
let named: Cluster;
/**
 * Its API server is behind a front with a path and a public certificate. Its auth server is behind an ingress and a
 * balancer.
 */
let fronted: Cluster;

beforeAll(async () => {
  [api, publicCa] = await Promise.all([ApiServer.start(), makeCertificate({ isCa: true, names: [], keyType: 'rsa' })]);
  const [tls] = await Promise.all([
    makeCertificate({ issuer: publicCa, names: LOCALHOST, keyType: 'rsa' }),
    prepareForAuthServer(api, path('auth.kubeconfig')),
    runMuster(['init', 'acme', '--dir', path('acme')]),
  ]);
  // As in a pod, the auth server verifies its API server.
  const kubeconfig = JSON.parse(await readFile(path('auth.kubeconfig'), 'utf8')) as object;
  const clusters = [{ name: 'test', cluster: { server: api.url, 'certificate-authority': api.authority } }];
  const users = [{ name: 'alice', token: TOKEN, grants: [{ role: 'view', period: '1h' }] }];
  const files = {
    'auth.kubeconfig': JSON.stringify({ ...kubeconfig, clusters }),
    'users.yaml': JSON.stringify({ users }),
    token: TOKEN,
    'public-ca.crt': publicCa.cert,
    'public.crt': tls.cert,
    'public.key': tls.key,
  };
  await Promise.all(Object.entries(files).map(async ([name, content]) => writeFile(path(name), content)));

  const [first = 0, second = 0, front = 0] = await reservePorts(3);
  const { host } = new URL(api.url);
  const proxy = [
    'mode http',
    ...[401, 403].map(
      (status) =>
        `http-request deny deny_status ${status} if { path_beg /${status}/ } { req.hdr(authorization) -m beg Bearer\\ ey }`,
    ),
    'http-request replace-path ^/40[13](/.*) \\1',
    `http-request deny deny_status 404 unless { path_beg ${PREFIX}/ }`,
    `http-request replace-path ${PREFIX}(/.*) \\1`,
    `server api ${host} ssl verify none`,
  ];
  haproxy = await startHaproxy({
    balancer: `server next ${host}`,
    edge: `server next 127.0.0.1:${front}`,
    front: { port: front, tls, rules: proxy.join('\n') },
    ingress: { tls, rules: `mode http\nserver auth 127.0.0.1:${second} ssl verify none` },
    passthrough: `server auth 127.0.0.1:${second}`,
  });
  const { balancer, edge, ingress, passthrough } = haproxy.addresses;
  named = await startCluster('named', first, {
    cluster: {
      apiEndpoint: byName(balancer),
      apiTlsServerName: 'kubernetes',
      authPublicUrl: `https://localhost:${first}`,
    },
    auth: { publicTls: { cert: path('public.crt'), key: path('public.key') } },
  });
  fronted = await startCluster('fronted', second, {
    cluster: { apiEndpoint: byName(edge) + PREFIX, authUrl: `https://${passthrough}`, authPublicUrl: byName(ingress) },
  });
  await eventually({
    what: 'both agents have checked their API servers, and know each other',
    read: async () => Promise.all([named, fronted].map(readyMembers)),
    until: (lists) => lists.every(({ length }) => length === 2),
    show: () => started.map(({ output }) => output).join('\n'),
  });
});

afterAll(async () => {
  for (const each of started) each.kill('SIGTERM');
  await Promise.all(started.map(async ({ exited }) => exited));
  await api.stop();
  await haproxy.stop();
  await rm(folder, { recursive: true });
});

interface Settings {
  readonly cluster: { apiEndpoint: string; apiTlsServerName?: string; authUrl?: string; authPublicUrl: string };
  readonly auth?: object;
}

async function startCluster(id: string, port: number, { cluster, auth }: Settings): Promise<Cluster> {
  const [gossip = 0, http = 0] = await reservePorts(2);
  const flags = [`--dir=${path('acme')}`, '--host=127.0.0.1', `--gossip-port=${gossip}`, `--auth-port=${port}`];
  const invited = parse((await runMuster(['invite', id, ...flags])).stdout) as Record<
    'cluster' | 'gossip' | 'auth',
    object
  >;
  const own = { bind: `127.0.0.1:${port}`, kubeconfig: path('auth.kubeconfig'), usersFile: path('users.yaml') };
  const config = {
    ...invited,
    gossip: { ...invited.gossip, bind: `127.0.0.1:${gossip}` },
    http: { bind: `127.0.0.1:${http}` },
    cluster: { ...invited.cluster, apiCaFile: api.authority, ...cluster },
    auth: { ...invited.auth, ...own, ...auth },
  };
  const file = path(`${id}.yaml`);
  await writeFile(file, JSON.stringify(config));
  await start([file], ['up']);
  const { apiEndpoint: endpoint, authUrl: url = `https://127.0.0.1:${port}`, authPublicUrl: publicUrl } = cluster;
  return { file, agent: `http://127.0.0.1:${http}`, endpoint, url, publicUrl };
}

async function start(
  flags: readonly string[],
  command?: readonly string[],
  env: Readonly<Record<string, string>> = PUBLIC_TRUST,
): Promise<AuthProcess> {
  const server = new AuthProcess(flags, command, {
    env,
  });
  started.push(server);
  await server.ready();
  const read = async () => (await sendRequest(new URL(`https://${server.address}/readyz`), LIMITS, UNVERIFIED)).status;
  await eventually({ what: 'people can sign in', read, until: (status) => status === 200 });
  return server;
}

const LIMITS = { maxBytes: 1 << 20, timeoutMs: HANG_MS };
const UNVERIFIED = { tls: { rejectUnauthorized: false } };

async function readyMembers({ agent }: Cluster): Promise<readonly { readonly state: object }[]> {
  return (await fetch(`${agent}/api/v1alpha1/memberlist?apiServer=READY`)).json() as Promise<{ state: object }[]>;
}

/** A request of a browser, which trusts only the public authority. */
async function browse(url: string, request: Partial<HttpRequest> = {}, ca = publicCa.cert) {
  const response = await sendRequest(new URL(url), { ...LIMITS, ...request }, { tls: { ca } });
  return { ...response, text: String(response.body) };
}

/** A person with a new home directory, whose machine trusts the public authority. */
async function newPerson(trust: Readonly<Record<string, string>> = PUBLIC_TRUST) {
  const home = await mkdtemp(path('home-'));
  const env = { HOME: home, KUBECONFIG: join(home, 'kubeconfig'), PATH: process.env['PATH'] ?? '', ...trust };
  const muster = async (...args: readonly string[]) => runMuster(args, { env });
  return {
    home,
    muster,
    login: async (...args: readonly string[]) => muster('login', '--token-file', path('token'), ...args),
    whoami: async (context: string, ...flags: readonly string[]) => {
      const options = { env: { ...env, SSL_CERT_FILE: path('public-ca.crt') } };
      return (await run('kubectl', ['--context', context, ...flags, 'auth', 'whoami'], options)).stdout;
    },
    entry: async (name: string) => {
      const { clusters } = parse(await readFile(env.KUBECONFIG, 'utf8')) as {
        clusters: { name: string; cluster: Record<string, unknown> }[];
      };
      const { extensions: _, ...fields } = clusters.find((each) => each.name === name)?.cluster ?? {};
      return fields;
    },
  };
}

/** Lets a balancer close all new connections, until the returned function is called or the test ends. */
async function cut(listener: 'balancer' | 'edge'): Promise<() => Promise<void>> {
  const mend = async (): Promise<void> => void (await haproxy.command(`enable server ${listener}/next`));
  onTestFinished(mend);
  await haproxy.command(`disable server ${listener}/next`);
  return mend;
}

/** A login that notes only that its token is not for the other cluster. */
const SILENT = { code: 0, stderr: expect.stringMatching(/^muster login: a token signs in to \w+ only;.*\n$/) };
const WITH_CA = ['--ca', path('acme/ca.crt')];

describe('an API server', () => {
  test('that needs tls-server-name works with kubectl after muster login, directly and through a tunnel', async () => {
    const { login, muster, whoami, entry } = await newPerson();
    expect(await login(named.url, ...WITH_CA)).toMatchObject(SILENT);
    const direct = await entry('named');
    expect(direct).toEqual({
      server: named.endpoint,
      'tls-server-name': 'kubernetes',
      'certificate-authority-data': expect.any(String),
    });
    expect(await whoami('named')).toContain(SIGNED_IN);

    const mend = await cut('balancer');
    expect(await login()).toMatchObject(SILENT);
    expect(await entry('named')).toMatchObject({ server: expect.stringMatching(/^https:\/\/kubernetes:\d+$/) });
    expect(await muster('kubeconfig', '--http', named.agent, '--merge', '--yes')).toMatchObject({ code: 0 });
    expect(await whoami('named')).toContain(SIGNED_IN);

    await mend();
    await login();
    expect(await entry('named')).toEqual(direct);
  });

  test('behind a front with a path prefix and a public certificate works with kubectl, through a tunnel and directly', async () => {
    const { login, whoami, entry } = await newPerson();
    expect(await login(fronted.url, ...WITH_CA)).toMatchObject(SILENT);
    expect(await entry('fronted')).toEqual({ server: fronted.endpoint });
    expect(await whoami('fronted')).toContain(SIGNED_IN);

    const mend = await cut('edge');
    expect(await login()).toMatchObject(SILENT);
    expect(await whoami('fronted')).toContain(SIGNED_IN);

    await mend();
    await login();
    expect(await entry('fronted')).toEqual({ server: fronted.endpoint });
  });

  test('of either kind works with kubectl after muster kubeconfig', async () => {
    const { muster, whoami, entry } = await newPerson();
    expect(await muster('kubeconfig', '--http', fronted.agent, '--merge')).toMatchObject({ code: 0 });
    expect(await entry('fronted')).toEqual({ server: fronted.endpoint });
    for (const context of ['named', 'fronted']) expect(await whoami(context, '--token=secret')).toContain('admin');
  });

  test('of either kind works with the kubeconfig of its auth server, and through the proxy for browsers', async () => {
    for (const [id, { publicUrl }] of Object.entries({ named, fronted })) {
      const headers = { authorization: `Bearer ${TOKEN}` };
      await browse(`${publicUrl}/api/v1alpha1/login`, { method: 'POST', headers });
      const read = async () => browse(`${publicUrl}/api/v1alpha1/kubeconfig`, { headers });
      await eventually({ what: 'the account is ready', read, until: ({ status }) => status === 200 });
      const { home, whoami } = await newPerson();
      const { text } = await read();
      await writeFile(join(home, 'kubeconfig'), text);
      expect(await whoami(id)).toContain(SIGNED_IN);
      const authorization = `Bearer ${/"token":"([^"]+)"/.exec(text)?.[1]}`;
      expect((await browse(`${publicUrl}/clusters/${id}/version`, { headers: { authorization } })).text).toContain(
        'gitVersion',
      );
    }
  });

  test('with a public certificate gets no CA also if only the laptop can verify it, and an unknown authority is named', async () => {
    const url = `https://${(await start(['--config', fronted.file], undefined, {})).address}`;
    const person = await newPerson();
    expect(await person.login(url, ...WITH_CA)).toMatchObject(SILENT);
    expect(await person.entry('fronted')).toEqual({ server: fronted.endpoint });
    const { stderr } = await (await newPerson({})).login(url, ...WITH_CA);
    expect(stderr).toMatch(/certificate that is not from the authority of the cluster.*--api-ca-file.*uses a tunnel/);
  });

  test('with a certificate for another name is named by muster login with the remedy, and reached through a tunnel', async () => {
    const server = await start(['--config', fronted.file, '--api-endpoint', named.endpoint]);
    const { login, whoami } = await newPerson();
    const { stderr } = await login(`https://${server.address}`, ...WITH_CA);
    expect(stderr).toMatch(
      /has a certificate for .*kubernetes.*, not for localhost.*--api-tls-server-name.*uses a tunnel/,
    );
    expect(await whoami('fronted')).toContain(SIGNED_IN);
  });
});

describe('an API server behind a front that refuses the tokens of service accounts', () => {
  test.for([401, 403])(
    'with %i: each muster login takes the tunnel and says why, and kubectl works',
    async (status) => {
      const endpoint = fronted.endpoint.replace(PREFIX, `/${status}${PREFIX}`);
      const server = await start(['--config', fronted.file, '--api-endpoint', endpoint]);
      const { login, muster, whoami, entry } = await newPerson();
      const why = new RegExp(
        `answers ${status} to the token of your session.*service accounts; kubectl uses a tunnel\\n`,
      );
      for (const args of [[`https://${server.address}`, ...WITH_CA], []]) {
        expect(await login(...args)).toMatchObject({ code: 0, stderr: expect.stringMatching(why) });
        expect(await entry('fronted')).toHaveProperty('proxy-url');
        expect(await whoami('fronted')).toContain(SIGNED_IN);
      }
      const { stdout } = await muster('credential', 'fronted', '--mesh', 'acme');
      const { token } = (JSON.parse(stdout) as { status: { token: string } }).status;
      const statusFor = async (bearer: string) =>
        (await browse(`${endpoint}/api`, { headers: { authorization: `Bearer ${bearer}` } })).status;
      expect([await statusFor(token), await statusFor('secret')]).toEqual([status, 200]);
    },
  );
});

describe('an auth server with a public certificate', () => {
  test.for([
    ['by SNI', 'named'],
    ['at an ingress', 'fronted'],
  ] as const)(
    '%s: muster login accepts its address without a question, and goes on with that of the mesh',
    async ([, id]) => {
      const { publicUrl, url } = { named, fronted }[id];
      const { home, login, whoami } = await newPerson();
      expect(await login(publicUrl)).toMatchObject(SILENT);
      const profile = JSON.parse(await readFile(join(home, '.config/muster/acme.json'), 'utf8')) as unknown;
      expect(profile).toMatchObject({ url, ca: await readFile(path('acme/ca.crt'), 'utf8') });
      expect(await whoami(id)).toContain(SIGNED_IN);
      expect(await login(publicUrl)).toMatchObject(SILENT);
      expect(await login()).toMatchObject(SILENT);
    },
  );

  test('at an ingress that --auth-url names, as before --auth-public-url, leads muster login to the gossip host', async () => {
    const [port = 0] = await reservePorts(1);
    const tls = await makeCertificate({ issuer: publicCa, names: LOCALHOST, keyType: 'rsa' });
    const ingress = await startHaproxy({
      auth: { tls, rules: `mode http\nserver auth 127.0.0.1:${port} ssl verify none` },
    });
    onTestFinished(ingress.stop);
    const publicUrl = byName(ingress.addresses.auth);
    const env = { MUSTER_API_PORT: String(port), MUSTER_AUTH_URL: publicUrl };
    await start(['--config', fronted.file, '--auth-bind', `127.0.0.1:${port}`], undefined, env);
    expect(await (await newPerson()).login(publicUrl)).toMatchObject(SILENT);
  });

  test('never replaces the CA of --ca or of the last sign-in silently', async () => {
    const { home, login } = await newPerson();
    const other = await makeCa();
    await writeFile(path('other.crt'), other.cert);
    const refused = await login(named.publicUrl, '--ca', path('other.crt'));
    expect(refused).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('not from the given certificate authority'),
    });

    expect(await login(named.publicUrl, ...WITH_CA)).toMatchObject(SILENT);
    const file = join(home, '.config/muster/acme.json');
    const pinned = JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), ca: other.cert });
    await writeFile(file, pinned);
    expect(await login(named.publicUrl)).toMatchObject({ code: 1, stderr: expect.stringContaining('had another CA') });
    expect(await readFile(file, 'utf8')).toBe(pinned);
  });

  test('is refused on a machine that does not know its authority, with the address of the mesh', async () => {
    const { code, stderr } = await (await newPerson({})).login(fronted.publicUrl);
    expect(code).toBe(1);
    expect(stderr).toContain('unknown authority');
    expect(stderr).toContain(`or log in at ${fronted.url}`);
  });

  test('lets browsers log in at the public name, to which pages link', async () => {
    for (const { publicUrl } of [named, fronted]) {
      const form = { method: 'POST', body: `token=${TOKEN}` };
      const headers = { origin: publicUrl, 'content-type': 'application/x-www-form-urlencoded' };
      const { headers: answered } = await browse(`${publicUrl}/login`, { ...form, headers });
      expect(answered.location).toBe('/');
      const [cookie = ''] = String(answered['set-cookie']).split(';');
      const page = await browse(`${publicUrl}/members/named`, { headers: { cookie, accept: 'text/html' } });
      expect(page.text).toContain(`href="${named.publicUrl}`);
    }
  });

  test('serves a renewed one without a restart', async () => {
    const ca = await makeCa();
    const { cert, key } = await makeCertificate({ issuer: ca, names: LOCALHOST });
    await Promise.all([writeFile(path('public.crt'), cert), writeFile(path('public.key'), key)]);
    const read = async () => (await browse(`${named.publicUrl}/metrics`, {}, ca.cert)).text;
    await eventually({
      what: 'the new certificate is served',
      read,
      until: (text) => text.includes('muster_public_certificate_expiry'),
    });
  });
});
