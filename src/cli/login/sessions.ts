import { setMaxListeners } from 'node:events';
import pLimit from 'p-limit';
import * as z from 'zod';
import { BLOCKED_MESSAGE, OWN_SESSION } from '../../auth/paths.ts';
import { ExplainedError } from '../../base/text.ts';
import { readContextNames } from '../../login/profile/contexts.ts';
import { loginCommand } from '../../login/profile/last-key.ts';
import { type Profile, Profiles, type SignedInCluster } from '../../login/profile/profile.ts';
import { ensureGateways } from '../../login/routes/failover.ts';
import type { JsonRequest } from '../../net/json-client.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { AuthApi } from '../../remote/auth-server/auth-api.ts';
import { attempt, failed, warn } from '../../terminal/complain.ts';
import { standardOutput } from '../../terminal/standard-output.ts';
import { SESSION, sessionTable } from './session-table.ts';

/** Answers for somebody without a session: unauthenticated and not found, or from a gateway whose ticket has expired. */
const OVER: ReadonlySet<number | undefined> = new Set([401, 404, 407]);

/** A gateway grants a user 100 tunnels, of which kubectl may have some. */
const TUNNELS_AT_ONCE = 32;

const ENDED = z.object({ ended: z.number() });
const EARLIER_RELEASE =
  'its auth server is of an earlier release, which cannot end the sessions of single logins. An administrator can, with "kubectl delete signin"';

interface SessionRequest extends JsonRequest {
  /** Whether it ends sessions of single logins. An earlier release responds to that with 404, or without their number. */
  readonly endsOwnSessions?: boolean;
  /** Statuses that say that nothing is left to do. Default: {@link OVER}. */
  readonly over?: ReadonlySet<number | undefined>;
}

type RequestFor = (cluster: SignedInCluster) => SessionRequest;

const logout: RequestFor = ({ login }) =>
  login === undefined
    ? { method: 'POST', path: '/logout' }
    : { method: 'POST', path: OWN_SESSION.end, over: new Set([401, 407]), endsOwnSessions: true };

/**
 * A login that is refused has not ended the other ones. Released auth servers ignore the body and end the shared session, which is the only
 * one there, except after a rollback.
 */
const logoutAll: RequestFor = ({ login }) => ({
  method: 'POST',
  path: '/logout',
  body: { all: true },
  over: new Set([404]),
  endsOwnSessions: login !== undefined,
});

/** `muster whoami`: lists the sessions of this person. */
export async function runWhoami(): Promise<ExitCode> {
  const output = standardOutput();
  return withProfiles('muster whoami', async (profiles) => {
    const answers = await Promise.all(
      profiles.map(async (profile) => sendToAll(profile, () => ({ method: 'GET', path: '/login' }))),
    );
    const contextOf = await readContextNames();
    const sessions = answers
      .flatMap((answer) => answer.sessions)
      .map(({ mesh, cluster, session }) => ({ cluster, session, context: contextOf(mesh, cluster.id) }));
    if (sessions.length === 0 && answers.every(({ isBlocked }) => isBlocked)) throw new ExplainedError(BLOCKED_MESSAGE);
    for (const line of answers.flatMap(({ problems }) => problems)) warn('muster whoami', line);
    if (sessions.length > 0) output.write(sessionTable(sessions, output));
    else if (answers.every(({ silent }) => silent.length === 0)) {
      throw new ExplainedError(`all your sessions have ended; run ${loginCommand(profiles[0] ?? {})}`);
    } else throw new ExplainedError('no auth server says whether your sessions go on');
    // Scripts take the exit code 0 for "signed in somewhere", so the output must say that the table is incomplete.
    const unknown = answers.flatMap(({ silent }) => silent.map(({ id }) => id)).toSorted();
    if (unknown.length > 0) {
      warn('muster whoami', `the list is incomplete: your sessions at ${unknown.join(', ')} are unknown`);
    }
  });
}

/**
 * `muster logout`: ends the sessions of this machine, and forgets them here. It fails if a cluster does not answer, and can then be repeated.
 *
 * @param all also those of the person's other machines and browsers
 */
