import type { FastifyRequest } from 'fastify';
import { describe, expect, it } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import { jsonResponse, SharedResponses } from '../../../../src/http/api/shared-responses.ts';
import { FairJobQueue } from '../../../../src/http/middleware/fair-job-queue.ts';
import { FakePort, NOON } from '../fixture.ts';

function setUp() {
  const clock = { wall: NOON };
  const responses = new SharedResponses(new FakePort(), () => unixMillis(clock.wall), new FairJobQueue());
  let made = 0;
  const socket = { destroyed: false };
  const ask = (name: string, value: unknown = name, ip = '10.0.0.1') =>
    responses.get({ ip, socket } as FastifyRequest, name, () => {
      made += 1;
      return jsonResponse(value);
    });
  return { clock, socket, ask, made: () => made };
}

describe('shared responses', () => {
  it('are computed once for equal requests that wait at the same time', async () => {
    const { clock, ask, made } = setUp();
    const first = ask('list');
    clock.wall += 1_000;
    const second = ask('list', 'list', '10.0.0.2');
    expect(await first).toBe(await second);
    expect(made()).toBe(1);
    expect(ask('list')).toBe(await first);
  });

  it('are not computed for a client that has disconnected', async () => {
    const { socket, ask, made } = setUp();
    const waiting = ask('list');
    socket.destroyed = true;
    await expect(waiting).rejects.toMatchObject({ code: 'REQUEST_TIMEOUT' });
    expect(made()).toBe(0);
  });

  it('are cached up to 4 MiB in total, and the latest one whatever its size', async () => {
    const { ask, made } = setUp();
    const large = 'x'.repeat(3 << 19);
    for (const name of ['a', 'b', 'c', 'c', 'b', 'a']) await ask(name, large);
    expect(made()).toBe(4);
    const huge = 'x'.repeat(9 << 19);
    for (const name of ['huge', 'huge']) await ask(name, huge);
    expect(made()).toBe(5);
  });

  it('count with the length of their query, so that many long queries do not fill the memory', async () => {
    const { ask, made } = setUp();
    const names = Array.from({ length: 600 }, (_, index) => `${index} ${'x'.repeat(8_000)}`);
    for (const name of ['first', ...names, 'first']) await ask(name, []);
    expect(made()).toBe(602);
  });
});
