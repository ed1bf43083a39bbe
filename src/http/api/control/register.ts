import type { FastifyInstance, FastifyReply, FastifyRequest, FastifySchema } from 'fastify';
import type { Logger } from 'pino';
import * as z from 'zod';
import { nodeId } from '../../../base/brands.ts';
import type { ClusterSettings } from '../../../base/metadata.ts';
import type { BootstrapTarget } from '../../../gossip/contract/input.ts';
import { localMemberJson } from '../../../memberlist/json/memberlist-json.ts';
import {
  LOCAL_JOIN_PATH,
  LOCAL_LEAVE_PATH,
  LOCAL_METADATA_PATH,
  MEMBERS_API_PATH,
} from '../../../memberlist/json/paths.ts';
import { MEMBER } from '../../../memberlist/json/response-shapes.ts';
import type { MembershipPort } from '../../../memberlist/port/port.ts';
import { CLUSTER } from '../../../memberlist/verdict/cluster-shape.ts';
import { metadataSizeProblem } from '../../../platform/config/conflicts.ts';
import { notStoredHeaders } from '../../../platform/net/not-stored.ts';
import { HttpError } from '../../middleware/errors.ts';
import { readBody } from '../../middleware/validation.ts';
import { joinBody, metadataBody, metadataPatch } from './bodies.ts';
import type { ControlPort } from './control-port.ts';
import { mergePatch } from './merge-patch.ts';

/** The values that fields get when a merge patch removes them. They equal the defaults of the configuration. */
const DEFAULTS: ClusterSettings = { apiEndpoint: '', apiPort: 8443, labels: {} };

const REPLICA_METADATA =
  'This member can have several pods (--replicated or --rolling-update), and the others would undo the change. Change the configuration of all its pods.';
const REPLICA_LEAVE =
  'This member can have several pods (--replicated or --rolling-update), and the others would undo the leave. Stop all its pods, then run "muster forget" on another member.';

interface ControlOptions {
  readonly port: MembershipPort;
  readonly control: ControlPort;
  readonly logger: Logger;
}

/** Routes that change the node: its metadata, joining and leaving the mesh, and forgetting dead members. */
export function registerControl(app: FastifyInstance, options: ControlOptions): void {
  app.register(async (scope) => {
    scope.addContentTypeParser(MERGE_PATCH, { parseAs: 'string' }, scope.getDefaultJsonParser('error', 'error'));
    addRoutes(scope, options);
  });
}

