import type { FastifyInstance, FastifySchema } from 'fastify';
import { localMemberJson } from '../../../memberlist/memberlist-json.ts';
import { LOCAL_INFO_PATH } from '../../../memberlist/paths.ts';
import type { ShownMember } from '../../../memberlist/port.ts';
import { listState, readinessOf } from '../../../memberlist/readiness.ts';
import { INFO } from '../../../memberlist/response-shapes.ts';
import { formatHostPort } from '../../../platform/net/address.ts';
import { jsonResponse, type RouteContext, sendShared } from '../shared-responses.ts';

/** Serves the status of this agent and a summary of the memberlist. */
export function registerInfo(app: FastifyInstance, { port, now, version, responses }: RouteContext): void {
  const startedAt = new Date(now()).toISOString();
  app.get(LOCAL_INFO_PATH, { config: { access: 'read' }, schema: SCHEMA }, async (request, reply) => {
    const info = responses.get(request, 'info', () => jsonResponse(infoOf()));
    return sendShared(request, reply.header('cache-control', 'no-store'), info);
  });

  function infoOf() {
    const local = localMemberJson(port, now());
    return {
      id: port.nodeId,
      mesh: port.mesh,
      gossipAddress: local.address,
      ...boundAddress(app),
      // Only a replica has this part of the status.
      ...(port.status().disputedSettings === undefined ? {} : { replica: true }),
      version: local.version,
      state: local.state,
      apiServer: local.apiServer,
      authServer: local.authServer,
      service: local.service,
      serviceMaintenance: local.serviceMaintenance,
      certificateExpiresAt: local.certificateExpiresAt,
      readiness: readinessOf(port),
      incomplete: listState(port).incomplete === true,
      passesServiceCheck: local.service && port.passesServiceCheck?.(),
      checksLastKnown: port.checksLastKnown,
      warningsByCode: port.warningsByCode?.(),
      members: countAgents(port.members()),
      startedAt,
      software: { muster: version, node: process.version },
    };
  }
}

function countAgents(members: readonly ShownMember[]) {
  const counts = { total: members.length, healthy: 0, suspected: 0, dead: 0, left: 0, indirect: 0 };
  const kinds = { HEALTHY: 'healthy', SUSPECTED_DEAD: 'suspected', DEAD: 'dead' } as const;
  for (const { state, left, isLocal, outbound, reachability } of members) {
    counts[left ? 'left' : kinds[state]] += 1;
    if (!isLocal && outbound !== true && state !== 'DEAD' && reachability === 'indirect') counts.indirect += 1;
  }
  return counts;
}

/** The bound address of the HTTP server; empty if it does not listen. */
function boundAddress(app: FastifyInstance): { readonly httpAddress?: string } {
  const bound = app.server.address();
  if (typeof bound !== 'object' || bound === null) return {};
  return { httpAddress: formatHostPort({ host: bound.address, port: bound.port }) };
}

const SCHEMA: FastifySchema = {
  summary: 'Returns the status of this agent and the number of members in each state',
  tags: ['local'],
  response: { 200: INFO },
};
