import { hasPreferred, type Preference, parsePreferences } from '../../base/preference.ts';
import { saysIncomplete } from '../../memberlist/json/list-warning.ts';
import { leadingTerm, ORDER_SETTING, unmatchedOrder } from '../../memberlist/verdict/unmatched-order.ts';
import { fetchInfo, fetchMemberlist, type ListedServices } from '../../remote/agent-api.ts';
import type { NodeAccess } from '../../remote/node-access.ts';

/**
 * Says that no member matches the order in which these services are listed. It says nothing if a request fails, or if
 * the agent does not report its order, because the services themselves are still right.
 *
 * @param given the values of `--prefer`, which replace the agent's order
 */
export async function orderWarning(
  node: NodeAccess,
  services: ListedServices,
  given: readonly string[] = [],
): Promise<string | undefined> {
  const prefer = await orderOf(node, given);
  const term = leadingTerm(prefer);
  // A listed service that matches saves the request for the whole memberlist.
  if (term === undefined || services.some(({ labels }) => hasPreferred(labels, term))) return undefined;
  const list = await fetchMemberlist(node);
  if (!list.ok) return undefined;
  const whole = { members: list.value.members, isIncomplete: saysIncomplete(list.value) };
  return unmatchedOrder(prefer, given.length > 0 ? '--prefer' : ORDER_SETTING, whole);
}

async function orderOf(node: NodeAccess, given: readonly string[]): Promise<readonly Preference[]> {
  const parsed = parsePreferences(given.length > 0 ? given : [await agentsOrder(node)]);
  return parsed.ok ? parsed.value : [];
}

async function agentsOrder(node: NodeAccess): Promise<string> {
  const info = await fetchInfo(node);
  return (info.ok ? info.value.value.prefer : undefined) ?? '';
}
