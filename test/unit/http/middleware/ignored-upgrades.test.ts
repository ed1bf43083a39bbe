import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { Agent as TlsAgent } from 'node:https';
import type { Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../helpers/general/eventually.ts';
import { responseOf } from '../../../helpers/general/http-messages.ts';
import { selfSigned } from '../../../helpers/platform/certificates.ts';
import { served, toldBy } from '../api/watch/served.ts';
import { MEMBERLIST, member } from '../fixture.ts';
import { GET, sent } from './raw-requests.ts';

const H2C = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': 'AAMAAABk' };
const H2C_LINES = 'Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n';
const METADATA = '/api/v1alpha1/local/metadata';
const PUT = `PUT ${METADATA} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n${H2C_LINES}`;

const metadataWith = (tier: string): string => JSON.stringify({ apiEndpoint: '', apiPort: 443, labels: { tier } });

describe.each(['http:', 'https:'])('an offer of another protocol over %s', (protocol) => {
  async function connected() {
    const set = await served(protocol === 'https:' ? { certificate: await selfSigned('localhost') } : {});
    const pool = { keepAlive: true, maxSockets: 1, rejectUnauthorized: false };
    const agent = protocol === 'https:' ? new TlsAgent(pool) : new Agent(pool);
    onTestFinished(() => agent.destroy());
    const accepted = new Set<Socket>();
    set.app.server.on('request', ({ socket }: IncomingMessage) => accepted.add(socket));
    const send = async (path: string, headers: object, ...parts: readonly string[]) => {
      const asked = request(`${protocol}//${set.address}${path}`, {
        agent,
        method: parts.length > 0 ? 'PUT' : 'GET',
        headers: { 'content-type': 'application/json', ...headers },
      });
      for (const part of parts.slice(0, -1)) asked.write(part);
      const response = await responseOf(asked.end(parts.at(-1)));
      return { status: response.statusCode, body: await json(response) };
    };
    return { ...set, send, accepted };
  }

  it.each([H2C, { connection: 'Upgrade', upgrade: 'TLS/1.2' }])('is ignored: $upgrade', async (offer) => {
    const { send } = await connected();
    expect(await send(MEMBERLIST, offer)).toEqual(await send(MEMBERLIST, {}));
    expect(await send('/ws', offer)).toMatchObject({ status: 426 });
  });

  it('keeps the connection for further requests with and without a body, and leaves nothing on it', async () => {
    const { send, control, accepted } = await connected();
    const listeners: number[] = [];
    for (let round = 0; round < 15; round += 1) {
      expect(await send(METADATA, H2C, metadataWith(`gold-${round}`).padEnd(60_000))).toMatchObject({ status: 200 });
      expect(control.current.labels).toEqual({ tier: `gold-${round}` });
      expect(await send(MEMBERLIST, round % 2 === 0 ? H2C : {})).toMatchObject({ status: 200 });
      listeners.push(
        [...accepted].flatMap((one) => one.eventNames().flatMap((name) => one.listeners(String(name)))).length,
      );
    }
    expect(accepted.size).toBe(1);
    expect(listeners.at(-1)).toBe(listeners[2]);
  });

  it('takes a chunked body, and limits the size of each kind of body', async () => {
    const { send, control } = await connected();
    const text = metadataWith('gold');
    expect(await send(METADATA, H2C, text.slice(0, 9), text.slice(9))).toMatchObject({ status: 200 });
    expect(control.current.labels).toEqual({ tier: 'gold' });
    const tooLarge = { status: 413, body: { code: 'BODY_TOO_LARGE' } };
    expect(await send(METADATA, H2C, '{}', ' '.repeat(1 << 16))).toMatchObject(tooLarge);
    expect(await send(METADATA, { ...H2C, 'content-length': 70_000 }, '{}')).toMatchObject(tooLarge);
  });
});

describe('Upgrade: h2c', () => {
  it('is ignored on a watch, which follows changes and ends with the server', async () => {
    const { watch, port } = await served();
    const client = watch('', H2C);
    await toldBy(client, 2);
    port.put(member('prod-us'));
    expect(await toldBy(client, 3)).toEqual(['ADDED prod-eu', 'SYNCED 1', 'ADDED prod-us']);
  });

  it('waits for a body that follows 100 Continue', async () => {
    const body = metadataWith('gold');
    const { socket, answers } = await sent(`${PUT}Expect: 100-continue\r\nContent-Length: ${body.length}\r\n\r\n`);
    await eventually({ what: '100 Continue', read: answers, until: (text) => text.includes(' 100 ') });
    socket.write(body);
    await eventually({ what: 'the response', read: answers, until: (text) => text.includes(' 200 ') });
    expect(answers().match(/HTTP\/1.1 \d+/g)).toEqual(['HTTP/1.1 100', 'HTTP/1.1 200']);
  });

  it('does not turn a body into a request, however many fields come before its length', async () => {
    const body = GET('/livez', 'Connection: close\r\n');
    const { socket, answers } = await sent(
      `${PUT}${'X: y\r\n'.repeat(2_100)}Content-Length: ${body.length}\r\n\r\n${body}`,
    );
    await once(socket.end(), 'close');
    expect(answers()).not.toContain('HTTP/1.1 200');
  });

  it('does not lift the limit on pipelined requests', async () => {
    const { socket, seen } = await sent(GET('/never', H2C_LINES).repeat(100));
    await eventually({ what: 'a request', read: seen, until: (count) => count > 0 || socket.destroyed });
    if (!socket.destroyed) await once(socket.end(), 'close');
    expect(seen()).toBeLessThanOrEqual(8);
  });
});
