/**
 * Repairs the user's manifests so that Kustomize renders all of their objects. Text that Kustomize can already read
 * stays unchanged.
 */
import { type Document, isScalar, isSeq, visit } from 'yaml';
import { isRecord } from '../../base/json.ts';
import { short } from '../../base/text.ts';
import { documentsIn, InvalidManifests } from '../../manifests/manifests.ts';
import { contentOf, parseYamlWithProblems } from '../../platform/config/yaml.ts';

/** Matches the `---` that begins a YAML document, including a comment on the same line. */
const MARKER = /^---(?:[ \t]+#.*|[ \t]*)(?:\r?\n|$)|^---[ \t]+/;
/**
 * Matches a line that begins with `{`, `[` or `...`. After such a value or marker, Kustomize ignores the rest of the
 * document.
 */
const EARLY_END = /^(?:\.\.\.|[{[])/m;
/**
 * Captures the JSON escapes that Kustomize refuses: `\/` and surrogate pairs. The last alternative consumes all other
 * escapes, so that an escaped backslash is not misread.
 */
const ESCAPE = /(\\\/|\\ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2})|\\./gi;

export interface ManifestText {
  readonly text: string;
  readonly warnings: readonly string[];
}

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/**
 * Returns the manifests in a form that Kustomize can read, and warnings about what it may still refuse.
 *
 * @param namespace the namespace of the objects that name none
 * @throws {InvalidManifests} if Kustomize would refuse or lose an object, and only the user can change that
 */
export function textForKustomize(given: string, namespace: string | undefined): ManifestText {
  const warnings: string[] = [];
  const seen = new Set<string>();
  let text = '';
  for (const { text: document, line } of documentsIn(given)) {
    const marker = MARKER.exec(document)?.[0] ?? '';
    const body = document.slice(marker.length);
    // Kustomize separates documents only at a marker that has a line to itself.
    const hasOwnLine = marker !== '' && !/^---[ \t]+$/.test(marker);
    text += text === '' || hasOwnLine ? marker : `${text.endsWith('\n') ? '' : '\n'}---\n`;
    // Copy a CRD without parsing it. It is large, and it is generated, so it rarely needs repairs.
    if (/^kind: +CustomResourceDefinition\b/m.test(body) && !EARLY_END.test(body)) {
      text += body;
      continue;
    }
    const parsed = parseYamlWithProblems(document, { mayRepeatKeys: true });
    if (parsed.ok) {
      const content = contentOf(parsed.value);
      if (content.ok) checkNames(content.value, { line, namespace, seen });
      const repaired = edited(document, editsOf(parsed.value, document)).slice(marker.length);
      text += isSeq(parsed.value.contents) ? asList(repaired) : repaired;
      continue;
    }
    const [problem] = parsed.error;
    const cause = `${problem.reason} at line ${line + problem.line - 1}`;
    if (EARLY_END.test(body)) throw new InvalidManifests(`${cause}: put a line with --- between all objects`);
    // A syntax error is only a warning, because Kustomize accepts some texts that the YAML standard forbids.
    warnings.push(`Kustomize may refuse your manifest: ${cause}`);
    text += body;
  }
  return { text, warnings };
}

/**
 * Finds the edits that Kustomize needs in a document. They apply to the original text, because writing the YAML anew
 * would change values such as `0644`.
 */
function editsOf(document: Document, text: string): readonly Edit[] {
  const edits: Edit[] = [];
  visit(document, {
    // Remove all but the last of repeated keys. Helm and kubectl use the last one, while Kustomize refuses the
    // document.
    Map(_key, { items }) {
      const keys = items.map(({ key }) => (isScalar(key) && key.source !== '<<' ? key : undefined));
      const lastIndex = new Map(keys.map((key, index) => [key?.source, index]));
      for (const [index, key] of keys.entries()) {
        const start = key?.range?.[0];
        const end = keys[index + 1]?.range?.[0];
        if (start !== undefined && end !== undefined && lastIndex.get(key?.source) !== index)
          edits.push({ start, end, text: '' });
      }
    },
    Scalar(_key, { type, range }) {
      if (type !== 'QUOTE_DOUBLE' || !range) return;
      for (const { 1: found, index } of text.slice(range[0], range[1]).matchAll(ESCAPE)) {
        const start = range[0] + index;
        if (found !== undefined) edits.push({ start, end: start + found.length, text: unescaped(found) });
      }
    },
  });
  return edits;
}

function unescaped(sequence: string): string {
  return sequence === String.raw`\/` ? '/' : String(JSON.parse(`"${sequence.toLowerCase()}"`));
}

function edited(text: string, edits: readonly Edit[]): string {
  let result = '';
  let position = 0;
  for (const edit of edits.toSorted((one, other) => one.start - other.start)) {
    // This edit lies in a part that is already removed.
    if (edit.start < position) continue;
    result += text.slice(position, edit.start) + edit.text;
    position = edit.end;
  }
  return result + text.slice(position);
}

/** Wraps a top-level array of objects in a `List`, because Kustomize does not read a bare array. */
function asList(items: string): string {
  return `apiVersion: v1\nkind: List\nitems:\n${items.replaceAll(/^(?!\.\.\.)(?=.)/gm, '  ')}`;
}

interface Naming {
  readonly line: number;
  readonly namespace: string | undefined;
  /** The API version, kind, namespace and name of each object seen so far, to detect duplicates. */
  readonly seen: Set<string>;
}

function checkNames(content: unknown, naming: Naming): void {
  const { line, namespace, seen } = naming;
  for (const object of Array.isArray(content) ? content : [content]) {
    if (Array.isArray(object)) throw new InvalidManifests(`the document at line ${line} has an array in an array`);
    if (!isRecord(object) || typeof object['kind'] !== 'string') continue;
    const { apiVersion, kind, items, metadata } = object;
    if (kind.endsWith('List') && items !== undefined) {
      checkNames(items, naming);
      continue;
    }
    const { name, namespace: own }: Readonly<Record<string, unknown>> = isRecord(metadata) ? metadata : {};
    if (name === undefined || name === null)
      throw new InvalidManifests(`the ${short(kind)} at line ${line} has no metadata.name, which Kustomize needs`);
    const identity = JSON.stringify([apiVersion, kind, own || namespace, name]);
    if (seen.has(identity))
      throw new InvalidManifests(`the ${short(kind)} at line ${line} has the name of an earlier one: remove one`);
    seen.add(identity);
  }
}
