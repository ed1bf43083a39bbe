// @module-tag long
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parse, parseDocument, stringify } from 'yaml';
import { removeMembers } from '../../../src/platform/kubernetes/kubeconfig/merge.ts';
import { editYaml, withoutRemoved } from '../../../src/platform/kubernetes/kubeconfig/yaml-edit.ts';
import { afterLogin, documentOf } from '../../helpers/platform/kubeconfig-document.ts';
import { ENTRIES, TYPED_KUBECONFIG } from '../../helpers/platform/typed-kubeconfigs.ts';

const RUNS = { numRuns: 60 };

test('kubeconfig merge: a login only inserts, a second one changes nothing, and pruning restores every byte', async () => {
  const property = fc.property(TYPED_KUBECONFIG, ENTRIES, (text, entries) => {
    const merged = afterLogin(text, ...entries);
    expect(afterLogin(merged, ...entries)).toBe(merged);
    expect(/(?<!\r)\n/.test(merged) && text.includes('\r\n')).toBe(false);
    const document = documentOf(merged);
    const ids = new Set(entries.map(({ name }) => name));
    expect(removeMembers(document, 'acme', ids).size).toBe(ids.size);
    expect(document.toString()).toBe(text);
  });
  await fc.assert(property, RUNS);
});

test('kubeconfig merge: the result does not depend on the former values of the entries', async () => {
  const property = fc.property(TYPED_KUBECONFIG, ENTRIES, (text, entries) => {
    const former = entries.map((entry) => {
      return { ...entry, server: 'https://old', proxy: `https://${encodeURIComponent(entry.name)}:ticket@gateway/` };
    });
    expect(afterLogin(afterLogin(text, ...former), ...entries)).toBe(afterLogin(text, ...entries));
  });
  await fc.assert(property, RUNS);
});

const KEY = fc.constantFrom('a', 'b', 'c');
const SCALAR = fc.constantFrom('no', '', '1e3', 'a\nb\n', ' x: # ', '\u2028\u0085', null, true);
const { map: MAP } = fc.letrec<{ value: unknown; map: Record<string, unknown> }>((tie) => ({
  value: fc.oneof({ maxDepth: 3 }, SCALAR, fc.array(tie('value'), { maxLength: 3 }), tie('map')),
  map: fc.dictionary(KEY, tie('value'), { noNullPrototype: true }),
}));

test('editing YAML: any value becomes any other, in every style', async () => {
  const style = fc.record({
    collectionStyle: fc.constantFrom('any' as const, 'flow' as const),
    indent: fc.constantFrom(2, 4),
    indentSeq: fc.boolean(),
    lineWidth: fc.constantFrom(0, 20),
    nullStr: fc.constantFrom('null', '~'),
  });
  const property = fc.property(
    MAP,
    MAP.filter((map) => Object.keys(map).length > 0),
    style,
    (before, after, options) => {
      const text = stringify(before, options);
      expect(parse(editYaml(text, parseDocument(text).contents, before, after))).toEqual(withoutRemoved(after));
    },
  );
  await fc.assert(property, { numRuns: 500 });
});
