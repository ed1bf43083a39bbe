import type { MistakeData, Worst } from './run-data.ts';
import { rounded } from './summary.ts';

/** Counts wrong states, by observer and by member. */
export class Mistakes {
  readonly #byObserver = new Map<string, number>();
  readonly #byMember = new Map<string, number>();
  #count = 0;
  #cutOff = 0;
  readonly #afterHeal = { count: 0, longestMs: 0 };
  /** When each mistake after a heal began that is still shown, by observer and member. */
  readonly #shownSince = new Map<string, number>();

  /** @param cutOff whether the network between the two was cut */
  add(observer: string, member: string, cutOff: boolean): void {
    this.#count += 1;
    if (cutOff) this.#cutOff += 1;
    this.#byObserver.set(observer, (this.#byObserver.get(observer) ?? 0) + 1);
    this.#byMember.set(member, (this.#byMember.get(member) ?? 0) + 1);
  }

  /** Begins to time a mistake that follows a heal. */
  beganAfterHeal(observer: string, member: string, at: number): void {
    this.#afterHeal.count += 1;
    this.#shownSince.set(`${observer} ${member}`, at);
  }

  /** The observer shows the member in another state now. */
  ended(observer: string, member: string, at: number): void {
    if (this.#shownSince.size > 0) this.#end(`${observer} ${member}`, at);
  }

  #end(pair: string, at: number): void {
    const lasted = rounded(at - (this.#shownSince.get(pair) ?? at));
    this.#afterHeal.longestMs = Math.max(this.#afterHeal.longestMs, lasted);
    this.#shownSince.delete(pair);
  }

  finish(nodeHours: number, now: number): MistakeData {
    for (const pair of this.#shownSince.keys()) this.#end(pair, now);
    return {
      count: this.#count,
      cutOff: this.#cutOff,
      perNodeHour: nodeHours > 0 ? rounded((this.#count - this.#cutOff) / nodeHours, 4) : 0,
      worstObserver: worstOf(this.#byObserver),
      worstMember: worstOf(this.#byMember),
      ...(this.#afterHeal.count > 0 && { afterHeal: this.#afterHeal }),
    };
  }
}

/** The name with the highest count, or the first of several that have it. */
function worstOf(counts: ReadonlyMap<string, number>): Worst | null {
  let worst: Worst | null = null;
  for (const [name, count] of counts) if (count > (worst?.count ?? 0)) worst = { name, count };
  return worst;
}
