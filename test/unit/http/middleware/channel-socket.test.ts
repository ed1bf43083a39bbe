import { once } from 'node:events';
import type { Socket } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { IdentitySources } from '../../../../src/sign-in/auth/identity/identity.ts';
import { UsersFileSource } from '../../../../src/sign-in/auth/identity/users-file.ts';
import { eventually } from '../../../helpers/general/eventually.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';
import { WatchSocket } from '../../../helpers/http/watch-socket.ts';
import { startAuthApp, usersOf } from '../../../helpers/sign-in/auth-app.ts';
import { served } from '../api/watch/served.ts';
import { member } from '../fixture.ts';

const TOKEN = 'alice-0123456789';
const prod = { decoded: { labels: { env: 'prod' } } };
const dev = { decoded: { labels: { env: 'dev' } } };

async function startAuthServer(agent: string) {
  const current = usersOf({ users: [{ name: 'alice', token: TOKEN, grants: [{ role: 'view', period: '1h' }] }] });
  const sources = new IdentitySources({ current: [new UsersFileSource(() => current)] });
  const app = startAuthApp({ sources, agent: { url: `http://${agent}` } });
  return { app, address: new URL(await app.listen({ host: '127.0.0.1', port: 0 })).host };
}

async function closeCodeOf(client: WatchSocket): Promise<number | undefined> {
  await eventually({ what: 'it closed', read: () => client.closeCode, until: (code) => code !== undefined });
  return client.closeCode;
}

