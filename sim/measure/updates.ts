import type { Version } from '../../src/base/brands.ts';
import type { UpdateData } from './run-data.ts';
import { rounded, summarize } from './summary.ts';
import type { Watched } from './watched.ts';

/** An update that is spreading. */
class Spread {
  readonly speaker: Watched;
  readonly kind: UpdateData['kind'];
  readonly version: Version;
  readonly at: number;
  /** Nodes that were live at the time of the update and have not received it yet. */
  readonly awaited: Set<Watched>;
  readonly heard: number[] = [];
  last: Watched | undefined;

  constructor(speaker: Watched, kind: UpdateData['kind'], version: Version, at: number, awaited: Set<Watched>) {
    this.speaker = speaker;
    this.kind = kind;
    this.version = version;
    this.at = at;
    this.awaited = awaited;
  }
}

/** Follows each new version from its owner to all other nodes. */
export class Updates {
  readonly #all: Spread[] = [];
  /** Updates that have not reached all nodes yet, by member. */
  readonly #open = new Map<number, Spread[]>();

  /** A member has published a new version. `others`: the other live nodes. */
  spoke(speaker: Watched, kind: UpdateData['kind'], version: Version, at: number, others: Iterable<Watched>): void {
    const spread = new Spread(speaker, kind, version, at, new Set(others));
    this.#all.push(spread);
    this.#open.getOrInsert(speaker.member, []).push(spread);
  }

  /** A node holds this version of a member, which includes all earlier ones. */
  held(observer: Watched, member: number, version: Version, at: number): void {
    const open = this.#open.get(member);
    if (open === undefined) return;
    for (const spread of open) {
      if (spread.version > version || !spread.awaited.delete(observer)) continue;
      spread.heard.push(rounded(at - spread.at));
      spread.last = observer;
    }
    this.#close(member, open);
  }

  /** A node has ended and receives nothing more. */
  ended(observer: Watched): void {
    for (const [member, open] of this.#open) {
      for (const spread of open) spread.awaited.delete(observer);
      this.#close(member, open);
    }
  }

  finish(): readonly UpdateData[] {
    return this.#all.map(({ speaker, kind, at, awaited, heard, last }) => ({
      member: speaker.host.id,
      kind,
      at: rounded(at),
      audience: heard.length + awaited.size,
      missed: awaited.size,
      heardMs: heard,
      spread: summarize(heard),
      last: last?.host.name ?? null,
    }));
  }

  #close(member: number, open: readonly Spread[]): void {
    if (!open.some(({ awaited }) => awaited.size === 0)) return;
    const rest = open.filter(({ awaited }) => awaited.size > 0);
    if (rest.length > 0) this.#open.set(member, rest);
    else this.#open.delete(member);
  }
}
