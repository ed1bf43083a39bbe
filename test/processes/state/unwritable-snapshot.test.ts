import { mkdir, readFile, rename, symlink } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { LOCAL_METADATA_PATH } from '../../../src/memberlist/json/paths.ts';
import { InvitedMesh } from '../../helpers/admin/invited-mesh.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';

const NOT_STORED = /A restart may lose this change: the agent cannot store it \(\w+\)\.\n/;

/** Starts the agent `us`, whose data folder is a link. While that points to a file, writes fail even for root. */
async function startAgent() {
  const mesh = await InvitedMesh.init({});
  await mesh.invite('us', {});
  await mesh.invite('eu', {});
  const linkTo = async (target: string): Promise<void> => {
    await symlink(target, mesh.path('link'));
    await rename(mesh.path('link'), mesh.path('us'));
  };
  await mkdir(mesh.path('data'));
  await linkTo('data');
  const us = await mesh.start('us', {});
  return {
    mesh,
    us,
    muster: async (...args: readonly string[]) => runMuster([...args, '--http', us.http]),
    spoil: async () => linkTo('us.yaml'),
    mend: async () => linkTo('data'),
  };
}

test('muster label fails if the agent cannot store the change, and a success means that it is stored', async () => {
  const { mesh, us, muster, spoil, mend } = await startAgent();
  await spoil();
  const failure = { code: 1, stderr: expect.stringMatching(NOT_STORED) };
  expect(await muster('label', 'set', 'a=1', 'b=2')).toMatchObject(failure);
  expect(await muster('label', 'unset', 'a')).toMatchObject(failure);
  const response = await us.send('PATCH', LOCAL_METADATA_PATH, { labels: { c: '3' } });
  expect([response.status, response.headers.get('x-warning-code')]).toEqual([200, 'NOT_STORED']);
  expect(await response.json()).toMatchObject({ state: { labels: { b: '2', c: '3' } } });
  expect(await readFile(mesh.path('data/snapshot.json'), 'utf8').catch(() => '')).not.toContain('"b":"2"');

  await mend();
  expect(await muster('label', 'set', 'b=2')).toMatchObject({ code: 0, stderr: '' });
  await us.send('PATCH', LOCAL_METADATA_PATH, { labels: { d: '4' } });
  us.kill('SIGKILL');
  await us.exited;
  const [restarted] = await (await mesh.start('us', {})).memberlist();
  expect(restarted?.state.labels).toEqual({ b: '2', c: '3', d: '4' });
});

test('muster forget and muster revoke warn if the agent cannot store the change', async () => {
  const { mesh, us, muster, spoil } = await startAgent();
  const eu = await mesh.start('eu', {});
  await us.waitFor(allHealthy('eu', 'us'), HANG_MS, 'both');
  eu.kill('SIGTERM');
  await eu.exited;
  await spoil();
  const warning = { code: 0, stderr: expect.stringMatching(NOT_STORED) };
  expect(await muster('forget', 'eu')).toMatchObject(warning);
  expect((await us.memberlist()).map(({ id }) => id)).toEqual(['us']);
  expect(await muster('revoke', 'eu', '--yes', '--dir', mesh.path('acme'))).toMatchObject(warning);
});
