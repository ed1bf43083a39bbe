import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { nodeId } from '../../../src/base/brands.ts';
import { parseProxyUrl } from '../../../src/platform/net/proxy.ts';
import { TunnelRelay } from '../../../src/sign-in/gateway/dial-back/relay.ts';
import { eventually, untilStill } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { startForwardProxy } from '../../helpers/platform/forward-proxy.ts';
import { useProxyVariables } from '../../helpers/platform/proxy-variables.ts';
import { ask, begin, ca, logIn } from '../../helpers/sign-in/cluster-mesh.ts';
import {
  get,
  hasMetric,
  issueFor,
  type MeshMember,
  OutboundMesh,
  signIn,
  tunnelThrough,
} from '../../helpers/sign-in/outbound-mesh.ts';

const OUTBOUND = { outbound: true };

/** `eu` and `us` relay for the outbound cluster `store`. `asia` is only a gateway. */
async function startMesh(respond?: Parameters<typeof OutboundMesh.open>[0]) {
  const mesh = await OutboundMesh.open(respond);
  const [eu, us] = [await mesh.start('eu'), await mesh.start('us')];
  const asia = await mesh.start('asia', { isRelay: false });
  const store = await mesh.start('store', OUTBOUND);
  await mesh.linked('store', 'eu', 'us');
  return { mesh, eu, us, asia, store, ticket: await signIn(store) };
}

const logged = ({ lines }: MeshMember, wanted: string) => lines.filter(({ code }) => code === wanted);

async function works(gateway: MeshMember, ticket: string): Promise<void> {
  expect(await get(await tunnelThrough(gateway, ticket), '/version')).toContain('200 OK');
}

describe('the control links of an outbound auth server', () => {
  it('go to its gossip relays, change only when one fails, and never are more than two', async () => {
    const { mesh, eu, us, asia, store, ticket } = await startMesh();
    const third = await mesh.start('third');
    await eu.stop();
    await mesh.linked('store', 'third', 'us');
    await works(asia, ticket);
    expect(logged(store, 'TUNNEL_LINK_FAILED')).toMatchObject([{ relay: 'eu', level: 'warn' }]);
    expect(logged(store, 'TUNNEL_LINK_OPENED').filter(({ relay }) => relay === 'us')).toHaveLength(1);
    for (const relay of [us, third]) await hasMetric(relay, 'muster_tunnel_linked_members 1');
    await hasMetric(store, 'muster_tunnel_relays 2');
  });

  it('go only to the members of --relay, and /readyz warns until there is one', async () => {
    const mesh = await OutboundMesh.open();
    const eu = await mesh.start('eu');
    const store = await mesh.start('store', { ...OUTBOUND, relays: [nodeId('us')] });
    const readiness = async (): Promise<unknown> => JSON.parse((await ask(store, '/readyz')).text);
    const warning = expect.stringMatching(
      /^no link to a relay, .*: no live member of us has a sign-in server that relays$/,
    );
    await vi.waitFor(
      async () => expect(await readiness()).toEqual({ status: 'ready', warnings: [warning], signInError: warning }),
      HANG_MS,
    );
    await mesh.start('us');
    await mesh.linked('store', 'us');
    expect(await readiness()).toEqual({ status: 'ready' });
    expect(eu.front.accepted).toEqual([]);
  });

  it('return by themselves after a restart of the only relay', async () => {
    const mesh = await OutboundMesh.open();
    const former = await mesh.start('eu');
    const store = await mesh.start('store', OUTBOUND);
    await mesh.linked('store', 'eu');
    await former.stop();
    await mesh.linked('store');
    const eu = await mesh.start('eu');
    await mesh.linked('store', 'eu');
    await works(eu, await signIn(store));
  });

  it('reopen after a certificate renewal, without a warning, and open tunnels stay', async () => {
    const { mesh, eu, asia, store, ticket } = await startMesh();
    const open = await tunnelThrough(asia, ticket);
    const [link] = eu.front.accepted;
    store.server.reload({ ...store.config, tls: await issueFor('store') });
    await vi.waitUntil(() => logged(store, 'TUNNEL_LINK_OPENED').length === 4 && link?.destroyed, HANG_MS);
    await mesh.linked('store', 'eu', 'us');
    await works(asia, ticket);
    expect(await get(open, '/version')).toContain('200 OK');
    expect(store.lines.filter(({ level }) => level !== 'info')).toEqual([]);
  });

  it.each([
    ['--gossip-proxy', 'http'],
    ['--gossip-proxy', 'socks5'],
    ['HTTPS_PROXY', 'http'],
  ] as const)('and its dial-backs go through %s (%s), which allows one port', async (setting, kind) => {
    const mesh = await OutboundMesh.open();
    const eu = await mesh.start('eu');
    const port = Number(new URL(eu.record.state.authUrl ?? '').port);
    const credentials = { user: 'store', password: 'secret' };
    const proxy = await startForwardProxy({ kind, credentials, ports: [port], names: ['eu.test'] });
    onTestFinished(async () => proxy.stop());
    eu.record.state.authUrl = `https://eu.test:${port}`;
    const parsed = parseProxyUrl(proxy.url);
    useProxyVariables(setting === 'HTTPS_PROXY' ? { HTTPS_PROXY: proxy.url } : {});
    const meshProxy = setting === '--gossip-proxy' && parsed.ok ? { meshProxy: parsed.value } : {};
    const store = await mesh.start('store', { ...OUTBOUND, ...meshProxy });
    await mesh.linked('store', 'eu');
    const ticket = await signIn(store);
    await Promise.all([works(eu, ticket), works(eu, ticket)]);
    await proxy.stop();
    await mesh.linked('store');
  });
});

