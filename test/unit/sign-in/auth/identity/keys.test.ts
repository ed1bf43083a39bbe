import type { FastifyRequest } from 'fastify';
import { describe, expect, it } from 'vitest';
import { newUserKey, parsePrivateKey } from '../../../../../src/platform/security/user-key.ts';
import { IdentitySources, knownUserOf } from '../../../../../src/sign-in/auth/identity/identity.ts';
import { KeySource } from '../../../../../src/sign-in/auth/identity/keys.ts';
import { UsersFileSource, usersFileFor } from '../../../../../src/sign-in/auth/identity/users-file.ts';
import { LOGINS_PER_HOUR } from '../../../../../src/sign-in/auth/sessions/login-quota.ts';
import { Sessions } from '../../../../../src/sign-in/auth/sessions/sessions.ts';
import { SessionStore } from '../../../../../src/sign-in/auth/sessions/store.ts';
import { signAssertion } from '../../../../../src/sign-in/protocol/key-assertion.ts';
import { createProof, createProofKey } from '../../../../../src/sign-in/protocol/request-proof.ts';
import { auditLog } from '../../../../helpers/platform/audit-log.ts';
import { startAuthApp, usersOf } from '../../../../helpers/sign-in/auth-app.ts';
import { FakeCluster } from '../../../../helpers/sign-in/fake-cluster.ts';

const SERVER = 'spiffe://acme/auth/prod-eu';
const API = '/api/v1alpha1';
const MINUTE = 60_000;
const TOKEN = 'secret-0123456789abcdef';
const [KEY, NEXT] = [newUserKey(), newUserKey()];
const BOT = { name: 'bot', publicKey: KEY.publicKey, grants: [{ role: 'view', period: '1h' }] };

function setUp(content: object = { users: [BOT] }) {
  const file = { current: usersOf(content) };
  const clock = { now: Date.now() };
  const sessions = new Sessions(new SessionStore(new FakeCluster()), () => undefined);
  const options = { mesh: 'acme', server: SERVER, users: () => file.current, sessions, now: () => clock.now };
  const sources = new IdentitySources({ current: [new UsersFileSource(() => file.current), new KeySource(options)] });
  const { logger, records } = auditLog();
  const app = startAuthApp({ sources, sessions, logger });
  const inject = async (line: string, headers: Record<string, string>, payload?: object) => {
    const [method, path] = line.split(' ') as ['GET' | 'POST', string];
    const answer = await app.inject({ method, url: API + path, headers, ...(payload && { payload }) });
    return { status: answer.statusCode, ...answer.json<{ code?: string; message?: string; id?: string }>() };
  };
  /** The credentials of one `muster login`. */
  const login = async ({ pem = KEY.pem, mesh = 'acme', issuedAt = clock.now } = {}) => {
    const userKey = parsePrivateKey(pem);
    if (!userKey.ok) throw new Error(userKey.error);
    const { key, thumbprint } = await createProofKey();
    const token = await signAssertion(userKey.value, { mesh, proofKey: thumbprint, issuedAt });
    const headersFor = async (line: string, { server = SERVER, signer = key, assertion = token } = {}) => {
      const [method = '', path] = line.split(/[ ?]/);
      const dpop = await createProof(signer, { method, path: API + path, server, token: assertion }, clock.now);
      return { authorization: `MusterKey ${assertion}`, dpop };
    };
    const send = async (line: string, payload?: object) => inject(line, await headersFor(line), payload);
    const request = async (): Promise<FastifyRequest> => {
      const [url, headers] = [`${API}/events`, await headersFor('GET /events')];
      return { method: 'GET', url, routeOptions: { url }, headers } as unknown as FastifyRequest;
    };
    return { token, headersFor, send, request };
  };
  return { file, clock, sessions, sources, inject, login, records };
}

