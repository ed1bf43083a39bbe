// @module-tag long
import { describe, expect, it } from 'vitest';
import type { SidecarSpec } from '../../../sim/engine/host.ts';
import type { Ingress } from '../../../sim/engine/ingress.ts';
import { Target } from '../../../src/memberlist/services/urls/target.ts';
import { replaced } from '../../helpers/sim/sabotage/sabotage.ts';
import { Clusters } from '../../helpers/sim/sim-clusters.ts';

/** `MEASURE=20` runs so many seeds, and prints the results. */
const MEASURE = process.env['MEASURE'];
const seeds = (usual: number) => Array.from({ length: Number(MEASURE ?? usual) }, (_, index) => index + 1);
const PODS = ['app1', 'app2'];
const NO_SIBLINGS = { agent: 'no-siblings' } as const;
const ALWAYS_500 = { ...NO_SIBLINGS, returns500: 'always' } as const;
/** A request to the URL of the first server meets its time limit, and one to that of the second does not. */
const SLOW = { ...NO_SIBLINGS, delay: 1_200 } as const;
const VERY_SLOW = { ...NO_SIBLINGS, delay: 3_000 } as const;
const SAMPLE_MS = 100;
/** Simulated records have no certificates, so this size already separates them from idle heartbeats. */
const SMALL_MTU = 300;

function report(result: string): void {
  const { currentTestName } = expect.getState();
  if (MEASURE !== undefined) process.stdout.write(`${currentTestName}: ${result}\n`);
}

/** The primary `app` and its standbys. No checker watches them, because the checkers know nothing of an MTU. */
class Sites extends Clusters {
  /**
   * For each reader, the seconds from the end of the setup until the primary first fell behind the reader's own
   * service.
   */
  readonly movedAfter = new Map<string, number>();
  requests = 0;

  constructor(
    seed: number,
    readers: readonly string[],
    setup: (sites: Clusters) => void,
    firewall: Ingress['firewall'] = 'passes',
  ) {
    super(seed, readers, []);
    const { world } = this;
    world.ingress.firewall = firewall;
    setup(this);
    this.settle();
    // The agents have had a reader for a while, so they know whether they reach the primary.
    this.observe(12);
    const start = world.now;
    const sample = (): void => {
      for (const { name, id, life } of readers.map((reader) => world.host(reader))) {
        const leader = [...(life?.reader?.services?.keys() ?? [])].find((each) => each === 'app' || each === id);
        if (leader !== 'app' && !this.movedAfter.has(name)) this.movedAfter.set(name, (world.now - start) / 1_000);
      }
      world.at(world.now + SAMPLE_MS, sample);
    };
    sample();
    world.ingress.listen(() => {
      this.requests += 1;
    });
  }

  /** Whether the primary comes first in the list of this reader. */
  isLed(reader: string): boolean {
    return this.world.host(reader).life?.reader?.services?.keys().next().value === 'app';
  }
}

const replicas = (sidecar: SidecarSpec) => (sites: Clusters) => void sites.start(PODS, { sidecar });
/** One agent that is no replica, as on a host. */
const single = (sites: Clusters) => void sites.do({ kind: 'join', host: 'app', sidecar: {} }).servers(['app'], 'ready');

/** Tests URLs only after a loss of contact. */
function withoutDoubts<Result>(run: () => Result): Result {
  const restore = replaced(
    Target.prototype,
    'noteOwner',
    (note) =>
      function (this: Target, owner, mayReturn, now) {
        note.call(
          this,
          owner.isOffered && owner.doubt !== 'lostContact' ? { ...owner, doubt: 'none' } : owner,
          mayReturn,
          now,
        );
      },
  );
  try {
    return run();
  } finally {
    restore();
  }
}

function rollOut(sites: Sites, sidecar: SidecarSpec, overlapSeconds = 1): void {
  for (const [index, old] of PODS.entries()) {
    const fresh = [`app${index + 3}`];
    sites.start(fresh, { sidecar }, 'failing').run(3).servers(fresh, 'ready').run(overlapSeconds).stop([old]);
  }
  sites.run(15);
}

/** The old pod stops only when a slow check of the new one can have passed. */
function slowRollOut(sites: Sites, sidecar: SidecarSpec): void {
  rollOut(sites, sidecar, 5);
}

function blips(sites: Sites): void {
  for (const group of [PODS, ['web1', 'web2']]) {
    sites.do({ kind: 'partition', groups: [group] }).run(3);
    sites.do({ kind: 'heal' }).run(12.4);
  }
}

function packetLoss(sites: Sites): void {
  sites.do({ kind: 'loss', share: 0.2, hosts: [] }).run(60);
}

/**
 * Large messages no longer enter or leave `web`. For the TLS handshake with a URL, that equals a firewall that drops.
 */
