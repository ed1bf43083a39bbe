// @module-tag long
import type { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import { STANDARD_IDENTITY } from '../../../src/base/node-identity.ts';
import { RENEWED_CERTIFICATES, renewedCertificatesContent } from '../../../src/directives/renewed-certificate.ts';
import { REVOCATION, revocationContent } from '../../../src/directives/revocation.ts';
import { systemClock } from '../../../src/driver/clock.ts';
import { createMetrics } from '../../../src/metrics/metrics.ts';
import type { MusterNode } from '../../../src/node/muster-node.ts';
import type { FlagValues } from '../../../src/platform/config/layer.ts';
import { peerCertificateOf } from '../../../src/platform/net/peer-certificate.ts';
import { createLogger } from '../../../src/platform/observability/logger.ts';
import { readStoredValue } from '../../../src/sign-in/auth/policy/stored-values.ts';
import { signTicket } from '../../../src/sign-in/gateway/tunnel/ticket.ts';
import { EXCHANGE_PROTOCOL } from '../../../src/transport/alpn/certificate-exchange.ts';
import { PeerSocket } from '../../../src/transport/socket/peer-socket.ts';
import { refusalIn } from '../../../src/transport/socket/turn-away.ts';
import { MeshTls } from '../../../src/transport/tls/mesh-tls.ts';
import { MESH, PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { DAY_MS, endOf, renewal, TestAuthority } from '../../helpers/directives/renewed-certificates.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { type Issued, parsed } from '../../helpers/platform/certificates.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';
import { CLUSTER, startAgent, startAuthServer } from '../../helpers/sign-in/policy-cluster.ts';

const author = new PolicyAuthor();
const keys = [author.publicKey];
let ca: TestAuthority;

beforeAll(async () => {
  ca = await TestAuthority.create();
});

function tlsFlags({ cert, key }: Issued): FlagValues {
  return { gossipTlsCert: cert, gossipTlsKey: key, gossipTlsCa: ca.cert };
}

async function start(id: string, file: Issued, flags: FlagValues = {}, clock = { aheadMs: 0 }): Promise<MusterNode> {
  const node = localNode({
    id,
    mesh: MESH,
    log: () => undefined,
    clock: () => ({ ...systemClock(), wall: unixMillis(Date.now() + clock.aheadMs) }),
    flags: { gossipInterval: '100ms', rpcTimeout: `${HANG_MS}ms`, policyKey: keys, ...tlsFlags(file), ...flags },
  });
  onTestFinished(async () => node.stop());
  await node.start();
  return node;
}

/**
 * Shakes hands with a port, and returns its certificate and, with a protocol, what it sends before it closes the
 * connection.
 */
async function call(address: string, client?: Issued, protocol?: string) {
  const port = Number(address.split(':').at(-1));
  const options = { ...client, rejectUnauthorized: false, ALPNProtocols: protocol === undefined ? [] : [protocol] };
  const socket = connect({ host: '127.0.0.1', port, ...options });
  await once(socket, 'secureConnect');
  const presented = peerCertificateOf(socket)?.fingerprint256;
  const sent = Buffer.concat(protocol === undefined ? [] : await socket.toArray());
  socket.destroy();
  return { presented, sent };
}

async function presents(address: string, { fingerprint256 }: X509Certificate): Promise<void> {
  const read = async () => (await call(address)).presented;
  await eventually({ what: `${address} presents the certificate`, read, until: (shown) => shown === fingerprint256 });
}

async function shows(observer: MusterNode, { id }: MusterNode, certificate: X509Certificate): Promise<void> {
  await eventually({
    what: `${observer.id} shows ${id} as HEALTHY with the certificate`,
    read: () => [observer.member(id)?.state, observer.signing?.verifier.validityOf(id)?.to],
    until: ([state, end]) => state === 'HEALTHY' && end === endOf(certificate),
  });
}

/** Asks a gateway for a tunnel to a cluster that does not exist. */
async function isTicketRefused(url: string, ticket: string): Promise<boolean> {
  const socket = connect({ host: '127.0.0.1', port: Number(new URL(url).port), rejectUnauthorized: false });
  const credentials = Buffer.from(`nowhere:${ticket}`).toString('base64');
  socket.write(
    `CONNECT nowhere:443 HTTP/1.1\r\nHost: nowhere:443\r\nProxy-Authorization: Basic ${credentials}\r\n\r\n`,
  );
  const [response] = await once(socket, 'data');
  socket.destroy();
  return String(response).startsWith('HTTP/1.1 407');
}

const garbage = (id: string) => author.sign(id, { kind: RENEWED_CERTIFICATES, version: Date.now() + 5_000 });

describe('a running agent', () => {
  test('presents its renewed certificate, signs its record with it, and keeps it whatever happens to the directive', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'muster-'));
    onTestFinished(async () => rm(dataDir, { recursive: true }));
    const file = await ca.issue('eu', DAY_MS);
    const hq = await start('hq', await ca.issue('hq', 90 * DAY_MS));
    const eu = await start('eu', file, { join: [hq.address], dataDir });
    expect(eu.warnings()).toEqual([expect.stringContaining('muster renew')]);
    const agent = await ca.renew(file, 60 * DAY_MS);
    await hq.addDirectives([renewal(author, 'eu', { agent })]);
    await presents(eu.address, agent);
    await shows(hq, eu, agent);
    expect(eu.warnings()).toEqual([]);

    await eu.addDirectives([renewal(author, 'eu', { agent: await ca.renew(file, 2 * DAY_MS) }, 1_000)]);
    await eu.addDirectives([garbage('eu')]);
    eu.setPolicyKeys([]);
    await presents(eu.address, agent);
    await eu.stop();
    const again = await start('eu', file, { dataDir, policyKey: [] }, { aheadMs: 30 * DAY_MS });
    await presents(again.address, agent);
  });

  test('takes nothing that a policy key alone has made, and no renewed form of a revoked certificate', async () => {
    const file = await ca.issue('eu', DAY_MS);
    const eu = await start('eu', file);
    const forged = await (await TestAuthority.create()).renew(file, 60 * DAY_MS);
    const ofOtherKey = await ca.renew(await ca.issue('eu', DAY_MS), 60 * DAY_MS);
    await eu.addDirectives([renewal(author, 'eu', { agent: forged })]);
    await eu.addDirectives([renewal(author, 'eu', { agent: ofOtherKey }, 1_000)]);
    const content = revocationContent({ revoked: false, from: Date.now() });
    await eu.addDirectives([author.sign('eu', { kind: REVOCATION, content })]);
    await eu.addDirectives([renewal(author, 'eu', { agent: await ca.renew(file, 60 * DAY_MS) }, 2_000)]);
    expect((await call(eu.address)).presented).toBe(parsed(file).fingerprint256);
  });

  test('returns after a later renewal if its certificate has expired, and says why it waits', async () => {
    const clock = { aheadMs: 0 };
    const file = await ca.issue('shop', DAY_MS);
    const hq = await start('hq', await ca.issue('hq', 90 * DAY_MS), {}, clock);
    const shop = await start('shop', file, { join: [hq.address], outbound: true }, clock);
    await shows(hq, shop, parsed(file));
    clock.aheadMs = 2 * DAY_MS;
    await eventually({
      what: 'the shop says that it has asked hq, which has lost it',
      read: () => [shop.warnings()[0], hq.member(shop.id)?.state],
      until: ([warning, state]) =>
        warning?.endsWith(`(${hq.address}: it has no renewal): run "muster renew".`) === true && state !== 'HEALTHY',
    });
    const agent = await ca.renew(file, 60 * DAY_MS);
    await hq.addDirectives([renewal(author, 'shop', { agent })]);
    await shows(hq, shop, agent);
  });
});

