// @module-tag alone
import { expect, onTestFinished, test } from 'vitest';
import { parseHostPort } from '../../../src/platform/net/address.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { startForwardProxy } from '../../helpers/platform/forward-proxy.ts';
import { startHaproxy } from '../../helpers/transport/haproxy.ts';
import { startMember, startRelay } from '../../helpers/transport/link-ends.ts';

test('links: two relays behind one SNI balancer, through a proxy that alone resolves their names', async () => {
  const relays = [await startRelay('hub'), await startRelay('hub2')];
  const routes = relays.flatMap(({ id, address }) => [
    `use-server ${id} if { req.ssl_sni -i ${id}.test }`,
    `server ${id} ${address} weight 0`,
  ]);
  const inspect = ['tcp-request inspect-delay 30s', 'tcp-request content accept if { req.ssl_hello_type 1 }'];
  const balancer = await startHaproxy({ gossip: [...inspect, ...routes].join('\n') });
  onTestFinished(balancer.stop);
  const port = Number(balancer.addresses.gossip.split(':')[1]);
  const proxy = await startForwardProxy({ ports: [port], names: relays.map(({ id }) => `${id}.test`) });
  onTestFinished(async () => proxy.stop());
  const address = parseHostPort(proxy.address);
  if (address === undefined) throw new Error('the proxy has no address');
  const member = await startMember('edge', { proxy: { address } });

  for (const relay of relays) expect(await member.link(relay, `${relay.id}.test:${port}`)).toBeUndefined();
  for (const relay of relays) expect(await relay.call('edge')).toBe('edge');
  expect(await relays[0]?.call('edge', 'hub2')).toBe('refused');
});

test('links: 300 members behind one address connect in the same moment, and no limit closes one', async () => {
  const relay = await startRelay('hub', { capacity: 300 });
  const members = await Promise.all(Array.from({ length: 300 }, async (_, at) => startMember(`edge-${at}`)));
  const attempts = new Map<string, number>();
  await eventually({
    what: 'all have a link',
    deadlineMs: 120_000,
    read: () => {
      // On a busy machine an attempt may run out of time. The core would repeat it too.
      for (const { id, links, inputs } of members) {
        if (inputs.length < (attempts.get(id) ?? 0) || inputs.at(-1) === 'linkOpened hub') continue;
        attempts.set(id, inputs.length + 1);
        links.open(relay.id, relay.address);
      }
      return new Set(relay.inputs.filter((input) => input.startsWith('linkOpened'))).size;
    },
    until: (linked) => linked === 300,
  });
  const ids = members.map(({ id }) => id);
  expect(await Promise.all(ids.map(async (id) => relay.call(id)))).toEqual(ids);
  expect(relay.refusals).not.toContain('too_many_connections');
});
