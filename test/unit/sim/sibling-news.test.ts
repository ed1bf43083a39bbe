// @module-tag long
import { expect, it } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import { Clusters } from '../../helpers/sim/sim-clusters.ts';

const READERS = ['web1', 'web2', 'web3'];

// `app` has one pod. Two pods check half a second apart, so a sibling could fetch from the one that has not recovered.
it.each([1, 2, 3])('news: all pods of a reader get a recovery within half a second of the first (seed %i)', (seed) => {
  const clusters = new Clusters(seed, READERS).start(['db1']).start(['app1']).settle();
  clusters.observe(15);
  clusters.servers(['app1'], 'failing').run(20).servers(['app1'], 'ready');
  const lists = (name: string): boolean =>
    clusters.world.host(name).life?.reader?.services?.has(nodeId('app')) === true;
  for (let step = 0; step < 250 && !READERS.some(lists); step += 1) clusters.run(0.02);
  clusters.run(0.5);
  expect(READERS.filter(lists)).toEqual(READERS);
});
