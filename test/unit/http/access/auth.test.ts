import { describe, expect, it } from 'vitest';
import { TokenSet } from '../../../../src/http/access/tokens.ts';
import { MEMBERLIST } from '../fixture.ts';
import {
  authentications,
  bearer,
  READ_TOKEN,
  setUpOpen,
  setUpSecured,
  tokenSet,
  WRITE_PATH,
  WRITE_TOKEN,
} from '../secured.ts';

describe('bearer tokens from the token file', () => {
  it('are required: without one the answer is 401 with the challenge of RFC 6750', async () => {
    const { app, metrics } = setUpSecured();
    const answer = await app.inject(MEMBERLIST);
    expect(answer.statusCode).toBe(401);
    expect(answer.headers['www-authenticate']).toBe('Bearer realm="muster"');
    expect(answer.json()).toMatchObject({ statusCode: 401, code: 'UNAUTHENTICATED', requestId: 'generated-id' });
    expect(await authentications(metrics)).toEqual({ 'none missing': 1 });
  });

  it('give read access, or read and write access', async () => {
    const { app, metrics } = setUpSecured();
    const ask = async (token: string, method: 'GET' | 'PUT', url: string) =>
      (await app.inject({ method, url, headers: bearer(token) })).statusCode;
    expect(await ask(READ_TOKEN, 'GET', MEMBERLIST)).toBe(200);
    expect(await ask(WRITE_TOKEN, 'GET', MEMBERLIST)).toBe(200);
    expect(await ask(WRITE_TOKEN, 'PUT', WRITE_PATH)).toBe(200);
    const refused = await app.inject({ method: 'PUT', url: WRITE_PATH, headers: bearer(READ_TOKEN) });
    expect(refused.statusCode).toBe(403);
    expect(refused.json()).toMatchObject({ code: 'FORBIDDEN' });
    expect(refused.headers['www-authenticate']).toContain('insufficient_scope');
    expect(await authentications(metrics)).toEqual({ 'bearer ok': 3, 'bearer forbidden': 1 });
  });

  it.each([
    ['an unknown token', 'Bearer wrong-0123456789abcdef'],
    ['the beginning of a valid token', `Bearer ${READ_TOKEN.slice(0, -1)}`],
    ['a valid token with a character appended', `Bearer ${READ_TOKEN}a`],
    ['another scheme', `Basic ${READ_TOKEN}`],
    ['no scheme', READ_TOKEN],
    ['no content', ''],
    ['two tokens', `Bearer ${READ_TOKEN} ${WRITE_TOKEN}`],
    ['an unsigned JWT', 'Bearer eyJhbGciOiJub25lIn0.e30.'],
  ])('are refused when the Authorization header has %s', async (_what, authorization) => {
    const { app, metrics } = setUpSecured();
    const answer = await app.inject({ url: MEMBERLIST, headers: { authorization } });
    expect(answer.statusCode).toBe(401);
    expect(answer.headers['www-authenticate']).toContain('error="invalid_token"');
    expect(await authentications(metrics)).toEqual({ 'bearer invalid': 1 });
  });

  it('change with the file: added ones are accepted, removed ones refused', async () => {
    const { app, file } = setUpSecured({ tokens: `read ${READ_TOKEN}` });
    const status = async (token: string) => (await app.inject({ url: MEMBERLIST, headers: bearer(token) })).statusCode;
    expect([await status(READ_TOKEN), await status(WRITE_TOKEN)]).toEqual([200, 401]);
    file.current = tokenSet(`read ${READ_TOKEN}\nread ${WRITE_TOKEN}`);
    expect([await status(READ_TOKEN), await status(WRITE_TOKEN)]).toEqual([200, 200]);
    file.current = tokenSet(`read ${WRITE_TOKEN}`);
    expect([await status(READ_TOKEN), await status(WRITE_TOKEN)]).toEqual([401, 200]);
  });

  it.each(['events', 'outages', 'outages?id=us'])('guard /%s', async (path) => {
    const { app } = setUpSecured();
    const statuses = [];
    for (const headers of [{}, bearer('wrong'), bearer(READ_TOKEN)]) {
      statuses.push((await app.inject({ url: `/api/v1alpha1/${path}`, headers })).statusCode);
    }
    expect(statuses).toEqual([401, 401, 200]);
  });

  it('are not needed for health checks and metrics', async () => {
    const { app } = setUpSecured();
    for (const url of ['/livez', '/healthz', '/readyz', '/metrics']) {
      expect((await app.inject(url)).statusCode, url).toBe(200);
    }
  });

  it('are not logged', async () => {
    const { app, lines } = setUpSecured();
    await app.inject({ url: MEMBERLIST, headers: bearer(READ_TOKEN) });
    await app.inject({ method: 'POST', url: '/login', payload: { token: READ_TOKEN } });
    expect(lines.length).toBeGreaterThan(1);
    expect(JSON.stringify(lines)).not.toContain(READ_TOKEN);
  });
});

