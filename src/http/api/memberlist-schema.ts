import type { FastifySchema } from 'fastify';
import * as z from 'zod';
import { API_STATUSES } from '../../fleet/api-server.ts';
import { FILTERS, type FilterName, VERSION_PATTERN } from '../../fleet/member-filters.ts';
import { STATES } from '../../fleet/member-state.ts';
import { MEMBER } from '../../fleet/response-shapes.ts';
import { SELECTOR_PATTERN } from './label-patterns.ts';

function filter(name: FilterName, description: string) {
  const [{ choices }, pattern] = [FILTERS[name], VERSION_PATTERN.source];
  return { type: 'array', items: { type: 'string', ...(choices ? { enum: choices } : { pattern }) }, description };
}

const byVersion = (name: FilterName, example: string) =>
  filter(name, `Only members whose version begins with one of these, such as ${example}, or is unknown.`);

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
  health: filter('health', 'Only members in these categories.'),
  problem: filter('problem', 'Only members with a problem of these kinds.'),
  authServer: filter(
    'authServer',
    'Only members where sign-in works or is down, or whose auth server has one of these statuses.',
  ),
  policy: filter('policy', 'Only members whose policy has one of these statuses.'),
  path: filter('path', 'Only members that the responding node reaches in these ways.'),
  kubernetesVersion: byVersion('kubernetesVersion', '1.30'),
  musterVersion: byVersion('musterVersion', '0.1'),
  certificateExpiresWithin: {
    type: 'string',
    description: 'Only members whose certificate has expired, or expires within this time, such as 30d.',
    pattern: '^(?:[0-9]{1,6}(?:d|h|m|s))+$',
  },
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
