import { execFile } from 'node:child_process';
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { calculateJwkThumbprint, type JWK } from 'jose';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readKeyFile } from '../../src/login/credentials/key-file.ts';
import type { ListedMember } from '../../src/remote/agent/agent-api.ts';
import { signAssertion } from '../../src/security/key-assertion.ts';
import { AuthProcess } from '../helpers/auth-process.ts';
import { eventually } from '../helpers/eventually.ts';
import { outputOf } from '../helpers/invited-mesh.ts';
import { reservePorts } from '../helpers/ports.ts';
import { ApiServer } from './api-server.ts';
import { prepareForAuthServer } from './documented.ts';
import { Laptop } from './laptop.ts';

const GUIDE = await readFile('docs/guides/keys.md', 'utf8');
const blocks = (language: string): readonly string[] =>
  Array.from(GUIDE.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'gms')), ([, text = '']) => text);
const [[CREATE = '', SIGN_IN = ''], [USERS = ''], [CI_JOB = '']] = [blocks('sh'), blocks('yaml'), blocks('bash')];
const SHOP = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shop' } };

const members: AuthProcess[] = [];
const apis: ApiServer[] = [];
let folder: string;
let laptop: Laptop;
/** The auth server of prod-eu, which is all that the laptop reaches. */
let gateway: string;
let keyLine: string;

const path = (...names: readonly string[]): string => join(folder, ...names);
const prod = ({ url, authority }: ApiServer) => ({ apiEndpoint: url, apiCaFile: authority, labels: { env: 'prod' } });

