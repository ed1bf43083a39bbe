import type { Steps } from '../../../platform/files/credential-file.ts';
import { digestOf } from '../../../platform/security/tokens.ts';
import type { Access, User } from './parse-access.ts';

/** Matches a complete quoted value, in which `#` begins no comment. */
const QUOTED = /(?<=^|[\s:,[{])(?:"[^"\n]*"|'[^'\n]*')(?=$|[\s:,\]}])/;
/**
 * Matches a comment, and what was meant as one but has made the file invalid: a `#` without a space before it, and the
 * `//` and `;` of other formats.
 */
const COMMENT = /(?:(?<!\w)#|#(?!\w)|(?<=^|\s)\/\/(?=[\s"{-]|name|token|publicKey)|^[ \t]*;).*/;
const QUOTED_OR_COMMENT = new RegExp(`(${QUOTED.source})|${COMMENT.source}`, 'gm');
/** Matches what may adjoin a public key in PEM. */
const PEM_FRAME = /-----(?:BEGIN|END) PUBLIC KEY-----|\\[nr]/g;
/** Matches a value without its quotes. A credential counts only as a whole word, and never as a part of one. */
const WORD = /[^\s"'\u2018\u2019\u201c-\u201e,:[\]{}]{16,}/g;
const WORDS_PER_STEP = 2_000;

/**
 * Returns the users and rules of a valid users file, without the tokens and keys that a later text no longer has. That
 * text is invalid, so it is searched and not parsed.
 */
export function* remainingAccess(former: Access, text: string): Steps<Access> {
  const written = new Set<string>();
  let count = 0;
  for (const [word] of withoutComments(text).matchAll(WORD)) {
    const digests = [digestOf(word), ...(/^[\da-f]{64}$/i.test(word) ? [Buffer.from(word, 'hex')] : [])];
    for (const digest of digests.map((bytes) => bytes.toString('base64url'))) {
      if (former.byDigest.has(digest)) written.add(digest);
    }
    if (former.byKey.has(word)) written.add(word);
    count += 1;
    if (count % WORDS_PER_STEP === 0) yield;
  }
  const remaining = (user: User): User => (written.has(user.digest ?? '') ? user : { ...user, digest: undefined });
  const byName = new Map(former.byName.entries().map(([name, user]) => [name, remaining(user)]));
  const writtenOf = (users: Access['byKey']): Access['byKey'] =>
    new Map(users.entries().filter(([credential]) => written.has(credential)));
  return { ...former, byName, byDigest: writtenOf(former.byDigest), byKey: writtenOf(former.byKey) };
}

/** Also undoes the escapes with which some JSON libraries write `/`, `+` and `=`. */
function withoutComments(text: string): string {
  return text
    .replaceAll(QUOTED_OR_COMMENT, '$1')
    .replaceAll(PEM_FRAME, ' ')
    .replaceAll(String.raw`\/`, '/')
    .replaceAll(/\\u00(2b|2f|3d)/gi, (_escape, code: string) => String.fromCodePoint(Number.parseInt(code, 16)));
}
