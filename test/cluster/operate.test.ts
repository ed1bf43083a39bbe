import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { version } from '../../src/process/version.ts';
import type { MemberJson } from '../helpers/agent-process.ts';
import { eventually } from '../helpers/eventually.ts';
import { inviteBriefly } from '../helpers/invite-briefly.ts';
import { Deployer, targetValues } from './lab/deployer.ts';
import { codeBlock } from './lab/manual.ts';
import { LAB, Node } from './lab/node.ts';
import {
  testSyncBlock,
  testSyncGatewayLoss,
  testSyncNewCluster,
  testSyncRemoval,
  testSyncRenewal,
  testSyncRestart,
  testSyncStart,
} from './lab/sync.ts';
import { DEADLINE_MS, Terminal } from './lab/terminal.ts';

// The tests follow docs/guides/operate-a-fleet.md, and each needs those before it. The renewal comes first, so that all later pods start
// with certificates that have expired.

const PAGE = 'guides/operate-a-fleet.md';
const UPGRADE = 'Upgrade a cluster';
/** The fleet must be installed, renewed and upgraded once in this time. */
const LIFETIME_MS = 200_000;
const CHART = 'deploy/helm/muster';
const AUTH_SERVER = '--set kubernetes.authServer.enabled=true';
const ROLLING = '--set kubernetes.rollingUpdate=true';
const STORE = 'kubectl --context store-17 --namespace muster';
const ALL_SIGNED_IN = /^hq +alice [^]*^backup +alice [^]*^store-17 +alice /m;
const ONE_ADDRESS = /^warning +joining .*muster\.hq\.example\.com/m;

const laptop = Terminal.open('operate');
const [hqNode, backupNode, storeNode] = [new Node('main'), new Node('spare'), new Node('shop')];
const nodes = [hqNode, backupNode, storeNode];

/** A release of the chart. Its administrator works behind the firewall of the node. */
class Cluster {
  readonly id: string;
  readonly node: Node;
  readonly namespace: string;

  constructor(id: string, node: Node, namespace = 'muster') {
    this.id = id;
    this.node = node;
    this.namespace = namespace;
  }

  async admin(command: string): Promise<string> {
    const terminal = laptop.at(this.node).with({ KUBECONFIG: this.node.kubeconfig });
    return terminal.run(command.replaceAll(/\b(?:kubectl|helm) /g, `$&--namespace ${this.namespace} `));
  }

  async install(flags: string, chart = CHART): Promise<void> {
    const image = '--set kubernetes.image.repository=registry.example.com/muster';
    await this.admin(`helm install muster ${chart} --values ${this.id}.yaml --create-namespace ${image} ${flags}`);
  }

  /** Does the work of the cloud provider and of DNS. */
  expose(address: string): void {
    this.node.addAddress(`muster.${this.id}.example.com`, address);
    this.node.assignLoadBalancer(this.namespace, 'muster-gossip', address);
  }

  /** The snapshot ends with the pod. */
  async stop(): Promise<void> {
    await this.admin('kubectl scale deployment muster --replicas 0 && kubectl delete pods --all');
  }

  async start(): Promise<void> {
    await this.admin('kubectl scale deployment muster --replicas 1');
  }

  async ready(): Promise<void> {
    await this.admin('kubectl rollout status deployment/muster');
  }

  async members(): Promise<readonly MemberJson[]> {
    const list = 'wget -qO- http://127.0.0.1:8080/api/v1alpha1/memberlist';
    return JSON.parse(await this.admin(`kubectl exec deployment/muster -c agent -- ${list}`)) as MemberJson[];
  }

  async shows(id: string, what: string, until: (member: MemberJson | undefined) => boolean): Promise<void> {
    const read = async () => (await this.members()).find((member) => member.id === id);
    await eventually({ what: `${this.id} shows ${id} ${what}`, deadlineMs: DEADLINE_MS, read, until });
  }

  /** The lines of its agent's log in which a member has become dead or has stopped. */
  async lossesSince(time: Date): Promise<readonly object[]> {
    const log = await this.admin(`kubectl logs deployment/muster -c agent --since-time ${time.toISOString()}`);
    const lines = log.split('\n').filter(Boolean);
    return lines.map((line) => JSON.parse(line)).filter((line) => line.to === 'DEAD' || line.left === true);
  }
}

const hq = new Cluster('hq', hqNode);
const backup = new Cluster('backup', backupNode);
const store = new Cluster('store-17', storeNode);
/** It has no auth server. */
const kiosk = new Cluster('kiosk', storeNode, 'kiosk');
const clusters = [hq, backup, store, kiosk];
const deployer = new Deployer(laptop, hqNode);
let firstExpiry = 0;

const documented = (heading: string, containing = '') => codeBlock(PAGE, heading, 'sh', containing);
const isHealthy = (member: MemberJson | undefined) => member?.peerState === 'HEALTHY';
const revisions = async () =>
  JSON.parse(await store.admin('helm history muster --output json')) as { status: string; description: string }[];

