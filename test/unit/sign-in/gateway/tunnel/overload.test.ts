import { describe, expect, it, vi } from 'vitest';
import { HttpError } from '../../../../../src/http/middleware/errors.ts';
import { OverloadRetries } from '../../../../../src/sign-in/gateway/tunnel/overload.ts';
import { freeze, runTimersFor } from '../../../../helpers/general/fake-time.ts';

/**
 * Connects so many times at once. Each attempt takes 5 s.
 *
 * @param outcomeOf gets the number of the attempt
 */
async function burst(
  count: number,
  outcomeOf: (at: number) => HttpError['code'] | 'open',
  closed = new AbortController(),
) {
  freeze('setTimeout', 'performance');
  const [retries, startedAt] = [new OverloadRetries(), performance.now()];
  let attempts = 0;
  const open = async (): Promise<string> => {
    attempts += 1;
    const outcome = outcomeOf(attempts);
    await new Promise((resolve) => setTimeout(resolve, 5_000));
    if (outcome !== 'open') throw new HttpError(outcome, 'failed');
    return outcome;
  };
  const calls = Array.from({ length: count }, async () =>
    retries.run('store', startedAt + 50_000, closed.signal, open).catch(({ code }: HttpError) => code),
  );
  const outcome = Promise.all(calls).then((results) => ({
    results: [...new Set(results)],
    attempts,
    tookMs: performance.now() - startedAt,
  }));
  return runTimersFor(outcome);
}

describe('a connection that fails in a burst', () => {
  it('is repeated if the whole burst has timed out', async () => {
    expect(await burst(32, (at) => (at <= 32 ? 'CLUSTER_TIMEOUT' : 'open'))).toMatchObject({ results: ['open'] });
  });

  it.each(['CLUSTER_TIMEOUT', 'CLUSTER_UNREACHABLE'] as const)(
    'with %s is repeated if another got through',
    async (code) => {
      expect(await burst(2, (at) => (at === 2 ? code : 'open'))).toMatchObject({ results: ['open'], attempts: 3 });
    },
  );

  it.each([
    [1, 'CLUSTER_TIMEOUT'],
    [32, 'CLUSTER_UNREACHABLE'],
    [32, 'CLUSTER_DEAD'],
  ] as const)('is not repeated if all %i fail with %s', async (count, code) => {
    expect(await burst(count, () => code)).toMatchObject({ results: [code], attempts: count });
  });

  it('is given up before Go gives up, or when its client has gone', async () => {
    expect((await burst(32, () => 'CLUSTER_TIMEOUT')).tookMs).toBeLessThanOrEqual(55_000);
    const closed = new AbortController();
    closed.abort();
    expect((await burst(32, () => 'CLUSTER_TIMEOUT', closed)).attempts).toBe(32);
  });
});

/** Connects so many times in a row, waits, and then meets a cluster that stalls for so many attempts of 5 s. */
async function afterSuccesses(count: number, waitMs: number, stalls: number) {
  freeze('setTimeout', 'performance');
  const retries = new OverloadRetries();
  const run = async (open: () => Promise<string>) =>
    retries.run('store', performance.now() + 50_000, new AbortController().signal, open);
  for (let at = 0; at < count; at += 1) await run(async () => Promise.resolve('open'));
  await vi.advanceTimersByTimeAsync(waitMs);
  const startedAt = performance.now();
  let attempts = 0;
  const outcome = run(async () => {
    attempts += 1;
    if (attempts > stalls) return 'open';
    await new Promise((resolve) => setTimeout(resolve, 5_000));
    throw new HttpError('CLUSTER_TIMEOUT', 'failed');
  })
    .catch(({ code }: HttpError) => code)
    .then((result) => ({ result, tookMs: performance.now() - startedAt }));
  return runTimersFor(outcome);
}

describe('a lone connection that times out', () => {
  it('is repeated during a deployment', async () => {
    expect(await afterSuccesses(50, 1_000, 2)).toMatchObject({ result: 'open' });
  });

  it.each([
    ['after a few commands', 49, 0],
    ['after a deployment has ended', 500, 20_000],
  ])('fails at once %s', async (_when, count, waitMs) => {
    expect(await afterSuccesses(count, waitMs, 1)).toEqual({ result: 'CLUSTER_TIMEOUT', tookMs: 5_000 });
  });

  it('fails within 30 s if the cluster has vanished during a deployment', async () => {
    const { result, tookMs } = await afterSuccesses(50, 0, 100);
    expect(result).toBe('CLUSTER_TIMEOUT');
    expect(tookMs).toBeLessThanOrEqual(30_000);
  });
});
