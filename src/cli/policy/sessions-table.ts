/** The table of `muster sessions`. */

import type { ListedSession } from '../../sign-in/entry/admin.ts';
import type { StandardOutput } from '../terminal/standard-output.ts';
import { renderTable } from '../terminal/table.ts';

export type SessionRow = ListedSession & { readonly cluster: string };

/**
 * Formats sessions as a table that shows when each role ends. A pipe gets one line for each session, and a role that
 * ends earlier has its end in the column ROLES. A terminal may cut that column, so there each end gets a line.
 */
export function sessionsTable(
  sessions: readonly SessionRow[],
  isWide: boolean,
  output: Pick<StandardOutput, 'terminal' | 'color' | 'size'>,
): string[] {
  const hasReasons = sessions.some(({ reason }) => reason !== undefined);
  const columns = [
    { title: 'USER', textOf: ({ username }: SessionRow) => username },
    { title: 'CLUSTER', textOf: ({ cluster }: SessionRow) => cluster },
    { title: 'ROLES', least: 16, textOf: rolesOf },
    { title: 'SINCE', textOf: ({ since }: SessionRow) => since },
    { title: 'UNTIL', isStatus: true, textOf: ({ until }: SessionRow) => until },
    ...(isWide ? (['source', 'subject', 'id'] as const) : []).map((field) => ({
      title: field.toUpperCase(),
      textOf: (row: SessionRow) => row[field],
    })),
    ...(hasReasons ? [{ title: 'REASON', least: 12, textOf: ({ reason = '' }: SessionRow) => reason }] : []),
  ];
  const rows = output.terminal ? sessions.flatMap(splitByEnd) : sessions;
  const cells = rows.map((row) => columns.map(({ textOf }) => ({ text: textOf(row) })));
  return renderTable(columns, cells, { width: isWide ? undefined : output.size()?.columns, color: output.color });
}

/** Returns a row for the end of the session, followed by one for each earlier end of a role. */
function splitByEnd(session: SessionRow): readonly SessionRow[] {
  const ends = new Set([session.until, ...session.grants.flatMap(({ role, until }) => (role ? [until] : []))]);
  return Array.from(ends, (until) => ({
    ...session,
    until,
    grants: session.grants.filter((grant) => grant.until === until),
    impersonation: until === session.until ? session.impersonation : undefined,
  }));
}

function rolesOf({ grants, impersonation, until: end }: SessionRow): string {
  const roles = grants.flatMap(({ role, namespaces, isElevated, until }) => {
    if (role === undefined) return [];
    const scope = namespaces ? ` in ${namespaces.join(', ')}` : '';
    return `${role}${scope}${isElevated ? ' (elevated)' : ''}${until === end ? '' : ` until ${until}`}`;
  });
  return [...roles, ...(impersonation === undefined ? [] : [`as ${impersonation.user}`])].join('; ') || '(none)';
}
