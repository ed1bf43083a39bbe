import { hash } from 'node:crypto';
import { type LabelSelector, selects } from '../base/label-selector.ts';
import { textOrder } from './order.ts';
import { listedUrl, marksOf } from './service.ts';
import type { SourceMember } from './source-member.ts';

type Labels = Readonly<Record<string, string>>;

export interface UsableService {
  readonly id: string;
  readonly url: string;
  readonly labels: Labels;
  readonly annotations?: Labels;
  readonly lastKnown?: true;
  readonly responds?: boolean | undefined;
}

/** A label that a better service has. Without a value, that of the agent's own cluster counts. */
export interface Preference {
  readonly key: string;
  readonly value?: string;
}

export interface ServiceQuery {
  readonly selector: LabelSelector;
  /** The most important comes first. */
  readonly prefer: readonly Preference[];
}

/** The usable and last known services that a query selects, in the order that it prefers (docs/reference/http-api.md, "Services"). */
export function preferredServices(
  members: readonly SourceMember[],
  ownId: string,
  { selector, prefer }: ServiceQuery,
): readonly UsableService[] {
  const own = { id: ownId, labels: members.find(({ isLocal }) => isLocal)?.decoded.labels ?? {} };
  return members
    .flatMap((member): readonly UsableService[] => {
      const { id, decoded } = member;
      const url = listedUrl(member);
      if (url === undefined || !selects(selector, decoded.labels)) return [];
      const { labels, annotations } = decoded;
      return [{ id, url, labels, ...(annotations && { annotations }), ...marksOf(member) }];
    })
    .map((service) => ({ service, rank: rankOf(service, own, prefer) }))
    .toSorted((a, b) => textOrder(a.rank, b.rank))
    .map(({ service }) => service);
}

/** A text that sorts the better service first. Rendezvous hashing breaks ties, so a member that comes or goes does not reorder the others. */
function rankOf({ id, labels }: UsableService, own: Omit<UsableService, 'url'>, prefer: readonly Preference[]): string {
  const misses = prefer.map(({ key, value }) => {
    // A key that the own cluster lacks is a miss for all, so only a term with a value can put another cluster before it.
    const isMatch = Object.hasOwn(labels, key) && labels[key] === (value ?? own.labels[key]);
    return isMatch ? '0' : '1';
  });
  return misses.join('') + (id === own.id ? '' : hash('sha256', `${own.id}\n${id}`));
}
