import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import * as z from 'zod';
import { EVENTS_PATH } from '../../src/fleet/paths.ts';
import { EVENT } from '../../src/fleet/response-shapes.ts';
import { AgentProcess, type MemberJson } from '../helpers/agent-process.ts';
import { eventually } from '../helpers/eventually.ts';
import { procedure } from '../helpers/procedure.ts';
import { codeBlock, codeBlocks } from './lab/manual.ts';
import { LAPTOP_ADDRESS, Node } from './lab/node.ts';
import { DEADLINE_MS, Terminal } from './lab/terminal.ts';

// The steps follow docs/guides/sidecar.md from top to bottom.
const step = procedure();

const PAGE = 'guides/sidecar.md';
const LOAD_BALANCER = '10.77.0.121';
/** Long enough for the peer to declare a silent member dead. */
const DETECTION_MS = 12_000;
const PREPARE = 'Prepare the image, the mesh and a server';
/** Somebody's Deployment. It has the port that the agent would take by default. */
const SERVER = 'deploy/sidecar/sample-server.yaml';
const SERVICE_URL = 'https://shop.ap.example.com';

const node = new Node('us');
const admin = Terminal.open('sidecar').with({ KUBECONFIG: node.kubeconfig });
/** The agent of another cluster. */
let peer: AgentProcess;

beforeAll(async () => {
  node.addAddress('muster.ap.example.com', LOAD_BALANCER);
  node.addAddress('api.prod-ap.example.com', '10.77.0.122');
  // The nodes reach no registry.
  admin.write('web.yaml', readFileSync(SERVER, 'utf8').replace(/busybox:\S+/, 'registry.example.com/busybox:1'));
  await admin.run(`
    ${codeBlock(PAGE, PREPARE, 'sh', 'muster init')}
    ${codeBlock(PAGE, PREPARE, 'sh', SERVER).replace(SERVER, 'web.yaml')}
    kubectl label namespace shop pod-security.kubernetes.io/enforce=restricted
    ln -s ${resolve('examples')} examples
    muster invite peer --host ${LAPTOP_ADDRESS} > peer.yaml`);
  const flags = ['--config', join(admin.folder, 'peer.yaml'), '--gossip-bind', `${LAPTOP_ADDRESS}:7946`];
  peer = await new AgentProcess('peer', flags).ready(DEADLINE_MS);
});
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => void process.stderr.write(`${node.describe('shop')}\n${peer.describe()}\n`));
});
afterAll(() => peer.kill('SIGKILL'));

const member = async () => (await peer.memberlist()).find(({ id }) => id === 'prod-ap');
const peerShows = async (what: string, until: (shown: MemberJson) => boolean) =>
  eventually({ what, deadlineMs: DEADLINE_MS, read: member, until: (shown) => shown !== undefined && until(shown) });
const shownAsGone = () =>
  peer.log.filter((line) => line['member'] === 'prod-ap' && (line['to'] === 'DEAD' || line['left'] === true));
const pods = async () =>
  (await admin.run('kubectl get pods --namespace shop --selector app=web --output name')).split('\n').filter(Boolean);

const breakServer = async (pod: string | undefined) =>
  admin.run(`kubectl exec ${pod} --namespace shop --container web -- rm -f /tmp/healthz`);

/** The values that the peer has shown for a field of the cluster, in order. */
async function valuesOf(field: 'service' | 'label'): Promise<readonly unknown[]> {
  const events = z.array(EVENT).parse(await (await peer.get(EVENTS_PATH)).json());
  const changes = events.filter(({ id }) => id === 'prod-ap').flatMap((event) => event.changes);
  return changes.filter((change) => change.field === field).map(({ to }) => to);
}

/** The changes of the service up to its first `READY`. */
let serviceAtStart: readonly unknown[];
/** The changes of the label up to the first rollout that changes it. */
let labelsAtStart: readonly unknown[];

/** Waits until so many pods are ready, and all others have ended. */
async function settledAt(count: number): Promise<void> {
  const table = 'kubectl get pods --namespace shop --selector app=web --no-headers';
  await admin.until(table, new RegExp(`^(?:\\S+ +2/2 +Running .*\\n){${count}}$`));
}

step('sidecar: the container beside the agent reads the memberlist on localhost', async () => {
  for (const commands of codeBlocks(PAGE, 'Add the agent', 'sh')) {
    await admin.run(commands);
    if (commands.includes('objects.yaml')) node.assignLoadBalancer('shop', 'muster-agent', LOAD_BALANCER);
  }
  await settledAt(2);
  await peerShows('its service is READY', ({ service }) => service?.status === 'READY' && service.url === SERVICE_URL);
  await peerShows('the label', ({ state }) => state.labels['env'] === 'prod');
  [serviceAtStart, labelsAtStart] = [await valuesOf('service'), await valuesOf('label')];
  expect(serviceAtStart.filter((status) => status !== 'READY')).toEqual([]);
  await peerShows('its API server is READY', ({ apiServer }) => apiServer.status === 'READY');
  const members = JSON.parse(
    await admin.run(codeBlock(PAGE, 'Read the memberlist', 'sh', 'memberlist\n')),
  ) as MemberJson[];
  expect(members).toMatchObject([
    { id: 'peer', peerState: 'HEALTHY' },
    { id: 'prod-ap', peerState: 'HEALTHY', isLocal: true, state: { labels: { env: 'prod' } } },
  ]);
  const usable: unknown = JSON.parse(await admin.run(codeBlock(PAGE, 'Read the memberlist', 'sh', 'service=READY')));
  expect(usable).toMatchObject([{ id: 'prod-ap', service: { url: SERVICE_URL, status: 'READY' } }]);
  expect(await admin.run(codeBlock(PAGE, 'Read the memberlist', 'sh', 'doctor'))).toMatch(/^peer /m);
});

