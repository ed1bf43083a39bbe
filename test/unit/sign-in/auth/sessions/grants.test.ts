import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { millis, unixMillis } from '../../../../../src/base/brands.ts';
import { allows, type Grant } from '../../../../../src/sign-in/auth/identity/grants.ts';
import { type Identity, IdentitySources } from '../../../../../src/sign-in/auth/identity/identity.ts';
import { described } from '../../../../../src/sign-in/auth/sessions/description.ts';
import type { SessionSettings } from '../../../../../src/sign-in/auth/sessions/draft.ts';
import { SessionWatch } from '../../../../../src/sign-in/auth/sessions/session-watch.ts';
import { FakeCluster } from '../../../../helpers/sign-in/fake-cluster.ts';
import { describeImpersonation, IMPERSONATING, named } from '../../../../helpers/sign-in/impersonation-cases.ts';
import { EDIT, loggedIn, Replica, user, VIEW } from '../../../../helpers/sign-in/session-cases.ts';

const MINUTE = 60_000;
const TEAMS: Grant = { ...EDIT, period: millis(30 * MINUTE), namespaces: ['pay', 'shop'] };
const ADMIN: Grant = { ...VIEW, role: 'cluster-admin', reasonRequired: true };
const ELEVATION = { role: 'cluster-admin', period: '10m', reason: 'INC-12' };
const ELEVATING = { grantableRoles: ['view', 'edit', 'cluster-admin'] };

let cluster: FakeCluster;
/** What the users file says of bob. */
let file: { grants: readonly Grant[]; groups: readonly string[] };
beforeEach(() => {
  cluster = new FakeCluster();
  file = { grants: [VIEW, TEAMS, ADMIN], groups: ['pay', 'shop'] };
});

const sources = new IdentitySources({
  current: [
    {
      name: 'file',
      info: { type: 'token' },
      identify: async () => undefined,
      isGranted: (spec) => allows(file.grants, spec),
      grantsOf: () => file.grants,
      personOf: () => ({ name: 'bob', groups: file.groups }),
    },
  ],
});
const bob = (): Identity => ({ ...loggedIn(named(user('bob', ...file.grants), ...file.groups), 'laptop'), basis: {} });
const replica = (settings: SessionSettings = ELEVATING): Replica => new Replica(cluster, { sources, settings });
const wait = async (ms: number): Promise<void> => {
  cluster.serverTime = unixMillis(cluster.serverTime + ms);
};
const bindings = (): string[] =>
  [...cluster.objects.values()]
    .flatMap((object) => ('roleRef' in object ? [{ ...object, roleRef: object.roleRef as { name: string } }] : []))
    .map(({ roleRef, metadata }) => [roleRef.name, metadata['namespace']].filter(Boolean).join('@'))
    .toSorted();
const description = async (auth: Replica) => described(await auth.sessions.find(bob()));

