import { createServer } from 'node:net';
import { pipeline, Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { probeService } from '../../../src/checks/probes/service/probe.ts';
import { requestPublicUrl } from '../../../src/platform/net/public-url.ts';
import { probeUrl } from '../../../src/platform/net/url-probe.ts';
import { listen } from '../../helpers/node/api-monitor.ts';

const INTERIM = 'HTTP/1.1 102 Processing\r\n\r\n';
const FINAL = 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n';
const TIMEOUT_MS = 5_000;

/** Starts a server that sends so many KiB of filler before its final status. */
async function serve(filler: string, kib: number): Promise<string> {
  const chunks = [...Array.from({ length: kib }, () => filler.repeat(1_024 / filler.length)), FINAL];
  const server = createServer((socket) => {
    socket.on('error', () => undefined).once('data', () => pipeline(Readable.from(chunks), socket, () => undefined));
  });
  return (await listen(server)).url;
}

describe.each([
  ['the test of a URL', async (url: string) => (await probeUrl(url, '127.0.0.1:7946')).cause],
  ['the public check', async (url: string) => (await requestPublicUrl(new URL(url))).cause],
  ['the health check', async (url: string) => (await probeService(url, TIMEOUT_MS)).message || 'returned 200'],
])('%s', (_name, request) => {
  test('takes the status after some interim responses', async () => {
    expect(await request(await serve(INTERIM, 8))).toContain('returned 200');
  });

  test.each([INTERIM, '\r\n'])('gives up after 64 KiB of %j', async (filler) => {
    expect(await request(await serve(filler, 256))).toContain('it sent 64 KiB without a final status');
  });
});
