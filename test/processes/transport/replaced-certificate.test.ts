import { expect, test } from 'vitest';
import { InvitedMesh, outputOf } from '../../helpers/admin/invited-mesh.ts';
import { FAST, HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';

const FOUND = /^problem .*refuse.* \(certificate_replaced\)/m;
const REFUSED = 'refuses the certificate of this agent (certificate_replaced)';
const LONG = { timeout: 6 * HANG_MS };

const poll = <Value>(read: () => Value | Promise<Value>) => expect.poll(read, { timeout: HANG_MS, interval: 200 });
const storeAt = (agent: AgentProcess) => async () => (await agent.memberlist()).find(({ id }) => id === 'store');
const members = async ({ http }: AgentProcess, ...flags: readonly string[]) =>
  runMuster(['members', '--http', `http://${http}`, ...flags]);

/** A relay, and an outbound cluster that runs with the first of its two invitations. */
async function twiceInvited() {
  const mesh = await InvitedMesh.init({});
  await mesh.invite('hub', {});
  const hub = await mesh.start('hub', {}, ...FAST);
  const invite = async (id: string) => outputOf(['invite', id, '--outbound', '--dir', mesh.path('acme')]);
  const start = async (
    id: string,
    name: string,
    content: string,
    ...flags: readonly string[]
  ): Promise<AgentProcess> => {
    const agent = new AgentProcess(id, ['--config', await mesh.write(name, content), ...FAST, ...flags]);
    mesh.started.push(agent);
    return agent.ready();
  };
  const [first, second] = [await invite('store'), await invite('store')];
  const store = await start('store', 'store.yaml', first);
  await hub.waitFor(allHealthy('hub', 'store'), HANG_MS, 'the store');
  const doctor = async ({ http }: AgentProcess, file = 'store.yaml') =>
    runMuster(['doctor', '--config', mesh.path(file)], { env: { MUSTER_HTTP: `http://${http}` } });
  const install = async (content: string) => mesh.write('store.yaml', content);
  return { hub, store, first, second, invite, start, install, doctor };
}

test(
  'a rollback to replaced keys: all members warn while the agent runs, and name the cause after its restart',
  LONG,
  async () => {
    const { hub, store, first, second, invite, start, install, doctor } = await twiceInvited();
    const shop = await start('shop', 'shop.yaml', await invite('shop'));
    await install(second);
    await poll(() => store.logged('GOSSIP_CERTIFICATE_RELOADED')).toHaveLength(1);

    for (const [content, cause] of [
      ['nodeId: [', 'configuration is invalid'],
      [second.replace(/^mesh: .*/m, 'mesh: other'), 'another id or mesh'],
      [second.replace('PRIVATE KEY-----\n', 'PRIVATE KEY-----\n      AAAA\n'), 'GOSSIP_CERTIFICATE_UNUSABLE'],
      [first, 'older than the certificate in use'],
    ] as const) {
      await install(content);
      await poll(storeAt(shop)).toMatchObject({
        state: { restartProblem: expect.stringContaining(cause) },
        problems: expect.arrayContaining([expect.objectContaining({ kind: 'restart', severity: 'warning' })]),
      });
    }
    await poll(storeAt(hub)).toMatchObject({ peerState: 'HEALTHY', health: 'WARNING' });
    expect((await members(hub, '--problem', 'restart')).stdout).toMatch(/^store .*restart would fail/m);
    const page = await hub.get('/api/v1alpha1/memberlist', { accept: 'text/html' });
    expect(await page.text()).toContain('Its agent would not come back after a restart');
    expect(await (await hub.get('/metrics')).text()).toContain('muster_member_lockout_risk{member="store"} 1');

    await install(second);
    await poll(storeAt(shop)).not.toHaveProperty('state.restartProblem');
    await poll(async () => (await hub.get('/metrics')).text()).not.toContain('muster_member_lockout_risk{');

    await install(first);
    await poll(storeAt(shop)).toHaveProperty('state.restartProblem');
    store.kill('SIGTERM');
    await store.exited;
    const next = await start('store', 'store.yaml', first);
    await poll(storeAt(hub)).toMatchObject({ peerState: 'DEAD', refusedCertificate: 'certificate_replaced' });
    expect((await members(hub)).stdout).toMatch(/^store .*certificate refused/m);
    await poll(storeAt(shop)).toMatchObject({ peerState: 'DEAD', state: { restartProblem: expect.any(String) } });
    expect((await doctor(next)).stdout).toMatch(FOUND);

    await install(second);
    await poll(storeAt(hub)).toMatchObject({ peerState: 'HEALTHY' });
    await poll(storeAt(hub)).not.toHaveProperty('refusedCertificate');
    expect(await storeAt(hub)()).not.toHaveProperty('state.restartProblem');
  },
);

test(
  'a second agent with a later invitation: memberlist, log and doctor name the replaced certificate',
  LONG,
  async () => {
    const { hub, store, second, start, doctor } = await twiceInvited();
    await start('store', 'sidecar.yaml', second);
    for (const agent of [hub, store]) {
      await poll(storeAt(agent)).toMatchObject({
        refusedCertificate: 'certificate_replaced',
        problems: expect.arrayContaining([
          expect.objectContaining({
            summary: 'certificate refused',
            message: expect.stringContaining('pods must share one certificate'),
          }),
        ]),
      });
    }
    expect(store.logged('LINK_FAILED')[0]).toMatchObject({ cause: expect.stringContaining(REFUSED) });
    expect(store.logged('LINK_FAILED')[0]?.['cause']).toContain('pods must share one certificate');
    const { code, stdout } = await doctor(store);
    expect([code, stdout]).toEqual([3, expect.stringMatching(FOUND)]);
    expect(stdout).not.toMatch(/MTU|firewall/);
  },
);

test(
  'a replica with a later invitation: its doctor finds a working link while the replaced agent still has one',
  LONG,
  async () => {
    const { hub, second, start, doctor } = await twiceInvited();
    const sidecar = await start('store', 'sidecar.yaml', second, '--replicated', '--label', 'agent=sidecar');
    await poll(async () => (await sidecar.get('/readyz/linked')).status).toBe(200);
    await poll(storeAt(hub)).toMatchObject({ state: { labels: { agent: 'sidecar' }, relays: ['hub'] } });
    expect((await doctor(sidecar, 'sidecar.yaml')).stdout).toMatch(
      /^ok +relay +hub .*connections work in both directions/m,
    );
  },
);
