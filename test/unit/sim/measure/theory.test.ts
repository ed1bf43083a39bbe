// @module-tag long
import { describe, expect, it } from 'vitest';
import { LAN } from '../../../../sim/engine/latency.ts';
import { directTransport } from '../../../../sim/engine/transport.ts';
import { World } from '../../../../sim/engine/world.ts';
import { Meter } from '../../../../sim/measure/meter.ts';
import { quantile } from '../../../../sim/measure/summary.ts';
import { allKnow, reaches, spreadCurve } from '../../../../sim/measure/theory.ts';
import { millis } from '../../../../src/base/brands.ts';
import { DEFAULT_GOSSIP_CONFIG } from '../../../../src/gossip/contract/config.ts';

/** Cycles until all nodes have an update. */
function time(nodes: number, factor: number): number {
  return reaches(spreadCurve(nodes, factor), allKnow(nodes)) ?? 0;
}

describe('the model of dissemination', () => {
  it.each([
    [2, 3],
    [10, 1],
    [10, 3],
    [1_000, 3],
  ])('rises from one of %i nodes to all with %i contacts per cycle', (nodes, factor) => {
    const { shares } = spreadCurve(nodes, factor);
    expect(shares[0]).toBe(1 / nodes);
    expect(shares.at(-1)).toBeGreaterThan(allKnow(nodes));
    expect(shares.at(-1)).toBeLessThanOrEqual(1);
    for (const [at, share] of shares.entries()) expect(share).toBeGreaterThan((shares[at - 1] ?? 0) - 1e-12);
  });

  it('is slower with more nodes and fewer contacts', () => {
    expect(time(1_000, 3)).toBeGreaterThan(time(100, 3));
    expect(time(100, 1)).toBeGreaterThan(time(100, 3));
    // Ten times the nodes cost a constant more: growth is by the logarithm.
    const growth = (time(10_000, 3) - time(1_000, 3)) / (time(1_000, 3) - time(100, 3));
    expect(growth).toBeGreaterThan(0.8);
    expect(growth).toBeLessThan(1.2);
  });

  it('interpolates between two entries of a curve', () => {
    const curve = { step: 0.5, shares: [0.1, 0.3, 0.7] };
    expect(reaches(curve, 0.5)).toBeCloseTo(0.75, 12);
    expect(reaches(curve, 0.1)).toBe(0);
    expect(reaches(curve, 0.9)).toBeUndefined();
  });

  it('predicts the median of a simulated mesh within a quarter', () => {
    const nodes = 24;
    // The model has only handshakes, and the same number in each cycle. So there are no broadcasts here, and
    // randomContacts is 3.
    const config = { ...DEFAULT_GOSSIP_CONFIG, randomContacts: 3, eagerWindow: millis(86_400_000) };
    const world = new World({ seed: 5, config, latency: LAN, transport: directTransport });
    const meter = new Meter(world, { scenario: 'test', seed: 5 });
    for (let number = 0; number < nodes; number += 1) {
      world.addHost(`n${number}`, { join: number === 0 ? [] : ['n0:7946'] });
      world.start(`n${number}`);
    }
    for (let update = 0; update < 25; update += 1) {
      world.at(6_000 + update * 3_137, () => world.relabel(`n${(update * 7) % nodes}`));
    }
    world.runUntil(6_000 + 25 * 3_137);
    const took = meter
      .finish()
      .updates.map(({ heardMs, missed }) => (missed === 0 ? (heardMs.at(-1) ?? 0) / 1_000 : Number.POSITIVE_INFINITY));
    const theory = time(nodes, DEFAULT_GOSSIP_CONFIG.gossipFactor);
    const median = quantile(
      took.toSorted((a, b) => a - b),
      0.5,
    );
    expect(took).toHaveLength(25);
    expect(median / theory).toBeGreaterThan(0.75);
    expect(median / theory).toBeLessThan(1.25);
  });
});