describe('sign-in with a key', () => {
  it('is the same user as with the token, with own grants and those of the rules for the groups', async () => {
    const rules = [{ when: { groups: 'ci' }, grants: [{ role: 'edit', period: '1h', namespaces: ['shop'] }] }];
    const { sources, login } = setUp({ users: [{ ...BOT, token: TOKEN, groups: ['ci'] }], rules });
    const withToken = { headers: { authorization: `Bearer ${TOKEN}` } } as FastifyRequest;
    for (const request of [await (await login()).request(), withToken]) {
      expect(await sources.identify(request)).toMatchObject({
        source: 'file',
        subject: 'bot',
        person: { name: 'bot', groups: ['ci'] },
        grants: [{ role: 'view' }, { role: 'edit' }],
      });
    }
  });

  it('has audit records that say which of the keys of a user it was', async () => {
    const { login, records } = setUp({ users: [{ ...BOT, publicKey: [KEY.publicKey, NEXT.publicKey] }] });
    await (await login()).send('POST /login');
    await (await login({ pem: NEXT.pem })).send('POST /login', { role: 'admin' });
    expect(records).toMatchObject([
      { audit: 'sign-in', username: 'bot', key: KEY.publicKey.slice(16, 24) },
      { audit: 'refusal', username: 'bot', key: NEXT.publicKey.slice(16, 24) },
    ]);
  });

  it('refuses an unknown key, another mesh and an assertion from the future', async () => {
    const { login, clock } = setUp();
    for (const [options, cause] of [
      [{ pem: NEXT.pem }, 'No user has this key'],
      [{ mesh: 'other' }, 'another mesh'],
      [{ issuedAt: clock.now + 6 * MINUTE }, 'a clock is wrong'],
    ] as const) {
      const answer = await (await login(options)).send('POST /login');
      expect(answer).toMatchObject({ status: 401, message: expect.stringContaining(cause) });
    }
  });

  it('refuses what another cluster has received, a changed assertion, and a proof that was used', async () => {
    const { login, inject } = setUp();
    const [{ headersFor, token }, stranger] = [await login(), await login({ pem: NEXT.pem })];
    const messageOf = async (options: Parameters<typeof headersFor>[1]) =>
      (await inject('POST /login', await headersFor('POST /login', options))).message;
    expect(await messageOf({ server: 'spiffe://acme/auth/prod-us' })).toContain('no proof');
    expect(await messageOf({ signer: (await createProofKey()).key })).toContain('not made with the key');
    const assertion = token.replace(/[^.]+$/, stranger.token.split('.')[2] ?? '');
    expect(await messageOf({ assertion })).toContain('not valid');
    const headers = await headersFor('POST /login');
    expect(await inject('POST /login', headers)).toMatchObject({ status: 202 });
    expect((await inject('POST /login', headers)).message).toContain('used before');
  });

  it('clocks: a login can end its session after the clock of the server was set back, and begins no other', async () => {
    const { login, clock } = setUp();
    const { send } = await login();
    await send('POST /login');
    clock.now -= 20 * MINUTE;
    expect(await send('POST /login')).toMatchObject({ status: 401 });
    expect(await send('POST /session/end')).toMatchObject({ status: 200, ended: 1 });
    expect(await send('POST /ticket')).toMatchObject({ status: 401 });
  });

  it('goes on after five minutes, and neither begins nor extends a session', async () => {
    const { login, clock } = setUp();
    const { send } = await login();
    await send('POST /login');
    clock.now += 6 * MINUTE;
    expect(await send('GET /login')).toMatchObject({ status: 200, role: 'view' });
    expect(await send('POST /session/credential')).toMatchObject({ status: 202 });
    for (const path of ['/memberlist', '/events', '/outages', '/outages?id=us', '/local/info']) {
      expect(await send(`GET ${path}`)).toMatchObject({ code: 'AGENT_UNAVAILABLE' });
    }
    expect(await send('POST /login')).toMatchObject({ status: 401, message: expect.stringContaining('--key FILE') });
    expect(await send('POST /session/end')).toMatchObject({ ended: 1 });
    expect(await send('POST /login')).toMatchObject({ status: 401 });
    expect(await send('POST /session/credential')).toMatchObject({ status: 404 });
  });

  it('lets an old login without a session read the memberlist while a grant would last, and end no other session', async () => {
    const { login, clock } = setUp();
    const [ended, live] = [await login(), await login()];
    await live.send('POST /login');
    clock.now += 60 * MINUTE;
    expect(await ended.send('GET /memberlist')).toMatchObject({ code: 'AGENT_UNAVAILABLE' });
    expect(await ended.send('POST /logout', { all: true })).toMatchObject({ status: 401 });
    expect(await live.send('POST /logout', { all: true })).toMatchObject({ ended: 1 });
    clock.now += 6 * MINUTE;
    expect(await ended.send('GET /memberlist')).toMatchObject({ status: 401 });
  });

  it('identifies the sender of a stream again, until the key is removed', async () => {
    const { login, clock, sources, file } = setUp();
    const request = await (await login()).request();
    await sources.identify(request);
    clock.now += 20 * MINUTE;
    expect(await sources.identify(request)).toMatchObject({ subject: 'bot' });
    file.current = usersOf({ users: [] });
    await expect(sources.identify(request)).rejects.toThrow('No user has this key');
  });

  it('gives each job its own session, beyond the quota of logins', async () => {
    const { login, sources, sessions } = setUp();
    const identity = await sources.identify(await (await login()).request());
    const names = new Set<string>();
    for (let job = 0; job <= LOGINS_PER_HOUR; job += 1) {
      const { metadata } = await sessions.signIn({ ...identity, login: { ...identity.login, id: `key:${job}` } }, {});
      names.add(metadata.name);
    }
    expect(names.size).toBe(LOGINS_PER_HOUR + 1);
  });

  it('ends the sessions of a removed key, and not those of the other key', async () => {
    const { login, sources, sessions, file } = setUp({
      users: [{ ...BOT, publicKey: [KEY.publicKey, NEXT.publicKey] }],
    });
    const begin = async ({ pem }: typeof KEY) =>
      sessions.signIn(await sources.identify(await (await login({ pem })).request()), {});
    const begun = [await begin(KEY), await begin(NEXT)];
    file.current = usersOf({ users: [{ ...BOT, publicKey: NEXT.publicKey }] });
    expect(begun.map((session) => sources.isGranted(session))).toEqual([false, true]);
  });

  it('does not let a gateway speak for a key, which is public', async () => {
    const { login, sources } = setUp();
    expect(sources.recall(knownUserOf(await sources.identify(await (await login()).request())))).toBeUndefined();
  });
});

