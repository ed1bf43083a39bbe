import type { Socket } from 'node:net';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import { DemoNetwork } from '../../../src/cli/demo/network.ts';
import { parseHostPort } from '../../../src/platform/net/address.ts';
import { outboundAddress } from '../../../src/store/outbound-address.ts';
import { MemberRecord } from '../../../src/store/record.ts';
import { GrpcConnection } from '../../../src/transport/grpc/connection.ts';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { closedAddress } from '../../helpers/general/ports.ts';
import { type Issued, makeCa } from '../../helpers/platform/certificates.ts';
import { meshCa, startMember, startRelay, until } from '../../helpers/transport/link-ends.ts';
import { certificateOf, MESH, sourcesOf } from '../../helpers/transport/linked-nodes.ts';

const { probe, sendDiff } = gossipService({ bytes: () => undefined, delta: () => undefined });
const DAY_MS = 86_400_000;

let ca: Issued;

beforeAll(async () => {
  ca = await meshCa();
});

async function linked(options?: Parameters<typeof startRelay>[1]) {
  const [relay, member] = [await startRelay('hub', options), await startMember()];
  expect(await member.link(relay)).toBeUndefined();
  return { relay, member };
}

/** A proxy that can drop all packets of a member. */
async function proxied() {
  const network = new DemoNetwork();
  onTestFinished(() => network.close());
  const address = parseHostPort(await network.attach('edge'));
  if (address === undefined) throw new Error('the proxy has no address');
  return { network, proxy: { address } };
}

async function closed(socket: Socket | undefined): Promise<void> {
  // Not `once`, which rejects if the socket fails to write its last bytes.
  if (socket?.destroyed === false) await new Promise((resolve) => socket.once('close', resolve));
}

describe('link', () => {
  test('the relay calls a member at its placeholder, and fails at once without a link', async () => {
    const { relay, member } = await linked();
    expect([await relay.call('edge'), await relay.call('edge2')]).toEqual(['edge', 'unreachable']);
    member.links.close(relay.id);
    await until(() => expect(relay.inputs).toEqual(['linkOpened edge', 'linkClosed edge']));
    expect([await relay.call('edge'), relay.links.size]).toEqual(['unreachable', 0]);
    expect([member.inputs, member.causes]).toEqual([['linkOpened hub'], []]);
  });

  test("a member cannot take another's link, and neither end can send in another's name", async () => {
    const { relay, member } = await linked();
    const other = await startMember('edge2');
    other.behaviour.answersAs = 'edge';
    await other.link(relay);
    expect([await relay.call('edge'), await relay.call('edge2')]).toEqual(['edge', 'wrong_sender']);
    expect([await relay.call('edge', 'hub2'), member.refusals]).toEqual(['refused', ['wrong_sender']]);
    expect([member.behaviour.calls, other.behaviour.calls]).toEqual([1, 1]);
  });

  test('two relays behind one proxy keep their identities', async () => {
    const relays = [await startRelay('hub'), await startRelay('hub2')];
    const member = await startMember('edge', await proxied());
    for (const relay of relays) await member.link(relay);
    for (const relay of relays) expect(await relay.call('edge')).toBe('edge');
    member.links.close(nodeId('hub2'));
    await closed(member.sockets[1]);
    expect(await relays[0]?.call('edge')).toBe('edge');
  });

  test('a failed attempt has its cause', async () => {
    const [relay, plain, member] = [
      await startRelay(),
      await startRelay('hub2', { relays: false }),
      await startMember(),
    ];
    expect(await member.link(relay, await closedAddress())).toContain('refused');
    expect(await member.link(relay, plain.address)).toContain('"hub2" responds at the address of the relay');
    expect(await member.link(plain)).toContain('accepts no links');
    expect(await member.link(relay, outboundAddress(relay.id))).toContain('no address');
    relay.clock.aheadMs = 2 * DAY_MS;
    expect(await member.link(relay)).toContain('refuses the certificate of this agent (certificate_expired)');
    expect([relay.inputs, plain.inputs]).toEqual([[], []]);
  });

  test('a relay that stops closes its links', async () => {
    const { relay, member } = await linked();
    relay.links.stop();
    await until(() => expect(member.inputs).toEqual(['linkOpened hub', 'linkClosed hub']));
    expect(member.links.lastFailure).toEqual({ relay: 'hub', cause: expect.stringMatching(/closed|reset/) });
    expect(relay.causes).toEqual([]);
  });
});

