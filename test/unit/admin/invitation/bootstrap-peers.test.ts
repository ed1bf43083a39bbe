import { describe, expect, it } from 'vitest';
import type { InvitedCluster } from '../../../../src/admin/folder/cluster-list.ts';
import { bootstrapPeersOf } from '../../../../src/admin/invitation/bootstrap-peers.ts';
import { nodeId } from '../../../../src/base/brands.ts';

const DATES = { notBefore: '', notAfter: '' };
const SHOP: InvitedCluster = { id: 'shop', outbound: true, ...DATES };
const FLEET = Array.from({ length: 100 }, (_, at) => ({ id: `c${at}`, address: `c${at}:1`, ...DATES }));

function peersOf(own: InvitedCluster, clusters: InvitedCluster[] = FLEET): readonly string[] {
  return bootstrapPeersOf({ mesh: 'acme', clusters }, own);
}

describe('bootstrap peers of an invitation', () => {
  it('are all reachable clusters, up to 16', () => {
    const few = FLEET.slice(0, 16);
    expect(peersOf(SHOP, [SHOP, ...few])).toEqual(few.map(({ address }) => address));
  });

  it('share the three oldest clusters, and spread over all others', () => {
    const files = FLEET.map((own) => peersOf(own));
    expect(new Set(files.map((peers) => peers.length))).toEqual(new Set([16]));
    const uses = FLEET.map(({ address }) => files.filter((peers) => peers.includes(address)).length);
    expect(uses.slice(0, 3)).toEqual([100, 100, 100]);
    expect(uses.slice(3).filter((count) => count === 0 || count > 30)).toEqual([]);
  });

  it('change by at most one address for a new cluster', () => {
    const before = peersOf(SHOP, FLEET.slice(0, -1));
    expect(peersOf(SHOP).filter((peer) => !before.includes(peer)).length).toBeLessThanOrEqual(1);
  });

  it('have the relays that an outbound cluster may choose', () => {
    const relays = expect.arrayContaining(['c97:1', 'c98:1', 'c99:1']);
    expect(peersOf({ ...SHOP, relays: ['c97', 'c98', 'c99'].map(nodeId) })).toEqual(relays);
    const refusing = FLEET.slice(0, 97).map((cluster) => Object.assign({ noRelay: true as const }, cluster));
    expect(peersOf(SHOP, [...refusing, ...FLEET.slice(97)])).toEqual(relays);
  });
});
