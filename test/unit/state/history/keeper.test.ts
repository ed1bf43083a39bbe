import { once } from 'node:events';
import { gzipSync } from 'node:zlib';
import { pino } from 'pino';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { millis, unixMillis } from '../../../../src/base/brands.ts';
import { DAY_MS } from '../../../../src/base/duration.ts';
import { outageLines, outagesJson } from '../../../../src/memberlist/json/outage-text.ts';
import { type Expiry, OutageHistory } from '../../../../src/memberlist/outages/outages.ts';
import { type Condition, MAX_PERIODS } from '../../../../src/memberlist/outages/timeline.ts';
import { WatchMemory } from '../../../../src/memberlist/services/urls/watch-memory.ts';
import { HistoryKeeper } from '../../../../src/state/history/keeper.ts';
import { decodeHistory } from '../../../../src/state/history/stored-history.ts';
import { NOON } from '../../http/fixture.ts';

const FAILED: Condition = { kind: 'failure', cause: 'its server returned 503' };
const AFTER_SHUTDOWN = 'no record was saved after an agent here was shut down';

beforeEach(() => void vi.useFakeTimers({ now: NOON, toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'] }));
afterEach(() => void vi.useRealTimers());

/** The pods of one cluster, which share a store and watch the member `eu`. */
function cluster(value: Uint8Array = Uint8Array.of()) {
  const secret = { value, maxBytes: 65_536, writes: 0, fails: false, conflicts: 0 };
  /** Each of these aborts when its sync has ended. */
  const syncs: AbortSignal[] = [];
  /** Compression runs in threads, which a fake clock does not wait for. */
  const advance = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    for (const sync of syncs.splice(0)) if (!sync.aborted) await once(sync, 'abort');
    await vi.advanceTimersByTimeAsync(0);
  };
  const store = async (ended: AbortSignal) => {
    syncs.push(ended);
    const seen = secret.writes;
    const replace = async (next: Uint8Array) => {
      if (secret.fails) throw new Error('the disk is full');
      if (secret.conflicts > 0) {
        secret.conflicts -= 1;
        return false;
      }
      if (seen === secret.writes) Object.assign(secret, { value: next, writes: seen + 1 });
      return secret.value === next;
    };
    return { ...secret, replace, remedy: 'empty the store' };
  };
  const running = new Map<OutageHistory, { aheadMs: number }>();
  const logged: string[] = [];
  /** The members of the memberlist. */
  const listed = new Set(['eu']);
  const start = (mayWrite = true, aheadMs = 0, expiry?: Expiry) => {
    const history = new OutageHistory(1_000, expiry);
    const memory = new WatchMemory();
    const clock = { aheadMs };
    const logger = pino({}, { write: (line) => logged.push(JSON.parse(line).code) });
    let isRunning = true;
    const keeper = new HistoryKeeper({
      history,
      memory,
      store,
      mesh: 'shop',
      trust: () => [],
      mayWrite: () => mayWrite && isRunning,
      logger,
    });
    running.set(history, clock);
    void keeper.start();
    const lines = () => {
      const { members, until } = history.read();
      const json = outagesJson('eu', members.get('eu') ?? { since: 0, periods: [] }, until);
      return outageLines(json).map(({ name, length, cause }) => `${name} (${length}): ${cause}`);
    };
    const stop = async () => {
      running.delete(history);
      await keeper.close(2_000);
    };
    /** Each outage as its start and its length, in seconds after noon. */
    const outages = () =>
      (history.read().members.get('eu')?.periods ?? [])
        .filter(({ kind }) => kind !== 'unobserved')
        .map(({ start: from, end = Date.now() }) => [(from - NOON) / 1_000, (end - from) / 1_000]);
    const crash = () => {
      running.delete(history);
      isRunning = false;
    };
    return { history, memory, clock, lines, outages, stop, crash };
  };
  const pass = async (seconds: number, condition?: Condition) => {
    for (let second = 0; second < seconds; second += 1) {
      for (const [history, { aheadMs }] of running) {
        history.advance({ monotonic: millis(performance.now()), wall: unixMillis(Date.now() + aheadMs) });
        for (const id of listed) history.note(id, id === 'eu' ? condition : undefined);
      }
      await advance(0);
      await advance(1_000);
    }
  };
  return { secret, start, pass, logged, listed };
}

describe('the keeper of the history', () => {
  it('gives a new pod the outage that ended just before the rollout', async () => {
    const { start, pass } = cluster();
    const old = start();
    await pass(70);
    await pass(20, FAILED);
    await pass(5);
    const young = start();
    await pass(15);
    await old.stop();
    await pass(15);
    expect(young.lines()).toEqual(['Failure (20s): its server returned 503']);
  });

  it('makes one outage of one that outlasts all pods, and keeps its cause', async () => {
    const { start, pass } = cluster();
    const old = start();
    await pass(10);
    await pass(40, FAILED);
    await old.stop();
    await pass(15);
    const young = start();
    await pass(4, { kind: 'failure', cause: 'its server failed the health check', vagueness: 1 });
    await pass(10);
    expect(young.lines()).toEqual([
      'Failure (59s): its server returned 503 (later: its server failed the health check)',
    ]);
  });

  it('marks the time without a pod as not observed', async () => {
    const { start, pass } = cluster();
    const old = start();
    await pass(10);
    await old.stop();
    await pass(599);
    const young = start();
    await pass(5);
    expect(young.lines()).toEqual([`Not observed (10m): ${AFTER_SHUTDOWN}`]);
  });

  it('says of the time between the last write and a crash only that it has no record', async () => {
    const { start, pass } = cluster();
    const old = start();
    await pass(3_000);
    old.crash();
    await pass(4);
    const young = start();
    await pass(11, { kind: 'unobserved', cause: 'this agent was not part of its mesh' });
    await pass(5);
    expect(young.lines()).toEqual([
      'Not observed (49m6s): this agent has no record of this time',
      'Not observed (10s): this agent was not part of its mesh',
    ]);
  });

  it('replaces the time after a shutdown with what a sibling has seen meanwhile', async () => {
    const { start, pass } = cluster();
    const [old, sibling] = [start(), start()];
    await pass(100);
    await old.stop();
    await pass(599);
    const young = start();
    await pass(5);
    expect(young.lines()).toEqual([`Not observed (10m): ${AFTER_SHUTDOWN}`]);
    await sibling.stop();
    await pass(15);
    expect(young.lines()).toEqual([]);
  });

  it('drops a member that no pod has listed for a week, however often they restart', async () => {
    const { start, pass, listed, secret } = cluster();
    listed.add('lab');
    const isStored: boolean[] = [];
    for (const days of [0, 3, 6, 9]) {
      const pod = start(true, days * DAY_MS);
      await pass(5);
      await pod.stop();
      listed.delete('lab');
      const stored = await decodeHistory(secret.value, 'shop');
      isStored.push(stored.kind === 'found' && stored.history.members.has('lab'));
    }
    expect(isStored).toEqual([true, true, true, false]);
  });

  it('makes one outage of one that several gaps and an outdated READY interrupt', async () => {
    const { start, pass } = cluster();
    const old = start();
    await pass(10);
    await pass(20, FAILED);
    await old.stop();
    await pass(10);
    const young = start();
    for (const cause of ['joining', 'syncing']) await pass(5, { kind: 'unobserved', cause });
    await pass(1);
    await pass(9, FAILED);
    await pass(10);
    expect(young.lines()).toEqual(['Failure (50s): its server returned 503']);
  });

  it('lets a pod that was cut off keep the outage that its sibling has seen', async () => {
    const { start, pass } = cluster();
    const first = start();
    await pass(10);
    await pass(20, FAILED);
    await pass(10);
    await first.stop();
    const second = start();
    await pass(20, { kind: 'unobserved', cause: 'this agent had lost contact with the others' });
    await second.stop();
    const third = start();
    await pass(5);
    expect(third.lines()).toContain('Failure (20s): its server returned 503');
  });

  it('writes once an hour for all pods of an idle mesh, and once a minute while a member flaps', async () => {
    const { start, pass, secret } = cluster();
    for (let count = 0; count < 3; count += 1) start();
    await pass(120);
    secret.writes = 0;
    await pass(7_300);
    expect(secret.writes).toBe(2);
    for (let round = 0; round < 60; round += 1) for (const condition of [FAILED, undefined]) await pass(5, condition);
    expect(secret.writes - 2).toBeGreaterThanOrEqual(5);
    expect(secret.writes - 2).toBeLessThanOrEqual(10);
  });

  it.each([1_000, 1_100, 1_200])('loses at most five minutes of an outage in a crash after %i s', async (seconds) => {
    const { start, pass } = cluster();
    const old = start();
    await pass(100);
    await pass(seconds, FAILED);
    old.crash();
    const young = start();
    await pass(5);
    expect(young.outages()).toHaveLength(1);
    expect(young.outages()[0]?.[1]).toBeGreaterThanOrEqual(seconds - 300);
  });

  it.each([5, 100])('does not bring back a member that was removed %i s before a rollout', async (seconds) => {
    const { start, pass, listed } = cluster();
    listed.add('lab');
    const old = start();
    await pass(200);
    listed.delete('lab');
    old.history.forget('lab');
    await pass(seconds);
    const young = start();
    await pass(15);
    await old.stop();
    await pass(15);
    expect([...young.history.read().members.keys()]).toEqual(['eu']);
  });

  const OTHER_MESH = gzipSync(JSON.stringify({ format: 1, mesh: 'trial', since: 1, until: 2, members: [] }));
  it.each([
    ['as a copy', false, Uint8Array.of(), []],
    ['over the history of a later release, and warns once', true, gzipSync('{"format":2}'), ['HISTORY_NOT_STORED']],
    ["over another mesh's history in a Secret, and warns once", true, OTHER_MESH, ['HISTORY_NOT_STORED']],
  ])('does not write %s', async (_what, mayWrite, value, codes) => {
    const { start, pass, secret, logged } = cluster(value);
    const pod = start(mayWrite);
    await pass(200, FAILED);
    await pod.stop();
    expect([secret.writes, logged]).toEqual([0, codes]);
  });

  it('saves the last outage when it stops, although its first two writes conflict with others', async () => {
    const { start, pass, secret } = cluster();
    const old = start();
    await pass(10);
    await pass(20, FAILED);
    await pass(10);
    secret.conflicts = 2;
    await old.stop();
    const young = start();
    await pass(15);
    expect(young.outages()).toEqual([[10, 20]]);
  });

  it('neither writes nor warns if it stops before its first step', async () => {
    const { start, secret, logged } = cluster();
    await start().stop();
    expect([secret.writes, logged]).toEqual([0, []]);
  });

  it('replaces a damaged history, and removes it once there is no room', async () => {
    const { start, pass, secret, logged } = cluster(Buffer.from('damaged'));
    start();
    await pass(70);
    expect([logged, secret.writes]).toEqual([['HISTORY_LOST'], 1]);
    secret.maxBytes = 0;
    await pass(4_000, FAILED);
    expect(secret).toMatchObject({ writes: 2, value: Uint8Array.of() });
  });

  it('logs once that it cannot write, and goes on', async () => {
    const { start, pass, secret, logged } = cluster();
    secret.fails = true;
    start();
    await pass(400);
    secret.fails = false;
    await pass(61);
    expect([logged, secret.writes]).toEqual([['HISTORY_NOT_STORED'], 1]);
  });
});

const MINUTE = 60_000;

describe.each([30 * MINUTE, -30 * MINUTE, 8 * 24 * 60 * MINUTE])('a clock that is off by %i ms', (aheadMs) => {
  it.each([10, 600])('for %i s duplicates and erases no outage, in any pod', async (seconds) => {
    const { start, pass } = cluster();
    const first = start();
    await pass(100);
    await pass(20, FAILED);
    await pass(100);
    await first.stop();
    await pass(30);
    const [pod, sibling] = [start(), start()];
    await pass(250);
    pod.clock.aheadMs = aheadMs;
    await pass(2);
    await pass(4, FAILED);
    await pass(seconds - 6);
    pod.clock.aheadMs = 0;
    await pass(200);
    await pod.stop();
    const young = start();
    await pass(15);
    for (const each of [pod, sibling, young]) {
      expect(each.outages()).toEqual([
        [100, 20],
        [expect.closeTo(502, -1), 4],
      ]);
    }
  });
});

describe('a pod that starts with a wrong clock', () => {
  it.each([30 * MINUTE, -30 * MINUTE])('off by %i ms keeps the stored outage at its time', async (aheadMs) => {
    const { start, pass } = cluster();
    const old = start();
    await pass(100);
    await pass(20, FAILED);
    await pass(100);
    await old.stop();
    const young = start(true, aheadMs);
    await pass(300);
    young.clock.aheadMs = 0;
    await pass(200);
    expect(young.outages()).toEqual([[100, 20]]);
  });
});

const HOUR = 60 * MINUTE;

describe.each([30 * MINUTE, 3 * HOUR, 3_650 * 24 * HOUR])('a host that boots with its clock %i ms behind', (lagMs) => {
  /** The outages that the host has stored. It boots at second 2,100, which is second 300 for a lag of 30 minutes. */
  const STORED = [
    [100, 20],
    [350, 30],
    [2_000, 40],
  ];
  async function recorded() {
    const site = cluster();
    const old = site.start();
    let at = 0;
    for (const [from = 0, seconds = 0] of STORED) {
      await site.pass(from - at);
      await site.pass(seconds, FAILED);
      at = from + seconds;
    }
    await site.pass(2_100 - at);
    /** Returns the outages that a pod with the right clock gets from the store. */
    const reopened = async () => {
      const next = site.start();
      await site.pass(5);
      return next.outages();
    };
    return { ...site, old, reopened };
  }

  it.each([5, 400])('keeps the stored outages if it stops after %i s', async (seconds) => {
    const { start, pass, old, reopened } = await recorded();
    await old.stop();
    const pod = start(true, -lagMs);
    await pass(seconds);
    await pod.stop();
    expect(await reopened()).toEqual(STORED);
  });

  it('shows them as soon as the clock is corrected, and keeps them if it goes wrong again', async () => {
    const { start, pass, old, reopened } = await recorded();
    await old.stop();
    const pod = start(true, -lagMs);
    await pass(400);
    pod.clock.aheadMs = 0;
    await pass(1);
    expect(pod.outages()).toEqual(STORED);
    await pass(200);
    pod.clock.aheadMs = -lagMs;
    await pass(200);
    await pod.stop();
    expect(await reopened()).toEqual(STORED);
  });

  it('keeps them through restarts, beside an outage that it records by its own clock', async () => {
    const { start, pass, old, reopened } = await recorded();
    await old.stop();
    const first = start(true, -lagMs);
    await pass(200);
    await pass(10, FAILED);
    expect(first.lines().at(-1)).toMatch(/ongoing.: its server returned 503/);
    await pass(100);
    first.crash();
    const second = start(true, -lagMs);
    await pass(100);
    await second.stop();
    const own = lagMs < 7 * 24 * HOUR ? [[2_300 - lagMs / 1_000, 10]] : [];
    expect(await reopened()).toEqual([...STORED, ...own].toSorted(([a = 0], [b = 0]) => a - b));
  });

  it('keeps the outage that the old pod of a rollout writes last', async () => {
    const { start, pass, old, reopened } = await recorded();
    await pass(10, FAILED);
    await pass(5);
    const pod = start(true, -lagMs);
    await pass(15);
    await old.stop();
    await pass(300);
    await pod.stop();
    expect(await reopened()).toEqual([...STORED, [2_100, 10]]);
  });

  it('neither changes what a sibling with the right clock has seen, nor makes the two write all the time', async () => {
    const { start, pass, old, secret, reopened } = await recorded();
    const pod = start(true, -lagMs);
    await pass(200);
    secret.writes = 0;
    await pass(1_200);
    expect(secret.writes).toBe(0);
    await pass(10, FAILED);
    await pass(200);
    await pod.stop();
    await old.stop();
    const wanted = [...STORED, [3_500, 10]];
    // Before its own start, the sibling takes what is stored, which may be the last outage at its wrong time.
    expect((await reopened()).filter(([at = 0]) => at >= 0)).toEqual(wanted);
  });

  it('keeps them if the clock stays behind for more than an hour', async () => {
    const { start, pass, old, reopened } = await recorded();
    await old.stop();
    const pod = start(true, -lagMs);
    await pass(4_000);
    await pod.stop();
    expect(await reopened()).toEqual(STORED);
  });

  it('stays within the limit of periods, and drops a member that is removed', async () => {
    const { start, pass, old, secret, listed } = await recorded();
    listed.add('lab');
    await pass(5);
    await old.stop();
    const pod = start(true, -lagMs);
    for (let round = 0; round < 50; round += 1) for (const condition of [FAILED, undefined]) await pass(5, condition);
    listed.delete('lab');
    pod.history.forget('lab');
    await pod.stop();
    const stored = await decodeHistory(secret.value, 'shop');
    const members = stored.kind === 'found' ? stored.history.members : undefined;
    expect([...(members?.keys() ?? [])]).toEqual(['eu']);
    expect(members?.get('eu')?.periods).toHaveLength(MAX_PERIODS);
    expect(members?.get('eu')?.periods.at(-1)).toMatchObject({ start: NOON + 2_000_000, end: NOON + 2_040_000 });
  });
});

it('a history from a clock that was days ahead neither moves the past nor holds up later writes', async () => {
  const { start, pass } = cluster();
  const first = start();
  await pass(100);
  await pass(20, FAILED);
  await pass(100);
  first.clock.aheadMs = 3 * 24 * HOUR;
  await pass(10);
  await first.stop();
  const second = start();
  await pass(270);
  await pass(10, FAILED);
  await pass(130);
  second.crash();
  const third = start();
  await pass(5);
  expect(third.outages()).toEqual([
    [100, 20],
    [500, 10],
  ]);
});

it('a clock that stays back for an hour moves the stored past with it, once', async () => {
  const { start, pass } = cluster();
  const pod = start();
  await pass(100);
  await pass(20, FAILED);
  await pass(100);
  pod.clock.aheadMs = -30 * MINUTE;
  await pass(4_000);
  pod.crash();
  const young = start(true, -30 * MINUTE);
  await pass(15);
  expect([pod.outages(), young.outages()]).toEqual([[[-1_700, 20]], [[-1_700, 20]]]);
});

const UNCONFIRMED: Expiry = { isClockConfirmed: false, keepsStored: () => true };

/** Returns a cluster whose stopped pod has stored an outage from second 10 to second 30. */
async function afterOutage() {
  const site = cluster();
  const old = site.start();
  await site.pass(10);
  await site.pass(20, FAILED);
  await site.pass(10);
  await old.stop();
  const outagesAfterRestart = async () => {
    const next = site.start();
    await site.pass(15);
    return next.outages();
  };
  return { ...site, outagesAfterRestart };
}

describe('a clock that no peer has confirmed', () => {
  it.each([3, 9, 400, -3, -9, -400])('erases no outage in a boot that is %i days off', async (days) => {
    const { start, pass, outagesAfterRestart } = await afterOutage();
    const wrong = start(true, days * DAY_MS, UNCONFIRMED);
    await pass(70);
    await wrong.stop();
    expect(await outagesAfterRestart()).toEqual([[10, 20]]);
  });

  it('erases no outage of a member that it takes off the list', async () => {
    const { start, pass, listed, outagesAfterRestart } = await afterOutage();
    const wrong = start(true, 7.5 * DAY_MS, UNCONFIRMED);
    await pass(5);
    listed.delete('eu');
    wrong.history.forget('eu');
    await pass(5);
    await wrong.stop();
    listed.add('eu');
    expect(await outagesAfterRestart()).toEqual([[10, 20]]);
  });

  it.each([
    ['is corrected after two hours', 9, 0],
    ['falls behind for two hours', 0, -9],
  ])('erases no outage if it %s', async (_, first, second) => {
    const { start, pass, outagesAfterRestart } = await afterOutage();
    const pod = start(true, first * DAY_MS, UNCONFIRMED);
    for (const days of [first, second]) {
      pod.clock.aheadMs = days * DAY_MS;
      await pass(3_700);
    }
    await pod.stop();
    expect(await outagesAfterRestart()).toEqual([[10, 20]]);
  });

  it('lets an outage expire once it is confirmed', async () => {
    const { start, pass, outagesAfterRestart } = await afterOutage();
    const later = start(true, 9 * DAY_MS);
    await pass(5);
    await later.stop();
    expect(await outagesAfterRestart()).toEqual([]);
  });
});

describe('the keeper of the history, with the memory of URLs,', () => {
  const usual = { outcome: 'response' } as const;
  const fault = { reply: { outcome: 'gatewayError', status: 502 }, isFirm: true } as const;

  it('hands a fault to a sibling, and to a new pod', async () => {
    const { start, pass } = cluster();
    const [read, sibling] = [start(), start()];
    await pass(200);
    read.memory.remember('eu', { usual, fault }, true, Date.now());
    await pass(125);
    const young = start();
    await pass(2);
    for (const { memory } of [sibling, young]) expect(memory.get('eu')).toMatchObject({ usual, fault });
  });

  it('writes once a minute at most, and not for a reply that changes nothing', async () => {
    const { start, pass, secret } = cluster();
    const { memory } = start();
    const writesIn5Minutes = async (keyAt: (turn: number) => string) => {
      const before = secret.writes;
      for (let turn = 0; turn < 30; turn += 1) {
        memory.remember(keyAt(turn), { usual }, true, Date.now());
        await pass(10);
      }
      return secret.writes - before;
    };
    await writesIn5Minutes(() => 'eu');
    expect(await writesIn5Minutes(() => 'eu')).toBe(0);
    expect(await writesIn5Minutes((turn) => `url${turn}`)).toBeOneOf([4, 5]);
  });

  it('stores nothing for a copy that may not write', async () => {
    const { start, pass, secret } = cluster();
    const copy = start(false);
    copy.memory.remember('eu', { usual, fault }, true, Date.now());
    await pass(125);
    await copy.stop();
    expect(secret.writes).toBe(0);
  });
});
