import { Authors } from '../../../../sim/engine/authors.ts';
import type { CaseRange } from '../../../../sim/fuzz/arbitraries.ts';
import { DirectiveSyncs } from '../../../../src/gossip/directives/directive-syncs.ts';
import { DirectiveTable } from '../../../../src/gossip/directives/directive-table.ts';
import { replaced, type Sabotage } from './sabotage.ts';

const rule = {
  expected: 'directives',
  among: { least: 3, most: 8, directives: 'always' } satisfies CaseRange,
} as const;

/** Broken rules of directives. */
export const DIRECTIVES: readonly Sabotage[] = [
  {
    ...rule,
    name: 'directives-unverified',
    what: 'the signatures of directives are not verified',
    apply: () => replaced(Authors.prototype, 'received', () => (input) => input),
  },
  {
    ...rule,
    name: 'directives-of-any-key',
    what: 'a node takes the directives of keys that it does not have',
    apply: () =>
      replaced(
        DirectiveTable.prototype,
        'outcomesOf',
        (outcomesOf) =>
          function (this: DirectiveTable, items, latest) {
            return outcomesOf.call(this, items, latest).map((outcome) => (outcome === 'untrusted' ? 'added' : outcome));
          },
      ),
  },
  {
    ...rule,
    name: 'directives-unsynced',
    what: 'directives spread by broadcast alone',
    apply: () => replaced(DirectiveSyncs.prototype, 'start', () => () => undefined),
  },
];