function addRoutes(scope: FastifyInstance, { port, control, logger }: ControlOptions): void {
  const write = { config: { access: 'write' } } as const;
  const unlessReplica = (refusal: string) =>
    ({ config: { access: 'write', refusal: control.isReplica === true ? refusal : undefined } }) as const;
  const metadataWrite = unlessReplica(REPLICA_METADATA);

  function note(request: FastifyRequest, action: string, fields: object = {}): void {
    logger.info({ code: 'CONTROL', action, requestId: request.id, ...fields }, 'local control');
  }

  async function change(request: FastifyRequest, reply: FastifyReply, metadata: ClusterSettings): Promise<object> {
    if (control.isReplica === true) throw new HttpError('REPLICATED', REPLICA_METADATA);
    refuseWhenLeaving(port);
    const problem = metadataSizeProblem(metadata, { outbound: control.isOutbound === true });
    if (problem !== undefined) throw new HttpError('INVALID_INPUT', `labels: ${problem}`);
    control.setMetadata(metadata);
    note(request, 'metadata');
    const changed = localMemberJson(port);
    reply.headers(notStoredHeaders(await control.store()));
    return changed;
  }

  scope.get(LOCAL_METADATA_PATH, { config: { access: 'read' }, schema: SCHEMAS.read }, async (_request, reply) =>
    reply.header('cache-control', 'no-store').send(control.metadata()),
  );

  scope.put<{ Body: ClusterSettings }>(
    LOCAL_METADATA_PATH,
    { ...metadataWrite, schema: SCHEMAS.replace },
    async (request, reply) => change(request, reply, request.body),
  );

  scope.patch(LOCAL_METADATA_PATH, { ...metadataWrite, schema: SCHEMAS.patch }, async (request, reply) => {
    const patched = mergePatch(control.metadata(), request.body);
    return change(request, reply, readBody(metadataBody, { ...DEFAULTS, ...(patched as Partial<ClusterSettings>) }));
  });

  scope.post<{ Body: readonly BootstrapTarget[] }>(
    LOCAL_JOIN_PATH,
    { ...write, schema: SCHEMAS.join },
    async (request, reply) => {
      refuseWhenLeaving(port);
      control.join(request.body);
      const targets = request.body.map(({ target }) => target);
      note(request, 'join', { targets });
      return reply.code(202).send({ targets });
    },
  );

  scope.post(LOCAL_LEAVE_PATH, { ...unlessReplica(REPLICA_LEAVE), schema: SCHEMAS.leave }, async (request) => {
    if (control.isReplica === true) throw new HttpError('REPLICATED', REPLICA_LEAVE);
    note(request, 'leave');
    return { acknowledged: await control.leave() };
  });

  const member = { ...write, schema: SCHEMAS.forget };
  scope.delete<{ Params: { id: string } }>(`${MEMBERS_API_PATH}:id`, member, async (request, reply) => {
    const id = nodeId(request.params.id);
    const outcome = control.forget(id);
    if (outcome === 'unknown') throw new HttpError('NO_SUCH_MEMBER', 'No member has this id.');
    if (outcome === 'alive')
      throw new HttpError('MEMBER_NOT_DEAD', 'Only a dead member can be forgotten. Stop its agent first.');
    note(request, 'forget', { member: id });
    reply.headers(notStoredHeaders(await control.store()));
    return reply.code(204).send();
  });
}

function refuseWhenLeaving(port: MembershipPort): void {
  if (port.status().leaving) throw new HttpError('LEAVING', 'This agent is leaving its mesh, or has left it.');
}

/** Media type of a JSON merge patch (RFC 7396). */
const MERGE_PATCH = 'application/merge-patch+json';

const tags = ['control'];

const SCHEMAS = {
  read: {
    summary: 'Returns the metadata of this agent',
    tags,
    response: { 200: CLUSTER },
  },
  replace: {
    summary: 'Replaces the metadata of this agent',
    description:
      'A change lasts until you edit the same setting in the configuration, and survives a restart only with a data ' +
      'folder. If the agent cannot write there, the response has `X-Warning-Code: NOT_STORED`. The same holds for PATCH.',
    tags,
    body: metadataBody,
    response: { 200: MEMBER },
  },
  patch: {
    summary: 'Changes the metadata of this agent by a JSON merge patch',
    tags,
    consumes: [MERGE_PATCH, 'application/json'],
    body: metadataPatch,
    response: { 200: MEMBER },
  },
  join: {
    summary: 'Adds bootstrap targets until the agent stops',
    tags,
    body: joinBody,
    response: { 202: z.strictObject({ targets: z.array(z.string()) }).describe('The agent is contacting them.') },
  },
  leave: {
    summary: 'Leaves the mesh gracefully',
    tags,
    response: {
      200: z.strictObject({
        acknowledged: z
          .int()
          .min(0)
          .meta({ description: 'How many agents have acknowledged the leave.', maximum: undefined }),
      }),
    },
  },
  forget: {
    summary: 'Removes a dead member from all memberlists at once',
    tags,
    params: {
      type: 'object',
      required: ['id'],
      properties: { id: { type: 'string', description: 'The id of the member.' } },
    },
    response: { 204: { type: 'null', description: 'The member was removed.' } },
  },
} satisfies Record<string, FastifySchema>;
