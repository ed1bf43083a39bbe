import { expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { measured } from '../../helpers/general/measured.ts';
import { SETTLED_MS } from '../../helpers/gossip/replicas.ts';
import { BOTH_HEALTHY, ordersDuring, untilPrimary } from '../lab/site-reader.ts';
import { twoSites } from '../lab/two-sites.ts';

test('slow checks: one timeout among checks of 3.5 s in the last working pod causes no gap', async (context) => {
  const { primary, standby } = await twoSites(context);
  const [failing, slow] = primary.pods;
  failing.status = 503;
  await primary.site.untilSettled(primary.key);
  slow.delaysMs.push(3_500, 6_000, 3_500, 3_500, 3_500, 3_500, 3_500);
  const checked = eventually({
    what: 'the slow checks have begun',
    deadlineMs: 2 * SETTLED_MS,
    read: () => slow.delaysMs.length,
    until: (left) => left === 0,
  });
  expect(await ordersDuring(standby.pods, checked)).toEqual([BOTH_HEALTHY]);
});

test('rollback: after half a rollout, the previous settings return without a gap', async (context) => {
  const { primary, standby } = await twoSites(context);
  const rollBack = async (): Promise<void> => {
    await primary.replace(0, '--label=release=new');
    await untilPrimary([...primary.pods, ...standby.pods], 'has the label', ({ state }) => 'release' in state.labels);
    const [took] = await Promise.all([
      untilPrimary(standby.pods, 'has lost the label', ({ state }) => !('release' in state.labels)),
      primary.replace(0),
    ]);
    measured('rollback: the previous settings', took);
  };
  expect(await ordersDuring(standby.pods, rollBack())).toEqual([BOTH_HEALTHY]);
});
