import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, assert, beforeAll, beforeEach, expect } from 'vitest';
import { version } from '../../../src/platform/process/version.ts';
import { inviteBriefly } from '../../helpers/admin/invite-briefly.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import type { MemberJson } from '../../helpers/node/agent-process.ts';
import { lastRelease } from '../../helpers/released/release.ts';
import { Deployer, hostOf, targetValues } from '../lab/deployer.ts';
import { codeBlock, commandsOf } from '../lab/manual.ts';
import { Node } from '../lab/node.ts';
import { editSettings } from '../lab/settings.ts';
import {
  testSyncBlock,
  testSyncGatewayLoss,
  testSyncNewCluster,
  testSyncRemoval,
  testSyncRenewal,
  testSyncRestart,
  testSyncStart,
} from '../lab/sync.ts';
import { type Command, DEADLINE_MS, Terminal } from '../lab/terminal.ts';

// The steps follow docs/sign-in/operate.md. The renewal comes first, so that all later pods start with certificates
// that have expired.
const step = procedure();

const PAGE = 'sign-in/operate.md';
const PREPARE = 'Prepare for upgrades through Muster';
const UPGRADE = 'Upgrade a cluster';
/**
 * Of the first certificates. The fleet must be installed, renewed and upgraded in this time; a slow machine begins
 * again with the next.
 */
const LIFETIMES_MS = [200_000, 400_000];
const CHART = 'deploy/helm/muster';
const AUTH_SERVER = '--set kubernetes.authServer.enabled=true';
const ROLLING = '--set kubernetes.rollingUpdate=true';
const STORE = 'kubectl --context store-17 --namespace muster';
const ALL_SIGNED_IN = /^hq +alice [^]*^backup +alice [^]*^store-17 +alice /m;
const ONE_ADDRESS = /^warning +joining .*muster\.hq\.example\.org/m;

const laptop = Terminal.open('operate');
const [hqNode, backupNode, storeNode] = [new Node('main'), new Node('spare'), new Node('shop')];
const nodes = [hqNode, backupNode, storeNode];

/** A release of the chart. Its administrator works behind the firewall of the node. */
class Cluster {
  readonly id: string;
  readonly node: Node;
  readonly namespace: string;
  /** The address, which an outbound cluster lacks. */
  readonly loadBalancer: string;

  constructor(id: string, node: Node, { namespace = 'muster', loadBalancer = '' } = {}) {
    this.id = id;
    this.node = node;
    this.namespace = namespace;
    this.loadBalancer = loadBalancer;
  }

  async admin(command: string): Promise<string> {
    const terminal = laptop.at(this.node).with({ KUBECONFIG: this.node.kubeconfig });
    return terminal.run(command.replaceAll(/\b(?:kubectl|helm) /g, `$&--namespace ${this.namespace} `));
  }

  async install(flags: string, chart = CHART): Promise<void> {
    const image = '--set kubernetes.image.repository=registry.example.com/muster';
    await this.admin(`helm install muster ${chart} --values acme/${this.id}.yaml --create-namespace ${image} ${flags}`);
  }

  async uninstall(): Promise<void> {
    await this.admin('helm uninstall muster --wait && kubectl delete pods --all');
  }