/** The keys of a users file whose user has this entry, or the error. */
function keysOf(entry: string): readonly string[] | string {
  const file = usersFileFor().parse(`users:\n  - name: a\n    ${entry}\n`);
  return file.ok ? [...file.value.byKey.keys()] : file.error;
}

describe('publicKey in the users file', () => {
  it.each([
    `publicKey: ${KEY.publicKey}`,
    `publicKey: [${KEY.publicKey}, ${KEY.publicKey}, "", ~]`,
    `publicKey: |\n      -----BEGIN PUBLIC KEY-----\n      ${KEY.publicKey}\n      -----END PUBLIC KEY-----`,
    `token:\n    publicKey: ${KEY.publicKey}`,
  ])('is read in spelling %#', (entry) => {
    expect(keysOf(entry)).toEqual([KEY.publicKey]);
  });

  it.each(['publicKey:', 'publicKey: ""', 'publicKey: []', 'publicKey:\n      -', '# publicKey: deleted'])(
    'admits nobody as %j, and leaves the file valid',
    (entry) => {
      expect(keysOf(entry)).toEqual([]);
    },
  );

  const secret = KEY.pem.split('\n')[1] ?? '';
  it.each([
    ['a private key', `publicKey: ${secret}`, /^line 3: .*is a private key/],
    ['an SSH key', 'publicKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5 a@b', /^line 3: .*SSH key/],
    ['a key that is cut off', `publicKey: ${KEY.publicKey.slice(0, -5)}`, /^line 3: .*60 characters/],
    ['another spelling of a key', `publicKey: ${KEY.publicKey.slice(0, -2)}B=`, /^line 3: .*60 characters/],
    [
      'one key for two users',
      `publicKey: ${KEY.publicKey}\n  - name: b\n    publicKey: [${NEXT.publicKey}, ${KEY.publicKey}]`,
      /^line 4: two users have the same publicKey/,
    ],
  ])('refuses %s', (_what, entry, problem) => {
    expect(keysOf(entry)).toMatch(problem);
    expect(keysOf(entry)).not.toContain(secret.slice(-20));
  });
});
