/** The outages of a member as the API serves them, and in the words of the page and `muster describe`. */
import type * as z from 'zod';
import { lengthText } from '../../base/duration.ts';
import { lengthOf, MIN_GAP_MS, type Period, type Timeline } from '../outages/timeline.ts';
import type { Category } from '../verdict/verdict.ts';
import type { OUTAGES } from './response-shapes.ts';

export type MemberOutages = z.infer<typeof OUTAGES>['members'][number];

const MIN_GAP_SECONDS = MIN_GAP_MS / 1_000;

const KIND_NAMES = { failure: 'Failure', maintenance: 'Maintenance', stopped: 'Stopped', unobserved: 'Not observed' };

type PeriodJson = MemberOutages['outages'][number];

export function periodJson(period: Period, until: number): PeriodJson {
  return {
    kind: period.kind,
    start: new Date(period.start).toISOString(),
    end: period.end === undefined ? undefined : new Date(period.end).toISOString(),
    seconds: lengthOf(period, until) / 1_000,
    count: period.count,
    cause: period.cause,
    ...(period.earlierCauses && { earlierCauses: [...period.earlierCauses] }),
    ...(period.latestCause !== undefined && { latestCause: period.latestCause }),
  };
}

export function outagesJson(id: string, { since, periods }: Timeline, until: number): MemberOutages {
  const all = periods.map((period) => periodJson(period, until));
  return {
    id,
    since: new Date(since).toISOString(),
    outages: all.filter(({ kind }) => kind !== 'unobserved'),
    notObserved: all.filter(({ kind }) => kind === 'unobserved'),
  };
}

/**
 * Returns the ongoing outage that explains a member's category, if there is one. The check, gossip and the history
 * notice a failure at different moments, so views show the start of this outage to agree on one time.
 */
export function ongoingOutage<Outage extends { readonly kind: string; readonly end?: unknown }>(
  category: Category,
  periods: readonly Outage[] = [],
): Outage | undefined {
  if (category === 'HEALTHY' || category === 'WARNING') return undefined;
  return periods.findLast(({ kind, end }) => kind !== 'unobserved' && end === undefined);
}

/** Returns a line for each outage and each unobserved period, oldest first, with its start, length and cause. */
export function outageLines({ since, outages, notObserved }: MemberOutages) {
  const gaps = notObserved.filter(({ seconds }) => seconds >= MIN_GAP_SECONDS);
  const unseen = spansOf(notObserved).filter(({ seconds }) => seconds >= MIN_GAP_SECONDS);
  const lines = [...outages, ...gaps].map((period) => {
    const { kind, start, end } = period;
    const isPartlySeen =
      start === since || (kind !== 'unobserved' && unseen.some((span) => span.end === start || span.start === end));
    return {
      start: Date.parse(start),
      length: periodLength(period, isPartlySeen),
      name: Object.entries(KIND_NAMES).find(([known]) => known === kind)?.[1] ?? kind,
      cause: causeText(period),
    };
  });
  return lines.toSorted((a, b) => a.start - b.start);
}

export function periodLength({ end, seconds, count }: PeriodJson, isPartlySeen: boolean): string {
  const length = `${isPartlySeen ? 'at least ' : ''}${lengthText(seconds * 1_000)}`;
  return `${count > 1 ? `${count} times, ${length} in all` : length}${end === undefined ? ', ongoing' : ''}`;
}

/**
 * An ongoing failure leads with its present cause, as the other views do. One that has ended leads with the cause that
 * explains it best, because the last one is often only an ingress that lagged behind the recovery.
 */
function causeText({ end, cause, earlierCauses, latestCause }: PeriodJson): string {
  if (latestCause === undefined)
    return earlierCauses === undefined ? cause : `${cause} (earlier: ${earlierCauses.join('; ')})`;
  return end === undefined ? `${latestCause} (earlier: ${cause})` : `${cause} (later: ${latestCause})`;
}

/** Joins the unobserved periods that touch, whatever their causes. */
function spansOf(gaps: MemberOutages['notObserved']): MemberOutages['notObserved'] {
  const spans: MemberOutages['notObserved'] = [];
  for (const gap of gaps) {
    const last = spans.at(-1);
    if (last?.end === gap.start) spans.splice(-1, 1, { ...last, end: gap.end, seconds: last.seconds + gap.seconds });
    else spans.push(gap);
  }
  return spans;
}
