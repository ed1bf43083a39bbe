import { join } from 'node:path';
import { MAX_POLICY_KEYS, shortKey } from '../../base/metadata.ts';
import { err, ok } from '../../base/result.ts';
import { ExplainedError, printable, quote } from '../../base/text.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { parsePublicKey } from '../../security/user-key.ts';
import { attempt, misused, warn } from '../../terminal/complain.ts';
import { allValid } from '../../terminal/flags.ts';
import { say } from '../directives/publish.ts';
import { ADMIN_NAME, keyHolder, signAdmin } from './admins.ts';
import { readCa } from './authority.ts';
import { ADMINS, CLUSTER_LIST, GIT_IGNORE, ignoreSecrets, POLICY_KEY } from './create.ts';
import { changeAdmins, findMeshFolder, keysInFolder } from './keys.ts';

const COMMAND = 'muster policy admin';

interface AdminFlags {
  readonly dir?: string;
  readonly caKey?: string;
}

/** `muster policy admin`: gives a policy key a name in the folder, so that invitations give it to the clusters. */
export async function runAdmin(name: string, publicKey: string | undefined, flags: AdminFlags): Promise<ExitCode> {
  const key = publicKey === undefined ? ok(undefined) : parsePublicKey(publicKey.replace(/^\s*publicKey:/, ''));
  const parsed = allValid({
    name: ADMIN_NAME.test(name)
      ? ok(name)
      : err(
          `NAME: must be 1 to 50 letters, digits and ._@-, such as alice or ci${name.length > 50 ? '' : `, got ${quote(name)}`}`,
        ),
    key: key.ok ? key : err(`PUBLIC_KEY: ${key.error}`),
  });
  if (!parsed.ok) return misused(parsed.error);
  return attempt(COMMAND, async () => {
    const folder = await findMeshFolder(flags.dir);
    if (folder === undefined) {
      throw new ExplainedError(`--dir must name the folder that "muster init" created, which has ${CLUSTER_LIST}`);
    }
    const { caKey } = await readCa(folder, flags.caKey);
    const given = parsed.value.key;
    const keys = given === undefined ? await keysInFolder(folder) : [given];
    if (keys.length === 0) {
      throw new ExplainedError(
        `the folder has no ${POLICY_KEY}: give the public key that "muster key show FILE" prints`,
      );
    }
    const added = keys.map((each) => signAdmin(name, each, caKey));
    await ignoreSecrets(folder);
    let held: readonly string[] = [];
    await changeAdmins(folder, (admins) => {
      const taken = admins.find((admin) => keys.includes(admin.publicKey) && admin.name !== name);
      if (taken !== undefined) {
        throw new ExplainedError(
          `this key belongs to ${taken.name}, and each administrator needs their own; nothing was changed. To rename it, first delete its entry from ${ADMINS}`,
        );
      }
      const all = [...admins.filter((admin) => !keys.includes(admin.publicKey)), ...added];
      held = all.filter((admin) => admin.name === name).map((admin) => shortKey(admin.publicKey));
      if (all.length <= MAX_POLICY_KEYS) return all;
      throw new ExplainedError(`a cluster obeys at most ${MAX_POLICY_KEYS} policy keys; nothing was changed`);
    });
    say(
      ...keys.map((each) => `Added ${keyHolder(each, added)} to ${printable(join(folder, ADMINS))}.`),
      ...(given === undefined
        ? [`You gave no public key, so ${name} is now the holder of ${POLICY_KEY} in that folder.`]
        : []),
      `Commit ${ADMINS} and ${GIT_IGNORE}. A cluster obeys a new key only after you invite it again and install its new file.`,
    );
    if (given !== undefined && held.length > 1) {
      warn(
        COMMAND,
        `warning: ${name} now has ${held.length} keys, ${held.join(', ')}, and clusters will obey each. If you meant another person, delete the new entry from ${ADMINS}`,
      );
    }
    return ExitCode.ok;
  });
}
