import { expect, test } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import type { ServerFinding } from '../../../../src/checks/pod/contract.ts';
import { SteadyServiceHealth } from '../../../../src/checks/pod/service-health.ts';

const PASS: ServerFinding = { status: 'READY', message: '' };
const TIMEOUT: ServerFinding = { status: 'UNREACHABLE', message: 'the health check timed out', isTimeout: true };

/** The state of a replica's server after each check, of which a pass takes 3.5 s and a timeout 5 s. */
function statesAfter(checks: readonly ServerFinding[]): readonly string[] {
  const health = new SteadyServiceHealth(25_000, true);
  let now = 0;
  return checks.map((found) => {
    now += found === PASS ? 3_500 : 5_000;
    return health.take(found, now, unixMillis(now)).name;
  });
}

test('slow checks: after one timeout, the first pass restores READY, because three would outlast the question', () => {
  expect(statesAfter([PASS, TIMEOUT, PASS])).toEqual(['ready', 'asking', 'ready']);
});

test('slow checks: after timeouts that outlast the tolerance, READY needs three passes', () => {
  const states = statesAfter([PASS, TIMEOUT, TIMEOUT, TIMEOUT, PASS, PASS, PASS]);
  expect(states.slice(-3)).toEqual(['stopping', 'stopping', 'ready']);
});

test('a server that ends is stopping until its pod would have been killed, and then failing', () => {
  const states = statesAfter([PASS, ...Array.from({ length: 8 }, () => TIMEOUT)]);
  expect([...new Set(states)]).toEqual(['ready', 'asking', 'stopping', 'failing']);
  expect(states.indexOf('failing')).toBe(8);
});

test('a server that has never passed is starting for two minutes, and one pass makes it ready', () => {
  const timeouts = Array.from({ length: 24 }, () => TIMEOUT);
  expect([...new Set(statesAfter([...timeouts, PASS]))]).toEqual(['starting', 'ready']);
  expect(statesAfter([...timeouts, TIMEOUT, PASS]).slice(-3)).toEqual(['starting', 'failing', 'failing']);
});

test('after a freeze, the first failed check withdraws READY within the tolerance, and one pass restores it', () => {
  const health = new SteadyServiceHealth(25_000, false);
  health.take(PASS, 0, unixMillis(0));
  health.outdate();
  const states = [TIMEOUT, TIMEOUT, PASS].map((found) => health.take(found, 1_000, unixMillis(1_000)).name);
  expect(states).toEqual(['withdrawn', 'withdrawn', 'ready']);
});
