import { CA_KEY, CLUSTER_LIST, isTeamFolder } from '../../admin/folder/files.ts';
import { findMeshFolder } from '../../admin/folder/find.ts';
import { createPolicyKey } from '../../admin/folder/new-policy-key.ts';
import { ExplainedError, printable } from '../../base/text.ts';
import { ExitCode } from '../../platform/process/exit-code.ts';
import { attempt, failed, misused } from '../terminal/complain.ts';
import { adminTerminal, say } from './terminal.ts';

const COMMAND = 'muster policy init';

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
  return attempt(COMMAND, async () => {
    const folder = flags.key === undefined ? await findMeshFolder(flags.dir) : undefined;
    const file = flags.key === undefined ? undefined : { file: flags.key };
    const place = folder === undefined ? file : { folder, isNext };
    if (place === undefined) {
      throw new ExplainedError(
        `--dir must name the folder that "muster init" created, because no folder here has a ${CLUSTER_LIST}; without such a folder, name the new file with --key`,
      );
    }
    const created = await createPolicyKey(place, adminTerminal(COMMAND));
    if (!created.ok) return failed(COMMAND, created.error);
    const { path, publicKey, previous, hasFormer } = created.value;
    if (isTeamFolder(folder)) {
      say(
        `Created ${printable(path)}. Keep it secret. Whoever has ${CA_KEY} gives it your name, and invites each cluster again with --keep-keys:`,
        `  muster policy admin NAME ${publicKey}`,
      );
      if (hasFormer) say('Then run: muster policy rotate');
      return ExitCode.ok;
    }
    say(
      `Created ${printable(path)}. Keep it secret and off the clusters: whoever has it decides who may sign in.`,
      '',
      `Put this into the configuration file or the Helm values of each cluster${folder === undefined ? '' : ', or invite it again with --keep-keys'}:`,
      '  policy:',
      '    keys:',
      ...[...previous, publicKey].map((key) => `      - ${key}`),
    );
    if (hasFormer)
      say('', 'If the old key was stolen, follow docs/operate/certificates.md. Otherwise run: muster policy rotate');
    else if (isNext)
      say('', 'Keep the former key in that list. Then run: muster policy rotate --from FORMER_PUBLIC_KEY');
    return ExitCode.ok;
  });
}