  /** Does the work of the cloud provider. */
  expose(): void {
    this.node.assignLoadBalancer(this.namespace, 'muster-gossip', this.loadBalancer);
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

const hq = new Cluster('hq', hqNode, { loadBalancer: '10.77.0.141' });
const backup = new Cluster('backup', backupNode, { loadBalancer: '10.77.0.142' });
const store = new Cluster('store-17', storeNode);
/** It has no auth server. */
const kiosk = new Cluster('kiosk', storeNode, { namespace: 'kiosk' });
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

/** Waits no longer than the first certificates last. */
const untilExpiry = async (script: string, expected?: RegExp) =>
  laptop.until(script, expected, firstExpiry - Date.now());

async function installFleet(lifetimeMs: number): Promise<void> {
  await laptop.run('muster init acme --user alice');
  const folder = join(laptop.folder, 'acme');
  appendFileSync(join(folder, 'policy.yaml'), codeBlock(PAGE, PREPARE, 'yaml', 'reasonRequired'));
  editSettings(laptop, 'sign-in/quick-start.md', 'Set up three clusters');
  editSettings(laptop, PAGE, PREPARE);
  const chartOfRelease = await storeNode.importRelease(lastRelease());

  firstExpiry = Date.now() + lifetimeMs;
  laptop.write('acme/hq.yaml', await inviteBriefly(folder, 'hq', { host: hostOf('hq') }, firstExpiry));
  laptop.write('acme/kiosk.yaml', await inviteBriefly(folder, 'kiosk', { outbound: true }, firstExpiry));
  laptop.write(
    'acme/store-17.yaml',
    await inviteBriefly(folder, 'store-17', { outbound: true, label: ['env=prod'] }, firstExpiry),
  );
  await Promise.all([
    hq.install(AUTH_SERVER).then(() => hq.expose()),
    // The kiosk stores nothing, so each of its pods starts from the invitation alone.
    kiosk.install(`${ROLLING} --set kubernetes.state.enabled=false`),
    store.install(
      `${AUTH_SERVER} --values admin.yaml --set-string kubernetes.image.tag=${lastRelease()}`,
      chartOfRelease,
    ),
  ]);
  await untilExpiry('muster policy apply acme/policy.yaml --yes', /In force in 3 of 3/);
  await untilExpiry(
    `muster login https://${hostOf('hq')}:8443 --ca acme/ca.crt --key acme/user.key`,
    /^store-17 +alice /m,
  );
}

async function renewAll(): Promise<void> {
  const renew = `${documented('Renew the certificates').trim()} --yes --timeout 5s`;
  await untilExpiry(renew, /(?:Renewed|Up to date) in 3 of 3 clusters\./);
}

async function upgradeStore(): Promise<void> {
  await laptop.run(documented(UPGRADE, 'muster login').split('\n')[0] ?? '');
  const [helm = '', kubectl = ''] = commandsOf(documented(UPGRADE, 'rollout status'));
  await laptop.run(helm);
  await untilExpiry(kubectl);
  expect((await revisions()).map(({ status }) => status)).toEqual(['superseded', 'deployed']);
  await hq.shows('store-17', 'upgraded', (member) => isHealthy(member) && member?.state.musterVersion === version);
  await untilExpiry(`${STORE} get pods --output name`, /^\S+\n$/);
}

/**
 * @returns a watch of the store that has begun before the first expiry, or nothing if the machine was too slow for that
 */
async function renewInTime(lifetimeMs: number): Promise<Command | undefined> {
  firstExpiry = Infinity;
  try {
    await installFleet(lifetimeMs);
    await renewAll();
    await upgradeStore();
    const watch = laptop.start(`${STORE} get configmaps --watch`);
    await watch.prints(/kube-root-ca/);
    if (Date.now() < firstExpiry) return watch;
  } catch (error) {
    if (Date.now() < firstExpiry || lifetimeMs === LIFETIMES_MS.at(-1)) throw error;
    process.stderr.write(`Certificates of ${lifetimeMs / 1_000} s have expired too early: ${String(error)}\n`);
  }
  await Promise.all([hq, store, kiosk].map(async (cluster) => cluster.uninstall()));
  await laptop.run('rm -rf acme .config .kube');
  return undefined;
}

beforeAll(async () => {
  await Promise.all(nodes.map(async (node) => node.start()));
  storeNode.dropInbound();
  hqNode.addAddress(hostOf('hq'), hq.loadBalancer);
  backupNode.addAddress(hostOf('backup'), backup.loadBalancer);
  laptop.write('admin.yaml', codeBlock(PAGE, PREPARE, 'yaml', 'grantableRoles'));
  laptop.write('target.yaml', targetValues());
});
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    for (const { node, namespace } of clusters) process.stderr.write(`${node.describe(namespace)}\n`);
  });
});
afterAll(async () => void (await Promise.all(nodes.map(async (node) => node.stop()))));

step(
  'renew: a fleet with a store of the last release is renewed and upgraded, and its tunnels and logins go on past the first expiry',
  async () => {
    let watch: Command | undefined;
    for (const lifetimeMs of LIFETIMES_MS) watch ??= await renewInTime(lifetimeMs);
    assert(watch !== undefined, 'the first certificates are still valid');
    const since = new Date();

    // The second relay is installed meanwhile.
    expect(await laptop.run(documented('Keep a second way in', 'doctor'))).toMatch(ONE_ADDRESS);
    await laptop.run(documented('Keep a second way in', 'muster invite'));
    await backup.install(`${AUTH_SERVER} --values target.yaml`);
    backup.expose();
    await backup.ready();
    // A connection with an expired certificate is closed within a few cycles, and its member is dead some seconds
    // later.
    await delay(Math.max(0, firstExpiry + 15_000 - Date.now()));

    await store.admin('kubectl create configmap after-the-expiry');
    await watch.prints(/after-the-expiry/);
    await expectNoLossSince(since);
    expect(await laptop.run('muster login')).toMatch(ALL_SIGNED_IN);
  },
);

