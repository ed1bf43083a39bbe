import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { err, ok, type Result } from '../../base/result.ts';
import { writePrivateFile } from '../../platform/files/write.ts';
import { readCaCertificates, readInvitingCa } from '../folder/authority.ts';
import { type InvitedCluster, withCluster, withoutRevoked } from '../folder/cluster-list.ts';
import { guardKeyFile } from '../folder/key-guard.ts';
import { type FolderKeys, readPolicyKeys } from '../folder/keys.ts';
import { type LockedList, whileListLocked } from '../folder/list-file.ts';
import { recordCertificates } from '../folder/recorded-certificates.ts';
import { readRemoval } from '../folder/removals.ts';
import { isInPublicValues, targetProblem } from '../folder/targets.ts';
import type { AdminInvocation } from '../invocation.ts';
import { bootstrapNotice, endpointNotice, movedNotice } from './advice.ts';
import { DEFAULT_SECRET_NAME, type InviteArguments } from './arguments.ts';
import { bootstrapPeersOf } from './bootstrap-peers.ts';
import type { InvitationKeys, KeyRequest } from './cluster-keys.ts';
import { exposedKeysProblem, redirectedFile } from './exposed-keys.ts';
import { foreignFileProblem } from './foreign-files.ts';
import { completed, listedReach, portNotices } from './invitation.ts';
import { keptKeys, unlistedProblem } from './kept-keys.ts';
import { changedLabels, labelNotices, labelsProblem } from './labels.ts';
import { renderMemberConfig, renderSecret, renderValues } from './member-config.ts';
import { newKeys } from './new-keys.ts';
import { nobodyToDialProblem, outboundNotices } from './outbound-advice.ts';
import { type Asked, askMesh, outdatedProblem } from './outdated.ts';
import { withOwnSettings } from './own-settings.ts';
import { changeOfKeys, checkKeysOfOthers, offeredKeys } from './policy-keys.ts';
import { readSharedValues } from './shared-values.ts';

/**
 * The settings that an earlier invitation may have written into the file of a removed cluster. A new cluster with the
 * same id must not inherit them.
 */
const OF_REMOVED_CLUSTER = ['cluster.labels', 'cluster.apiEndpoint', 'cluster.authUrl', 'relays', 'noRelay'];

export interface Invited {
  /** The cluster's new entry in the list. */
  readonly cluster: InvitedCluster;
  /** The configuration file of the cluster, or its Helm values if the keys are in a Secret. */
  readonly config: string;
  /** The notices to show to the person after the configuration. They are safe to print. */
  readonly notices: readonly string[];
}

type KeySource = (request: KeyRequest) => Promise<Result<InvitationKeys, string>>;

interface Inviting {
  /** The file that gets the private keys, unless they go to a terminal or a pipe, or stay in a Secret. */
  readonly keyFile: string | undefined;
  readonly now: Date;
  readonly asked: Asked;
  readonly invocation: AdminInvocation;
  readonly folderKeys: FolderKeys;
  readonly keysFor: KeySource;
}

/**
 * Issues the certificates of a cluster or keeps them, adds it to the list in the folder of the mesh, and writes the
 * files that the flags name.
 *
 * @returns what to print, or an error message, safe to print
 */
export async function inviteCluster(
  folder: string,
  given: InviteArguments,
  invocation: AdminInvocation,
): Promise<Result<Invited, string>> {
  const now = new Date(invocation.localTime());
  const source = await readKeySource(folder, given);
  if (!source.ok) return source;
  const policyKeys = await readPolicyKeys(folder);
  if (!policyKeys.ok) return policyKeys;
  const asked = await askMesh(folder, invocation);
  return whileListLocked(folder, invocation.notice, async (read) => {
    const problem = await targetProblem(given, folder);
    if (problem !== undefined) return err(problem);
    const locked = await read();
    if (!locked.ok) return locked;
    const listed = locked.value.list.clusters.find(({ id }) => id === given.id);
    const staysInSecret = given.keepsKeys && listed?.secretName !== undefined;
    const keyFile = given.secret?.file ?? (staysInSecret ? undefined : (given.output ?? (await redirectedFile(given))));
    const exposed = keyFile === undefined ? undefined : await exposedKeysProblem(keyFile, folder, given);
    if (exposed !== undefined) return err(exposed);
    const inviting = { keyFile, now, asked, invocation, folderKeys: policyKeys.value, keysFor: source.value };
    return addCluster(folder, locked.value, given, inviting);
  });
}

async function readKeySource(folder: string, { keepsKeys }: InviteArguments): Promise<Result<KeySource, string>> {
  if (keepsKeys) {
    const authorities = await readCaCertificates(folder);
    return authorities.ok ? ok(async (request) => keptKeys(authorities.value, request)) : authorities;
  }
  const authority = await readInvitingCa(folder);
  return authority.ok ? ok(async (request) => newKeys(authority.value, request)) : authority;
}

