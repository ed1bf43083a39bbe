// @module-tag long
import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import type { Effect } from '../../../src/gossip/contract/effect.ts';
import { recordBytes } from '../../../src/store/delta.ts';
import { metadataWith, RelayedMesh } from '../../helpers/gossip/relayed-mesh.ts';

function effectsOf(mesh: RelayedMesh): { readonly name: string; readonly effect: Effect; readonly at: number }[] {
  const effects: { name: string; effect: Effect; at: number }[] = [];
  mesh.watch = (name, effect) => effects.push({ name, effect, at: mesh.now });
  return effects;
}

const isShown = (mesh: RelayedMesh, id: string, state: string) => () => mesh.statesOf(id).join() === state;

describe('outbound members: choosing relays', () => {
  it('keeps two of the relays, spread over all of them, and the same ones after a restart', () => {
    const mesh = RelayedMesh.of({ r: 4, o: 12, x: 1 });
    const members = mesh.ids().filter((id) => id.startsWith('o'));
    for (const id of members) expect(mesh.status(id).linkedRelays).toEqual(mesh.relaysOf(id));
    expect(new Set(members.map((id) => mesh.relaysOf(id).length))).toEqual(new Set([2]));
    expect(new Set(members.flatMap((id) => mesh.relaysOf(id)))).toEqual(new Set(['r0', 'r1', 'r2', 'r3']));
    const before = mesh.relaysOf('o0');
    mesh.kill('o0');
    mesh.add('o0');
    mesh.run(1_000);
    expect(mesh.metadata('x0', 'o0')?.relays).toEqual(before);
  });

  it('takes a second relay when one joins, and does not change for a third', () => {
    const mesh = RelayedMesh.of({ r: 1, o: 6 });
    expect(mesh.relaysOf('o0')).toEqual(['r0']);
    for (const relay of ['r1', 'r2']) {
      mesh.add(relay);
      mesh.run(2_000);
      for (let index = 0; index < 6; index += 1) expect(mesh.relaysOf(`o${index}`)).toEqual(['r0', 'r1']);
    }
  });

  it('chooses only among the allowed relays', () => {
    const mesh = RelayedMesh.of({ r: 4, o: 0, x: 1 });
    mesh.add('o0', { config: { allowedRelays: ['r3', 'x0', 'unknown'].map(nodeId) } });
    mesh.run(30_000);
    expect(mesh.relaysOf('o0')).toEqual(['r3']);
  });

  it('finds the only relay that its firewall allows, and tries the others less and less often', () => {
    const mesh = RelayedMesh.of({ r: 6, o: 0 });
    mesh.cut((one, other) => one === 'o0' && other !== 'r1');
    const effects = effectsOf(mesh);
    mesh.add('o0');
    mesh.run(600_000);
    expect(mesh.relaysOf('o0')).toEqual(['r1']);
    expect(mesh.changes.filter(({ to }) => to !== 'HEALTHY')).toEqual([]);
    const late = effects.filter(({ effect, at }) => effect.kind === 'openLink' && at > mesh.now - 60_000);
    expect(late.length).toBeLessThanOrEqual(10);
  });

  it('replaces a relay that has crashed, and keeps the replacement when it returns', () => {
    const mesh = RelayedMesh.of({ r: 3, o: 1 });
    const [lost = '', kept = ''] = mesh.relaysOf('o0');
    const spare = ['r0', 'r1', 'r2'].find((id) => id !== lost && id !== kept) ?? '';
    mesh.kill(lost);
    mesh.run(8_000);
    mesh.add(lost, { join: [`${kept}:1`] });
    mesh.run(30_000);
    expect(mesh.relaysOf('o0')).toEqual([kept, spare].toSorted());
    expect(mesh.doubts).toEqual([]);
  });

  it('replaces a vanished relay as soon as its link has ended and it is reported dead', () => {
    const mesh = RelayedMesh.of({ r: 3, o: 1 });
    const [lost = ''] = mesh.relaysOf('o0');
    mesh.cut((one) => one === lost);
    const isGone = (): boolean =>
      mesh.core('o0').record(nodeId(lost))?.state === 'DEAD' &&
      mesh.status('o0').linkedRelays?.includes(nodeId(lost)) === false;
    expect(mesh.runUntil(isGone, 20_000)).toBeDefined();
    mesh.run(500);
    expect(mesh.relaysOf('o0')).not.toContain(lost);
  });

  it('links at once to a relay that it had dropped, when that returns from the dead', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 4 });
    mesh.cut((one, other) => one === 'r1' && other.startsWith('o'));
    mesh.run(200_000);
    mesh.kill('r1');
    mesh.run(15_000);
    mesh.cut(() => false);
    mesh.add('r1');
    mesh.run(1_000);
    expect(mesh.status('r1').linkedMembers).toBe(4);
  });

  it('leaves a relay that restarts without relaying', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 1 });
    mesh.kill('r1');
    mesh.add('r1', { metadata: metadataWith({}) });
    mesh.run(3_000);
    expect(mesh.metadata('r0', 'o0')?.relays).toEqual(['r0']);
  });

  it('finds a new relay through a member that does not relay', () => {
    const mesh = new RelayedMesh();
    mesh.add('x0', { join: [] });
    mesh.add('o0', { join: ['x0:1'] });
    mesh.run(60_000);
    mesh.add('r5', { join: ['x0:1'] });
    mesh.run(5_000);
    expect(mesh.relaysOf('o0')).toEqual(['r5']);
    expect(mesh.agreed()).toBe(true);
  });

  it('keeps its relays in the record when its labels change', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 1 });
    mesh.relabel('o0', metadataWith({ a: 'b' }));
    mesh.run(100);
    expect(mesh.metadata('r1', 'o0')).toMatchObject({ labels: { a: 'b' }, relays: ['r0', 'r1'] });
  });

  it('backs off if each link ends at once', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 1 });
    const effects = effectsOf(mesh);
    for (let step = 0; step < 1_200; step += 1) {
      mesh.links.reset('o0');
      mesh.run(50);
    }
    expect(effects.filter(({ effect }) => effect.kind === 'openLink').length).toBeLessThan(70);
  });
});

