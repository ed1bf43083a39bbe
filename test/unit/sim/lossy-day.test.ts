// @module-tag long
import { expect, it } from 'vitest';
import { Clusters } from '../../helpers/sim/sim-clusters.ts';

const READERS = ['web1', 'web2'];
const SAMPLE_MS = 100;
const DAY_SECONDS = 86_400;

it('a day with 20 % loss between two sites never moves a working primary', { timeout: 600_000 }, () => {
  const sites = new Clusters(Number(process.env['FUZZ_SEED'] ?? 1), READERS, []);
  const { world } = sites;
  sites.start(['app1', 'app2'], { sidecar: {} }).settle();
  sites.observe(12);
  const leaders = new Set<string | undefined>();
  let lost = 0;
  world.ingress.listen(({ wasLost }) => {
    lost += Number(wasLost);
  });
  const sample = (): void => {
    for (const reader of READERS) leaders.add(world.host(reader).life?.reader?.services?.keys().next().value);
    world.at(world.now + SAMPLE_MS, sample);
  };
  sample();
  sites.do({ kind: 'loss', share: 0.2, hosts: READERS }).run(DAY_SECONDS);
  expect(lost).toBeGreaterThan(100);
  expect([...leaders]).toEqual(['app']);
});
