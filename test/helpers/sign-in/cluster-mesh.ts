import { createServer, type IncomingHttpHeaders, type IncomingMessage, type RequestListener } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import type { FastifyInstance } from 'fastify';
import { onTestFinished } from 'vitest';
import { createLogger } from '../../../src/platform/observability/logger.ts';
import { IdentitySources } from '../../../src/sign-in/auth/identity/identity.ts';
import { UsersFileSource } from '../../../src/sign-in/auth/identity/users-file.ts';
import { HeldDirectives } from '../../../src/sign-in/auth/policy/held.ts';
import { Blocks } from '../../../src/sign-in/auth/sessions/blocks.ts';
import { SessionWatch } from '../../../src/sign-in/auth/sessions/session-watch.ts';
import { Sessions } from '../../../src/sign-in/auth/sessions/sessions.ts';
import { SessionStore } from '../../../src/sign-in/auth/sessions/store.ts';
import type { Frontend } from '../../../src/sign-in/gateway/headlamp/frontend.ts';
import { ClusterClient } from '../../../src/sign-in/gateway/proxy/client.ts';
import { POLICY_TRUST } from '../directives/blocks.ts';
import { responseOf } from '../general/http-messages.ts';
import { reservePorts } from '../general/ports.ts';
import { startAuthApp, usersOf } from './auth-app.ts';
import { issueAuthCertificates, listen } from './auth-servers.ts';
import { FakeCluster } from './fake-cluster.ts';
import { Replica } from './session-cases.ts';

export const PASSWORD = 'alice-0123456789';
export const TOKEN = 'token-of-alice';
export const BEARER = { authorization: `Bearer ${TOKEN}` };
export const ALICE = { name: 'alice', token: PASSWORD, grants: [{ role: 'view', period: '1h' }] };

type Id = 'eu' | 'us';

export const { ca, credentials } = await issueAuthCertificates();

/** A request as an API server has received it. */
interface Seen {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: number;
}

/** An API server that lists what it receives and answers `{}`. */
export async function startApi(
  listener: RequestListener = (incoming, response) => incoming.on('end', () => response.end('{}')),
) {
  const seen: Seen[] = [];
  const server = createServer((incoming, response) => {
    const { method = '', url = '', headers } = incoming;
    const heard = { method, url, headers, bytes: 0 };
    seen.push(heard);
    incoming.on('data', ({ length }: Buffer) => {
      heard.bytes += length;
    });
    listener(incoming, response);
  });
  return { seen, server, url: new URL(`http://${await listen(server)}`) };
}

export interface Cluster {
  readonly app: FastifyInstance;
  readonly port: number;
  readonly lines: readonly string[];
  readonly store: FakeCluster;
  readonly watch: SessionWatch;
  readonly held: HeldDirectives;
  /** Provides for the sessions. */
  readonly pass: () => Promise<number>;
}

interface MeshOptions {
  readonly api?: Awaited<ReturnType<typeof startApi>>;
  /** The clusters that `us` trusts. */
  readonly trusted?: readonly string[];
  /** The users of each. Default: alice, with the role `view`. */
  readonly users?: Partial<Record<Id, readonly object[]>>;
  /** The URL of the agent whose pages both serve. */
  readonly agent?: string;
  /** Served by both. */
  readonly frontend?: Frontend;
  readonly access?: Partial<ConstructorParameters<typeof ClusterClient>[0]['access']>;
}

/** Starts the auth servers of `eu` and `us`. Both use the same API server, and both know some broken clusters. */
export async function startMesh({ api, trusted = ['eu'], users, agent, frontend, access = {} }: MeshOptions = {}) {
  const { seen, url } = api ?? (await startApi());
  const members: object[] = [];
  const start = async (id: Id, store = new FakeCluster()): Promise<Cluster> => {
    const lines: string[] = [];
    const server = { mesh: 'acme', nodeId: id, meshCa: ca.cert, trustedGateways: id === 'us' ? trusted : [] };
    const current = usersOf({ users: users?.[id] ?? [ALICE] });
    const held = new HeldDirectives(POLICY_TRUST);
    held.markLoaded();
    const sources = new IdentitySources({ current: [new UsersFileSource(() => current)] }, new Blocks(held));
    const watch = new SessionWatch(new SessionStore(store), sources);
    const app = startAuthApp({
      sources,
      server,
      sessions: new Sessions(new SessionStore(store), () => undefined),
      certificate: credentials[id],
      secret: () => credentials[id].key,
      frontend,
      ...(agent === undefined ? {} : { agent: { url: agent } }),
      clusters: new ClusterClient({
        config: server,
        access: { server: url, tls: {}, ...access },
        fetchMemberlist: async () => members,
        certificate: () => credentials[id],
        watch,
      }),
      logger: createLogger({ level: 'debug', format: 'json' }, { write: (line) => lines.push(line) }),
    });
    const port = Number(new URL(await app.listen({ host: '127.0.0.1', port: 0 })).port);
    return { app, port, lines, store, watch, held, pass: async () => new Replica(store).operator.pass() };
  };
  const [eu, us] = [await start('eu'), await start('us')];
  const add = (id: string, port: number, changes = {}) => {
    const state = { authUrl: `https://127.0.0.1:${port}`, apiPort: 8443 };
    members.push({ id, address: '192.0.2.1:7946', peerState: 'HEALTHY', verified: true, state, ...changes });
  };
  add('eu', eu.port);
  add('us', us.port);
  add('forged', us.port, { verified: false });
  add('dead', us.port, { peerState: 'DEAD' });
  add('impostor', us.port);
  const [closed = 0] = await reservePorts(1);
  add('closed', closed);
  return { eu, us, seen, members, add, startReplica: async () => start('eu', eu.store) };
}

export interface Sent {
  readonly method?: string;
  readonly headers?: IncomingHttpHeaders;
  readonly body?: string | Buffer;
}

/** Sends a request without changing its path, and returns the beginning of the answer. */
export async function begin(
  { port }: Pick<Cluster, 'port'>,
  path: string,
  { method = 'GET', headers = BEARER, body = '' }: Sent = {},
): Promise<IncomingMessage> {
  const length = body.length === 0 || 'transfer-encoding' in headers ? {} : { 'content-length': String(body.length) };
  const place = { host: '127.0.0.1', port, ca: ca.cert, agent: false };
  const asked = request({ ...place, path, method, headers: { ...length, ...headers } }).end(body);
  onTestFinished(() => void asked.destroy());
  const answer = await responseOf(asked);
  return answer.on('error', () => undefined);
}

export async function ask(cluster: Pick<Cluster, 'port'>, path: string, sent: Sent = {}) {
  const answer = await begin(cluster, path, sent);
  return { status: answer.statusCode, headers: answer.headers, text: await text(answer) };
}

/** The cookies of an answer, as a browser sends them back. */
export const cookiesOf = ({ headers }: { readonly headers: IncomingHttpHeaders }): string =>
  (headers['set-cookie'] ?? []).map((line) => line.split(';', 1)[0]).join('; ');

export async function logIn(cluster: Pick<Cluster, 'port'>, token = PASSWORD): Promise<string> {
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  return cookiesOf(await ask(cluster, '/login', { method: 'POST', headers, body: `token=${token}` }));
}

/** The lines about requests to clusters. */
export const audited = ({ lines }: Cluster): readonly Record<string, unknown>[] =>
  lines.filter((line) => line.includes('"CLUSTER_REQUEST"')).map((line) => JSON.parse(line) as Record<string, unknown>);
