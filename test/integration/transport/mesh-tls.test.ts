import { once } from 'node:events';
import { type ClientHttp2Session, connect as connectHttp2, createSecureServer } from 'node:http2';
import { type AddressInfo, connect as connectTcp, type Socket } from 'node:net';
import { type ConnectionOptions, connect } from 'node:tls';
import { Server } from '@grpc/grpc-js';
import { beforeAll, describe, expect, onTestFailed, onTestFinished, test, vi } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../src/base/brands.ts';
import { DemoNetwork } from '../../../src/cli/demo/network.ts';
import { systemClock } from '../../../src/driver/clock.ts';
import type { MusterNode } from '../../../src/node/muster-node.ts';
import { ClientPool } from '../../../src/transport/grpc/client-pool.ts';
import { GossipServer } from '../../../src/transport/grpc/gossip-server.ts';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { FairHandshakes } from '../../../src/transport/port/fair-handshakes.ts';
import { NOBODY, TlsGate } from '../../../src/transport/port/tls-gate.ts';
import type { MeshTls } from '../../../src/transport/tls/mesh-tls.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { freeze, freezeCpuTime } from '../../helpers/general/fake-time.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { localNode } from '../../helpers/node/local-node.ts';
import { type Issued, makeCa, makeCertificate } from '../../helpers/platform/certificates.ts';
import { openMeshTls } from '../../helpers/transport/mesh-tls.ts';

const MESH = 'acme';
/** A complete TLS record with the first byte of a ClientHello. */
const CLIENT_HELLO_BEGUN = Buffer.of(0x16, 3, 1, 0, 1, 1);

let ca: Issued;

beforeAll(async () => {
  ca = await makeCa();
});

interface Started {
  readonly node: MusterNode;
  readonly log: readonly Record<string, unknown>[];
  /** Changes the wall clock of the node. */
  readonly clock: { aheadMs: number };
}

interface StartOptions {
  readonly join?: string;
  readonly cert?: Issued;
  readonly ca?: string;
  readonly flags?: Readonly<Record<string, string>>;
}

async function certificateOf(id: string, issuer = ca, uri = `spiffe://${MESH}/node/${id}`): Promise<Issued> {
  return makeCertificate({ issuer, names: [{ type: 6, value: uri }] });
}

async function start(id: string, options: StartOptions = {}): Promise<Started> {
  const cert = options.cert ?? (await certificateOf(id));
  const tls = { gossipTlsCert: cert.cert, gossipTlsKey: cert.key, gossipTlsCa: options.ca ?? ca.cert };
  return startWith(id, options, tls);
}

async function startWith(id: string, { join, flags = {} }: StartOptions, tls: Readonly<Record<string, string>>) {
  const log: Record<string, unknown>[] = [];
  const clock = { aheadMs: 0 };
  const node = localNode({
    id,
    mesh: MESH,
    join: join === undefined ? [] : [join],
    clock: () => ({ ...systemClock(), wall: unixMillis(Date.now() + clock.aheadMs) }),
    flags: { gossipInterval: '200ms', rpcTimeout: `${HANG_MS}ms`, logLevel: 'trace', ...tls, ...flags },
    log: (line) => log.push(JSON.parse(line) as Record<string, unknown>),
  });
  onTestFailed(() => {
    process.stderr.write(`${id}: ${log.map((line) => JSON.stringify(line)).join('\n')}\n`);
  });
  onTestFinished(async () => node.stop());
  await node.start();
  return { node, log, clock };
}

async function healthy(nodes: readonly Started[], count: number): Promise<void> {
  for (const { node } of nodes) {
    await eventually({
      what: `${node.id} shows ${count} HEALTHY`,
      read: () => node.members().filter(({ state }) => state === 'HEALTHY').length,
      until: (seen) => seen === count,
    });
  }
}

