import { describe, expect, it } from 'vitest';
import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import { compareClaims, type Digest, type HashedClaim, type MemberRecord } from '../../../src/store/record.ts';
import { effectsOf, receivedBroadcast, receivedHeartbeat } from '../../helpers/gossip/inputs.ts';
import { RelayedMesh } from '../../helpers/gossip/relayed-mesh.ts';
import { EPOCH, formedMesh, type VirtualMesh, vanish } from '../../helpers/gossip/virtual-mesh.ts';
import { digestOf, type RecordOptions, recordOf } from '../../helpers/store/records.ts';

/** A mesh of three whose `n0` has been cut off for 20 s and shows the others DEAD by a local verdict. */
function cutOff(): VirtualMesh {
  const mesh = formedMesh(3, 1);
  mesh.reaches = (from, to) => from !== 'n0:1' && to !== 'n0:1';
  mesh.run(20_000);
  mesh.changes.length = 0;
  return mesh;
}

function held(mesh: VirtualMesh, options: RecordOptions): MemberRecord {
  const { version = 0, address = '' } = mesh.shown('n0', 'n2') ?? {};
  return recordOf({ id: 'n2', version, address, ...options });
}

/** `n0` receives a heartbeat of `n1` with this record in the digest. */
function receiveDigest(mesh: VirtualMesh, record: MemberRecord): void {
  mesh.poke('n0', {
    kind: 'heartbeatReceived',
    call: -1,
    message: { source: nodeId('n1'), mesh: 'default', sentAt: unixMillis(EPOCH), digest: digestOf([record]) },
  });
}

/** The digests that `n0` sends to others from now on. */
function digestsSent(mesh: VirtualMesh): readonly Digest[] {
  const sent: Digest[] = [];
  mesh.watch = (name, effect) => {
    if (name === 'n0' && effect.kind === 'sendHeartbeat' && effect.address !== 'n2:1') sent.push(effect.message.digest);
  };
  return sent;
}

function statesOfN2(mesh: VirtualMesh): readonly (string | undefined)[] {
  return mesh.changes.filter(({ observer, id }) => observer === 'n0' && id === 'n2').map(({ to }) => to);
}

describe('a local verdict', () => {
  it('keeps the member out of the digests for others', () => {
    const mesh = cutOff();
    const sent = digestsSent(mesh);
    mesh.run(5_000);
    expect(sent.length).toBeGreaterThan(0);
    const n2 = nodeId('n2');
    expect(sent.filter((digest) => digest.has(n2))).toEqual([]);
  });

  it('ends when a peer lists the member as HEALTHY', () => {
    const mesh = cutOff();
    receiveDigest(mesh, held(mesh, {}));
    expect(mesh.state('n0', 'n2')).toBe('HEALTHY');
    expect(mesh.state('n0', 'n1')).toBe('HEALTHY');
  });

  it('becomes a suspicion when the first contact does not list the member', () => {
    const mesh = cutOff();
    receiveDigest(mesh, recordOf({ id: 'n1', version: EPOCH }));
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
  });

  it.each([
    ['older', -1, 'HEALTHY'],
    ['suspected', 0, 'SUSPECTED_DEAD'],
    ['dead', 0, 'DEAD'],
  ] as const)('becomes a suspicion when the record of the first contact is %s', (_case, newer, state) => {
    const mesh = cutOff();
    const { version } = held(mesh, {});
    receiveDigest(mesh, held(mesh, { version: version + newer, state }));
    expect(statesOfN2(mesh)).toEqual(['SUSPECTED_DEAD']);
  });

  it('is replaced by a graceful leave, which the node then has in its digests', () => {
    const mesh = cutOff();
    const leave = held(mesh, { version: EPOCH + mesh.now, state: 'DEAD', left: true });
    mesh.poke('n0', receivedBroadcast([leave], 'n1'));
    const sent = digestsSent(mesh);
    mesh.run(3_000);
    const claims: readonly (HashedClaim | undefined)[] = sent.map((digest) => digest.get(nodeId('n2')));
    expect(claims.length).toBeGreaterThan(0);
    for (const claim of claims) expect(claim === undefined ? -1 : compareClaims(claim, leave)).toBe(0);
  });
});

/** The members whose records a node sends to a peer that lists an older version of `id` as HEALTHY. */
function sentForOlderVersion(mesh: VirtualMesh, name: string, peer: string, id: string): readonly string[] {
  const { version = 0, address = '' } = mesh.shown(name, id) ?? {};
  const digest = digestOf([recordOf({ id, version: version - 1, address })]);
  const effects = effectsOf(mesh, name, receivedHeartbeat(peer, { digest }));
  const records = effects.flatMap((effect) => (effect.kind === 'answerHeartbeat' ? effect.message.delta : []));
  return records.map((record) => record.id);
}

describe('a peer that lists an older version of a member with a local verdict', () => {
  it('gets the record of a suspected orphan, whose failure the node will never report', () => {
    const mesh = RelayedMesh.of({ r: 1, x: 2, o: 1 });
    vanish(mesh, 'r0');
    expect(mesh.runUntil(() => mesh.state('x0', 'o0') === 'SUSPECTED_DEAD', 60_000)).toBeDefined();
    expect(sentForOlderVersion(mesh, 'x0', 'x1', 'o0')).toContain('o0');
  });

  it('does not get the record of a suspect whose failure the node detects itself', () => {
    const mesh = cutOff();
    expect(sentForOlderVersion(mesh, 'n0', 'n1', 'n2')).toEqual(['n0', 'n1']);
    expect(mesh.state('n0', 'n2')).toBe('SUSPECTED_DEAD');
  });
});

describe('a node in a mesh with certificates', () => {
  it('shows the others HEALTHY again after an isolation, when they have answered', () => {
    const mesh = formedMesh(10, 1, { signed: true });
    mesh.reaches = (from, to) => from !== 'n0:1' && to !== 'n0:1';
    mesh.run(60_000);
    expect(mesh.members('n0').filter(({ state }) => state === 'DEAD')).toHaveLength(9);
    mesh.reaches = () => true;
    expect(mesh.runUntil(() => mesh.agreed(), 5_000)).toBeDefined();
  });
});

describe('in a mesh of three with certificates, a compromised member', () => {
  it.each([1, 2, 4, 5, 6, 7, 11])('that speaks only every %i s can not keep a dead one HEALTHY', (pause) => {
    const mesh = formedMesh(3, 1, { signed: true });
    const alive = held(mesh, {});
    mesh.kill('n2');
    mesh.reaches = (from, to) => from !== 'n1:1' && to !== 'n1:1';
    const shown = new Set<string | undefined>();
    for (let at = 0; at < 60; at += pause) {
      mesh.run(pause * 1_000);
      receiveDigest(mesh, alive);
      if (at >= 16) shown.add(mesh.state('n0', 'n2'));
    }
    expect(shown).not.toContain('HEALTHY');
  });
});

describe('two silent cycles', () => {
  it('delay the detection of a crash, but do not reset the failure count', () => {
    const mesh = formedMesh(3, 11);
    mesh.kill('n2');
    const killed = mesh.now;
    mesh.run(6_200);
    mesh.reaches = () => false;
    mesh.run(2_200);
    mesh.reaches = () => true;
    mesh.runUntil(() => ['n0', 'n1'].every((id) => mesh.state(id, 'n2') === 'DEAD'), 60_000);
    expect(mesh.now - killed).toBeLessThan(15_000);
  });
});
