import * as fc from 'fast-check';
import pLimit from 'p-limit';
import { WebSocket } from 'ws';
import { kind } from '../kind.ts';

const AT_ONCE = 8;
/** Each watch by server-sent events needs a separate connection. */
const MAX_STREAMS = 100;

const inputs = fc.record({
  transport: fc.constantFrom('websocket' as const, 'events' as const),
  connections: fc.integer({ min: 1, max: 4 }),
  /** Per connection of a WebSocket. For server-sent events, each watch has its own connection. */
  watches: fc.constantFrom(1, 50, 1_024),
  /** Whether each watch has a different selector. */
  areDistinct: fc.boolean(),
  reads: fc.boolean(),
  /** Number of changes to members during the watches. */
  changes: fc.constantFrom(0, 20),
});

const flood = { connections: 1, watches: 1_024, areDistinct: true, reads: true, changes: 20 } as const;

export const watches = kind({
  name: 'watches',
  inputs: () => inputs,
  recorded: [
    { ...flood, transport: 'websocket' },
    { ...flood, transport: 'events', watches: 50 },
  ],
  play: async (mesh, { transport, connections, watches, areDistinct, reads, changes }) => {
    const limit = pLimit(AT_ONCE);
    const selector = (connection: number, watch: number): string => (areDistinct ? `!k${connection}x${watch}` : '!k');
    for (let connection = 0; connection < connections; connection += 1) {
      if (transport === 'websocket') {
        const socket = await mesh.stranger.webSocket({ reads });
        for (let watch = 0; watch < watches && socket.readyState === WebSocket.OPEN; watch += 1) {
          const payload = { labelSelector: selector(connection, watch) };
          socket.send(JSON.stringify({ type: 'subscribe', channel: `watch:${watch}`, payload }));
        }
      } else {
        const follow = async (_: unknown, watch: number): Promise<number> =>
          limit(async () => {
            const path = `/api/v1alpha1/memberlist?watch=true&labelSelector=${selector(connection, watch)}`;
            return mesh.stranger.request(`GET ${path}`, { accept: 'text/event-stream' }, '', false);
          });
        await Promise.all(Array.from({ length: Math.min(watches, MAX_STREAMS) }, follow));
      }
    }
    for (let count = 0; count < changes; count += 1) await mesh.change(1);
  },
});
