import type { FastifyInstance, FastifySchema } from 'fastify';
import * as z from 'zod';
import type { UnixMillis } from '../../../base/brands.ts';
import { isWebUrl } from '../../../base/metadata.ts';
import { PLAIN_LABELS } from '../../../memberlist/json/response-shapes.ts';
import type { MembershipPort } from '../../../memberlist/port/port.ts';
import { listState } from '../../../memberlist/port/readiness.ts';
import type { JudgedMember } from '../../../memberlist/verdict/member-facts.ts';
import { given } from '../../../platform/config/read.ts';
import { HttpError } from '../../middleware/errors.ts';
import { ALL_MEMBERS, type MemberQuery, parameter, parseMemberQuery, queryKey, selected } from '../member-query.ts';
import { MEMBER_QUERY } from '../memberlist-schema.ts';
import { MEMBER_FILTERS, refuseNearMisses } from '../near-misses.ts';
import { jsonResponse, type RouteContext, sendShared } from '../shared-responses.ts';

/**
 * Serves the members as scrape targets in Prometheus' http_sd format. Dead members are included, so that their metric
 * `up` is 0 instead of absent. If the response could lack members, the route returns an error, because Prometheus drops
 * missing targets but keeps all targets after an error (https://prometheus.io/docs/prometheus/latest/http_sd/).
 */
export function registerServiceDiscovery(app: FastifyInstance, { port, now, responses }: RouteContext): void {
  app.get(
    '/api/v1alpha1/sd/prometheus',
    { config: { access: 'read' }, schema: TARGETS_SCHEMA },
    async (request, reply) => {
      refuseNearMisses(request.query, [...MEMBER_FILTERS, 'target']);
      const query = parseMemberQuery(request.query);
      const target = chosenTarget(request.query);
      const { incomplete, warning } = listState(port);
      if (incomplete === true || (warning !== undefined && !hasAllTargets(port, query, now()))) {
        throw new HttpError('MEMBERLIST_UNRELIABLE', `Not now: ${warning}.`);
      }
      const targets = responses.get(request, `targets ${target} ${queryKey(query)}`, () =>
        jsonResponse(selected(port.members(), query, now()).flatMap((member) => targetOf(member, target) ?? [])),
      );
      return sendShared(request, reply.header('cache-control', 'no-store'), targets);
    },
  );
}

/** Which URL of a member becomes its target. */
const TARGET = z.enum(['api', 'service']);
type Target = z.infer<typeof TARGET>;

function chosenTarget(query: unknown): Target {
  const target = TARGET.safeParse(parameter(query, 'target').join() || 'api').data;
  if (target === undefined) throw new HttpError('INVALID_INPUT', 'target: must be either api or service');
  return target;
}

/**
 * Whether the agent can list all targets of a query although its memberlist may be outdated. An isolated agent still
 * knows the ids and labels of all members, but cannot judge their health. So the result is false if any filter other
 * than ids and labels drops a member.
 */
function hasAllTargets(port: MembershipPort, query: MemberQuery, now: UnixMillis): boolean {
  if (port.status().leaving || port.members().length === 1) return false;
  const named = selected(port.members(), { ...ALL_MEMBERS, selector: query.selector, ids: query.ids }, now);
  return selected(named, query, now).length === named.length;
}

/** One entry of Prometheus' http_sd format. */
const TARGET_GROUP = z.strictObject({
  targets: z.array(z.string()).min(1).describe('host:port'),
  labels: PLAIN_LABELS,
});

const TARGET_HELP =
  "Whether the targets are the members' API endpoints, which is the default, or the URLs of their services.";
const TARGETS_SCHEMA: FastifySchema = {
  summary: "The members' API endpoints or services as targets, in Prometheus' http_sd format",
  description:
    'A member without such a URL is omitted. While a target could be missing, the agent returns 503, so that ' +
    'Prometheus keeps its previous targets. The labels begin with `__meta_muster_`, followed by `id`, `address`, ' +
    "`peer_state`, `outbound`, `api_endpoint`, `api_port`, `service_url`, `service_status`, or the target's `scheme` " +
    'and `path`. Each label of the member becomes `label_NAME`, with `_` for characters that Prometheus forbids.',
  tags: ['members'],
  querystring: {
    type: 'object',
    properties: { ...MEMBER_QUERY, target: { type: 'string', enum: TARGET.options, description: TARGET_HELP } },
  },
  response: { 200: z.array(TARGET_GROUP) },
};

const META = '__meta_muster_';
const DEFAULT_PORTS: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };

/** The host and port of a member's API endpoint or service as a target. Undefined if that URL is missing or invalid. */
function targetOf(member: JudgedMember, target: Target): z.infer<typeof TARGET_GROUP> | undefined {
  const { apiEndpoint, apiPort, labels } = member.state;
  const { service } = member;
  const url = target === 'api' ? apiEndpoint : (service?.url ?? '');
  if (!isWebUrl(url) || !URL.canParse(url)) return undefined;
  const { hostname, port, protocol, pathname } = new URL(url);
  const fixed = {
    id: member.id,
    // An outbound member gets no `address` label, because its address is a placeholder that a relabelling rule must not
    // turn into a target.
    ...(member.outbound === true ? { outbound: 'true' } : { address: member.address }),
    peer_state: member.peerState,
    ...(isWebUrl(apiEndpoint) && { api_endpoint: apiEndpoint }),
    api_port: String(apiPort),
    ...given({ service_url: service?.url, service_status: service?.status }),
    scheme: protocol.slice(0, -1),
    path: pathname,
  };
  return {
    targets: [`${hostname}:${port === '' ? (DEFAULT_PORTS[protocol] ?? '') : port}`],
    labels: Object.fromEntries([
      ...Object.entries(fixed).map(([name, value]) => [`${META}${name}`, value]),
      // The labels are in reverse order, so that the alphabetically first key wins if two keys become the same name.
      ...Object.entries(labels)
        .toSorted(([a], [b]) => (a < b ? 1 : -1))
        .map(([key, value]) => [`${META}label_${key.replaceAll(/[^A-Za-z0-9_]/g, '_')}`, value]),
    ]),
  };
}
