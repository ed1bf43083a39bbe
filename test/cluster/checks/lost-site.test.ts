import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import * as z from 'zod';
import { EVENTS_PATH, SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { EVENT } from '../../../src/memberlist/json/response-shapes.ts';
import { measured } from '../../helpers/general/measured.ts';
import { procedure } from '../../helpers/general/procedure.ts';
import { addToDns, changeDns, Node } from '../lab/node.ts';
import { DEADLINE_MS, Terminal } from '../lab/terminal.ts';
import { OPERATE_PAGE, WebServer } from '../lab/web-server.ts';

// A primary and a standby with two pods each. The primary moves to another node, is lost with it, and is restored
// during a maintenance.
const step = procedure();

const RESTORE_PAGE = 'operate/backup.md';
const POLLING = { timeout: DEADLINE_MS, interval: 500 };
/** Each cluster has one name and one load balancer for both gossip and its server. */
const PRIMARY_HOST = 'primary.ap.example.com';
const STANDBY_HOST = 'standby.ap.example.com';
const ADDRESSES = { standby: '10.77.0.191', first: '10.77.0.192', moved: '10.77.0.193', restored: '10.77.0.194' };
const HEALTHY = [{ id: 'primary' }, { id: 'standby' }];
const FAILED_OVER = [{ id: 'standby' }, { id: 'primary', lastKnown: true, responds: false }];
const WITHOUT_PRIMARY = [{ id: 'standby' }];
const ENTRY = z.object({ id: z.string(), lastKnown: z.boolean().optional(), responds: z.boolean().optional() });

const [node, lostNode] = [new Node('us'), new Node('lost')];
const admin = Terminal.open('lost-site').with({ KUBECONFIG: node.kubeconfig });
const serverAt = (at: Node, id: string) => new WebServer(admin, at, { id, namespace: id, workload: 'deployment/web' });
const [standby, primary, moved] = [serverAt(node, 'standby'), serverAt(node, 'primary'), serverAt(lostNode, 'primary')];

/** What the server's container reads in each pod of a server. */
async function read(path: string, server = standby): Promise<readonly unknown[]> {
  const request = `--container web -- wget -qO- 'http://127.0.0.1:7980${path}'`;
  const pods = await server.pods();
  return Promise.all(
    pods.map(async (pod): Promise<unknown> => JSON.parse(await server.kubectl(`exec ${pod} ${request}`))),
  );
}

const lists = async (server = standby) =>
  z.array(z.array(ENTRY)).parse(await read(`${SERVICES_PATH}?prefer=role=primary`, server));

async function standbyLists(expected: readonly object[]): Promise<void> {
  await expect.poll(async () => lists(), POLLING).toEqual([expected, expected]);
}

/** The statuses of the primary's service that the standby has shown. Unlike a poll, its events miss no gap. */
async function statuses(): Promise<readonly unknown[]> {
  const events = z.array(EVENT).parse((await read(EVENTS_PATH)).flat());
  const changes = events.filter(({ id }) => id === 'primary').flatMap((event) => event.changes);
  return changes.filter(({ field }) => field === 'service').map(({ to }) => to);
}

async function expose(at: Node, id: string, balancer: keyof typeof ADDRESSES): Promise<void> {
  await serverAt(at, id).kubectl(`patch service web --patch '{"spec":{"type":"LoadBalancer"}}'`);
  at.addAddress(`${balancer}.balancers.example.com`, ADDRESSES[balancer]);
  for (const service of ['muster-agent', 'web']) at.assignLoadBalancer(id, service, ADDRESSES[balancer]);
}

async function untilLogged(server: WebServer, code: string): Promise<void> {
  for (const pod of await server.pods())
    await expect.poll(async () => server.kubectl(`logs ${pod} --container muster`), POLLING).toContain(`"${code}"`);
}

async function install(server: WebServer, id: string, host: string): Promise<void> {
  await server.writeFiles();
  server.change({ host, namespace: id, cluster: { serviceUrl: `http://${host}`, labels: { role: id } } });
  await admin.run(`kubectl create namespace ${id}`);
  await server.deploy();
}

beforeAll(async () => {
  addToDns(PRIMARY_HOST, ADDRESSES.first);
  addToDns(STANDBY_HOST, ADDRESSES.standby);
  const installBoth = async (): Promise<void> => {
    await admin.run('muster init acme');
    await install(primary, 'primary', PRIMARY_HOST);
    await expose(node, 'primary', 'first');
    await install(standby, 'standby', STANDBY_HOST);
    await expose(node, 'standby', 'standby');
  };
  await Promise.all([lostNode.start(), installBoth()]);
});
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(`${node.describe('standby')}\n${node.describe('primary')}\n`);
  });
});
afterAll(async () => {
  await lostNode.stop();
  await admin.run('kubectl delete namespace primary standby --ignore-not-found --wait=false');
});

