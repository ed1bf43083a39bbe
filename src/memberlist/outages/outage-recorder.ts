import type { NodeId, Now } from '../../base/brands.ts';
import type { OutageEntry } from '../events/journal.ts';
import type { SourceMember } from '../verdict/source-member.ts';
import { FirstStarts } from './first-starts.ts';
import { OutageReports } from './outage-reports.ts';
import { OutageHistory } from './outages.ts';
import type { Condition } from './timeline.ts';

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
  readonly #firstStarts = new FirstStarts();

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

  /** See {@link OutageHistory.advance}. */
  advance(now: Now): boolean {
    this.#unreachable.advance(now);
    return this.history.advance(now);
  }

  /**
   * @param memberOf returns undefined for a member that has left the memberlist
   * @param awaitsTest see {@link OutageHistory.note}
   */
  note(
    ids: ReadonlySet<NodeId>,
    memberOf: (id: NodeId) => SourceMember | undefined,
    conditionOf: (member: SourceMember) => Condition | undefined,
    awaitsTest: (member: SourceMember) => boolean,
  ): void {
    for (const id of ids) {
      const member = memberOf(id);
      if (member === undefined) {
        for (const memory of [this.history, this.#unreachable, this.#firstStarts]) memory.forget(id);
      } else {
        const condition = this.#firstStarts.excuse(member, conditionOf(member), this.history.hasPast(id));
        this.history.note(id, condition, awaitsTest(member));
        this.#unreachable.note(id, member.unreachable && { kind: 'failure', cause: member.lastError ?? '' });
      }
    }
    for (const reports of this.#reports) reports.review(ids);
  }
}
