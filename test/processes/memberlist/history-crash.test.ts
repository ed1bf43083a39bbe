import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { OUTAGES_PATH } from '../../../src/memberlist/json/paths.ts';
import { OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { type Pod, SidecarMesh } from '../../helpers/node/sidecar-mesh.ts';

const MAX_LOSS_MS = 300_000;
/**
 * The start of the outage is written after about a minute. An agent that writes nothing later loses too much of this.
 */
const OUTAGE_MS = MAX_LOSS_MS + 90_000;
const PATIENTLY = { timeout: START_MS, interval: 500 };

async function outagesAt({ agent }: Pod) {
  return OUTAGES.parse(await (await agent.get(`${OUTAGES_PATH}?id=eu`)).json()).members[0]?.outages ?? [];
}

test("an agent that is killed during another member's outage loses at most five minutes of it", async (context) => {
  const mesh = new SidecarMesh(context);
  const more = ['--data-dir', await agentsOf(context).directory()];
  const eu = await mesh.start('eu');
  const us = await mesh.start('us', { more });
  await us.agent.waitFor(
    (members) => members.filter(({ service }) => service?.status === 'READY').length === 2,
    START_MS,
    'both work',
  );
  await us.agent.handshakes(6);

  eu.passes = () => false;
  await expect.poll(async () => outagesAt(us), PATIENTLY).toHaveLength(1);
  await delay(OUTAGE_MS);
  const [before] = await outagesAt(us);
  const killedAt = Date.now();
  await us.stop('SIGKILL');

  eu.passes = () => true;
  await eu.agent.waitFor(([own]) => own?.service?.status === 'READY', START_MS, 'eu works again');
  const restarted = await mesh.start('us', { more });
  await expect
    .poll(async () => outagesAt(restarted), PATIENTLY)
    .toMatchObject([{ kind: 'failure', cause: 'its server returned 503', start: before?.start }]);
  const [kept] = await outagesAt(restarted);
  const lostMs = killedAt - Date.parse(kept?.end ?? '');
  expect(lostMs).toBeGreaterThanOrEqual(0);
  expect(lostMs).toBeLessThanOrEqual(MAX_LOSS_MS);
});
