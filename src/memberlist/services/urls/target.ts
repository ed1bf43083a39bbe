import type { NodeId } from '../../../base/brands.ts';
import { UrlKnowledge } from './knowledge.ts';
import { type UrlOwner, weightOf } from './owner.ts';
import { ProbeSchedule } from './schedule.ts';
import { isTestable } from './track-record.ts';

/** One URL for the prober: the members that publish it, what is known of it, and when it is requested next. */
export class Target {
  readonly known: UrlKnowledge;
  readonly schedule = new ProbeSchedule();
  readonly #owners = new Map<NodeId, UrlOwner>();

  constructor(owner: UrlOwner) {
    this.known = new UrlKnowledge(owner);
  }

  /** The member that decides how the URL is judged. */
  get owner(): UrlOwner {
    return this.known.owner;
  }

  get ids(): readonly NodeId[] {
    return [...this.#owners.keys()];
  }

  get offeredIds(): readonly NodeId[] {
    return [...this.#owners.values()].filter(({ isOffered }) => isOffered).map(({ id }) => id);
  }

  /** @param mayReturn whether readers may have missed the member */
  noteOwner(owner: UrlOwner, mayReturn: boolean, now: number): void {
    const { known, schedule } = this;
    if (mayReturn && !this.owner.isOffered && owner.isOffered && isTestable(known.trackRecord))
      known.health.awaitTest();
    this.#owners.set(owner.id, owner);
    this.#chooseOwner(now);
    if (owner.isLocal && owner.isOffered && schedule.lastProbe === undefined) schedule.hurry = 'news';
  }

  /** Notes that a member no longer publishes the URL. */
  release(id: NodeId, now: number): void {
    this.#owners.delete(id);
    this.#chooseOwner(now);
  }

  #chooseOwner(now: number): void {
    const [owner = this.owner] = [...this.#owners.values()].toSorted((a, b) => weightOf(b) - weightOf(a));
    if (this.known.setOwner(owner, now).needsProbe) this.schedule.alertedAt = now;
  }
}
