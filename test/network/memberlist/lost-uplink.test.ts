import { expect, test } from 'vitest';
import { AFTERMATH_MS, keepUp } from '../lab/lengths.ts';
import { ALL_HEALTHY, type ThreeBehindNginx, threeBehindNginx } from '../lab/nginx-sites.ts';
import { cutGossip, cutUplink } from '../lab/site-faults.ts';
import { categoriesAt, failuresAt, NO_FAILURE } from '../lab/site-history.ts';
import { untilDead, untilListed, untilStandbyLeads } from '../lab/site-reader.ts';

/**
 * The standby loses its uplink and gets it back, while the primary works all along.
 *
 * @param restored the standby's list once it has caught up
 */
async function expectPrimaryNotBlamed(sites: ThreeBehindNginx, restored: string): Promise<void> {
  const { lab, primary, standby, third } = sites;
  cutUplink(lab, standby, [primary, third]);
  await untilDead(standby.pods);
  await untilStandbyLeads(standby.pods);
  await keepUp(AFTERMATH_MS);
  for (const pod of standby.pods) expect.soft(await categoriesAt(pod)).toMatchObject({ primary: 'UNKNOWN' });

  lab.network.heal();
  await untilListed(standby.pods, restored);
  await keepUp(AFTERMATH_MS);
  for (const pod of standby.pods) {
    expect.soft(await failuresAt(pod, 'primary')).toEqual(NO_FAILURE);
    expect.soft(await categoriesAt(pod)).toMatchObject({ primary: 'HEALTHY' });
  }
}

test('lost uplink: a reader blames no working site if its gossip was cut first', async (context) => {
  const sites = await threeBehindNginx(context);
  const { lab, primary, standby, third } = sites;
  await untilListed(standby.pods, ALL_HEALTHY);
  cutGossip(lab, standby, [primary, third]);
  await untilDead(standby.pods);
  await untilListed(standby.pods, 'primary (remembered, responds), standby, third (remembered, responds)');
  await expectPrimaryNotBlamed(sites, ALL_HEALTHY);
  for (const pod of standby.pods) expect(await failuresAt(pod, 'third')).toEqual(NO_FAILURE);
});
