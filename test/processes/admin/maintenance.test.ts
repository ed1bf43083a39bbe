import { rm } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { outputOf } from '../../helpers/admin/invited-mesh.ts';
import { idsAt, PATIENTLY, servingMesh } from '../../helpers/admin/serving-mesh.ts';
import { runMuster } from '../../helpers/general/program.ts';

/** The arguments of a command in the manual, for the cluster `eu` and without `--http`. */
function documented(command: string): string[] {
  const line = codeBlock('operate/everyday.md', 'Take a cluster out for maintenance', 'sh', command);
  const words =
    line
      .replace('prod-ap', 'eu')
      .replace(/ --http .*/s, '')
      .match(/"[^"]*"|\S+/g) ?? [];
  return words.slice(1).map((word) => word.replaceAll('"', ''));
}

const START = documented('maintenance start');
const END = documented('maintenance end');

test('a lost primary stays out when it returns without its disk, and is in no list, until the end', async () => {
  const { mesh, agent, start, admin } = await servingMesh({ us: {}, ap: {}, eu: {} });
  agent('eu').kill('SIGKILL');
  await agent('us').waitFor(
    (all) => all.some(({ peerState }) => peerState === 'DEAD'),
    PATIENTLY.timeout,
    'eu is lost',
  );
  expect(await admin(...START)).toMatchObject({ code: 3, stdout: expect.stringContaining('eu: down or cut off') });

  await rm(mesh.path('eu'), { recursive: true, force: true });
  const returned = await start('eu');
  const seen = new Set<string>();
  const describe = async () => {
    for (const id of ['eu', 'us', 'ap']) seen.add(await idsAt(agent(id)));
    return (await runMuster(['describe', 'eu', '--http', returned.http])).stdout;
  };
  await expect
    .poll(async () => seen.add(await idsAt(returned)).difference(new Set(['503'])).size, { ...PATIENTLY, interval: 5 })
    .toBe(1);
  await expect.poll(describe, PATIENTLY).toContain('in maintenance: INC-42: database restore');
  expect([...seen].filter((list) => list.includes('eu'))).toEqual([]);

  const events = async () => (await runMuster(['events', '--http', agent('ap').http])).stdout;
  await expect.poll(events, PATIENTLY).toMatch(/eu is out on purpose \(INC-42/);

  expect(await admin(...END)).toMatchObject({ code: 0, stdout: expect.stringContaining('3 of 3 clusters') });
  for (const id of ['eu', 'us', 'ap']) await expect.poll(async () => idsAt(agent(id)), PATIENTLY).toMatch(/^eu /);
  await expect.poll(events, PATIENTLY).toMatch(/eu was out on purpose/);
});

test('the command refuses an unknown name, asks about the last server, and leaves the overrides their say', async () => {
  const { agent, admin, override } = await servingMesh({ us: {}, eu: {} });
  expect(await admin('maintenance', 'start', 'EU', '--reason=x')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('did you mean eu?'),
  });
  expect((await admin(...END)).stderr).toContain('knows of no maintenance that was started for eu');
  expect(await admin(...START)).toMatchObject({ code: 0, stderr: '' });
  expect(await admin('maintenance', 'start', 'us', '--reason=x')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/last usable server[^]*nothing was sent/),
  });
  expect(await idsAt(agent('us'))).toBe('us');

  await override('eu', { serviceMaintenance: 'new disks' });
  await agent('us').waitFor(([eu]) => eu?.serviceMaintenance === 'new disks', PATIENTLY.timeout, 'the own reason');
  expect(await admin(...END)).toMatchObject({ code: 3, stderr: expect.stringContaining('eu stays out') });
  expect(await idsAt(agent('us'))).toBe('us');
});

test('a maintenance outlasts each kind of key rotation, and ends with the removal of its cluster', async () => {
  const { mesh, agent, start, admin } = await servingMesh({ us: {}, eu: {} });
  const rotate = async (...flags: readonly string[]): Promise<void> => {
    await outputOf(['policy', 'init', '--next', '--dir', mesh.path('acme')]);
    for (const id of ['us', 'eu']) {
      await mesh.invite(id, {});
      agent(id).kill('SIGTERM');
      await agent(id).exited;
      await start(id);
    }
    await admin('policy', 'status', '--key', mesh.path('acme/policy.next.key'), '--wait=60s');
    const rotated = await admin('policy', 'rotate', '--yes', ...flags);
    expect(rotated.code, rotated.stdout + rotated.stderr).toBe(0);
    expect(await idsAt(agent('us'))).toBe('us');
    const { stdout } = await admin('policy', 'status', '-o', 'json');
    const { retiredKeys, maintenances } = JSON.parse(stdout) as Record<string, readonly unknown[]>;
    const signer = expect.not.toBeOneOf(retiredKeys ?? []) as unknown;
    expect(maintenances, stdout).toMatchObject([{ id: 'eu', reason: 'INC-42: database restore', signer }]);
  };
  await admin(...START);
  await rotate();
  await rotate('--reviewed', await mesh.write('reviewed.yaml', (await admin('policy', 'status', '-o', 'yaml')).stdout));

  agent('eu').kill('SIGTERM');
  await agent('eu').exited;
  expect(await admin('remove', 'eu', '--yes')).toMatchObject({ code: 0 });
  expect(JSON.parse((await admin('policy', 'status', '-o', 'json')).stdout)).toMatchObject({ maintenances: [] });
});
