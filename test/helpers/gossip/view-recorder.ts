import { setTimeout as delay } from 'node:timers/promises';
import type { AgentProcess, MemberJson } from '../node/agent-process.ts';

const POLL_MS = 100;

/** A change of a member in a node's memberlist. */
export interface Sighting {
  /** Monotonic time, in milliseconds. */
  readonly at: number;
  readonly id: string;
  /** `gone`: the member is no longer listed. */
  readonly state: MemberJson['peerState'] | 'gone';
  readonly left: boolean;
}

/** Polls a node's memberlist and records all changes, so that a test can check that a state never occurred. */
export class ViewRecorder {
  readonly agent: AgentProcess;
  readonly #pollMs: number;
  readonly #sightings: Sighting[] = [];
  readonly #shown = new Map<string, Sighting>();
  readonly #done: Promise<void>;
  #stopped = false;

  /** @param pollMs polling interval */
  constructor(agent: AgentProcess, pollMs = POLL_MS) {
    this.agent = agent;
    this.#pollMs = pollMs;
    this.#done = this.#watch();
  }

  /** All changes, in order. */
  get all(): readonly Sighting[] {
    return this.#sightings;
  }

  /** The changes of a member, in order. */
  of(id: string): readonly Sighting[] {
    return this.#sightings.filter((sighting) => sighting.id === id);
  }

  /** The states of a member, in order. */
  states(id: string): readonly Sighting['state'][] {
    return this.of(id).map(({ state }) => state);
  }

  /** Time from a moment until a member was first shown in a state, in milliseconds, or NaN if it never was. */
  firstAfter(moment: number, id: string, state: Sighting['state']): number {
    const sighting = this.of(id).find((seen) => seen.state === state && seen.at >= moment);
    return sighting === undefined ? Number.NaN : sighting.at - moment;
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#done;
  }

  async #watch(): Promise<void> {
    while (!this.#stopped && this.agent.isRunning) {
      try {
        const members = await this.agent.memberlist();
        this.#take(members, performance.now());
      } catch {
        // The agent does not answer. The next poll tries again.
      }
      await delay(this.#pollMs);
    }
  }

  #take(members: readonly MemberJson[], now: number): void {
    const gone = new Set(this.#shown.keys());
    for (const { id, peerState, left = false } of members) {
      gone.delete(id);
      this.#note({ at: now, id, state: peerState, left });
    }
    for (const id of gone) this.#note({ at: now, id, state: 'gone', left: false });
  }

  #note(sighting: Sighting): void {
    const before = this.#shown.get(sighting.id);
    if (before?.state === sighting.state && before.left === sighting.left) return;
    this.#sightings.push(sighting);
    this.#shown.set(sighting.id, sighting);
  }
}
