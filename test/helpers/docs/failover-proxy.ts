import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { onTestFailed, onTestFinished } from 'vitest';
import { pathWithHaproxy } from '../../network/lab/haproxy-versions.ts';
import { eventually } from '../general/eventually.ts';
import { HANG_MS } from '../general/patience.ts';
import { closedAddress } from '../general/ports.ts';
import { selfSigned } from '../platform/certificates.ts';

const UPGRADED = 'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n';

/** The haproxy of examples/failover on loopback, without its follower. */
export interface FailoverProxy {
  /** Opens a connection that lasts until the test ends, and sends a text on it. */
  readonly open: (sent: string, localAddress?: string) => Promise<Socket>;
  /** Returns the status of the readiness path, for a client with an address of its own, like the kubelet. */
  readonly probe: () => Promise<number>;
  /** The lines that it has logged about its limits. */
  readonly warnings: () => readonly string[];
  readonly peakMiB: () => number;
  readonly sitePort: number;
  readonly stopSite: () => void;
}

/**
 * Runs the proxy before one site with TLS until the test ends. The site accepts every upgrade, and then echoes.
 *
 * @param place which of the fixed sites it is; the other is down
 */
export async function startFailoverProxy(
  version: string,
  respond: RequestListener,
  place: 'FIRST' | 'SECOND' = 'FIRST',
): Promise<FailoverProxy> {
  const certificate = await selfSigned('127.0.0.1');
  const site = createServer({ ...certificate, maxHeaderSize: 65_536, keepAliveTimeout: 0 }, (request, response) => {
    if (request.url === '/healthz') response.end();
    else respond(request, response);
  });
  site.on('upgrade', (_request, socket) => {
    socket.on('error', () => socket.destroy()).write(UPGRADED);
    socket.pipe(socket);
  });
  await once(site.listen(0, '127.0.0.1'), 'listening');
  const stopSite = (): void => site.close().closeAllConnections();

  const cwd = mkdtempSync(join(tmpdir(), 'muster-failover-'));
  const example = readFileSync('examples/failover/haproxy.cfg', 'utf8')
    // With small socket buffers, a stalled download fills haproxy's own buffers without using up the machine's.
    .replace(/^global$/m, 'global\n  tune.sndbuf.client 16384\n  tune.rcvbuf.server 65536')
    // The site shares its process with thousands of clients, so it may be slow.
    .replaceAll(/(?<=timeout (?:connect|check|http-request|server) ).*/g, '10m')
    // The handshake of a check must still end within `inter`. With 20 failed checks, only a stop takes the site out.
    .replace('fall 2 ', 'fall 20 ');
  writeFileSync(join(cwd, 'haproxy.cfg'), example);
  writeFileSync(join(cwd, 'ca.crt'), certificate.cert);
  const address = await closedAddress();
  const sitePort = (site.address() as AddressInfo).port;
  const sites = {
    FIRST_SITE: '127.0.0.1',
    SECOND_SITE: '127.0.0.1',
    FIRST_SITE_PORT: (await closedAddress()).split(':')[1],
    SECOND_SITE_PORT: (await closedAddress()).split(':')[1],
    [`${place}_SITE_PORT`]: String(sitePort),
  };
  const env = {
    ...sites,
    CHECK_PATH: '/healthz',
    CA_FILE: 'ca.crt',
    PATH: await pathWithHaproxy(version),
    LISTEN: address,
  };
  const child = spawn('haproxy', ['-db', '-f', 'haproxy.cfg'], { cwd, env });
  let log = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (log += String(chunk)));
  onTestFailed(() => void process.stderr.write(log));
  const sockets: Socket[] = [];
  onTestFinished(() => {
    child.kill('SIGKILL');
    for (const socket of sockets) socket.destroy();
    stopSite();
    rmSync(cwd, { recursive: true });
  });

  const open = async (sent: string, localAddress = '127.0.0.1'): Promise<Socket> => {
    const socket = connect({ host: '127.0.0.1', port: Number(address.split(':')[1]), localAddress });
    sockets.push(socket.on('error', () => socket.destroy()));
    await once(socket, 'connect');
    socket.write(sent);
    return socket;
  };
  const probe = async (): Promise<number> => {
    const socket = await open('GET /muster-failover/ready HTTP/1.0\r\n\r\n', '127.0.0.2');
    socket.setTimeout(HANG_MS, () => socket.destroy(new Error('the probe got no response')));
    return Number((await text(socket)).split(' ')[1]);
  };
  await eventually({ what: 'haproxy is ready', read: probe, until: (status) => status === 200, show: () => log });
  const peakMiB = (): number =>
    Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1]) / 1_024;
  return { open, probe, warnings: () => log.match(/^The proxy is at a limit.*/gm) ?? [], peakMiB, sitePort, stopSite };
}
