import { once } from 'node:events';
import { get } from 'node:http';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { eventually } from '../../../../helpers/general/eventually.ts';
import { freeze } from '../../../../helpers/general/fake-time.ts';
import { WatchSocket } from '../../../../helpers/http/watch-socket.ts';
import { MEMBERLIST, member } from '../../fixture.ts';
import { served, toldBy } from './served.ts';

async function connected(options: Parameters<typeof served>[0] = {}) {
  const set = await served(options);
  const client = await new WatchSocket(set.address).open();
  onTestFinished(() => client.socket.terminate());
  return { ...set, client };
}

async function closeCodeOf(client: WatchSocket): Promise<number | undefined> {
  const read = () => client.closeCode;
  await eventually({ what: 'it closed', read, until: (code) => code !== undefined });
  return client.closeCode;
}

describe('the WebSocket API', () => {
  it('message handler: an exception is logged and closes its own connection only', async () => {
    const { client, address, metrics, lines } = await connected();
    const other = await new WatchSocket(address).open();
    onTestFinished(() => other.socket.terminate());
    const counted = vi.spyOn(metrics.watchers, 'inc').mockImplementation(() => {
      throw new Error('a bug');
    });
    client.subscribe('watch:1');
    expect(await closeCodeOf(client)).toBe(1011);
    expect(lines).toContainEqual(expect.objectContaining({ code: 'HTTP_HANDLER_FAILED' }));
    counted.mockRestore();
    other.subscribe('watch:1');
    expect(await other.toldBy('watch:1', 2)).toEqual(['ADDED prod-eu', 'SYNCED 1']);
  });

  it('channels: those of a slow client are served in turn', async () => {
    const { port, client } = await connected();
    const decoded = { apiEndpoint: `https://${'a'.repeat(1_900)}.example.com` };
    port.putAll(Array.from({ length: 4_000 }, (_, index) => member(`m${1_000 + index}`, { decoded })));
    client.subscribe('watch:1');
    client.subscribe('watch:2');
    await client.toldBy('watch:1', 4_001);
    expect(client.told('watch:2').length).toBeGreaterThan(2_000);
  });

  it('refuses the channels and messages that only an auth server has', async () => {
    const { client } = await connected();
    client.subscribe('logs:1');
    client.send({ type: 'terminal_input', channel: 'watch:1', payload: { data: 'x' } });
    expect((await client.message(0))?.payload.message).toContain('channel: must be watch: and');
    expect((await client.message(1))?.payload.message).toContain('type');
  });

  it('ends every channel with ENDED shutdown when the node stops', async () => {
    const { app, client } = await connected();
    client.subscribe('watch:1');
    client.subscribe('watch:2');
    await client.toldBy('watch:2', 2);
    await app.close();
    expect(await closeCodeOf(client)).toBe(1001);
    for (const channel of ['watch:1', 'watch:2']) expect(client.told(channel).at(-1)).toBe('ENDED shutdown');
  });

  it('disconnects a client that does not read, with ENDED slow_reader on every channel', async () => {
    // Only the journal disconnects it, and it may take any time to read the last event.
    freeze('setInterval', 'clearInterval', 'setTimeout', 'clearTimeout');
    const { port, metrics, client, watch } = await connected({ watching: { journalBytes: 1_000_000 } });
    const reader = watch();
    await toldBy(reader, 2);
    client.subscribe('watch:1');
    client.subscribe('watch:2', { peerState: 'DEAD' });
    await client.toldBy('watch:2', 1);
    client.socket.pause();
    const decoded = { apiEndpoint: `https://${'a'.repeat(1_900)}.example.com` };
    let version = 7;
    await eventually({
      what: 'the journal has moved past it',
      read: async () => {
        for (let one = 0; one < 200; one += 1) port.put(member('b', { version: (version += 1), decoded }));
        await toldBy(reader, 2 + version - 7);
        return (await metrics.watchesEnded.get()).values.find(({ labels }) => labels.reason === 'slow_reader')?.value;
      },
      until: (count) => count === 2,
    });
    client.socket.resume();
    expect(await closeCodeOf(client)).toBe(1013);
    for (const channel of ['watch:1', 'watch:2']) expect(client.told(channel).at(-1)).toBe('ENDED slow_reader');
    expect(reader.ended).toBe(false);
  });

  it('answers a plain request with 426, and refuses upgrades on other paths', async () => {
    const { app, address } = await connected();
    const answer = await app.inject('/ws');
    expect(answer.statusCode).toBe(426);
    expect(answer.headers['upgrade']).toBe('websocket');
    expect(answer.json()).toMatchObject({ code: 'UPGRADE_REQUIRED' });
    for (const path of ['/nowhere', `${MEMBERLIST}?x=`]) {
      const elsewhere = new WatchSocket(`${address}${path}`);
      expect(await closeCodeOf(elsewhere)).not.toBe(1000);
      expect(elsewhere.messages).toEqual([]);
    }
    const asked = get(`http://${address}${MEMBERLIST}`, { headers: { connection: 'upgrade', upgrade: 'SPDY/3.1' } });
    expect((await once(asked, 'response'))[0]).toMatchObject({ statusCode: 400 });
  });
});
