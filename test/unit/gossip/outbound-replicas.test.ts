// @module-tag long
import { describe, expect, it } from 'vitest';
import type { ReplicaKind } from '../../../sim/engine/host.ts';
import { metadataOf } from '../../../sim/engine/identity.ts';
import type { World } from '../../../sim/engine/world.ts';
import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import type { ClusterObservations } from '../../../src/base/metadata.ts';
import { encodeMetadata, validMetadataOf } from '../../../src/wire/metadata.ts';
import { RelayedMesh } from '../../helpers/gossip/relayed-mesh.ts';
import { heldCounts, meshWithKeys, publishBlocks } from '../../helpers/sim/sim-directives.ts';

const SHOP = nodeId('shop');
const JOIN = ['n0:7946'];
const SERVING: ClusterObservations = {
  tunnelRelays: [nodeId('n0'), nodeId('n1')],
  authServer: { status: 'READY', since: unixMillis(1), message: '' },
};
const FAILING: ClusterObservations = { authServer: { status: 'NOT_READY', since: unixMillis(2), message: '' } };

/** Relays `n0`, `n1`, … and the pods of the outbound member `shop`. */
class Shop {
  readonly world: World;
  readonly #kind: ReplicaKind;
  /** What any relay has shown of the member since {@link watch}. */
  readonly states = new Set<string | undefined>();
  readonly paths = new Set<string>();

  constructor(kind: ReplicaKind, relays = 2) {
    this.#kind = kind;
    const keys = Array.from({ length: relays }, () => 'a');
    this.world = meshWithKeys(keys, { config: { signed: true }, policyKeys: ['a'] });
  }

  start(pod: string, { cutFrom = [] as readonly string[], revision = 0 } = {}): void {
    this.world.addReplica(pod, SHOP, JOIN, this.#kind).labelsSet = revision;
    this.world.changeNetwork((network) => {
      for (const relay of cutFrom) network.cut(pod, relay);
    });
    this.world.start(pod);
  }

  observe(pod: string, observations: ClusterObservations): void {
    const own = validMetadataOf(metadataOf(this.world.host(pod)));
    if (own === undefined) throw new Error('invalid metadata');
    this.world.send(pod, { kind: 'metadataChanged', metadata: encodeMetadata({ ...own, ...observations }) });
  }

  run(seconds: number): void {
    this.world.runUntil(this.world.now + 1_000 * seconds);
  }

  watch(): void {
    this.world.listen(({ host, life }) => {
      if (host.role !== 'relay') return;
      const { relays = [], tunnelRelays, authServer } = this.#metadataAt(host.name) ?? {};
      this.states.add(life.core.shown(SHOP));
      this.paths.add(`${relays.length} ${tunnelRelays?.join()} ${authServer?.status}`);
    });
  }

  get metadata() {
    return this.#metadataAt('n0');
  }

  get version(): number | undefined {
    return this.core('n0')?.record(SHOP)?.version;
  }

  core(name: string) {
    return this.world.host(name).life?.core;
  }

  #metadataAt(name: string) {
    return validMetadataOf(this.core(name)?.record(SHOP)?.metadata ?? new Uint8Array());
  }
}

/** A member whose only pod, `pod0`, has served for a while. */
function serving(kind: ReplicaKind, relays?: number): Shop {
  const shop = new Shop(kind, relays);
  shop.start('pod0');
  shop.observe('pod0', SERVING);
  shop.run(3);
  shop.watch();
  return shop;
}

describe.each<ReplicaKind>(['rolling', 'outbound'])('outbound replicas (%s)', (kind) => {
  it('five rollouts in a row lose no path, and the new labels show within 7 s after the old pod has stopped', () => {
    const shop = serving(kind, 4);
    for (const [index, overlap] of [2, 8, 20, 40, 2].entries()) {
      const [old, pod] = [`pod${index}`, `pod${index + 1}`];
      shop.start(pod, { revision: index + 1 });
      shop.run(1);
      shop.observe(pod, { tunnelRelays: [nodeId('n1')] });
      shop.run(1);
      shop.observe(pod, SERVING);
      shop.run(overlap);
      shop.observe(old, { ...SERVING, musterVersion: '0.0.1' });
      shop.world.leave(old);
      shop.run(7);
      expect(shop.metadata?.labels['revision']).toBe(String(index + 1));
      expect(shop.core(pod)?.status()).toMatchObject({ duplicateIds: [], hasSynced: true });
    }
    expect([[...shop.states], [...shop.paths]]).toEqual([['HEALTHY'], ['2 n0,n1 READY']]);
  });

  it('a pod that reaches nobody changes nothing, and takes nothing away when it joins late', () => {
    const shop = serving(kind);
    const { version } = shop;
    shop.start('pod1', { cutFrom: ['n0', 'n1'] });
    shop.run(30);
    expect([shop.version, shop.core('pod1')?.status().hasSynced]).toEqual([version, false]);
    shop.world.changeNetwork((network) => network.heal());
    shop.run(10);
    expect([shop.core('pod1')?.status().hasSynced, [...shop.paths]]).toEqual([true, ['2 n0,n1 READY']]);
  });

  it('a pod whose auth server fails leaves the paths of its sibling, until that has been gone for a while', () => {
    const shop = serving(kind);
    shop.start('pod1');
    shop.observe('pod1', FAILING);
    shop.run(100);
    expect([...shop.paths]).toEqual(['2 n0,n1 READY']);
    shop.world.leave('pod0');
    shop.run(kind === 'rolling' ? 50 : 205);
    expect([shop.metadata?.tunnelRelays, shop.metadata?.authServer?.status]).toEqual([undefined, 'NOT_READY']);
  });

  it('a path that a pod loses is withdrawn at once, and a sibling that has it restores it', () => {
    const shop = serving(kind);
    shop.start('pod1');
    shop.observe('pod1', SERVING);
    shop.run(1);
    shop.observe('pod1', FAILING);
    shop.run(3);
    expect(shop.metadata).toMatchObject(SERVING);
    shop.observe('pod0', FAILING);
    shop.run(0.5);
    expect([shop.metadata?.tunnelRelays, shop.metadata?.authServer?.status]).toEqual([undefined, 'NOT_READY']);
  });

  it('the leave of an old pod that is no replica is refuted at once, and its report of a duplicate ends', () => {
    const shop = new Shop(kind);
    shop.world.addHost('single', { id: SHOP, join: JOIN, role: 'outbound' });
    shop.world.start('single');
    shop.run(3);
    shop.start('pod1', { revision: 1 });
    shop.run(10);
    shop.observe('single', { hasDuplicate: true });
    shop.world.leave('single');
    shop.run(1);
    shop.watch();
    shop.run(6);
    expect(shop.metadata).toMatchObject({ labels: { revision: '1' } });
    expect([[...shop.states], shop.metadata?.hasDuplicate]).toEqual([['HEALTHY'], undefined]);
  });
});

