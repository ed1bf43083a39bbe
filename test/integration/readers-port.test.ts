import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import type { HttpAppOptions } from '../../src/http/app.ts';
import { CookieSessions } from '../../src/http/middleware/cookie-sessions.ts';
import { ReadersServer } from '../../src/http/readers/server.ts';
import { readerSessions } from '../../src/http/readers/sessions.ts';
import { readReaderTokens } from '../../src/http/readers/tokens.ts';
import { eventually } from '../helpers/eventually.ts';
import { reservePorts } from '../helpers/ports.ts';
import { bearer, TOKENS, writeTokens } from '../helpers/readers-port.ts';
import { fakeSurroundings, MEMBERLIST, setUp } from '../unit/http/fixture.ts';

async function tokenFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-test-'));
  onTestFinished(async () => rm(folder, { recursive: true, force: true }));
  await writeTokens(folder);
  return folder;
}

async function open(options: Partial<HttpAppOptions> = {}) {
  const [folder, [port = 0]] = await Promise.all([tokenFolder(), reservePorts(1)]);
  const { appOptions, clock } = fakeSurroundings(options);
  const server = await ReadersServer.open({ host: '127.0.0.1', port }, folder, appOptions);
  onTestFinished(async () => server.close());
  const { app } = server;
  const logIn = async (token: string, headers = {}) =>
    (await app.inject({ method: 'POST', url: '/login', payload: { token }, headers })).cookies[0];
  return {
    server,
    app,
    folder,
    port,
    clock,
    logIn,
    session: async (token: string) => ({ cookie: `muster-session=${(await logIn(token))?.value}` }),
    status: async (headers: Record<string, string>) => (await app.inject({ url: MEMBERLIST, headers })).statusCode,
    untilListening: async (wanted: boolean) =>
      eventually({ what: `listening: ${wanted}`, read: () => app.server.listening, until: (is) => is === wanted }),
  };
}

test("readers' port: of all routes and a future one it serves only those listed, and data only with a token", async () => {
  const routes = new Set(['GET /future', `POST ${MEMBERLIST}`, 'GET /login', 'POST /login', 'POST /logout']);
  const main = setUp().app;
  main.addHook('onRoute', ({ method, url }) => void routes.add(`${String(method)} ${url}`));
  await main.ready();
  await main.close();
  expect([...routes]).toEqual(expect.arrayContaining(['GET /metrics', 'POST /api/v1alpha1/local/leave']));

  const { app } = await open({ rateLimit: false });
  app.after(() => void app.get('/future', async () => 'secret').post(MEMBERLIST, async () => 'changed'));
  const served = new Set<string>();
  for (const route of routes) {
    const [method, url] = route.split(' ') as ['GET', string];
    const { statusCode } = await app.inject({ method, url });
    const name = route.replace('HEAD', 'GET').replace(/(?<=assets).*|\/api\/v1alpha1/, '');
    if (![404, 405].includes(statusCode)) {
      served.add(`${statusCode === 401 ? 'token' : 'open'} ${name}`);
      continue;
    }
    expect((await app.inject({ method, url, headers: bearer(TOKENS.apps) })).statusCode, route).toBe(statusCode);
  }
  const data = ['events', 'local/info', 'memberlist', 'members/*', 'readyz', 'sd/prometheus', 'services', 'ws'];
  expect([...served].toSorted()).toEqual([
    ...['', 'assets', 'healthz', 'livez', 'login', 'openapi.json', 'try'].map((path) => `open GET /${path}`),
    'open POST /login',
    ...data.map((path) => `token GET /${path}`),
    'token POST /api/v1/getparams.execute',
    'token POST /logout',
  ]);
  const described = Object.keys((await app.inject('/api/v1alpha1/openapi.json')).json<{ paths: object }>().paths);
  expect(described).toContain(MEMBERLIST);
  expect(described.join()).not.toMatch(/leave|directives|metrics/);
});

