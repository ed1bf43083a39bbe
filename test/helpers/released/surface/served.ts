import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { onTestFinished } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import { eventually } from '../../general/eventually.ts';
import { closedAddress } from '../../general/ports.ts';
import { kubeconfigFor, startServer } from '../../general/server-process.ts';
import { EventSourceClient } from '../../http/event-source.ts';
import { WatchSocket } from '../../http/watch-socket.ts';
import { MEMBERLIST } from '../../node/agent-process.ts';
import { ask, ca, credentials } from '../../sign-in/cluster-mesh.ts';
import { FakeCluster } from '../../sign-in/fake-cluster.ts';
import { programIn } from '../release.ts';
import { type Schema, schemaPaths, valuePaths } from './schema-paths.ts';

const API = '/api/v1alpha1';
const TOKEN = 'surface-0123456789abcdef0123456789';
const HEADERS = { authorization: `Bearer ${TOKEN}` };
const JSON_HEADERS = { ...HEADERS, 'content-type': 'application/json' };
const PRINT_ROUTES = {
  NODE_OPTIONS: `--import=${pathToFileURL(resolve('test/helpers/released/surface/print-routes.mjs')).href}`,
};

type Flags = Readonly<Record<string, string>>;
type Request = readonly [method: string, path: string, body?: object];
type Send = (request: Request) => Promise<{ readonly status: number | undefined; readonly text: string }>;

interface Server {
  readonly address: string;
  readonly routes: readonly string[];
}

interface Content {
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
}

interface Operation {
  readonly parameters?: readonly { readonly in: string; readonly name: string; readonly schema?: Schema }[];
  readonly requestBody?: Content;
  readonly responses: Readonly<Record<string, Content>>;
}

/** What the servers of a built checkout register, document and send. Call it in a test: they run until it ends. */
export async function servedSurface(root: string, hasAuthServer: boolean): Promise<readonly string[]> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-surface-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  const file = async (name: string, content: string): Promise<string> => {
    await writeFile(join(folder, name), content, { mode: 0o600 });
    return join(folder, name);
  };
  const cluster = new FakeCluster();
  cluster.serverTime = unixMillis(Date.now());
  const apiServer = await cluster.listen();
  const member = { 'node-id': 'eu', mesh: 'acme', 'api-endpoint': apiServer };
  const agent = { ...member, 'gossip-bind': '127.0.0.1:0', 'http-bind': '127.0.0.1:0', label: 'env=prod' };
  const tokens = await file('tokens', `read-write ${TOKEN}\n`);
  const [open, guarded] = await Promise.all([
    start(root, 'agent', agent),
    start(root, 'agent', { ...agent, 'http-token-file': tokens }),
  ]);
  const lines = [...open.routes, ...guarded.routes, ...(await agentLines(guarded))];
  if (!hasAuthServer) return lines;

  const users = [{ name: 'alice', token: TOKEN, grants: [{ role: 'view', period: '1h', namespaces: ['shop'] }] }];
  const authority = await file('ca.crt', ca.cert);
  await file('index.html', '');
  const auth = {
    ...member,
    'api-ca-file': authority,
    'gossip-tls-ca': authority,
    'auth-bind': '127.0.0.1:0',
    'auth-agent': `http://${open.address}`,
    'auth-tls-cert': await file('tls.crt', credentials.eu.cert),
    'auth-tls-key': await file('tls.key', credentials.eu.key),
    'auth-kubeconfig': await file('kubeconfig', kubeconfigFor({ server: apiServer })),
    'auth-users-file': await file('users.yaml', JSON.stringify({ users })),
    'auth-oidc-issuer': `https://${await closedAddress()}`,
    'auth-oidc-client-id': 'muster',
    headlamp: folder,
  };
  // With a client for its page, the server has other routes for logins.
  const [withTokens, withProvider] = await Promise.all([
    start(root, 'auth-server', auth),
    start(root, 'auth-server', { ...auth, 'auth-oidc-page-client-id': 'page' }),
  ]);
  return [...lines, ...withTokens.routes, ...withProvider.routes, ...(await authServerLines(withTokens))];
}

async function start(root: string, command: 'agent' | 'auth-server', flags: Flags): Promise<Server> {
  const { address, output } = await startServer(command, flags, { ...programIn(root), env: PRINT_ROUTES });
  // Only the pages of the same build load assets, whose paths have a hash of their content.
  const routes = [...output.matchAll(/^ROUTE (?!HEAD|GET \/assets\/)(.*)$/gm)];
  return { address, routes: routes.map(([, route = '']) => `route ${command} ${unnamed(route)}`) };
}

/** Callers do not see the names of path parameters. */
function unnamed(path: string): string {
  return path.replaceAll(/:\w+|\{\w+\}/g, '{}');
}

