/** A maintenance that was signed and sent on a host whose clock was three days ahead. */
import { rename } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { DAY_MS } from '../../../src/base/duration.ts';
import { fetchMemberlist } from '../../../src/remote/agent-api.ts';
import type { NodeAccess } from '../../../src/remote/node-access.ts';
import { InvitedMesh, outputOf } from '../../helpers/admin/invited-mesh.ts';
import { PATIENTLY } from '../../helpers/admin/serving-mesh.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { untilMeshReady } from '../../helpers/sign-in/ready-mesh.ts';
import { startCluster } from '../../helpers/sign-in/tunnel-mesh.ts';

const NODE_OPTIONS = `--import=${new URL('../../helpers/general/shift-clock.mjs', import.meta.url).href}`;
const WARNING = expect.stringMatching(/Until \d{4}-.* only serviceMaintenance in its overrides is reliable/);

async function viewOfEu(agent: NodeAccess) {
  const list = await fetchMemberlist(agent);
  return list.ok ? list.value.members.find(({ id }) => id === 'eu') : undefined;
}

test('any administrator ends it once the clock is right, and it does not return when its date comes', async () => {
  const mesh = await InvitedMesh.init({});
  const dir = ['--dir', mesh.path('acme')];
  const bob = /publicKey: (\S+)/.exec(await outputOf(['key', 'new', mesh.path('bob.key')]))?.[1] ?? '';
  await outputOf(['policy', 'admin', 'alice', ...dir]);
  await outputOf(['policy', 'admin', 'bob', bob, ...dir]);
  await mesh.write('users', JSON.stringify({ users: [] }));
  for (const id of ['eu', 'us']) await mesh.invite(id, {});
  const clockOf = (id: string) => ({ NODE_OPTIONS, CLOCK_FILE: mesh.path(`${id}.clock`) });
  const shift = async (id: string, days: number) =>
    rename(await mesh.write(`${id}.next`, String(days * DAY_MS)), mesh.path(`${id}.clock`));
  const eu = await startCluster(mesh, 'eu', clockOf('eu'));
  const us = await startCluster(mesh, 'us', clockOf('us'));
  await untilMeshReady([eu.agent.url, us.agent.url], ['eu', 'us']);
  const reasons = async () =>
    Promise.all(
      [eu, us].map(async ({ agent }) => ((await viewOfEu(agent)) ?? { serviceMaintenance: '?' }).serviceMaintenance),
    );
  const maintenance = async (...args: readonly string[]) =>
    runMuster(['maintenance', ...args, '--yes', '--timeout=1s', ...dir], { env: clockOf('eu') });
  const onHost = `--http=${eu.agent.url.origin}`;
  const asBob = `--key=${mesh.path('bob.key')}`;
  const untilEnforced = async () =>
    expect
      .poll(async () => (await viewOfEu(eu.agent))?.state.policy, PATIENTLY)
      .toSatisfy(
        (policy?: { held: string; enforced?: string }) => policy !== undefined && policy.held === policy.enforced,
      );

  await shift('eu', 3);
  await maintenance('start', 'eu', '--reason=disks', onHost);
  await untilEnforced();
  await shift('eu', 0);
  await expect.poll(reasons, PATIENTLY).toEqual(['disks', undefined]);

  expect(await maintenance('end', 'eu', onHost, asBob)).toMatchObject({ code: 3, stderr: WARNING });
  expect(await reasons()).toEqual([undefined, undefined]);
  await untilEnforced();

  // us never held the wrong date, and learns of it from the sign-in server of eu.
  await expect.poll(async () => viewOfEu(us.agent), PATIENTLY).toMatchObject({ peerState: 'HEALTHY' });
  expect(await maintenance('start', 'eu', '--reason=cables', '--server=us')).toMatchObject({ stderr: WARNING });
  await expect.poll(reasons, PATIENTLY).toEqual(['cables', 'cables']);
  expect(await maintenance('end', 'eu', '--server=us', asBob)).toMatchObject({ stderr: WARNING });
  await expect.poll(reasons, PATIENTLY).toEqual([undefined, undefined]);

  await Promise.all([shift('eu', 3), shift('us', 3)]);
  // Any change makes the agents compare their entries at once.
  await maintenance('end', 'us', onHost);
  const checksums = async () =>
    Promise.all(
      [eu, us].map(async ({ agent }) => {
        const list = await fetchMemberlist(agent);
        return list.ok ? list.value.members.find(({ isLocal }) => isLocal)?.state.policy?.held : agent.url.href;
      }),
    );
  await expect.poll(async () => new Set(await checksums()).size, PATIENTLY).toBe(1);
  expect(await reasons()).toEqual([undefined, undefined]);
});