describe('the token file', () => {
  it('may have comments, empty lines and surrounding blanks', () => {
    const tokens = tokenSet(`# old\r\nread   ${READ_TOKEN}\r\n\n  read-write ${WRITE_TOKEN}  \n`);
    expect(tokens.size).toBe(2);
    expect(tokens.find(READ_TOKEN)?.rights).toBe('read');
    expect(tokens.find(WRITE_TOKEN)?.rights).toBe('read-write');
  });

  it.each([
    [`read ${READ_TOKEN}\nwrite ${WRITE_TOKEN}`, 'line 2: must begin with "read" or "read-write"'],
    ['read short-secret', 'line 1: the token must be 16 to 512 letters, digits or any of ._~+/=-'],
    [`read ${READ_TOKEN} mine`, 'line 1: must be two words, the rights and the token'],
    ['read "0123456789abcdef', 'line 1: the token must be'],
  ])('is refused with the line number and without the token: %j', (text, problem) => {
    const parsed = TokenSet.parse(text);
    expect(parsed).toMatchObject({ ok: false, error: expect.stringContaining(problem) });
    expect(JSON.stringify(parsed)).not.toMatch(/secret|0123456789/);
  });
});

describe('without authentication', () => {
  it.each(['127.0.0.1', '10.0.0.7', '2001:db8::1'])(
    '%s may read, and write only with allowWrites',
    async (remoteAddress) => {
      for (const allowWrites of [false, true]) {
        const { app } = setUpOpen({ allowWrites });
        expect((await app.inject({ url: MEMBERLIST, remoteAddress })).statusCode).toBe(200);
        const answer = await app.inject({ method: 'PUT', url: WRITE_PATH, remoteAddress });
        expect(answer.json()).toMatchObject(allowWrites ? { changed: true } : { statusCode: 403, code: 'FORBIDDEN' });
      }
    },
  );
});

describe('cross-origin requests', () => {
  const local = { host: 'localhost:8080' };

  const refusal = { statusCode: 403, code: 'CROSS_ORIGIN' };

  it.each([
    [{ origin: 'https://evil.example' }, refusal],
    [{ origin: 'null' }, refusal],
    [{ origin: 'http://localhost:9999' }, refusal],
    [{ 'sec-fetch-site': 'cross-site' }, refusal],
    [{ 'sec-fetch-site': 'same-site' }, refusal],
    [{ origin: 'http://localhost:8080', 'sec-fetch-site': 'same-origin' }, { changed: true }],
    [{ 'sec-fetch-site': 'none' }, { changed: true }],
    [{}, { changed: true }],
  ])('writing with the headers %j gives %j', async (headers, outcome) => {
    const { app } = setUpOpen();
    const answer = await app.inject({ method: 'POST', url: WRITE_PATH, headers: { ...local, ...headers } });
    expect(answer.json()).toMatchObject(outcome);
  });

  // Browsers do not apply the same-origin policy to WebSockets.
  it('cannot open a WebSocket', async () => {
    const { app } = setUpOpen();
    const headers = { ...local, origin: 'https://evil.example', upgrade: 'websocket', connection: 'upgrade' };
    expect((await app.inject({ url: MEMBERLIST, headers })).json()).toMatchObject({ code: 'CROSS_ORIGIN' });
    const own = { ...headers, origin: 'http://localhost:8080' };
    expect((await app.inject({ url: MEMBERLIST, headers: own })).statusCode).toBe(200);
  });

  it.each(['Basic dTpw', `Bearer ${WRITE_TOKEN}`])(
    'cannot write with the Authorization header %s',
    async (authorization) => {
      for (const { app } of [setUpOpen(), setUpSecured()]) {
        const headers = { ...local, origin: 'https://evil.example', authorization };
        expect((await app.inject({ method: 'POST', url: WRITE_PATH, headers })).json()).toMatchObject(refusal);
      }
    },
  );

  it('are recognised by Sec-Fetch-Site when a proxy has changed the host', async () => {
    const { app } = setUpOpen();
    const headers = { host: '127.0.0.1:8080', origin: 'https://muster.example', 'sec-fetch-site': 'same-origin' };
    expect((await app.inject({ method: 'POST', url: WRITE_PATH, headers })).statusCode).toBe(200);
  });

  it('may write from an origin in corsOrigins', async () => {
    const open = setUpOpen({ corsOrigins: ['https://console.example'] });
    const headers = { ...local, origin: 'https://console.example' };
    expect((await open.app.inject({ method: 'POST', url: WRITE_PATH, headers })).statusCode).toBe(200);
  });
});
