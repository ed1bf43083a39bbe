import type { NodeId } from '../../base/brands.ts';
import type { Timers } from './timers.ts';

/** The least time between two calls about one member. */
const PAUSE_MS = 1_000;
/** The most members that count in that time. Changes of further ones spread by gossip alone. */
const MAX_MEMBERS = 8;

/** Limits how often an action runs for each member. What arrives during a pause runs once, at its end. */
class Throttle {
  readonly #timers: Timers;
  readonly #run: (id: NodeId) => void;
  /** The members whose pause is running, and whether the action is due again afterwards. */
  readonly #paused = new Map<NodeId, boolean>();

  constructor(timers: Timers, run: (id: NodeId) => void) {
    this.#timers = timers;
    this.#run = run;
  }

  isPaused(id: NodeId): boolean {
    return this.#paused.has(id);
  }

  request(id: NodeId): void {
    if (this.#paused.has(id)) this.#paused.set(id, true);
    else if (this.#paused.size < MAX_MEMBERS) this.#begin(id);
  }

  #begin(id: NodeId): void {
    this.#paused.set(id, false);
    this.#timers.after(PAUSE_MS, () => {
      if (this.#paused.get(id) === true) this.#begin(id);
      else this.#paused.delete(id);
    });
    this.#run(id);
  }
}

interface NewsOptions {
  /** Tells all siblings that the service of a member has changed. */
  readonly send: (id: NodeId) => void;
  /** Starts a gossip handshake with a member. */
  readonly contact: (id: NodeId) => void;
}

/**
 * News is the id of another member whose service has just changed. A broadcast reaches only one pod of each member, so
 * that pod passes the id to its siblings, which fetch the change from the member itself.
 */
export class News {
  readonly #sent: Throttle;
  readonly #heard: Throttle;

  constructor(timers: Timers, { send, contact }: NewsOptions) {
    this.#sent = new Throttle(timers, send);
    this.#heard = new Throttle(timers, contact);
  }

  /** Passes news on, unless a sibling has just done so. Otherwise each pod would call all others. */
  tell(id: NodeId): void {
    if (!this.#heard.isPaused(id)) this.#sent.request(id);
  }

  hear(id: NodeId): void {
    this.#heard.request(id);
  }
}