/** New credentials for a node whose clock is ahead. */
async function renewed(id: string, aheadMs: number) {
  const names = [{ type: 6 as const, value: `spiffe://${MESH}/node/${id}` }];
  const [from, to] = [Date.now() + aheadMs - 60_000, Date.now() + aheadMs + 3_600_000];
  const { cert, key } = await makeCertificate({ issuer: ca, names, from: new Date(from), to: new Date(to) });
  return { cert, key, ca: ca.cert };
}

async function pair(): Promise<[Started, Started]> {
  const a = await start('a');
  const b = await start('b', { join: a.node.address });
  await healthy([a, b], 2);
  return [a, b];
}

function logged({ log }: Started, code: string): readonly Record<string, unknown>[] {
  return log.filter((line) => line['code'] === code);
}

/** The reasons for which a node has refused messages and connections. */
function refusals(started: Started): readonly unknown[] {
  return logged(started, 'MESSAGE_REFUSED').map(({ reason }) => reason);
}

/** Opens a connection as a client with this certificate, which knows one CA. */
async function connectAs(address: string, credentials: ConnectionOptions): Promise<ClientHttp2Session> {
  const [host, port] = address.split(':');
  const socket = connect({
    host,
    port: Number(port),
    rejectUnauthorized: false,
    ALPNProtocols: ['h2'],
    ...credentials,
  });
  onTestFinished(() => {
    socket.destroy();
  });
  await new Promise((resolve) => socket.once('secureConnect', resolve));
  const session = connectHttp2('http://peer', { createConnection: () => socket });
  session.on('error', () => undefined);
  return session;
}

/** Returns `accepted`, or the reason that a refused client gets. */
async function answerTo(session: ClientHttp2Session): Promise<string> {
  return new Promise((resolve) => {
    session.once('goaway', (_code, _last, reason) => resolve(String(reason)));
    session.ping((error) => error === null && resolve('accepted'));
  });
}

/** Opens connections that send these bytes, and waits until the node has read them. */
async function openAll(address: string, count: number, first: Buffer): Promise<readonly Socket[]> {
  const [host, port] = address.split(':');
  const open = async (bytes: Buffer): Promise<Socket> => {
    const socket = connectTcp({ host, port: Number(port) });
    onTestFinished(() => void socket.destroy());
    socket.on('error', () => undefined);
    await once(socket, 'connect');
    socket.write(bytes);
    return socket;
  };
  const sockets = await Promise.all(Array.from({ length: count }, async () => open(first)));
  // The node has read the others before it closes this one.
  await once((await open(Buffer.from('plaintext'))).resume(), 'close');
  return sockets;
}

async function tlsOf(id: string, clock = { aheadMs: 0 }): Promise<MeshTls> {
  const now = () => unixMillis(Date.now() + clock.aheadMs);
  return openMeshTls({ id, credentials: await certificateOf(id), ca, now });
}

const SERVICE = gossipService({ bytes: () => undefined, delta: () => undefined });

/** Sends a heartbeat that names `source` as its sender. */
async function greet(address: string, source: string, tls?: MeshTls) {
  return greetFrom(poolOf(tls), address, source);
}

function poolOf(tls?: MeshTls): ClientPool {
  const pool = new ClientPool(millis(HANG_MS), { tls });
  onTestFinished(() => pool.close());
  return pool;
}

async function greetFrom(pool: ClientPool, address: string, source: string) {
  const message = { source: nodeId(source), mesh: MESH, sentAt: unixMillis(Date.now()), digest: new Map() };
  return pool.call(SERVICE.sendHeartbeat, address, 'pooled', message);
}

/** Starts a server that answers heartbeats in the name of `source`, and returns its address. */
async function answerAs(source: string, tls: MeshTls): Promise<string> {
  const server: GossipServer = new GossipServer({
    tls,
    traffic: { bytes: () => undefined, delta: () => undefined },
    input: (input) => {
      if (input.kind !== 'heartbeatReceived') return;
      const message = { source: nodeId(source), mesh: MESH, delta: [], digest: new Map(), pushOnly: false };
      server.answer({ kind: 'answerHeartbeat', call: input.call, message });
    },
    refusedMessage: () => undefined,
    droppedRecords: () => undefined,
  });
  const port = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => server.stop());
  return `127.0.0.1:${port}`;
}

