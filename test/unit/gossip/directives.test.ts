import { describe, expect, it } from 'vitest';
import { WAN } from '../../../sim/engine/latency.ts';
import { EPOCH } from '../../../sim/engine/node-clock.ts';
import { directTransport, type Transport } from '../../../sim/engine/transport.ts';
import { trust } from '../../../sim/faults/directives.ts';
import { DAY_MS } from '../../../src/base/duration.ts';
import { KINDS } from '../../../src/directives/kinds.ts';
import { MAINTENANCE } from '../../../src/directives/maintenance.ts';
import { DirectiveTable } from '../../../src/gossip/directives/directive-table.ts';
import { type Directive, MAX_DIRECTIVES, VERSION_STEP } from '../../../src/store/directive.ts';
import { heldCounts, meshWithKeys, publishBlocks, trafficOf } from '../../helpers/sim/sim-directives.ts';
import { stepsOf, worldOf } from '../../helpers/sim/sim-world.ts';

const OUTBOUND = ['a', 'outbound'] as const;

function block(name: string, version: number, signer = 'a'): Directive {
  return { kind: 'block', name, version, signer, content: new Uint8Array(), signature: new Uint8Array() };
}

function maintenance(version: number, signer = 'a'): Directive {
  return { ...block('eu', version, signer), kind: MAINTENANCE };
}

describe('the outcome of a directive', () => {
  it('follows from its key, its version and the directives before it', () => {
    const table = new DirectiveTable(['a'], [block('held', 5), block('foreign', 5, 'b')]);
    const items = [
      block('held', 5),
      block('held', 4),
      block('x', 1, 'b'),
      block('x', 11),
      block('x', 10),
      block('x', 9),
    ];
    expect(table.outcomesOf(items, 10)).toEqual(['known', 'superseded', 'untrusted', 'ahead', 'added', 'superseded']);
    expect(table.add(items, 10)).toEqual([block('x', 10)]);
    expect(table.directives.size).toBe(2);
  });

  it('is full only for a further slot', () => {
    const items = Array.from({ length: MAX_DIRECTIVES + 1 }, (_, user) => block(`user${user}`, 1));
    const outcomes = new DirectiveTable(['a'], []).outcomesOf([...items, block('user0', 2)], 10);
    expect(outcomes.slice(-3)).toEqual(['added', 'full', 'added']);
  });
});

