// @module-tag long
import { afterAll, describe, expect, it } from 'vitest';
import { Violation } from '../../../sim/checkers/checker.ts';
import { CHECKER_OF } from '../../../sim/checkers/index.ts';
import { Signatures } from '../../../sim/engine/signatures.ts';
import type { CaseRange } from '../../../sim/fuzz/arbitraries.ts';
import type { FuzzCase } from '../../../sim/fuzz/case.ts';
import { runCase } from '../../../sim/fuzz/run-case.ts';
import { drawCases } from '../../../sim/fuzz/search.ts';
import { runScenario } from '../../../sim/run/run.ts';
import { loadScenario } from '../../../sim/scenario/files.ts';
import { replaced, type Sabotage } from '../../helpers/sim/sabotage/sabotage.ts';
import { SABOTAGES } from '../../helpers/sim/sabotage/sabotages.ts';

/** With this seed each sabotage is caught within 250 runs. With others, some took a few hundred. */
const SEED = 12;
const MAX_RUNS = 250;

const ANYTHING: CaseRange = { least: 3, most: 14 };

/** The run that is tried first, if it is not run 1. A wrong number only costs time: this file prints the right ones. */
const KNOWN_RUN: Readonly<Record<string, number>> = {
  'no-refutation': 9,
  'no-tombstones': 16,
  'stale-metadata': 3,
  'no-tie-break': 48,
  'starving-delta': 6,
  'no-budget': 6,
  'no-second-chance': 16,
  'stale-fingerprint': 24,
  'isolated-accusers': 12,
  'nobody-followed': 10,
  'leave-not-believed': 23,
  'one-strike': 10,
  'lying-helpers': 4,
  'orphans-accused': 6,
  'unlinked-unjudged': 68,
  'always-whole': 3,
  'nobody-asks': 5,
  'last-result-wins': 2,
  'old-pods-insist': 5,
  'one-pod-is-all': 17,
  'never-restored': 8,
  'slow-while-labels-differ': 26,
  'waits-for-every-address': 4,
  'silence-is-failure': 159,
  'no-tolerance': 47,
  'never-a-copy': 3,
  'callers-never-expire': 36,
  'dead-return': 33,
  'lost-site-leads': 8,
  'remembered-go-last': 8,
  'copy-gossips-on': 3,
};

interface Run {
  /** The place of the case among those of the seed, from 1. */
  readonly number: number;
  readonly fuzzCase: FuzzCase;
}

const lines: string[] = [];

afterAll(() => {
  process.stdout.write(`${lines.join('\n')}\n`);
});

/**
 * The known run, and then all others. The same seed always gives the same first cases, so the rest is drawn only if it
 * is needed.
 */
async function* runsFor({ name, among = ANYTHING }: Sabotage): AsyncGenerator<Run> {
  const draw = async (count: number): Promise<readonly Run[]> =>
    (await drawCases(among, SEED, count)).map((fuzzCase, index) => ({ number: index + 1, fuzzCase }));
  const known = KNOWN_RUN[name] ?? 1;
  yield* (await draw(known)).slice(-1);
  yield* (await draw(MAX_RUNS)).filter(({ number }) => number !== known);
}

/** Runs cases with a broken core until the expected checker fails. */
async function firstCaught(sabotage: Sabotage): Promise<Run | undefined> {
  const checkers = [CHECKER_OF[sabotage.expected]];
  const mend = sabotage.apply();
  try {
    for await (const run of runsFor(sabotage))
      if (runCase(run.fuzzCase, { checkers }).failure instanceof Violation) return run;
    return undefined;
  } finally {
    mend();
  }
}

describe('a compromised member is caught in a mesh that does not verify', () => {
  it.each([
    ['records', 'diffReceived', 'accuracy'],
    ['indirect probes', 'probeAnswered', 'completeness'],
  ] as const)('%s', async (_, unverified, expected) => {
    const loaded = await loadScenario('liar');
    if (!loaded.ok) throw new Error(loaded.error.join('\n'));
    const mend = replaced(
      Signatures.prototype,
      'received',
      (received) =>
        function (this: Signatures, life, input) {
          return input.kind === unverified ? input : received.call(this, life, input);
        },
    );
    try {
      expect(runScenario(loaded.value, { seed: 2 }).violations.join()).toContain(`${expected}: `);
    } finally {
      mend();
    }
  });
});

describe('a sabotaged core is caught', () => {
  for (const sabotage of SABOTAGES) {
    const { name, what, expected } = sabotage;
    it(`by '${expected}': ${name} (${what})`, async () => {
      const caught = await firstCaught(sabotage);
      if (caught === undefined) throw new Error(`not caught in ${MAX_RUNS} runs`);
      lines.push(`${name}: caught by '${expected}' in run ${caught.number}`);
      // The same case passes when the core is whole again: it was the sabotage that was caught.
      expect(runCase(caught.fuzzCase).failure).toBeUndefined();
    });
  }
});
