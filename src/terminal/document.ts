import { Document, isScalar, Scalar, visit } from 'yaml';
import { escapedJson } from '../base/text.ts';
import { isUnsafe } from './text.ts';

/** Machine-readable formats, which contain the whole response. */
export type DocumentForm = 'json' | 'yaml';

/** Formats a response of a node, safe to print on a terminal. */
export function documentText(value: unknown, form: DocumentForm): string {
  return form === 'json' ? `${escapedJson(JSON.stringify(value, null, 2))}\n` : stringifyYaml(value);
}

/**
 * Formats plain data as YAML that is safe to print on a terminal: strings with unsafe characters are double-quoted, and those characters
 * are escaped.
 */
export function stringifyYaml(value: unknown): string {
  const document = new Document(value, { aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, node) {
      if (isScalar(node) && typeof node.value === 'string' && isUnsafe(node.value)) node.type = Scalar.QUOTE_DOUBLE;
    },
  });
  // YAML accepts JSON's escapes in double-quoted strings, and all unsafe characters are in such strings.
  return escapedJson(document.toString({ lineWidth: 0, doubleQuotedAsJSON: true }));
}
