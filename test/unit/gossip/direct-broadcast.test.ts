// @module-tag long
import { assert, describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import type { Diff } from '../../../src/gossip/contract/messages.ts';
import type { MemberRecord } from '../../../src/store/record.ts';
import { diffFrom, type NodeEffect, ofKind } from '../../helpers/gossip/inputs.ts';
import { EPOCH, formedMesh, type VirtualMesh, vanish } from '../../helpers/gossip/virtual-mesh.ts';
import { type RecordOptions, recordOf } from '../../helpers/store/records.ts';

/** A mesh in which each node has contacted all others. */
function connectedMesh(nodes = 12): VirtualMesh {
  const mesh = formedMesh(nodes);
  mesh.run(nodes * 6_000);
  return mesh;
}

/** The broadcast messages that an action causes within 100 ms. */
function broadcastsOf(mesh: VirtualMesh, action: () => void): readonly Diff[] {
  const effects: NodeEffect[] = [];
  mesh.watch = (by, effect) => effects.push({ at: mesh.now, by, effect });
  action();
  mesh.run(100);
  return ofKind('sendDiff', effects).flatMap(({ effect: { message } }) => (message.pushOnly ? [message] : []));
}

function updatesDirectly(mesh: VirtualMesh, name = 'n7'): boolean {
  const [first] = broadcastsOf(mesh, () => mesh.relabel(name, `at ${mesh.now}`));
  expect(first?.source).toBe(name);
  return first?.directPeers !== undefined;
}

/** True if n0 relays a record that n7 claims to have sent to so many peers. */
function relays(mesh: VirtualMesh, record: MemberRecord, directPeers: number): boolean {
  const sent = broadcastsOf(mesh, () => receive(mesh, record, { directPeers }));
  return sent.some(({ source, delta }) => source === 'n0' && delta.includes(record));
}

function suspicionOf(mesh: VirtualMesh, id: string): MemberRecord {
  const record = mesh.core('n0').record(nodeId(id));
  assert.isDefined(record);
  return record.suspected();
}

function freshRecord(mesh: VirtualMesh, id: string, options: Partial<RecordOptions> = {}): MemberRecord {
  return recordOf({ id, address: `${id}:1`, version: EPOCH + mesh.now, ...options });
}

/** n0 receives a record, by default in an ordinary broadcast of n7. */
function receive(mesh: VirtualMesh, record: MemberRecord, fields: Partial<Diff> = {}): void {
  const message = diffFrom('n7', { delta: [record], pushOnly: true, ...fields });
  mesh.poke('n0', { kind: 'diffReceived', call: -1, message });
}

/** n0 receives a record in a handshake that its member has started. */
function introduce(mesh: VirtualMesh, record: MemberRecord): void {
  receive(mesh, record, { source: record.id, pushOnly: false });
}

function cutLink(mesh: VirtualMesh): void {
  mesh.reaches = (from, to) => [from, to].toSorted().join() !== 'n3:1,n7:1';
}

describe('direct broadcast: one message for each peer', () => {
  it.each([
    ['an update', (mesh: VirtualMesh) => mesh.relabel('n7', 'changed'), 'n7'],
    ['a graceful leave', (mesh: VirtualMesh) => mesh.leave('n7'), 'n7'],
    ['a newcomer', (mesh: VirtualMesh) => mesh.start('late', { join: ['n7:1'] }), 'late'],
  ])('brings %s to all nodes', (_, change, subject) => {
    const mesh = connectedMesh();
    const before = mesh.shown('n0', subject)?.version ?? 0;
    const sent = broadcastsOf(mesh, () => change(mesh));
    expect(sent.map(({ source }) => source)).toEqual(Array.from({ length: 11 }, () => 'n7'));
    for (const name of mesh.ids()) expect(mesh.shown(name, subject)?.version).toBeGreaterThan(before);
  });

  it('a node that leaves waits until each peer has answered or failed', () => {
    const mesh = connectedMesh();
    vanish(mesh, 'n3');
    mesh.leave('n7');
    mesh.run(500);
    expect(mesh.leftAt('n7')).toBeUndefined();
    mesh.run(600);
    expect(mesh.leftAt('n7')).toBeDefined();
  });

  it('a leave that no peer has received is sent again', () => {
    const mesh = connectedMesh();
    vanish(mesh, 'n7');
    mesh.leave('n7');
    mesh.run(1_500);
    mesh.reaches = () => true;
    mesh.runUntil(() => mesh.leftAt('n7') !== undefined, 5_000);
    mesh.kill('n7');
    mesh.run(1_000);
    expect(mesh.shown('n0', 'n7')?.left).toBe(true);
  });

  it('a peer that misses it gets the record by anti-entropy within two cycles', () => {
    const mesh = connectedMesh();
    cutLink(mesh);
    expect(updatesDirectly(mesh)).toBe(true);
    mesh.run(2_000);
    expect(mesh.text('n3', 'n7')).toBe(mesh.text('n7', 'n7'));
  });
});

describe('direct broadcast: only in a small, healthy mesh', () => {
  it.each([
    [4, false],
    [5, true],
    [65, true],
    [66, false],
  ])('with %i nodes: %s', (nodes, isDirect) => {
    expect(updatesDirectly(connectedMesh(nodes), 'n0')).toBe(isDirect);
  });

  it('not after a call to a peer has failed, until one succeeds', () => {
    const mesh = connectedMesh();
    cutLink(mesh);
    mesh.relabel('n7', 'first');
    mesh.run(3_000);
    expect(updatesDirectly(mesh)).toBe(false);
    mesh.reaches = () => true;
    mesh.run(70_000);
    expect(updatesDirectly(mesh)).toBe(true);
  });

  it.each([
    [8, true],
    [9, false],
  ])('after %i connections have ended: %s', (count, isDirect) => {
    const mesh = connectedMesh();
    // n0 would connect to its successor n1 again at once.
    for (let peer = 2; peer < 2 + count; peer += 1) mesh.poke('n0', { kind: 'disconnected', address: `n${peer}:1` });
    expect(updatesDirectly(mesh, 'n0')).toBe(isDirect);
  });

  it('not while a peer is suspected', () => {
    const mesh = connectedMesh();
    mesh.pause('n3');
    receive(mesh, suspicionOf(mesh, 'n3'));
    mesh.run(300);
    expect(updatesDirectly(mesh, 'n0')).toBe(false);
  });

  it('not from an overloaded node', () => {
    const mesh = connectedMesh();
    mesh.timerDelay = 60;
    mesh.run(20_000);
    expect(updatesDirectly(mesh)).toBe(false);
  });
});

describe('direct broadcast: only for updates, leaves and newcomers', () => {
  const changes: Readonly<Record<string, (mesh: VirtualMesh) => void>> = {
    'a newcomer that broadcasts its record itself': (mesh) =>
      receive(mesh, freshRecord(mesh, 'late'), { source: nodeId('late') }),
    'the update of a known member in a handshake': (mesh) => introduce(mesh, freshRecord(mesh, 'n7')),
    'an update together with that of a peer': (mesh) => {
      receive(mesh, freshRecord(mesh, 'n7'));
      mesh.relabel('n0', 'changed');
    },
    'an update that replaces a waiting refutation': (mesh) => {
      receive(mesh, suspicionOf(mesh, 'n0'));
      mesh.relabel('n0', 'changed');
    },
    'a newcomer that has left again': (mesh) => {
      introduce(mesh, freshRecord(mesh, 'late'));
      mesh.run(1);
      const leave = freshRecord(mesh, 'late', { state: 'DEAD', left: true });
      receive(mesh, leave, { source: leave.id, directPeers: 99 });
    },
    'several newcomers with large records': (mesh) => {
      for (const id of ['a', 'b', 'c']) introduce(mesh, freshRecord(mesh, id, { metadata: 'x'.repeat(8_000) }));
    },
  };

  it.each(Object.entries(changes))('not for %s', (_, change) => {
    const mesh = connectedMesh();
    const [first] = broadcastsOf(mesh, () => change(mesh));
    expect(first?.source).toBe('n0');
    expect(first?.directPeers).toBeUndefined();
  });
});

describe('direct broadcast: a receiver still relays', () => {
  it.each([
    ['n7', 11, false],
    ['n7', 10, true],
    ['late', 12, false],
    ['late', 11, true],
  ])('if it knows more peers than the sender: record of %s, sent to %i: %s', (id, directPeers, isRelayed) => {
    const mesh = connectedMesh();
    expect(relays(mesh, freshRecord(mesh, id), directPeers)).toBe(isRelayed);
  });

  it('a suspicion of a member that it does not know', () => {
    const mesh = connectedMesh();
    expect(relays(mesh, freshRecord(mesh, 'late').suspected(), 12)).toBe(true);
  });

  it('the return of a member of which it has a tombstone', () => {
    const mesh = connectedMesh();
    mesh.kill('n3');
    mesh.run(80_000);
    expect(mesh.core('n0').tombstoneCount).toBe(1);
    expect(relays(mesh, freshRecord(mesh, 'n3'), 11)).toBe(true);
  });

  it('a suspicion, so that the suspect can refute it', () => {
    const mesh = connectedMesh();
    expect(relays(mesh, suspicionOf(mesh, 'n3'), 11)).toBe(true);
    mesh.run(2_000);
    expect(mesh.state('n0', 'n3')).toBe('HEALTHY');
  });
});
