import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { measured } from '../../helpers/general/measured.ts';
import {
  BOTH_HEALTHY,
  expectShown,
  FAILED_OVER,
  ordersDuring,
  untilDead,
  untilListed,
  WATCH_MS,
} from '../lab/site-reader.ts';
import { twoSites } from '../lab/two-sites.ts';

test('lost site: a primary goes last, also in new pods', async (context) => {
  const { standby, losePrimary } = await twoSites(context);
  await losePrimary();
  measured('lost site: the standby leads', await untilListed(standby.pods, FAILED_OVER));
  expect(await ordersDuring(standby.pods, delay(WATCH_MS))).toEqual(['standby, primary']);
  await expectShown(standby.pods[0], 'last known, URL failed');

  for (const index of [0, 1] as const) {
    await standby.replace(index);
    measured('lost site: the standby leads in a new pod', await untilListed(standby.pods, FAILED_OVER));
  }
  expect(await ordersDuring(standby.pods, delay(WATCH_MS))).toEqual(['standby, primary']);
  await expectShown(standby.pods[0], 'last known, URL failed');
});

test('partition: each side prefers itself, and healing restores the order', async (context) => {
  const { primary, standby, partition, heal } = await twoSites(context);
  partition();
  measured('partition: the standby leads', await untilListed(standby.pods, FAILED_OVER));
  await untilListed(primary.pods, 'primary, standby (remembered, fails)');
  await untilDead(standby.pods);

  heal();
  measured('partition: healed', await untilListed(standby.pods, BOTH_HEALTHY));
  await untilListed(primary.pods, BOTH_HEALTHY);
  expect(await ordersDuring(standby.pods, delay(WATCH_MS))).toEqual([BOTH_HEALTHY]);
});
