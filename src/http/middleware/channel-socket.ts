import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import type { Socket } from 'node:net';
import type { FastifyInstance, FastifyRequest, RouteShorthandOptions } from 'fastify';
import type { Logger } from 'pino';
import { type WebSocket, WebSocketServer } from 'ws';
import { ChannelError, type ClientMessage, messageParser, type TerminalInput } from './channel-messages.ts';
import { HttpError } from './errors.ts';
import { TokenBucket } from './rate-limit.ts';
import { asksForWebSocket, routeUpgrades } from './upgrades.ts';

export const CHANNELS_PATH = '/ws';

/** The most channels that one connection may have open for one {@link ChannelSource}. */
const MAX_CHANNELS = 64;
const MAX_MESSAGE_BYTES = 8 << 10;
/** The rate limit for a client's messages, per second and in a burst. It is faster than anybody types in a terminal. */
const MESSAGE_LIMIT = { rate: 100, burst: 200 };
/**
 * The most bytes of responses that a client may leave unread before it is disconnected. Events do not count, because
 * their sources wait for the client.
 */
const MAX_UNREAD_BYTES = 64 << 10;
/** The approximate size of a message without its payload. */
const ENVELOPE_BYTES = 128;

/** How long a client may take to close its side before the connection is terminated. */
const CLOSING_MS = { slowReader: 5_000, other: 1_000 };
const PING_MS = 15_000;
/**
 * One unanswered ping is not enough to close a connection: if the process was suspended, its timer fires before it
 * reads a pong that arrived long ago.
 */
const MAX_UNANSWERED_PINGS = 2;

/** Close codes (RFC 6455, section 7.4.1). */
const CLOSE = { goingAway: 1001, policy: 1008, internalError: 1011, tryAgainLater: 1013 } as const;

export interface Channel {
  /** Called once, unless the source ends the channel itself. */
  stop(reason: 'client' | 'slow_reader'): void;
  input?(given: TerminalInput): void;
}

/** Serves the channels of one connection that have a common origin, such as the memberlist. */
export interface ChannelSource {
  /**
   * @returns undefined if the channel has ended at once
   * @throws {ChannelError | HttpError} which the client gets
   */
  subscribe(name: string, payload: unknown): Channel | undefined;
}

/** What a server does for one connection. */
export interface Session {
  sourceOf(name: string, payload: unknown): ChannelSource;
  /** Called whenever a message has left the buffer. */
  sent?(): void;
  /**
   * Whether the user's login has ended, in which case the connection is closed. It is checked every 15 s, because
   * somebody else may use the machine after a logout.
   */
  hasLoginEnded?(): Promise<boolean>;
}

interface ChannelOptions {
  readonly route: RouteShorthandOptions;
  /** The kinds of channels, which are passed to {@link messageParser}. */
  readonly kinds: readonly string[];
  /**
   * The response to `unsubscribe` for a channel that is not open. The agent and the auth server differ here, and their
   * clients rely on that.
   */
  readonly unknownChannel: 'confirm' | 'refuse';
  readonly begin: (socket: ChannelSocket, request: FastifyRequest) => Session;
  readonly logger: Logger;
  /** Wall time in milliseconds. */
  readonly now: () => number;
}

/** Serves `/ws`, which carries many channels over one WebSocket. It also routes the upgrades of other paths. */
export function registerChannels(app: FastifyInstance, options: ChannelOptions): void {
  routeUpgrades(app);
  // With `allowSynchronousEvents: false`, a client that sends many messages at once does not delay the others.
  const server = new WebSocketServer({ noServer: true, maxPayload: MAX_MESSAGE_BYTES, allowSynchronousEvents: false });
  const parse = messageParser(options.kinds);
  const open = new Set<ChannelSocket>();
  let isClosing = false;
  const pinging = setInterval(() => {
    for (const socket of open) socket.ping();
  }, PING_MS).unref();
  app.addHook('preClose', async () => {
    isClosing = true;
    clearInterval(pinging);
    for (const socket of open) socket.goAway();
  });
  app.get(CHANNELS_PATH, options.route, async (request, reply) => {
    const { raw } = request;
    if (!asksForWebSocket(raw)) {
      throw new HttpError('UPGRADE_REQUIRED', 'This path accepts only WebSocket connections.', {
        upgrade: 'websocket',
      });
    }
    reply.hijack();
    server.handleUpgrade(raw, raw.socket, Buffer.alloc(0), (webSocket) => {
      const socket = new ChannelSocket(webSocket, request, parse, options);
      open.add(socket);
      webSocket.once('close', () => open.delete(socket));
      if (isClosing) socket.goAway();
    });
    return reply;
  });
}