async function agentLines({ address }: Server): Promise<readonly string[]> {
  const send: Send = async ([method, path, body]) => {
    const content = body === undefined ? { headers: HEADERS } : { headers: JSON_HEADERS, body: JSON.stringify(body) };
    const response = await fetch(`http://${address}${path}`, { method, ...content });
    return { status: response.status, text: await response.text() };
  };
  await eventually({
    what: 'the agent has checked its API server',
    read: async () => (await send(['GET', MEMBERLIST])).text,
    until: (text) => !text.includes('"UNKNOWN"'),
  });
  const responses = await responseLines('agent', send, [
    ['PATCH', `${API}/local/metadata`, { labels: { env: 'test' } }],
    ...['memberlist', 'nothing', 'local/info', 'events', 'local/metadata', 'sd/prometheus'].map(
      (path): Request => ['GET', `${API}/${path}`],
    ),
    ['GET', '/healthz'],
    ['GET', '/readyz'],
  ]);
  return [
    ...responses,
    ...documentLines((await send(['GET', `${API}/openapi.json`])).text),
    ...(await watchLines(address)),
    ...metricLines('agent', (await send(['GET', '/metrics'])).text),
  ];
}

async function authServerLines({ address }: Server): Promise<readonly string[]> {
  const port = Number(address.split(':').at(-1));
  const send: Send = async ([method, path, body]) =>
    ask(
      { port },
      path,
      body ? { method, headers: JSON_HEADERS, body: JSON.stringify(body) } : { method, headers: HEADERS },
    );
  const succeeds = async (request: Request): Promise<unknown> =>
    eventually({ what: request[1], read: async () => send(request), until: ({ status }) => status === 200 });
  await succeeds(['GET', '/readyz']);
  const signedOut = await responseLines('auth-server', send, [
    ['GET', '/healthz'],
    ['GET', '/readyz'],
    ['GET', `${API}/sign-in`],
    ['GET', `${API}/nothing`],
    ['GET', '/headlamp/config'],
    ['GET', '/clusters/nobody/version'],
    ['POST', `${API}/ticket`],
    ['POST', `${API}/login`],
  ]);
  await succeeds(['POST', `${API}/credential`]);
  const signedIn = await responseLines('auth-server', send, [
    ['GET', `${API}/login`],
    ['GET', `${API}/kubeconfig`],
    ['POST', `${API}/credential`],
    ['POST', '/clusters/eu/sign-in'],
    ['POST', `${API}/logout`],
  ]);
  return [...signedOut, ...signedIn, ...metricLines('auth-server', (await send(['GET', '/metrics'])).text)];
}

async function responseLines(server: string, send: Send, requests: readonly Request[]): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const request of requests) {
    const { status, text } = await send(request);
    const line = `response ${server} ${request[0]} ${request[1]} ${status}`;
    lines.push(line, ...valuePaths(JSON.parse(text)).map((path) => `${line} ${path}`));
  }
  return lines;
}

/** The OpenAPI document has the parameters, and the fields that only some responses have. */
function documentLines(document: string): readonly string[] {
  const { paths, components } = JSON.parse(document) as {
    readonly paths: Record<string, Record<string, Operation>>;
    readonly components: { readonly schemas: Record<string, Schema> };
  };
  const fields = ({ content = {} }: Content = {}): readonly string[] =>
    Object.values(content).flatMap(({ schema = {} }) => schemaPaths(schema, '', { definitions: components.schemas }));
  return Object.entries(paths).flatMap(([path, operations]) =>
    Object.entries(operations).flatMap(([method, { parameters = [], requestBody, responses }]) => {
      const line = `openapi ${method.toUpperCase()} ${unnamed(path)}`;
      const { default: error, ...others } = responses;
      const named = parameters.filter((parameter) => parameter.in !== 'path');
      return [
        named.map((parameter) => `${line} ${parameter.in} ${parameter.name}`),
        fields(requestBody).map((field) => `${line} body ${field}`),
        Object.entries(others).flatMap(([status, body]) => fields(body).map((field) => `${line} ${status} ${field}`)),
        fields(error).map((field) => `openapi error ${field}`),
      ].flat();
    }),
  );
}

async function watchLines(address: string): Promise<readonly string[]> {
  const source = new EventSourceClient(`http://${address}${MEMBERLIST}?watch=true`, HEADERS);
  const socket = new WatchSocket(address, HEADERS);
  socket.socket.once('open', () => socket.socket.send(JSON.stringify({ type: 'subscribe', channel: 'watch:all' })));
  await eventually({
    what: 'both watches have sent their list',
    read: () => [source.events, socket.messages],
    until: (both) => both.every((received) => JSON.stringify(received).includes('"SYNCED"')),
  });
  source.close();
  socket.socket.terminate();
  const messages = socket.messages.filter(({ type }) => type !== 'ping');
  const events = source.events.filter(({ event }) => event === 'ADDED' || event === 'SYNCED');
  return [
    ...events.flatMap(({ event, data }) => valuePaths(data).map((path) => `watch events ${event} ${path}`)),
    ...messages.flatMap((message) => valuePaths(message).map((path) => `watch websocket ${message.type} ${path}`)),
  ];
}

function metricLines(server: string, scrape: string): readonly string[] {
  return [...scrape.matchAll(/^# TYPE (muster_.*)$/gm)].map(([, metric]) => `metric ${server} ${metric}`);
}