describe('a directive', () => {
  it.each(['n0', 'n4'])('goes from %s to reachable and outbound members by broadcast', (host) => {
    const world = meshWithKeys(['a', 'a', ['a', 'no-relay'], OUTBOUND, OUTBOUND]);
    publishBlocks(world, host, 1);
    trafficOf(world, 0.03);
    expect(heldCounts(world)).toEqual([1, 1, 1, 1, 1]);
  });

  it('goes to all members of a relay without waiting for the responses of the first 64', () => {
    const world = meshWithKeys(['a', ...Array.from({ length: 70 }, () => OUTBOUND)]);
    const steps = stepsOf(world);
    publishBlocks(world, 'n0', 1);
    trafficOf(world, 0.1);
    const sent = steps.map(({ effects }) => effects.filter(({ kind }) => kind === 'sendDiff').length);
    expect(Math.max(...sent)).toBe(70);
    expect(new Set(heldCounts(world))).toEqual(new Set([1]));
  });

  it('of a renewal reaches all far members by broadcast, ahead of the records that change meanwhile', () => {
    const world = meshWithKeys(['a', ...Array.from({ length: 140 }, () => OUTBOUND)], { latency: WAN });
    const content = new Uint8Array(1_400);
    const drafts = Array.from({ length: 300 }, (_, at) => ({ kind: 'block', name: `c${at}`, content, signer: 'a' }));
    const { id, life } = world.host('n0');
    const informed = () => world.live().filter((host) => host.life?.core.record(id)?.version === life?.core.ownVersion);
    world.send('n0', { kind: 'submitDirectives', items: world.authors.issue(drafts, world.now) });
    trafficOf(world, 0.2);
    world.relabel('n0');
    trafficOf(world, 0.3);
    expect(informed().length).toBeLessThan(10);
    trafficOf(world, 1.5);
    expect(new Set(heldCounts(world))).toEqual(new Set([300]));
    expect(informed()).toHaveLength(141);
  });

  it('reaches and leaves an outbound member whose relays have no keys', () => {
    const world = meshWithKeys(['', '', ['', 'no-relay'], ['a', 'no-relay'], OUTBOUND]);
    publishBlocks(world, 'n3', 1);
    trafficOf(world, 35);
    expect(heldCounts(world)).toEqual([0, 0, 0, 1, 1]);
    publishBlocks(world, 'n4', 2);
    trafficOf(world, 11);
    expect(heldCounts(world)).toEqual([0, 0, 0, 2, 2]);
  });

  it('reaches an outbound member from a different member for each key that its relays lack', () => {
    const world = meshWithKeys(['', '', ['a', 'no-relay'], ['b', 'no-relay'], ['ab', 'outbound']]);
    publishBlocks(world, 'n2', 1);
    publishBlocks(world, 'n3', 0, 'b');
    trafficOf(world, 25);
    expect(heldCounts(world)).toEqual([0, 0, 1, 1, 2]);
  });

  it('reaches an outbound member from a member that did not respond at the first try', () => {
    const world = meshWithKeys(['', '', ['', 'no-relay'], OUTBOUND]);
    world.changeNetwork((network) => network.cut('n3', 'n2'));
    trust(world, { kind: 'trust', host: 'n2', keys: ['a'] });
    publishBlocks(world, 'n2', 1);
    trafficOf(world, 25);
    expect(heldCounts(world)).toEqual([0, 0, 1, 0]);
    world.changeNetwork((network) => network.heal());
    trafficOf(world, 11);
    expect(heldCounts(world)).toEqual([0, 0, 1, 1]);
  });

  it('reaches an outbound member whose only relay with the key has died', () => {
    const world = meshWithKeys(['', 'a', ['a', 'no-relay'], OUTBOUND]);
    world.crash('n1');
    publishBlocks(world, 'n2', 1);
    trafficOf(world, 25);
    expect(heldCounts(world)).toEqual([0, 1, 1]);
  });

  it('reaches the siblings of a replica without any peer', () => {
    const world = worldOf({ policyKeys: ['a'] });
    for (const name of ['app1', 'app2']) world.start(world.addReplica(name, 'app', []).name);
    publishBlocks(world, 'app1', 3);
    trafficOf(world, 15);
    expect(heldCounts(world)).toEqual([3, 3]);
  });

  it('is refused while its version is too far ahead, and taken later', () => {
    const world = meshWithKeys(['a', 'a']);
    world.host('n0').clock.ahead = 60_000;
    const version = EPOCH + world.now + world.config.maxVersionLead + 20_000;
    world.send('n0', { kind: 'submitDirectives', items: [world.authors.sign(block('x', version), 'default')] });
    expect(trafficOf(world, 19).directiveCalls).toBeLessThanOrEqual(7);
    expect(heldCounts(world)).toEqual([1, 0]);
    trafficOf(world, 20);
    expect(heldCounts(world)).toEqual([1, 1]);
  });

  it('is taken from the state Secret whatever the clock says, and still refused by a peer', () => {
    const world = meshWithKeys(['a', 'a']);
    const version = EPOCH + world.now + 3 * world.config.maxVersionLead;
    const items = [world.authors.sign(block('x', version), 'default')];
    world.send('n0', { kind: 'submitDirectives', items });
    expect(heldCounts(world)).toEqual([0, 0]);
    world.send('n0', { kind: 'submitDirectives', items, isStored: true });
    trafficOf(world, 20);
    expect(heldCounts(world)).toEqual([1, 0]);
  });

  it('is discarded with its key, and fetched when the key returns', () => {
    const world = meshWithKeys(['ab', 'ab']);
    publishBlocks(world, 'n0', 3, 'b');
    publishBlocks(world, 'n0', 1, 'a');
    trafficOf(world, 1);
    trust(world, { kind: 'trust', host: 'n1', keys: ['a'] });
    trafficOf(world, 5);
    expect(heldCounts(world)).toEqual([3, 1]);
    trust(world, { kind: 'trust', host: 'n1', keys: ['a', 'b'] });
    trafficOf(world, 3);
    expect(heldCounts(world)).toEqual([3, 3]);
  });
});

