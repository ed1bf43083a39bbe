import type { FastifyInstance, FastifySchema } from 'fastify';
import { firstServersJson } from '../../../memberlist/json/first-server-text.ts';
import { outagesJson } from '../../../memberlist/json/outage-text.ts';
import { OUTAGES_PATH } from '../../../memberlist/json/paths.ts';
import { OUTAGES } from '../../../memberlist/json/response-shapes.ts';
import { textOrder } from '../../../memberlist/verdict/order.ts';
import { idsOf } from '../member-query.ts';
import { refuseNearMisses } from '../near-misses.ts';
import { jsonResponse, type RouteContext, sendShared } from '../shared-responses.ts';

const SCHEMA: FastifySchema = {
  summary: 'Lists the outages and the first servers that this agent has observed in the last seven days',
  tags: ['members'],
  querystring: { type: 'object', properties: { id: { type: 'string', description: 'Only the member with this id.' } } },
  response: { 200: OUTAGES },
};

export function registerOutages(app: FastifyInstance, { port, now, responses }: RouteContext): void {
  app.get(OUTAGES_PATH, { config: { access: 'read' }, schema: SCHEMA }, (request, reply) => {
    refuseNearMisses(request.query, ['id']);
    const ids = idsOf(request.query);
    const response = responses.get(request, `outages ${JSON.stringify(ids)}`, () => {
      const { since = now(), until = now(), members = [], firstServers } = port.outages?.() ?? {};
      const wanted = [...members].filter(([id]) => ids.length === 0 || ids.includes(id));
      return jsonResponse({
        observer: port.nodeId,
        since: new Date(since).toISOString(),
        members: wanted
          .map(([id, timeline]) => outagesJson(id, timeline, until))
          .toSorted((a, b) => textOrder(a.id, b.id)),
        firstServers: firstServers && firstServersJson(firstServers, until),
      });
    });
    return sendShared(request, reply.header('cache-control', 'no-store'), response);
  });
}
