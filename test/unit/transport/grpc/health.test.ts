import { EventEmitter } from 'node:events';
import { Server } from '@grpc/grpc-js';
import { expect, test, vi } from 'vitest';
import { Health } from '../../../../src/transport/grpc/health.ts';

test('health watches: a cancelled one is not kept', () => {
  const server = new Server();
  const addService = vi.spyOn(server, 'addService');
  const health = new Health('gossip');
  health.addToServer(server);
  const watch = addService.mock.calls[0]?.[1]['Watch'] as unknown as (call: object) => void;
  const calls = [0, 1].map(() =>
    Object.assign(new EventEmitter(), { request: { service: '' }, write: vi.fn<() => void>() }),
  );
  for (const call of calls) watch(call);
  calls[0]?.emit('cancelled');
  health.serve();
  expect(calls.map(({ write }) => write.mock.calls.length)).toEqual([1, 2]);
});
