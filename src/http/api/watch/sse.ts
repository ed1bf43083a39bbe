import { Readable } from 'node:stream';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { HttpError } from '../../middleware/errors.ts';
import { acceptedType } from '../../middleware/negotiation.ts';
import { quotaHolderOf } from '../../middleware/rate-limit.ts';
import { EVENT_STREAM, retryField } from '../../middleware/reconnection.ts';
import { parameter, parseMemberQuery } from '../member-query.ts';
import type { Cursor, Watcher, WatchHub } from './hub.ts';
import { type EndReason, encodeServerSent, SharedFrames } from './watch-event.ts';

export type ServeWatch = (request: FastifyRequest, reply: FastifyReply) => Promise<FastifyReply>;

/** @throws {HttpError} BAD_WATCH if `watch` is neither true nor false */
export function asksToWatch(query: unknown): boolean {
  const [value = 'false', ...more] = parameter(query, 'watch');
  if (more.length > 0 || (value !== 'true' && value !== 'false')) {
    throw new HttpError('BAD_WATCH', 'watch: must be true or false, and may be given only once');
  }
  return value === 'true';
}

/** Serves watches of the memberlist as server-sent events. */
export function serverSentWatch(hub: WatchHub): ServeWatch {
  const frames = new SharedFrames(encodeServerSent);

  return async (request, reply) => {
    const query = parseMemberQuery(request.query);
    const lastEventId = request.headers['last-event-id']?.toString();
    return sendEvents(request, reply, hub, (client) => hub.admitToMemberlist(client, frames, query, lastEventId));
  };
}

/** Responds with the events of the cursor that `admit` gets from the hub, or with the hub's refusal. */
export function sendEvents(
  request: FastifyRequest,
  reply: FastifyReply,
  hub: WatchHub,
  admit: (client: string) => Cursor | EndReason,
): FastifyReply {
  if (acceptedType(request, ['text/event-stream']) === undefined) {
    throw new HttpError('NOT_ACCEPTABLE', 'A watch is available only as text/event-stream.');
  }
  reply
    .type(EVENT_STREAM)
    .header('cache-control', 'no-store')
    // Turns off buffering in nginx.
    .header('x-accel-buffering', 'no')
    // The connection is not used again after the last event.
    .header('connection', 'close');
  // Refuse a pipelined watch, because Node.js does not report that a client has gone while its response is queued
  // behind another response.
  if (reply.raw.socket === null) throw new HttpError('BAD_REQUEST', 'A watch cannot be a pipelined request.');
  if (request.method === 'HEAD') return reply.send();
  const client = quotaHolderOf(request);
  const admission = admit(client);
  const preamble = Buffer.from(retryField());
  if (typeof admission === 'string') {
    // The refusal is sent as an event with status 200, because an EventSource never reconnects after an error status.
    // If the watch cannot resume, an empty id makes the client forget its last id.
    const id = admission === 'resume_impossible' ? '' : undefined;
    const ended = encodeServerSent({ type: 'ENDED', reason: admission }, id);
    return reply.send(Buffer.concat([preamble, ended]));
  }
  return reply.send(new EventStream(hub, client, admission, preamble));
}

/**
 * The approximate size of the events that are sent at once. Later events wait in the journal, which all watchers share.
 */
const BATCH_BYTES = 16 << 10;
/** How long a client may take to read the last event before its connection is closed. */
const FAREWELL_MS = 5_000;

/** The events of a cursor as a stream with backpressure. */
export class EventStream extends Readable implements Watcher {
  readonly transport = 'sse';
  readonly client: string;
  readonly cursor: Cursor;
  readonly #hub: WatchHub;
  /** True if the reader of this stream has asked for data and not got any yet. */
  #wanted = false;
  #farewell: NodeJS.Timeout | undefined;

  /**
   * @param client as in {@link Watcher}
   * @param preamble sent before the first event
   */
  constructor(hub: WatchHub, client: string, cursor: Cursor, preamble: Buffer) {
    super({ highWaterMark: BATCH_BYTES });
    this.client = client;
    this.cursor = cursor;
    this.#hub = hub;
    this.push(preamble);
    hub.add(this);
  }

  override _read(): void {
    this.#wanted = true;
    this.#hub.wake(this);
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    clearTimeout(this.#farewell);
    this.#hub.remove(this, 'client');
    done(error);
  }

  progress(): number {
    return this.cursor.steps;
  }

  send(): boolean {
    if (!this.#wanted) return false;
    const events = this.cursor.take(BATCH_BYTES);
    if (events.length === 0) return !this.cursor.isAtEnd;
    this.#wanted = false;
    // A single event is not copied, because it may be a long list that thousands of watchers share.
    this.push(events.length === 1 ? events[0] : Buffer.concat(events));
    return false;
  }

  end(reason: EndReason): void {
    this.#hub.remove(this, reason);
    // At shutdown, send one more batch even if the client has not asked for more, so that it learns that this node has
    // left.
    if (reason === 'shutdown') for (const event of this.cursor.take(BATCH_BYTES)) this.push(event);
    this.push(this.cursor.ended(reason));
    this.push(null);
    this.#farewell = setTimeout(() => this.destroy(), FAREWELL_MS).unref();
  }
}
