import { expect, it } from 'vitest';
import { basisOf, grantsFor } from '../../../../../src/sign-in/auth/identity/claim-rules.ts';
import { claimsForRules, personOf, subjectOf, whyNotMore } from '../../../../../src/sign-in/auth/identity/claims.ts';
import { usersOf } from '../../../../helpers/sign-in/auth-app.ts';

const EMAIL = { email: 'bob@corp.example', email_verified: true };
const rulesFor = (groups: readonly string[]) =>
  usersOf({ rules: [{ when: { groups }, grants: [{ role: 'view', period: '1h' }] }] }).rules;

it.each(['groups_direct', 'cognito:groups', 'https://corp.example/roles'])(
  'the groups claim %s takes the place of groups, for rules and for the person',
  (groupsClaim) => {
    const claims = { ...EMAIL, groups: ['other'], [groupsClaim]: ['shop', 7, {}, 'shop'] };
    expect(personOf(claims, { groupsClaim })?.groups).toEqual(['shop', '7']);
    expect(grantsFor(rulesFor(['shop']), claimsForRules(claims, { groupsClaim }))).toHaveLength(1);
    expect(grantsFor(rulesFor(['other']), claimsForRules(claims, { groupsClaim }))).toEqual([]);
  },
);

it('the name of a person is a verified email address or the configured claim, never one that users can edit', () => {
  const unverified = { email: 'ceo@corp.example', preferred_username: 'ceo', groups: 'shop' };
  expect(personOf({ ...unverified, ...EMAIL }, {})).toEqual({ name: EMAIL.email, groups: ['shop'] });
  expect(personOf(unverified, {})).toBeUndefined();
  expect(personOf(unverified, { nameClaim: 'email' })).toBeUndefined();
  expect(personOf(EMAIL, { nameClaim: 'upn' })).toBeUndefined();
  expect(personOf(unverified, { nameClaim: 'preferred_username' })?.name).toBe('ceo');
});

it('an email address is a subject only if it is verified', () => {
  const claims = { iss: 'https://login.test', sub: 's', ...EMAIL };
  expect(subjectOf(claims, { subjectClaim: 'email' })).toBe('https://login.test#bob@corp.example');
  expect(subjectOf({ ...claims, email_verified: false }, { subjectClaim: 'email' })).toBeUndefined();
});

it('the log says that a rule lacks the slash of a group path', () => {
  expect(whyNotMore({ groups: ['/shop'] }, {}, rulesFor(['shop']))).toContain('without the slash');
  expect(whyNotMore({ groups: ['/shop'] }, {}, rulesFor(['pay']))).not.toContain('without the slash');
});

it('the basis has all fitting groups, or one for each rule if they are too many for a cookie', () => {
  const groups = Array.from({ length: 300 }, (_, index) => `/departments/${index}`);
  expect(basisOf(rulesFor(groups.slice(0, 50)), { groups })).toEqual({ groups: groups.slice(0, 50) });
  expect(basisOf(rulesFor(groups), { groups })).toEqual({ groups: [groups[0]] });
});