/** The names of those that are not stopping. */
async function podsOfStore(): Promise<string> {
  const columns = '--no-headers --output custom-columns=:metadata.name,:metadata.deletionTimestamp';
  return ((await store.admin(`kubectl get pods ${columns}`)).match(/^\S+(?= +<none>)/gm) ?? []).join(' ');
}

async function expectNoLossSince(time: Date): Promise<void> {
  for (const cluster of [hq, backup, kiosk]) expect(await cluster.lossesSince(time), cluster.id).toEqual([]);
}

beforeAll(async () => {
  await Promise.all(nodes.map(async (node) => node.start()));
  storeNode.dropInbound();
  await laptop.run('muster init acme --user alice');
  laptop.write('admin.yaml', codeBlock(PAGE, UPGRADE, 'yaml', 'grantableRoles'));
  laptop.write('target.yaml', targetValues());
  const folder = join(laptop.folder, 'acme');
  appendFileSync(join(folder, 'policy.yaml'), codeBlock(PAGE, UPGRADE, 'yaml', 'reasonRequired'));

  firstExpiry = Date.now() + LIFETIME_MS;
  laptop.write('hq.yaml', await inviteBriefly(folder, 'hq', { host: 'muster.hq.example.com' }, firstExpiry));
  laptop.write('kiosk.yaml', await inviteBriefly(folder, 'kiosk', { outbound: true }, firstExpiry));
  laptop.write(
    'store-17.yaml',
    await inviteBriefly(folder, 'store-17', { outbound: true, label: ['env=prod'] }, firstExpiry),
  );
  await Promise.all([
    hq.install(AUTH_SERVER).then(() => hq.expose('10.77.0.141')),
    kiosk.install(ROLLING),
    store.install(
      `${AUTH_SERVER} --values admin.yaml --set kubernetes.image.tag=ae4f214`,
      join(LAB, 'images/ae4f214', CHART),
    ),
  ]);
  await Promise.all([hq, store, kiosk].map(async (cluster) => cluster.ready()));
  await laptop.until('muster policy apply acme/policy.yaml --yes', /In force in 3 of 3/);
  const login = 'muster login https://muster.hq.example.com:8443 --ca acme/ca.crt --key acme/user.key';
  await laptop.until(login, /^store-17 +alice /m);
});
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    for (const { node, namespace } of clusters) process.stderr.write(`${node.describe(namespace)}\n`);
  });
});
afterAll(async () => void (await Promise.all(nodes.map(async (node) => node.stop()))));

test('renew: one command extends the fleet, and names the cluster of ae4f214', async () => {
  const renew = `${documented('Renew the certificates').trim()} --yes --timeout 5s`;
  await expect(laptop.run(renew)).rejects.toMatchObject({ code: 3 });
  expect(await laptop.until(`${renew} || true`, /(?:Renewed|Up to date) in 2 of 3 clusters/)).toMatch(
    /Not confirmed[^]*store-17/,
  );
});

test('upgrade: a store of ae4f214 gets its first upgrade through itself, and then takes its renewal', async () => {
  await laptop.run(documented(UPGRADE, 'muster login').split('\n')[0] ?? '');
  const [helm = '', kubectl = ''] = documented(UPGRADE, 'rollingUpdate=true').split(/(?<!\\)\n/);
  await laptop.run(helm);
  await laptop.until(kubectl);
  expect((await revisions()).map(({ status }) => status)).toEqual(['superseded', 'deployed']);
  await hq.shows('store-17', 'upgraded', (member) => isHealthy(member) && member?.state.musterVersion === version);
  await laptop.until('muster renew --yes', /(?:Renewed|Up to date) in 3 of 3 clusters\./);
});

test('renew: agents, auth servers, tunnels and logins go on past the first expiry', async () => {
  await eventually({
    what: 'the pod of ae4f214 has ended',
    deadlineMs: DEADLINE_MS,
    read: async () => store.admin('kubectl get pods --output name'),
    until: (pods) => pods.trim().split('\n').length === 1,
  });
  await laptop.until(`${STORE} get pods`);
  const watch = laptop.start(`${STORE} get configmaps --watch`);
  await watch.prints(/kube-root-ca/);
  const since = new Date();
  expect(since.getTime(), 'the first certificates are still valid').toBeLessThan(firstExpiry);

  // The second relay is installed meanwhile.
  expect(await laptop.run(documented('Keep a second way in', 'doctor'))).toMatch(ONE_ADDRESS);
  await laptop.run(documented('Keep a second way in', 'muster invite'));
  await backup.install(`${AUTH_SERVER} --values target.yaml`);
  backup.expose('10.77.0.142');
  await backup.ready();
  // A connection with an expired certificate is closed within a few cycles, and its member is dead some seconds later.
  await delay(Math.max(0, firstExpiry + 15_000 - Date.now()));

  await store.admin('kubectl create configmap after-the-expiry');
  await watch.prints(/after-the-expiry/);
  await expectNoLossSince(since);
  expect(await laptop.run('muster login')).toMatch(ALL_SIGNED_IN);
});

