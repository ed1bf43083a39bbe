import { createServer, type RequestListener } from 'node:http';
import { createServer as createTcpServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { failureReason } from '../../../../src/platform/net/failure-reason.ts';
import { boundedFetch, sendRequest } from '../../../../src/platform/net/http-client.ts';
import { listen } from '../../../helpers/sign-in/auth-servers.ts';

const LIMITS = { maxBytes: 1_000, timeoutMs: 60_000 };

async function serve(listener: RequestListener): Promise<URL> {
  return new URL(`http://${await listen(createServer(listener))}`);
}

describe('sendRequest', () => {
  it('returns a redirect without following it', async () => {
    const url = await serve((_request, response) => response.writeHead(302, { location: '/other' }).end());
    expect(await sendRequest(url, LIMITS)).toMatchObject({ status: 302, headers: { location: '/other' } });
  });

  it.each([
    [1_000, 1_000],
    [1_001, undefined],
  ])('limits a body after decompression: %d bytes', async (bytes, expected) => {
    const body = gzipSync(Buffer.alloc(bytes));
    const url = await serve((_request, response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end(body));
    expect((await sendRequest(url, LIMITS)).body?.length).toBe(expected);
  });

  it('waits for no body that is not wanted', async () => {
    const url = await serve((_request, response) => response.flushHeaders());
    expect(await sendRequest(url, { ...LIMITS, maxBytes: 0 })).toMatchObject({ status: 200 });
  });

  it('gives up on a body that does not end', async () => {
    const url = await serve((_request, response) => response.write('['));
    await expect(sendRequest(url, { ...LIMITS, timeoutMs: 50 })).rejects.toThrow('timed out after 0.05 s');
  });

  it.each([
    ['', /^it closed the connection without a response; /],
    ['SSH-2.0\r\n', /^its response is not valid HTTP$/],
    ['HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\nhalf', /^the connection was reset$/],
    ['HTTP/1.1 200 OK\r\ncontent-encoding: gzip\r\n\r\nplain', /^incorrect header check$/],
    ['HTTP/1.1 101 OK\r\nconnection: upgrade\r\nupgrade: other\r\n\r\n', /^the connection was reset$/],
  ])('fails with a reason if the server sends %j', async (bytes, reason) => {
    const url = `http://${await listen(createTcpServer((socket) => socket.once('data', () => socket.end(bytes))))}`;
    expect(await sendRequest(new URL(url), LIMITS).catch((error: unknown) => failureReason(error, url))).toMatch(
      reason,
    );
  });
});

describe('boundedFetch', () => {
  it('sends a form, and returns status, headers and body', async () => {
    const url = await serve((request, response) => {
      void text(request).then((body) => response.writeHead(400, { 'x-seen': request.headers['x-sent'] }).end(body));
    });
    const body = new URLSearchParams({ code: 'ä' });
    const response = await boundedFetch(url.href, { method: 'POST', headers: { 'X-Sent': 'yes' }, body });
    expect([response.status, response.headers.get('x-seen'), await response.text()]).toEqual([
      400,
      'yes',
      'code=%C3%A4',
    ]);
  });

  it('refuses a response of more than 1 MiB', async () => {
    const url = await serve((_request, response) => response.end(Buffer.alloc((1 << 20) + 1)));
    await expect(boundedFetch(url.href)).rejects.toThrow('its response is larger than 1 MiB');
  });
});
