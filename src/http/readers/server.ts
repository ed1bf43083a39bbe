import { once } from 'node:events';
import type { FastifyInstance } from 'fastify';
import type { Logger } from 'pino';
import { rawMessageOf } from '../../base/text.ts';
import { Reloaded } from '../../platform/files/reloaded-file.ts';
import type { HostPort } from '../../platform/net/address.ts';
import { connectionShare } from '../../platform/net/descriptors.ts';
import { bindServer } from '../../platform/net/listen.ts';
import { everySecond } from '../../platform/timers/every-second.ts';
import { ownSession } from '../access/authenticator.ts';
import type { TokenSet } from '../access/tokens.ts';
import { createHttpApp, type HttpAppOptions } from '../app.ts';
import { bearerToken } from '../middleware/access.ts';
import { httpConnections } from '../middleware/connections.ts';
import { allowOnlyReaderRoutes } from './routes.ts';
import { readerSessions } from './sessions.ts';
import { NO_READERS, READER_TOKENS, type ReaderTokens, readerTokensIn } from './tokens.ts';

/** These limits keep a flood within a sidecar's memory, and leave time for gossip. */
const MAX_CONNECTIONS = 512;
const MAX_WATCHERS = 256;
const MAX_HELD_BYTES = 16 << 20;
/**
 * The length of the listener's accept queue, which is the most that Linux allows by default. When the queue is full,
 * Linux drops new connections, and their clients wait ever longer to retry.
 */
const BACKLOG = 4_096;

/**
 * The server of the readers' port, on which other pods can read the memberlist. Every reader needs a token, whatever
 * its address. Problems with the tokens or the port never stop the agent.
 */
export class ReadersServer {
  readonly app: FastifyInstance;
  readonly #bind: HostPort;
  readonly #tokens: Reloaded<ReaderTokens>;
  readonly #logger: Logger;
  #problem: string | undefined;
  #stopUpdates: (() => void) | undefined;
  #updating: Promise<void> | undefined;
  #closing: Promise<undefined> | undefined;

  private constructor(bind: HostPort, tokens: Reloaded<ReaderTokens>, options: HttpAppOptions) {
    this.app = createReadersApp(tokens, options);
    this.#bind = bind;
    this.#tokens = tokens;
    this.#logger = options.logger;
  }

  static async open(bind: HostPort, folder: string, options: HttpAppOptions): Promise<ReadersServer> {
    // A watch of the folder would miss a file that is rewritten in place, so each update reads them all.
    const source = { paths: [], load: readerTokensIn(folder) };
    // After a passing error, the first update reads the tokens.
    const first = await source.load().catch(() => NO_READERS);
    const tokens = new Reloaded(source, first, READER_TOKENS, options.logger, options.metrics);
    const logHints = (): void => {
      for (const hint of tokens.current.hints) options.logger.warn({ code: 'HTTP_READERS_PROBLEM' }, hint);
    };
    tokens.onReload(logHints);
    logHints();
    return new ReadersServer(bind, tokens, options);
  }

  get warnings(): readonly string[] {
    return [...this.#tokens.warnings, this.#problem ?? []].flat();
  }

  /**
   * Starts to check the tokens every second. The server listens whenever at least one token exists and its port is
   * free.
   */
  start(): void {
    const update = (): void => {
      this.#updating ??= this.#update().finally(() => (this.#updating = undefined));
    };
    this.#stopUpdates = everySecond(update);
    update();
  }

  async close(): Promise<void> {
    this.#stopUpdates?.();
    this.#tokens.close();
    await this.#updating;
    this.#closing ??= this.app.close();
    await this.#closing;
  }

  async #update(): Promise<void> {
    const { server } = this.app;
    const listen = async (bind: HostPort) => once(server.listen({ ...bind, backlog: BACKLOG }), 'listening');
    try {
      await Promise.all([this.#tokens.reload(), this.app.ready()]);
      const hasToken = this.#tokens.current.set.size > 0;
      if (hasToken && !server.listening) await bindServer(server, this.#bind, listen);
      if (!hasToken && server.listening) server.close();
      this.#problem = undefined;
    } catch (error) {
      const problem = `The readers' port is closed: ${rawMessageOf(error)}. Check --http-readers-bind.`;
      if (problem !== this.#problem) this.#logger.warn({ code: 'HTTP_READERS_PROBLEM' }, problem);
      this.#problem = problem;
    }
  }
}

function createReadersApp(loaded: Reloaded<ReaderTokens>, options: HttpAppOptions): FastifyInstance {
  const tokens = {
    get current(): TokenSet {
      return loaded.current.set;
    },
  };
  const sessions = readerSessions(options.now, (digest) => loaded.current.secrets.get(digest));
  // If file descriptors are scarce, this port gets a quarter as many connections as the other HTTP listeners get
  // together.
  const connections = Math.ceil(connectionShare(4 * MAX_CONNECTIONS) / 4);
  return createHttpApp({
    ...options,
    restrictRoutes: allowOnlyReaderRoutes,
    authentication: { tokens, sessions, files: [loaded], isForReaders: true },
    connections: httpConnections(options.logger, { connections, spared: connections / 4, heldBytes: MAX_HELD_BYTES }),
    watching: { maxWatchers: MAX_WATCHERS },
    // Behind an ingress or a service mesh all readers have one address, so the quotas are per token.
    accountOf: ({ headers: { authorization = '', cookie = '' }, server }) => {
      const known = tokens.current.find(bearerToken(authorization) ?? '');
      if (known !== undefined) return known.digest.toString('base64url');
      return ownSession(server.parseCookie(cookie), 'muster-session', { tokens, sessions })?.session.token;
    },
  });
}