describe('a tunnel to an outbound cluster', () => {
  it('takes the second relay if the first is killed, before any record says so', async () => {
    const { mesh, eu, asia, ticket } = await startMesh();
    mesh.isGossipStalled = true;
    eu.front.server.close();
    for (const socket of eu.front.accepted) socket.resetAndDestroy();
    await works(asia, ticket);
  });

  it('takes the second relay if the first is silently gone, also from that one itself', async () => {
    const { eu, us, asia, ticket } = await startMesh();
    eu.front.silence();
    await Promise.all([works(asia, ticket), works(eu, ticket)]);
    await hasMetric(us, 'muster_dial_backs_total{result="connected"} 2');
    // It was not left to time out.
    await hasMetric(eu, 'muster_dial_backs_total{result="cancelled"} 1');
  });

  it('is refused if the relay leads it to another member', async () => {
    const mesh = await OutboundMesh.open();
    const [, asia] = await Promise.all([mesh.start('eu'), mesh.start('asia', { isRelay: false })]);
    const store = await mesh.start('store', OUTBOUND);
    await mesh.linked('store', 'eu');
    const ticket = await signIn(store);
    await mesh.start('shop', OUTBOUND);
    await mesh.linked('shop', 'eu');
    // oxlint-disable-next-line typescript/unbound-method
    const { dialBack } = TunnelRelay.prototype;
    const spy = vi.spyOn(TunnelRelay.prototype, 'dialBack').mockImplementation(async function (
      this: TunnelRelay,
      _id,
      signal,
    ) {
      return dialBack.call(this, 'shop', signal);
    });
    onTestFinished(() => spy.mockRestore());
    await expect(tunnelThrough(asia, ticket)).rejects.toThrow('TLS through eu fails: its certificate is not');
  });

  it('ends when the machine of its cluster vanishes, while quiet ones of a live or draining process stay', async () => {
    const mesh = await OutboundMesh.open();
    const [eu, asia] = await Promise.all([mesh.start('eu'), mesh.start('asia', { isRelay: false })]);
    const tunnelsTo = async (cluster: string, changes = {}) => {
      const member = await mesh.start(cluster, { outbound: true, ...changes });
      await mesh.linked(cluster, 'eu');
      const ticket = await signIn(member);
      return { member, open: async (gateway = eu) => tunnelThrough(gateway, ticket, { cluster }) };
    };
    mesh.api.headersTimeout = 0;
    const store = await tunnelsTo('store');
    const lost = [await store.open(), await store.open(asia)];
    // The third connection is the path of asia.
    const ofStore = eu.front.accepted.toSpliced(2, 1);
    const shop = await tunnelsTo('shop');
    const till = await tunnelsTo('till', { replica: { isLasting: false, drainTimeout: 600_000 } });
    const quiet = [await shop.open(), await shop.open(asia), await till.open()];
    void till.member.stop();

    eu.front.server.close();
    for (const socket of ofStore) socket.emit('silenced');
    for (const tunnel of lost) tunnel.resume().write('GET /');
    await eventually({
      what: 'the tunnels to store end',
      deadlineMs: 90_000,
      read: () => lost.every(({ destroyed }) => destroyed),
      until: Boolean,
    });
    for (const tunnel of quiet) expect(await get(tunnel, '/')).toContain('200 OK');
  });

  it('whose client reads nothing stalls no other, and is not held in memory', async () => {
    let sent = 0;
    function* endless() {
      for (; sent < 512 << 20; sent += 1 << 16) yield Buffer.alloc(1 << 16);
    }
    const { asia, ticket } = await startMesh(({ url }, response) =>
      url === '/endless' ? Readable.from(endless()).pipe(response) : response.end(),
    );
    const slow = await tunnelThrough(asia, ticket);
    await get(slow, '/endless');
    slow.pause();
    await untilStill('what the API server has sent', () => sent);
    expect(sent).toBeLessThan(128 << 20);
    await works(asia, ticket);
  });

  it.each(['eu', 'store'] as const)('ends at a shutdown of %s, which leaves no connection open', async (id) => {
    const started = await startMesh();
    const { eu, asia, ticket } = started;
    const tunnels = [await tunnelThrough(asia, ticket), await tunnelThrough(eu, ticket)];
    const closed = tunnels.map(async (tunnel) => new Promise((done) => tunnel.resume().once('close', done)));
    await ask(asia, '/clusters/store/version');
    await started[id].stop();
    await Promise.all(closed);
    const read = () => eu.front.accepted.filter(({ destroyed }) => !destroyed).length;
    await eventually({ what: 'the relay has no connection', read, until: (open) => open === 0 });
  });

  it('finishes a request that is in progress at a shutdown of the outbound auth server', async () => {
    const waiting: ServerResponse[] = [];
    const { eu, asia, store } = await startMesh((_request, response) => waiting.push(response));
    const asked = ask(asia, '/clusters/store/version');
    const response = await vi.waitUntil(() => waiting[0], HANG_MS);
    const stopped = store.stop();
    await hasMetric(eu, 'muster_tunnel_linked_members 0');
    response.end('late');
    expect(await asked).toMatchObject({ status: 200, text: 'late' });
    await stopped;
  });
});

