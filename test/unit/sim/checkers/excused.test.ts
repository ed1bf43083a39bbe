import { describe, expect, it, vi } from 'vitest';
import type { CheckerFactory } from '../../../../sim/checkers/checker.ts';
import { runSimFuzz } from '../../../../sim/cli/fuzz.ts';
import { describeOutcome } from '../../../../sim/cli/run.ts';
import type { FuzzCase } from '../../../../sim/fuzz/case.ts';
import { Census } from '../../../../sim/fuzz/census.ts';
import { runCase } from '../../../../sim/fuzz/run-case.ts';
import { EXCUSES } from '../../../../sim/pairs/excuses.ts';
import { play } from '../../../helpers/sim/sim-scenario.ts';

/** Without calls between its pods, a copy cannot know what it is. */
const sidecar = { tolerance: 0, agent: 'no-siblings' } as const;

/** The server of `a` fails, a copy takes its place and fails too, and then the original returns. */
const FAILING_COPY: FuzzCase = {
  seed: 0,
  latency: 'lan',
  nodes: 0,
  bootstraps: 1,
  drift: 50,
  startSpread: 0,
  deadRetention: 604_800_000,
  maxDeltaBytes: 393_216,
  signed: true,
  join: ['a', 'b'],
  actions: [
    { at: 0, action: { kind: 'replica', host: 'a1', sidecar, revision: 0 } },
    { at: 0, action: { kind: 'replica', host: 'b1', sidecar: { tolerance: 10_000 }, revision: 0 } },
    { at: 2_300, action: { kind: 'server', host: 'a1', state: 'ready' } },
    { at: 2_300, action: { kind: 'server', host: 'b1', state: 'ready' } },
    { at: 90_000, action: { kind: 'server', host: 'a1', state: 'failing' } },
    { at: 100_000, action: { kind: 'replica', host: 'a2', sidecar: { ...sidecar, site: 'copy' }, revision: 0 } },
    { at: 102_300, action: { kind: 'server', host: 'a2', state: 'ready' } },
    { at: 125_000, action: { kind: 'server', host: 'a2', state: 'failing' } },
    { at: 135_000, action: { kind: 'leave', host: 'a2' } },
    { at: 140_000, action: { kind: 'server', host: 'a1', state: 'ready' } },
  ],
};

const lenient: CheckerFactory = () => ({ invariant: 'order', demands: 0, excused: new Map([['heldForCopy', 2]]) });

describe('an excuse that a checker has needed', () => {
  it('has a row in the table of a search', () => {
    const outcome = runCase(FAILING_COPY);
    expect(outcome.failure).toBeUndefined();
    const census = new Census();
    census.add(FAILING_COPY, outcome);
    expect(census.lines.at(-1)).toMatch(/^ {2}excused by heldForCopy +0 +0 +1 +0 +[1-9]\d*$/);
  });

  it('is printed with its sentence for a single case', async () => {
    using write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    expect(await runSimFuzz({ flags: { case: JSON.stringify(FAILING_COPY) }, wire: false })).toBe(0);
    expect(write.mock.calls[0]?.[0]).toMatch(/^excused by heldForCopy \(\d+\): A server can also be held back/);
  });

  it('is printed for a scenario, with the sum of all checkers', () => {
    const outcome = play('nodes 2\nrun 1s', { checkers: [lenient, lenient] });
    expect(describeOutcome(outcome, false, 'x')).toContain(
      `  excused by heldForCopy (4): ${EXCUSES.heldForCopy.says}\n`,
    );
  });
});
