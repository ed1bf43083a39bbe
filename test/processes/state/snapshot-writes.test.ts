import { readFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { InvitedMesh, outputOf } from '../../helpers/admin/invited-mesh.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';

const PATIENTLY = { timeout: HANG_MS, interval: 100 };

async function pair() {
  const mesh = await InvitedMesh.init({});
  await mesh.invite('us', {});
  await mesh.invite('eu', {});
  const [us, eu] = [await mesh.start('us', {}), await mesh.start('eu', {})];
  await us.waitFor(allHealthy('eu', 'us'), HANG_MS, 'both');
  const storedVersion = async (): Promise<number> =>
    JSON.parse(await readFile(mesh.path('us/snapshot.json'), 'utf8')).records[0].version;
  await expect.poll(storedVersion, PATIENTLY).toBeGreaterThan(0);
  return { mesh, us, eu, storedVersion };
}

test('the labels of a peer cause no write of their own, and are stored at an orderly stop', async () => {
  const { us, eu, storedVersion } = await pair();
  const listedVersion = async () => (await us.memberlist()).find(({ id }) => id === 'eu')?.version ?? 0;
  let round = 0;
  const relabel = async (): Promise<number> => {
    const before = await listedVersion();
    round += 1;
    await outputOf(['label', 'set', `round=${round}`, '--http', eu.http]);
    await expect.poll(listedVersion, PATIENTLY).toBeGreaterThan(before);
    // Twice as long as an essential change waits.
    await delay(2_000);
    return (await listedVersion()) - (await storedVersion());
  };
  // A write for the agent's own first checks may still take a change along.
  await expect.poll(relabel, PATIENTLY).toBeGreaterThan(0);
  const last = await listedVersion();
  us.kill('SIGTERM');
  await us.exited;
  expect(await storedVersion()).toBeGreaterThanOrEqual(last);
});

test('an agent that is killed just after a revocation still refuses that cluster when it restarts', async () => {
  const { mesh, us, eu } = await pair();
  // So nobody can give the revocation back.
  eu.kill('SIGKILL');
  await eu.exited;
  await outputOf(['revoke', 'eu', '--yes', '--dir', mesh.path('acme'), '--http', us.http]);
  us.kill('SIGKILL');
  await us.exited;
  const restarted = await mesh.start('us', {});
  const thief = await mesh.start('eu', {});
  await expect.poll(async () => (await thief.get('/readyz')).text(), PATIENTLY).toContain('revoked');
  expect(restarted.statesOf('eu')).toEqual([]);
  expect((await restarted.memberlist()).map(({ id }) => id)).toEqual(['us']);
});