async function addCluster(
  folder: string,
  locked: LockedList,
  given: InviteArguments,
  { keyFile, now, asked, invocation, folderKeys, keysFor }: Inviting,
): Promise<Result<Invited, string>> {
  const { list, name: listName } = locked;
  const { id, output, mayDropKeys, keepsKeys } = given;
  const former = list.clusters.find((each) => each.id === id);
  if (keepsKeys && former === undefined) return err(unlistedProblem(id, listName));
  if (given.mustBeNew && former !== undefined) {
    return err(`somebody else has just invited ${id}, so nothing was changed. Run the command again`);
  }
  const completion = completed(given, former, listName);
  if (!completion.ok) return completion;
  const invitation = completion.value;
  const before = withoutRevoked(list, id);
  const labels = changedLabels(former?.labels, given.labels);
  const apiEndpoint = given.apiEndpoint ?? former?.publishedApiEndpoint ?? '';
  const problem = nobodyToDialProblem(before, invitation) ?? labelsProblem(labels, apiEndpoint, invitation.outbound);
  if (problem !== undefined) return err(problem);
  const removal = await readRemoval(folder, id);
  if (!removal.ok) return removal;
  const { mesh } = list;
  const found = await keysFor({
    folder,
    mesh,
    listName,
    given,
    invitation,
    former,
    removal: removal.value,
    asked,
    now,
  });
  if (!found.ok) return found;
  const foreign = await foreignFileProblem(given, mesh);
  if (foreign !== undefined) return err(foreign);
  const { keys: clusterKeys, listed, unrecorded } = found.value;
  const entry = {
    id,
    ...listedReach(invitation),
    ...listed,
    ...(Object.keys(labels).length > 0 && { labels }),
    ...(apiEndpoint !== '' && { publishedApiEndpoint: apiEndpoint }),
  };
  const after = withoutRevoked(withCluster(list, entry), id);
  const policyKeys = offeredKeys(folderKeys, given);
  const peers = bootstrapPeersOf(after, entry);
  const membership = { mesh, peers, notAfter: new Date(listed.notAfter), policyKeys, labels, apiEndpoint };
  const fresh =
    clusterKeys && listed.secretName === undefined
      ? renderMemberConfig(invitation, membership, clusterKeys)
      : renderValues(invitation, { name: listed.secretName ?? DEFAULT_SECRET_NAME }, membership);
  const replaced = [
    ...(mayDropKeys ? ['policy.keys'] : []),
    ...(given.apiEndpoint === '' ? ['cluster.apiEndpoint'] : []),
    ...given.labels.dropped.map((key) => `cluster.labels.${key}`),
    ...(former === undefined && removal.value !== undefined ? OF_REMOVED_CLUSTER : []),
  ];
  const ids = list.clusters.map((each) => each.id);
  const shared = keepsKeys && output !== undefined ? await readSharedValues(folder, output, id, ids) : undefined;
  const own = output === undefined ? undefined : await withOwnSettings(fresh, output, former, replaced, shared?.keeps);
  const config = own?.config ?? fresh;
  const kept = Object.entries(own?.labels ?? {}).filter(
    ([key]) => !replaced.some((path) => ['cluster.labels', `cluster.labels.${key}`].includes(path)),
  );
  const planned = {
    clusters: list.clusters,
    keys: policyKeys,
    labels: { ...Object.fromEntries(kept), ...labels },
    previousLabels: own?.labels ?? {},
    isRevoked: listed.revoked === true,
    isTeam: folderKeys.admins !== undefined,
  };
  const keys = changeOfKeys(folderKeys, given, { listed: former?.policyKeys, inFile: own?.policyKeys ?? [] });
  if (!keys.ok) return keys;
  const lacking = checkKeysOfOthers(folderKeys, given, keys.value.listed, before.clusters);
  if (!lacking.ok) return lacking;
  const outdated = await outdatedProblem(asked, planned, given, invocation);
  if (outdated !== undefined) return err(outdated);
  const ignored = keyFile === undefined ? ok(undefined) : await guardKeyFile(keyFile, folder);
  if (!ignored.ok) return ignored;
  const cluster = { ...entry, ...keys.value.listed };
  const written = await locked.write(withCluster(list, cluster), id);
  if (!written.ok) return written;
  const sharedNotices = shared?.notices() ?? [];
  const notices = [
    ...found.value.notices,
    ...(invitation.outbound ? [] : [...portNotices(invitation), bootstrapNotice(before, given, folder)]),
    ...outboundNotices(before, after, invitation),
    keys.value.notice,
    ignored.value,
    ...labelNotices(given.labels, former?.labels, own?.labels),
    endpointNotice(given.apiEndpoint, former?.publishedApiEndpoint, own?.apiEndpoint),
    ...(sharedNotices.length > 0 ? sharedNotices : [own?.notice]),
    movedNotice(before.clusters, entry, given.dir, folder),
    lacking.value,
  ];
  // Create the folder for public values, which a clone lacks while it is empty. If that fails, the write below reports
  // the error.
  if (output && isInPublicValues(output, folder))
    await mkdir(dirname(output), { recursive: true }).catch(() => undefined);
  const { secret } = given;
  const files = [
    ...(output === undefined ? [] : [{ path: output, text: config }]),
    ...(secret && clusterKeys ? [{ path: secret.file, text: renderSecret(id, mesh, secret, clusterKeys) }] : []),
  ];
  // If a write fails, only the list can be restored, and an overwritten file may have been the only copy of its keys.
  // So write the Secret last if the keys are new, and first if they are kept.
  for (const { path, text } of keepsKeys ? files.toReversed() : files) {
    const saved = await writePrivateFile(path, text);
    if (saved.ok) continue;
    const restored = await locked.restore();
    return err(restored.ok ? saved.error : `${saved.error}; ${restored.error}`);
  }
  if (Object.keys(unrecorded).length > 0) notices.push(await recordCertificates(folder, id, unrecorded));
  return ok({ cluster, config, notices: notices.filter((notice) => notice !== undefined) });
}
