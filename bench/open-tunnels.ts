import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import pLimit from 'p-limit';
import { nameFor } from '../src/auth/sessions/sign-in.ts';
import { signTicket } from '../src/gateway/tunnel/ticket.ts';
import { addOutbound, openTunnel, startGateways } from '../test/helpers/gateway-pair.ts';
import type { Bench } from './harness/bench.ts';
import { childrenOf, rssMiB } from './mesh/process-figures.ts';

const STEPS = [0, 500, 1_000, 1_500, 2_000];
const OF_USER = 100;
const AT_ONCE = 8;
const BODY = Buffer.alloc(16 << 10, 'x');

/** The memory of a gateway that is also the relay, with more and more open tunnels to an outbound cluster. Each has carried one response. */
export const openTunnels: Bench = async ({ note }) => {
  const ends: (() => Promise<void> | void)[] = [];
  const defer = (end: (typeof ends)[number]): void => void ends.unshift(end);
  try {
    const server = createServer({ keepAliveTimeout: 0, headersTimeout: 0 }, ({ url }, response) =>
      url === '/body' ? response.end(BODY) : response.writeHead(503).end(),
    );
    defer(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const target = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const apiServer = `http://${target}`;
    const [eu, us] = await startGateways(apiServer, defer);
    const store = await addOutbound([eu, us], { apiServer }, defer);
    const open = async (at: number): Promise<void> => {
      const username = `user-${Math.floor(at / OF_USER)}`;
      const ticket = signTicket({ person: nameFor(username), username, until: Date.now() + 3_600_000 }, store.tls);
      const socket = openTunnel([eu, store], target, defer, ticket);
      const response = String(await once(socket, 'data'));
      if (!response.startsWith('HTTP/1.1 200')) throw new Error(`tunnel ${at + 1} is refused: ${response}`);
      socket.write(`GET /body HTTP/1.1\r\nHost: ${target}\r\n\r\n`);
      await once(socket, 'data');
    };
    const figures = [];
    let count = 0;
    for (const step of STEPS) {
      const added = Array.from({ length: step - count }, (_, at) => count + at);
      await pLimit(AT_ONCE).map(added, open);
      count = step;
      const memory = Math.max(...childrenOf(eu.up.pid ?? 0).map(rssMiB));
      note(`${step} tunnels: ${memory} MiB`);
      figures.push({ what: `resident memory with ${step} tunnels`, unit: 'MiB', values: [memory] });
    }
    return figures;
  } finally {
    for (const end of ends) await end();
  }
};
