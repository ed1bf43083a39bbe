import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { DemoNetwork } from '../../../../src/cli/demo/network.ts';
import { type HostPort, parseHostPort } from '../../../../src/platform/net/address.ts';
import { dial } from '../../../../src/platform/net/dial.ts';
import { closedAddress } from '../../../helpers/general/ports.ts';

it('an agent of the demo reports a killed peer with "connection refused", and does not blame the proxy', async () => {
  const network = new DemoNetwork();
  onTestFinished(() => network.close());
  const proxy = { address: parseHostPort(await network.attach('eu')) as HostPort };
  const killed = parseHostPort(await closedAddress()) as HostPort;
  await expect(dial(killed, { proxy, signal: new AbortController().signal })).rejects.toThrow(/^connection refused$/);
});

it.each(['eu', 'us'])('nobody blames the proxy when %s is cut off', async (cluster) => {
  const network = new DemoNetwork();
  onTestFinished(() => network.close());
  const proxy = { address: parseHostPort(await network.attach('eu')) as HostPort };
  const peer = await closedAddress();
  network.register('us', peer);
  network.cut(cluster);
  const call = dial(parseHostPort(peer) as HostPort, { proxy, signal: new AbortController().signal });
  await expect(call).rejects.toThrow(/^no route to the host$/);
});

it('the proxy of the demo outlives a client that resets its connection after a refusal', async () => {
  const network = new DemoNetwork();
  onTestFinished(() => network.close());
  const address = parseHostPort(await network.attach('eu')) as HostPort;
  for (let count = 0; count < 3; count += 1) {
    const client = connect({ ...address, allowHalfOpen: true });
    client.write('CONNECT nowhere HTTP/1.1\r\n\r\n');
    expect(String(await once(client, 'data'))).toMatch(/^HTTP\/1.1 403 /);
    await once(client.resetAndDestroy(), 'close');
  }
});
