import type { NodeId, Now } from '../../base/brands.ts';
import type { OutageEntry } from '../events/journal.ts';
import type { SourceMember } from '../verdict/source-member.ts';
import { OutageReports } from './outage-reports.ts';
import { OutageHistory } from './outages.ts';
import type { Condition } from './timeline.ts';

/** The judged members, each with its condition, and undefined for each that has left the memberlist. */
type Rows = ReadonlyMap<
  NodeId,
  | { readonly record: SourceMember; readonly condition?: Condition | undefined; readonly cause?: string | undefined }
  | undefined
>;

/**
 * Writes what the judged list shows into the history of outages, and reports the start and end of each outage. It also
 * reports when a member becomes unreachable, and when that ends.
 */
export class OutageRecorder {
  readonly history: OutageHistory;
  /**
   * The periods in which members were unreachable. Such a member may serve its users well, so these periods are not
   * outages, and are kept only to be reported.
   */
  readonly #unreachable: OutageHistory;
  readonly #reports: readonly OutageReports[];

  constructor(history: OutageHistory, report: (entry: OutageEntry) => void = () => undefined) {
    this.history = history;
    this.#unreachable = new OutageHistory(Number.POSITIVE_INFINITY);
    this.#reports = [
      new OutageReports(history, ({ kind: outage, ...entry }) =>
        report({ ...entry, outage, kind: entry.seconds === undefined ? 'outageBegan' : 'outageEnded' }),
      ),
      new OutageReports(this.#unreachable, (entry) =>
        report({ ...entry, kind: entry.seconds === undefined ? 'unreachable' : 'unreachableEnded' }),
      ),
    ];
  }

  /**
   * Takes the rows that a step has judged. It needs `all` of them if the agent was suspended.
   *
   * @returns whether it has noted any row
   */
  record(judged: Rows, all: Rows, now: Now): boolean {
    this.#unreachable.advance(now);
    const rows = this.history.advance(now) ? new Map([...judged, ...all]) : judged;
    for (const [id, row] of rows) {
      if (row === undefined) for (const history of [this.history, this.#unreachable]) history.forget(id);
      else {
        const { unreachable, lastError = '' } = row.record;
        const { condition, cause } = row;
        const hasOtherCause = condition?.kind === 'failure' && cause !== undefined && cause !== condition.cause;
        this.history.note(id, hasOtherCause ? { ...condition, latestCause: cause } : condition);
        this.#unreachable.note(id, unreachable && { kind: 'failure', cause: lastError });
      }
    }
    for (const reports of this.#reports) reports.review(rows.keys());
    return rows.size > 0;
  }
}