describe.each(['agent', 'auth server'])('channels of /ws at the %s', (server) => {
  async function connected() {
    const agent = await served();
    const { app, address } = server === 'agent' ? agent : await startAuthServer(agent.address);
    const connect = async () => {
      const socket = await new WatchSocket(address, { authorization: `Bearer ${TOKEN}` }).open();
      onTestFinished(() => socket.socket.terminate());
      return socket;
    };
    return { ...agent, app, agent: agent.app, connect, client: await connect() };
  }

  it('carries several watches, each with its own query', async () => {
    const { port, client } = await connected();
    port.putAll([]);
    port.put(member('a', prod));
    client.subscribe('watch:prod', { labelSelector: 'env=prod' });
    client.subscribe('watch:dead', { peerState: 'DEAD' });
    await client.toldBy('watch:prod', 2);
    await client.toldBy('watch:dead', 1);
    port.put(member('b', dev));
    port.put(member('b', { ...prod, version: 8 }));
    port.put(member('a', { ...prod, state: 'DEAD' }));
    expect(await client.toldBy('watch:prod', 4)).toEqual(['ADDED a', 'SYNCED 1', 'ADDED b', 'MODIFIED a']);
    expect(await client.toldBy('watch:dead', 2)).toEqual(['SYNCED 0', 'ADDED a']);

    const first = client.messages.find(({ type }) => type === 'resource_watch');
    expect(first).toEqual({
      type: 'resource_watch',
      sessionID: expect.stringMatching(/^[0-9a-f-]{36}$/),
      channel: 'watch:prod',
      payload: { type: 'ADDED', member: expect.objectContaining({ id: 'a', peerState: 'HEALTHY' }) },
      timestamp: expect.stringMatching(/^20\d\d-.*Z$/),
    });
    expect(new Set(client.messages.map(({ sessionID }) => sessionID)).size).toBe(1);
  });

  it('confirms subscribe and unsubscribe, and lets the channel name be used again', async () => {
    const { port, client } = await connected();
    client.subscribe('watch:1');
    client.subscribe('watch:2');
    await client.toldBy('watch:2', 2);
    client.send({ type: 'unsubscribe', channel: 'watch:1' });
    await eventually({
      what: 'it is confirmed',
      read: () => client.messages.map(({ type, channel }) => `${type} ${channel}`),
      until: (seen) => seen.includes('subscribe watch:1') && seen.includes('unsubscribe watch:1'),
    });
    port.put(member('z'));
    expect(await client.toldBy('watch:2', 3)).toContain('ADDED z');
    expect(client.told('watch:1')).toEqual(['ADDED prod-eu', 'SYNCED 1']);
    client.subscribe('watch:1');
    expect(await client.toldBy('watch:1', 5)).toContain('SYNCED 2');
  });

  it('resumes a watch from an event id, or ends it with resume_impossible', async () => {
    const { port, client } = await connected();
    client.subscribe('watch:1');
    await client.toldBy('watch:1', 2);
    const synced = client.messages.find(({ payload }) => payload.type === 'SYNCED')?.payload.id;
    expect(synced).toBe('life1-1');
    port.put(member('z'));
    client.subscribe('watch:again', { resumeFrom: synced });
    client.subscribe('watch:never', { resumeFrom: 'life0-0' });
    expect(await client.toldBy('watch:again', 2)).toEqual(['ADDED z', 'BOOKMARK']);
    expect(await client.toldBy('watch:never', 1)).toEqual(['ENDED resume_impossible']);
  });

  it.each(['ping', 'subscribe', 'nonsense'])('message depth: a %s nested thousands deep is answered', async (type) => {
    const { client } = await connected();
    const nested = `${'['.repeat(4_000)}${']'.repeat(4_000)}`;
    client.send(`{"type":"${type}","channel":"watch:1","payload":${nested}}`);
    expect(await client.message(0)).toMatchObject({ type: type === 'ping' ? 'pong' : 'error' });
    client.send({ type: 'ping' });
    expect(await client.message(1)).toMatchObject({ type: 'pong', payload: {} });
  });

  it.each([
    ['invalid JSON', '{', 'BAD_MESSAGE', 'not JSON'],
    ['an unknown message type', { type: 'nonsense' }, 'BAD_MESSAGE', 'type'],
    ['a missing channel', { type: 'subscribe' }, 'BAD_MESSAGE', 'channel'],
    [
      'a channel of an unknown kind',
      { type: 'subscribe', channel: 'other:1' },
      'BAD_MESSAGE',
      'channel: must be watch:',
    ],
    [
      'an unknown parameter',
      { type: 'subscribe', channel: 'watch:1', payload: { selector: 'a' } },
      'BAD_MESSAGE',
      'selector',
    ],
    [
      'an invalid label selector',
      { type: 'subscribe', channel: 'watch:1', payload: { labelSelector: '!!' } },
      'BAD_LABEL_SELECTOR',
      'character',
    ],
    [
      'an invalid peer state',
      { type: 'subscribe', channel: 'watch:1', payload: { peerState: ['HEALTHY', 'ILL'] } },
      'BAD_PEER_STATE',
      'peerState',
    ],
  ])('answers %s with an error and keeps the connection', async (_what, message, code, text) => {
    const { client } = await connected();
    client.send(message);
    expect(await client.message(0)).toMatchObject({ type: 'error', payload: { code, status: 400 } });
    expect(client.messages[0]?.payload.message).toContain(text);
    client.send({ type: 'ping' });
    expect(await client.message(1)).toMatchObject({ type: 'pong' });
  });

  it('refuses a second subscription to a channel, and keeps the first', async () => {
    const { port, client } = await connected();
    client.subscribe('watch:1');
    await client.toldBy('watch:1', 2);
    client.subscribe('watch:1');
    expect(await client.message(3)).toMatchObject({
      type: 'error',
      channel: 'watch:1',
      payload: { code: 'CHANNEL_IN_USE' },
    });
    port.put(member('z'));
    expect(await client.toldBy('watch:1', 3)).toEqual(['ADDED prod-eu', 'SYNCED 1', 'ADDED z']);
  });

  it('closes the connection to a client that sends a too large message, or too many', async () => {
    const { client, connect } = await connected();
    // No budget refills.
    const frozenAt = performance.now();
    const now = vi.spyOn(performance, 'now').mockReturnValue(frozenAt);
    onTestFinished(() => now.mockRestore());
    freeze('setTimeout', 'clearTimeout');
    client.send('x'.repeat(20_000));
    expect(await closeCodeOf(client)).toBe(1009);
    const other = await connect();
    for (let count = 0; count < 250; count += 1) other.send({ type: 'pong' });
    expect(await closeCodeOf(other)).toBe(1008);
    const pinging = await connect();
    for (let count = 0; count < 250; count += 1) pinging.socket.ping();
    expect(await closeCodeOf(pinging)).toBe(1008);
  });

  it('channels: 64 are served, and another one is refused', async () => {
    const { client } = await connected();
    const channels = Array.from({ length: 64 }, (_, index) => `watch:${index}`);
    for (const [index, channel] of channels.entries()) client.subscribe(channel, { labelSelector: `!x${index}` });
    client.subscribe('watch:more');
    await Promise.all(channels.map(async (channel) => client.toldBy(channel, 2)));
    await eventually({
      what: 'the other one is refused',
      read: () => client.messages.find(({ channel }) => channel === 'watch:more')?.payload.code,
      until: (code) => code === 'TOO_MANY_CHANNELS',
    });
  });

  it('counts its channels until the client disconnects', async () => {
    const { metrics, client } = await connected();
    const watching = async () =>
      (await metrics.watchers.get()).values.find(({ labels }) => labels.transport === 'websocket')?.value;
    client.subscribe('watch:1');
    client.subscribe('watch:2');
    await client.toldBy('watch:2', 2);
    expect(await watching()).toBe(2);
    client.socket.terminate();
    await eventually({ what: 'nobody watches', read: watching, until: (count) => count === 0 });
  });

  it('answers unsubscribe for an unknown channel as the released clients of this server expect', async () => {
    const { client } = await connected();
    client.send({ type: 'unsubscribe', channel: 'watch:1' });
    const refusal = { type: 'error', payload: { code: 'NO_SUCH_CHANNEL', status: 404 } };
    const expected = server === 'agent' ? refusal : { type: 'unsubscribe' };
    expect(await client.message(0)).toMatchObject({ ...expected, channel: 'watch:1' });
  });

  it('frees the name of a channel that was refused or has ended', async () => {
    const { client } = await connected();
    client.subscribe('watch:1', { selector: 'a' });
    expect(await client.message(0)).toMatchObject({ type: 'error', channel: 'watch:1' });
    client.subscribe('watch:1', { labelSelector: '!!' });
    expect(await client.message(1)).toMatchObject({ channel: 'watch:1', payload: { code: 'BAD_LABEL_SELECTOR' } });
    client.subscribe('watch:1', { resumeFrom: 'life0-0' });
    await client.toldBy('watch:1', 1);
    client.send({ type: 'subscribe', channel: 'watch:1' });
    expect(await client.toldBy('watch:1', 3)).toEqual(['ENDED resume_impossible', 'ADDED prod-eu', 'SYNCED 1']);
  });

  it('sends no event of an ended channel to the next one of its name', async () => {
    const { client } = await connected();
    client.subscribe('watch:1');
    client.send({ type: 'unsubscribe', channel: 'watch:1' });
    client.subscribe('watch:1', { peerState: 'DEAD' });
    await eventually({
      what: 'it is synced',
      read: () => client.told('watch:1'),
      until: (all) => all.includes('SYNCED 0'),
    });
    const types = client.messages.map(({ type }) => type);
    expect(types.slice(types.indexOf('unsubscribe'))).toEqual(['unsubscribe', 'subscribe', 'resource_watch']);
  });

  it('closes with 1013 when the client does not read its responses', async () => {
    freeze('setTimeout', 'clearTimeout');
    const { app, connect } = await connected();
    const upgraded = once(app.server, 'upgrade');
    const client = await connect();
    const [, connection] = (await upgraded) as [unknown, Socket];
    // As if the buffers of the kernel were full.
    connection.cork();
    const close = vi.spyOn(WebSocket.prototype, 'close');
    onTestFinished(() => close.mockRestore());
    const unknown = Object.fromEntries(Array.from({ length: 40 }, (_, at) => [`unknownKey${at}`, 1]));
    for (let count = 0; count < 190; count += 1) client.subscribe('watch:1', unknown);
    await eventually({
      what: 'it closes',
      read: () => close.mock.calls,
      until: (calls) => calls.some(([code]) => code === 1013),
    });
    connection.uncork();
    expect(await closeCodeOf(client)).toBe(1013);
    expect(client.messages.length).toBeLessThan(190);
  });

  it('ends the channels when the agent stops', async () => {
    const { agent, client } = await connected();
    client.subscribe('watch:1');
    await client.toldBy('watch:1', 2);
    await agent.close();
    expect((await client.toldBy('watch:1', 3)).at(-1)).toBe('ENDED shutdown');
  });

  it('closes with 1001 when the server stops', async () => {
    const { app, client } = await connected();
    await app.close();
    expect(await closeCodeOf(client)).toBe(1001);
  });

  it('terminates a connection that has answered neither of two pings', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    const { client } = await connected();
    vi.advanceTimersByTime(45_000);
    expect(await closeCodeOf(client)).toBe(1006);
  });
});
