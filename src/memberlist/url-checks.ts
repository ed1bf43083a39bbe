import type { Now } from '../base/brands.ts';

/** The pause between two requests to one URL. */
const PAUSE_MS = 2_000;
/** The least time between the starts of two requests that change a verdict, so that one hiccup cannot fail both. */
const CONFIRM_MS = 1_000;
/** An agent that is cut off from hundreds of clusters requests only a few at a time. */
const MAX_OPEN = 4;

/** Says whether a server responds at a URL, or undefined if it cannot tell. It calls `done` once, and later. */
export type UrlProbe = (url: string, done: (responds: boolean | undefined) => void) => void;

interface Checked {
  responds?: boolean;
  /** The last result contradicts the verdict. It takes a second one to move readers. */
  isChanging: boolean;
  /** The verdict decides which service a reader gets first. */
  isUrgent: boolean;
  dueAt: number;
}

/**
 * Requests the URLs of services that the agent only remembers (docs/reference/http-api.md, "An agent that reaches nobody").
 * It has no timer, so that the simulator can run it.
 */
export class UrlChecks {
  readonly #probe: UrlProbe;
  readonly #clock: () => Now;
  readonly #onVerdict: () => void;
  #checked: ReadonlyMap<string, Checked> = new Map();
  #open = 0;

  constructor(probe: UrlProbe, clock: () => Now, onVerdict: () => void) {
    this.#probe = probe;
    this.#clock = clock;
    this.#onVerdict = onVerdict;
  }

  responds(url: string): boolean | undefined {
    return this.#checked.get(url)?.responds;
  }

  /** Checks these URLs from now on, and forgets all others. */
  follow(urls: readonly string[]): void {
    const unchecked = (): Checked => ({ isChanging: false, isUrgent: false, dueAt: this.#clock().monotonic });
    this.#checked = new Map(urls.map((url) => [url, this.#checked.get(url) ?? unchecked()]));
  }

  /** Takes URLs in the order that a reader prefers. Those that lead, or would if they responded, are checked first. */
  prioritize(urls: readonly string[]): void {
    const leader = urls.findIndex((url) => this.responds(url) !== false);
    for (const url of urls.slice(0, leader + MAX_OPEN)) {
      const checked = this.#checked.get(url);
      if (checked !== undefined) checked.isUrgent = true;
    }
  }

  /** Starts the requests that are due. */
  run(): void {
    if (this.#checked.size === 0 || this.#open === MAX_OPEN) return;
    const now = this.#clock().monotonic;
    const due = [...this.#checked].filter(([, { dueAt }]) => dueAt <= now).toSorted(([, a], [, b]) => byUrgency(a, b));
    for (const [url, checked] of due.slice(0, MAX_OPEN - this.#open)) {
      this.#open += 1;
      checked.dueAt = Number.POSITIVE_INFINITY;
      this.#probe(url, (responds) => {
        this.#open -= 1;
        this.#take(checked, responds, now);
        this.run();
      });
    }
  }

  #take(checked: Checked, responds: boolean | undefined, startedAt: number): void {
    checked.isChanging = !checked.isChanging && responds !== undefined && responds !== (checked.responds ?? true);
    checked.dueAt = checked.isChanging ? startedAt + CONFIRM_MS : this.#clock().monotonic + PAUSE_MS;
    if (checked.isChanging) return;
    checked.isUrgent = false;
    if (responds === undefined || responds === checked.responds) return;
    checked.responds = responds;
    this.#onVerdict();
  }
}

function byUrgency(a: Checked, b: Checked): number {
  return Number(b.isUrgent) - Number(a.isUrgent) || Number(b.isChanging) - Number(a.isChanging) || a.dueAt - b.dueAt;
}
