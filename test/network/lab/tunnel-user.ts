import { once } from 'node:events';
import { request } from 'node:http';
import type { Socket } from 'node:net';
import { duplexPair } from 'node:stream';
import { json } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { AUTH_SERVER } from '../../../src/base/auth-api.ts';
import { connectHandshake } from '../../../src/platform/net/proxy-handshake.ts';
import { responseOf } from '../../helpers/general/http-messages.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { ENDLESS_PATH } from './api-server.ts';
import type { Host } from './network.ts';
import type { OutboundMesh } from './outbound-mesh.ts';

const AUTH_PORT = 8443;

/** A user who reaches only one auth server, the gateway, and is signed in to another cluster through it. */
export class TunnelUser {
  readonly #mesh: OutboundMesh;
  readonly #gateway: Host;
  readonly #cluster: Host;
  #ticket = '';

  private constructor(mesh: OutboundMesh, gateway: Host, cluster: Host) {
    this.#mesh = mesh;
    this.#gateway = gateway;
    this.#cluster = cluster;
  }

  static async signIn(mesh: OutboundMesh, gateway: Host, cluster: Host): Promise<TunnelUser> {
    const user = new TunnelUser(mesh, gateway, cluster);
    user.#ticket = await user.#ticketFrom(user.#dial(), '/ticket');
    const socket = await user.#tunnelTo(AUTH_SERVER);
    user.#ticket = await user.#ticketFrom(connect({ socket, rejectUnauthorized: false }), '/login');
    return user;
  }

  /** Opens a tunnel to the API server, and reads from it until the caller destroys the socket. */
  async download(): Promise<Socket> {
    const target = this.#mesh.apiServerOf(this.#cluster);
    const socket = await this.#tunnelTo(target);
    socket.write(`GET ${ENDLESS_PATH} HTTP/1.1\r\nHost: ${target}\r\n\r\n`);
    await once(socket, 'data', { signal: AbortSignal.timeout(HANG_MS) });
    return socket.on('error', () => undefined).resume();
  }

  #dial(): Socket {
    return connect({ host: this.#gateway.management, port: AUTH_PORT, rejectUnauthorized: false }).on(
      'error',
      () => undefined,
    );
  }

  async #ticketFrom(socket: Socket, path: string): Promise<string> {
    const headers = { authorization: `Bearer ${this.#mesh.token}` };
    // The HTTP client of Node.js refuses a socket on which bytes wait. It does not look behind a stream.
    const [stream, inner] = duplexPair();
    socket.pipe(inner).pipe(socket);
    socket.on('error', (error) => stream.destroy(error));
    const sent = request({ method: 'POST', path: `/api/v1alpha1${path}`, headers, createConnection: () => stream });
    const response = await responseOf(sent.end());
    const body = (await json(response)) as { readonly ticket?: string };
    socket.destroy();
    if (body.ticket === undefined) throw new Error(`POST ${path}: ${JSON.stringify(body)}`);
    return body.ticket;
  }

  async #tunnelTo(target: string): Promise<Socket> {
    const credentials = Buffer.from(`${this.#cluster.name}:${this.#ticket}`).toString('base64');
    const socket = this.#dial();
    const address = { host: this.#gateway.management, port: AUTH_PORT };
    const proxy = { address, target, authorization: `Basic ${credentials}` };
    await connectHandshake(socket, proxy, address, AbortSignal.timeout(HANG_MS)).catch((error: unknown) => {
      socket.destroy();
      throw error;
    });
    return socket;
  }
}
