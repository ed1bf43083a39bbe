import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, createServer, get } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { finished } from 'node:stream/promises';
import { connect as connectTls } from 'node:tls';
import { type Issued, makeCa, makeCertificate } from '../test/helpers/platform/certificates.ts';
import { addOutbound, type Cluster, openTunnel, startGateways } from '../test/helpers/sign-in/gateway-pair.ts';
import { startHaproxy } from '../test/helpers/transport/haproxy.ts';
import type { Bench } from './harness/bench.ts';
import { type Contestant, compare } from './harness/compare.ts';
import { type Figure, ratios } from './harness/figure.ts';
import { childrenOf, cpuMs } from './mesh/process-figures.ts';

const MIB = 1 << 20;
const LARGE = { what: '16 MiB', bytes: 16 * MIB, requests: 16, unit: 'MiB/s', figureOf: (ms: number) => 16_000 / ms };
/** What the API server responds, how often one run asks for it, and the figure for a request that takes so many ms. */
const LOADS = [{ what: '200 bytes', bytes: 200, requests: 1_000, unit: 'ms', figureOf: (ms: number) => ms }, LARGE];

const DIRECT = 'direct';
const ONE_HAPROXY = 'through one haproxy';
const TWO_HAPROXIES = 'through two haproxies';
const TUNNEL = 'through two auth servers';

type Defer = (end: () => Promise<void> | void) => void;

/** A way to the API server, with one open connection. */
interface Way {
  readonly name: string;
  readonly socket: Socket;
  /** The name of the way that it is compared with. */
  readonly against?: string;
  /** The processes between client and API server, if their CPU time is measured. */
  readonly pids?: readonly number[];
}

/**
 * Requests to an API server through the auth servers of two clusters, against two haproxies that do the same work: each
 * is a process of its own, the first ends the client's TLS and opens TLS to the second, and the second ends that. The
 * TLS of the API server runs inside. Then the same by dial-back, against that tunnel: from the relay itself, and from
 * another gateway.
 *
 * The client and the mock API server share the cores with the hops, which narrows the gap to haproxy.
 */
export const tunnel: Bench = async ({ runs }) => {
  const ends: Parameters<Defer>[0][] = [];
  const defer: Defer = (end) => void ends.unshift(end);
  try {
    const credentials = await makeCertificate({ issuer: await makeCa() });
    const port = await startApiServer(credentials, defer);
    const target = `127.0.0.1:${port}`;
    const ways: Way[] = [
      { name: DIRECT, socket: connect(port, '127.0.0.1') },
      ...(await throughHaproxy(target, credentials, defer)),
      ...(await throughAuthServers(target, defer)),
    ];
    const agents = ways.map(({ socket }) => new Agent({ keepAlive: true, socket }));
    for (const { socket } of ways) defer(() => void socket.destroy());
    const figures: Figure[] = [];
    for (const { what, bytes, requests, unit, figureOf } of LOADS) {
      const contestants = ways.map(
        ({ name, against }, at): Contestant => ({
          what: `${what}, ${name}`,
          unit,
          against: against && `${what}, ${against}`,
          measure: async () => {
            const startedAt = performance.now();
            for (let sent = 0; sent < requests; sent += 1) await download(target, bytes, agents[at]);
            return figureOf((performance.now() - startedAt) / requests);
          },
        }),
      );
      // A warm-up, in which V8 compiles and TCP's windows grow.
      await compare(contestants, 1);
      figures.push(...withFurtherRatios(what, await compare(contestants, runs)));
    }
    const costs = ways.flatMap(({ name, against, pids }, at): Contestant[] => {
      if (pids === undefined) return [];
      const cpu = (): number => pids.reduce((sum, pid) => sum + cpuMs(pid), 0);
      const measure = async (): Promise<number> => {
        const before = cpu();
        for (let sent = 0; sent < LARGE.requests; sent += 1) await download(target, LARGE.bytes, agents[at]);
        return (cpu() - before) / ((LARGE.requests * LARGE.bytes) / MIB);
      };
      return [{ what: `CPU time, ${name}`, unit: 'ms/MiB', against: against && `CPU time, ${against}`, measure }];
    });
    return [...figures, ...(await compare(costs, runs))];
  } finally {
    for (const end of ends) await end();
  }
};

/** Repeats the tunnel's figure against the shorter ways. */
function withFurtherRatios(load: string, figures: readonly Figure[]): Figure[] {
  const shorter = figures.filter(({ what }) => what === `${load}, ${ONE_HAPROXY}` || what === `${load}, ${DIRECT}`);
  return figures.flatMap((own) => {
    if (own.what !== `${load}, ${TUNNEL}`) return [own];
    const again = ({ what, values }: Figure): Figure => ({
      ...own,
      against: { what, ratios: ratios(own.values, values) },
    });
    return [own, ...shorter.map(again)];
  });
}

/** @returns its port */
async function startApiServer(credentials: Issued, defer: Defer): Promise<number> {
  const bodies = new Map(LOADS.map(({ bytes }) => [`/${bytes}`, Buffer.alloc(bytes, 'x')]));
  const server = createServer({ ...credentials, keepAliveTimeout: 0 }, ({ url = '' }, response) =>
    response.end(bodies.get(url)),
  );
  defer(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

async function throughHaproxy(target: string, tls: Issued, defer: Defer): Promise<Way[]> {
  const pids: number[] = [];
  const start = async (server: string): Promise<string> => {
    const { addresses, command, stop } = await startHaproxy({ hop: { tls, rules: `server next ${server}` } });
    defer(stop);
    pids.push(Number(/^Pid: (\d+)/m.exec(await command('show info'))?.[1]));
    return addresses.hop;
  };
  const last = await start(target);
  const first = await start(`${last} ssl verify none`);
  return [
    { name: ONE_HAPROXY, socket: await openTls(last) },
    { name: TWO_HAPROXIES, socket: await openTls(first), pids },
  ];
}

async function openTls(address: string): Promise<Socket> {
  const socket = connectTls({ host: '127.0.0.1', port: Number(address.split(':')[1]), rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  return socket;
}

async function throughAuthServers(target: string, defer: Defer): Promise<Way[]> {
  const apiServer = `https://${target}`;
  const [eu, us] = await startGateways(apiServer, defer);
  const store = await addOutbound([eu, us], { apiServer }, defer);
  const through = async (gateway: Cluster, cluster: Cluster): Promise<Socket> => {
    const socket = openTunnel([gateway, cluster], target, defer);
    const response = String(await once(socket, 'data'));
    if (!response.startsWith('HTTP/1.1 200')) throw new Error(`no tunnel to ${cluster.id}: ${response}`);
    return socket;
  };
  return [
    {
      name: TUNNEL,
      socket: await through(eu, us),
      against: TWO_HAPROXIES,
      pids: [eu, us].flatMap(({ up }) => childrenOf(up.pid ?? 0)),
    },
    { name: 'by dial-back', socket: await through(eu, store), against: TUNNEL },
    { name: 'by dial-back through another gateway', socket: await through(us, store), against: TUNNEL },
  ];
}

/** Only counts the bytes: a client that kept them would be the slowest part, and make all ways look alike. */
async function download(target: string, bytes: number, agent: Agent | undefined): Promise<void> {
  const request = get(`https://${target}/${bytes}`, { rejectUnauthorized: false, agent });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  let received = 0;
  await finished(response.on('data', (chunk: Buffer) => (received += chunk.length)));
  if (received !== bytes) throw new Error(`${received} of ${bytes} bytes have arrived`);
}
