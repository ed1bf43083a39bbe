import { age } from '../../base/duration.ts';
import { LISTED_FIELDS, type ListedField } from '../../base/member-fields.ts';
import { usesKubernetes, usesSignIn } from '../../memberlist/verdict/features.ts';
import { pathText } from '../../memberlist/verdict/links.ts';
import type { JudgedMember } from '../../memberlist/verdict/member-facts.ts';
import { agentText, shownState } from '../../memberlist/verdict/member-state.ts';
import { timeLeftText } from '../../memberlist/verdict/problems.ts';
import { type Relays, shownAddress } from '../../memberlist/verdict/relays.ts';
import type { ServiceNote } from '../../memberlist/verdict/service.ts';
import { type Category, POLICY_WORDS, type SignInWord, signInWord } from '../../memberlist/verdict/verdict.ts';
import type { Style } from '../../platform/observability/colors.ts';
import type { JudgedList } from '../../remote/judged-list.ts';
import type { Person } from '../../sign-in/entry/reader.ts';
import { type Cell, type Column, renderTable, stateStyle } from '../terminal/table.ts';
import { SEVERITY_STYLES } from './summary.ts';

type List = Pick<JudgedList, 'members' | 'all' | 'relays' | 'asOf'>;

interface MembersTableOptions {
  readonly wide: boolean;
  readonly person?: Person | undefined;
  /** The terminal's width in columns; absent for a pipe or a file. */
  readonly width?: number | undefined;
  /**
   * Whether the lines of a wide table are cut at the edge of the terminal. Otherwise they wrap, so that no column is
   * lost.
   */
  readonly isCut?: boolean;
  readonly color: boolean;
}

interface MemberColumn extends Column {
  readonly cell: (member: JudgedMember, list: List) => Cell | string;
}

export const HEALTH_STYLES: Readonly<Record<Category, Style>> = {
  FAILED: 'bad',
  DEGRADED: 'bad',
  SUSPECTED: 'warning',
  WARNING: 'warning',
  UNUSABLE: 'warning',
  UNKNOWN: 'faint',
  STOPPED: 'faint',
  MAINTENANCE: 'faint',
  HEALTHY: 'good',
};

const SIGN_IN_CELLS: Readonly<Record<SignInWord, Cell>> = {
  works: { text: 'works', style: 'good' },
  down: { text: 'down', style: 'bad' },
  none: { text: 'none' },
  unknown: { text: 'unknown' },
};

const NAME: MemberColumn = { title: 'NAME', least: 12, cell: ({ id, isLocal }) => (isLocal ? `${id} *` : id) };
const API_SERVER: MemberColumn = { title: 'API SERVER', isStatus: true, cell: apiServerCell };
const SIGN_IN: MemberColumn = {
  title: 'SIGN-IN',
  isStatus: true,
  cell: ({ verdict }) => SIGN_IN_CELLS[signInWord(verdict)],
};
const SERVICE: MemberColumn = { title: 'SERVICE', isStatus: true, cell: serviceCell };
const SERVICE_URL: MemberColumn = { title: 'SERVICE URL', cell: ({ service }) => service?.url ?? '-' };
const RELAYS: MemberColumn = { title: 'RELAYS', cell: (member, { relays }) => relaysCell(member, relays) };
const PROMINENT = LISTED_FIELDS.filter(({ isProminent }) => isProminent).map(listedColumn);
const HEALTH: MemberColumn = {
  title: 'HEALTH',
  isStatus: true,
  cell: ({ verdict: { category } }) => ({ text: category, style: HEALTH_STYLES[category] }),
};
const STATE: MemberColumn = {
  title: 'STATE',
  cell: (member) => ({ text: shownState(member), style: stateStyle(shownState(member)) }),
};
const PROBLEM: MemberColumn = { title: 'PROBLEM', least: 26, cell: problemCell };
const LABELS: MemberColumn = { title: 'LABELS', least: 20, cell: ({ state }) => labelsText(state.labels) };
const ADDRESS: MemberColumn = { title: 'ADDRESS', least: 24, cell: ({ address }) => shownAddress(address) };

