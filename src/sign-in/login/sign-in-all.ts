import { setMaxListeners } from 'node:events';
import pLimit from 'p-limit';
import { printable } from '../../base/text.ts';
import { clockWarning } from '../../platform/security/clock.ts';
import { pause } from '../../platform/timers/pause.ts';
import { type FoundCluster, leftOut } from './clusters.ts';
import type { User } from './credentials/user.ts';
import type { Invocation } from './invocation.ts';
import type { RequestedAccess } from './requested-access.ts';
import { type Gateway, isThere, serverBehind } from './routes/contact.ts';
import { type LeftOut, type SignedIn, signIn } from './sign-in.ts';

/**
 * The most clusters that are asked at the same time. Each may need one of the 100 tunnels that a gateway assures each
 * user.
 */
const AT_ONCE = 64;
/** The least time that an auth server gets to respond, if the record of its cluster does not announce it. */
const UNANNOUNCED_MS = 1_000;
/** The most clusters that the progress line names. */
const MAX_NAMES = 5;

export interface Outcomes {
  /** Both lists are sorted by the id of the cluster. */
  readonly signedIn: readonly SignedIn[];
  readonly leftOut: readonly LeftOut[];
}

/** Signs in to clusters at the same time, and warns of each that fails. */
export async function signInToAll(
  clusters: readonly FoundCluster[],
  gateway: Gateway,
  user: User,
  access: RequestedAccess,
  invocation: Invocation,
): Promise<Outcomes> {
  const { ended, warn, showProgress } = invocation;
  const limit = pLimit(AT_ONCE);
  const announced = clusters.filter(({ isUnannounced }) => isUnannounced !== true);
  const unannounced = clusters.filter(({ isUnannounced }) => isUnannounced === true);
  const waiting = new Set(announced.map(({ id }) => id));
  const count = waiting.size;
  showProgress(progressLine(count, waiting));
  const signInTo = async (cluster: FoundCluster): Promise<SignedIn | LeftOut> => {
    const outcome = await signIn(cluster, gateway, user, access, invocation);
    if (waiting.delete(cluster.id)) showProgress(progressLine(count, waiting));
    if (outcome.kind === 'unreached' || outcome.kind === 'failed') warn(leftOut(outcome.id, outcome.why));
    return outcome;
  };
  const enough = new AbortController();
  const searching = AbortSignal.any([ended, enough.signal]);
  setMaxListeners(0, searching);
  // Also probe the clusters that announce no auth server, because an agent does not know of an auth server that is
  // configured separately. The login barely waits for them, but signs in to any that responds.
  const searchFor = async (cluster: FoundCluster) =>
    !searching.aborted && (await isThere(serverBehind(gateway, cluster), user, searching))
      ? signInTo(cluster)
      : undefined;
  try {
    const expected = limit.map(announced, signInTo);
    const others = limit.map(unannounced, searchFor);
    const patience = pause(UNANNOUNCED_MS, searching);
    await Promise.all([expected, Promise.race([others, patience])]);
    enough.abort();
    const outcomes = [...(await expected), ...(await others)].filter((outcome) => outcome !== undefined);
    const clock = clockWarning(outcomes.map((each) => (each.kind === 'signed_in' ? each.clockProblem : undefined)));
    if (clock !== undefined) warn(clock);
    return {
      signedIn: outcomes.filter((each) => each.kind === 'signed_in').toSorted((a, b) => byId(a.cluster, b.cluster)),
      leftOut: outcomes.filter((each) => each.kind !== 'signed_in').toSorted(byId),
    };
  } finally {
    showProgress('');
  }
}

function progressLine(count: number, waiting: ReadonlySet<string>): string {
  const { size } = waiting;
  const names = size > 0 && size <= MAX_NAMES ? `, waiting for ${printable([...waiting].join(', '))}` : '';
  return count < 2 ? '' : `Signing in: ${count - size} of ${count} clusters${names}`;
}

function byId(one: { readonly id: string }, other: { readonly id: string }): number {
  return one.id < other.id ? -1 : 1;
}
