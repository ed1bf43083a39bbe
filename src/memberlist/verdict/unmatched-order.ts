/** Finds an order that matches nobody, for the page, `muster doctor` and `muster services`. */
import { hasPreferred, type Preference, preferText } from '../../base/preference.ts';

/** A memberlist without filters. It includes the dead, because a primary that is down is no mistake in the order. */
interface WholeList {
  readonly members: readonly { readonly state: { readonly labels: Readonly<Record<string, string>> } }[];
  /** Whether the list may lack members, as it does right after a start. */
  readonly isIncomplete: boolean;
}

export const ORDER_SETTING = 'cluster.prefer';
export const ORDER_REMEDY = 'Correct the order or the labels';

/**
 * Returns the term of an order that some member must match: the first `KEY=VALUE`. A `KEY` alone may be meant for other
 * clusters than this one, and later terms may match nobody for a while, as when the only standby has been promoted.
 */
export function leadingTerm(prefer: readonly Preference[]): Preference | undefined {
  return prefer.find(({ value }) => value !== undefined);
}

/**
 * Says, as a part of a sentence, that no member matches the {@link leadingTerm} of an order. Returns undefined if one
 * does or may.
 *
 * @param source where the order was given, such as {@link ORDER_SETTING}
 */
export function unmatchedOrder(prefer: readonly Preference[], source: string, list: WholeList): string | undefined {
  const term = leadingTerm(prefer);
  if (term === undefined || list.isIncomplete) return undefined;
  if (list.members.some(({ state }) => hasPreferred(state.labels, term))) return undefined;
  return `no cluster has the label ${preferText([term])}, which ${source} asks for`;
}
