import { setMaxListeners } from 'node:events';
import pLimit from 'p-limit';
import type { ListedMember } from '../client/agent-api.ts';
import type { NodeAccess } from '../client/node-access.ts';
import { AuthApi } from '../login/auth-api.ts';
import { type Profile, Profiles, type SignedInCluster } from '../login/profile.ts';
import { SESSION } from '../login/session-table.ts';

/** For all clusters together. The memberlist matters most while some of them do not respond. */
const WAIT_MS = 3_000;
/** A gateway grants a user 100 tunnels, of which kubectl may have some. */
const AT_ONCE = 32;
/** Responses for somebody without a session, or with a block. */
const NO_SESSION: ReadonlySet<number | undefined> = new Set([401, 403, 404]);

const UNKNOWN_ROLE = '?';

/** The person who reads through a login. The strings are untrusted. */
export interface Person {
  /** By cluster, for those that have responded with a session. */
  readonly names: ReadonlyMap<string, string>;
  /** By cluster, without those in which the person has no session. */
  readonly roles: ReadonlyMap<string, string>;
}

interface Grant {
  readonly role?: string | undefined;
  readonly namespaces?: readonly string[] | undefined;
}

/**
 * Asks the clusters for the person's sessions, as `muster whoami` does: a profile does not know of a changed policy or an ended elevation.
 *
 * @param mesh default: that of the last login
 * @returns undefined if the node is not read through a login
 */
export async function fetchPerson(
  node: NodeAccess,
  mesh: string | undefined,
  members: readonly ListedMember[],
): Promise<Person | undefined> {
  if (node.read === undefined) return undefined;
  const profiles = await new Profiles().all().catch(() => []);
  const profile = profiles.find((each) => each.mesh === (mesh ?? each.mesh));
  if (profile === undefined) return undefined;
  const states = new Map(members.map(({ id, peerState }) => [id, peerState]));
  const ended = new AbortController();
  setMaxListeners(0, ended.signal);
  const timer = setTimeout(() => ended.abort(), WAIT_MS);
  const sessions = await pLimit(AT_ONCE).map(
    profile.clusters.filter(({ id }) => states.has(id)),
    async (cluster) => {
      const isAsked = states.get(cluster.id) !== 'DEAD' && !ended.signal.aborted;
      const session = isAsked ? await sessionIn(cluster, profile, ended.signal) : { role: UNKNOWN_ROLE };
      return { id: cluster.id, ...session };
    },
  );
  clearTimeout(timer);
  ended.abort();
  return {
    names: new Map(sessions.flatMap(({ id, name }) => (name === undefined ? [] : [[id, name]]))),
    roles: new Map(sessions.flatMap(({ id, role }) => (role === undefined ? [] : [[id, role]]))),
  };
}

async function sessionIn(
  cluster: SignedInCluster,
  { mesh, ca, revoked, user }: Profile,
  ended: AbortSignal,
): Promise<{ readonly name?: string; readonly role?: string }> {
  const api = new AuthApi({ ...cluster, mesh, ca, revoked }, cluster.user ?? user, ended);
  const answer = await api.send({ method: 'GET', path: '/login' }).catch(() => undefined);
  if (answer?.ok === false && NO_SESSION.has(answer.error.status)) return {};
  const session = SESSION.safeParse(answer?.ok === true ? answer.value.body : undefined);
  if (!session.success) return { role: UNKNOWN_ROLE };
  const { username, grants = [] } = session.data;
  const all: readonly Grant[] = grants.length > 0 ? grants : [session.data];
  return { name: username, role: all.map(grantText).join('; ') };
}

function grantText({ role = '(none)', namespaces }: Grant): string {
  return namespaces === undefined ? role : `${role} in ${namespaces.join(', ')}`;
}
