import { isDeepStrictEqual } from 'node:util';
import { LRUCache } from 'lru-cache';
import { DAY_MS } from '../../../base/duration.ts';
import { formatSelector } from '../../../base/label-selector.ts';
import { Listeners } from '../../../base/listeners.ts';
import type { ServiceQuery } from '../usable-services.ts';
import type { Usual } from './findings.ts';
import type { Fault } from './standing.ts';

export const MAX_KNOWN_URLS = 64;
export const MAX_QUERIES = 8;
/** How long a list counts as read, so that rare readers get the truth too. */
const READ_MS = DAY_MS;

export interface KnownUrl {
  readonly usual?: Usual | undefined;
  readonly fault?: Fault | undefined;
  /**
   * When this last changed, by the wall clock. It is 0 for a first impression, which gives way to whatever another pod
   * has stored: a new pod may have met an outage.
   */
  readonly changedAt: number;
}

export interface ReadQuery {
  readonly query: ServiceQuery;
  /** By the wall clock. */
  readonly readAt: number;
}

/** The form in which the history stores a {@link WatchMemory}. The URLs are named by their keys. */
export interface StoredWatch {
  readonly urls: readonly (readonly [string, KnownUrl])[];
  readonly queries: readonly ReadQuery[];
}

/**
 * What the pods of a cluster share about its readers: their queries, and the usual responses and open faults of the
 * URLs that have led their lists. Without it, a new pod would hand out a broken primary first.
 */
export class WatchMemory {
  /** Increases when there is something new to store. */
  revision = 0;
  readonly #urls = new LRUCache<string, KnownUrl>({ max: MAX_KNOWN_URLS });
  /** The queries by their keys. The one that was read last comes last. */
  #queries = new Map<string, ReadQuery>();
  readonly #listeners = new Listeners<ReadonlySet<string>>();
  /** Adds a listener for each adoption. It gets the keys of the URLs that have changed. */
  readonly onAdopted = this.#listeners.add;

  get(key: string): KnownUrl | undefined {
    return this.#urls.peek(key);
  }

  remember(key: string, usual: Usual | undefined, fault: Fault | undefined, wall: number): void {
    const known = this.#urls.get(key);
    if (isDeepStrictEqual([known?.usual, known?.fault?.isFirm], [usual, fault?.isFirm])) return;
    this.#urls.set(key, { usual, fault, changedAt: known === undefined ? 0 : wall });
    this.revision += 1;
  }

  /** Notes that a reader has asked for a list. Returns whether that list did not count as read before. */
  noteRead(query: ServiceQuery, wall: number): boolean {
    const key = keyOf(query);
    const isNew = !isRead(this.#queries.get(key), wall);
    this.#queries.delete(key);
    this.#queries.set(key, { query, readAt: wall });
    if (!isNew) return false;
    this.#queries = new Map([...this.#queries].slice(-MAX_QUERIES));
    this.revision += 1;
    return true;
  }

  /** The queries whose lists count as read, the latest first. */
  queries(wall: number): readonly ServiceQuery[] {
    const read = [...this.#queries.values()].filter((each) => isRead(each, wall));
    return read.map(({ query }) => query).toReversed();
  }

  toStore(): StoredWatch {
    return { urls: [...this.#urls.entries()].toReversed(), queries: [...this.#queries.values()] };
  }

  /** Takes over what is newer in a stored memory. */
  adopt({ urls, queries }: StoredWatch): void {
    const newer = urls.filter(([key, { changedAt }]) => {
      const own = this.get(key);
      return own === undefined ? this.#urls.size < MAX_KNOWN_URLS : changedAt > own.changedAt || own.changedAt === 0;
    });
    for (const [key, known] of newer) this.#urls.set(key, known);
    const all = [...this.#queries.values(), ...queries].toSorted((a, b) => b.readAt - a.readAt);
    const latest = new Map(all.toReversed().map((read) => [keyOf(read.query), read]));
    this.#queries = new Map([...latest].toSorted(([, a], [, b]) => a.readAt - b.readAt).slice(-MAX_QUERIES));
    this.#listeners.notify(new Set(newer.map(([key]) => key)));
  }
}

/** A read that lies far in the future comes from a wrong clock, and must not count for ever. */
function isRead(read: ReadQuery | undefined, wall: number): boolean {
  return read !== undefined && Math.abs(wall - read.readAt) < READ_MS;
}

function keyOf({ selector, prefer }: ServiceQuery): string {
  return JSON.stringify([formatSelector(selector), prefer.map(({ key, value }) => [key, value])]);
}
