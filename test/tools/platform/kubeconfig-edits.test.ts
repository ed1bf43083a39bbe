// @module-tag long
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, readdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { ok } from '../../../src/base/result.ts';
import { whileLocked } from '../../../src/platform/files/lock.ts';
import { KubeconfigFiles } from '../../../src/platform/kubernetes/kubeconfig/files.ts';
import { writeContexts } from '../../../src/sign-in/login/profile/contexts.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { SEED } from '../../helpers/general/seed.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { selfSigned } from '../../helpers/platform/certificates.ts';
import { ENTRIES, TYPED_KUBECONFIG } from '../../helpers/platform/typed-kubeconfigs.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';

const run = promisify(execFile);
const EU = { name: 'eu', server: 'https://eu.example.com', mesh: 'acme' };

type View = Record<'clusters' | 'contexts' | 'users', readonly { readonly name: string }[]>;

/** Runs `kubectl config` with these files. */
async function config(paths: readonly [string, ...string[]], ...args: readonly string[]): Promise<string> {
  const env = { PATH: process.env['PATH'], HOME: dirname(paths[0]), KUBECONFIG: paths.join(':') };
  return (await run('kubectl', ['config', ...args], { env })).stdout;
}

const view = async (...paths: readonly [string, ...string[]]): Promise<View> =>
  JSON.parse(await config(paths, 'view', '--raw', '-o', 'json')) as View;

test('kubectl config view shows generated kubeconfigs as before, with the new entries under their names', async (context) => {
  const path = join(await agentsOf(context).directory(), 'config');
  const encoding = fc.constantFrom('utf8' as const, 'utf16le' as const);
  const property = fc.property(TYPED_KUBECONFIG, ENTRIES, encoding, async (text, entries, encoding) => {
    await writeFile(path, encoding === 'utf8' ? text : `\uFEFF${text}`, encoding);
    const before = await view(path);
    expect(await writeContexts(new KubeconfigFiles([path]), entries, ['muster'])).toMatchObject({ ok: true });
    const after = await view(path);
    for (const list of ['clusters', 'contexts', 'users'] as const) {
      expect(after[list].filter(({ name }) => name.startsWith('mine'))).toEqual(before[list]);
    }
    for (const { name: id, server } of entries) {
      const name = id === 'mine0' ? 'acme-mine0' : id;
      const exec = expect.objectContaining({ args: ['credential', '--mesh', 'acme', id] });
      expect(after.clusters).toContainEqual({ name, cluster: expect.objectContaining({ server }) });
      expect(after.contexts).toContainEqual({ name, context: expect.objectContaining({ cluster: name }) });
      expect(after.users).toContainEqual({ name: `muster-${name}`, user: expect.objectContaining({ exec }) });
    }
  });
  await fc.assert(property, { seed: SEED, numRuns: 15 });
});

test('Muster and kubectl write to the same one of several files, under the same lock', async (context) => {
  const folder = await agentsOf(context).directory();
  const paths = [join(folder, 'a'), join(folder, 'b')] as const;
  const login = async () => writeContexts(new KubeconfigFiles(paths), [EU], ['muster']);
  await config(paths, 'set-credentials', 'me');
  expect(await readdir(folder)).toEqual(['b']);
  await rm(paths[1]);
  await login();
  expect(await readdir(folder)).toEqual(['b']);

  // kubectl prints the whole file in its own style, in which a login then finds nothing to change.
  await writeFile(paths[0], '');
  await config(paths, 'set-context', 'eu', '--namespace=12e4567');
  const texts = async () => Promise.all(paths.map(async (path) => readFile(path, 'utf8')));
  const before = await texts();
  expect(await login()).toMatchObject({ ok: true });
  expect(await texts()).toEqual(before);
  expect((await view(...paths)).contexts).toMatchObject([{ name: 'eu', context: { namespace: '12e4567' } }]);

  const refusal = await whileLocked(paths[1], async () =>
    ok(await config(paths, 'set-credentials', 'me').catch(String)),
  );
  expect(refusal).toEqual(ok(expect.stringContaining('b.lock: file exists')));
});

