import type { KeyObject } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import { NOT_SHOWN, shownPath } from '../../base/secrets.ts';
import { ExplainedError, printable } from '../../base/text.ts';
import { MAX_BYTES } from '../files/limits.ts';
import { readInput } from '../files/read.ts';
import { parsePrivateKey } from './user-key.ts';

/**
 * Reads the private key of a user from a file, a pipe or the standard input.
 *
 * @throws {ExplainedError}
 */
export async function readKeyFile(path: string): Promise<KeyObject> {
  if (path === '')
    throw new ExplainedError('the path of the key file is empty; in CI, check that the job gets the secret');
  const shown = printable(shownPath(path));
  const text = await readInput(path, MAX_BYTES.credentials);
  if (!text.ok) {
    throw new ExplainedError(
      shown === NOT_SHOWN
        ? `the key file cannot be read: ${text.error}; its path is not shown, because it may be the key itself: pipe that to --key -`
        : `the key file ${shown} cannot be read: ${text.error}`,
    );
  }
  const key = parsePrivateKey(text.value);
  if (!key.ok) throw new ExplainedError(`the key file ${shown} is invalid: ${key.error}`);
  return key.value;
}

/** Writes a private key. It never overwrites a file. Commands call it through `createIgnoredKey`. */
export async function createKeyFile(path: string, text: string): Promise<void> {
  const file = await open(path, 'wx', 0o600);
  try {
    await file.writeFile(text);
    await file.sync();
  } catch (error) {
    // Remove the partly written file, or it would block the next attempt.
    await rm(path, { force: true });
    throw error;
  } finally {
    await file.close();
  }
}
