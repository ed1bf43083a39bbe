import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import * as z from 'zod';
import { EVENTS_PATH } from '../../../src/memberlist/json/paths.ts';
import { EVENT } from '../../../src/memberlist/json/response-shapes.ts';
import { exampleCommands } from '../../helpers/docs/examples.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { AgentProcess, type MemberJson } from '../../helpers/node/agent-process.ts';
import { lastRelease } from '../../helpers/released/release.ts';
import { LAPTOP_ADDRESS, Node } from '../lab/node.ts';
import { scrapeSidecars } from '../lab/prometheus.ts';
import { DEADLINE_MS, Terminal } from '../lab/terminal.ts';
import { OPERATE_PAGE, REFERENCE, UPGRADE_PAGE, WebServer } from '../lab/web-server.ts';

// The steps follow docs/install/sidecar.md. Those before the tag `full` are in the gate of CI, so keep them short.
const step = procedure();

const LOAD_BALANCER = '10.77.0.121';
/** Long enough for the peer to declare a silent member dead. */
const DETECTION_MS = 12_000;
const OVERRIDES = 'sites/prod-ap/generated/overrides.yaml';
const SETTINGS = 'Change labels and other settings';
const WORKS = /^HTTP\S+ 200 [^]*"peer"/;
const SERVICE_URL = 'https://shop.ap.example.com';

const node = new Node('us');
const admin = Terminal.open('sidecar').with({ KUBECONFIG: node.kubeconfig });
const web = new WebServer(admin, node);
/** The agent of another cluster. */
let peer: AgentProcess;

async function startPeer(): Promise<void> {
  const flags = ['--config', join(admin.folder, 'peer.yaml'), '--gossip-bind', `${LAPTOP_ADDRESS}:7946`];
  peer = await new AgentProcess('peer', flags).ready(DEADLINE_MS);
}

