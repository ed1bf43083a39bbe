import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { MusterNode } from '../../../src/node/muster-node.ts';
import type { Dns } from '../../../src/transport/socket/resolver.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import type { LogLine } from '../../helpers/node/agent-process.ts';
import { localNode } from '../../helpers/node/local-node.ts';

const SERVICE = 'dns+srv://_gossip._tcp.test';

/** Every name but `gone.test` is on loopback, and the service has a name for each port. */
function dnsWith(ports: readonly number[] = []): Dns {
  const unknown = Object.assign(new Error('getaddrinfo ENOTFOUND'), { code: 'ENOTFOUND' });
  return {
    lookup: async (name) => (name === 'gone.test' ? Promise.reject(unknown) : ['127.0.0.1']),
    srv: async () => ports.map((port, index) => ({ name: `n${index}.test`, port })),
  };
}

async function start(options: Parameters<typeof localNode>[0]) {
  const log: LogLine[] = [];
  const node = localNode({
    dns: dnsWith(),
    flags: { gossipInterval: '200ms', rpcTimeout: `${HANG_MS}ms` },
    log: (line) => log.push(JSON.parse(line) as LogLine),
    ...options,
  });
  onTestFinished(async () => node.stop());
  await node.start();
  const failures = (): readonly LogLine[] => log.filter(({ code }) => code === 'JOIN_FAILED');
  const causes = async (): Promise<unknown> => {
    await eventually({ what: 'JOIN_FAILED', read: failures, until: (lines) => lines.length > 0 });
    return failures()[0]?.['causes'];
  };
  return { node, port: Number(node.address.split(':')[1]), failures, causes };
}

async function lists(node: MusterNode, ids: string): Promise<void> {
  const read = (): string => String(node.members().map(({ id }) => id));
  await eventually({ what: `${node.id} lists ${ids}`, read, until: (listed) => listed === ids });
}

test('a bootstrap name is the :authority of the call', async () => {
  const authorities: unknown[] = [];
  const server = createServer().on('stream', (stream: ServerHttp2Stream, headers) => {
    authorities.push(headers[':authority']);
    stream.on('error', () => undefined).respond({ ':status': 404 }, { endStream: true });
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const target = `seed.test:${(server.address() as AddressInfo).port}`;
  await (await start({ id: 'a', join: [target] })).causes();
  expect(authorities[0]).toBe(target);
});

test('a node recognises itself under a bootstrap name', async () => {
  const [port] = await reservePorts(1);
  const { node, failures } = await start({ id: 'a', bind: `127.0.0.1:${port}`, join: [`a.test:${port}`] });
  await node.ready;
  expect(node.status().waitingFor).toEqual([]);
  expect(failures()).toEqual([]);
});

test('a bootstrap target with several addresses is tried at each', async () => {
  const [a, b] = [await start({ id: 'a' }), await start({ id: 'b' })];
  const { node } = await start({ id: 'c', join: [SERVICE], dns: dnsWith([a.port, b.port]) });
  await lists(node, 'a,b,c');
  expect(node.members().map(({ address }) => address)).toEqual([a.node.address, b.node.address, node.address]);
});

test('a bootstrap name is reached at its second address if the first one fails', async () => {
  const a = await start({ id: 'a' });
  const dns = { ...dnsWith(), lookup: async () => ['::1', '127.0.0.1'] };
  const { node } = await start({ id: 'b', join: [`dns://pods.test:${a.port}`], dns });
  await lists(node, 'a,b');
  expect(node.status().waitingFor).toEqual([]);
});

test('a bootstrap target whose addresses change is resolved again', async () => {
  const ports = [...(await reservePorts(1))];
  const [a, b] = [await start({ id: 'a' }), await start({ id: 'b', join: [SERVICE], dns: dnsWith(ports) })];
  await b.causes();
  ports[0] = a.port;
  await lists(b.node, 'a,b');
  expect(b.node.status().waitingFor).toEqual([]);
});

test('JOIN_FAILED names the cause for each address', async () => {
  const [closed = 0] = await reservePorts(1);
  const other = await start({ id: 'other', mesh: 'other' });
  const { causes } = await start({ id: 'a', join: [SERVICE], dns: dnsWith([closed, other.port]) });
  expect(await causes()).toEqual([
    expect.stringMatching(`^n0.test@127.0.0.1:${closed}: .*(?:ECONNREFUSED|connection refused)`),
    expect.stringMatching(`^n1.test@127.0.0.1:${other.port}: .*not of mesh 'default'`),
  ]);
});

test.each([
  ['gone.test:7946', 'DNS: no such host'],
  [SERVICE, 'the name has no address'],
])('JOIN_FAILED says why %s is not resolved', async (target, cause) => {
  const { causes } = await start({ id: 'a', join: [target] });
  expect(await causes()).toEqual([cause]);
});
