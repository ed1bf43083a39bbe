import { once } from 'node:events';
import { rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import * as z from 'zod';
import { EVENTS_PATH } from '../../../src/memberlist/json/paths.ts';
import { EVENT } from '../../../src/memberlist/json/response-shapes.ts';
import { runInProcess } from '../../helpers/cli/in-process.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import type { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';

const PATIENTLY = { timeout: START_MS, interval: 200 };
const readiness = async (pod: AgentProcess): Promise<string> => (await pod.get('/readyz')).text();

/** Signed replicas of `eu` behind a balancer, whose invitation has the label `env=invited`, and a peer. */
async function startCluster(context: TestContext) {
  const agents = agentsOf(context);
  const [folder, balancer, checked] = [await agents.directory(), new Balancer(), new Set<string | undefined>()];
  const server = createServer((request, response) => response.end(void checked.add(request.url)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.onTestFinished(() => {
    balancer.close();
    server.close();
  });
  await Promise.all([agents.certify('eu'), agents.certify('peer')]);
  const peer = await agents.start('peer', '--check-last-known=false');
  const [config, overrides] = [join(folder, 'muster.yaml'), join(folder, 'overrides.yaml')];
  const write = async (text: string, file = overrides) => {
    await writeFile(`${file}.new`, text);
    await rename(`${file}.new`, file);
  };
  await write('cluster: { labels: { env: invited } }', config);
  const flags = ['--replicated', '--config', config, '--overrides-file', overrides, '--join', peer.gossip];
  flags.push('--gossip-advertise', await balancer.listen());
  return {
    peer,
    member: async () => (await peer.memberlist()).find(({ id }) => id === 'eu'),
    config,
    checked,
    write,
    valid: (env: string) =>
      `cluster:\n  labels:\n    env: ${env}\n  serviceUrl: https://${env}.example.com\n  serviceCheckUrl: http://127.0.0.1:${(server.address() as AddressInfo).port}/${env}\n`,
    start: async (...more: readonly string[]) => {
      const [port = 0] = await reservePorts(1);
      const pod = await agents.start('eu', ...flags, `--gossip-bind=127.0.0.1:${port}`, ...more);
      balancer.backends.add(port);
      void pod.exited.then(() => balancer.backends.delete(port));
      return pod;
    },
    shown: async () => {
      const { state, service } = (await peer.memberlist()).find(({ id }) => id === 'eu') ?? {};
      return [state?.labels['env'], service?.url, service?.status].join(' ').trim();
    },
    /** The values that the peer has shown after the first ones. */
    changes: async () =>
      z
        .array(EVENT)
        .parse(await (await peer.get(EVENTS_PATH)).json())
        .flatMap(({ id, changes }) => (id === 'eu' ? changes : []))
        .flatMap(({ field, to }) => (/^(?:label|service)/.test(field) ? [String(to)] : [])),
  };
}

test('overrides: the file may appear, change and override nothing while replicas run, and each value changes once', async (context) => {
  const { start, write, valid, shown, changes, checked, config } = await startCluster(context);
  const [pod] = [await start(), await start()];
  await expect.poll(shown, PATIENTLY).toBe('invited');
  await write(valid('prod'));
  await expect.poll(shown, PATIENTLY).toBe('prod https://prod.example.com READY');
  await pod.handshakes(6);
  const before = (await changes()).length;
  await write(valid('dev'));
  await expect.poll(shown, PATIENTLY).toBe('dev https://dev.example.com READY');
  await pod.handshakes(6);
  expect((await changes()).slice(before).toSorted()).toEqual(['dev', 'https://dev.example.com']);
  expect([...checked]).toEqual(['/prod', '/dev']);
  const reloaded = pod.logged('RELOADED').at(-1)?.['changed'];
  expect(new Set(reloaded as string[])).toEqual(
    new Set(['cluster.labels', 'cluster.serviceUrl', 'cluster.serviceCheckUrl']),
  );
  await write('cluster: {}');
  await expect.poll(shown, PATIENTLY).toMatch(/^invited(?: +READY)?$/);

  await write('cluster: { labels: { "-": x } }', config);
  await expect.poll(() => pod.logged('RELOAD_REFUSED'), PATIENTLY).toHaveLength(1);
  await write('cluster: { labels: { env: test } }');
  await expect
    .poll(() => pod.logged('RELOADED').at(-1), PATIENTLY)
    .toMatchObject({ changed: ['cluster.labels'], msg: 'reloaded the overrides' });
});

test('overrides: with a typo the member keeps its values, also in a new pod, and other settings still reload', async (context) => {
  const { start, write, valid, shown, changes, checked, config } = await startCluster(context);
  await write(valid('prod'));
  const old = await start();
  await expect.poll(shown, PATIENTLY).toBe('prod https://prod.example.com READY');
  const before = await changes();
  await write(valid('dev').replace('  serviceUrl', '\tserviceUrl'));
  await expect.poll(async () => readiness(old), PATIENTLY).toMatch(/overrides are invalid.*overrides\.yaml:\d/);

  const pod = await start();
  const reloads = old.log.filter(({ code }) => code === 'RELOADED' || code === 'OVERRIDES_REFUSED');
  expect(reloads.at(-1)?.msg).toBe('the overrides are invalid, so the previous values still apply');
  old.kill('SIGKILL');
  await write('cluster: { apiPort: 1234, labels: { env: invited } }', config);
  await pod.waitFor((members) => members[0]?.state.apiPort === 1234, START_MS, 'the new port');
  await pod.handshakes(6);
  expect(await changes()).toEqual(before);
  expect([...checked]).toContain('/dev');
  expect(await readiness(pod)).toContain('the previous values still apply');
  expect(
    (await pod.metrics()).value('muster_http_reloads_total', { what: 'settings', result: 'failed' }),
  ).toBeGreaterThan(0);

  await write(valid('dev'));
  await expect.poll(shown, PATIENTLY).toBe('dev https://dev.example.com READY');
  expect(await readiness(pod)).not.toContain('overrides');
});

test('overrides: with a typo and no earlier record, the log and the warning say that the URL is missing', async (context) => {
  const { start, write, valid, member } = await startCluster(context);
  await write(valid('prod').replace('labels', 'lables'));
  const pod = await start();
  await expect.poll(member, PATIENTLY).toMatchObject({ health: 'WARNING' });
  expect(await readiness(pod)).toMatch(/has no service URL.*overrides\.yaml:2/);
  expect(pod.logged('OVERRIDES_REFUSED')[0]).toMatchObject({ msg: expect.stringContaining('service URL') });
});

test('overrides: a flag wins, and the log says so', async (context) => {
  const { start, write, valid, shown } = await startCluster(context);
  await write(valid('prod'));
  const pod = await start('--label=env=flag');
  await expect.poll(shown, PATIENTLY).toBe('flag https://prod.example.com READY');
  expect(pod.logged('OVERRIDE_HIDDEN')).toMatchObject([{ msg: expect.stringMatching(/cluster\.labels.*--label/) }]);
});

const REFUSED = { kind: 'service', severity: 'warning', summary: 'overrides refused' };

test('overrides: peers warn of a refused file without quoting it, until it is corrected', async (context) => {
  const { start, write, valid, shown, member, peer } = await startCluster(context);
  const wide = valid('prod').replaceAll('  ', '    ');
  await write(wide);
  await start();
  await expect.poll(shown, PATIENTLY).toMatch(/READY$/);
  await write(`${wide}  serviceMaintenance: "hush"\n`);
  await expect
    .poll(member, PATIENTLY)
    .toMatchObject({ health: 'WARNING', problems: [REFUSED], service: { status: 'READY' } });
  expect(JSON.stringify(await member())).not.toMatch(/hush|overrides\.yaml/);
  expect((await peer.metrics()).value('muster_member_overrides_refused', { member: 'eu' })).toBe(1);
  await write(`${wide}    serviceMaintenance: "hush"\n`);
  await expect.poll(member, PATIENTLY).toMatchObject({ health: 'HEALTHY', serviceMaintenance: 'hush' });
  expect(await (await peer.get('/metrics')).text()).not.toContain('muster_member_overrides_refused{');
});

test('overrides: a service without a check stays healthy, and the log names the setting', async (context) => {
  const { start, member } = await startCluster(context);
  const pod = await start('--service-url=https://shop.example.com');
  await expect.poll(member, PATIENTLY).toMatchObject({ health: 'HEALTHY', state: { lacksServiceCheck: true } });
  expect(pod.logged('MUSTER_CONFIG_MISREAD')).toMatchObject([{ msg: expect.stringContaining('--service-check-url') }]);
});

test('overrides: with a check URL that lacks http://, the service fails only after the last old pod', {
  tags: 'full',
}, async (context) => {
  const { start, write, valid, shown, member, peer } = await startCluster(context);
  await write(valid('prod'));
  const old = await start();
  await expect.poll(shown, PATIENTLY).toMatch(/READY$/);
  await write(valid('prod').replace('http://', ''));
  await expect.poll(member, PATIENTLY).toMatchObject({ problems: [REFUSED] });
  const events = async () =>
    z
      .array(EVENT)
      .parse(await (await peer.get(EVENTS_PATH)).json())
      .flatMap(({ changes }) => changes);
  const before = await events();

  const pod = await start();
  // A server has two minutes to start.
  await expect.poll(() => pod.logged('SERVICE_FAILING'), { ...PATIENTLY, timeout: 120_000 + START_MS }).not.toEqual([]);
  await pod.handshakes(6);
  expect(await events()).toEqual(before);

  old.kill('SIGTERM');
  const failure = { kind: 'service', severity: 'error', message: expect.stringContaining('serviceCheckUrl') };
  await expect.poll(member, PATIENTLY).toMatchObject({ health: 'DEGRADED', problems: [failure, REFUSED] });
  expect((await peer.metrics()).value('muster_cluster_service_ready', { member: 'eu' })).toBe(0);
  await write(valid('prod'));
  await expect.poll(member, PATIENTLY).toMatchObject({ health: 'HEALTHY', service: { status: 'READY' } });
});

test('overrides: the old pod does not let "muster wait" pass in a new one with a mistake', async (context) => {
  const { start, write, valid } = await startCluster(context);
  await write(valid('prod'));
  const old = await start();
  await expect.poll(async () => waitIn(old.http, 'service=eu'), PATIENTLY).toMatchObject({ code: 0 });
  const { http } = await start(`--service-check-url=tcp://127.0.0.1:${(await reservePorts(1))[0]}`);
  await expect.poll(async () => waitIn(http, 'services>=1'), PATIENTLY).toMatchObject({ code: 0 });
  const complaint = async () => (await waitIn(http, 'service=eu')).stderr;
  await expect.poll(complaint, PATIENTLY).toContain('has no health check, or is failing it');
  await write(valid('prod').replace('Check', 'Chek'));
  await expect.poll(complaint, PATIENTLY).toContain('serviceChekUrl');
});

async function waitIn(http: string, condition: string) {
  return runInProcess(['wait', '--for', condition, '--timeout=0s'], { MUSTER_HTTP: `http://${http}` });
}

test('overrides: annotations change, outlast a typo and all pods, and go', async (context) => {
  const { start, write, valid, member, peer } = await startCluster(context);
  const annotated = (owner: string): string => `${valid('prod')}  annotations:\n    owner: ${owner}\n`;
  const shown = async () => (await member())?.state.annotations;
  await write(annotated('Lisbon'));
  const old = [await start(), await start()];
  for (const owner of ['Lisbon', '1.10', 'Lisbon']) {
    await write(annotated(owner));
    await expect.poll(shown, PATIENTLY).toEqual({ owner });
    await peer.handshakes(1);
  }
  await write(annotated('a: b'));
  const pod = await start();
  for (const each of old) each.kill('SIGKILL');
  await pod.handshakes(3);
  expect(await shown()).toEqual({ owner: 'Lisbon' });
  await write(`${valid('prod')}  annotations: {}\n`);
  await expect.poll(shown, PATIENTLY).toBeUndefined();
  const events = z.array(EVENT).parse(await (await peer.get(EVENTS_PATH)).json());
  expect(events.flatMap(({ changes }) => changes).filter(({ field }) => field === 'annotation')).toEqual([
    { field: 'annotation', key: 'owner', from: 'Lisbon', to: '1.10' },
    { field: 'annotation', key: 'owner', from: '1.10', to: 'Lisbon' },
    { field: 'annotation', key: 'owner', from: 'Lisbon' },
  ]);
  expect(await readiness(pod)).not.toContain('annotations');
});