describe('outbound members: gossip stops at the relay', () => {
  it('lastSeen: follows the relays while a member is HEALTHY, and stops when it fails', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 2, x: 1 });
    const ageAt = (observer: string, id: string): number =>
      (mesh.shown(observer, observer)?.lastSeen ?? Number.NaN) - (mesh.shown(observer, id)?.lastSeen ?? Number.NaN);
    mesh.run(120_000);
    for (const age of [ageAt('x0', 'o0'), ageAt('o1', 'o0'), ageAt('o1', 'x0')]) expect(age).toBeLessThan(5_000);
    mesh.kill('o0');
    mesh.run(30_000);
    for (const observer of ['x0', 'o1']) expect(Math.abs(ageAt(observer, 'o0') - 30_000)).toBeLessThan(5_000);
  });

  it.each([
    { r: 2, o: 3 },
    { r: 1, o: 6 },
    { r: 1, o: 1 },
    { r: 3, o: 5, x: 2 },
  ])('is idle for ten minutes with %j: no change, no failure, and only calls along links', (counts) => {
    const mesh = RelayedMesh.of(counts);
    const effects = effectsOf(mesh);
    mesh.run(600_000);
    expect(mesh.changes).toEqual([]);
    const kinds = new Set(effects.flatMap(({ effect }) => (effect.kind === 'event' ? [effect.event.kind] : [])));
    expect([...kinds].filter((kind) => kind !== 'joinFailed' && kind !== 'handshakeFailed')).toEqual([
      'handshakeFinished',
    ]);
    const calls = new Set(
      effects.flatMap(({ name, effect }) => ('address' in effect ? [`${name} ${effect.address}`] : [])),
    );
    const isAlongLink = ([from = '', to = '']: readonly string[]): boolean =>
      (!from.startsWith('o') || mesh.relaysOf(from).includes(to)) &&
      (!to.startsWith('o') || mesh.relaysOf(to).includes(from));
    expect([...calls].filter((call) => !isAlongLink(call.split(/[ .:]/)))).toEqual([]);
  });

  it.each(['o0', 'r0', 'x0'])('spreads a label of %s to all without waiting for a cycle', (id) => {
    const mesh = RelayedMesh.of({ r: 3, o: 12, x: 2 });
    mesh.relabel(id, metadataWith({ a: 'b' }, id === 'r0'));
    mesh.run(100);
    expect(mesh.ids().filter((observer) => mesh.metadata(observer, id)?.labels['a'] !== 'b')).toEqual([]);
  });

  it('pushes in portions, and only one message to a member that does not answer', () => {
    const mesh = RelayedMesh.of({ r: 1, o: 70 });
    mesh.pause('o0');
    const effects = effectsOf(mesh);
    for (const value of ['1', '2', '3']) {
      mesh.relabel('r0', metadataWith({ value }, true));
      mesh.run(200);
    }
    const pushes = effects.filter(({ effect }) => effect.kind === 'sendDiff' && effect.message.pushOnly);
    expect(pushes).toHaveLength(3 * 69 + 1);
    expect(pushes.filter(({ at }) => at === pushes[0]?.at)).toHaveLength(64);
    mesh.resume('o0');
    mesh.run(50);
    expect(mesh.metadata('o0', 'r0')?.labels).toEqual({ value: '3' });
  });

  it('pushes nothing to a member after a timeout, until it responds to a heartbeat', () => {
    const mesh = RelayedMesh.of({ r: 1, o: 1 });
    const effects = effectsOf(mesh);
    mesh.pause('o0');
    for (const value of ['1', '2', '3']) {
      mesh.relabel('r0', metadataWith({ value }, true));
      mesh.run(1_000);
    }
    expect(effects.filter(({ effect }) => effect.kind === 'sendDiff' && effect.message.pushOnly)).toHaveLength(1);
    mesh.resume('o0');
    mesh.run(2_100);
    for (const value of ['4', '5']) {
      mesh.relabel('r0', metadataWith({ value }, true));
      mesh.run(150);
      expect(mesh.metadata('o0', 'r0')?.labels).toEqual({ value });
    }
  });

  it('sends 600 pushes a second while records keep changing, and the last change reaches all', () => {
    const mesh = RelayedMesh.of({ r: 1, o: 120 });
    const effects = effectsOf(mesh);
    for (let at = 0; at < 40; at += 1) {
      mesh.relabel(`o${at}`, metadataWith({ a: 'b' }));
      mesh.run(100);
    }
    const pushes = effects.filter(
      ({ name, effect }) => name === 'r0' && effect.kind === 'sendDiff' && effect.message.pushOnly,
    );
    // The relay may have saved the budget of one second, and ends a portion that it has begun.
    expect(pushes.length).toBeLessThanOrEqual(5 * 600 + 64);
    expect(pushes.length).toBeGreaterThan(4 * 600 - 64);
    mesh.run(400);
    expect(mesh.ids().filter((id) => mesh.metadata(id, 'o39')?.labels['a'] !== 'b')).toEqual([]);
  });

  it('passes a change of all members on in small pushes, which handshakes do not repeat', () => {
    const mesh = RelayedMesh.of({ r: 1, o: 70 });
    const members = mesh.ids().filter((id) => id !== 'r0');
    const labels = Object.fromEntries(Array.from({ length: 60 }, (_, at) => [`${at}`.padEnd(55, 'k'), 'v'.repeat(60)]));
    const effects = effectsOf(mesh);
    // The burst begins just before a cycle of the relay, and outlasts the next one.
    mesh.runUntil(() => effects.some(({ name, effect }) => name === 'r0' && effect.kind === 'sendHeartbeat'), 2_000);
    mesh.run(700);
    for (const id of members) mesh.relabel(id, metadataWith(labels));
    mesh.run(2_500);
    const sent = effects.flatMap(({ name, effect }) =>
      name === 'r0' && effect.kind === 'sendDiff' ? [effect.message] : [],
    );
    const large = sent.filter(({ delta }) => delta.reduce((sum, record) => sum + recordBytes(record), 0) > 32 << 10);
    expect(large.filter(({ pushOnly }) => pushOnly)).toHaveLength(0);
    // One handshake in each cycle still repairs what pushes miss.
    expect(large.length).toBeLessThanOrEqual(3);
    expect(members.filter((id) => Object.keys(mesh.metadata('o0', id)?.labels ?? {}).length === 0)).toEqual([]);
    expect(mesh.agreed()).toBe(true);
  });

  it.each(['o0', 'r0'])('tells all of the graceful leave of %s, also with a single relay', (id) => {
    const mesh = RelayedMesh.of({ r: 1, o: 6 });
    mesh.leave(id);
    mesh.run(100);
    expect(mesh.leftAt(id)).toBeDefined();
    expect(mesh.ids().filter((observer) => observer !== id && mesh.shown(observer, id)?.left !== true)).toEqual([]);
  });
});

