import { type ShownState, shownState } from '../../memberlist/verdict/member-state.ts';
import { CATEGORIES } from '../../memberlist/verdict/verdict.ts';
import type { Style } from '../../platform/observability/colors.ts';
import type { ListedMember, ListedServices } from '../../remote/agent-api.ts';
import { type Cell, type Column, renderTable, stateStyle } from '../terminal/table.ts';
import type { DemoCluster } from './clusters.ts';
import type { ProcessState } from './node.ts';

/** The current memberlist and status of one agent. */
export interface View {
  readonly cluster: DemoCluster;
  readonly process: ProcessState;
  /** Whether the demo blocks the traffic between this agent and the others. */
  readonly isCut: boolean;
  readonly condition: 'asked' | 'answers' | 'silent' | 'ended';
  /** The latest memberlist; empty before the first response. */
  readonly members: readonly ListedMember[];
  /** The agent's `/services`; undefined if that request has failed. */
  readonly services?: ListedServices | undefined;
}

/** The states, from best to worst. */
const ORDER: readonly ShownState[] = ['HEALTHY', 'SUSPECTED_DEAD', 'DEAD', 'LEFT'];

/** Whether every agent answers and shows all agents as HEALTHY. */
export function allSeeAll(views: readonly View[]): boolean {
  return views.every(
    ({ condition, members }) =>
      condition === 'answers' && members.filter((member) => member.peerState === 'HEALTHY').length === views.length,
  );
}

/** The memberlist in words, with the names of members that are not healthy: `4 HEALTHY, 1 SUSPECTED (prod-us-east)`. */
export function viewText({ condition, members }: View): string {
  if (condition === 'ended') return 'has ended';
  if (condition === 'silent') return 'not responding';
  if (condition === 'asked') return 'is asked';
  const words = groupsOf(members).map(({ category, names }) =>
    category === 'HEALTHY' ? `${names.length} HEALTHY` : `${names.length} ${category} (${names.join(', ')})`,
  );
  return `shows ${words.join(', ')}`;
}

/** The agents whose memberlists are current: they answer, and are neither paused nor cut off. */
export function observers(views: readonly View[]): readonly View[] {
  return views.filter(({ condition, process, isCut }) => condition === 'answers' && process === 'running' && !isCut);
}

/** The state of a member in an agent's memberlist, or undefined when it is not listed. */
export function stateIn(view: View, name: string): ShownState | undefined {
  const member = view.members.find(({ id }) => id === name);
  return member === undefined ? undefined : shownState(member);
}

/**
 * Says through which relays the outbound cluster is reached, according to its own agent. Returns undefined if the demo
 * has no outbound cluster, or if its agent does not respond.
 */
export function relaysText(views: readonly View[]): string | undefined {
  const view = views.find(({ cluster, condition }) => cluster.outbound && condition === 'answers');
  if (view === undefined) return undefined;
  const { name } = view.cluster;
  const relays = view.members.find(({ id }) => id === name)?.state.relays ?? [];
  return `${name} only dials out, ${relays.length === 0 ? 'and has no relay' : `reached via ${relays.toSorted().join(' and ')}`}`;
}

/**
 * Returns a line with the order of `/services` at the first agent that has returned that list. The line names the agent
 * if that fits into `columns`.
 */
export function orderText(views: readonly View[], columns = Number.POSITIVE_INFINITY): string | undefined {
  const view = observers(views).find(({ services }) => services !== undefined);
  if (view?.services === undefined) return undefined;
  const order = view.services.map(({ id }) => id).join(' ') || 'none';
  const line = `/services at ${view.cluster.name}: ${order}`;
  return line.length <= columns ? line : `/services: ${order}`;
}

/** Returns a cluster's entry from the first of these memberlists that contains it. */
export function memberIn(views: readonly View[], name: string): ListedMember | undefined {
  for (const { members } of views) {
    const member = members.find(({ id }) => id === name);
    if (member !== undefined) return member;
  }
  return undefined;
}

/** The footnote mark that follows the outbound cluster's name in the table, and begins the line about its relays. */
export const OUTBOUND_MARK = '*';

