import type { Document } from 'yaml';
import * as z from 'zod';
import { err, ok, type Result } from '../../../base/result.ts';
import { schemaProblems } from '../../../platform/config/schema-problems.ts';
import { contentWithProblem, lineOf, negationLine, parseYamlWithProblems } from '../../../platform/config/yaml.ts';
import { upToMistake } from '../../../platform/config/yaml-head.ts';
import { bareToken } from '../../../platform/files/token.ts';
import { digestOf } from '../../../platform/security/tokens.ts';
import { parsePublicKey } from '../../../platform/security/user-key.ts';
import { CLAIM_RULE, type ClaimRule } from './claim-rules.ts';
import { misplacedKey } from './file-problems.ts';
import { type Grant, withGrantableRoles } from './grants.ts';
import { WRITTEN_GRANTS, writtenList } from './written-lists.ts';
import { type Piece, piecesOf } from './yaml-pieces.ts';

export const MOST = { users: 100_000, rules: 10_000 } as const;
/** No list of a users file or a policy may be longer than the limit for users. */
export const ACCESS_YAML = { isOwnFormat: true, maxItems: MOST.users } as const;
const MAX_GROUPS = 100;
const MAX_KEYS = 20;

/** The schema of a public key. A blank string yields undefined. */
const PUBLIC_KEY = z.string().transform((text, context) => {
  if (text.trim() === '') return undefined;
  const key = parsePublicKey(text);
  if (key.ok) return key.value;
  context.addIssue({ code: 'custom', message: key.error });
  return z.NEVER;
});

export const USER = z
  .strictObject({
    name: z.string().min(1).max(253),
    token: z
      .string()
      .transform(bareToken)
      .pipe(z.string().regex(/^[A-Za-z0-9._~+/=-]{16,512}$/, 'must be 16 to 512 letters, digits or any of ._~+/=-'))
      .optional(),
    tokenSha256: z
      .string()
      .regex(/^[0-9a-f]{64}$/i, 'must be 64 hexadecimal digits')
      .optional(),
    publicKey: writtenList(PUBLIC_KEY, MAX_KEYS),
    groups: z
      .unknown()
      .refine(
        (given) => typeof given !== 'string' || !given.includes(','),
        'has a comma: write [a, b] for two groups, or ["a,b"] for one',
      )
      .pipe(writtenList(z.string().min(1).max(253), MAX_GROUPS))
      .default([]),
    grants: WRITTEN_GRANTS,
  })
  .refine(({ token, tokenSha256 }) => token === undefined || tokenSha256 === undefined, {
    message: 'must have either "token" or "tokenSha256", not both',
  });

const FILE = z.strictObject({
  // Accept a user whose credentials were deleted, who then cannot sign in. An error would hold back the other
  // changes of the file.
  users: writtenList(USER, MOST.users, ({ token, tokenSha256, ...others }) => {
    const isDeleted = !token && !tokenSha256 && (token !== undefined || tokenSha256 !== undefined);
    return isDeleted && !others['publicKey']
      ? null
      : { ...others, token: token || undefined, tokenSha256: tokenSha256 || undefined };
  }),
  // Drop a rule whose last claim was deleted, so that it matches nobody.
  rules: writtenList(CLAIM_RULE, MOST.rules, (rule) => (rule['when'] === null ? null : rule)),
});

export interface User {
  readonly name: string;
  /** SHA-256 of the token, in base64url; undefined without one. */
  readonly digest: string | undefined;
  readonly groups: readonly string[];
  /** The user's own grants, without the grants that rules give. */
  readonly grants: readonly Grant[];
}

/** Who may sign in, and with which roles. */
export interface Access {
  readonly byName: ReadonlyMap<string, User>;
  /** The users by the digest of their token. The timing of a lookup can reveal only a digest, never a token. */
  readonly byDigest: ReadonlyMap<string, User>;
  /** The users by each of their public keys. */
  readonly byKey: ReadonlyMap<string, User>;
  /** The rules, which give grants by the claims of an id token, or by the groups of a user in this file. */
  readonly rules: readonly ClaimRule[];
  /** The first line of a users file with a lone `!`, which its author meant as "not" but YAML has dropped. */
  readonly negationLine?: number | undefined;
  /**
   * The users and rules that a missing users file had last. They admit nobody, but they keep their sessions from being
   * deleted.
   */
  readonly suspended?: Access;
}

/**
 * Parses a users file in pieces, and yields after each so that other work can run. Errors do not quote the file,
 * because it contains tokens.
 */
