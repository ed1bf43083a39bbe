import { getEventListeners } from 'node:events';
import { Socket } from 'node:net';
import { describe, expect, it, vi } from 'vitest';
import { PendingDialBacks } from '../../../../src/gateway/dial-back/pending-dial-backs.ts';
import type { HttpError } from '../../../../src/http/middleware/errors.ts';
import { freeze } from '../../../helpers/fake-time.ts';

function setUp() {
  freeze('setTimeout', 'clearTimeout');
  const pending = new PendingDialBacks('eu');
  const tokens: string[] = [];
  const wait = async (member: string, signal = new AbortController().signal) =>
    pending.wait(member, signal, (token) => tokens.push(token)).catch(({ code }: HttpError) => code);
  return { pending, tokens, wait };
}

describe('pending dial-backs', () => {
  it('are limited for each member and in total, and free their slots when they time out', async () => {
    const { pending, tokens, wait } = setUp();
    const waiting = Array.from({ length: 128 }, async () => wait('a'));
    expect(await wait('a')).toBe('TOO_BUSY');
    const others = Array.from({ length: 5_000 - 128 }, () => new AbortController());
    const cancelled = others.map(async ({ signal }, at) => wait(`store-${at % 200}`, signal));
    expect(await wait('i')).toBe('TOO_BUSY');
    expect(new Set(tokens).size).toBe(5_000);
    // Fake timers take quadratic time to run.
    for (const other of others) other.abort();
    await Promise.all(cancelled);
    vi.advanceTimersByTime(5_000);
    expect(new Set(await Promise.all(waiting))).toEqual(new Set(['CLUSTER_TIMEOUT']));
    expect([pending.size, pending.of('a').size]).toEqual([0, 0]);
  });

  it('leak nothing when they arrive or are cancelled, and a token counts once', async () => {
    const { pending, tokens, wait } = setUp();
    const gateway = new AbortController();
    const [arriving, cancelled] = [wait('a', gateway.signal), wait('a', gateway.signal)];
    const [token = ''] = tokens;
    const socket = new Socket();
    pending.of('a').get(token)?.(socket);
    expect(await arriving).toBe(socket);
    expect([pending.of('a').has(token), pending.size]).toEqual([false, 1]);
    gateway.abort();
    expect([await cancelled, await wait('a', gateway.signal)]).toEqual(['CLUSTER_UNREACHABLE', 'CLUSTER_UNREACHABLE']);
    expect(tokens).toHaveLength(2);
    expect([pending.size, vi.getTimerCount(), getEventListeners(gateway.signal, 'abort').length]).toEqual([0, 0, 0]);
  });
});
