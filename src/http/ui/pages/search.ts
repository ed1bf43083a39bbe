/** The text search of the list. It finds what a member's row shows, so that the reader sees why a row is listed. */

/** The texts of a row, by how they match. */
export interface RowTexts {
  /** What people have chosen, such as ids, URLs and labels. A search word may be anywhere in these. */
  readonly names: readonly (string | undefined)[];
  /**
   * What Muster says, and versions. A search word must begin where a word does. Otherwise the region `us` would find
   * "Suspected" and "Unusable", and `1.2` the version `v1.31.2`.
   */
  readonly phrases: readonly (string | undefined)[];
}

/** Matches the last character before a word. A dot is none, because it belongs to a version. */
const SEPARATOR = /[^\p{L}\p{N}.]/u;

/** Whether a row has all the words of a search. */
export function isFound(search: string, { names, phrases }: RowTexts): boolean {
  const anywhere = names.join('\n').toLowerCase();
  const atStart = withoutVersionPrefix(withNegations(`\n${phrases.join('\n')}`));
  return withNegations(search)
    .split(/\s+/)
    .every((word) => anywhere.includes(word) || beginsWord(withoutVersionPrefix(word), atStart));
}

function beginsWord(word: string, text: string): boolean {
  for (let at = text.indexOf(word); at !== -1; at = text.indexOf(word, at + 1)) {
    if (SEPARATOR.test(text.charAt(at - 1))) return true;
  }
  return false;
}

/** Joins "not ready" into one word in lower case, so that `ready` does not find it. */
function withNegations(text: string): string {
  return text.toLowerCase().replaceAll(/\bnot[ _]+ready/g, 'not.ready');
}

/** People write versions with and without a `v`. */
function withoutVersionPrefix(text: string): string {
  return text.replaceAll(/\bv(?=\d)/g, '');
}
