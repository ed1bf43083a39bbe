import { once } from 'node:events';
import { createWriteStream, type WriteStream } from 'node:fs';
import { unlink } from 'node:fs/promises';
import { finished } from 'node:stream/promises';
import type { Logger } from 'pino';
import type { Now } from '../base/brands.ts';
import { err, ok, type Result } from '../base/result.ts';
import { quote, rawMessageOf } from '../base/text.ts';
import type { Effect } from '../gossip/contract/effect.ts';
import type { Input } from '../gossip/contract/input.ts';
import type { CoreSetup } from '../gossip/parts.ts';
import { codeOf } from '../platform/files/read.ts';
import { headerLine, type StepOutcome, stepLine } from '../wire/recording.ts';

/** Bytes that may wait in memory for the disk. In a mesh of 10,000 a line has about 10 MB. */
const MAX_UNWRITTEN_BYTES = 64 << 20;

/**
 * Records the setup of a core, its inputs and their effects, so that the simulator can replay them. An error ends the
 * recording with one line in the log, and never stops the node.
 */
export class Recorder {
  readonly #file: WriteStream;
  readonly #musterVersion: string;
  #steps = 0;

  /** @param file a new file */
  constructor(file: WriteStream, musterVersion: string, logger: Logger) {
    this.#file = file;
    this.#musterVersion = musterVersion;
    file.on('error', ({ message }) => {
      logger.error(
        { code: 'RECORD_FAILED', file: file.path, problem: message },
        'the recording has ended; the agent keeps running',
      );
    });
  }

  /** Writes the header. Must be called once, before the first input. */
  begin(setup: Omit<CoreSetup, 'random' | 'metadataRules'>, seed: number): void {
    this.#write(() =>
      headerLine({
        musterVersion: this.#musterVersion,
        nodeVersion: process.version,
        startedAt: new Date(setup.now.wall).toISOString(),
        seed,
        ...setup,
      }),
    );
  }

  /** Records an input and its effects. */
  took(input: Input, now: Now, effects: readonly Effect[]): void {
    this.#record(input, now, { effects });
  }

  /** Records an exception of the core, as the last line. */
  threw(input: Input, now: Now, error: unknown): void {
    this.#record(input, now, { threw: rawMessageOf(error) });
    this.#file.end();
  }

  /** Writes the buffered lines and closes the file. Deletes it if it is empty. Never rejects. */
  async close(): Promise<void> {
    this.#file.end();
    // Ignore a failure, which the error handler of the file has logged already.
    await finished(this.#file).catch(() => undefined);
    if (this.#file.bytesWritten === 0) await unlink(this.#file.path).catch(() => undefined);
  }

  #record(input: Input, now: Now, outcome: StepOutcome): void {
    this.#steps += 1;
    this.#write(() => stepLine({ n: this.#steps, now, input }, outcome));
  }

  #write(line: () => string): void {
    if (!this.#file.writable) return;
    try {
      this.#file.write(line());
      if (this.#file.writableLength > MAX_UNWRITTEN_BYTES)
        throw new Error(`the disk is more than ${MAX_UNWRITTEN_BYTES >> 20} MiB behind`);
    } catch (error) {
      this.#file.destroy(error instanceof Error ? error : new Error(String(error)));
    }
  }
}

/**
 * Creates the file of `--record`, readable only by its owner.
 *
 * @returns the file, or a line of text that says why it could not be created
 */
export async function createRecording(path: string): Promise<Result<WriteStream, string>> {
  try {
    const file = createWriteStream(path, { flags: 'wx', mode: 0o600 });
    await once(file, 'open');
    return ok(file);
  } catch (error) {
    return err(`--record: ${openFailureReason(error, path)}`);
  }
}

function openFailureReason(error: unknown, path: string): string {
  const code = codeOf(error);
  if (code === 'EEXIST') return `there is a file ${quote(path)} already; a recording needs a new one`;
  if (code === 'ENOENT' || code === 'ENOTDIR') return `there is no directory for ${quote(path)}`;
  return `${quote(path)} cannot be created (${String(code ?? error)})`;
}
