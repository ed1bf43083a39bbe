import { expect, it } from 'vitest';
import { DAY_MS } from '../../../src/base/duration.ts';
import { inviteBriefly } from '../../helpers/admin/invite-briefly.ts';
import { InvitedMesh, outputOf } from '../../helpers/admin/invited-mesh.ts';
import { daysLeft, startFleet } from '../../helpers/admin/renewal-fleet.ts';
import { runMuster } from '../../helpers/general/program.ts';

it('muster renew: brings back a fleet in which every certificate has expired, and names a cluster that is away', async () => {
  const { folder, presented, renew } = await startFleet(Date.now() - 60_000);
  await inviteBriefly(folder, 'away', { outbound: true }, Date.now() + DAY_MS);
  expect((await runMuster(['policy', 'status', '--dir', folder])).stderr).toContain('its certificate has expired');
  const { code, stdout } = await renew(['--days', '30', '--yes']);
  expect(stdout).toMatch(/Renewed in 2 of 3 clusters\. Not confirmed by:\n {2}away: not started yet/);
  expect(code).toBe(3);
  expect((await presented()).map(daysLeft)).toEqual([30, 30, 30]);
  expect(await renew(['--dry-run'])).toMatchObject({
    code: 3,
    stdout: expect.stringMatching(/\nWould not be confirmed by away: not started yet.*\n$/),
  });
});

it('muster renew and muster remove warn in a mesh without an auth server', async () => {
  const mesh = await InvitedMesh.init({});
  for (const id of ['eu', 'ci']) await mesh.invite(id, {});
  const flags = ['--yes', '--dir', mesh.path('acme'), '--http', (await mesh.start('eu', {})).http];
  const [removed, renewed] = [await runMuster(['remove', 'ci', ...flags]), await runMuster(['renew', ...flags])];
  expect([removed, renewed]).toMatchObject([
    { code: 0, stderr: expect.stringMatching(/cannot tell whether any agent saves the removal.*data directory/) },
    { code: 0, stderr: expect.stringMatching(/cannot tell whether any agent saves the renewal.*data directory/) },
  ]);
});

it('muster renew: names an agent that does not use its latest invitation', async () => {
  const mesh = await InvitedMesh.init({});
  await mesh.invite('eu', {});
  const flags = ['--dir', mesh.path('acme')];
  const { http } = await mesh.start('eu', {});
  await outputOf(['invite', 'eu', ...flags]);
  expect((await runMuster(['renew', 'eu', ...flags, '--http', http, '--dry-run'])).stdout).toContain(
    'eu: does not use its latest invitation',
  );
});
