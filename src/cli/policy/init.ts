import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ExplainedError, printable } from '../../base/text.ts';
import { codeOf, fileErrorReason } from '../../files/read.ts';
import { createKeyFile } from '../../login/credentials/key-file.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { newUserKey } from '../../security/user-key.ts';
import { attempt } from '../../terminal/complain.ts';
import { NEXT_POLICY_KEY, POLICY_KEY } from '../invite/folder.ts';
import { listNewPolicyKey } from '../invite/policy-keys.ts';
import { findMeshFolder, keysInFolder, noFolder } from './folder.ts';
import { say } from './publish.ts';

/** `muster policy init`: creates a policy key in the folder of a mesh. */
export async function runPolicyInit(flags: { readonly dir?: string; readonly next?: boolean }): Promise<ExitCode> {
  return attempt('muster policy init', async () => {
    const folder = await findMeshFolder(flags.dir);
    if (folder === undefined) throw noFolder(undefined, 'name any folder');
    const isNext = flags.next === true;
    const path = join(folder, isNext ? NEXT_POLICY_KEY : POLICY_KEY);
    const hasFormer = isNext && existsSync(join(folder, POLICY_KEY));
    const previous = await keysInFolder(folder);
    const { pem, publicKey } = newUserKey();
    await createKeyFile(path, pem).catch((error: unknown) => {
      if (codeOf(error) !== 'EEXIST') throw new ExplainedError(`${path} can not be written: ${fileErrorReason(error)}`);
      const next = isNext ? '"muster policy rotate" puts it to use' : 'to replace it, begin with --next';
      throw new ExplainedError(
        `${path} exists, and is never overwritten; ${next}. "muster key show" prints its public key`,
      );
    });
    await listNewPolicyKey(folder, publicKey, isNext);
    say(
      `Created ${printable(path)}. Keep it secret and off the clusters: whoever has it decides who may sign in.`,
      '',
      'Put this into the configuration file or the Helm values of each cluster, or invite the cluster again:',
      '  policy:',
      '    keys:',
      ...[...previous, publicKey].map((key) => `      - ${key}`),
      '',
    );
    if (!isNext) say('Then run: muster policy apply policy.yaml');
    else if (hasFormer)
      say('If the old key was stolen, follow docs/guides/stolen-key.md. Otherwise run: muster policy rotate');
    else say('Keep the former key in that list. Then run: muster policy rotate --from FORMER_PUBLIC_KEY');
    return ExitCode.ok;
  });
}
