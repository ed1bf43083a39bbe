// @module-tag long
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { Entry } from '../../../../../src/platform/kubernetes/kubeconfig/document.ts';
import { removeMembers } from '../../../../../src/platform/kubernetes/kubeconfig/merge.ts';
import { afterLogin, documentOf } from '../../../../helpers/platform/kubeconfig-document.ts';

const EU: Entry = { name: 'eu', server: 'https://eu', mesh: 'acme' };
const MOVED = { ...EU, server: 'https://moved' };
const SIGNED_IN = afterLogin('', EU);

describe('what Muster does not own in a kubeconfig stays as typed', () => {
  it.each(['12e4567', '0123', 'yes', '1e3', '0x1f', "'it''s'  # why", '|\n      long'])('the namespace %j', (value) => {
    const theirs = `current-context: hub\ncontexts:\n- name: hub\n  context:\n    namespace: ${value}\n`;
    expect(afterLogin(theirs, EU).slice(0, theirs.length)).toBe(theirs);
    const ours = SIGNED_IN.replace('    user: "muster-eu"\n', `$&    namespace: ${value}\n`);
    expect(ours).toContain('namespace');
    expect(afterLogin(ours, MOVED)).toBe(ours.replace(EU.server, MOVED.server));
  });

  it('a context named 12e4567, which is a text for kubectl', () => {
    expect(documentOf('contexts:\n- name: 12e4567\n').contexts.names).toEqual(['12e4567']);
  });

  it('a final ---, before which the entries go', () => {
    expect(afterLogin('kind: Config\n---\n', EU)).toMatch(/^kind: Config\nclusters:\n- cluster:\n[^]*"eu"\n---\n$/);
  });

  it.each(['null', '[]', '~', ''])('the comment after "clusters: %s"', (empty) => {
    const text = afterLogin(`clusters: ${empty} # none\ncurrent-context: # later\n`, EU);
    expect(text).toMatch(/^clusters: +# none\n- cluster:\n/);
    expect(text).toContain('current-context: "eu" # later\n');
  });

  it('comments and variables in the entries of Muster', () => {
    const text = SIGNED_IN.replace('"https://eu"', '$& # behind the VPN').replace(
      '      env:\n',
      '$&      - {name: HTTPS_PROXY, value: "http://proxy"} # at home\n',
    );
    expect(text).toContain('at home');
    expect(afterLogin(text, MOVED)).toBe(text.replace(EU.server, MOVED.server));
  });

  it.each([
    '[{name: HTTPS_PROXY, value: "http://proxy"}] # at home',
    '\n      - name: HTTPS_PROXY # at home\n        value: "http://proxy"',
  ])('variables in an entry of ae4f214, which gets the folder of the login too: %j', (variables) => {
    const earlier = SIGNED_IN.replace(/ {6}env:\n.*\n.*\n/, `      env: ${variables}\n`);
    expect(earlier).not.toContain('MUSTER_LOGIN_DIR');
    const text = afterLogin(earlier, EU);
    expect(text).toContain('# at home');
    expect(documentOf(text).users.fieldsOf('muster-eu')['exec']).toMatchObject({
      env: [{ name: 'HTTPS_PROXY', value: 'http://proxy' }, { name: 'MUSTER_LOGIN_DIR' }],
    });
  });

  it.each(['', '    ', '\t'])('JSON with the indentation %j', (indent) => {
    const text = afterLogin(
      JSON.stringify({ kind: 'Config', clusters: null, users: [{ name: 'me' }] }, null, indent),
      EU,
    );
    const printed = JSON.stringify(JSON.parse(text), null, indent);
    expect(indent === '' ? text.replaceAll(' ', '') : text).toBe(indent === '' ? printed.replaceAll(' ', '') : printed);
  });

  it('anchors, aliases and merge keys', () => {
    const theirs = 'contexts:\n- name: a\n  context: &base {user: me}\n- name: b\n  context:\n    <<: *base\n';
    expect(afterLogin(theirs, EU).slice(0, theirs.length)).toBe(theirs);
  });

  it('an entry that would change through an alias: the file is refused', () => {
    const text = SIGNED_IN.replace('server: ', '$&&eu ').replace(
      'contexts:',
      '- {name: mine, cluster: {server: *eu}}\n$&',
    );
    expect(afterLogin(text, EU)).toBe(text);
    expect(() => afterLogin(text, MOVED)).toThrow(
      'aliases from line 11 on: a change of one entry would change another',
    );
  });

  it('comments around the last entries that are pruned', () => {
    const document = documentOf(SIGNED_IN.replace('clusters:\n', '$&# first\n').replace('contexts:\n', '# last\n$&'));
    removeMembers(document, 'acme', new Set(['eu']));
    expect(document.toString()).toContain('clusters: []\n# first\n# last\ncontexts: []\n');
  });

  it('2,000 contexts, to which 2,000 are added', () => {
    const ids = Array.from({ length: 2_000 }, (_, at) => `c${at}`);
    const theirs = `contexts:\n${ids.map((id) => `- {name: ${id}, context: {cluster: ${id}, user: me}}\n`).join('')}`;
    const text = afterLogin(theirs, ...ids.map((name) => ({ name, server: EU.server, mesh: EU.mesh })));
    expect(text.slice(0, theirs.length)).toBe(theirs);
    expect(text.match(/^ {2}name: "acme-c\d+"$/gm)).toHaveLength(4_000);
  });
});

it('a new kubeconfig has the heading that kubectl writes', () => {
  expect(SIGNED_IN).toMatch(/^apiVersion: v1\n[^]*\nkind: Config\n/);
});

it('characters that YAML 1.1 takes for line ends are escaped', () => {
  const server = 'https://eu/\u0085\u2028';
  const text = afterLogin('', { ...EU, server });
  expect([text, parse(text).clusters[0].cluster.server]).toEqual([expect.not.stringMatching(/[^\n -~]/), server]);
});
