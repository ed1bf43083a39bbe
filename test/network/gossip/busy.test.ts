// @module-tag alone
import { expect, test } from 'vitest';
import { keepBusy, lastCores } from '../../helpers/general/cores.ts';
import { measured } from '../../helpers/general/measured.ts';
import { labOf } from '../lab/lab.ts';
import { keepUp, lasting } from '../lab/lengths.ts';

const NODES = 10;
/** Other programs, each of which could use the whole core. */
const BUSY = 8;

test('no node is shown DEAD while the core is saturated by other programs', async (context) => {
  const lab = labOf(context, NODES);
  const core = lastCores(1);
  const agents = await lab.startMesh(lab.hosts, ['taskset', '--cpu-list', core]);
  const ms = lasting({ ci: 20, full: 60 });
  const busyAt = performance.now();
  const busy = Array.from({ length: BUSY }, () => keepBusy(core, 2 * ms));
  context.onTestFinished(() => busy.forEach((child) => child.kill('SIGKILL')));
  await keepUp(ms);
  // A program that could not be started would leave the core idle.
  expect(busy.filter(({ pid, exitCode }) => pid === undefined || (exitCode ?? 0) !== 0)).toStrictEqual([]);
  for (const child of busy) child.kill('SIGKILL');
  await lab.formed(agents);
  expect(lab.record.showings({ since: busyAt, states: ['DEAD', 'gone'] })).toStrictEqual([]);
  measured('saturated core: false suspicions', lab.record.lines('ACCUSED', busyAt).length, 'accusations');
  measured('saturated core: late cycles', lab.record.lines('LATE_CYCLE', busyAt).length, 'cycles');
});