/** Runs commands of the guide on the laptop. */
async function shell(script: string, env: Readonly<Record<string, string>> = {}) {
  const [program, ...args] = laptop.inside;
  const text = script.replaceAll('https://muster.eu.example.com:8443', gateway);
  const options = { cwd: folder, env: { HOME: path('home'), PATH: `${path('bin')}:${process.env['PATH']}`, ...env } };
  return new Promise<{ code: unknown; stdout: string; stderr: string }>((done) => {
    execFile(program, [...args, 'bash', '-ec', text], options, (error, stdout, stderr) =>
      done({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
}

async function invite(id: string, ...flags: readonly string[]) {
  const text = await outputOf(['invite', id, '--dir', path('acme'), ...flags]);
  return { id, config: parse(text) as { readonly cluster: object; readonly auth: object } };
}

/** @returns the address of its agent */
async function start({ id, config }: Awaited<ReturnType<typeof invite>>, cluster: object, auth: object) {
  const [http] = await reservePorts(1);
  const settings = {
    ...config,
    http: { bind: `127.0.0.1:${http}` },
    cluster: { ...config.cluster, ...cluster },
    auth: { ...config.auth, usersFile: path('users.yaml'), ...auth },
  };
  await writeFile(path(`${id}.yaml`), JSON.stringify(settings));
  const up = new AuthProcess([path(`${id}.yaml`)], ['up']);
  members.push(up);
  await up.ready();
  return `http://127.0.0.1:${http}`;
}

async function startApiServer(id: string): Promise<ApiServer> {
  const api = await ApiServer.start(laptop.server);
  apis.push(api);
  await api.startControllers();
  await prepareForAuthServer(api, path(`${id}.kubeconfig`));
  return api;
}

async function untilNoSessionIsLeft(): Promise<void> {
  for (const api of apis) {
    await eventually({
      what: 'no session is left',
      deadlineMs: 45_000,
      read: async () => (await api.run('kubectl', 'get', 'signins', '-n', 'muster-sessions', '-o', 'name')).stdout,
      until: (names) => names === '',
    });
  }
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-keys-'));
  const [unused, euAuth, euGossip, usAuth, usGossip] = await reservePorts(5);
  laptop = await Laptop.start(`http://127.0.0.1:${unused}`);
  gateway = `https://${laptop.server}:${euAuth}`;
  laptop.reachOnly(gateway);
  await Promise.all([mkdir(path('bin')), mkdir(path('home'))]);
  const program = `#!/bin/sh\nexec "${process.execPath}" "${resolve('dist/src/cli/main.js')}" "$@"\n`;
  await writeFile(path('bin', 'muster'), program, { mode: 0o755 });
  await writeFile(path('shop.yaml'), JSON.stringify(SHOP));
  await outputOf(['init', 'acme', '--dir', path('acme')]);
  await copyFile(path('acme', 'ca.crt'), path('ca.crt'));
  keyLine = (await shell(CREATE)).stdout;
  await writeFile(path('users.yaml'), USERS.replace(/publicKey: .*\n/, keyLine));

  const [eu, us] = await Promise.all([startApiServer('eu'), startApiServer('us')]);
  const host = `--host=${laptop.server}`;
  const first = await invite('prod-eu', host, `--gossip-port=${euGossip}`, `--auth-port=${euAuth}`);
  const second = await invite('prod-us', host, `--gossip-port=${usGossip}`, `--auth-port=${usAuth}`);
  // It has no API endpoint, and shares the API server of prod-us.
  const store = { apiCheckUrl: `${us.url}/readyz`, apiCaFile: us.authority, labels: { env: 'store' } };
  const [agent] = await Promise.all([
    start(first, prod(eu), { kubeconfig: path('eu.kubeconfig') }),
    start(second, prod(us), { kubeconfig: path('us.kubeconfig') }),
    start(await invite('store', '--outbound'), store, { kubeconfig: path('us.kubeconfig') }),
  ]);
  await eventually({
    what: 'all are healthy, and the outbound cluster has a link',
    deadlineMs: 30_000,
    read: async () =>
      (await (await fetch(`${agent}/api/v1alpha1/memberlist?peerState=HEALTHY`)).json()) as readonly ListedMember[],
    until: (listed) => listed.length === 3 && listed.some(({ state }) => (state.tunnelRelays ?? []).length > 0),
  });
});
afterAll(async () => {
  for (const up of members) up.kill('SIGKILL');
  await Promise.all([...members.map(async ({ exited }) => exited), ...apis.map(async (api) => api.stop())]);
  laptop.remove();
  await rm(folder, { recursive: true, force: true, maxRetries: 5 });
});

test('muster key new writes a private file once, and muster key show reads it as CI systems store it', async () => {
  expect((await stat(path('deploy.key'))).mode & 0o777).toBe(0o600);
  expect(await shell(CREATE)).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining('exists') });
  const shown = await shell(`{ printf '\\357\\273\\277'; sed 's/$/\\r/' deploy.key; } | muster key show /dev/stdin`);
  expect(shown).toEqual({ code: 0, stdout: keyLine, stderr: '' });
  const middle = (await readFile(path('deploy.key'), 'utf8')).split('\n')[1] ?? '';
  const asPath = await shell(`muster key show ${middle}`);
  expect(asPath.stderr).toContain('may be the key itself');
  expect(asPath.stderr).not.toContain(middle.slice(-20));
});

test('two parallel CI jobs of the guide deploy to both clusters, and leave no session', async () => {
  const env = { DEPLOY_KEY: await readFile(path('deploy.key'), 'utf8'), TMPDIR: folder };
  // Two jobs that create the same object would race.
  await writeFile(path('pay.yaml'), JSON.stringify({ ...SHOP, metadata: { name: 'pay' } }));
  const jobs = await Promise.all([shell(CI_JOB, env), shell(CI_JOB.replace('shop.yaml', 'pay.yaml'), env)]);
  for (const job of jobs) {
    expect(job).toMatchObject({ code: 0, stderr: '' });
    expect(job.stdout.match(/^prod-(?:eu|us): configmap\/\w+ created$/gm)).toHaveLength(2);
  }
  await untilNoSessionIsLeft();
});

test('a key reaches an outbound cluster, also after the five minutes, and is not stored', async () => {
  const login = 'muster login https://muster.eu.example.com:8443 --ca ca.crt --key deploy.key -l env=store';
  expect(await shell(login)).toMatchObject({ code: 0, stderr: '' });
  const stored = path('home', '.config', 'muster');
  const userKey = await readKeyFile(path('deploy.key'));
  const secrets = [
    userKey.export({ format: 'jwk' }).d,
    String(userKey.export({ type: 'pkcs8', format: 'pem' })).split('\n')[1],
  ];
  for (const name of await readdir(stored, { recursive: true })) {
    const text = await readFile(join(stored, name), 'utf8').catch(() => '');
    for (const secret of secrets) expect(text).not.toContain(secret);
  }

  const profile = JSON.parse(await readFile(join(stored, 'acme.json'), 'utf8')) as {
    readonly user: { assertion: string; readonly key: JWK };
  };
  const proofKey = await calculateJwkThumbprint(profile.user.key);
  profile.user.assertion = await signAssertion(userKey, { mesh: 'acme', proofKey, issuedAt: Date.now() - 360_000 });
  await writeFile(join(stored, 'acme.json'), JSON.stringify(profile));
  const used = await shell('kubectl --context store get namespace shop; muster whoami; muster members; muster logout');
  expect(used).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^shop .*^store +deploy-bot .*^prod-us /ms),
    stderr: '',
  });
  await untilNoSessionIsLeft();
});

test('deleting the line with the key ends its sessions in all clusters', async () => {
  expect(await shell(SIGN_IN.replace('deploy.key', 'deploy.key -l env=prod'))).toMatchObject({ code: 0 });
  await writeFile(path('users.yaml'), USERS.replace(/ +publicKey: .*\n/, ''));
  await untilNoSessionIsLeft();
  expect(await shell(SIGN_IN)).toMatchObject({ code: 1, stderr: expect.stringContaining('No user has this key') });
  for (const { output } of members) expect(output).not.toMatch(/eyJ/);
});
