import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { newUserKey } from '../../../../../src/platform/security/user-key.ts';
import { parseSignedPolicy } from '../../../../../src/sign-in/auth/policy/effective-policy.ts';
import { type Policy, parsePolicy, policySizeProblem } from '../../../../../src/sign-in/auth/policy/file.ts';
import { policyWarnings } from '../../../../../src/sign-in/auth/policy/file-warnings.ts';

const KEY = newUserKey();
const SECRET = 'secret-0123456789abcdef';
const OIDC = 'oidc:\n  issuer: https://login.example.com\n  clientId: muster\n';
const VIEW = 'grants: [{ role: view, period: 1h }]';
const rule = (line: string): string => `rules:\n  - when: { groups: dev }\n    ${line}\n`;
const user = (line: string): string => `users:\n  - name: bot\n    ${line}\n`;

function policyOf(text: string): Policy {
  const parsed = parsePolicy(text);
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.value;
}

describe('policy file', () => {
  it('reads the example of the reference, without a warning', () => {
    const [, example = ''] = /```yaml\n(.*?)```/s.exec(readFileSync('docs/sign-in/reference/policy.md', 'utf8')) ?? [];
    const policy = policyOf(example);
    expect(policy).toMatchObject({
      oidc: { issuer: 'https://login.example.com', clientId: 'muster' },
      users: [{ name: 'deploy-bot', line: 3, grants: [{ role: 'edit', clusterIds: ['prod-eu'], line: 7 }] }],
      rules: [
        { line: 9, auditor: false, clusters: [{ key: 'env', operator: 'in' }] },
        { line: 13, auditor: true },
      ],
    });
    expect(policyWarnings(policy)).toEqual([]);
  });

  it('keeps the lines after an emptied item, and reads settings as the configuration does', () => {
    const settings = '  redirectPorts: 8000, 8001\n  scopes: profile email\n  assumeEmailVerified: True\n';
    expect(policyOf(`${OIDC}${settings}rules:\n  -\n  - when: { a: b }\n`)).toMatchObject({
      oidc: { redirectPorts: [8000, 8001], scopes: ['profile', 'email'], assumeEmailVerified: true },
      rules: [{ line: 9 }],
    });
  });

  it.each([
    ['# nothing\n', 'it is empty'],
    ['rules: []\nrulez: []\n', 'line 2: the policy: Unrecognized key: "rulez"'],
    [rule('cluster: env=prod'), 'line 3: rules.0: Unrecognized key: "cluster"'],
    [rule('clusters: env in prod'), "line 3: rules.0.clusters: is no label selector: expected '('"],
    [rule('clusters:'), 'line 3: rules.0.clusters: must be a label selector'],
    [rule('clusters: ""'), 'line 3: rules.0.clusters: must be a label selector'],
    [rule('clusters: { env: prod }'), 'line 3: rules.0.clusters: must be a label selector'],
    [rule('clusters: [prod-eu]'), 'Ids belong in "clusterIds"'],
    [rule('clusters: !prod'), 'line 3 is not valid YAML'],
    [rule('clusters: "!env=prod"'), 'did you mean "env!=prod"?'],
    ['users:\n  - {}\n', 'the user on line 2 has no name'],
    ['users:\n  - groups: a\n    name:\n', 'the user on line 2 has no name'],
    ['users: { groups: a }\n', 'the user on line 1 has no name'],
    ['users:\n  - name: ""\n', 'line 2: users.0.name: must not be empty'],
    ['users: [ana]\n', 'line 1: users.0: must be a map'],
    ['rules:\n  - {}\n', 'the rule on line 2 has no claim below "when"'],
    [rule('grants: [{}]'), 'the grant on line 3 has no period'],
    [rule('grants: [{ role: view, period: 1h, priority: high }]'), 'priority: must be a whole number'],
    [`rules:\n  - when:\n      groups: dev\n      ${VIEW}\n`, 'line 4: "grants" is indented as a claim'],
    [rule('grants: [{ role: view, period: 8H }]'), 'must be a duration from 10m to 7d, written as 8h'],
    [rule('"role\\u200b": view'), 'Unrecognized key: "role\\u{200b}"'],
    [rule('clusterIds: a, b'), 'line 3: rules.0.clusterIds.0: must be the id of a cluster'],
    [rule('auditor: yes'), 'line 3: rules.0.auditor: must be true or false'],
    [rule('grants: [{ role: view, period: 1m }]'), 'line 3: rules.0.grants.0.period: must be a duration'],
    [rule('grants: [{ period: 1h, namespaces: [shop] }]'), 'line 3: rules.0.grants.0.role: must be given'],
    [user(`token: ${SECRET}`), 'line 3: users.0.token: must not be given; all members can read the policy'],
    [user(`tokenSha256: ${'a'.repeat(64)}`), 'line 3: users.0.tokenSha256: must not be given'],
    [user('clusters: env=dev'), "line 3: users.0.clusters: must not be given; write it in each of the user's grants"],
    [user(`# ${KEY.pem.split('\n')[1]}`), 'line 3: this is a private key'],
    [`${user('groups: a')}  - name: bot\n`, 'line 4: the user of line 2 has the same name'],
    [`${user(`publicKey: ${KEY.publicKey}`)}  - { name: b, publicKey: ${KEY.publicKey} }`, 'the same publicKey'],
    [`${OIDC}  pageClientSecret: ${SECRET}`, 'line 4: oidc.pageClientSecret: must not be given; all members can read'],
    [`${OIDC}  pageClientSecretFile: /etc/secret`, 'line 4: oidc.pageClientSecretFile: must not be given'],
    [`${OIDC}  pageClientId: muster`, 'line 4: oidc.pageClientId: must not be the client of "clientId"'],
    [`${OIDC}  clientSecret: ${SECRET} x`, 'line 4: oidc.clientSecret: must be 1 to 512'],
    [`${OIDC}  caFile: /etc/ca.pem`, 'line 4: oidc.caFile: must not be given; a policy names no files'],
    [`${OIDC}  ca: /etc/ca.pem`, 'line 4: oidc.ca: must be the certificates in PEM, not a path'],
    [`${OIDC}  ca: "-----BEGIN CERTIFICATE-----"`, 'line 4: oidc.ca: has no valid certificate'],
    [`${OIDC}  subjectClaim: aud`, 'line 4: oidc.subjectClaim: must be a claim about the user'],
    ['oidc: { issuer: "http://login.example.com", clientId: a }', 'line 1: oidc.issuer: must be an https:// URL'],
    ['oidc: { issuer: "https://login.example.com" }', 'line 1: oidc.clientId: must be'],
  ])('refuses mistake %#, with line and cause and without a secret', (text, cause) => {
    const parsed = parsePolicy(text);
    expect(parsed).toEqual({ ok: false, error: expect.stringContaining(cause) });
    expect(JSON.stringify(parsed)).not.toMatch(/0123456789abcdef|MC4CAQ|#line|received/);
  });

  it.each([
    ['clusters: ! env=prod', 'did you mean "env!=prod"?'],
    ['clusters: ! env in (a,b)', 'did you mean "env notin (a,b)"?'],
    ['clusters: ! legacy', 'did you mean "!legacy"?'],
    ['clusters: ! env=prod,tier=web', 'list the values that are allowed'],
    ['clusterIds: ! [prod-eu]', 'list the values that are allowed'],
    ['grants: [{ role: view, period: 1h, namespaces: [! pay] }]', 'list the values that are allowed'],
  ])('stays usable with %s, and notes the dropped sign', (line, remedy) => {
    expect(policyOf(rule(line)).negation).toEqual({ line: 3, problem: expect.stringContaining(remedy) });
  });

  it.each(['clusters: "!legacy"', 'clusters: env != prod', 'clusters: !!str env=prod', '# ! env=prod'])(
    'finds no dropped sign in %s',
    (line) => expect(policyOf(rule(line)).negation).toBeUndefined(),
  );

  it('has at most 256 KiB, counted in bytes', () => {
    const full = `rules: []\n#${'ä'.repeat((256 * 1_024 - 12) / 2)}\n`;
    expect(parsePolicy(full).ok).toBe(true);
    expect(parsePolicy(`${full}#`)).toEqual({
      ok: false,
      error: 'line 3: a policy has at most 256 KiB, and this one has 257 KiB',
    });
  });
});

describe('warnings about a policy', () => {
  it.each([
    ['rules: []', 'admits nobody'],
    [user(VIEW), 'line 2: the user "bot" has no publicKey'],
    [user(`publicKey: ${KEY.publicKey}`), 'line 2: the user "bot" gets no grant'],
    [rule(VIEW), 'line 2: no user has these groups'],
    [`rules: [{ when: { email: a@example.com }, ${VIEW} }]`, 'own provider can give the claim "email"'],
    [`${OIDC}rules: [{ when: { email: "*@example.com" }, ${VIEW} }]`, 'there are no wildcards'],
    [`${OIDC}rules: [{ when: { group: dev }, ${VIEW} }]`, 'groups are in "groups"'],
    [`${OIDC}rules: [{ when: { groups: a, clusters: env=dev }, ${VIEW} }]`, '"clusters" is indented as a claim'],
    [`${OIDC}rules: [{ when: { groups: a, clusterIds: [eu] }, ${VIEW} }]`, '"clusterIds" is indented as a claim'],
    [`${OIDC}rules: [{ when: { groups: a, auditor: true } }]`, '"auditor" is indented as a claim'],
    [`${OIDC}rules: [{ when: { groups: dev\u200e }, ${VIEW} }]`, 'has the invisible character U+200E'],
    [OIDC + rule(`clusters: env!=\n    ${VIEW}`), '"env!=" has an empty value'],
    [OIDC + rule('grants:'), 'line 5: the rule has no grants'],
    [OIDC + rule('grants: [{ role: edit, period: 1h }]'), 'line 6: only clusters whose auth.grantableRoles lists edit'],
    [OIDC + rule(`clusters: prod-eu\n    ${VIEW}`), 'the id of a cluster belongs in "clusterIds"'],
    [OIDC + rule(`clusterIds:\n    ${VIEW}`), '"clusterIds" is empty'],
  ])('warns of case %#', (text, warning) => {
    expect(policyWarnings(policyOf(text))).toEqual([expect.stringContaining(warning)]);
  });

  it.each([
    ['clusters: env=prod', []],
    ['clusters: env=prd', ['line 5: no member fits "env=prd"']],
    ['clusters: evn!=prod', ['line 5: no member has the label "evn", so "evn!=prod" excludes none']],
    ['clusters: "!ENV"', ['line 5: no member has the label "ENV", so "!ENV" excludes none; did you mean "env"?']],
    [
      'clusters: env!=Prod',
      [expect.stringMatching(/^line 5: no member has the value "Prod" .*did you mean "prod"\?$/)],
    ],
    [
      'clusters: env notin (dev,production)',
      [expect.stringContaining('"dev"'), expect.stringContaining('"production"')],
    ],
    ['clusterIds: [prod-eu, prod-ue]', ['line 5: no member has the id "prod-ue"']],
  ])('compares %s with the members', (scope, warnings) => {
    const members = [{ id: 'prod-eu', labels: { env: 'prod' } }];
    expect(policyWarnings(policyOf(OIDC + rule(`${scope}\n    ${VIEW}`)), members)).toEqual(warnings);
  });
});

describe('a policy that is parsed in pieces', () => {
  const padding = `# ${'x'.repeat(9_000)}`;
  const users = `users:\n${['a', 'b', 'c', 'd', 'e'].map((name) => `- name: ${name} ${padding}\n  ${VIEW}\n`).join('')}`;
  const rules = `rules:\n${`- when: { groups: dev } ${padding}\n  ${VIEW}\n-\n`.repeat(5)}`;

  it.each([
    ['users, a provider and rules', users + OIDC + rules, true],
    ['no provider', `---\n${rules}${users}---\n`, true],
    ['a dropped "!"', `${rules}- when: { groups: ! guests }\n`, true],
    ['a merge key', `${users}<<: { rules: [{ when: { a: b } }] }\n${rules}`, true],
    ['a repeated list', `${users}${rules}users: []\n`, false],
    ['a repeated provider', OIDC + users + OIDC, false],
    ['a repeated name', `${users}- name: a\n`, false],
    ['a second document', `${users}---\n${rules}`, false],
    ['a mistake in its last rule', `${rules}- grants: []\n`, false],
  ])('with %s means the same as a short one', (_, text, isValid) => {
    const parsed = parsePolicy(text);
    expect(parsed.ok).toBe(isValid);
    expect(parsed).toEqual(parsePolicy(text.replaceAll(padding, '')));
  });

  it('is too dense with over 70,000 entries in a rule, and in force if it is signed', () => {
    const text = `${rules}- when: { groups: [${'a,'.repeat(70_000)}z] }\n`;
    expect(policySizeProblem(text)).toMatch(/^line 17: it has more than 70000 entries/);
    const signed = parseSignedPolicy({ content: Buffer.from(text) });
    expect(signed.ok && signed.value.rules.at(-1)?.when).toEqual([{ name: 'groups', values: new Set(['a', 'z']) }]);
  });

  it('has at most 10,000 rules in all', () => {
    expect(parsePolicy(rules + '-\n'.repeat(9_991))).toEqual({
      ok: false,
      error: 'line 2: rules: must have at most 10000 items',
    });
  });
});
