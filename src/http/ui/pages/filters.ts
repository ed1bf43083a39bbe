import { formatSelector } from '../../../base/label-selector.ts';
import { showsPolicy } from '../../../memberlist/features.ts';
import type { JudgedMember } from '../../../memberlist/member-facts.ts';
import { FILTERS, type FilterName, type Filters, filterEntries } from '../../../memberlist/member-filters.ts';
import { PATH_KINDS, POLICY_WORDS, signInWord } from '../../../memberlist/verdict.ts';
import { SERVICE_WORDS } from './facts.ts';
import { type PageQuery, pageHref, SORTS, type Sort } from './page-query.ts';

/**
 * Up to this many label conditions each have a link that removes them. A link repeats all other conditions, so with more there is one link
 * for all.
 */
const MAX_SINGLE_CONDITIONS = 20;

/**
 * The search form, filled with the current query.
 *
 * @param keys the label keys to offer for grouping
 */
export function finder(members: readonly JudgedMember[], keys: readonly string[], query: PageQuery) {
  const { search, selector, sort, group } = query;
  return {
    search,
    selector: formatSelector(selector),
    /** The parameters that have no field. */
    hidden: [...new URLSearchParams(pageHref(query, { search: '', selector: [], sort: 'state', group: '' }))].filter(
      ([name]) => !FACT_FILTER_NAMES.has(name),
    ),
    facts: factFilters(members, query.filters),
    sort,
    sorts: Object.entries(SORTS).map(([value, name]) => ({ value, name })),
    group,
    groups: group === '' || keys.includes(group) ? keys : [...keys, group].toSorted(),
  };
}

/** The active filters, each with a link that removes it. */
export function activeFilters(query: PageQuery) {
  const { search, selector, ids, states, apiStatuses, filters } = query;
  const parts = selector.length <= MAX_SINGLE_CONDITIONS ? selector.map((requirement) => [requirement]) : [selector];
  return [
    ...(search === '' ? [] : [{ what: `“${search}”`, href: pageHref(query, { search: '' }) }]),
    ...parts.map((part) => ({
      what: formatSelector(part),
      href: pageHref(query, { selector: selector.filter((requirement) => !part.includes(requirement)) }),
    })),
    ...[...ids].map((id) => ({
      what: id,
      href: pageHref(query, { ids: new Set([...ids].filter((other) => other !== id)) }),
    })),
    ...states.map((state) => ({
      what: `Agent ${state}`,
      href: pageHref(query, { states: states.filter((other) => other !== state) }),
    })),
    ...apiStatuses.map((status) => ({
      what: `API server ${status}`,
      href: pageHref(query, { apiStatuses: apiStatuses.filter((other) => other !== status) }),
    })),
    ...filterEntries(filters).map(([name, value]) => ({
      what: `${FILTERS[name].title} ${value}`,
      href: pageHref(query, {
        filters: { ...filters, [name]: filters?.[name]?.filter((other) => other !== value) ?? [] },
      }),
    })),
  ];
}

/** A link that sorts the list by `first`, or by `second` if it is sorted by `first` already. */
export function sortLink(query: PageQuery, first: Sort, second: Sort = first) {
  const next = query.sort === first ? second : first;
  const current = query.sort === first || query.sort === second;
  const descending = query.sort.startsWith('-') || query.sort === 'state';
  return {
    href: pageHref(query, { sort: next }),
    sorted: current ? (descending ? 'descending' : 'ascending') : undefined,
  };
}

interface FactFilter {
  readonly name: FilterName;
  readonly title: string;
  /** The values of the parameter, in the words of the table. */
  readonly words: Readonly<Record<string, string>>;
  /** The values that a member gives reason to offer. */
  readonly of: (member: JudgedMember) => readonly string[];
}

const EXPIRIES = { '7d': '≤ 7 days left', '30d': '≤ 30 days left', '90d': '≤ 90 days left' };

const FACT_FILTERS: readonly FactFilter[] = [
  {
    name: 'authServer',
    title: 'Sign-in',
    words: { works: 'works', down: 'down', NONE: 'none', UNKNOWN: 'unknown' },
    of: ({ verdict }) => [signInWord(verdict).replace(/none|unknown/, (word) => word.toUpperCase())],
  },
  {
    name: 'service',
    title: 'Service',
    words: SERVICE_WORDS,
    of: ({ verdict }) => [verdict.service?.status ?? 'NONE'],
  },
  {
    name: 'certificateExpiresWithin',
    title: 'Certificate',
    words: EXPIRIES,
    of: ({ certificateExpiresAt }) => (certificateExpiresAt === undefined ? [] : Object.keys(EXPIRIES)),
  },
  {
    name: 'policy',
    title: 'Policy',
    words: POLICY_WORDS,
    of: ({ verdict }) => [verdict.policy.status],
  },
  {
    name: 'path',
    title: 'Path',
    words: Object.fromEntries(PATH_KINDS.map((kind) => [kind, kind])),
    of: ({ verdict }) => [verdict.path.kind],
  },
];

/** The parameters that {@link factFilters} sends. */
const FACT_FILTER_NAMES: ReadonlySet<string> = new Set(FACT_FILTERS.map(({ name }) => name));

/** The selects under "More filters". Each offers the values that the fleet has, and what the query asks for. */
function factFilters(members: readonly JudgedMember[], filters: Filters = {}) {
  return FACT_FILTERS.flatMap(({ name, title, words, of }) => {
    const present = new Set(members.flatMap(of));
    const chosen = (filters[name] ?? []).join(',');
    if (chosen === '' && [...present].every((value) => value === 'NONE')) return [];
    if (chosen === '' && name === 'policy' && !members.some(showsPolicy)) return [];
    const values = new Set(['', ...Object.keys(words).filter((value) => present.has(value)), chosen]);
    const options = [...values].map((value) => {
      const parts = value.split(',').map((part) => words[part] ?? (words === EXPIRIES ? `≤ ${part} left` : part));
      return { value, text: value === '' ? 'any' : parts.join(' or ') };
    });
    return [{ name, title, chosen, options }];
  });
}
