import stringWidth from 'string-width';
import * as z from 'zod';
import { short, shortMessage } from '../../base/text.ts';
import type { Entry } from '../../kubernetes/kubeconfig/document.ts';
import type { StandardOutput } from '../../terminal/standard-output.ts';
import { type Cell, renderTable } from '../../terminal/table.ts';

/** The role column is not wrapped to less, and the user column not shortened to less. */
const [LEAST_ROLE, LEAST_USER] = [24, 8];
/** Between the columns of a table that is too wide. */
const GAP = 2;

const RIGHTS = z.object({ role: z.string().optional(), namespaces: z.array(z.string()).optional() });
const GRANT = RIGHTS.extend({ until: z.string(), isElevated: z.boolean().optional() });

/** A session as auth servers describe it. Those of an earlier release have only one grant, in `role`, `namespaces` and `until`. */
export const SESSION = RIGHTS.extend({
  username: z.string(),
  until: z.string(),
  /** Those in force. */
  grants: z.array(GRANT).optional(),
  /** What the cluster refuses: a grant or, without a role, the impersonation. */
  refused: z.array(RIGHTS.extend({ message: z.string() })).optional(),
  reason: z.string().optional(),
  impersonation: z.object({ user: z.string(), groups: z.array(z.string()) }).optional(),
});

type Session = z.infer<typeof SESSION>;
type Grant = z.infer<typeof GRANT>;

/** A session of a person in a cluster. Its strings are untrusted. */
interface ShownSession {
  readonly cluster: { readonly id: string };
  readonly session: Session;
  /** The name of its context in the person's kubeconfig, if it has one. */
  readonly context?: string | undefined;
}

/** What a session adds to its entries in a kubeconfig. */
export function entryFieldsOf(session: Session): Pick<Entry, 'namespace' | 'impersonation'> {
  const [namespace, other] = new Set(grantsOf(session).flatMap(({ namespaces = [] }) => namespaces));
  return { namespace: other === undefined ? namespace : undefined, impersonation: session.impersonation };
}

/** A row for each grant, and below them what fits no column. The contexts have a column only if one is not named after its cluster. */
export function sessionTable(sessions: readonly ShownSession[], output: StandardOutput): string {
  const width = output.size()?.columns;
  const hasContexts = sessions.some(({ cluster: { id }, context = id }) => context !== id);
  const isSimple = sessions.every(({ session }) =>
    grantsOf(session).every(({ isElevated }, at) => at === 0 && !isElevated),
  );
  const columns = [
    { title: 'CLUSTER' },
    { title: 'USER', ...(isSimple ? {} : { least: LEAST_USER }) },
    { title: 'ROLE' },
    { title: 'UNTIL' },
    ...(hasContexts ? [{ title: 'CONTEXT' }] : []),
  ];
  const rowsFor = (roleCells: (grant: Grant) => readonly string[]): Cell[][] =>
    sessions.flatMap(({ cluster: { id }, session, context = '' }) =>
      grantsOf(session).flatMap((grant) => {
        const style = grant.isElevated ? 'warning' : undefined;
        const before = [{ text: id }, { text: session.username }];
        const after = hasContexts ? [{ text: grant.until }, { text: context }] : [{ text: grant.until }];
        return roleCells(grant).map((text) => before.concat({ text, ...(style && { style }) }, after));
      }),
    );
  const others = [columns.map(({ title }) => ({ text: title })), ...rowsFor(() => [''])];
  const taken = columns.map(({ title }, at) =>
    title === 'ROLE' ? 0 : GAP + others.reduce((most, row) => Math.max(most, stringWidth(row[at]?.text ?? '')), 0),
  );
  const room =
    isSimple || width === undefined
      ? Number.POSITIVE_INFINITY
      : Math.max(LEAST_ROLE, width - taken.reduce((sum, each) => sum + each));
  const rows = rowsFor((grant) => wrapped(grant, room));
  const notes = notesOf(sessions);
  const lines = [
    ...renderTable(columns, rows, { width, color: output.color }),
    ...(notes.length > 0 ? ['', ...notes] : []),
  ];
  return `${lines.join('\n')}\n`;
}

function grantsOf({ grants = [], role, namespaces, until }: Session): readonly Grant[] {
  return grants.length > 0 ? grants : [{ role, namespaces, until }];
}

function describe({ role, namespaces, isElevated }: Omit<Grant, 'until'>): string {
  const place = namespaces === undefined ? '' : ` in ${namespaces.join(', ')}`;
  return `${role ?? '(none)'}${place}${isElevated ? ' (elevated)' : ''}`;
}

/** Spreads the namespaces of a grant over rows, so that its end stays on the screen. */
function wrapped(grant: Grant, room: number): readonly string[] {
  const rows: string[][] = [];
  for (const namespace of grant.namespaces ?? []) {
    const last = rows.at(-1);
    const fits = last !== undefined && describe({ ...grant, namespaces: [...last, namespace] }).length <= room;
    if (fits) last.push(namespace);
    else rows.push([namespace]);
  }
  return rows.length === 0 ? [describe(grant)] : rows.map((namespaces) => describe({ ...grant, namespaces }));
}

/** Each note once, with its clusters unless it holds for all. */
function notesOf(sessions: readonly ShownSession[]): readonly string[] {
  const clusters = new Map<string, Set<string>>();
  for (const { cluster, session } of sessions) {
    const { impersonation, reason, refused = [] } = session;
    const notes = [
      ...(impersonation === undefined ? [] : [`Kubernetes sees you as ${shortMessage(impersonation.user)}`]),
      ...(reason === undefined ? [] : [`Reason: ${shortMessage(reason)}`]),
      ...refused.map(({ message, ...grant }) =>
        grant.role === undefined
          ? `Warning: ${shortMessage(message)}`
          : `Not granted: ${short(describe(grant))}: ${shortMessage(message)}`,
      ),
    ];
    for (const note of notes) clusters.set(note, (clusters.get(note) ?? new Set<string>()).add(short(cluster.id)));
  }
  return [...clusters].map(([note, ids]) => (ids.size === sessions.length ? note : `${[...ids].join(', ')}: ${note}`));
}
