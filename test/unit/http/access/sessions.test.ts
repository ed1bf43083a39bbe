import { createHash, type Hash } from 'node:crypto';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Sessions } from '../../../../src/http/access/sessions.ts';
import { digestOf } from '../../../../src/platform/security/tokens.ts';
import { MEMBERLIST } from '../fixture.ts';
import { authentications, READ_TOKEN, setUpSecured, tokenSet, WRITE_PATH, WRITE_TOKEN } from '../secured.ts';

const HOUR = 60 * 60 * 1_000;
type App = ReturnType<typeof setUpSecured>['app'];

async function logIn(app: App, token: string) {
  return app.inject({
    method: 'POST',
    url: '/login',
    headers: { 'content-type': 'application/x-www-form-urlencoded', host: 'localhost', origin: 'http://localhost' },
    payload: new URLSearchParams({ token }).toString(),
  });
}

function cookiesOf(answer: Awaited<ReturnType<typeof logIn>>): Record<string, string> {
  return Object.fromEntries(answer.cookies.map(({ name, value }) => [name, value]));
}

/** Logs in and opens the page as a browser does; returns all cookies and the CSRF token. */
async function browse(app: App, token: string) {
  const session = cookiesOf(await logIn(app, token));
  const page = await app.inject({ url: MEMBERLIST, cookies: session, headers: { accept: 'text/html' } });
  const csrf = /name="_csrf" value="([^"]+)"/.exec(page.body)?.[1] ?? '';
  return { cookies: { ...session, ...cookiesOf(page) }, csrf, page };
}

function tokensOf(count: number): ReturnType<typeof tokenSet> {
  return tokenSet(Array.from({ length: count }, (_, at) => `read token-${at}-0123456789`).join('\n'));
}

