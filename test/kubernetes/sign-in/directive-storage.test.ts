import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFailed, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { DIRECTIVES_PATH } from '../../../src/directives/api.ts';
import { BLOCK_KIND, blockContent } from '../../../src/directives/block.ts';
import { directiveJson } from '../../../src/directives/json.ts';
import { KubernetesClient } from '../../../src/platform/kubernetes/client.ts';
import { findAccess } from '../../../src/platform/kubernetes/find-access.ts';
import type { ListedMember } from '../../../src/remote/agent-api.ts';
import { readStoredValue, updateStoredValue } from '../../../src/sign-in/auth/policy/stored-values.ts';
import { MAX_DIRECTIVE_BYTES } from '../../../src/store/directive.ts';
import { DirectiveSet } from '../../../src/store/directive-set.ts';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { MESH, PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';
import { ApiServer } from '../lab/api-server.ts';
import { prepareForAuthServer } from '../lab/documented.ts';

let folder: string;
let api: ApiServer;
/** That of the auth server, with the rights of the manifest. */
let kubeconfig: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-directives-'));
  api = await ApiServer.start();
  kubeconfig = join(folder, 'kubeconfig');
  await prepareForAuthServer(api, kubeconfig);
});
afterAll(async () => {
  await api.stop();
  await rm(folder, { recursive: true });
});

async function up(file: string): Promise<AuthProcess> {
  const started = new AuthProcess([file], ['up']);
  onTestFailed(() => void process.stderr.write(started.output));
  onTestFinished(() => started.kill('SIGKILL'));
  return started.ready();
}

test('a new pod of an outbound cluster links to a relay that its file does not name, while the only one there is down', async () => {
  const dir = ['--dir', join(folder, 'fleet')];
  await outputOf(['init', 'fleet', ...dir]);
  async function invite(id: string) {
    const [gossip, auth, http] = await reservePorts(3);
    const isStore = id === 'store';
    const reach = isStore ? ['--outbound'] : ['--host=127.0.0.1', `--gossip-port=${gossip}`, `--auth-port=${auth}`];
    const invited = parse(await outputOf(['invite', id, ...dir, ...reach])) as Record<string, object>;
    const [file, ofRelay] = [join(folder, `${id}.yaml`), join(folder, `${id}.kubeconfig`)];
    const clusters = [{ name: id, cluster: { server: await new FakeCluster().listen() } }];
    const contexts = [{ name: id, context: { cluster: id } }];
    await writeFile(ofRelay, JSON.stringify({ 'current-context': id, contexts, clusters }));
    const settings = {
      ...invited,
      gossip: { ...invited['gossip'], ...(!isStore && { bind: `127.0.0.1:${gossip}` }) },
      http: { bind: `127.0.0.1:${http}` },
      auth: { ...invited['auth'], bind: `127.0.0.1:${auth}`, kubeconfig: isStore ? kubeconfig : ofRelay },
    };
    await writeFile(file, JSON.stringify(settings));
    const get = async (path: string): Promise<unknown> =>
      (await fetch(`http://127.0.0.1:${http}/api/v1alpha1/${path}`)).json();
    return { file, address: `127.0.0.1:${gossip}`, get };
  }
  const [hq, store, backup] = [await invite('hq'), await invite('store'), await invite('backup')];
  const stopping = await Promise.all([up(hq.file), up(store.file)]);
  const stores = async (...storedAddresses: readonly string[]) =>
    expect.poll(async () => store.get('local/state'), { timeout: HANG_MS }).toMatchObject({ storedAddresses });
  const doctor = async () => (await runMuster(['doctor', '--config', store.file])).stdout;
  await expect.poll(async () => store.get('memberlist'), { timeout: HANG_MS }).toHaveLength(2);
  expect(await doctor()).toMatch(/^warning +joining .* only through 127.* invite a second reachable cluster$/m);
  await up(backup.file);
  await stores(backup.address, hq.address);
  expect(await doctor()).not.toContain('joining');

  for (const each of stopping) {
    each.kill('SIGTERM');
    await each.exited;
  }
  await up(store.file);
  await expect
    .poll(async () => backup.get('memberlist?id=store'), { timeout: HANG_MS })
    .toMatchObject([{ peerState: 'HEALTHY', state: { relays: ['backup'], tunnelRelays: ['backup'] } }]);
});

test('directives survive the loss of agent and auth server with empty disks', async () => {
  const file = join(folder, 'prod-eu.yaml');
  const author = new PolicyAuthor();
  const [gossip, auth, http] = await reservePorts(3);
  const dir = ['--dir', join(folder, MESH)];
  await outputOf(['init', MESH, ...dir]);
  const ports = [`--gossip-port=${gossip}`, `--auth-port=${auth}`];
  const invited = parse(await outputOf(['invite', 'prod-eu', ...dir, '--host=127.0.0.1', ...ports])) as {
    readonly gossip: object;
    readonly auth: object;
  };
  const settings = {
    ...invited,
    dataDir: undefined,
    gossip: { ...invited.gossip, bind: `127.0.0.1:${gossip}` },
    http: { bind: `127.0.0.1:${http}` },
    auth: { ...invited.auth, bind: `127.0.0.1:${auth}`, kubeconfig },
    policy: { keys: [author.publicKey] },
  };
  await writeFile(file, JSON.stringify(settings));
  const agent = `http://127.0.0.1:${http}`;
  const published = async () =>
    ((await (await fetch(`${agent}/api/v1alpha1/memberlist`)).json()) as readonly ListedMember[])[0]?.state;
  const untilEnforced = async (checksum: string): Promise<void> =>
    expect.poll(published, { timeout: HANG_MS }).toMatchObject({
      authUrl: `https://127.0.0.1:${auth}`,
      policy: { held: checksum, enforced: checksum },
    });
  const held = new DirectiveSet();
  const send = async (...directives: readonly ReturnType<typeof author.sign>[]): Promise<void> => {
    for (const directive of directives) held.add(directive);
    const body = JSON.stringify({ directives: directives.map(directiveJson) });
    await fetch(agent + DIRECTIVES_PATH, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    await untilEnforced(held.checksum);
  };
  const block = (name: string) =>
    author.sign(name, { kind: BLOCK_KIND, content: blockContent({ blocked: true, subjects: [], since: Date.now() }) });

  const first = await up(file);
  const largest = Buffer.from('rules: []\n'.padEnd(MAX_DIRECTIVE_BYTES, '#'));
  // More objects than one page of the list has.
  const blocks = Array.from({ length: 40 }, (_, index) => block(`user-${index}@example.com`));
  await send(author.sign('', { kind: 'policy', content: largest }), ...blocks);
  await send(block('user-0@example.com'));
  first.kill('SIGTERM');
  await first.exited;

  // Two pods write a value at once, with the rights of the manifest.
  const client = new KubernetesClient(await findAccess({ kubeconfig }, {}), new AbortController().signal);
  const append = async (letter: string) => updateStoredValue(client, 'letters', (stored) => stored + letter);
  for (const letters of ['ab', 'cd']) await Promise.all(letters.split('').map(append));

  const second = await up(file);
  await untilEnforced(held.checksum);
  expect((await published())?.policy?.problem).toBeUndefined();
  expect(await readStoredValue(client, 'letters')).toEqual({
    ok: true,
    value: expect.stringMatching(/^(ab|ba)(cd|dc)$/),
  });
  expect(second.output).not.toContain('STORED_DIRECTIVES_IGNORED');
});
