import { describe, expect, it } from 'vitest';
import { millis, nodeId } from '../../../src/base/brands.ts';
import type { Heartbeat } from '../../../src/gossip/contract/messages.ts';
import { BUCKETS, bucketOf, Fingerprint } from '../../../src/store/fingerprint.ts';
import {
  diffFrom,
  effectsDuring,
  effectsOf,
  ofKind,
  receivedBroadcast,
  receivedHeartbeat,
} from '../../helpers/gossip/inputs.ts';
import { EPOCH, formedMesh, type VirtualMesh } from '../../helpers/gossip/virtual-mesh.ts';
import { digestOf, recordOf } from '../../helpers/store/records.ts';

/** No broadcast is sent, so records spread by handshakes only. */
const NO_BROADCASTS = { eagerWindow: millis(3_600_000) };
const OTHER = new Fingerprint(1, 1);

function detailOf({ digest, buckets }: Heartbeat): string {
  if (digest.size > 0) return 'digest';
  return buckets === undefined ? 'fingerprint' : 'buckets';
}

describe('a quiet mesh', () => {
  it.each([3, 100])('of %i nodes sends only fingerprints', (size) => {
    const mesh = formedMesh(size);
    mesh.run(2_000);
    const effects = effectsDuring(mesh, 4_000);
    const heartbeats = ofKind('sendHeartbeat', effects);
    expect(heartbeats.length).toBeGreaterThan(size * 2);
    expect(new Set(heartbeats.map(({ effect }) => detailOf(effect.message)))).toEqual(new Set(['fingerprint']));
    expect(ofKind('sendDiff', effects)).toEqual([]);
    for (const { effect } of ofKind('answerHeartbeat', effects)) {
      const { inSync, delta, digest } = effect.message;
      expect([inSync, delta.length, digest.size]).toEqual([true, 0, 0]);
    }
  });
});

/** All effects until all nodes hold a metadata change of `n5`. */
function spreadChange(size: number): {
  readonly mesh: VirtualMesh;
  readonly effects: ReturnType<typeof effectsDuring>;
} {
  const mesh = formedMesh(size, 1, NO_BROADCASTS);
  mesh.run(3_000);
  mesh.relabel('n5', 'changed');
  const effects = effectsDuring(mesh, 6_000);
  expect(mesh.ids().filter((name) => mesh.text(name, 'n5') !== 'changed')).toEqual([]);
  return { mesh, effects };
}

describe('a member shown DEAD', () => {
  it('is sent only fingerprints until it answers, and then a digest with its own record', () => {
    const mesh = formedMesh(5);
    mesh.reaches = (from, to) => from.startsWith('n4:') === to.startsWith('n4:');
    mesh.run(20_000);
    expect(mesh.state('n0', 'n4')).toBe('DEAD');
    const attempts = ofKind('sendHeartbeat', effectsDuring(mesh, 10_000)).filter(
      ({ by, effect }) => by !== 'n4' && effect.address.startsWith('n4:'),
    );
    expect(attempts.length).toBeGreaterThan(20);
    expect(new Set(attempts.map(({ effect }) => detailOf(effect.message)))).toEqual(new Set(['fingerprint']));
    const last = attempts.at(-1);
    const answer = diffFrom('n4', { fingerprint: OTHER });
    const exchange = last?.effect.exchange ?? -1;
    const more = effectsOf(mesh, last?.by ?? 'n0', { kind: 'heartbeatAnswered', exchange, message: answer });
    const [heartbeat] = more.flatMap((effect) => (effect.kind === 'sendHeartbeat' ? [effect.message] : []));
    expect(heartbeat?.digest.get(nodeId('n4'))?.state).toBe('DEAD');
    expect(heartbeat?.digest.size).toBe(5);
  });
});

