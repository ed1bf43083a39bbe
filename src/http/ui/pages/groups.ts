import { labelKeyProblem } from '../../../base/metadata.ts';
import type { JudgedMember } from '../../../memberlist/verdict/member-facts.ts';
import { textOrder, valueOrder } from '../../../memberlist/verdict/order.ts';

/** The most label keys that are offered for grouping. */
const MAX_KEYS = 20;

/** The most groups that make a useful overview. A label with more values is not suggested for grouping. */
export const MAX_GROUPS = 24;

/** Label keys that commonly divide a fleet, the most telling first. */
const COMMON_KEYS = ['region', 'topology.kubernetes.io/region', 'zone', 'env', 'environment'];

export interface Group {
  /** Identifies the group uniquely, even if a label value equals the name of another group. */
  readonly key: string;
  /** Undefined if the members are not grouped. */
  readonly name: string | undefined;
  readonly members: readonly JudgedMember[];
}

/**
 * Groups members by the value of a label, in the order of the values; members without the label come last. Without a
 * key there is one group without a name.
 */
export function grouped(members: readonly JudgedMember[], key: string): readonly Group[] {
  if (key === '') return members.length === 0 ? [] : [{ key: '', name: undefined, members }];
  const groups = new Map<string | undefined, JudgedMember[]>();
  for (const member of members) {
    const { labels } = member.state;
    const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
    const inGroup = groups.get(value);
    if (inGroup === undefined) groups.set(value, [member]);
    else inGroup.push(member);
  }
  return [...groups.entries()]
    .toSorted(([a], [b]) => valueOrder(a, b, textOrder))
    .map(([value, inGroup]) => ({
      key: value === undefined ? 'without' : `=${value}`,
      name: value === '' ? `${key}=` : (value ?? `without ${key}`),
      members: inGroup,
    }));
}

export interface GroupKeys {
  /** The most common label keys, in alphabetical order. */
  readonly all: readonly string[];
  /** The label keys that divide the fleet into a few groups, the best first. */
  readonly useful: readonly string[];
}

export function groupKeys(members: readonly JudgedMember[]): GroupKeys {
  const uses = new Map<string, { count: number; readonly values: Set<string> }>();
  for (const { state } of members) {
    for (const [key, value] of Object.entries(state.labels)) {
      const use = uses.getOrInsertComputed(key, () => ({ count: 0, values: new Set<string>() }));
      use.count += 1;
      use.values.add(value);
    }
  }
  const common = [...uses.entries()]
    .filter(([key]) => labelKeyProblem(key) === undefined)
    .toSorted(([a, many], [b, more]) => more.count - many.count || textOrder(a, b))
    .slice(0, MAX_KEYS);
  const useful = common
    .filter(([, { count, values }]) => count >= members.length / 2 && values.size > 1)
    .filter(([, { count, values }]) => values.size <= Math.min(MAX_GROUPS, count / 2))
    .map(([key]) => key);
  return {
    all: common.map(([key]) => key).toSorted(),
    useful: [...new Set([...COMMON_KEYS.filter((key) => useful.includes(key)), ...useful])],
  };
}
