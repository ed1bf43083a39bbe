import type { FastifySchema } from 'fastify';
import * as z from 'zod';
import { MEMBER } from '../../memberlist/json/response-shapes.ts';
import { API_STATUSES } from '../../memberlist/verdict/api-server.ts';
import { FILTERS } from '../../memberlist/verdict/member-filters.ts';
import { STATES } from '../../memberlist/verdict/member-state.ts';
import type { EndReason, WatchEvent } from './watch/watch-event.ts';

/** Query parameters that filter members. */
export const MEMBER_QUERY = {
  labelSelector: {
    type: 'string',
    description: "Only members whose labels match, in Kubernetes' grammar, such as env=prod,tier!=dev.",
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

export const WATCH_PARAMETER = {
  type: 'string',
  enum: ['true', 'false'],
  description: 'If true, the list and all changes are sent as server-sent events until the client disconnects.',
};

const EVENT_TYPES: Record<WatchEvent['type'], true> = {
  ADDED: true,
  MODIFIED: true,
  DELETED: true,
  SYNCED: true,
  BOOKMARK: true,
  ENDED: true,
};
const END_REASONS: Record<Exclude<EndReason, 'unavailable'>, true> = {
  shutdown: true,
  slow_reader: true,
  resume_impossible: true,
  too_many_watchers: true,
};

/**
 * The JSON Schema of a watch event. One object covers all event types, because with `oneOf`, generated clients would
 * refuse a type that a later release adds.
 */
const WATCH_EVENT = {
  type: 'object',
  description: 'The data of each server-sent event. To resume, send the last id of an event as Last-Event-ID.',
  required: ['type'],
  properties: {
    type: { enum: Object.keys(EVENT_TYPES), description: 'ADDED, MODIFIED and DELETED have a member.' },
    member: MEMBER,
    count: { type: 'integer', description: 'With SYNCED: the number of members in the list that was sent.' },
    incomplete: {
      type: 'boolean',
      description:
        'With SYNCED and BOOKMARK: true while the list may lack members. Another SYNCED follows when it is complete.',
    },
    warning: { type: 'string', description: 'With SYNCED and BOOKMARK: why the list may be incomplete or outdated.' },
    reason: { enum: Object.keys(END_REASONS), description: 'With ENDED: why the watch has ended.' },
  },
};

export const MEMBERLIST_SCHEMA: FastifySchema = {
  summary: 'Lists all members, sorted by id, or watches them',
  description:
    'An `EventSource` gives up after an error status, so it gets one only for a refused credential or a wrong ' +
    'request. Where other requests get 408, 429 or a server error, as while the agent restarts, a watch that accepts ' +
    'only `text/event-stream` gets `ENDED` with the reason `unavailable`. To get the error and its cause instead, ' +
    "accept `application/json` too. Once the agent's certificate has expired, the memberlist returns 503, unless " +
    'you send `Cache-Control: max-stale` because you prefer an outdated list to none.',
  tags: ['members'],
  querystring: {
    type: 'object',
    properties: {
      ...MEMBER_QUERY,
      format: {
        type: 'string',
        enum: ['json'],
        description: 'If json, the list is sent as JSON whatever the Accept header says, for example to a browser.',
      },
      watch: WATCH_PARAMETER,
    },
  },
  response: {
    200: {
      description: 'The members, as JSON or as a page; with watch=true a stream of events.',
      content: {
        'application/json': { schema: z.array(MEMBER) },
        'text/html': { schema: { type: 'string' } },
        'text/event-stream': { schema: WATCH_EVENT },
      },
    },
    304: { type: 'null', description: 'The list has not changed since the answer that If-None-Match names.' },
  },
};
