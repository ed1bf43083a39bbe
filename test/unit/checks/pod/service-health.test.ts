import { expect, test } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import type { ServerFinding } from '../../../../src/checks/pod/contract.ts';
import { SteadyServiceHealth } from '../../../../src/checks/pod/service-health.ts';

const PASS: ServerFinding = { status: 'READY', message: '' };
const TIMEOUT: ServerFinding = { status: 'UNREACHABLE', message: 'the health check timed out', isTimeout: true };

/** The status that a replica publishes after each check, of which a pass takes 3.5 s and a timeout 5 s. */
function statusesAfter(checks: readonly ServerFinding[]): readonly string[] {
  const health = new SteadyServiceHealth(25_000, true);
  let now = 0;
  return checks.map((found) => {
    now += found === PASS ? 3_500 : 5_000;
    return health.take(found, now, unixMillis(now))?.status ?? 'none';
  });
}

test('slow checks: after one timeout, the first pass restores READY, because three would outlast the question', () => {
  expect(statusesAfter([PASS, TIMEOUT, PASS])).toEqual(['READY', 'none', 'READY']);
});

test('slow checks: after timeouts that outlast the tolerance, READY needs three passes', () => {
  const statuses = statusesAfter([PASS, TIMEOUT, TIMEOUT, TIMEOUT, PASS, PASS, PASS]);
  expect(statuses.slice(-3)).toEqual(['none', 'none', 'READY']);
});
