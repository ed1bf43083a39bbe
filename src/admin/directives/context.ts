/** What each command with a policy key begins with: the folder, the key, and a server through which it reads and sends. */
import { setMaxListeners } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Millis } from '../../base/brands.ts';
import { err, ok } from '../../base/result.ts';
import { fullnessWarning } from '../../policy/capacity.ts';
import { retirementOf } from '../../policy/retirement.ts';
import type { ExitCode } from '../../process/exit-code.ts';
import { nodeAccess } from '../../remote/agent/node-access.ts';
import { publicKeyOf } from '../../security/user-key.ts';
import { attempt, misused, warn } from '../../terminal/complain.ts';
import { allValid, parseTimeLimit } from '../../terminal/flags.ts';
import { type Admin, adminName } from '../folder/admins.ts';
import type { InvitedCluster } from '../folder/cluster-list.ts';
import { CA_CERTIFICATE, CLUSTER_LIST, NEXT_POLICY_KEY, POLICY_KEY, readAdmins } from '../folder/create.ts';
import { findMeshFolder, keyIn, keysInFolder, noFolder, readClusterList, readPolicyKey } from '../folder/keys.ts';
import type { Asking } from './ask-all.ts';
import { type MeshClock, meshClock } from './clock.ts';
import { isRemovedEntry, openAgent, openAuthServer } from './open-server.ts';

/** The flags of `withPolicyKey` and `withPublishing`. */
export interface PolicyFlags {
  readonly dir?: string | undefined;
  readonly key?: string | undefined;
  readonly server?: string | undefined;
  readonly ca?: string | undefined;
  readonly http?: string | undefined;
  readonly yes?: boolean | undefined;
  readonly timeout?: string | undefined;
}

export interface PolicyContext extends Asking {
  /** As typed, for messages: `muster block`. */
  readonly command: string;
  readonly folder: string | undefined;
  /** From clusters.yaml, without the removed clusters that an older copy still has. */
  readonly invited: readonly InvitedCluster[];
  /** The ids of those removed clusters. */
  readonly removed: readonly string[];
  /** The public keys of `key` and of the keys in the folder, except retired ones. No server can add to them. */
  readonly ownKeys: readonly string[];
  /** The names of policy keys that the CA has signed. Undefined unless the folder is that of a team. */
  readonly admins: readonly Admin[] | undefined;
  readonly isConfirmed: boolean;
  readonly timeout: Millis;
  readonly clock: MeshClock;
}

interface ContextOptions {
  /** The id of a cluster that must not be used as the server. */
  readonly excluding?: string;
  /** Whether a server that does not obey `--key` is read with the key of the folder. */
  readonly mayUseFolderKey?: boolean;
  /** Whether the certificate of a server's listed invitation may have expired. Only for a command that sends public data. */
  readonly acceptsExpired?: boolean;
}

/** Runs a command with a server that obeys the key, and reports what it throws. */
export async function withPolicyContext(
  command: string,
  flags: PolicyFlags,
  action: (context: PolicyContext) => Promise<ExitCode>,
  { excluding, mayUseFolderKey = false, acceptsExpired }: ContextOptions = {},
): Promise<ExitCode> {
  const parsed = allValid({
    timeout: parseTimeLimit('--timeout', flags.timeout ?? '15s'),
    agent: flags.http === undefined ? ok(undefined) : nodeAccess({ http: flags.http }, process.env),
    one: flags.http === undefined || flags.server === undefined ? ok(true) : err('give either --server or --http'),
    ca: flags.http === undefined || flags.ca === undefined ? ok(true) : err('--ca is for --server, not for --http'),
  });
  if (!parsed.ok) return misused(parsed.error);
  const { timeout, agent } = parsed.value;
  return attempt(command, async (ended) => {
    setMaxListeners(0, ended);
    // These three say all, and a folder that happens to be here may be that of another mesh.
    const isComplete = [flags.server, flags.ca, flags.key].every((flag) => flag !== undefined);
    const folder = isComplete ? flags.dir : await findMeshFolder(flags.dir);
    const hasList = folder !== undefined && existsSync(join(folder, CLUSTER_LIST));
    const caFile = flags.ca ?? (hasList ? join(folder, CA_CERTIFICATE) : undefined);
    if (!hasList && agent === undefined && (caFile === undefined || flags.server === undefined)) {
      throw noFolder(flags.dir);
    }
    const list = hasList ? await readClusterList(folder) : undefined;
    const key = await readPolicyKey(folder, flags.key);
    const ownKeys = [...new Set([publicKeyOf(key), ...(folder === undefined ? [] : await keysInFolder(folder))])];
    const team = folder === undefined ? undefined : await readAdmins(folder);
    // A block must not wait for the repair of that file.
    if (team?.problem !== undefined) warn(command, `warning: ${team.problem}`);
    const invited = list?.clusters ?? [];
    const refused = new Map(invited.filter(({ revoked }) => revoked).map(({ id }) => [id, 'it is revoked']));
    if (excluding !== undefined) refused.set(excluding, 'it is the cluster that this command is about; use another');
    const hasSpare = mayUseFolderKey && flags.key !== undefined && folder !== undefined;
    const spareKey = hasSpare ? await keyIn(join(folder, POLICY_KEY)) : undefined;
    const isNamed = adminName(publicKeyOf(key), team?.admins) !== undefined;
    const requirements = { key, spareKey, excluding, refused, acceptsExpired, isNamed };
    const opened =
      agent === undefined
        ? await openAuthServer(command, { caFile, list, named: flags.server }, requirements, ended)
        : await openAgent(agent, list?.mesh, requirements, ended);
    const isInUse = (publicKey: string): boolean => retirementOf(opened.directives, publicKey) === undefined;
    // Until a rotation is complete, policy.key is the retired key. A block must not wait for that.
    const isRotating = flags.key === undefined && folder !== undefined && !isInUse(publicKeyOf(key));
    const nextKey = isRotating ? await keyIn(join(folder, NEXT_POLICY_KEY)) : undefined;
    const context = {
      ...opened,
      command,
      folder,
      invited: invited.filter((cluster) => !isRemovedEntry(opened.directives, cluster)),
      removed: invited.filter((cluster) => isRemovedEntry(opened.directives, cluster)).map(({ id }) => id),
      key: nextKey !== undefined && opened.keys.includes(publicKeyOf(nextKey)) ? nextKey : key,
      ownKeys: ownKeys.filter(isInUse),
      admins: team?.admins,
      isConfirmed: flags.yes === true,
      timeout,
      ended,
    };
    const clockProblem = opened.server.clockProblem(opened.id);
    if (clockProblem !== undefined) warn(command, clockProblem);
    const fullness = fullnessWarning(opened.directives.size);
    if (fullness !== undefined) warn(command, `warning: ${fullness}`);
    return action({ ...context, clock: await meshClock(context, excluding) });
  });
}