describe('a change', () => {
  it('in a mesh of 100 costs a handshake one bucket, not a full digest', () => {
    const { mesh, effects } = spreadChange(100);
    const inBucket = mesh.ids().filter((id) => bucketOf(id) === bucketOf('n5')).length;
    expect(inBucket).toBeLessThan(12);
    const heartbeats = ofKind('sendHeartbeat', effects);
    expect(new Set(heartbeats.map(({ effect }) => detailOf(effect.message)))).toEqual(
      new Set(['fingerprint', 'buckets']),
    );
    const scoped = ofKind('answerHeartbeat', effects).filter(({ effect }) => effect.message.scope !== undefined);
    expect(scoped.length).toBeGreaterThan(0);
    for (const { effect } of scoped) {
      expect(effect.message.scope).toBe((2 ** bucketOf('n5')) >>> 0);
      // The members of the bucket, and the one that the answer is for.
      expect(effect.message.digest.size).toBeLessThanOrEqual(inBucket + 1);
    }
    const diffs = ofKind('sendDiff', effects);
    expect(diffs.length).toBeGreaterThan(0);
    for (const { effect } of diffs) {
      expect(effect.message.delta.map(({ id }) => id).filter((id) => id !== 'n5')).toEqual([]);
      expect(effect.message.digest.size).toBeLessThanOrEqual(inBucket + 1);
    }
  });

  it('in a mesh of fewer than 64 costs a digest', () => {
    const { effects } = spreadChange(63);
    const details = ofKind('sendHeartbeat', effects).map(({ effect }) => detailOf(effect.message));
    expect(new Set(details)).toEqual(new Set(['fingerprint', 'digest']));
  });

  it('costs nothing more once all nodes have it', () => {
    const { mesh } = spreadChange(100);
    mesh.run(2_000);
    const details = ofKind('sendHeartbeat', effectsDuring(mesh, 5_000)).map(({ effect }) => detailOf(effect.message));
    expect(new Set(details)).toEqual(new Set(['fingerprint']));
  });
});

describe('one comparison per cycle', () => {
  it('is the limit for each of 100 nodes while broadcasts are under way', () => {
    const mesh = formedMesh(100);
    mesh.run(3_000);
    const relabelFor = (turns: number): ReturnType<typeof effectsDuring> =>
      Array.from({ length: turns }, (_, turn) => {
        mesh.relabel(`n${turn}`, `${mesh.now}`);
        return effectsDuring(mesh, 50);
      }).flat();
    relabelFor(20);
    const effects = relabelFor(40);
    const compared = ofKind('sendHeartbeat', effects).filter(
      ({ effect }) => detailOf(effect.message) !== 'fingerprint',
    );
    expect(compared.length).toBeGreaterThan(50);
    // At most three cycles of a node start within two seconds.
    for (const name of mesh.ids()) expect(compared.filter(({ by }) => by === name).length).toBeLessThanOrEqual(3);
  });
});

describe('a heartbeat without a fingerprint', () => {
  it('is answered with the records that its digest lacks', () => {
    const mesh = formedMesh(3);
    mesh.run(3_000);
    const answer = effectsOf(mesh, 'n0', receivedHeartbeat('stranger')).find(({ kind }) => kind === 'answerHeartbeat');
    const ids = answer?.kind === 'answerHeartbeat' ? answer.message.delta.map(({ id }) => id) : [];
    expect(ids.toSorted()).toEqual(['n0', 'n1', 'n2']);
  });
});

/** A handshake that `n0` has just started. Its messages are lost, so that the test can answer in place of the peer. */
function startedHandshake(size: number): {
  readonly mesh: VirtualMesh;
  readonly exchange: number;
  readonly peer: string;
} {
  const mesh = formedMesh(size, 1, { randomContacts: 1 });
  mesh.run(5_000);
  mesh.reaches = () => false;
  const sent = ofKind('sendHeartbeat', effectsDuring(mesh, 1_100)).find(({ by }) => by === 'n0');
  if (sent === undefined) throw new Error('n0 called nobody');
  expect(detailOf(sent.effect.message)).toBe('fingerprint');
  return { mesh, exchange: sent.effect.exchange, peer: sent.effect.address.replace(':1', '') };
}

describe('a peer that answers fingerprints without content', () => {
  it.each([
    [3, ['fingerprint', 'digest']],
    [70, ['fingerprint', 'buckets', 'digest']],
  ])('is sent more detail in a mesh of %i, and finally all records, once: %j', (size, expected) => {
    const { mesh, exchange, peer } = startedHandshake(size);
    const nothing = diffFrom(peer, { fingerprint: OTHER });
    const details = ['fingerprint'];
    let sentIds: readonly string[] = [];
    for (let answers = 0; answers < 10 && sentIds.length === 0; answers += 1) {
      const effects = effectsOf(mesh, 'n0', { kind: 'heartbeatAnswered', exchange, message: nothing });
      for (const effect of effects) {
        if (effect.kind === 'sendHeartbeat' && effect.exchange === exchange) details.push(detailOf(effect.message));
        if (effect.kind === 'sendDiff' && effect.exchange === exchange)
          sentIds = effect.message.delta.map(({ id }) => id);
      }
    }
    expect(sentIds.length).toBe(size);
    expect(details).toEqual(expected);
    const finished = effectsOf(mesh, 'n0', { kind: 'diffAnswered', exchange, message: diffFrom(peer) });
    expect(finished).toMatchObject([{ kind: 'event', event: { kind: 'handshakeFinished', inSync: false } }]);
    expect(effectsOf(mesh, 'n0', { kind: 'heartbeatAnswered', exchange, message: nothing })).toEqual([]);
  });
});