step('sidecar: the consumer prints the usable services', async () => {
  await admin.start(codeBlock(PAGE, 'Run a consumer', 'sh', 'port-forward')).prints(/Forwarding/);
  const printed = await admin.start(`env ${codeBlock(PAGE, 'Run a consumer', 'sh', 'python3')}`).prints(/^\{.*\}$/m);
  expect(JSON.parse(/^\{.*\}$/m.exec(printed)?.[0] ?? '')).toEqual({ 'prod-ap': SERVICE_URL });
});

step(
  'replicas: through a rollout, a scale-down and a killed pod the cluster is alive and its service READY',
  async () => {
    // Until its load balancer had an address, the peer could not reach the cluster.
    const before = shownAsGone().length;
    await admin.run(codeBlock(PAGE, 'Change labels and other settings', 'sh', 'set env'));
    await settledAt(2);
    await peerShows('the new label', ({ state }) => state.labels['env'] === 'staging');

    await admin.run('kubectl scale deployment web --namespace shop --replicas 1');
    await settledAt(1);
    await admin.run('kubectl scale deployment web --namespace shop --replicas 2');
    await settledAt(2);
    const [victim] = await pods();
    await admin.run(`kubectl delete ${victim} --namespace shop --grace-period 0 --force`);
    await settledAt(2);

    await delay(DETECTION_MS);
    expect(shownAsGone().slice(before)).toEqual([]);
    expect(await member()).toMatchObject({ peerState: 'HEALTHY', state: { labels: { env: 'staging' } } });
    expect(await valuesOf('service')).toEqual(serviceAtStart);
    expect(await admin.run('kubectl logs --namespace shop -l app=web -c muster --tail -1')).not.toContain(
      'DUPLICATE_ID',
    );
  },
);

step('replicas: idle replicas raise no version', async () => {
  const before = await member();
  // Longer than the 30 s after which a replica publishes fields that differ.
  await delay(35_000);
  expect((await member())?.version).toBe(before?.version);
});

step('replicas: the changed label has changed once', async () => {
  expect(await valuesOf('label')).toEqual([...labelsAtStart, 'staging']);
});

step('replicas: all reload a renewed certificate without a restart', async () => {
  const before = { pods: await pods(), gone: shownAsGone().length };
  // For the next step, which would otherwise wait as long again.
  await breakServer(before.pods[0]);
  await admin.run(codeBlock(PAGE, 'Change labels and other settings', 'sh', 'invite').replace(' --keep-keys', ''));
  for (const pod of before.pods) await admin.until(`kubectl logs ${pod} --namespace shop -c muster`, /"RELOADED"/);
  await delay(DETECTION_MS);
  expect({ pods: await pods(), gone: shownAsGone().length }).toEqual(before);
  expect(await member()).toMatchObject({ peerState: 'HEALTHY' });
});

step('service: it stays READY while the server of one replica fails', async () => {
  const [broken] = await pods();
  await admin.until(`kubectl logs ${broken} --namespace shop -c muster`, /"SERVICE_FAILING"/);
  await delay(DETECTION_MS);
  expect(await valuesOf('service')).toEqual(serviceAtStart);
  expect((await member())?.service?.status).toBe('READY');
});

step('service: the failure of both replicas shows, and the agent stays HEALTHY', async () => {
  await breakServer((await pods())[1]);
  await peerShows('its service is NOT_READY', ({ service }) => service?.status === 'NOT_READY');
  expect(await member()).toMatchObject({
    peerState: 'HEALTHY',
    health: 'DEGRADED',
    service: { url: SERVICE_URL, message: 'it answers 404' },
  });
});

step('replicas: scaled to zero, the cluster is DEAD and has not left', async () => {
  await admin.run('kubectl scale deployment web --namespace shop --replicas 0');
  await peerShows('DEAD', ({ peerState }) => peerState === 'DEAD');
  expect(await member()).not.toHaveProperty('left', true);
  expect((await member())?.service).toEqual({ url: SERVICE_URL, status: 'UNKNOWN' });
});

step('sidecar: its removal restores the Deployment', async () => {
  await admin.run(codeBlock(PAGE, 'Remove the agent', 'sh'));
  expect(await admin.run('kubectl get deployment web --namespace shop --output jsonpath={.spec}')).not.toMatch(
    /muster/,
  );
  expect(await admin.run('kubectl get services,secrets,serviceaccounts --namespace shop')).not.toMatch(/muster/);
});
