// @module-tag long
import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import { lastResortGrade } from '../../../src/base/service-causes.ts';
import { validMetadataOf } from '../../../src/wire/metadata.ts';
import { Clusters } from '../../helpers/sim/sim-clusters.ts';

const PODS = ['app1', 'app2'];

function hasPublicCause({ world }: Clusters): boolean {
  const record = world.host('web1').life?.core.record(nodeId('app'));
  return record !== undefined && lastResortGrade(validMetadataOf(record.metadata)) === 2;
}

describe.each([
  ['call each other', {}],
  ['cannot call each other', { agent: 'no-siblings' }],
] as const)('two failing pods that %s', (_, sidecar) => {
  it.each([
    ['public', 'unexposed', 'failing'],
    ['local', 'failing', 'unexposed'],
  ] as const)('keep the public cause in a calm record if the %s failure comes first', (__, first, second) => {
    const clusters = new Clusters(1).start(PODS, { sidecar }).settle();
    clusters.servers(['app1'], first).run(15).servers(['app2'], second).run(30);
    let versions = 0;
    for (let time = 0; time < 120; time += 1) {
      versions += clusters.observe(1).newVersions;
      expect(hasPublicCause(clusters), `after ${time} s`).toBe(true);
    }
    // Four questions with their answers, and the status that each pod publishes.
    expect(versions).toBeLessThanOrEqual(10);
  });

  it('drop the public cause within a minute after its pod has crashed', () => {
    const clusters = new Clusters(1).start(PODS, { sidecar }).settle();
    clusters.servers(['app1'], 'unexposed').servers(['app2'], 'failing').run(50);
    expect(hasPublicCause(clusters)).toBe(true);
    expect(hasPublicCause(clusters.crash(['app1']).run(60))).toBe(false);
  });
});
