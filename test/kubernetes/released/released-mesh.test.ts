import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { auditRecordsIn } from '../../helpers/platform/audit-log.ts';
import { makeCertificate, tlsSettings } from '../../helpers/platform/certificates.ts';
import { ReleasedMesh, type ReleasedObject } from '../../helpers/released/released-mesh.ts';
import { fieldsIn, replayedReleases } from '../../helpers/released/replayed-releases.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { ca, credentials } from '../../helpers/sign-in/cluster-mesh.ts';
import { read } from '../../helpers/sign-in/gateway-pair.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';

// Today's auth server takes over a cluster with the objects of a release. No agent has a directive, so it gets them
// only from those objects.

/** The formats of the files that these tests restore. */
function formatsOf(mesh: ReleasedMesh): readonly ReadonlySet<string>[] {
  const laptop = ['dave/profile.txt', 'dave/kubeconfig', 'dave/acme.trust'];
  const cluster = ['directive-sets.yaml', 'sign-ins.yaml', 'users.yaml'];
  const sync = mesh.isSince020 ? [syncFileOf(mesh), 'audit.txt'] : [];
  return [...laptop, ...cluster, ...sync].map((name) => fieldsIn(mesh.text(name)));
}

const syncFileOf = (mesh: ReleasedMesh): string => (mesh.isSince030 ? 'claimed-secrets.yaml' : 'secrets.yaml');

const itemsIn = (text: string): readonly ReleasedObject[] =>
  (parse(text) as { readonly items: readonly ReleasedObject[] }).items;

/** Without the metadata that an API server assigns. */
function contentOf({ metadata: { name, annotations }, ...rest }: ReleasedObject): ReleasedObject {
  return { ...rest, metadata: { name, ...(annotations && { annotations }) } };
}

/** The event of an audit record, and the type of each field. */
function shapeOf(record: Record<string, unknown>): object {
  const { audit, code } = record;
  return {
    ...JSON.parse(JSON.stringify(record), (_, value) => (typeof value === 'object' ? value : typeof value)),
    audit,
    code,
  };
}

let api: ApiServer;
let root: string;

const admin = async (...args: readonly string[]): Promise<string> => (await api.run('kubectl', ...args)).stdout;
const stored = async () => itemsIn(await admin('get', 'directivesets,signins', '-o=yaml')).map(contentOf);

beforeAll(async () => {
  [root, api] = await Promise.all([mkdtemp(join(tmpdir(), 'muster-released-')), ApiServer.start()]);
  await api.startControllers();
  await prepareForAuthServer(api, join(root, 'kubeconfig'));
  await admin('wait', '--for=condition=Established', 'crd', '--all');
});
afterAll(async () => {
  await api.stop();
  await rm(root, { recursive: true });
});

const MESHES = replayedReleases(ReleasedMesh.all, formatsOf);

