import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { encodeStep } from '../../../src/wire/encode.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { heartbeatOf, meshCa, startMember, startRelay, until } from '../../helpers/transport/link-ends.ts';
import { certificateOf, MESH, sourcesOf } from '../../helpers/transport/linked-nodes.ts';

const { sendHeartbeat, probe } = gossipService({ bytes: () => undefined, delta: () => undefined });

/** `accepted` has every TCP connection that the relay has accepted. */
async function linked(options?: Parameters<typeof startMember>[1]) {
  const accepted: Socket[] = [];
  const note = (message: unknown): void => void accepted.push((message as { socket: Socket }).socket);
  subscribe('net.server.socket', note);
  onTestFinished(() => void unsubscribe('net.server.socket', note));
  const [relay, member] = [await startRelay(), await startMember('edge', options)];
  expect(await member.link(relay)).toBeUndefined();
  return { relay, member, accepted };
}

describe('calls of an outbound member', () => {
  test.for([false, true])('share one connection with those of the relay (replica: %s)', async (isReplica) => {
    const { relay, member, accepted } = await linked({ isReplica });
    // More than there are request numbers.
    for (let count = 0; count < 140; count += 1) expect(await member.call(relay.address)).toBe('hub');
    const request = { source: member.id, mesh: MESH, target: relay.id };
    expect(await member.clients.call(probe, relay.address, 'pooled', request)).toMatchObject({
      answer: { value: { message: { reached: true } } },
    });
    expect([await relay.call('edge'), accepted.length]).toEqual(['edge', 1]);
  });

  test('use an ordinary connection if the link has no reverse stream', async () => {
    const { relay, member, accepted } = await linked({ isTwoWay: false });
    expect([await member.call(relay.address), await relay.call('edge')]).toEqual(['hub', 'edge']);
    expect([accepted.length, member.reverseStreams]).toEqual([2, []]);
  });

  test("cannot be made in another's name", async () => {
    const { relay, member, accepted } = await linked();
    expect(await member.call(relay.address, 'edge2')).toBe('refused');
    expect([relay.refusals, relay.behaviour.calls, accepted.length]).toEqual([['wrong_sender'], 0, 1]);
  });

  test('use an ordinary connection while the link is silent, which closes when the link responds again', async () => {
    const { relay, member, accepted } = await linked({ timeout: 200 });
    await relay.call('edge');
    accepted[0]?.cork();
    expect([await member.call(relay.address), member.links.carriesCalls(relay.id)]).toEqual(['hub', false]);
    accepted[0]?.uncork();
    await until(() => expect(accepted.map(({ destroyed }) => destroyed)).toEqual([false, true]));
    expect([member.links.carriesCalls(relay.id), member.inputs]).toEqual([true, ['linkOpened hub']]);
  });

  test('are repeated if a renewal replaces their link, and then use the new one', async () => {
    const { relay, member } = await linked();
    relay.behaviour.isHolding = true;
    const running = member.call(relay.address);
    await until(() => expect(relay.behaviour.calls).toBe(1));
    relay.behaviour.isHolding = false;
    const ca = await meshCa();
    member.tls.configure(sourcesOf(await certificateOf('edge', ca, 60_000), ca));
    expect([await running, member.links.carriesCalls(relay.id)]).toEqual(['hub', true]);
    expect([await member.call(relay.address), member.refusals]).toEqual(['hub', []]);
  });

  test('may bring more bytes over time than a connection may hold', async () => {
    const { relay, member, accepted } = await linked();
    await relay.call('edge');
    relay.behaviour.responseBytes = 1_000_000;
    for (let count = 0; count < 40; count += 1) await member.call(relay.address);
    expect(member.sockets[0]?.bytesRead).toBeGreaterThan(40_000_000);
    // The relay refuses calls while it counts the last response as unsent, which may be a moment after its arrival.
    await expect.poll(async () => relay.call('edge'), { timeout: HANG_MS }).toBe('edge');
    expect([accepted.length, member.refusals]).toEqual([1, []]);
  });
});

describe('reverse stream', () => {
  const message = sendHeartbeat.requestSerialize(heartbeatOf('edge'));

  test('ends if the member sends requests and takes no responses, and the link stays', async () => {
    const { relay, member } = await linked();
    await member.call(relay.address);
    relay.behaviour.responseBytes = 500_000;
    const stream = member.reverseStreams[0]?.pause();
    for (let number = 0; number < 200; number += 1) stream?.write(encodeStep({ number, step: 'heartbeat', message }));
    await until(() => expect(member.links.carriesCalls(relay.id)).toBe(false));
    expect(relay.behaviour.calls).toBeLessThan(40);
    relay.behaviour.responseBytes = 0;
    await expect.poll(async () => relay.call('edge'), { timeout: HANG_MS }).toBe('edge');
    expect(await member.call(relay.address)).toBe('hub');
  });

  test('an unreadable request ends the link', async () => {
    const { relay, member } = await linked();
    await member.call(relay.address);
    member.reverseStreams[0]?.write(Buffer.alloc(0));
    await until(() => expect(relay.causes).toEqual(['no step of a handshake']));
  });
});
