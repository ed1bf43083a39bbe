import { quote } from '../../base/text.ts';
import type { Authority } from '../../platform/security/authority.ts';
import type { ClusterList, InvitedCluster } from '../folder/cluster-list.ts';
import { invitationPath } from '../folder/files.ts';
import { withCommand } from '../invocation.ts';
import { namesOf } from '../names.ts';
import { DEFAULT_SECRET_NAME, type InviteArguments, type SecretTarget } from './arguments.ts';

/** The command that invites a cluster again, without its output file. */
export function renewalCommand(id: string, folder: string, secret: Pick<SecretTarget, 'name'> | undefined): string {
  if (secret === undefined) return `muster invite ${id}`;
  const name = secret.name === DEFAULT_SECRET_NAME ? '' : ` --secret-name ${secret.name}`;
  return `muster invite ${id} --secret-file ${shellWord(invitationPath(folder, `${id}-keys`))}${name}`;
}

/**
 * Returns the notice that the first reachable cluster of a mesh has no bootstrap peer but itself. It is shown with the
 * second reachable cluster's invitation, when there is an address to add.
 *
 * @param before the list without this invitation
 * @returns text that is safe to print
 */
export function bootstrapNotice(
  before: ClusterList,
  { id, dir }: Pick<InviteArguments, 'id' | 'dir'>,
  folder: string,
): string | undefined {
  const [first, second] = before.clusters.filter(({ outbound }) => !outbound);
  if (first === undefined || first.id === id || second !== undefined) return undefined;
  const message = `${first.id} was invited first, so its invitation names no agent to contact after a restart. That is fine if it keeps its state, as a sidecar, the chart and an agent with a lasting data folder do. Otherwise, add the address of ${id}`;
  return withCommand(message, updateCommand(first.id, dir, invitationPath(folder, first.id)));
}

/**
 * The notice that other clusters were invited with the previous address of a reachable cluster.
 *
 * @param clusters the list without this invitation
 * @returns text that is safe to print
 */
export function movedNotice(
  clusters: readonly InvitedCluster[],
  { id, address }: Pick<InvitedCluster, 'id' | 'address'>,
  dir: string | undefined,
  folder: string,
): string | undefined {
  const previous = clusters.find((each) => each.id === id)?.address;
  const others = clusters.map((each) => each.id).filter((other) => other !== id);
  const [first] = others;
  if (previous === undefined || address === undefined || previous === address || first === undefined) return undefined;
  const message = `${namesOf(others)} may still have ${previous}, the old address of ${id}, as a bootstrap peer. If a cluster has no other, update and install its invitation`;
  return withCommand(message, updateCommand(first, dir, invitationPath(folder, first)));
}

/**
 * Returns a notice, safe to print, if the invitation removes or reverts the API endpoint. The user may not expect that,
 * for example if an unset shell variable has made `--api-endpoint` empty.
 *
 * @param inFile the endpoint in the file that the invitation replaces
 */
export function endpointNotice(
  given: string | undefined,
  listed: string | undefined,
  inFile: string | undefined,
): string | undefined {
  if (given === '' && (listed ?? inFile) !== undefined) return 'removed the API endpoint';
  if (given !== undefined || listed === undefined || (inFile ?? listed) === listed) return undefined;
  return `the API endpoint is ${quote(listed)} again, as in clusters.yaml; change it with --api-endpoint`;
}

/** The command that writes a cluster's file again with the keys that it has. */
export function updateCommand(id: string, dir: string | undefined, output: string): string {
  const folder = dir === undefined ? '' : ` --dir ${shellWord(dir)}`;
  return `muster invite ${id} --keep-keys${folder} --output ${shellWord(output)}`;
}

/**
 * Returns an error message, safe to print, if the invitation would write private keys into the Helm values of a cluster
 * that keeps its keys in a Secret. Such values may be in Git.
 */
export function keysInValuesProblem(
  { id, secretName: name }: InvitedCluster,
  { secret }: InviteArguments,
  folder: string,
): string | undefined {
  if (name === undefined || secret !== undefined) return undefined;
  const message = `${id} has its keys in the Secret ${name}. Add --keep-keys to keep them, or delete its secretName in clusters.yaml to print new ones. To replace the Secret, run`;
  return withCommand(message, renewalCommand(id, folder, { name }));
}

/** Returns the notices, safe to print, that explain the consequences of replacing a cluster's keys. */
export function replacementNotices({ id, secretName }: InvitedCluster): readonly string[] {
  const rollback = `a Helm rollback to the old values locks ${id} out; --secret-file keeps keys out of Helm's history`;
  return [
    `replaced the keys of ${id}. To change only labels, policy keys, peers or relays, use --keep-keys`,
    `the old keys stop working as soon as any agent uses the new ones. Give them to the existing agent of ${id}, not to a second one such as a sidecar beside the chart`,
    `once the new keys are in use, ${secretName === undefined ? rollback : `the old Secret locks ${id} out`}`,
  ];
}

/** The notice that the list names another mesh than the CA. It is no error, because two meshes may share a CA. */
export function meshNotice(mesh: string, { certificate }: Authority): string | undefined {
  const [created = mesh] = certificate.subjectName.getField('O');
  if (created === mesh) return undefined;
  return `clusters.yaml names the mesh ${quote(mesh)}, but the CA is that of ${quote(created)}. Agents of different meshes refuse each other`;
}

export function shellWord(text: string): string {
  return /^[\w./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