describe.for(MESHES)('the cluster and the laptops of release $release', (mesh) => {
  let server: AuthProcess | undefined;
  let port: number;
  let agentPort: number;
  let objects: readonly ReleasedObject[];
  /** What the API server had before the auth server started. */
  let accepted: readonly ReleasedObject[];

  const path = (...names: readonly string[]): string => join(root, mesh.release, ...names);
  const recorded = () => auditRecordsIn(server?.output.split('\n').slice(0, -1) ?? []);
  const envOf = (who: string) => ({ HOME: path(who), PATH: `${path('bin')}:${process.env['PATH']}` });
  const muster = async (who: string, ...args: readonly string[]) => runMuster(args, { env: envOf(who) });
  const kubectl = async (who: string, line: string): Promise<string> =>
    (await promisify(execFile)('kubectl', line.split(' '), { env: envOf(who) })).stdout;

  async function write(name: string, text: string, mode = 0o600): Promise<string> {
    await mkdir(dirname(path(name)), { recursive: true });
    await writeFile(path(name), text, { mode });
    return path(name);
  }

  /**
   * Copies a file to a laptop, with the addresses and authorities of this test in place of those that are gone or will
   * expire.
   */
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

  async function login(who: string, key: string) {
    await restore(who, 'dave/acme.trust', '.config/muster/acme.trust');
    return muster(who, 'login', '--key', await write(`${who}/key`, mesh.text(key)));
  }

  beforeAll(async () => {
    [port = 0, agentPort = 0] = await reservePorts(2);
    await write(
      'bin/muster',
      `#!/bin/sh\nexec '${process.execPath}' '${resolve('dist/src/cli/main.js')}' "$@"\n`,
      0o755,
    );

    // The sessions begin now, or they would have ended.
    const shifted = (time: string): string => new Date(Date.parse(time) + shift).toISOString().replace(/\.\d+Z$/, 'Z');
    const shift = Math.floor((Date.now() - mesh.writtenAt) / 1_000) * 1_000;
    const signIns = mesh.text('sign-ins.yaml').replaceAll(/\d{4}-\d\d-\d\dT[\d:]{8}Z/g, shifted);
    objects = [...mesh.items('directive-sets.yaml'), ...itemsIn(signIns)].map(contentOf);
    const list = await write('objects', JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
    // Only the auth server may write these objects.
    const writer = `--kubeconfig=${join(root, 'kubeconfig')}`;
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
      'auth-kubeconfig': join(root, 'kubeconfig'),
      'auth-users-file': mesh.path('users.yaml'),
      'auth-tls-cert': await write('cert', credentials.eu.cert),
      'auth-tls-key': await write('key', credentials.eu.key),
      'gossip-tls-ca': await write('ca', ca.cert),
      'auth-agent': `http://127.0.0.1:${agentPort}`,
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
    await admin('delete', 'directivesets,signins', '--all');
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
    const users = await admin('get', 'signins', '-o=jsonpath={..username}');
    expect(users).toContain('carol');
    expect(users).not.toContain('dave');
  });

  test('the session of a key keeps the grants of the stored policy, and all directives stay stored', async () => {
    const name = objects.find(({ spec }) => spec?.username === 'carol')?.metadata.name ?? '';
    await eventually({
      what: 'carol may edit in shop',
      read: async () => {
        // The name of the account depends on the uid, which is new.
        const account = await admin('get', 'signin', name, '-o=jsonpath={.status.serviceAccount}');
        const as = `--as=system:serviceaccount:muster-sessions:${account}`;
        return admin('auth', 'can-i', 'create', 'configmaps', '--namespace=shop', as);
      },
      until: (answer) => answer === 'yes\n',
    });
    const sets = objects.filter(({ kind }) => kind === 'DirectiveSet');
    expect(await stored()).toEqual(expect.arrayContaining(sets));
  });

  test('with MESH.trust a login needs no address and no CA; the block and the unblock hold for the keys', async () => {
    expect(await login('bob', 'bob.key')).toMatchObject({ code: 1, stderr: expect.stringContaining('blocked you') });
    expect(await login('alice', 'acme/user.key')).toMatchObject({ code: 0 });
    expect(await login('carol', 'carol.key')).toMatchObject({ code: 0 });
    expect(await kubectl('carol', `create configmap ${mesh.release} --namespace=shop -o name`)).toBe(
      `configmap/${mesh.release}\n`,
    );
    const { revoked } = JSON.parse(mesh.text('dave/acme.trust')) as { readonly revoked: readonly object[] };
    expect(JSON.parse(await readFile(path('carol/.config/muster/acme.json'), 'utf8'))).toMatchObject({ revoked });
  });

  if (!mesh.isSince020) return;

  test('a sync renews the Secret of the release, and the audit records keep their fields', async (context) => {
    const names = [{ type: 6 as const, value: 'spiffe://acme/node/eu' }];
    const env = tlsSettings(await makeCertificate({ issuer: ca, names }), ca);
    const flags = ['--mesh=acme', '--label=env=prod', `--http-bind=127.0.0.1:${agentPort}`];
    await agentsOf(context)
      .add(new AgentProcess('eu', flags, { env }))
      .ready();
    const namespace = `--namespace=fleet-${mesh.release}`;
    await admin('create', 'namespace', `fleet-${mesh.release}`);
    const secrets = mesh.items(syncFileOf(mesh));
    const secret = secrets.find(({ metadata }) => metadata.name === 'kubeconfig-eu');
    const { name, labels, annotations } = secret?.metadata ?? {};
    const restored = JSON.stringify({ ...secret, metadata: { name, labels, annotations } });
    await admin('create', namespace, '-f', await write('secret', restored));

    const hub = `--kubeconfig=${await write('hub', await admin('config', 'view', '--raw'))}`;
    const user = [`--ca=${path('ca')}`, `--key=${await write('sync.key', mesh.text('acme/user.key'))}`];
    const sync = new AuthProcess([...user, hub, namespace], ['sync', 'flux', `https://127.0.0.1:${port}`]);
    onTestFinished(() => sync.kill('SIGKILL'));
    const present = async () => itemsIn(await admin('get', 'secrets', namespace, '-o=yaml'));
    await eventually({
      what: 'the sync has replaced the credentials',
      read: present,
      until: ([found]) => found?.data?.['value'] !== secret?.data?.['value'],
      show: () => sync.output,
    });
    const [renewed] = await present();
    const [before, after] = [secret, renewed].map((each) =>
      JSON.parse(each?.metadata.annotations?.['muster/receipt'] ?? ''),
    );
    const key = mesh.isSince030 ? { key: before.key } : {};
    expect(after).toMatchObject({ login: before.next, previous: before.login, ...key });
    // A sync that has taken a Secret over removes its own claim in its next pass.
    await eventually({
      what: 'the claim is gone',
      deadlineMs: 4 * HANG_MS,
      read: async () => (await present())[0]?.metadata.annotations,
      until: (found) => found !== undefined && !('muster/claimed-by' in found),
    });
    const kubeconfig = await write('flux/kubeconfig', Buffer.from(renewed?.data?.['value'] ?? '', 'base64').toString());
    expect(await kubectl('flux', `--kubeconfig=${kubeconfig} get namespaces -o name`)).toContain('namespace/shop');

    // The other events that the release has recorded.
    await login('blocked', 'bob.key');
    await login('leaving', 'carol.key');
    await muster('leaving', 'logout');
    const released = auditRecordsIn(mesh.text('audit.txt').trimEnd().split('\n'));
    const shapes = released.map((record) => expect.objectContaining(shapeOf(record)));
    await expect.poll(() => recorded().map(shapeOf), { timeout: HANG_MS }).toEqual(expect.arrayContaining(shapes));
    // The checksum covers all directives, and the release got them one by one. `msg` is text for people, which may
    // change.
    const inForce = new Map(
      released.filter((record) => 'directive' in record).map((record) => [record['directive'], record]),
    );
    const differing = { time: expect.any(String), checksum: expect.any(String), msg: expect.any(String) };
    for (const record of inForce.values())
      expect(recorded()).toContainEqual(expect.objectContaining({ ...record, ...differing, repeated: true }));
  });
});
