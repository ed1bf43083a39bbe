import { expect, it } from 'vitest';
import { shortKey } from '../../../../src/base/metadata.ts';
import { type SessionRow, sessionsTable } from '../../../../src/cli/policy/sessions-table.ts';
import { newUserKey } from '../../../../src/platform/security/user-key.ts';
import { isSessionOf } from '../../../../src/sign-in/admin/printed-names.ts';

const [SINCE, SOON, LATE] = ['2030-01-31T15:35:00Z', '2030-01-31T16:35:00Z', '2030-01-31T23:35:00Z'] as const;
const [ID, HASH] = [`signin-${'1'.repeat(32)}`, '2'.repeat(32)];
const { publicKey } = newUserKey();
const SESSION: SessionRow = {
  cluster: 'eu',
  id: ID,
  username: 'dave',
  source: 'oidc',
  subject: 'https://login.example.com#u-7',
  aliases: [publicKey],
  account: `signin-dave-${HASH}`,
  grants: [
    { role: 'view', until: LATE },
    { role: 'admin', until: SOON, isElevated: true },
  ],
  since: SINCE,
  until: LATE,
};
const IMPERSONATING = { ...SESSION, impersonation: { user: 'corp-dave' } };

it('sessions: a terminal gets a line for each end of an elevated session', () => {
  const terminal = { terminal: true, color: false, size: () => ({ columns: 80, rows: 24 }) };
  expect(sessionsTable([SESSION], false, terminal).map((line) => line.split(/ {2,}/))).toEqual([
    ['USER', 'CLUSTER', 'ROLES', 'SINCE', 'UNTIL'],
    ['dave', 'eu', 'view', SINCE, LATE],
    ['dave', 'eu', 'admin (elevated)', SINCE, SOON],
  ]);
});

it('sessions: a pipe gets both ends in the one line of a session', () => {
  const pipe = { terminal: false, color: false, size: () => undefined };
  expect(sessionsTable([IMPERSONATING], false, pipe).map((line) => line.split(/ {2,}/))).toEqual([
    ['USER', 'CLUSTER', 'ROLES', 'SINCE', 'UNTIL'],
    ['dave', 'eu', `view; admin (elevated) until ${SOON}; as corp-dave`, SINCE, LATE],
  ]);
});

it('sessions --user finds a session by each name that Muster prints, and by no other', () => {
  const subjects = ['oidc:https://login.example.com#u-7', 'https://login.example.com#u-7', 'U-7'];
  const accounts = [`system:serviceaccount:muster-sessions:signin-dave-${HASH}`, `corp-session:signin-${HASH}`, ID];
  const own = ['Dave', 'muster:dave', 'corp-dave', publicKey, shortKey(publicKey), ...subjects, ...accounts];
  const others = ['oidc:https://other.example.com#u-7', 'muster:olga', `signin-dave-${'3'.repeat(32)}`, 'oidc:', ''];
  expect([...own, ...others].filter((name) => isSessionOf(IMPERSONATING, name))).toEqual(own);
});
