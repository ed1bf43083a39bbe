import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { freshDocument, removeMembers } from '../../../../../src/platform/kubernetes/kubeconfig/merge.ts';
import { documentOf } from '../../../../helpers/platform/kubeconfig-document.ts';

const ENTRIES = ['a', 'old'].map((name) => ({ name, server: `https://${name}`, mesh: 'acme' }));
const TEXT = freshDocument(ENTRIES).toString();

it.each([
  ['a renamed context', TEXT.replace(/(user: ""[^]+user: ""[^]+name: )"old"/, '$1"mine"'), ['mine', 'old'], 'a', 'a'],
  ['no cluster that another context refers to', withContext('admin'), ['old'], 'a old', 'admin a'],
  [
    'no context that now refers to another cluster',
    TEXT.replace('cluster: "old"', 'cluster: a'),
    ['old'],
    'a',
    'a old',
  ],
])('pruning removes %s', (_, text, removed, clusters, contexts) => {
  const document = documentOf(text);
  expect([...removeMembers(document, 'acme', new Set(['old']))]).toEqual(removed);
  const after = parse(document.toString());
  expect([names(after.clusters), names(after.contexts)]).toEqual([clusters, contexts]);
});

function withContext(name: string): string {
  return TEXT.replace('contexts:\n', `$&- name: ${name}\n  context: { cluster: old, user: me }\n`);
}

function names(list: readonly { readonly name: string }[]): string {
  return list.map(({ name }) => name).join(' ');
}
