import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { inviteBriefly } from '../../helpers/admin/invite-briefly.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { AgentProcess, type MemberJson } from '../../helpers/node/agent-process.ts';
import { INSTALL_PAGE } from '../lab/installation.ts';
import { codeBlock } from '../lab/manual.ts';
import { Node } from '../lab/node.ts';
import { DEADLINE_MS, Terminal } from '../lab/terminal.ts';
import { OPERATE_PAGE, WebServer } from '../lab/web-server.ts';

// The steps follow docs/operate/everyday.md. hq has the chart, and is the relay. store-17 is an outbound sidecar in a
// StatefulSet that runs as root. The other clusters are processes that store nothing.
const step = procedure();

const LOAD_BALANCER = '10.77.0.151';
const HOST = 'muster.hq.example.net';
/** Of the store's first certificate. On a slow machine its pods start with an expired one, which the steps allow. */
const LIFETIME_MS = 60_000;
/** Without supervision, an agent that starts with an expired certificate exits after a minute. */
const PAST_EXIT_MS = 65_000;
const POLLING = { timeout: DEADLINE_MS, interval: 2_000 };

const node = new Node('us');
// On the node, because another test forwards the same port on the laptop.
const admin = Terminal.open('without-sign-in').at(node).with({ KUBECONFIG: node.kubeconfig });
const store = new WebServer(admin, node, { id: 'store-17', namespace: 'till', workload: 'statefulset/web' });
const others = new Map<string, AgentProcess>();

const inHq = async (args: string) => admin.run(`kubectl --namespace hq ${args}`);
const installHq = async () =>
  admin.run('helm upgrade --install muster deploy/helm/muster -n hq --create-namespace -f hq.yaml -f settings.yaml');
const statesOf = (members: readonly MemberJson[]) =>
  Object.fromEntries(members.map(({ id, peerState }) => [id, peerState]));

async function membersOfHq(): Promise<readonly MemberJson[]> {
  return JSON.parse(
    await inHq('exec deployment/muster -- wget -qO- http://127.0.0.1:8080/api/v1alpha1/memberlist'),
  ) as MemberJson[];
}

const statesOfBoth = async () => [statesOf(await membersOfHq()), statesOf(await store.members())];

async function expectBothShow(states: Readonly<Record<string, string>>): Promise<void> {
  await expect.poll(statesOfBoth, POLLING).toEqual([states, states]);
}

async function startOther(id: string): Promise<AgentProcess> {
  const agent = new AgentProcess(id, ['--config', join(admin.folder, `${id}.yaml`)]);
  others.set(id, agent);
  return agent.ready(DEADLINE_MS);
}

async function forwardPort(flags = ''): Promise<void> {
  await admin.start(`${store.documented('Reach an agent', '', OPERATE_PAGE).trim()} ${flags}`).prints(/Forwarding/);
}

const confirm = async (heading: string) =>
  admin.run(`${store.documented(heading, '', OPERATE_PAGE).trim()} --yes 2>&1`);

beforeAll(async () => {
  node.addAddress(HOST, LOAD_BALANCER);
  await store.prepare('--set kind=StatefulSet,user=0');
  store.edit('Add a cluster behind NAT', 'install/networking.md');
  store.change({ host: undefined, readers: false });
  await store.render();
  admin.write('settings.yaml', codeBlock(INSTALL_PAGE, 'Install the chart', 'yaml'));
  await admin.run(`muster invite hq --host ${HOST} --output hq.yaml`);
  await installHq();
  node.assignLoadBalancer('hq', 'muster-gossip', LOAD_BALANCER);
  await inHq('rollout status deployment/muster');
});
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => void process.stderr.write(`${node.describe('hq')}\n${node.describe('till')}\n`));
});
afterAll(async () => {
  for (const agent of others.values()) agent.kill('SIGKILL');
  await admin.run('kubectl delete namespace hq till --wait=false');
});

