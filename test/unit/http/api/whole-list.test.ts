import { describe, expect, it } from 'vitest';
import { MEMBERLIST, member, setUp } from '../fixture.ts';
import { served, toldBy } from './watch/served.ts';

const JOINING = 'this agent is still joining its mesh, so its memberlist may lack members';
const ISOLATED = 'this agent cannot reach any other, so its memberlist may be outdated';

function joining() {
  const { app, port } = setUp();
  port.put(member('gone', { state: 'DEAD' }));
  port.putStatus({ incomplete: true });
  return { app, port };
}

describe('an incomplete list with several members', () => {
  it.each(['', '?peerState=HEALTHY', '?labelSelector=env%3Dnone'])(
    'has 200 and a warning for "%s", also from the cache and with 304, and another tag once it is whole',
    async (query) => {
      const { app, port } = joining();
      const url = MEMBERLIST + query;
      const [first, cached] = [await app.inject(url), await app.inject(url)];
      const headers = { 'if-none-match': String(first.headers.etag) };
      const responses = [first, cached, await app.inject({ url, headers })];
      port.putStatus({});
      responses.push(await app.inject({ url, headers }));
      const warning = `299 - "${JOINING}"`;
      expect(responses.map((response) => [response.statusCode, response.headers['warning']])).toEqual([
        [200, warning],
        [200, warning],
        [304, warning],
        [200, undefined],
      ]);
    },
  );

  it('is refused to Prometheus and Argo CD', async () => {
    const { app } = joining();
    const generate = { method: 'POST', url: '/api/v1/getparams.execute', payload: { input: {} } } as const;
    for (const response of [await app.inject('/api/v1alpha1/sd/prometheus'), await app.inject(generate)]) {
      expect([response.statusCode, response.body]).toEqual([503, expect.stringContaining(JOINING)]);
    }
  });

  it('has a notice on its page until it is whole', async () => {
    const { app, port } = joining();
    const page = async (): Promise<string> =>
      (await app.inject({ url: MEMBERLIST, headers: { accept: 'text/html' } })).body;
    expect(await page()).toContain('only just started');
    port.putStatus({});
    expect(await page()).not.toContain('only just started');
  });
});

describe('a watch of an incomplete list', () => {
  it('waits for the first sync, and then sends one whole list', async () => {
    const { port, watch } = await served();
    port.putStatus({ incomplete: true });
    const client = watch();
    await client.response();
    port.put(member('a'));
    port.putStatus({});
    expect(await toldBy(client, 3)).toEqual(['ADDED a', 'ADDED prod-eu', 'SYNCED 2']);
    expect(client.events.at(-1)?.data).toEqual({ type: 'SYNCED', count: 2 });
  });

  it('is marked after the wait, and sends the list again when it is whole, also to a client that resumes', async () => {
    const { port, watch } = await served();
    port.putStatus({ incomplete: true });
    const client = watch();
    await toldBy(client, 2);
    expect(client.events[1]?.data).toEqual({ type: 'SYNCED', count: 1, incomplete: true, warning: JOINING });
    port.put(member('a'));
    port.putStatus({});
    const later = ['ADDED a', 'ADDED a', 'ADDED prod-eu', 'SYNCED 2'];
    expect((await toldBy(client, 6)).slice(2)).toEqual(later);
    expect(client.events[5]?.data).toEqual({ type: 'SYNCED', count: 2 });
    const resumedAfter = (at: number) => watch('', { 'last-event-id': client.events[at]?.id ?? '' });
    expect(await toldBy(resumedAfter(1), 5)).toEqual([...later, 'BOOKMARK']);
    expect(await toldBy(resumedAfter(5), 1)).toEqual(['BOOKMARK']);
  });

  it('gets a warning before the changes to which it applies, and its end at once', async () => {
    const { port, watch } = await served();
    const client = watch();
    await toldBy(client, 2);
    port.currentStatus = { ...port.currentStatus, isolated: true };
    port.put(member('a', { state: 'SUSPECTED_DEAD' }));
    port.putStatus({});
    await toldBy(client, 5);
    expect(client.events.slice(2).map(({ data }) => data)).toEqual([
      { type: 'BOOKMARK', warning: ISOLATED },
      expect.objectContaining({ type: 'ADDED' }),
      { type: 'BOOKMARK' },
    ]);
  });
});
