import type { FastifySchema } from 'fastify';
import * as z from 'zod';
import { CLUSTER, MEMBER } from '../../../fleet/response-shapes.ts';
import { joinBody, metadataBody, metadataPatch } from './bodies.ts';

/** Media type of a JSON merge patch (RFC 7396). */
export const MERGE_PATCH = 'application/merge-patch+json';

const tags = ['control'];

export const CONTROL_SCHEMAS = {
  read: {
    summary: 'Returns the metadata of this node',
    tags,
    response: { 200: CLUSTER },
  },
  replace: {
    summary: 'Replaces the metadata of this node',
    tags,
    body: metadataBody,
    response: { 200: MEMBER },
  },
  patch: {
    summary: 'Changes the metadata of this node by a JSON merge patch',
    tags,
    consumes: [MERGE_PATCH, 'application/json'],
    body: metadataPatch,
    response: { 200: MEMBER },
  },
  join: {
    summary: 'Adds bootstrap targets until the node stops',
    tags,
    body: joinBody,
    response: { 202: z.strictObject({ targets: z.array(z.string()) }).describe('The node is contacting the targets.') },
  },
  leave: {
    summary: 'Leaves the mesh gracefully',
    tags,
    response: {
      200: z.strictObject({
        acknowledged: z
          .int()
          .min(0)
          .meta({ description: 'Peers that have acknowledged the leave.', maximum: undefined }),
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