function smallMtu(sites: Sites): void {
  const { network } = sites.world;
  const send = network.send.bind(network);
  network.send = (from, to, bytes) =>
    bytes > SMALL_MTU && from.name.startsWith('web') !== to.name.startsWith('web') ? undefined : send(from, to, bytes);
  for (const host of PODS) sites.do({ kind: 'relabel', host });
  sites.run(40);
  expect(sites.world.host('web1').life?.core.status().stalled).toBe(true);
}

function badPod(sites: Sites): void {
  sites.servers(['app1'], 'failing').run(40);
}

function hangingPod(sites: Sites): void {
  sites.servers(['app1'], 'hanging').run(40);
}

function pauses(sites: Sites): void {
  for (let round = 0; round < 4; round += 1) sites.servers(PODS, 'hanging').run(2).servers(PODS, 'ready').run(20.3);
}

/** Loss alone hardly ever raises a doubt, so a bad pod supplies the questions. */
function lossAndBadPod(sites: Sites): void {
  packetLoss(sites.servers(['app1'], 'failing'));
}

describe.each([
  ['two sites', ['web1', 'web2']],
  ['four sites', ['web1', 'web2', 'db1', 'ci1']],
])('%s', (_, readers) => {
  it.each([
    ['with siblings', 'failing', 2, replicas({}), PODS],
    ['without siblings', 'failing', 2, replicas(NO_SIBLINGS), PODS],
    ['with a single agent', 'failing', 2, single, ['app']],
    ['with siblings and the status 500', 'failing', 2, replicas({ returns500: 'failing' }), PODS],
    ['with siblings', 'hanging', 5, replicas({}), PODS],
    ['without siblings', 'hanging', 5, replicas(NO_SIBLINGS), PODS],
    ['with a single agent', 'hanging', 5, single, ['app']],
  ] as const)('a primary %s that is %s loses first place within %i s on average', (how, state, limit, setup, pods) => {
    const times = seeds(3).map((seed) => {
      const sites = new Sites(seed, readers, setup);
      // A timeout or a 500 counts only for a URL that has led the reader's list. In a larger mesh, another primary
      // leads some lists.
      const concerned =
        state === 'hanging' || how.includes('500') ? readers.filter((each) => sites.isLed(each)) : readers;
      const { movedAfter } = sites.servers(pods, state).run(15);
      expect([...movedAfter.keys()]).toEqual(expect.arrayContaining([...concerned]));
      return Math.max(...concerned.map((reader) => movedAfter.get(reader) ?? Number.NaN));
    });
    const mean = times.reduce((sum, time) => sum + time) / times.length;
    report(`${mean.toFixed(1)} s, at most ${Math.max(...times).toFixed(1)} s`);
    expect(Math.min(...times)).toBeGreaterThan(state === 'hanging' ? 1 : 0.25);
    expect(mean).toBeLessThan(limit);
  });

  it('a second hang, 16 s after the first began, moves the primary within 6 s on average', () => {
    const times = seeds(3).map((seed) => {
      const sites = new Sites(seed, readers, replicas({}));
      const concerned = readers.filter((reader) => sites.isLed(reader));
      sites.servers(PODS, 'hanging').run(4.9).servers(PODS, 'ready').run(10.9);
      sites.movedAfter.clear();
      expect(sites.run(0.2).movedAfter.size).toBe(0);
      const { movedAfter } = sites.servers(PODS, 'hanging').run(15);
      return Math.max(...concerned.map((each) => movedAfter.get(each) ?? Number.NaN)) - 16;
    });
    const mean = times.reduce((sum, time) => sum + time) / times.length;
    report(`${mean.toFixed(1)} s, at most ${Math.max(...times).toFixed(1)} s`);
    expect(Math.min(...times)).toBeGreaterThan(1);
    expect(mean).toBeLessThan(6);
  });

  it('a hang 18 s after a harmless doubt moves the primary within 5 s on average', () => {
    const times = seeds(3).map((seed) => {
      // This URL responds as usual while the health checks fail, so the doubt costs several requests and moves nothing.
      const sites = new Sites(seed, readers, replicas({ returns500: 'always' }));
      const concerned = readers.filter((reader) => sites.isLed(reader));
      sites.servers(PODS, 'failing').run(6).servers(PODS, 'ready').run(12);
      expect(sites.movedAfter.size).toBe(0);
      const { movedAfter } = sites.servers(PODS, 'hanging').run(15);
      return Math.max(...concerned.map((each) => movedAfter.get(each) ?? Number.NaN)) - 18;
    });
    const mean = times.reduce((sum, time) => sum + time) / times.length;
    report(`${mean.toFixed(1)} s, at most ${Math.max(...times).toFixed(1)} s`);
    expect(Math.min(...times)).toBeGreaterThan(1);
    expect(mean).toBeLessThan(5);
  });

  it.each([SLOW, VERY_SLOW])('a server that always takes $delay ms raises no doubt', (sidecar) => {
    for (const seed of seeds(1)) {
      const sites = new Sites(seed, readers, replicas(sidecar));
      expect(sites.observe(60)).toMatchObject({ newVersions: 0, missingUntil: 0 });
      expect(sites.movedAfter.size).toBe(0);
    }
  });

  describe.each<Ingress['firewall']>(['passes', 'drops', 'rejects'])('behind a firewall that %s', (firewall) => {
    it.each<readonly [string, (sites: Sites, sidecar: SidecarSpec) => void, SidecarSpec]>([
      ['a rollout', rollOut, {}],
      ['a rollout without siblings', rollOut, NO_SIBLINGS],
      ['blips of 3 s', blips, {}],
      ['pauses of 2 s', pauses, {}],
      ['20 % loss', packetLoss, {}],
      ['one pod that hangs', hangingPod, {}],
      ['one pod that hangs without siblings', hangingPod, NO_SIBLINGS],
      ...(firewall === 'passes'
        ? []
        : [['20 % loss and one bad pod without siblings', lossAndBadPod, NO_SIBLINGS] as const]),
      ['a small MTU', smallMtu, {}],
      ['one bad pod', badPod, {}],
      ['one bad pod without siblings', badPod, NO_SIBLINGS],
      ...(firewall === 'passes'
        ? ([
            ['a rollout, with a URL that always returns 500', rollOut, ALWAYS_500],
            ['one bad pod, with a URL that always returns 500', badPod, ALWAYS_500],
            ['pauses of 2 s, with a URL that always returns 500', pauses, ALWAYS_500],
            ['blips of 3 s, with a URL that always returns 500', blips, ALWAYS_500],
            ['a rollout of a slow server', slowRollOut, SLOW],
            ['one bad pod of a slow server', badPod, SLOW],
            ['a rollout of a very slow server', slowRollOut, VERY_SLOW],
            ['one bad pod of a very slow server', badPod, VERY_SLOW],
          ] as const)
        : []),
    ])('no doubt moves a working primary: %s', (_fault, disturb, sidecar) => {
      const simulate = (seed: number): Sites => {
        const sites = new Sites(seed, readers, replicas(sidecar), firewall);
        expect(sites.movedAfter.size).toBe(0);
        disturb(sites, sidecar);
        return sites;
      };
      let [requests, moves] = [0, 0];
      const byDoubts = seeds(1).flatMap((seed) => {
        const sites = simulate(seed);
        requests += sites.requests;
        moves += sites.movedAfter.size;
        if (sites.movedAfter.size === 0) return [];
        const anyway = withoutDoubts(() => simulate(seed)).movedAfter;
        return [...sites.movedAfter].flatMap(([reader, after]) => (anyway.has(reader) ? [] : { seed, reader, after }));
      });
      report(`${requests} requests, ${moves} readers moved, ${byDoubts.length} of them by doubts`);
      expect(byDoubts).toEqual([]);
    });
  });

  // Without a firewall a timeout counts, and loss alone can cause one. A pod that reaches its sibling asks no question.
  it.each([
    ['between the sites', 0, {}, readers],
    ['between the pods too', 0.2, {}, []],
    ['without siblings', 0.2, NO_SIBLINGS, []],
  ])('one bad pod and heavy loss %s move at most %f of the readers in a minute', (_where, limit, sidecar, hosts) => {
    const moves = seeds(5).map((seed) => {
      const sites = new Sites(seed, readers, replicas(sidecar));
      sites.servers(['app1'], 'failing').do({ kind: 'loss', share: 0.2, hosts }).run(60);
      return sites.movedAfter.size / readers.length;
    });
    const share = moves.reduce((sum, each) => sum + each) / moves.length;
    report(`${share} of the readers`);
    expect(share).toBeLessThanOrEqual(limit);
  });

  it.each([
    ['resting replicas', []],
    ['outbound members', ['edge1', 'edge2', 'shop1']],
  ])('in an idle mesh with %s, each pod sends at most six requests in 10 s', (_kind, outbound) => {
    for (const seed of seeds(1)) {
      const sites = new Sites(seed, readers, replicas({}));
      if (outbound.length > 0)
        sites.do({ kind: 'join', host: 'hub', role: 'relay' }).start(outbound, { role: 'outbound' }).settle();
      const before = sites.requests;
      const perPod = (sites.run(150).requests - before) / [...sites.world.live()].length;
      expect(perPod).toBeGreaterThan(0);
      expect(perPod).toBeLessThanOrEqual(6 * 16);
      for (const { life } of sites.world.live()) expect(life?.reader?.services?.has('app')).toBe(true);
    }
  });
});
