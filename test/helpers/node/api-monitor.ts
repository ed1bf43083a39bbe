import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { pino } from 'pino';
import { onTestFinished } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import type { ClusterObservations } from '../../../src/base/metadata.ts';
import { ApiServerMonitor, type MonitorOptions } from '../../../src/checks/probes/api-server/monitor.ts';
import { eventually } from '../general/eventually.ts';

/** How long a test waits for a status: several checks of a real agent, on a busy machine. */
export const CHECKED_MS = 50_000;

/** Starts a server on loopback. Returns its URL and a function that stops it. */
export async function listen(server: Server & { closeAllConnections?: () => void }, scheme = 'http', port = 0) {
  server.listen(port, '127.0.0.1');
  await once(server, 'listening');
  const stop = (): void => {
    server.close();
    server.closeAllConnections?.();
  };
  onTestFinished(stop);
  const bound = (server.address() as AddressInfo).port;
  return { url: `${scheme}://127.0.0.1:${bound}`, port: bound, stop };
}

/** Monitors an endpoint with short intervals. Returns a function that waits for a status. */
export function monitor(endpoint: string, options: Partial<MonitorOptions> = {}) {
  let last: ClusterObservations = {};
  const running = new ApiServerMonitor({
    endpoint: () => endpoint,
    configuredEndpoint: () => endpoint,
    insideUrl: undefined,
    tokenFile: undefined,
    known: () => ({}),
    authority: () => undefined,
    hasRoomFor: () => true,
    publish: (observations) => {
      last = observations;
    },
    logger: pino({ level: 'silent' }),
    now: () => unixMillis(Date.now()),
    intervalMs: 20,
    ...options,
  });
  running.start();
  onTestFinished(() => running.stop());
  return async (status: string): Promise<ClusterObservations> => {
    const until = ({ apiServer, apiServerUnknown }: ClusterObservations): boolean =>
      status === 'UNKNOWN' ? apiServerUnknown !== undefined : apiServer?.status === status;
    await eventually({ what: status, deadlineMs: CHECKED_MS, read: () => last, until });
    return last;
  };
}
