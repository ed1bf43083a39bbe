// @module-tag long
import { describe, expect, it } from 'vitest';
import { millis, nodeId } from '../../../src/base/brands.ts';
import type { Input } from '../../../src/gossip/contract/input.ts';
import { diffFrom, effectsDuring, effectsOf, ofKind } from '../../helpers/gossip/inputs.ts';
import { EPOCH, formedMesh, type VirtualMesh, vanish } from '../../helpers/gossip/virtual-mesh.ts';
import { recordOf } from '../../helpers/store/records.ts';

const SEEDS = [1, 2, 3];

/** Runs a mesh in which `name` answers each heartbeat only `lateness` ms after it was sent. */
function runWithLateAnswers(mesh: VirtualMesh, name: string, ms: number, lateness: number): void {
  const late: { readonly at: number; readonly by: string; readonly input: Input }[] = [];
  mesh.watch = (by, effect) => {
    if (effect.kind !== 'sendHeartbeat' || effect.address !== `${name}:1` || effect.connection !== 'pooled') return;
    const { exchange } = effect;
    late.push({ at: mesh.now + lateness, by, input: { kind: 'heartbeatAnswered', exchange, message: diffFrom(name) } });
  };
  for (let step = 0; step < ms / 100; step += 1) {
    mesh.run(100);
    while ((late[0]?.at ?? Number.POSITIVE_INFINITY) <= mesh.now) {
      const due = late.shift();
      if (due !== undefined) mesh.poke(due.by, due.input);
    }
  }
  mesh.watch = () => {};
}

/** A handshake of n0 with n1 that has missed its deadline. */
function failedHandshake(mesh: VirtualMesh): number {
  vanish(mesh, 'n1');
  const started = ofKind('sendHeartbeat', effectsDuring(mesh, 3_000)).find(
    ({ by, effect }) => by === 'n0' && effect.address === 'n1:1',
  );
  if (started === undefined) throw new Error('n0 started no handshake with n1');
  return started.effect.exchange;
}

/** A broadcast of n0 to n1 that has missed its deadline. */
function failedBroadcast(mesh: VirtualMesh): number {
  vanish(mesh, 'n1');
  mesh.poke('n0', { kind: 'metadataChanged', metadata: Buffer.from('news') });
  const sent = ofKind('sendDiff', effectsDuring(mesh, 3_000)).find(
    ({ by, effect }) => by === 'n0' && effect.address === 'n1:1',
  );
  if (sent === undefined) throw new Error('n0 sent n1 no broadcast');
  return sent.effect.exchange;
}

describe('an answer after its deadline', () => {
  it.each(SEEDS)('is a sign of life: a member that always answers late is not suspected (seed %i)', (seed) => {
    const mesh = formedMesh(5, seed);
    mesh.run(3_000);
    mesh.changes.length = 0;
    vanish(mesh, 'n1');
    runWithLateAnswers(mesh, 'n1', 60_000, 1_800);
    expect(mesh.changes.filter(({ observer, id }) => observer !== 'n1' && id === 'n1')).toEqual([]);
    // Handshakes did fail.
    expect(mesh.events('n0').some((event) => event.kind === 'handshakeFailed' && event.peer === 'n1')).toBe(true);
  });

  it('has its records merged', () => {
    const mesh = formedMesh(3);
    const exchange = failedHandshake(mesh);
    const message = diffFrom('n1', { delta: [recordOf({ id: 'm', version: EPOCH })] });
    mesh.poke('n0', { kind: 'heartbeatAnswered', exchange, message });
    expect(mesh.state('n0', 'm')).toBe('HEALTHY');
  });

  it('does not continue the failed handshake', () => {
    const mesh = formedMesh(3);
    const exchange = failedHandshake(mesh);
    const effects = effectsOf(mesh, 'n0', { kind: 'heartbeatAnswered', exchange, message: diffFrom('n1') });
    expect(effects).toEqual([]);
  });

  it('to a broadcast is a sign of life, and has its records merged', () => {
    const mesh = formedMesh(3);
    const exchange = failedBroadcast(mesh);
    const lastSeen = mesh.shown('n0', 'n1')?.lastSeen ?? Number.NaN;
    const message = { source: nodeId('n1'), mesh: 'default', delta: [recordOf({ id: 'm', version: EPOCH })] };
    expect(effectsOf(mesh, 'n0', { kind: 'diffAnswered', exchange, message: { ...message, mesh: 'other' } })).toEqual(
      [],
    );
    expect(mesh.state('n0', 'm')).toBeUndefined();
    mesh.poke('n0', { kind: 'diffAnswered', exchange, message });
    expect(mesh.state('n0', 'm')).toBe('HEALTHY');
    expect(mesh.shown('n0', 'n1')?.lastSeen).toBeGreaterThan(lastSeen);
  });

  it('is ignored when it comes from another mesh', () => {
    const mesh = formedMesh(3);
    const exchange = failedHandshake(mesh);
    const delta = [recordOf({ id: 'm', version: EPOCH })];
    mesh.poke('n0', { kind: 'heartbeatAnswered', exchange, message: { ...diffFrom('n1', { delta }), mesh: 'other' } });
    expect(mesh.state('n0', 'm')).toBeUndefined();
  });
});

