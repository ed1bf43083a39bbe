import { type PodRecording, type RecordedFirstServer, valueAt } from '../recording.ts';
import type { Rule, TimedFinding } from './rule.ts';

/**
 * An agent's wait for its first list can end by the clock alone. The history then notices at the next step, and the
 * recorder at its next read.
 */
const START_SECONDS = 1;

/**
 * At every moment of a pod's life, its history has the first server of its list. It names the favourite whenever
 * another is first, and keeps what it has adopted.
 */
export const firstServerRecorded: Rule = (_truth, pod) => [...wrongServers(pod), ...wrongCauses(pod), ...lostPast(pod)];

/** Both series are constant between their changes, so it is enough to compare them at each. */
function wrongServers(pod: PodRecording): TimedFinding[] {
  const { lists, firstServers, from, to } = pod;
  const starts = lists.filter(({ value }, at) => (value === null) !== ((lists[at - 1]?.value ?? null) === null));
  const edges = firstServers.flatMap(({ start, end = to }) => [start, end]);
  const moments = new Set([...lists.map(({ at }) => at), ...starts.map(({ at }) => at + START_SECONDS), ...edges]);
  return [...moments]
    .filter((at) => from <= at && at < to)
    .flatMap((at) => {
      const list = valueAt(lists, at) ?? null;
      const period = firstServerAt(firstServers, at);
      const isObserved = period !== undefined && period.kind !== 'unobserved';
      if (period !== undefined && period.count > 1 && (list === null || hasAbsorbed(period, list[0]))) return [];
      if (isObserved && list !== null)
        return period.server === list[0] ? [] : { at, what: 'the history has another first server than the list' };
      if (!isObserved && list === null) return [];
      if (starts.some((start) => start.at - START_SECONDS < at && at < start.at + START_SECONDS)) return [];
      return { at, what: isObserved ? 'the history has a first server without a list' : 'a list is not recorded' };
    });
}

function wrongCauses({ firstServers, favourite, from, to }: PodRecording): TimedFinding[] {
  // Until the first event, a pod may not know the favourite yet.
  return firstServers
    .filter(({ kind, start }) => kind !== 'unobserved' && start >= Math.max(from, 0) && start < to)
    .flatMap(({ kind, server, causes, start: at }) => {
      if (server === favourite)
        return kind === 'fallback' ? { at, what: 'the favourite is recorded as a fallback' } : [];
      const isExplained = kind !== 'preferred' && causes.every((cause) => cause.startsWith(`${favourite} `));
      return isExplained
        ? []
        : { at, what: `a period of the kind ${kind} does not say why the favourite is not first` };
    });
}

function lostPast({ adoptedFirstServers, firstServers, from }: PodRecording): TimedFinding[] {
  return adoptedFirstServers
    .filter(({ kind, start, end = start }) => kind !== 'unobserved' && start < Math.min(end, from))
    .flatMap(({ server, start: at }) => {
      const kept = firstServerAt(firstServers, at);
      const isSame = kept?.kind !== 'unobserved' && kept?.server === server;
      const isKept = kept !== undefined && (isSame || (kept.count > 1 && hasAbsorbed(kept, server)));
      return isKept ? [] : { at, what: 'an adopted first server is lost' };
    });
}

function hasAbsorbed({ between = [] }: RecordedFirstServer, server: string | undefined): boolean {
  return server !== undefined && between.includes(server);
}

function firstServerAt(periods: readonly RecordedFirstServer[], at: number): RecordedFirstServer | undefined {
  return periods.find(({ start, end = Number.POSITIVE_INFINITY }) => start <= at && at < end);
}
