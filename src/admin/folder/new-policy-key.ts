import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ExplainedError, printable } from '../../base/text.ts';
import { codeOf, fileErrorReason } from '../../files/read.ts';
import { createKeyFile } from '../../login/credentials/key-file.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { newUserKey } from '../../security/user-key.ts';
import { attempt, misused } from '../../terminal/complain.ts';
import { say } from '../directives/publish.ts';
import { shellWord } from '../invitation/advice.ts';
import { listNewPolicyKey } from '../invitation/policy-keys.ts';
import { CA_KEY, CLUSTER_LIST, NEXT_POLICY_KEY, POLICY_KEY } from './create.ts';
import { findMeshFolder, isTeamFolder, keysInFolder } from './keys.ts';

interface InitFlags {
  readonly dir?: string;
  readonly key?: string;
  readonly next?: boolean;
}

/** `muster policy init`: creates a policy key in the folder of a mesh, or in the file of `--key`. */
export async function runPolicyInit(flags: InitFlags): Promise<ExitCode> {
  const isNext = flags.next === true;
  if (flags.key !== undefined && (isNext || flags.dir !== undefined)) {
    return misused(['--key is for a mesh without a folder: leave out --dir and --next']);
  }
  if (flags.key === '' || flags.key === '-') return misused(['--key must name a new file: the key is never printed']);
  return attempt('muster policy init', async () => {
    const folder = flags.key === undefined ? await findMeshFolder(flags.dir) : undefined;
    const path = folder === undefined ? flags.key : join(folder, isNext ? NEXT_POLICY_KEY : POLICY_KEY);
    if (path === undefined) {
      throw new ExplainedError(
        `--dir must name the folder that "muster init" created, because no folder here has a ${CLUSTER_LIST}; without such a folder, name the new file with --key`,
      );
    }
    const hasFormer = isNext && existsSync(join(folder ?? '.', POLICY_KEY));
    const previous = folder === undefined ? [] : await keysInFolder(folder);
    const { pem, publicKey } = newUserKey();
    await createKeyFile(path, pem).catch((error: unknown) => {
      if (codeOf(error) !== 'EEXIST') throw new ExplainedError(`${path} can not be written: ${fileErrorReason(error)}`);
      const replacing = folder === undefined ? 'name another file' : 'to replace it, begin with --next';
      const next = isNext ? '"muster policy rotate" puts it to use' : replacing;
      throw new ExplainedError(
        `${path} exists, and is never overwritten; ${next}. "muster key show" prints its public key`,
      );
    });
    if (isTeamFolder(folder)) {
      say(
        `Created ${printable(path)}. Keep it secret. Whoever has ${CA_KEY} gives it your name, and invites each cluster again:`,
        `  muster policy admin NAME ${publicKey}`,
      );
      if (hasFormer) say('Then run: muster policy rotate');
      return ExitCode.ok;
    }
    if (folder !== undefined) await listNewPolicyKey(folder, publicKey, isNext);
    say(
      `Created ${printable(path)}. Keep it secret and off the clusters: whoever has it decides who may sign in.`,
      '',
      `Put this into the configuration file or the Helm values of each cluster${folder === undefined ? '' : ', or invite the cluster again'}:`,
      '  policy:',
      '    keys:',
      ...[...previous, publicKey].map((key) => `      - ${key}`),
      '',
    );
    if (folder === undefined)
      say(`Then run: muster policy apply policy.yaml --server URL --ca ca.crt --key ${printable(shellWord(path))}`);
    else if (!isNext) say('Then run: muster policy apply policy.yaml');
    else if (hasFormer)
      say('If the old key was stolen, follow docs/guides/stolen-key.md. Otherwise run: muster policy rotate');
    else say('Keep the former key in that list. Then run: muster policy rotate --from FORMER_PUBLIC_KEY');
    return ExitCode.ok;
  });
}
