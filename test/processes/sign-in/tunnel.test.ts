import { once } from 'node:events';
import { Agent, createServer as createHttpsServer } from 'node:https';
import { createServer } from 'node:net';
import { pipeline, Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { MEMORY_CAP_MIB } from '../../helpers/node/survival.ts';
import { MetricsText } from '../../helpers/platform/metrics-text.ts';
import { issueAuthCertificates, listen } from '../../helpers/sign-in/auth-servers.ts';
import { openTunnel, read, startGateways } from '../../helpers/sign-in/gateway-pair.ts';

const MIB = 1 << 20;
const CHUNK = Buffer.alloc(MIB / 16);
const START = 'start';

/** A server that sends without end to whoever asks for it. */
async function startSource(): Promise<string> {
  return listen(
    createServer((socket) => {
      socket.once('data', (request: Buffer) => {
        const endless = new Readable({ read: () => void endless.push(CHUNK) });
        // Muster asks whether this is an API server.
        if (request.toString() === START) pipeline(endless, socket, () => undefined);
        else socket.destroy();
      });
    }),
  );
}

test('a stream through two gateways, also to a slow reader, takes bounded memory and gets no member shown DEAD', async () => {
  const target = await startSource();
  const clusters = await startGateways(`http://${target}`, onTestFinished);
  const open = () => {
    const socket = openTunnel(clusters, target, onTestFinished);
    socket.write(START);
    return socket.resume();
  };
  const [fast, slow] = [open(), open()];
  slow.on('data', () => {
    slow.pause();
    setTimeout(() => slow.resume(), 100);
  });
  // Without backpressure, a gateway would hold as much for the slow reader as the fast one has read.
  await eventually({
    what: 'the fast reader has read more than the memory cap, and the slow one a mebibyte',
    deadlineMs: 10 * HANG_MS,
    read: () => ({ fastMib: fast.bytesRead / MIB, slowMib: slow.bytesRead / MIB }),
    until: ({ fastMib, slowMib }) => (fastMib > MEMORY_CAP_MIB && slowMib > 1) || fast.destroyed || slow.destroyed,
  });
  // The auth server closes connections that hold too much memory.
  expect([fast.destroyed, slow.destroyed]).toEqual([false, false]);
  for (const { port, up } of clusters) {
    const metrics = new MetricsText(await read(`https://127.0.0.1:${port}/metrics`));
    expect(metrics.value('process_resident_memory_bytes') / MIB).toBeLessThan(MEMORY_CAP_MIB);
    expect(up.output).toContain('"to":"HEALTHY"');
    expect(up.output).not.toContain('"to":"DEAD"');
  }
});

test('one tunnel through two gateways carries many requests to an API server', async () => {
  const { credentials } = await issueAuthCertificates();
  const target = await listen(createHttpsServer(credentials.us, ({ url }, response) => response.end(url)));
  const socket = openTunnel(await startGateways(`https://${target}`, onTestFinished), target, onTestFinished);
  expect(String(await once(socket, 'data'))).toContain(' 200 ');
  const agent = new Agent({ keepAlive: true, socket });
  for (let sent = 0; sent < 100; sent += 1) expect(await read(`https://${target}/${sent}`, agent)).toBe(`/${sent}`);
});
