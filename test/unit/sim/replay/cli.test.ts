import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { linesOf, runReplay } from '../../../../sim/replay/cli.ts';
import { recordedRun } from '../../../helpers/sim/recorded-run.ts';

let directory = '';
let lines: readonly string[] = [];
const output = { stdout: '', stderr: '' };

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'muster-replay-'));
  lines = recordedRun(3).slice(0, 200);
});

afterAll(() => {
  rmSync(directory, { recursive: true, force: true });
});

beforeEach(() => {
  output.stdout = '';
  output.stderr = '';
  for (const stream of ['stdout', 'stderr'] as const) {
    vi.spyOn(process[stream], 'write').mockImplementation((text) => {
      output[stream] += String(text);
      return true;
    });
  }
});

afterEach(() => {
  vi.restoreAllMocks();
});

function fileOf(...content: readonly string[]): string {
  const file = join(directory, 'run.ndjson');
  writeFileSync(file, content.join(''));
  return file;
}

describe('muster sim replay', () => {
  it('exits 0 when all effects are the same', () => {
    expect(runReplay({ file: fileOf(...lines) })).toBe(0);
    expect(output.stdout).toMatch(/^replayed 199 inputs over \d+\.\d s: all effects the same\n$/);
    expect(output.stderr).toBe('');
  });

  it('exits 1 at the first difference', () => {
    const other = (lines[0] ?? '').replace('"seed":3', '"seed":4');
    expect(runReplay({ file: fileOf(other, ...lines.slice(1)) })).toBe(1);
    expect(output.stdout).toMatch(/^line \d+: input \d+ \(\w+\), \d+\.\d{3} s after the start, has another result\n/);
    expect(output.stderr).toBe('');
  });

  it('exits 2 for a damaged file and names the line', () => {
    expect(runReplay({ file: fileOf(...lines.with(4, '{}\n')) })).toBe(2);
    expect(output.stdout).toBe('');
    expect(output.stderr).toMatch(/^muster sim replay: ".*run\.ndjson": line 5 cannot be replayed: /);
  });

  it('exits 2 for a missing file and for a directory', () => {
    expect(runReplay({ file: join(directory, 'nobody') })).toBe(2);
    expect(runReplay({ file: directory })).toBe(2);
    expect(output.stdout).toBe('');
    expect(output.stderr.split('\n')).toEqual([
      expect.stringMatching(/nobody" cannot be read: ENOENT/),
      expect.stringMatching(/" cannot be read: EISDIR/),
      '',
    ]);
  });
});

describe('the lines of a recording', () => {
  it('are all complete ones', () => {
    expect([...linesOf(fileOf('one\n\n…é\npart'))]).toEqual(['one', '', '…é']);
    expect([...linesOf(fileOf('part'))]).toEqual([]);
  });

  it('may be longer than what is read at once, and a character may lie on its border', () => {
    const long = `a${'é'.repeat(100_000)}`;
    expect([...linesOf(fileOf(`${long}\n${long}\n`))]).toEqual([long, long]);
  });
});
