import { describe, expect, it } from 'vitest';
import { unixMillis } from '../../../../../src/base/brands.ts';
import { allows, GRANT, type Grant } from '../../../../../src/sign-in/auth/identity/grants.ts';
import {
  ACCESS_REQUEST,
  type AccessRequest,
  chooseGrants,
} from '../../../../../src/sign-in/auth/identity/requested-access.ts';
import { usersFileFor } from '../../../../../src/sign-in/auth/identity/users-file.ts';
import { draftSession, type SessionSettings, specOf } from '../../../../../src/sign-in/auth/sessions/draft.ts';
import { user } from '../../../../helpers/sign-in/session-cases.ts';

const VIEW = GRANT.parse({ role: 'view', period: '4h' });
const EDIT = GRANT.parse({ role: 'edit', period: '1h', namespaces: ['shop', 'pay', 'shop'] });
const ADMIN = GRANT.parse({ role: 'cluster-admin', period: '1h', reasonRequired: true, priority: 9 });
const NO_ROLE = GRANT.parse({ period: '8h' });
const ELEVATION = { role: 'cluster-admin', reason: 'INC-12' };
const LISTED = { grantableRoles: ['view', 'edit', 'cluster-admin'] };

const chosen = (grants: readonly Grant[], requested: AccessRequest = {}): string[] =>
  chooseGrants(grants, requested).grants.map(({ role, period }) => `${role} ${period / 60_000}m`);
const refusal = (code: string, text = '') => expect.objectContaining({ code, message: expect.stringContaining(text) });
const draft = async (
  grants: readonly Grant[],
  requested: AccessRequest = {},
  settings: SessionSettings = {},
  more = {},
) => draftSession({ ...user('alice', ...grants), ...more }, requested, settings, true);
const session = async (grants: readonly Grant[], requested: AccessRequest = {}) =>
  specOf(user('alice'), await draft(grants, requested, LISTED), unixMillis(0));

describe('a grant', () => {
  it.each([
    ['a role in a namespace of Muster', { role: 'view', period: '1h', namespaces: ['muster-sessions'] }],
    ['less than 10 minutes', { role: 'view', period: '9m' }],
    ['more than a week', { role: 'view', period: '8d' }],
    ['an unknown key', { role: 'view', period: '1h', namespace: 'shop' }],
    ['a path in place of a namespace', { role: 'view', period: '1h', namespaces: ['../x'] }],
    ['namespaces without a role', { period: '1h', namespaces: ['shop'] }],
    ['an elevation without a role', { period: '1h', reasonRequired: true }],
  ])('must not be %s', (_what, grant) => {
    expect(GRANT.safeParse(grant).success).toBe(false);
  });

  it('of edit in the whole cluster is an error in the users file, unless it is listed or an elevation', () => {
    const file =
      'rules:\n  - when: { groups: ops }\n    grants:\n      - { role: edit, period: 1h, reasonRequired: false }\n';
    const error = expect.stringMatching(/^line 4: rules\.0\.grants\.0\.namespaces.*auth\.grantableRoles/);
    for (const listed of [undefined, ['view']]) expect(usersFileFor(listed).parse(file)).toEqual({ ok: false, error });
    expect(usersFileFor(['edit']).parse(file).ok).toBe(true);
    const elevating = (written: string): boolean => usersFileFor(undefined).parse(file.replace('false', written)).ok;
    expect(['True', 'yes', '~'].map(elevating)).toEqual([true, false, false]);
  });

  it('adds up with the others of the highest priority, or of the chosen roles', () => {
    expect(chosen([EDIT, VIEW])).toEqual(['view 240m', 'edit 60m']);
    const grants = [VIEW, { ...EDIT, priority: 1 }];
    expect(chosen(grants)).toEqual(['edit 60m']);
    expect(chosen(grants, { role: 'view' })).toEqual(['view 240m']);
    expect(chosen(grants, { roles: ['edit', 'view'] })).toEqual(['view 240m', 'edit 60m']);
    expect(chooseGrants(grants, { roles: ['edit', 'admin'] }).refused).toMatchObject([{ role: 'admin' }]);
    expect(() => chosen([VIEW], { role: 'edit' })).toThrow(refusal('NO_GRANT'));
    expect(() => chosen([])).toThrow(refusal('NO_GRANT'));
  });

  it('counts once if it is given twice, with the longer period', () => {
    const longer = GRANT.parse({ role: 'edit', period: '2h', namespaces: ['pay', 'shop'] });
    expect(chosen([EDIT, longer, EDIT])).toEqual(['edit 120m']);
  });

  it('lasts as long as the user wants, but no longer than it says', () => {
    expect(chosen([VIEW, EDIT], { period: '2h' })).toEqual(['view 120m', 'edit 60m']);
    expect(() => chosen([VIEW], { period: '9m' })).toThrow(refusal('PERIOD_TOO_SHORT'));
    expect(() => chosen([VIEW], { period: 'long' })).toThrow(refusal('INVALID_INPUT'));
  });

  it('allows only sessions with its role and namespaces, and no longer ones', async () => {
    expect(allows([VIEW, EDIT], await session([EDIT, VIEW]))).toBe(true);
    expect(allows([VIEW], await session([EDIT, VIEW]))).toBe(false);
    expect(allows([EDIT], await session([{ ...EDIT, namespaces: ['shop'] }]))).toBe(true);
    expect(allows([{ ...EDIT, namespaces: ['shop'] }], await session([EDIT]))).toBe(false);
    expect(allows([EDIT], await session([{ ...EDIT, period: VIEW.period }]))).toBe(false);
    expect(allows([{ ...VIEW, reasonRequired: true }], await session([VIEW]))).toBe(false);
    // A namespace may have this name.
    expect(allows([{ ...VIEW, namespaces: ['undefined'] }], await session([VIEW]))).toBe(false);
  });

  it('that the installation does not list gives way to a lower priority', async () => {
    const grants = [VIEW, { ...VIEW, role: 'auditor', priority: 1 }];
    expect(await draft(grants)).toMatchObject({ grants: [{ role: 'auditor' }] });
    expect(await draft(grants, {}, LISTED)).toMatchObject({ grants: [VIEW], refused: [{ role: 'auditor' }] });
  });

  it('without a role needs impersonation and a name', async () => {
    const settings = { impersonation: { prefix: 'muster:' } };
    const named = { source: 'oidc', person: { name: 'alice', groups: ['shop'] } };
    await expect(draft([NO_ROLE])).rejects.toEqual(refusal('GRANT_UNAVAILABLE', '--auth-impersonate'));
    await expect(draft([NO_ROLE], {}, settings)).rejects.toEqual(refusal('GRANT_UNAVAILABLE', 'reliable name'));
    expect(specOf(user('alice'), await draft([NO_ROLE], {}, settings, named), unixMillis(0))).toMatchObject({
      role: '(none)',
      impersonation: { user: 'muster:alice', groups: ['muster:shop'] },
    });
  });

  it('beyond the limits of a session is left out and named, but no elevation is', async () => {
    const teams = Array.from({ length: 70 }, (_, team) => ({ ...EDIT, namespaces: [`team-${team}`] }));
    const { grants, refused } = await draft([...teams, ADMIN], ELEVATION, LISTED);
    expect([grants.length, grants.at(-1)?.role, refused.length]).toEqual([64, 'cluster-admin', 7]);
    const wide = Array.from('abc', (set) => ({ ...EDIT, namespaces: teams.map((_, team) => `${set}${team}`) }));
    expect((await draft(wide)).grants).toHaveLength(2);
  });
});