const sources = (pem: Issued) => ({ ...pem, ca: ca.cert, identity: STANDARD_IDENTITY });

async function open(file: Issued, clock = { aheadMs: 0 }) {
  const tls = new MeshTls({
    mesh: MESH,
    id: nodeId('eu'),
    sources: sources(file),
    logger: createLogger({ level: 'silent', format: 'json' }),
    metrics: createMetrics({ version: 'test', process: false }),
    now: () => unixMillis(Date.now() + clock.aheadMs),
  });
  await tls.open();
  onTestFinished(() => tls.close());
  const endAfter = async (pem: Issued): Promise<number> => {
    tls.configure(sources(pem));
    await tls.reload();
    return tls.expiresAt.certificate;
  };
  return { tls, endAfter };
}

describe('the certificates of a node', () => {
  test('are not reported as refused if the peer has seen the one before the renewed certificate', async () => {
    const peer = await start('us', await ca.issue('us', DAY_MS));
    const file = await ca.issue('eu', DAY_MS);
    const { tls } = await open(file);
    const [reported, failures]: [string[], string[]] = [[], []];
    const dial = async () =>
      new Promise<PeerSocket>((resolve) => {
        const socket: PeerSocket = new PeerSocket(
          { host: '127.0.0.1', port: Number(peer.address.split(':')[1]) },
          { tls, distrusted: (_, detail) => reported.push(detail) },
          { ready: () => resolve(socket), failed: (cause) => failures.push(cause) },
        );
        onTestFinished(() => socket.destroy());
      });

    const before = await dial();
    expect(tls.adoptRenewed([await ca.renew(file, 60 * DAY_MS)])).toBe(true);
    const after = await dial();
    before.distrust('refused_by_peer', 'the first');
    after.distrust('refused_by_peer', 'the renewed certificate');
    expect(reported).toEqual(['the renewed certificate']);
    expect(failures).toEqual(expect.arrayContaining(['the first', 'the renewed certificate']));
  });

  test('keep the renewed certificate when the expired first file is read again, and yield to a longer file and to a new key', async () => {
    const clock = { aheadMs: 0 };
    const file = await ca.issue('eu', DAY_MS);
    const { tls, endAfter } = await open(file, clock);
    const [renewed, longer] = [await ca.renew(file, 60 * DAY_MS), await ca.renew(file, 70 * DAY_MS)];
    tls.adoptRenewed([renewed]);
    clock.aheadMs = 2 * DAY_MS;
    expect([await endAfter(file), tls.warnings]).toEqual([endOf(renewed), []]);
    expect(await endAfter({ ...file, cert: longer.toString() })).toBe(endOf(longer));
    const invited = await ca.issue('eu', 30 * DAY_MS, { startMs: 0 });
    expect(await endAfter(invited)).toBe(endOf(parsed(invited)));
  });

  test('keep a connection past its certificate only if the peer has used a renewed one', async () => {
    const clock = { aheadMs: 0 };
    const { tls } = await open(await ca.issue('eu', 90 * DAY_MS), clock);
    const connected = (certificate: X509Certificate) => {
      const checked = tls.checks.check(certificate);
      if (!checked.ok) throw new Error(checked.error.detail);
      return { ...checked.value, certificate };
    };
    const file = await ca.issue('us', DAY_MS);
    const startMs = Date.parse(parsed(file).validFrom) - Date.now();
    const [first, ofOtherKey] = [file, await ca.issue('us', DAY_MS, { startMs })].map(parsed).map(connected);
    if (first === undefined || ofOtherKey === undefined) throw new Error('no peers');
    connected(await ca.renew(file, 60 * DAY_MS));
    // As a new pod does, which has only the first file.
    connected(parsed(file));
    clock.aheadMs = 2 * DAY_MS;
    expect([tls.checks.isOver(first), tls.checks.checkAgain(first).ok, tls.checks.isOver(ofOtherKey)]).toEqual([
      false,
      true,
      true,
    ]);
    expect(tls.checks.check(first.certificate).ok).toBe(false);
    clock.aheadMs = 61 * DAY_MS;
    expect(tls.checks.isOver(first)).toBe(true);
  });
});

