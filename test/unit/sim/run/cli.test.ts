// @module-tag long
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FlagReader } from '../../../../sim/cli/flags.ts';
import { lackOfMemory } from '../../../../sim/cli/memory.ts';
import { describeOutcome, runSimRun } from '../../../../sim/cli/run.ts';
import { describeSize } from '../../../../sim/cli/size.ts';
import { runScenario } from '../../../../sim/run/run.ts';
import { measureSize } from '../../../../sim/run/size.ts';
import { parseScenario } from '../../../../sim/scenario/parse.ts';

describe('the output for a run', () => {
  const parsed = parseScenario('nodes 3\nrun 3s\nexpect formed within 3s\nexpect known n1 within 2s', 'x');
  if (!parsed.ok) throw new Error(parsed.error.join('\n'));
  const outcome = runScenario(parsed.value, { seed: 7 });

  it('has the failed expectations, and the command that repeats the run', () => {
    const text = describeOutcome(outcome, false, "my files/it's.txt");
    expect(text).toContain(`seed 7: BROKEN, trace ${outcome.traceHash}`);
    expect(text).toContain('FAILED  known n1 within 2s  none of them changed its labels');
    expect(text).not.toContain('formed within');
    expect(text).toContain(String.raw`repeat: muster sim run 'my files/it'\''s.txt' --nodes 3 --seed 7 --wire on`);
  });

  it('has all expectations of a single run', () => {
    expect(describeOutcome(outcome, true, 'x')).toMatch(/ok {6}formed within 3s +took \d\.\d{3} s at most/);
  });
});

describe('muster sim size', () => {
  const request = { nodes: 8, network: 'lan', lossPercent: 0, settings: {} } as const;

  it('measures dissemination and detection, with the same figures for the same seed', () => {
    const figures = measureSize(request, 3, () => undefined);
    expect(figures.spread).toBeGreaterThan(0);
    expect(figures.spread).toBeLessThan(5_000);
    expect(figures.firstDetection).toBeGreaterThan(5_000);
    expect(figures.detection).toBeGreaterThanOrEqual(figures.firstDetection ?? 0);
    expect(figures.detection).toBeLessThan(16_000);
    expect(figures.quietBytes).toBeGreaterThan(0);
    expect(measureSize(request, 3, () => undefined)).toEqual(figures);
  });

  it('prints median, minimum and maximum, where a missing value counts as the greatest', () => {
    const figures = [1_000, undefined, 3_000].map((spread) => ({
      spread,
      firstDetection: 1,
      detection: 1,
      quietBytes: 12_345,
    }));
    const lines = describeSize(request, figures, 5).split('\n');
    expect(lines[0]).toBe('8 agents, interval 1s, factor 3, lan, loss 0%; seeds 5 to 7');
    expect(lines[3]).toMatch(/^time for an update to reach all +3\.00 s +1\.00 s +timed out$/);
    expect(lines[6]).toMatch(/12\.3 kB\/s +12\.3 kB\/s +12\.3 kB\/s$/);
  });
});

describe('memory', () => {
  const GIB = 2 ** 30;

  it('is checked before a run, and a mesh that does not fit is refused with advice', () => {
    expect(lackOfMemory(1_000, false, 4 * GIB)).toBeUndefined();
    expect(lackOfMemory(10_000, true, 4 * GIB)).toBeUndefined();
    expect(lackOfMemory(2_000, false, 4 * GIB)).toBe(
      "a mesh of 2000 agents needs about 5923 MiB of memory, and Node.js is limited to 4096: set NODE_OPTIONS=--max-old-space-size=5923, or use 'muster sim size', which needs a fiftieth of that",
    );
    expect(lackOfMemory(10_000, true, GIB)).toMatch(
      /^a mesh of 10000 agents needs about 3062 MiB .* set NODE_OPTIONS=--max-old-space-size=3062$/,
    );
  });

  it('that is too small is reported before the run starts', async () => {
    const errors: string[] = [];
    const write = vi.spyOn(process.stderr, 'write').mockImplementation((text) => errors.push(String(text)) > 0);
    onTestFinished(() => write.mockRestore());
    const flags = { nodes: '10000' };
    expect(await runSimRun({ scenario: 'crash', flags })).toBe(2);
    expect(errors).toEqual([
      expect.stringMatching(/^--nodes: a mesh of 10000 agents needs about 143252 MiB of memory, /),
    ]);
  });
});

describe('flags', () => {
  it('are checked together, and all errors are reported', () => {
    const read = new FlagReader({ nodes: '0', seed: 'x', loss: '2', wire: 'maybe', network: 'moon', runs: '3' });
    read.nodes();
    read.seed();
    read.percent('loss');
    read.onOff('wire');
    read.network();
    expect(read.runs()).toBe(3);
    expect(read.problems).toEqual([
      '--nodes: must be a whole number from 1 to 10000, got "0"',
      '--seed: must be a whole number from 0 to 2147483647, got "x"',
      '--loss: must be a share such as 2%, got "2"',
      '--wire: must be one of on, off, got "maybe"',
      '--network: must be one of lan, wan, world, got "moon"',
    ]);
  });
});