test("readers' port: a session holds at another pod, and ends only with its own token or after 8 h", async () => {
  const [one, other] = [await open(), await open()];
  const [apps, people] = [await one.session(TOKENS.apps), await one.session(TOKENS.people)];
  other.server.start();
  await other.untilListening(true);
  const watch = await fetch(`http://127.0.0.1:${other.port}${MEMBERLIST}?watch=true`, { headers: apps });
  const socket = new WebSocket(`ws://127.0.0.1:${other.port}/ws`, { headers: bearer(TOKENS.apps) });
  await once(socket, 'open');
  expect(watch.status).toBe(200);
  await Promise.all([watch.text().catch(String), once(socket, 'close'), rm(join(other.folder, 'apps'))]);
  expect(await Promise.all([apps, bearer(TOKENS.apps), people].map(other.status))).toEqual([401, 401, 200]);
  other.clock.wall += 8 * 3_600_000;
  expect(await other.status(people)).toBe(401);
});

test("readers' port: a token's holder gains nothing by writing a cookie", () => {
  const sessions = readerSessions(
    () => 0,
    (digest) => `secret-of-${digest}`,
  );
  const own = new CookieSessions(
    1,
    () => 0,
    () => 'reader secret-of-a',
  );
  const read = (digest: string, content: unknown) =>
    sessions.read(`${digest}.${own.begin({ toJSON: () => content }).cookie}`, undefined);
  const claims = { id: randomUUID(), expiresAt: 1e300, token: 'b', rights: 'read-write' };
  expect(read('a', claims)).toMatchObject({ token: 'a', rights: 'read', expiresAt: 8 * 3_600_000 });
  expect(read('b', claims)).toBeUndefined();
  for (const content of [null, 7, { ...claims, id: {} }, { id: claims.id }]) expect(read('a', content)).toBeUndefined();
});

test("readers' port: the cookie is Secure only behind TLS", async () => {
  const { logIn } = await open();
  const isSecure = async (headers: object) => (await logIn(TOKENS.people, { host: 'a.test', ...headers }))?.secure;
  expect(await isSecure({ origin: 'https://a.test' })).toBe(true);
  expect(await isSecure({ 'x-forwarded-proto': 'https, http' })).toBe(true);
  expect(await isSecure({ origin: 'http://a.test' })).toBeUndefined();
});

test("readers' port: the rate limit counts a session as its token, and wrong tokens by address", async () => {
  const { session, status } = await open({ rateLimit: { rate: 0.0001, burst: 1 } });
  const statuses = [];
  for (const headers of [await session(TOKENS.apps), bearer(TOKENS.apps), bearer('wrong'), bearer(TOKENS.people)]) {
    statuses.push(await status(headers));
  }
  expect(statuses).toEqual([200, 429, 429, 200]);
});

test("readers' port: it listens only while it is free and has a token", async () => {
  const { server, folder, port, untilListening } = await open();
  const rival = createServer().listen(port, '127.0.0.1');
  await once(rival, 'listening');
  server.start();
  await eventually({
    what: 'a warning',
    read: () => server.warnings.join(),
    until: (text) => text.includes('EADDRINUSE'),
  });
  rival.close();
  await untilListening(true);
  expect(server.warnings).toEqual([]);
  await Promise.all([writeFile(join(folder, 'apps'), ''), writeFile(join(folder, 'people'), 'hunter2')]);
  await untilListening(false);
  expect(server.warnings.join()).toMatch(/is closed: "apps": it has no token; "people": /);
  await writeTokens(folder);
  await untilListening(true);
  expect((await fetch(`http://127.0.0.1:${port}${MEMBERLIST}`, { headers: bearer(TOKENS.apps) })).status).toBe(200);
});

test.for([
  ['a short token', 'c3'.repeat(15), 'must be 32 to 512'],
  ['a line of a token file', `read ${'c3'.repeat(32)}`, 'line 1: must be only the token'],
  ['two tokens', `${'c3'.repeat(32)}\n`.repeat(2), 'line 2: the file must have one token'],
] as const)("readers' tokens: a file with %s is named, and the others work", async ([, text, cause]) => {
  const folder = await tokenFolder();
  await Promise.all([writeFile(join(folder, 'bad'), text), writeFile(join(folder, '..data'), '')]);
  const { secrets, problems } = await readReaderTokens(folder);
  expect([...secrets.values()]).toEqual(Object.values(TOKENS));
  expect(problems).toEqual([expect.stringMatching(`^"bad": .*${cause}`)]);
  expect(problems.join()).not.toContain('c3');
});