describe('a heartbeat whose fingerprints differ', () => {
  it('is answered without content if it lacks buckets, so that the sender sends its digest', () => {
    const mesh = formedMesh(3);
    const few = Array.from({ length: BUCKETS - 1 }, () => OTHER);
    for (const fields of [{ fingerprint: OTHER }, { fingerprint: OTHER, buckets: few }]) {
      const answer = effectsOf(mesh, 'n0', receivedHeartbeat('n1', fields)).find(
        ({ kind }) => kind === 'answerHeartbeat',
      );
      const message = answer?.kind === 'answerHeartbeat' ? answer.message : undefined;
      expect(message).toMatchObject({ delta: [], digest: new Map() });
      expect([message?.scope, message?.inSync]).toEqual([undefined, undefined]);
    }
  });

  it('in every bucket is answered with the whole digest', () => {
    const mesh = formedMesh(3);
    const buckets = Array.from({ length: BUCKETS }, () => OTHER);
    const heartbeat = receivedHeartbeat('n1', { fingerprint: OTHER, buckets });
    const answer = effectsOf(mesh, 'n0', heartbeat).find(({ kind }) => kind === 'answerHeartbeat');
    expect(answer).toMatchObject({ message: { scope: 0xffff_ffff } });
    expect(answer?.kind === 'answerHeartbeat' ? answer.message.digest.size : 0).toBe(3);
  });
});

describe('message size in a mesh of 5,000', () => {
  const many = Array.from({ length: 5_000 }, (_, index) => recordOf({ id: `m${index}`, version: EPOCH }));

  function large(): VirtualMesh {
    const mesh = formedMesh(1);
    mesh.poke('n0', receivedBroadcast(many));
    return mesh;
  }

  it('an answer to a new peer has at most 1,024 records', () => {
    const mesh = large();
    const nothing = Array.from({ length: BUCKETS }, () => Fingerprint.NONE);
    const heartbeats = [
      receivedHeartbeat('stranger'),
      receivedHeartbeat('stranger', { digest: digestOf([recordOf()]) }),
      receivedHeartbeat('stranger', { fingerprint: OTHER, buckets: nothing }),
      { kind: 'diffReceived', call: -1, message: diffFrom('stranger') } as const,
    ];
    for (const input of heartbeats) {
      const [answer] = effectsOf(mesh, 'n0', input).flatMap((effect) =>
        effect.kind === 'answerHeartbeat' || effect.kind === 'answerDiff' ? [effect.message] : [],
      );
      expect(answer?.delta.length).toBeLessThanOrEqual(1_024);
      expect(answer !== undefined && 'digest' in answer ? answer.digest.size : 0).toBeLessThanOrEqual(1_025);
    }
  });

  it('a new node learns all members in its first handshake', () => {
    const mesh = large();
    mesh.start('new', { join: ['n0:1'], config: { gossipInterval: millis(60_000) } });
    mesh.run(500);
    expect(mesh.members('new')).toHaveLength(5_002);
  });

  it('a peer that always announces more is sent at most 34 heartbeats', () => {
    const mesh = large();
    let heartbeats = 0;
    mesh.start('victim');
    mesh.watch = (name, effect) => {
      if (name === 'victim' && effect.kind === 'sendHeartbeat') heartbeats += 1;
    };
    mesh.poke('victim', { kind: 'join', targets: [{ target: 'liar:1', origin: 'configured' }] });
    mesh.poke('victim', { kind: 'resolved', target: 'liar:1', addresses: ['liar:1'] });
    for (let round = 0; round < 200; round += 1) {
      const message = {
        ...diffFrom('liar'),
        delta: [recordOf({ id: `invented ${round}`, version: EPOCH })],
        scope: 1,
        more: true,
      } as const;
      mesh.poke('victim', { kind: 'heartbeatAnswered', exchange: 1, message });
      mesh.poke('victim', {
        kind: 'diffAnswered',
        exchange: 1,
        message: { source: nodeId('liar'), mesh: 'default', delta: [] },
      });
    }
    expect(heartbeats).toBeLessThanOrEqual(BUCKETS + 2);
  });
});
