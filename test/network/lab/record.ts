import type { Sighting, ViewRecorder } from '../../helpers/gossip/view-recorder.ts';
import type { AgentProcess, LogLine } from '../../helpers/node/agent-process.ts';
import type { Agents } from '../../helpers/node/agents.ts';

export type Shown = Sighting['state'];

/**
 * Polling interval. It is one gossip cycle: more frequent polls would cost more than the gossip. Shorter changes are in
 * the logs.
 */
const POLL_MS = 1_000;

/** The states that a node must not show of a member without a fault. */
export const NOT_HEALTHY = ['SUSPECTED_DEAD', 'DEAD', 'gone'] as const;

/** A change of a member's state in the memberlist of a node. */
export interface Showing {
  /** Monotonic, in milliseconds. */
  readonly at: number;
  readonly viewer: string;
  readonly member: string;
  readonly state: Shown;
  /** `poll`: seen in the memberlist. `log`: seen in the log of the node, which has all changes. */
  readonly source: 'poll' | 'log';
}

/** A filter for a record. A missing field matches everything. */
export interface ShowingFilter {
  readonly since?: number;
  readonly viewers?: readonly string[];
  readonly members?: readonly string[];
  readonly states?: readonly Shown[];
}

/**
 * All changes in the memberlists of the nodes of one test, from two sources: polls, and the logs of the nodes, which
 * have a line for every change. So a test can check that a state was never shown.
 */
export class MeshRecord {
  readonly #agents: Agents;
  readonly #watched: { readonly agent: AgentProcess; readonly polls: ViewRecorder }[] = [];

  constructor(agents: Agents) {
    this.#agents = agents;
  }

  /**
   * Starts to record an agent. `viewer` is the name of its host, and `member` is a node id. Both are the same unless a
   * test sets another id. A restarted node is a new agent.
   */
  watch(agent: AgentProcess): void {
    this.#watched.push({ agent, polls: this.#agents.record(agent, POLL_MS) });
  }

  /** All matching changes, in order of time. */
  showings({ since = 0, viewers, members, states }: ShowingFilter): readonly Showing[] {
    const all = this.#watched.flatMap(({ agent, polls }) => [...polled(agent, polls), ...logged(agent)]);
    return all
      .filter(({ at }) => at >= since)
      .filter(({ viewer }) => viewers?.includes(viewer) ?? true)
      .filter(({ member }) => members?.includes(member) ?? true)
      .filter(({ state }) => states?.includes(state) ?? true)
      .toSorted((one, other) => one.at - other.at);
  }

  /**
   * The time from a moment until every viewer has shown every member in a state, in milliseconds, or NaN if one never
   * did. What a viewer shows of itself is ignored.
   */
  allShown(since: number, viewers: readonly string[], members: readonly string[], state: Shown): number {
    const first = new Map<string, number>();
    for (const { viewer, member, at } of this.showings({ since, viewers, members, states: [state] })) {
      const pair = `${viewer} ${member}`;
      if (!first.has(pair)) first.set(pair, at - since);
    }
    const pairs = viewers.flatMap((viewer) => members.filter((id) => id !== viewer).map((id) => `${viewer} ${id}`));
    return Math.max(...pairs.map((pair) => first.get(pair) ?? Number.NaN));
  }

  /** The log lines with a code that these nodes wrote after a moment. */
  lines(code: string, since: number, viewers?: readonly string[]): readonly LogLine[] {
    const asked = this.#watched.filter(({ agent }) => viewers?.includes(agent.id) ?? true);
    return asked.flatMap(({ agent }) => agent.logged(code).filter((line) => writtenAt(line) >= since));
  }
}

function polled(agent: AgentProcess, polls: ViewRecorder): readonly Showing[] {
  return polls.all.map(({ at, id, state }) => ({ at, viewer: agent.id, member: id, state, source: 'poll' }));
}

function logged(agent: AgentProcess): readonly Showing[] {
  return agent.logged('MEMBER_CHANGED').map((line) => ({
    at: writtenAt(line),
    viewer: agent.id,
    member: String(line['member']),
    state: (line['to'] ?? 'gone') as Shown,
    source: 'log',
  }));
}

/** When a line was written, on this process's monotonic clock. */
export function writtenAt(line: LogLine): number {
  return Date.parse(String(line['time'])) - performance.timeOrigin;
}
