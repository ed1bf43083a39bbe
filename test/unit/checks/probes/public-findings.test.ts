import { describe, expect, test } from 'vitest';
import { DAY_MS } from '../../../../src/base/duration.ts';
import { lastResortGrade } from '../../../../src/base/service-causes.ts';
import type { PublicResult } from '../../../../src/platform/net/public-url.ts';
import { agent, BUSY, CHECKED, PASSED, READY, REFUSED } from './monitored-service.ts';

const LOCAL = { ...CHECKED, serviceUrl: 'https://shop.example' };
const BOTH = { ...LOCAL, servicePublicCheck: '/healthz' };
const REDIRECTED: PublicResult = { verdict: 'failed', cause: 'returned 302', status: 302 };

describe.each([
  ['a single agent', false],
  ['a replica', true],
])('the last resort: %s', (_, isReplica) => {
  test('is ready or fails only in public at every moment of a public failure and its recovery', async () => {
    const { own, requestPublic, pass } = agent(READY, BOTH, 25, isReplica);
    const stages: string[] = [];
    const follow = async (seconds: number): Promise<void> => {
      for (let step = 0; step < 4 * seconds; step += 1) {
        await pass(0.25, READY);
        const { service } = own.observations;
        const stage = `${service?.status ?? 'none'} ${own.observations.failedCheck ?? lastResortGrade(own.observations)}`;
        if (stage !== stages.at(-1)) stages.push(stage);
      }
    };
    await follow(1);
    requestPublic.mockResolvedValue(REDIRECTED);
    await follow(25);
    requestPublic.mockResolvedValue(PASSED);
    await follow(5);
    requestPublic.mockResolvedValue(REDIRECTED);
    await follow(45);
    requestPublic.mockResolvedValue(PASSED);
    await follow(5);
    expect(stages).toEqual(['READY 0', 'none 2', 'READY 0', 'none 2', 'NOT_READY public', 'READY 0']);
    expect(own.observations).not.toHaveProperty('failsOnlyPublicCheck');
  });

  test('loses the mark when its server crashes, or its check is removed', async () => {
    const { own, monitor, requestPublic, pass } = agent(READY, BOTH, 25, isReplica);
    await pass(1, READY);
    requestPublic.mockResolvedValue(REDIRECTED);
    await pass(20, READY);
    await pass(2, REFUSED);
    expect(lastResortGrade(own.observations)).not.toBe(2);
    await pass(2, READY);
    expect(lastResortGrade(own.observations)).toBe(2);
    monitor.configure({ serviceUrl: LOCAL.serviceUrl });
    expect(lastResortGrade(own.observations)).not.toBe(2);
  });

  test('gives up a published cause at once for a crash, and takes it back at once only after a short one', async () => {
    const { own, requestPublic, pass } = agent(READY, BOTH, 25, isReplica);
    await pass(1, READY);
    requestPublic.mockResolvedValue(REDIRECTED);
    await pass(45, READY);
    const since = own.observations.service?.since;
    await pass(2, REFUSED);
    expect(own.observations.service).toEqual({ ...REFUSED, since });
    await pass(2, READY);
    expect(lastResortGrade(own.observations)).toBe(2);
    await pass(10, READY);
    await pass(15, REFUSED);
    await pass(15, READY);
    expect(lastResortGrade(own.observations)).not.toBe(2);
    await pass(7, READY);
    expect(lastResortGrade(own.observations)).toBe(2);
  });

  test('does not blame the URL while the ingress has yet to see a crashed server ready', async () => {
    const { own, requestPublic, log, pass } = agent(READY, BOTH, 25, isReplica);
    await pass(1, READY);
    requestPublic.mockResolvedValue({ verdict: 'failed', cause: 'returned 503', status: 503 });
    await pass(30, REFUSED);
    await pass(10, READY);
    expect(own.observations.service).toMatchObject(REFUSED);
    expect(JSON.stringify(log)).not.toContain('public');
  });

  test('publishes at most two changes in 10 s while the local check flaps', async () => {
    const { requestPublic, published, pass } = agent(READY, BOTH, 25, isReplica);
    await pass(1, READY);
    requestPublic.mockResolvedValue(REDIRECTED);
    await pass(45, READY);
    published.length = 0;
    for (let round = 0; round < 25; round += 1) {
      await pass(2, REFUSED);
      await pass(2, READY);
    }
    expect(published.length).toBeGreaterThan(10);
    expect(published.length).toBeLessThanOrEqual(20);
  });
});

