import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { err, ok } from '../../base/result.ts';
import { shownPath } from '../../base/secrets.ts';
import { quote } from '../../base/text.ts';
import {
  type Content,
  type CredentialFormat,
  Credentials,
  readContent,
  settling,
  throwIfPassing,
} from '../../platform/files/credential-file.ts';
import { fileErrorReason } from '../../platform/files/read.ts';
import type { ReloadKind } from '../../platform/files/reloaded-file.ts';
import { bareToken, linesWithContent, tokenIn } from '../../platform/files/token.ts';
import { digestOf } from '../../platform/security/tokens.ts';
import { TOKEN_FILE, TokenSet } from '../access/tokens.ts';

/**
 * The syntax of a reader's token. Its minimum length is greater than in the token file, because the token also encrypts
 * its sessions.
 */
const TOKEN = /^[\w.~+/=-]{32,512}$/;
const MAX_FILES = 16;
const UNREADABLE = 'it is not a small, readable text file in UTF-8 with LF or CRLF, or it has a merge conflict';
/**
 * Matches the files that hold no token: the kubelet's own entries, and the swap files and backups of editors and Git
 * (`.NAME`, `NAME~`, `#NAME#`, `NAME.bak`, `NAME.orig` and `NAME.save`), which may still have a withdrawn token.
 */
const SKIPPED = /^\.|~$|^#.*#$|\.(?:bak|orig|save)$/;

export interface ReaderTokens {
  readonly set: TokenSet;
  /** The tokens themselves, by their digests in base64url. */
  readonly secrets: ReadonlyMap<string, string>;
  readonly problems: readonly string[];
  /** Warnings about tokens that work, but are probably not what the operator meant. They appear only in the log. */
  readonly hints: readonly string[];
}

export const READER_TOKENS: ReloadKind<ReaderTokens> = {
  name: "readers' tokens",
  what: TOKEN_FILE.what,
  reloaded: ({ set }) => TOKEN_FILE.reloaded(set),
  unusable: TOKEN_FILE.unusable,
  isSame: isDeepStrictEqual,
  warningOf: ({ set, problems }) => {
    if (problems.length === 0) return undefined;
    const effect = set.size === 0 ? "The readers' port is closed" : "Some readers' tokens are ignored";
    const remedy = 'Each key of the Secret muster-readers, or file in --http-readers-dir, needs one token';
    const problem = `${effect}: ${problems.slice(0, 3).join('; ')}. ${remedy}, as from "openssl rand -hex 32".`;
    return { code: 'HTTP_READERS_PROBLEM', problem };
  },
};

/** The format of one reader's file. Its value is undefined if it admits nobody. */
const READER_FILE: CredentialFormat<string | undefined> = {
  parse: (text) => {
    const token = tokenIn(text);
    if (!token.ok) return token;
    return TOKEN.test(token.value)
      ? ok(token.value)
      : err('the token must be 32 to 512 letters, digits or any of ._~+/=-');
  },
  stillIn: (former, text) =>
    linesWithContent(text).some((line) => bareToken(line.text) === former) ? former : undefined,
  nobody: () => undefined,
};

export const NO_READERS: ReaderTokens = { set: TokenSet.ofReaders([]), secrets: new Map(), problems: [], hints: [] };

interface Folder {
  readonly files: readonly (Content & { readonly name: string })[];
  readonly problems: readonly string[];
}

/**
 * Returns a function that reads one token from each file in a folder. That function rejects only for a passing error,
 * because a failed reload keeps the tokens in use.
 */
export function readerTokensIn(folder: string, settleMs?: number): () => Promise<ReaderTokens> {
  let known = new Map<string, Credentials<string | undefined>>();
  const apply = async ({ files, problems: ofFolder }: Folder): Promise<ReaderTokens> => {
    const problems = [...ofFolder];
    const hints: string[] = [];
    const secrets = new Map<string, string>();
    const former = known;
    known = new Map();
    for (const { name, ...content } of files) {
      const credentials = former.get(name) ?? new Credentials(READER_FILE, undefined);
      known.set(name, credentials);
      const { value: token, refusal } = await credentials.apply(content);
      const shown = quote(shownPath(name));
      // The problem of a read names the file's path, which does not belong in a public warning.
      if (refusal !== undefined)
        problems.push(`${shown}: ${content.problem === undefined ? refusal.cause : UNREADABLE}`);
      if (token === undefined) continue;
      secrets.set(digestOf(token).toString('base64url'), token);
      // Base64 has "=" only at its end, so a "=" elsewhere suggests that a NAME=VALUE line was pasted.
      if (/=[^=]/.test(token))
        hints.push(`The token in ${shown} looks like NAME=VALUE. Readers must send the whole line.`);
    }
    return { set: TokenSet.ofReaders([...secrets.values()]), secrets, problems, hints };
  };
  return settling(async () => readFolder(folder), apply, settleMs);
}

async function readFolder(folder: string): Promise<Folder> {
  const problems: string[] = [];
  const entries = await readdir(folder).catch((error: unknown) => {
    throwIfPassing(error);
    problems.push(`the folder cannot be read: ${fileErrorReason(error)}`);
    return [];
  });
  const names = entries.filter((name) => !SKIPPED.test(name)).toSorted();
  if (names.length === 0) problems.unshift('there is no token');
  const [unread, ...later] = names.slice(MAX_FILES).map((name) => quote(shownPath(name)));
  const more = later.length > 0 ? ` and the ${later.length} after it` : '';
  if (unread !== undefined) problems.push(`${unread}${more}: only the first ${MAX_FILES} files by name are read`);
  const files = await Array.fromAsync(names.slice(0, MAX_FILES), async (name) => ({
    name,
    ...(await readContent(join(folder, name), 'token file')),
  }));
  return { files, problems };
}