testSyncStart(step, deployer, hq);

step(
  'upgrade: helm upgrade --wait through Muster succeeds twice in a row, and nobody shows the store as dead or stopped',
  async () => {
    const [login = '', invite = '', helm = ''] = commandsOf(documented(UPGRADE, 'muster login'));
    await laptop.run(login);
    // On a copy, because later steps need the expired certificates in the store's Secret.
    await laptop.run(`cp acme/store-17.yaml copy.yaml && ${invite.replace('acme/store-17.yaml', 'copy.yaml')}`);
    const since = new Date();
    const pods = new Set([await podsOfStore()]);
    for (const round of [1, 2]) {
      await laptop.run(`${helm} --set-string kubernetes.podAnnotations.round=${round}`);
      pods.add(await podsOfStore());
    }
    expect(pods.size).toBe(3);
    const history = (await revisions()).slice(2).map(({ description }) => description);
    expect(history).toEqual(['Upgrade complete', 'Upgrade complete']);
    await expectNoLossSince(since);
  },
);

testSyncRenewal(step, deployer, 'first');

for (const [what, value] of [
  ['image tag', 'kubernetes.image.tag=missing'],
  ['proxy', 'kubernetes.proxy.url=http://10.77.0.254:9'],
]) {
  step(`upgrade: with a wrong ${what} the store stays reachable, and Helm rolls back`, async () => {
    const [, , helm = ''] = commandsOf(documented(UPGRADE, 'muster login'));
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
}

step('a second way in: doctor warns only where a new pod would know one address', async () => {
  expect(await laptop.run(documented('Keep a second way in', 'doctor'))).not.toMatch(ONE_ADDRESS);
  expect(await kiosk.admin('kubectl exec deployment/muster -- muster doctor')).toMatch(ONE_ADDRESS);
});

testSyncRenewal(step, deployer, 'second');
testSyncGatewayLoss(step, deployer, [hq, backup]);

const isLinked = (member: MemberJson | undefined) =>
  isHealthy(member) && member?.state.tunnelRelays?.includes('backup') === true;

step('a second way in: a new pod of the store links to the second relay while hq is down', async () => {
  await Promise.all(clusters.map(async (cluster) => cluster.stop()));
  await Promise.all([backup.start(), store.start()]);
  await Promise.all([backup.ready(), store.ready()]);
  await backup.shows('store-17', 'linked to it', isLinked);
  expect(await laptop.until(`${STORE} get nodes --output name`)).toBe('node/shop\n');
});

testSyncRestart(step, deployer, store);

step('renew: after every pod was deleted, all return from their first Secrets', async () => {
  await Promise.all([hq.start(), kiosk.start()]);
  await Promise.all([hq.ready(), kiosk.ready()]);
  for (const { id } of clusters) await kiosk.shows(id, 'healthy', isHealthy);
  await laptop.until('muster login', ALL_SIGNED_IN);
  expect(await laptop.run('kubectl --context hq get nodes --output name')).toBe('node/main\n');
});

step('remove: a cluster leaves all lists and reports', async () => {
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

testSyncRemoval(step, deployer);

step('remove: the name of a removed cluster can be invited again', async () => {
  const labels = '--label env=prod --label region=eu';
  await laptop.run(`rm acme/store-17.yaml && muster invite store-17 --outbound ${labels} --output acme/store-17.yaml`);
  await store.install(`${AUTH_SERVER} ${ROLLING} --values target.yaml --wait`);
  await hq.shows(
    'store-17',
    'with its label',
    (member) => isHealthy(member) && member?.state.labels?.['region'] === 'eu',
  );
  await laptop.until('muster login', /^store-17 +alice /m);
  expect(await laptop.run(`${STORE} get nodes --output name`)).toBe('node/shop\n');
});

testSyncNewCluster(step, deployer);
testSyncBlock(step, deployer);