step('move: the primary waits as a copy on another node, and takes over without a gap when DNS changes', async () => {
  await standbyLists(HEALTHY);
  await primary.siblingsSettledAt(2);
  const before = await statuses();
  await primary.follow('Back up', '', RESTORE_PAGE);
  await moved.follow('Restore a lost cluster', '', RESTORE_PAGE);
  await expose(lostNode, 'primary', 'moved');
  await untilLogged(moved, 'REPLICA_IS_COPY');

  changeDns(PRIMARY_HOST, ADDRESSES.moved);
  // As long as the guide says.
  await Promise.all([delay(60_000), untilLogged(moved, 'REPLICA_IS_NO_COPY')]);
  await primary.follow('Move to another cluster or namespace', '', RESTORE_PAGE);
  await primary.settledAt(0);
  await Promise.all([moved.checkAgent(), admin.run('kubectl delete namespace primary')]);
  await standbyLists(HEALTHY);
  expect(await statuses()).toEqual(before);
});

step("lost site: when the primary's node vanishes, the standby leads", async () => {
  // The link goes first, so that the end of the processes resets no connection.
  await admin.at(lostNode).run('ip link set eth0 down');
  const lostAt = performance.now();
  await standbyLists(FAILED_OVER);
  measured('lost node: the standby leads in both pods', performance.now() - lostAt);
  await lostNode.stop();
});

step('lost site: new pods of the standby remember the primary, and put it last', async () => {
  await standby.restart();
  await standbyLists(FAILED_OVER);
});

/** Runs a command of the guide for the primary, through an agent of the standby. @returns its exit code */
async function maintenance(command: string): Promise<string> {
  await admin.start('kubectl port-forward deployment/web --namespace standby 7987:7980').prints(/Forwarding/);
  const documented = primary.documented('Take a cluster out for maintenance', command, OPERATE_PAGE).trim();
  const output = await admin.run(`${documented.replace(':7980', ':7987')} >&2 && echo 0 || echo $?`);
  return output.trim();
}

step('maintenance: it is started while the primary is lost', async () => {
  expect(await maintenance('maintenance start')).toBe('3');
  await standbyLists(WITHOUT_PRIMARY);
});

step('restore: the primary starts from its backup, and stays out of all lists', async () => {
  await primary.follow('Restore a lost cluster', '', RESTORE_PAGE);
  await expose(node, 'primary', 'restored');
  changeDns(PRIMARY_HOST, ADDRESSES.restored);
  await expect.poll(async () => lists(primary), POLLING).toEqual([WITHOUT_PRIMARY, WITHOUT_PRIMARY]);
  await standbyLists(WITHOUT_PRIMARY);
});

step('maintenance: it outlasts a rollout of all pods', async () => {
  await Promise.all([primary.restart(), standby.restart()]);
  for (const server of [primary, standby]) expect(await lists(server)).toEqual([WITHOUT_PRIMARY, WITHOUT_PRIMARY]);
  expect(await statuses()).not.toContain('READY');
});

step('maintenance: after its end, the primary leads again', async () => {
  expect(await maintenance('maintenance end')).toBe('0');
  await primary.checkAgent();
  await standbyLists(HEALTHY);
  expect(await standby.kubectl(`exec deployment/web -c web -- wget -qO- http://${PRIMARY_HOST}/healthz`)).toBe('ok\n');
  expect(await primary.kubectl('logs --selector app=web --container muster --tail -1')).not.toContain(
    'REPLICA_IS_COPY',
  );
});
