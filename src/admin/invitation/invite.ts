import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { HOUR_MS } from '../../base/duration.ts';
import { AUTH_IDENTITY } from '../../base/node-identity.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { writePrivateFile } from '../../files/write.ts';
import { refusedUpTo as refusedInMesh } from '../../policy/revocation.ts';
import { type Authority, daysProblem, issueCertificate, validityOf } from '../../security/authority.ts';
import { readInvitingCa } from '../folder/authority.ts';
import { type InvitedCluster, withCluster, withoutRevoked } from '../folder/cluster-list.ts';
import { type FolderKeys, readPolicyKeys } from '../folder/keys.ts';
import { type LockedList, whileListLocked } from '../folder/list-file.ts';
import { recordCertificates } from '../folder/recorded-certificates.ts';
import { readRemoval } from '../folder/removals.ts';
import { isInPublicValues, targetProblem } from '../folder/targets.ts';
import type { AdminInvocation } from '../invocation.ts';
import { bootstrapNotice, keysInValuesProblem, meshNotice } from './advice.ts';
import type { InviteArguments } from './arguments.ts';
import { bootstrapPeersOf } from './bootstrap-peers.ts';
import { completed, listedReach, portNotices } from './invitation.ts';
import { changedLabels, labelNotices, labelsProblem } from './labels.ts';
import { type Membership, renderMemberConfig, renderSecret, renderValues } from './member-config.ts';
import { nobodyToDialProblem, outboundNotices } from './outbound-advice.ts';
import { type Asked, askMesh, outdatedProblem } from './outdated.ts';
import { withOwnSettings } from './own-settings.ts';
import { changeOfKeys, offeredKeys } from './policy-keys.ts';

/** The hosts in the certificate of an outbound auth server: people reach it directly only on its machine, or by `kubectl port-forward`. */
const OWN_MACHINE = ['localhost', '127.0.0.1'];
/** What an invitation may have written into the file of a removed cluster. A new cluster with its name must not inherit that. */
const OF_REMOVED_CLUSTER = ['cluster.labels', 'cluster.authUrl', 'relays', 'noRelay'];

export interface Invited {
  /** Its new entry in the list. */
  readonly cluster: InvitedCluster;
  /** The configuration file of the cluster, or its Helm values if the keys are in a Secret. */
  readonly config: string;
  /** For the person, after the configuration. Safe to print. */
  readonly notices: readonly string[];
}

/**
 * Issues the certificates of a cluster, adds it to the list in the folder of the mesh, and writes the files that the flags name.
 *
 * @returns what to print, or an error message, safe to print
 */
export async function inviteCluster(
  folder: string,
  given: InviteArguments,
  invocation: AdminInvocation,
): Promise<Result<Invited, string>> {
  const now = new Date(invocation.localTime());
  const authority = await readInvitingCa(folder);
  if (!authority.ok) return authority;
  const policyKeys = await readPolicyKeys(folder);
  if (!policyKeys.ok) return policyKeys;
  const asked = await askMesh(folder, invocation);
  return whileListLocked(folder, invocation.notice, async (read) => {
    const problem = await targetProblem(given, folder);
    if (problem !== undefined) return err(problem);
    const locked = await read();
    if (!locked.ok) return locked;
    const issuer = { ...authority.value, folderKeys: policyKeys.value };
    return addCluster(folder, locked.value, given, { now, asked, invocation }, issuer);
  });
}

