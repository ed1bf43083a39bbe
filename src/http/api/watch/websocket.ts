import type { FastifyInstance, FastifySchema } from 'fastify';
import type { Logger } from 'pino';
import type { UnixMillis } from '../../../base/brands.ts';
import { MEMBER_WATCH, parsePart } from '../../middleware/channel-messages.ts';
import {
  CHANNELS_PATH,
  type ChannelSocket,
  type ChannelSource,
  registerChannels,
  type Session,
} from '../../middleware/channel-socket.ts';
import { ERROR_SCHEMA, HttpError } from '../../middleware/errors.ts';
import { quotaHolderOf } from '../../middleware/rate-limit.ts';
import { isUpgrade } from '../../middleware/upgrades.ts';
import { parseMemberQuery } from '../member-query.ts';
import type { Watcher, WatchHub } from './hub.ts';
import { type EncodeEvent, type EndReason, eventJson, SharedFrames } from './watch-event.ts';

/**
 * The most bytes that may be buffered for a client that has not read them yet. While the buffer is full, further events
 * wait in the journal, which all watchers share.
 */
const BUFFER_BYTES = 16 << 10;

const WEBSOCKET_SCHEMA: FastifySchema = {
  summary: 'Opens a WebSocket for up to 64 watches',
  description:
    'Each watch has a channel that you name `watch:NAME`. To start one, send ' +
    '`{"type":"subscribe","channel":"watch:prod","payload":{"labelSelector":"env=prod"}}`. ' +
    "The `payload` takes the memberlist's filters, and an event's `id` as `resumeFrom`. " +
    'Each event arrives as the `payload` of a message with the `type` `resource_watch` and your `channel`. ' +
    'You can also send `unsubscribe`, or `ping` to get a `pong`. ' +
    'A refused message gets an `error` with `message`, `status` and `code`, and the connection stays open.',
  tags: ['members'],
  response: {
    101: { type: 'null', description: 'The connection is now a WebSocket.' },
    426: ERROR_SCHEMA.describe('The request does not ask for a WebSocket.'),
  },
};

/** Encodes only the payload of a message, so that all channels can share it. Each channel adds its own envelope. */
const encodePayload: EncodeEvent = (event, id) => Buffer.from(JSON.stringify({ ...eventJson(event), id }));

/** Serves watches of the memberlist as channels of `/ws`. */
export function registerWebSocket(app: FastifyInstance, hub: WatchHub, logger: Logger, now: () => UnixMillis): void {
  const frames = new SharedFrames(encodePayload);
  // Refuse upgrades on other routes. No timeout of the server covers an upgraded connection, so a client that does not
  // read the response could keep it open forever.
  app.addHook('preHandler', (request, _reply, done) => {
    if (!isUpgrade(request.raw) || request.routeOptions.url === CHANNELS_PATH) done();
    else done(new HttpError('BAD_REQUEST', `Only ${CHANNELS_PATH} accepts an upgrade.`));
  });
  registerChannels(app, {
    logger,
    now,
    route: { config: { access: 'read' }, schema: WEBSOCKET_SCHEMA },
    kinds: ['watch'],
    unknownChannel: 'refuse',
    begin: (socket, request) => memberWatches(socket, quotaHolderOf(request), frames, hub),
  });
}

type WatchSocket = Pick<ChannelSocket, 'bufferedBytes' | 'sender' | 'respond' | 'release' | 'endSlowReader'>;

/** @param client as in {@link Watcher} */
export function memberWatches(socket: WatchSocket, client: string, frames: SharedFrames, hub: WatchHub): Session {
  /** Watchers that wait for room in the buffer, in the order of their turns. */
  const waiting = new Set<Watcher>();
  /**
   * Progress is counted for all channels together, since one channel may wait for a long time while the client reads
   * the others.
   */
  let progress = 0;

  function wakeNext(): void {
    const [next] = waiting;
    if (next === undefined || socket.bufferedBytes >= BUFFER_BYTES) return;
    waiting.delete(next);
    hub.wake(next);
  }

  const source: ChannelSource = {
    subscribe(name, payload) {
      const { resumeFrom, ...parameters } = parsePart(MEMBER_WATCH, payload);
      const cursor = hub.admitToMemberlist(client, frames, parseMemberQuery(parameters), resumeFrom);
      const send = socket.sender('resource_watch', name);
      socket.respond('subscribe', name);
      if (typeof cursor === 'string') {
        socket.respond('resource_watch', name, { type: 'ENDED', reason: cursor });
        return undefined;
      }
      const stop = (reason: EndReason | 'client'): void => {
        if (reason !== 'client') send(cursor.ended(reason));
        waiting.delete(watcher);
        hub.remove(watcher, reason);
      };
      const watcher: Watcher = {
        transport: 'websocket',
        client,
        cursor,
        progress: () => progress,
        send() {
          const room = BUFFER_BYTES - socket.bufferedBytes;
          if (room <= 0) {
            waiting.add(watcher);
            return false;
          }
          const { steps } = cursor;
          for (const event of cursor.take(room)) send(event);
          progress += cursor.steps - steps;
          if (!cursor.isAtEnd) return true;
          wakeNext();
          return false;
        },
        end(reason) {
          socket.release(name);
          stop(reason);
          if (reason === 'slow_reader') socket.endSlowReader();
        },
      };
      hub.add(watcher);
      return { stop };
    },
  };
  return { sourceOf: () => source, sent: wakeNext };
}