describe('newest link', () => {
  test('wins after a restart, and the end of the old one does not remove it (Nebula 1241)', async () => {
    const { relay, member } = await linked();
    const restarted = await startMember();
    await restarted.link(relay);
    await closed(member.sockets[0]);
    expect([await relay.call('edge'), restarted.behaviour.calls]).toEqual(['edge', 1]);
    expect([relay.inputs, relay.causes]).toEqual([['linkOpened edge', 'linkOpened edge'], []]);
  });

  test('reconnects use up no slots, and a full relay says so (go-libp2p 2963)', async () => {
    const { relay, member } = await linked({ capacity: 1 });
    for (let count = 0; count < 3; count += 1) expect(await member.link(relay)).toBeUndefined();
    const other = await startMember('edge2');
    expect(await other.link(relay)).toContain('as many links as it can hold');
    member.links.close(relay.id);
    await until(() => expect(relay.links.size).toBe(0));
    expect(await other.link(relay)).toBeUndefined();
  });

  test('two agents with one id stop taking turns, unless one has a newer certificate', async () => {
    const { relay, member } = await linked();
    const twin = await startMember();
    for (const [loser, next] of [
      [member, twin],
      [twin, member],
      [member, twin],
      [twin, member],
      [member, twin],
    ] as const) {
      expect(await next.link(relay)).toBeUndefined();
      await until(() => expect(loser.inputs.at(-1)).toBe('linkClosed hub'));
    }
    expect(await member.link(relay)).toContain('another running agent with the same id');
    expect([await relay.call('edge'), twin.behaviour.calls, relay.refusals]).toEqual(['edge', 1, ['link_contested']]);
    const renewed = await startMember('edge', { credentials: await certificateOf('edge', ca, 60_000) });
    expect(await renewed.link(relay)).toBeUndefined();
  });
});

describe('liveness of a link', () => {
  test('both ends close it after 10 s without a byte (Tailscale 15776)', async () => {
    const { network, proxy } = await proxied();
    const [relay, member] = [await startRelay(), await startMember('edge', { proxy })];
    await member.link(relay);
    await relay.call('edge');
    network.cut('edge');
    for (const end of [relay, member]) {
      end.tick(10);
      expect(end.inputs).toHaveLength(1);
      end.tick();
      expect([end.inputs.at(-1), end.causes]).toEqual([
        expect.stringContaining('linkClosed'),
        [expect.stringContaining('has sent nothing for 10 s')],
      ]);
    }
  });

  test('the relay pings only a link without calls, which keeps it open at both ends', async () => {
    const { relay, member } = await linked();
    const ping = vi.spyOn(GrpcConnection.prototype, 'ping');
    onTestFinished(() => ping.mockRestore());
    for (let second = 0; second < 12; second += 4) {
      expect(await relay.call('edge')).toBe('edge');
      relay.tick(4);
      member.tick(4);
    }
    expect(ping).not.toHaveBeenCalled();
    for (let second = 0; second < 30; second += 1) {
      relay.tick();
      member.tick();
      // The test's seconds take no time, so a ping gets the time that it needs.
      await ping.mock.results.at(-1)?.value;
    }
    expect(ping).toHaveBeenCalledTimes(6);
    expect([relay.causes, member.causes]).toEqual([[], []]);
  });

  test('missed deadlines do not close it', async () => {
    const { relay, member } = await linked({ timeout: 1 });
    member.behaviour.isHolding = true;
    for (let count = 0; count < 6; count += 1) expect(await relay.call('edge')).toBe('timeout');
    await until(() => expect(member.behaviour.calls).toBe(6));
    expect([relay.inputs, member.inputs]).toEqual([['linkOpened edge'], ['linkOpened hub']]);
  });

  test('a member that does not read stalls no other, and gets no more bytes (Konnectivity 180)', async () => {
    const { network, proxy } = await proxied();
    const [relay, slow, other] = [await startRelay(), await startMember('edge', { proxy }), await startMember('edge2')];
    for (const member of [slow, other]) await member.link(relay);
    network.cut('edge');
    const claim = { version: 1, state: 'HEALTHY', left: false, address: 'a:1' } as MemberRecord;
    const delta = [new MemberRecord(relay.id, claim, new Uint8Array(400_000))];
    const push = async () =>
      relay.links.call(sendDiff, outboundAddress(slow.id), {
        source: relay.id,
        mesh: MESH,
        delta,
        digest: new Map(),
        pushOnly: true,
      });
    // The window of HTTP/2 takes two of them.
    const pending: unknown[] = [];
    for (let count = 0; count < 4; count += 1) {
      pending.push(push());
      expect(await relay.call('edge2')).toBe('edge2');
    }
    expect(await push()).toMatchObject({ reason: 'timeout', detail: 'the member does not read from its link' });
    relay.links.stop();
    expect(await pending[0]).toMatchObject({ reason: 'unreachable' });
  });
});

const startReplica = async () => startMember('edge', { isReplica: true });

