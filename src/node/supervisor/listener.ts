import { createServer, type Server, type Socket } from 'node:net';
import { err, ok, type Result } from '../../base/result.ts';
import { formatHostPort, type HostPort, isLoopback } from '../../platform/net/address.ts';
import { Connections } from '../../platform/net/connections.ts';
import { connectionShare } from '../../platform/net/descriptors.ts';
import { bindServer } from '../../platform/net/listen.ts';
import { type PlainRequest, type PlainResponse, serialised } from './responses.ts';

const MAX_CONNECTIONS = 512;
const MAX_HELD_BYTES = 8 << 20;
const MAX_LINE_BYTES = 16 << 10;
/** The most bytes to read of a request. This matches the agent, which accepts 64 KiB each of header and body. */
const MAX_REQUEST_BYTES = 128 << 10;

/**
 * A minimal HTTP server for one port of the supervisor. It reads the first line of a request, and the headers of a
 * watch. Then it responds, and closes the connection. `node:http` would add memory to every pod, and need the agent's
 * defences against pipelined requests and chunked bodies.
 */
export class SupervisorListener {
  /** The open connections. None is ever marked as used, so each is closed after 15 s at the latest. */
  readonly #connections = new Connections(
    { connections: connectionShare(MAX_CONNECTIONS), heldBytes: MAX_HELD_BYTES },
    () => undefined,
  );
  readonly #respond: (request: PlainRequest) => Promise<PlainResponse>;
  #held: { readonly server: Server; readonly requested: string; readonly bound: string } | undefined;
  /** The last queued operation. Binding and closing are chained to it, so that they never overlap. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(respond: (request: PlainRequest) => Promise<PlainResponse>) {
    this.#respond = respond;
  }

  /**
   * Listens at the first usable address, unless it is already listening. If an address is merely in use, the later ones
   * are not tried, because it may become free.
   */
  async hold(binds: readonly HostPort[]): Promise<void> {
    await this.#inTurn(async () => {
      for (const bind of this.#held === undefined ? binds : []) {
        const bound = await this.#bind(bind);
        if (bound.ok || bound.error.code === 'EADDRINUSE') return;
      }
    });
  }

  /**
   * Moves the listener to this address, or keeps the present address if binding fails. Returns the bound address or the
   * error.
   */
  async moveTo(bind: HostPort): Promise<Result<string, Error>> {
    return this.#inTurn(async () =>
      this.#held?.requested === formatHostPort(bind) ? ok(this.#held.bound) : this.#bind(bind),
    );
  }

  /** Frees the port. Open connections still get their responses. */
  async release(): Promise<void> {
    await this.#inTurn(async () => {
      this.#held?.server.close();
      this.#held = undefined;
    });
  }

  async #inTurn<Value>(action: () => Promise<Value>): Promise<Value> {
    const done = this.#turn.then(action);
    this.#turn = done;
    return done;
  }

  async #bind(bind: HostPort): Promise<Result<string, NodeJS.ErrnoException>> {
    const server = createServer({ allowHalfOpen: true }, (socket) => this.#take(socket));
    // Ignore errors of `accept`, such as too many open files, because they are temporary.
    server.on('error', () => undefined);
    try {
      const bound = formatHostPort(await bindServer(server, bind));
      this.#held?.server.close();
      this.#held = { server, requested: formatHostPort(bind), bound };
      return ok(bound);
    } catch (error) {
      return err(error as NodeJS.ErrnoException);
    }
  }

  #take(socket: Socket): void {
    let head: string | undefined = '';
    socket.on('error', () => undefined);
    this.#connections.add(socket);
    socket.on('end', () => {
      if (head !== undefined) socket.destroy();
    });
    // The rest of the request is read too: unread bytes would reset the connection before the client has the response.
    socket.on('data', (chunk: Buffer) => {
      if (socket.bytesRead > MAX_REQUEST_BYTES) socket.destroy();
      if (head === undefined) return;
      head += chunk.toString('latin1', 0, MAX_LINE_BYTES);
      const end = head.includes('watch=true') ? '\r\n\r\n' : '\n';
      if (/^[A-Z]/.test(head) && !head.includes(end) && head.length < MAX_LINE_BYTES) return;
      void this.#serve(socket, head);
      head = undefined;
    });
  }

  async #serve(socket: Socket, head: string): Promise<void> {
    const [, method, path = '', query = ''] = /^([A-Z]+) ([^\s?]*)(\S*)/.exec(head) ?? [];
    const accept = /^accept:(.*)/im.exec(head)?.[1]?.trim();
    const response = await this.#respond({ path, query, accept, isLocal: isLoopback(socket.remoteAddress ?? '') });
    if (socket.writable) socket.end(serialised(response, method !== 'HEAD'));
    this.#connections.received();
  }
}
