import { createIgnoredKey } from '../../admin/folder/key-guard.ts';
import { ExplainedError, printable } from '../../base/text.ts';
import { codeOf, fileErrorReason } from '../../platform/files/read.ts';
import { ExitCode } from '../../platform/process/exit-code.ts';
import { readKeyFile } from '../../platform/security/key-file.ts';
import { newUserKey, publicKeyOf } from '../../platform/security/user-key.ts';
import { attempt, warn } from '../terminal/complain.ts';
import { standardOutput } from '../terminal/standard-output.ts';

/** `muster key new`: writes a private key, and prints the line for the policy or a users file. */
export async function runKeyNew(path: string): Promise<ExitCode> {
  return attempt('muster key new', async () => {
    if (path === '' || path === '-')
      throw new ExplainedError('give the path of a new file: the private key is never printed');
    const { pem, publicKey } = newUserKey();
    const notice = await createIgnoredKey(path, pem).catch((error: unknown) => {
      if (error instanceof ExplainedError) throw error;
      throw new ExplainedError(
        codeOf(error) === 'EEXIST'
          ? `${path} exists, and is never overwritten; "muster key show" prints the line of an existing key`
          : `${path} cannot be written: ${fileErrorReason(error)}`,
      );
    });
    if (notice !== undefined) warn('muster key new', notice);
    process.stderr.write(
      `Wrote ${printable(path)}. Keep it secret, and add this line to your entry in the policy or in a users file:\n`,
    );
    return printLine(publicKey);
  });
}

/** `muster key show`: prints the public key of a private key file, as a line for the policy or a users file. */
export async function runKeyShow(path: string): Promise<ExitCode> {
  return attempt('muster key show', async () => printLine(publicKeyOf(await readKeyFile(path))));
}

function printLine(publicKey: string): ExitCode {
  standardOutput().write(`publicKey: ${publicKey}\n`);
  return ExitCode.ok;
}
