import { rename } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import { DAY_MS } from '../../../src/base/duration.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { type AgentProcess, allHealthy, MEMBERLIST, type MemberJson } from '../../helpers/node/agent-process.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { sharedApiServer } from '../lab/shared-api-server.ts';
import { SidecarMesh } from './sidecar-mesh.ts';
import { SYNC_MS } from './stored-secret.ts';

const PATIENTLY = { timeout: SYNC_MS, interval: 200 };
let api: ApiAdmin;
beforeAll(async () => {
  api = await sharedApiServer();
});

const readiness = async (pod: AgentProcess): Promise<string> => (await pod.get('/readyz')).text();

/** Waits until a member is FAILED. Until then, it must be neither usable nor missing without a warning. */
async function expectLost(pod: AgentProcess, id: string): Promise<void> {
  const wrong: unknown[] = [];
  await eventually({
    what: `${id} is DEAD`,
    deadlineMs: SYNC_MS,
    read: async () => {
      const response = await pod.get(MEMBERLIST);
      const member = ((await response.json()) as MemberJson[]).find((each) => each.id === id);
      if (member === undefined ? !response.headers.has('warning') : member.service?.status === 'READY')
        wrong.push(member);
      return member;
    },
    until: (member) => member?.peerState === 'DEAD',
  });
  expect(wrong).toEqual([]);
  expect(await pod.memberlist()).toContainEqual(expect.objectContaining({ id, health: 'FAILED' }));
}

test('state: a revoked cluster is never listed by a new pod, also after all pods were killed, and a renewal holds', async () => {
  const mesh = await SidecarMesh.of(api, 'us', 'ap', 'eu');
  const us = await mesh.startAll('us', 'us', 'ap', 'eu');
  expect(await mesh.command(us, 'revoke', 'eu')).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('is lost'),
  });
  const one = await mesh.start('us');
  await one.handshakes(3);
  expect(one.statesOf('eu')).toEqual([]);
  expect(await mesh.command(us, 'renew', '--days=100')).toMatchObject({ code: 0 });
  await mesh.secretOf('ap').untilItHas('revocation/eu', 'certificate/ap');
  await mesh.end('SIGKILL');

  // Whoever has stolen the keys of eu does not keep its revocation.
  await mesh.secretOf('eu').put(undefined);
  const eu = await mesh.start('eu');
  const next = await mesh.startAll('ap', 'us');
  await expect.poll(async () => readiness(eu), PATIENTLY).toContain('revoked');
  expect(next.statesOf('eu')).toEqual([]);
  await mesh.end('SIGKILL');

  await mesh.files.write('clock', String(20 * DAY_MS));
  const later = await mesh.startAll('us', 'ap');
  expect(later.logged('GOSSIP_CERTIFICATE_EXPIRED')).toEqual([]);
});

test('state: a cluster that stays down is FAILED, also if the Secret can be read only after the start', async () => {
  const mesh = await SidecarMesh.of(api, 'us', 'ap', 'eu');
  const us = await mesh.startAll('us', 'ap', 'eu');
  await us.waitFor((members) => members.every(({ service }) => service?.status === 'READY'), HANG_MS, 'all are READY');
  await mesh.end('SIGTERM');
  await Promise.all(['us', 'ap'].map(async (id) => expectLost(await mesh.start(id), 'eu')));
  await mesh.end('SIGKILL');

  mesh.secretOf('us').way = 'silent';
  const late = await mesh.start('us');
  expect(await readiness(late)).toContain('New pods may lack');
  mesh.secretOf('us').way = 'open';
  await expectLost(late, 'eu');
});

test('state: an outbound cluster joins through another relay after the only one in its file was removed', async () => {
  const mesh = await SidecarMesh.of(api);
  await mesh.invite('eu', 'relay');
  await mesh.invite('store', 'outbound');
  await mesh.invite('us', 'relay');
  const us = await mesh.startAll('us', 'eu', 'store');
  await mesh.end('SIGTERM', 'eu');
  expect(await mesh.command(us, 'remove', 'eu')).toMatchObject({ code: 0 });
  await mesh.end('SIGTERM', 'store');
  const store = await mesh.start('store');
  await store.waitFor(allHealthy('store', 'us'), HANG_MS, 'it has joined');
  expect(store.statesOf('eu')).toEqual([]);
});

test('state: without a token the agent runs as before, revoke and doctor warn, and the token may come later', async () => {
  const mesh = await SidecarMesh.of(api, 'us', 'eu');
  const secret = mesh.secretOf('us');
  await rename(secret.tokenFile, `${secret.tokenFile}.away`);
  const us = await mesh.startAll('us', 'eu');
  expect(await readiness(us)).not.toContain('Secret');
  expect(us.logged('STATE_NOT_KEPT')).toHaveLength(1);
  expect((await us.metrics()).value('muster_state_syncs_total', { result: 'failed' })).toBe(0);
  const env = { ...secret.env, MUSTER_HTTP: `http://${us.http}`, MUSTER_CONFIG: mesh.files.path('us.yaml') };
  expect((await runMuster(['doctor'], { env })).stdout).toMatch(/^warning +state +is not kept/m);
  expect(await mesh.command(us, 'revoke', 'eu')).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/saves the revocation.*it is lost.*security\.md#lock-out-a-stolen-key/),
  });
  await rename(`${secret.tokenFile}.away`, secret.tokenFile);
  await secret.untilItHas('revocation/eu');
  await expect.poll(async () => (await runMuster(['doctor'], { env })).stdout, PATIENTLY).toMatch(/^ok +state /m);
});

test('state: with invalid overrides and no peer, a new pod has the labels that its member has signed', async () => {
  const mesh = await SidecarMesh.of(api, 'us');
  const flag = `--overrides-file=${await mesh.files.write('overrides', 'cluster: { labels: { env: prod } }')}`;
  await mesh.start('us', flag);
  await mesh.end('SIGTERM');
  await mesh.files.write('overrides', 'cluster: { lables: { env: dev } }');
  expect(await (await mesh.start('us', flag)).memberlist()).toMatchObject([{ state: { labels: { env: 'prod' } } }]);
});