describe('outbound members: failure detection', () => {
  it.each([1, 2])('shows a crashed member DEAD everywhere within 10 s, with %i relays', (r) => {
    const mesh = RelayedMesh.of({ r, o: 4, x: 1 });
    mesh.kill('o0');
    expect(mesh.runUntil(isShown(mesh, 'o0', 'DEAD'), 10_000)).toBeGreaterThan(6_000);
    expect(mesh.shown('x0', 'o0')).toMatchObject({ outbound: true });
    expect(mesh.shown('x0', 'o0')?.orphaned).toBeUndefined();
  });

  it('shows a vanished member DEAD within 20 s, and HEALTHY soon after its return', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 4, x: 1 });
    mesh.cut((one) => one === 'o0');
    expect(mesh.runUntil(isShown(mesh, 'o0', 'DEAD'), 20_000)).toBeDefined();
    mesh.run(30_000);
    expect(mesh.members('o0').filter(({ state }) => state === 'HEALTHY')).toHaveLength(1);
    mesh.changes.length = 0;
    mesh.cut(() => false);
    expect(mesh.runUntil(() => mesh.agreed(), 8_000)).toBeDefined();
    expect(mesh.changes.filter(({ observer, to }) => observer !== 'o0' && to !== 'HEALTHY')).toEqual([]);
  });

  it('suspects nobody when a proxy closes all links', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 6 });
    for (const relay of ['r0', 'r1']) mesh.links.reset(relay);
    mesh.run(30_000);
    expect(mesh.changes).toEqual([]);
  });

  it('suspects nobody when 40 members lose the path to one relay, which they then drop', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 40 });
    mesh.cut((one, other) => one === 'r0' && other.startsWith('o'));
    mesh.links.reset('r0');
    mesh.run(10_000);
    expect(mesh.shown('r0', 'o7')?.reachability).toBe('indirect');
    mesh.run(20_000);
    expect(mesh.changes.filter(({ to }) => to !== 'HEALTHY')).toEqual([]);
    expect(mesh.relaysOf('o7')).toEqual(['r1']);
    expect(mesh.shown('r0', 'o7')?.reachability).toBe('direct');
    mesh.cut(() => false);
    mesh.run(61_000);
    expect(mesh.relaysOf('o7')).toEqual(['r0', 'r1']);
  });

  it('reports no live member whose probe waits behind those of vanished members', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 32 });
    const live = new Set(['o30', 'o31']);
    mesh.cut((one, other) => one.startsWith('o') && (other === 'r0' || !live.has(one)));
    mesh.links.reset('r0');
    mesh.run(20_000);
    expect(mesh.state('r0', 'o0')).toBe('DEAD');
    const ofLive = mesh.changes.filter(({ id, observer }) => live.has(id) && observer.startsWith('r'));
    expect(ofLive.filter(({ to }) => to !== 'HEALTHY')).toEqual([]);
  });

  it('lets an outbound member report no relay that others reach', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 1, x: 1 });
    mesh.cut((one, other) => one === 'r0' && other !== 'x0');
    mesh.run(60_000);
    expect(mesh.events('o0').filter(({ kind }) => kind === 'accused')).toEqual([]);
    expect(mesh.changes.filter(({ observer, id }) => observer === 'x0' && id === 'r0')).toEqual([]);
  });

  it('suspects no relay when the two lose each other, since their members reach both', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 3 });
    mesh.cut((one, other) => one === 'r0' && other === 'r1');
    mesh.run(60_000);
    expect(mesh.changes).toEqual([]);
  });

  it('makes no new version and no suspicion when one of two relays crashes and returns without its state', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 6 });
    mesh.kill('r1');
    expect(mesh.runUntil(isShown(mesh, 'r1', 'DEAD'), 13_000)).toBeDefined();
    mesh.run(40_000);
    mesh.add('r1');
    mesh.run(30_000);
    expect(mesh.changes.filter(({ id, from }) => id.startsWith('o') && from !== undefined)).toEqual([]);
    expect(mesh.status('r1').linkedMembers).toBe(6);
    expect(mesh.ids().flatMap((id) => (id.startsWith('o') ? mesh.events(id) : []))).not.toContainEqual(
      expect.objectContaining({ kind: 'accused' }),
    );
  });

  it('lets a restarted relay report a member that never linked to it again, but only after 15 s', () => {
    const mesh = RelayedMesh.of({ r: 1, o: 2, x: 1 });
    mesh.kill('r0');
    mesh.kill('o0');
    mesh.add('r0', { join: ['x0:1'] });
    mesh.run(15_000);
    expect(mesh.doubts).toEqual([]);
    expect(mesh.runUntil(isShown(mesh, 'o0', 'DEAD'), 12_000)).toBeDefined();
    expect(mesh.statesOf('o1')).toEqual(['HEALTHY']);
  });

  it('lets a single relay that was cut off report nobody when it is back', () => {
    const mesh = RelayedMesh.of({ r: 1, o: 8 });
    mesh.cut((one) => one === 'r0');
    mesh.run(40_000);
    mesh.cut((one) => one === 'o0');
    mesh.run(8_000);
    mesh.cut(() => false);
    expect(mesh.runUntil(() => mesh.agreed(), 10_000)).toBeDefined();
    expect(mesh.events('r0').filter(({ kind }) => kind === 'accused')).toEqual([]);
  });
});

