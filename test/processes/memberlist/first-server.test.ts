import { expect, test } from 'vitest';
import { OUTAGES_PATH } from '../../../src/memberlist/json/paths.ts';
import { OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import { MIN_RECOVERY_MS } from '../../../src/memberlist/outages/timeline.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { SidecarMesh } from '../../helpers/node/sidecar-mesh.ts';
import { text } from '../../unit/http/html.ts';

const PATIENTLY = { timeout: 2 * HANG_MS, interval: 200 };
const HELD = 'eu was held back after a repeated failure';

test('a failure and a hold that nobody has read are in all views, also after a restart', async (context) => {
  const mesh = new SidecarMesh(context);
  const eu = await mesh.start('eu', { more: ['--label', 'role=primary'] });
  const more = ['--data-dir', await agentsOf(context).directory(), '--prefer', 'role=primary'];
  let us = await mesh.start('us', { more });
  const read = async (path: string) => (await us.agent.get(path)).text();
  const run = async (...args: readonly string[]) => (await runMuster([...args, '--http', us.agent.http])).stdout;
  const present = async () => OUTAGES.parse(JSON.parse(await read(OUTAGES_PATH))).firstServers?.periods.at(-1);
  const untilFirst = async (server: string, cause = ''): Promise<void> => {
    const isLasting = expect.toSatisfy((seconds: number) => seconds * 1_000 > MIN_RECOVERY_MS);
    const wanted = { server, cause: expect.stringContaining(cause), seconds: isLasting };
    await expect.poll(present, PATIENTLY).toMatchObject(wanted);
  };
  const gauges = async () => (await read('/metrics')).match(/^muster_cluster_service_first.*/gm);

  await untilFirst('eu');
  expect(await gauges()).toEqual([expect.stringMatching(/"eu".* 1$/), expect.stringMatching(/"us".* 0$/)]);
  eu.passes = () => false;
  await untilFirst('us', 'eu failed');
  eu.passes = () => true;
  await untilFirst('eu', 'it worked again');
  eu.passes = () => false;
  await untilFirst('us', 'eu failed');
  eu.passes = () => true;
  await untilFirst('us', HELD);

  expect(await gauges()).toEqual([expect.stringMatching(/"eu".* 0$/), expect.stringMatching(/"us".* 1$/)]);
  expect(text(await read('/members/eu'))).toMatch(/From here, clients get us first\. .* the hold ends in \d+ \w+, at /);
  expect(await run('describe', 'eu')).toMatch(/^Clients: +get us first$/m);
  await expect.poll(async () => run('events'), PATIENTLY).toContain(`us stays first for clients (${HELD})`);
  expect(us.agent.logged('FIRST_SERVER_CHANGED').slice(-3)).toMatchObject([
    { server: 'eu', previous: 'us', choice: 'preferred' },
    { server: 'us', previous: 'eu', choice: 'fallback' },
    { server: 'us', previous: 'us', cause: HELD },
  ]);

  await us.stop();
  us = await mesh.start('us', { more });
  await untilFirst('eu');
  const why = `eu failed: [^\\n]*?; then ${HELD}`;
  for (const path of ['/api/v1alpha1/memberlist', '/members/eu']) {
    const page = text(await (await us.agent.get(path, { accept: 'text/html' })).text());
    expect(page).toMatch(new RegExp(`Whom clients got.*, until .*us ?, as a fallback: ${why}`));
  }
  expect(await run('describe', 'eu')).toMatch(new RegExp(`us, as a fallback \\(.*, until .*\\): ${why}`));
  const events = (await run('events')).split('\n').filter((line) => line.includes('first for clients'));
  expect(events.slice(-4)).toEqual([
    expect.stringContaining('us is now first for clients, instead of eu (eu failed'),
    expect.stringContaining('eu is now first for clients, instead of us (it worked again)'),
    expect.stringMatching(new RegExp(`us is now first for clients, instead of eu \\(${why}`)),
    expect.stringContaining('eu is now first for clients, instead of us'),
  ]);
});
