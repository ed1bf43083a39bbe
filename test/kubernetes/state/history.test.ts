import { randomBytes } from 'node:crypto';
import { beforeAll, expect, test } from 'vitest';
import { DAY_MS } from '../../../src/base/duration.ts';
import { OUTAGES_PATH, SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import { decodeHistory } from '../../../src/state/history/stored-history.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { buildRelease, lastRelease, RELEASE_BUILD_MS } from '../../helpers/released/release.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';
import { SidecarMesh } from './sidecar-mesh.ts';
import { type StoredSecret, SYNC_MS } from './stored-secret.ts';

const PATIENTLY = { timeout: SYNC_MS, interval: 200 };

let api: ApiAdmin;
beforeAll(async () => {
  [api] = await Promise.all([sharedApiServer(), buildRelease(lastRelease())]);
}, RELEASE_BUILD_MS);

async function outagesAt(pod: AgentProcess, id: string) {
  return OUTAGES.parse(await (await pod.get(`${OUTAGES_PATH}?id=${id}`)).json()).members[0]?.outages;
}

async function untilListed(pod: AgentProcess, count: number): Promise<number> {
  const working = async () =>
    ((await (await pod.get(SERVICES_PATH)).json()) as { responds?: boolean }[]).filter(
      ({ responds }) => responds !== false,
    );
  await expect.poll(working, PATIENTLY).toHaveLength(count);
  return Date.now();
}

test('history: after a failure, new pods and a rollout of both sites, each pod shows one outage', {
  timeout: 600_000,
}, async () => {
  const mesh = await SidecarMesh.of(api, 'us', 'eu');
  const start = async (id: string) => mesh.start(id, `--service-url=${mesh.serverUrl(id)}`);
  const [us, eu] = [await start('us'), await start('eu')];
  await Promise.all([untilListed(us, 2), untilListed(eu, 2)]);
  await us.handshakes(8);

  mesh.failing.add('eu');
  const failedAt = await untilListed(us, 1);
  for (const pod of [us, eu])
    await expect.poll(async () => (await outagesAt(pod, 'eu'))?.[0]?.cause, PATIENTLY).toBe('its server returned 503');
  await mesh.end('SIGTERM', 'eu');
  const mended = await start('eu');
  await mended.handshakes(4);
  mesh.failing.clear();
  const seconds = ((await untilListed(us, 2)) - failedAt) / 1_000;

  const pods = [];
  for (const old of [us, mended]) {
    const fresh = await start(old.id);
    await untilListed(fresh, 2);
    await fresh.handshakes(4);
    old.kill('SIGTERM');
    await old.exited;
    pods.push(fresh);
  }
  // The two sites notice the start and the end a few seconds apart.
  const outage = {
    count: 1,
    cause: 'its server returned 503',
    seconds: expect.closeTo(seconds, -1.3),
    end: expect.any(String),
  };
  for (const pod of pods) {
    await expect.poll(async () => outagesAt(pod, 'eu'), PATIENTLY).toMatchObject([outage]);
    expect(await outagesAt(pod, 'us')).toEqual([]);
  }
});

test('history: a rollback and a second upgrade lose no revocation, and no history', async () => {
  const mesh = await SidecarMesh.of(api, 'us', 'ap', 'eu');
  const secret = mesh.secretOf('us');
  expect(await mesh.command(await mesh.startAll('us', 'ap', 'eu'), 'revoke', 'eu')).toMatchObject({ code: 0 });
  await mesh.end('SIGTERM');

  const rolledBackAt = new Date().toISOString();
  mesh.build = lastRelease();
  expect(await mesh.command(await mesh.startAll('us', 'ap'), 'revoke', 'ap')).toMatchObject({ code: 0 });
  await mesh.end('SIGTERM');

  mesh.build = 'today';
  const us = await mesh.startAll('us');
  await expect
    .poll(async () => OUTAGES.parse(await (await us.get(OUTAGES_PATH)).json()).since < rolledBackAt)
    .toBe(true);
  await mesh.end('SIGTERM');
  await secret.untilItHas('revocation/eu', 'revocation/ap');
});

test('history: a damaged one is replaced, and it gives way to the state in a Secret that fills up', async () => {
  const mesh = await SidecarMesh.of(api, 'us', 'eu');
  const secret = mesh.secretOf('us');
  const damaged = randomBytes(60_000);
  await secret.put(damaged, 'history');
  await mesh.startAll('us', 'eu');
  await mesh.end('SIGTERM');
  expect((await secret.value('history')).length).toBeLessThan(1_000);

  await secret.put(damaged, 'history');
  await secret.put(randomBytes((1 << 20) - damaged.length - (await secret.value()).length), 'other');
  expect(await mesh.command(await mesh.startAll('us', 'eu'), 'revoke', 'eu')).toMatchObject({ code: 0 });
  await secret.untilItHas('revocation/eu');
  await mesh.end('SIGTERM');
  expect(await secret.value('history')).toHaveLength(0);
});

async function storedSince(secret: StoredSecret): Promise<number | undefined> {
  const reading = await decodeHistory(await secret.value('history'), 'acme');
  return reading.kind === 'found' ? reading.history.since : undefined;
}

test('history: a pod whose clock is 9 days ahead erases neither it nor the members', async () => {
  const mesh = await SidecarMesh.of(api, 'us', 'eu');
  const secret = mesh.secretOf('us');
  await mesh.startAll('us', 'eu');
  await mesh.end('SIGTERM');
  const since = await storedSince(secret);
  expect(since).toBeDefined();
  await mesh.files.write('clock', String(9 * DAY_MS));
  await mesh.startAll('us');
  await mesh.end('SIGTERM');
  expect(await storedSince(secret)).toBe(since);
  await secret.untilItHas('eu');
});

test('history: a mesh that is created again under its old name takes nothing from the old Secret', async () => {
  const old = await SidecarMesh.of(api, 'us', 'ap', 'eu');
  expect(await old.command(await old.startAll('us', 'ap', 'eu'), 'revoke', 'eu')).toMatchObject({ code: 0 });
  await old.end('SIGTERM');
  const createdAt = Date.now();
  const mesh = await SidecarMesh.of(api, 'us', 'eu');
  const secret = mesh.secretOf('us');
  for (const key of ['state', 'history']) await secret.put(await old.secretOf('us').value(key), key);
  await mesh.startAll('us', 'eu');
  await mesh.end('SIGTERM');
  expect(await storedSince(secret)).toBeGreaterThan(createdAt);
  expect((await secret.state()).records.map(({ id }) => id).toSorted()).toEqual(['eu', 'us']);
});
