import { pino } from 'pino';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Reloaded } from '../../../../src/platform/files/reloaded-file.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';

/** A value that begins as `first`. Its source loads `state.next`, or throws it. */
function reloaded() {
  freeze('setInterval', 'clearInterval');
  const state: { next: string | Error; loads: number } = { next: 'first', loads: 0 };
  const load = async (): Promise<string> => {
    state.loads += 1;
    return state.next instanceof Error ? Promise.reject(state.next) : state.next;
  };
  const kind = {
    name: 'token file',
    what: 'tokens',
    reloaded: () => ({ code: 'RELOADED' }),
    unusable: { code: 'UNUSABLE' },
    isSame: Object.is,
  };
  const results: string[] = [];
  const metrics = { httpReloads: { inc: ({ result }: { result: string }) => void results.push(result) } };
  const value = new Reloaded({ paths: [], load }, 'first', kind, pino({ level: 'silent' }), metrics);
  onTestFinished(() => value.close());
  const retried = async (): Promise<void> => {
    const before = state.loads;
    await vi.advanceTimersByTimeAsync(1_000);
    await vi.waitUntil(() => state.loads > before, HANG_MS);
  };
  return { state, value, results, retried };
}

describe('a reloaded value', () => {
  test('calls its listeners for a new value only', async () => {
    const { state, value, results } = reloaded();
    const seen: string[] = [];
    value.onReload(() => seen.push(value.current));
    await value.reload();
    state.next = 'second';
    await value.reload();
    expect([seen, results]).toEqual([['second'], ['ok']]);
  });

  test('stays while its file is refused, reports that once, and recovers without a change of the file', async () => {
    const { state, value, results, retried } = reloaded();
    state.next = new Error('EACCES');
    await value.reload();
    await retried();
    expect([value.current, value.problem, results]).toEqual(['first', 'EACCES', ['failed']]);
    expect(value.warnings).toEqual([
      'The changed token file is refused, and its former content stays in use: see UNUSABLE in the log.',
    ]);
    state.next = 'second';
    await retried();
    expect([value.current, value.warnings, results]).toEqual(['second', [], ['failed', 'ok']]);
  });

  test('is not tried again if it was closed during a load that fails', async () => {
    const { state, value } = reloaded();
    state.next = new Error('EACCES');
    const loading = value.reload();
    value.close();
    await loading;
    await vi.advanceTimersByTimeAsync(5_000);
    expect(state.loads).toBe(1);
  });

  test('keeps the newer content if an earlier load is slow', async () => {
    const { value } = reloaded();
    let finish: ((text: string) => void) | undefined;
    const slow = new Promise<string>((resolve) => (finish = resolve));
    const loads = [slow, Promise.resolve('newer')];
    const first = value.use({ paths: [], load: async () => loads.shift() ?? 'again' });
    await vi.waitUntil(() => loads.length === 1, HANG_MS);
    const second = value.reload();
    await new Promise((resolve) => setImmediate(resolve));
    finish?.('older');
    await Promise.all([first, second]);
    expect(value.current).toBe('newer');
  });
});