export function* parseAccess(
  text: string,
  grantableRoles?: readonly string[],
): Generator<void, Result<Access, string>> {
  // Refuse an empty file. A shell leaves one if the command that writes it fails, which must not delete all sessions.
  if (text.trim() === '') return err('it is empty: write "users: []" to admit nobody');
  const reader = new AccessReader(withGrantableRoles(FILE, grantableRoles));
  for (const piece of piecesOf(text)) {
    const problem = reader.read(piece);
    if (problem !== undefined) return err(problem);
    yield;
  }
  return ok(reader.access);
}

class AccessReader {
  readonly access = {
    byName: new Map<string, User>(),
    byDigest: new Map<string, User>(),
    byKey: new Map<string, User>(),
    rules: [] as ClaimRule[],
    negationLine: undefined as number | undefined,
  };
  /** How many items each list has had in the pieces so far, including empty items. */
  readonly #counts = new Map<PropertyKey | undefined, number>();
  readonly #shape: z.ZodType<z.output<typeof FILE>>;

  constructor(shape: z.ZodType<z.output<typeof FILE>>) {
    this.#shape = shape;
  }

  /** @returns the first problem */
  read({ text: whole, linesBefore, continues }: Piece): string | undefined {
    const text = upToMistake(whole, this.#shape, ACCESS_YAML);
    const yaml = parseYamlWithProblems(text, ACCESS_YAML);
    if (!yaml.ok) {
      const [{ line, reason }] = yaml.error;
      // Convert a line number in the parser's message from the piece to the whole file.
      const cause = reason.replace(/(?<=\bline )\d+/, (first) => String(Number(first) + linesBefore));
      return `line ${line + linesBefore} is not valid YAML: ${cause}`;
    }
    const document: Document = yaml.value;
    const lineAt = (path: readonly PropertyKey[]): number => lineOf(text, document, path) + linesBefore;
    const place = (...path: readonly PropertyKey[]): string => `line ${lineAt(path)}`;
    const negation = negationLine(document);
    if (negation !== undefined) this.access.negationLine ??= negation + linesBefore;
    const content = contentWithProblem(document, { asText: true, mayHaveAliases: false });
    if (!content.ok) return `line ${content.error.line + linesBefore}: ${content.error.reason}`;
    const parsed = this.#shape.safeParse(content.value ?? {});
    if (!parsed.success) {
      const locate = (path: readonly PropertyKey[]) => {
        const [list, index] = path;
        const inFile = typeof index === 'number' ? path.with(1, index + (this.#counts.get(list) ?? 0)) : path;
        return { prefix: `${place(...path)}: `, path: inFile };
      };
      return schemaProblems(parsed.error, 'the file', locate, (issue) => misplacedKey(issue, content.value, lineAt));
    }
    const written = (content.value ?? {}) as Readonly<Record<string, unknown>>;
    for (const list of ['users', 'rules'] as const) {
      if (!(list in written)) continue;
      if (list !== continues && this.#counts.has(list)) return `${place(list)}: "${list}" is given twice`;
      const count = (this.#counts.get(list) ?? 0) + [written[list]].flat().length;
      if (count > MOST[list]) return `${place(list)}: it has more than ${MOST[list]} ${list}`;
      this.#counts.set(list, count);
    }
    this.access.rules.push(...parsed.data.rules);
    const clash = this.#addUsers(parsed.data.users);
    if (clash === undefined) return undefined;
    const at = [written['users']].flat().findLastIndex((user) => (user as Partial<User> | null)?.name === clash.name);
    return `${place('users', at)}: two users have the same ${clash.what}`;
  }

  #addUsers(users: readonly z.infer<typeof USER>[]): { readonly name: string; readonly what: string } | undefined {
    const { byName, byDigest, byKey } = this.access;
    for (const { name, token, tokenSha256, publicKey, groups, grants } of users) {
      const given = tokenSha256 === undefined ? undefined : Buffer.from(tokenSha256, 'hex');
      const digest = (token === undefined ? given : digestOf(token))?.toString('base64url');
      const keys = publicKey.filter((key) => key !== undefined);
      if (byName.has(name)) return { name, what: 'name' };
      if (digest !== undefined && byDigest.has(digest)) return { name, what: 'token' };
      if (keys.some((key) => byKey.has(key))) return { name, what: 'publicKey' };
      const user = { name, digest, groups, grants };
      byName.set(name, user);
      if (digest !== undefined) byDigest.set(digest, user);
      for (const key of keys) byKey.set(key, user);
    }
    return undefined;
  }
}
