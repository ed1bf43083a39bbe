import type { IncomingMessage, Server } from 'node:http';
import accepts from '@fastify/accepts';
import {
  type FastifyInstance,
  type FastifyPluginCallback,
  type FastifyRequest,
  type FastifyServerOptions,
  fastify,
} from 'fastify';
import { formatHostPort, type HostPort } from '../../platform/net/address.ts';
import type { Connections } from '../../platform/net/connections.ts';
import { bindServer, unmapClient } from '../../platform/net/listen.ts';
import type { ServerMetrics } from '../../platform/observability/server-metrics.ts';
import { type Certificate, httpsOptions } from './certificate.ts';
import { httpConnections, limitConnections } from './connections.ts';
import { answerError, answerUnreadable, type ErrorAnswerOptions } from './error-answers.ts';
import { FairJobQueue } from './fair-job-queue.ts';
import { hideIgnoredUpgrades, offersIgnoredUpgrade } from './ignored-upgrades.ts';
import { registerCors } from './origin.ts';
import { reportProxyHeaders } from './proxy-protocol.ts';
import { type ClientOf, type RateLimit, registerRateLimit } from './rate-limit.ts';
import { registerReconnection } from './reconnection.ts';
import { randomRequestId, requestIdOf } from './request-id.ts';
import { createRequestReport } from './request-report.ts';
import { registerRouting, routable, withoutBasePath } from './routing.ts';
import { registerSecurityHeaders } from './security-headers.ts';
import { registerTimeLimit } from './time-limit.ts';
import { SCHEMA_OPTIONS } from './validation.ts';

const HANDLER_TIMEOUT_MS = 30_000;
/**
 * The default rate limit of a client. It is generous, because loading the first page takes a dozen requests, and a
 * whole company may share one address.
 */
const DEFAULT_RATE_LIMIT: RateLimit = { rate: 100, burst: 200 };

/**
 * The largest header of a request. Node.js allows only 16 KiB by default, but an ID token with 300 groups has up to 25
 * KB.
 */
const MAX_HEADER_BYTES = 64 << 10;

const NODE_SERVER = {
  maxHeaderSize: MAX_HEADER_BYTES,
  // Node.js would refuse requests without `Host` before any hook runs; `registerRouting` refuses them instead.
  requireHostHeader: false,
  headersTimeout: 10_000,
  // How often Node.js checks the timeouts of requests, so a slow request may exceed its timeout by this much. Checks
  // are rare, because each wakes up an idle process.
  connectionsCheckingInterval: 5_000,
  shouldUpgradeCallback(this: Server, request: IncomingMessage): boolean {
    return this.listenerCount('upgrade') > 0 && !offersIgnoredUpgrade(request);
  },
} as const;

const FASTIFY_SERVER = {
  ...SCHEMA_OPTIONS,
  // The largest valid body is metadata of 8 KiB, which can take 48 KiB as JSON.
  bodyLimit: 1 << 16,
  // This is the time within which a request must have arrived completely.
  requestTimeout: 30_000,
  // A connection without traffic is closed after this time. It is longer than the 30 s that a handler has, and than the
  // 15 s between events of a watch.
  connectionTimeout: 60_000,
  // Requests that arrive during shutdown are served; `registerDrain` handles their connections.
  return503OnClosing: false,
  // The router refuses longer parameters before any hook runs, so this limit must never apply; `registerRouting`
  // refuses long URLs.
  routerOptions: { maxParamLength: MAX_HEADER_BYTES },
  forceCloseConnections: 'idle',
  logger: false,
} satisfies FastifyServerOptions;

export interface ServerOptions extends Omit<ErrorAnswerOptions, 'convert'> {
  /** Without metrics, requests are neither counted nor logged. */
  readonly metrics?: ServerMetrics;
  /** Turns on TLS. */
  readonly certificate?: Certificate | undefined;
  /**
   * The path below which a proxy serves this server, such as `/muster`. Requests are accepted with or without this
   * prefix. Default: none.
   */
  readonly basePath?: string;
  /** Addresses or networks of proxies whose `X-Forwarded-*` headers are trusted. Default: none. */
  readonly trustedProxies?: readonly string[];
  /**
   * The tracker of connections that this server shares with other listeners of the process, so that the limits apply to
   * all of them together. By default a server has limits of its own.
   */
  readonly connections?: Connections | undefined;
  /** Makes ids for requests without `X-Request-ID`. Default: random. */
  readonly generateRequestId?: () => string;
  /** Creates a tracing span for each request. */
  readonly tracing?: FastifyPluginCallback | undefined;
  /** Time until a response must begin, otherwise the client gets 503. In milliseconds, default 30 s. */
  readonly handlerTimeout?: number;
  /** Origins whose pages may call the API. Default: none. */
  readonly corsOrigins?: readonly string[];
  /** Default: 100 requests per second, bursts of 200. */
  readonly rateLimit?: RateLimit | false;
  readonly clientOf?: ClientOf;
  /**
   * Returns an id for the request's token, if the token is valid. All requests with the same id share their quotas,
   * whatever their addresses.
   */
  readonly accountOf?: (request: FastifyRequest) => string | undefined;
}

