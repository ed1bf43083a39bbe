import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { millis, nodeId } from '../../../src/base/brands.ts';
import { listen } from '../../../src/http/middleware/server.ts';
import { dialUrl } from '../../../src/platform/net/dial.ts';
import { parseProxyUrl } from '../../../src/platform/net/proxy.ts';
import { createLogger } from '../../../src/platform/observability/logger.ts';
import { IdentitySources } from '../../../src/sign-in/auth/identity/identity.ts';
import { ClientPool, type ClientPoolOptions } from '../../../src/transport/grpc/client-pool.ts';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { portLimits } from '../../../src/transport/port/port-limits.ts';
import { CAUSES } from '../../../src/transport/socket/causes.ts';
import type { MeshTls } from '../../../src/transport/tls/mesh-tls.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { FAST, HANG_MS } from '../../helpers/general/patience.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import type { AgentProcess, LogLine } from '../../helpers/node/agent-process.ts';
import { Agents, agentsOf } from '../../helpers/node/agents.ts';
import { type Issued, selfSigned } from '../../helpers/platform/certificates.ts';
import { startForwardProxy } from '../../helpers/platform/forward-proxy.ts';
import { startAuthApp } from '../../helpers/sign-in/auth-app.ts';
import { type Haproxy, type Listener, startHaproxy } from '../../helpers/transport/haproxy.ts';
import { openMeshTls } from '../../helpers/transport/mesh-tls.ts';

const { probe } = gossipService({ bytes: () => undefined, delta: () => undefined });
const MODES = ['plaintext', 'TLS'] as const;
type Mode = (typeof MODES)[number];
const VERSIONS = ['send-proxy', 'send-proxy-v2'] as const;
const DIRECT = { isDirect: true };
const CLOSED = /accepted and closed without a response: probably a load balancer whose agent is down/;

const agents = new Agents();
let secure: AgentProcess;
let plain: AgentProcess;
let tls: MeshTls;
let web: Issued;
let haproxy: Haproxy<string>;
const silent = createServer((socket) => socket.on('error', () => undefined).resume());

beforeAll(async () => {
  await agents.certify('secure');
  [secure, plain, web] = await Promise.all([agents.start('secure'), agents.start('plain'), selfSigned('ingress')]);
  tls = await openMeshTls({ id: 'c', mesh: agents.mesh, credentials: await agents.certify('c'), ca: await agents.ca });
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const dead = `server agent ${await closedAddress()}`;
  const ingress = (bind: string): Listener => ({ rules: `mode http\n${dead}`, tls: web, bind });
  haproxy = await startHaproxy<string>({
    dead,
    down: `${dead} check disabled`,
    sni: `tcp-request inspect-delay 5s\ntcp-request content accept if { req.ssl_hello_type 1 }\n${dead}`,
    reject: 'tcp-request connection reject',
    silent: `server agent 127.0.0.1:${(silent.address() as AddressInfo).port}`,
    http: `mode http\n${dead}`,
    http404: 'mode http\nhttp-request return status 404',
    http502: 'mode http\nhttp-request return status 502',
    https: ingress('alpn h2,http/1.1'),
    tls12: ingress('ssl-max-ver TLSv1.2'),
    strictSni: ingress('strict-sni'),
  });
});

afterAll(async () => {
  tls.close();
  silent.close();
  await Promise.all([haproxy.stop(), agents.dispose()]);
});

/** Why a call to an address fails. */
async function failureAt(address = '', mode: Mode, options: ClientPoolOptions = {}, timeout = HANG_MS) {
  const pool = new ClientPool(millis(timeout), { tls: mode === 'TLS' ? tls : undefined, ...options });
  onTestFinished(() => pool.close());
  const outcome = await pool.call(probe, address, 'fresh', {
    source: nodeId('c'),
    mesh: agents.mesh,
    target: nodeId('c'),
  });
  return outcome.ok ? { reason: 'none', detail: 'no failure' } : outcome;
}

async function causeAt(...call: Parameters<typeof failureAt>): Promise<string> {
  return (await failureAt(...call)).detail;
}

async function causeThrough(proxyUrl: string, address?: string): Promise<string> {
  const proxy = parseProxyUrl(proxyUrl);
  return proxy.ok ? causeAt(address, 'TLS', { proxy: proxy.value }) : proxy.error;
}

async function balancer(rules: string): Promise<Haproxy<'front'>> {
  const started = await startHaproxy({ front: rules });
  onTestFinished(started.stop);
  return started;
}

/**
 * Connects and closes, with a reset and with an orderly end. haproxy's own check resets so early that no connection is
 * accepted.
 */
async function checkHealth(address: string): Promise<void> {
  const [reset, ended] = [
    await dialUrl(new URL(`http://${address}`), DIRECT),
    await dialUrl(new URL(`http://${address}`), DIRECT),
  ];
  await once(ended.end().resume(), 'close');
  reset.resetAndDestroy();
}

