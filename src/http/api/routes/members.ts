import type { FastifyInstance, FastifyRequest } from 'fastify';
import { MEMBERS_PATH } from '../../../memberlist/json/paths.ts';
import { VISITOR_HEADER } from '../../middleware/access.ts';
import { secureBehindProxy } from '../../middleware/cookie-sessions.ts';
import { HttpError } from '../../middleware/errors.ts';
import { preferredRepresentation } from '../../middleware/negotiation.ts';
import { makePage, sendMadePage } from '../../ui/page.ts';
import type { CommandServer } from '../../ui/pages/commands.ts';
import { memberPage } from '../../ui/pages/member-page.ts';
import { pageHref, parseView, viewHref } from '../../ui/pages/page-query.ts';
import { unlistedPage } from '../../ui/pages/unlisted-page.ts';
import type { RouteContext } from '../shared-responses.ts';

/**
 * Matches the `X-Forwarded-Uri` header that the Kubernetes API server sends when it proxies a request to a Service or a
 * pod.
 */
const PROXIED = /^\/api\/v1\/namespaces\/(\w[\w-]*)\/((?:services|pods)\/[\w.-]+)(?::([\w-]+))?\/proxy\//;

/** Serves a page for each member. The whole rest of the path is the id, including slashes. */
export function registerMembers(app: FastifyInstance, options: RouteContext): void {
  const { port, now, version, basePath, responses } = options;
  const route = { config: { access: 'read' }, schema: { hide: true } } as const;
  app.get<{ Params: { '*': string } }>(`${MEMBERS_PATH}*`, route, async (request, reply) => {
    const wanted = request.params['*'];
    const isForwarded = request.headers[VISITOR_HEADER] !== undefined;
    const server = isForwarded ? undefined : serverOf(request, basePath);
    const view = parseView(request.query);
    const isBrowser = preferredRepresentation(request) === 'html';
    const name = JSON.stringify([server, wanted, pageHref(view), isBrowser]);
    const page = responses.get(request, `member ${name}`, async () => {
      const member = port.members().find(({ id }) => id === wanted);
      if (member !== undefined) {
        return makePage(app, 'member', memberPage(port, member, { now: now(), version, server, view }));
      }
      if (!isBrowser) {
        throw new HttpError(
          'NO_SUCH_MEMBER',
          'No member has this id. Members that have left or died are removed after some time.',
        );
      }
      const data = { ...unlistedPage(port, wanted, now(), version), view: viewHref(view) };
      return { ...(await makePage(app, 'unlisted', data)), status: 404 };
    });
    reply.header('cache-control', 'no-store');
    return sendMadePage(reply, page);
  });
}

function serverOf(request: FastifyRequest, basePath: string): CommandServer {
  const { headers, principal, host, protocol, socket } = request;
  const needsToken = (principal?.kind ?? 'anonymous') !== 'anonymous';
  const scheme = secureBehindProxy(request).secure ? 'https' : protocol;
  const [, namespace, target, port = socket.localPort] = PROXIED.exec(String(headers['x-forwarded-uri'])) ?? [];
  if (target === undefined) return { url: `${scheme}://${host}${basePath}`, needsToken };
  // Behind the API server's proxy, suggest a port-forward instead. That proxy does not pass `Authorization` on, and the
  // address of `kubectl proxy` is unknown here.
  const forward = `kubectl port-forward --namespace ${namespace} ${target} ${socket.localPort}:${port}`;
  return { url: `http://127.0.0.1:${socket.localPort}${basePath}`, needsToken, forward };
}
