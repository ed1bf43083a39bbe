import { describe, expect, it } from 'vitest';
import { millis } from '../../../src/base/brands.ts';
import { receivedBroadcast, receivedHeartbeat } from '../../helpers/gossip/inputs.ts';
import { EPOCH, formedMesh, type VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { type RecordOptions, recordOf } from '../../helpers/store/records.ts';

/** `to` receives a broadcast with this record. */
function report(mesh: VirtualMesh, to: string, options: RecordOptions, source = 'rumour'): void {
  mesh.poke(to, receivedBroadcast([recordOf(options)], source));
}

/** A mesh of three whose `n2` has just been paused, and the record that the others hold of it. */
function withPausedMember(seed = 1): { readonly mesh: VirtualMesh; readonly held: RecordOptions } {
  const mesh = formedMesh(3, seed);
  mesh.run(5_000);
  mesh.pause('n2');
  const { version = 0, address = '' } = mesh.shown('n0', 'n2') ?? {};
  return { mesh, held: { id: 'n2', version, address } };
}

describe('suspicion timeout: a member reported DEAD by a peer', () => {
  it('is shown SUSPECTED_DEAD until it runs out, if no probe confirms the failure', () => {
    const { mesh, held } = withPausedMember();
    mesh.kill('n1');
    report(mesh, 'n0', { ...held, state: 'DEAD' });
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
    mesh.run(4_990);
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
    mesh.run(20);
    expect(mesh.state('n0', 'n2')).toBe('DEAD');
  });

  it('is shown DEAD at once if it has run out already', () => {
    const { mesh, held } = withPausedMember();
    report(mesh, 'n0', { ...held, state: 'SUSPECTED_DEAD' });
    mesh.run(5_010);
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
    report(mesh, 'n0', { ...held, state: 'DEAD' });
    expect(mesh.state('n0', 'n2')).toBe('DEAD');
  });

  it('is still shown SUSPECTED_DEAD if a sign of life has restarted it', () => {
    const { mesh, held } = withPausedMember();
    report(mesh, 'n0', { ...held, state: 'SUSPECTED_DEAD' });
    mesh.run(4_000);
    mesh.poke('n0', receivedHeartbeat('n2'));
    mesh.run(2_000);
    report(mesh, 'n0', { ...held, state: 'DEAD' });
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
  });

  it('is shown SUSPECTED_DEAD even if the report has a newer version', () => {
    const { mesh, held } = withPausedMember();
    report(mesh, 'n0', { ...held, version: (held.version ?? 0) + 1, state: 'DEAD' });
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
  });

  it('refutes if it is alive, and is never shown DEAD', () => {
    const mesh = formedMesh(5, 1);
    mesh.run(5_000);
    const { version = 0, address = '' } = mesh.shown('n0', 'n2') ?? {};
    report(mesh, 'n0', { id: 'n2', version, address, state: 'DEAD' });
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
    expect(mesh.runUntil(() => mesh.agreed() && (mesh.shown('n0', 'n2')?.version ?? 0) > version, 5_000)).toBeDefined();
    expect(mesh.changes.filter(({ to }) => to === 'DEAD')).toEqual([]);
  });

  it('is never shown DEAD if it is alive, even if one message reports all members', () => {
    const mesh = formedMesh(30, 1, { stalenessThreshold: 3, deadThreshold: 5 });
    mesh.run(10_000);
    const records = mesh.core('n0').otherRecords();
    mesh.poke('n0', receivedBroadcast(records.map((record) => record.with({ state: 'DEAD' }))));
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
    mesh.run(10_000);
    expect(mesh.changes.filter(({ to }) => to === 'DEAD')).toEqual([]);
  });

  it('is not broadcast if it is a suspect already', () => {
    const { mesh, held } = withPausedMember();
    const sent = (): number => mesh.events('n0').filter(({ kind }) => kind === 'broadcastSent').length;
    report(mesh, 'n0', { ...held, state: 'SUSPECTED_DEAD' });
    mesh.run(500);
    const before = sent();
    report(mesh, 'n0', { ...held, state: 'DEAD' }, 'first');
    report(mesh, 'n0', { ...held, state: 'DEAD' }, 'second');
    mesh.run(500);
    expect(sent()).toBe(before);
  });

  it('is listed although it is unknown, at first as SUSPECTED_DEAD unless its death is older than the suspicion timeout', () => {
    const mesh = formedMesh(2);
    mesh.run(30_000);
    const now = EPOCH + mesh.now;
    report(mesh, 'n0', { id: 'recent', state: 'DEAD', version: now - 1_000 });
    report(mesh, 'n0', { id: 'older', state: 'DEAD', version: now - 20_000 });
    report(mesh, 'n0', { id: 'left', state: 'DEAD', left: true, version: now });
    report(mesh, 'n0', { id: 'expired', state: 'DEAD', version: now - 61_000 });
    const states = Object.fromEntries(mesh.members('n0').map(({ id, state }) => [id, state]));
    expect(states).toEqual({ n0: 'HEALTHY', n1: 'HEALTHY', recent: 'SUSPECTED_DEAD', older: 'DEAD', left: 'DEAD' });
    mesh.run(5_100);
    expect(mesh.state('n0', 'recent')).toBe('DEAD');
  });

  it('is shown DEAD at once if it has left', () => {
    const { mesh, held } = withPausedMember();
    report(mesh, 'n0', { ...held, version: (held.version ?? 0) + 1, state: 'DEAD', left: true });
    expect(mesh.shown('n0', 'n2')).toEqual(expect.objectContaining({ state: 'DEAD', left: true }));
  });
});

describe('a peer that reports a live member again after each refutation', () => {
  it('is believed only after the time that it takes to find a failure', () => {
    const mesh = formedMesh(5, 1);
    mesh.run(5_000);
    let suspected = 0;
    for (let time = 0; time < 60_000; time += 10) {
      const { version = 0, address = '' } = mesh.shown('n0', 'n2') ?? {};
      for (const id of ['n1', 'n2', 'n3', 'n4'])
        report(mesh, id, { id: 'n2', version, address, state: 'SUSPECTED_DEAD' }, 'n0');
      mesh.run(10);
      if (mesh.state('n1', 'n2') === 'SUSPECTED_DEAD') suspected += 10;
    }
    expect(suspected).toBeLessThan(6_000);
  });

  it('is not believed either if it sends the new version before the member does', () => {
    const mesh = formedMesh(3, 1);
    mesh.run(5_000);
    const { version = 0, address = '' } = mesh.shown('n0', 'n2') ?? {};
    const next = { id: 'n2', version: EPOCH + mesh.now, address, state: 'SUSPECTED_DEAD' } as const;
    expect(next.version).toBeGreaterThan(version);
    report(mesh, 'n0', next);
    expect(mesh.shown('n0', 'n2')).toMatchObject({ state: 'HEALTHY', version: next.version });
  });
});

describe('a suspicion reported by a peer', () => {
  it('that no peer confirms still ends in DEAD if the member has crashed', () => {
    const mesh = formedMesh(3, 1);
    mesh.run(5_000);
    const { version = 0, address = '' } = mesh.shown('n0', 'n2') ?? {};
    mesh.pause('n2');
    report(mesh, 'n0', { id: 'n2', version, address, state: 'SUSPECTED_DEAD' });
    mesh.run(4_000);
    mesh.kill('n2');
    expect(mesh.runUntil(() => mesh.state('n0', 'n2') === 'DEAD', 20_000)).toBeDefined();
  });

  it('ends with a newer version of the member', () => {
    const { mesh, held } = withPausedMember();
    report(mesh, 'n0', { ...held, state: 'SUSPECTED_DEAD' });
    report(mesh, 'n0', { ...held, version: (held.version ?? 0) + 1 });
    expect(mesh.state('n0', 'n2')).toBe('HEALTHY');
  });
});

describe('a tombstone', () => {
  it('is not dropped in favour of tombstones of unknown members that leave', () => {
    const mesh = formedMesh(2, 1, { maxTombstones: 3, leftRetention: millis(1_000) });
    const { version = 0, address = '' } = mesh.shown('n0', 'n1') ?? {};
    mesh.leave('n1');
    mesh.run(3_000);
    expect(mesh.core('n0').tombstoneCount).toBe(1);
    for (const id of ['s1', 's2', 's3', 's4', 's5']) {
      mesh.poke(
        'n0',
        receivedBroadcast([recordOf({ id, version: EPOCH, state: 'DEAD', left: true }).forgottenByAll()], id),
      );
    }
    expect(mesh.core('n0').tombstoneCount).toBe(3);
    report(mesh, 'n0', { id: 'n1', version, address });
    expect(mesh.shown('n0', 'n1')).toBeUndefined();
  });

  it('is replaced by a higher version only', () => {
    const mesh = formedMesh(3, 1);
    const { version = 0, address = '' } = mesh.shown('n0', 'n2') ?? {};
    mesh.kill('n2');
    mesh.run(90_000);
    expect(mesh.core('n0').tombstoneCount).toBe(1);
    report(mesh, 'n0', { id: 'n2', version, address });
    report(mesh, 'n0', { id: 'n2', version: version - 1, address });
    expect(mesh.shown('n0', 'n2')).toBeUndefined();
    report(mesh, 'n0', { id: 'n2', version: version + 1, address });
    expect(mesh.state('n0', 'n2')).toBe('HEALTHY');
  });
});
