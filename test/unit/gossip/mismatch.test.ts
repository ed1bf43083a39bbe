import { describe, expect, it } from 'vitest';
import { millis, nodeId, type Version } from '../../../src/base/brands.ts';
import type { MemberRecord } from '../../../src/store/record.ts';
import { receivedBroadcast } from '../../helpers/gossip/inputs.ts';
import { EPOCH, formedMesh, VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { type RecordOptions, recordOf, textOf } from '../../helpers/store/records.ts';

const VERSION = EPOCH as Version;
const NEWER = EPOCH + 1;

/** A mesh that compares digests, and one that compares the fingerprints of buckets. */
const SIZES = [5, 70];

/** No broadcasts; `a` contacts all members in each cycle; dead members become tombstones at once. */
const CONFIG = { eagerWindow: millis(3_600_000), deadRetention: millis(1), randomContacts: 100 };

/** Two nodes that hold the same records of `size` members. The other members do not run. */
function agreedPair(size: number): VirtualMesh {
  const mesh = new VirtualMesh(size);
  mesh.start('a', { config: CONFIG });
  mesh.start('b', { config: { ...CONFIG, randomContacts: 1 }, join: ['a:1'] });
  mesh.run(1_500);
  const others = Array.from({ length: size - 2 }, (_, index) => recordOf({ id: `m${index}`, version: VERSION }));
  for (const name of ['a', 'b']) mesh.poke(name, receivedBroadcast(others));
  // After 4 s a peer may report them, and after 5 s these nodes do so themselves.
  mesh.run(3_000);
  expect(isInSyncWithin(mesh, 1_000)).toBe(true);
  return mesh;
}

/** Runs for some time. Returns whether a handshake of `a` with `b` was in sync. */
function isInSyncWithin(mesh: VirtualMesh, ms: number): boolean {
  const before = mesh.events('b').length;
  mesh.run(ms);
  return mesh
    .events('b')
    .slice(before)
    .some((event) => event.kind === 'handshakeFinished' && event.side === 'server' && event.inSync);
}

function heldBy(mesh: VirtualMesh, name: string, size: number): readonly string[] {
  const ids = ['a', 'b', ...Array.from({ length: size }, (_, index) => `m${index}`)];
  const records = ids.map((id): MemberRecord | undefined => mesh.core(name).record(nodeId(id)));
  return records.flatMap((record) => (record === undefined ? [] : [textOf(record)]));
}

const suspected: RecordOptions = { id: 'm0', version: VERSION, state: 'SUSPECTED_DEAD' };
const left: RecordOptions = { id: 'm0', version: VERSION, state: 'DEAD', left: true };
const newer: RecordOptions = { id: 'm0', version: NEWER, metadata: 'new' };
const otherNewer: RecordOptions = { id: 'm2', version: NEWER, metadata: 'new' };
const unknown: RecordOptions = { id: 'm69', version: VERSION };

interface Mismatch {
  readonly name: string;
  readonly a?: RecordOptions;
  readonly b?: RecordOptions;
}

const MISMATCHES: readonly Mismatch[] = [
  { name: 'the caller has a newer record', a: newer },
  { name: 'the other has a newer record', b: newer },
  { name: 'each has a newer record', a: newer, b: otherNewer },
  { name: 'the caller has a newer record, and the other a suspicion at the older version', a: newer, b: suspected },
  { name: 'the other has a newer record, and the caller a suspicion at the older version', a: suspected, b: newer },
  { name: 'the caller has a suspicion', a: suspected },
  { name: 'the other has a suspicion', b: suspected },
  { name: 'the caller has a tombstone, and the other a HEALTHY record', a: left },
  { name: 'the other has a tombstone, and the caller a HEALTHY record', b: left },
  { name: 'the caller has a tombstone, and the other a newer version', a: left, b: newer },
  { name: 'the other has a tombstone, and the caller a newer version', a: newer, b: left },
  { name: 'the caller has one more member', a: unknown },
  { name: 'the other has one more member', b: unknown },
];

describe.each(SIZES)('two nodes in a mesh of %i hold the same records after a handshake, although', (size) => {
  it.each(MISMATCHES)('$name', ({ a, b }) => {
    const mesh = agreedPair(size);
    if (a !== undefined) mesh.poke('a', receivedBroadcast([recordOf(a)]));
    if (b !== undefined) mesh.poke('b', receivedBroadcast([recordOf(b)]));
    expect(heldBy(mesh, 'a', 70)).not.toEqual(heldBy(mesh, 'b', 70));
    mesh.run(1_000);
    expect(heldBy(mesh, 'a', 70)).toEqual(heldBy(mesh, 'b', 70));
  });
});

describe.each(SIZES)('an isolated node in a mesh of %i', (size) => {
  it('agrees with the others after it reconnects, so that all its handshakes are in sync', () => {
    const mesh = formedMesh(size, 3);
    mesh.reaches = (from, to) => from !== 'n0:1' && to !== 'n0:1';
    mesh.run(8_000);
    mesh.kill('n1');
    mesh.relabel('n2', 'meanwhile');
    mesh.start('late', { join: ['n2:1'] });
    mesh.run(14_000);
    expect(mesh.members('n0').some(({ state }) => state === 'DEAD')).toBe(true);
    mesh.reaches = () => true;
    const same = (): boolean =>
      mesh.ids().every((name) => mesh.text(name, 'n2') === 'meanwhile' && mesh.state(name, 'n1') === 'DEAD') &&
      mesh.ids().every((name) => mesh.ids().every((id) => mesh.state(name, id) === 'HEALTHY'));
    // No peer reports the death, because its digest does not list the dead member. It detects the death itself.
    expect(mesh.runUntil(same, 20_000, 500)).toBeDefined();
    mesh.run(2_000);
    const before = mesh.events('n0').length;
    mesh.run(2_000);
    const handshakes = mesh
      .events('n0')
      .slice(before)
      .flatMap((event) => (event.kind === 'handshakeFinished' ? [event.inSync] : []));
    expect(handshakes.length).toBeGreaterThan(3);
    expect(new Set(handshakes)).toEqual(new Set([true]));
  });
});
