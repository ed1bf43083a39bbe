/**
 * The rule for every file of credentials: a credential works only while the file's present content has it, outside a
 * comment. A mistake in the file neither ends the other credentials nor widens access.
 */
import { hash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import type { Logger } from 'pino';
import { err, ok, type Result } from '../../base/result.ts';
import { rawMessageOf } from '../../base/text.ts';
import { decodeDamaged } from './decode-text.ts';
import { MAX_BYTES } from './limits.ts';
import { codeOf, readSmallFile } from './read.ts';
import { readBytes } from './read-bytes.ts';
import { RefusedContent, Reloaded, type ReloadKind, type ReloadMetrics } from './reloaded-file.ts';
import { stampOf } from './watch.ts';

/**
 * How long a change must stay the same before it applies. A shell empties a file before it writes it, an editor may
 * move it away, and a half-written file is often valid.
 */
const SETTLE_MS = 500;
/** A file that keeps changing applies after this many waits, because it would otherwise keep what was withdrawn. */
const MAX_WAITS = 20;
/** The errors that come from a shortage in the process or the system, and so say nothing about the file. */
const PASSING: ReadonlySet<unknown> = new Set(['EMFILE', 'ENFILE', 'ENOMEM', 'EAGAIN', 'EINTR', 'EBUSY']);

/** Work on a large file. The generator yields between steps, so that the process can serve requests meanwhile. */
export type Steps<Value> = Generator<void, Value>;

/** How to read one format of credentials. */
export interface CredentialFormat<Value> {
  /** Parses the content. The error must not contain secrets. */
  readonly parse: (text: string) => Result<Value, string>;
  /** Replaces `parse` for a file that may be large. */
  readonly parseInSteps?: (text: string) => Steps<Result<Value, string>>;
  /** Returns the credentials of an invalid file's valid lines. Only a format whose lines are independent has this. */
  readonly validLines?: (text: string) => Value;
  /** Returns `former` without the credentials that a text lacks, or has only in comments. It never adds any. */
  readonly stillIn: (former: Value, text: string) => Promise<Value> | Value;
  /**
   * Returns a value that admits nobody.
   *
   * @param current the value in use
   */
  readonly nobody: (current: Value) => Value;
}

export interface CredentialFileKind<Value> extends CredentialFormat<Value>, ReloadKind<Value> {
  /** The largest allowed size of the file. Default: `MAX_BYTES.credentials`. */
  readonly maxBytes?: number;
}

/** What one read of a file has found. */
export interface Content {
  /** The text, or what can be made out of a damaged one. It is empty if the file cannot be read. */
  readonly text: string;
  /** Why the text cannot be taken as it is, with the file's path. */
  readonly problem?: string;
}

/**
 * Reads a file of credentials in any state.
 *
 * @param name for the problem: "token file"
 * @throws {Error} only for a passing error, which is no withdrawal
 */
export async function readContent(
  path: string,
  name: string,
  maxBytes: number = MAX_BYTES.credentials,
): Promise<Content> {
  try {
    return { text: await readSmallFile(path, name, path, maxBytes) };
  } catch (error) {
    throwIfPassing(error);
    const bytes = await bytesOfFile(path, maxBytes).catch(throwIfPassing);
    return { text: bytes === undefined ? '' : decodeDamaged(bytes), problem: rawMessageOf(error) };
  }
}

async function bytesOfFile(path: string, maxBytes: number): Promise<Buffer | undefined> {
  return (await stat(path)).isFile() ? readBytes(path, maxBytes) : undefined;
}

export function throwIfPassing(error: unknown): undefined {
  if (PASSING.has(codeOf(error))) throw error;
}

/**
 * Returns a function that reads until a change has settled, and gives `apply`'s result for it. While nothing changes,
 * it gives the same result again, because a refused file is read every second.
 *
 * @param read returns JSON data. Its first result applies at once
 */
export function settling<Found, Applied>(
  read: () => Promise<Found>,
  apply: (found: Found) => Promise<Applied>,
  settleMs = SETTLE_MS,
): () => Promise<Applied> {
  let last: { readonly digest: string; readonly applied: Applied } | undefined;
  return async () => {
    for (let waits = 0, before = ''; ; waits += 1) {
      const found = await read();
      const digest = hash('sha256', JSON.stringify(found), 'base64');
      if (digest === last?.digest) return last.applied;
      if (last === undefined || digest === before || waits === MAX_WAITS) {
        last = { digest, applied: await apply(found) };
        return last.applied;
      }
      before = digest;
      await delay(settleMs);
    }
  };
}

interface Verdict<Value> {
  readonly value: Value;
  /** Why the content is refused, and what applies instead, as the end of a sentence about the file. */
  readonly refusal?: { readonly cause: string; readonly effect: string };
}

/** Decides which credentials of one file work, as its content changes. */
export class Credentials<Value> {
  readonly #format: CredentialFormat<Value>;
  /** The last value that a text has given in full: a valid file, or the valid lines of one. */
  #accepted: Value;
  #current: Value;

  constructor(format: CredentialFormat<Value>, first: Value) {
    this.#format = format;
    this.#accepted = first;
    this.#current = first;
  }

  async apply(content: Content): Promise<Verdict<Value>> {
    const verdict = await this.#judge(content);
    this.#current = verdict.value;
    return verdict;
  }

  async #judge({ text, problem }: Content): Promise<Verdict<Value>> {
    const { validLines, stillIn, nobody } = this.#format;
    const parsed = problem === undefined ? await parseWithPauses(this.#format, text) : undefined;
    if (parsed?.ok === true) return { value: this.#accept(parsed.value) };
    const refused = (value: Value, effect: string): Verdict<Value> => ({
      value,
      refusal: { cause: parsed?.error ?? problem ?? '', effect },
    });
    if (text.trim() === '') {
      return refused(nobody(this.#current), 'is missing, empty or unreadable, so none of its credentials work');
    }
    // The lines of a damaged text do not count as valid. A merge conflict has lines that nobody has decided on.
    if (validLines !== undefined && problem === undefined) {
      return refused(this.#accept(validLines(text)), 'has a mistake, and only its valid lines apply');
    }
    const rest = await stillIn(this.#accepted, text);
    return refused(rest, 'is refused, and its former content applies without the credentials that it no longer has');
  }

  #accept(value: Value): Value {
    this.#accepted = value;
    return value;
  }
}

/**
 * Reads a file of credentials, and follows its changes.
 *
 * @throws {Error} if the file cannot be read or is invalid now, with the reason in one line
 */
export async function openCredentialFile<Value>(
  path: string,
  kind: CredentialFileKind<Value>,
  logger: Logger,
  metrics: ReloadMetrics,
  settleMs?: number,
): Promise<Reloaded<Value>> {
  const invalid = (cause: string): string => `the ${kind.name} ${path} is invalid: ${cause}`;
  let credentials: Credentials<Value> | undefined;
  const apply = async (content: Content): Promise<Result<Value, RefusedContent<Value>>> => {
    if (credentials === undefined) {
      if (content.problem !== undefined) throw new Error(content.problem);
      const parsed = await parseWithPauses(kind, content.text);
      if (!parsed.ok) throw new Error(invalid(parsed.error));
      credentials = new Credentials(kind, parsed.value);
      return parsed;
    }
    const { value, refusal } = await credentials.apply(content);
    if (refusal === undefined) return ok(value);
    return err(new RefusedContent(content.problem ?? invalid(refusal.cause), value, refusal.effect));
  };
  const next = settling(async () => readContent(path, kind.name, kind.maxBytes), apply, settleMs);
  const load = async (): Promise<Value> => {
    const loaded = await next();
    if (loaded.ok) return loaded.value;
    throw loaded.error;
  };
  const stamp = await stampOf([path]);
  return new Reloaded({ paths: [path], stamp, load }, await load(), kind, logger, metrics);
}

async function parseWithPauses<Value>(format: CredentialFormat<Value>, text: string): Promise<Result<Value, string>> {
  return format.parseInSteps === undefined ? format.parse(text) : withPauses(format.parseInSteps(text));
}

/** Runs all steps without yielding to the event loop. */
export function atOnce<Value>(steps: Steps<Value>): Value {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

export async function withPauses<Value>(steps: Steps<Value>): Promise<Value> {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    await nextTurn();
  }
}
