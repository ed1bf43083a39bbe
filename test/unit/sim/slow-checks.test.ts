// @module-tag long
import { describe, expect, it } from 'vitest';
import { Clusters } from '../../helpers/sim/sim-clusters.ts';

const STEP_SECONDS = 0.05;
const READERS = ['web1', 'db1'];

/** The numbers of entries that the readers get of `/services` in a period, last resorts included. */
function lengthsDuring(clusters: Clusters, seconds: number): readonly number[] {
  const lengths = new Set<number>();
  for (let time = 0; time < seconds; time += STEP_SECONDS) {
    const { world } = clusters.run(STEP_SECONDS);
    for (const { life } of READERS.map((name) => world.host(name)))
      lengths.add(life?.reader?.list.services({ selector: [], prefer: [] }).services.length ?? 0);
  }
  return [...lengths];
}

describe.each([
  ['one pod', ['app1'], {}],
  ['two pods', ['app1', 'app2'], {}],
  ['two pods that cannot call each other', ['app1', 'app2'], { agent: 'no-siblings' }],
  ['two pods without a tolerance', ['app1', 'app2'], { tolerance: 0 }],
] as const)('last resort: if only checks that time out are left, a member with %s', (_, pods, sidecar) => {
  it.each([1, 2])('is listed at every moment (seed %i)', (seed) => {
    const clusters = new Clusters(seed).start(pods, { sidecar }).settle();
    clusters.servers(READERS, 'failing').run(20).servers(pods, 'hanging');
    expect(lengthsDuring(clusters, 60)).toEqual([1]);
  });

  it('leaves the list when its servers crash', () => {
    const clusters = new Clusters(1).start(pods, { sidecar }).settle();
    clusters.servers(READERS, 'failing').servers(pods, 'hanging').run(60).servers(pods, 'failing').run(30);
    expect(lengthsDuring(clusters, 5)).toEqual([0]);
  });
});

it('last resort: a pod whose check times out keeps its member listed while a new pod starts', () => {
  const clusters = new Clusters(1).start(['app1']).settle();
  clusters.servers(READERS, 'failing').servers(['app1'], 'hanging').run(20).start(['app2'], {}, 'failing');
  expect(lengthsDuring(clusters, 150)).toEqual([1]);
});
