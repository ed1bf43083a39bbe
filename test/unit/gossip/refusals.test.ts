import { describe, expect, it } from 'vitest';
import type { Input } from '../../../src/gossip/contract/input.ts';
import type { MemberRecord } from '../../../src/store/record.ts';
import { diffFrom, effectsOf, receivedBroadcast, receivedHeartbeat } from '../../helpers/gossip/inputs.ts';
import { EPOCH, formedMesh, VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { recordOf } from '../../helpers/store/records.ts';

const DAY = 24 * 3_600_000;

describe('another mesh', () => {
  it.each([1, 2])('is refused, and neither mesh shows members of the other (seed %i)', (seed) => {
    const mesh = new VirtualMesh(seed);
    let refused = 0;
    mesh.watch = (_name, effect) => {
      if (effect.kind === 'refuse') refused += 1;
    };
    mesh.start('red', { config: { mesh: 'red' }, join: ['blue:1'] });
    mesh.start('blue', { config: { mesh: 'blue' }, join: ['red:1'] });
    mesh.run(60_000);
    expect(refused).toBeGreaterThan(0);
    expect(mesh.members('red').map(({ id }) => id)).toEqual(['red']);
    expect(mesh.members('blue').map(({ id }) => id)).toEqual(['blue']);
    expect(mesh.events('red').some(({ kind }) => kind === 'messageRefused')).toBe(true);
  });

  it('is refused with wrong_mesh in each call, and its records are not merged', () => {
    const mesh = formedMesh(1);
    for (const input of [
      receivedHeartbeat('peer', { mesh: 'other' }, 5),
      { ...receivedBroadcast([recordOf()], 'peer', 'other'), call: 5 },
    ]) {
      expect(effectsOf(mesh, 'n0', input)).toEqual([
        expect.objectContaining({
          kind: 'event',
          event: expect.objectContaining({ reason: 'wrong_mesh', source: 'peer' }),
        }),
        expect.objectContaining({ kind: 'refuse', call: 5, reason: 'wrong_mesh' }),
      ]);
    }
    expect(mesh.members('n0').length).toBe(1);
  });

  it('that answers at the old address of a member does not keep the member alive', () => {
    const mesh = formedMesh(3, 1);
    mesh.kill('n2');
    mesh.start('foreign', { address: 'n2:1', config: { mesh: 'foreign' } });
    expect(mesh.runUntil(() => mesh.state('n0', 'n2') === 'DEAD', 16_000)).toBeDefined();
    expect(mesh.members('foreign').length).toBe(1);
  });

  it('is not meant by an empty mesh name, which stands for default', () => {
    const mesh = formedMesh(1);
    mesh.poke('n0', receivedBroadcast([recordOf({ id: 'old', version: EPOCH })], 'peer', ''));
    expect(mesh.state('n0', 'old')).toBe('HEALTHY');
    const named = new VirtualMesh();
    named.start('a', { config: { mesh: 'prod' } });
    named.poke('a', receivedBroadcast([recordOf({ id: 'old', version: EPOCH })], 'peer', ''));
    expect(named.shown('a', 'old')).toBeUndefined();
  });
});

describe('a record', () => {
  it('with a version more than 24 h ahead is dropped alone, and reported', () => {
    const mesh = formedMesh(1);
    const now = EPOCH + mesh.now;
    const effects = effectsOf(
      mesh,
      'n0',
      receivedBroadcast([
        recordOf({ id: 'liar', version: now + DAY + 1 }),
        recordOf({ id: 'fast', version: now + DAY }),
        recordOf({ id: 'other', version: now }),
      ]),
    );
    expect(mesh.members('n0').map(({ id }) => id)).toEqual(['fast', 'n0', 'other']);
    expect(effects).toContainEqual({
      kind: 'event',
      event: { kind: 'recordRefused', reason: 'version_ahead', source: 'peer', id: 'liar' },
    });
  });

  it('with a version more than 24 h ahead does not change the record that is held', () => {
    const mesh = formedMesh(1);
    const now = EPOCH + mesh.now;
    mesh.poke('n0', receivedBroadcast([recordOf({ id: 'm', version: now })]));
    const revision = mesh.core('n0').revision;
    mesh.poke('n0', receivedBroadcast([recordOf({ id: 'm', version: now + 2 * DAY, metadata: 'lies' })]));
    mesh.poke('n0', receivedBroadcast([recordOf({ id: 'm', version: now + 2 * DAY, state: 'DEAD', left: true })]));
    expect([mesh.text('n0', 'm'), mesh.state('n0', 'm'), mesh.core('n0').revision]).toEqual(['m', 'HEALTHY', revision]);
  });
});

describe('update rate: a member that raises its version a hundred times a second', () => {
  it('is accepted ten times at once and then once a second, and its last change reaches all nodes', () => {
    const mesh = formedMesh(5);
    mesh.run(3_000);
    const seen = new Set<number>();
    for (let count = 0; count < 1_000; count += 1) {
      mesh.relabel('n1', `word ${count}`);
      mesh.run(10);
      seen.add(mesh.shown('n3', 'n1')?.version ?? 0);
    }
    expect(seen.size).toBeGreaterThan(10);
    expect(seen.size).toBeLessThanOrEqual(22);
    expect(mesh.runUntil(() => mesh.ids().every((id) => mesh.text(id, 'n1') === 'word 999'), 3_000)).toBeDefined();
  });

  it('can still refute a suspicion and leave at once', () => {
    const mesh = formedMesh(1);
    const version = EPOCH + mesh.now;
    for (let more = 0; more < 100; more += 1)
      mesh.poke('n0', receivedBroadcast([recordOf({ id: 'm', version: version + more })]));
    mesh.run(4_000);
    mesh.poke('n0', receivedBroadcast([recordOf({ id: 'm', version: version + 50, state: 'SUSPECTED_DEAD' })]));
    mesh.poke('n0', receivedBroadcast([recordOf({ id: 'm', version: version + 100, metadata: 'alive' })]));
    expect([mesh.state('n0', 'm'), mesh.text('n0', 'm')]).toEqual(['HEALTHY', 'alive']);
    mesh.poke('n0', receivedBroadcast([recordOf({ id: 'm', version: version + 101, state: 'DEAD', left: true })]));
    expect(mesh.shown('n0', 'm')).toMatchObject({ state: 'DEAD', left: true });
  });

  it.each<[string, (record: MemberRecord) => MemberRecord]>([
    ['leaves and returns', (record) => record.with({ state: 'DEAD', left: true })],
    ['leaves for good and joins again', (record) => record.with({ state: 'DEAD', left: true, forgotten: true })],
    ['reports itself as suspected and refutes it', (record) => record.suspected()],
  ])('also holds for a member that %s all the time', (_what, change) => {
    const mesh = formedMesh(1);
    const version = EPOCH + mesh.now - 60_000;
    const before = mesh.core('n0').revision;
    for (let more = 0; more < 1_000; more += 2) {
      mesh.poke('n0', receivedBroadcast([recordOf({ version: version + more })], 'm'));
      mesh.poke('n0', receivedBroadcast([change(recordOf({ version: version + more + 1 }))], 'm'));
      mesh.run(10);
    }
    expect(mesh.core('n0').revision - before).toBeLessThan(100);
  });
});

describe('members above maxMembers', () => {
  const config = { maxMembers: 3 };

  it('are refused, while changes of known members are accepted', () => {
    const mesh = formedMesh(1, 1, config);
    const version = EPOCH + mesh.now;
    const many = ['m1', 'm2', 'm3', 'm4'].map((id) => recordOf({ id, version }));
    const effects = effectsOf(
      mesh,
      'n0',
      receivedBroadcast([...many, recordOf({ id: 'm1', version: version + 1, metadata: 'new' })]),
    );
    expect(mesh.members('n0').map(({ id }) => id)).toEqual(['m1', 'm2', 'n0']);
    expect(mesh.text('n0', 'm1')).toBe('new');
    const refused = effects.flatMap((effect) =>
      effect.kind === 'event' && effect.event.kind === 'recordRefused' ? [effect.event.id] : [],
    );
    expect(refused).toEqual(['m3', 'm4']);
  });

  it('are refused even if they have a tombstone', () => {
    const mesh = formedMesh(1, 1, config);
    const version = EPOCH + mesh.now;
    mesh.poke(
      'n0',
      receivedBroadcast([recordOf({ id: 'm1', version }), recordOf({ id: 'm1', version, state: 'DEAD', left: true })]),
    );
    mesh.run(61_000);
    expect(mesh.core('n0').tombstoneCount).toBe(1);
    mesh.poke('n0', receivedBroadcast(['m2', 'm3'].map((id) => recordOf({ id, version }))));
    mesh.poke('n0', receivedBroadcast([recordOf({ id: 'm1', version: version + 1 })]));
    expect(mesh.members('n0').map(({ id }) => id)).toEqual(['m2', 'm3', 'n0']);
  });

  it('are accepted after another member has been removed', () => {
    const mesh = formedMesh(1, 1, config);
    const version = EPOCH + mesh.now;
    mesh.poke('n0', receivedBroadcast(['m1', 'm2'].map((id) => recordOf({ id, version }))));
    mesh.poke('n0', receivedBroadcast([recordOf({ id: 'm1', version, state: 'DEAD', left: true })]));
    mesh.run(61_000);
    mesh.poke('n0', receivedBroadcast([recordOf({ id: 'm3', version })]));
    expect(mesh.shown('n0', 'm3')).toBeDefined();
  });
});

describe('an unexpected input', () => {
  it('has no effect: an early wake, or the result of an unknown handshake', () => {
    const mesh = formedMesh(2, 1);
    const { revision, nextWakeAt } = mesh.core('n0');
    const diff = diffFrom('n1', { delta: [recordOf({ version: EPOCH })] });
    const inputs: readonly Input[] = [
      { kind: 'wake' },
      { kind: 'heartbeatAnswered', exchange: 99_999, message: diff },
      { kind: 'diffAnswered', exchange: 99_999, message: diff },
      { kind: 'exchangeFailed', exchange: 99_999, reason: 'timeout' },
      { kind: 'resolved', target: 'nowhere:1', addresses: ['somewhere:1'] },
    ];
    for (const input of inputs) expect(effectsOf(mesh, 'n0', input)).toEqual([]);
    expect(mesh.core('n0').revision).toBe(revision);
    expect(mesh.core('n0').nextWakeAt).toBe(nextWakeAt);
  });

  it('has no effect: a repeated failure of one handshake', () => {
    const mesh = formedMesh(2, 1);
    const started: number[] = [];
    mesh.watch = (name, effect) => {
      if (name === 'n0' && effect.kind === 'sendHeartbeat') started.push(effect.exchange);
    };
    mesh.run(5_000);
    expect(started.length).toBeGreaterThan(1);
    for (const exchange of started) {
      for (let time = 0; time < 20; time += 1)
        mesh.poke('n0', { kind: 'exchangeFailed', exchange, reason: 'unreachable' });
    }
    mesh.run(10_000);
    expect(mesh.state('n0', 'n1')).toBe('HEALTHY');
  });
});