describe('a session with several grants', () => {
  it('loses each binding at its own end, for which the operator wakes, and keeps its account', async () => {
    const auth = replica();
    const token = await auth.signIn(bob(), ELEVATION);
    expect(bindings()).toEqual(['cluster-admin', 'edit@pay', 'edit@shop', 'view']);
    await wait(10 * MINUTE - 7_000);
    expect(await auth.operator.pass()).toBe(7_000);
    await wait(7_000);
    await auth.operator.pass();
    expect(bindings()).toEqual(['edit@pay', 'edit@shop', 'view']);
    await wait(20 * MINUTE);
    await auth.operator.pass();
    expect([bindings(), await auth.token(bob())]).toEqual([['view'], token]);
    expect(await description(auth)).toMatchObject({ grants: [{ role: 'view' }], refused: undefined });
  });

  it('gives no token of the ordinary grants an elevation', async () => {
    const auth = replica();
    expect(await auth.signIn(bob())).not.toBe(await auth.signIn(bob(), ELEVATION));
    await expect(auth.signIn({ ...bob(), login: undefined }, ELEVATION)).rejects.toThrow('Muster-Login');
  });

  it('ends if the cluster does not let the auth server delete a binding that has ended', async () => {
    const auth = replica();
    await auth.signIn(bob());
    cluster.undeletable = 'pay/rolebindings';
    await wait(30 * MINUTE);
    for (let passes = 0; passes < 2; passes += 1) await auth.operator.pass();
    expect([...cluster.objects.keys()].filter((path) => /(?:signins|serviceaccounts)\/signin-/.test(path))).toEqual([]);
  });

  it('keeps what the rules still grant', async () => {
    const auth = replica();
    const token = await auth.signIn(bob());
    file.grants = [{ ...TEAMS, namespaces: ['lab', 'shop'] }];
    expect(await auth.token(bob())).toBe(token);
    await auth.operator.pass();
    expect(bindings()).toEqual(['edit@shop']);
    expect(await description(auth)).toMatchObject({
      role: 'edit',
      namespaces: ['shop'],
      until: '2026-12-19T12:30:00Z',
      refused: [{ role: 'view' }, { role: 'edit', namespaces: ['pay'], message: 'it is no longer granted' }],
    });
    await wait(30 * MINUTE);
    await auth.operator.pass();
    expect(await auth.present()).toEqual([]);
  });

  it('gives no token to another login of the shared session that lacks one of its grants', async () => {
    const auth = replica();
    await auth.signIn(loggedIn(bob(), 'one', true));
    await expect(auth.token({ ...loggedIn(bob(), 'other', true), grants: [VIEW] })).rejects.toThrow('not signed in');
  });

  it('loses a role that the installation no longer lists', async () => {
    await replica().signIn(bob(), ELEVATION);
    await replica({}).operator.pass();
    expect(bindings()).toEqual(['edit@pay', 'edit@shop', 'view']);
  });

  it('works without a binding that the cluster refuses, gets it later, and fails only without any', async () => {
    const auth = replica();
    cluster.refused = 'pay/rolebindings';
    await auth.signIn(bob());
    expect(await auth.operator.pass()).toBe(30_000);
    expect((await description(auth)).refused).toMatchObject([{ role: 'edit', namespaces: ['pay'] }]);
    cluster.refused = undefined;
    await auth.operator.pass();
    expect((await description(auth)).refused).toBeUndefined();
    cluster.refused = 'bindings';
    await expect(auth.signIn(bob(), { role: 'edit' })).rejects.toThrow('edit in pay: status 403');
  });

  it.each(['its period', 'a change of the rules'])(
    'closes the tunnels from before %s ended a binding',
    async (what) => {
      const auth = replica();
      await auth.signIn(bob(), ELEVATION);
      const { metadata } = await auth.sessions.find(bob());
      const watch = new SessionWatch(auth.store, sources);
      const closed = new AbortController();
      onTestFinished(() => closed.abort());
      const ended: string[] = [];
      await watch.followTicket(metadata, closed.signal, () => ended.push('before'));
      await watch.check();
      expect(ended).toEqual([]);
      if (what === 'its period') await wait(10 * MINUTE);
      else file.grants = [VIEW, TEAMS];
      await auth.operator.pass();
      await watch.check();
      await wait(MINUTE);
      expect(await watch.followTicket(metadata, closed.signal, () => ended.push('after'))).toBe(true);
      await watch.check();
      expect(ended).toEqual(['before']);
    },
  );
});

describe('a session with impersonation', () => {
  describeImpersonation(() => ({ api: cluster, wait }));

  it.each([
    ['ends when the prefix changes', { impersonation: { prefix: 'muster' } }, ['pay', 'shop'], []],
    ['ends when the user loses a group', IMPERSONATING, ['pay'], []],
    ['goes on when the user gains a group', IMPERSONATING, ['lab', 'pay', 'shop'], ['bob view Ready']],
  ])('%s', async (_what, settings, groups, left) => {
    await replica(IMPERSONATING).signIn(bob());
    file.groups = groups;
    const auth = replica(settings);
    await auth.operator.pass();
    expect(await auth.present()).toEqual(left);
  });

  it('is not what an earlier session becomes', async () => {
    await replica({}).signIn(bob());
    const before = [...cluster.objects];
    await replica(IMPERSONATING).operator.pass();
    expect([...cluster.objects]).toEqual(before);
  });
});
