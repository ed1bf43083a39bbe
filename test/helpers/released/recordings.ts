import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect } from 'vitest';
import { replay } from '../../../sim/replay/replay.ts';

/** Reads a recording that is compressed with Brotli. */
export function recordedLines(path: string): readonly string[] {
  return brotliDecompressSync(readFileSync(path)).toString().trimEnd().split('\n');
}

/** Expects that a release's recording is read to its end, and has the same effects if it has today's rules. */
export function expectReplay(lines: readonly string[]): void {
  const { kind, inputs, text } = replay(lines);
  expect(kind, text).toBeOneOf(['same', 'other-rules']);
  expect(inputs).toBe(lines.length - 1);
}
