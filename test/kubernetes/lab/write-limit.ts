import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, request as send } from 'node:https';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { onTestFinished } from 'vitest';
import { selfSigned } from '../../helpers/platform/certificates.ts';
import type { ApiServer } from './api-server.ts';

/** These requests store nothing, although they are no GET. */
const STORES_NOTHING = /[?&]dryRun=|\/token(?:\?|$)|reviews(?:\?|$)/;

/** A proxy in front of an API server, with which a test ends a client right after a certain write. */
export class WriteLimit {
  url = '';
  readonly #api: ApiServer;
  #left = Number.POSITIVE_INFINITY;
  #end: () => void = () => undefined;

  private constructor(api: ApiServer) {
    this.#api = api;
  }

  /** It runs until the test ends. Its certificate is self-signed. */
  static async start(api: ApiServer): Promise<WriteLimit> {
    const limit = new WriteLimit(api);
    const server = createServer(await selfSigned('proxy'), (request, response) => limit.#forward(request, response));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    limit.url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return limit;
  }

  get isReached(): boolean {
    return this.#left === 0;
  }

  /**
   * Passes on this many further writes. When the API server has responded to the last one, it calls `end` and drops the
   * response.
   */
  set(writes: number, end: () => void): void {
    this.#left = writes;
    this.#end = end;
  }

  lift(): void {
    this.#left = Number.POSITIVE_INFINITY;
  }

  #forward(request: IncomingMessage, response: ServerResponse): void {
    if (this.isReached) return;
    const { method, url = '', headers } = request;
    if (method !== 'GET' && !STORES_NOTHING.test(url)) this.#left -= 1;
    const isLast = this.isReached;
    const forwarded = send(this.#api.url + url, { method, headers, rejectUnauthorized: false }, (upstream) => {
      if (isLast) {
        upstream.resume();
        this.#end();
        return;
      }
      // The client may have been ended meanwhile, and Node.js throws for a pipeline to a closed stream.
      if (response.destroyed) upstream.destroy();
      else pipeline(upstream, response.writeHead(upstream.statusCode ?? 502, upstream.headers), () => undefined);
    });
    forwarded.on('error', () => response.destroy());
    pipeline(request, forwarded, () => undefined);
  }
}
