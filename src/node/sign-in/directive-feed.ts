import { randomBytes } from 'node:crypto';
import type * as z from 'zod';
import { portionsOf } from '../../directives/api.ts';
import { type FEED_PAGE, FEED_WAIT_MS } from '../../directives/feed.ts';
import { directiveJson } from '../../directives/json.ts';
import { type Directive, slotOf } from '../../store/directive.ts';
import type { Directives } from '../../store/directive-set.ts';

/** At most this many requests wait for a change. If one more arrives, the oldest is answered at once. */
const MAX_WAITING = 64;

/** The directives of an agent in the order of their arrival, so that its auth server reads only the new ones. */
export class DirectiveFeed {
  #entries = new Map<string, { readonly directive: Directive; readonly position: number }>();
  readonly #waiting = new Set<() => void>();
  #epoch = '';
  #keys: readonly string[] = [];
  #position = 0;
  #isSynced = false;
  #hasEnded = false;

  constructor(keys: readonly string[]) {
    this.#begin(keys);
  }

  /** @returns the directives that are new */
  update(directives: Directives, keys: readonly string[]): readonly Directive[] {
    const before = this.#entries;
    const isKnown = (directive: Directive): boolean => before.get(slotOf(directive))?.directive === directive;
    const added = [...directives.values()].filter((directive) => !isKnown(directive));
    const haveKeysChanged = keys.join() !== this.#keys.join();
    if (haveKeysChanged) this.#begin(keys);
    for (const directive of haveKeysChanged ? directives.values() : added) {
      this.#position += 1;
      // Delete the entry first, so that it moves to the end of the map, which is ordered by insertion.
      this.#entries.delete(slotOf(directive));
      this.#entries.set(slotOf(directive), { directive, position: this.#position });
    }
    if (haveKeysChanged || added.length > 0) this.#respond();
    return added;
  }

  /** Records that the agent has had enough time to get the directives of its peers, and wakes the waiting requests. */
  markSynced(): void {
    this.#isSynced = true;
    this.#position += 1;
    this.#respond();
  }

  /** Answers all waiting requests, and makes later requests return without waiting. */
  end(): void {
    this.#hasEnded = true;
    this.#respond();
  }

  /**
   * Returns the directives after a cursor. If the cursor is up to date, it first waits for a change, for up to
   * {@link FEED_WAIT_MS}. An unknown cursor reads from the beginning.
   */
  async read(cursor: string): Promise<z.input<typeof FEED_PAGE>> {
    if (cursor === `${this.#epoch}.${this.#position}` && !this.#hasEnded) await this.#change();
    const [epoch, seen] = cursor.split('.');
    const after = epoch === this.#epoch ? Number(seen) || 0 : 0;
    const later = [...this.#entries.values()].filter(({ position }) => position > after);
    const portion = portionsOf(later.map(({ directive }) => directive)).next().value ?? [];
    const hasMore = portion.length < later.length;
    return {
      epoch: this.#epoch,
      cursor: `${this.#epoch}.${hasMore ? later[portion.length - 1]?.position : this.#position}`,
      directives: portion.map(directiveJson),
      hasMore,
      isSynced: this.#isSynced,
      keys: [...this.#keys],
    };
  }

  #begin(keys: readonly string[]): void {
    this.#keys = keys;
    this.#epoch = randomBytes(8).toString('hex');
    this.#entries = new Map();
  }

  async #change(): Promise<void> {
    if (this.#waiting.size >= MAX_WAITING) this.#waiting.values().next().value?.();
    await new Promise<void>((resolve) => {
      const respond = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(respond);
        resolve();
      };
      const timer = setTimeout(respond, FEED_WAIT_MS);
      this.#waiting.add(respond);
    });
  }

  #respond(): void {
    for (const respond of this.#waiting) respond();
  }
}
