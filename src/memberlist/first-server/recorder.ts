import type { Now } from '../../base/brands.ts';
import type { FirstServerChange } from '../events/journal.ts';
import type { OutageHistory } from '../outages/outages.ts';
import { type DefaultList, type Finding, findFirstServer } from './finding.ts';
import { FirstServerReports } from './reports.ts';

/** Writes into the history which server clients get first, and reports each change. */
export class FirstServerRecorder {
  readonly #history: OutageHistory;
  readonly #reports: FirstServerReports;
  #finding: Finding | undefined;

  constructor(history: OutageHistory, report: (change: FirstServerChange) => void = () => undefined) {
    this.#history = history;
    this.#reports = new FirstServerReports(report);
  }

  /** Takes a list that may have changed. The history must have the present outages already. */
  record(list: DefaultList, now: Now): void {
    this.#finding = findFirstServer(list, this.#finding, (id) => this.#history.outageOf(id));
    this.#history.noteFirstServer(this.#finding.condition);
    this.#reports.note(this.#finding.condition, now.monotonic);
  }

  /** Sends the report that is due, if any. Call it after each step. */
  review({ monotonic, wall }: Now): void {
    this.#reports.review(monotonic, wall);
  }
}
