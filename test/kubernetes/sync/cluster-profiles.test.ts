import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { invariant } from '../../../src/base/invariant.ts';
import { KubernetesClient } from '../../../src/platform/kubernetes/client.ts';
import { findAccess } from '../../../src/platform/kubernetes/find-access.ts';
import { MESH_ANNOTATION, type Profile } from '../../../src/sync/cluster-profiles/profile.ts';
import { ProfileStore } from '../../../src/sync/cluster-profiles/profile-store.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { exitOf, startMuster } from '../../helpers/general/program.ts';
import type { MemberJson } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { ApiServer } from '../lab/api-server.ts';
import { describeSecretSync } from '../lab/secret-sync-cases.ts';

const METADATA = '/api/v1alpha1/local/metadata';

type Profiles = ReadonlyMap<string, Profile>;
type SavedProfile = Profile & {
  readonly apiVersion: string;
  readonly metadata: { readonly managedFields: readonly { readonly manager: string; readonly subresource?: string }[] };
};

const find = (members: readonly MemberJson[], id: string) => members.find((member) => member.id === id);
const health = (all: Profiles, id: string) => all.get(id)?.status.conditions[0];
const labels = (all: Profiles, id: string): Readonly<Record<string, string>> => all.get(id)?.metadata.labels ?? {};
const show = (all: Profiles) => JSON.stringify([...all.values()]);

let hub: ApiServer;

beforeAll(async () => {
  hub = await ApiServer.start();
});
afterAll(async () => hub.stop());

describeSecretSync(() => hub);

