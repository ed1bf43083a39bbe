import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { metadataOf, named, READY, REPLICATED, SIGNED, Stage } from '../gossiping-mesh.ts';

describe.each([
  { title: 'two members', names: named('r', 2), config: SIGNED },
  { title: 'three members', names: named('r', 3), config: SIGNED },
  { title: 'three members without certificates', names: named('r', 3), config: {} },
  { title: 'three replicated members', names: named('r', 3), config: REPLICATED },
  { title: '24 members', names: named('r', 24), config: SIGNED },
  { title: 'an outbound member', names: [...named('o', 3), ...named('r', 3)], config: SIGNED },
  { title: 'one relay of three', names: [...named('r', 3), ...named('o', 4)], config: SIGNED },
  { title: 'the only relay', names: ['r0', ...named('o', 4)], config: SIGNED },
])('a reader of the services loses no working cluster: $title', ({ names, config }) => {
  const all = [names.toSorted().join(' ')];

  it.each(['drops', 'refuses'] as const)('while a firewall %s gossip, and afterwards', (how) => {
    const stage = new Stage(names, config);
    for (const seconds of [4.5, 7, 12, 70]) {
      stage.block(how);
      expect(stage.read(seconds), `blocked for ${seconds} s`).toEqual(all);
      expect(seconds < 12 || stage.warning !== undefined).toBe(true);
      stage.heal();
      expect(stage.read(45), `after ${seconds} s`).toEqual(all);
      expect(stage.warning).toBeUndefined();
    }
  });

  it('if its agent restarts with its state while it is cut off', () => {
    const stage = new Stage(names, config);
    stage.block();
    for (const seconds of [2, 3, 8, 60, 3]) {
      expect(stage.read(seconds)).toEqual(all);
      stage.restart(true);
    }
    expect(stage.read(45)).toEqual(all);
    stage.heal();
    expect(stage.read(45)).toEqual(all);
  });

  it('through restarts of its agent', () => {
    const stage = new Stage(names, config);
    // The only relay has no bootstrap address but its own, so it needs its state.
    for (const hasState of [true, !names.includes('r1')]) {
      stage.restart(hasState);
      expect(stage.read(35)).toEqual(all);
    }
  });
});

function expectThroughOutage(stage: Stage, list: string): void {
  stage.block();
  stage.wait(20);
  expect(stage.read(20)).toEqual([list]);
  stage.restart(true);
  expect(stage.read(40)).toEqual([list]);
  stage.heal();
  expect(stage.read(40)).toEqual([list]);
  stage.restart(false);
  expect(stage.read(20)).toEqual([list]);
}

describe('the services at an agent that is cut off', () => {
  it.each(['r0', 'o0'])('lack those that were dead, left, revoked, not ready or in maintenance: %s', (own) => {
    const stage = new Stage([own, ...named('r', 7).slice(1)]);
    const { mesh } = stage;
    mesh.kill('r2');
    mesh.leave('r3');
    mesh.relabel('r4', metadataOf('r4', { service: { ...READY, status: 'NOT_READY' } }));
    mesh.relabel('r5', metadataOf('r5', { serviceMaintenance: 'upgrade' }));
    mesh.kill('r6');
    for (const name of mesh.ids())
      mesh.poke(name, { kind: 'revocationsChanged', revoked: [nodeId('r6')], readmitted: [] });
    stage.wait(25);
    expectThroughOutage(stage, `${own} r1`);
  });

  it('lack one of three that has crashed before', () => {
    const stage = new Stage(named('r', 3));
    stage.mesh.kill('r2');
    expect(stage.read(15)).toEqual(['r0 r1 r2', 'r0 r1']);
    expectThroughOutage(stage, 'r0 r1');
  });

  it('lack an outbound member that has died with its relays, which nobody reports', () => {
    const stage = new Stage(['x0', ...named('r', 3), 'o0']);
    for (const name of [...stage.mesh.relaysOf('o0'), 'o0']) stage.mesh.kill(name);
    stage.wait(60);
    expectThroughOutage(stage, stage.mesh.ids().toSorted().join(' '));
  });

  it('keep the other outbound members when the only relay has left', () => {
    const stage = new Stage(['o0', 'o1', 'r0']);
    stage.mesh.leave('r0');
    stage.wait(1);
    stage.mesh.kill('r0');
    expect(stage.read(60)).toEqual(['o0 o1']);
    stage.start('r0');
    expect(stage.read(60)).toEqual(['o0 o1', 'o0 o1 r0']);
  });

  it.each([2, 8, 40])('outlast a rolling update with stored state after %i s', (seconds) => {
    const stage = new Stage(named('r', 4), REPLICATED);
    stage.mesh.balance = (names, caller) => names.find((name) => name !== caller) ?? caller;
    stage.start('sibling', { id: 'r0', address: 'r0:1', metadata: metadataOf('r0') });
    stage.wait(10);
    stage.mesh.cut((one, other) => one === 'r0' && other !== 'r0');
    expect(stage.read(seconds)).toEqual(['r0 r1 r2 r3']);
    stage.restart(true);
    expect(stage.read(70)).toEqual(['r0 r1 r2 r3']);
    stage.heal();
    expect(stage.read(40)).toEqual(['r0 r1 r2 r3']);
  });

  it('follow the own server at once, and the others when the network is back', () => {
    const stage = new Stage(named('r', 4));
    stage.block();
    stage.wait(20);
    stage.mesh.kill('r2');
    for (const name of ['r0', 'r3']) stage.mesh.relabel(name, metadataOf(name, { serviceMaintenance: 'upgrade' }));
    expect(stage.read(20)).toEqual(['r1 r2 r3']);
    stage.heal();
    stage.wait(15);
    expect(stage.read(20)).toEqual(['r1']);
    expect(stage.warning).toBeUndefined();
  });

  it('are withheld for 30 s after a start without state, which count from when the certificate is valid', () => {
    const stage = new Stage(named('r', 2));
    stage.block();
    stage.expiry = 'The certificate has expired.';
    stage.restart(false);
    stage.wait(60);
    stage.expiry = undefined;
    expect(stage.read(30)).toEqual(['r0 r1']);
    expect(stage.read(1).at(-1)).toBe('r0');
    expect(stage.warning).toMatch(/may lack members$/);
  });
});
