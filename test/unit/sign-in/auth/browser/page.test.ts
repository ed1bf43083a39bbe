import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingHttpHeaders, type RequestListener, request } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { FairPlaces } from '../../../../../src/http/middleware/fair-places.ts';
import { IdentitySources } from '../../../../../src/sign-in/auth/identity/identity.ts';
import { OidcSource } from '../../../../../src/sign-in/auth/identity/oidc.ts';
import { UsersFileSource } from '../../../../../src/sign-in/auth/identity/users-file.ts';
import { Sessions } from '../../../../../src/sign-in/auth/sessions/sessions.ts';
import { SessionStore } from '../../../../../src/sign-in/auth/sessions/store.ts';
import { responseOf } from '../../../../helpers/general/http-messages.ts';
import { HANG_MS } from '../../../../helpers/general/patience.ts';
import { closedAddress } from '../../../../helpers/general/ports.ts';
import { WatchSocket } from '../../../../helpers/http/watch-socket.ts';
import { startAuthApp, usersOf } from '../../../../helpers/sign-in/auth-app.ts';
import { FakeCluster } from '../../../../helpers/sign-in/fake-cluster.ts';
import { startIdentityProvider } from '../../../../helpers/sign-in/identity-provider.ts';
import { MEMBERLIST, member } from '../../../http/fixture.ts';
import { READ_TOKEN, setUpSecured } from '../../../http/secured.ts';

const TOKEN = 'alice-0123456789';
const GRANTS = [{ role: 'view', period: '1h' }];
const RULES = [{ when: { groups: 'platform' }, grants: GRANTS }];
const LOGIN_FOR_LIST = `/login?page=${encodeURIComponent(MEMBERLIST)}`;
const HOUR = 3_600_000;

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-page-'));
  await writeFile(join(folder, 'tokens'), `read ${READ_TOKEN}`);
});
afterEach(async () => rm(folder, { recursive: true }));

interface Setting {
  readonly agent: string;
  readonly issuer?: string;
  readonly basePath?: string;
  readonly cluster?: FakeCluster;
}

/** An auth server with the user alice in front of an agent. */
async function setUp({ agent, issuer, basePath = '', cluster = new FakeCluster() }: Setting) {
  const users = { current: usersOf({ users: [{ name: 'alice', token: TOKEN, grants: GRANTS }], rules: RULES }) };
  const oidc =
    issuer === undefined
      ? undefined
      : new OidcSource({
          issuer,
          clientId: 'muster',
          server: 'spiffe://acme/auth/prod-eu',
          rules: () => users.current.rules,
          now: Date.now,
        });
  const app = startAuthApp({
    sources: new IdentitySources({
      current: [...(oidc === undefined ? [] : [oidc]), new UsersFileSource(() => users.current)],
    }),
    provider: () => oidc && { source: oidc, clientId: 'muster-page' },
    secret: () => 'of all replicas',
    sessions: new Sessions(new SessionStore(cluster), () => undefined),
    agent: { url: agent, tokenFile: join(folder, 'tokens'), basePath },
  });
  return { app, users, url: await app.listen({ host: '127.0.0.1', port: 0 }) };
}

/** A real agent with a fake node. */
async function startAgent(): Promise<string> {
  const { app, port } = setUpSecured();
  port.put(member('prod-us'));
  onTestFinished(async () => app.close());
  return app.listen({ host: '127.0.0.1', port: 0 });
}

