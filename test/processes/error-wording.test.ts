import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { probeAuthServer } from '../../src/agent/auth-server/probe.ts';
import { AUTH_SERVER } from '../../src/auth/paths.ts';
import { unixMillis } from '../../src/base/brands.ts';
import { readPolicyKey } from '../../src/cli/policy/folder.ts';
import { credentialsOf } from '../../src/login/credentials/user.ts';
import { Profiles } from '../../src/login/profile/profile.ts';
import { JsonClient } from '../../src/net/json-client.ts';
import { fetchInfo, fetchMemberlist } from '../../src/remote/agent/agent-api.ts';
import { AuthApi } from '../../src/remote/auth-server/auth-api.ts';
import { PolicyServer } from '../../src/remote/auth-server/policy-server.ts';
import { fetchReadiness } from '../../src/remote/auth-server/probes.ts';
import { AuthProcess } from '../helpers/auth-process.ts';
import { eventually } from '../helpers/eventually.ts';
import { FakeCluster } from '../helpers/fake-cluster.ts';
import { InvitedMesh, outputOf } from '../helpers/invited-mesh.ts';
import { HANG_MS } from '../helpers/patience.ts';
import { closedAddress } from '../helpers/ports.ts';
import { runMuster } from '../helpers/program.ts';

/** The commands run in another folder. */
const PROGRAM = resolve(process.env['TESTED_PROGRAM'] ?? 'dist/src/cli/main.js');
const REWORDED = { NODE_OPTIONS: `--import=${new URL('../helpers/reword-errors.mjs', import.meta.url).href}` };
const NEVER = new AbortController().signal;

const failure = (stderr: RegExp | string) => ({ code: 1, stdout: '', stderr: expect.stringMatching(stderr) });

/** Starts the agent and the auth server of an invited cluster. */
async function startCluster(mesh: InvitedMesh, id: string, env: Record<string, string>) {
  const config = parse(await readFile(mesh.path(`${id}.yaml`), 'utf8')) as Record<string, object>;
  const api = new FakeCluster();
  api.serverTime = unixMillis(Date.now());
  const access = {
    'current-context': 'test',
    contexts: [{ name: 'test', context: { cluster: 'test' } }],
    clusters: [{ name: 'test', cluster: { server: await api.listen() } }],
  };
  const kubeconfig = await mesh.write(`${id}.kubeconfig`, JSON.stringify(access));
  const cluster = { ...config['cluster'], apiEndpoint: `https://${await closedAddress()}` };
  const http = { bind: await closedAddress() };
  const auth = { bind: await closedAddress(), ...config['auth'], kubeconfig, usersFile: mesh.path('users') };
  const file = await mesh.write(`${id}.json`, JSON.stringify({ ...config, cluster, http, auth }));
  const up = new AuthProcess([file], ['up'], { env });
  const stop = async (): Promise<void> => {
    up.kill('SIGKILL');
    await up.exited;
  };
  onTestFinished(stop);
  onTestFailed(() => void process.stderr.write(`${id}:\n${up.output}`));
  const { address = '' } = await up.ready();
  const sessions = (): number => [...api.objects.keys()].filter((path) => path.includes('/signins/')).length;
  return {
    agent: { url: new URL(`http://${http.bind}`) },
    url: `https://127.0.0.1:${address.split(':').at(-1)}`,
    sessions,
    stop,
  };
}

/** The reachable cluster eu and the outbound cluster kiosk, to which only a tunnel leads. Bob is signed in to both. */
async function startMesh(serverEnv: Record<string, string>) {
  const mesh = await InvitedMesh.init({});
  const env = { HOME: mesh.folder, XDG_CONFIG_HOME: mesh.folder, XDG_DATA_HOME: mesh.folder };
  const muster = async (...args: readonly string[]) =>
    runMuster(args, { env, inside: ['env', '-C', mesh.folder], program: PROGRAM });
  const [bob] = await Promise.all(
    ['bob', 'other'].map(async (name) => outputOf(['key', 'new', mesh.path(`${name}.key`)])),
  );
  const publicKey = /publicKey: (\S+)/.exec(bob ?? '')?.[1];
  await mesh.write(
    'users',
    JSON.stringify({ users: [{ name: 'bob', publicKey, grants: [{ role: 'view', period: '8h' }] }] }),
  );
  await mesh.invite('eu', {});
  await muster('invite', 'kiosk', '--outbound', '--output', 'kiosk.yaml');
  const eu = await startCluster(mesh, 'eu', serverEnv);
  const kiosk = await startCluster(mesh, 'kiosk', serverEnv);
  await eventually({
    what: 'a tunnel leads to kiosk',
    read: async () => fetchMemberlist(eu.agent),
    until: (list) => list.ok && list.value.members.some(({ state }) => state.tunnelRelays?.length === 1),
  });
  const login = async (key: string, ...flags: readonly string[]) =>
    muster('login', eu.url, '--ca', 'acme/ca.crt', '--key', key, ...flags);
  expect(await login('bob.key')).toMatchObject({ code: 0 });
  expect([eu.sessions(), kiosk.sessions()]).toEqual([1, 1]);
  const readiness = async () => {
    const response = await fetchReadiness(new URL(kiosk.url));
    return response.ok ? response.value : undefined;
  };
  const revokeKiosk = async (): Promise<void> => {
    expect(await muster('revoke', 'kiosk', '--yes')).toMatchObject({ code: 0 });
    await eventually({ what: 'its auth server knows', read: readiness, until: (state) => state?.revoked === true });
  };
  return { mesh, profiles: new Profiles(env), muster, login, eu, kiosk, readiness, revokeKiosk };
}