export async function runLogout({ all = false }: { readonly all?: boolean }): Promise<ExitCode> {
  return withProfiles('muster logout', async (profiles) => {
    const left: string[] = [];
    for (const profile of profiles) {
      const silent = await signOut(profile, all ? logoutAll : logout);
      left.push(...silent.map(({ id }) => id));
    }
    const remedy = all ? 'run "muster login", and then this command again' : 'run it again later';
    if (left.length > 0) throw new ExplainedError(`${remedy}: your sessions go on at ${left.join(', ')}`);
  });
}

/** Ends the sessions of a sign-in, and forgets it unless they go on somewhere. Returns the clusters where they do. */
async function signOut(profile: Profile, request: RequestFor): Promise<readonly SignedInCluster[]> {
  const { silent, problems } = await sendToAll(profile, request);
  for (const line of problems) warn('muster logout', line);
  const profiles = new Profiles();
  await profiles.whileLocked(profile.mesh, async (present) => {
    // A login that has ended meanwhile has new sessions.
    if (present?.signedInAt !== profile.signedInAt) return;
    await (silent.length === 0 ? profiles.remove(profile.mesh) : profiles.save({ ...profile, clusters: [...silent] }));
  });
  return silent;
}

/** Ends the sessions of a sign-in, and warns of the clusters that do not answer. */
export async function endSessions(command: string, profile: Profile): Promise<void> {
  for (const line of (await sendToAll(profile, logout)).problems) warn(command, line);
}

async function withProfiles(
  command: string,
  action: (profiles: readonly Profile[]) => Promise<void>,
): Promise<ExitCode> {
  return attempt(command, async (ended) => {
    const profiles = await new Profiles().all();
    if (profiles.length === 0) return failed(command, await new Profiles().notSignedIn());
    await Promise.all(
      profiles.map(async (profile) => {
        const tunnelled = profile.clusters.filter(({ proxy }) => proxy !== undefined).map(({ id }) => id);
        await ensureGateways(profile, tunnelled, ended, command);
      }),
    );
    await action(await new Profiles().all());
    return ExitCode.ok;
  });
}

/** Sends a request to all clusters of a sign-in. Returns the sessions that they answer with, the clusters that do not answer, and why. */
async function sendToAll({ mesh, ca, revoked, user, clusters }: Profile, requestFor: RequestFor) {
  const silent: SignedInCluster[] = [];
  const problems: string[] = [];
  const blocking: string[] = [];
  const ended = new AbortController();
  setMaxListeners(0, ended.signal);
  const inTurn = pLimit(TUNNELS_AT_ONCE);
  const answers = await Promise.all(
    clusters.map(async (cluster) => {
      const { id } = cluster;
      const { over = OVER, endsOwnSessions = false, ...request } = requestFor(cluster);
      const send = async () =>
        new AuthApi({ ...cluster, mesh, ca, revoked }, cluster.user ?? user, ended.signal).send(request);
      const answer = await (cluster.proxy === undefined ? send() : inTurn(send));
      const session = SESSION.safeParse(answer.ok ? answer.value.body : undefined);
      const isEarlierRelease = answer.ok ? !ENDED.safeParse(answer.value.body).success : answer.error.status === 404;
      if (endsOwnSessions && isEarlierRelease) {
        problems.push(`${id}: ${EARLIER_RELEASE}`);
        silent.push(cluster);
      } else if (!answer.ok && answer.error.message.includes(BLOCKED_MESSAGE)) {
        // A block has ended the session.
        blocking.push(id);
      } else if (!answer.ok && !over.has(answer.error.status)) {
        problems.push(`${id}: ${answer.error.message}`);
        silent.push(cluster);
      }
      return session.success ? [{ mesh, cluster: { id }, session: session.data }] : [];
    }),
  );
  ended.abort();
  const isBlocked = blocking.length > 0;
  if (isBlocked) problems.push(`${blocking.toSorted().join(', ')}: ${BLOCKED_MESSAGE}`);
  return { sessions: answers.flat(), silent, problems, isBlocked };
}
