import { hash } from 'node:crypto';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { LRUCache } from 'lru-cache';
import type { UnixMillis } from '../../base/brands.ts';
import type { MembershipPort } from '../../memberlist/port/port.ts';
import { CompressibleBody, compressed } from '../middleware/compression.ts';
import { HttpError } from '../middleware/errors.ts';
import type { FairJobQueue } from '../middleware/fair-job-queue.ts';
import type { Representation } from '../middleware/negotiation.ts';
import { quotaHolderOf } from '../middleware/rate-limit.ts';

/** The most memory that all cached responses may take together. A single larger response is still cached, alone. */
const MAX_KEPT_BYTES = 4 << 20;
/** Memory that a cached response takes besides its body and its key. */
const ENTRY_BYTES = 2_048;

/** A response that all clients with the same request can share. */
export interface SharedResponse {
  /** Without it, the reply keeps its status. */
  readonly status?: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: CompressibleBody;
}

/** What the routes that show members need. */
export interface RouteContext {
  readonly port: MembershipPort;
  readonly now: () => UnixMillis;
  /** Version of Muster. */
  readonly version: string;
  readonly basePath: string;
  readonly responses: SharedResponses;
}

export function jsonResponse(value: unknown): SharedResponse {
  return encodedJsonResponse(Buffer.from(JSON.stringify(value)));
}

export function encodedJsonResponse(json: Buffer): SharedResponse {
  return {
    headers: { 'content-type': 'application/json; charset=utf-8' },
    body: new CompressibleBody(json),
  };
}

/**
 * Caches responses whose cost grows with the number of members. Responses are built one at a time. All clients share a
 * cached response until the memberlist or the node status changes, or the current second ends.
 *
 * A timer drops outdated responses early, because V8 frees short-lived buffers soon, but lets some 64 MiB of older
 * buffers pile up.
 */
export class SharedResponses {
  readonly #port: MembershipPort;
  readonly #now: () => UnixMillis;
  readonly #turns: FairJobQueue;
  readonly #kept = new LRUCache<string, SharedResponse>({ maxSize: MAX_KEPT_BYTES, sizeCalculation: sizeOf });
  /** The state of the node and the second to which all cached responses belong. */
  #state = '';
  #expiry: NodeJS.Timeout | undefined;

  constructor(port: MembershipPort, now: () => UnixMillis, turns: FairJobQueue) {
    this.#port = port;
    this.#now = now;
    this.#turns = turns;
  }

  /**
   * Returns a cached response, or makes it when the client's turn comes.
   *
   * @param name everything that the response depends on except the state of the node
   * @returns a promise only if the response is not cached
   * @throws {HttpError} TOO_BUSY if too many requests wait for their responses
   */
  get(
    request: FastifyRequest,
    name: string,
    make: () => SharedResponse | Promise<SharedResponse>,
  ): SharedResponse | Promise<SharedResponse> {
    // Each request waits in the queue of its own client, even if another client waits for the same response: that
    // client's earlier requests must not delay it. The state is read again when the turn comes, so the response is
    // current and may be cached by then.
    const takeTurn = async (): Promise<SharedResponse> =>
      this.#turns.run(quotaHolderOf(request), async () => {
        if (request.socket.destroyed) throw new HttpError('REQUEST_TIMEOUT', 'The client has disconnected.');
        const cached = this.#current(name);
        if (cached !== undefined) return cached;
        const state = this.#state;
        const response = await make();
        if (state === this.#state) this.#keep(name, response);
        return response;
      });
    return this.#current(name) ?? takeTurn();
  }

  /** The estimated memory of the cached responses, in bytes. */
  get bytes(): number {
    return this.#kept.calculatedSize;
  }

  #current(name: string): SharedResponse | undefined {
    const state = JSON.stringify([this.#port.revision(), this.#second(), this.#port.status(), this.#port.listening()]);
    if (state !== this.#state) this.#kept.clear();
    this.#state = state;
    return this.#kept.get(name);
  }

  #keep(name: string, response: SharedResponse): void {
    this.#kept.set(name, response);
    response.body.onGrowth(() => {
      if (this.#kept.peek(name) !== response) return;
      // Insert the response again, because the cache measures the size of an entry only when it is added.
      this.#kept.delete(name);
      this.#kept.set(name, response);
    });
    this.#expireLater();
  }

  #expireLater(): void {
    const second = this.#second();
    clearTimeout(this.#expiry);
    this.#expiry = setTimeout(() => {
      if (this.#second() !== second) this.#kept.clear();
    }, RESOLUTION_MS).unref();
  }

  #second(): number {
    return Math.floor(this.#now() / RESOLUTION_MS);
  }
}

/**
 * Estimates the memory of a cache entry. The key is included because it contains the query, and a client can send any
 * number of long queries whose responses are empty.
 */
function sizeOf({ body }: SharedResponse, key: string): number {
  // A character takes up to two bytes.
  return Math.min(MAX_KEPT_BYTES, ENTRY_BYTES + 2 * key.length + body.bytes);
}

/** Sends a shared response in the encoding that the client prefers. */
export function sendShared(
  request: FastifyRequest,
  reply: FastifyReply,
  response: SharedResponse | Promise<SharedResponse>,
): FastifyReply | Promise<FastifyReply> {
  // Most responses are cached and need no promise.
  if (response instanceof Promise) return response.then(async (made) => sendShared(request, reply, made));
  reply.code(response.status ?? reply.statusCode).headers(response.headers);
  const sent = compressed(request, reply, response.body);
  return Buffer.isBuffer(sent) ? reply.send(sent) : sent.then((encoded) => reply.send(encoded));
}

/**
 * How long a response and its entity tag stay valid at most, if nothing but the time and the members' `lastSeen`
 * changes.
 */
export const RESOLUTION_MS = 1_000;

/** Everything that a memberlist response depends on. */
export interface ResponseKey {
  /** Identifies the process, because the revision restarts with it. */
  readonly nonce: string;
  readonly revision: number;
  readonly now: UnixMillis;
  readonly representation: Representation;
  /** Any other input of the response, such as the query. Queries with the same meaning must give the same text. */
  readonly variant: string;
}

/**
 * The entity tag of a response, computed without making the response. It is weak, because responses within a second may
 * differ in `lastSeen`.
 */
export function entityTag(key: ResponseKey): string {
  const { nonce, revision, now, representation, variant } = key;
  const second = Math.floor(now / RESOLUTION_MS);
  const suffix = variant === '' ? '' : `-${hash('sha256', variant, 'base64url').slice(0, 22)}`;
  return `W/"${nonce}-${revision.toString(36)}-${second.toString(36)}-${representation}${suffix}"`;
}

const OPAQUE_TAG = /(?:W\/)?("[\x21\x23-\x7e\x80-\xff]*")/g;

/** Whether an `If-None-Match` header matches the tag, by weak comparison (RFC 9110, section 13.1.2). */
export function namesTag(ifNoneMatch: string | undefined, tag: string): boolean {
  if (ifNoneMatch === undefined) return false;
  if (ifNoneMatch === tag) return true;
  if (ifNoneMatch.trim() === '*') return true;
  const opaque = tag.replace(/^W\//, '');
  return ifNoneMatch.matchAll(OPAQUE_TAG).some((match) => match[1] === opaque);
}
