import { describe, expect, test, vi } from 'vitest';
import type { PublicResult } from '../../../../src/platform/net/public-url.ts';
import { agent, BUSY, CHECKED, PASSED, READY } from './monitored-service.ts';

const LOCAL = { ...CHECKED, serviceUrl: 'https://shop.example/app?x=1' };
const BOTH = { ...LOCAL, servicePublicCheck: '/healthz' };
const MISSING: PublicResult = { verdict: 'failed', cause: 'returned 404', status: 404 };
const REFUSED: PublicResult = { verdict: 'failed', cause: 'failed: connection refused' };
const FORBIDDEN: PublicResult = { verdict: 'inconclusive', cause: 'returned 403', status: 403 };
const LIMITED: PublicResult = { verdict: 'inconclusive', cause: 'returned 429', status: 429 };
const NO_LOOKUP: PublicResult = { verdict: 'inconclusive', cause: 'cannot be checked' };

const after = async (ms: number, result: PublicResult) =>
  new Promise<PublicResult>((resolve) => void setTimeout(resolve, ms, result));

describe('the public check', () => {
  test('requests the path at the origin every 5 s, and publishes nothing more', async () => {
    const { requestPublic, published, doubts, pass } = agent(READY, BOTH);
    await pass(599, READY);
    expect(requestPublic).toHaveBeenCalledTimes(120);
    expect(requestPublic).toHaveBeenLastCalledWith(new URL('https://shop.example/healthz'));
    expect([published.filter(Boolean), doubts]).toEqual([['READY'], []]);
  });

  test('fails after two seconds of failures, names itself, and ends with one pass', async () => {
    const { own, requestPublic, doubts, pass } = agent(READY, BOTH);
    await pass(1, READY);
    requestPublic.mockResolvedValue(MISSING);
    await pass(5.9, READY);
    expect(doubts).toEqual([]);
    await pass(0.2, READY);
    expect(doubts).toEqual(['its public URL returned 404']);
    await pass(10, READY);
    expect(own.observations.service).toBeUndefined();
    await pass(22, READY);
    expect(own.observations.service).toMatchObject({ status: 'NOT_READY', message: 'its public URL returned 404' });
    requestPublic.mockResolvedValue(PASSED);
    await pass(3, READY);
    expect(own.observations.service).toMatchObject(READY);
  });

  test('an ingress that leads nine of ten requests to a bad pod changes nothing', async () => {
    const { requestPublic, published, doubts, pass } = agent(READY, BOTH);
    requestPublic.mockImplementation(async () => (requestPublic.mock.calls.length % 10 === 1 ? PASSED : MISSING));
    await pass(600, READY);
    expect([published.filter(Boolean), published.at(-1), doubts]).toEqual([['READY'], 'READY', []]);
  });

  test('a hang is found within 12 s, and does not delay the local check', async () => {
    const { requestPublic, probe, doubts, pass } = agent(READY, BOTH);
    await pass(0.1, READY);
    probe.mockClear();
    requestPublic.mockImplementation(async () => after(5_000, REFUSED));
    await pass(11.8, READY);
    expect(probe).toHaveBeenCalledTimes(11);
    await pass(0.2, READY);
    expect(doubts).toEqual(['its public URL failed: connection refused']);
  });

  test('requests that fail after a later one has passed do not count', async () => {
    const { requestPublic, published, doubts, pass } = agent(READY, BOTH);
    await pass(1, READY);
    for (let count = 0; count < 3; count += 1) requestPublic.mockImplementationOnce(async () => after(5_000, REFUSED));
    await pass(30, READY);
    expect([published.filter(Boolean), doubts]).toEqual([['READY'], []]);
  });

  test('a slow path passes, and is requested no more often than a fast one', async () => {
    const { requestPublic, doubts, pass } = agent(READY, BOTH);
    requestPublic.mockImplementation(async () => after(3_000, PASSED));
    await pass(20, READY);
    requestPublic.mockClear();
    await pass(100, READY);
    expect([requestPublic.mock.calls.length, doubts]).toEqual([20, []]);
  });

  test('a refusal of this pod counts as a pass, keeps the pace, and is logged once', async () => {
    const { own, requestPublic, log, pass } = agent(READY, BOTH, 25, false, FORBIDDEN);
    await pass(59, READY);
    expect(own.observations.service).toMatchObject(READY);
    expect(requestPublic).toHaveBeenCalledTimes(12);
    expect(log).toMatchObject([{ code: 'PUBLIC_CHECK_INCONCLUSIVE' }, { code: 'SERVICE_READY' }]);
  });

  test('the failure of the local check is the cause if both fail', async () => {
    const { own, pass } = agent(BUSY, BOTH, 25, false, MISSING);
    await pass(121, BUSY);
    expect(own.observations.service).toMatchObject(BUSY);
  });

  test('a gauge has the dates of the certificate, until the setting is removed', async () => {
    const validity = { from: 1_000_000, to: 4_000_000 };
    const { monitor, metrics, pass } = agent(READY, BOTH, 25, false, { ...PASSED, validity });
    const scraped = async () => (await metrics.registry.metrics()).match(/^muster_service_certificate.*/gm);
    await pass(1, READY);
    expect(await scraped()).toEqual([
      'muster_service_certificate_expiry_timestamp_seconds 4000',
      'muster_service_certificate_lifetime_seconds 3000',
    ]);
    monitor.configure(LOCAL);
    expect(await scraped()).toContain('muster_service_certificate_expiry_timestamp_seconds 0');
  });
});