describe('a mesh with certificates', () => {
  test('forms', async () => {
    const a = await start('a');
    const others = await Promise.all(['b', 'c'].map(async (id) => start(id, { join: a.node.address })));
    await healthy([a, ...others], 3);
    for (const started of [a, ...others]) expect(refusals(started)).toEqual([]);
  });

  const day = 24 * 3_600_000;
  test.each([
    { what: 'without a certificate', reason: 'no_certificate', make: async () => ({}) },
    {
      what: 'of another CA',
      reason: 'certificate_unknown_issuer',
      make: async () => certificateOf('b', await makeCa()),
    },
    {
      what: 'whose certificate has expired',
      reason: 'certificate_expired',
      make: async () =>
        makeCertificate({ issuer: ca, from: new Date(Date.now() - 2 * day), to: new Date(Date.now() - day) }),
    },
    {
      what: 'whose certificate is not valid yet',
      reason: 'certificate_not_yet_valid',
      make: async () =>
        makeCertificate({ issuer: ca, from: new Date(Date.now() + day), to: new Date(Date.now() + 2 * day) }),
    },
    {
      what: 'whose certificate another node has issued',
      reason: 'certificate_unknown_issuer',
      make: async () => certificateOf('b', await certificateOf('c')),
    },
    {
      what: 'whose certificate merely quotes a valid one',
      reason: 'certificate_unknown_issuer',
      make: async () => makeCertificate({ names: [{ type: 6, value: `\n${(await certificateOf('b')).cert}\n` }] }),
    },
    {
      what: 'that sends a valid certificate as the issuer of its own',
      reason: 'certificate_unknown_issuer',
      make: async () => {
        const valid = await certificateOf('b');
        const { cert, key } = await certificateOf('b', valid);
        return { cert: `${cert}\n${valid.cert}`, key };
      },
    },
    {
      what: 'with the certificate of the CA',
      reason: 'certificate_is_ca',
      make: async () => ca,
    },
  ])('refuses a client $what, and tells it why', async ({ make, reason }) => {
    const a = await start('a');
    expect(await answerTo(await connectAs(a.node.address, await make()))).toBe(reason);
    expect(refusals(a)).toEqual([reason]);
  });

  test('survives connections that break before their TLS handshake begins', async () => {
    const a = await start('a');
    // An address may make 32 handshakes at a time, so eight of these wait.
    const sockets = await openAll(a.node.address, 40, CLIENT_HELLO_BEGUN);
    for (const socket of sockets) socket.resetAndDestroy();
    expect(await greet(a.node.address, 'b', await tlsOf('b'))).toMatchObject({ ok: true });
  });

  test.each([
    { what: 'one byte', first: Buffer.of(0x16) },
    { what: 'half a TLS record', first: Buffer.of(0x16, 3, 1, 1, 0, 1, 0, 0, 252) },
    { what: 'the beginning of a ClientHello', first: CLIENT_HELLO_BEGUN },
  ])('answers a member while connections from its address wait after $what', async ({ first }) => {
    const a = await start('a');
    const pool = poolOf(await tlsOf('b'));
    freezeCpuTime();
    freeze('setInterval');
    await openAll(a.node.address, 300, first);
    const queued = vi.spyOn(FairHandshakes.prototype, 'add');
    onTestFinished(() => queued.mockRestore());
    const answer = greetFrom(pool, a.node.address, 'b');
    await eventually({ what: 'the member waits too', read: () => queued.mock.calls.length, until: Boolean });
    // In this time the address earns a few more handshakes, not one for each connection.
    vi.advanceTimersByTime(200);
    expect(await answer).toMatchObject({ ok: true });
  });

  test('refuses a client that sends more certificates than its own, without verifying them', async () => {
    const a = await start('a');
    const { cert, key } = await certificateOf('b');
    const [host, port] = a.node.address.split(':');
    const socket = connect({ host, port: Number(port), rejectUnauthorized: false, cert: `${cert}\n`.repeat(20), key });
    socket.on('error', () => undefined);
    await once(socket, 'close');
    expect(refusals(a)).toEqual(['tls_failed']);
    expect(JSON.stringify(a.log)).toContain('the handshake takes more than 4096 bytes');
  });

  test('refuses a certificate with a curve of its own before OpenSSL parses it, and admits a client beside it', async () => {
    const a = await start('a');
    const { cert, key } = await certificateOf('b');
    // These are the bytes by which such a curve is recognised. A real one would keep the client busy too.
    const marked = await makeCertificate({ issuer: ca, names: [{ type: 7, ip: '2a86:48ce:3d01::1' }] });
    const [refused, admitted] = await Promise.all([
      connectAs(a.node.address, marked),
      connectAs(a.node.address, { cert, key }),
    ]);
    expect(await answerTo(admitted)).toBe('accepted');
    await eventually({ what: 'the other is closed', read: () => refused.destroyed, until: Boolean });
    expect(logged(a, 'MESSAGE_REFUSED')).toMatchObject([
      { reason: 'tls_failed', peer: '127.0.0.1', detail: 'the other side sent a certificate with a custom curve' },
    ]);
  });

  test.each(['P-521', 'ffdhe8192'])('refuses a key exchange that takes much CPU time: %s', async (ecdhCurve) => {
    const a = await start('a');
    const [host, port] = a.node.address.split(':');
    const socket = connect({ host, port: Number(port), rejectUnauthorized: false, ecdhCurve });
    const [error] = (await once(socket, 'error')) as [NodeJS.ErrnoException];
    expect(error.code).toMatch(/ALERT_HANDSHAKE_FAILURE$/);
  });

  test('answers a member while many strangers keep it busy', async () => {
    const tls = await tlsOf('a');
    const address = await answerAs('a', tls);
    const pool = poolOf(await tlsOf('b'));
    expect(await greetFrom(pool, address, 'b')).toMatchObject({ ok: true });
    freezeCpuTime();
    let waiting = 10_000;
    const work = (): void => {
      waiting -= 1;
      tls.turns.addLater(10);
    };
    const strangers = Array.from({ length: waiting }, () =>
      tls.turns.take({ untakenBytes: 0, waiting: new Set() }, work),
    );
    onTestFinished(() => strangers.forEach((withdraw) => withdraw()));
    expect(await greetFrom(pool, address, 'b')).toMatchObject({ ok: true });
    expect(waiting).toBeGreaterThan(0);
  });

  test('refuses a node that speaks for another one', async () => {
    const a = await start('a');
    const b = await tlsOf('b');
    expect(await greet(a.node.address, 'b', b)).toMatchObject({ ok: true, answer: { ok: true } });
    expect(await greet(a.node.address, 'c', b)).toMatchObject({ ok: false, reason: 'refused' });
    expect(refusals(a)).toEqual(['wrong_sender']);
  });

  test('does not report a message whose connection has closed meanwhile', async () => {
    const a = await start('a');
    const gate = vi.spyOn(TlsGate.prototype, 'ownerOf').mockReturnValue(NOBODY);
    onTestFinished(() => gate.mockRestore());
    expect(await greet(a.node.address, 'b', await tlsOf('b'))).toMatchObject({ ok: false });
    expect(gate).toHaveBeenCalled();
    expect(refusals(a)).toEqual([]);
  });

  test('refuses the answer of a node that speaks for another one', async () => {
    const address = await answerAs('a', await tlsOf('c'));
    expect(await greet(address, 'b', await tlsOf('b'))).toMatchObject({
      ok: true,
      answer: { ok: false, error: { code: 'wrong_sender' } },
    });
  });

  test('refuses a client in plaintext, and a node in plaintext refuses TLS', async () => {
    const [secure, plain] = [await start('a'), await startWith('b', {}, {})];
    expect(await greet(secure.node.address, 'b')).toMatchObject({ ok: false });
    expect(await greet(plain.node.address, 'a', await tlsOf('a'))).toMatchObject({
      ok: false,
      detail: expect.stringMatching(/^the other agent runs without certificates/),
    });
    expect(refusals(secure)).toEqual(['not_tls']);
    expect(refusals(plain)).toEqual(['unexpected_tls']);
  });

  test('tells a node without a certificate that it needs one', async () => {
    const plain = await startWith('b', { join: (await start('a')).node.address }, {});
    await eventually({
      what: 'the reason in the log of the node in plaintext',
      read: () => logged(plain, 'MESSAGE_REFUSED').map(({ detail }) => detail),
      until: ([detail]) => String(detail).startsWith('the other agent uses certificates, and this agent has none'),
    });
  });

  test('tells a node whose certificate was replaced what to do', async () => {
    const a = await start('a');
    const names = [{ type: 6 as const, value: `spiffe://${MESH}/node/b` }];
    const old = await makeCertificate({ issuer: ca, names, from: new Date(Date.now() - day) });
    expect(await answerTo(await connectAs(a.node.address, await certificateOf('b')))).toBe('accepted');
    const tls = await openMeshTls({ id: 'b', credentials: old, ca });
    expect(await greet(a.node.address, 'b', tls)).toMatchObject({
      detail:
        'the other agent refuses the certificate of this agent (certificate_replaced): all pods must share one certificate, the newest. Install the latest file of "muster invite b", and stop any second agent with this id',
    });
    const b = await start('b', { join: a.node.address, cert: old });
    await eventually({
      what: 'its warnings say so',
      read: () => b.node.warnings(),
      until: ([warning]) => warning?.startsWith('The other agent refuses the certificate of this agent') === true,
    });
  });

  test('uses a renewed certificate without a failed handshake', async () => {
    const [a, b] = await pair();
    const { cert, key } = await certificateOf('b');
    b.node.tls?.configure({ cert, key, ca: ca.cert });
    await eventually({
      what: 'b has reloaded its certificate',
      read: () => logged(b, 'GOSSIP_CERTIFICATE_RELOADED').length,
      until: (count) => count === 1,
    });
    const handshakes = (): number => logged(b, 'HANDSHAKE_FINISHED').filter(({ side }) => side === 'client').length;
    const before = handshakes();
    await eventually({ what: 'three more handshakes', read: handshakes, until: (count) => count >= before + 3 });
    await healthy([a, b], 2);
    for (const started of [a, b]) {
      expect(logged(started, 'HANDSHAKE_FAILED')).toEqual([]);
      expect(refusals(started)).toEqual([]);
    }
  });

  test('reports the connections that a renewal closes, so that no direct broadcast counts on them', async () => {
    const { address } = (await start('a')).node;
    const tls = await tlsOf('b');
    const closed: string[] = [];
    const pool = new ClientPool(millis(HANG_MS), { tls, disconnected: (from) => closed.push(from) });
    onTestFinished(() => pool.close());
    await greetFrom(pool, address, 'b');
    const { cert, key } = await certificateOf('b');
    tls.configure({ cert, key, ca: ca.cert });
    await tls.reload();
    expect(closed).toEqual([address]);
  });

  test('keeps the former certificate if the new one is invalid or older', async () => {
    const a = await start('a');
    const { cert, key } = await certificateOf('b');
    const names = [{ type: 6 as const, value: `spiffe://${MESH}/node/a` }];
    const old = await makeCertificate({ issuer: ca, names, from: new Date(Date.now() - day) });
    for (const [sources, expected] of [
      [{ cert, key, ca: ca.cert }, 'the certificate belongs to "b", not to "a"'],
      [{ cert: old.cert, key: old.key, ca: ca.cert }, 'it was issued before the present one'],
    ] as const) {
      a.node.tls?.configure(sources);
      await eventually({
        what: expected,
        read: () => logged(a, 'GOSSIP_CERTIFICATE_UNUSABLE').map(({ problem }) => String(problem)),
        until: (problems) => problems.at(-1)?.includes(expected) === true,
      });
    }
    expect(await greet(a.node.address, 'b', await tlsOf('b'))).toMatchObject({ ok: true });
  });

  test('closes the connections of a CA that was removed, and keeps the others', async () => {
    const newCa = await makeCa();
    const a = await start('a', { ca: ca.cert + newCa.cert });
    const old = await connectAs(a.node.address, await certificateOf('b'));
    const renewed = await connectAs(a.node.address, await certificateOf('b', newCa));
    expect([await answerTo(old), await answerTo(renewed)]).toEqual(['accepted', 'accepted']);
    const { cert, key } = await certificateOf('a', newCa);
    a.node.tls?.configure({ cert, key, ca: newCa.cert });
    await new Promise((resolve) => old.once('close', resolve));
    expect(await answerTo(await connectAs(a.node.address, await certificateOf('b')))).toBe(
      'certificate_unknown_issuer',
    );
    expect(renewed.destroyed).toBe(false);
  });

  test('closes a connection when the certificate of the peer expires', async () => {
    const a = await start('a');
    const session = await connectAs(a.node.address, await certificateOf('b'));
    expect(await answerTo(session)).toBe('accepted');
    a.clock.aheadMs = 2 * day;
    await new Promise((resolve) => session.once('close', resolve));
  });

  test('closes a connection when the CA of its certificate expires', async () => {
    const [from, to] = [new Date(Date.now() - day), new Date(Date.now() + day / 2)];
    const old = await makeCertificate({ isCa: true, names: [], from, to });
    const a = await start('a', { ca: ca.cert + old.cert });
    const session = await connectAs(a.node.address, await certificateOf('b', old));
    expect(await answerTo(session)).toBe('accepted');
    a.clock.aheadMs = 0.6 * day;
    await new Promise((resolve) => session.once('close', resolve));
  });

  test('refuses a certificate after the node has used a newer one, and closes its connections after a minute', async () => {
    const a = await start('a');
    const names = [{ type: 6 as const, value: `spiffe://${MESH}/node/b` }];
    const stolen = await makeCertificate({ issuer: ca, names, from: new Date(Date.now() - day) });
    const old = await connectAs(a.node.address, stolen);
    expect(await answerTo(old)).toBe('accepted');
    const current = await connectAs(a.node.address, await certificateOf('b'));
    expect(await answerTo(current)).toBe('accepted');
    expect(await answerTo(await connectAs(a.node.address, stolen))).toBe('certificate_replaced');
    a.node.tls?.configure({ ...(await certificateOf('a')), ca: ca.cert });
    await eventually({
      what: 'a has a new certificate too',
      read: () => logged(a, 'GOSSIP_CERTIFICATE_RELOADED').length,
      until: (count) => count === 1,
    });
    expect(await answerTo(old)).toBe('accepted');
    a.clock.aheadMs = 61_000;
    await new Promise((resolve) => old.once('close', resolve));
    expect(current.destroyed).toBe(false);
  });

  test('closes a connection when the certificate of the server expires', async () => {
    const a = await start('a');
    const clock = { aheadMs: 0 };
    const pool = new ClientPool(millis(HANG_MS), { tls: await tlsOf('b', clock) });
    onTestFinished(() => pool.close());
    const message = { source: nodeId('b'), mesh: MESH, sentAt: unixMillis(Date.now()), digest: new Map() };
    await pool.call(SERVICE.sendHeartbeat, a.node.address, 'pooled', message);
    expect(pool.isConnected(a.node.address)).toBe(true);
    clock.aheadMs = 2 * day;
    await eventually({
      what: 'the connection is closed',
      read: () => pool.isConnected(a.node.address),
      until: (isConnected) => !isConnected,
    });
  });

  test('closes a connection to a server that announces origins, which Node.js keeps', async () => {
    const { cert, key } = await certificateOf('a');
    const server = createSecureServer({
      cert,
      key,
      requestCert: true,
      rejectUnauthorized: false,
      origins: ['https://a'],
    });
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    expect(await greet(`127.0.0.1:${port}`, 'b', await tlsOf('b'))).toMatchObject({ ok: false, reason: 'bad_answer' });
  });

  test('warns when a third of the lifetime of its certificate is left', async () => {
    const a = await start('a');
    expect(a.node.warnings()).toEqual([]);
    a.clock.aheadMs = 0.7 * day;
    expect(a.node.warnings()).toEqual([
      expect.stringMatching(/^The certificate for gossip expires on .*: renew it, such as with "muster renew"\.$/),
    ]);
    a.node.tls?.configure(await renewed('a', a.clock.aheadMs));
    await eventually({
      what: 'no more warning',
      read: () => a.node.warnings(),
      until: (warnings) => warnings.length === 0,
    });
  });

  test('warns both nodes if one refuses the record of the other because their clocks differ', async () => {
    const a = await start('a');
    const b = await start('b', { join: a.node.address });
    b.clock.aheadMs = day / 12;
    b.node.setMetadata({ ...b.node.driver.metadata.current, labels: { life: 'second' } });
    b.clock.aheadMs += 10_000;
    await eventually({
      what: 'a warning',
      read: () => b.node.warnings(),
      until: (texts) => texts.length > 0,
    });
    expect(b.node.warnings()).toEqual([
      'The clock of this host is far ahead of that of "a", which refuses updates from this agent: synchronize both with NTP.',
    ]);
    expect(b.log).toContainEqual(expect.objectContaining({ code: 'CLOCK_AHEAD', of: 'a' }));
    expect(a.node.warnings()).toEqual([
      'The clock of this host is far behind that of "b", so this agent refuses its updates: synchronize both with NTP.',
    ]);
  });

  test('warns if another node answers at the address of a member', async () => {
    const a = await start('a');
    await start('b', { join: a.node.address, flags: { gossipAdvertise: a.node.address } });
    await eventually({
      what: 'a warning',
      read: () => a.node.warnings(),
      until: (texts) => texts.length > 0,
    });
    const { address } = a.node;
    expect(a.node.warnings()).toEqual([
      `${address} responds as "a", not as "b": check which configuration file this host has, and the route of a load balancer in front of it.`,
    ]);
    expect(logged(a, 'WRONG_PEER')).toEqual([expect.objectContaining({ member: 'b', address, answeredBy: 'a' })]);
  });

  test('identifies nodes by the URIs of another template', async () => {
    const flags = { gossipTlsIdentity: 'spiffe://corp.example/cluster/{id}' };
    const a = await start('a', { cert: await certificateOf('a', ca, 'spiffe://corp.example/cluster/a'), flags });
    const certificateOfB = await certificateOf('b', ca, 'spiffe://corp.example/cluster/b');
    const b = await start('b', { cert: certificateOfB, flags, join: a.node.address });
    await healthy([a, b], 2);
    expect(a.node.members().map(({ verified }) => verified)).toEqual([true, true]);
    const other = await start('c', { join: a.node.address });
    await eventually({
      what: 'a node with the standard template refuses them',
      read: () => refusals(other),
      until: (reasons) => reasons.includes('certificate_identity'),
    });
  });

  test('works through a proxy', async () => {
    const proxy = new DemoNetwork();
    onTestFinished(() => proxy.close());
    const a = await start('a', { flags: { gossipProxy: await proxy.attach('a') } });
    const b = await start('b', { join: a.node.address, flags: { gossipProxy: await proxy.attach('b') } });
    for (const { node } of [a, b]) proxy.register(node.id, node.address);
    await healthy([a, b], 2);
  });

  test('a node stops although grpc-js waits for a session that was destroyed already', async () => {
    const { node } = await start('a');
    const shutdown = vi.spyOn(Server.prototype, 'tryShutdown').mockImplementationOnce(() => undefined);
    onTestFinished(() => shutdown.mockRestore());
    await expect(node.stop()).resolves.toBeUndefined();
  });
});
