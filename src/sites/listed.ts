import { firstOf } from '../base/text.ts';

/** Joins names from the user's files for a message, and leaves out those that would make it too long. */
export function listed(names: readonly string[]): string {
  return firstOf(names, 10);
}
