import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { ServiceMonitor } from '../checks/probes/service/monitor.ts';
import type { HttpServer } from '../http/server.ts';
import { type EffectiveConfig, isReplica } from '../platform/config/effective.ts';
import type { HistoryKeeper } from '../state/history/keeper.ts';
import type { MusterNode } from './muster-node.ts';

/**
 * The part of `drainTimeout` that is reserved for the last steps: up to half a second for running gRPC calls, and one
 * write of the snapshot.
 */
const RESERVE_MS = 900;
const MAX_HISTORY_MS = 2_000;

interface StoppingParts {
  readonly node: MusterNode;
  readonly service: ServiceMonitor;
  readonly http: HttpServer;
  readonly keepers: readonly HistoryKeeper[];
}

/**
 * Stops an agent without interrupting its clients. The agent reports that it is not ready, leaves the mesh, ends the
 * watches, accepts no more connections, finishes the requests, closes gRPC and writes the last snapshot. Steps that
 * exceed `drainTimeout` are aborted. A replica does not leave the mesh, but first stops vouching for the service.
 */
export async function shutDown(
  { node, service, http, keepers }: StoppingParts,
  config: EffectiveConfig,
  logger: Logger,
): Promise<void> {
  const deadline = performance.now() + config.drainTimeout - RESERVE_MS;
  const expiry = delay(config.drainTimeout - RESERVE_MS, 'late' as const, { ref: false });

  // Close the readers' port first. Their Kubernetes Service still routes to this pod, and a refused connection makes
  // them try another.
  void http.readers?.close();
  if (isReplica(config)) await Promise.race([service.part(), expiry]);
  service.stop();

  const acknowledged = await Promise.race([node.leave(), expiry]);
  if (acknowledged === 'late')
    logger.warn({ code: 'DRAIN_TIMEOUT', unfinished: 'leave' }, 'timed out while leaving the mesh');
  else if (!isReplica(config) && service.copyProblem === undefined)
    logger.info({ code: 'LEFT', acknowledged }, 'left the mesh');

  if ((await Promise.race([http.close(), expiry])) === 'late') {
    logger.warn(
      { code: 'DRAIN_TIMEOUT', unfinished: 'requests' },
      'closing the connections of unfinished HTTP requests',
    );
    http.breakOff();
  }

  await node.stop(Math.max(0, deadline - performance.now()));
  // Save the history of outages last, in the time that is left, because the node's state matters more.
  const leftMs = Math.min(MAX_HISTORY_MS, deadline - performance.now());
  if (leftMs > 0) await Promise.all(keepers.map(async (keeper) => keeper.close(leftMs)));
}
