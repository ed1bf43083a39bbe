import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { freeze } from '../../../helpers/general/fake-time.ts';
import { type Claims, Issuer } from '../../../helpers/sign-in/issuer.ts';
import { MEMBERLIST } from '../fixture.ts';
import { authentications, bearer, setUpSecured, WRITE_PATH } from '../secured.ts';

const MINUTE = 60_000;
function encoded(value: object): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url');
}

describe('JWTs of an OpenID issuer', () => {
  const issuer = new Issuer();
  beforeAll(async () => issuer.start());
  afterAll(async () => issuer.stop());
  beforeEach(() => {
    issuer.asked = 0;
    issuer.broken = false;
    issuer.endless = false;
    issuer.keys = issuer.keys.slice(0, 1);
  });

  function setUp(rules: object = {}) {
    const jwt = {
      issuer: issuer.url,
      audience: 'muster',
      writeScope: 'muster:write',
      ...rules,
    };
    const made = setUpSecured({ jwt });
    const ask = async (token: string) => made.app.inject({ url: MEMBERLIST, headers: bearer(token) });
    return { ...made, ask };
  }

  it('give read access, and write access with the scope', async () => {
    const { app, ask } = setUp();
    expect((await ask(await issuer.token())).statusCode).toBe(200);
    const change = async (scope: string) => {
      const headers = bearer(await issuer.token({ scope }));
      return (await app.inject({ method: 'PUT', url: WRITE_PATH, headers })).statusCode;
    };
    expect(await change('openid muster:write')).toBe(200);
    expect(await change('openid muster:writer')).toBe(403);
  });

  it.each<[string, Claims, string]>([
    ['expired', { exp: Math.floor(Date.now() / 1_000) - 60 }, 'bearer expired'],
    ['not valid yet', { nbf: Math.floor(Date.now() / 1_000) + 60 }, 'bearer invalid'],
    ['for another audience', { aud: 'somebody-else' }, 'bearer invalid'],
    ['of another issuer', { iss: 'https://evil.example' }, 'bearer invalid'],
    ['without an expiry', { exp: undefined }, 'bearer invalid'],
    ['without an audience', { aud: undefined }, 'bearer invalid'],
  ])('are refused when they are %s', async (_what, claims, counted) => {
    const { ask, metrics } = setUp();
    const answer = await ask(await issuer.token(claims));
    expect(answer.statusCode).toBe(401);
    expect(answer.headers['www-authenticate']).toMatch(/^Bearer realm="muster", error="invalid_token"/);
    expect(await authentications(metrics)).toEqual({ [counted]: 1 });
  });

  it('are refused without a valid signature, and when signed with the public key as a shared secret', async () => {
    const { ask, metrics } = setUp();
    const [header = '', payload = '', signature = ''] = (await issuer.token()).split('.');
    const publicKey = Buffer.from(JSON.stringify(await exportJWK(issuer.keys[0]?.publicKey ?? new Uint8Array())));
    const shared = await new SignJWT({ iss: issuer.url, aud: 'muster', exp: Math.floor(Date.now() / 1_000) + 300 })
      .setProtectedHeader({ alg: 'HS256', kid: 'key-0' })
      .sign(publicKey);
    const tokens = [
      `${encoded({ alg: 'none' })}.${payload}.`,
      `${encoded({ alg: 'none' })}.${payload}.${signature}`,
      `${encoded({ alg: 'none', kid: 'key-0' })}.${payload}.${signature}`,
      `${header}.${payload}.`,
      `${header}.${payload}`,
      `${header}.${encoded({ iss: issuer.url, aud: 'muster', exp: 9_999_999_999 })}.${signature}`,
      `${header}.${payload}.${signature.slice(0, -4)}AAAA`,
      shared,
      '..',
      'a.b.c',
    ];
    for (const token of tokens) {
      const answer = await ask(token);
      expect(answer.statusCode, token).toBe(401);
      expect(answer.headers['www-authenticate'], token).toContain('invalid_token');
    }
    expect(await authentications(metrics)).toEqual({ 'bearer invalid': tokens.length });
  });

  it('are accepted after their expiry within the clock tolerance', async () => {
    freeze('Date');
    const { ask } = setUp();
    const now = Math.floor(Date.now() / 1_000);
    expect((await ask(await issuer.token({ exp: now - 2 }))).statusCode).toBe(200);
    expect((await ask(await issuer.token({ exp: now - 7 }))).statusCode).toBe(401);
  });

  it.each([
    [0, 2, 401],
    [30_000, 20, 200],
    [30_000, 31, 401],
  ])('follow a configured clock tolerance of %i ms: expired for %i s, %i', async (clockTolerance, seconds, status) => {
    freeze('Date');
    const { ask } = setUp({ clockTolerance });
    const exp = Math.floor(Date.now() / 1_000) - seconds;
    expect((await ask(await issuer.token({ exp }))).statusCode).toBe(status);
  });

  it('are refused after their expiry, even if an earlier check was cached', async () => {
    const { ask, sessionClock } = setUp();
    const token = await issuer.token({ exp: Math.floor(Date.now() / 1_000) + 90 });
    expect((await ask(token)).statusCode).toBe(200);
    issuer.keys = [await generateKeyPair('ES256')];
    sessionClock.wall += MINUTE - 1;
    expect((await ask(token)).statusCode).toBe(200);
    sessionClock.wall += 40_000;
    expect((await ask(token)).statusCode).toBe(401);
  });

  it('are verified with keys that are fetched once', async () => {
    const { ask } = setUp();
    for (const sub of ['a', 'b', 'c']) expect((await ask(await issuer.token({ sub }))).statusCode).toBe(200);
    expect(issuer.asked).toBe(1);
  });

  it('are accepted with a new key of the issuer', async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() });
    try {
      const { ask } = setUp();
      expect((await ask(await issuer.token())).statusCode).toBe(200);
      issuer.keys.push(await generateKeyPair('ES256'));
      // Keys that were just fetched are not fetched again, or every unknown key id would cause a request.
      vi.setSystemTime(Date.now() + MINUTE);
      expect((await ask(await issuer.token({}, 1))).statusCode).toBe(200);
      expect(issuer.asked).toBe(2);
    } finally {
      vi.useRealTimers();
    }
  });

  it('get 503 when the key document is too large, most of which is not received', async () => {
    issuer.endless = true;
    const { ask } = setUp();
    expect((await ask(await issuer.token())).statusCode).toBe(503);
    // Sockets buffer a few MB.
    expect(issuer.sentBytes).toBeLessThan(20_000_000);
  });

  it('get 503 while the issuer fails, and are accepted afterwards', async () => {
    const { ask, metrics, sessionClock } = setUp();
    const token = await issuer.token();
    issuer.broken = true;
    const answer = await ask(token);
    expect(answer.statusCode).toBe(503);
    expect(answer.headers).toMatchObject({ 'retry-after': '5' });
    expect(answer.json()).toMatchObject({ code: 'ISSUER_UNREACHABLE' });
    issuer.broken = false;
    sessionClock.wall += 5_000;
    expect((await ask(token)).statusCode).toBe(200);
    expect(await authentications(metrics)).toEqual({ 'bearer unreachable': 1, 'bearer ok': 1 });
  });

  it('with unknown keys cause at most one request in 5 s to an issuer that fails', async () => {
    const { ask, sessionClock } = setUp();
    const good = await issuer.token();
    expect((await ask(good)).statusCode).toBe(200);
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + MINUTE });
    try {
      const madeUp = async (kid: string) => ask(`${encoded({ alg: 'ES256', kid })}.${encoded({})}.AAAA`);
      issuer.broken = true;
      issuer.requests = 0;
      for (const kid of ['a', 'b', 'c']) expect((await madeUp(kid)).statusCode).toBe(503);
      expect(issuer.requests).toBe(1);
      expect((await ask(await issuer.token({ sub: 'by a known key' }))).statusCode).toBe(200);
      sessionClock.wall += 5_000;
      await madeUp('d');
      expect(issuer.requests).toBe(2);
      sessionClock.wall -= 10 * MINUTE;
      await madeUp('e');
      expect(issuer.requests).toBe(3);
    } finally {
      vi.useRealTimers();
    }
  });

  it('start a session that ends when they expire', async () => {
    const { app, sessionClock } = setUp();
    const token = await issuer.token({ exp: Math.floor(Date.now() / 1_000) + 600 });
    const answer = await app.inject({ method: 'POST', url: '/login', payload: { token } });
    expect(answer.statusCode).toBe(303);
    const cookies = Object.fromEntries(answer.cookies.map(({ name, value }) => [name, value]));
    expect((await app.inject({ url: MEMBERLIST, cookies })).statusCode).toBe(200);
    sessionClock.wall += 11 * MINUTE;
    expect((await app.inject({ url: MEMBERLIST, cookies })).statusCode).toBe(401);
  });

  it('are verified with keys from the configured URL', async () => {
    const { ask } = setUp({ jwks: `${issuer.url}/keys` });
    expect((await ask(await issuer.token())).statusCode).toBe(200);
  });
});
