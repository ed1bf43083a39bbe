import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import * as z from 'zod';
import { EVENTS_PATH, SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { EVENT } from '../../../src/memberlist/json/response-shapes.ts';
import { version as currentVersion } from '../../../src/platform/process/version.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { AgentProcess } from '../../helpers/node/agent-process.ts';
import { lastRelease, lastVersion } from '../../helpers/released/release.ts';
import { Ingress } from '../lab/ingress.ts';
import { LAPTOP_ADDRESS, Node, releaseFolder } from '../lab/node.ts';
import { DEADLINE_MS, Terminal } from '../lab/terminal.ts';
import { HELM_PAGE, UPGRADE_PAGE, WebServer } from '../lab/web-server.ts';

// Sidecars that find each other through CoreDNS. The site begins with the command and the image of the last release.
const step = procedure();

const RESTORE_PAGE = 'operate/backup.md';
const RELEASE = lastRelease();
const ID = 'prod-sa';
const HOST = 'muster.market.example.com';
const LOAD_BALANCER = '10.77.0.171';
const INGRESS = '10.77.0.172';
const PUBLIC_NAME = 'market.ap.example.com';
const SERVICE_URL = `https://${PUBLIC_NAME}`;
const IMAGE = 'registry.example.com/muster';
/** Longer than a question about the service, and than the 30 s after which a replica publishes fields that differ. */
const WATCH_MS = 35_000;
const POLLING = { timeout: DEADLINE_MS, interval: 100 };

const node = new Node('us');
const admin = Terminal.open('siblings').with({ KUBECONFIG: node.kubeconfig });
const serverIn = (namespace: string) => new WebServer(admin, node, { id: ID, namespace, workload: 'deployment/web' });
const [web, copy] = [serverIn('market'), serverIn('drill')];
const ingress = new Ingress(admin, node);
/** The agent of another cluster. */
let peer: AgentProcess;

const member = async () => (await peer.memberlist()).find(({ id }) => id === ID);
const listed = async () => ((await (await peer.get(SERVICES_PATH)).json()) as { url: string }[]).map(({ url }) => url);
const peerLists = async (...urls: readonly string[]) => expect.poll(listed, POLLING).toEqual(urls);
const logs = async () => web.kubectl('logs --selector app=web --container muster --tail -1');

/** Reads `/services` in each pod, which makes its agent watch the first entries and store what it finds. */
async function expectOwnListed(): Promise<void> {
  for (const pod of await web.pods()) {
    const read = async () => web.kubectl(`exec ${pod} -c web -- wget -qO- http://127.0.0.1:7980${SERVICES_PATH}`);
    await expect.poll(read, POLLING).toContain(`"id":"${ID}"`);
  }
}

/** The statuses of the service that the peer has shown, in order. Unlike a poll, its events miss no gap. */
async function statuses(): Promise<readonly unknown[]> {
  const events = z.array(EVENT).parse(await (await peer.get(EVENTS_PATH)).json());
  const changes = events.filter(({ id }) => id === ID).flatMap((event) => event.changes);
  return changes.filter(({ field }) => field === 'service').map(({ to }) => to);
}

async function expectNoGap(action: () => Promise<void>): Promise<void> {
  const before = await statuses();
  await action();
  expect(await statuses()).toEqual(before);
  expect(await listed()).toHaveLength(1);
}

async function setServers(state: 'working' | 'failing', pods: readonly string[]): Promise<void> {
  const command = state === 'working' ? 'echo ok >/tmp/healthz' : 'rm -f /tmp/healthz';
  await Promise.all(pods.map(async (pod) => web.kubectl(`exec ${pod} --container web -- sh -c '${command}'`)));
}

const countReloads = async () => (await logs()).split('"RELOADED"').length;

/** Deploys the site, and waits until both agents have reloaded the overrides. */
async function reload(): Promise<void> {
  const before = await countReloads();
  await web.deploy();
  await expect.poll(countReloads, { ...POLLING, interval: 2_000 }).toBe(before + 2);
}

/** A question through the mesh is a new version that is still READY, so the versions show which way the agents took. */
async function expectWithdrawalWithoutQuestion(fail: () => Promise<void> | void): Promise<void> {
  const readyVersions = new Set([(await member())?.version]);
  await fail();
  await eventually({
    what: 'the service is no longer READY',
    read: async () => {
      const shown = await member();
      if (shown?.service?.status === 'READY') readyVersions.add(shown.version);
      return shown?.service?.status;
    },
    until: (status) => status !== 'READY',
  });
  expect(await listed()).toEqual([]);
  expect([...readyVersions]).toHaveLength(1);
}

/** Upgrades the site or rolls it back, with the installed command. */
async function rollTo(version: string): Promise<void> {
  web.change({ image: `${IMAGE}:${version}` });
  await web.followAgreeing('Upgrade the sites', '', UPGRADE_PAGE);
  await web.settledAt(2);
  await web.responds(/^HTTP\S+ 200 [^]*"peer"/);
  const images = await web.kubectl('get pods --selector app=web --output jsonpath={..spec.initContainers[*].image}');
  expect(images).toBe(`${IMAGE}:${version} ${IMAGE}:${version}`);
  await expect.poll(async () => (await member())?.state.musterVersion, POLLING).toContain(version);
}

/** Renders the site for another namespace and URL while it runs the commands of a restore. */
async function restoreIn(namespace: string, commands: string): Promise<void> {
  web.change({ namespace, cluster: { serviceUrl: `https://${namespace}.ap.example.com` } });
  await web.render();
  await admin.run(commands);
  web.change({ namespace: 'market', cluster: { serviceUrl: SERVICE_URL } });
  await web.render();
}

beforeAll(async () => {
  node.addAddress(HOST, LOAD_BALANCER);
  admin.installPackage(releaseFolder(RELEASE));
  const labelled = `--set-json 'deploymentLabels={"muster.internal/sidecar":"true"}'`;
  await Promise.all([node.importRelease(RELEASE), web.prepare(labelled), ingress.start(PUBLIC_NAME, INGRESS)]);
  await node.tagImage(`${IMAGE}:${RELEASE}`, `${IMAGE}:${lastVersion()}`);
  await admin.run(`muster invite peer --host ${LAPTOP_ADDRESS} --gossip-port 7971 --output peer.yaml`);
  const flags = ['--config', join(admin.folder, 'peer.yaml'), '--gossip-bind', `${LAPTOP_ADDRESS}:7971`];
  peer = await new AgentProcess('peer', flags).ready(DEADLINE_MS);
  web.change({ host: HOST, image: `${IMAGE}:${lastVersion()}` });
  await web.deploy();
  node.assignLoadBalancer('market', 'muster-agent', LOAD_BALANCER);
});
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(`${node.describe('market')}\n${node.describe('drill')}\n${peer.describe()}\n`);
  });
});
afterAll(async () => {
  ingress.stop();
  peer.kill('SIGKILL');
  await admin.run('kubectl delete namespace market rehearsal drill second --ignore-not-found --wait=false');
});

