/**
 * Asks the mesh before an invitation, because an outdated clone would undo what colleagues have done. The mesh cannot
 * reveal an invitation that is neither pushed nor installed, or relays and ports that were changed with `--keep-keys`.
 */

import { setMaxListeners } from 'node:events';
import { shortKey } from '../../base/metadata.ts';
import { short, visible } from '../../base/text.ts';
import { publicKeyOf } from '../../platform/security/user-key.ts';
import { NOT_OBEYED } from '../../remote/auth-server/policy-server.ts';
import { type Differences, differences, outdatedWarning } from '../differences.ts';
import { summaryOfDirective } from '../directives/contents.ts';
import { type Opened, openAuthServer } from '../directives/open-server.ts';
import type { InvitedCluster } from '../folder/cluster-list.ts';
import { ADMINS, CLUSTER_LIST, FIRST_POLICY, folderHas, isTeamFolder, POLICY_KEY } from '../folder/files.ts';
import { keyIn } from '../folder/keys.ts';
import { readClusterList } from '../folder/list-file.ts';
import { isShared } from '../folder/shared.ts';
import type { AdminInvocation } from '../invocation.ts';
import { namesOf } from '../names.ts';
import type { InviteArguments } from './arguments.ts';
import type { Labels } from './labels.ts';

const TEAM_MS = 6_000;
/**
 * How long an invitation waits for the mesh if its folder is in Git and has no administrators. The time is short,
 * because scripts invite from such a folder and expect no wait.
 */
const CLONE_MS = 2_500;

export interface Asked {
  /** What a server has reported of the mesh. It is absent if the folder is not shared, or no server has responded. */
  readonly mesh?: Pick<Opened, 'keys' | 'members' | 'directives'>;
  /** A warning, safe to print, that the mesh does not obey the folder's policy key. */
  readonly doubt?: string;
}

/**
 * Asks the mesh for its state if the folder may be one of several clones. If no server can be asked, that causes only a
 * warning: an invitation must also work for a mesh that is down. A mesh without sign-in has no server to ask, so there
 * is no warning unless a server responds or the folder shows that the mesh has sign-in.
 */
export async function askMesh(folder: string, invocation: AdminInvocation): Promise<Asked> {
  // Ignore a damaged list here, because the invitation itself reports it.
  const list = (await isShared(folder)) && (await readClusterList(folder, () => undefined).catch(() => undefined));
  if (!list) return {};
  const key = await keyIn(folder, POLICY_KEY);
  const ended = new AbortController();
  const limit = setTimeout(() => ended.abort(), isTeamFolder(folder) ? TEAM_MS : CLONE_MS);
  setMaxListeners(0, ended.signal);
  const refused = new Map(list.clusters.filter(({ revoked }) => revoked).map((each) => [each.id, 'it is revoked']));
  const passedOver: string[] = [];
  const run = { ...invocation, warn: (text: string) => void passedOver.push(text), ended: ended.signal };
  let hasSignIn = isTeamFolder(folder) || folderHas(folder, FIRST_POLICY);
  const sources = { folder, list, onResponse: () => (hasSignIn = true) };
  const mesh = key && (await openAuthServer(sources, { key, refused }, run).catch(() => undefined));
  clearTimeout(limit);
  ended.abort();
  if (!hasSignIn) return {};
  for (const text of passedOver) invocation.warn(text);
  if (mesh !== undefined) return { mesh };
  const cause = key ? 'cannot ask the mesh' : `the folder has no ${POLICY_KEY} with which to ask the mesh`;
  invocation.warn(
    `warning: ${cause}, so this folder may be outdated. If "git pull" changes it, invite again before you install the file`,
  );
  if (key === undefined || !passedOver.some((text) => text.endsWith(NOT_OBEYED))) return {};
  const own = shortKey(publicKeyOf(key));
  const others = new Set(list.clusters.flatMap(({ policyKeys = [] }) => policyKeys.map(shortKey)));
  const listed = others.delete(own) && others.size === 0 ? 'no other key' : namesOf([...others]) || 'no key';
  return {
    doubt: `the mesh does not obey ${POLICY_KEY}, the key ${own}. If a rotation has retired it, get the key in use, or the cluster may get no block; ${CLUSTER_LIST} has ${listed}`,
  };
}

interface Planned {
  /** The list before the invitation. */
  readonly clusters: readonly InvitedCluster[];
  /** The policy keys and the labels of the cluster's new file. */
  readonly keys: readonly string[];
  readonly labels: Labels;
  /** The labels in the file that the invitation replaces. */
  readonly previousLabels: Labels;
  /** Whether the folder knows that the cluster is revoked, from the list or from its removal. */
  readonly isRevoked: boolean;
  readonly isTeam: boolean;
}

