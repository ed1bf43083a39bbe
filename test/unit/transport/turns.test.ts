import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { type NodeId, nodeId } from '../../../src/base/brands.ts';
import { type Sender, Turns } from '../../../src/transport/turns.ts';

class FakeSender implements Sender {
  readonly waiting = new Set<() => void>();
  readonly node: NodeId | undefined;
  untakenBytes = 0;

  constructor(node?: string) {
    this.node = node === undefined ? undefined : nodeId(node);
  }
}

/** Messages that take `costMs` each, and the order in which they were handled. */
function setUp(costMs: number) {
  let now = 0;
  const turns = new Turns(() => now);
  const handled: string[] = [];
  const send = (sender: Sender, ...names: readonly string[]): readonly (() => void)[] =>
    names.map((name) =>
      turns.take(sender, () => {
        now += costMs;
        handled.push(name);
      }),
    );
  return { turns, handled, send };
}

describe('messages of peers', () => {
  it('are handled at once while they cost little', () => {
    const { handled, send } = setUp(0);
    send(new FakeSender(), 'a', 'b', 'c');
    expect(handled).toEqual(['a', 'b', 'c']);
  });

  it('yield to the event loop after 5 ms, and connections alternate', async () => {
    const { handled, send } = setUp(3);
    send(new FakeSender(), 'a1', 'a2', 'a3', 'a4', 'a5');
    send(new FakeSender(), 'b1', 'b2');
    expect(handled).toEqual(['a1', 'a2']);
    await nextTurn();
    expect(handled.slice(2)).toEqual(['a3', 'b1']);
    await nextTurn();
    expect(handled.slice(4)).toEqual(['a4']);
    await nextTurn();
    expect(handled.slice(5)).toEqual(['b2', 'a5']);
  });

  it('that arrive within others see what is left of the 5 ms, and count once', async () => {
    const { turns, handled, send } = setUp(3);
    const [connection, member] = [new FakeSender('a'), new FakeSender('a')];
    // The bytes of a connection contain three messages.
    turns.take(connection, () => send(member, 'a1', 'a2', 'a3'));
    expect(handled).toEqual(['a1', 'a2']);
    await nextTurn();
    expect(handled).toEqual(['a1', 'a2', 'a3']);
  });

  it('wait for several iterations of the event loop after one that took long', async () => {
    const { handled, send } = setUp(17.5);
    send(new FakeSender(), 'a');
    send(new FakeSender(), 'b');
    for (let turn = 0; turn < 2; turn += 1) await nextTurn();
    expect(handled).toEqual(['a']);
    await nextTurn();
    expect(handled).toEqual(['a', 'b']);
  });

  it('count what they cause after they were handled', async () => {
    const { turns, handled, send } = setUp(0);
    turns.take(new FakeSender('a'), () => turns.addLater(12));
    send(new FakeSender('b'), 'b');
    await nextTurn();
    expect(handled).toEqual([]);
    await nextTurn();
    expect(handled).toEqual(['b']);
  });

  it.each([
    { who: 'a node', node: 'liar' },
    { who: 'strangers', node: undefined },
  ])('of a member do not wait for all connections of $who', async ({ node }) => {
    const { handled, send } = setUp(5);
    for (let connection = 0; connection < 300; connection += 1) send(new FakeSender(node), 'flood');
    send(new FakeSender('member'), 'a');
    send(new FakeSender('member'), 'b');
    for (let turn = 0; turn < 4; turn += 1) await nextTurn();
    expect(handled).toEqual(['flood', 'flood', 'a', 'flood', 'b']);
  });

  it('of a connection that does not take its answers wait until it does, without delaying others', async () => {
    const { turns, handled, send } = setUp(0);
    const slow = new FakeSender();
    slow.untakenBytes = 2 ** 20;
    send(slow, 'slow');
    send(new FakeSender(), 'other');
    await nextTurn();
    expect(handled).toEqual(['other']);
    slow.untakenBytes = 0;
    turns.resume(slow);
    await nextTurn();
    expect(handled).toEqual(['other', 'slow']);
  });

  it('are dropped if their call ends while they wait', async () => {
    const { turns, handled, send } = setUp(0);
    const slow = new FakeSender();
    slow.untakenBytes = 2 ** 20;
    for (const takeBack of send(slow, 'a', 'b')) takeBack();
    expect(slow.waiting.size).toBe(0);
    slow.untakenBytes = 0;
    turns.resume(slow);
    await nextTurn();
    expect(handled).toEqual([]);
  });
});