describe('an agent that starts with an expired certificate', () => {
  test.each([
    ['without a policy key', { policyKey: [], join: ['127.0.0.1:1'] }],
    ['with nobody to ask', {}],
  ])('fails %s', async (_, flags) => {
    const started = start('eu', await ca.issue('eu', -DAY_MS), flags);
    await expect(started).rejects.toThrow('--gossip-tls-cert: the certificate expired on');
  });

  test('gets the renewed certificate from a peer that has seen it, although the directive is overwritten', async () => {
    const file = await ca.issue('eu', -DAY_MS);
    const agent = await ca.renew(file, 60 * DAY_MS);
    const hq = await start('hq', await ca.issue('hq', 90 * DAY_MS));
    await hq.addDirectives([renewal(author, 'eu', { agent })]);
    const first = await start('eu', file, { join: [hq.address] });
    await shows(hq, first, agent);
    await first.stop();
    await hq.addDirectives([garbage('eu')]);
    await presents((await start('eu', file, { join: [hq.address] })).address, agent);
  });

  test('revives a fleet that has expired as a whole, also the first cluster, which knows no address', async () => {
    const files = { hq: await ca.issue('hq', -DAY_MS), eu: await ca.issue('eu', -DAY_MS) };
    const hq = await start('hq', files.hq, { hasAuthServer: 'true' });
    const eu = await start('eu', files.eu, { join: [hq.address] });
    const [ofHq, ofEu] = [await ca.renew(files.hq, DAY_MS), await ca.renew(files.eu, DAY_MS)];
    // After this, eu asks nobody any more, so only a gossip connection can lead it to hq.
    await eventually({
      what: 'eu has asked hq in vain',
      read: () => eu.warnings()[0],
      until: (warning) => warning?.includes('it has no renewal') === true,
    });
    await eu.addDirectives([renewal(author, 'hq', { agent: ofHq }), renewal(author, 'eu', { agent: ofEu })]);
    await shows(eu, hq, ofHq);
    await shows(hq, eu, ofEu);
  });
});

