import { describe, expect, it } from 'vitest';
import { metadataWith, RelayedMesh } from '../../helpers/gossip/relayed-mesh.ts';
import { type NodeOptions, VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';

const ADDRESS = 'x.example:1';
const PEERS = ['a', 'b'];

/** Two peers, and the hosts of the member `x`, whose address leads to at most one of them. */
class Hosts {
  readonly mesh: VirtualMesh;
  /** The host to which the address leads. */
  owner = 'original';
  /** What the peers have shown of `x` since {@link watch}. */
  readonly #shown = new Set<string>();

  constructor(seed: number) {
    const mesh = new VirtualMesh(seed);
    this.mesh = mesh;
    mesh.balance = (names) => (names.length === 1 && PEERS.includes(names[0] ?? '') ? names[0] : this.#reached(names));
    mesh.watch = (name, effect) => {
      if (PEERS.includes(name) && effect.kind === 'event' && effect.event.kind === 'memberChanged') this.#look(name);
    };
    for (const name of PEERS) mesh.start(name, { join: ['a:1'] });
    mesh.run(3_000);
  }

  start(name: string, config: NodeOptions['config'] = { checksAddress: true, startsFollowing: true }): this {
    this.mesh.start(name, { id: 'x', address: ADDRESS, join: ['a:1'], config });
    return this;
  }

  /** Makes the calls of a host to its own address vanish, as behind a NAT without hairpin. */
  withoutHairpin(): this {
    this.mesh.dropsCalls = (from, to) => from === ADDRESS && to === ADDRESS;
    return this;
  }

  run(ms: number): this {
    this.mesh.run(ms);
    return this;
  }

  stop(name: string): this {
    this.mesh.leave(name);
    this.mesh.run(100);
    this.mesh.kill(name);
    return this;
  }

  watch(): this {
    this.#shown.clear();
    for (const name of PEERS) this.#look(name);
    return this;
  }

  get shown(): readonly string[] {
    return [...this.#shown].toSorted();
  }

  get now(): readonly string[] {
    return this.watch().shown;
  }

  #reached(names: readonly string[]): string | undefined {
    return names.find((name) => name === this.owner);
  }

  #look(peer: string): void {
    const state = this.mesh.state(peer, 'x');
    if (state !== undefined) this.#shown.add(`${this.mesh.text(peer, 'x')} ${state}`);
  }
}

describe.each([1, 2, 3])('a cloned host (seed %i)', (seed) => {
  const withClone = (): Hosts => new Hosts(seed).start('original').run(5_000).watch().start('clone').run(5_000);

  it.each([
    ['checks its address too', undefined],
    ['knows nothing of clones', {}],
  ])('publishes nothing, not even its leave, beside an original that %s', (_, config) => {
    const hosts = new Hosts(seed).start('original', config).run(5_000).watch();
    const { ownVersion } = hosts.mesh.core('original');
    hosts.start('clone').mesh.relabel('clone', 'starting');
    hosts.run(5_000).mesh.relabel('clone', 'failing');
    hosts.run(60_000);
    expect([hosts.mesh.core('clone').isClone, hosts.mesh.core('original').isClone]).toEqual([true, false]);
    hosts.stop('clone').run(20_000);
    expect(hosts.shown).toEqual(['original HEALTHY']);
    expect(hosts.mesh.core('original').ownVersion).toBe(ownVersion);
  });

  it('shows its readers the whole mesh, with the latest record of the original', () => {
    const { mesh } = withClone();
    mesh.relabel('original', 'changed');
    mesh.run(5_000);
    expect(mesh.text('clone', 'x')).toBe('changed');
    expect(mesh.members('clone').map(({ state }) => state)).toEqual(['HEALTHY', 'HEALTHY', 'HEALTHY']);
    expect(mesh.status('clone').incomplete).toBeUndefined();
  });

  it('gives way to an original that starts later, without refuting it once', () => {
    const hosts = new Hosts(seed).start('clone').run(5_000).start('original').run(100).watch().run(2_000);
    hosts.mesh.relabel('clone', 'failing');
    expect(hosts.run(60_000).shown).toEqual(['original HEALTHY']);
    expect(hosts.mesh.events('clone').filter(({ kind }) => kind === 'duplicateId')).toEqual([]);
  });

  it('publishes nothing while the original restarts', () => {
    const hosts = withClone().stop('original').run(20_000).start('original').run(20_000);
    expect(hosts.shown).toEqual(['original DEAD', 'original HEALTHY']);
    expect(hosts.now).toEqual(['original HEALTHY']);
    expect(hosts.mesh.status('clone').isolated).toBe(false);
  });

  it('does not keep a lost original alive', () => {
    const hosts = withClone();
    hosts.mesh.kill('original');
    expect(hosts.run(13_000).now).toEqual(['original DEAD']);
  });

  it.each([
    ['that it reaches', false],
    ['that only its peers reach', true],
  ])('takes over with its latest metadata when it gets an address %s', (_, lacksHairpin) => {
    const hosts = withClone();
    hosts.mesh.relabel('clone', 'promoted');
    hosts.mesh.kill('original');
    hosts.run(20_000).owner = 'clone';
    if (lacksHairpin) hosts.withoutHairpin();
    expect(hosts.run(lacksHairpin ? 30_000 : 2_000).now).toEqual(['promoted HEALTHY']);
    expect(hosts.stop('clone').now).toEqual(['promoted DEAD']);
  });

  it('reports no outbound member, although the links of those end at the original', () => {
    const mesh = RelayedMesh.of({ r: 1, x: 1, o: 2 }, seed);
    const config = { checksAddress: true, startsFollowing: true } as const;
    mesh.add('clone', { id: 'r0', address: 'r0:1', metadata: metadataWith({}, true), join: ['x0:1'], config });
    mesh.run(60_000);
    expect(mesh.core('clone').isClone).toBe(true);
    expect(mesh.doubts).toEqual([]);
  });

  it('changes places with a running original when the address moves', () => {
    const hosts = withClone();
    hosts.owner = 'clone';
    hosts.run(5_000).watch().mesh.relabel('original', 'failing');
    expect(hosts.run(60_000).shown).toEqual(['clone HEALTHY']);
  });
});

describe.each([1, 2, 3])('a host without a clone (seed %i)', (seed) => {
  it('is listed at once, and calls its address only once', () => {
    const hosts = new Hosts(seed);
    let calls = 0;
    hosts.mesh.watch = (name, effect) => {
      if (name === 'original' && effect.kind === 'sendHeartbeat' && effect.address === ADDRESS) calls += 1;
    };
    expect(hosts.start('original').run(100).now).toEqual(['original HEALTHY']);
    hosts.run(60_000);
    expect(calls).toBe(1);
  });

  it('is listed after one deadline if it cannot reach its address, and at once after a restart', () => {
    const hosts = new Hosts(seed).withoutHairpin().start('original').run(1_200);
    expect(hosts.now).toEqual(['original HEALTHY']);
    expect(hosts.run(5_000).stop('original').start('original').run(100).now).toEqual(['original HEALTHY']);
  });
});
