// @module-tag long
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Runs } from '../../../../sim/measure/run-data.ts';
import { renderHtml as render, type Story } from '../../../../sim/report/html.ts';
import { writeReport as write } from '../../../../sim/report/write-report.ts';
import { exampleRun } from '../../../unit/sim/report/example-run.ts';

const passed = { text: 'formed within 5s', met: true, seen: 'took 1 s' };
const STORY: Story = {
  about: ['One <agent>', 'crashes.'],
  outcomes: [
    { seed: 1, violations: [], expectations: [passed, { text: 'dead within 9s', met: true, seen: 'took 8 s' }] },
    { seed: 2, violations: [], expectations: [passed, { text: 'dead within 9s', met: false, seen: 'n1 is late' }] },
  ],
};
const renderHtml = async (runs: Runs) => render(runs, STORY);
const writeReport = async (directory: string, runs: Runs) => write(directory, runs, STORY);

describe('the report page', () => {
  it("opens with the scenario's description, and says of each expectation whether all seeds have met it", async () => {
    const text = (await renderHtml([exampleRun()])).replace(/.*<main>/s, '').replaceAll(/(?:<[^>]*>|\s)+/g, ' ');
    expect(text).toMatch(
      /^ crash, 3 agents One &lt;agent&gt; crashes. expectation result seen formed within 5s passed/,
    );
    expect(text).toContain('dead within 9s failed seed 2: n1 is late');
  });

  it('marks the steps in both plots over time, but not the first starts', async () => {
    const incidents = [
      { at: 0, kind: 'start', host: 'n0' },
      { at: 5_000, kind: 'network', host: null },
      { at: 15_000, kind: 'heal', host: null },
    ] as const;
    const page = await renderHtml([exampleRun({ incidents })]);
    expect(page.match(/>(?:start|network fault|heal)</g)).toEqual([
      '>network fault<',
      '>heal<',
      '>network fault<',
      '>heal<',
    ]);
  });

  it('is the same for the same runs', async () => {
    const runs = [exampleRun(), exampleRun({ seed: 2 })] as const;
    expect(await renderHtml(runs)).toBe(await renderHtml(runs));
  });

  it('has no external resources and no scripts', async () => {
    const page = await renderHtml([exampleRun()]);
    expect(page).not.toMatch(
      /<(?:script|link|iframe|img|image|object|embed)\b|\b(?:src|href|srcset)=|@import|url\(|https?:/i,
    );
    expect(page).not.toMatch(/\son\w+=/i);
  });

  it('has all plots, with labelled axes', async () => {
    const page = await renderHtml([exampleRun()]);
    const plots = page.match(/<svg [^>]*>/g) ?? [];
    expect(plots.map((plot) => /aria-label="([^"]*)"/.exec(plot)?.[1])).toEqual([
      'How an update spreads',
      'How members are shown',
      'Bytes sent',
      'Time until a crash is detected',
    ]);
    for (const text of [
      'time since the update (cycles of 500 ms)',
      'agents that know it',
      'virtual time (s)',
      'kB per agent per second',
      'time since the crash (cycles of 500 ms)',
      'share of observers',
      'SUSPECTED_DEAD',
    ]) {
      expect(page).toContain(`>${text}</text>`);
    }
    expect(page).not.toMatch(/NaN|undefined|Infinity/);
  });

  it('lists members in natural order', async () => {
    const page = await renderHtml([exampleRun()]);
    const labels = [...page.matchAll(/transform="translate\(-?[\d.]+,([\d.]+)\)"[^>]*>(n\d+)<\/text>/g)];
    const names = labels.toSorted(([, a], [, b]) => Number(a) - Number(b)).map(([, , name]) => name);
    expect(names).toEqual(['n0', 'n2', 'n10']);
  });

  it('escapes HTML in names', async () => {
    const page = await renderHtml([exampleRun({ scenario: '<b>"&', members: ['<i>', 'n10', 'n2'] })]);
    expect(page).toContain('&lt;b&gt;&quot;&amp;, 3 agents');
    expect(page).not.toMatch(/<b>|<i>/);
  });

  it('leaves out plots without data', async () => {
    const page = await renderHtml([exampleRun({ updates: [], detections: [] })]);
    expect(page.match(/<figure>/g)).toHaveLength(2);
  });

  it('shows the 200 members that were least healthy of a larger mesh', async () => {
    const members = Array.from({ length: 300 }, (_, at) => `m${at}`);
    const states = {
      bucketMs: 250,
      buckets: 80,
      members: members.map((_, at) => [[0, at === 250 ? 0.5 : 1, 0, 0] as const]),
    };
    const page = await renderHtml([exampleRun({ nodes: 300, members, states })]);
    expect(page).toContain('100 others are left out');
  });
});

describe('a written report', () => {
  let directory = '';
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'muster-report-'));
  });
  afterEach(async () => {
    await rm(directory, { recursive: true });
  });

  it('has a page and its data', async () => {
    const runs = [exampleRun(), exampleRun({ seed: 2 })] as const;
    const inside = join(directory, 'a', 'b');
    const files = await writeReport(inside, runs);
    expect(files).toEqual([join(inside, 'report.html'), join(inside, 'report.json')]);
    expect(await readFile(join(inside, 'report.html'), 'utf8')).toBe(await renderHtml(runs));
    expect(JSON.parse(await readFile(join(inside, 'report.json'), 'utf8'))).toStrictEqual({ runs });
    expect(await writeReport(inside, runs), 'it replaces an earlier report').toEqual(files);
  });

  it.each(['report.html', 'report.json'])("never replaces another program's %s", async (name) => {
    await writeFile(join(directory, name), '{}');
    await expect(writeReport(directory, [exampleRun()])).rejects.toThrow('is not from a simulation');
    expect(await readFile(join(directory, name), 'utf8')).toBe('{}');
  });
});
