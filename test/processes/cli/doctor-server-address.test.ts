import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { checkServerAddress } from '../../../src/cli/doctor/server-address.ts';
import { reservePorts } from '../../helpers/general/ports.ts';

/** A second address on loopback stands for that of the pod. */
const POD_IP = '127.0.0.2';

async function serve(...hosts: readonly string[]): Promise<number> {
  const [port = 0] = await reservePorts(1);
  for (const host of hosts) {
    const server = createServer((_request, response) => response.writeHead(503).end()).listen(port, host);
    onTestFinished(() => void server.close());
    await once(server, 'listening');
  }
  return port;
}

const check = async (serviceCheckUrl: string) => checkServerAddress({ serviceCheckUrl }, { status: 'UNKNOWN' });

test.each([
  ['http', POD_IP],
  ['tcp', POD_IP],
  // Java listens in this way.
  ['http', `::ffff:${POD_IP}`],
])("doctor: finds a server that listens only on the pod's address (%s, %s)", async (scheme, host) => {
  const port = await serve(host);
  expect(await check(`${scheme}://127.0.0.1:${port}/`)).toEqual([
    {
      what: 'service',
      text: `responds at ${POD_IP}:${port}, but refuses connections at 127.0.0.1:${port}, where the agent checks it`,
      remedy: 'Let your server listen on 0.0.0.0, or also on 127.0.0.1',
      isWarning: true,
    },
  ]);
});

test('doctor: does not blame the address of a server that is down, or that fails on loopback too', async () => {
  expect(await check(`http://127.0.0.1:${await serve()}/`)).toEqual([]);
  expect(await check(`http://127.0.0.1:${await serve(POD_IP, '127.0.0.1')}/`)).toEqual([]);
});