beforeAll(async () => {
  node.addAddress('muster.ap.example.com', LOAD_BALANCER);
  node.addAddress('api.prod-ap.example.com', '10.77.0.122');
  await web.prepare();
  await admin.run(`
    kubectl label namespace shop pod-security.kubernetes.io/enforce=restricted
    ln -s ${resolve('examples')} examples
    muster invite peer --host ${LAPTOP_ADDRESS} > peer.yaml`);
  await startPeer();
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

async function setVariable(assignment: string): Promise<void> {
  await web.kubectl(`set env deployment/web --containers muster ${assignment}`);
  await web.kubectl('rollout status deployment/web');
  await web.settledAt(2);
}

const peerIsStored = async () =>
  admin.until(
    'kubectl get secret muster-agent-state --namespace shop --output jsonpath={.data.state} | base64 -d | gunzip',
    /10\.77\.0\.254/,
  );

/** The values that the peer has shown for a field of the cluster, in order. */
async function valuesOf(field: 'service' | 'label'): Promise<readonly unknown[]> {
  const events = z.array(EVENT).parse(await (await peer.get(EVENTS_PATH)).json());
  const changes = events.filter(({ id }) => id === 'prod-ap').flatMap((event) => event.changes);
  return changes.filter((change) => change.field === field).map(({ to }) => to);
}

/** The changes of the label up to the rollout that changes it. */
let labelsAtStart: readonly unknown[];

step('sidecar: the container beside the agent reads the memberlist on localhost', async () => {
  expect(await web.deploy()).toContain('The agent of prod-ap works, and lists your server.');
  node.assignLoadBalancer('shop', 'muster-agent', LOAD_BALANCER);
  await peerShows('its service is READY', ({ service }) => service?.status === 'READY' && service.url === SERVICE_URL);
  await peerShows('the label', ({ state }) => state.labels['env'] === 'prod');
  expect((await valuesOf('service')).filter((status) => status !== 'READY')).toEqual([]);
  await peerShows('its API server is READY', ({ apiServer }) => apiServer.status === 'READY');
  expect(await web.members()).toMatchObject([
    { id: 'peer', peerState: 'HEALTHY' },
    { id: 'prod-ap', peerState: 'HEALTHY', isLocal: true, state: { labels: { env: 'prod' } } },
  ]);
  const usable: unknown = JSON.parse(await web.follow('Read the memberlist', 'muster services'));
  expect(usable).toEqual([{ id: 'prod-ap', url: SERVICE_URL, labels: { env: 'prod', role: 'primary' } }]);
  expect(await web.follow('Read the memberlist', 'muster members')).toMatch(/^peer /m);
  expect(await web.follow('Check the agent', 'doctor')).toMatch(/^ok +peer /m);
  await web.expectUnharmed();
});

step('sidecar: the consumer prints the usable services', async () => {
  await admin.start('kubectl port-forward deployment/web --namespace shop 7980').prints(/Forwarding/);
  const printed = await admin.start(`env --chdir examples ${exampleCommands().get('Python')}`).prints(/^https:.*\n/m);
  expect(/^https:.*/m.exec(printed)?.[0]).toBe(SERVICE_URL);
});

step('overrides: a label changes, and nothing restarts', async () => {
  const before = await web.pods();
  web.change({ cluster: { labels: { env: 'canary' } } });
  // The command ends with the DNS record, whose address the cloud has assigned by now.
  expect(await web.followAgreeing(SETTINGS, 'muster deploy', OPERATE_PAGE)).toContain(LOAD_BALANCER);
  await peerShows('the new label', ({ state }) => state.labels['env'] === 'canary');
  expect(await web.pods()).toEqual(before);
  await web.expectUnharmed();
});

step('supervision: without its Secret the server rolls out, and the memberlist gives 503 with the cause', async () => {
  await peerIsStored();
  await web.kubectl('delete secret muster-agent');
  await web.restart();
  await web.responds(/^HTTP\S+ 503 [^]*muster\.yaml/);
  await web.expectUnharmed();
});

step('state: with the Secret back, the new pods recover, and list a cluster that has died meanwhile', async () => {
  peer.kill('SIGKILL');
  await peer.exited;
  await web.followAgreeing('The Secret was deleted', '', 'operate/troubleshooting.md');
  await web.responds(WORKS);
  await web.expectUnharmed();
});

step(
  'supervision: agents that crash again and again fire an alert, and fail no request',
  async () => {
    await startPeer();
    const untilResults = await scrapeSidecars(admin, node);
    const crash = 'kill -KILL $(ps -o pid,ppid | awk "\\$2 == 1 { print \\$1 }")';
    for (let round = 0; round < 4; round += 1) {
      await untilResults(`changes(process_start_time_seconds[15m]) == ${round}`, 2);
      for (const pod of await web.pods()) await web.kubectl(`exec ${pod} --container muster -- sh -c '${crash}'`);
      await web.responds(WORKS);
    }
    await untilResults('ALERTS{alertname="MusterAgentRestarts",alertstate="firing"}', 2);
    await web.expectUnharmed();
  },
  { tags: 'full' },
);

step('state: an alert fires while it cannot be stored, and it is stored afterwards', async () => {
  const untilResults = await scrapeSidecars(admin, node);
  await web.kubectl('delete rolebinding/muster-agent-state secret/muster-agent-state');
  await web.restart();
  await untilResults('ALERTS{alertname="MusterStateNotStored",alertstate="firing"} and on (instance) up == 1', 2);
  await web.deploy();
  await peerIsStored();
  await web.expectUnharmed();
});

step('overrides: new pods run with a typo, and keep the published labels and service', async () => {
  // `muster render` would refuse the typo in sites.yaml.
  await admin.run(`sed -i s/labels:/lables:/ ${OVERRIDES}`);
  await expect(web.preflight()).rejects.toThrow(/lables/);
  await web.apply();
  await web.restart();
  await web.responds(WORKS);
  const readiness = 'kubectl exec deployment/web --namespace shop -- wget -qO- http://127.0.0.1:7980/readyz';
  await admin.until(readiness, /lables/);
  await peerShows('its service is READY', ({ service }) => service?.status === 'READY');
  expect(await member()).toMatchObject({ state: { labels: { env: 'canary' } }, service: { url: SERVICE_URL } });
  await web.deploy();
  await admin.until(readiness, /^(?![^]*lables)/);
  await web.expectUnharmed();
});

step('maintenance: it begins without a restart, outlasts the pods, and ends', async () => {
  const heading = 'Take a cluster out for maintenance';
  await peerShows('its service is READY', ({ service }) => service?.status === 'READY');
  const [pods, statuses] = [await web.pods(), await valuesOf('service')];
  web.edit(heading, OPERATE_PAGE);
  await web.deploy();
  await peerShows('the reason', ({ serviceMaintenance }) => serviceMaintenance === 'database upgrade');
  await admin.until(web.documented(heading, 'describe', OPERATE_PAGE), /in maintenance: database upgrade/);
  expect(await web.pods()).toEqual(pods);

  await web.restart();
  await web.responds(WORKS);
  expect((await member())?.service).toMatchObject({ url: SERVICE_URL, status: 'UNKNOWN' });

  await admin.run('sed -i /serviceMaintenance/d sites.yaml');
  await web.deploy();
  await peerShows('its service is READY', ({ service }) => service?.status === 'READY');
  expect(await valuesOf('service')).toEqual([...statuses, 'UNKNOWN', 'READY']);
  await web.expectUnharmed();
});

step('sidecar: the commands of an upgrade roll out a variable of the kustomization', async () => {
  web.edit(SETTINGS, OPERATE_PAGE);
  await web.followAgreeing('Upgrade the sites', '', UPGRADE_PAGE);
  await web.settledAt(2);
  expect(await web.kubectl('exec deployment/web --container muster -- sh -c set')).toMatch(/DEAD_RETENTION='?90d/);
  await peerShows('its service is READY', ({ service }) => service?.status === 'READY');
  await web.expectUnharmed();
  // The next steps break the server on purpose.
  await web.kubectl('delete pod client --now');
});

step(
  'replicas: through a rollout, a scale-down and a killed pod the cluster is alive and its service READY',
  async () => {
    labelsAtStart = await valuesOf('label');
    const serviceAtStart = await valuesOf('service');
    const before = shownAsGone().length;
    await setVariable('MUSTER_LABELS=env=staging,role=primary');
    await peerShows('the new label', ({ state }) => state.labels['env'] === 'staging');

    await web.scale(1);
    await web.scale(2);
    const [victim] = await web.pods();
    await admin.run(`kubectl delete ${victim} --namespace shop --grace-period 0 --force`);
    await web.settledAt(2);

    await delay(DETECTION_MS);
    expect(shownAsGone().slice(before)).toEqual([]);
    expect(await member()).toMatchObject({ peerState: 'HEALTHY', state: { labels: { env: 'staging' } } });
    expect(await valuesOf('service')).toEqual(serviceAtStart);
    expect(await admin.run('kubectl logs --namespace shop -l app=web -c muster --tail -1')).not.toContain(
      'DUPLICATE_ID',
    );
  },
);

step('replicas: the changed label has changed once', async () => {
  expect(await valuesOf('label')).toEqual([...labelsAtStart, 'staging']);
});

step('replicas: all reload a renewed certificate and an API endpoint without a restart', async () => {
  const before = { pods: await web.pods(), gone: shownAsGone().length };
  const endpoint = 'https://api.prod-ap.example.com:6443';
  const replace = web.documented(SETTINGS, 'invite', OPERATE_PAGE);
  await admin.run(replace.replace('--keep-keys', `--api-endpoint ${endpoint}`));
  for (const pod of before.pods) await admin.until(`kubectl logs ${pod} --namespace shop -c muster`, /"RELOADED"/);
  await delay(DETECTION_MS);
  expect({ pods: await web.pods(), gone: shownAsGone().length }).toEqual(before);
  expect(await member()).toMatchObject({ peerState: 'HEALTHY' });
  await peerShows('its endpoint', ({ state }) => state.apiEndpoint === endpoint);
});

step('service: the failure of both replicas shows, and the agent stays HEALTHY', async () => {
  for (const pod of await web.pods()) await web.kubectl(`exec ${pod} --container web -- rm /tmp/healthz`);
  await peerShows('its service is NOT_READY', ({ service }) => service?.status === 'NOT_READY');
  expect(await member()).toMatchObject({
    peerState: 'HEALTHY',
    health: 'DEGRADED',
    service: { url: SERVICE_URL, message: 'the health check returned 404' },
  });
});

step('replicas: scaled to zero, the cluster is DEAD and has not left', async () => {
  await admin.run('kubectl scale deployment web --namespace shop --replicas 0');
  await peerShows('DEAD', ({ peerState }) => peerState === 'DEAD');
  expect(await member()).not.toHaveProperty('left', true);
  expect((await member())?.service).toMatchObject({ url: SERVICE_URL, status: 'UNKNOWN' });
});

async function expectRemoved(): Promise<void> {
  await web.follow('Remove the agent', '', OPERATE_PAGE);
  expect(await web.kubectl('get deployment web --output jsonpath={.spec}')).not.toMatch(/muster/);
  expect(await web.kubectl('get services,secrets,serviceaccounts,configmaps,roles,rolebindings')).not.toMatch(/muster/);
}

step('sidecar: its removal restores the Deployment', async () => {
  await web.kubectl('apply --kustomize base/web');
  await expectRemoved();
});

step('kubectl patch: it goes over the patch of the last release, and runs its image and the new one', async () => {
  const release = lastRelease();
  await node.importRelease(release);
  const withImage = `sed 's|/muster:.*|/muster:${release}|'`;
  await web.follow('Store an invitation in a Secret', '', 'install/own-folders.md');
  await admin.run(`
    git -C ${resolve('.')} show ${release}:deploy/sidecar/patch.yaml | ${withImage} > previous.yaml
    ${withImage} deploy/sidecar/patch.yaml > current.yaml`);
  await web.kubectl('apply --filename deploy/sidecar/objects.yaml');
  node.assignLoadBalancer('shop', 'muster-agent', LOAD_BALANCER);
  // None of them has the objects for the state.
  for (const [index, file] of ['previous.yaml', 'current.yaml', 'deploy/sidecar/patch.yaml'].entries()) {
    await web.kubectl(`patch deployment web --patch-file ${file}`);
    await setVariable(`MUSTER_LABELS=patch=${index}`);
    await peerShows(file, ({ peerState, state }) => peerState === 'HEALTHY' && state.labels['patch'] === `${index}`);
  }
  const before = await web.pods();
  await web.follow('Use kubectl patch', 'objects.yaml', REFERENCE);
  await web.follow('Use kubectl patch', 'patch-file', REFERENCE);
  await peerIsStored();
  expect(await web.pods()).toEqual(before);

  await web.follow('Undo the patch', '', REFERENCE);
  await expectRemoved();
});
