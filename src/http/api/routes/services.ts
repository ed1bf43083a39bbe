import type { FastifyInstance, FastifySchema } from 'fastify';
import { labelKeyProblem, labelValueProblem } from '../../../base/metadata.ts';
import { quote } from '../../../base/text.ts';
import type { JudgedMemberlist } from '../../../memberlist/judged-list.ts';
import { SERVICES_PATH } from '../../../memberlist/paths.ts';
import { warningHeaders } from '../../../memberlist/readiness.ts';
import { USABLE_SERVICES } from '../../../memberlist/response-shapes.ts';
import type { Preference, ServiceQuery, UsableService } from '../../../memberlist/usable-services.ts';
import { HttpError } from '../../middleware/errors.ts';
import { parameter, selectorOf } from '../member-query.ts';
import { MEMBER_QUERY } from '../memberlist-schema.ts';
import { encodedJsonResponse, type RouteContext, sendShared } from '../shared-responses.ts';

/** Each term is compared with each member. */
const MAX_PREFERRED = 32;

const PARAMETERS = {
  labelSelector: MEMBER_QUERY.labelSelector,
  prefer: {
    type: 'string',
    description:
      "Labels as KEY or KEY=VALUE, the most important first, such as role=primary,region. Clusters with these labels come first. A key alone stands for the value of the agent's own cluster, which leads among its equals.",
  },
};

const SCHEMA: FastifySchema = {
  summary: 'Lists the usable services, the best first',
  description: 'Replace your list after a response with the status 200, and keep it after any other.',
  tags: ['members'],
  querystring: { type: 'object', properties: PARAMETERS },
  response: { 200: USABLE_SERVICES },
};

/** Serves programs that only want a working server. They keep their list after an error. */
export function registerServices(app: FastifyInstance, { responses }: RouteContext, list: JudgedMemberlist): void {
  app.get(SERVICES_PATH, { config: { access: 'read' }, schema: SCHEMA }, (request, reply) => {
    const query = parseServiceQuery(request.query);
    refuseIfUnavailable(list);
    const response = responses.get(request, `services ${request.url}`, () => {
      // The request may have waited for its turn.
      refuseIfUnavailable(list);
      const { services, ...warning } = list.services(query);
      const needsEscapes = services.some(({ annotations }) => annotations?.['url'] !== undefined);
      const json = needsEscapes ? `[${services.map(serviceJson).join(',')}]` : JSON.stringify(services);
      const { headers, body } = encodedJsonResponse(Buffer.from(json));
      return { headers: { ...headers, ...warningHeaders(warning) }, body };
    });
    return sendShared(request, reply.header('cache-control', 'no-store'), response);
  });
}

/**
 * The shell and Java examples of 0.6.0 and 0.7.0 take every `"url":"…://` for a server. An annotation of that name therefore gets
 * escaped slashes, which JSON parsers read the same. The first `url` is that of the service.
 */
function serviceJson(service: UsableService): string {
  const json = JSON.stringify(service);
  const own = json.indexOf('"url":"');
  return json.replaceAll(/"url":"[^"]*/g, (found, at: number) => (at === own ? found : found.replaceAll('/', '\\/')));
}

function refuseIfUnavailable(list: JudgedMemberlist): void {
  const outage = list.outage();
  if (outage !== undefined) throw new HttpError('AGENT_UNAVAILABLE', outage);
  const joining = list.joining();
  if (joining !== undefined) throw new HttpError('MEMBERLIST_UNRELIABLE', `Not now: ${joining}.`);
}

/** Refuses unknown parameters, because a misspelt selector would select all clusters. */
function parseServiceQuery(query: unknown): ServiceQuery {
  const unknown = Object.keys(query ?? {}).find((name) => !Object.hasOwn(PARAMETERS, name));
  if (unknown !== undefined) {
    throw new HttpError('INVALID_INPUT', `The parameter ${quote(unknown)} is unknown. Use labelSelector or prefer.`);
  }
  const terms = parameter(query, 'prefer')
    .flatMap((list) => list.split(','))
    .filter((term) => term.trim() !== '');
  if (terms.length > MAX_PREFERRED)
    throw new HttpError('INVALID_INPUT', `prefer: may have at most ${MAX_PREFERRED} keys`);
  return { prefer: terms.map(parsePreference), selector: selectorOf(parameter(query, 'labelSelector')) };
}

function parsePreference(term: string, index: number): Preference {
  const [key = '', value] = term.split(/=(.*)/s, 2).map((part) => part.trim());
  const refusal = (subject: string, problem: string): HttpError =>
    new HttpError('INVALID_INPUT', `prefer: ${subject} number ${index + 1} ${problem}`);
  const keyProblem = labelKeyProblem(key);
  if (keyProblem !== undefined) throw refusal('key', keyProblem);
  if (value === undefined) return { key };
  const valueProblem = labelValueProblem(value);
  if (valueProblem !== undefined) throw refusal('the value of key', valueProblem);
  return { key, value };
}
