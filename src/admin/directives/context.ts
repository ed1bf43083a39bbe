/**
 * What each operation with a policy key begins with: the folder, the key, and a server through which it reads and
 * sends.
 */
import type { KeyObject } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import type { Result } from '../../base/result.ts';
import { fullnessWarning } from '../../directives/capacity.ts';
import { retirementOf } from '../../directives/retirement.ts';
import { publicKeyOf } from '../../platform/security/user-key.ts';
import type { NodeAccess } from '../../remote/node-access.ts';
import type { Directive } from '../../store/directive.ts';
import { type Differences, differences, outdatedWarning } from '../differences.ts';
import { type Admin, adminName } from '../folder/admins.ts';
import { readAdmins } from '../folder/admins-file.ts';
import type { InvitedCluster } from '../folder/cluster-list.ts';
import { CLUSTER_LIST, folderHas, NEXT_POLICY_KEY, POLICY_KEY } from '../folder/files.ts';
import { keyIn, keysInFolder, readPolicyKey } from '../folder/keys.ts';
import { readClusterList } from '../folder/list-file.ts';
import { isShared } from '../folder/shared.ts';
import { type AdminInvocation, resultOf } from '../invocation.ts';
import type { Asking } from './ask-all.ts';
import { type MeshClock, meshClock } from './clock.ts';
import { type Connected, isRemovedEntry, openAgent, openAuthServerOrAgent } from './open-server.ts';

const DEFAULT_TIMEOUT_MS = 15_000;

/**
 * The mesh that an operation acts on, and how to reach it. Unless `folder` has a clusters.yaml, either `agent` or both
 * `server` and `caFile` are required.
 */
export interface MeshTarget {
  readonly folder: string | undefined;
  /** Reads the policy key. The default is the key in the folder. */
  readonly key?: (() => Promise<KeyObject>) | undefined;
  /**
   * The id or address of the auth server to use. The default is the first server in clusters.yaml that reaches most of
   * the mesh.
   */
  readonly server?: string | undefined;
  readonly caFile?: string | undefined;
  /** The agent to use in place of an auth server. */
  readonly agent?: NodeAccess | undefined;
  /**
   * The agent that MUSTER_HTTP names, or what is wrong with the variable. It is used only if the mesh has no auth
   * server.
   */
  readonly spareAgent?: Result<NodeAccess, readonly string[]> | undefined;
  /** Whether `spareAgent` is asked before the search for auth servers, which can take ten seconds. */
  readonly asksAgentFirst?: boolean;
  /** The user's command with `--http` added, which is suggested if no auth server can be used. */
  readonly commandWithAgent?: string | undefined;
  /** Whether changes are sent without a question. */
  readonly isConfirmed?: boolean | undefined;
  /** How long the operation waits for the clusters, in milliseconds. */
  readonly timeout?: number | undefined;
  /** Whether the operation continues in spite of a merge conflict in clusters.yaml. */
  readonly isUrgent?: boolean;
}

/** The result of an operation on a mesh. Its error is safe to print. */
export type MeshResult<Value> = Result<Value, string> & {
  /**
   * The directives that the operation has sent to its server. They may be in force even if the operation has failed.
   */
  readonly sent: readonly Directive[];
};

export interface PolicyContext extends Asking {
  readonly folder: string | undefined;
  /** The clusters in clusters.yaml, except removed clusters that an outdated copy of the file still lists. */
  readonly invited: readonly InvitedCluster[];
  /** The ids of the removed clusters that this copy of clusters.yaml still lists. */
  readonly removed: readonly string[];
  /**
   * The user's own public keys: the signing key and the keys in the folder, except retired keys. They come from this
   * machine, so no server can add a key.
   */
  readonly ownKeys: readonly string[];
  /** The administrators in admins.json whose entries the CA has signed. Undefined if the folder has no such file. */
  readonly admins: readonly Admin[] | undefined;
  /** The differences between the folder and the mesh when the operation began. */
  readonly differences: Differences;
  readonly isConfirmed: boolean;
  /** How long to wait for the clusters to confirm, in milliseconds. */
  readonly timeout: number;
  /**
   * Whether each confirmation from a cluster restarts the timeout. This is the case if the user has given no timeout.
   */
  readonly isPatient: boolean;
  readonly clock: MeshClock;
  /** The directives sent so far. Each is appended just before it is sent. */
  readonly sent: Directive[];
}

