import type { FastifyInstance } from 'fastify';
import { AGENT_STATE_PATH, type AgentState, FEED_PATH, POLICY_REPORT_PATH } from '../../../policy/feed.ts';
import { registerReport, type TakeReport } from './reports.ts';

/** What an agent offers to the auth server of its cluster. */
export interface AuthServerPort {
  readonly feed: {
    /** Waits for directives after a cursor. */
    read(cursor: string): Promise<object>;
    /** Ends all waits. */
    end(): void;
  };
  readonly state: () => AgentState;
  /** Takes a report on what the auth server enforces. */
  readonly report: TakeReport;
}

/** The routes by which an auth server follows the directives of its agent. The OpenAPI document leaves them out. */
export function registerLocalPolicy(app: FastifyInstance, { feed, state, report }: AuthServerPort): void {
  app.addHook('preClose', async () => feed.end());
  const options = { config: { access: 'read' }, schema: { hide: true } } as const;
  app.get<{ Querystring: { after?: string | string[] } }>(FEED_PATH, options, async ({ query }, reply) =>
    reply.header('cache-control', 'no-store').send(await feed.read(String(query.after ?? ''))),
  );
  app.get(AGENT_STATE_PATH, options, async (_request, reply) =>
    reply.header('cache-control', 'no-store').send(state()),
  );
  registerReport(app, POLICY_REPORT_PATH, report);
}