/**
 * The first columns on a terminal, which are never dropped. `AGENT` replaces {@link STATE}, whose values cannot change
 * because scripts rely on them.
 */
const LEADING: readonly MemberColumn[] = [
  NAME,
  HEALTH,
  {
    title: 'AGENT',
    isStatus: true,
    cell: (member) => ({ text: agentText(member), style: stateStyle(shownState(member)) }),
  },
];

/**
 * The first columns for a pipe. Scripts rely on their positions, and on those of {@link SCRIPT_WIDE} and
 * {@link RELAYS}, so new columns must come after all of them.
 */
const SCRIPT: readonly MemberColumn[] = [
  NAME,
  STATE,
  API_SERVER,
  { title: 'API ENDPOINT', least: 20, cell: ({ state }) => state.apiEndpoint },
  LABELS,
  { title: 'LAST SEEN', cell: ({ lastSeen }, { asOf }) => age(asOf - lastSeen) },
];
const SCRIPT_WIDE: readonly MemberColumn[] = [
  ADDRESS,
  { title: 'AUTH PORT', cell: ({ outbound, state }) => (outbound === true ? '-' : String(state.apiPort)) },
  { title: 'VERSION', cell: ({ version }) => String(version) },
  { title: 'REACHED', cell: (member, { relays }) => reachCell(member, relays) },
  { title: 'VERIFIED', cell: ({ verified }) => (verified === true ? 'yes' : 'no') },
];
const WIDE: readonly MemberColumn[] = [
  ...LISTED_FIELDS.filter(({ isProminent }) => !isProminent).map(listedColumn),
  { title: 'EXPIRES', cell: ({ certificateExpiresAt }, { asOf }) => expiryText(certificateExpiresAt, asOf) },
  { title: 'POLICY', cell: ({ verdict: { policy } }) => POLICY_WORDS[policy.status] },
  { title: 'PATH', cell: ({ verdict }) => pathText(verdict.path) },
];

/**
 * Formats members as a table, one line each. An asterisk marks the local node. A terminal gets columns only for the
 * features that the mesh uses. A pipe gets the fixed columns that scripts rely on, followed by newer ones.
 */
export function membersTable(list: List, options: MembersTableOptions): string[] {
  const columns = columnsOf(list, options);
  const rows = list.members.map((member) =>
    columns.map(({ cell }) => {
      const content = cell(member, list);
      return typeof content === 'string' ? { text: content } : content;
    }),
  );
  const fitted = { ...options, keeps: LEADING.length };
  return renderTable(columns, rows, options.wide && options.isCut !== true ? { color: options.color } : fitted);
}

function columnsOf(
  { members, all: mesh }: List,
  { wide, person, width }: MembersTableOptions,
): readonly MemberColumn[] {
  const role: readonly MemberColumn[] =
    person === undefined ? [] : [{ title: 'ROLE', least: 8, cell: ({ id }) => person.roles.get(id) ?? '-' }];
  if (!wide && width !== undefined) return terminalColumns(mesh, role);
  const service = members.some((member) => member.service !== undefined) ? [SERVICE] : [];
  const serviceUrl = wide && members.some((member) => member.service?.url !== undefined) ? [SERVICE_URL] : [];
  const last = [...service, ...serviceUrl, PROBLEM];
  const user: readonly MemberColumn[] =
    person === undefined ? [] : [{ title: 'USER', cell: ({ id }) => person.names.get(id) ?? '-' }, ...role];
  const relays = members.some(({ outbound }) => outbound === true) ? [RELAYS] : [];
  if (!wide) return [...SCRIPT, ...relays, HEALTH, SIGN_IN, ...PROMINENT, ...user, ...last];
  const all = [...SCRIPT, ...SCRIPT_WIDE, ...relays, HEALTH, SIGN_IN, ...PROMINENT, ...WIDE, ...user, ...last];
  return width === undefined ? all : [...LEADING, ...all.filter((each) => ![NAME, HEALTH, STATE].includes(each))];
}

/**
 * Chooses the columns for a terminal. The choice depends on the whole mesh, so that a filter does not change the
 * columns.
 */
