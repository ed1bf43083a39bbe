import { join } from 'node:path';
import {
  CA_CERTIFICATE,
  CA_KEY,
  FIRST_POLICY,
  invitationPath,
  POLICY_KEY,
  USER_KEY,
} from '../../admin/folder/files.ts';
import { ignoreNotice } from '../../admin/folder/git-ignore.ts';
import { initMesh } from '../../admin/folder/init.ts';
import { parseMeshName } from '../../admin/folder/mesh-name.ts';
import { shellWord } from '../../admin/invitation/advice.ts';
import { ok } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { ExitCode } from '../../platform/process/exit-code.ts';
import { adminTerminal } from '../policy/terminal.ts';
import { failed, misused } from '../terminal/complain.ts';
import { allValid } from '../terminal/flags.ts';
import { standardOutput } from '../terminal/standard-output.ts';

interface InitFlags {
  readonly dir?: string;
  readonly user?: string;
}

/** `muster init`: creates the folder with the CA and the policy key of a mesh. */
export async function runInit(name: string, { dir = name, user }: InitFlags): Promise<ExitCode> {
  const ofUser = user === undefined ? ok({}) : (await import('../../sign-in/entry/admin.ts')).firstUserFiles(user);
  const parsed = allValid({ mesh: parseMeshName(name), userFiles: ofUser });
  if (!parsed.ok) return misused(parsed.error);
  const { mesh, userFiles } = parsed.value;
  const created = await initMesh(dir, { mesh, userFiles }, adminTerminal('muster init'));
  if (!created.ok) return failed('muster init', created.error);
  const folder = printable(dir);
  const invitation = printable(shellWord(invitationPath(dir, 'prod-eu')));
  standardOutput().write(`Created the mesh ${mesh} in the folder ${folder}. Keep these two keys secret:
  ${folder}/${CA_KEY}      lets its holder join the mesh as any cluster
  ${folder}/${POLICY_KEY}  lets its holder remove clusters and grant access to them
${ignoreNotice(dir)}

For sidecars, describe the clusters in sites.yaml (docs/install/sidecar.md).
Otherwise, write an invitation for each cluster:
  muster invite prod-eu --host muster.eu.example.com --output ${invitation}

Give it to the cluster's Helm chart, or start an agent from it:
  muster up ${invitation}
${user === undefined ? '' : `\n${signInAdvice(dir, user)}\n`}`);
  return ExitCode.ok;
}

function signInAdvice(dir: string, user: string): string {
  const path = (name: string): string => printable(shellWord(join(dir, name)));
  return `Then send the policy that lets ${printable(user)} view all clusters, and sign in:
  muster policy apply ${path(FIRST_POLICY)}
  muster login https://muster.eu.example.com:8443 --ca ${path(CA_CERTIFICATE)} --key ${path(USER_KEY)}`;
}
