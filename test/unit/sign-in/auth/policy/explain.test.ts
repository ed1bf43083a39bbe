import { describe, expect, it } from 'vitest';
import { explain, type Person } from '../../../../../src/sign-in/auth/policy/explain.ts';
import { parsePolicy } from '../../../../../src/sign-in/auth/policy/file.ts';

const POLICY = `oidc: { issuer: https://login.example.com, clientId: muster, groupsClaim: roles }
users: [{ name: deploy-bot, groups: [dev] }]
rules:
  - when: { groups: dev }
    grants:
      - { role: view, period: 8h }
      - { role: view, period: 1h }
      - { role: edit, period: 1h, namespaces: [shop], priority: -1 }
      - { role: admin, period: 1h, namespaces: [shop], reasonRequired: true }
      - { role: muster-view, period: 1h, clusters: env=dev }
  - { when: { email: alice@example.com }, auditor: true }
`;
const TOKEN = { iss: 'https://login.example.com', sub: '7' };

function explained(person: Person): unknown {
  const policy = parsePolicy(POLICY);
  const result = policy.ok ? explain(policy.value, person, { id: 'prod-eu', labels: { env: 'prod' } }) : policy;
  return result.ok
    ? result.value.grants.map((each) => `${each.ruleLine}/${each.line} ${each.given ?? each.only}`)
    : result.error;
}

describe('explaining a policy', () => {
  it.each([{ user: 'deploy-bot' }, { user: 'muster:file:Deploy-Bot' }, { claims: { ...TOKEN, roles: ['dev'] } }])(
    'says how %j gets each grant',
    (person) => {
      expect(explained(person)).toEqual(['4/6 default', '4/7 outranked', '4/8 role', '4/9 reason', '4/10 elsewhere']);
    },
  );

  it('reads claims as the auth server does', () => {
    const claims = { ...TOKEN, email: 'Alice@example.com', groups: ['dev'] };
    expect(explained({ claims })).toEqual([]);
    expect(explained({ claims: { ...claims, email_verified: true } })).toEqual(['11/11 audit']);
    expect(explained({ claims: { iss: TOKEN.iss } })).toContain('The id token has no sub claim');
  });

  it('suggests the name of a user', () => {
    expect(explained({ user: 'deploybot' })).toBe('the policy has no user "deploybot": try "deploy-bot"');
  });
});
