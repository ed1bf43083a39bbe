import { durationSpelling, parseDuration } from '../base/duration.ts';
import { err, ok, type Result } from '../base/result.ts';
import type { Versions } from './member-facts.ts';
import {
  AUTH_STATUSES,
  HEALTHS,
  PATH_KINDS,
  POLICY_STATUSES,
  PROBLEM_KINDS,
  signInWord,
  type Verdict,
} from './verdict.ts';

/** Different values of one filter. Each is compared with each member. */
const MAX_VALUES = 32;
const UNKNOWN_VERSION = 'unknown';
export const VERSION_PATTERN = /^(?:unknown|v?[0-9][0-9A-Za-z._+-]{0,63})$/;

/** In display order. They are parameters of the API and the page, and flags of `muster members`. */
export const FILTER_NAMES = [
  'health',
  'problem',
  'authServer',
  'policy',
  'path',
  'kubernetesVersion',
  'musterVersion',
  'certificateExpiresWithin',
] as const;
export type FilterName = (typeof FILTER_NAMES)[number];

/** A member must match one value of each filter that has any. */
export type Filters = { readonly [Name in FilterName]?: readonly string[] };

interface Filter {
  readonly title: string;
  readonly choices?: readonly string[];
  /** The usual spelling of a value, or an error message that continues the name of the filter. */
  readonly parse: (text: string) => Result<string, string>;
  readonly matches: (value: string, verdict: Verdict, versions: Versions) => boolean;
}

export const FILTERS: Readonly<Record<FilterName, Filter>> = {
  health: choice('Health', HEALTHS, (value, { health }) => health === value),
  problem: choice('Problem', ['any', ...PROBLEM_KINDS], (value, { problems }) =>
    problems.some(({ kind }) => value === 'any' || kind === value),
  ),
  authServer: choice(
    'Auth server',
    ['works', 'down', ...AUTH_STATUSES],
    (value, verdict) => value === signInWord(verdict) || value === verdict.authServer.status,
    { ok: 'works' },
  ),
  policy: choice('Policy', POLICY_STATUSES, (value, { policy }) => policy.status === value),
  path: choice('Path', PATH_KINDS, (value, { path }) => path.kind === value, { via: 'indirect' }),
  kubernetesVersion: version('Kubernetes', 'kubernetesVersion', '1.30'),
  musterVersion: version('Muster', 'musterVersion', '0.1'),
  certificateExpiresWithin: {
    title: 'Certificate expires within',
    parse(text) {
      if (parseDuration(text).ok) return ok(text);
      const spelling = durationSpelling(text);
      const form = spelling === undefined ? 'such as 30d or 12h' : `written as ${spelling}`;
      return err(`must be a duration with a unit (d, h, m or s), ${form}`);
    },
    matches(value, { certificateLeftMs }) {
      const limit = parseDuration(value);
      return limit.ok && certificateLeftMs !== undefined && certificateLeftMs <= limit.value;
    },
  },
};

/** Case does not matter, and a blank or a hyphen may stand for `_`: tables show `IN_FORCE` as `in force`. */
function plain(text: string): string {
  return text.toLowerCase().replaceAll(/[ -]/g, '_');
}

function choice(
  title: string,
  choices: readonly string[],
  matches: Filter['matches'],
  synonyms: Readonly<Record<string, string>> = {},
): Filter {
  const known = new Map([...choices.map((value) => [plain(value), value] as const), ...Object.entries(synonyms)]);
  const parse = (text: string): Result<string, string> => {
    const found = known.get(plain(text));
    return found === undefined ? err(`must be one of ${choices.join(', ')}`) : ok(found);
  };
  return { title, choices, parse, matches };
}

function version(title: string, field: keyof Versions, example: string): Filter {
  return {
    title,
    parse: (text) =>
      VERSION_PATTERN.test(text)
        ? ok(text)
        : err(`must be a version or its beginning, such as ${example}, or ${UNKNOWN_VERSION}`),
    matches: (value, _, versions) => beginsWith(versions[field] ?? UNKNOWN_VERSION, value),
  };
}

/** By whole parts, with or without a `v`: `1.3` is the beginning of `v1.3.1`, but not of `v1.30.1`. As usual, `1.30.x` means `1.30`. */
function beginsWith(whole: string, beginning: string): boolean {
  const [text, prefix] = [whole.replace(/^v/, ''), beginning.replace(/^v|\.x?$/g, '')];
  return text.startsWith(prefix) && !(/\d$/.test(prefix) && /\d/.test(text.charAt(prefix.length)));
}

interface FilterProblem {
  readonly name: FilterName;
  /** Absent if no single value is to blame. */
  readonly value?: string;
  /** It continues the name of the filter. */
  readonly message: string;
}

/** Reads all filters. Values may be repeated or separated by commas. An empty value counts as missing, because a form sends it. */
export function parseFilters(
  valuesOf: (name: FilterName) => readonly string[],
): Result<Filters, readonly FilterProblem[]> {
  const filters: { [Name in FilterName]?: readonly string[] } = {};
  const problems: FilterProblem[] = [];
  for (const name of FILTER_NAMES) {
    const given = new Set(valuesOf(name).flatMap((text) => text.split(',').map((part) => part.trim())));
    given.delete('');
    if (given.size > MAX_VALUES) {
      problems.push({ name, message: `may have at most ${MAX_VALUES} values` });
      continue;
    }
    const values = new Set<string>();
    for (const value of given) {
      const parsed = FILTERS[name].parse(value);
      if (parsed.ok) values.add(parsed.value);
      else problems.push({ name, value, message: parsed.error });
    }
    if (values.size > 0) filters[name] = [...values].toSorted();
  }
  return problems.length > 0 ? err(problems) : ok(filters);
}

/** Each value with the name of its filter, as parameters of a query. */
export function filterEntries(filters: Filters = {}): readonly (readonly [FilterName, string])[] {
  return FILTER_NAMES.flatMap((name) => (filters[name] ?? []).map((value) => [name, value] as const));
}

export function passes(filters: Filters, verdict: Verdict, versions: Versions): boolean {
  return FILTER_NAMES.every((name) => {
    const values = filters[name];
    if (values === undefined || values.length === 0) return true;
    return values.some((value) => FILTERS[name].matches(value, verdict, versions));
  });
}
