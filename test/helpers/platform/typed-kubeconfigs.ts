import * as fc from 'fast-check';
import type { Entry } from '../../../src/platform/kubernetes/kubeconfig/document.ts';

/** Values as people type them. kubectl reads each as a text. */
const VALUES = [
  'shop',
  '12e4567',
  '"0123"',
  "'yes'",
  '!!str 1e3',
  '2026-11-21',
  '"a\\u00e4 # b"',
  'x'.repeat(200),
  '&anchor named',
];
/** Ids that YAML 1.1 reads as a boolean, a number or null, and one that the person has too. */
const IDS = ['prod-eu', 'no', 'y', 'on', '1e3', '0x1f', '0123', '1_000', '12:30', 'null', '12e4567', 'mine0'];

interface Style {
  /** Of the dashes. */
  readonly indent: string;
  readonly comment: string;
  readonly layout: 'block' | 'flow entries' | 'flow lists' | 'dash alone' | 'folded';
}

const STYLE = fc.record<Style>({
  indent: fc.constantFrom('', '  ', '    '),
  comment: fc.constantFrom('', ' # note', '   #: [x, "'),
  layout: fc.constantFrom('block', 'flow entries', 'flow lists', 'dash alone', 'folded'),
});

const FIELDS = { cluster: 'tls-server-name', context: 'namespace', user: 'token' } as const;

function listText(kind: keyof typeof FIELDS, values: readonly string[], { indent, comment, layout }: Style): string {
  const field = FIELDS[kind];
  const flow = values.map((value, at) => `{ name: mine${at}, ${kind}: {${field}: ${value} } }`);
  if (layout === 'flow lists') return `${kind}s: [${flow.map((each) => `${comment}\n  ${each}`).join(',')} ]\n`;
  const entries = values.map((value, at) => {
    const lines = {
      block: [`- name: mine${at}${comment}`, `  ${kind}:`, `      ${field}:   ${value}${comment}`, '      # more'],
      'flow entries': [`-   ${flow[at]}${comment}`, ''],
      'dash alone': [`-${comment}`, `  ${kind}:`, `    ${field}: ${value}`, `  name: mine${at}`],
      folded: [`- name: mine${at}`, `  ${kind}:`, `    ${field}: >+${comment}`, `      ${value}`, '      # text', ''],
    };
    return lines[layout].map((line) => (line === '' ? '\n' : `${indent}${line}\n`)).join('');
  });
  return `${kind}s:${comment}\n${entries.join('')}`;
}

const listOf = (kind: keyof typeof FIELDS) =>
  fc
    .tuple(fc.array(fc.constantFrom(...VALUES), { minLength: 1, maxLength: 3 }), STYLE)
    .map(([values, style]) => listText(kind, values, style));

const YAML = fc
  .tuple(
    fc.constantFrom('', '---\n', '# mine\n\n', '%YAML 1.1\n---\n'),
    fc
      .tuple(listOf('cluster'), listOf('context'), listOf('user'))
      .map((lists) => lists.concat('apiVersion: v1\n', "kind: 'Config'\n", 'current-context:  mine0\n', '# between\n'))
      .chain((parts) => fc.shuffledSubarray(parts, { minLength: parts.length })),
    fc.constantFrom('', '---\n', '...\n', '\n\n# end'),
  )
  .map(([start, parts, end]) => start + parts.join('') + end);

const jsonList = (kind: keyof typeof FIELDS) => [{ name: 'mine0', [kind]: { [FIELDS[kind]]: '0123' } }];
const JSON_TEXT = fc.constantFrom('', '  ', '    ', '\t').map((indent) => {
  const lists = { clusters: jsonList('cluster'), contexts: jsonList('context'), users: jsonList('user') };
  return JSON.stringify({ 'current-context': 'mine0', ...lists }, null, indent);
});

/** Kubeconfigs that kubectl reads, in many styles. Each has entries named `mine0` in its three lists. */
export const TYPED_KUBECONFIG = fc
  .tuple(fc.oneof({ arbitrary: YAML, weight: 5 }, { arbitrary: JSON_TEXT, weight: 1 }), fc.constantFrom('\n', '\r\n'))
  .map(([text, eol]) => text.replaceAll('\n', eol));

/** Entries of the mesh `acme`. */
export const ENTRIES = fc
  .shuffledSubarray(IDS, { minLength: 1, maxLength: 4 })
  .map((ids) => ids.map((name): Entry => ({ name, server: `https://api.example.com/${name}`, mesh: 'acme' })));
