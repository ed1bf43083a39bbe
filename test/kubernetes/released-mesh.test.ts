import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { AuthProcess } from '../helpers/auth-process.ts';
import { ca, credentials } from '../helpers/cluster-mesh.ts';
import { eventually } from '../helpers/eventually.ts';
import { read } from '../helpers/gateway-pair.ts';
import { closedAddress, reservePorts } from '../helpers/ports.ts';
import { runMuster } from '../helpers/program.ts';
import { ReleasedMesh } from '../helpers/released-mesh.ts';
import { ApiServer } from './api-server.ts';
import { prepareForAuthServer } from './documented.ts';

// Today's auth server takes over a cluster with the objects of a release. It has no agent, so only those objects give it directives.

interface Stored {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: object };
  readonly spec?: object;
  readonly status?: { readonly serviceAccount: string };
}

const itemsIn = (text: string): readonly Stored[] => (parse(text) as { readonly items: readonly Stored[] }).items;

/** Without the metadata that an API server assigns. */
function contentOf({ metadata: { name, annotations }, ...rest }: Stored): Stored {
  return { ...rest, metadata: { name, ...(annotations && { annotations }) } };
}

describe.for(ReleasedMesh.all)('the cluster and the laptops of release $release', (mesh) => {
  let folder: string;
  let api: ApiServer;
  let server: AuthProcess | undefined;
  let port: number;
  let objects: readonly Stored[];
  /** What the API server had before the auth server started. */
  let accepted: readonly Stored[];

  const path = (...names: readonly string[]): string => join(folder, ...names);
  const admin = async (...args: readonly string[]): Promise<string> => (await api.run('kubectl', ...args)).stdout;
  const stored = async () => itemsIn(await admin('get', 'directivesets,signins', '-o=yaml')).map(contentOf);
  const envOf = (who: string) => ({ HOME: path(who), PATH: `${path('bin')}:${process.env['PATH']}` });
  const muster = async (who: string, ...args: readonly string[]) => runMuster(args, { env: envOf(who) });
  const kubectl = async (who: string, line: string): Promise<string> =>
    (await promisify(execFile)('kubectl', line.split(' '), { env: envOf(who) })).stdout;

  async function write(name: string, text: string, mode = 0o600): Promise<string> {
    await mkdir(dirname(path(name)), { recursive: true });
    await writeFile(path(name), text, { mode });
    return path(name);
  }

  /** Copies a file to a laptop, with the addresses and authorities of this test in place of those that are gone or will expire. */
  async function restore(who: string, name: string, to: string): Promise<void> {
    const { url } = JSON.parse(mesh.text('dave/profile.txt')) as { readonly url: string };
    const authority = (await readFile(api.authority)).toString('base64');
    const text = mesh
      .text(name)
      .replaceAll('/home/user', path(who))
      .replaceAll(url, `https://127.0.0.1:${port}`)
      .replace(JSON.stringify(mesh.text('acme/ca.crt')), JSON.stringify(ca.cert))
      .replace(/server: .*/, `server: ${api.url}`)
      .replace(/certificate-authority-data: .*/, `certificate-authority-data: ${authority}`);
    await write(join(who, to), text);
  }

  beforeAll(async () => {
    [folder, api, [port = 0]] = await Promise.all([
      mkdtemp(join(tmpdir(), 'muster-released-')),
      ApiServer.start(),
      reservePorts(1),
    ]);
    await api.startControllers();
    await prepareForAuthServer(api, path('kubeconfig'));
    await admin('wait', '--for=condition=Established', 'crd', '--all');
    await write(
      'bin/muster',
      `#!/bin/sh\nexec '${process.execPath}' '${resolve('dist/src/cli/main.js')}' "$@"\n`,
      0o755,
    );

    // The sessions begin now, or they would have ended.
    const shifted = (time: string): string => new Date(Date.parse(time) + shift).toISOString().replace(/\.\d+Z$/, 'Z');
    const shift = Math.floor((Date.now() - mesh.writtenAt) / 1_000) * 1_000;
    const signIns = mesh.text('sign-ins.yaml').replaceAll(/\d{4}-\d\d-\d\dT[\d:]{8}Z/g, shifted);
    objects = [...itemsIn(mesh.text('directive-sets.yaml')), ...itemsIn(signIns)].map(contentOf);
    const list = await write('objects', JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
    // Only the auth server may write these objects.
    const writer = `--kubeconfig=${path('kubeconfig')}`;
    await admin(writer, 'create', '--validate=strict', '-f', list);
    for (const created of itemsIn(await admin('get', 'signins', '-o=yaml'))) {
      const { name } = created.metadata;
      const status = objects.find(({ metadata }) => metadata.name === name)?.status;
      const file = await write('status', JSON.stringify({ ...created, status }));
      await admin(writer, 'replace', `--raw=/apis/muster.internal/v1alpha1/signins/${name}/status`, '-f', file);
    }
    accepted = await stored();

    const flags = {
      'auth-bind': `127.0.0.1:${port}`,
      'auth-kubeconfig': path('kubeconfig'),
      'auth-users-file': mesh.path('users.yaml'),
      'auth-tls-cert': await write('cert', credentials.eu.cert),
      'auth-tls-key': await write('key', credentials.eu.key),
      'gossip-tls-ca': await write('ca', ca.cert),
      'auth-agent': `http://${await closedAddress()}`,
      'api-endpoint': api.url,
      'api-ca-file': api.authority,
      'policy-key': mesh.policyKeys.join(),
      'log-format': 'json',
      'node-id': 'eu',
      label: 'env=prod',
      mesh: 'acme',
    };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    server = new AuthProcess(args, ['auth-server']);
    await server.ready();
    await eventually({
      what: 'people can sign in',
      read: async () => read(`https://127.0.0.1:${port}/readyz`),
      until: (text) => text.includes('"status":"ready"'),
      show: () => server?.output ?? '',
    });
  });
  afterAll(async () => {
    server?.kill('SIGKILL');
    await server?.exited;
    await api.stop();
    await rm(folder, { recursive: true });
  });

  test("today's definitions keep every field of the objects", () => {
    expect(accepted).toEqual(objects);
  });

  test('kubectl works with the SignIn, the profile and the kubeconfig, without a new login', async () => {
    await restore('dave', 'dave/profile.txt', '.config/muster/acme.json');
    await restore('dave', 'dave/kubeconfig', '.kube/config');
    await eventually({
      what: 'dave may view the cluster',
      read: async () => kubectl('dave', 'get namespaces -o name'),
      until: (names) => names.includes('namespace/shop'),
    });
    expect(await muster('dave', 'logout')).toMatchObject({ code: 0 });
    await expect(kubectl('dave', 'get namespaces')).rejects.toThrow('you are not signed in');
    expect(await admin('get', 'signins', '-o=jsonpath={..username}')).toBe('carol');
  });

  test('the session of a key keeps the grants of the stored policy, and all directives stay stored', async () => {
    const session = (await stored()).find(({ kind }) => kind === 'SignIn');
    const as = `--as=system:serviceaccount:muster-sessions:${session?.status?.serviceAccount}`;
    await eventually({
      what: 'carol may edit in shop',
      read: async () => admin('auth', 'can-i', 'create', 'configmaps', '--namespace=shop', as),
      until: (answer) => answer === 'yes\n',
    });
    const sets = objects.filter(({ kind }) => kind === 'DirectiveSet');
    expect(await stored()).toEqual(expect.arrayContaining(sets));
  });

  test('with MESH.trust a login needs no address and no CA; the block and the unblock hold for the keys', async () => {
    const login = async (who: string, key: string) => {
      await restore(who, 'dave/acme.trust', '.config/muster/acme.trust');
      return muster(who, 'login', '--key', await write(`${who}/key`, mesh.text(key)));
    };
    expect(await login('bob', 'bob.key')).toMatchObject({ code: 1, stderr: expect.stringContaining('blocked you') });
    expect(await login('alice', 'acme/user.key')).toMatchObject({ code: 0 });
    expect(await login('carol', 'carol.key')).toMatchObject({ code: 0 });
    expect(await kubectl('carol', 'create configmap cart --namespace=shop -o name')).toBe('configmap/cart\n');
    const { revoked } = JSON.parse(mesh.text('dave/acme.trust')) as { readonly revoked: readonly object[] };
    expect(JSON.parse(await readFile(path('carol/.config/muster/acme.json'), 'utf8'))).toMatchObject({ revoked });
  });
});
