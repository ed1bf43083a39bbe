import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import type { Effect } from '../../../src/gossip/contract/effect.ts';
import type { Input } from '../../../src/gossip/contract/input.ts';
import { effectsDuring, effectsOf, ofKind } from '../../helpers/gossip/inputs.ts';
import { formedMesh, type VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';

const SEEDS = [1, 2, 3];

/** Cuts the link between two nodes in both directions. */
function cut(mesh: VirtualMesh, a: string, b: string): void {
  const ends = new Set([`${a}:1`, `${b}:1`]);
  mesh.reaches = (from, to) => !(ends.has(from) && ends.has(to));
}

function reachability(mesh: VirtualMesh, observer: string, id: string): string | undefined {
  return mesh.shown(observer, id)?.reachability;
}

function probeFor(target: string, call: number, source = 'n1'): Input {
  return { kind: 'probeReceived', call, message: { source: nodeId(source), mesh: 'default', target: nodeId(target) } };
}

function answers(effects: readonly Effect[]): readonly (readonly [call: number, reached: boolean])[] {
  return effects.flatMap((effect) =>
    effect.kind === 'answerProbe' ? [[effect.call, effect.message.reached] as const] : [],
  );
}

const sent = (effects: readonly Effect[]): number => effects.filter(({ kind }) => kind === 'sendProbe').length;

describe('a link that is cut in both directions', () => {
  it.each(SEEDS)('changes no state, and both ends show each other with reachability indirect (seed %i)', (seed) => {
    const mesh = formedMesh(5, seed);
    mesh.run(3_000);
    mesh.changes.length = 0;
    cut(mesh, 'n1', 'n2');
    mesh.run(60_000);
    expect(mesh.changes).toEqual([]);
    expect([reachability(mesh, 'n1', 'n2'), reachability(mesh, 'n2', 'n1')]).toEqual(['indirect', 'indirect']);
    for (const name of ['n0', 'n3', 'n4']) {
      expect(mesh.members(name).map((member) => member.reachability)).not.toContain('indirect');
    }
    mesh.reaches = () => true;
    const direct = (): boolean =>
      reachability(mesh, 'n1', 'n2') === 'direct' && reachability(mesh, 'n2', 'n1') === 'direct';
    // A link is tried again after half the time for which it has been dead.
    expect(mesh.runUntil(direct, 33_000)).toBeDefined();
    expect(mesh.changes).toEqual([]);
  });

  it.each(SEEDS)(
    'in a quiet mesh is shown at both ends within 5 s if they are neighbours in the ring (seed %i)',
    (seed) => {
      const mesh = formedMesh(10, seed);
      mesh.run(20_000);
      cut(mesh, 'n1', 'n2');
      mesh.run(5_000);
      expect([reachability(mesh, 'n1', 'n2'), reachability(mesh, 'n2', 'n1')]).toEqual(['indirect', 'indirect']);
    },
  );

  it.each(SEEDS)('does not hide the crash of one end (seed %i)', (seed) => {
    const mesh = formedMesh(5, seed);
    cut(mesh, 'n1', 'n2');
    mesh.run(30_000);
    mesh.kill('n2');
    const known = (): boolean => mesh.ids().every((name) => mesh.state(name, 'n2') === 'DEAD');
    expect(mesh.runUntil(known, 14_000)).toBeDefined();
  });

  it.each(SEEDS)('leads to a suspicion if no peer supports indirect probes (seed %i)', (seed) => {
    const mesh = formedMesh(5, seed);
    mesh.run(3_000);
    cut(mesh, 'n1', 'n2');
    mesh.watch = (name, effect) => {
      if (effect.kind !== 'sendProbe') return;
      mesh.poke(name, { kind: 'exchangeFailed', exchange: effect.exchange, reason: 'refused' });
    };
    mesh.run(10_000);
    expect(mesh.changes.some(({ observer, to }) => observer === 'n1' && to === 'SUSPECTED_DEAD')).toBe(true);
    expect(reachability(mesh, 'n1', 'n2')).toBe('direct');
    const results = mesh.events('n1').flatMap((event) => (event.kind === 'probed' ? [event.result] : []));
    expect(new Set(results)).toEqual(new Set(['unanswered']));
  });
});

describe('a crashed member', () => {
  it.each(SEEDS)('is shown DEAD by all nodes within 13 s, despite indirect probes (seed %i)', (seed) => {
    const mesh = formedMesh(5, seed);
    mesh.run(3_000);
    mesh.kill('n4');
    const known = (): boolean => mesh.ids().every((name) => mesh.state(name, 'n4') === 'DEAD');
    expect(mesh.runUntil(known, 13_000)).toBeDefined();
  });

  it.each(SEEDS)('in a mesh of two is detected without indirect probes (seed %i)', (seed) => {
    const mesh = formedMesh(2, seed);
    mesh.run(3_000);
    mesh.kill('n1');
    const probes = ofKind('sendProbe', effectsDuring(mesh, 12_000));
    expect(probes).toEqual([]);
    expect(mesh.state('n0', 'n1')).toBe('DEAD');
  });

  it('causes at most gossipFactor indirect probes per cycle of a node', () => {
    const mesh = formedMesh(10, 1);
    mesh.run(3_000);
    mesh.kill('n9');
    const effects = effectsDuring(mesh, 5_000);
    // Its predecessor in the ring contacts it in every cycle.
    const byPredecessor = ofKind('sendProbe', effects).filter(({ by, effect }) => by === 'n8' && !effect.forOthers);
    expect(byPredecessor.length).toBeGreaterThan(0);
    expect(byPredecessor.length).toBeLessThanOrEqual(3 * 6);
    for (const { effect } of byPredecessor) expect(effect.address).not.toBe('n9:1');
  });
});

describe('a node that receives an indirect probe', () => {
  it('answers no for an unknown member, without a call', () => {
    const mesh = formedMesh(3);
    const effects = effectsOf(mesh, 'n0', probeFor('stranger', 5));
    expect(answers(effects)).toEqual([[5, false]]);
    expect(effects.map(({ kind }) => kind)).toEqual(['answerProbe']);
  });

  it('answers yes for itself, without a call', () => {
    const effects = effectsOf(formedMesh(3), 'n0', probeFor('n0', 5));
    expect(answers(effects)).toEqual([[5, true]]);
    expect(effects.map(({ kind }) => kind)).toEqual(['answerProbe']);
  });

  it('refuses a probe from another mesh, without a call', () => {
    const mesh = formedMesh(3);
    const probe = { source: nodeId('n1'), mesh: 'other', target: nodeId('n2') };
    const effects = effectsOf(mesh, 'n0', { kind: 'probeReceived', call: 5, message: probe });
    expect(effects.filter(({ kind }) => kind !== 'event')).toMatchObject([{ kind: 'refuse', reason: 'wrong_mesh' }]);
  });

  it('contacts the member at the address that it holds, and answers with the result', () => {
    const mesh = formedMesh(3);
    mesh.run(3_000);
    const effects = effectsOf(mesh, 'n0', probeFor('n2', 5));
    expect(effects.filter(({ kind }) => kind !== 'event')).toMatchObject([
      { kind: 'sendProbe', address: 'n2:1', forOthers: true, message: { source: 'n0', target: 'n2' } },
    ]);
    const answered = ofKind('answerProbe', effectsDuring(mesh, 100)).filter(({ by }) => by === 'n0');
    expect(answers(answered.map(({ effect }) => effect))).toEqual([[5, true]]);
  });

  it('answers no if the member does not answer, or another node has its address', () => {
    const mesh = formedMesh(3);
    mesh.run(3_000);
    mesh.kill('n2');
    const asked = (call: number): readonly boolean[] => {
      mesh.poke('n0', probeFor('n2', call));
      const answered = answers(ofKind('answerProbe', effectsDuring(mesh, 50)).map(({ effect }) => effect));
      return answered.flatMap(([to, reached]) => (to === call ? [reached] : []));
    };
    expect(asked(-5)).toEqual([false]);
    mesh.start('other', { address: 'n2:1' });
    expect(asked(-6)).toEqual([false]);
  });

  it('passes on the nonce of the peer, and the signature of the member', () => {
    const mesh = formedMesh(3);
    mesh.run(3_000);
    const nonce = new Uint8Array(32);
    const signature = new Uint8Array([1]);
    const message = { source: nodeId('n1'), mesh: 'default', target: nodeId('n2'), nonce };
    const [passedOn] = effectsOf(mesh, 'n0', { kind: 'probeReceived', call: 5, message });
    if (passedOn?.kind !== 'sendProbe') throw new Error('the probe was not passed on');
    expect(passedOn.message.nonce).toBe(nonce);
    const answer = { source: nodeId('n2'), mesh: 'default', reached: true, signature };
    const effects = effectsOf(mesh, 'n0', { kind: 'probeAnswered', exchange: passedOn.exchange, message: answer });
    const answered = effects.find(({ kind }) => kind === 'answerProbe');
    expect(answered).toMatchObject({ call: 5, message: { reached: true, signature } });
  });

  it('probes at most 12 times at once for one peer and 64 times for all, and answers no to any more', () => {
    const mesh = formedMesh(3);
    mesh.run(3_000);
    const probes = (first: number, source: (index: number) => string): readonly Effect[] =>
      Array.from({ length: 66 }, (_, index) =>
        effectsOf(mesh, 'n0', probeFor('n2', first + index, source(index))),
      ).flat();
    expect(sent(probes(100, () => 'n1'))).toBe(12);
    const effects = probes(200, (index) => `peer-${index}`);
    expect(sent(effects)).toBe(52);
    expect(answers(effects)).toEqual(Array.from({ length: 14 }, (_, index) => [252 + index, false]));
    const answered = ofKind('answerProbe', effectsDuring(mesh, 100)).filter(({ by }) => by === 'n0');
    expect(answers(answered.map(({ effect }) => effect))).toHaveLength(64);
    expect(sent(probes(300, (index) => `peer-${index}`))).toBe(64);
  });

  it('answers no if the request has its own id', () => {
    const mesh = formedMesh(3);
    expect(answers(effectsOf(mesh, 'n0', probeFor('n2', 5, 'n0')))).toEqual([[5, false]]);
  });

  it('does not count a probe for its own sender as a sign of life, because muster doctor sends it', () => {
    const mesh = formedMesh(3);
    mesh.run(3_000);
    const { lastSeen } = mesh.shown('n0', 'n2') ?? {};
    mesh.kill('n2');
    mesh.run(500);
    mesh.poke('n0', probeFor('n2', 5, 'n2'));
    expect(mesh.shown('n0', 'n2')?.lastSeen).toBeLessThanOrEqual((lastSeen ?? 0) + 499);
  });
});
