import type { Episode } from './run-data.ts';
import { rounded } from './summary.ts';

interface Open {
  readonly at: number;
  live: number;
  took: number | undefined;
}

/** Measures how long the mesh takes to agree after the last start of a node and after each repair of the network. */
export class Convergence {
  #start: Open | undefined;
  readonly #heals: Open[] = [];
  #healing: Open | undefined;

  /** Whether the mesh has agreed since the last start of a node. */
  get formed(): boolean {
    return this.#start?.took !== undefined;
  }

  /** Whether the network is repaired, but the mesh has not agreed since. */
  get healing(): boolean {
    return this.#healing !== undefined;
  }

  /** Each start of a node restarts the measurement. */
  started(at: number): void {
    this.#start = { at, live: 0, took: undefined };
  }

  healed(at: number): void {
    this.#healing = { at, live: 0, took: undefined };
    this.#heals.push(this.#healing);
  }

  /** The network is impaired again, so the last repair is no longer measured. */
  broken(): void {
    this.#healing = undefined;
  }

  /** All live nodes agree at this time. */
  agreed(at: number, live: number): void {
    if (this.#start !== undefined) close(this.#start, at, live);
    if (this.#healing !== undefined) close(this.#healing, at, live);
    this.#healing = undefined;
  }

  finish(): { readonly start: Episode | null; readonly heals: readonly Episode[] } {
    return { start: this.#start === undefined ? null : episode(this.#start), heals: this.#heals.map(episode) };
  }
}

function close(open: Open, at: number, live: number): void {
  if (open.took !== undefined) return;
  open.took = at - open.at;
  open.live = live;
}

function episode({ at, live, took }: Open): Episode {
  return { at: rounded(at), live, tookMs: took === undefined ? null : rounded(took) };
}
