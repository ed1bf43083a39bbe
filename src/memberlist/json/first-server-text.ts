/** The servers that clients got first as the API serves them, and in the words of the page and the commands. */
import type * as z from 'zod';
import { MIN_GAP_MS, type Timeline } from '../outages/timeline.ts';
import { periodJson, periodLength } from './outage-text.ts';
import type { OUTAGES } from './response-shapes.ts';

export type FirstServers = NonNullable<z.infer<typeof OUTAGES>['firstServers']>;

const REMARKS: ReadonlyMap<string, string> = new Map([
  ['fallback', ', as a fallback'],
  ['failing', ', for lack of a better one'],
]);

export function firstServersJson({ since, periods }: Timeline, until: number): FirstServers {
  return {
    since: new Date(since).toISOString(),
    periods: periods.map((period) => {
      const { server, between } = period;
      return Object.assign(periodJson(period, until), server && { server }, between && { between: [...between] });
    }),
  };
}

/** Returns a line for each period, oldest first: when it began and ended, whom clients got, and why. */
export function firstServerLines({ periods }: FirstServers) {
  const shown = periods.filter(({ kind, seconds }) => kind !== 'unobserved' || seconds * 1_000 >= MIN_GAP_MS);
  return shown.map((period, at) => {
    const { kind, server, start, end, cause, earlierCauses = [], between } = period;
    const isPartlySeen =
      kind !== 'unobserved' && [shown[at - 1], shown[at + 1]].some((each) => each?.kind === 'unobserved');
    const others = between === undefined ? '' : `; in between, they got ${between.join(', ')}`;
    return {
      start: Date.parse(start),
      end: end === undefined ? undefined : Date.parse(end),
      length: periodLength(period, isPartlySeen),
      name: server ?? (kind === 'unobserved' ? 'Not observed' : 'No server'),
      remark: REMARKS.get(kind) ?? '',
      cause: `${[...earlierCauses, cause].join('; then ')}${others}`,
    };
  });
}

/**
 * Returns the changes of the first server in the form of events. An agent's own events begin with its process, but this
 * history outlasts it.
 */
export function firstServerChanges({ periods }: FirstServers) {
  const observed = periods.filter(({ kind }) => kind !== 'unobserved');
  return observed.flatMap((period, at) => {
    const { kind, server, start, count, cause, earlierCauses = [] } = period;
    const before = observed[at - 1];
    const previous = before?.server;
    const id = server ?? previous;
    const isChange = before === undefined ? kind === 'fallback' : previous !== server || count > 1;
    if (id === undefined || !isChange) return [];
    const repeats = count > 1 ? `; ${count} times from then on` : '';
    const why = `${[...earlierCauses, cause].join('; then ')}${repeats}`;
    return { at: start, kind: 'firstServer', id, server, previous, choice: kind, cause: why, changes: [] };
  });
}
