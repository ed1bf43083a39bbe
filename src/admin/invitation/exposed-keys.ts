/** Keeps the private keys of an invitation out of a file that Git would add. */

import { existsSync, fstatSync } from 'node:fs';
import { printable } from '../../base/text.ts';
import { realPathOf } from '../../platform/files/real-path.ts';
import { invitationPath } from '../folder/files.ts';
import { exposureOf } from '../folder/key-guard.ts';
import { isInPublicValues } from '../folder/targets.ts';
import { shellWord } from './advice.ts';
import type { InviteArguments } from './arguments.ts';

/** Returns the file to which standard output is redirected, if there is one. Only Linux reveals its path. */
export async function redirectedFile({ printedTo }: InviteArguments): Promise<string | undefined> {
  return printedTo !== undefined && fstatSync(printedTo).isFile() ? realPathOf(`/dev/fd/${printedTo}`) : undefined;
}

/** Returns an error message, safe to print, if Git may add the file that gets the private keys. */
export async function exposedKeysProblem(
  file: string,
  folder: string,
  { id, output, secret, keepsKeys }: InviteArguments,
): Promise<string | undefined> {
  if (isInPublicValues(file, folder))
    return `${printable(file)} would have private keys, and Git adds that folder; give --secret-file a file outside it`;
  const exposure = await exposureOf(file, folder);
  if (exposure === undefined) return undefined;
  const name = secret === undefined ? id : `${id}-keys`;
  const usual = invitationPath(folder, name);
  const isTaken =
    (await exposureOf(usual, folder)) !== undefined || (secret && output && (await isSameFile(usual, output)));
  const ignored = printable(shellWord(isTaken ? invitationPath(folder, `${name}-plain`) : usual));
  const flag = `"${secret === undefined ? '--output' : '--secret-file'} ${ignored}"`;
  // An invitation that keeps its keys reads them from the file.
  const remedy = keepsKeys && existsSync(file) ? `Move it to ${ignored}, and use ${flag}` : `Use ${flag}`;
  return `${exposure}, which would have private keys, so nothing was changed. ${remedy}: Git ignores that file, and you can commit an encrypted copy of it`;
}

async function isSameFile(one: string, other: string): Promise<boolean> {
  return (await realPathOf(one)) === (await realPathOf(other));
}
