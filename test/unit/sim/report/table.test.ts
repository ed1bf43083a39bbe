// @module-tag long
import { describe, expect, it } from 'vitest';
import { renderTable } from '../../../../sim/report/table.ts';
import { exampleRun } from './example-run.ts';

function line(table: string, what: string): string {
  return table.split('\n').find((each) => each.startsWith(`${what} `)) ?? '';
}

/** The cells of a line, which are separated by at least three spaces. */
function cells(table: string, what: string): readonly string[] {
  return line(table, what).split(/ {3,}/);
}

const titles = (text: string) => text.match(/^[A-Z]{4}.*/gm)?.map((each) => each.split(/ {3,}/).join());

describe('the table of a run', () => {
  const table = renderTable([exampleRun()]);

  it('starts with the parameters of the run', () => {
    expect(table.split('\n')[0]).toBe(
      'crash, 3 agents: seed 1, 12\u202f345 events, trace 0123456789abcdef, factor 3, interval 500 ms, lan network, 20.0 s of virtual time',
    );
  });

  it('has times and cycles', () => {
    expect(cells(table, 'time to converge after the last start')).toEqual([
      'time to converge after the last start',
      '750 ms',
      '1.50',
    ]);
    expect(cells(table, 'time for an update to reach an agent')).toEqual([
      'time for an update to reach an agent',
      '100 ms',
      '400 ms',
      '400 ms',
      '0.20 / 0.80 / 0.80',
      'n2 was last',
    ]);
    expect(cells(table, 'time from a crash to SUSPECTED_DEAD')).toEqual([
      'time from a crash to SUSPECTED_DEAD',
      '2.60 s',
      '2.90 s',
      '2.90 s',
      '5.20 / 5.80 / 5.80',
      'n10 was last',
    ]);
  });

  it('has the number of times that something did not happen', () => {
    expect(cells(table, 'time to converge after a heal')).toEqual([
      'time to converge after a heal',
      '–',
      '1 of 1 never converged',
    ]);
    expect(cells(table, 'time from a crash to DEAD').at(-1)).toBe('missed in 1 of 2 cases');
  });

  it('counts the expected deaths across a cut apart from false ones', () => {
    const cut = exampleRun({ falseDeaths: { ...exampleRun().falseSuspicions, count: 203, cutOff: 200 } });
    expect(cells(renderTable([cut]), 'expected deaths across a cut').at(-1)).toBe('200');
    expect(cells(renderTable([cut]), 'false deaths')).toEqual(['false deaths', '3']);
    expect(cells(renderTable([cut, runOf(1), runOf(2)]), 'expected deaths across a cut').at(-1)).toBe('0 (0 – 200)');
    expect(renderTable([runOf(1)])).not.toContain('across a cut');
  });

  it('has the worst node', () => {
    const uncut = renderTable([exampleRun({ falseSuspicions: { ...exampleRun().falseSuspicions, cutOff: 0 } })]);
    expect(cells(uncut, 'false suspicions')).toEqual(['false suspicions', '4', 'most by n0 (3), most about n10 (4)']);
    expect(cells(table, 'bytes per agent per second')).toEqual([
      'bytes per agent per second',
      '1.23 kB',
      'n0 sent most: 2.35 kB',
    ]);
  });

  it('is aligned', () => {
    const lines = table.split('\n\n')[1]?.split('\n') ?? [];
    const column = lines[0]?.indexOf('MEDIAN') ?? 0;
    expect(lines.length).toBeGreaterThan(5);
    for (const each of lines) {
      expect(each.slice(column - 3, column)).toBe('   ');
      expect(each[column]).not.toBe(' ');
      expect(each).toBe(each.trimEnd());
    }
  });

  it('has no count below the median, and no empty column', () => {
    expect(titles(table)).toEqual(['TIME,MEDIAN,P99,MAX,IN CYCLES,WORST', 'COUNT,VALUE,WORST']);
    expect(titles(renderTable([exampleRun({ detections: [], updates: [] })]))?.[0]).toBe('TIME,VALUE,IN CYCLES,WORST');
  });

  it('leaves out rows without data', () => {
    const calm = exampleRun({ detections: [], updates: [], convergence: { start: null, heals: [] } });
    expect(renderTable([calm])).not.toMatch(/a crash|an update|converge/);
  });
});

const runOf = (number: number) =>
  exampleRun({
    seed: number,
    convergence: { start: { at: 0, live: 3, tookMs: number * 250 }, heals: [] },
    falseSuspicions: {
      count: number,
      cutOff: 0,
      perNodeHour: number,
      worstObserver: { name: `n${number}`, count: number },
      worstMember: null,
    },
  });

describe('the table of several seeds', () => {
  const table = renderTable([runOf(3), runOf(1), runOf(2)]);

  it('has the median and the range', () => {
    expect(table.split('\n')[0]).toContain('3 seeds');
    expect(cells(table, 'time to converge after the last start')).toEqual([
      'time to converge after the last start',
      '500 ms (250 ms – 750 ms)',
      '1.00',
    ]);
    expect(cells(table, 'largest message')).toEqual(['largest message', '987 B']);
  });

  it('has the worst seed', () => {
    expect(cells(table, 'false suspicions')).toEqual(['false suspicions', '2 (1 – 3)', 'seed 3: most by n3 (3)']);
  });
});