export interface ContextOptions {
  /** The id of a cluster that must not be used as the server. */
  readonly excluding?: string;
  /** Whether to fall back to the folder's key for reading from a server that does not obey the key of `--key`. */
  readonly mayUseFolderKey?: boolean;
  /**
   * Whether to accept an expired server certificate if it is from the invitation that clusters.yaml lists. Set this
   * only for a command that sends nothing but public data.
   */
  readonly acceptsExpired?: boolean;
}

/**
 * Runs an operation with a server that obeys the key, and closes the connections afterwards. An exception from the
 * operation is returned as an error result.
 */
export async function withMesh<Value>(
  target: MeshTarget,
  invocation: AdminInvocation,
  action: (context: PolicyContext) => Promise<Value>,
  options: ContextOptions = {},
): Promise<MeshResult<Value>> {
  const end = new AbortController();
  setMaxListeners(0, end.signal);
  const sent: Directive[] = [];
  const run = { ...invocation, ended: end.signal };
  const result = await resultOf(async () => action({ ...(await connect(target, run, options)), sent }));
  end.abort();
  return { ...result, sent };
}

async function connect(
  target: MeshTarget,
  run: Connected,
  { excluding, mayUseFolderKey = false, acceptsExpired }: ContextOptions,
): Promise<Omit<PolicyContext, 'sent'>> {
  const { folder, agent, caFile, server: named, commandWithAgent, spareAgent, asksAgentFirst } = target;
  const hasList = folder !== undefined && folderHas(folder, CLUSTER_LIST);
  const list = hasList ? await readClusterList(folder, run.notice, target.isUrgent) : undefined;
  const key = await (target.key?.() ?? readPolicyKey(folder));
  const ownKeys = [...new Set([publicKeyOf(key), ...(folder === undefined ? [] : await keysInFolder(folder))])];
  const team = folder === undefined ? undefined : await readAdmins(folder);
  // A damaged admins.json causes only a warning, because an urgent block must not wait for its repair.
  if (team?.problem !== undefined) run.warn(`warning: ${team.problem}`);
  const invited = list?.clusters ?? [];
  const refused = new Map(invited.filter(({ revoked }) => revoked).map(({ id }) => [id, 'it is revoked']));
  if (excluding !== undefined) refused.set(excluding, 'it is the cluster that this command is about; use another');
  const hasSpare = mayUseFolderKey && target.key !== undefined && folder !== undefined;
  const spareKey = hasSpare ? await keyIn(folder, POLICY_KEY) : undefined;
  const isNamed = adminName(publicKeyOf(key), team?.admins) !== undefined;
  const requirements = { key, spareKey, excluding, refused, acceptsExpired, isNamed };
  const sources = { folder, caFile, list, named, commandWithAgent, asksAgentFirst };
  const opened =
    agent === undefined
      ? await openAuthServerOrAgent(sources, spareAgent, requirements, run)
      : await openAgent(agent, list?.mesh, requirements, run);
  const isInUse = (publicKey: string): boolean => retirementOf(opened.directives, publicKey) === undefined;
  // During a rotation, policy.key is already retired, so sign with policy.next.key. An urgent block must not wait for
  // the rotation to finish.
  const isRotating = target.key === undefined && folder !== undefined && !isInUse(publicKeyOf(key));
  const nextKey = isRotating ? await keyIn(folder, NEXT_POLICY_KEY) : undefined;
  const clusters = invited.filter((cluster) => !isRemovedEntry(opened.directives, cluster));
  const keys = team?.admins?.map(({ publicKey }) => publicKey) ?? ownKeys;
  const found = differences({ clusters, keys }, opened.members, opened.directives, opened.keys);
  const outdated = outdatedWarning(found);
  if (outdated !== undefined && hasList && (await isShared(folder))) run.warn(outdated);
  const context = {
    ...run,
    ...opened,
    folder,
    invited: clusters,
    differences: found,
    removed: invited.filter((cluster) => isRemovedEntry(opened.directives, cluster)).map(({ id }) => id),
    key: nextKey !== undefined && opened.keys.includes(publicKeyOf(nextKey)) ? nextKey : key,
    ownKeys: ownKeys.filter(isInUse),
    admins: team?.admins,
    isConfirmed: target.isConfirmed === true,
    timeout: target.timeout ?? DEFAULT_TIMEOUT_MS,
    isPatient: target.timeout === undefined,
  };
  const clockProblem = opened.server.clockProblem(opened.id);
  if (clockProblem !== undefined) run.warn(clockProblem);
  const fullness = fullnessWarning(opened.directives.size);
  if (fullness !== undefined) run.warn(`warning: ${fullness}`);
  return { ...context, clock: await meshClock(context, excluding) };
}
