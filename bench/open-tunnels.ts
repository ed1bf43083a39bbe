import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import pLimit from 'p-limit';
import { nameFor } from '../src/sign-in/auth/sessions/sign-in.ts';
import { signTicket } from '../src/sign-in/gateway/tunnel/ticket.ts';
import { addOutbound, openTunnel, startPair } from '../test/helpers/sign-in/gateway-pair.ts';
import type { Bench } from './harness/bench.ts';
import { type Figure, pair } from './harness/figure.ts';
import { childrenOf, rssMiB } from './mesh/process-figures.ts';

const STEPS = [0, 500, 1_000, 1_500, 2_000];
const OF_USER = 100;
const AT_ONCE = 8;
const BODY = Buffer.alloc(16 << 10, 'x');

/** As in the Dockerfile. */
const GLIBC = { MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: '131072', MALLOC_TRIM_THRESHOLD_: '131072' };

/** The memory of a gateway with more and more open tunnels to an outbound cluster. Each has carried one response. */
export const openTunnels: Bench = async ({ note, program, rival }) => {
  const own = await measure(program, 'eu', note);
  const figures: Figure[] = STEPS.map((step, at) => ({
    what: `resident memory with ${step} tunnels`,
    unit: 'MiB',
    values: own.slice(at, at + 1),
  }));
  const relayed = await measure(program, 'us', note);
  figures.push({ what: 'an idle tunnel through another relay', unit: 'KiB', values: [kibOfOne(relayed)] });
  const what = 'an idle tunnel at a gateway that is the relay';
  if (rival === undefined) return [...figures, { what, unit: 'KiB', values: [kibOfOne(own)] }];
  const other = await measure(rival, 'eu', note);
  return [...figures, ...pair(what, 'the other build', 'KiB', [kibOfOne(own)], [kibOfOne(other)])];
};

function kibOfOne(memory: readonly number[]): number {
  return (((memory.at(-1) ?? 0) - (memory[0] ?? 0)) * 1_024) / Math.max(...STEPS);
}

/**
 * @param id of the gateway. Only `eu` is a relay
 * @returns its MiB at each step
 */
async function measure(program: string, id: 'eu' | 'us', note: (text: string) => void): Promise<number[]> {
  const build = { program, env: GLIBC };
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
    const [eu, us] = await startPair({ apiServer, build }, { apiServer, build }, defer);
    const store = await addOutbound([eu, us], { apiServer, build }, defer);
    const gateway = id === 'eu' ? eu : us;
    const open = async (at: number): Promise<void> => {
      const username = `user-${Math.floor(at / OF_USER)}`;
      const ticket = signTicket({ person: nameFor(username), username, until: Date.now() + 3_600_000 }, store.tls);
      const socket = openTunnel([gateway, store], target, defer, ticket);
      const response = String(await once(socket, 'data'));
      if (!response.startsWith('HTTP/1.1 200')) throw new Error(`tunnel ${at + 1} is refused: ${response}`);
      socket.write(`GET /body HTTP/1.1\r\nHost: ${target}\r\n\r\n`);
      await once(socket, 'data');
    };
    const figures: number[] = [];
    let count = 0;
    for (const step of STEPS) {
      const added = Array.from({ length: step - count }, (_, at) => count + at);
      await pLimit(AT_ONCE).map(added, open);
      count = step;
      const memory = Math.max(...childrenOf(gateway.up.pid ?? 0).map(rssMiB));
      note(
        `${step} tunnels: ${memory} MiB, and ${Math.max(...childrenOf(store.up.pid ?? 0).map(rssMiB))} MiB at the target`,
      );
      figures.push(memory);
    }
    return figures;
  } finally {
    for (const end of ends) await end();
  }
}
