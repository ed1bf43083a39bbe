import { invariant } from '../../base/invariant.ts';
import { ok, type Result } from '../../base/result.ts';
import { readInvitingCa } from '../folder/authority.ts';
import { withCluster, withoutRevoked } from '../folder/cluster-list.ts';
import { CLUSTER_LIST } from '../folder/files.ts';
import { readPolicyKeys } from '../folder/keys.ts';
import { readClusterList } from '../folder/list-file.ts';
import type { InviteArguments } from './arguments.ts';
import { bootstrapPeersOf } from './bootstrap-peers.ts';
import { completed, listedReach } from './invitation.ts';
import { renderMemberConfig } from './member-config.ts';
import { newKeys } from './new-keys.ts';
import { offeredKeys } from './policy-keys.ts';

/**
 * Returns a file like that of a new cluster's invitation, to check settings against. It writes nothing and asks nobody,
 * so the keys in the file must never be installed.
 *
 * @returns the file, or an error message, safe to print
 */
export async function draftInvitation(
  folder: string,
  given: InviteArguments,
  now: Date,
): Promise<Result<string, string>> {
  const authority = await readInvitingCa(folder);
  if (!authority.ok) return authority;
  const folderKeys = await readPolicyKeys(folder);
  if (!folderKeys.ok) return folderKeys;
  const completion = completed(given, undefined, CLUSTER_LIST);
  if (!completion.ok) return completion;
  const invitation = completion.value;
  const list = await readClusterList(folder, () => undefined);
  const { mesh } = list;
  const request = { folder, mesh, listName: CLUSTER_LIST, given, invitation, asked: {}, now };
  const issued = await newKeys(authority.value, { ...request, former: undefined, removal: undefined });
  if (!issued.ok) return issued;
  const { keys, listed } = issued.value;
  invariant(keys !== undefined, 'new keys are at hand');
  const entry = { id: given.id, ...listedReach(invitation), ...listed };
  const membership = {
    mesh,
    peers: bootstrapPeersOf(withoutRevoked(withCluster(list, entry), given.id), entry),
    notAfter: new Date(listed.notAfter),
    policyKeys: offeredKeys(folderKeys.value, given),
    labels: given.labels.set,
    apiEndpoint: given.apiEndpoint ?? '',
  };
  return ok(renderMemberConfig(invitation, membership, keys));
}