async function startServer(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

interface Sent {
  readonly method?: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** The page at the end of all redirects. */
interface Shown {
  readonly status: number;
  readonly url: string;
  readonly text: string;
}

/** Keeps cookies and follows redirects, as a browser does. */
class Visitor {
  readonly cookies = new Map<string, string>();
  /** Also those that were deleted. */
  readonly allCookies = new Map<string, string>();
  /** All addresses that it was sent to. */
  readonly redirects: string[] = [];

  async open(url: string, { method = 'GET', body = '', headers = {} }: Sent = {}): Promise<Shown> {
    const cookie = [...this.cookies].map(([name, value]) => `${name}=${value}`).join('; ');
    const fields = { accept: 'text/html', cookie, 'content-length': Buffer.byteLength(body), ...headers };
    const asked = request(url, { method, headers: fields, agent: false }).end(body);
    const answer = await responseOf(asked);
    for (const line of answer.headers['set-cookie'] ?? []) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
      if (value === '') {
        this.cookies.delete(name);
        continue;
      }
      this.cookies.set(name, value);
      this.allCookies.set(name, value);
    }
    const { location } = answer.headers;
    if (location === undefined) return { status: answer.statusCode ?? 0, url, text: await text(answer) };
    answer.resume();
    this.redirects.push(new URL(location, url).href);
    return this.open(new URL(location, url).href);
  }

  async post(url: string, fields: Record<string, string> = {}): Promise<Shown> {
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    return this.open(url, { method: 'POST', body: String(new URLSearchParams(fields)), headers });
  }
}

describe('the page of the auth server', () => {
  it('is for people who log in with a token, until they log out', async () => {
    const { url } = await setUp({ agent: await startAgent() });
    const alice = new Visitor();
    expect(await alice.open(`${url}/`)).toMatchObject({ status: 200, url: `${url}/login` });
    expect(await alice.post(`${url}/login`, { token: 'wrong-0123456789' })).toMatchObject({ status: 401 });
    const page = await alice.post(`${url}/login`, { token: TOKEN });
    expect(page).toMatchObject({ status: 200, url: url + MEMBERLIST });
    expect(page.text).toMatch(/action="\/logout"><input type="hidden" name="_csrf" value="">.*prod-us/s);
    const stolen = new Visitor();
    for (const [name, value] of alice.cookies) stolen.cookies.set(name, value);
    expect(await alice.post(`${url}/logout`, { _csrf: '' })).toMatchObject({ status: 200, url: `${url}/login` });
    for (const visitor of [alice, stolen]) {
      expect(await visitor.open(url + MEMBERLIST)).toMatchObject({ url: url + LOGIN_FOR_LIST });
    }
  });

  it('has one cookie, which is HttpOnly and SameSite=Lax', async () => {
    const { app } = await setUp({ agent: await startAgent() });
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    const { cookies } = await app.inject({ method: 'POST', url: '/login', headers, payload: `token=${TOKEN}` });
    expect(cookies.filter(({ value }) => value !== '')).toMatchObject([
      { name: 'muster-page', path: '/', httpOnly: true, sameSite: 'Lax' },
    ]);
  });

  it.each(['a logout', 'a token is revoked'])('ends a watch of the memberlist within 15 s after %s', async (what) => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const agent = await startServer(({ headers }, response) => {
      if (headers.accept === 'text/event-stream') {
        response.writeHead(200, { 'content-type': 'text/event-stream' }).write('retry: 1\n\n');
      } else response.end();
    });
    const { url, users } = await setUp({ agent });
    const alice = new Visitor();
    await alice.post(`${url}/login`, { token: TOKEN });
    const cookie = [...alice.cookies].map((pair) => pair.join('=')).join('; ');
    const credentials = what === 'a logout' ? { cookie } : { authorization: `Bearer ${TOKEN}` };
    const asked = request(url + MEMBERLIST, { headers: { accept: 'text/event-stream', ...credentials } }).end();
    const watch = await responseOf(asked);
    const ended = once(watch.resume(), 'error');
    vi.advanceTimersByTime(15_000);
    expect(watch.destroyed).toBe(false);
    if (what === 'a logout') await alice.post(`${url}/logout`);
    else users.current = usersOf({});
    vi.advanceTimersByTime(15_000);
    await ended;
  });

  it('limits the watches of the memberlist for each address, and counts each until its client has gone', async () => {
    const agent = await startServer((_request, response) => {
      response.writeHead(200, { 'content-type': 'text/event-stream' }).write('retry: 1\n\n');
    });
    const { url } = await setUp({ agent });
    const hasPlace = vi.spyOn(FairPlaces.prototype, 'hasPlaceFor');
    const left = vi.spyOn(FairPlaces.prototype, 'leave');
    onTestFinished(() => void vi.restoreAllMocks());
    const headers = { accept: 'text/event-stream', authorization: `Bearer ${TOKEN}` };
    const watch = async () => responseOf(request(url + MEMBERLIST, { headers }).end());
    const first = await watch();
    hasPlace.mockReturnValueOnce(false);
    const refused = await watch();
    expect([first.statusCode, refused.statusCode]).toEqual([200, 503]);
    expect(await text(refused)).toContain('This address has too many watches.');
    expect(left).not.toHaveBeenCalled();
    first.destroy();
    await vi.waitFor(() => expect(left).toHaveBeenCalledOnce(), HANG_MS);
  });

  it('ends a session after 8 h, and when the users file grants nothing any more', async () => {
    vi.useFakeTimers({ toFake: ['Date'] });
    onTestFinished(() => void vi.useRealTimers());
    const { url, users } = await setUp({ agent: await startAgent() });
    const alice = new Visitor();
    await alice.post(`${url}/login`, { token: TOKEN });
    const before = users.current;
    users.current = usersOf({ users: [{ name: 'alice', token: TOKEN }] });
    expect(await alice.open(url + MEMBERLIST)).toMatchObject({ url: url + LOGIN_FOR_LIST });
    const headers = { authorization: `Bearer ${TOKEN}` };
    expect(await new Visitor().open(url + MEMBERLIST, { headers })).toMatchObject({ status: 403 });
    users.current = before;
    expect(await alice.open(url + MEMBERLIST)).toMatchObject({ url: url + MEMBERLIST });
    vi.setSystemTime(Date.now() + 8 * HOUR);
    expect(await alice.open(url + MEMBERLIST)).toMatchObject({ url: url + LOGIN_FOR_LIST });
  });

  it.each(['events', 'outages', 'outages?id=us'])('serves /%s only after a login', async (path) => {
    const { url } = await setUp({ agent: await startAgent() });
    const alice = new Visitor();
    const ask = async () => alice.open(`${url}/api/v1alpha1/${path}`, { headers: { accept: 'application/json' } });
    expect(await ask()).toMatchObject({ status: 401 });
    await alice.post(`${url}/login`, { token: TOKEN });
    expect(await ask()).toMatchObject({ status: 200 });
  });

  it('gives a browser session no credentials and lets it change nothing', async () => {
    const { url } = await setUp({ agent: await startAgent() });
    const alice = new Visitor();
    await alice.post(`${url}/login`, { token: TOKEN });
    const ask = async (method: string, path: string) =>
      (await alice.open(`${url}/api/v1alpha1${path}`, { method, headers: { accept: 'application/json' } })).status;
    expect([await ask('GET', '/local/info'), await ask('GET', '/services')]).toEqual([200, 200]);
    expect([await ask('POST', '/login'), await ask('GET', '/kubeconfig'), await ask('POST', '/credential')]).toEqual([
      401, 401, 401,
    ]);
    expect([await ask('POST', '/local/leave'), await ask('PATCH', '/local/metadata')]).toEqual([404, 405]);
  });

  it('tells the script of a page that the session has ended, and does not send it to another server', async () => {
    const { url } = await setUp({ agent: await startAgent(), issuer: `http://${await closedAddress()}` });
    const headers = { 'sec-fetch-mode': 'cors' };
    expect(await new Visitor().open(url + MEMBERLIST, { headers })).toMatchObject({ status: 401 });
  });

  it('says that the agent does not answer, or refuses the auth server', async () => {
    for (const agent of [
      `http://${await closedAddress()}`,
      await startServer((_, response) => response.writeHead(401).end()),
    ]) {
      const { url } = await setUp({ agent });
      const alice = new Visitor();
      const page = await alice.post(`${url}/login`, { token: TOKEN });
      expect(page).toMatchObject({ status: 503, text: expect.stringMatching(/<h1>.*The agent of this cluster/s) });
      expect(page.text).toContain('The page of any other cluster lists the mesh');
      expect(page.text).not.toContain('all clusters</a>');
      const json = await alice.open(url + MEMBERLIST, { headers: { accept: 'application/json' } });
      expect(json.text).toContain('"code":"AGENT_UNAVAILABLE"');
    }
  });
});