/**
 * A WebSocket with channels. Each message of the server is JSON in an envelope, which the description of `/ws` in the
 * OpenAPI document explains.
 */
export class ChannelSocket {
  readonly #id = randomUUID();
  readonly #socket: WebSocket;
  readonly #connection: Socket;
  readonly #options: ChannelOptions;
  readonly #closed = new AbortController();
  readonly #session: Session;
  readonly #channels = new Map<string, { readonly channel: Channel; readonly source: ChannelSource }>();
  readonly #budget = new TokenBucket(MESSAGE_LIMIT);
  #unansweredPings = 0;
  #unreadBytes = 0;

  constructor(
    socket: WebSocket,
    request: FastifyRequest,
    parse: (text: string) => ClientMessage,
    options: ChannelOptions,
  ) {
    this.#socket = socket;
    this.#connection = request.raw.socket;
    this.#options = options;
    setMaxListeners(0, this.#closed.signal);
    this.#session = options.begin(this, request);
    socket.on('message', (data, isBinary) => {
      if (socket.readyState !== socket.OPEN || !this.#isWithinBudget()) return;
      this.#unansweredPings = 0;
      let name: string | undefined;
      try {
        const message = parse(Buffer.isBuffer(data) && !isBinary ? data.toString('utf8') : '');
        if ('channel' in message) name = message.channel;
        this.#handle(message);
      } catch (error) {
        this.#report(name, error);
      }
    });
    socket.on('ping', () => this.#isWithinBudget());
    socket.on('pong', () => {
      if (this.#isWithinBudget()) this.#unansweredPings = 0;
    });
    // A `close` event follows every error.
    socket.on('error', () => undefined);
    socket.once('close', () => {
      this.#closed.abort();
      this.#stopAll('client');
    });
  }

  /** Aborts when the connection has closed. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** Bytes that the client has not read yet. */
  get bufferedBytes(): number {
    return this.#socket.bufferedAmount;
  }

  /**
   * Creates a function that sends messages of one type on one channel. Its argument `payload` is encoded JSON. It calls
   * `sent` when the message has left the buffer or the client has gone, and the caller must wait for that before it
   * sends much more.
   */
  sender(type: string, channel: string | undefined): (payload: Buffer, sent?: () => void) => void {
    const head = Buffer.from(`${JSON.stringify({ type, sessionID: this.#id, channel }).slice(0, -1)},"payload":`);
    return (payload, sent) => {
      const tail = Buffer.from(`,"timestamp":"${new Date(this.#options.now()).toISOString()}"}`);
      // Combines all messages of this tick into one write.
      if (this.#connection.writableCorked === 0) {
        this.#connection.cork();
        process.nextTick(() => this.#connection.uncork());
      }
      this.#socket.send(Buffer.concat([head, payload, tail]), { binary: false }, () => {
        sent?.();
        this.#session.sent?.();
      });
    };
  }

  /**
   * Sends a message without backpressure, such as the response to a request. Closes the connection if the client leaves
   * too many such messages unread.
   */
  respond(type: string, channel?: string, payload: object = {}): void {
    if (this.#unreadBytes > MAX_UNREAD_BYTES) return this.endSlowReader();
    const json = Buffer.from(JSON.stringify(payload));
    const bytes = ENVELOPE_BYTES + json.length;
    this.#unreadBytes += bytes;
    this.sender(type, channel)(json, () => {
      this.#unreadBytes -= bytes;
    });
  }

  /** Frees the name of a channel whose source has sent the last message itself. */
  release(name: string): void {
    this.#channels.delete(name);
  }

  /**
   * Ends a channel at the request of its source. The client gets the message `unsubscribe`, or `error` if `failure` is
   * given.
   */
  end(name: string, failure?: unknown): void {
    this.release(name);
    if (failure === undefined) this.respond('unsubscribe', name);
    else this.#report(name, failure);
  }

  /** Ends all channels of a client that does not read, because they share the connection. */
  endSlowReader(): void {
    this.#stopAll('slow_reader');
    this.#close(CLOSE.tryAgainLater, 'slow reader', CLOSING_MS.slowReader);
  }

  /**
   * Closes the connection of a user who is no longer admitted. The channels end now, also if the client ignores the
   * close frame.
   */
  endLogin(): void {
    this.#stopAll('client');
    this.#close(CLOSE.policy, 'the login has ended');
  }

  /**
   * Sends a WebSocket ping, which every client answers automatically. Closes the connection if the last two got no
   * answer.
   */
  ping(): void {
    if (this.#unansweredPings >= MAX_UNANSWERED_PINGS) return this.#socket.terminate();
    this.#unansweredPings += 1;
    this.#socket.ping();
    void this.#checkLogin();
  }

  /** Closes the connection because the server stops. */
  goAway(): void {
    this.#close(CLOSE.goingAway, 'shutdown');
  }

  #handle(message: ClientMessage): void {
    if (message.type === 'ping') this.respond('pong');
    else if (message.type === 'subscribe') this.#subscribe(message.channel, message.payload);
    else if (message.type === 'unsubscribe') this.#unsubscribe(message.channel);
    else if (message.type === 'terminal_input') this.#channels.get(message.channel)?.channel.input?.(message.payload);
  }

  #subscribe(name: string, payload: unknown): void {
    if (this.#channels.has(name)) throw new ChannelError('CHANNEL_IN_USE', 409, 'this channel is already subscribed');
    const source = this.#session.sourceOf(name, payload);
    if ([...this.#channels.values()].filter((each) => each.source === source).length >= MAX_CHANNELS) {
      throw new ChannelError('TOO_MANY_CHANNELS', 429, `a connection has at most ${MAX_CHANNELS} channels`);
    }
    const channel = source.subscribe(name, payload);
    if (channel !== undefined) this.#channels.set(name, { channel, source });
  }

  #unsubscribe(name: string): void {
    const open = this.#channels.get(name);
    if (open === undefined && this.#options.unknownChannel === 'refuse') {
      throw new ChannelError('NO_SUCH_CHANNEL', 404, 'this channel is not subscribed');
    }
    open?.channel.stop('client');
    this.end(name);
  }

  #stopAll(reason: 'client' | 'slow_reader'): void {
    for (const { channel } of this.#channels.values()) channel.stop(reason);
    this.#channels.clear();
  }

  /**
   * Sends an expected error to the client. Any other error is a bug in Muster, which is logged and closes only this
   * connection. If it were rethrown from the event handler, it would end the process.
   */
  #report(name: string | undefined, error: unknown): void {
    if (error instanceof ChannelError || error instanceof HttpError) {
      return this.respond('error', name, { code: error.code, message: error.message, status: error.statusCode });
    }
    const { logger } = this.#options;
    logger.error({ code: 'HTTP_HANDLER_FAILED', sessionID: this.#id, err: error }, 'a WebSocket message failed');
    this.#close(CLOSE.internalError, 'internal error');
  }

  async #checkLogin(): Promise<void> {
    if ((await this.#session.hasLoginEnded?.()) === true) this.endLogin();
  }

  #isWithinBudget(): boolean {
    const isWithin = this.#budget.take().allowed;
    if (!isWithin) this.#close(CLOSE.policy, 'too many messages');
    return isWithin;
  }

  #close(code: number, reason: string, closingMs = CLOSING_MS.other): void {
    this.#socket.close(code, reason);
    setTimeout(() => this.#socket.terminate(), closingMs).unref();
  }
}
