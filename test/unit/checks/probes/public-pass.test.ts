import { describe, expect, test } from 'vitest';
import type { PublicResult } from '../../../../src/platform/net/public-url.ts';
import { agent, BUSY, CHECKED, PASSED, READY } from './monitored-service.ts';

const LOCAL = { ...CHECKED, serviceUrl: 'https://shop.example' };
const BOTH = { ...LOCAL, servicePublicCheck: '/healthz' };
const LIMITED: PublicResult = { verdict: 'inconclusive', cause: 'returned 429', status: 429 };
const MISSING: PublicResult = { verdict: 'failed', cause: 'returned 404', status: 404 };

describe('passesPublicCheck', () => {
  test('is absent without a public check, and ends with it', async () => {
    const { own, monitor, pass } = agent(READY, LOCAL);
    const seen = [];
    for (const settings of [LOCAL, BOTH, LOCAL, BOTH, {}]) {
      monitor.configure(settings);
      await pass(3, READY);
      seen.push(own.observations.passesPublicCheck);
    }
    expect(seen).toEqual([undefined, true, undefined, true, undefined]);
  });

  test.each([
    [MISSING, undefined],
    [LIMITED, 'READY'],
  ])('ends within half a minute of $cause, and returns', async (result, status) => {
    const { own, requestPublic, pass } = agent(READY, BOTH);
    await pass(3, READY);
    requestPublic.mockResolvedValue(result);
    await pass(25, READY);
    expect([own.observations.service?.status, own.observations.passesPublicCheck]).toEqual([status, undefined]);
    requestPublic.mockResolvedValue(PASSED);
    await pass(result === MISSING ? 5 : 70, READY);
    expect(own.observations.passesPublicCheck).toBe(true);
  });

  test('ends with READY, although the ingress still responds', async () => {
    const { own, pass } = agent(READY, BOTH);
    await pass(3, READY);
    await pass(15, BUSY);
    expect(own.observations.passesPublicCheck).toBeUndefined();
  });

  test.each([
    ['one request in three', 3, 1, [true]],
    ['every other half minute', 12, 6, [true, undefined]],
  ])('is steady under a rate limit that hits %s', async (_, period, limited, expected) => {
    const { own, requestPublic, pass } = agent(READY, BOTH);
    await pass(3, READY);
    requestPublic.mockImplementation(async () =>
      requestPublic.mock.calls.length % period < limited ? LIMITED : PASSED,
    );
    const seen = [own.observations.passesPublicCheck];
    for (let second = 0; second < 600; second += 1) {
      await pass(1, READY);
      if (own.observations.passesPublicCheck !== seen.at(-1)) seen.push(own.observations.passesPublicCheck);
    }
    expect(seen).toEqual(expected);
  });
});
