import type { FastifyInstance, FastifySchema } from 'fastify';
import * as z from 'zod';
import { endpointProblem } from '../../../base/metadata.ts';
import { PLAIN_LABELS } from '../../../memberlist/json/response-shapes.ts';
import { listState } from '../../../memberlist/port/readiness.ts';
import type { JudgedMember } from '../../../memberlist/verdict/member-facts.ts';
import { objectName } from '../../../platform/kubernetes/object-name.ts';
import { HttpError } from '../../middleware/errors.ts';
import { parseMemberQuery, queryKey, selected } from '../member-query.ts';
import { jsonResponse, type RouteContext, sendShared } from '../shared-responses.ts';

/**
 * How long after its start the agent refuses Argo CD's requests. An agent without a snapshot needs some gossip cycles
 * to learn of all members.
 */
const SETTLED_MS = 30_000;

/**
 * Serves the members to the plugin generator of Argo CD's ApplicationSets (docs/use/integrations.md). Argo CD deletes
 * the applications of clusters that are missing from the response, but changes nothing after an error. So the response
 * includes dead members, and the route returns an error while the memberlist may lack members.
 */
export function registerArgoGenerator(app: FastifyInstance, { port, now, responses }: RouteContext): void {
  const startedAt = now();
  app.post<{ Body: z.infer<typeof REQUEST> }>(
    '/api/v1/getparams.execute',
    { config: { access: 'read' }, schema: SCHEMA },
    async (request, reply) => {
      const problem =
        listState(port).warning ??
        (now() - startedAt < SETTLED_MS
          ? `this agent started less than ${SETTLED_MS / 1_000} s ago, so its memberlist may lack members`
          : undefined);
      if (problem !== undefined) throw new HttpError('MEMBERLIST_UNRELIABLE', `Not now: ${problem}.`);
      const query = parseMemberQuery(request.body.input.parameters);
      const clusters = responses.get(request, `argo ${queryKey(query)}`, () =>
        jsonResponse({ output: { parameters: selected(port.members(), query, now()).map(parametersOf) } }),
      );
      return sendShared(request, reply, clusters);
    },
  );
}

/**
 * Returns a member's template parameters. They are named as in Argo CD's own cluster generator, so that templates work
 * with both generators.
 */
function parametersOf({ id, outbound, state: { apiEndpoint, labels } }: JudgedMember): z.infer<typeof PARAMETERS> {
  return {
    name: id,
    nameNormalized: objectName(id),
    server: endpointProblem(apiEndpoint) === undefined ? apiEndpoint : '',
    outbound: outbound === true ? 'true' : 'false',
    metadata: { labels },
  };
}

const REQUEST = z.object({
  input: z.object({
    // Unknown parameters are refused, because a misspelt selector would select all clusters.
    parameters: z
      .strictObject({
        labelSelector: z.string().describe("Only clusters whose labels match, in Kubernetes' grammar.").optional(),
      })
      .optional(),
  }),
});

const PARAMETERS = z.strictObject({
  name: z.string().describe('The id of the member.'),
  nameNormalized: z.string().describe('The id as a unique, valid name of an object.'),
  server: z.string().describe('URL of the API server; empty if none is configured.'),
  outbound: z
    .enum(['true', 'false'])
    .describe('Whether the cluster only dials out. A text, as selectors compare texts.'),
  metadata: z.strictObject({ labels: PLAIN_LABELS }),
});

const SCHEMA: FastifySchema = {
  summary: "The clusters as parameters for the plugin generator of Argo CD's ApplicationSets",
  description:
    'It returns each matching member, healthy or not. Because Argo CD deletes the applications of missing clusters, ' +
    'the agent returns 503 during its first 30 seconds, and whenever its list is incomplete or outdated.',
  tags: ['members'],
  body: REQUEST,
  response: { 200: z.strictObject({ output: z.strictObject({ parameters: z.array(PARAMETERS) }) }) },
};
