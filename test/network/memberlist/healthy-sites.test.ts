import { expect, test } from 'vitest';
import { measured } from '../../helpers/general/measured.ts';
import { BOTH_HEALTHY, ordersDuring, untilPrimary } from '../lab/site-reader.ts';
import { twoSites } from '../lab/two-sites.ts';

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