async function logs(read: () => readonly LogLine[], reason: string): Promise<readonly LogLine[]> {
  const lines = (): readonly LogLine[] => read().filter((line) => line['reason'] === reason);
  await eventually({ what: `a line with ${reason}`, read: lines, until: ({ length }) => length > 0 });
  return lines();
}

describe('the cause of a failed call does not blame certificates', () => {
  test.for([
    ['a balancer before a dead agent', 'plaintext', 'dead', CLOSED],
    ['a balancer before a dead agent', 'TLS', 'dead', CLOSED],
    ['a balancer that rejects connections', 'plaintext', 'reject', CLOSED],
    ['a balancer that rejects connections', 'TLS', 'reject', CLOSED],
    ['an HTTP ingress before a dead agent', 'plaintext', 'http', /ingress returned 503 .*: the agent is down/],
    ['an HTTP ingress that answers 502', 'plaintext', 'http502', /ingress returned 502 .*: the agent is down/],
    ['an HTTP ingress that answers 404', 'plaintext', 'http404', /ingress returned 404 .*: it has no route/],
    ['an HTTP ingress', 'TLS', 'http', /not TLS: .* an HTTP ingress/],
    ['an ingress that terminates TLS', 'TLS', 'https', /probably an ingress that terminates TLS/],
    ['an ingress with TLS 1.2', 'TLS', 'tls12', /an ingress (that terminates|may terminate) TLS/],
    ['an ingress without a route for the name', 'TLS', 'strictSni', /no route for this name/],
  ] as const)('%s, with %s', async ([, mode, listener, expected]) => {
    const cause = await causeAt(haproxy.addresses[listener], mode);
    expect(cause).toMatch(expected);
    expect(cause).not.toMatch(/certificate|gossip-tls/);
  });

  test.for(MODES)('a balancer that accepts and stays silent, with %s', async (mode) => {
    const cause = await causeAt(haproxy.addresses['silent'], mode, {}, 500);
    expect(cause).toContain(`connected, but the ${mode === 'TLS' ? 'TLS handshake' : 'response'} timed out`);
  });

  test.for(MODES)('the HTTP port of an agent, with %s', async (mode) => {
    expect(await causeAt(plain.http, mode)).toMatch(/this is not a gossip port/);
  });

  test("a proxy's 403 and 407, and a balancer behind a proxy", async () => {
    const { dead = '', silent: forbidden } = haproxy.addresses;
    const credentials = { user: 'agent', password: 'opensesame' };
    const tinyproxy = await startForwardProxy({ credentials, ports: [Number(dead.split(':')[1])] });
    onTestFinished(async () => tinyproxy.stop());
    const causes = [
      await causeThrough(tinyproxy.url, forbidden),
      await causeThrough(`http://${tinyproxy.address}`, dead),
      await causeThrough(tinyproxy.url, dead),
    ];
    expect(causes).toEqual([
      expect.stringMatching(/the proxy .* returned 403 .* allow this host and port/),
      expect.stringMatching(/the proxy .* returned 407 .* USER:PASSWORD@/),
      expect.stringMatching(CLOSED),
    ]);
    expect(causes.join()).not.toMatch(/certificate|opensesame|NO_PROXY/);
  });
});

describe('the core gets the failure `closed`', () => {
  test.for(MODES)('from a balancer without an agent, and not from one that responds, with %s', async (mode) => {
    const reasons = ['dead', 'down', 'reject', 'http'].map(
      async (name) => (await failureAt(haproxy.addresses[name], mode)).reason,
    );
    const [dead, down, reject, http] = await Promise.all(reasons);
    expect([dead, down, reject, http]).toEqual(['closed', 'closed', 'closed', 'unreachable']);
  });

  test('from an SNI router, which closes after the ClientHello', async () => {
    expect(await failureAt(haproxy.addresses['sni'], 'TLS')).toMatchObject({ reason: 'closed' });
  });

  test('through a proxy, but not for its own errors', async () => {
    const tinyproxy = await startForwardProxy();
    onTestFinished(async () => tinyproxy.stop());
    const parsed = parseProxyUrl(tinyproxy.url);
    const options = { proxy: parsed.ok ? parsed.value : undefined };
    expect(await failureAt(haproxy.addresses['dead'], 'TLS', options)).toMatchObject({ reason: 'closed' });
    expect(await failureAt(await closedAddress(), 'TLS', options)).toMatchObject({ reason: 'unreachable' });
  });

  test('not from a live agent that refuses the caller, or has too many connections', async (context) => {
    const own = agentsOf(context);
    await own.certify('busy');
    const agent = new URL(`http://${(await own.start('busy')).gossip}`);
    for (const mode of MODES) expect(await failureAt(agent.host, mode)).toMatchObject({ reason: 'unreachable' });

    const sockets = [await dialUrl(agent, DIRECT)];
    // The agent never gets the ClientHello, so the handshake waits.
    const front = createServer((near) => {
      sockets[0]?.pipe(near.on('error', () => undefined).resume());
    });
    onTestFinished(() => {
      front.close();
      for (const socket of sockets) socket.destroy();
    });
    await once(front.listen(0, '127.0.0.1'), 'listening');
    const failure = failureAt(`127.0.0.1:${(front.address() as AddressInfo).port}`, 'TLS');
    await once(front, 'connection');
    while (sockets.length <= portLimits(undefined).unproven) sockets.push(await dialUrl(agent, DIRECT));
    expect(await failure).toMatchObject({ reason: 'unreachable', detail: CAUSES.busy });
  });
});

