import type { Logger } from 'pino';
import { HOUR_MS } from '../../base/duration.ts';
import { rawMessageOf } from '../../base/text.ts';
import type { OutageHistory } from '../../memberlist/outages/outages.ts';
import type { SharedMemory } from '../../memberlist/services/urls/watch-memory.ts';
import { PassLoop } from '../../platform/timers/pass-loop.ts';
import type { MeshTrust } from '../snapshot/mesh-trust.ts';
import { decodeHistory, encodeHistory, type StoredHistory } from './stored-history.ts';
import type { HistoryStore, StoredBytes } from './stores.ts';

/** The least time between two periodic writes of the history, counted across all pods of the member. */
const WRITE_GAP_MS = 60_000;
/**
 * For `forMs` after its start, a pod reads the store every `syncMs`, because in a rollout the old pod writes its last
 * history after the new one has started.
 */
const YOUNG = { forMs: 180_000, syncMs: 10_000 };
const SYNC_TIMEOUT_MS = 10_000;
/**
 * The time between writes during an outage. It is chosen so that a crash loses at most five minutes of the outage, even
 * if the write has to wait for the next sync.
 */
const OUTAGE_GAP_MS = 300_000 - WRITE_GAP_MS - SYNC_TIMEOUT_MS;
/**
 * The longest times for which the start of the agent and its readers wait for the stored history. A slow API server
 * must neither hold up the pod nor withhold the list.
 */
const FIRST_READ_MS = { start: 1_000, readers: 5_000 };
const MAX_ATTEMPTS = 3;

interface HistoryKeeperOptions {
  readonly history: OutageHistory;
  /** It is stored with the history, by the same rules. */
  readonly memory: SharedMemory;
  readonly store: HistoryStore;
  readonly mesh: string;
  readonly trust: () => MeshTrust;
  /**
   * Whether this agent may write the history. A restored copy that is still waiting must not store its own view as the
   * member's.
   */
  readonly mayWrite: () => boolean;
  readonly logger: Logger;
}

/**
 * Synchronises the history of outages with one store. It makes its own requests, so it never delays saving the node's
 * state, and its failures never stop the agent.
 */
export class HistoryKeeper {
  /** Whether readers should still wait for the first sync. */
  isAwaited = true;
  readonly #options: HistoryKeeperOptions;
  readonly #startedAt = performance.now();
  readonly #loop = new PassLoop(async () => this.#pass());
  /** Resolved when {@link start} may return. */
  readonly #started = Promise.withResolvers<void>();
  #end = new AbortController();
  /** The revision and the end time of the history that this process wrote last. */
  #written = { revision: 0, until: 0 };
  /** Whether the last sync has found content that the next write replaces. */
  #wasLost = false;
  #hasRead = false;

  constructor(options: HistoryKeeperOptions) {
    this.#options = options;
  }

  /**
   * Begins the syncs with the store. Call it once the node is running. Resolves when the first one has ended, or has
   * taken too long.
   */
  async start(): Promise<void> {
    setTimeout(this.#started.resolve, FIRST_READ_MS.start).unref();
    setTimeout(() => this.#endWait(), FIRST_READ_MS.readers).unref();
    this.#loop.wakeIn(0);
    return this.#started.promise;
  }

  #endWait(): void {
    this.isAwaited = false;
    this.#started.resolve();
  }

  /** Syncs once, and returns the pause before the next sync. */
  async #pass(): Promise<number> {
    await this.#sync(SYNC_TIMEOUT_MS);
    this.#endWait();
    return this.#isYoung ? YOUNG.syncMs : WRITE_GAP_MS;
  }

