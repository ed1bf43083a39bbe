import { describe, expect, it, vi } from 'vitest';
import { eventually } from '../../../../helpers/general/eventually.ts';
import { freeze } from '../../../../helpers/general/fake-time.ts';
import { MEMBERLIST, member, NOON } from '../../fixture.ts';
import { served, toldBy } from './served.ts';

const prod = { decoded: { labels: { env: 'prod' } } };
const dev = { decoded: { labels: { env: 'dev' } } };

describe('a watch of the memberlist', () => {
  it('sends the full list, SYNCED, and then every change', async () => {
    const { port, watch } = await served();
    port.putAll([]);
    for (const id of ['a', 'b']) port.put(member(id));
    const client = watch();
    await toldBy(client, 3);
    port.put(member('c'));
    port.put(member('b', { state: 'SUSPECTED_DEAD' }));
    port.remove('c');
    expect(await toldBy(client, 6)).toEqual(['ADDED a', 'ADDED b', 'SYNCED 2', 'ADDED c', 'MODIFIED b', 'DELETED c']);
  });

  it('is an event stream without caching and buffering, and with a retry time', async () => {
    const { watch } = await served();
    const client = watch();
    const { statusCode, headers } = await client.response();
    await toldBy(client, 2);
    expect(statusCode).toBe(200);
    expect(headers).toMatchObject({
      'content-type': 'text/event-stream; charset=utf-8',
      'cache-control': 'no-store',
      'x-accel-buffering': 'no',
    });
    expect(client.retryMs).toBeGreaterThanOrEqual(1_000);
    expect(client.retryMs).toBeLessThanOrEqual(2_000);
  });

  it('is not ended by the handler timeout', async () => {
    const { port, watch } = await served({ handlerTimeout: 50 });
    freeze('setTimeout', 'clearTimeout', 'performance');
    const client = watch();
    await toldBy(client, 2);
    vi.advanceTimersByTime(150);
    port.put(member('later'));
    expect(await toldBy(client, 3)).toEqual(['ADDED prod-eu', 'SYNCED 1', 'ADDED later']);
  });

  it('has members in the format of the memberlist', async () => {
    const { app, watch } = await served();
    const client = watch();
    await toldBy(client, 2);
    const [listed] = (await app.inject(MEMBERLIST)).json<object[]>();
    expect(client.events[0]).toEqual({
      event: 'ADDED',
      id: undefined,
      data: { type: 'ADDED', member: listed },
    });
    expect(client.events[1]).toMatchObject({ event: 'SYNCED', data: { type: 'SYNCED', count: 1 } });
  });

  it('sends no event when only lastSeen changes', async () => {
    const { port, watch } = await served();
    const client = watch();
    await toldBy(client, 2);
    port.put(member('y'));
    port.put(member('y', { lastSeen: NOON }));
    port.put(member('z'));
    expect(await toldBy(client, 4)).toEqual(['ADDED prod-eu', 'SYNCED 1', 'ADDED y', 'ADDED z']);
  });

  it('sends ADDED when a member starts to match the query, and DELETED when it stops', async () => {
    const { port, watch } = await served();
    port.putAll([]);
    port.put(member('a', prod));
    port.put(member('b', dev));
    const client = watch('&labelSelector=env%3Dprod&peerState=HEALTHY');
    await toldBy(client, 2);
    port.put(member('b', { ...prod, version: 8 }));
    port.put(member('b', { ...prod, version: 9 }));
    port.put(member('a', { ...dev, version: 8 }));
    port.put(member('a', { ...dev, version: 9 }));
    port.put(member('b', { ...prod, version: 9, state: 'DEAD' }));
    port.remove('b');
    port.put(member('c', prod));
    expect(await toldBy(client, 7)).toEqual([
      'ADDED a',
      'SYNCED 1',
      'ADDED b',
      'MODIFIED b',
      'DELETED a',
      'DELETED b',
      'ADDED c',
    ]);
    expect(client.events[4]?.data.member).toMatchObject({ id: 'a', version: 8 });
  });

  it('sends bookmarks as heartbeats, with the id of the latest change', async () => {
    freeze('setInterval', 'clearInterval');
    const { port, watch } = await served({ watching: { heartbeatMs: 20 } });
    const client = watch();
    await toldBy(client, 2);
    port.put(member('z'));
    await toldBy(client, 3);
    for (const count of [1, 2]) {
      vi.advanceTimersByTime(20);
      await eventually({
        what: `${count} bookmarks`,
        read: () => client.events.filter(({ event, id }) => event === 'BOOKMARK' && id === 'life1-2'),
        until: (bookmarks) => bookmarks.length === count,
      });
    }
  });

  it('ends with ENDED shutdown when the node stops', async () => {
    const { app, watch } = await served();
    const client = watch();
    await toldBy(client, 2);
    await app.close();
    expect(await toldBy(client, 3)).toContain('ENDED shutdown');
    expect(client.lastEventId).toBe('life1-1');
  });

  it.each(['yes', 'TRUE', '', 'true&watch=true'])('refuses watch=%s', async (value) => {
    const { app } = await served();
    const answer = await app.inject(`${MEMBERLIST}?watch=${value}`);
    expect(answer.statusCode).toBe(400);
    expect(answer.json()).toMatchObject({ code: 'BAD_WATCH' });
  });

  it('is a plain memberlist with watch=false', async () => {
    const { app } = await served();
    expect((await app.inject(`${MEMBERLIST}?watch=false`)).json()).toHaveLength(1);
  });

  it.each([
    ['an invalid label selector', '&labelSelector=%21%21', {}, 400, 'BAD_LABEL_SELECTOR'],
    ['a client that does not accept event streams', '', { accept: 'application/json' }, 406, 'NOT_ACCEPTABLE'],
  ])('refuses %s', async (_what, query, headers, status, code) => {
    const { app } = await served();
    const answer = await app.inject({ url: `${MEMBERLIST}?watch=true${query}`, headers });
    expect(answer.statusCode).toBe(status);
    expect(answer.json()).toMatchObject({ code });
  });

  it('answers HEAD without a stream', async () => {
    const { app, metrics } = await served();
    const answer = await app.inject({ method: 'HEAD', url: `${MEMBERLIST}?watch=true` });
    expect(answer.statusCode).toBe(200);
    expect(answer.headers['content-type']).toContain('text/event-stream');
    expect((await metrics.watchers.get()).values).toContainEqual({ labels: { transport: 'sse' }, value: 0 });
  });

  it('is counted until the client disconnects', async () => {
    const { metrics, watch } = await served();
    const watching = async () =>
      (await metrics.watchers.get()).values.find(({ labels }) => labels.transport === 'sse')?.value;
    const client = watch();
    await toldBy(client, 2);
    expect(await watching()).toBe(1);
    client.close();
    await eventually({ what: 'nobody watches', read: watching, until: (count) => count === 0 });
  });

  it('sends MODIFIED when only the reachability changes', async () => {
    const { port, watch } = await served();
    const client = watch();
    await toldBy(client, 2);
    port.put(member('b'));
    port.put(member('b', { reachability: 'indirect' }));
    expect((await toldBy(client, 4)).slice(2)).toEqual([
      expect.stringMatching(/^ADDED/),
      expect.stringMatching(/^MODIFIED/),
    ]);
  });

  it('limits the watches of one client to the number that are still free', async () => {
    const { watch } = await served({ watching: { maxWatchers: 4 }, trustedProxies: ['127.0.0.1'] });
    const from = (address: string) => watch('', { 'x-forwarded-for': address });
    for (let count = 0; count < 2; count += 1) await toldBy(from('192.0.2.1'), 2);

    expect(await toldBy(from('192.0.2.1'), 1)).toEqual(['ENDED too_many_watchers']);
    expect((await toldBy(from('192.0.2.2'), 2)).at(-1)).toMatch(/^SYNCED/);
  });

  it('ends with ENDED too_many_watchers beyond the limit, with status 200 so that the client retries', async () => {
    const { watch } = await served({ watching: { maxWatchers: 1 } });
    await toldBy(watch(), 2);
    const second = watch();
    expect(await toldBy(second, 1)).toEqual(['ENDED too_many_watchers']);
    expect((await second.response()).statusCode).toBe(200);
  });
});