describe('a session', () => {
  it.each([{ labels: {} }, { token: 1 }, {}])('do not begin with the form %j', async (payload) => {
    const answer = await setUpSecured().app.inject({ method: 'POST', url: '/login', payload });
    expect(answer.statusCode).toBe(400);
    expect(answer.body).toContain('token');
  });

  it('starts at login with a token and authenticates later requests', async () => {
    const { app, metrics } = setUpSecured();
    const answer = await logIn(app, READ_TOKEN);
    expect(answer.statusCode).toBe(303);
    expect(answer.headers.location).toBe(MEMBERLIST);
    const [cookie] = answer.cookies;
    expect(cookie).toMatchObject({ httpOnly: true, sameSite: 'Strict', path: '/', maxAge: 8 * 60 * 60 });
    const cookies = cookiesOf(answer);
    expect(JSON.stringify(cookies)).not.toContain(READ_TOKEN);
    expect((await app.inject({ url: MEMBERLIST, cookies })).statusCode).toBe(200);
    expect(await authentications(metrics)).toEqual({ 'login ok': 1, 'session ok': 1 });
  });

  it.each(['wrong-0123456789abcdef', '', 'a b'])('does not start with the invalid token %j', async (token) => {
    const { app } = setUpSecured();
    const answer = await logIn(app, token);
    expect(answer.statusCode).toBe(401);
    expect(answer.cookies).toEqual([]);
  });

  it('does not start from a page of another origin', async () => {
    const { app } = setUpSecured();
    const headers = { origin: 'https://evil.example' };
    const answer = await app.inject({ method: 'POST', url: '/login', headers, payload: { token: READ_TOKEN } });
    expect(answer.json()).toMatchObject({ code: 'CROSS_ORIGIN' });
  });

  it('is refused when the cookie was changed or comes from another node', async () => {
    const { app } = setUpSecured();
    const [name, value] = Object.entries(cookiesOf(await logIn(app, READ_TOKEN)))[0] ?? ['', ''];
    const bytes = Buffer.from(value, 'base64url');
    const forged = [...bytes.keys()].map((at) => {
      const changed = Buffer.from(bytes);
      changed[at] = (changed[at] ?? 0) ^ 1;
      return changed.toString('base64url');
    });
    const other = (await logIn(setUpSecured().app, READ_TOKEN)).cookies[0]?.value ?? '';
    for (const cookie of [...forged, value.slice(0, -4), `${value}AAAA`, 'AAAA', '', 'x', other]) {
      expect((await app.inject({ url: MEMBERLIST, cookies: { [name]: cookie } })).statusCode, cookie).toBe(401);
    }
    expect((await app.inject({ url: MEMBERLIST, cookies: { [name]: value } })).statusCode).toBe(200);
  });

  it('expires after 8 hours', async () => {
    const { app, sessionClock } = setUpSecured();
    const cookies = cookiesOf(await logIn(app, READ_TOKEN));
    sessionClock.wall += 8 * HOUR - 1;
    expect((await app.inject({ url: MEMBERLIST, cookies })).statusCode).toBe(200);
    sessionClock.wall += 1;
    expect((await app.inject({ url: MEMBERLIST, cookies })).statusCode).toBe(401);
  });

  it('ends when its token is removed', async () => {
    const { app, file } = setUpSecured();
    const cookies = cookiesOf(await logIn(app, READ_TOKEN));
    file.current = tokenSet(`read-write ${WRITE_TOKEN}`);
    expect((await app.inject({ url: MEMBERLIST, cookies })).statusCode).toBe(401);
  });

  it('has the current rights of its token', async () => {
    const { app, file } = setUpSecured();
    const { cookies, csrf } = await browse(app, WRITE_TOKEN);
    const headers = { 'x-csrf-token': csrf };
    const change = async () => (await app.inject({ method: 'PUT', url: WRITE_PATH, cookies, headers })).statusCode;
    expect(await change()).toBe(200);
    file.current = tokenSet(`read ${WRITE_TOKEN}`);
    expect(await change()).toBe(403);
  });

  it('ends at logout, also for copies of the cookie', async () => {
    const { app } = setUpSecured();
    const { cookies, csrf } = await browse(app, READ_TOKEN);
    const out = await app.inject({
      method: 'POST',
      url: '/logout',
      cookies,
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      payload: new URLSearchParams({ _csrf: csrf }).toString(),
    });
    expect(out.statusCode).toBe(303);
    expect(out.cookies.find(({ name }) => name === 'muster-session')?.value).toBe('');
    expect((await app.inject({ url: MEMBERLIST, cookies })).statusCode).toBe(401);
  });

  it.each<[string, Record<string, string>]>([
    ['no CSRF token', {}],
    ['a wrong CSRF token', { 'x-csrf-token': 'made-up' }],
  ])('cannot write with %s', async (_what, headers) => {
    const { app } = setUpSecured();
    const { cookies } = await browse(app, WRITE_TOKEN);
    const answer = await app.inject({ method: 'PUT', url: WRITE_PATH, cookies, headers });
    expect(answer.statusCode).toBe(403);
    expect(answer.json()).toMatchObject({ code: 'BAD_CSRF_TOKEN' });
  });

  it('cannot write with the CSRF token of another session', async () => {
    const { app } = setUpSecured();
    const mine = await browse(app, WRITE_TOKEN);
    const other = await browse(app, WRITE_TOKEN);
    const cookies = { ...mine.cookies, 'muster-csrf': other.cookies['muster-csrf'] ?? '' };
    const headers = { 'x-csrf-token': other.csrf };
    expect((await app.inject({ method: 'PUT', url: WRITE_PATH, cookies, headers })).statusCode).toBe(403);
  });

  it.each([
    ['a page of this server', 303, { origin: 'http://localhost' }],
    ['a client that names no origin', 403, {}],
    ['a page that may call the API', 403, { origin: 'https://tool.example' }],
    ['a page on another port', 403, { origin: 'http://localhost:81', 'sec-fetch-site': 'same-site' }],
  ])('without the CSRF token, a logout by %s gets %i, and a change 403', async (_who, status, from) => {
    const { app } = setUpSecured({ corsOrigins: ['https://tool.example'] });
    const { cookies } = await browse(app, WRITE_TOKEN);
    const post = async (url: string) =>
      (await app.inject({ method: 'POST', url, cookies, headers: { host: 'localhost', ...from } })).statusCode;
    expect([await post(WRITE_PATH), await post('/logout')]).toEqual([403, status]);
  });

  it.each([
    ['https://clusters.example', ['muster-session'], 'muster-session'],
    ['http://127.0.0.1:7980', [], 'muster-session'],
    ['http://127.0.0.1:7980', ['muster-session', 'muster-session-2'], 'muster-session-3'],
    ['http://127.0.0.1:7980', ['', 2, 3, 4, 5, 6, 7, 8].map((n) => `muster-session${n && `-${n}`}`), 'muster-session'],
  ])('at %s, beside the unreadable cookies %j, is stored in %s', async (origin, others, name) => {
    const { app } = setUpSecured();
    const cookies = Object.fromEntries(others.map((other) => [other, 'unreadable']));
    const headers = { origin, host: new URL(origin).host };
    const login = await app.inject({ method: 'POST', url: '/login', cookies, headers, payload: { token: READ_TOKEN } });
    expect(Object.keys(cookiesOf(login))).toEqual([name]);
    expect((await app.inject({ url: MEMBERLIST, cookies: { ...cookies, ...cookiesOf(login) } })).statusCode).toBe(200);
  });

  it('is offered by a login form on the 401 page', async () => {
    const { app } = setUpSecured();
    const answer = await app.inject({ url: MEMBERLIST, headers: { accept: 'text/html' } });
    expect(answer.statusCode).toBe(401);
    expect(answer.body).toContain(`method="post" action="/login?page=${encodeURIComponent(MEMBERLIST)}">`);
    expect((await app.inject('/login')).statusCode).toBe(200);
  });

  it('is checked without a digest for each token', () => {
    const sessions = new Sessions(Date.now);
    const { cookie } = sessions.begin({
      kind: 'token',
      rights: 'read',
      token: digestOf('token-0-0123456789').toString('base64url'),
    });
    const [one, many] = [tokensOf(1), tokensOf(1_000)];
    const digest = vi.spyOn(Object.getPrototypeOf(createHash('sha256')) as Hash, 'digest');
    onTestFinished(() => digest.mockRestore());
    const digestsWith = (tokens: typeof one): number => {
      digest.mockClear();
      expect(sessions.read(cookie, tokens)).toMatchObject({ rights: 'read' });
      return digest.mock.calls.length;
    };
    expect(digestsWith(many)).toBe(digestsWith(one));
  });
});
