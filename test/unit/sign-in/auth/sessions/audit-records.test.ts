import { describe, expect, it } from 'vitest';
import { unixMillis } from '../../../../../src/base/brands.ts';
import { ok } from '../../../../../src/base/result.ts';
import { digestOf } from '../../../../../src/platform/security/tokens.ts';
import { IdentitySources } from '../../../../../src/sign-in/auth/identity/identity.ts';
import { UsersFileSource } from '../../../../../src/sign-in/auth/identity/users-file.ts';
import { Operator } from '../../../../../src/sign-in/auth/operator/operator.ts';
import { accountInToken } from '../../../../../src/sign-in/auth/sessions/objects.ts';
import { auditLog } from '../../../../helpers/platform/audit-log.ts';
import { startAuthApp, usersOf } from '../../../../helpers/sign-in/auth-app.ts';
import { FakeCluster } from '../../../../helpers/sign-in/fake-cluster.ts';
import { IMPERSONATING } from '../../../../helpers/sign-in/impersonation-cases.ts';
import { Replica } from '../../../../helpers/sign-in/session-cases.ts';

const TOKEN = 'alice-0123456789';
const GRANTS = [
  { role: 'view', period: '4h' },
  { role: 'edit', period: '30m', reasonRequired: true },
];
const ELEVATION = { role: 'edit', reason: 'INC-7' };

const admission = async () => ok({ warnings: [], allowsImpersonation: true });

function setUp(settings = {}) {
  const cluster = new FakeCluster();
  const { logger, records } = auditLog();
  const rules = { isGranted: true, isBlocked: false };
  const sources = { isGranted: () => rules.isGranted, isBlocked: () => rules.isBlocked, personOf: () => undefined };
  const { store, sessions } = new Replica(cluster, { settings });
  const operator = new Operator({ store, sources, settings, logger, admission });
  const wait = (minutes: number): void => {
    cluster.serverTime = unixMillis(cluster.serverTime + minutes * 60_000);
  };
  const users = usersOf({ users: [{ name: 'alice', token: TOKEN, groups: ['ops'], grants: GRANTS }] });
  const app = startAuthApp({
    sources: new IdentitySources({ current: [new UsersFileSource(() => users)] }),
    sessions,
    logger,
  });
  /** Sends a request, and lets the operator work. */
  const post = async (path: string, payload: object = {}, login = 'l') => {
    const headers = {
      authorization: `Bearer ${TOKEN}`,
      'muster-login': login.repeat(16),
      'x-forwarded-for': '192.0.2.9',
    };
    const answer = await app.inject({ method: 'POST', url: `/api/v1alpha1${path}`, headers, payload });
    await operator.pass();
    return answer.json<{ id: string; status: { token: string }; impersonation: { user: string; groups: string[] } }>();
  };
  return { cluster, records, rules, operator, post, wait };
}

describe('the audit records of a session', () => {
  it('name the person, the address, the SignIn, the account of its tokens and the grants, and no secret', async () => {
    const { records, post } = setUp();
    const { id: signIn } = await post('/login');
    const { token } = (await post('/credential')).status;
    await post('/logout');
    const grants = [{ role: 'view', until: '2026-12-19T16:00:00Z' }];
    const session = { username: 'alice', source: 'file', client: '127.0.0.1', signIn, grants };
    expect(records).toMatchObject([
      { audit: 'sign-in', code: 'SIGNED_IN', ...session },
      { audit: 'token', code: 'TOKEN_ISSUED', ...session },
      { audit: 'session-end', code: 'SIGNED_OUT', cause: 'logout', ...session },
    ]);
    expect(records.map(({ account }) => account)).toEqual(Array(3).fill(accountInToken(token) ?? 'none'));
    for (const secret of [TOKEN, token, digestOf(TOKEN).toString('hex'), digestOf(TOKEN).toString('base64')])
      expect(JSON.stringify(records)).not.toContain(secret);
  });

  it('show an elevation with its reason, and its end', async () => {
    const { records, operator, post, wait } = setUp({ grantableRoles: ['view', 'edit'] });
    await post('/login', ELEVATION);
    wait(30);
    await operator.pass();
    const grants = [{ role: 'view' }, { role: 'edit', isElevated: true, until: '2026-12-19T12:30:00Z' }];
    expect(records).toMatchObject([
      { audit: 'elevation', reason: 'INC-7', grants },
      { audit: 'grant-end', grant: 'edit (elevated)', uid: records[0]?.['uid'] },
    ]);
  });

  it('have the user and the group that Kubernetes logs for impersonation', async () => {
    const { records, post } = setUp(IMPERSONATING);
    const { user, groups } = (await post('/login')).impersonation;
    expect(records).toMatchObject([{ as: user, asGroups: groups.slice(0, -1), group: groups.at(-1) }]);
  });

  it('have the sessions that a logout of all logins has ended before it failed', async () => {
    const { cluster, records, post } = setUp();
    await post('/login');
    await post('/login', {}, 'm');
    const deleted = new Set<string>();
    cluster.refuse = ({ method, path }) => {
      if (method !== 'DELETE' || !path.includes('/signins/')) return undefined;
      return deleted.add(path).size > 1 ? { status: 500, message: 'down' } : undefined;
    };
    await post('/logout', { all: true });
    expect(records.map(({ audit }) => audit)).toEqual(['sign-in', 'sign-in', 'session-end']);
  });

  it.each<[string, (parts: ReturnType<typeof setUp>) => unknown]>([
    ['expired', ({ wait }) => wait(240)],
    ['blocked', ({ rules }) => Object.assign(rules, { isBlocked: true })],
    ['no longer granted', ({ rules }) => Object.assign(rules, { isGranted: false })],
    ['deleted', ({ cluster }) => cluster.deleteSignIns()],
  ])('end with one record that has the cause: %s', async (cause, end) => {
    const parts = setUp();
    const { records, operator, post } = parts;
    await post('/login');
    end(parts);
    await operator.pass();
    await operator.pass();
    const { uid, account } = records[0] ?? {};
    expect(records.slice(1)).toMatchObject([{ audit: 'session-end', cause, username: 'alice', uid, account }]);
  });
});