const formOf = ({ url, text: page }: Shown): string => new URL(/action="([^"]+)"/.exec(page)?.[1] ?? '', url).href;

describe('return after a login with a token', () => {
  it.each(['', '/muster'])(
    'leads to the page with its query, also after a wrong token, below "%s"',
    async (basePath) => {
      const { url } = await setUp({ agent: await startServer((_, response) => response.end()), basePath });
      const wanted = `${url}${basePath}${MEMBERLIST}?labelSelector=env%3Dprod&q=a+%22b%22`;
      const alice = new Visitor();
      const again = await alice.post(formOf(await alice.open(wanted)), { token: 'wrong-0123456789' });
      expect(again.status).toBe(401);
      expect(await alice.post(formOf(again), { token: TOKEN })).toMatchObject({ status: 200, url: wanted });
      expect(alice.redirects.filter((address) => !address.startsWith(url + basePath))).toEqual([]);
    },
  );

  it('leads only to pages of the same server, at an auth server and at an agent', async () => {
    const { app } = await setUp({ agent: `http://${await closedAddress()}` });
    const others = ['//a.test', '/\\a.test', '/\t/a.test', 'https://a.test', 'a.test', '/\r\nx: y', '/logout', ''];
    const queries = [...others, `/${'a'.repeat(2_001)}`].map((page) => `page=${encodeURIComponent(page)}`);
    for (const [server, token, start] of [
      [app, TOKEN, '/'],
      [setUpSecured().app, READ_TOKEN, MEMBERLIST],
    ] as const) {
      const returnOf = async (query: string) =>
        (await server.inject({ method: 'POST', url: `/login?${query}`, payload: { token } })).headers.location;
      for (const query of [...queries, 'page=/a&page=/b']) expect(await returnOf(query), query).toBe(start);
      expect(await returnOf('page=/members/prod-us')).toBe('/members/prod-us');
    }
  });

  it('is kept in the link to the provider, which is still offered after a wrong token', async () => {
    const { url } = await setUp({ agent: await startAgent(), issuer: `http://${await closedAddress()}` });
    const again = await new Visitor().post(`${url}/login?page=/members/%22us`, { token: 'wrong-0123456789' });
    expect(again.text).toContain('href="/login/new?page=%2Fmembers%2F%22us"');
  });
});

