import * as fs from 'node:fs';
import { createWriteStream, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../src/base/brands.ts';
import { Recorder } from '../../../src/driver/recorder.ts';
import { DEFAULT_GOSSIP_CONFIG } from '../../../src/gossip/contract/config.ts';
import type { Effect } from '../../../src/gossip/contract/effect.ts';
import { createLogger } from '../../../src/platform/observability/logger.ts';
import { RULES_VERSION, readHeader, readInput } from '../../../src/wire/recording.ts';

const now = { monotonic: millis(0.5), wall: unixMillis(1_790_000_000_000) };
const setup = {
  config: DEFAULT_GOSSIP_CONFIG,
  identity: { id: nodeId('a'), address: 'a:1', metadata: Uint8Array.of(1) },
  bootstrap: [],
  now,
};

let directory = '';
let path = '';
let log: string[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'muster-recorder-'));
  path = join(directory, 'run.ndjson');
  log = [];
});

afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

type Written = (error: Error | null) => void;

/** @param write replaces the writes of the file system */
function startRecorder(write?: (done: Written) => void): Recorder {
  const writes =
    write === undefined
      ? {}
      : {
          write: (...args: readonly unknown[]) => write(args.at(-1) as Written),
          writev: (...args: readonly unknown[]) => write(args.at(-1) as Written),
        };
  return new Recorder(
    createWriteStream(path, { flags: 'wx', fs: { ...fs, ...writes } }),
    '1.2.3',
    createLogger({ level: 'info', format: 'json' }, { write: (text) => log.push(text) }),
  );
}

function recorded(): string[] {
  return readFileSync(path, 'utf8').split('\n');
}

/** The log, line by line. */
function logged(): unknown[] {
  return log.map((line) => JSON.parse(line) as unknown);
}

/** The only log line of a recording that failed. */
function failure(problem: string): unknown[] {
  return [expect.objectContaining({ level: 'error', code: 'RECORD_FAILED', file: path, problem })];
}

describe('a recorder', () => {
  it('writes a header and a line for every input', async () => {
    const recorder = startRecorder();
    recorder.begin(setup, 7);
    recorder.took({ kind: 'start' }, now, [{ kind: 'resolve', target: 'b:1' }]);
    recorder.took({ kind: 'wake' }, now, []);
    await recorder.close();
    const [head = '', first = '', second = '', ...end] = recorded();
    expect(readHeader(head)).toEqual({
      ...setup,
      config: expect.objectContaining(setup.config),
      seed: 7,
      rulesVersion: RULES_VERSION,
      musterVersion: '1.2.3',
      nodeVersion: process.version,
      startedAt: '2026-09-21T14:13:20.000Z',
    });
    expect(JSON.parse(first)).toMatchObject({ n: 1, effects: [{ kind: 'resolve', target: 'b:1' }] });
    expect(readInput(second)).toEqual({ n: 2, now, input: { kind: 'wake' } });
    expect(end).toEqual(['']);
    expect(log).toEqual([]);
  });

  it('ends with the exception of the core', async () => {
    const recorder = startRecorder();
    recorder.begin(setup, 7);
    recorder.threw({ kind: 'start' }, now, new Error('impossible'));
    recorder.took({ kind: 'wake' }, now, []);
    await recorder.close();
    expect(recorded().slice(1)).toEqual([expect.stringContaining('"threw":"impossible"'), '']);
    expect(log).toEqual([]);
  });

  it('leaves no file if there was no input', async () => {
    await startRecorder().close();
    expect(() => statSync(path)).toThrow('ENOENT');
  });
});

describe('a recording ends with one log line and without an exception', () => {
  it('when the disk is full', async () => {
    const recorder = startRecorder((done) => done(new Error('ENOSPC: no space left on device, write')));
    for (let count = 0; count < 3; count += 1) {
      recorder.took({ kind: 'wake' }, now, []);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await recorder.close();
    expect(logged()).toEqual(failure('ENOSPC: no space left on device, write'));
  });

  it('when the disk is more than 64 MiB behind', async () => {
    const stalled: Written[] = [];
    const recorder = startRecorder((done) => stalled.push(done));
    const effects: Effect[] = [{ kind: 'resolve', target: 'x'.repeat(1 << 20) }];
    for (let count = 0; count < 80; count += 1) recorder.took({ kind: 'wake' }, now, effects);
    await new Promise((resolve) => setImmediate(resolve));
    for (const done of stalled) done(null);
    await recorder.close();
    expect(logged()).toEqual(failure('the disk is more than 64 MiB behind'));
  });

  it('when a value has no representation in JSON', async () => {
    const recorder = startRecorder();
    recorder.begin({ ...setup, config: { ...setup.config, maxMembers: Number.POSITIVE_INFINITY } }, 7);
    recorder.took({ kind: 'start' }, now, []);
    await recorder.close();
    expect(logged()).toEqual(failure('Infinity is no number of JSON'));
  });
});
