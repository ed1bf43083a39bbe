import { rm } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { PATIENTLY, servingMesh } from '../../helpers/admin/serving-mesh.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { text } from '../../unit/http/html.ts';

test('the history tells a maintenance by what is in force, and keeps its start over restarts', async () => {
  const { mesh, agent, start, admin, override } = await servingMesh({ us: {}, eu: {} });
  const page = async () => text(await (await agent('us').get('/members/eu')).text());
  const events = async () => (await runMuster(['events', '--http', agent('us').http])).stdout;
  const began = async () => {
    const [, clock] = /Maintenance.{0,40}?, since (\d\d:\d\d:\d\d)/.exec(await page()) ?? [];
    return Date.parse(`2000-01-01T${clock}Z`);
  };
  const stop = async (id: string, signal: NodeJS.Signals): Promise<void> => {
    agent(id).kill(signal);
    await agent(id).exited;
  };
  const untilReason = async (reason: string): Promise<void> =>
    expect.poll(page, PATIENTLY).toContain(`Its service is in maintenance: ${reason}.`);

  await admin('maintenance', 'start', 'eu', '--reason=INC-42');
  await untilReason('INC-42');
  const first = await began();
  expect(first).not.toBeNaN();
  await override('eu', { serviceMaintenance: 'new disks' });
  await untilReason('new disks');
  await override('eu');
  await untilReason('INC-42');
  await stop('eu', 'SIGTERM');
  await start('eu');
  await agent('us').handshakes(3);
  expect.soft(await events()).not.toMatch(/maintenance has ended|signed by an administrator|no policy/);
  expect.soft(await page()).toMatch(/new reason \(INC-42\).*new reason \(new disks\).*is in maintenance \(INC-42\)/);

  await stop('us', 'SIGTERM');
  await start('us');
  await untilReason('INC-42');
  await agent('us').handshakes(3);
  expect.soft(await began()).toBe(first);
  expect.soft(await page()).toContain('INC-42 (earlier: new disks)');
  expect.soft(await events()).not.toContain('signed by an administrator');

  // Without a stored history, the signature gives the time. That is a moment before the agent had noticed.
  await stop('us', 'SIGKILL');
  await rm(mesh.path('us'), { recursive: true });
  await start('us');
  await untilReason('INC-42');
  await agent('us').handshakes(3);
  expect.soft(await began()).toBeLessThanOrEqual(first);

  await stop('eu', 'SIGTERM');
  await admin('maintenance', 'end', 'eu', '--timeout=1s');
  await expect.poll(page, PATIENTLY).toMatch(/has stopped.*is out of maintenance/);
  expect(await events()).toContain('eu: maintenance has ended\n');
  expect(await events()).not.toContain('signed by an administrator');
  const log = mesh.started.flatMap((each) => each.logged('MEMBER_CHANGED').concat(each.logged('DIRECTIVE_ADDED')));
  expect(JSON.stringify(log)).toContain('{"field":"serviceMaintenance","from":"INC-42","to":""}');
  expect(JSON.stringify(log)).not.toMatch(/policyHeld|signed by an administrator/);
});
