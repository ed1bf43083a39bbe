import { describe, expect, it } from 'vitest';
import { TunnelQuota, tunnelCapacity } from '../../../../src/gateway/tunnel/quota.ts';

const MIB = 1 << 20;

type Quota = TunnelQuota<{ readonly person: string; readonly cluster: string }>;

const quotaWith = (mebibytes: number): Quota => new TunnelQuota('eu', tunnelCapacity(mebibytes * MIB));

/** Opens tunnels to so many clusters in turn, until one is refused. */
function fill(quota: Quota, person: string, clusters: number) {
  const displaced = [];
  for (let opened = 0; ; opened += 1) {
    try {
      displaced.push(quota.add({ person, cluster: `store-${opened % clusters}` }) ?? []);
    } catch (error) {
      return { opened, error, displaced: displaced.flat() };
    }
  }
}

describe('limits of tunnels', () => {
  it.each([
    [64, 100],
    [256, 461],
    [512, 1_280],
    [1_536, 4_000],
    [65_536, 4_000],
  ])('with %i MiB, a user who names many clusters gets %i, and is told why', (mebibytes, share) => {
    expect(fill(quotaWith(mebibytes), 'argo', 200)).toMatchObject({
      opened: share,
      error: {
        code: 'TOO_MANY_REQUESTS',
        message: `You have ${share} open tunnels, which is your share of the memory of eu: close some, or have its memory limit raised`,
      },
    });
  });

  it('a user gets 100 to one cluster, and then still others', () => {
    const quota = quotaWith(256);
    expect(fill(quota, 'alice', 1)).toMatchObject({
      opened: 100,
      error: { code: 'TOO_MANY_REQUESTS', message: 'You have 100 open tunnels to this cluster: close some' },
    });
    expect(quota.add({ person: 'alice', cluster: 'us' })).toBeUndefined();
  });

  it('a second controller gets most of what the first has left', () => {
    const quota = quotaWith(1_536);
    expect(['argo', 'flux'].map((person) => fill(quota, person, 200).opened)).toEqual([4_000, 800]);
  });

  it('when the memory is used up, the newest tunnels of the largest user make room for the others', () => {
    const quota = quotaWith(256);
    fill(quota, 'argo', 1_000);
    expect(fill(quota, 'alice', 1)).toMatchObject({ opened: 100, displaced: [] });
    const { opened, displaced } = fill(quota, 'bob', 1);
    expect([opened, displaced.length, quota.size]).toEqual([100, 85, 576]);
    expect(displaced[0]).toEqual({ person: 'argo', cluster: 'store-460' });
    // Its connection closes later.
    for (const tunnel of displaced) quota.delete(tunnel);
    expect(quota.size).toBe(576);
  });

  it('twenty users get 100 each whatever the memory, as in ae4f214, even if one has come first with more', () => {
    const quota = quotaWith(256);
    fill(quota, 'argo', 200);
    for (let user = 1; user < 20; user += 1) expect(fill(quota, `user-${user}`, 1).opened).toBe(100);
    expect(quota.all.filter(({ person }) => person === 'argo')).toHaveLength(100);
    expect(fill(quota, 'late', 1)).toMatchObject({ opened: 0, error: { code: 'TOO_BUSY' } });
  });
});
