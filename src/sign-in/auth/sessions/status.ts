/**
 * Reads and builds the status of a session. The message of its condition has a line `LABEL: CAUSE` for each missing
 * binding.
 */
import type { UnixMillis } from '../../../base/brands.ts';
import { HttpError } from '../../../http/middleware/errors.ts';
import { type Binding, bindingsOf, joined, labelOf } from './bindings.ts';
import { NOT_GRANTABLE } from './draft.ts';
import { accountOf, plainAccountOf } from './objects.ts';
import { endOf, type SignIn, type SignInStatus, timestamp } from './sign-in.ts';

export const ENDED = 'its period has ended';
export const NO_LONGER_GRANTED = 'it is no longer granted';
/** The causes for which the operator deletes a binding. */
const WITHDRAWALS: ReadonlySet<string> = new Set([ENDED, NO_LONGER_GRANTED, NOT_GRANTABLE]);
/**
 * The allowance for rounding when times are compared. Both a status and the API server's clock have only whole seconds.
 */
const ROUNDING_MS = 2_000;

/** The cause for each binding that a session lacks, by the label of the binding (`labelOf`). */
export type Causes = ReadonlyMap<string, string>;

/**
 * Returns the status of a session, unless it is outdated: it refers to a previous generation, or to another account.
 */
function presentStatus(signIn: SignIn): SignInStatus | undefined {
  const { metadata, status } = signIn;
  const isPresent = status?.observedGeneration === metadata.generation && status.serviceAccount === accountOf(signIn);
  return isPresent ? status : undefined;
}

/**
 * Whether the operator has created the service account of a session.
 *
 * @throws {HttpError} NO_GRANT if the cluster refuses the account, or all grants of the session
 */
export function isProvided(session: SignIn): boolean {
  const status = presentStatus(session);
  if (status?.phase !== 'Failed') return status !== undefined;
  const [cause = ''] = (status.conditions[0]?.message ?? '').split('\n');
  const hasNoGrant = bindingsInForce(session, causesIn(session)).length === 0;
  // Keep the message short, because clients cut it after 240 characters and the remedy is at the end. The cause already
  // names the role and its namespace.
  if (hasNoGrant) throw new HttpError('NO_GRANT', `You cannot get the role ${cause}.`);
  throw new HttpError('NO_GRANT', `The cluster does not let the sign-in server provide your session (${cause}).`);
}

export function causesIn(session: SignIn): Causes {
  const lines = presentStatus(session)?.conditions[0]?.message.split('\n') ?? [];
  return new Map(
    lines.flatMap((line) => {
      const at = line.indexOf(': ');
      return at < 0 ? [] : [[line.slice(0, at), line.slice(at + 2)] as const];
    }),
  );
}

/**
 * Whether the operator may have withdrawn a binding since `time`, so that a request that began then may have used it.
 */
export function hasLostBindingSince(session: SignIn, time: UnixMillis): boolean {
  const changedAt = Date.parse(session.status?.conditions[0]?.lastTransitionTime ?? '');
  return (
    time < changedAt + ROUNDING_MS &&
    causesIn(session)
      .values()
      .some((cause) => WITHDRAWALS.has(cause))
  );
}

/** The bindings of a session without those that it lacks. */
export function bindingsInForce(session: SignIn, causes: Causes): readonly Binding[] {
  return bindingsOf(session.spec).filter((binding) => !causes.has(labelOf(binding)));
}

/**
 * Returns the status that a session should have, or undefined if it already has that status.
 *
 * @param failure why the session has no usable account
 */
export function changedStatus(
  session: SignIn,
  causes: Causes,
  failure: string | undefined,
  now: UnixMillis,
): SignInStatus | undefined {
  const inForce = bindingsInForce(session, causes);
  const hasRights = inForce.length > 0 || session.spec.impersonation !== undefined;
  const isReady = failure === undefined && hasRights;
  const phase = isReady ? 'Ready' : 'Failed';
  const lines = [...causes].map(([label, cause]) => `${label}: ${cause}`);
  const message = (failure === undefined ? lines : [failure, ...lines]).join('\n');
  const former = presentStatus(session);
  if (former?.phase === phase && former.conditions[0]?.message === message) return undefined;
  const grants = joined(inForce).map((each) => labelOf({ ...each, namespace: each.namespaces?.join(',') }));
  return {
    observedGeneration: session.metadata.generation,
    phase,
    validUntil: timestamp(endOf(session.spec)),
    serviceAccount: accountOf(session),
    grants: grants.join('; '),
    conditions: [
      {
        type: 'Ready',
        status: isReady ? 'True' : 'False',
        reason: isReady ? 'Provisioned' : 'Refused',
        message,
        lastTransitionTime: timestamp(now),
      },
    ],
  };
}

/**
 * Returns the status that switches a session to its plain account. Its `observedGeneration` is 0, so that the session
 * is not ready until that account exists.
 */
export function plainAccountStatus(session: SignIn): SignInStatus {
  const { phase = 'Ready', conditions = [] } = session.status ?? {};
  const validUntil = timestamp(endOf(session.spec));
  return { observedGeneration: 0, phase, validUntil, serviceAccount: plainAccountOf(session), conditions };
}