testSyncStart(deployer, hq);

test('upgrade: helm upgrade --wait through Muster succeeds five times in a row, and nobody shows the store as dead or stopped', async () => {
  const [login = '', helm = ''] = documented(UPGRADE, 'muster login').split(/(?<!\\)\n/);
  await laptop.run(login);
  const since = new Date();
  const pods = new Set([await podsOfStore()]);
  for (const round of [1, 2, 3, 4, 5]) {
    await laptop.run(`${helm} --set-string kubernetes.podAnnotations.round=${round}`);
    pods.add(await podsOfStore());
  }
  expect(pods.size).toBe(6);
  const history = (await revisions()).slice(2).map(({ description }) => description);
  expect(history).toEqual(Array.from({ length: 5 }, () => 'Upgrade complete'));
  await expectNoLossSince(since);
});

testSyncRenewal(deployer, 'first');

test.for([
  ['image tag', 'kubernetes.image.tag=missing'],
  ['proxy', 'kubernetes.proxy.url=http://10.77.0.254:9'],
])('upgrade: with a wrong %s the store stays reachable, and Helm rolls back', async ([, value]) => {
  const [, helm = ''] = documented(UPGRADE, 'muster login').split(/(?<!\\)\n/);
  const since = new Date();
  const pod = await podsOfStore();
  await expect(laptop.run(`${helm} --timeout 20s --set ${value}`)).rejects.toThrow(/has been rolled back/);
  expect((await revisions()).at(-1)).toMatchObject({
    status: 'deployed',
    description: expect.stringMatching(/^Rollback/),
  });
  expect(await podsOfStore()).toBe(pod);
  expect(await laptop.run(`${STORE} get pod ${pod} --output name`)).toBe(`pod/${pod}\n`);
  await expectNoLossSince(since);
});

test('a second way in: doctor warns only where a new pod would know one address', async () => {
  expect(await laptop.run(documented('Keep a second way in', 'doctor'))).not.toMatch(ONE_ADDRESS);
  expect(await kiosk.admin('kubectl exec deployment/muster -- muster doctor')).toMatch(ONE_ADDRESS);
});

testSyncRenewal(deployer, 'second');
testSyncGatewayLoss(deployer, [hq, backup]);

const isLinked = (member: MemberJson | undefined) =>
  isHealthy(member) && member?.state.tunnelRelays?.includes('backup') === true;

test('a second way in: a new pod of the store links to the second relay while hq is down', async () => {
  await Promise.all(clusters.map(async (cluster) => cluster.stop()));
  await Promise.all([backup.start(), store.start()]);
  await Promise.all([backup.ready(), store.ready()]);
  await backup.shows('store-17', 'linked to it', isLinked);
  expect(await laptop.until(`${STORE} get nodes --output name`)).toBe('node/shop\n');
});

testSyncRestart(deployer, store);

test('renew: after every pod was deleted, all return from their first Secrets', async () => {
  await Promise.all([hq.start(), kiosk.start()]);
  await Promise.all([hq.ready(), kiosk.ready()]);
  for (const { id } of clusters) await kiosk.shows(id, 'healthy', isHealthy);
  await laptop.until('muster login', ALL_SIGNED_IN);
  expect(await laptop.run('kubectl --context hq get nodes --output name')).toBe('node/main\n');
});

test('remove: a cluster leaves all lists and reports', async () => {
  const remove = `${documented('Remove a cluster').trim()} --yes`;
  await expect(laptop.run(`${remove} --timeout 1s`)).rejects.toMatchObject({ code: 1 });
  await store.admin('helm uninstall muster --wait');
  await laptop.run(remove);

  for (const cluster of [hq, backup, kiosk])
    await cluster.shows('store-17', 'no more', (member) => member === undefined);
  expect(readFileSync(join(laptop.folder, 'acme/clusters.yaml'), 'utf8')).not.toContain('store-17');
  expect(await laptop.run('muster policy status && muster sessions && muster block bob --yes')).not.toContain(
    'store-17',
  );
  await laptop.run('muster login');
  expect(await laptop.run('kubectl config get-contexts --output name')).toBe('backup\nhq\n');
});

testSyncRemoval(deployer);

test('remove: the name of a removed cluster can be invited again', async () => {
  const labels = '--label env=prod --label region=eu';
  await laptop.run(`rm store-17.yaml && muster invite store-17 --outbound ${labels} --output store-17.yaml`);
  await store.install(`${AUTH_SERVER} ${ROLLING} --values target.yaml --wait`);
  await hq.shows(
    'store-17',
    'with its label',
    (member) => isHealthy(member) && member?.state.labels?.['region'] === 'eu',
  );
  await laptop.until('muster login', /^store-17 +alice /m);
  expect(await laptop.run(`${STORE} get nodes --output name`)).toBe('node/shop\n');
});

testSyncNewCluster(deployer, store);
testSyncBlock(deployer);
