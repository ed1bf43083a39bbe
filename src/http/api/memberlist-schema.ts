import type { FastifySchema } from 'fastify';
import * as z from 'zod';
import { API_STATUSES } from '../../fleet/api-server.ts';
import { FILTERS } from '../../fleet/member-filters.ts';
import { STATES } from '../../fleet/member-state.ts';
import { MEMBER } from '../../fleet/response-shapes.ts';
import { SELECTOR_PATTERN } from './label-patterns.ts';

/** Query parameters that filter members. */
export const MEMBER_QUERY = {
  labelSelector: {
    type: 'string',
    description: "Only members whose labels match, in Kubernetes' grammar, such as env=prod,tier!=dev.",
    pattern: SELECTOR_PATTERN,
  },
  id: {
    type: 'array',
    items: { type: 'string' },
    description: 'Only members with these ids.',
  },
  peerState: {
    type: 'array',
    items: { type: 'string', enum: STATES },
    description: 'Only members in these states.',
  },
  apiServer: {
    type: 'array',
    items: { type: 'string', enum: API_STATUSES },
    description: 'Only members whose API server has one of these statuses.',
  },
  ...Object.fromEntries(
    Object.entries(FILTERS).map(([name, { schema, description }]) => [name, { ...schema, description }]),
  ),
} as const;

export const MEMBERLIST_SCHEMA: FastifySchema = {
  summary: 'Lists all members, sorted by id, or watches them',
  tags: ['members'],
  querystring: {
    type: 'object',
    properties: {
      ...MEMBER_QUERY,
      watch: {
        type: 'string',
        enum: ['true', 'false'],
        description: 'If true, the list and all changes are sent as server-sent events until the client disconnects.',
      },
    },
  },
  response: {
    200: {
      description: 'The members, as JSON or as a page; with watch=true a stream of events.',
      content: {
        'application/json': { schema: z.array(MEMBER) },
        'text/html': { schema: { type: 'string' } },
        'text/event-stream': { schema: { type: 'string' } },
      },
    },
    304: { type: 'null', description: 'The list has not changed since the answer that If-None-Match names.' },
  },
};