test('a peer hands a renewed certificate only to the holder of a key that is neither revoked nor replaced, and serves it no gossip', async () => {
  const hq = await start('hq', await ca.issue('hq', 90 * DAY_MS));
  const file = await ca.issue('eu', -DAY_MS);
  const agent = await ca.renew(file, 60 * DAY_MS);
  await hq.addDirectives([renewal(author, 'eu', { agent })]);
  const refusalOf = async (client: Issued | undefined, protocol = EXCHANGE_PROTOCOL) =>
    refusalIn((await call(hq.address, client, protocol)).sent);

  expect((await call(hq.address, file, EXCHANGE_PROTOCOL)).sent).toEqual(agent.raw);
  expect(await refusalOf(file, 'h2')).toBe('certificate_expired');
  expect(await refusalOf(undefined)).toBe('no_certificate');
  expect(await refusalOf(await ca.issue('eu', -DAY_MS))).toBe('no_extension');
  expect(await refusalOf(await (await TestAuthority.create()).issue('eu', -DAY_MS))).toBe('certificate_unknown_issuer');
  const invited = await ca.issue('eu', DAY_MS, { startMs: -DAY_MS });
  await shows(hq, await start('eu', invited, { join: [hq.address] }), parsed(invited));
  expect(await refusalOf(file)).toBe('certificate_replaced');
  await hq.addDirectives([author.sign('eu', { kind: REVOCATION, content: revocationContent({ revoked: true }) })]);
  expect(await refusalOf(file)).toBe('certificate_revoked');
});

test('an auth server keeps both renewed certificates in its cluster, for new pods with expired files and another policy key', async () => {
  const cluster = new FakeCluster();
  const file = await ca.issue(CLUSTER, -DAY_MS);
  const authFile = await ca.issue(CLUSTER, -DAY_MS, { isAuthServer: true });
  const startPod = async (policyKeys: readonly string[]) => {
    const agent = await startAgent(policyKeys, { ...tlsFlags(file), hasAuthServer: 'true' });
    const flags = { authTlsCert: authFile.cert, authTlsKey: authFile.key, gossipTlsCa: ca.cert };
    return { agent, server: await startAuthServer(policyKeys, cluster, agent.url, flags) };
  };
  const first = await startPod(keys);
  const read = () => first.server.codes;
  await eventually({
    what: 'it logs why it waits',
    read,
    until: (codes) => codes.includes('AUTH_CERTIFICATE_EXPIRED'),
  });
  const ticket = signTicket({ person: 'p', username: 'alice', until: Date.now() + DAY_MS, session: null }, authFile);
  expect(await isTicketRefused(first.server.url, ticket)).toBe(true);
  const renewed = { agent: await ca.renew(file, DAY_MS), authServer: await ca.renew(authFile, DAY_MS) };
  await first.agent.node.addDirectives([renewal(author, CLUSTER, renewed)]);
  await presents(first.server.url, renewed.authServer);
  expect(await isTicketRefused(first.server.url, ticket)).toBe(false);
  await eventually({
    what: 'both are stored',
    read: async () => readStoredValue(cluster, 'certificates'),
    until: (stored) => stored.ok && stored.value === Buffer.from(renewedCertificatesContent(renewed)).toString(),
  });
  await Promise.all([first.server.stop(), first.agent.stop()]);

  const second = await startPod([new PolicyAuthor().publicKey]);
  await presents(second.server.url, renewed.authServer);
  await presents(second.agent.node.address, renewed.agent);
  expect(second.agent.node.directives.current.size).toBe(0);
});
