import { expect, onTestFinished, test } from 'vitest';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { allHealthy } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { Relay } from '../../network/lab/relay.ts';

/**
 * Captures the traffic of a gossip port in both directions.
 *
 * @returns the flags of the agent, which announces the address of the relay
 */
async function capture(heard: (bytes: Buffer) => void): Promise<readonly string[]> {
  const [port = 0] = await reservePorts(1);
  const relay = await Relay.listen('127.0.0.1', { host: '127.0.0.1', port }, 0, heard);
  onTestFinished(() => relay.close());
  return ['--gossip-bind', `127.0.0.1:${port}`, '--gossip-advertise', relay.address];
}

test.for([
  { what: 'readable without certificates', certificates: false },
  { what: 'unreadable with certificates', certificates: true },
])('ids, endpoints and labels on the network are $what', async ({ certificates }, context) => {
  const agents = agentsOf(context);
  const traffic: Buffer[] = [];
  const start = async (id: string, ...flags: readonly string[]) => {
    if (certificates) await agents.certify(id);
    const captured = await capture((bytes) => traffic.push(bytes));
    return agents.start(id, '--api-endpoint', `https://${id}.example.com`, ...captured, ...flags);
  };
  const north = await start('north-1');
  const south = await start('south-1', '--join', north.gossip);
  await north.waitFor(allHealthy('north-1', 'south-1'), HANG_MS, 'both');
  await south.send('PATCH', '/api/v1alpha1/local/metadata', { labels: { team: 'blue-whale' } });
  await north.waitFor(
    (members) => members.some(({ state }) => state.labels['team'] === 'blue-whale'),
    HANG_MS,
    'the new label',
  );

  const bytes = Buffer.concat(traffic);
  expect(bytes.length).toBeGreaterThan(1_000);
  const secrets = [agents.mesh, 'north-1', 'south-1', 'https://south-1.example.com', 'blue-whale'];
  expect(secrets.filter((secret) => bytes.includes(secret))).toEqual(certificates ? [] : secrets);
});
