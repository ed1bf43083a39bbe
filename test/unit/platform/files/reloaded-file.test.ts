import { writeFileSync } from 'node:fs';
import { pino } from 'pino';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { err, ok } from '../../../../src/base/result.ts';
import { Reloaded, ReloadedFile } from '../../../../src/platform/files/reloaded-file.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';
import { HANG_MS } from '../../../helpers/general/patience.ts';
import { fileWith } from '../../../helpers/platform/saved-as.ts';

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
});

/** A file that begins as `first`. `parsed` is called with each text that is parsed. */
async function opened(parsed: (text: string, path: string) => void) {
  freeze('setInterval', 'clearInterval');
  const path = fileWith('first');
  const parse = (text: string) => {
    parsed(text, path);
    return text === 'invalid' ? err('line 1') : ok(text);
  };
  const codes = { reloaded: () => ({ code: 'RELOADED' }), unusable: { code: 'UNUSABLE' } };
  const kind = { name: 'users file', what: 'users', settleMs: 1, parse, ...codes };
  const file = await ReloadedFile.open(path, kind, pino({ level: 'silent' }), { httpReloads: { inc: vi.fn() } });
  onTestFinished(() => file.close());
  return { file, path };
}

describe('a reloaded file', () => {
  test('is not used while it is half written', async () => {
    const { file, path } = await opened((text, at) => text === 'half' && writeFileSync(at, 'half and the rest'));
    const seen: string[] = [];
    file.onReload(() => seen.push(file.current));
    writeFileSync(path, 'half');
    await file.reload();
    expect(seen).toEqual(['half and the rest']);
  });

  test('is parsed once while it stays invalid', async () => {
    const texts: string[] = [];
    const { file, path } = await opened((text) => texts.push(text));
    writeFileSync(path, 'invalid');
    await file.reload();
    await file.reload();
    expect([texts, file.current]).toEqual([['first', 'invalid'], 'first']);
    expect(file.problem).toBe(`the users file ${path} is invalid: line 1`);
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