describe('a PROXY protocol header', () => {
  test.for(MODES)('on the gossip port with %s: both sides name it, and the log has one line', async (mode) => {
    const agent = mode === 'TLS' ? secure : plain;
    for (const version of VERSIONS) {
      const { addresses } = await balancer(`server agent ${agent.gossip} ${version}`);
      expect(await causeAt(addresses.front, mode)).toMatch(/^the load balancer .* sends a PROXY protocol header/);
    }
    expect((await agent.metrics()).value('muster_messages_refused_total', { reason: 'proxy_protocol' })).toBe(2);
    expect(await logs(() => agent.logged('MESSAGE_REFUSED'), 'proxy_protocol')).toMatchObject([
      { detail: expect.stringContaining('turn the PROXY protocol off') },
    ]);
  });

  test('on the HTTP port of an agent is logged once', async () => {
    const { addresses } = await balancer(`server agent ${plain.http} send-proxy`);
    for (const _ of [1, 2]) await fetch(`http://${addresses.front}/readyz`).catch(() => undefined);
    expect(await logs(() => plain.logged('HTTP_CONNECTION_CLOSED'), 'proxy_protocol')).toHaveLength(1);
  });

  test.for(VERSIONS.flatMap((version) => ['http', 'https'].map((scheme) => [version, scheme] as const)))(
    'of %s on the auth server with %s is logged, and a health check is not',
    async ([version, scheme]) => {
      const lines: LogLine[] = [];
      const write = (line: string): void => void lines.push(JSON.parse(line) as LogLine);
      const logger = createLogger({ level: 'info', format: 'json' }, { write });
      const app = startAuthApp({
        sources: new IdentitySources({ current: [] }),
        logger,
        certificate: scheme === 'https' ? web : undefined,
      });
      const address = await listen(app, { host: '127.0.0.1', port: 0 });
      await checkHealth(address);
      const { addresses } = await balancer(`server auth ${address} ${version}`);
      expect(lines).toEqual([]);
      const socket = await dialUrl(new URL(`${scheme}://${addresses.front}`), DIRECT).catch(() => undefined);
      socket?.end('GET / HTTP/1.1\r\n\r\n').resume();
      expect(await logs(() => lines, 'proxy_protocol')).toMatchObject([{ code: 'HTTP_CONNECTION_CLOSED' }]);
    },
  );
});

test('health checks that connect and close are neither logged nor counted', async () => {
  const ports = [secure.gossip, plain.gossip, plain.http];
  const state = async () =>
    Promise.all(
      [secure, plain].map(async (agent) => [
        (await agent.metrics()).sum('muster_messages_refused_total'),
        agent.steadyLog,
      ]),
    );
  const before = await state();
  for (const address of ports) await checkHealth(address);
  expect(await state()).toEqual(before);
});

test('an HTTP health check on the gossip port is not asked for a certificate', async () => {
  await balancer(`option httpchk GET /\nserver agent ${secure.gossip} check inter 20ms`);
  expect(await logs(() => secure.logged('MESSAGE_REFUSED'), 'not_tls')).toMatchObject([
    { detail: expect.stringMatching(/^the client is not an agent: .* its health check must only connect/) },
  ]);
});

test('a balancer before a dead agent: the log, the API, the page and muster doctor name the cause', async (context) => {
  const pair = agentsOf(context);
  const bind = await closedAddress();
  const { front } = (await balancer(`server agent ${bind}`)).addresses;
  const a = await pair.start('a', ...FAST);
  const b = await pair.start('b', ...FAST, '--join', a.gossip, '--gossip-bind', bind, '--gossip-advertise', front);
  await a.handshakes(1);
  expect((await a.memberlist()).map(({ lastError }) => lastError)).toEqual([undefined, undefined]);
  b.kill('SIGKILL');
  await a.waitFor(([, member]) => member?.peerState === 'DEAD', HANG_MS, 'b is dead');

  expect((await a.memberlist()).map(({ lastError }) => lastError)).toEqual([undefined, expect.stringMatching(CLOSED)]);
  expect(a.logged('MEMBER_CHANGED').at(-1)).toMatchObject({ member: 'b', lastError: expect.stringMatching(CLOSED) });
  expect(await (await a.get('/members/b', { accept: 'text/html' })).text()).toMatch(CLOSED);
  const env = {
    HOME: await pair.directory(),
    MUSTER_MESH: pair.mesh,
    MUSTER_NODE_ID: 'a',
    MUSTER_GOSSIP_BIND: a.gossip,
    MUSTER_HTTP_BIND: a.http,
  };
  expect((await runMuster(['doctor'], { env })).stdout).toMatch(CLOSED);
});
