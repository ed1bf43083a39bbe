import type { FastifyInstance, onRequestAsyncHookHandler } from 'fastify';
import type { Logger } from 'pino';
import { HEADLAMP_PATH } from '../../auth/paths.ts';
import type { ClusterClient } from '../proxy/client.ts';
import type { Frontend } from './frontend.ts';

interface HeadlampOptions {
  readonly frontend: Frontend;
  readonly clusters: Pick<ClusterClient, 'clusterIds'>;
  /** Refuses those who have not logged in. */
  readonly admit: onRequestAsyncHookHandler;
  readonly logger: Logger;
}

/**
 * Serves the frontend of Headlamp, and what it asks of its own server at the start. It does without the rest: a 404 tells it what this server
 * can not do.
 */
export function registerHeadlamp(app: FastifyInstance, { frontend, clusters, admit, logger }: HeadlampOptions): void {
  const { problem } = frontend;
  if (problem !== undefined) {
    logger.warn({ code: 'HEADLAMP_UNUSABLE', problem }, `Headlamp would show a blank page, because ${problem}`);
  }
  const route = { config: { access: 'open' }, onRequest: admit } as const;
  app.get(`${HEADLAMP_PATH}/config`, route, async () => {
    const ids = await clusters.clusterIds();
    return { clusters: ids.map((name) => ({ name, auth_type: '', meta_data: { source: 'cluster_inventory' } })) };
  });
  app.get(`${HEADLAMP_PATH}/plugins`, route, async () => []);
  for (const path of [HEADLAMP_PATH, `${HEADLAMP_PATH}/*`]) {
    app.get<{ Params: { readonly '*'?: string } }>(path, route, async (request, reply) =>
      frontend.send(request.params['*'] ?? '', request, reply),
    );
  }
}
