import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { InvitedMesh } from '../../helpers/admin/invited-mesh.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import type { ProgramOptions } from '../../helpers/general/program.ts';
import { type AgentProcess, allHealthy, type LogLine } from '../../helpers/node/agent-process.ts';
import { lastRelease, programOf } from '../../helpers/released/release.ts';

/** Longer than it takes to suspect a member. */
const SUSPICION_MS = 7_000;
const METADATA = '/api/v1alpha1/local/metadata';
const IDS = ['a', 'b', 'c'];

/** Whether a line says that a member which did not leave is dead or unknown, or that agents refuse what others send. */
function isWrong({ code, to, left }: LogLine): boolean {
  if (code === 'MEMBER_CHANGED') return to !== 'HEALTHY' && left !== true;
  return ['ACCUSED', 'MESSAGE_REFUSED', 'PROOF_CHANGED', 'RECORD_REFUSED'].includes(code ?? '');
}

test('upgrade: agents of the last release are replaced one by one, one is rolled back, and none is suspected or loses its labels', async () => {
  const released = await programOf(lastRelease());
  const mesh = await InvitedMesh.init(released);
  for (const id of IDS) await mesh.invite(id, released);
  const running = new Map<string, AgentProcess>();
  const start = async (id: string, program: ProgramOptions): Promise<void> => {
    running.set(id, await mesh.start(id, program, '--label', `home=${id}`));
  };

  const showLabels = async (step: string): Promise<void> => {
    for (const agent of running.values()) {
      await agent.waitFor(
        (members) =>
          allHealthy(...IDS)(members) &&
          members.every(({ id, state: { labels } }) => labels['home'] === id && labels['step'] === step),
        HANG_MS,
        `all labels of the step "${step}"`,
      );
    }
  };
  const changeLabels = async (step: string): Promise<void> => {
    for (const agent of running.values()) await agent.send('PATCH', METADATA, { labels: { step } });
    await showLabels(step);
  };

  for (const id of IDS) await start(id, released);
  await changeLabels('none');
  let latest = 'none';
  for (const [id, program] of [...IDS.map((one) => [one, {}] as const), ['a', released] as const]) {
    const agent = running.get(id);
    agent?.kill('SIGTERM');
    expect(await agent?.exited).toMatchObject({ code: 0 });
    await start(id, program);
    await showLabels(latest);
    latest = `${latest}-${id}`;
    await changeLabels(latest);
  }
  await delay(SUSPICION_MS);
  await showLabels(latest);
  expect(mesh.started.flatMap(({ log }) => log.filter(isWrong))).toEqual([]);
});
