/** Finds the periods to merge when the timeline of first servers is full. */
import { DAY_MS } from '../../base/duration.ts';

/**
 * What clients get first: the server that the order prefers, a `fallback` because a preferred one is out or held back,
 * a server that is `failing` itself, or `none`.
 */
export const FIRST_SERVER_KINDS = ['preferred', 'fallback', 'failing', 'none'] as const;

/** The kinds of periods, the least remarkable first. */
const WEIGHTS: readonly string[] = ['preferred', 'unobserved', 'fallback', 'failing', 'none'];

interface Span {
  readonly kind: string;
  readonly server?: string | undefined;
  readonly start: number;
  readonly end?: number | undefined;
}

export function isFirstServerKind(kind: string): boolean {
  return FIRST_SERVER_KINDS.some((each) => each === kind);
}

/**
 * Returns the positions of two periods of one kind and server that can merge, and absorb those between them. A period
 * absorbs none that is more remarkable, so a failover never disappears into the time of the preferred server. The pair
 * is the shortest of the server that has the most periods, so flapping uses up its own detail first.
 */
export function closestFlap(periods: readonly Span[], now: number): readonly [number, number] | undefined {
  const pairs = periods.flatMap((first, from) => {
    const isSame = ({ kind, server }: Span): boolean => kind === first.kind && server === first.server;
    const to = periods.findIndex((each, at) => at > from && isSame(each));
    const second = periods[to];
    // A merged period is kept until its end expires, so it must not grow for ever.
    if (second === undefined || second.start - first.start >= DAY_MS) return [];
    if (periods.slice(from, to).some(({ kind }) => WEIGHTS.indexOf(kind) > WEIGHTS.indexOf(first.kind))) return [];
    return { from, to, share: periods.filter(isSame).length, ms: (second.end ?? now) - first.start };
  });
  const [best] = pairs.toSorted((a, b) => b.share - a.share || a.ms - b.ms);
  return best && [best.from, best.to];
}