step('upgrade: a site that the last release has deployed is upgraded without a gap or a failed request', async () => {
  await peerLists(SERVICE_URL);
  expect((await member())?.state.musterVersion).toContain(lastVersion());
  await expectOwnListed();
  expect(await admin.run('muster --version')).toContain(lastVersion());
  admin.installPackage('.');
  await expectNoGap(async () => rollTo(currentVersion));
  await web.expectUnharmed();
});

step('rollout: settled pods with a tolerance of 2 s are replaced without a gap, and no new pod is a copy', async () => {
  await expectNoGap(async () => {
    web.edit('Fail over faster', 'operate/tuning.md');
    await reload();
    await web.siblingsSettledAt(2);
    // With this variable, the new pods trust the certificate of the ingress.
    await web.kubectl('set env deployment/web -c muster NODE_EXTRA_CA_CERTS=/etc/muster/kubernetes/ca.crt');
    await web.kubectl('rollout status deployment/web');
    await web.settledAt(2);
    await web.siblingsSettledAt(2);
  });
  expect(await logs()).not.toContain('REPLICA_IS_COPY');
  await web.expectUnharmed();
  // The next steps break the server on purpose.
  await web.kubectl('delete pod client --now');
});

step('failover: when the last server fails, the cluster leaves without a question, and it returns', async () => {
  web.change({ cluster: { serviceTolerance: '0s' } });
  await reload();
  const pods = await web.pods();
  await setServers('failing', pods.slice(1));
  await admin.until('kubectl logs --namespace market -l app=web -c muster --tail -1', /"SERVICE_FAILING"/);
  await expectWithdrawalWithoutQuestion(async () => setServers('failing', pods));
  await setServers('working', pods);
  await peerLists(SERVICE_URL);
});

