import type { FastifyInstance, FastifySchema } from 'fastify';
import * as z from 'zod';
import { JOURNAL_CAPACITY, type JournalEntry } from '../../../memberlist/events/journal.ts';
import { EVENTS_PATH } from '../../../memberlist/json/paths.ts';
import { EVENT } from '../../../memberlist/json/response-shapes.ts';
import { HttpError } from '../../middleware/errors.ts';
import { addVary, preferredRepresentation } from '../../middleware/negotiation.ts';
import { makePage, sendMadePage } from '../../ui/page.ts';
import { changeLines } from '../../ui/pages/change-description.ts';
import { frame } from '../../ui/pages/frame.ts';
import { parseView, viewHref } from '../../ui/pages/page-query.ts';
import { jsonResponse, type RouteContext, sendShared } from '../shared-responses.ts';

/** Serves the latest membership changes: as a JSON array with the oldest first, and as a page with the newest first. */
export function registerEvents(app: FastifyInstance, { port, now, version, responses }: RouteContext): void {
  app.get(EVENTS_PATH, { config: { access: 'read' }, schema: EVENTS_SCHEMA }, async (request, reply) => {
    addVary(reply, 'Accept');
    reply.header('cache-control', 'no-store');
    const representation = preferredRepresentation(request);
    if (representation === undefined) {
      throw new HttpError('NOT_ACCEPTABLE', 'The events are available only as application/json or text/html.');
    }
    if (representation === 'html') {
      const view = viewHref(parseView(request.query));
      const page = responses.get(request, `changes ${view}`, async () => {
        const changes = changeLines(port, now());
        return makePage(app, 'changes', { ...frame(port, now(), version), view, changes, capacity: JOURNAL_CAPACITY });
      });
      return sendMadePage(reply, page);
    }
    const events = responses.get(request, 'events', () => jsonResponse(port.history().map(eventJson)));
    return sendShared(request, reply, events);
  });
}

function eventJson({ at, end, ...entry }: JournalEntry) {
  return { ...entry, at: new Date(at).toISOString(), ...(end !== undefined && { end: new Date(end).toISOString() }) };
}

const EVENTS_SCHEMA: FastifySchema = {
  summary: 'Lists the latest membership changes that this agent noticed, oldest first',
  description:
    'For a member, `kind` is `joined`, `suspected`, `died`, `left`, `returned`, `changed`, `removed` or, after a ' +
    'restart, `renewed`. `outageBegan` and `outageEnded` mark an outage, and `unreachable` and `unreachableEnded` a ' +
    'member that calls but cannot be reached. `isolated` and `reconnected` describe the agent itself. ' +
    '`firstServer` says which server clients get first by the default order, and why. ' +
    'The start, each new reason and the end of a maintenance, signed or not, are changes of `serviceMaintenance`.',
  tags: ['members'],
  response: {
    200: {
      description: 'The changes, as JSON or as a page.',
      content: {
        'application/json': { schema: z.array(EVENT) },
        'text/html': { schema: { type: 'string' } },
      },
    },
  },
};
