import { labelKeyProblem, labelValueProblem } from './metadata.ts';
import { err, ok, type Result } from './result.ts';

/** The number of preferred terms is limited, because each term is compared with each member. */
const MAX_PREFERRED = 32;

/**
 * A label that a preferred service has. If `value` is absent, the value of that label in the agent's own cluster is
 * preferred.
 */
export interface Preference {
  readonly key: string;
  readonly value?: string;
}

/** Parses lists of `KEY` and `KEY=VALUE`, separated by commas. */
export function parsePreferences(lists: readonly string[]): Result<readonly Preference[], string> {
  const terms = lists.flatMap((list) => list.split(',')).filter((term) => term.trim() !== '');
  if (terms.length > MAX_PREFERRED) return err(`may have at most ${MAX_PREFERRED} keys`);
  const preferences: Preference[] = [];
  for (const [index, term] of terms.entries()) {
    const [key = '', value] = term.split(/=(.*)/s, 2).map((part) => part.trim());
    const keyProblem = labelKeyProblem(key);
    if (keyProblem !== undefined) return err(`key number ${index + 1} ${keyProblem}`);
    const valueProblem = value === undefined ? undefined : labelValueProblem(value);
    if (valueProblem !== undefined) return err(`the value of key number ${index + 1} ${valueProblem}`);
    preferences.push(value === undefined ? { key } : { key, value });
  }
  return ok(preferences);
}

export function preferText(prefer: readonly Preference[]): string {
  return prefer.map(({ key, value }) => (value === undefined ? key : `${key}=${value}`)).join(',');
}

/** Whether these labels have the key of a preference, and its value if it has one. */
export function hasPreferred(labels: Readonly<Record<string, string>>, { key, value }: Preference): boolean {
  return Object.hasOwn(labels, key) && (value === undefined || labels[key] === value);
}
