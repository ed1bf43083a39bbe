/** Asks the mesh which policy keys it obeys, because an outdated clone of a team's folder does not know the key of a new colleague. */

import { setMaxListeners } from 'node:events';
import { shortKey } from '../../base/metadata.ts';
import { openAuthServer } from '../directives/open-server.ts';
import { retiredShortKeys } from '../directives/retired-keys.ts';
import { ADMINS, POLICY_KEY } from '../folder/files.ts';
import { keyIn } from '../folder/keys.ts';
import { readClusterList } from '../folder/list-file.ts';
import type { AdminInvocation } from '../invocation.ts';
import { namesOf } from '../names.ts';
import type { InviteArguments } from './arguments.ts';

const ASK_MS = 6_000;

/**
 * Only warns if no server can be asked: an invitation must also work for a mesh that is down.
 *
 * @param offered the keys that the invitation writes
 * @returns an error message, safe to print, if it lacks a key that is in use
 */
export async function obeyedKeysProblem(
  folder: string,
  { id, mayDropKeys }: InviteArguments,
  offered: readonly string[],
  invocation: AdminInvocation,
): Promise<string | undefined> {
  const key = await keyIn(folder, POLICY_KEY);
  const done = new AbortController();
  const limit = setTimeout(() => done.abort(), ASK_MS);
  setMaxListeners(0, done.signal);
  try {
    if (key === undefined) return unchecked(invocation, `the folder has no ${POLICY_KEY} with which to ask the mesh`);
    // The invitation itself reports a damaged list.
    const list = await readClusterList(folder, invocation.notice).catch(() => undefined);
    if (list === undefined) return undefined;
    const refused = new Map(list.clusters.filter(({ revoked }) => revoked).map((each) => [each.id, 'it is revoked']));
    const sources = { folder, list };
    const opened = await openAuthServer(sources, { key, refused }, { ...invocation, ended: done.signal }).catch(
      () => undefined,
    );
    if (opened === undefined) return unchecked(invocation, 'no auth server can be asked');
    const { keys, members, directives } = opened;
    const obeyed = [...keys.map(shortKey), ...(members.find((each) => each.id === id)?.state.policy?.keys ?? [])];
    const signers = new Set(Array.from(directives.values(), ({ signer }) => shortKey(signer)));
    // A key that the list has is no news to this clone, and a thief can keep a stolen one from being retired.
    const listed = new Set(list.clusters.flatMap(({ policyKeys = [] }) => policyKeys.map(shortKey)));
    const harmless = new Set([...offered.map(shortKey), ...retiredShortKeys(directives)]);
    const lacking = [...new Set(obeyed)].filter(
      (each) => !harmless.has(each) && (!mayDropKeys || (signers.has(each) && !listed.has(each))),
    );
    if (lacking.length === 0) return undefined;
    return `the mesh obeys the policy key ${namesOf(lacking)}, which is not in ${ADMINS}, and ${id} would discard all that it has signed; nothing was changed. Run "git pull". To take the key away, first retire it with "muster policy rotate --from"`;
  } finally {
    clearTimeout(limit);
    done.abort();
  }
}

function unchecked({ warn }: AdminInvocation, cause: string): undefined {
  warn(
    `warning: ${cause}, so the file may lack the key of a new administrator. If "git pull" changes ${ADMINS}, invite again before you install it`,
  );
}
