import { createServer } from 'node:http';
import { Registry } from '@prometheus-io/client';
import { pino } from 'pino';
import { expect, onTestFinished, test, vi } from 'vitest';
import { millis, unixMillis } from '../../../../src/base/brands.ts';
import { warning } from '../../../../src/base/finding.ts';
import type { SiblingNetwork } from '../../../../src/checks/pod/contract.ts';
import { UNLISTED_WARNING } from '../../../../src/checks/pod/siblings.ts';
import { ServiceMonitor } from '../../../../src/checks/probes/service/monitor.ts';
import { checkAgent } from '../../../../src/cli/doctor/agent.ts';
import { declarerIn } from '../../../../src/platform/observability/server-metrics.ts';
import type { SiblingCalls } from '../../../../src/transport/sibling-calls.ts';
import type { Relation } from '../../../../src/wire/sibling-messages.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';
import { listen } from '../../../helpers/node/api-monitor.ts';
import { info } from '../../cli/fixture.ts';

const [OWN, OTHER] = ['10.0.0.1', '10.0.0.2'];

/** A monitor in virtual time. `pass` returns its warning after DNS has given these addresses for a while. */
function replica(network: Partial<SiblingNetwork> = {}) {
  freeze('setTimeout', 'clearTimeout', 'Date', 'performance');
  const log: unknown[] = [];
  let listed: readonly string[] = [];
  let step: (() => void) | undefined;
  const siblings: SiblingNetwork = {
    name: 'pdos',
    instance: 'here',
    isReachable: false,
    ownAddresses: () => [OWN],
    resolve: (done) => queueMicrotask(() => done(listed)),
    call: () => undefined,
    ...network,
  };
  const waitingCopy = declarerIn(new Registry()).gauge('copy', 'copy');
  const monitor = new ServiceMonitor({
    siblings: siblings as SiblingCalls,
    driver: {
      core: undefined,
      observe: () => undefined,
      take: () => undefined,
      onStep: (listener) => {
        step = listener;
        return () => undefined;
      },
    },
    config: { cluster: {}, drainTimeout: millis(0), replicated: true, rollingUpdate: false },
    metrics: { waitingCopy, showServiceCertificate: () => undefined },
    now: () => unixMillis(Date.now()),
    logger: pino({}, { write: (line) => void log.push(JSON.parse(line)) }),
  });
  monitor.nodeStarted();
  onTestFinished(() => monitor.stop());
  const pass = async (seconds: number, ...addresses: readonly string[]) => {
    listed = addresses;
    await vi.advanceTimersByTimeAsync(seconds * 1_000);
    step?.();
    return monitor.siblingsProblem;
  };
  return { log, pass, waitingCopy };
}

test("siblings' name: the agent warns until the name lists its pod, and logs that once", async () => {
  const { log, pass } = replica();
  expect(await pass(121)).toContain('pdos');
  expect(await pass(60, OTHER)).toContain('pdos');
  expect(await pass(6, OWN)).toBeUndefined();
  expect(log).toMatchObject([{ code: 'SIBLINGS_CANNOT_CALL', msg: expect.stringContaining('pdos') }]);
});

test("siblings' name: DNS that lists a pod late, or drops it again, causes no warning", async () => {
  const { log, pass } = replica();
  expect([await pass(110), await pass(6, OWN), await pass(300, OTHER)]).toEqual([undefined, undefined, undefined]);
  expect(log).toEqual([]);
});

test("siblings' name: doctor does not count the warning as a problem", async () => {
  const readiness = { ...info().readiness, warnings: [UNLISTED_WARNING] };
  const warned = { ...info(), readiness, warningsByCode: { siblingsUnlisted: UNLISTED_WARNING } };
  const { url } = await listen(
    createServer((request, response) => response.end(JSON.stringify(request.url?.endsWith('/info') ? warned : []))),
  );
  const { findings } = await checkAgent({ url: new URL(url) }, undefined);
  expect(findings).toContainEqual(warning('agent', UNLISTED_WARNING));
});

test('the metric of a waiting copy is 1 until the advertised address leads to a sibling', async () => {
  let relation: Relation = 'foreign';
  const original = { instance: 'there', name: 'pdos', address: OTHER, isSettled: true };
  const { pass, waitingCopy } = replica({
    isReachable: true,
    call: (_address, _request, done) => queueMicrotask(() => done({ ...original, relation })),
  });
  await pass(10, OWN);
  expect((await waitingCopy.get()).values).toMatchObject([{ value: 1 }]);
  relation = 'sibling';
  await pass(10, OWN);
  expect((await waitingCopy.get()).values).toMatchObject([{ value: 0 }]);
});