step('supervision: no request fails when the certificate expires, nor when pods start with it', async () => {
  const expiry = Date.now() + LIFETIME_MS;
  admin.write(
    'acme/store-17.yaml',
    await inviteBriefly(join(admin.folder, 'acme'), 'store-17', { outbound: true }, expiry),
  );
  // `muster deploy` would wait for a working agent, which this certificate does not promise.
  await store.kubectl('create secret generic muster-agent --from-file=muster.yaml=acme/store-17.yaml');
  await store.apply();
  await delay(Math.max(0, expiry + 5_000 - Date.now()));
  await store.expectUnharmed();

  await store.restart();
  await delay(PAST_EXIT_MS);
  await store.responds(/^HTTP\S+ 503 [^]*expired/);
  await store.expectUnharmed();
});

step('root: the server runs as root and the agent does not, and an outbound cluster has no load balancer', async () => {
  expect(await store.kubectl('exec web-0 --container web -- id -u')).toBe('0\n');
  expect(await store.kubectl('exec web-0 --container muster -- id -u')).toBe('65532\n');
  expect(await store.kubectl('get services --output name')).toBe('service/muster-agent-pods\nservice/web\n');
});

step('renew: it works through the expired agent, and all its replicas return without a restart', async () => {
  await forwardPort();
  expect(await confirm('Renew the certificates')).toContain('Renewed in 2 of 2 clusters');
  await store.responds(/^HTTP\S+ 200 /);
  await expectBothShow({ hq: 'HEALTHY', 'store-17': 'HEALTHY' });
  await store.expectUnharmed();
  await store.kubectl('delete pod client --now');
});

step('siblings: the pods of an outbound StatefulSet find and call each other', async () => {
  await store.siblingsSettledAt(2);
});

step('revoke and remove: the clusters leave all lists, without a warning about the state', async () => {
  for (const id of ['prod-eu', 'staging', 'lost']) {
    await admin.run(`muster invite ${id} --outbound --output ${id}.yaml`);
    await startOther(id);
  }
  const remaining = { hq: 'HEALTHY', 'store-17': 'HEALTHY', lost: 'HEALTHY' };
  await expectBothShow({ ...remaining, 'prod-eu': 'HEALTHY', staging: 'HEALTHY' });
  await forwardPort();
  expect(await confirm('Revoke a cluster')).not.toMatch(/warning|is lost/);
  others.get('staging')?.kill('SIGTERM');
  expect(await confirm('Remove a cluster')).not.toMatch(/warning|is lost/);
  await expectBothShow(remaining);
});

step(
  'state: after all pods have ended, the renewal, the revocation, the removal and a lost cluster remain',
  async () => {
    for (const agent of others.values()) agent.kill('SIGKILL');
    await inHq('scale deployment muster --replicas 0');
    await Promise.all([inHq('delete pods --all'), store.scale(0)]);

    // Each starts alone, so that it has only its own state.
    await store.apply();
    await store.responds(/^HTTP\S+ 200 [^]*"lost"/);
    await store.scale(0);
    await inHq('scale deployment muster --replicas 1');
    await installHq();
    await inHq('rollout status deployment/muster');
    for (const id of ['prod-eu', 'staging']) await startOther(id);
    await admin.until('kubectl logs deployment/muster --namespace hq', /certificate_revoked/);
    // The list is incomplete until the stored members have had time to respond.
    await expect
      .poll(async () => statesOf(await membersOfHq()), POLLING)
      .toEqual({ hq: 'HEALTHY', lost: 'DEAD', 'store-17': 'DEAD' });

    await store.apply();
    await expectBothShow({ hq: 'HEALTHY', 'store-17': 'HEALTHY', lost: 'DEAD' });
  },
);

step('page: a colleague opens it with the roles of the guide, and cannot read the keys', async () => {
  const colleague = '--as colleague --as-group platform';
  await store.kubectl(`apply --filename ${resolve('examples/port-forward-role.yaml')}`);
  await forwardPort(colleague);
  expect(await admin.run('curl --fail --location --header "Accept: text/html" http://127.0.0.1:7980')).toContain(
    'data-member="hq"',
  );
  for (const command of ['get secret muster-agent', 'exec web-0 --container muster -- true']) {
    await expect(store.kubectl(`${colleague} ${command}`)).rejects.toThrow(/forbidden/);
  }
});
