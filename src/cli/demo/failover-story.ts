import { type Action, type ActionName, afterText } from './action.ts';
import { servingViews, sharesOf, sharesText } from './clients.ts';
import type { View } from './view.ts';

/**
 * How long the lists must rest before the story says that the clusters differ, or that clients stay where they are.
 * Both are also true for a moment in the middle of every failover.
 */
const REST_MS = 2_000;

/** The failure or repair of a server, for as long as the story has not said what it means for clients. */
interface OpenAction extends Action {
  readonly cluster: string;
  /** When every agent's `/services` first showed it. */
  shownAt?: number;
}

/** Describes which server clients get after an action, and how long that took. It reads only `/services`. */
export class FailoverStory {
  /** The last action that can have moved clients, by cluster. */
  readonly #actions = new Map<string, Action>();
  #open: OpenAction | undefined;
  /** What clients get, in words, and when that last changed. */
  #current = { text: '', since: 0 };
  /** The servers that clients got when the story last spoke. */
  #told = new Set<string>();
  #held = new Set<string>();

  /** @param at monotonic time in milliseconds */
  did(cluster: string, name: ActionName, at: number): void {
    if (name === 'relabel') return;
    this.#actions.set(cluster, { name, at });
    if (name === 'failure' || name === 'repair') this.#open = { cluster, name, at };
    else if (this.#open?.cluster === cluster) this.#open = undefined;
  }

  /** Compares the current lists with the previous ones, and returns the new messages. */
  saw(views: readonly View[], now: number): string[] {
    const serving = servingViews(views);
    if (serving.length === 0) return [];
    if (this.#open !== undefined && isShown(this.#open, serving)) this.#open.shownAt ??= now;
    return [...this.#clientLines(views, now), ...this.#holdLines(serving)];
  }

  #clientLines(views: readonly View[], now: number): string[] {
    const shares = sharesOf(views);
    const servers = new Set(shares.map(({ server }) => server));
    const text = sharesText(shares, views.length);
    if (text !== this.#current.text) this.#current = { text, since: now };
    const { since } = this.#current;
    const moved = servers.symmetricDifference(this.#told);
    if (moved.size > 0) {
      if (servers.size > 1 && now - since < REST_MS) return [];
      const cause = this.#lastActionOn(servers.union(this.#told));
      this.#told = servers;
      if (this.#open !== undefined && moved.has(this.#open.cluster)) this.#open = undefined;
      // Without an action, the mesh is only forming.
      return cause === undefined ? [] : [`${afterText(cause, since)}clients get ${text}`];
    }
    const open = this.#open;
    if (open?.shownAt === undefined || now - Math.max(open.shownAt, since) < REST_MS) return [];
    this.#open = undefined;
    return [`after the ${open.name}, clients still get ${text}`];
  }

  /** Explains a hold, which would otherwise look like a repair that has not worked. */
  #holdLines(serving: readonly View[]): string[] {
    const entries = serving.flatMap(({ services = [] }) => services);
    const held = new Set(entries.filter(({ heldBack }) => heldBack === true).map(({ id }) => id));
    const added = held.difference(this.#held);
    this.#held = held;
    return [...added].map((name) => `${name} has failed twice in a row: it is held back for a minute`);
  }

  /** The latest action on one of these clusters. */
  #lastActionOn(clusters: ReadonlySet<string>): Action | undefined {
    const actions = [...clusters].flatMap((cluster) => this.#actions.get(cluster) ?? []);
    return actions.toSorted((a, b) => a.at - b.at).at(-1);
  }
}

/** Whether all these agents list the server as failed after a failure, or as working after a repair. */
function isShown({ cluster, name }: OpenAction, serving: readonly View[]): boolean {
  return serving.every(({ services = [] }) => {
    const works = services.some(({ id, responds }) => id === cluster && responds !== false);
    return works === (name === 'repair');
  });
}