test('when Node.js is switched by nvm or upgraded, kubectl keeps working, or prints a remedy', async (context) => {
  const folder = await agentsOf(context).directory();
  const home = join(folder, "o'neil home");
  const [v1, v2, tools] = [join(home, 'v1'), join(home, 'v2'), join(home, 'tools')];
  for (const each of [v1, v2, tools]) await mkdir(each, { recursive: true });
  const kubectlPath = (await run('sh', ['-c', 'command -v kubectl'])).stdout.trim();
  await symlink(kubectlPath, join(tools, 'kubectl'));
  // Node.js resolves a link to itself.
  await cp(process.execPath, join(v1, 'node'));
  await symlink(process.execPath, join(v2, 'node'));
  for (const name of ['dist', 'package.json']) await cp(name, join(v1, 'lib', name), { recursive: true });
  await symlink('lib/dist/src/cli/main.js', join(v1, 'muster'));

  const { server, signIn } = await startServers(folder);
  const on = (...path: readonly string[]) => ({ env: { HOME: home, PATH: [...path, tools].join(':') } });
  const get = ['--insecure-skip-tls-verify', `--server=${server}`, 'get', '--raw', '/'];
  const kubectl = async (...path: readonly string[]) => (await run('kubectl', get, on(...path))).stdout;
  await run('muster', signIn, on(v1));
  expect(await kubectl(v1)).toMatch(/^Bearer ./);
  // Another version without muster, or none, as for a program that the desktop starts.
  expect(await kubectl(v2)).toMatch(/^Bearer ./);
  expect(await kubectl()).toMatch(/^Bearer ./);
  // The former Node.js is gone.
  await rm(join(v1, 'node'));
  expect(await kubectl(v2)).toMatch(/^Bearer ./);
  // So is its muster, until it is installed again.
  await rename(join(v1, 'lib'), join(v2, 'lib'));
  await expect(kubectl(v2)).rejects.toThrow('Install it again with "npm install -g", then run "muster login"');
  await symlink(join(v2, 'lib/dist/src/cli/main.js'), join(tools, 'muster'));
  expect(await kubectl(v2)).toMatch(/^Bearer ./);

  // A wrapper outside the folder of Node.js needs no script, and kubectl prints the remedy.
  await rm(join(tools, 'muster'));
  const wrapper = `#!/bin/sh\nexec node "${join(v2, 'lib/dist/src/cli/main.js')}" "$@"\n`;
  await writeFile(join(tools, 'muster'), wrapper, { mode: 0o755 });
  await run('muster', signIn, on(v2));
  await rm(join(tools, 'muster'));
  await expect(kubectl(v2)).rejects.toThrow('install it again with "npm install -g", then run "muster login"');
});

test('kubectl works with an older Node.js first on the PATH, also with a kubeconfig of 0.13.0', async (context) => {
  const folder = await agentsOf(context).directory();
  const [tools, current, next] = [join(folder, 'tools'), join(folder, 'current'), join(folder, 'next')];
  for (const each of [tools, current, next]) await mkdir(each);
  const older = (await run('scripts/install/node.sh', ['24', join(folder, 'older')])).stdout.trim();
  await symlink((await run('sh', ['-c', 'command -v kubectl'])).stdout.trim(), join(tools, 'kubectl'));
  await symlink(resolve('dist/src/cli/main.js'), join(tools, 'muster'));
  await cp(process.execPath, join(current, 'node'));

  const { server, signIn } = await startServers(folder);
  const on = (...path: readonly string[]) => ({ env: { HOME: folder, PATH: [...path, tools].join(':') } });
  const get = ['--insecure-skip-tls-verify', `--server=${server}`, 'get', '--raw', '/'];
  const kubectl = async (...path: readonly string[]) => (await run('kubectl', get, on(...path))).stdout;
  await run('muster', signIn, on(current));
  const kubeconfig = join(folder, '.kube/config');
  await writeFile(kubeconfig, (await readFile(kubeconfig, 'utf8')).replace(/command: .*/, 'command: muster'));
  expect(await kubectl(older, current)).toMatch(/^Bearer ./);
  await expect(kubectl(older)).rejects.toThrow('Node.js 26 or later is needed');

  // After a login in that shell, the right Node.js need not be on the PATH.
  await run('muster', signIn, on(older, current));
  expect(await kubectl(older)).toMatch(/^Bearer ./);
  // An upgrade has moved it, and muster is no longer on the PATH either.
  await rename(join(current, 'node'), join(next, 'node'));
  expect(await kubectl(older, next)).toMatch(/^Bearer ./);
  await rm(join(tools, 'muster'));
  expect(await kubectl(older, next)).toMatch(/^Bearer ./);
}, 250_000);

/** Starts an auth server, and an API server that responds with the credentials of a request. */
async function startServers(folder: string): Promise<{ readonly server: string; readonly signIn: readonly string[] }> {
  const api = createServer(await selfSigned('api'), ({ headers }, response) => response.end(headers.authorization));
  await once(api.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void api.close());
  const server = `https://127.0.0.1:${(api.address() as AddressInfo).port}`;
  const cluster = new FakeCluster();
  cluster.serverTime = unixMillis(Date.now());
  const token = 'alice-0123456789abcdef';
  const files = {
    kubeconfig: {
      'current-context': 'test',
      contexts: [{ name: 'test', context: { cluster: 'test' } }],
      clusters: [{ name: 'test', cluster: { server: await cluster.listen() } }],
    },
    'users-file': { users: [{ name: 'alice', token, grants: [{ role: 'view', period: '1h' }] }] },
  };
  for (const [name, content] of Object.entries(files)) await writeFile(join(folder, name), JSON.stringify(content));
  await writeFile(join(folder, 'token'), token);
  const auth = new AuthProcess([
    ...Object.keys(files).map((name) => `--auth-${name}=${join(folder, name)}`),
    `--auth-agent=http://${await closedAddress()}`,
    '--node-id=eu',
    `--api-endpoint=${server}`,
  ]);
  onTestFinished(() => auth.kill('SIGKILL'));
  await auth.ready();
  return { server, signIn: ['login', `http://${auth.address}`, '--token-file', join(folder, 'token')] };
}
