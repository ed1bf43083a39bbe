import { describe, expect, it } from 'vitest';
import { nodeId, unixMillis, type Version } from '../../../src/base/brands.ts';
import type { GossipConfig } from '../../../src/gossip/contract/config.ts';
import type { GossipEvent } from '../../../src/gossip/contract/event.ts';
import { Fingerprint } from '../../../src/store/fingerprint.ts';
import { DigestEntry } from '../../../src/store/record.ts';
import { receivedBroadcast } from '../../helpers/gossip/inputs.ts';
import { EPOCH, formedMesh, VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { digestOf, type RecordOptions, recordOf } from '../../helpers/store/records.ts';

const DAY = 24 * 3_600_000;

/** A node `a`, one second after its start, and its version then. */
function singleNode(config: Partial<GossipConfig> = {}): { readonly mesh: VirtualMesh; readonly version: Version } {
  const mesh = new VirtualMesh();
  mesh.start('a', { config });
  mesh.run(1_000);
  return { mesh, version: mesh.core('a').ownVersion };
}

/** `a` receives a heartbeat with this record of itself in the digest. */
function claim(mesh: VirtualMesh, options: RecordOptions): void {
  const record = recordOf({ id: 'a', address: 'a:1', ...options });
  mesh.poke('a', {
    kind: 'heartbeatReceived',
    call: -1,
    message: { source: nodeId('b'), mesh: 'default', sentAt: unixMillis(EPOCH), digest: digestOf([record]) },
  });
}

function eventsOf<Kind extends GossipEvent['kind']>(mesh: VirtualMesh, kind: Kind): readonly GossipEvent[] {
  return mesh.events('a').filter((event) => event.kind === kind);
}

describe('a node', () => {
  it('starts with the current time as its version', () => {
    const { version } = singleNode();
    expect(version).toBe(EPOCH);
  });

  it('raises its version with every metadata change, even within one millisecond', () => {
    const { mesh, version } = singleNode();
    mesh.relabel('a', 'one');
    const first = mesh.core('a').ownVersion;
    mesh.relabel('a', 'two');
    expect(first).toBe(EPOCH + mesh.now);
    expect(first).toBeGreaterThan(version);
    expect(mesh.core('a').ownVersion).toBe(first + 1);
    expect(mesh.text('a', 'a')).toBe('two');
  });

  it.each(['SUSPECTED_DEAD', 'DEAD'] as const)('refutes that it is %s', (state) => {
    const { mesh, version } = singleNode();
    claim(mesh, { version, state });
    expect(mesh.core('a').ownVersion).toBe(EPOCH + mesh.now);
    expect(mesh.core('a').ownVersion).toBeGreaterThan(version);
    expect(eventsOf(mesh, 'refuted')).toEqual([{ kind: 'refuted', version: mesh.core('a').ownVersion, of: state }]);
    expect(mesh.state('a', 'a')).toBe('HEALTHY');
  });

  it.each([3, 100])('refutes a record with its own version and other metadata (%i nodes)', (size) => {
    const mesh = formedMesh(size);
    mesh.run(3_000);
    const { version = 0, address = '' } = mesh.shown('n0', 'n1') ?? {};
    for (const metadata of ['lie', 'another', 'and another']) {
      const delta = [recordOf({ id: 'n1', version, address, metadata })];
      const message = { source: nodeId('liar'), mesh: 'default', delta, digest: new Map(), pushOnly: true };
      mesh.poke('n0', { kind: 'diffReceived', call: -1, message });
    }
    expect(mesh.text('n0', 'n1')).not.toBe('n1');
    expect(mesh.runUntil(() => mesh.ids().every((id) => mesh.text(id, 'n1') === 'n1'), 2_000)).toBeDefined();
  });

  it.each([{}, { replicated: true } as const])(
    'neither refutes nor resends its record for a digest without hashes: %j',
    (config) => {
      const { mesh, version } = singleNode(config);
      // A replica withholds its record until it has met another member.
      mesh.start('c', { join: ['a:1'] });
      mesh.run(6_000);
      const deltas: number[] = [];
      mesh.watch = (_name, effect) => {
        if (effect.kind === 'answerHeartbeat') deltas.push(effect.message.delta.filter(({ id }) => id === 'a').length);
      };
      const receive = (state: 'HEALTHY' | 'SUSPECTED_DEAD'): void => {
        const entry = new DigestEntry({ version, state, left: false, address: 'a:1' }, Fingerprint.NONE);
        const digest = new Map([[nodeId('a'), entry]]);
        const message = { source: nodeId('b'), mesh: 'default', sentAt: unixMillis(EPOCH), digest };
        mesh.poke('a', { kind: 'heartbeatReceived', call: -1, message });
      };
      receive('HEALTHY');
      expect(mesh.core('a').ownVersion).toBe(version);
      receive('SUSPECTED_DEAD');
      expect(mesh.core('a').ownVersion).toBeGreaterThan(version);
      expect(deltas).toEqual([0, 1]);
    },
  );

  it('asks a caller for its record if it is a replica that has reached nobody', () => {
    const { mesh } = singleNode({ replicated: true });
    mesh.run(20_000);
    const answers: unknown[] = [];
    mesh.watch = (_name, effect) => {
      if (effect.kind === 'answerHeartbeat')
        answers.push([effect.message.delta, effect.message.digest.get(nodeId('a'))?.version]);
    };
    claim(mesh, { version: EPOCH - 1_000 });
    expect(answers).toEqual([[[], 0]]);
  });

  it('refutes at most one report in each cycle, and the next one when the cycle ends', () => {
    const mesh = formedMesh(3);
    mesh.run(3_000);
    const reportedAgain = (): void => {
      const { ownVersion: version } = mesh.core('n1');
      const report = recordOf({ id: 'n1', version, address: 'n1:1', state: 'SUSPECTED_DEAD' });
      mesh.poke('n1', receivedBroadcast([report], 'n0'));
    };
    const before = mesh.core('n1').ownVersion;
    for (let count = 0; count < 100; count += 1) reportedAgain();
    const first = mesh.core('n1').ownVersion;
    expect(first).toBe(Math.max(before + 1, EPOCH + mesh.now));
    mesh.run(1_001);
    expect(mesh.core('n1').ownVersion).toBeGreaterThan(first);
    const second = mesh.core('n1').ownVersion;
    mesh.run(3_000);
    expect(mesh.core('n1').ownVersion).toBe(second);
  });

  it('publishes one version in each cycle while a peer reports it all the time', () => {
    const mesh = formedMesh(3);
    const versions = new Set<number>();
    for (let time = 0; time < 10_000; time += 10) {
      const { ownVersion: version } = mesh.core('n1');
      versions.add(version);
      const report = recordOf({ id: 'n1', version, address: 'n1:1', state: 'SUSPECTED_DEAD' });
      mesh.poke('n1', receivedBroadcast([report], 'n0'));
      mesh.run(10);
    }
    expect(versions.size).toBeLessThanOrEqual(12);
  });

  it('refutes a record with its own version and another address', () => {
    const { mesh, version } = singleNode();
    claim(mesh, { version, address: 'elsewhere:1' });
    expect(mesh.core('a').ownVersion).toBeGreaterThan(version);
  });

  it('does not react to a higher version in a digest if records are signed, and refutes a suspicion', () => {
    const { mesh, version } = singleNode({ signed: true });
    claim(mesh, { version: version + 500, state: 'DEAD' });
    expect(mesh.core('a').ownVersion).toBe(version);
    claim(mesh, { version, state: 'SUSPECTED_DEAD' });
    expect(mesh.core('a').ownVersion).toBeGreaterThan(version);
  });

  it.each([1, DAY / 2, DAY])(
    'replaces the record of its previous process, %i ms ahead, with a slightly higher version',
    (ahead) => {
      const { mesh } = singleNode();
      const seen = EPOCH + mesh.now + ahead;
      claim(mesh, { version: seen });
      expect(mesh.core('a').ownVersion).toBeGreaterThan(seen);
      expect(mesh.core('a').ownVersion).toBeLessThanOrEqual(seen + 1_000);
    },
  );

  it('does not choose the same version as another process that found the same old record', () => {
    const mesh = new VirtualMesh(3);
    mesh.start('b');
    mesh.start('c', { join: ['b:1'] });
    mesh.start('x', { join: ['b:1', 'c:1'] });
    mesh.run(5_000);
    mesh.kill('x');
    mesh.run(1_000);
    const processes: readonly (readonly [string, string])[] = [
      ['b', 'second life'],
      ['c', 'third life'],
    ];
    for (const [only, metadata] of processes) {
      mesh.reaches = (from, to) => from === to || [from, to].every((address) => [`${only}:1`, 'x:1'].includes(address));
      mesh.start('x', { join: [`${only}:1`], metadata, clockAhead: -3_600_000 });
      mesh.run(2_000);
      if (only === 'b') mesh.kill('x');
    }
    mesh.reaches = () => true;
    mesh.run(60_000);
    const seen = ['b', 'c', 'x'].map((observer) => mesh.text(observer, 'x'));
    expect(seen).toEqual(['third life', 'third life', 'third life']);
  });

  it('returns to the current time as its version after a claim of the highest possible version', () => {
    const { mesh } = singleNode();
    claim(mesh, { version: Number.MAX_SAFE_INTEGER });
    claim(mesh, { version: Number.MAX_SAFE_INTEGER - 1 });
    mesh.relabel('a', 'other');
    expect(mesh.core('a').ownVersion).toBe(EPOCH + mesh.now);
  });

  it.each(['HEALTHY', 'SUSPECTED_DEAD', 'DEAD'] as const)(
    'does not refute an older version of itself that is %s',
    (state) => {
      const { mesh, version } = singleNode();
      claim(mesh, { version: version - 1, state });
      claim(mesh, { version });
      expect(mesh.core('a').ownVersion).toBe(version);
      expect(eventsOf(mesh, 'refuted')).toEqual([]);
    },
  );

  it('refutes a suspicion within the handshake that reports it', () => {
    const mesh = formedMesh(2, 1);
    const held = mesh.shown('n0', 'n1');
    const suspicion = recordOf({
      id: 'n1',
      version: held?.version ?? 0,
      address: held?.address ?? '',
      state: 'SUSPECTED_DEAD',
    });
    let answer: unknown;
    mesh.watch = (name, effect) => {
      if (name === 'n1' && effect.kind === 'answerHeartbeat' && effect.call === -7) answer = effect.message.delta;
    };
    const message = { source: nodeId('n0'), mesh: 'default', sentAt: unixMillis(EPOCH), digest: digestOf([suspicion]) };
    mesh.poke('n1', { kind: 'heartbeatReceived', call: -7, message });
    expect(answer).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ id: 'n1', state: 'HEALTHY', version: mesh.core('n1').ownVersion }),
      ]),
    );
    expect(mesh.core('n1').ownVersion).toBeGreaterThan(suspicion.version);
  });
});