step(
  'pipeline: its check fails on a wrong port that was only just applied, and passes after the correction',
  async () => {
    const check = web.documented('Check the agent', '', HELM_PAGE);
    const pipeline = `muster render\n${web.pipeline}\n${check}`;
    web.change({ cluster: { serviceCheckUrl: 'http://127.0.0.1:8081/healthz' } });
    await expect(admin.run(pipeline.replace('--timeout 1m', '--timeout 10s'))).rejects.toThrow(
      /the server beside this agent (?:is not usable|has no health check)/,
    );
    await peerLists();
    web.change({ cluster: { serviceCheckUrl: undefined } });
    await admin.run(pipeline);
    await peerLists(SERVICE_URL);
  },
);

step('drill: a restore without the Secrets starts the server, and the mesh sees nothing of it', async () => {
  const rehearsal = serverIn('rehearsal');
  const before = await member();
  const restore = rehearsal.documented('Restore a lost cluster', '', RESTORE_PAGE);
  await restoreIn('rehearsal', restore.replace(/.*muster-backup.*/, ''));
  await rehearsal.settledAt(2);
  await rehearsal.responds(/^HTTP\S+ 503 [^]*muster\.yaml/);
  await rehearsal.scale(0);
  expect(await member()).toMatchObject({ version: before?.version, service: { url: SERVICE_URL, status: 'READY' } });
});

step('copy: a restore in a second namespace publishes nothing, says why, and serves its readers', async () => {
  const before = await member();
  await web.follow('Back up', '', RESTORE_PAGE);
  await restoreIn('drill', copy.documented('Restore a lost cluster', '', RESTORE_PAGE));
  await copy.settledAt(2);
  for (const pod of await copy.pods()) {
    await admin.until(`kubectl logs ${pod} --namespace drill --container muster`, /"REPLICA_IS_COPY"/);
  }
  await copy.responds(/^HTTP\S+ 200 [^]*"peer"/);
  const report = await copy.kubectl('exec deployment/web -c muster -- muster doctor || true');
  expect(report).toMatch(/is a copy.*keep both, see docs\/operate\/backup\.md/);
  await delay(WATCH_MS);
  expect(await member()).toMatchObject({ version: before?.version, service: { url: SERVICE_URL, status: 'READY' } });
  expect(await logs()).not.toContain('REPLICA_IS_COPY');
});

step('copy: its working servers do not hide a failure of the original', async () => {
  const [pods, before] = [await web.pods(), await statuses()];
  await setServers('failing', pods);
  await expect.poll(async () => (await member())?.service?.status, POLLING).toBe('NOT_READY');
  expect((await statuses()).slice(before.length)).not.toContain('READY');
  await setServers('working', pods);
  await peerLists(SERVICE_URL);
  await Promise.all([web.settledAt(2), copy.scale(0)]);
});

step('failover: a scale-down has no gap, and the only pod then withdraws without a question', async () => {
  await expectNoGap(async () => {
    await web.scale(1);
    await Promise.all([web.siblingsSettledAt(1), delay(WATCH_MS)]);
  });
  const pods = await web.pods();
  await expectWithdrawalWithoutQuestion(async () => setServers('failing', pods));
  await setServers('working', pods);
  await peerLists(SERVICE_URL);
});

step('rollback: the last release takes over without a gap, and hands back', async () => {
  await expectNoGap(async () => {
    await expectOwnListed();
    await rollTo(lastVersion());
    await expectOwnListed();
    await rollTo(currentVersion);
  });
});
