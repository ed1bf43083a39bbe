import { once } from 'node:events';
import type { Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { dial } from '../../../src/platform/net/dial.ts';
import { connectHandshake } from '../../../src/platform/net/proxy-handshake.ts';
import { RELAY_TARGET, type RelayRequest, signRelayRequest } from '../../../src/sign-in/gateway/dial-back/request.ts';
import { signTicket } from '../../../src/sign-in/gateway/tunnel/ticket.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { type Issued, makeCa, makeCertificate, makeNodeCertificate } from '../../helpers/platform/certificates.ts';
import { ca } from '../../helpers/sign-in/cluster-mesh.ts';
import { certificateOf, hasMetric, type MeshMember, OutboundMesh } from '../../helpers/sign-in/outbound-mesh.ts';

const LINK: RelayRequest = { kind: 'link', process: 'one' };
const PATH: RelayRequest = { kind: 'path', member: 'store' };

async function connectTo({ port }: MeshMember): Promise<Socket> {
  const socket = await dial({ host: '127.0.0.1', port }, { tls: { ca: ca.cert } });
  onTestFinished(() => void socket.destroy());
  return socket;
}

async function send(socket: Socket, authorization: string): Promise<Socket> {
  const address = { host: 'relay', port: 443 };
  const proxy = { address, target: RELAY_TARGET, authorization };
  await connectHandshake(socket, proxy, address, new AbortController().signal);
  return socket;
}

/** Sends a request to a relay, with a certificate or with that of a cluster. */
async function askAs(sender: string | Issued, relay: MeshMember, request: RelayRequest): Promise<Socket> {
  const certificate = typeof sender === 'string' ? await certificateOf(sender) : sender;
  const socket = await connectTo(relay);
  return send(socket, signRelayRequest(request, socket, certificate));
}

/** A control link that dials back only when the test does. */
async function linkOf(id: string, relay: MeshMember) {
  const socket = await askAs(id, relay, LINK);
  let received = '';
  socket.on('data', (bytes: Buffer) => {
    received += String(bytes);
  });
  const tokens = (): string[] => [...received.matchAll(/dial (.+)\n/g)].map(([, token = '']) => token);
  const token = async (index = 0): Promise<string> => {
    await eventually({ what: `${id} is asked to dial back`, read: tokens, until: ({ length }) => length > index });
    return tokens()[index] ?? '';
  };
  return { socket, token, tokens, received: () => received };
}

const startRelay = async (): Promise<MeshMember> => (await OutboundMesh.open()).start('eu');
const reasonOf = async (asked: Promise<unknown>): Promise<string> =>
  asked.then(
    () => 'accepted',
    ({ message }: Error) => message,
  );

describe('a relay of tunnels', () => {
  it('serves only auth servers of its mesh, and a statement only on its own connection', async () => {
    const eu = await startRelay();
    const names = [{ type: 6 as const, value: 'spiffe://acme/auth/store' }];
    const store = await certificateOf('store');
    const unfit = [
      await makeNodeCertificate('acme', 'store', ca),
      await makeCertificate({ issuer: await makeCa(), names }),
      await makeCertificate({ issuer: ca, names, to: new Date(Date.now() - 60_000) }),
      await makeCertificate({ issuer: ca, names: [{ type: 6, value: 'spiffe://other/auth/store' }] }),
      { cert: store.cert, key: (await certificateOf('shop')).key },
    ];
    const ticket = signTicket({ person: 'alice', username: 'alice', until: Date.now() + 60_000 }, store);
    const ofOtherConnection = signRelayRequest(LINK, await connectTo(eu), store);
    const reasons = await Promise.all([
      ...unfit.flatMap((certificate) => [LINK, PATH].map(async (request) => reasonOf(askAs(certificate, eu, request)))),
      ...['', `Muster ${ticket}`, ofOtherConnection].map(async (text) => reasonOf(send(await connectTo(eu), text))),
    ]);
    expect(new Set(reasons)).toEqual(new Set(['eu relays only for a valid auth certificate of its mesh']));
    await hasMetric(eu, 'muster_tunnel_linked_members 0');
  });

  it("lets a member take neither another's control link nor its dial-back, and a token counts once", async () => {
    const eu = await startRelay();
    const [store, shop] = [await linkOf('store', eu), await linkOf('shop', eu)];
    const path = askAs('asia', eu, PATH);
    const dialBack: RelayRequest = { kind: 'dial-back', process: 'one', token: await store.token() };
    shop.socket.write(`failed ${dialBack.token}\n`);
    expect(await reasonOf(askAs('shop', eu, dialBack))).toBe('eu waits for no such dial-back');
    (await askAs('store', eu, dialBack)).write('from store');
    expect(String(await once(await path, 'data'))).toBe('from store');
    expect(await reasonOf(askAs('store', eu, dialBack))).toBe('eu waits for no such dial-back');
    expect(shop.tokens()).toEqual([]);
  });

  it('dials nothing for a gateway, also not a member that it could reach', async () => {
    const mesh = await OutboundMesh.open();
    const [eu, us] = await Promise.all([mesh.start('eu'), mesh.start('us')]);
    expect(await reasonOf(askAs('asia', eu, { kind: 'path', member: 'us' }))).toBe('eu has no link to us');
    expect(us.front.accepted).toEqual([]);
  });

  it('keeps the newest link of a member when the old ones end, and reconnects use up no slots', async () => {
    const eu = await startRelay();
    const first = await linkOf('store', eu);
    const path = askAs('asia', eu, PATH);
    const token = await first.token();
    let newest = first;
    for (let count = 0; count < 20; count += 1) {
      const { socket } = newest;
      const closed = new Promise((resolve) => socket.once('close', resolve));
      newest = await linkOf('store', eu);
      await closed;
    }
    expect(first.received()).toContain('replaced\n');
    await hasMetric(eu, 'muster_tunnel_linked_members 1');
    // The old link may have been dead when the relay asked.
    expect(await newest.token()).toBe(token);
    await askAs('store', eu, { kind: 'dial-back', process: 'one', token });
    expect(await reasonOf(path)).toBe('accepted');
  });

  it('ends a pending dial-back when the member gives up, the gateway goes, or the link closes', async () => {
    const eu = await startRelay();
    const store = await linkOf('store', eu);
    const failing = reasonOf(askAs('asia', eu, PATH));
    store.socket.write(`failed ${await store.token()}\n`);
    expect(await failing).toBe('store cannot dial back to eu');

    const gateway = await connectTo(eu);
    void reasonOf(send(gateway, signRelayRequest(PATH, gateway, await certificateOf('asia'))));
    await hasMetric(eu, 'muster_dial_backs_pending 1');
    gateway.destroy();
    await hasMetric(eu, 'muster_dial_backs_total{result="cancelled"} 1');

    const orphaned = reasonOf(askAs('asia', eu, PATH));
    await store.token(2);
    store.socket.destroy();
    expect(await orphaned).toBe('eu has no link to store');
    await hasMetric(eu, 'muster_dial_backs_pending 0');
  });

  it('holds the links and dial-backs of 300 members behind one address', async () => {
    const eu = await startRelay();
    const links: Awaited<ReturnType<typeof linkOf>>[] = [];
    // In portions, because both ends share one thread here.
    while (links.length < 300) {
      const ids = Array.from({ length: 30 }, (_, index) => `store-${links.length + index}`);
      links.push(...(await Promise.all(ids.map(async (id) => linkOf(id, eu)))));
      for (const { socket } of links) socket.write('ping\n');
    }
    await hasMetric(eu, 'muster_tunnel_linked_members 300');
    for (const index of [0, 150, 299]) {
      const member = `store-${index}`;
      const path = askAs('asia', eu, { kind: 'path', member });
      const token = (await links[index]?.token()) ?? '';
      (await askAs(member, eu, { kind: 'dial-back', process: 'one', token })).write(member);
      expect(String(await once(await path, 'data'))).toBe(member);
    }
    expect(eu.lines.filter(({ level }) => level !== 'info')).toEqual([]);
  });
});
