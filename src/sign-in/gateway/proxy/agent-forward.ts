import { setMaxListeners } from 'node:events';
import type { OutgoingHttpHeaders } from 'node:http';
import type { Socket } from 'node:net';
import { addAbortSignal, finished } from 'node:stream';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { API } from '../../../base/auth-api.ts';
import { VISITOR_HEADER } from '../../../http/middleware/access.ts';
import { HttpError } from '../../../http/middleware/errors.ts';
import type { AuthConfig } from '../../../platform/config/auth.ts';
import { subscriberOf } from '../../../platform/net/client-network.ts';
import { dialUrl } from '../../../platform/net/dial.ts';
import { responseTo } from '../../../platform/net/http-client.ts';
import { rawRequest } from '../../../platform/net/raw-http.ts';
import { endWithLogin, type Login } from '../../auth/browser/login.ts';
import { agentCredentials } from '../agent.ts';
import { chosenFields } from '../forwarding.ts';
import { RequestsInProgress } from './requests-in-progress.ts';

/** The paths whose `GET` requests are forwarded to the agent. */
const PATHS = [
  '/',
  '/assets/*',
  '/members/*',
  ...[
    'certificates',
    'events',
    'local/info',
    'local/metadata',
    'memberlist',
    'outages',
    'sd/prometheus',
    'services',
  ].map((name) => `${API}/${name}`),
];

/**
 * The request headers that are passed on to the agent. All other headers of a client are dropped, because the agent
 * trusts what this server sends.
 */
const REQUEST_FIELDS = ['accept', 'accept-encoding', 'if-none-match', 'last-event-id'];
const ANSWER_FIELDS = [
  'cache-control',
  'content-encoding',
  'content-length',
  'content-security-policy',
  'content-type',
  'etag',
  'location',
  'retry-after',
  'vary',
  'warning',
  'x-warning-code',
  'x-accel-buffering',
];

const CONNECT_MS = 5_000;

/** Connects to the agent. Returns the connection, and the `Host` header and the path prefix to use in requests. */
export async function connectToAgent(
  agent: AuthConfig['agent'],
  signal: AbortSignal,
): Promise<{ readonly connection: Socket; readonly host: string; readonly folder: string }> {
  const url = new URL(agent.url);
  const connection = await dialUrl(url, { tls: agent.tls, isDirect: true, signal, timeoutMs: CONNECT_MS });
  return { connection, host: url.host, folder: url.pathname.replace(/\/$/, '') };
}

/**
 * Forwards read-only requests to the agent, with the agent's token, so that people need only the address of the auth
 * server.
 *
 * @param login authenticates the requests. Its `admit` hook leaves `request.identity` null for a browser session.
 */
export function registerForwarding(app: FastifyInstance, agent: AuthConfig['agent'], login: Login): void {
  // Limit the watches of each client here, because the agent sees them all as coming from this server. The agent serves
  // twice as many watches as this server allows.
  const watches = new RequestsInProgress('This address has too many watches.');
  const stopping = new AbortController();
  setMaxListeners(0, stopping.signal);
  app.addHook('preClose', async () => stopping.abort());

  /**
   * Sends a request to the agent. It uses a new connection each time, because the agent could close a pooled one while
   * a request is on its way.
   */
  async function ask({ method, url }: FastifyRequest, headers: OutgoingHttpHeaders, reply: FastifyReply) {
    const gone = new AbortController();
    const { signal } = gone;
    finished(reply.raw, () => gone.abort());
    const { connection, host, folder } = await connectToAgent(agent, signal);
    const asked = rawRequest(connection, { method, path: folder + url, headers: { ...headers, host }, signal });
    return responseTo(asked.end(), signal);
  }

  async function forward(request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
    const { id, identity, ip } = request;
    const credentials = await agentCredentials(agent).catch(() => {
      throw new HttpError('AGENT_UNAVAILABLE', 'The sign-in server cannot read the token file of its agent.');
    });
    const headers = {
      ...chosenFields(request.headers, REQUEST_FIELDS),
      ...credentials,
      'x-forwarded-for': ip,
      'x-request-id': id,
      [VISITOR_HEADER]: identity === null ? 'session' : 'other',
    };
    const answer = await ask(request, headers, reply).catch(() => {
      throw new HttpError('AGENT_UNAVAILABLE', 'The agent of this cluster does not answer.', { 'retry-after': '5' });
    });
    if (answer.statusCode === 401) {
      throw new HttpError('AGENT_UNAVAILABLE', 'The agent of this cluster refuses the token of the sign-in server.');
    }
    if (answer.headers['content-type']?.startsWith('text/event-stream') === true) {
      // An event stream never ends by itself, so end it when the login ends or the server stops.
      const watch = watches.open(subscriberOf(ip));
      finished(answer, () => watch.abort());
      endWithLogin(login, request, watch.signal, () => answer.destroy());
      addAbortSignal(stopping.signal, answer);
    }
    return reply
      .code(answer.statusCode ?? 0)
      .headers(chosenFields(answer.headers, ANSWER_FIELDS))
      .send(answer);
  }

  // The routes are marked as open to skip the usual authentication hook. `login.admit` authenticates them instead.
  for (const path of PATHS) app.get(path, { config: { access: 'open' }, onRequest: login.admit }, forward);
}
