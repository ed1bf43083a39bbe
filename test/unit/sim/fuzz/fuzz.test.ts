// @module-tag long
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { GivenFlags } from '../../../../sim/cli/flags.ts';
import { runSimFuzz } from '../../../../sim/cli/fuzz.ts';
import { ALL_KINDS } from '../../../../sim/fuzz/arbitraries.ts';
import type { FuzzCase } from '../../../../sim/fuzz/case.ts';
import { topologyOf } from '../../../../sim/fuzz/census.ts';
import { parseCase } from '../../../../sim/fuzz/parse-case.ts';
import { runCase } from '../../../../sim/fuzz/run-case.ts';
import { drawCases, prune } from '../../../../sim/fuzz/search.ts';
import { SABOTAGES } from '../../../helpers/sim/sabotage/sabotages.ts';

let restore = (): void => undefined;

afterEach(() => {
  restore();
  restore = () => undefined;
});

function sabotage(name: string): void {
  restore = SABOTAGES.find((one) => one.name === name)?.apply() ?? restore;
}

/** Runs `muster sim fuzz`. */
async function fuzz(flags: GivenFlags = {}): Promise<{ readonly code: number; readonly text: string }> {
  let text = '';
  const writes = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockImplementation((written) => {
      text += String(written);
      return true;
    }),
  );
  try {
    return { code: await runSimFuzz({ flags: { runs: '4', seed: '3', nodes: '3..5', ...flags }, wire: false }), text };
  } finally {
    for (const write of writes) write.mockRestore();
  }
}

const quiet: FuzzCase = {
  seed: 1,
  latency: 'lan',
  nodes: 3,
  bootstraps: 1,
  drift: 0,
  startSpread: 0,
  deadRetention: 60_000,
  maxDeltaBytes: 1 << 20,
  actions: [],
};
/** All nodes refuse the versions of a node whose clock is two days ahead. */
const restart = { at: 2_500, action: { kind: 'restart', host: 'n1', disk: false, clock: 2 * 86_400_000 } } as const;
const doomed: FuzzCase = { ...quiet, actions: [restart] };

const relabel = (time: number, host: string): FuzzCase['actions'][number] => ({
  at: time,
  action: { kind: 'relabel', host },
});

describe('a case', () => {
  it('has the same outcome every time, with and without the production codec', async () => {
    const [fuzzCase] = await drawCases({ least: 3, most: 4 }, 5, 1);
    for (const wire of [false, true]) {
      const outcome = runCase(fuzzCase ?? quiet, { wire });
      expect(runCase(fuzzCase ?? quiet, { wire })).toEqual(outcome);
      expect(outcome.events).toBeGreaterThan(1_000);
    }
  });

  it('is pruned of actions that do not matter for its failure', () => {
    const failing = { ...quiet, actions: [relabel(2_000, 'n0'), restart, relabel(4_000, 'n2')] };
    const { failure } = runCase(failing);
    expect(failure).toBeDefined();
    expect(prune({ fuzzCase: failing, failure: failure ?? new Error('none') }, {}).fuzzCase).toEqual(doomed);
  });
});

describe('muster sim fuzz', () => {
  it('reports that nothing was violated', async () => {
    const { code, text } = await fuzz();
    expect(code).toBe(0);
    expect(text).toMatch(/\n4 runs with 3\.\.5 agents, seed 3: nothing was violated\n$/);
  });

  it('counts the runs by topology, and those that have demanded each invariant', async () => {
    const { text } = await fuzz();
    const row = (name: string): readonly number[] =>
      (new RegExp(`^ *${name}  +(.+)$`, 'm').exec(text)?.[1] ?? '').split(/ +/).slice(0, 4).map(Number);
    expect(text).toMatch(/^ +single +outbound +sidecars +mixed +demands\n/);
    expect(row('runs').reduce((sum, count) => sum + count)).toBe(4);
    expect(row('demanding bounds')).toEqual(row('runs'));
    expect(row('demanding service ends').slice(0, 2)).toEqual([0, 0]);
  });

  it('draws meshes of sidecars in a third of its cases, which it can read back', async () => {
    const drawn = await drawCases({ least: 3, most: 14, ...ALL_KINDS }, 1, 600);
    const sidecars = drawn.filter((fuzzCase) => ['sidecars', 'mixed'].includes(topologyOf(fuzzCase)));
    expect(sidecars.length / drawn.length).toBeCloseTo(1 / 3, 1);
    for (const fuzzCase of sidecars) expect(parseCase(JSON.stringify(fuzzCase))).toEqual(fuzzCase);
  });

  it('prints a short schedule of the failure, and the command that replays it', async () => {
    sabotage('foreign-hand');
    const { code, text } = await fuzz({ runs: '20' });
    expect(code).toBe(1);
    expect(text).toMatch(/^run \d+ of 20 failed/);
    expect(text).toContain('Violation: authorship: ');
    expect(text.match(/^ {2}at .* s: /gm)?.length ?? 0).toBeLessThanOrEqual(3);
    const command = /muster sim fuzz --case '(?<json>.*)'$/m.exec(text)?.groups?.['json'] ?? '';
    expect(await fuzz({ case: command })).toMatchObject({ code: 1, text: expect.stringContaining('authorship') });
    restore();
    restore = () => undefined;
    expect(await fuzz({ case: command })).toMatchObject({
      code: 0,
      text: expect.stringContaining('nothing was violated'),
    });
  });

  it.each([
    [{ nodes: '5..3' }, 'must be a range'],
    [{ nodes: 'many' }, 'must be a range'],
    [{ case: '{"seed":' }, 'must be a case as JSON'],
    [{ case: '{"seed":1}' }, 'must be a case as JSON'],
  ])('exits 2 for the invalid options %j', async (flags, message) => {
    const { code, text } = await fuzz(flags);
    expect(code).toBe(2);
    expect(text).toContain(message);
  });
});
