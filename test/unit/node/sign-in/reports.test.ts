import { pino } from 'pino';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import * as z from 'zod';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import type { ClusterObservations } from '../../../../src/base/metadata.ts';
import { OwnMetadata } from '../../../../src/driver/own-metadata.ts';
import { ReportLeases } from '../../../../src/node/sign-in/report-leases.ts';
import { publishTunnels } from '../../../../src/node/sign-in/tunnels.ts';
import type { AuthConfig } from '../../../../src/platform/config/auth.ts';
import {
  LEASE_MS,
  POLICY_REPORT,
  type ReportKind,
  SIGN_IN_REPORT,
  TUNNEL_REPORT,
} from '../../../../src/platform/security/reports.ts';
import { statementKind } from '../../../../src/platform/security/statement.ts';
import { signTicket } from '../../../../src/sign-in/gateway/tunnel/ticket.ts';
import { ReportSender } from '../../../../src/sign-in/server/report-sender.ts';
import { eventually } from '../../../helpers/general/eventually.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';
import { makeNodeCertificate, selfSigned } from '../../../helpers/platform/certificates.ts';
import { fileWith } from '../../../helpers/platform/saved-as.ts';
import { type AuthCertificates, issueAuthCertificates } from '../../../helpers/sign-in/auth-servers.ts';
import { setUp } from '../../http/fixture.ts';
import { READ_TOKEN, setUpSecured } from '../../http/secured.ts';

const PATH = '/api/v1alpha1/local/tunnels';

let issued: AuthCertificates;
beforeAll(async () => {
  issued = await issueAuthCertificates();
});

/** The leases of the agent `eu`, and each change of what it publishes. */
function agent(role: 'relay' | 'outbound' | 'neither') {
  const own = new OwnMetadata({ apiEndpoint: '', apiPort: 8443, labels: {} });
  own.observe({ musterVersion: '1.0.0' });
  const published: ClusterObservations[] = [];
  const leases = publishTunnels({
    driver: {
      observe: (observations) => void (own.observe(observations) && published.push(own.observations)),
    },
    config: { mesh: 'acme', nodeId: nodeId('eu'), isRelay: role === 'relay', outbound: role === 'outbound' },
    meshCa: () => issued.ca.cert,
    now: () => unixMillis(Date.now()),
  });
  onTestFinished(() => leases.stop());
  return { leases, published, reports: [leases] };
}

function report(
  changes: Partial<Parameters<typeof TUNNEL_REPORT.sign>[0]> = {},
  signer = issued.credentials.eu,
): string {
  const order = { startedAt: 1, sequence: 1, until: Date.now() + 600_000 };
  return TUNNEL_REPORT.sign({ relaysTunnels: true, tunnelRelays: ['b', 'a'], ...order, ...changes }, signer);
}

test.for([
  ['relay', [{ musterVersion: '1.0.0', relaysTunnels: true }]],
  ['outbound', [{ musterVersion: '1.0.0', tunnelRelays: ['a', 'b'] }]],
  ['neither', []],
] as const)('tunnel report: an agent (%s) adds to its observations only what fits its role', async ([role, wanted]) => {
  const { leases, published } = agent(role);
  expect(await leases.take(report())).toBeUndefined();
  expect(published).toEqual(wanted);
});

test('tunnel report: only the auth server of the same cluster can make one', async () => {
  const { leases, published } = agent('relay');
  const forged = [
    report({}, issued.credentials.us),
    report({}, await makeNodeCertificate('acme', 'eu', issued.ca)),
    report({}, (await issueAuthCertificates()).credentials.eu),
    signTicket({ person: 'p', username: 'u', until: Date.now() + 60_000 }, issued.credentials.eu),
    report({ tunnelRelays: ['a', 'b', 'c'] }),
    'nonsense',
  ];
  for (const text of forged) expect(await leases.take(text)).toMatch(/not signed with .* sign-in server of eu/);
  expect(await leases.take(report({ until: Date.now() - 1 }))).toMatch(/compare the clocks/);
  expect(published).toEqual([]);
});

test('tunnel report: an older one replaces no newer one, and a replay revives no lease', async () => {
  freeze('setTimeout', 'clearTimeout');
  const { leases, published } = agent('outbound');
  const newer = report({ sequence: 2, tunnelRelays: ['a'] });
  await leases.take(newer);
  await leases.take(report({ sequence: 1 }));
  vi.advanceTimersByTime(LEASE_MS);
  await leases.take(newer);
  expect(published.map(({ tunnelRelays }) => tunnelRelays)).toEqual([['a'], undefined]);
});

test('tunnel report: a restart of the auth server makes no new version, although its links open one by one', async () => {
  freeze('setTimeout', 'clearTimeout');
  const { leases, published } = agent('outbound');
  await leases.take(report({ sequence: 9 }));
  for (const [sequence, tunnelRelays] of [[], ['b'], ['a', 'b'], ['a', 'b'], ['a', 'b']].entries()) {
    vi.advanceTimersByTime(LEASE_MS / 4);
    await leases.take(report({ startedAt: 2, sequence, tunnelRelays }));
  }
  expect(published).toHaveLength(1);
});

test('tunnel report: the route needs no right to write, and is bounded', async () => {
  const { app } = setUp({ ...agent('relay'), allowWrites: false });
  const status = async (payload: object) => (await app.inject({ method: 'PUT', url: PATH, payload })).statusCode;
  expect(await status({ report: report() })).toBe(200);
  expect(await status({ report: report({}, issued.credentials.us) })).toBe(403);
  expect(await status({ relaysTunnels: true })).toBe(400);
  expect(await status({ report: 'x'.repeat(20_000) })).toBe(413);
});

