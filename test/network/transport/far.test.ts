import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { DnsServer } from '../lab/dns.ts';
import { HTTP_PORT, type Lab, labOf } from '../lab/lab.ts';
import { AFTERMATH_MS, keepUp, lasting } from '../lab/lengths.ts';
import { GOSSIP_PORT, type Host } from '../lab/network.ts';
import { type Layout, OutboundMesh } from '../lab/outbound-mesh.ts';
import { NOT_HEALTHY } from '../lab/record.ts';
import { TunnelUser } from '../lab/tunnel-user.ts';

const NAT = { natIdleSeconds: 300 };

async function meshOf(context: TestContext, layout: Layout): Promise<OutboundMesh> {
  const mesh = new OutboundMesh(layout);
  context.onTestFinished(async () => mesh.dispose());
  await mesh.shownIfFailed(context).prepare();
  return mesh;
}

/** The command that runs a program with another text in a file of `/etc`. */
async function withFile(lab: Lab, name: string, text: string): Promise<readonly string[]> {
  const file = join(await lab.agents.directory(), name);
  await writeFile(file, text);
  return ['sh', '-c', `mount --bind "$0" /etc/${name} && exec "$@"`, file];
}

/** What `muster doctor` prints on a host of a mesh without certificates. */
async function doctorAt(lab: Lab, host: Host, bootstrap: string, httpPort: number, within: readonly string[] = []) {
  const env = {
    MUSTER_NODE_ID: host.name,
    MUSTER_MESH: lab.agents.mesh,
    MUSTER_JOIN: bootstrap,
    MUSTER_GOSSIP_BIND: host.gossip,
    MUSTER_GOSSIP_INSECURE: 'true',
    MUSTER_HTTP_BIND: `${host.management}:${httpPort}`,
    MUSTER_HTTP_INSECURE: 'true',
  };
  return (await runMuster(['doctor'], { env, inside: [...host.inside, ...within] })).stdout;
}

test.concurrent.for([
  [650, 'a proxy', 'proxy', true],
  // More than the deadline of a call.
  [1_000, 'NAT', NAT, false],
] as const)(
  'an outbound member %i ms away behind %s links with the defaults, stays HEALTHY, and has logins and tunnels',
  async ([roundTripMs, way, exit, hasKeyUser], context) => {
    const mesh = await meshOf(context, { relays: 1, outbound: 1, authServers: 1, hasKeyUser, exit });
    const [relay, far] = [mesh.lab.host(0), mesh.spoke(0)];
    await mesh.lab.network.rewire(mesh.lab.network.router, { roundTripMs });
    await mesh.startAll();
    const since = performance.now();

    const [user, login] = await Promise.all([
      TunnelUser.signIn(mesh, relay, far),
      hasKeyUser ? mesh.login(relay) : undefined,
    ]);
    expect(login?.stderr ?? '').not.toContain('left out');
    expect(login?.stdout ?? far.name).toContain(far.name);
    const askedAt = performance.now();
    (await user.download()).destroy();
    measured(`${roundTripMs} ms away behind ${way}: first byte through a tunnel`, performance.now() - askedAt);
    for (const host of [far, relay]) {
      const { code, stdout, stderr } = await mesh.doctor(host);
      expect(code, `${stdout}${stderr}`).toBe(0);
    }
    await keepUp(lasting({ ci: 3, full: 300 }));

    expect(mesh.lab.record.showings({ since, states: NOT_HEALTHY })).toStrictEqual([]);
    const log = mesh.logSince(0).join('\n');
    expect(log).not.toMatch(/LINK_FAILED|LINK_LOST|ACCUSED|load balancer/);
  },
);

test.concurrent('a member 650 ms away, whose name also has an IPv6 address without a route, is reached directly', async (context) => {
  const lab = labOf(context, 2);
  const [near, far] = [lab.host(0), lab.host(1)];
  await lab.network.rewire(far, { roundTripMs: 650 });
  const names = await withFile(lab, 'hosts', `${far.address} far.test\n2001:db8::1 far.test\n`);
  const address = `far.test:${GOSSIP_PORT}`;
  const agents = [await lab.start(far, ['--gossip-advertise', address], names)];
  agents.push(await lab.start(near, ['--join', address], names));
  await lab.formed(agents);
  const since = performance.now();

  // Without the memberlist of its agent, the command tries each address of the name.
  for (const port of [HTTP_PORT, HTTP_PORT + 1]) {
    const stdout = await doctorAt(lab, near, address, port, names);
    expect(stdout).not.toMatch(/^problem +peer/m);
    expect(stdout).toMatch(/^ok +peer +h1 at far\.test.*: connections work in both directions/m);
  }
  await keepUp(AFTERMATH_MS);
  for (const agent of agents) await agent.handshakes(2);
  expect(lab.record.showings({ since, states: NOT_HEALTHY })).toStrictEqual([]);
});

test('a path that drops large packets: the log and muster doctor name the MTU, and no firewall or load balancer', async (context) => {
  const mesh = await meshOf(context, { relays: 1, outbound: 1, exit: NAT });
  await mesh.lab.network.rewire(mesh.lab.network.router, { maxPacketBytes: 576 });
  await mesh.start(mesh.lab.host(0));
  const agent = await mesh.start(mesh.spoke(0));
  const { code, stdout } = await mesh.doctor(mesh.spoke(0));
  await eventually({ what: 'JOIN_FAILED', read: () => agent.logged('JOIN_FAILED').length, until: Boolean });

  expect(code).not.toBe(0);
  for (const text of [stdout, JSON.stringify(agent.logged('JOIN_FAILED'))]) {
    expect(text).toMatch(/connected, but the TLS handshake timed out .*MTU/);
    expect(text).not.toMatch(/firewall|load balancer/);
  }
});

test.concurrent('muster doctor finds a path that drops large packets, also if no TLS handshake needs one', async (context) => {
  const lab = labOf(context, 2);
  await lab.network.rewire(lab.host(1), { maxPacketBytes: 1_400 });
  await lab.start(lab.host(0));
  const stdout = await doctorAt(lab, lab.host(1), lab.host(0).gossip, HTTP_PORT);
  expect(stdout).toMatch(/^problem +peer .*connected, but the response timed out .*MTU/m);
});

test.concurrent('dns+srv:// finds a service by the search domains', async (context) => {
  const lab = labOf(context, 2);
  const seed = await lab.start(lab.host(0));
  const dns = await DnsServer.listen(lab.network.observer);
  context.onTestFinished(() => dns.close());
  dns.answer = [lab.host(0).address];
  dns.service = { name: '_gossip._tcp.muster.svc.cluster.test', host: 'seed.test', port: GOSSIP_PORT };
  const ofPod = `nameserver ${lab.network.observer}\nsearch app.svc.cluster.test svc.cluster.test\noptions ndots:5\n`;
  const joining = ['--join', 'dns+srv://_gossip._tcp.muster'];
  const agent = await lab.start(lab.host(1), joining, await withFile(lab, 'resolv.conf', ofPod));
  await lab.formed([seed, agent]);
  expect(agent.logged('JOIN_FAILED')).toStrictEqual([]);
});
