import { describe, expect, it } from 'vitest';
import type { Entry } from '../../../../../src/platform/kubernetes/kubeconfig/document.ts';
import { freshDocument, planMerge, removeMembers } from '../../../../../src/platform/kubernetes/kubeconfig/merge.ts';
import { afterLogin, documentOf } from '../../../../helpers/platform/kubeconfig-document.ts';

const EU: Entry = { name: 'eu', server: 'https://eu', mesh: 'acme' };
const MARK = 'extensions: [{name: muster, extension: {mesh: acme, member: eu}}]';
/** As the first release with `muster login` wrote it. */
const RELEASED = `current-context: eu
clusters:
- {name: eu, cluster: {server: "https://eu", ${MARK}}}
contexts:
- {name: eu, context: {cluster: eu, user: muster-eu, namespace: shop, ${MARK}}}
users:
- name: muster-eu
  user:
    exec:
      apiVersion: "client.authentication.k8s.io/v1"
      command: "/old/node"
      args:
      - "/old/main.js"
      - "credential"
      - "--mesh"
      - "acme"
      - "eu"
      interactiveMode: "Never"
    ${MARK}
`;

/** The contexts of Muster, each with its cluster and its user. */
function contextsIn(text: string): readonly string[] {
  const { contexts } = documentOf(text);
  const ours = contexts.names.filter((name) => contexts.originOf(name) !== undefined);
  return ours.map((name) => `${name} ${contexts.textOf(name, 'cluster')} ${contexts.textOf(name, 'user')}`);
}

describe('the names of a login in a kubeconfig', () => {
  it.each([
    ['a context', 'contexts: [{name: eu}]'],
    ['a cluster', 'clusters: [{name: eu}]'],
    ['a user', 'users: [{name: muster-eu}]'],
    ['a context whose user would go to the new cluster', 'contexts: [{name: a, context: {cluster: eu, user: me}}]'],
  ])('are MESH-ID on a clash with %s, also at later logins and for --merge', (_, theirs) => {
    const text = afterLogin(theirs, EU);
    expect(contextsIn(text)).toEqual(['acme-eu acme-eu muster-acme-eu']);
    expect(afterLogin(text, EU)).toBe(text);
    expect(planMerge(documentOf(text), [EU])).toEqual({ added: [], replaced: [], unchanged: ['acme-eu'] });
    expect([...removeMembers(documentOf(text), 'acme', new Set(['eu']))]).toEqual(['acme-eu']);
  });

  it('differ for two meshes with the same cluster id', () => {
    const lab = { ...EU, mesh: 'lab', server: 'https://lab' };
    const text = afterLogin(afterLogin('', EU), lab);
    expect(contextsIn(text)).toEqual(['eu eu muster-eu', 'lab-eu lab-eu muster-lab-eu']);
    expect(afterLogin(afterLogin(text, EU), lab)).toBe(text);
  });

  it('get a number if MESH-ID is taken too, also by a member', () => {
    expect(contextsIn(afterLogin('contexts: [{name: eu}, {name: acme-eu}]', EU))[0]).toMatch(/^acme-eu-2 /);
    const text = afterLogin('contexts: [{name: eu}]', EU, { ...EU, name: 'acme-eu' });
    expect(contextsIn(text)).toEqual(['acme-eu-2 acme-eu-2 muster-acme-eu-2', 'acme-eu acme-eu muster-acme-eu']);
  });

  it('keep a tunnel up to date under MESH-ID', () => {
    const text = afterLogin('contexts: [{name: eu}]', { ...EU, proxy: 'https://eu:old@gateway/' });
    expect(afterLogin(text, { ...EU, proxy: 'https://eu:new@gateway/' })).toBe(text.replace(':old@', ':new@'));
  });

  it('are those of a released version, whose command is replaced', () => {
    const text = afterLogin(RELEASED, EU);
    expect(text.split('users:')[0]).toBe(RELEASED.split('users:')[0]);
    expect(documentOf(text).users.fieldsOf('muster-eu')['exec']).toMatchObject({
      command: 'muster',
      args: ['credential', '--mesh', 'acme', 'eu'],
      installHint: expect.stringContaining('muster login'),
    });
  });

  it('follow a context that the person has renamed', () => {
    const renamed = RELEASED.replace('name: eu, context', 'name: work, context');
    expect(contextsIn(afterLogin(renamed, EU))).toEqual(['work eu muster-eu']);
  });

  it("are those of muster kubeconfig, unless the person's own user is in that context", () => {
    const text = freshDocument([EU]).toString();
    expect(contextsIn(afterLogin(text, EU))).toEqual(['eu eu muster-eu']);
    const own = afterLogin(text.replace('user: ""', 'user: me'), EU);
    expect(contextsIn(own)).toEqual(['eu eu me', 'acme-eu acme-eu muster-acme-eu']);
    expect(afterLogin(own, EU)).toBe(own);
  });
});
