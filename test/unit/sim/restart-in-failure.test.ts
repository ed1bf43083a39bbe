// @module-tag long
import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import { validMetadataOf } from '../../../src/wire/metadata.ts';
import { Clusters } from '../../helpers/sim/sim-clusters.ts';

const OLD = ['app1', 'app2'];
const NEW = ['app3', 'app4'];

function serviceOf({ world }: Clusters) {
  const record = world.host('web1').life?.core.record(nodeId('app'));
  return record && validMetadataOf(record.metadata)?.service;
}

/** For how many seconds the record at another cluster reports no failure. */
function secondsWithoutFailure(clusters: Clusters, seconds: number): number {
  const samples = Array.from({ length: 10 * seconds }, () => serviceOf(clusters.run(0.1))?.status);
  return samples.filter((status) => status !== 'NOT_READY').length / 10;
}

describe.each([
  ['with siblings', {}],
  ['without siblings', { agent: 'no-siblings' }],
] as const)('a restart does not clear a failure: %s', (_, sidecar) => {
  const failed = (seed: number) => new Clusters(seed).start(OLD, { sidecar }).settle().servers(OLD, 'failing').run(60);

  it.each([1, 2])('in a rollout, seed %i', (seed) => {
    const clusters = failed(seed);
    const before = serviceOf(clusters);
    clusters.start(NEW, { sidecar }, 'failing').run(3).stop(OLD);
    expect(secondsWithoutFailure(clusters, 130)).toBe(0);
    expect(serviceOf(clusters)).toEqual(before);
  });

  it.each([1, 2])('after the member was dead, and the mended server is READY with its first pass, seed %i', (seed) => {
    const clusters = failed(seed);
    const before = serviceOf(clusters);
    clusters.stop(OLD).run(30).start(['app3'], { sidecar }, 'failing');
    expect(secondsWithoutFailure(clusters, 60)).toBeLessThan(0.5);
    expect(serviceOf(clusters)).toEqual(before);
    expect(serviceOf(clusters.servers(['app3'], 'ready').run(1.5))?.status).toBe('READY');
  });

  it('any other start keeps its two minutes', () => {
    const clusters = new Clusters(1).start(OLD, { sidecar }).settle().stop(OLD).run(30);
    expect(secondsWithoutFailure(clusters.start(NEW, { sidecar }, 'failing'), 110)).toBe(110);
  });
});
