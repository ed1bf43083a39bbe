import type { JudgedMember } from '../../../fleet/fleet.ts';
import type { FilterName, Filters } from '../../../fleet/member-filters.ts';
import { PATH_KINDS, POLICY_WORDS, signInWord } from '../../../fleet/verdict.ts';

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
export const FACT_FILTER_NAMES: ReadonlySet<string> = new Set(FACT_FILTERS.map(({ name }) => name));

/** The selects under "More filters". Each offers the values that the fleet has, and what the query asks for. */
export function factFilters(members: readonly JudgedMember[], filters: Filters = {}) {
  return FACT_FILTERS.flatMap(({ name, title, words, of }) => {
    const present = new Set(members.flatMap(of));
    const chosen = (filters[name] ?? []).join(',');
    if (chosen === '' && [...present].every((value) => value === 'NONE')) return [];
    const values = new Set(['', ...Object.keys(words).filter((value) => present.has(value)), chosen]);
    const options = [...values].map((value) => {
      const parts = value.split(',').map((part) => words[part] ?? (words === EXPIRIES ? `≤ ${part} left` : part));
      return { value, text: value === '' ? 'any' : parts.join(' or ') };
    });
    return [{ name, title, chosen, options }];
  });
}
