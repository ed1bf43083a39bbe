import type { UrlReply } from '../../../platform/net/url-probe.ts';
import type { Doubt } from './findings.ts';

/** The successes in a row that end a fault. */
const RISE = 2;
/**
 * A fault that only a doubt has made count lasts at least this long after its last failure. When a site boots, its
 * agent calls before its server works.
 */
const PROBATION_MS = 5_000;

export interface Fault {
  /** The last reply that has counted as a failure. */
  readonly reply: UrlReply;
  /** Whether the failure counts without a doubt too. Only a success ends such a fault. */
  readonly isFirm: boolean;
}

interface Down extends Fault {
  readonly since: number;
  /** The doubt during which it has begun. */
  readonly firstDoubt: Doubt;
  readonly failedAt: number;
  /** The successes in a row. */
  readonly passes: number;
}

/** Whether a URL is up, down, or `untested` since its member has returned to the list. */
export class UrlHealth {
  #state: 'up' | 'untested' | Down = 'up';

  get fault(): Down | undefined {
    return typeof this.#state === 'string' ? undefined : this.#state;
  }

  get isUntested(): boolean {
    return this.#state === 'untested';
  }

  /** Holds the URL back until its next reply, because its ingress may not send requests to the server yet. */
  awaitTest(): void {
    if (this.#state === 'up') this.#state = 'untested';
  }

  /** Begins or continues a fault. */
  fail({ reply, isFirm }: Fault, doubt: Doubt, now: number): void {
    const before = this.fault ?? { since: now, firstDoubt: doubt, isFirm };
    this.#state = { ...before, reply, isFirm: isFirm || before.isFirm, failedAt: now, passes: 0 };
  }

  succeed(): void {
    const { fault } = this;
    this.#state = fault !== undefined && fault.passes + 1 < RISE ? { ...fault, passes: fault.passes + 1 } : 'up';
  }

  /** Takes a failure that is not enough for a verdict. */
  stumble(): void {
    if (this.fault !== undefined) this.#state = { ...this.fault, passes: 0 };
  }

  /** Takes a reply that cannot count. It `mayEnd` a fault if the doubt that has made that count is over. */
  abstain(mayEnd: boolean, now: number): void {
    const { fault } = this;
    if (fault === undefined || (mayEnd && !fault.isFirm && now - fault.failedAt >= PROBATION_MS)) this.#state = 'up';
    else this.stumble();
  }

  endFault(): void {
    if (this.fault !== undefined) this.#state = 'up';
  }
}