describe('links of replicas', () => {
  test('replace no link, get every call, and the member is linked while one is open', async () => {
    const { relay, member: single } = await linked();
    const [first, second] = [await startReplica(), await startReplica()];
    for (const replica of [first, second]) expect(await replica.link(relay)).toBeUndefined();
    for (const silent of [single, second]) silent.behaviour.isHolding = true;
    expect(await relay.call('edge')).toBe('edge');
    await until(() => expect([single, first, second].map(({ behaviour }) => behaviour.calls)).toEqual([1, 1, 1]));
    second.behaviour.isHolding = false;
    for (const gone of [single, first]) gone.links.stop();
    expect(await relay.call('edge')).toBe('edge');
    await until(() => expect(relay.links.size).toBe(1));
    expect(relay.inputs).not.toContain('linkClosed edge');
    second.links.stop();
    await until(() => expect([relay.inputs.at(-1), relay.links.size]).toEqual(['linkClosed edge', 0]));
    expect(await relay.call('edge')).toBe('unreachable');
  });

  test('are at most eight, and a newer certificate takes the place of an older one', async () => {
    const relay = await startRelay();
    for (let count = 0; count < 8; count += 1) expect(await (await startReplica()).link(relay)).toBeUndefined();
    expect(await (await startReplica()).link(relay)).toContain('the links of 8 pods');
    const renewed = await startMember('edge', {
      isReplica: true,
      credentials: await certificateOf('edge', ca, 60_000),
    });
    expect([await renewed.link(relay), relay.links.size]).toEqual([undefined, 8]);
  });

  test('get a probe only with the newest certificate, because a replaced one could answer first', async () => {
    const { relay, member: replaced } = await linked();
    const credentials = await certificateOf('edge', ca, 60_000);
    const newest = await startMember('edge', { isReplica: true, credentials });
    await newest.link(relay);
    const request = { source: relay.id, mesh: MESH, target: newest.id };
    expect(await relay.links.call(probe, outboundAddress(newest.id), request)).toMatchObject({ ok: true });
    await relay.call('edge');
    await until(() => expect([replaced, newest].map(({ behaviour }) => behaviour.calls)).toEqual([1, 1]));
    expect([replaced, newest].map(({ behaviour }) => behaviour.probes)).toEqual([0, 1]);
  });

  test('count against the capacity of the relay', async () => {
    const relay = await startRelay('hub', { capacity: 1 });
    expect(await (await startReplica()).link(relay)).toBeUndefined();
    expect(await (await startReplica()).link(relay)).toContain('as many links as it can hold');
  });

  test('get the reason of a refusal that still waits for its turn when the connection closes', async () => {
    const relay = await startRelay('hub', { capacity: 0 });
    const replica = await startReplica();
    const { turns } = replica.tls;
    const take = turns.take.bind(turns);
    turns.take = (sender, handle) => {
      turns.addLater(500);
      return take(sender, handle);
    };
    expect(await replica.link(relay)).toContain('as many links as it can hold');
  });

  test('a replica closes its previous link itself after a renewal', async () => {
    const [relay, replica] = [await startRelay(), await startReplica()];
    await replica.link(relay);
    replica.tls.configure(sourcesOf(await certificateOf('edge', ca, 60_000), ca));
    await until(() => expect([replica.inputs.length, relay.inputs.length]).toEqual([2, 2]));
    replica.tick(3);
    await until(() => expect(relay.links.size).toBe(1));
    expect([await relay.call('edge'), relay.inputs]).toEqual(['edge', ['linkOpened edge', 'linkOpened edge']]);
  });
});

describe('certificates of a link', () => {
  test('after a renewal at the member, the new link opens before the old one closes, which finishes its calls', async () => {
    const { relay, member } = await linked();
    member.behaviour.isHolding = true;
    const running = relay.call('edge');
    await until(() => expect(member.held).toHaveLength(1));
    member.tls.configure(sourcesOf(await certificateOf('edge', ca, 60_000), ca));
    await until(() => expect(relay.inputs).toEqual(['linkOpened edge', 'linkOpened edge']));
    member.behaviour.isHolding = false;
    member.held[0]?.();
    expect(await running).toBe('edge');
    await closed(member.sockets[0]);
    relay.clock.aheadMs = 120_000;
    relay.tick();
    expect([await relay.call('edge'), member.inputs]).toEqual(['edge', ['linkOpened hub', 'linkOpened hub']]);
  });

  test('after a renewal at the relay, the member opens a new link within seconds', async () => {
    const { relay, member } = await linked();
    const former = relay.tls.current;
    relay.tls.configure(sourcesOf(await certificateOf('hub', ca, 60_000), ca));
    await until(() => expect(relay.tls.current).not.toBe(former));
    // The member finds the new certificate in the relay's record.
    member.tls.checks.check(relay.tls.current.credentials.certificate);
    member.tick(5);
    await until(() => expect(relay.inputs).toEqual(['linkOpened edge', 'linkOpened edge']));
    member.clock.aheadMs = 120_000;
    member.tick();
    expect([await relay.call('edge'), member.inputs]).toEqual(['edge', ['linkOpened hub', 'linkOpened hub']]);
  });

  test.each(['relay', 'member'] as const)("the %s ends a link when the peer's certificate expires", async (side) => {
    const end = (await linked())[side];
    end.clock.aheadMs = 2 * DAY_MS;
    end.tick();
    expect([end.inputs.at(-1), end.causes]).toEqual([
      expect.stringContaining('linkClosed'),
      [expect.stringContaining('has expired')],
    ]);
  });

  test.each(['relay', 'member'] as const)("the %s ends a link when the peer's CA is removed", async (side) => {
    const end = (await linked())[side];
    const next = await makeCa();
    end.tls.configure(sourcesOf(await certificateOf(end.id, next, 60_000), next));
    await until(() => expect(end.inputs.at(-1)).toContain('linkClosed'));
  });
});
