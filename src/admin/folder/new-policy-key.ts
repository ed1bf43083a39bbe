import { join } from 'node:path';
import { shortKey } from '../../base/metadata.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { ExplainedError, errorMessage, printable, short } from '../../base/text.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { whileLocked } from '../../platform/files/lock.ts';
import { codeOf, fileErrorReason, readIfExists } from '../../platform/files/read.ts';
import { replaceLocked } from '../../platform/files/write.ts';
import { newUserKey } from '../../platform/security/user-key.ts';
import { type AdminInvocation, resultOf } from '../invocation.ts';
import { type InvitedCluster, parseClusterList } from './cluster-list.ts';
import { CLUSTER_LIST, folderHas, isTeamFolder, NEXT_POLICY_KEY, POLICY_KEY } from './files.ts';
import { createIgnoredKey } from './key-guard.ts';
import { keysInFolder } from './keys.ts';
import { editClusterList } from './list-text.ts';
import { warnOfSlips } from './list-warnings.ts';

/** Where to create a policy key: in the folder of a mesh, or in a named file if the mesh has no folder. */
type KeyPlace = { readonly folder: string; readonly isNext: boolean } | { readonly file: string };

interface CreatedKey {
  readonly path: string;
  readonly publicKey: string;
  /** The public keys that the folder had before. */
  readonly previous: readonly string[];
  /** Whether the new key is `policy.next.key` in a folder that already has a `policy.key`. */
  readonly hasFormer: boolean;
}

/** Creates a policy key. It never overwrites a file. */
export async function createPolicyKey(
  place: KeyPlace,
  invocation: AdminInvocation,
): Promise<Result<CreatedKey, string>> {
  const { folder, isNext } = 'file' in place ? { folder: undefined, isNext: false } : place;
  const path = 'file' in place ? place.file : join(place.folder, isNext ? NEXT_POLICY_KEY : POLICY_KEY);
  return resultOf(async () => {
    const hasFormer = isNext && folderHas(folder, POLICY_KEY);
    const previous = folder === undefined ? [] : await keysInFolder(folder);
    const { pem, publicKey } = newUserKey();
    const notice = await createIgnoredKey(path, pem).catch((error: unknown) => {
      if (error instanceof ExplainedError) throw error;
      if (codeOf(error) !== 'EEXIST') throw new ExplainedError(`${path} cannot be written: ${fileErrorReason(error)}`);
      const replacing = folder === undefined ? 'name another file' : 'to replace it, begin with --next';
      const next = isNext ? '"muster policy rotate" puts it to use' : replacing;
      throw new ExplainedError(
        `${path} exists, and is never overwritten; ${next}. "muster key show" prints its public key`,
      );
    });
    if (notice !== undefined) invocation.notice(notice);
    if (folder !== undefined && !isTeamFolder(folder)) await listNewPolicyKey(folder, publicKey, isNext, invocation);
    return { path, publicKey, previous, hasFormer };
  });
}

/**
 * Appends a key from `muster policy init` to `policyKeys` of each cluster in clusters.yaml, so that invitations may
 * replace the earlier keys with it.
 */
export async function listNewPolicyKey(
  folder: string,
  key: string,
  isNext: boolean,
  { warn, notice }: AdminInvocation,
): Promise<void> {
  const path = join(folder, CLUSTER_LIST);
  const withKey = (cluster: InvitedCluster) => ({ ...cluster, policyKeys: [...(cluster.policyKeys ?? []), key] });
  const append = async (): Promise<Result<unknown, string>> => {
    const text = await readIfExists(path, MAX_BYTES.clusterList);
    if (!text.ok || text.value === undefined) return text;
    warnOfSlips(path, text.value, notice);
    const list = parseClusterList(text.value);
    if (!list.ok) return err(`it ${list.error}`);
    if (list.value.clusters.length === 0) return ok(undefined);
    const previous = [...new Set(list.value.clusters.flatMap(({ policyKeys = [] }) => policyKeys))];
    if (!isNext && previous.length > 0) {
      const remedy =
        'If that key is lost and not stolen, see "Recover from a lost or stolen key" in docs/operate/certificates.md';
      warn(
        `new invitations take away the policy key ${short(previous.map(shortKey).join(', '))}, and all that it has signed. ${remedy}`,
      );
    }
    const clusters = list.value.clusters.map(withKey);
    return replaceLocked(path, text.value, editClusterList(text.value, { ...list.value, clusters }));
  };
  const problem = await whileLocked(path, append).then(
    (result) => (result.ok ? undefined : result.error),
    errorMessage,
  );
  if (problem === undefined) return;
  const effect = '"muster invite" will need --drop-policy-keys to remove the old key';
  warn(`${printable(path)} was not updated, so ${effect}: ${problem}`);
}
