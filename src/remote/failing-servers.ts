import type { JudgedMember } from '../memberlist/verdict/member-facts.ts';
import { isChecked } from '../memberlist/verdict/service.ts';
import type { NodeAccess } from './node-access.ts';
import { fetchOutages } from './outages.ts';
import type { RequestOptions } from './request.ts';

export interface FailingServers {
  /**
   * The ids of the `UNUSABLE` members whose server is failing. Other `UNUSABLE` members are starting, or lack a check
   * or a URL.
   */
  readonly failing: ReadonlySet<string>;
  /** Why `failing` may include servers that are only starting, safe to print. */
  readonly outagesWarning?: string;
}

/**
 * Finds the `UNUSABLE` members whose server fails its check or at its URL. Until a failure is published, the memberlist
 * shows the same for a server that is starting, and only the agent's history of outages tells them apart.
 */
export async function fetchFailingServers(
  node: NodeAccess,
  members: readonly JudgedMember[],
  options?: RequestOptions,
): Promise<FailingServers> {
  const unusable = members.filter(({ verdict }) => verdict.category === 'UNUSABLE');
  const failing = new Set(unusable.filter(({ service }) => service?.responds === false).map(({ id }) => id));
  const unclear = new Set(unusable.filter(lacksPassedCheck).map(({ id }) => id));
  if (unclear.size === 0) return { failing };
  const history = await fetchOutages(node, undefined, options);
  if (!history.ok) {
    // Count every unclear server as failing, because a false alarm does less harm than a false all-clear.
    const doubt = 'a server that is starting may count as failing, because the outages cannot be read';
    return { failing: new Set([...failing, ...unclear]), outagesWarning: `${doubt}: ${history.error.message}` };
  }
  for (const { id, outages } of history.value) {
    if (unclear.has(id) && outages.some(({ kind, end }) => kind === 'failure' && end === undefined)) failing.add(id);
  }
  return { failing };
}

function lacksPassedCheck({ service, state }: JudgedMember): boolean {
  return isChecked(service?.url, state) && service?.status === 'UNKNOWN' && service.unconfirmed !== true;
}
