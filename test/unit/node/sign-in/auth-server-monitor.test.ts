import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { pino } from 'pino';
import { expect, onTestFinished, test, vi } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../../src/base/brands.ts';
import type { ClusterObservations } from '../../../../src/base/metadata.ts';
import { OwnMetadata } from '../../../../src/driver/own-metadata.ts';
import { AuthServerMonitor } from '../../../../src/node/sign-in/auth-server/monitor.ts';
import { type AuthFinding, probeAuthServer } from '../../../../src/node/sign-in/auth-server/probe.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';
import { listen } from '../../../helpers/node/api-monitor.ts';
import { makeCa, makeCertificate } from '../../../helpers/platform/certificates.ts';

const CLUSTER = {
  apiEndpoint: '',
  apiPort: 8443,
  labels: {},
  checkLastKnown: false,
  serviceCheckVerify: false,
  serviceTolerance: millis(0),
};
const [LOCAL, SHARED] = ['https://127.0.0.1:8443', 'https://auth.example.com'];
const READY = { status: 'READY', message: '' } as const;
const NOT_READY = { status: 'NOT_READY', message: 'no rights' } as const;
const REFUSED = { status: 'UNREACHABLE', message: 'connection refused' } as const;
const CONFIGURED = { authServer: { localUrl: LOCAL } };

type Options = ConstructorParameters<typeof AuthServerMonitor>[0];

/** A monitor in virtual time. `published` has the status in each new version of the record. */
function agent(config: Partial<Options['config']> = {}, observations: ClusterObservations = {}, meshCa?: string) {
  if (!vi.isFakeTimers()) freeze('setTimeout', 'clearTimeout', 'Date', 'performance');
  const own = new OwnMetadata(CLUSTER);
  own.observe(observations);
  const published: (string | undefined)[] = [];
  const responses = new Map<string, AuthFinding>();
  const monitor = new AuthServerMonitor({
    driver: {
      metadata: own,
      observe: (next) => void (own.observe(next) && published.push(next.authServer?.status)),
    },
    config: { mesh: 'acme', nodeId: nodeId('eu'), replicated: false, cluster: CLUSTER, ...config },
    meshCa: () => meshCa,
    now: () => unixMillis(Date.now()),
    logger: pino({ level: 'silent' }),
    probe: async (origin) => responses.get(origin) ?? REFUSED,
  });
  monitor.start();
  onTestFinished(() => monitor.stop());
  let sequence = 0;
  const report = async (finding: AuthFinding, startedAt = 1) =>
    monitor.reports.take(JSON.stringify({ ...finding, startedAt, sequence: ++sequence, until: Date.now() + 60_000 }));
  /** Lets time pass, with a report every 5 s if there is a finding. */
  const pass = async (seconds: number, finding?: AuthFinding, startedAt = 1): Promise<void> => {
    for (let passed = 0; passed < seconds; passed += 5) {
      if (finding !== undefined) await report(finding, startedAt);
      await vi.advanceTimersByTimeAsync(5_000);
    }
  };
  return { own, published, responses, report, pass };
}

test('auth server health: a slow start, a short failure and a restart make one version', async () => {
  const { published, pass } = agent(CONFIGURED);
  await pass(15);
  await pass(10, NOT_READY);
  await pass(60, READY);
  await pass(5, NOT_READY);
  await pass(60, READY);
  await pass(10);
  await pass(5, NOT_READY, 2);
  await pass(600, READY, 2);
  expect(published).toEqual(['READY']);
});

test('auth server health: one that has stopped is UNREACHABLE, also if only its reports told of it', async () => {
  const { own, published, pass } = agent();
  await pass(60);
  await pass(10, READY);
  const stoppedAt = Date.now();
  await pass(25);
  expect(own.observations.authServer).toMatchObject({ status: 'UNREACHABLE', since: stoppedAt + 10_000 });
  await pass(600);
  await pass(5, READY, 2);
  expect(published).toEqual(['READY', 'UNREACHABLE', 'READY']);
});

