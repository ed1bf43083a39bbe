import { fchmodSync, fstatSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { AUTH_IDENTITY } from '../../base/node-identity.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { type InviteArguments, type InviteFlags, parseInviteFlags } from '../../cli/invite/flags.ts';
import { MAX_BYTES } from '../../files/limits.ts';
import { whileLocked } from '../../files/lock.ts';
import { readIfExists } from '../../files/read.ts';
import { replaceLocked, writePrivateFile } from '../../files/write.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { type Authority, daysProblem, issueCertificate, readAuthority, validityOf } from '../../security/authority.ts';
import { failed, misused, warn } from '../../terminal/complain.ts';
import { standardOutput } from '../../terminal/standard-output.ts';
import {
  editClusterList,
  type InvitedCluster,
  parseClusterList,
  withCluster,
  withoutRevoked,
} from '../folder/cluster-list.ts';
import { CA_CERTIFICATE, CA_KEY, CLUSTER_LIST, type FolderKeys, findFolder, readPolicyKeys } from '../folder/create.ts';
import { warnOfSlips } from '../folder/list-warnings.ts';
import { recordCertificates } from '../folder/recorded-certificates.ts';
import { readRemoval } from '../folder/removals.ts';
import { targetProblem } from '../folder/targets.ts';
import { bootstrapNotice, keysInValuesProblem, meshNotice } from './advice.ts';
import { bootstrapPeersOf } from './bootstrap-peers.ts';
import { completed, listedReach, portNotices } from './invitation.ts';
import { changedLabels, labelNotices, labelsProblem } from './labels.ts';
import { type Membership, renderMemberConfig, renderSecret, renderValues } from './member-config.ts';
import { obeyedKeysProblem } from './obeyed-keys.ts';
import { nobodyToDialProblem, outboundNotices } from './outbound-advice.ts';
import { withOwnSettings } from './own-settings.ts';
import { changeOfKeys, offeredKeys } from './policy-keys.ts';

const COMMAND = 'muster invite';
const STANDARD_OUTPUT = 1;
const OWNER_ONLY = 0o600;
/** The hosts in the certificate of an outbound auth server: people reach it directly only on its machine, or by `kubectl port-forward`. */
const OWN_MACHINE = ['localhost', '127.0.0.1'];
/** What an invitation may have written into the file of a removed cluster. A new cluster with its name must not inherit that. */
const OF_REMOVED_CLUSTER = ['cluster.labels', 'cluster.authUrl', 'relays', 'noRelay'];

/** What `muster invite` prints. */
interface Invited {
  /** The configuration file of the cluster, or its Helm values if the keys are in a Secret. */
  readonly config: string;
  /** For standard error, safe to print. */
  readonly notices: readonly string[];
}

/** `muster invite`: issues a certificate for a cluster and prints or writes its configuration file. */
export async function runInvite(id: string, flags: InviteFlags): Promise<ExitCode> {
  const parsed = parseInviteFlags(id, flags);
  if (!parsed.ok) return misused(parsed.error);
  const folder = flags.dir === undefined ? await findFolder('.') : ok(flags.dir);
  if (!folder.ok) return misused([folder.error]);
  const invited = await inviteCluster(folder.value, parsed.value, new Date());
  if (!invited.ok) return failed(COMMAND, invited.error);
  const { config, notices } = invited.value;
  const { output, secret } = parsed.value;
  if (output === undefined) {
    if (secret === undefined) printWithKeys(id, config);
    else standardOutput().write(config);
  }
  for (const notice of notices) warn(COMMAND, notice);
  return ExitCode.ok;
}

function printWithKeys(id: string, config: string): void {
  const output = standardOutput();
  const isProtected = protectOutput();
  output.write(config);
  if (output.terminal) warn(COMMAND, `this contains a private key. Add "--output ${id}.yaml" to write it to a file`);
  else if (!isProtected) warn(COMMAND, 'the output contains a private key, and others may read this file');
}

/**
 * Issues the certificates of a cluster, adds it to the list in the folder of the mesh, and writes the files that the flags name.
 *
 * @returns what to print, or an error message, safe to print
 */
export async function inviteCluster(
  folder: string,
  given: InviteArguments,
  now: Date,
): Promise<Result<Invited, string>> {
  const certificate = await readRequired(join(folder, CA_CERTIFICATE), MAX_BYTES.credentials);
  const key = await readRequired(join(folder, CA_KEY), MAX_BYTES.credentials);
  if (!certificate.ok) return certificate;
  if (!key.ok) return key;
  const authority = await readAuthority({ certificate: certificate.value, key: key.value });
  if (!authority.ok) return err(`${printable(folder)}: ${authority.error}`);
  const policyKeys = await readPolicyKeys(folder);
  if (!policyKeys.ok) return policyKeys;
  if (policyKeys.value.admins !== undefined) {
    const problem = await obeyedKeysProblem(folder, given, offeredKeys(policyKeys.value, given));
    if (problem !== undefined) return err(problem);
  }
  const listPath = join(folder, CLUSTER_LIST);
  const authorities = certificate.value.replaceAll('\r\n', '\n');
  return whileLocked(listPath, async () => {
    const problem = await targetProblem(given, folder);
    return problem === undefined
      ? addCluster(listPath, given, now, { ...authority.value, authorities, folderKeys: policyKeys.value })
      : err(problem);
  });
}

/** @param authority with the certificates of `ca.crt`, which may have several */
async function addCluster(
  listPath: string,
  given: InviteArguments,
  now: Date,
  authority: Authority & Pick<Membership, 'authorities'> & { readonly folderKeys: FolderKeys },
): Promise<Result<Invited, string>> {
  const listText = await readRequired(listPath, MAX_BYTES.clusterList);
  if (!listText.ok) return listText;
  warnOfSlips(listPath, listText.value);
  const list = parseClusterList(listText.value);
  if (!list.ok) return err(`${printable(listPath)} ${list.error}`);

  const former = list.value.clusters.find((cluster) => cluster.id === given.id);
  const completion = completed(given, former, printable(listPath));
  if (!completion.ok) return completion;
  const invitation = completion.value;
  const { id, days } = invitation;
  const before = withoutRevoked(list.value, id);
  const labels = changedLabels(former?.labels, given.labels);
  const problem =
    (former && (keysInValuesProblem(former, given) ?? datesProblem(former, days, now, listPath))) ??
    nobodyToDialProblem(before, invitation) ??
    labelsProblem(labels, invitation.outbound) ??
    daysProblem(days, now, authority);
  if (problem !== undefined) return err(problem);
  const removal = await readRemoval(dirname(listPath), id);
  if (!removal.ok) return removal;
  const { refusedUpTo, revoked: wasRevoked } = removal.value ?? {};
  const earlier = [former?.notBefore, refusedUpTo].flatMap((time) => (time === undefined ? [] : [Date.parse(time)]));
  const validity = validityOf(days, now, new Date(Math.max(0, ...earlier)));
  const start = validity.notBefore.toISOString();
  const lateStart = `${id} was removed, and only certificates from ${start} on are accepted: check the clock of this machine`;
  if (validity.notBefore >= validity.notAfter) return err(lateStart);
  const revoked = former === undefined ? wasRevoked : former.revoked;
  const { mesh } = list.value;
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
  const after = withoutRevoked(withCluster(list.value, entry), id);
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
  const keys = changeOfKeys(folderKeys, given, { listed: former?.policyKeys, inFile: own?.policyKeys ?? [] });
  if (!keys.ok) return keys;
  const extended = withCluster(list.value, { ...entry, ...keys.value.listed });
  const extendedText = editClusterList(listText.value, extended, id);
  const written = await replaceLocked(listPath, listText.value, extendedText);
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
  // The file with the keys comes last because only the list can be restored: the former file may be the only copy of its keys.
  let saved = output === undefined ? ok(undefined) : await writePrivateFile(output, config);
  if (saved.ok && secret) saved = await writePrivateFile(secret.file, renderSecret(id, secret, membership));
  if (saved.ok) {
    const certificates = { agent: issued.certificate, authServer: auth.certificate };
    notices.push(await recordCertificates(dirname(listPath), id, certificates));
    return ok({ config, notices: notices.filter((notice) => notice !== undefined) });
  }
  const restored = await replaceLocked(listPath, extendedText, listText.value);
  return err(restored.ok ? saved.error : `${saved.error}; ${restored.error}`);
}

/** Returns an error message if the dates of the last invitation would give a certificate that is not valid now. */
function datesProblem(
  { id, notBefore }: InvitedCluster,
  days: number,
  now: Date,
  listPath: string,
): string | undefined {
  const entry = `of ${id} in ${printable(listPath)}`;
  if (Date.parse(notBefore) >= now.getTime()) {
    return `notBefore ${entry} is in the future, ${notBefore}: correct it, or the clock of this machine`;
  }
  return days < 1 ? `--days is required, because notAfter ${entry} is not a day after notBefore` : undefined;
}

async function readRequired(path: string, maxBytes: number): Promise<Result<string, string>> {
  const text = await readIfExists(path, maxBytes);
  if (!text.ok) return text;
  return text.value === undefined ? err(`${printable(path)} does not exist`) : ok(text.value);
}

/**
 * Gives only the owner access to the file that standard output is redirected to, since the shell usually lets others read it.
 *
 * @returns whether nobody else can read the file now, or standard output is no file
 */
function protectOutput(): boolean {
  const output = fstatSync(STANDARD_OUTPUT);
  if (!output.isFile() || (output.mode & 0o077) === 0) return true;
  try {
    fchmodSync(STANDARD_OUTPUT, OWNER_ONLY);
    return true;
  } catch {
    return false;
  }
}