/**
 * Warns of what the invitation would undo, and asks for confirmation. Without a terminal, only `--yes` confirms.
 *
 * @returns an error message, safe to print, if the invitation must not be written
 */
export async function outdatedProblem(
  { mesh, doubt }: Asked,
  { clusters, keys, labels, previousLabels, isRevoked, isTeam }: Planned,
  given: InviteArguments,
  { warn, confirm }: AdminInvocation,
): Promise<string | undefined> {
  const { id, mayDropKeys } = given;
  const doubts = doubt === undefined ? [] : [doubt];
  if (mesh !== undefined) {
    const entries = [
      ...clusters.filter((each) => each.id !== id),
      { ...clusters.find((each) => each.id === id), id, labels, ...(isRevoked && { revoked: true as const }) },
    ];
    const found = differences({ clusters: entries, keys }, mesh.members, mesh.directives, mesh.keys);
    // Count only keys that the invited cluster or the server obeys, because any other member may lie. Accept
    // --drop-policy-keys for a key that is listed or has signed nothing, even if it is not retired, because a thief can
    // keep a stolen key from being retired.
    const lacking = found.missingKeys
      .filter(({ key, obeyedBy }) => obeyedBy.includes(id) || mesh.keys.map(shortKey).includes(key))
      .filter(
        ({ isRetired, isListed, discarded }) => !isRetired && (!mayDropKeys || (discarded.length > 0 && !isListed)),
      );
    if (isTeam && lacking.length > 0) {
      return `the mesh obeys the policy key ${namesOf(lacking.map(({ key }) => key))}, which is not in ${ADMINS}, and ${id} would discard all that it has signed; nothing was changed. Run "git pull". To take the key away, first retire it with "muster policy rotate --from"`;
    }
    const warning = outdatedWarning(found);
    if (warning !== undefined) warn(warning);
    doubts.push(...doubtsOf(found, given));
    const { set, dropped } = given.labels;
    const changed = found.otherLabels.filter(
      (each) => each.id === id && !Object.hasOwn(set, each.key) && !dropped.includes(each.key),
    );
    // Ask for confirmation only if a changed label is in the file that is replaced. A member record does not say where
    // its labels come from, and labels from other sources are not lost.
    const isLost = changed.some(({ key, published }) => published !== undefined && previousLabels[key] === published);
    if (isLost) doubts.push(labelDifference(id, changed));
    else if (changed.length > 0)
      warn(`${labelDifference(id, changed)}. Labels from MUSTER_LABELS or the overrides stay as they are`);
  }
  for (const each of doubts) warn(`warning: ${each}`);
  if (doubts.length === 0 || given.isConfirmed) return undefined;
  const consent = await confirm(`Invite ${id} anyway?`);
  if (consent === 'unasked') return 'nothing was changed: update the folder, or add --yes to invite anyway';
  return consent === 'no' ? 'nothing was changed' : undefined;
}

function labelDifference(id: string, labels: Differences['otherLabels']): string {
  const changes = labels.map(({ key, listed, published }) => {
    const [before, after] = [published, listed].map(
      (value) => value !== undefined && visible(short(`${key}=${value}`)),
    );
    return before ? `${after ? `${after} in place of` : 'without'} ${before}` : `with ${after}`;
  });
  return `this file has other labels than ${id} publishes: ${changes.join(', ')}. If a colleague has changed them, run "git pull" and invite it again, or set them with --label`;
}

function doubtsOf(found: Differences, { id, mayDropKeys }: InviteArguments): readonly string[] {
  return [
    found.unknownMembers.includes(id) &&
      `${id} is already a member, and is not in ${CLUSTER_LIST}. Another machine with this file would lock it out`,
    found.newerCertificates.includes(id) &&
      `${id} has a later invitation than that in ${CLUSTER_LIST}. This file undoes its changes, and on another machine locks it out`,
    found.otherRevocations.includes(id) && `${id} was revoked, removed or readmitted, and ${CLUSTER_LIST} lacks that`,
    ...found.retiredKeys.map(
      ({ key, by }) => `${id} would obey the retired key ${shortKey(key)}; the key in use is ${shortKey(by)}`,
    ),
    ...found.missingKeys.map(({ key, isRetired, isListed, discarded }) =>
      discarded.length > 0
        ? `${id} would discard what the key ${short(key)} has signed: ${namesOf(discarded.map(summaryOfDirective))}`
        : !(isRetired || isListed || mayDropKeys) && `${id} would not obey the key ${short(key)}, which others obey`,
    ),
  ].filter((each) => each !== false);
}