test('auth server health: one that never starts is unknown at first, then UNREACHABLE with the cause', async () => {
  const { own, published, pass } = agent(CONFIGURED);
  await pass(25);
  expect(published).toEqual([]);
  await pass(5);
  expect(own.observations.authServer?.message).toContain(`${LOCAL} (connection refused)`);
});

test('auth server health: a cause that keeps changing makes one version a minute, and keeps its time', async () => {
  const { own, published, pass } = agent();
  const since = Date.now();
  for (let attempt = 0; attempt < 36; attempt += 1) await pass(5, { ...NOT_READY, message: `attempt ${attempt}` });
  expect(published).toEqual(['NOT_READY', 'NOT_READY', 'NOT_READY']);
  expect(own.observations.authServer?.since).toBe(since);
});

test('auth server health: that of the snapshot stays if it is confirmed, and ends if there is no auth server', async () => {
  const restored = { authServer: { ...READY, since: unixMillis(1) } };
  const [confirmed, removed] = [agent(CONFIGURED, restored), agent({}, restored)];
  await confirmed.pass(20);
  await confirmed.pass(60, READY);
  expect([confirmed.published, removed.published]).toEqual([[], [undefined]]);
});

test('auth server health: a released one is asked, and is unknown if it only shows that it runs', async () => {
  const [asked, elsewhere] = [agent(CONFIGURED), agent(CONFIGURED, { relaysTunnels: true })];
  asked.responses.set(LOCAL, READY);
  await asked.pass(120);
  expect([asked.published, elsewhere.published]).toEqual([['READY'], []]);
});

test('auth server health: a replica publishes no failure while a sibling serves the address', async () => {
  const { published, responses, pass } = agent({ ...CONFIGURED, replicated: true }, { authUrl: SHARED });
  responses.set(SHARED, READY);
  await pass(120, NOT_READY);
  responses.clear();
  await pass(20, NOT_READY);
  expect(published).toEqual(['READY', 'NOT_READY']);
});

test('auth server health: --has-auth-server=false ends it, and with certificates a report must be signed', async () => {
  const without = agent({ cluster: { ...CLUSTER, hasAuthServer: false } });
  const signed = agent({}, {}, (await makeCa()).cert);
  expect(await signed.report(READY)).toMatch(/not signed/);
  await without.pass(60, READY);
  expect([without.published, signed.published]).toEqual([[], []]);
});

test.each<[number, string, AuthFinding]>([
  [200, '{"status":"ready"}', READY],
  [200, '{"status":"ready","warnings":["a file\\nis refused"]}', { status: 'READY', message: 'a file?is refused' }],
  [200, '{"status":"ready","warnings":["a","b"],"signInError":"b"}', { status: 'NOT_READY', message: 'b' }],
  [503, '{"status":"not_ready","message":"no rights"}', NOT_READY],
  [200, 'ok', { status: 'UNREACHABLE', message: 'another server returned 200' }],
])('auth server probe: %i %s', async (status, body, finding) => {
  const { url } = await listen(createServer((_, response) => response.writeHead(status).end(body)));
  expect(await probeAuthServer(url, undefined)).toEqual(finding);
});

test('auth server probe: the certificate may be from any authority, but not expired', async () => {
  const issuer = await makeCa();
  const probed = async (to: Date, ca?: string): Promise<AuthFinding> => {
    const certificate = await makeCertificate({ issuer, to });
    const server = createSecureServer(certificate, (_, response) => response.end('{"status":"ready"}'));
    return probeAuthServer((await listen(server, 'https')).url, ca);
  };
  expect(await probed(new Date(Date.now() + 3_600_000))).toEqual(READY);
  const expired = { status: 'NOT_READY', message: 'its certificate has expired' };
  expect(await probed(new Date(Date.now() - 60_000), issuer.cert)).toEqual(expired);
});

test("auth server health: --auth-url at a server that is not Muster's leads to --service-url", async () => {
  const { own, pass } = agent({}, { authUrl: SHARED });
  await pass(45);
  expect(own.observations.authServer?.message).toMatch(/use --service-url in place of --auth-url$/);
});
