import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { labOf } from '../lab/lab.ts';
import { keepUp, lasting } from '../lab/lengths.ts';
import { isOverdue, socketsOf } from '../lab/sockets.ts';

/**
 * Far below the time of TCP keepalive, so that all connections but those to the successors in the ring are forgotten.
 */
const IDLE_SECONDS = 4;

test('NAT drops or resets idle flows: the log stays quiet, no handshake fails, and sockets do not pile up', async (context) => {
  const lab = labOf(context, 6);
  lab.network.addNat(IDLE_SECONDS, 'drop', lab.hosts.slice(0, 3));
  lab.network.addNat(IDLE_SECONDS, 'reject with tcp reset', lab.hosts.slice(3));
  const agents = await lab.startMesh(lab.hosts);
  const failures = async (): Promise<readonly number[]> =>
    Promise.all(agents.map(async (agent) => (await agent.metrics()).sum('muster_handshake_failures_total')));
  const [failuresBefore, linesBefore] = [await failures(), agents.map(({ steadyLog }) => steadyLog.length)];
  const socketsBefore = lab.hosts.flatMap(socketsOf).map(({ ends }) => ends);

  await keepUp(lasting({ ci: 18, full: 240 }));

  expect(agents.flatMap(({ steadyLog }, at) => steadyLog.slice(linesBefore[at]))).toStrictEqual([]);
  expect(await failures()).toStrictEqual(failuresBefore);
  const sockets = lab.hosts.flatMap(socketsOf);
  expect(socketsBefore.filter((ends) => !sockets.some((socket) => socket.ends === ends))).not.toStrictEqual([]);
  expect(sockets.filter(isOverdue)).toStrictEqual([]);
  // The kernel lists a connection before the agent has accepted it.
  await eventually({
    what: 'all connections have keepalive',
    read: () => lab.hosts.flatMap(socketsOf).filter(({ hasTimer }) => !hasTimer),
    until: (without) => without.length === 0,
  });
});
