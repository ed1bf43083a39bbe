import { createHash } from 'node:crypto';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { LRUCache } from 'lru-cache';
import type { UnixMillis } from '../../base/brands.ts';
import type { MembershipPort } from '../../fleet/port.ts';
import { subscriberOf } from '../../net/client-network.ts';
import { CompressibleBody, compressed } from '../middleware/compression.ts';
import { HttpError } from '../middleware/errors.ts';
import type { FairJobQueue } from '../middleware/fair-job-queue.ts';
import type { Representation } from '../middleware/negotiation.ts';

/** Limit of all cached responses together. The latest response is always cached. */
const MAX_KEPT_BYTES = 4 << 20;
/** Memory that a cached response takes besides its body and its key. */
const ENTRY_BYTES = 1_024;

/** A response that all clients with the same request can share. */
export interface SharedResponse {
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
  return {
    headers: { 'content-type': 'application/json; charset=utf-8' },
    body: new CompressibleBody(Buffer.from(JSON.stringify(value))),
  };
}

/**
 * Caches responses whose cost grows with the number of members. They are made one at a time, and each once per revision and second for all
 * clients.
 */
export class SharedResponses {
  readonly #port: MembershipPort;
  readonly #now: () => UnixMillis;
  readonly #turns: FairJobQueue;
  readonly #kept = new LRUCache<string, SharedResponse>({ maxSize: MAX_KEPT_BYTES, sizeCalculation: sizeOf });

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
    // Each request waits in the queue of its own client, even if another client waits for the same response: that client's earlier requests
    // must not delay it. The cache key is computed when the turn comes, so the response is current and may be cached by then.
    const takeTurn = async (): Promise<SharedResponse> =>
      this.#turns.run(subscriberOf(request.ip), async () => {
        if (request.socket.destroyed) throw new HttpError('REQUEST_TIMEOUT', 'The client did not wait for its answer.');
        const key = this.#keyOf(name);
        const response = this.#kept.get(key) ?? (await make());
        this.#kept.set(key, response);
        return response;
      });
    return this.#kept.get(this.#keyOf(name)) ?? takeTurn();
  }

  #keyOf(name: string): string {
    const second = Math.floor(this.#now() / RESOLUTION_MS);
    const state = [this.#port.revision(), second, this.#port.status(), this.#port.listening()];
    return `${JSON.stringify(state)} ${name}`;
  }
}

/** The key counts too: it contains the query, and a client can send any number of long queries that match no member. */
function sizeOf({ body }: SharedResponse, key: string): number {
  return Math.min(MAX_KEPT_BYTES, ENTRY_BYTES + key.length + body.plain.length);
}

/** Sends a shared response in the encoding that the client prefers. */
export function sendShared(
  request: FastifyRequest,
  reply: FastifyReply,
  response: SharedResponse | Promise<SharedResponse>,
): FastifyReply | Promise<FastifyReply> {
  // Most responses are cached and need no promise.
  if (response instanceof Promise) return response.then(async (made) => sendShared(request, reply, made));
  reply.headers(response.headers);
  const sent = compressed(request, reply, response.body);
  return Buffer.isBuffer(sent) ? reply.send(sent) : sent.then((encoded) => reply.send(encoded));
}

/** While only `lastSeen` changes, a response is made again at most once per interval. */
export const RESOLUTION_MS = 1_000;

/** Everything that a memberlist response depends on. */
export interface ResponseKey {
  /** Identifies the process, because the revision restarts with it. */
  readonly nonce: string;
  readonly revision: number;
  readonly now: UnixMillis;
  readonly representation: Representation;
  /** Everything else, such as the query. Queries with the same meaning must give the same text. */
  readonly variant: string;
}

/**
 * The entity tag of a response, computed without making the response. It is weak, because responses within a second may differ in `lastSeen`.
 */
export function entityTag(key: ResponseKey): string {
  const { nonce, revision, now, representation, variant } = key;
  const second = Math.floor(now / RESOLUTION_MS);
  const hash = variant === '' ? '' : `-${createHash('sha256').update(variant).digest('base64url').slice(0, 22)}`;
  return `W/"${nonce}-${revision.toString(36)}-${second.toString(36)}-${representation}${hash}"`;
}

const OPAQUE_TAG = /(?:W\/)?("[\x21\x23-\x7e\x80-\xff]*")/g;

/** Whether an `If-None-Match` header matches the tag, by weak comparison (RFC 9110, section 13.1.2). */
export function namesTag(ifNoneMatch: string | undefined, tag: string): boolean {
  if (ifNoneMatch === undefined) return false;
  if (ifNoneMatch === tag) return true;
  if (ifNoneMatch.trim() === '*') return true;
  const opaque = tag.replace(/^W\//, '');
  return [...ifNoneMatch.matchAll(OPAQUE_TAG)].some((match) => match[1] === opaque);
}
