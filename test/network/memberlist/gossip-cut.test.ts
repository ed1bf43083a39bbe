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

const ONLY_CUT = 'primary (remembered, responds), standby';

test('gossip cut: a primary leads while its URL responds', async (context) => {
  const { primary, standby, cutGossip, heal } = await twoSites(context);
  cutGossip();
  const watched = untilDead(standby.pods).then(async () => delay(WATCH_MS));
  expect(await ordersDuring([...primary.pods, ...standby.pods], watched)).toEqual([BOTH_HEALTHY]);
  await untilListed(standby.pods, ONLY_CUT);
  await expectShown(standby.pods[0], 'last known, responds');

  primary.ingress.status = 503;
  measured('gossip cut: the order follows a 503', await untilListed(standby.pods, FAILED_OVER));
  // A new firewall says nothing about the server behind it.
  primary.ingress.status = 401;
  await delay(WATCH_MS);
  await untilListed(standby.pods, FAILED_OVER);
  primary.ingress.status = 200;
  measured('gossip cut: the order follows a recovery', await untilListed(standby.pods, ONLY_CUT));
  expect([...primary.ingress.methods]).toEqual(['HEAD']);

  heal();
  await untilListed([...primary.pods, ...standby.pods], BOTH_HEALTHY);
});

test('--check-last-known=false: the agent sends no request, and a failing primary stays first', async (context) => {
  const { primary, standby, cutGossip } = await twoSites(context, 'today', ['--check-last-known=false']);
  primary.ingress.status = 503;
  cutGossip();
  await untilDead(standby.pods);
  await untilListed(primary.pods, 'standby (remembered, responds), primary (fails)');
  expect(await ordersDuring(standby.pods, delay(WATCH_MS))).toEqual([BOTH_HEALTHY]);
  await untilListed(standby.pods, 'primary (remembered), standby');
  // The primary's own pods do request the URL, because it leads their lists.
  expect(primary.ingress.clients).toEqual(new Set(primary.hosts.map(({ management }) => management)));
});
