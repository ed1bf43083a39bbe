import type { NodeId } from '../base/brands.ts';

/**
 * The budget for handling messages of peers in one iteration of the event loop. A handler that has begun always runs to
 * its end.
 */
const TURN_MS = 5;
/** While a peer has more than this many bytes of responses left to read, its next message is not handled. */
const MAX_UNTAKEN_BYTES = 1 << 16;

/**
 * Returns the CPU time of this process, in ms. Unlike elapsed time, it does not include what other processes do on a
 * busy machine.
 */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** A connection with messages or bytes to handle. */
export interface Sender {
  /** The node that sends, if it has proven its id. All other senders together count as one node. */
  readonly node?: NodeId | undefined;
  /** The bytes of responses that the peer has not read yet. */
  readonly untakenBytes: number;
  /** Messages that wait to be handled, oldest first. Only {@link Turns} adds to this set. */
  readonly waiting: Set<() => void>;
}

/**
 * Schedules the messages of all connections, so that a flood does not block the event loop: timers and I/O run in
 * between. Nodes are served round robin, one message each, and so are the connections of one node. A node therefore
 * cannot delay others by opening many connections. A connection that does not read its responses is not served
 * (backpressure).
 */
export class Turns {
  /** Senders with messages to handle. */
  readonly #senders = new Map<NodeId | undefined, Set<Sender>>();
  readonly #now: () => number;
  #leftMs = TURN_MS;
  /**
   * The clock reading up to which the running handler has been charged to the budget. It is undefined while no handler
   * runs.
   */
  #countedUntil: number | undefined;
  #isScheduled = false;

  /** @param now the clock that measures how long handlers run, in ms; CPU time by default */
  constructor(now: () => number = cpuMs) {
    this.#now = now;
  }

  /**
   * Handles a message, now or later.
   *
   * @returns a function that withdraws the message if it still waits
   */
  take(sender: Sender, handle: () => void): () => void {
    if (this.#leftMs > 0 && sender.waiting.size === 0 && takesAnswers(sender)) {
      this.#run(handle);
    } else {
      sender.waiting.add(handle);
      this.resume(sender);
    }
    return () => sender.waiting.delete(handle);
  }

  /**
   * Charges the budget with the estimated time of work that a handler causes, but that Node.js does only after the
   * handler has returned.
   */
  addLater(ms: number): void {
    this.#leftMs -= ms;
  }

  /**
   * Schedules the waiting messages of a sender, unless too many of its responses are unread. It must be called whenever
   * the peer has read a response.
   */
  resume(sender: Sender): void {
    if (sender.waiting.size === 0 || !takesAnswers(sender)) return;
    this.#senders.getOrInsertComputed(sender.node, () => new Set()).add(sender);
    this.#schedule();
  }

  /**
   * Runs a handler and charges its time to the budget. Handlers can nest, as when the bytes of a connection contain
   * messages. The time is charged before each nested handler too, so that the budget stays current.
   */
  #run(handle: () => void): void {
    const isOutermost = this.#countedUntil === undefined;
    this.#count();
    try {
      handle();
    } finally {
      this.#count();
      if (isOutermost) this.#countedUntil = undefined;
    }
    this.#schedule();
  }

  #count(): void {
    const now = this.#now();
    this.#leftMs -= now - (this.#countedUntil ?? now);
    this.#countedUntil = now;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => this.#begin());
  }

  #begin(): void {
    this.#isScheduled = false;
    // Refill the budget by one turn at most, so that a handler that overran its turn also uses up the following ones.
    // What is left serves bytes that arrive in the same iteration of the event loop.
    this.#leftMs = Math.min(TURN_MS, this.#leftMs + TURN_MS);
    for (const [node, senders] of this.#senders) {
      if (this.#leftMs <= 0) {
        this.#schedule();
        return;
      }
      // Remove the node and add it again, which moves it behind the others. A loop over a map also visits entries that
      // are added meanwhile.
      this.#senders.delete(node);
      const [sender] = senders;
      if (sender === undefined) continue;
      senders.delete(sender);
      if (senders.size > 0) this.#senders.set(node, senders);
      const [handle] = sender.waiting;
      if (handle === undefined || !takesAnswers(sender)) continue;
      sender.waiting.delete(handle);
      this.#run(handle);
      this.resume(sender);
    }
  }
}

function takesAnswers({ untakenBytes }: Sender): boolean {
  return untakenBytes <= MAX_UNTAKEN_BYTES;
}
