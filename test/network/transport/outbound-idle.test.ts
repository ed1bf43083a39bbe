import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { idsOf } from '../lab/lab.ts';
import { AFTERMATH_MS, keepUp, lasting } from '../lab/lengths.ts';
import { type Layout, OutboundMesh } from '../lab/outbound-mesh.ts';
import { NOT_HEALTHY } from '../lab/record.ts';
import { connectionsOf, isOverdue, listenersOf, socketsOf } from '../lab/sockets.ts';
import { TunnelUser } from '../lab/tunnel-user.ts';

const LAYOUTS = {
  '2 + 3 behind NAT': { relays: 2, outbound: 3, authServers: 3, exit: { natIdleSeconds: 20 } },
  '1 + 6 behind NAT': { relays: 1, outbound: 6, exit: { natIdleSeconds: 10 } },
  '2 + 2 behind a proxy that allows only port 443': { relays: 2, outbound: 2, authServers: 2, exit: 'proxy' },
} as const satisfies Record<string, Layout>;
type Name = keyof typeof LAYOUTS;
const NAMES = Object.keys(LAYOUTS) as readonly Name[];

const UPLINK_MBIT = 5;
const DOWNLOADS = 4;

let meshes: Readonly<Record<Name, OutboundMesh>>;

beforeAll(async () => {
  meshes = Object.fromEntries(NAMES.map((name) => [name, new OutboundMesh(LAYOUTS[name])])) as typeof meshes;
  for (const mesh of Object.values(meshes)) {
    await mesh.prepare();
    await mesh.startAll();
  }
  await keepUp(AFTERMATH_MS);
}, 20 * HANG_MS);

afterAll(async () => {
  for (const mesh of Object.values(meshes)) await mesh.dispose();
});

test.concurrent.for(NAMES)(
  'outbound members, %s: no suspicion, no new version, a quiet log and steady sockets',
  async (name, context) => {
    const mesh = meshes[name].shownIfFailed(context);
    const since = performance.now();
    const versionsBefore = await versionsIn(mesh);
    const socketsBefore = new Set(mesh.outbound.flatMap(connectionsOf));

    await keepUp(lasting({ ci: 25, full: 600 }));

    expect(mesh.lab.record.showings({ since, states: NOT_HEALTHY })).toStrictEqual([]);
    expect(mesh.logSince(since)).toStrictEqual([]);
    expect(await versionsIn(mesh)).toStrictEqual(versionsBefore);
    const fromRouter = mesh.relays
      .flatMap(socketsOf)
      .filter(({ ends }) => ends.includes(` ${mesh.lab.network.router.address}:`));
    const all = [...fromRouter, ...mesh.outbound.flatMap(socketsOf)];
    expect(all.filter(isOverdue)).toStrictEqual([]);
    for (const host of mesh.outbound) {
      const sockets = connectionsOf(host);
      // The gossip links and control links are never replaced. The NAT may forget an ordinary connection, which then
      // has a successor.
      const links = mesh.relays.length * (mesh.hasAuthServer(host) ? 2 : 1);
      expect(sockets.filter((ends) => socketsBefore.has(ends)).length).toBeGreaterThanOrEqual(links);
      expect(sockets.length).toBeLessThanOrEqual(links + 2 * mesh.relays.length);
      expect(listenersOf(host).filter((address) => !/^127\.|:8080$/.test(address))).toStrictEqual([]);
    }
  },
);

describe('after the idle time', () => {
  test.concurrent(`a dial-back tunnel that saturates an uplink of ${UPLINK_MBIT} Mbit/s gets nobody suspected`, async (context) => {
    const mesh = meshes['2 + 3 behind NAT'].shownIfFailed(context);
    const user = await TunnelUser.signIn(mesh, mesh.lab.host(0), mesh.spoke(0));
    const versionsBefore = await versionsIn(mesh);
    mesh.lab.network.shapeUplink(UPLINK_MBIT);
    const since = performance.now();
    const downloads = await Promise.all(Array.from({ length: DOWNLOADS }, async () => user.download()));
    context.onTestFinished(() => {
      for (const download of downloads) download.destroy();
    });

    await keepUp(lasting({ ci: 15, full: 60 }));

    const bits = 8 * downloads.reduce((sum, { bytesRead }) => sum + bytesRead, 0);
    measured('saturated uplink: downloads', bits / (performance.now() - since), 'kbit/s');
    expect(mesh.lab.network.uplinkWaits).toBeGreaterThan(0);
    expect(downloads.filter(({ destroyed }) => destroyed)).toHaveLength(0);
    expect(mesh.lab.record.showings({ since, states: NOT_HEALTHY })).toStrictEqual([]);
    expect(await versionsIn(mesh)).toStrictEqual(versionsBefore);
  });

  test.concurrent('two relays behind one balancer and one proxy: when one is killed, gossip and tunnels use the other', async (context) => {
    const mesh = meshes['2 + 2 behind a proxy that allows only port 443'].shownIfFailed(context);
    const [survivor, victim] = [mesh.lab.host(0), mesh.lab.host(1)];
    const others = [survivor, ...mesh.outbound];
    const user = await TunnelUser.signIn(mesh, survivor, mesh.spoke(0));
    const killedAt = performance.now();
    await mesh.stop([victim], 'SIGKILL');
    (await user.download()).destroy();
    measured(
      'a relay behind a balancer is killed: DEAD everywhere',
      await mesh.lab.shown(killedAt, others, [victim], 'DEAD'),
    );
    await mesh.startAll();
    expect(mesh.lab.record.showings({ since: killedAt, members: idsOf(others), states: ['DEAD'] })).toStrictEqual([]);
  });

  test.concurrent('muster doctor finds no problem at an outbound member or at its relay', async (context) => {
    const mesh = meshes['1 + 6 behind NAT'].shownIfFailed(context);
    for (const host of [mesh.spoke(0), mesh.lab.host(0)]) {
      const { code, stdout, stderr } = await mesh.doctor(host);
      expect(code, `${stdout}${stderr}`).toBe(0);
    }
  });
});

/** The version of each member, as each member shows it. */
async function versionsIn(mesh: OutboundMesh): Promise<readonly (readonly string[])[]> {
  const lists = await Promise.all(mesh.members.map(async (host) => mesh.agent(host).memberlist()));
  return lists.map((members) => members.map(({ id, version }) => `${id} ${version}`));
}
