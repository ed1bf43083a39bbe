/**
 * The words for a server that fails a check. Pages and terminals use one phrase for it. Events and outages record the
 * failure in other words, which scripts rely on, so a view for people translates those.
 */

export type CheckName = 'health check' | 'public check';

/** The recorded cause of a service that has left `READY` without a message. */
export const WITHDRAWN_CAUSES: Readonly<Record<CheckName, string>> = {
  'health check': 'no longer passing a health check',
  'public check': 'no longer passing its public check',
};

/** The beginning of the recorded cause of an outage in which the check in the pod failed. */
export const FAILED_CHECK_CAUSE = 'its server failed the health check';

/** Returns the phrase for people, which follows "is" or "was". */
export function failingText(check: CheckName): string {
  return `failing its ${check}`;
}

/** Returns the short form of {@link failingText}, for a cell of a table. */
export function failingSummary(check: CheckName): string {
  return `failing ${check}`;
}

/** Translates the recorded cause of a service's new status. Any other cause stays as it is. */
export function statusCauseForPeople(cause: string): string {
  const check = (['health check', 'public check'] as const).find((name) => WITHDRAWN_CAUSES[name] === cause);
  return check === undefined ? cause : failingText(check);
}

/**
 * Translates the recorded cause of an outage. Only the cause of a failure is translated, because that of a maintenance
 * is a user's text.
 */
export function outageCauseForPeople(kind: string | undefined, cause: string, isOver: boolean): string {
  if (kind !== 'failure' || !cause.startsWith(FAILED_CHECK_CAUSE)) return cause;
  return `its server ${isOver ? 'was' : 'is'} ${failingText('health check')}${cause.slice(FAILED_CHECK_CAUSE.length)}`;
}
