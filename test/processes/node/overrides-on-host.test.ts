import { once } from 'node:events';
import { mkdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import * as z from 'zod';
import { EVENTS_PATH, LOCAL_METADATA_PATH, SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { EVENT } from '../../../src/memberlist/json/response-shapes.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

const PATIENTLY = { timeout: START_MS, interval: 200 };
const PRIMARY = [{ id: 'eu', url: 'https://shop.example.com', labels: { role: 'primary' } }];
const MISTAKE = 'cluster:\n  labels: { role: my primary }\n';

const readiness = async (agent: AgentProcess): Promise<string> => (await agent.get('/readyz')).text();
const services = async (agent: AgentProcess): Promise<unknown> => (await agent.get(SERVICES_PATH)).json();
const seenBy = async (agent: AgentProcess) => (await agent.memberlist()).find(({ id }) => id === 'eu');

async function stop(agent: AgentProcess): Promise<void> {
  agent.kill('SIGTERM');
  await agent.exited;
}

/** A host with a working server, a data folder and a folder for its overrides. */
async function prepareHost(context: TestContext) {
  const agents = agentsOf(context);
  const [folder, data, [port]] = await Promise.all([agents.directory(), agents.directory(), reservePorts(1)]);
  const server = createServer((_, response) => response.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.onTestFinished(() => void server.close());
  const file = join(folder, 'overrides.yaml');
  const check = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const flags = ['--overrides-file', file, '--data-dir', data, `--gossip-bind=127.0.0.1:${port}`];
  return {
    agents,
    folder,
    file,
    valid: `cluster:\n  labels: { role: primary }\n  serviceUrl: https://shop.example.com\n  serviceCheckUrl: ${check}\n`,
    write: async (text: string) => {
      await writeFile(`${file}.new`, text);
      await rename(`${file}.new`, file);
    },
    start: async (id = 'eu', ...more: readonly string[]) =>
      agents.start(id, ...flags, '--check-last-known=false', ...more),
  };
}

test('overrides on a host: after a restart with a mistake, peers keep the primary until the file is mended', async (context) => {
  const { agents, start, write, valid } = await prepareHost(context);
  await Promise.all([agents.certify('eu'), agents.certify('peer'), write(valid)]);
  const peer = await agents.start('peer', '--check-last-known=false');
  const first = await start('eu', '--join', peer.gossip);
  await expect.poll(async () => services(peer), PATIENTLY).toMatchObject(PRIMARY);
  await stop(first);
  await write(valid.replace('primary', 'my primary'));

  const second = await start();
  await expect.poll(async () => seenBy(peer), PATIENTLY).toMatchObject({ state: { overridesRefused: true } });
  await expect.poll(async () => services(peer), PATIENTLY).toMatchObject(PRIMARY);
  expect(await readiness(second)).toMatch(/previous values still apply.*overrides\.yaml:2/);
  const events = z.array(EVENT).parse(await (await peer.get(EVENTS_PATH)).json());
  expect(events.flatMap(({ changes }) => changes).filter(({ field }) => /^label|^serviceUrl/.test(field))).toEqual([]);

  await write(valid.replace('primary', 'standby'));
  await expect.poll(async () => services(peer), PATIENTLY).toMatchObject([{ labels: { role: 'standby' } }]);
  expect(await readiness(second)).not.toContain('overrides');
});

test('overrides on a host: without a peer, two restarts keep the check and a label that was set over HTTP', async (context) => {
  const { start, write, valid } = await prepareHost(context);
  await write(valid);
  let agent = await start();
  await agent.send('PATCH', LOCAL_METADATA_PATH, { labels: { tier: 'edge' } });
  const expected = [{ ...PRIMARY[0], labels: { role: 'primary', tier: 'edge' } }];
  for (const text of [MISTAKE, '', valid]) {
    await stop(agent);
    await write(text);
    const restarted = await start();
    await expect.poll(async () => services(restarted), PATIENTLY).toMatchObject(expected);
    expect((await readiness(restarted)).includes('previous values still apply')).toBe(text !== valid);
    agent = restarted;
  }
});

test('overrides on a host: a maintenance that began in a reload outlasts a restart with a mistake', async (context) => {
  const { start, write, valid } = await prepareHost(context);
  await write(valid);
  const first = await start();
  await write(`${valid}  serviceMaintenance: upgrade\n`);
  await expect.poll(async () => seenBy(first), PATIENTLY).toMatchObject({ serviceMaintenance: 'upgrade' });
  await stop(first);
  await write(MISTAKE);
  const second = await start();
  const kept = { serviceMaintenance: 'upgrade', state: { labels: { role: 'primary' }, overridesRefused: true } };
  await expect.poll(async () => seenBy(second), PATIENTLY).toMatchObject(kept);
  expect(await services(second)).toEqual([]);
  await write(valid);
  await expect.poll(async () => services(second), PATIENTLY).toMatchObject(PRIMARY);
});

test('overrides on a host: another member with the same data folder does not become the primary', async (context) => {
  const { start, write, valid } = await prepareHost(context);
  await write(valid);
  await stop(await start());
  await write(MISTAKE);
  const [clone] = await (await start('clone')).memberlist();
  expect(clone?.state.labels).toEqual({});
  expect(clone?.service?.url).toBeUndefined();
});

test('overrides on a host: a deleted file keeps its values with a warning, but a start without it has none', async (context) => {
  const { start, write, valid, file } = await prepareHost(context);
  await write(valid);
  const first = await start();
  await rm(file);
  await expect.poll(async () => readiness(first), PATIENTLY).toMatch(/previous values still apply.*has been removed/);
  await expect.poll(async () => services(first), PATIENTLY).toMatchObject(PRIMARY);
  await stop(first);

  const second = await start();
  expect((await seenBy(second))?.state.labels).toEqual({});
  expect(await readiness(second)).not.toContain('overrides');
  await stop(second);
  await write(MISTAKE);
  expect((await seenBy(await start()))?.state.labels).toEqual({});
});

test('overrides in a volume: the server stays listed while its ConfigMap is pruned', async (context) => {
  const { start, valid, folder, file } = await prepareHost(context);
  // These are the steps of the kubelet's AtomicWriter. It swaps `..data` first, so the file's link dangles for a time.
  const project = async (revision: string, text?: string): Promise<void> => {
    await mkdir(join(folder, revision));
    if (text !== undefined) await writeFile(join(folder, revision, 'overrides.yaml'), text);
    await symlink(revision, join(folder, '..data_tmp'));
    await rename(join(folder, '..data_tmp'), join(folder, '..data'));
  };
  await project('..1', valid);
  await symlink('..data/overrides.yaml', file);
  const pod = await start('eu', '--replicated');
  await project('..2');
  await expect.poll(() => pod.logged('OVERRIDES_REFUSED'), PATIENTLY).toHaveLength(1);
  await rm(file);
  pod.kill('SIGHUP');
  await expect.poll(() => pod.logged('OVERRIDES_REFUSED'), PATIENTLY).toHaveLength(2);
  await expect.poll(async () => services(pod), PATIENTLY).toMatchObject(PRIMARY);
  expect((await pod.metrics()).value('muster_member_overrides_refused', { member: 'eu' })).toBe(1);

  await project('..3', valid);
  await symlink('..data/overrides.yaml', file);
  await expect.poll(async () => seenBy(pod), PATIENTLY).toMatchObject({ health: 'HEALTHY' });
});
