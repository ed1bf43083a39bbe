import { pino } from 'pino';
import { onTestFinished, vi } from 'vitest';
import { millis, unixMillis } from '../../../../src/base/brands.ts';
import type { Finding } from '../../../../src/checks/probes/api-server/probe.ts';
import { ServiceMonitor } from '../../../../src/checks/probes/service/monitor.ts';
import type { probeService } from '../../../../src/checks/probes/service/probe.ts';
import { OwnMetadata } from '../../../../src/driver/own-metadata.ts';
import { createMetrics } from '../../../../src/metrics/metrics.ts';
import type { PublicResult, requestPublicUrl } from '../../../../src/platform/net/public-url.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';

export const READY = { status: 'READY', message: '' } as const;
export const BUSY = { status: 'NOT_READY', message: 'the health check returned 503' } as const;
export const REFUSED = { status: 'UNREACHABLE', message: 'connection refused' } as const;
export const PASSED = { verdict: 'passed', cause: 'returned 200', status: 200 } as const;
export const CHECKED = { serviceCheckUrl: 'http://127.0.0.1:8080/healthz' };

type Cluster = ConstructorParameters<typeof ServiceMonitor>[0]['config']['cluster'];

/**
 * A monitor in virtual time. `published` has each new status of the record, and `doubts` each new message of a `READY`.
 */
export function agent(
  first: Finding,
  cluster: Cluster = CHECKED,
  drainSeconds = 25,
  replicated = false,
  firstPublic: PublicResult | Promise<PublicResult> = PASSED,
) {
  freeze('setTimeout', 'clearTimeout', 'Date', 'performance');
  const own = new OwnMetadata({ apiEndpoint: '', apiPort: 8443, labels: {} });
  const published: (string | undefined)[] = [];
  const doubts: string[] = [];
  const log: unknown[] = [];
  const requestPublic = vi.fn<typeof requestPublicUrl>(async () => firstPublic);
  const metrics = createMetrics({ version: '1.2.3', process: false });
  const probe = vi.fn<typeof probeService>(async () => first);
  const monitor = new ServiceMonitor({
    driver: {
      core: undefined,
      take: () => undefined,
      onStep: () => () => undefined,
      observe: (next) => {
        const before = own.observations.service;
        if (!own.observe(next)) return;
        const { service } = own.observations;
        if (before?.status === 'READY' && service?.status === 'READY') doubts.push(service.message);
        else published.push(service?.status);
      },
    },
    config: { cluster, drainTimeout: millis(drainSeconds * 1_000), replicated, rollingUpdate: false },
    now: () => unixMillis(Date.now()),
    logger: pino({}, { write: (line) => void log.push(JSON.parse(line)) }),
    probe,
    requestPublic,
    metrics,
  });
  monitor.start();
  onTestFinished(() => monitor.stop());
  const pass = async (seconds: number, finding: Finding): Promise<void> => {
    probe.mockResolvedValue(finding);
    await vi.advanceTimersByTimeAsync(seconds * 1_000);
  };
  return { own, monitor, published, doubts, probe, requestPublic, metrics, pass, log };
}
