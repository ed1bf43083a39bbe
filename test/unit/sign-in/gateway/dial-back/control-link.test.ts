import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { ControlLink } from '../../../../../src/sign-in/gateway/dial-back/control-link.ts';
import { freeze } from '../../../../helpers/general/fake-time.ts';

async function pass(ms: number): Promise<void> {
  vi.advanceTimersByTime(ms);
  await turn();
}

async function openLink({ isRead = true } = {}) {
  freeze('setTimeout', 'clearTimeout', 'setInterval', 'clearInterval');
  const [sent, messages, ends]: [string[], string[], string[]] = [[], [], []];
  const socket = new Duplex({
    read: () => undefined,
    write: (bytes: Buffer, _encoding, done) => sent.push(String(bytes)) && isRead && done(),
  });
  const link = new ControlLink(socket as Socket, {
    message: (verb, token) => messages.push(`${verb}/${token}`),
    closed: (reason) => ends.push(reason),
  });
  const receive = async (text: string | null): Promise<void> => {
    socket.push(text);
    await turn();
  };
  await turn();
  return { link, sent, messages, ends, receive };
}

describe('a control link', () => {
  it('keeps NAT mappings alive with a ping every 10 s, and ends after 25 s of silence', async () => {
    const { sent, ends, receive } = await openLink();
    await pass(24_000);
    await receive('ping\n');
    await pass(24_999);
    expect({ sent, ends }).toEqual({ sent: Array.from({ length: 4 }, () => 'ping\n'), ends: [] });
    await pass(1);
    expect(ends).toEqual(['it was silent for 25 s']);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('reads messages in any parts, also those of a later version, and ends with its other end', async () => {
    const { messages, ends, receive } = await openLink();
    for (const part of ['di', 'al abc\nping\nnew a', ' b\n', null]) await receive(part);
    expect(messages).toEqual(['dial/abc', 'ping/', 'new/a']);
    expect(ends).toEqual(['the connection was closed']);
  });

  it('holds neither an endless line nor what the other end does not read', async () => {
    const endless = await openLink();
    for (let parts = 0; parts < 3; parts += 1) await endless.receive('x'.repeat(100));
    expect(endless.ends).toEqual(['it sent too long a line']);
    const deaf = await openLink({ isRead: false });
    for (let count = 0; count < 3_000; count += 1) deaf.link.send('dial', 'x'.repeat(22));
    await turn();
    expect(deaf.ends).toEqual(['it does not read']);
  });
});
