// @module-tag long
import { describe, expect, it } from 'vitest';
import { Clusters } from '../../helpers/sim/sim-clusters.ts';

const PODS = ['app1', 'app2'];

/** Freezes `app1` while the servers of these pods change, and lets it resume. */
function frozen(clusters: Clusters, seconds: number, failing: readonly string[]): Clusters {
  clusters.settle().do({ kind: 'pause', host: 'app1' }).servers(failing, 'failing');
  return clusters.run(seconds).do({ kind: 'resume', host: 'app1' });
}

describe.each([
  ['the default tolerance', {}],
  ['a long tolerance', { tolerance: 30_000 }],
  ['no calls between pods', { agent: 'no-siblings', tolerance: 30_000 }],
] as const)('a pod that resumes after a freeze, with %s,', (_, sidecar) => {
  describe.each([1, 2, 3])('seed %i', (seed) => {
    it('does not bring back a READY that its sibling has withdrawn', () => {
      const clusters = frozen(new Clusters(seed).start(PODS, { sidecar }), 50, PODS);
      expect(clusters.observe(45).listedUntil).toBe(0);
    });

    it('does not return from the dead as READY if its server has failed', () => {
      const clusters = frozen(new Clusters(seed).start(['app1'], { sidecar }), 50, ['app1']);
      expect(clusters.observe(45).listedUntil).toBe(0);
    });
  });

  it.each([[PODS], [['app1']]])('is listed again soon if its server works, with the pods %j', (pods) => {
    const clusters = frozen(new Clusters(1).start(pods, { sidecar }), 50, pods.slice(1));
    expect(clusters.observe(20).missingUntil).toBeLessThan(5);
  });

  it('stays listed if the freeze was short', () => {
    expect(frozen(new Clusters(1).start(['app1'], { sidecar }), 5.5, []).observe(20).missingUntil).toBe(0);
  });
});
