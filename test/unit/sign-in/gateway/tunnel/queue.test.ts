import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type QueuedTunnel, TunnelQueue } from '../../../../../src/sign-in/gateway/tunnel/queue.ts';
import { runTimersFor } from '../../../../helpers/general/fake-time.ts';

const WAIT_MS = 50_000;
/** After this time client-go closes an idle connection. */
const IDLE_MS = 90_000;

function setUp(capacity: number) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const displaced: QueuedTunnel[] = [];
  const queue = new TunnelQueue<QueuedTunnel>('eu', capacity, (tunnel) => displaced.push(tunnel));
  /** The users of the tunnels that have begun to open, in order. */
  const started: string[] = [];
  const enter = async (person: string, changes: Partial<QueuedTunnel> = {}, closed = new AbortController()) => {
    const tunnel = { person, cluster: 'store', isToAuthServer: false, deadline: performance.now() + WAIT_MS };
    const opened = await queue.enter({ ...tunnel, ...changes }, closed.signal);
    if (opened !== undefined) started.push(person);
    return opened;
  };
  /** Opens a tunnel that stays. Returns `open`, or the refusal. */
  const hold = async (person: string, changes?: Partial<QueuedTunnel>) =>
    enter(person, changes).then(
      (opened) => opened?.() ?? 'open',
      ({ message }: Error) => message,
    );
  /** Opens a tunnel for each object in turn, and leaves it idle, as kubectl does. Returns the longest wait. */
  const deploy = async (person: string, objects: number): Promise<number> => {
    let longest = 0;
    for (let at = 0; at < objects; at += 1) {
      const [closed, since] = [new AbortController(), performance.now()];
      (await enter(person, {}, closed))?.();
      longest = Math.max(longest, performance.now() - since);
      setTimeout(() => closed.abort(), IDLE_MS);
    }
    return longest;
  };
  return { queue, displaced, started, enter, hold, deploy };
}

const times = <Value>(length: number, make: () => Value): Value[] => Array.from({ length }, make);

async function finished<Value>(work: readonly Promise<Value>[]): Promise<Value[]> {
  return runTimersFor(Promise.all(work));
}

describe('the queue of tunnels', () => {
  it('opens 32 to a server at a time, serves users in turn, and does not hold up other servers', async () => {
    const { started, enter } = setUp(1_000);
    const burst = times(500, async () => enter('helm'));
    await vi.advanceTimersByTimeAsync(10);
    void [enter('bob'), enter('bob'), enter('carol', { cluster: 'us' }), enter('helm', { isToAuthServer: true })];
    await vi.advanceTimersByTimeAsync(10);
    expect(started.splice(0).toSorted()).toEqual(['carol', ...times(33, () => 'helm')]);
    for (const opened of await Promise.all(burst.slice(0, 4))) {
      // A second call frees no second slot.
      times(2, () => opened?.());
      await vi.advanceTimersByTimeAsync(10);
    }
    expect(started).toEqual(['bob', 'helm', 'bob', 'helm']);
  });

  it('slows a deployment of three times the capacity down, with no long wait', async () => {
    const { deploy } = setUp(200);
    const [longest] = await finished([deploy('alice', 600)]);
    expect(longest).toBeLessThanOrEqual(10_010);
  });

  it('lets a deployment go on while a later one takes the free memory, and closes no tunnel', async () => {
    const { deploy, displaced } = setUp(400);
    const first = deploy('alice', 400);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(Math.max(...(await finished([first, deploy('bob', 90)])))).toBeLessThan(25_000);
    expect(displaced).toEqual([]);
  });

  it('gives a burst all free capacity in time, refuses the rest with the remedy, and keeps what others are assured of', async () => {
    const { hold, displaced } = setUp(694);
    await finished(times(50, async () => hold('bob')));
    const results = await finished(times(650, async () => hold('helm')));
    expect(results.filter((result) => result === 'open')).toHaveLength(644);
    expect(results.at(-1)).toMatch(/^You have 644 open tunnels.*muster proxy.*limits\.memory/);
    expect(displaced).toEqual([]);
    expect(await finished(times(50, async () => hold('bob')))).toEqual(times(50, () => 'open'));
    expect(displaced.map(({ person }) => person)).toEqual(times(50, () => 'helm'));
  });

  it("does not slow down a user's tunnels to auth servers", async () => {
    const { hold, queue } = setUp(1_000);
    void times(760, async () => hold('helm'));
    await vi.advanceTimersByTimeAsync(500);
    expect(queue.open).toBe(751);
    void hold('helm', { isToAuthServer: true });
    await vi.advanceTimersByTimeAsync(10);
    expect(queue.open).toBe(752);
  });

  it('is bounded in length and time, and one user can not fill it', async () => {
    const { enter, hold, queue } = setUp(100);
    void times(32, async () => enter('stuck'));
    await vi.advanceTimersByTimeAsync(10);
    const [greedy, other] = [
      times(600, async () => hold('greedy')),
      hold('bob', { deadline: performance.now() + 1_000 }),
    ];
    const crowd = Array.from({ length: 2_000 }, async (_, at) => hold(`user-${at}`));
    expect(queue.all).toHaveLength(100 + 2_000);
    expect([await greedy.at(-1), await crowd.at(-1)]).toEqual(times(2, () => expect.stringMatching(/^Too many/)));
    await vi.advanceTimersByTimeAsync(1_000);
    expect(await other).toBe('eu cannot open so many tunnels in time: run the command with "muster proxy --"');
    expect(queue.all).toHaveLength(100 + 2_000 - 1);
  });

  it('forgets a tunnel that closes while it waits', async () => {
    const { enter, queue } = setUp(100);
    const closed = new AbortController();
    const waiting = enter('alice', {}, closed);
    closed.abort();
    expect(await finished([waiting])).toEqual([undefined]);
    expect(queue.all).toEqual([]);
  });

  it('lets arriving connections go first, but not for ever', async () => {
    const { hold, queue } = setUp(100);
    void hold('alice');
    const arrive = (): void => {
      queue.yieldToHandshakes();
      setTimeout(arrive, 1);
    };
    queue.yieldToHandshakes();
    await vi.advanceTimersToNextTimerAsync();
    expect(queue.open).toBe(0);
    arrive();
    await vi.advanceTimersByTimeAsync(110);
    expect(queue.open).toBe(1);
  });
});
