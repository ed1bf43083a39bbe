import { describe, expect, it } from 'vitest';
import {
  boundedPerson,
  impersonationOf,
  omissionsOf,
  sessionGroup,
} from '../../../../../src/sign-in/auth/impersonation/names.ts';

const named = (source: string, name: string, groups: readonly string[] = []) => ({ source, person: { name, groups } });
const numbered = (count: number): string[] => Array.from({ length: count }, (_, at) => `team-${1_000 + at}`);

describe('impersonation names', () => {
  it("of a provider's user have only the prefix, as in existing bindings", () => {
    const bob = named('oidc', 'Bob@example.com', ['shop', '/eu/pay', 'eu, us', 'Küche 厨房', 'shop']);
    expect(impersonationOf(bob, 'oidc:')).toEqual({
      user: 'oidc:Bob@example.com',
      groups: ['oidc:/eu/pay', 'oidc:Küche 厨房', 'oidc:eu, us', 'oidc:shop'],
    });
    expect(omissionsOf(bob)).toBeUndefined();
  });

  it('of users differ by source, whatever a source calls them', () => {
    const names = ['bob', 'file:bob', 'tailscale:bob', 'file:tailscale:bob', 'tailscale:file:bob'];
    const users = ['oidc', 'file', 'tailscale'].flatMap((source) =>
      names.flatMap((name) => impersonationOf(named(source, name), 'muster:')?.user ?? []),
    );
    expect(users).toEqual(expect.arrayContaining(['muster:bob', 'muster:file:bob', 'muster:tailscale:bob']));
    expect(new Set(users).size).toBe(users.length);
  });

  it.each([
    ['system:masters', 'begins with system:'],
    [sessionGroup('', 'signin-1'), 'begins with session:'],
    ['', 'cannot be sent in a header'],
    ['shop ', 'cannot be sent in a header'],
    ['\tshop', 'cannot be sent in a header'],
    ['a\r\nb', 'cannot be sent in a header'],
    ['a\u007Fb', 'cannot be sent in a header'],
    ['a\uD800', 'cannot be sent in a header'],
    ['ü'.repeat(127), 'has more than 253 bytes'],
  ])('leave out the name or group %j, and say why', (text, cause) => {
    expect(impersonationOf(named('oidc', text), 'muster:')).toBeUndefined();
    expect(omissionsOf(named('oidc', text))).toContain(cause);
    for (const source of ['oidc', 'file']) {
      expect(impersonationOf(named(source, 'bob', [text, 'pay']), 'muster:')?.groups).toEqual(['muster:pay']);
      expect(omissionsOf(named(source, 'bob', [text, 'pay']))).toContain(cause);
    }
  });

  it('never begin with system:, whatever the prefix', () => {
    expect(impersonationOf(named('oidc', 'bob', ['tem:masters']), 'sys')).toBeUndefined();
  });

  it('are absent without a reliable name, and for an unknown source', () => {
    expect(impersonationOf({ source: 'oidc' }, 'muster:')).toBeUndefined();
    expect(omissionsOf({ source: 'oidc' })).toContain('no verified email address');
    expect(impersonationOf(named('ldap', 'bob'), 'muster:')).toBeUndefined();
  });

  it('have the first 500 groups, in any order of the provider', () => {
    const bob = named('oidc', 'bob', numbered(510).toReversed());
    expect(impersonationOf(bob, 'm:')?.groups).toEqual(numbered(500).map((group) => `m:${group}`));
    expect(omissionsOf(bob)).toMatch(/^the group "team-1509" is beyond the first 500; .*; and 5 more$/);
  });

  it('stay the same when a gateway shortens a huge person', () => {
    const person = { name: 'bob', groups: numbered(20_000) };
    const bounded = boundedPerson(person);
    expect(bounded.groups).toHaveLength(500);
    expect(impersonationOf({ source: 'oidc', person: bounded }, 'm:')).toEqual(
      impersonationOf({ source: 'oidc', person }, 'm:'),
    );
    const long = boundedPerson({ name: 'b'.repeat(200_000), groups: [] });
    expect(impersonationOf({ source: 'oidc', person: long }, 'm:')).toBeUndefined();
  });
});