/** Pauses a node just before its next cycle is due, until `late` ms after it. */
function delayCycle(mesh: VirtualMesh, late: number, name = 'n0'): void {
  mesh.run(mesh.core(name).nextWakeAt - mesh.now - 1);
  mesh.pause(name);
  mesh.run(1 + late);
}

/** Resumes a node, and returns how many indirect probes it sends within `ms`. */
function probesAfterResume(mesh: VirtualMesh, ms: number, name = 'n0'): number {
  let probes = 0;
  mesh.watch = (by, effect) => {
    if (by === name && effect.kind === 'sendProbe' && effect.forOthers !== true) probes += 1;
  };
  mesh.resume(name);
  mesh.run(ms);
  mesh.watch = () => {};
  return probes;
}

describe('a cycle', () => {
  it('removes expired tombstones even if every cycle is late', () => {
    const mesh = formedMesh(3, 1, { leftRetention: millis(10_000), tombstoneTtl: millis(20_000) });
    mesh.leave('n2');
    mesh.run(12_000);
    expect(mesh.core('n0').tombstoneCount).toBe(1);
    for (let cycle = 0; cycle < 25; cycle += 1) {
      delayCycle(mesh, 700);
      mesh.resume('n0');
      mesh.run(1);
    }
    expect(mesh.events('n0').filter(({ kind }) => kind === 'lateCycle')).toHaveLength(25);
    expect(mesh.core('n0').tombstoneCount).toBe(0);
  });

  it('is late when it starts more than half an interval after its time', () => {
    for (const [late, expected] of [
      [450, 0],
      [550, 1],
    ] as const) {
      const mesh = formedMesh(5);
      mesh.run(5_000);
      delayCycle(mesh, late);
      mesh.resume('n0');
      mesh.run(100);
      expect(mesh.events('n0').filter(({ kind }) => kind === 'lateCycle')).toHaveLength(expected);
    }
  });

  it('that is late starts no indirect probes', () => {
    const mesh = formedMesh(5);
    mesh.run(5_000);
    vanish(mesh, 'n4');
    // n3 comes before n4 in the ring.
    const probes = (ms: number): number =>
      ofKind('sendProbe', effectsDuring(mesh, ms)).filter(({ by, effect }) => by === 'n3' && !effect.forOthers).length;
    expect(probes(4_000)).toBeGreaterThan(0);
    delayCycle(mesh, 700, 'n3');
    expect(probesAfterResume(mesh, 900, 'n3')).toBe(0);
    // The next cycle is in time, and starts probes again.
    expect(probes(1_500)).toBeGreaterThan(0);
  });

  it.each([
    [100, true],
    [700, false],
  ])('that starts %i ms late contacts more peers than in a healthy mesh while one is failing: %s', (late, expected) => {
    const mesh = formedMesh(10);
    mesh.run(5_000);
    vanish(mesh, 'n4');
    mesh.run(3_500);
    // n3 comes before n4 in the ring.
    delayCycle(mesh, late, 'n3');
    const contacts: string[] = [];
    mesh.watch = (by, effect) => {
      if (by === 'n3' && effect.kind === 'sendHeartbeat' && effect.connection === 'pooled')
        contacts.push(effect.address);
    };
    mesh.resume('n3');
    mesh.run(200);
    mesh.watch = () => {};
    expect(contacts.length > 3).toBe(expected);
  });

  it.each([
    [300, true],
    [700, false],
  ])('that starts %i ms late starts indirect probes for handshakes that failed before it: %s', (late, expected) => {
    const mesh = formedMesh(5, 1, { randomContacts: 4 });
    mesh.run(10_000);
    vanish(mesh, 'n4');
    mesh.run(mesh.core('n3').nextWakeAt - mesh.now + 1);
    delayCycle(mesh, late, 'n3');
    expect(probesAfterResume(mesh, 100, 'n3') > 0).toBe(expected);
  });
});