function terminalColumns(mesh: List['all'], role: readonly MemberColumn[]): readonly MemberColumn[] {
  const url = { ...SERVICE_URL, title: 'URL', least: 24 };
  const service = [{ ...SERVICE, cell: serviceStatusCell }, url];
  const published = LISTED_FIELDS.filter(({ key }) => mesh.some(({ state }) => state[key] !== undefined));
  return [
    ...LEADING,
    ...(mesh.some(usesSignIn) ? [SIGN_IN] : []),
    ...role,
    ...(mesh.some((member) => member.service !== undefined) ? service : [ADDRESS]),
    ...(mesh.some(({ state, apiServer }) => usesKubernetes(state, apiServer)) ? [API_SERVER] : []),
    ...published.filter(({ isProminent }) => isProminent).map(listedColumn),
    ...(mesh.some(({ state }) => Object.keys(state.labels).length > 0) ? [LABELS] : []),
  ];
}

function listedColumn({ key, title, isProminent }: ListedField): MemberColumn {
  const shrinking = isProminent ? { least: title.length } : {};
  return { title: title.toUpperCase(), ...shrinking, cell: ({ state }) => state[key] ?? '-' };
}

/** Whether a note explains the member's category. It then stands among the problems, not in place of the status. */
function isCause(note: ServiceNote | undefined): note is ServiceNote & { readonly kind: 'unusable' | 'warning' } {
  return note?.kind === 'unusable' || note?.kind === 'warning';
}

function problemCell({ verdict: { problems, serviceNote } }: JudgedMember): Cell {
  const causes = isCause(serviceNote) ? [...problems, serviceNote] : problems;
  if (causes.length === 0) return { text: '-' };
  const style = SEVERITY_STYLES[problems[0]?.severity ?? 'warning'];
  return { text: causes.map(({ summary }) => summary).join(', '), style };
}

function expiryText(expiry: number | undefined, asOf: number): string {
  if (expiry === undefined) return '-';
  return expiry <= asOf ? 'expired' : timeLeftText(expiry - asOf);
}

function relaysCell({ id, outbound, orphaned }: JudgedMember, relays: Relays): Cell {
  if (outbound !== true) return { text: '-' };
  const text = relays.via(id);
  if (orphaned === true) {
    const names = relays.namedBy(id).map((relay) => relay.id);
    return { text: names.length === 0 ? text : `relays down: ${names.join(', ')}`, style: 'bad' };
  }
  return relays.lacksRelay(id) ? { text, style: 'warning' } : { text };
}

/**
 * Returns the cell with the status of a member's API server. A dead member gets a dash, because its last status may be
 * outdated.
 */
function apiServerCell({ peerState, apiServer: { status, message } }: JudgedMember): Cell {
  if (peerState === 'DEAD') return { text: '-' };
  if (status === 'UNKNOWN') return message === undefined ? { text: '-' } : { text: status, style: 'warning' };
  return { text: status, style: status === 'READY' ? 'good' : 'bad' };
}

function serviceCell(member: JudgedMember): Cell {
  const note = member.verdict.serviceNote;
  return note === undefined || isCause(note) ? serviceStatusCell(member) : { text: note.summary };
}

function serviceStatusCell({ service }: JudgedMember): Cell {
  if (service === undefined) return { text: '-' };
  const { status } = service;
  return status === 'UNKNOWN' ? { text: status } : { text: status, style: status === 'READY' ? 'good' : 'bad' };
}

/**
 * Returns the cell that says how the agent reaches a member, such as directly or relayed. The agent itself and dead
 * members get a dash.
 */
function reachCell(member: JudgedMember, relays: Relays): Cell {
  const { id, isLocal, peerState, reachability, outbound, unreachable } = member;
  if (isLocal || peerState === 'DEAD' || reachability === undefined) return { text: '-' };
  if (outbound === true || relays.isBeyondOwnRelays(id)) return { text: 'relayed' };
  return { text: unreachable === true ? 'none' : reachability };
}

/** Labels in the syntax of a selector: `env=prod,tier=edge`. */
export function labelsText(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
}
