// @module-tag long
import { expect, it } from 'vitest';
import { agreement } from '../../../../sim/checkers/agreement.ts';
import { watch } from '../../../../sim/checkers/index.ts';
import type { World } from '../../../../sim/engine/world.ts';
import { nodeId } from '../../../../src/base/brands.ts';
import { sameBytes } from '../../../../src/store/record.ts';
import { Clusters } from '../../../helpers/sim/sim-clusters.ts';

/** A version of `app` that two nodes hold with different contents. */
function tiedVersion(world: World): number | undefined {
  const records = world.live().flatMap(({ life }) => life?.core.record(nodeId('app')) ?? []);
  return records.find(({ version, metadata }) =>
    records.some((other) => other.version === version && !sameBytes(other.metadata, metadata)),
  )?.version;
}

it('two questions with one version converge within 5 s, and violate no agreement meanwhile', () => {
  const how = { sidecar: { agent: 'no-siblings' } } as const;
  const clusters = new Clusters(1, ['web1', 'web2', 'db1', 'db2']);
  const { world } = clusters;
  const [checker] = watch(world, [agreement]);
  clusters.start(['app1'], how).start(['app2', 'app3', 'app4', 'app5'], how, 'failing').run(20);
  while (tiedVersion(world) === undefined && world.now < 2_000_000) clusters.run(0.05);
  const version = tiedVersion(world);
  expect(version).toBeDefined();
  expect(() => checker?.onSettled?.()).not.toThrow();
  expect(clusters.observe(5).missingUntil).toBe(0);
  expect(tiedVersion(world)).not.toBe(version);
});