/** n1 crashes, and its machine refuses connections. */
function crashOfN1(mesh: VirtualMesh): void {
  mesh.refuses = (_from, to) => to === 'n1:1';
  mesh.kill('n1');
}

/** How long n0 takes to show n1 as DEAD, in ms, if all timers fire `late` ms after their time. */
function detection(late: number, crash: (mesh: VirtualMesh) => void): number | undefined {
  const mesh = formedMesh(2);
  mesh.timerDelay = late;
  mesh.run(20_000);
  crash(mesh);
  return mesh.runUntil(() => mesh.state('n0', 'n1') === 'DEAD', 200_000);
}

/**
 * To how many of 19 peers n0 sends a broadcast if all of them have vanished and all timers fire `late` ms after their
 * time.
 */
function recipients(late: number): number {
  const mesh = formedMesh(20);
  mesh.timerDelay = late;
  mesh.run(20_000);
  vanish(mesh, ...Array.from({ length: 19 }, (_, index) => `n${index + 1}`));
  mesh.poke('n0', { kind: 'metadataChanged', metadata: Buffer.from('news') });
  const sent = ofKind('sendDiff', effectsDuring(mesh, 1_500)).filter(({ by }) => by === 'n0');
  return new Set(sent.map(({ effect }) => effect.address)).size;
}

describe('a node whose cycles start late again and again', () => {
  it('takes eight times as many missed deadlines to show a member as DEAD', () => {
    const inTime = detection(0, (mesh) => vanish(mesh, 'n1'));
    const overloaded = detection(60, (mesh) => vanish(mesh, 'n1'));
    expect(inTime).toBeLessThan(15_000);
    expect(overloaded).toBeGreaterThan(75_000);
    expect(overloaded).toBeLessThan(100_000);
  });

  it('counts refused connections in full', () => {
    expect(detection(60, crashOfN1)).toBeLessThan(8_000);
  });

  it('finds all the dead after a crash of most of the mesh', () => {
    const mesh = formedMesh(20, 1, { deadRetention: millis(3_600_000) });
    mesh.timerDelay = 60;
    mesh.run(20_000);
    const gone = Array.from({ length: 18 }, (_, index) => `n${index + 1}`);
    vanish(mesh, ...gone);
    const isKnown = (): boolean => gone.every((name) => mesh.state('n0', name) === 'DEAD');
    expect(mesh.runUntil(isKnown, 900_000, 1_000)).toBeDefined();
  });

  it('follows one failing peer, and asks one other node about each failure', () => {
    const mesh = formedMesh(20);
    mesh.timerDelay = 60;
    mesh.run(20_000);
    vanish(mesh, ...Array.from({ length: 9 }, (_, index) => `n${index + 2}`));
    mesh.run(20_000);
    const sent = { heartbeats: 0, probes: 0 };
    mesh.watch = (by, effect) => {
      if (by !== 'n0') return;
      if (effect.kind === 'sendHeartbeat' && effect.connection === 'pooled') sent.heartbeats += 1;
      if (effect.kind === 'sendProbe' && effect.forOthers !== true) sent.probes += 1;
    };
    mesh.run(12_000);
    // In twelve cycles: 12 to the failing peer, 6 to the successor and 4 to random peers. Some need a second heartbeat.
    expect(sent.heartbeats).toBeLessThan(30);
    expect(sent.probes).toBeLessThanOrEqual(22);
  });

  it.each([1, 4])('finds three neighbours whose machines refuse connections within 8 s (seed %i)', (seed) => {
    const mesh = formedMesh(10, seed);
    mesh.timerDelay = 60;
    mesh.run(20_000);
    const gone = ['n7', 'n8', 'n9'];
    mesh.refuses = (_from, to) => gone.some((name) => to === `${name}:1`);
    for (const name of gone) mesh.kill(name);
    const isKnown = (): boolean =>
      ['n0', 'n1', 'n2', 'n3', 'n4', 'n5', 'n6'].every((by) => gone.every((name) => mesh.state(by, name) === 'DEAD'));
    expect(mesh.runUntil(isKnown, 8_000)).toBeDefined();
  });

  it('does not replace recipients of a broadcast that miss their deadline', () => {
    expect([recipients(0), recipients(60)]).toEqual([6, 3]);
  });

  it('is as before within 20 s after its cycles start in time', () => {
    const mesh = formedMesh(2);
    mesh.timerDelay = 300;
    mesh.run(20_000);
    mesh.timerDelay = 0;
    mesh.run(20_000);
    vanish(mesh, 'n1');
    expect(mesh.runUntil(() => mesh.state('n0', 'n1') === 'DEAD', 15_000)).toBeDefined();
  });
});
