/** The files that `muster invite` writes for a cluster. */

import { type BigIntStats, fstatSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join, resolve, sep } from 'node:path';
import { printable } from '../../base/text.ts';
import { realPathOf } from '../../platform/files/real-path.ts';
import type { InviteArguments } from '../invitation/arguments.ts';
import { readOutput } from '../invitation/own-settings.ts';
import {
  ADMINS,
  CA_CERTIFICATE,
  CA_KEY,
  CLUSTER_LIST,
  FIRST_POLICY,
  NEXT_POLICY_KEY,
  POLICY_KEY,
  PUBLIC_VALUES,
  REMOVALS,
  USER_KEY,
} from './files.ts';

/**
 * Returns an error message, safe to print, if an output file is, under any name, the other output or one of the mesh's
 * own files, or if the existing `--output` file cannot be read. Call it while the cluster list is locked, so that the
 * lock file exists.
 */
export async function targetProblem(
  { output, secret, printedTo }: Pick<InviteArguments, 'output' | 'secret' | 'printedTo'>,
  folder: string,
): Promise<string | undefined> {
  const taken = new Map<string, string>();
  for (const name of [
    CA_CERTIFICATE,
    CA_KEY,
    CLUSTER_LIST,
    `${CLUSTER_LIST}.lock`,
    REMOVALS,
    ADMINS,
    POLICY_KEY,
    NEXT_POLICY_KEY,
    USER_KEY,
    FIRST_POLICY,
  ]) {
    taken.set(await identityOf(join(folder, name)), `the ${name} of the mesh`);
  }
  if (output === undefined && printedTo !== undefined) {
    taken.set(inodeOf(fstatSync(printedTo, { bigint: true })), 'standard output, which gets the values');
  }
  for (const [flag, file] of Object.entries({ '--output': output, '--secret-file': secret?.file })) {
    if (file === undefined) continue;
    const identity = await identityOf(file);
    if (taken.has(identity)) return `${flag} ${printable(file)} is ${taken.get(identity)}; name another file`;
    taken.set(identity, `the file of ${flag}`);
  }
  const existing = output === undefined ? undefined : await readOutput(output);
  return existing?.ok === false ? existing.error : undefined;
}

export function isInPublicValues(file: string, folder: string): boolean {
  return resolve(file).startsWith(resolve(folder, PUBLIC_VALUES) + sep);
}

/** Returns a string that is the same for all paths to one file, even if the file does not exist yet. */
async function identityOf(path: string): Promise<string> {
  const found = await stat(path, { bigint: true }).catch(() => undefined);
  return found === undefined ? realPathOf(path) : inodeOf(found);
}

function inodeOf({ dev, ino }: BigIntStats): string {
  return `${dev}:${ino}`;
}
