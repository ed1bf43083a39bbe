import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import type { MemberJson } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { SidecarMesh } from '../../helpers/node/sidecar-mesh.ts';

const REASON = 'Umzug nach Zürich';
const PATIENTLY = { timeout: HANG_MS, interval: 200 };

const changesIn = (seen: readonly MemberJson[]) =>
  seen
    .map((member) => member.serviceMaintenance ?? member.service?.status)
    .filter((value, at, all) => value !== all[at - 1]);

const isReady = (members: readonly MemberJson[]) => members.find(({ id }) => id === 'app')?.service?.status === 'READY';

test('maintenance: it changes once each way beside a failing pod, and outlasts pods and a typo', async (context) => {
  const [mesh, folder] = [new SidecarMesh(context), await agentsOf(context).directory()];
  const write = async (pod: string, line: string) => {
    await writeFile(join(folder, 'new'), `cluster:\n  ${line}\n`);
    await rename(join(folder, 'new'), join(folder, pod));
  };
  const start = async (pod: string, works: boolean) =>
    mesh.start('app', { works, more: ['--overrides-file', join(folder, pod)] });
  const peer = await mesh.start('peer');
  const [good, bad] = [await start('good', true), await start('bad', false)];
  await peer.agent.waitFor(isReady, HANG_MS, 'a ready service');
  const seen = await mesh.watch(peer, 'app');
  const gauge = async () => (await peer.agent.get('/metrics')).text();
  const series = 'muster_cluster_service_ready{member="app"}';
  expect(await gauge()).toContain(series);

  await write('bad', `serviceMaintenance: ${REASON}`);
  await expect.poll(() => changesIn(seen), PATIENTLY).toEqual(['READY', REASON]);
  expect(seen.at(-1)).toMatchObject({ service: { status: 'UNKNOWN' }, health: 'HEALTHY', problems: [] });
  await expect.poll(gauge, PATIENTLY).not.toContain(series);
  const env = { MUSTER_HTTP: bad.agent.http };
  for (const command of [['describe', 'app'], ['info']]) {
    expect((await runInProcess(command, env)).stdout).toContain(REASON);
  }
  expect((await runMuster(['doctor'], { env: { ...env, MUSTER_GOSSIP_BIND: bad.agent.gossip } })).stdout).toMatch(
    /^warning +service +is in maintenance.*returned 503/m,
  );

  // The record overrules what can be read of an invalid file, also after a reload.
  await write('typo', 'serviceMaintenanse: other');
  const next = await start('typo', true);
  await next.agent.handshakes(6);
  await Promise.all([good.stop(), bad.stop('SIGKILL')]);
  next.agent.kill('SIGHUP');
  await start('bad', false);
  await next.agent.handshakes(6);
  expect(changesIn(seen)).toEqual(['READY', REASON]);

  await write('bad', 'serviceMaintenance: ""');
  await expect.poll(() => changesIn(seen).at(-1), PATIENTLY).toBe('READY');
  await next.agent.handshakes(12);
  expect(changesIn(seen)).toEqual(['READY', REASON, 'READY']);
}, 300_000);
