import { expect, test } from 'vitest';
import { measured } from '../../helpers/general/measured.ts';
import { idsOf, labOf } from '../lab/lab.ts';
import { AFTERMATH_MS, keepUp, lasting } from '../lab/lengths.ts';
import { NOT_HEALTHY } from '../lab/record.ts';

/** The number of partitions in a row: `E2E_CUTS=10`. */
const CUTS = Number(process.env['E2E_CUTS'] ?? 1);
/** Their lengths in turn. At these, reports of deaths are still spreading when the partition heals. */
const CUT_SECONDS = [12, 14, 16, 13, 15];
/** A suspicion that nobody refutes ends with a death after this time. */
const SUSPICION_MS = 5_000;

test('five and five nodes merge again after a partition, without a bootstrap node, and none becomes DEAD after it', async (context) => {
  const lab = labOf(context, 11);
  const [introducer, hosts] = [lab.host(0), lab.hosts.slice(1)];
  const [left, right] = [hosts.slice(0, 5), hosts.slice(5)];
  const bootstrap = await lab.start(introducer);
  const agents = await Promise.all(hosts.map(async (host) => lab.start(host, ['--join', introducer.gossip])));
  await lab.formed([bootstrap, ...agents]);
  bootstrap.kill('SIGTERM');
  await bootstrap.exited;

  const formedAt = performance.now();
  const acrossTheCut = async (since: number, state: 'HEALTHY' | 'DEAD'): Promise<number> =>
    Math.max(await lab.shown(since, left, right, state), await lab.shown(since, right, left, state));
  for (let cut = 0; cut < CUTS; cut += 1) {
    const cutAt = performance.now();
    lab.network.cut(left, right);
    await keepUp(lasting({ ci: CUT_SECONDS[cut % CUT_SECONDS.length] ?? 0, full: 60 }));
    measured('5 and 5: the other side DEAD', await acrossTheCut(cutAt, 'DEAD'));

    const healedAt = performance.now();
    lab.network.heal();
    await lab.formed(agents);
    measured('5 and 5: healed', await acrossTheCut(healedAt, 'HEALTHY'));
    await keepUp(SUSPICION_MS);
    const died = lab.record.showings({ since: healedAt, members: idsOf(hosts), states: ['DEAD', 'gone'] });
    // A poll may be the first to see a death from before the healing.
    expect(died.filter(({ source }) => source === 'log')).toStrictEqual([]);
  }
  for (const side of [idsOf(left), idsOf(right)]) {
    const deadOnOwnSide = lab.record.showings({
      since: formedAt,
      viewers: side,
      members: side,
      states: ['DEAD', 'gone'],
    });
    expect(deadOnOwnSide).toStrictEqual([]);
  }
});

test.for([
  { fault: 'cut off', begin: 'cut' },
  { fault: 'whose own interface goes down', begin: 'down' },
] as const)(
  'a node $fault shows all others DEAD, and gets none of them suspected when it is back',
  async ({ fault, begin }, context) => {
    const lab = labOf(context, 10);
    const [lost, others] = [lab.host(0), lab.hosts.slice(1)];
    const agents = await lab.startMesh(lab.hosts);
    const faultAt = performance.now();
    if (begin === 'cut') lab.network.cut([lost], others);
    else lab.network.setInterface(lost, 'down');
    await keepUp(lasting({ ci: 0, full: 60 }));
    measured(`a node ${fault}: it shows all others DEAD`, await lab.shown(faultAt, [lost], others, 'DEAD'));
    measured(`a node ${fault}: DEAD everywhere`, await lab.shown(faultAt, others, [lost], 'DEAD'));

    const backAt = performance.now();
    if (begin === 'cut') lab.network.heal();
    else lab.network.setInterface(lost, 'up');
    await lab.formed(agents);
    measured(`a node ${fault}: back everywhere`, await lab.shown(backAt, others, [lost], 'HEALTHY'));
    await keepUp(AFTERMATH_MS);
    await lab.formed(agents);
    const accused = lab.record.showings({
      since: faultAt,
      viewers: idsOf(others),
      members: idsOf(others),
      states: NOT_HEALTHY,
    });
    expect(accused).toStrictEqual([]);
    expect(lab.record.lines('REFUTED', faultAt, idsOf(others))).toStrictEqual([]);
  },
);
