import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { expect, it, onTestFinished, vi } from 'vitest';
import { nodeId, type Version } from '../../../../src/base/brands.ts';
import { createMetrics } from '../../../../src/metrics/metrics.ts';
import { SnapshotKeeper } from '../../../../src/state/snapshot/keeper.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';

/** Runs for three minutes and stops. Returns the seconds at which the snapshot was written. */
async function writesWith(act: (keeper: SnapshotKeeper, second: number) => void): Promise<number[]> {
  const directory = mkdtempSync(join(tmpdir(), 'muster-keeper-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  freeze('setTimeout', 'clearTimeout', 'performance');
  const start = performance.now();
  const writes: number[] = [];
  const read = () => {
    writes.push(Math.round((performance.now() - start) / 1_000));
    return { mesh: 'fleet', nodeId: nodeId('a'), version: 1 as Version, records: [] };
  };
  const metrics = createMetrics({ version: 'test', process: false });
  const keeper = new SnapshotKeeper(directory, read, pino({ enabled: false }), metrics);
  for (let second = 0; second < 180; second += 1) {
    act(keeper, second);
    await keeper.written;
    vi.advanceTimersByTime(1_000);
    await keeper.written;
  }
  await keeper.close();
  return writes;
}

it('changes that can wait are written once a minute, and at the stop', async () => {
  expect(await writesWith((keeper, second) => second >= 10 && keeper.changed(false))).toEqual([70, 130, 180]);
});

it('an essential change is written after a second, with those that wait', async () => {
  expect(await writesWith((keeper, second) => second <= 20 && keeper.changed(second === 20))).toEqual([21, 180]);
});

it('a change that can wait does not delay an essential one', async () => {
  const writes = await writesWith((keeper, second) => {
    if (second === 5) for (const isEssential of [true, false]) keeper.changed(isEssential);
  });
  expect(writes).toEqual([6, 180]);
});

it('an urgent write takes the waiting changes along', async () => {
  const writes = await writesWith((keeper, second) => {
    if (second === 0) keeper.changed(false);
    if (second === 5) keeper.writeNow();
  });
  expect(writes).toEqual([5, 180]);
});