it.for([
  { wording: 'usual', env: {}, words: '[A-Za-wyz]' },
  { wording: 'changed', env: REWORDED, words: 'x+ x+' },
])(
  'error wording: the commands behave the same with the $wording wording of all errors and warnings',
  {
    timeout: 6 * HANG_MS,
  },
  async ({ env, words }) => {
    const { profiles, muster, login, eu, kiosk, readiness, revokeKiosk } = await startMesh(env);
    const credentials = async () =>
      Promise.all(['eu', 'kiosk'].map(async (id) => muster('credential', id, '--mesh', 'acme')));

    // These show the sentences of the auth server and of the agent, which proves that the wording is the one of the case.
    expect(await login('other.key')).toMatchObject(failure(`answers 401: ${words}`));
    expect(await muster('forget', 'nobody', '--http', eu.agent.url.host)).toMatchObject(
      failure(`answers 403 Forbidden: ${words}`),
    );
    expect(await login('bob.key', '--role', 'admin')).toMatchObject(failure(`: ${words}`));
    expect(await muster('sessions', '--mesh', 'acme')).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(`eu, kiosk: ${words}`),
    });

    // The key of the folder replaces one that the server does not obey.
    expect((await muster('policy', 'status', '--key', 'other.key')).stdout).toMatch(/eu.*kiosk/s);
    expect(await muster('block', 'bob', '--yes', '--key', 'other.key')).toMatchObject(
      failure(/does not obey this key/),
    );

    const token = { code: 0, stdout: expect.stringContaining('"token"') };
    expect(await credentials()).toMatchObject([token, token]);
    const ofBoth = { code: 0, stdout: expect.stringMatching(/eu.*kiosk/s) };
    expect(await Promise.all([muster('whoami'), muster('sessions')])).toMatchObject([ofBoth, ofBoth]);
    expect(await muster('block', 'bob', '--yes')).toMatchObject({ code: 0 });
    expect([eu.sessions(), kiosk.sessions()]).toEqual([0, 0]);

    // The stored tokens must not be used: the auth server of eu refuses a new one, and the gateway refuses the tunnel to kiosk.
    const blocked = failure(/^muster \w+: An administrator has blocked you\. A new login does not help\.\n$/);
    expect(await credentials()).toMatchObject([blocked, blocked]);
    expect(await Promise.all([muster('whoami'), muster('members', '--mesh', 'acme')])).toMatchObject([
      blocked,
      blocked,
    ]);
    expect(await login('bob.key')).toMatchObject(failure(/^muster login: \S+ answers 403: .+\n$/));
    expect(await muster('logout')).toMatchObject({ code: 0 });
    expect(await profiles.all()).toEqual([]);

    await revokeKiosk();
    expect((await readiness())?.warnings?.join()).toMatch(new RegExp(`^${words}`));
    expect(await probeAuthServer(kiosk.url, undefined)).toMatchObject({ status: 'NOT_READY' });
    const doctor = await muster('doctor', '--config', 'kiosk.json');
    expect(doctor).toMatchObject({ code: 3, stdout: expect.stringMatching(/problem +revocation .*--undo kiosk"\n$/) });
    expect(doctor.stdout).not.toMatch(/problem +(?!revocation)\w/);
    // Without its servers, only the refusal of a peer shows it.
    await kiosk.stop();
    expect((await muster('doctor', '--config', 'kiosk.json')).stdout).toMatch(/Is it running.*problem +revocation /s);
  },
);

// The patterns are those in the source of ae4f214. The commands of eb0c813 and deddb0c match no sentence of a server.
it('error wording: the servers keep the sentences that the commands and agents of ae4f214 match', {
  timeout: 4 * HANG_MS,
}, async () => {
  const { mesh, profiles, muster, eu, kiosk, readiness, revokeKiosk } = await startMesh({});
  const { ca = '', user, clusters } = await profiles.of('acme');
  const address = { url: eu.url, mesh: 'acme', id: 'eu', ca };

  const otherKey = await readPolicyKey(undefined, mesh.path('other.key'));
  expect(await PolicyServer.ofAuthServer(address, otherKey, NEVER).directives()).toMatchObject({
    error: { status: 401, detail: expect.stringContaining('policy.keys'), challengeError: 'untrusted' },
  });
  const api = new AuthApi(address, credentialsOf(user), NEVER);
  expect(await api.beginSession({ later: true })).toMatchObject({
    error: { status: 400, detail: expect.stringMatching(/unrecognized key|unknown (?:field|key)/i) },
  });

  await muster('block', 'bob', '--yes');
  const blocked = {
    status: 403,
    code: 'BLOCKED',
    detail: 'An administrator has blocked you. A new login does not help.',
  };
  expect(await api.session()).toMatchObject({ error: { respondent: 'server', ...blocked } });
  const proxy = { url: clusters.find(({ id }) => id === 'kiosk')?.proxy ?? '', target: AUTH_SERVER };
  const tunnel = new JsonClient({ server: new URL(kiosk.url), tls: { ca }, proxy }, NEVER);
  expect(await tunnel.send({ method: 'GET', path: '/' })).toMatchObject({
    error: { respondent: 'gateway', ...blocked },
  });

  await revokeKiosk();
  const revoked = expect.stringMatching(/this (?:cluster|node, because it) is revoked.*?"muster invite kiosk"/);
  expect(await fetchInfo(kiosk.agent)).toMatchObject({
    value: { value: { readiness: { revoked: true, warnings: expect.arrayContaining([revoked]) } } },
  });
  await eventually({
    what: 'the auth server has lost its link',
    read: readiness,
    until: (state) => state?.warnings?.some((warning) => warning.startsWith('no link to a relay')) === true,
  });
  expect((await readiness())?.warnings).toEqual(
    expect.arrayContaining([revoked, expect.stringMatching(/^this cluster is revoked/)]),
  );
});
