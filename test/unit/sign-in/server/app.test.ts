import { describe, expect, it } from 'vitest';
import { createLogger } from '../../../../src/platform/observability/logger.ts';
import { IdentitySources } from '../../../../src/sign-in/auth/identity/identity.ts';
import { UsersFileSource } from '../../../../src/sign-in/auth/identity/users-file.ts';
import { Sessions } from '../../../../src/sign-in/auth/sessions/sessions.ts';
import { SessionStore } from '../../../../src/sign-in/auth/sessions/store.ts';
import { startAuthApp, usersOf } from '../../../helpers/sign-in/auth-app.ts';
import { FakeCluster } from '../../../helpers/sign-in/fake-cluster.ts';
import { Replica } from '../../../helpers/sign-in/session-cases.ts';

const GRANTS = [
  { role: 'view', period: '4h', priority: 1 },
  { role: 'edit', period: '1h', namespaces: ['shop'] },
];

/** An auth server whose operator works only when a test wants it, with the user `alice`. */
function setUp(grants: readonly object[] = GRANTS) {
  const cluster = new FakeCluster();
  const current = usersOf({ users: [{ name: 'alice', token: 'alice-0123456789', grants }] });
  const lines: string[] = [];
  const app = startAuthApp({
    sources: new IdentitySources({ current: [new UsersFileSource(() => current)] }),
    server: { mesh: 'acme', nodeId: 'prod-eu', meshCa: '-----BEGIN CERTIFICATE-----', trustedGateways: [] },
    sessions: new Sessions(new SessionStore(cluster), () => undefined),
    cluster: async () => ({ name: 'prod-eu', server: 'https://api.example.com', ca: 'PEM' }),
    logger: createLogger({ level: 'trace', format: 'json' }, { write: (line) => lines.push(line) }),
  });
  const send = async (method: 'GET' | 'POST', path: string, body?: object, headers: Record<string, string> = {}) => {
    const authorization = 'Bearer alice-0123456789';
    const answer = await app.inject({
      method,
      url: `/api/v1alpha1${path}`,
      headers: { authorization, ...headers },
      ...(body === undefined ? {} : { payload: body }),
    });
    return { status: answer.statusCode, headers: answer.headers, text: answer.body };
  };
  return { cluster, send, lines, pass: async () => new Replica(cluster).operator.pass() };
}

const code = (code: string): unknown => expect.stringContaining(`"code":"${code}"`);

describe('sign-in over HTTP', () => {
  it('tells everybody which cluster this is and how to sign in', async () => {
    const { status, text } = await setUp().send('GET', '/sign-in', undefined, { authorization: '' });
    expect({ status, ...JSON.parse(text) }).toEqual({
      status: 200,
      mesh: 'acme',
      cluster: 'prod-eu',
      certificateAuthority: '-----BEGIN CERTIFICATE-----',
      sources: [{ type: 'token' }],
    });
  });

  it('gives a session, then credentials as soon as the account is ready, and ends it', async () => {
    const { send, pass, lines } = setUp();
    expect(await send('GET', '/login')).toMatchObject({ status: 404, text: code('NOT_SIGNED_IN') });
    expect(await send('GET', '/kubeconfig')).toMatchObject({ status: 404 });
    const signedIn = await send('POST', '/login');
    expect(signedIn.status).toBe(202);
    expect(JSON.parse(signedIn.text)).toEqual({
      id: expect.stringMatching(/^signin-/),
      shared: true,
      grants: [{ role: 'view', until: '2026-12-19T16:00:00Z' }],
      username: 'alice',
      role: 'view',
      until: '2026-12-19T16:00:00Z',
      apiServer: { url: 'https://api.example.com', certificateAuthority: 'PEM' },
    });
    for (const [method, path] of [
      ['GET', '/kubeconfig'],
      ['POST', '/credential'],
    ] as const) {
      expect(await send(method, path)).toMatchObject({ status: 202, headers: { 'retry-after': '1' } });
    }
    await pass();
    expect((await send('GET', '/login')).text).toContain('"ready":true');
    const config = await send('GET', '/kubeconfig', undefined, { accept: 'application/yaml' });
    expect(config).toMatchObject({ status: 200, headers: { 'cache-control': 'no-store' } });
    expect(config.text).toContain('current-context: prod-eu');
    expect(await send('GET', '/kubeconfig', undefined, { accept: 'text/css' })).toMatchObject({ status: 406 });
    const credential = await send('POST', '/credential');
    expect(JSON.parse(credential.text)).toMatchObject({
      apiVersion: 'client.authentication.k8s.io/v1',
      kind: 'ExecCredential',
      status: { expirationTimestamp: '2026-12-19T12:10:00.000Z' },
    });
    expect(await send('POST', '/logout')).toMatchObject({ status: 200 });
    expect(await send('POST', '/logout')).toMatchObject({ status: 404, text: code('NOT_SIGNED_IN') });
    expect(lines.filter((line) => line.includes('TOKEN_ISSUED'))).toHaveLength(2);
    expect(lines.join('')).not.toMatch(/e30\.|alice-0123/);
  });

  it.each([
    ['without a token', {}, { authorization: '' }, 401, 'UNAUTHENTICATED'],
    ['with an unknown token', {}, { authorization: 'Bearer bob-012345678900' }, 401, 'UNAUTHENTICATED'],
    ['from a page of another origin', {}, { origin: 'https://evil.example' }, 403, 'CROSS_ORIGIN'],
    ['for a role that is not granted', { role: 'admin' }, {}, 403, 'NO_GRANT'],
    ['for less than 10 minutes', { period: '5m' }, {}, 400, 'PERIOD_TOO_SHORT'],
    ['with an unknown key', { roles: 'view' }, {}, 400, 'INVALID_INPUT'],
  ])('refuses a sign-in %s', async (_what, body, headers, status, expected) => {
    const { send, cluster } = setUp();
    expect(await send('POST', '/login', body, headers)).toMatchObject({ status, text: code(expected) });
    expect(cluster.objects.size).toBe(0);
  });

  it('adds up the grants of the highest priority, and refuses a user with none', async () => {
    const same = GRANTS.map(({ role }) => ({ role, period: '1h', namespaces: ['shop'] }));
    expect((await setUp(same).send('POST', '/login')).text).toMatch(/"grants":\[\{"role":"view".*\{"role":"edit"/);
    expect(await setUp([]).send('POST', '/login')).toMatchObject({ status: 403, text: code('NO_GRANT') });
  });

  it('answers 503 while the API server is unavailable', async () => {
    const { send, cluster } = setUp();
    cluster.isDown = true;
    expect(await send('POST', '/login')).toMatchObject({ status: 503, text: code('API_SERVER_UNAVAILABLE') });
  });

  it('says that the cluster does not let the auth server grant a role', async () => {
    const { send, cluster, pass } = setUp();
    await send('POST', '/login');
    cluster.refused = '/clusterrolebindings';
    await pass();
    expect(await send('POST', '/credential')).toMatchObject({ status: 403, text: code('NO_GRANT') });
    cluster.refused = undefined;
    await pass();
    expect(await send('POST', '/credential')).toMatchObject({ status: 200 });
  });
});