describe('outbound members: orphans', () => {
  it('are shown DEAD by a local verdict when their relays are down, and only the live ones return', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 3, x: 2 });
    const version = mesh.core('o0').ownVersion;
    mesh.kill('r0');
    mesh.kill('r1');
    mesh.run(15_000);
    expect(mesh.statesOf('o0')).toEqual(['HEALTHY']);
    mesh.kill('o0');
    expect(mesh.runUntil(isShown(mesh, 'o0', 'DEAD'), 30_000)).toBeDefined();
    expect(mesh.shown('x0', 'o0')).toMatchObject({ state: 'DEAD', orphaned: true });
    expect(mesh.core('x0').record(nodeId('o0'))).toMatchObject({ state: 'HEALTHY', version });
    mesh.changes.length = 0;
    mesh.add('r0');
    mesh.add('r1');
    mesh.run(15_000);
    for (const id of mesh.ids()) expect(mesh.statesOf(id), id).toEqual(['HEALTHY']);
    expect(mesh.shown('x0', 'o1')?.orphaned).toBeUndefined();
    expect(mesh.changes.filter(({ id, to }) => id === 'o0' && to === 'HEALTHY')).toEqual([]);
  });

  it('stay DEAD at a member that does not relay, although they sync with it', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 2, x: 2 });
    mesh.kill('r0');
    mesh.kill('r1');
    mesh.run(35_000);
    expect(mesh.shown('x0', 'o0')).toMatchObject({ state: 'DEAD', orphaned: true });
    mesh.changes.length = 0;
    mesh.run(20_000);
    expect(mesh.changes).toEqual([]);
  });

  it('show nobody as HEALTHY when all reachable members are down, and all return by themselves', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 3 });
    mesh.kill('r0');
    mesh.kill('r1');
    mesh.run(30_000);
    for (const id of mesh.ids()) expect(mesh.statesOf(id)).toEqual(['DEAD']);
    mesh.add('r1');
    mesh.add('r0');
    expect(mesh.runUntil(() => mesh.agreed(), 10_000)).toBeDefined();
  });

  it('are HEALTHY again at a member that was cut off from their relays', () => {
    const mesh = RelayedMesh.of({ r: 2, o: 3, x: 1 });
    mesh.cut((one) => one === 'x0');
    mesh.run(45_000);
    expect(mesh.shown('x0', 'o0')).toMatchObject({ state: 'DEAD', orphaned: true });
    mesh.cut(() => false);
    expect(mesh.runUntil(() => mesh.agreed(), 8_000)).toBeDefined();
    expect(mesh.doubts.filter((doubt) => !doubt.includes(' x0 shows'))).toEqual([]);
  });
});
