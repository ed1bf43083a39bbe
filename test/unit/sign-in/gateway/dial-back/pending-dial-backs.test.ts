import { getEventListeners } from 'node:events';
import { Socket } from 'node:net';
import { describe, expect, it, vi } from 'vitest';
import type { HttpError } from '../../../../../src/http/middleware/errors.ts';
import { PendingDialBacks } from '../../../../../src/sign-in/gateway/dial-back/pending-dial-backs.ts';
import { freeze } from '../../../../helpers/general/fake-time.ts';

function setUp() {
  freeze('setTimeout', 'clearTimeout');
  const pending = new PendingDialBacks('eu', 1_024);
  const tokens: string[] = [];
  const wait = async (member: string, signal = new AbortController().signal) =>
    pending.wait(member, signal, (token) => tokens.push(token)).catch(({ code }: HttpError) => code);
  return { pending, tokens, wait };
}

describe('pending dial-backs', () => {
  it('are limited for each member and in total, and free their slots when they time out', async () => {
    const { pending, tokens, wait } = setUp();
    const fill = (member: string) => Array.from({ length: 256 }, async () => wait(member));
    const waiting = fill('a');
    expect(await wait('a')).toBe('TOO_BUSY');
    waiting.push(...['b', 'c', 'd'].flatMap(fill));
    expect(await wait('i')).toBe('TOO_BUSY');
    expect(new Set(tokens).size).toBe(1_024);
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