describe('login at an OpenID Connect provider', () => {
  it('returns to the page that was opened, once for each login and only in the same browser', async () => {
    const provider = await startIdentityProvider('muster', ['http://127.0.0.1/login/callback']);
    onTestFinished(provider.stop);
    const { url } = await setUp({ agent: await startAgent(), issuer: provider.url });
    const alice = new Visitor();
    const wanted = `${url}/members/prod-us?x=//evil.example`;
    expect(await alice.open(wanted)).toMatchObject({ status: 200, url: wanted });
    const callback = alice.redirects.find((address) => address.startsWith(`${url}/login/callback`)) ?? '';
    const cookies = [...alice.cookies.keys()].filter((name) => name.startsWith('muster'));
    expect(cookies).toEqual(['muster-page']);
    const thief = new Visitor();
    for (const [name, value] of alice.allCookies) thief.cookies.set(name, value);
    for (const visitor of [thief, new Visitor()]) {
      expect(await visitor.open(callback)).toMatchObject({ status: 400, text: expect.stringMatching(/This login/) });
    }
    const forged = await new Visitor().open(wanted, { headers: { host: 'evil.example' } });
    expect(forged).toMatchObject({ status: 400, url: expect.stringContaining(provider.url) });
    await alice.post(`${url}/logout`);
    expect((await alice.open(`${url}/login`)).text).toContain('Log in with 127.0.0.1');
  });

  it('sends prompt after a logout and after a refused account, until a login succeeds', async () => {
    const provider = await startIdentityProvider('muster', ['http://127.0.0.1/login/callback']);
    onTestFinished(provider.stop);
    const { url, users } = await setUp({ agent: await startAgent(), issuer: provider.url });
    const alice = new Visitor();
    const logIn = async () => {
      const shown = await alice.open(`${url}/login/new`);
      const asked = alice.redirects.findLast((address) => address.startsWith(`${provider.url}/auth?`)) ?? '';
      return { ...shown, prompt: new URL(asked).searchParams.get('prompt') };
    };
    expect(await logIn()).toMatchObject({ status: 200, prompt: null });
    await alice.post(`${url}/logout`);
    expect(await logIn()).toMatchObject({ status: 200, prompt: 'login' });
    const { current } = users;
    users.current = usersOf({ rules: [{ when: { groups: 'others' }, grants: GRANTS }] });
    expect(await logIn()).toMatchObject({
      status: 403,
      prompt: null,
      text: expect.stringContaining('another account'),
    });
    expect(await logIn()).toMatchObject({ status: 403, prompt: 'login' });
    users.current = current;
    expect(await logIn()).toMatchObject({ status: 200, prompt: 'login' });
    expect(await logIn()).toMatchObject({ status: 200, prompt: null });
  });

  it.each(['the same', 'another'])('does not follow a logout if the page reloads at %s replica', async (which) => {
    const provider = await startIdentityProvider('muster', ['http://127.0.0.1/login/callback']);
    onTestFinished(provider.stop);
    const setting = { agent: await startAgent(), issuer: provider.url, cluster: new FakeCluster() };
    const first = await setUp(setting);
    const alice = new Visitor();
    expect(await alice.open(first.url + MEMBERLIST)).toMatchObject({ status: 200, url: first.url + MEMBERLIST });
    // The reload cancels the navigation, so the browser never gets this response.
    await first.app.inject({ method: 'POST', url: '/logout', cookies: Object.fromEntries(alice.cookies) });
    const { url } = which === 'another' ? await setUp(setting) : first;
    expect((await alice.open(url + MEMBERLIST)).url).toBe(url + LOGIN_FOR_LIST);
    expect(await alice.open(`${url}/login/new`)).toMatchObject({ status: 200, url: url + MEMBERLIST });
    expect(alice.redirects.findLast((to) => to.startsWith(`${provider.url}/auth?`))).toContain('prompt=login');
  });

  it('can be finished at another replica, and begun anew although the browser has a login', async () => {
    const provider = await startIdentityProvider('muster', ['http://127.0.0.1/login/callback']);
    onTestFinished(provider.stop);
    const options = { agent: await startAgent(), issuer: provider.url };
    const [first, second] = [await setUp(options), await setUp(options)];
    const alice = new Visitor();
    await alice.post(`${second.url}/login`, { token: TOKEN });
    const former = alice.cookies.get('muster-page');
    const headers = { host: new URL(second.url).host };
    const shown = await alice.open(`${first.url}/login/new?page=/members/prod-us`, { headers });
    expect(shown).toMatchObject({ status: 200, url: `${second.url}/members/prod-us` });
    expect(alice.cookies.get('muster-page')).not.toBe(former);
    expect(await alice.open(`${second.url}/login/new?page=//a.test`)).toMatchObject({ url: second.url + MEMBERLIST });
  });

  it('lets nobody in whom the rules give no grant', async () => {
    const provider = await startIdentityProvider('muster', ['http://127.0.0.1/login/callback']);
    onTestFinished(provider.stop);
    const { url, users } = await setUp({ agent: await startAgent(), issuer: provider.url });
    users.current = usersOf({ rules: [{ when: { groups: 'other' }, grants: GRANTS }] });
    const alice = new Visitor();
    expect(await alice.open(url)).toMatchObject({ status: 403, text: expect.stringContaining('NO_GRANT') });
    expect([...alice.cookies.keys()]).not.toContain('muster-page');
  });
});

