import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { measured } from '../../helpers/general/measured.ts';
import { Site, stopPods, untilLogged } from '../lab/site.ts';
import { BOTH_HEALTHY, FAILED_OVER, ordersDuring, untilDead, untilListed, WATCH_MS } from '../lab/site-reader.ts';
import { blockPorts, twoSites } from '../lab/two-sites.ts';

test.for([
  { clusters: 2, promotion: 'address' },
  { clusters: 3, promotion: 'restart' },
])(
  'waiting copy: it does not hide the loss of an original among $clusters, until promoted by $promotion',
  async ({ clusters, promotion }, context) => {
    const { lab, primary, standby, losePrimary } = await twoSites(context);
    const join = `--join=${standby.address}`;
    if (clusters === 3) {
      await lab.agents.certify(lab.host(6).name);
      await lab.startUnwatched(lab.host(6), [join]);
    }
    await primary.site.untilSettled(primary.key);
    const copy = new Site(lab, [lab.host(4), lab.host(5)], 'primary');
    const startCopy = async () => copy.startBoth(primary.key, [...primary.flags, join], 200);
    const copies = await startCopy();
    await untilLogged(copies, 'REPLICA_IS_COPY');
    await untilListed(copies, BOTH_HEALTHY);

    await losePrimary();
    // A third cluster confirms the death, so the entry is not remembered.
    const [list, order] = clusters === 3 ? ['standby', 'standby'] : [FAILED_OVER, 'standby, primary'];
    measured(`copy among ${clusters}: the standby leads`, await untilListed(standby.pods, list));
    expect(await ordersDuring(standby.pods, delay(2 * WATCH_MS))).toEqual([order]);
    await untilDead(standby.pods);
    for (const { agent } of copies) expect((await agent.metrics()).value('muster_waiting_copy')).toBe(1);
    await untilListed(copies, 'standby (remembered, responds), primary (remembered, fails)');
    expect(copies.flatMap(({ agent }) => agent.logged('REPLICA_IS_NO_COPY'))).toEqual([]);

    if (promotion === 'restart') {
      await stopPods(copies, 'SIGTERM');
      await startCopy();
      // An entry leads only if its URL works. The gossip address stays lost.
      blockPorts(standby.hosts, [primary.gossipPort]);
    } else {
      // The copy still cannot reach the balancer, so only the calls of peers prove the address.
      primary.routeTo(copy.hosts);
      blockPorts([...standby.hosts, lab.host(6)], []);
    }
    measured(`copy among ${clusters}: promoted by ${promotion}`, await untilListed(standby.pods, BOTH_HEALTHY));
    if (promotion === 'address') await untilLogged(copies, 'REPLICA_IS_NO_COPY');
  },
);
