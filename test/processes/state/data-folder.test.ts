import { spawnSync } from 'node:child_process';
import { chmod, copyFile, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { LOCAL_METADATA_PATH, OUTAGES_PATH } from '../../../src/memberlist/json/paths.ts';
import { OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import { InvitedMesh, outputOf } from '../../helpers/admin/invited-mesh.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';

const FOLDER = 'home/.local/state/muster/acme';
const PATIENTLY = { timeout: HANG_MS };

async function up(mesh: InvitedMesh, id: string, more: Record<string, string> = {}): Promise<AgentProcess> {
  const http = await closedAddress();
  const env = { HOME: mesh.path('home'), XDG_STATE_HOME: '', MUSTER_HTTP_BIND: http, ...more };
  const agent = new AgentProcess(id, [], { env, up: { file: mesh.path(`${id}.yaml`), http } });
  mesh.started.push(agent);
  return agent.ready();
}

async function agent(mesh: InvitedMesh, id: string, flags: readonly string[] = [], inside: readonly string[] = []) {
  const env = { HOME: mesh.path('home'), XDG_STATE_HOME: '' };
  const { gossip } = parse(await readFile(mesh.path(`${id}.yaml`), 'utf8'));
  const own = ['--config', mesh.path(`${id}.yaml`), '--gossip-bind', gossip.advertise];
  const started = new AgentProcess(id, [...own, ...flags], { env, inside });
  mesh.started.push(started);
  return started.ready();
}

async function stop(...agents: readonly AgentProcess[]): Promise<void> {
  for (const agent of agents) agent.kill('SIGTERM');
  await Promise.all(agents.map(async ({ exited }) => exited));
}

/** Returns a stopped mesh of `eu` and `us`, in which `us` was revoked. */
async function afterRevocation(): Promise<InvitedMesh> {
  const mesh = await InvitedMesh.init({});
  for (const id of ['eu', 'us']) await mesh.invite(id, {});
  const [eu, us] = [await up(mesh, 'eu'), await up(mesh, 'us')];
  await eu.waitFor(allHealthy('eu', 'us'), HANG_MS, 'both have joined');
  await outputOf(['revoke', 'us', '--yes', '--dir', mesh.path('acme'), '--http', eu.http]);
  await stop(eu, us);
  return mesh;
}

async function expectRefused(eu: AgentProcess, us: AgentProcess): Promise<void> {
  await expect.poll(async () => (await us.get('/readyz')).text(), PATIENTLY).toContain('revoked');
  expect((await eu.memberlist()).map(({ id }) => id)).toEqual(['eu']);
}

test('muster up: a revoked cluster stays out after a restart', async () => {
  const mesh = await afterRevocation();
  // A revoked cluster need not keep its own revocation.
  await rm(mesh.path(`${FOLDER}/us`), { recursive: true });
  await expectRefused(await up(mesh, 'eu'), await up(mesh, 'us'));
});

test('muster up: a revocation outlasts a replacement of the CA during which the agent was stopped', async () => {
  const mesh = await afterRevocation();
  await outputOf(['init', 'acme', '--dir', mesh.path('new-ca')]);
  for (const file of ['ca.crt', 'ca.key']) await copyFile(mesh.path(`new-ca/${file}`), mesh.path(`acme/${file}`));
  await mesh.invite('eu', {});
  await stop(await up(mesh, 'eu'));
  expect((await readdir(mesh.path(`${FOLDER}/eu`))).toSorted()).toEqual(['history.json.gz', 'snapshot.json']);
  const { directives } = JSON.parse(await readFile(mesh.path(`${FOLDER}/eu/snapshot.json`), 'utf8'));
  expect(directives).toMatchObject([{ kind: 'revocation', name: 'us' }]);
});

test('muster up: a mesh that is created again under its old name starts clean', async () => {
  const old = await afterRevocation();
  const createdAt = new Date().toISOString();
  const mesh = await InvitedMesh.init({});
  for (const id of ['eu', 'us']) await mesh.invite(id, {});
  const home = { HOME: old.path('home') };
  const eu = await up(mesh, 'eu', home);
  await up(mesh, 'us', home);
  await eu.waitFor(allHealthy('eu', 'us'), HANG_MS, 'both have joined');
  await expect
    .poll(async () => readdir(old.path(`${FOLDER}/eu`)), PATIENTLY)
    .toEqual(
      expect.arrayContaining([expect.stringMatching(/^history.*-mesh-/), expect.stringMatching(/^snapshot.*-mesh-/)]),
    );
  expect(OUTAGES.parse(await (await eu.get(OUTAGES_PATH)).json()).since >= createdAt).toBe(true);
  expect(await (await eu.get('/readyz')).text()).not.toContain('snapshot');
  await stop(...mesh.started);
});

test('muster up: XDG_STATE_HOME moves the data folder, and MUSTER_DATA_DIR replaces it', async () => {
  const mesh = await InvitedMesh.init({});
  await mesh.invite('eu', {});
  await stop(await up(mesh, 'eu', { XDG_STATE_HOME: mesh.path('state') }));
  await stop(await up(mesh, 'eu', { MUSTER_DATA_DIR: mesh.path('data') }));
  for (const folder of ['state/muster/acme/eu', 'data'])
    expect(await readdir(mesh.path(folder))).toContain('snapshot.json');
  expect(await readdir(mesh.folder)).not.toContain('home');
});

test('muster up: the agent runs with a warning if it cannot write to the home folder', async () => {
  const mesh = await InvitedMesh.init({});
  await mesh.invite('eu', {});
  await writeFile(mesh.path('home'), '');
  const eu = await up(mesh, 'eu');
  await expect.poll(async () => (await eu.get('/readyz')).text(), PATIENTLY).toContain('A restart may lose');
  expect((await eu.get('/readyz')).status).toBe(200);
  eu.kill('SIGTERM');
  expect(await eu.exited).toMatchObject({ code: 0 });
});

test('muster agent: a revoked cluster stays out after all agents have restarted, also with muster up', async () => {
  const mesh = await InvitedMesh.init({});
  for (const id of ['eu', 'us']) await mesh.invite(id, {});
  const [eu] = [await agent(mesh, 'eu'), await agent(mesh, 'us')];
  await eu.waitFor(allHealthy('eu', 'us'), HANG_MS, 'both have joined');
  await outputOf(['revoke', 'us', '--yes', '--dir', mesh.path('acme'), '--http', eu.http]);
  for (const start of [agent, up]) {
    await stop(...mesh.started);
    await rm(mesh.path(`${FOLDER}/us`), { recursive: true });
    await expectRefused(await start(mesh, 'eu'), await start(mesh, 'us'));
  }
});

test.each(['SIGTERM', 'SIGKILL'] as const)(
  'muster agent: a second agent on the same data folder keeps a revocation, after the first got %s',
  async (signal) => {
    const mesh = await InvitedMesh.init({});
    for (const id of ['eu', 'us']) await mesh.invite(id, {});
    const [eu, us] = [await agent(mesh, 'eu'), await agent(mesh, 'us')];
    await eu.waitFor(allHealthy('eu', 'us'), HANG_MS, 'both have joined');
    const second = await agent(mesh, 'eu', ['--gossip-bind', await closedAddress()]);
    // While it is suspended, the second agent cannot learn of the revocation by gossip.
    second.kill('SIGSTOP');
    await outputOf(['revoke', 'us', '--yes', '--dir', mesh.path('acme'), '--http', eu.http]);
    eu.kill(signal);
    await Promise.all([eu.exited, stop(us)]);
    second.kill('SIGCONT');
    await stop(second);
    await rm(mesh.path(`${FOLDER}/us`), { recursive: true });
    await expectRefused(await agent(mesh, 'eu'), await agent(mesh, 'us'));
  },
);

test('muster agent: only its user can enter the folders that it creates', async () => {
  const mesh = await InvitedMesh.init({});
  await mesh.invite('eu', {});
  await stop(await agent(mesh, 'eu'));
  await stop(await agent(mesh, 'eu', ['--data-dir', mesh.path('own/data')]));
  for (const folder of ['home/.local', 'home/.local/state', `${FOLDER}/eu`, 'own', 'own/data'])
    expect([folder, (await stat(mesh.path(folder))).mode & 0o777]).toEqual([folder, 0o700]);
});

test('muster agent: a start deletes the temporary file of a writer that was killed', async () => {
  const mesh = await InvitedMesh.init({});
  await mesh.invite('eu', {});
  await stop(await agent(mesh, 'eu'));
  const folder = mesh.path(`${FOLDER}/eu`);
  const write = `const { writeWhole } = await import('./src/platform/files/write.ts');
    await writeWhole(process.argv[1], 'new', undefined, () => process.kill(process.pid, 'SIGKILL'));`;
  spawnSync(process.execPath, ['--input-type=module', '--eval', write, `${folder}/snapshot.json`]);
  const [leftover, ...others] = (await readdir(folder)).filter((name) => name.endsWith('.tmp'));
  expect([leftover, others]).toEqual([expect.any(String), []]);
  await agent(mesh, 'eu');
  expect(await readdir(folder)).not.toContain(leftover);
});

test('muster agent: a replica, an agent without certificates and --print-config write nothing', async () => {
  const mesh = await InvitedMesh.init({});
  await mesh.invite('eu', {});
  const env = { HOME: mesh.path('home'), XDG_STATE_HOME: '' };
  await stop(await agent(mesh, 'eu', ['--replicated']), await new AgentProcess('plain', [], { env }).ready());
  const printed = await runMuster(['agent', '--config', mesh.path('eu.yaml'), '--print-config'], { env });
  expect(printed).toMatchObject({ code: 0, stdout: expect.not.stringContaining(mesh.path('home')) });
  expect(await readdir(mesh.folder)).not.toContain('home');
});

async function expectOnlyOneWarning(eu: AgentProcess): Promise<void> {
  const labelled = await eu.send('PATCH', LOCAL_METADATA_PATH, { labels: { tier: 'gold' } });
  expect([labelled.status, labelled.headers.get('x-warning-code')]).toEqual([200, null]);
  expect(await (await eu.get('/readyz')).text()).not.toMatch(/snapshot|restart/i);
  expect(await (await eu.get('/metrics')).text()).not.toMatch(/^muster_snapshot_writes_total.* [1-9]/m);
  await stop(eu);
  const aboutFiles = eu.log.filter(({ code = '' }) => /FOLDER|SNAPSHOT|HISTORY|STORED/.test(code));
  expect(aboutFiles).toMatchObject([{ code: 'NO_DATA_FOLDER', level: 'warn' }]);
}

test('muster agent: it runs from memory with one warning and no alert if it cannot create the folder', async () => {
  const mesh = await InvitedMesh.init({});
  await mesh.invite('eu', {});
  await writeFile(mesh.path('home'), '');
  await expectOnlyOneWarning(await agent(mesh, 'eu'));
});

test('muster agent: it obeys a revocation in a default folder that it can no longer write', async () => {
  const mesh = await afterRevocation();
  await rm(mesh.path(`${FOLDER}/us`), { recursive: true });
  await chmod(mesh.path(`${FOLDER}/eu`), 0o500);
  onTestFinished(async () => chmod(mesh.path(`${FOLDER}/eu`), 0o700));
  // Root could write the folder with its capabilities.
  const asUser = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-dac_override'] : [];
  const eu = await agent(mesh, 'eu', [], asUser);
  await expectRefused(eu, await agent(mesh, 'us'));
  await expectOnlyOneWarning(eu);
});