/**
 * Creates a Fastify server with the middleware that all of Muster's HTTP servers have. A request passes through the
 * middleware in the order of registration here, and then through the caller's middleware. An error response carries the
 * headers that earlier middleware has set.
 */
export function createServer(options: ServerOptions): FastifyInstance {
  const { certificate, metrics, logger, trustedProxies = [], basePath = '', corsOrigins = [] } = options;
  const { generateRequestId = randomRequestId, rateLimit = DEFAULT_RATE_LIMIT } = options;
  const report = metrics && createRequestReport(metrics, logger);
  const app = listenerOf(certificate, {
    ...FASTIFY_SERVER,
    trustProxy: trustedProxies.length > 0 ? [...trustedProxies] : false,
    rewriteUrl: ({ url = '/' }) => withoutBasePath(routable(url), basePath),
    genReqId: ({ headers }) => requestIdOf(headers, generateRequestId),
    clientErrorHandler: (fault, socket) => {
      const requestId = generateRequestId();
      const status = answerUnreadable(fault, socket, requestId);
      report?.unreadable(requestId, status);
    },
  });
  hideIgnoredUpgrades(app.server);
  if (options.tracing !== undefined) app.register(options.tracing);
  app.register(accepts);
  app.decorateRequest('account', undefined);
  app.addHook('onRequest', (request, reply, done) => {
    reply.header('x-request-id', request.id);
    if (!request.raw.socket.destroyed) request.account = options.accountOf?.(request);
    done();
  });
  app.addHook('onResponse', (request, reply, done) => {
    report?.answered(request, reply);
    done();
  });
  app.setErrorHandler(async (thrown, request, reply) => answerError(thrown, request, reply, options));
  registerReconnection(app);
  registerSecurityHeaders(app, certificate !== undefined);
  reportProxyHeaders(app.server, logger);
  // Add these listeners after `reportProxyHeaders`, which delays all earlier listeners, and before the limits, which
  // must see the same client address before and after the TLS handshake.
  app.server.on('connection', unmapClient).on('secureConnection', unmapClient);
  limitConnections(app, options.connections ?? httpConnections(logger));
  if (options.accountOf !== undefined) admitInTurns(app);
  registerTimeLimit(app, options.handlerTimeout ?? HANDLER_TIMEOUT_MS);
  if (corsOrigins.length > 0) registerCors(app, corsOrigins);
  if (rateLimit !== false) registerRateLimit(app, rateLimit, options.clientOf);
  registerRouting(app, basePath);
  return app;
}

/**
 * Admits one request per turn of the event loop, rotating between the accounts. With only a sidecar's share of a CPU,
 * handling a request from every connection in one turn would delay gossip by seconds, even if all were refused.
 */
function admitInTurns(app: FastifyInstance): void {
  const turns = new FairJobQueue();
  app.addHook('onRequest', ({ account = '', raw: { socket } }, _reply, done) => {
    const admit = (): void => {
      if (!socket.destroyed) done();
    };
    turns.run(account, admit).catch(() => socket.destroy());
  });
}

function listenerOf(certificate: Certificate | undefined, common: FastifyServerOptions): FastifyInstance {
  if (certificate === undefined) return fastify({ ...common, http: NODE_SERVER });
  const options: object = { ...common, https: { ...NODE_SERVER, ...httpsOptions(certificate) } };
  // Fastify has a separate type for HTTPS servers. This code uses only what both types have, so it returns the HTTP
  // type.
  return fastify(options);
}

/** Starts listening, and returns the bound address. */
export async function listen(app: FastifyInstance, bind: HostPort): Promise<string> {
  return formatHostPort(await bindServer(app.server, bind, async (address) => app.listen(address)));
}