test('ClusterProfiles that ae4f214 has written are taken over, and follow each change in a mesh of three', async (context) => {
  const kubectl = async (...args: readonly string[]) => (await hub.run('kubectl', ...args)).stdout;
  await kubectl('create', 'namespace', 'fleet');
  await kubectl('apply', '-f', 'test/kubernetes/lab/cluster-profile-crd.yaml', '-f', 'deploy/cluster-profiles.yaml');
  await kubectl('wait', '--for=condition=Established', 'crd/clusterprofiles.multicluster.x-k8s.io');

  const agents = agentsOf(context);
  const ids = ['a', 'b', 'c'] as const;
  await Promise.all([...ids, 'd'].map(async (id) => agents.certify(id)));
  const flags = ['--api-endpoint', hub.url, '--api-ca-file', hub.authority, '--gossip-interval', '200ms'];
  const [a, b, c] = await agents.startThree([...ids], ...flags);

  const stop = new AbortController();
  // With the permissions of the manifest.
  const token = await kubectl('create', 'token', 'muster-sync', '--namespace', 'fleet');
  const kubeconfig = join(await agents.directory(), 'kubeconfig');
  const config = {
    'current-context': 'hub',
    contexts: [{ name: 'hub', context: { cluster: 'hub', user: 'sync', namespace: 'fleet' } }],
    clusters: [{ name: 'hub', cluster: { server: hub.url, 'certificate-authority': hub.authority } }],
    users: [{ name: 'sync', user: { token: token.trim() } }],
  };
  await writeFile(kubeconfig, JSON.stringify(config));
  const client = new KubernetesClient(await findAccess({ kubeconfig }, {}), stop.signal);
  const path = '/apis/multicluster.x-k8s.io/v1alpha1/namespaces/fleet/clusterprofiles';
  const profiles = async (): Promise<Profiles> => {
    const listed = await client.send({ method: 'GET', path });
    if (!listed.ok) throw new Error(listed.error.message);
    return new Map((listed.value as { items: Profile[] }).items.map((item) => [item.metadata.name, item]));
  };

  /** Waits for a change in the memberlist, and then until the profiles have it. */
  async function follow(
    what: string,
    inMesh: (members: readonly MemberJson[]) => boolean,
    inHub: (all: Profiles) => boolean,
  ): Promise<void> {
    await a.waitFor(inMesh, 30_000, what);
    await eventually({ what, read: profiles, until: inHub, show });
  }

  // That release wrote v1alpha1, and a label that the member no longer has.
  const saved = await readFile('test/released/ae4f214/cluster-profile.yaml', 'utf8');
  const { metadata, status, ...rest } = parse(saved.replaceAll('acme', agents.mesh)) as SavedProfile;
  const file = join(await agents.directory(), 'profile');
  for (const { manager, subresource } of metadata.managedFields) {
    const { apiVersion, kind } = rest;
    const written = subresource
      ? { apiVersion, kind, metadata: { name: 'b' }, status }
      : { ...rest, metadata: { name: 'b', labels: metadata.labels, annotations: metadata.annotations } };
    await writeFile(file, JSON.stringify(written));
    const part = subresource ? [`--subresource=${subresource}`] : [];
    await kubectl('apply', '--server-side', `--field-manager=${manager}`, '-n', 'fleet', '-f', file, ...part);
  }
  expect(JSON.stringify((await profiles()).get('b')?.status)).toContain('tier');

  const sync = startMuster(['sync', 'cluster-profiles', '--http', a.http, '--kubeconfig', kubeconfig]);
  const exit = exitOf(sync);
  context.onTestFinished(async () => {
    stop.abort();
    sync.kill('SIGKILL');
    await exit;
  });
  await follow(
    'start',
    (members) => members.every(({ apiServer }) => apiServer.status === 'READY'),
    (all) => ids.every((id) => health(all, id)?.status === 'True'),
  );
  await follow(
    'version',
    (members) => find(members, 'b')?.state.labels['tier'] === undefined,
    (all) => all.get('b')?.status.version !== undefined && !JSON.stringify(all.get('b')).includes('tier'),
  );
  const { gitVersion } = JSON.parse(await kubectl('get', '--raw', '/version')) as { readonly gitVersion: string };
  const owner = { manager: expect.stringMatching(/^muster-/), apiVersion: 'multicluster.x-k8s.io/v1alpha2' };
  expect((await profiles()).get('b')).toMatchObject({
    metadata: { managedFields: [owner, owner] },
    status: { version: { kubernetes: gitVersion } },
  });
  const authority = await readFile(hub.authority, 'utf8');
  const [provider] = (await profiles()).get('b')?.status.accessProviders ?? [];
  expect(provider).toMatchObject({ name: 'muster', cluster: { server: hub.url } });
  expect(authority).toContain(
    Buffer.from(Reflect.get(provider?.cluster ?? {}, 'certificate-authority-data'), 'base64')
      .toString()
      .trim(),
  );

  await b.send('PATCH', METADATA, { labels: { env: 'prod' } });
  await follow(
    'new label',
    (members) => find(members, 'b')?.state.labels['env'] === 'prod',
    (all) => labels(all, 'b')['env'] === 'prod',
  );
  await b.send('PATCH', METADATA, { labels: { env: null } });
  await follow(
    'removed label',
    (members) => find(members, 'b')?.state.labels['env'] === undefined,
    (all) => labels(all, 'b')['env'] === undefined,
  );
  await b.send('PATCH', METADATA, { apiEndpoint: 'https://127.0.0.1:1' });
  await follow(
    'failed API server',
    (members) => find(members, 'b')?.apiServer.status === 'UNREACHABLE',
    (all) => health(all, 'b')?.reason === 'Unreachable',
  );
  await agents.start('d', '--join', a.gossip, ...flags);
  await follow(
    'new member',
    (members) => find(members, 'd') !== undefined,
    (all) => all.has('d'),
  );
  c.kill('SIGKILL');
  await follow(
    'dead member',
    (members) => find(members, 'c')?.peerState === 'DEAD',
    (all) => health(all, 'c')?.reason === 'AgentDead',
  );
  await a.send('DELETE', '/api/v1alpha1/members/c');
  await follow(
    'forgotten member',
    (members) => find(members, 'c') === undefined,
    (all) => !all.has('c'),
  );

  // Another mesh with a member of this name, whose command has read the profiles before this one existed.
  const profile = (await profiles()).get('b');
  invariant(profile !== undefined, 'the profile of b exists');
  const { name, labels: own } = profile.metadata;
  const theirs = { ...profile, metadata: { name, labels: own, annotations: { [MESH_ANNOTATION]: 'other' } } };
  expect(await new ProfileStore(client, 'fleet').apply(theirs, undefined)).toMatchObject({ error: { status: 409 } });

  sync.kill('SIGTERM');
  expect(await exit).toEqual({ code: 0, signal: null });
});
