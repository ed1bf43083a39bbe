import type { FastifyInstance, FastifySchema } from 'fastify';
import { countAgents } from '../../../base/count-agents.ts';
import { preferText } from '../../../base/preference.ts';
import { localMemberJson, timeJson } from '../../../memberlist/json/memberlist-json.ts';
import { LOCAL_INFO_PATH } from '../../../memberlist/json/paths.ts';
import { INFO } from '../../../memberlist/json/response-shapes.ts';
import type { JudgedMemberlist } from '../../../memberlist/judged-list.ts';
import { listState, readinessOf } from '../../../memberlist/port/readiness.ts';
import { formatHostPort } from '../../../platform/net/address.ts';
import { jsonResponse, type RouteContext, sendShared } from '../shared-responses.ts';

/** Serves the status of this agent and a summary of the memberlist. */
export function registerInfo(
  app: FastifyInstance,
  { port, now, version, responses }: RouteContext,
  list?: JudgedMemberlist,
): void {
  const startedAt = new Date(now()).toISOString();
  app.get(LOCAL_INFO_PATH, { config: { access: 'read' }, schema: SCHEMA }, async (request, reply) => {
    const info = responses.get(request, 'info', () => jsonResponse(infoOf()));
    return sendShared(request, reply.header('cache-control', 'no-store'), info);
  });

  function infoOf() {
    const local = localMemberJson(port);
    const all = port.members();
    const outside = port.publicCheck?.();
    const {
      HEALTHY: healthy,
      SUSPECTED_DEAD: suspected,
      DEAD: dead,
      LEFT: left,
      indirect,
    } = countAgents(all, ({ peerState }) => peerState);
    return {
      id: port.nodeId,
      mesh: port.mesh,
      gossipAddress: local.address,
      ...boundAddress(app),
      // The node status has `disputedSettings` only if the node is a replica.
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
      publicCheck: outside && {
        verdict: outside.verdict,
        cause: outside.cause,
        cached: outside.isCached === true || undefined,
        certificateIssuedAt: timeJson(outside.validity?.from),
        certificateExpiresAt: timeJson(outside.validity?.to),
      },
      prefer: list && preferText(list.defaultOrder),
      checksLastKnown: port.checksLastKnown,
      neverWorked: port.neverWorked?.(),
      warningsByCode: port.warningsByCode?.(),
      members: { total: all.length, healthy, suspected, dead, left, indirect },
      startedAt,
      software: { muster: version, node: process.version },
    };
  }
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
