import type { FastifyInstance } from 'fastify';
import { MEMBERLIST_PATH } from '../../../memberlist/json/paths.ts';
import type { JudgedMemberlist } from '../../../memberlist/judged-list.ts';
import { listWarning, warningHeaders } from '../../../memberlist/port/readiness.ts';
import { HttpError } from '../../middleware/errors.ts';
import { addVary, preferredRepresentation } from '../../middleware/negotiation.ts';
import { makePage, sendMadePage } from '../../ui/page.ts';
import { memberlistPage } from '../../ui/pages/memberlist-page.ts';
import { pageHref, parsePageQuery } from '../../ui/pages/page-query.ts';
import { parameter, parseMemberQuery, queryKey, selected } from '../member-query.ts';
import { encodeMemberlist } from '../memberlist-encoder.ts';
import { MEMBERLIST_SCHEMA } from '../memberlist-schema.ts';
import { MEMBER_FILTERS, refuseNearMisses } from '../near-misses.ts';
import { encodedJsonResponse, entityTag, namesTag, type RouteContext, sendShared } from '../shared-responses.ts';
import { asksToWatch, type ServeWatch } from '../watch/sse.ts';

interface MemberlistOptions extends RouteContext {
  /** Distinguishes entity tags of this process from the tags of earlier processes. */
  readonly etagNonce: string;
  /** Serves requests with `watch=true`. */
  readonly watch: ServeWatch;
  /** The memberlist from which `/services` responds. Only an agent provides it. */
  readonly services?: JudgedMemberlist;
}

/**
 * Serves the memberlist as JSON and as a page. A client whose entity tag is current gets a 304, and the body is never
 * built.
 */
export function registerMemberlist(app: FastifyInstance, options: MemberlistOptions): void {
  const { port, now, version, etagNonce: nonce, watch, responses } = options;

  app.get(MEMBERLIST_PATH, { schema: MEMBERLIST_SCHEMA }, (request, reply) => {
    addVary(reply, 'Accept');
    refuseNearMisses(request.query, [...MEMBER_FILTERS, 'watch']);
    if (asksToWatch(request.query)) return watch(request, reply);
    // `format=json` overrides the `Accept` header, which a link cannot set.
    const asksForJson = parameter(request.query, 'format').includes('json');
    const representation = asksForJson ? 'json' : preferredRepresentation(request);
    if (representation === undefined) {
      throw new HttpError('NOT_ACCEPTABLE', 'The memberlist is available only as application/json or text/html.');
    }
    const isCurrent = (variant: string): boolean => {
      const tag = entityTag({ nonce, revision: port.revision(), now: now(), representation, variant });
      const visibility = request.principal?.kind === 'anonymous' ? '' : 'private, ';
      reply.header('cache-control', `${visibility}no-cache`).header('etag', tag);
      // A 304 must have the `Vary` of the 200, because caches replace the stored header with it.
      addVary(reply, 'Accept-Encoding');
      return namesTag(request.headers['if-none-match'], tag);
    };
    if (representation === 'html') {
      const query = parsePageQuery(request.query);
      const name = `${pageHref(query)} ${query.refused?.text ?? ''}`;
      // The page also depends on the node status and the session, which do not change the revision.
      const surroundings = JSON.stringify([port.status(), request.principal?.id]);
      if (query.refused !== undefined) reply.code(400).header('cache-control', 'no-store');
      else if (isCurrent(`${name} ${surroundings}`)) return reply.code(304).send();
      const page = responses.get(request, `page ${name}`, async () =>
        makePage(app, 'memberlist', memberlistPage(port, query, now(), version, options.services)),
      );
      return sendMadePage(reply, page);
    }
    const headers = warningHeaders(listWarning(port));
    const { warning } = headers;
    reply.headers(headers);
    const query = parseMemberQuery(request.query);
    const name = queryKey(query);
    // The warning is part of the entity tag. A cache keeps headers that a 304 omits, so it would otherwise go on
    // showing a warning that has ended.
    if (isCurrent(warning === undefined ? name : `${name} ${warning}`)) return reply.code(304).send();
    const list = responses.get(request, `list ${name}`, () =>
      encodedJsonResponse(encodeMemberlist(selected(port.members(), query, now()))),
    );
    return sendShared(request, reply, list);
  });
}