/** A sender, and the codes that it logs. */
async function senderTo(
  app: ReturnType<typeof setUp>['app'],
  settings: Partial<AuthConfig['agent']> & { folder?: string } = {},
) {
  const { folder = '', ...access } = settings;
  const url = (await app.listen({ host: '127.0.0.1', port: 0 })) + folder;
  const ended = new AbortController();
  onTestFinished(async () => {
    ended.abort();
    await app.close();
  });
  const codes: string[] = [];
  const sender = new ReportSender(TUNNEL_REPORT, {
    config: { agent: { url, ...access }, meshCa: issued.ca.cert },
    certificate: { current: issued.credentials.eu },
    logger: pino({}, { write: (line) => codes.push(JSON.parse(line).code) }),
    ended: ended.signal,
  });
  return { sender, codes };
}

test('tunnel report: the last change reaches an agent with a read token, TLS and a base path', async () => {
  const { reports, published } = agent('outbound');
  const { app } = setUpSecured({ reports, basePath: '/muster', certificate: await selfSigned('agent') });
  const tokenFile = fileWith(`read ${READ_TOKEN}\n`);
  const { sender } = await senderTo(app, { tokenFile, tls: { rejectUnauthorized: false }, folder: '/muster' });
  sender.set({ relaysTunnels: false, tunnelRelays: [nodeId('b')] });
  sender.set({ relaysTunnels: false, tunnelRelays: [nodeId('b'), nodeId('a')] });
  await eventually({ what: 'both reports', read: () => published.length, until: (count) => count === 2 });
  expect(published.map(({ tunnelRelays }) => tunnelRelays)).toEqual([['b'], ['a', 'b']]);
});

test.for([
  ['an agent that takes it', '', undefined, []],
  ['a server without the route', '/elsewhere', undefined, ['AGENT_REPORT_FAILED']],
  ['an agent that refuses it', '', 'No.', ['AGENT_REPORT_FAILED']],
] as const)('tunnel report: it is repeated to %s, with a warning only if refused', async ([, folder, refusal, log]) => {
  const { app } = setUp({ reports: [{ kind: TUNNEL_REPORT, take: async () => refusal }] });
  const requests: unknown[] = [];
  app.server.on('request', ({ url }) => requests.push(url));
  const { sender, codes } = await senderTo(app, { folder });
  freeze('setTimeout', 'clearTimeout', 'performance');
  sender.set({ relaysTunnels: true, tunnelRelays: [] });
  while (requests.length < 6) {
    await new Promise(setImmediate);
    vi.advanceTimersByTime(20);
  }
  expect(codes).toEqual(log);
});

/** Path, signing context and content are written out here, as the servers of the last release send and expect them. */
function testKind<Content extends object>(
  name: string,
  context: string,
  kind: ReportKind<Content>,
  content: Content,
): void {
  test(`report on ${name}: path, context and signed fields are those of the last release`, async () => {
    const received: string[] = [];
    const take = async (text: string) => void received.push(text);
    const { app } = setUp({ reports: [{ kind: { path: `/api/v1alpha1/local/${name}` }, take }] });
    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    const ended = new AbortController();
    onTestFinished(async () => {
      ended.abort();
      await app.close();
    });
    const config = { agent: { url }, meshCa: issued.ca.cert };
    const options = { config, certificate: { current: issued.credentials.eu }, logger: pino({ level: 'silent' }) };
    const sender = new ReportSender(kind, { ...options, ended: ended.signal });
    sender.set(content);
    await sender.sent;

    const [text = ''] = received;
    const rules = { ca: issued.ca.cert, mesh: 'acme', at: unixMillis(Date.now()) };
    const read = await statementKind(context, z.looseObject({ until: z.number() })).read(text, rules);
    expect(read).toMatchObject({ ok: true, value: { ...content, issuer: 'eu', sequence: 1 } });
    const signed = JSON.parse(Buffer.from(text.split('.')[1] ?? '', 'base64url').toString()) as object;
    expect(Object.keys(signed)).toEqual([...Object.keys(content), 'startedAt', 'sequence', 'until']);
  });

  test(`report on ${name}: it needs a signature with a CA, and without one only for tunnels`, async () => {
    const text = JSON.stringify({ ...content, startedAt: 1, sequence: 1, until: Date.now() + 60_000 });
    const isTaken = async (ca: string | undefined): Promise<boolean> => {
      const trust = {
        config: { mesh: 'acme', nodeId: nodeId('eu') },
        meshCa: () => ca,
        now: () => unixMillis(Date.now()),
      };
      const leases = new ReportLeases(kind, trust, () => undefined);
      onTestFinished(() => leases.stop());
      return (await leases.take(text)) === undefined;
    };
    expect([await isTaken(issued.ca.cert), await isTaken(undefined)]).toEqual([false, name !== 'tunnels']);
  });
}

testKind('tunnels', 'muster-tunnel-report-v1', TUNNEL_REPORT, { relaysTunnels: true, tunnelRelays: ['a'] });
testKind('sign-in', 'muster-sign-in-report-v1', SIGN_IN_REPORT, { status: 'READY', message: '' });
testKind('policy', 'muster-policy-report-v1', POLICY_REPORT, { enforced: '0'.repeat(16) });