function pair(kind: ReplicaKind, relays?: number): Shop {
  const shop = serving(kind, relays);
  shop.start('pod1');
  shop.observe('pod1', SERVING);
  shop.run(3);
  return shop;
}

const duplicates = (shop: Shop) => ['pod0', 'pod1'].map((pod) => shop.core(pod)?.status().duplicateIds);

describe('outbound replicas that run side by side', () => {
  it('raise no version while they are idle, and are no duplicates', () => {
    const shop = pair('outbound');
    const { version } = shop;
    shop.run(400);
    expect([shop.version, duplicates(shop)]).toEqual([version, [[], []]]);
  });

  it('report a clone after two minutes with --rolling-update, until it has stopped', () => {
    const shop = pair('rolling');
    shop.run(110);
    expect(duplicates(shop)).toEqual([[], []]);
    shop.run(50);
    const clone = [{ id: 'shop', addresses: ['shop.outbound.invalid:7946'] }];
    expect(duplicates(shop)).toEqual([clone, clone]);
    shop.world.crash('pod1');
    shop.run(50);
    const { version } = shop;
    shop.run(40);
    expect([shop.version, shop.core('pod0')?.status().duplicateIds]).toEqual([version, []]);
  });

  it('follow a sibling to another relay, and then raise no version', () => {
    const shop = pair('outbound', 4);
    const lost = shop.metadata?.relays?.at(-1) ?? '';
    shop.world.changeNetwork((network) => network.cut('pod1', lost));
    shop.run(40);
    const { version, metadata } = shop;
    expect(metadata?.relays).not.toContain(lost);
    for (const pod of ['pod0', 'pod1']) expect(shop.core(pod)?.status().linkedRelays).toEqual(metadata?.relays);
    shop.run(320);
    expect([shop.version, [...shop.states]]).toEqual([version, ['HEALTHY']]);
  });

  it('keep the member alive while one responds, and it is DEAD when none does', () => {
    const shop = pair('outbound');
    shop.world.pause('pod1');
    shop.run(30);
    expect([...shop.states]).toEqual(['HEALTHY']);
    shop.world.leave('pod0');
    shop.run(15);
    expect(shop.core('n0')?.shown(SHOP)).toBe('DEAD');
  });

  it('all get changes and directives at once, also those that one of them has sent', () => {
    const shop = pair('outbound', 1);
    shop.world.relabel('n0');
    publishBlocks(shop.world, 'pod0', 2);
    shop.run(0.3);
    expect(heldCounts(shop.world)).toEqual([2, 2, 2]);
    const versions = ['n0', 'pod0', 'pod1'].map((name) => shop.core(name)?.record(nodeId('n0'))?.version);
    expect(new Set(versions).size).toBe(1);
  });

  it('a new pod has synced only when it holds the directives', () => {
    const shop = serving('rolling');
    publishBlocks(shop.world, 'n0', 600);
    shop.run(5);
    const held = new Set<number>();
    shop.world.listen(({ host, life: { core } }) => {
      if (host.name === 'pod1' && core.status().hasSynced === true) held.add(core.directives.size);
    });
    shop.start('pod1');
    shop.run(3);
    expect([...held]).toEqual([600]);
  });
});

describe('the first pod of an outbound member', () => {
  it.each([1, 2, 3, 4, 5, 6])(
    'has synced only when its relay lists it, also if that is searching (seed %i)',
    (seed) => {
      const mesh = new RelayedMesh(seed);
      const join = ['r0:1'];
      for (const name of ['r0', 'o0']) mesh.add(name, { join });
      mesh.run(30_000);
      mesh.kill('o0');
      mesh.run(10_000);
      mesh.add('o1', { join, config: { replicated: true, rollingUpdate: true } });
      expect(mesh.runUntil(() => mesh.status('o1').hasSynced === true, 5_000, 1)).toBeDefined();
      expect([mesh.state('r0', 'o1'), mesh.metadata('r0', 'o1')?.relays]).toEqual(['HEALTHY', ['r0']]);
    },
  );
});