describe('calls about directives', () => {
  it('end between nodes with no, other or partly the same keys', () => {
    const world = meshWithKeys(['a', 'ab', 'b', '']);
    publishBlocks(world, 'n0', 5, 'a');
    publishBlocks(world, 'n2', 2, 'b');
    trafficOf(world, 20);
    expect(heldCounts(world)).toEqual([5, 5, 2, 0]);
    expect(trafficOf(world, 70)).toMatchObject({ directiveCalls: 0, digests: 0 });
  });

  it('are neither made nor responded to by a node without keys', () => {
    const world = meshWithKeys(['', 'a']);
    const steps = stepsOf(world);
    publishBlocks(world, 'n1', 1);
    trafficOf(world, 5);
    const sentBy = (name: string): string =>
      JSON.stringify(steps.filter(({ host }) => host.name === name).map(({ effects }) => effects));
    expect(sentBy('n0')).not.toContain('directive');
    expect(sentBy('n1')).toContain('directive');
  });

  it('do not count against a peer when they fail', () => {
    const transport: Transport = {
      ...directTransport,
      diff: (message) => (message.directives ? { bytes: 0, message: undefined } : directTransport.diff(message)),
    };
    const world = meshWithKeys(['a', 'a'], { transport });
    publishBlocks(world, 'n0', 1);
    const { failures, directiveCalls } = trafficOf(world, 30);
    expect([failures, heldCounts(world)]).toEqual([0, [1, 0]]);
    expect(directiveCalls).toBeGreaterThan(5);
    expect(directiveCalls).toBeLessThan(15);
  });
});

describe('a maintenance from the future', () => {
  const FAR = 9_000;
  const LATEST = 1_000;

  it('gives way to the next step of any trusted key, and to no more', () => {
    const table = new DirectiveTable(['a', 'b'], [maintenance(FAR)]);
    const items = [
      maintenance(FAR + VERSION_STEP + 1),
      maintenance(FAR + VERSION_STEP, 'c'),
      { ...maintenance(FAR + VERSION_STEP), name: 'us' },
      maintenance(FAR + VERSION_STEP, 'b'),
    ];
    expect(table.outcomesOf(items, LATEST)).toEqual(['ahead', 'untrusted', 'ahead', 'added']);
  });

  it.each([...Object.keys(KINDS), 'unknown'].filter((kind) => kind !== MAINTENANCE))(
    'is no precedent for the kind %s',
    (kind) => {
      const table = new DirectiveTable(['a'], [{ ...maintenance(FAR), kind }, maintenance(FAR)]);
      expect(table.outcomesOf([{ ...maintenance(FAR + 1), kind }], LATEST)).toEqual(['ahead']);
    },
  );

  it('cannot be reached step by step while the clock is right', () => {
    const table = new DirectiveTable(['a'], []);
    const steps = [LATEST, LATEST + 1, LATEST + VERSION_STEP].map((version) => maintenance(version));
    expect(table.outcomesOf(steps, LATEST)).toEqual(['added', 'ahead', 'ahead']);
  });

  it('is replaced by gossip where it is held, and only its replacement spreads when the date comes', () => {
    const world = meshWithKeys(['a', 'a', 'a']);
    const far = EPOCH + world.now + 3 * DAY_MS;
    const signed = (version: number) => [world.authors.sign(maintenance(version), 'default')];
    const versions = () => world.live().map(({ life }) => life?.core.directives.get(MAINTENANCE, 'eu')?.version);
    for (const host of ['n0', 'n1']) world.send(host, { kind: 'submitDirectives', items: signed(far), isStored: true });
    trafficOf(world, 5);
    expect(versions()).toEqual([far, far, undefined]);

    const end = far + VERSION_STEP;
    world.send('n0', { kind: 'submitDirectives', items: signed(end) });
    trafficOf(world, 5);
    expect(versions()).toEqual([end, end, undefined]);

    for (const host of world.live()) host.clock.ahead = 3 * DAY_MS;
    trafficOf(world, 60);
    expect(versions()).toEqual([end, end, end]);
  });
});
