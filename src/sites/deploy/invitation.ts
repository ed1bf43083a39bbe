/** The site's invitation, in the folder of the mesh or in the agent's Secret. */
import type { X509Certificate } from 'node:crypto';
import { readCaCertificates } from '../../admin/folder/authority.ts';
import type { InvitedCluster } from '../../admin/folder/cluster-list.ts';
import { CA_KEY, CLUSTER_LIST, folderHas, invitationPath } from '../../admin/folder/files.ts';
import { readClusterList } from '../../admin/folder/list-file.ts';
import { readRecorded } from '../../admin/folder/recorded-certificates.ts';
import { readRemoval } from '../../admin/folder/removals.ts';
import type { InviteArguments } from '../../admin/invitation/arguments.ts';
import { draftInvitation } from '../../admin/invitation/draft.ts';
import { inviteCluster } from '../../admin/invitation/invite.ts';
import { type AdminInvocation, ErrorWithCommand } from '../../admin/invocation.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { printable } from '../../base/text.ts';
import { loadConfig } from '../../platform/config/load.ts';
import { formatProblem } from '../../platform/config/problem.ts';
import { MAX_BYTES } from '../../platform/files/limits.ts';
import { readIfExists } from '../../platform/files/read.ts';
import { issuerOf, validityOf } from '../../platform/security/certificate.ts';
import { parseCertificates } from '../../platform/security/credentials.ts';
import { podInput } from '../../preflight/settings.ts';
import type { FolderFacts } from './plan.ts';
import type { Member, Target } from './target.ts';

/** The port on which the agent listens in its pod, whatever the public port is. */
const POD_GOSSIP_PORT = 7_946;

/** @returns the member that an agent would be with this file, or an error message, safe to print */
export function memberIn(text: string): Result<Member & { readonly certificate: X509Certificate | undefined }, string> {
  const loaded = loadConfig(podInput({ MUSTER_CONFIG: 'muster.yaml' }, text));
  if (!loaded.ok) return err(loaded.error.slice(0, 1).map(formatProblem).join(''));
  const { mesh, nodeId: id, outbound, gossip } = loaded.value;
  const { host, port } = gossip.advertise;
  const certificate = parseCertificates(gossip.tls.cert ?? '')?.[0];
  if (outbound) return ok({ mesh, id, address: undefined, certificate });
  return port === 'bound' ? err('it is not an invitation') : ok({ mesh, id, address: { host, port }, certificate });
}

/**
 * Reads what the folder of the mesh has of the site, with the text of its invitation.
 *
 * @returns undefined if there is no such folder
 */
export async function readMeshFolder(
  { id, meshFolder: folder }: Target,
  { notice }: AdminInvocation,
): Promise<(FolderFacts & { readonly text: string | undefined }) | undefined> {
  if (!folderHas(folder, CLUSTER_LIST)) return undefined;
  const { mesh, clusters } = await readClusterList(folder, notice);
  const listed = clusters.find((each) => each.id === id);
  const removal = valueOf(await readRemoval(folder, id));
  const text = valueOf(await readIfExists(invitationPath(folder, id), MAX_BYTES.configuration));
  const member = text === undefined ? undefined : memberIn(text);
  const file = member?.ok
    ? ok({ ...member.value, isCurrent: await isCurrent(member.value.certificate, listed, folder) })
    : member;
  const entry = listed === undefined ? (removal === undefined ? 'none' : 'removed') : 'listed';
  return {
    mesh,
    hasCaKey: folderHas(folder, CA_KEY),
    hasPeer: clusters.some((each) => each.id !== id && each.address !== undefined && each.revoked !== true),
    entry: listed?.revoked === true ? 'revoked' : entry,
    file,
    text,
  };
}

/** Whether a certificate is that of the latest invitation. A renewal keeps its start and its key. */
async function isCurrent(
  certificate: X509Certificate | undefined,
  listed: InvitedCluster | undefined,
  folder: string,
): Promise<boolean> {
  if (certificate === undefined || listed === undefined) return false;
  const { from } = validityOf(certificate);
  const authorities = parseCertificates(valueOf(await readCaCertificates(folder))) ?? [];
  if (from !== Date.parse(listed.notBefore) || issuerOf(certificate, authorities, from) === undefined) return false;
  const recorded = await readRecorded(folder, listed.id, 'agent');
  return (
    recorded === undefined || validityOf(recorded).from !== from || recorded.publicKey.equals(certificate.publicKey)
  );
}

/** Returns a file like the site's first invitation, for the preflight. Its keys are never stored. */
export async function trialInvitation(target: Target, { localTime }: AdminInvocation): Promise<string> {
  return valueOf(await draftInvitation(target.meshFolder, argumentsOf(target), new Date(localTime())));
}

/** Invites a site that the folder of the mesh does not list, and returns its file. */
export async function invite(target: Target, invocation: AdminInvocation): Promise<string> {
  const { id, meshFolder } = target;
  const confirm: AdminInvocation['confirm'] = async (question) => {
    const answer = await invocation.confirm(question);
    if (answer !== 'unasked') return answer;
    // The invitation's own message would suggest --yes.
    throw new ErrorWithCommand(
      printable(
        `nothing was changed, because --yes does not answer that warning. Update ${meshFolder}, or confirm on a terminal`,
      ),
    );
  };
  const { config, notices } = valueOf(await inviteCluster(meshFolder, argumentsOf(target), { ...invocation, confirm }));
  invocation.say(
    printable(`Invited ${id}. Keep ${invitationPath(meshFolder, id)} secret, and commit the changes in ${meshFolder}.`),
  );
  for (const notice of notices) invocation.warn(notice);
  return config;
}

function argumentsOf({ id, address, meshFolder }: Target): InviteArguments {
  return {
    id,
    host: address?.host,
    gossipPort: address?.port,
    gossipBindPort: address && POD_GOSSIP_PORT,
    authHost: undefined,
    authPort: undefined,
    authBindPort: undefined,
    outbound: address === undefined,
    relays: undefined,
    noRelay: false,
    days: undefined,
    dir: meshFolder,
    output: invitationPath(meshFolder, id),
    secret: undefined,
    furtherKeys: [],
    mayDropKeys: false,
    keepsKeys: false,
    labels: { set: {}, dropped: [] },
    apiEndpoint: undefined,
    // The doubts of an invitation are about keys in use, so the --yes of a deployment does not answer them.
    isConfirmed: false,
    mustBeNew: true,
  };
}

function valueOf<Value>(result: Result<Value, string>): Value {
  if (!result.ok) throw new ErrorWithCommand(result.error);
  return result.value;
}