  get #isYoung(): boolean {
    return performance.now() - this.#startedAt < YOUNG.forMs;
  }

  /** Stops the periodic syncs, and writes the history a last time within `limitMs`. */
  async close(limitMs: number): Promise<void> {
    // Abort the present sync instead of waiting for it, which could use up the time for the last one.
    void this.#loop.stop();
    this.#end.abort();
    await this.#sync(limitMs);
  }

  async #sync(limitMs: number): Promise<void> {
    const end = new AbortController();
    const isLast = this.#loop.isStopped;
    this.#end = end;
    const timer = setTimeout(() => end.abort(), limitMs);
    try {
      for (let count = 0; count < MAX_ATTEMPTS && !(await this.#attempt(end.signal, isLast));) count += 1;
    } catch (error) {
      const problem = rawMessageOf(error);
      if (this.#loop.noteProblem(problem) && isLast === this.#loop.isStopped)
        this.#options.logger.warn({ code: 'HISTORY_NOT_STORED', problem }, 'the history of outages cannot be saved');
    } finally {
      clearTimeout(timer);
      end.abort();
    }
  }

  /**
   * Merges the stored history and writes the result if a write is due. Returns false if the store did not take the
   * write, as after a conflict, so that the caller retries.
   */
  async #attempt(ended: AbortSignal, isLast: boolean): Promise<boolean> {
    const { history, memory, store, mesh, trust, mayWrite } = this.#options;
    // Skip the sync until the history has had its first update. Before that it cannot adopt the stored history, and
    // would replace it with an empty one.
    const entry = history.now === 0 ? undefined : await store(ended);
    if (entry === undefined) return true;
    const stored = await this.#open(entry);
    if (ended.aborted) return true;
    if (stored !== undefined) this.#adopt(stored);
    this.#hasRead = true;
    // The end of a history with entries in the future does not tell when it was written.
    const writtenAt = history.hasFuture ? this.#written.until : (stored?.until ?? 0);
    const isDue =
      entry.maxBytes === 0 ? 'kind' in entry.value || entry.value.length > 0 : isLast || this.#isWriteDue(writtenAt);
    if (!isDue || !mayWrite()) return true;
    const written = { revision: this.#revision, until: history.now };
    const isFinal = (isLast && !history.hasFuture) || undefined;
    const content = { ...history.toStore(), isFinal, watch: memory.toStore() };
    if (!(await entry.replace(await encodeHistory(content, mesh, entry.maxBytes, trust())))) return false;
    this.#written = written;
    this.#loop.noteProblem(undefined);
    return true;
  }

  get #revision(): number {
    return this.#options.history.revision + this.#options.memory.revision;
  }

  #adopt(stored: StoredHistory): void {
    const { history, memory } = this.#options;
    // Entries in the future are kept only around this pod's start. The pod has seen later outages itself, and
    // would get them twice from a sibling whose clock is ahead.
    const isFromStart = !this.#hasRead || this.#isYoung;
    if (isFromStart && stored.until !== this.#written.until) history.keepFuture(stored);
    history.adopt(stored);
    if (stored.watch !== undefined) memory.adopt(stored.watch);
  }

  /**
   * Returns the stored history, or undefined if the store holds nothing that must be preserved.
   *
   * @throws {Error} with the remedy, if the content cannot be used and must not be overwritten
   */
  async #open(entry: StoredBytes): Promise<StoredHistory | undefined> {
    const { mesh, trust, logger } = this.#options;
    const reading = 'kind' in entry.value ? entry.value : await decodeHistory(entry.value, mesh, trust());
    const wasLost = this.#wasLost;
    this.#wasLost = false;
    if (reading.kind === 'found') return reading.history;
    if (reading.kind === 'empty') return undefined;
    const { kind, problem } = reading;
    // A Secret has no room to set anything aside.
    if (entry.setAside === undefined && (kind === 'damaged' || kind === 'earlier-mesh')) {
      this.#wasLost = true;
      if (!wasLost) logger.warn({ code: 'HISTORY_LOST', problem }, 'the stored history of outages will be replaced');
      return undefined;
    }
    // Leave a history in a later format where it is, so that the later release finds it again after a temporary
    // rollback.
    const setAside = kind === 'later-format' ? undefined : await entry.setAside?.(kind);
    if (setAside === undefined) throw new Error(`${problem}, so it is left alone. To begin a new one, ${entry.remedy}`);
    logger.warn({ code: 'HISTORY_LOST', problem, setAside }, 'the stored history of outages is not used');
    return undefined;
  }

  /** @param storedUntil when the stored history was written, by the clock of its writer */
  #isWriteDue(storedUntil: number): boolean {
    const { history } = this.#options;
    // Do not write during the first minute, because the process may not know yet that it is a restored copy of its
    // member.
    if (performance.now() - this.#startedAt < WRITE_GAP_MS) return false;
    const ageMs = history.now - storedUntil;
    // The stored history ends in the future. Wait if the difference is small, because this clock may be behind and a
    // write would erase that end. Write if it is large, so that a wrong time cannot postpone all writes.
    if (ageMs < 0) return -ageMs >= (storedUntil === this.#written.until ? WRITE_GAP_MS : HOUR_MS);
    if (this.#revision !== this.#written.revision) return ageMs >= WRITE_GAP_MS;
    return ageMs >= (history.hasOpenOutage ? OUTAGE_GAP_MS : HOUR_MS);
  }
}
