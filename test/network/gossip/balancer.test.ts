import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { idsOf } from '../lab/lab.ts';
import { AFTERMATH_MS, keepUp, lasting } from '../lab/lengths.ts';
import { OutboundMesh } from '../lab/outbound-mesh.ts';
import { NOT_HEALTHY } from '../lab/record.ts';

/** Five members behind the SNI router of the guide, and one outbound member behind a proxy. */
let mesh: OutboundMesh;

beforeAll(async () => {
  mesh = new OutboundMesh({ relays: 2, bystanders: 3, outbound: 1, exit: 'proxy' });
  await mesh.prepare();
}, 10 * HANG_MS);

beforeEach(async (context) => {
  mesh.shownIfFailed(context);
  await mesh.startAll();
}, 10 * HANG_MS);

afterAll(async () => mesh.dispose());

test('a process that is stopped for 5 s gets nobody shown DEAD', async () => {
  const agent = mesh.agent(mesh.lab.host(2));
  const since = performance.now();
  agent.kill('SIGSTOP');
  await keepUp(5_000);
  agent.kill('SIGCONT');
  await keepUp(AFTERMATH_MS);
  expect(await failures('timeout')).toBeGreaterThan(0);
  expect(mesh.lab.record.showings({ since, states: ['DEAD', 'gone'] })).toStrictEqual([]);
});

test('a live agent that haproxy cannot reach for a while is not shown DEAD', async () => {
  const host = mesh.lab.host(3);
  const since = performance.now();
  mesh.lab.network.setGossipPort(host, 'refusing');
  await eventually({ what: 'haproxy closes connections', read: async () => failures('closed'), until: Boolean });
  await keepUp(lasting({ ci: 6, full: 60 }));
  mesh.lab.network.setGossipPort(host, 'open');
  await mesh.linked();
  expect(mesh.lab.record.showings({ since, states: ['DEAD', 'gone'] })).toStrictEqual([]);
});

test('an agent that is killed behind haproxy is shown DEAD everywhere, and no other is suspected', async () => {
  const victim = mesh.lab.host(4);
  const others = mesh.members.filter((host) => host !== victim);
  // A member that has just started is reported later.
  await keepUp(lasting({ ci: 0, full: 10 }));
  const since = performance.now();
  await mesh.stop([victim], 'SIGKILL');
  const reachable = others.filter((host) => !mesh.outbound.includes(host));
  measured(
    'killed behind haproxy: DEAD at reachable members',
    await mesh.lab.shown(since, reachable, [victim], 'DEAD'),
  );
  measured('killed behind haproxy: DEAD everywhere', await mesh.lab.shown(since, others, [victim], 'DEAD'));
  // The suspicion of the last test may still spread.
  const members = idsOf(others.filter((host) => host !== mesh.lab.host(3)));
  expect(mesh.lab.record.showings({ since, members, states: NOT_HEALTHY })).toStrictEqual([]);
});

/** The handshakes of all agents that have failed for this reason. */
async function failures(reason: string): Promise<number> {
  const scrapes = await Promise.all(mesh.members.map(async (host) => mesh.agent(host).metrics()));
  return scrapes.reduce((sum, metrics) => sum + metrics.value('muster_handshake_failures_total', { reason }), 0);
}