test('the last resort: a single agent keeps its public cause until a failing health path outlasts the tolerance', async () => {
  const { own, requestPublic, pass } = agent(READY, BOTH);
  await pass(1, READY);
  requestPublic.mockResolvedValue(REDIRECTED);
  await pass(45, READY);
  await pass(9, BUSY);
  expect(lastResortGrade(own.observations)).toBe(2);
  await pass(4, BUSY);
  expect(own.observations.service).toMatchObject(BUSY);
});

function certificate(daysLeft: number, lifetimeDays = 90) {
  const to = Date.now() + daysLeft * DAY_MS;
  const result: PublicResult = { ...PASSED, validity: { from: to - lifetimeDays * DAY_MS, to } };
  return { result, expiry: new Date(to).toISOString() };
}

describe('the expiry of the public certificate', () => {
  test.each([
    [15, 90, false],
    [13, 90, true],
    [11, 30, false],
    [9, 30, true],
    [-1, 90, true],
  ])('with %i of %i days left is published: %s', async (left, lifetime, isPublished) => {
    const { own, requestPublic, pass } = agent(READY, BOTH);
    const { result, expiry } = certificate(left, lifetime);
    requestPublic.mockResolvedValue(result);
    await pass(6, READY);
    expect(own.observations.serviceCertificateExpiresAt).toBe(isPublished ? expiry : undefined);
  });

  test('is the earliest of the last minute, so it is steady while the replicas of an ingress differ', async () => {
    const { own, requestPublic, pass } = agent(READY, BOTH);
    const [old, renewed] = [certificate(1), certificate(89)];
    requestPublic.mockImplementation(async () => (requestPublic.mock.calls.length % 5 === 2 ? old : renewed).result);
    const seen = new Set<string | undefined>();
    await pass(1, READY);
    for (let step = 0; step < 60; step += 1) {
      await pass(5, READY);
      seen.add(own.observations.serviceCertificateExpiresAt);
    }
    expect([...seen]).toEqual([old.expiry]);
    requestPublic.mockResolvedValue(renewed.result);
    await pass(65, READY);
    expect(own.observations.serviceCertificateExpiresAt).toBeUndefined();
  });

  test('outlasts an outage of the URL, and ends with the public check', async () => {
    const { own, monitor, requestPublic, pass } = agent(READY, BOTH);
    const { result, expiry } = certificate(1);
    requestPublic.mockResolvedValue(result);
    await pass(6, READY);
    requestPublic.mockResolvedValue({ verdict: 'failed', cause: 'failed: connection refused' });
    await pass(200, READY);
    expect(own.observations.serviceCertificateExpiresAt).toBe(expiry);
    monitor.configure(LOCAL);
    expect(own.observations.serviceCertificateExpiresAt).toBeUndefined();
  });
});

test('the failed check in the record changes only together with the message that it is about', async () => {
  const { own, requestPublic, pass } = agent(READY, BOTH);
  await pass(1, READY);
  requestPublic.mockResolvedValue({ verdict: 'failed', cause: 'returned 502', status: 502 });
  await pass(45, READY);
  const seen = new Set<string>();
  for (let second = 0; second < 30; second += 1) {
    const { service, failedCheck } = own.observations;
    seen.add(`${failedCheck}: ${service?.message}`);
    requestPublic.mockResolvedValue(REDIRECTED);
    await pass(1, READY);
  }
  expect([...seen]).toEqual(['gateway: its public URL returned 502', 'public: its public URL returned 302']);
});