describe('an elevation', () => {
  it('is never chosen by default, and needs a reason', () => {
    expect(chosen([VIEW, ADMIN], { reason: 'INC-12' })).toEqual(['view 240m']);
    expect(() => chosen([ADMIN])).toThrow(refusal('NO_GRANT', '--reason'));
    expect(() => chosen([VIEW, ADMIN], { role: 'cluster-admin' })).toThrow(refusal('REASON_REQUIRED', '--reason'));
    expect(chosen([EDIT, { ...ADMIN, role: 'edit' }], { role: 'edit' })).toEqual(['edit 60m']);
  });

  it('adds to the ordinary grants, which keep their periods', () => {
    const [grants, requested] = [[VIEW, EDIT, ADMIN], { ...ELEVATION, period: '30m' }];
    expect(chosen(grants, requested)).toEqual(['view 240m', 'edit 60m', 'cluster-admin 30m']);
    expect(chosen(grants, { ...requested, roles: ['edit'] })).toEqual(['edit 60m', 'cluster-admin 30m']);
  });

  it('is hidden from released auth servers, unless it is the longest grant', async () => {
    expect(await session([VIEW, ADMIN], ELEVATION)).toMatchObject({ role: 'view', period: '4h', reason: 'INC-12' });
    expect(await session([ADMIN], ELEVATION)).toMatchObject({ role: 'cluster-admin', period: '1h' });
  });

  it('to cluster-admin needs an installation that lists it, and a recent login', async () => {
    await expect(draft([VIEW, ADMIN], ELEVATION)).rejects.toEqual(refusal('GRANT_UNAVAILABLE', 'auth.grantableRoles'));
    const old = { provenAt: Date.now() - 11 * 60_000 };
    await expect(draft([VIEW, ADMIN], ELEVATION, LISTED, old)).rejects.toEqual(refusal('UNAUTHENTICATED'));
    expect(await draft([VIEW, ADMIN], {}, LISTED, old)).toMatchObject({ grants: [VIEW] });
  });

  it.each([' ', 'two\nlines', '\u001B[2J', 'x'.repeat(257)])('refuses the reason %j', (reason) => {
    expect(ACCESS_REQUEST.safeParse({ reason }).success).toBe(false);
  });
});
