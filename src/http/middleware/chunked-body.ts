import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { subscriberOf } from '../../platform/net/client-network.ts';
import { HttpError } from './errors.ts';
import { bucketsOf } from './rate-limit.ts';

/**
 * The most small chunks that one request body may have. Node.js allocates a buffer for each chunk, however small, and
 * 64 KB can be 10,000 chunks. Node.js joins chunks that arrive together.
 */
const MAX_SMALL_CHUNKS = 1_024;
/** The rate limit on small chunks for all requests of a client network together. */
const SMALL_CHUNKS = { rate: MAX_SMALL_CHUNKS, burst: 8 * MAX_SMALL_CHUNKS };
/** A chunk below this size counts as small. The size is about the memory that a buffer takes besides its content. */
const SMALL_CHUNK_BYTES = 512;

interface ConnectionControl {
  /** Reports how much memory the request body on a connection takes, whenever that has changed. */
  readonly holds: (socket: Socket, bytes: number) => void;
  /** Closes a connection that has sent too many chunks. */
  readonly close: (request: FastifyRequest, error: HttpError) => void;
}

/**
 * Reads a chunked body up to the `bodyLimit` of its route, so that the later middleware, and a server to which it is
 * forwarded, get a request with `Content-Length`. Must come before all middleware that responds: Node.js would read the
 * rest of the body without any limit.
 */
export function registerChunkedBodies(app: FastifyInstance, { holds, close }: ConnectionControl): void {
  const bodies = new WeakMap<FastifyRequest, Buffer>();
  const quotas = bucketsOf(SMALL_CHUNKS);
  app.addHook('onRequest', (request, reply, done) => {
    const { headers, socket } = request.raw;
    const coding = headers['transfer-encoding'];
    if (coding === undefined) {
      done();
      return;
    }
    // The connection closes after this request, so that the limit of chunks also holds for the connection.
    reply.header('connection', 'close');
    const quota = quotas.memo(subscriberOf(request.ip));
    /** The chunks that have arrived so far; undefined once the body has been refused. */
    let chunks: Buffer[] | undefined = [];
    let bytes = 0;
    let smallChunks = 0;
    request.raw.on('data', (chunk: Buffer) => {
      if (socket.destroyed) return;
      bytes += chunk.length;
      const isSmall = chunk.length < SMALL_CHUNK_BYTES;
      if (isSmall) smallChunks += 1;
      if (isSmall && (smallChunks > MAX_SMALL_CHUNKS || !quota.take().allowed)) {
        close(request, new HttpError('BODY_TOO_LARGE', `Too many chunks have less than ${SMALL_CHUNK_BYTES} bytes.`));
      } else if (chunks !== undefined && bytes > request.routeOptions.bodyLimit) {
        chunks = undefined;
        done(new HttpError('BODY_TOO_LARGE', 'The body is too large.'));
      } else if (chunks !== undefined) {
        chunks.push(chunk);
        holds(socket, bytes + smallChunks * SMALL_CHUNK_BYTES);
      }
    });
    request.raw.once('end', () => {
      if (chunks === undefined || socket.destroyed) return;
      bodies.set(request, Buffer.concat(chunks.splice(0)));
      delete headers['transfer-encoding'];
      headers['content-length'] = String(bytes);
      if (coding.toLowerCase() === 'chunked') done();
      else done(new HttpError('BAD_REQUEST', 'The only Transfer-Encoding that is accepted is chunked.'));
    });
  });
  app.addHook('preParsing', (request, _reply, payload, done) => {
    const body = bodies.get(request);
    done(null, body === undefined ? payload : Readable.from([body], { objectMode: false }));
  });
}
