/** The only place where `muster deploy` starts kubectl. */
import { execFile } from 'node:child_process';
import { ErrorWithCommand } from '../admin/invocation.ts';
import { err, ok, type Result } from '../base/result.ts';
import { NOT_SHOWN, withoutSecrets } from '../base/secrets.ts';
import { printable } from '../base/text.ts';
import { MAX_BYTES } from '../platform/files/limits.ts';

/** This limit only ends a kubectl that hangs, so it is longer than the wait for a rollout. */
const TIMEOUT_MS = 11 * 60_000;
const MAX_LINES = 10;
const MAX_LINE_LENGTH = 600;
/** Matches an object or a patch that kubectl repeats in an error. It may be one of the user's Secrets. */
const REPEATED_OBJECT = /^\{.*|"(?:map\[|\{).*"|&?\{?map\[.*\]\}?/gm;

/** Runs kubectl with one context. */
export class Kubectl {
  readonly #context: string;

  constructor(context: string) {
    this.#context = context;
  }

  /** @returns the standard output, or the lines that say why kubectl failed, safe to print */
  async attempt(args: readonly string[], input = ''): Promise<Result<string, string>> {
    const { promise, resolve } = Promise.withResolvers<Result<string, string>>();
    const options = { timeout: TIMEOUT_MS, maxBuffer: MAX_BYTES.manifests };
    const child = execFile('kubectl', [`--context=${this.#context}`, ...args], options, (error, stdout, stderr) => {
      if (error === null) resolve(ok(stdout));
      else if (error.code === 'ENOENT') resolve(err('  kubectl is not on the PATH'));
      else resolve(err(shownError(stderr) || `  kubectl ended with ${error.signal ?? error.code}`));
    });
    // Ignore write errors, because kubectl may exit before it has read all of its input.
    child.stdin?.on('error', () => undefined).end(input);
    return promise;
  }

  /**
   * @param failure the start of the error message, safe to print
   * @returns the standard output
   * @throws {ErrorWithCommand} if kubectl fails
   */
  async run(failure: string, args: readonly string[], input?: string): Promise<string> {
    const output = await this.attempt(args, input);
    if (!output.ok) throw new ErrorWithCommand(`${failure}:\n${output.error}`);
    return output.value;
  }
}

/** Returns kubectl's error as indented lines, without its warnings and without any object that it repeats. */
export function shownError(stderr: string): string {
  return stderr
    .replaceAll(REPEATED_OBJECT, NOT_SHOWN)
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '' && !/^(?:# )?Warning: |^command terminated with exit code/.test(line))
    .slice(0, MAX_LINES)
    .map((line) => `  ${printable(withoutSecrets(line).slice(0, MAX_LINE_LENGTH))}`)
    .join('\n');
}