describe('requests that the auth server forwards', () => {
  it('show the agent nothing of the client that it could trust', async () => {
    let seen: IncomingHttpHeaders = {};
    const agent = await startServer(({ headers }, response) => {
      seen = headers;
      const answer = { etag: 'W/"1"', 'content-security-policy': "default-src 'none'", 'set-cookie': 'a=b' };
      response.writeHead(404, answer).end('nothing');
    });
    const { url } = await setUp({ agent });
    const asked = request(url + MEMBERLIST, {
      headers: {
        authorization: `Bearer ${TOKEN}`,
        connection: 'close, authorization, If-None-Match',
        cookie: 'muster-session=x',
        'if-none-match': 'W/"1"',
        'last-event-id': '7',
        'x-forwarded-for': '10.0.0.1',
        'x-forwarded-host': 'evil.example',
        'x-muster-visitor': 'session',
      },
    }).end();
    const answer = await responseOf(asked);
    expect(answer).toMatchObject({
      statusCode: 404,
      headers: { etag: 'W/"1"', 'content-security-policy': "default-src 'none'" },
    });
    expect(answer.headers).not.toHaveProperty('set-cookie');
    expect(seen).toEqual({
      authorization: `Bearer ${READ_TOKEN}`,
      connection: 'close',
      host: new URL(agent).host,
      'last-event-id': '7',
      'x-forwarded-for': '127.0.0.1',
      'x-muster-visitor': 'other',
      'x-request-id': expect.any(String),
    });
  });

  it('can become a WebSocket, which ends with the server', async () => {
    const { app, url } = await setUp({ agent: await startAgent() });
    const socket = new WatchSocket(new URL(url).host, { authorization: `Bearer ${TOKEN}` });
    await socket.open();
    socket.subscribe('watch:all');
    await vi.waitFor(() => expect(socket.told('watch:all')).toContain('SYNCED 2'), HANG_MS);
    // The agent refuses them too, but without a status.
    for (let at = 0; at < 64; at += 1) socket.subscribe(`watch:${at}`);
    await vi.waitFor(
      () =>
        expect(socket.messages).toContainEqual(
          expect.objectContaining({ channel: 'watch:63', payload: expect.objectContaining({ status: 429 }) }),
        ),
      HANG_MS,
    );
    const closed = once(socket.socket, 'close');
    await app.close();
    await closed;
  });

  it('never lead to the agent after a refused upgrade: the connection is closed', async () => {
    const agent = await startServer((_, response) => response.writeHead(403).end());
    const { url } = await setUp({ agent });
    const { port } = new URL(url);
    const socket = connect(Number(port), '127.0.0.1').setEncoding('utf8');
    const head = `Host: x\r\nAuthorization: Bearer ${TOKEN}\r\n`;
    socket.write(`GET /ws HTTP/1.1\r\n${head}Connection: upgrade\r\nUpgrade: websocket\r\n\r\n`);
    socket.write(`GET /api/v1alpha1/memberlist HTTP/1.1\r\n${head}\r\n`);
    const text = (await socket.toArray()).join('');
    expect(text.match(/HTTP\/1\.1 \d+/g)).toEqual(['HTTP/1.1 400']);
  });
});