/** A running pod whose URL gave these results, one after the other, and has failed since. */
async function failedAfter(...earlier: readonly PublicResult[]) {
  const pod = agent(READY, BOTH);
  await pod.pass(1, READY);
  for (const result of earlier) pod.requestPublic.mockResolvedValueOnce(result);
  pod.requestPublic.mockResolvedValue(MISSING);
  await pod.pass(70, READY);
  expect(pod.own.observations.service?.status).toBe('NOT_READY');
  pod.published.length = 0;
  return pod;
}

describe('an inconclusive public check during a failure', () => {
  test.each([
    ['a failed lookup', [], NO_LOOKUP],
    ['a 429', [], LIMITED],
    ['a failed lookup, although one came before the failure', [NO_LOOKUP], NO_LOOKUP],
    ['a challenge with the status of a pass', [{ ...PASSED, status: 202 }], { ...LIMITED, status: 202 }],
    ['a 429 behind a login gate', [FORBIDDEN], LIMITED],
    ['a 429, although one came before the last pass', [LIMITED, PASSED], LIMITED],
    ['a 429, although the first retries have met one', [MISSING, LIMITED], LIMITED],
  ])('%s does not end it before two minutes have passed', async (_, earlier, result) => {
    const { own, requestPublic, published, pass } = await failedAfter(...earlier);
    requestPublic.mockResolvedValue(result);
    await pass(119, READY);
    expect([published, own.observations.service?.message]).toEqual([[], 'its public URL returned 404']);
    await pass(10, READY);
    expect(published).toEqual(['READY']);
  });

  test('one failed request starts the two minutes again', async () => {
    const { requestPublic, published, pass } = await failedAfter();
    requestPublic.mockResolvedValue(LIMITED);
    await pass(100, READY);
    requestPublic.mockResolvedValueOnce(MISSING);
    await pass(119, READY);
    expect(published).toEqual([]);
    await pass(15, READY);
    expect(published).toEqual(['READY']);
  });

  test.each([
    ['a login gate', [FORBIDDEN]],
    ['a login gate and a failed lookup', [FORBIDDEN, NO_LOOKUP]],
  ])('the status from before the failure ends it at once, after %s', async (_, earlier) => {
    const { requestPublic, published, pass } = await failedAfter(...earlier);
    requestPublic.mockResolvedValue(FORBIDDEN);
    await pass(4, READY);
    expect(published).toEqual(['READY']);
  });

  test('slows the requests to one in 5 s, and the next pass ends the failure', async () => {
    const { requestPublic, published, pass } = await failedAfter();
    requestPublic.mockClear().mockResolvedValue(LIMITED);
    await pass(50, READY);
    expect(requestPublic).toHaveBeenCalledTimes(10);
    requestPublic.mockResolvedValue(PASSED);
    await pass(8, READY);
    expect(published).toEqual(['READY']);
  });
});

describe('the public check of a pod that starts', () => {
  test('passes at a login gate, although the ingress has failed until the pod was ready', async () => {
    const { own, requestPublic, pass } = agent(READY, BOTH, 25, true, MISSING);
    await pass(30, READY);
    requestPublic.mockResolvedValue(FORBIDDEN);
    await pass(2, READY);
    expect(own.observations.service).toMatchObject(READY);
  });

  test('keeps its failure across a failed lookup once it has failed for two minutes', async () => {
    const { requestPublic, published, pass } = agent(READY, BOTH, 25, true, MISSING);
    await pass(122, READY);
    requestPublic.mockResolvedValueOnce(NO_LOOKUP);
    await pass(30, READY);
    expect(published.filter(Boolean)).toEqual(['NOT_READY']);
  });

  test('delays READY and a complete list until its first pass, and no longer', async () => {
    const resolvers: ((result: PublicResult) => void)[] = [];
    const first = new Promise<PublicResult>((resolve) => void resolvers.push(resolve));
    const { own, monitor, log, pass } = agent(READY, BOTH, 25, true, first);
    await pass(0.3, READY);
    expect([own.observations.service, monitor.isFirstCheckOpen, log]).toEqual([undefined, true, []]);
    resolvers[0]?.(PASSED);
    await vi.advanceTimersByTimeAsync(0);
    expect([own.observations.service?.status, monitor.isFirstCheckOpen]).toEqual(['READY', false]);
  });

  test('is never READY while the URL fails, and says that it has never reached it', async () => {
    const { own, published, pass } = agent(READY, BOTH, 25, true, REFUSED);
    await pass(122, READY);
    expect(published).not.toContain('READY');
    expect(own.observations.service).toMatchObject({
      status: 'UNREACHABLE',
      message: 'its public URL, which this pod has never reached, failed: connection refused',
    });
  });
});

describe('the public check of a running pod', () => {
  test('setting the path causes no gap, even if the first requests fail', async () => {
    const { monitor, requestPublic, published, pass } = agent(READY, LOCAL, 25, true);
    await pass(5, READY);
    published.length = 0;
    requestPublic.mockResolvedValueOnce(MISSING).mockResolvedValueOnce(MISSING);
    monitor.configure(BOTH);
    await pass(30, READY);
    expect([published, requestPublic.mock.calls.length]).toEqual([[], 8]);
  });

  test('another wrong path does not end the failure, and removing the setting does', async () => {
    const { own, monitor, requestPublic, published, pass } = agent(READY, BOTH, 25, true, MISSING);
    await pass(130, READY);
    monitor.configure({ ...BOTH, servicePublicCheck: '/other' });
    await pass(30, READY);
    expect(published).not.toContain('READY');
    monitor.configure(LOCAL);
    requestPublic.mockClear();
    await pass(5, READY);
    expect(own.observations.service).toMatchObject(READY);
    expect(requestPublic).not.toHaveBeenCalled();
  });
});