it('a browser at a gateway gets Headlamp, automatic sign-in, watches and a terminal of an outbound cluster', async () => {
  const event = { type: 'ADDED', object: { metadata: { name: 'cart' } } };
  const mesh = await OutboundMesh.open((_request, response) => response.write(`${JSON.stringify(event)}\n`));
  new WebSocketServer({ server: mesh.api, handleProtocols: () => 'v4.channel.k8s.io' }).on('connection', (pod) => {
    pod.on('message', (data: Buffer) => pod.send(Buffer.from(`\u0001echo ${String(data.subarray(1))}`)));
    pod.send(Buffer.from('\u0001$ '));
  });
  await writeFile(
    join(mesh.folder, 'index.html'),
    `<script>__baseUrl__ = './'; headlampBaseUrl = __baseUrl__;</script>`,
  );
  await mesh.start('eu');
  const asia = await mesh.start('asia', { isRelay: false, headlamp: mesh.folder });
  const store = await mesh.start('store', OUTBOUND);
  await mesh.linked('store', 'eu');
  const cookie = await logIn(asia);
  const headers = { cookie, 'sec-fetch-site': 'same-origin', 'sec-fetch-mode': 'cors' };

  expect(JSON.parse((await ask(asia, '/headlamp/config', { headers })).text)).toMatchObject({
    clusters: [{ name: 'asia' }, { name: 'eu' }, { name: 'store' }],
  });
  const watch = await begin(asia, '/headlamp/clusters/store/api/v1/pods?watch=true', { headers });
  expect(JSON.parse(String(await once(watch, 'data')))).toEqual(event);
  expect(logged(store, 'SIGNED_IN')).toMatchObject([{ username: 'alice' }]);

  const url = `wss://127.0.0.1:${asia.port}/ws`;
  const socket = new WebSocket(url, { ca: ca.cert, headers: { cookie }, origin: `https://127.0.0.1:${asia.port}` });
  onTestFinished(() => socket.terminate());
  const messages: unknown[] = [];
  socket.on('message', (data: Buffer) => messages.push(JSON.parse(String(data))));
  await once(socket, 'open');
  const send = (type: string, channel: string, payload: object) =>
    socket.send(JSON.stringify({ type, channel, payload }));
  const receives = async (channel: string, payload: object) =>
    vi.waitFor(() => expect(messages).toContainEqual(expect.objectContaining({ channel, payload })), HANG_MS);
  send('subscribe', 'watch:pods', { cluster: 'store', apiVersion: 'v1', resource: 'pods' });
  send('subscribe', 'terminal:1', { cluster: 'store', namespace: 'shop', pod: 'cart', command: ['sh'] });
  await receives('watch:pods', event);
  await receives('terminal:1', { data: '$ ' });
  send('terminal_input', 'terminal:1', { data: 'ls' });
  await receives('terminal:1', { data: 'echo ls' });
});