const COLUMNS: readonly Column[] = [
  { title: '    CLUSTER', least: 16 },
  { title: 'TIER', least: 4 },
  { title: 'SERVICE'.padEnd('NOT_READY'.length), isStatus: true },
  { title: 'AGENT', isStatus: true },
  // The title is padded to the longest state, so that the columns do not move when a member becomes suspect.
  { title: 'OTHERS SAY'.padEnd('SUSPECTED_DEAD'.length), least: 14, isStatus: true },
  { title: 'ITS PAGE SHOWS', least: 16 },
];

/**
 * The fleet as a table: each cluster's service and agent, its state at the others, and a summary of its memberlist.
 *
 * @param chosen index of the selected cluster
 */
export function demoTable(
  views: readonly View[],
  options: { readonly width?: number | undefined; readonly color: boolean; readonly chosen: number },
): string[] {
  const all = observers(views);
  const digits = String(views.length).length;
  const rows = views.map((view, at): Cell[] => {
    const { name } = view.cluster;
    const member = memberIn(all, name);
    const labels = member?.state.labels ?? view.cluster.labels;
    const isChosen = at === options.chosen;
    return [
      {
        text: `${isChosen ? '▸' : ' '} ${String(at + 1).padStart(digits)} ${name}${view.cluster.outbound ? OUTBOUND_MARK : ''}`,
        ...(isChosen ? { style: 'title' } : {}),
      },
      { text: labels['tier'] ?? '' },
      serviceCell(member),
      processCell(view),
      stateCell(
        name,
        all.filter(({ cluster }) => cluster.name !== name),
      ),
      showsCell(view, views.length),
    ];
  });
  return renderTable(COLUMNS, rows, options);
}

/** A service is still `READY` for some seconds after clients have left it, and while it is held back. */
function serviceCell(member: ListedMember | undefined): Cell {
  const { status: text = 'UNKNOWN', responds, heldBack } = member?.service ?? {};
  if (text === 'READY' && responds === false) return { text: 'URL fails', style: 'bad' };
  if (heldBack === true) return { text: 'held back', style: 'warning' };
  if (text === 'UNKNOWN') return { text, style: 'faint' };
  return { text, style: text === 'READY' ? 'good' : 'bad' };
}

function processCell({ process, isCut }: View): Cell {
  if (process === 'running' && !isCut) return { text: 'running' };
  const words = [...(process === 'running' ? [] : [process]), ...(isCut ? ['cut off'] : [])];
  return { text: words.join(', '), style: process === 'ended' ? 'bad' : 'warning' };
}

/**
 * Returns the cell with a member's state according to the other agents. If they disagree, it shows the worst state and
 * how many agents report it.
 */
function stateCell(name: string, others: readonly View[]): Cell {
  const states = others.map((view) => stateIn(view, name) ?? 'not listed');
  const worst = ORDER_WITH_UNLISTED.findLast((state) => states.includes(state));
  if (worst === undefined) return { text: '-', style: 'faint' };
  const count = states.filter((state) => state === worst).length;
  return count === states.length
    ? { text: worst, style: styleOf(worst) }
    : { text: `${worst} ${count}/${states.length}`, style: 'warning' };
}

const ORDER_WITH_UNLISTED = ['not listed', ...ORDER] as const;

function showsCell(view: View, all: number): Cell {
  if (view.condition === 'ended') return { text: '-', style: 'faint' };
  if (view.process === 'paused') return { text: 'not responding', style: 'bad' };
  if (view.condition === 'silent') return { text: 'not responding', style: 'bad' };
  if (view.condition === 'asked') return { text: '…', style: 'faint' };
  const groups = groupsOf(view.members);
  const isWhole = groups.every(({ category, names }) => category === 'HEALTHY' && names.length === all);
  return {
    text: groups.map(({ category, names }) => `${names.length} ${category}`).join(', '),
    style: isWhole ? 'good' : 'warning',
  };
}

function styleOf(state: ShownState | 'not listed'): Style {
  return state === 'not listed' ? 'faint' : stateStyle(state);
}

/** Groups members by health category, as the agent's web page does, with the best category first. */
function groupsOf(members: readonly ListedMember[]) {
  return CATEGORIES.toReversed()
    .map((category) => ({ category, names: members.flatMap((each) => (each.category === category ? each.id : [])) }))
    .filter(({ names }) => names.length > 0);
}
