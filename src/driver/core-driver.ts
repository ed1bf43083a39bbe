import { Listeners } from '../base/listeners.ts';
import type { Effect } from '../gossip/contract/effect.ts';
import type { Input } from '../gossip/contract/input.ts';
import type { GossipCore } from '../gossip/core.ts';
import type { Metrics } from '../metrics/metrics.ts';
import type { Validity } from '../platform/security/certificate.ts';
import { MAX_TIMER_MS } from '../platform/timers/limits.ts';
import type { Clock } from './clock.ts';
import type { ObservationChanges, OwnMetadata } from './own-metadata.ts';
import type { Recorder } from './recorder.ts';

export interface CoreDriverOptions {
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly metadata: OwnMetadata;
  /** Records the inputs and their effects. */
  readonly record?: Recorder | undefined;
  /** Called with each input before it is queued. Inputs that this callback causes are therefore handled first. */
  readonly preview?: (input: Input) => void;
  /** Executes an effect. Inputs that it causes synchronously are handled after the current one. */
  readonly apply: (effect: Effect) => void;
  /** Called when no more inputs wait, after all listeners of {@link CoreDriver.onStep}. */
  readonly settled: () => void;
}

/**
 * Drives a core in real time: passes it one input at a time, in order of arrival, and wakes it when it asks for that.
 */
export class CoreDriver {
  readonly #stepListeners = new Listeners();
  /** Registers a listener that is called after each step of the core, when no more inputs wait. */
  readonly onStep = this.#stepListeners.add;
  /** What this node publishes. A change reaches the core through {@link observe} or {@link publishMetadata}. */
  readonly metadata: OwnMetadata;
  readonly #options: CoreDriverOptions;
  #core: GossipCore | undefined;
  #inputs: Input[] = [];
  #handling = false;
  #timer: NodeJS.Timeout | undefined;
  /** The monotonic time at which the timer fires. */
  #timerAt = Number.POSITIVE_INFINITY;

  constructor(options: CoreDriverOptions) {
    this.#options = options;
    this.metadata = options.metadata;
  }

  /** The running core. It is undefined before {@link start} and after {@link stop}. */
  get core(): GossipCore | undefined {
    return this.#core;
  }

  start(core: GossipCore): void {
    this.#core = core;
    this.take({ kind: 'start' });
  }

  /** Cancels the next wake-up. The core still answers peers, and each further input sets the timer again. */
  rest(): void {
    clearTimeout(this.#timer);
    this.#timerAt = Number.POSITIVE_INFINITY;
  }

  /** Releases the core. Later inputs are dropped. */
  stop(): void {
    this.rest();
    this.#core = undefined;
  }

  /** Publishes what the agent has found out about its cluster, if that is new. Other observations stay. */
  observe(changes: ObservationChanges): void {
    if (this.metadata.observe(changes)) this.publishMetadata();
  }

  /**
   * Passes the current metadata to the core. Before the start this has no effect, because the core gets the metadata
   * with its identity when it starts.
   */
  publishMetadata(signable?: Validity): void {
    this.take({ kind: 'metadataChanged', metadata: this.metadata.encoded, signable });
  }

  /** Handles an input and executes its effects. */
  take(input: Input): void {
    this.#options.preview?.(input);
    this.#inputs.push(input);
    if (this.#handling) return;
    this.#handling = true;
    try {
      for (let next = this.#inputs.shift(); next !== undefined; next = this.#inputs.shift()) {
        for (const effect of this.#handle(next)) this.#options.apply(effect);
      }
    } finally {
      this.#handling = false;
    }
    this.#stepListeners.notify();
    this.#options.settled();
    this.#armTimer();
  }

  #handle(input: Input): readonly Effect[] {
    if (this.#core === undefined) return [];
    const { clock, record } = this.#options;
    const now = clock();
    try {
      const effects = this.#core.handle(input, now);
      record?.took(input, now, effects);
      return effects;
    } catch (error) {
      record?.threw(input, now, error);
      throw error;
    }
  }

  /**
   * Sets the timer for the core's next wake-up. A timer that fires early enough is kept, because Node.js would wake up
   * at the time of a replaced timer anyway.
   */
  #armTimer(): void {
    const next = this.#core?.nextWakeAt ?? Number.POSITIVE_INFINITY;
    if (next > this.#timerAt - 1 || !Number.isFinite(next)) return;
    clearTimeout(this.#timer);
    const now = this.#options.clock().monotonic;
    const delay = Math.ceil(Math.min(MAX_TIMER_MS, Math.max(0, next - now)));
    this.#timerAt = now + delay;
    this.#timer = setTimeout(() => this.#wake(), delay);
  }

  #wake(): void {
    const late = Math.max(0, this.#options.clock().monotonic - this.#timerAt);
    this.#options.metrics.eventLoopDelay.observe(late / 1_000);
    this.#timerAt = Number.POSITIVE_INFINITY;
    this.take({ kind: 'wake' });
  }
}