/** @param authority with the certificates of `ca.crt`, which may have several */
async function addCluster(
  folder: string,
  locked: LockedList,
  given: InviteArguments,
  { now, asked, invocation }: { readonly now: Date; readonly asked: Asked; readonly invocation: AdminInvocation },
  authority: Authority & Pick<Membership, 'authorities'> & { readonly folderKeys: FolderKeys },
): Promise<Result<Invited, string>> {
  const { list } = locked;
  const former = list.clusters.find((each) => each.id === given.id);
  const completion = completed(given, former, locked.name);
  if (!completion.ok) return completion;
  const invitation = completion.value;
  const { id, days } = invitation;
  const before = withoutRevoked(list, id);
  const labels = changedLabels(former?.labels, given.labels);
  const problem =
    (former && (keysInValuesProblem(former, given) ?? datesProblem(former, days, now, locked.name))) ??
    nobodyToDialProblem(before, invitation) ??
    labelsProblem(labels, invitation.outbound) ??
    daysProblem(days, now, authority);
  if (problem !== undefined) return err(problem);
  const removal = await readRemoval(folder, id);
  if (!removal.ok) return removal;
  const { refusedUpTo, revoked: wasRevoked } = removal.value ?? {};
  const earlier = [former?.notBefore, refusedUpTo].flatMap((time) => (time === undefined ? [] : [Date.parse(time)]));
  const validity = validityOf(days, now, new Date(Math.max(0, ...earlier, ...startsInMesh(asked, id, now))));
  const start = validity.notBefore.toISOString();
  const lateStart = `${id} was removed, and only certificates from ${start} on are accepted: check the clock of this machine`;
  if (validity.notBefore >= validity.notAfter) return err(lateStart);
  const revoked = former === undefined ? wasRevoked : former.revoked;
  const { mesh } = list;
  const issued = await issueCertificate(authority, { mesh, id }, validity);
  const host = invitation.outbound ? OWN_MACHINE : invitation.authHost;
  const auth = await issueCertificate(authority, { mesh, id, identity: AUTH_IDENTITY, host }, validity);
  const entry = {
    id,
    ...listedReach(invitation),
    notBefore: start,
    notAfter: validity.notAfter.toISOString(),
    ...(given.secret && { secretName: given.secret.name }),
    ...(revoked && { revoked }),
    ...(Object.keys(labels).length > 0 && { labels }),
  };
  const after = withoutRevoked(withCluster(list, entry), id);
  const peers = bootstrapPeersOf(after, entry);
  const { authorities, folderKeys } = authority;
  const policyKeys = offeredKeys(folderKeys, given);
  const membership = {
    mesh,
    peers,
    issued,
    auth,
    notAfter: validity.notAfter,
    authorities,
    policyKeys,
    labels,
  };
  const { secret, output, mayDropKeys } = given;
  const fresh = secret ? renderValues(invitation, secret, membership) : renderMemberConfig(invitation, membership);
  const replaced = [
    ...(mayDropKeys ? ['policy.keys'] : []),
    ...given.labels.dropped.map((key) => `cluster.labels.${key}`),
    ...(former === undefined && removal.value !== undefined ? OF_REMOVED_CLUSTER : []),
  ];
  const own = output === undefined ? undefined : await withOwnSettings(fresh, output, former, replaced);
  const config = own?.config ?? fresh;
  const kept = Object.entries(own?.labels ?? {}).filter(
    ([key]) => !replaced.some((path) => ['cluster.labels', `cluster.labels.${key}`].includes(path)),
  );
  const planned = {
    clusters: list.clusters,
    keys: policyKeys,
    labels: { ...Object.fromEntries(kept), ...labels },
    isTeam: folderKeys.admins !== undefined,
  };
  const keys = changeOfKeys(folderKeys, given, { listed: former?.policyKeys, inFile: own?.policyKeys ?? [] });
  if (!keys.ok) return keys;
  const outdated = await outdatedProblem(asked, planned, given, invocation);
  if (outdated !== undefined) return err(outdated);
  const cluster = { ...entry, ...keys.value.listed };
  const written = await locked.write(withCluster(list, cluster), id);
  if (!written.ok) return written;
  const notices = [
    meshNotice(mesh, authority),
    ...(invitation.outbound ? [] : [...portNotices(invitation), bootstrapNotice(before, given)]),
    ...outboundNotices(before, after, invitation),
    refusedUpTo !== undefined && validity.notBefore > now ? lateStart : undefined,
    revoked && `${id} is revoked. To readmit it with these keys, run "muster revoke --undo ${id}"`,
    keys.value.notice,
    ...labelNotices(given.labels, former?.labels, own?.labels),
    own?.notice,
  ];
  // Git keeps no empty folder. If it cannot be created, the write reports that.
  if (output && isInPublicValues(output, folder))
    await mkdir(dirname(output), { recursive: true }).catch(() => undefined);
  // The file with the keys comes last because only the list can be restored: the former file may be the only copy of its keys.
  let saved = output === undefined ? ok(undefined) : await writePrivateFile(output, config);
  if (saved.ok && secret) saved = await writePrivateFile(secret.file, renderSecret(id, secret, membership));
  if (saved.ok) {
    const certificates = { agent: issued.certificate, authServer: auth.certificate };
    notices.push(await recordCertificates(folder, id, certificates));
    return ok({ cluster, config, notices: notices.filter((notice) => notice !== undefined) });
  }
  const restored = await locked.restore();
  return err(restored.ok ? saved.error : `${saved.error}; ${restored.error}`);
}

/** A new certificate must start after these, also if the list lacks them. No server can move its start into the future. */
function startsInMesh({ mesh }: Asked, id: string, now: Date): readonly number[] {
  const used = Date.parse(mesh?.members.find((each) => each.id === id)?.certificateIssuedAt ?? '');
  const starts = mesh === undefined ? [] : [used, refusedInMesh(mesh.directives, id)];
  return starts.map((time) => Math.floor(time / 1_000) * 1_000).filter((time) => time < now.getTime() - HOUR_MS / 2);
}

/** Returns an error message if the dates of the last invitation would give a certificate that is not valid now. */
function datesProblem(
  { id, notBefore }: InvitedCluster,
  days: number,
  now: Date,
  listName: string,
): string | undefined {
  const entry = `of ${id} in ${listName}`;
  if (Date.parse(notBefore) >= now.getTime()) {
    return `notBefore ${entry} is in the future, ${notBefore}: correct it, or the clock of this machine`;
  }
  return days < 1 ? `--days is required, because notAfter ${entry} is not a day after notBefore` : undefined;
}
