/**
 * Holds the administrator's operations to these invariants, with real agents, auth servers and Git:
 *
 * 1. After healing, the last accepted command for each user and cluster holds.
 * 2. Exit 0 means that the effect is present on every member that the command has counted, and that it has named all
 *    others.
 * 3. A block ends only by an unblock or an announced discard, and each change has an audit record.
 * 4. A refused certificate stays refused, and no cluster gains a retired key without a warning.
 * 5. Labels, administrators and clusters that a command does not name stay as they are.
 * 6. An outdated clone acts like a fresh one, or says that it is outdated.
 * 7. A current clone in a healthy mesh is neither refused nor questioned, and a repeated command signs nothing.
 * 8. Only a person replaces a maintenance that has another reason, and a removal ends it.
 *
 * A command may be interrupted, and repeated later.
 *
 * To try new seeds, run `FUZZ_SEED=1000 FUZZ_SEQUENCES=100 npx vitest run admin-model`. If that fails, run it again
 * with `FUZZ_SHRINK=yes` to get a shorter sequence, and add that sequence to regressions.ts.
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { SEED } from '../../../helpers/general/seed.ts';
import { sequencesFor } from './commands.ts';
import { isInOrder } from './in-order.ts';
import { REGRESSIONS, ROUTINE } from './regressions.ts';
import { inNewMesh, take } from './steps.ts';

const SEQUENCES = Number(process.env['FUZZ_SEQUENCES'] ?? 4);
/** Each attempt needs a new mesh, so shrinking takes minutes. */
const SHRINKS = process.env['FUZZ_SHRINK'] === 'yes';

describe("the administrator's operations", () => {
  test.for(Object.entries(REGRESSIONS))('%s', async ([, [setup, ...steps]]) => {
    await inNewMesh(setup, 'auth servers', async (team) => {
      for (const step of steps) await take(team, step);
    });
  });

  test.for(['plain agents', 'outbound clusters'] as const)(
    'a current clone is not questioned among %s',
    async (layout) => {
      await inNewMesh('own keys', layout, async (team) => {
        for (const step of ROUTINE) {
          expect(await isInOrder(team, 'alice')).toBe(true);
          await take(team, step);
        }
      });
    },
  );

  test.for(Array.from({ length: SEQUENCES }, (_, at) => SEED + at))('generated steps of the seed %i', async (seed) => {
    const { setup, layout, sequences } = sequencesFor(seed);
    const property = fc.property(sequences, async (commands) =>
      inNewMesh(setup, layout, async (team) => fc.asyncModelRun(() => ({ model: team, real: team }), commands)),
    );
    await fc.assert(property, { seed, numRuns: 1, plugins: [fc.unbiased()], endOnFailure: !SHRINKS });
  });
});
