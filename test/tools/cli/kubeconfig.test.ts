import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from 'vitest';
import { FakeHub, HUB_TOKEN } from '../../helpers/cli/fake-hub.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';
import { type Agents, agentsOf } from '../../helpers/node/agents.ts';
import installKubernetes from '../../kubernetes/lab/tools.ts';

const run = promisify(execFile);

/** Names that some versions of YAML read as a boolean, a number, a time or null. */
const NAMES = ['prod-eu', 'yes', '08', '1e3', '12.30', 'null'];

interface View {
  readonly clusters: readonly { readonly name: string; readonly cluster: Readonly<Record<string, unknown>> }[];
  readonly contexts: readonly { readonly name: string; readonly context: Readonly<Record<string, unknown>> }[];
  readonly users: readonly { readonly name: string }[] | null;
  readonly 'current-context': string;
}

/**
 * A kubeconfig file as kubectl reads it. The test fails on a machine without kubectl, so that it is not skipped
 * unnoticed.
 */
async function kubectlView(file: string): Promise<View> {
  const { stdout } = await run('kubectl', ['config', 'view', '--kubeconfig', file, '--raw', '-o', 'json']);
  return JSON.parse(stdout) as View;
}

/** The order in which kubectl shows them. */
function byName<Item extends { readonly name: string }>(items: readonly Item[]): readonly Item[] {
  return items.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

const endpoint = (name: string): string[] => ['--api-endpoint', `https://${name}.example.com:6443`];

/** Starts a mesh of clusters with these names, and one without an endpoint. @returns the environment for commands */
async function meshOf(agents: Agents): Promise<Readonly<Record<string, string>>> {
  const [first = '', ...others] = NAMES;
  const seed = await agents.start(first, ...endpoint(first));
  const join = ['--join', seed.gossip];
  await Promise.all([
    ...others.map(async (name) => agents.start(name, ...join, ...endpoint(name))),
    agents.start('silent', ...join),
  ]);
  await seed.waitFor(allHealthy(...NAMES, 'silent'), HANG_MS, 'all');
  return { MUSTER_HTTP: `http://${seed.http}` };
}

beforeAll(installKubernetes);

test('kubectl reads the files that muster kubeconfig writes, with the same names', async (context) => {
  const agents = agentsOf(context);
  const env = await meshOf(agents);
  const folder = await agents.directory();
  const sorted = NAMES.toSorted();
  const extensionsOf = (member: string) => [{ name: 'muster', extension: { mesh: agents.mesh, member } }];
  const clusters = sorted.map((name) => ({
    name,
    cluster: { server: `https://${name}.example.com:6443`, extensions: extensionsOf(name) },
  }));
  const contexts = sorted.map((name) => ({
    name,
    context: { cluster: name, user: '', extensions: extensionsOf(name) },
  }));

  const printed = await runMuster(['kubeconfig'], { env });
  expect(printed).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('silent is left out: it has no API endpoint\n'),
  });
  const file = join(folder, 'printed');
  await writeFile(file, printed.stdout);
  expect(await kubectlView(file)).toMatchObject({ clusters, contexts, users: null, 'current-context': '' });

  const mine = join(folder, 'mine');
  const kubectl = async (...args: readonly string[]) => run('kubectl', ['config', '--kubeconfig', mine, ...args]);
  await kubectl('set-cluster', 'home', '--server=https://home:6443');
  await kubectl('set-credentials', 'me', '--token=secret');
  await kubectl('set-context', 'home', '--cluster=home', '--user=me');
  await kubectl('use-context', 'home');
  const before = await kubectlView(mine);
  expect(await runMuster(['kubeconfig', '--merge', '--file', mine], { env })).toMatchObject({ code: 0 });
  expect(await kubectlView(mine)).toEqual({
    ...before,
    clusters: byName([...before.clusters, ...clusters]),
    contexts: byName([...before.contexts, ...contexts]),
  });
  // kubectl can change the merged file.
  await kubectl('set-context', 'yes', '--user=me');
  const { stdout } = await kubectl('get-contexts', 'yes', '--no-headers');
  expect(stdout.trim().split(/\s+/)).toEqual(['yes', 'yes', 'me']);
});

test('kubectl reaches a cluster with its published certificate authority, until the cluster is removed', async (context) => {
  const agents = agentsOf(context);
  const [hub, folder] = await Promise.all([FakeHub.start(), agents.directory()]);
  const [authority, file] = [join(folder, 'ca.crt'), join(folder, 'config')];
  await writeFile(authority, hub.ca);
  const fast = ['--gossip-interval', '200ms'];
  const first = await agents.start('first', ...fast, ...endpoint('first'));
  const flags = ['--api-endpoint', hub.url, '--api-ca-file', authority];
  const other = await agents.start('other', ...fast, '--join', first.gossip, ...flags);
  await first.waitFor(
    (members) => members.some(({ state }) => 'certificateAuthority' in state),
    HANG_MS,
    'the certificate authority',
  );

  const env = { MUSTER_HTTP: `http://${first.http}` };
  const prune = async () => runMuster(['kubeconfig', '--prune', '--file', file], { env });
  const kubectl = async (...args: readonly string[]) => run('kubectl', ['--kubeconfig', file, ...args]);
  expect(await prune()).toMatchObject({ code: 0, stdout: `${file}: 2 added, 0 replaced, 0 unchanged, 0 removed\n` });
  await kubectl('config', 'set-credentials', 'me', `--token=${HUB_TOKEN}`);
  await kubectl('config', 'set-context', 'other', '--user=me');
  const path = '/apis/multicluster.x-k8s.io/v1alpha1/namespaces/fleet/clusterprofiles';
  expect(await kubectl('--context', 'other', 'get', '--raw', path)).toMatchObject({ stdout: '{"items":[]}' });

  // kubectl has written the file since, and has kept the marks of Muster.
  other.kill('SIGKILL');
  await first.waitFor((members) => members.some(({ peerState }) => peerState === 'DEAD'), 20_000, 'the death');
  expect(await prune()).toMatchObject({ stdout: `${file}: 0 added, 0 replaced, 1 unchanged, 0 removed\n` });
  expect(await runMuster(['forget', 'other'], { env })).toMatchObject({ code: 0 });
  expect(await prune()).toMatchObject({ stdout: `${file}: 0 added, 0 replaced, 1 unchanged, 1 removed: other\n` });
  const { clusters, contexts, users } = await kubectlView(file);
  expect([clusters, contexts, users ?? []].map((list) => list.map(({ name }) => name))).toEqual([
    ['first'],
    ['first'],
    ['me'],
  ]);
});
