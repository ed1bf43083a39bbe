import { getEventListeners } from 'node:events';
import { Socket } from 'node:net';
import { describe, expect, it, vi } from 'vitest';
import { err, ok, type Result } from '../../../../src/base/result.ts';
import { staggered } from '../../../../src/platform/net/staggered.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';

interface Started {
  readonly signal: AbortSignal;
  readonly resolve: (result: Result<Socket, string>) => void;
  readonly reject: (error: Error) => void;
}

/** Starts a search whose attempts end when the test says so. The first candidate has a head start of 1 s. */
function search(candidates: readonly string[], schedule: Partial<Parameters<typeof staggered>[2]> = {}) {
  freeze('setTimeout', 'clearTimeout');
  const started = new Map<string, Started>();
  const attempt = async (candidate: string, signal: AbortSignal) =>
    new Promise<Result<Socket, string>>((resolve, reject) => started.set(candidate, { signal, resolve, reject }));
  const outcome = staggered(candidates, attempt, { headStartMs: 1_000, ...schedule });
  const startedAfter = async (ms: number): Promise<string> => {
    await vi.advanceTimersByTimeAsync(ms);
    return [...started.keys()].join(' ');
  };
  return { started, outcome, startedAfter };
}

describe('staggered attempts', () => {
  it('the second begins after the head start of the first, and each further one after a step', async () => {
    const { startedAfter } = search(['a', 'b', 'c'], { stepMs: 100 });
    expect(await startedAfter(999)).toBe('a');
    expect(await startedAfter(1)).toBe('a b');
    expect(await startedAfter(99)).toBe('a b');
    expect(await startedAfter(1)).toBe('a b c');
  });

  it('a success cancels the others, starts no more, and closes a connection that comes too late', async () => {
    const { started, outcome, startedAfter } = search(['a', 'b', 'c']);
    await startedAfter(1_000);
    const [value, late] = [new Socket(), new Socket()];
    started.get('b')?.resolve(ok(value));
    expect(await outcome).toEqual({ winner: { candidate: 'b', value }, failures: new Map() });
    expect([started.get('a')?.signal.aborted, vi.getTimerCount()]).toEqual([true, 0]);
    started.get('a')?.resolve(ok(late));
    expect([await startedAfter(5_000), value.destroyed, late.destroyed]).toEqual(['a b', false, true]);
  });

  it('a slow candidate still wins after the later ones have failed', async () => {
    const { started, outcome, startedAfter } = search(['a', 'b']);
    await startedAfter(1_000);
    started.get('b')?.resolve(err('refused'));
    await startedAfter(60_000);
    started.get('a')?.resolve(ok(new Socket()));
    expect(await outcome).toMatchObject({ winner: { candidate: 'a' }, failures: new Map([['b', 'refused']]) });
  });

  it('a failure of the latest attempt starts the next at once, and that of an earlier one does not', async () => {
    const { started, outcome, startedAfter } = search(['a', 'b', 'c', 'd']);
    const fail = async (candidate: string): Promise<string> => {
      started.get(candidate)?.resolve(err(`${candidate} is down`));
      return startedAfter(0);
    };
    await startedAfter(1_000);
    expect([await fail('b'), await fail('a'), await fail('c')]).toEqual(['a b c', 'a b c', 'a b c d']);
    await fail('d');
    const { winner, failures } = await outcome;
    expect([winner, ...failures.values()]).toEqual([undefined, 'b is down', 'a is down', 'c is down', 'd is down']);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('the time limit ends the search, and a cancelled attempt is no failure', async () => {
    const { started, outcome, startedAfter } = search(['a', 'b', 'c'], { timeoutMs: 1_500 });
    expect(await startedAfter(1_500)).toBe('a b');
    started.get('a')?.resolve(err('cancelled'));
    expect(await startedAfter(5_000)).toBe('a b');
    expect(await outcome).toEqual({ failures: new Map() });
  });

  it('the time limit does not cut a single candidate short', async () => {
    const { started, outcome, startedAfter } = search(['a'], { timeoutMs: 1_500 });
    await startedAfter(60_000);
    started.get('a')?.resolve(ok(new Socket()));
    expect(await outcome).toMatchObject({ winner: { candidate: 'a' } });
  });

  it("the caller's signal ends the search, and the attempts get its reason", async () => {
    const caller = new AbortController();
    const { started, outcome } = search(['a', 'b'], { signal: caller.signal });
    caller.abort('gone');
    expect(await outcome).toEqual({ failures: new Map() });
    expect([started.get('a')?.signal.reason, vi.getTimerCount()]).toEqual(['gone', 0]);
  });

  it("a search that has ended leaves no timer, and no listener on the caller's signal", async () => {
    const { signal } = new AbortController();
    const { started, outcome } = search(['a', 'b'], { signal, timeoutMs: 5_000 });
    started.get('a')?.resolve(ok(new Socket()));
    await outcome;
    expect([getEventListeners(signal, 'abort'), vi.getTimerCount()]).toEqual([[], 0]);
  });

  it('an attempt that rejects ends the search with its error', async () => {
    const { started, outcome, startedAfter } = search(['a', 'b', 'c']);
    await startedAfter(1_000);
    started.get('a')?.reject(new Error('final'));
    await expect(outcome).rejects.toThrow('final');
    expect([started.get('b')?.signal.aborted, await startedAfter(5_000)]).toEqual([true, 'a b']);
  });

  it.each([
    ['without candidates', [], undefined],
    ['for a caller that has gone', ['a'], AbortSignal.abort()],
  ])('nothing is tried %s', async (_, candidates, signal) => {
    const { started, outcome } = search(candidates, { signal });
    expect([await outcome, started.size]).toEqual([{ failures: new Map() }, 0]);
  });
});
