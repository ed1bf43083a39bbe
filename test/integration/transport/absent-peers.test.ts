import { expect, onTestFinished, test } from 'vitest';
import { millis } from '../../../src/base/brands.ts';
import { REVOCATION, revocationContent } from '../../../src/directives/revocation.ts';
import { type Clock, systemClock } from '../../../src/driver/clock.ts';
import { startNode, type TestNode, untilAllList } from '../../helpers/directives/directive-nodes.ts';
import { PolicyAuthor } from '../../helpers/directives/policy-author.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { MetricsText } from '../../helpers/platform/metrics-text.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';

const author = new PolicyAuthor();
const keys = [author];

async function handshakes({ metrics }: TestNode, result: string): Promise<number> {
  const all = new MetricsText(await metrics.registry.metrics());
  return all.value('muster_handshakes_total', { side: 'client', result });
}

async function untilMore(node: TestNode, result: string, count: number): Promise<void> {
  const read = async (): Promise<number> => handshakes(node, result);
  const before = await read();
  await eventually({ what: `${count} more are ${result}`, read, until: (now) => now >= before + count });
}

async function startPair(ids: readonly [string, string], clock = systemClock): Promise<[TestNode, TestNode]> {
  const first = await startNode(ids[0], { keys, clock });
  const second = await startNode(ids[1], { keys, join: first.node.address });
  await untilAllList([first, second], 2);
  return [first, second];
}

/** Returns an address that refuses connections until `leadTo` is called. */
async function closedAddress() {
  const balancer = new Balancer();
  onTestFinished(() => balancer.close());
  const leadTo = ({ node }: TestNode): void => void balancer.backends.add(Number(node.address.split(':')[1]));
  return { target: await balancer.listen(), leadTo };
}

test('a removed address is called once without a warning, and a minute later finds a mesh that has taken it', async () => {
  let skippedMs = 0;
  const clock: Clock = () => ({ ...systemClock(), monotonic: millis(systemClock().monotonic + skippedMs) });
  const [eu, us] = await startPair(['eu', 'us'], clock);
  const { target, leadTo } = await closedAddress();
  const content = revocationContent({ revoked: false, from: 1, removed: true, address: target });
  await eu.node.addDirectives([author.sign('ap', { kind: REVOCATION, content })]);
  eu.node.join([{ target, origin: 'configured' }]);
  await untilMore(eu, 'ok', 20);
  expect([await handshakes(eu, 'still_dead'), await handshakes(eu, 'failed')]).toEqual([1, 0]);
  expect(eu.logged('JOIN_FAILED')).toEqual([]);

  const [sa, za] = await startPair(['sa', 'za']);
  leadTo(sa);
  skippedMs = 60_000;
  await untilAllList([eu, us, sa, za], 4);
});

test.each([
  ['has a peer', true],
  ['is alone', false],
])('a removed address that only the saved state names is not called by a node that %s', async (_, hasPeer) => {
  let skippedMs = 0;
  const clock: Clock = () => ({ ...systemClock(), monotonic: millis(systemClock().monotonic + skippedMs) });
  const [eu] = hasPeer ? await startPair(['eu', 'us'], clock) : [await startNode('eu', { keys, clock })];
  const [saved, invited] = [await closedAddress(), await closedAddress()];
  for (const [id, { target: address }] of Object.entries({ saved, invited })) {
    const content = revocationContent({ revoked: false, from: 1, removed: true, address });
    await eu.node.addDirectives([author.sign(id, { kind: REVOCATION, content })]);
  }
  const trap = await startNode('trap', { keys });
  saved.leadTo(trap);
  eu.node.join([
    { target: saved.target, origin: 'snapshot' },
    { target: invited.target, origin: 'configured' },
  ]);
  await expect.poll(async () => handshakes(eu, 'still_dead'), { timeout: HANG_MS }).toBeGreaterThan(0);

  const sa = await startNode('sa', { keys });
  invited.leadTo(sa);
  skippedMs = 60_000;
  await untilAllList([sa], hasPeer ? 3 : 2);
  await untilMore(eu, 'ok', 20);
  expect(trap.node.members().map(({ id }) => id)).toEqual(['trap']);
});

test('a failed join to a dead member counts as still_dead', async () => {
  const [eu] = await startPair(['eu', 'us']);
  const ap = await startNode('ap', { keys, join: eu.node.address });
  const target = ap.node.address;
  await untilAllList([eu], 3);
  await ap.node.leave(false);
  await ap.node.stop();
  const read = () => eu.node.members().find(({ id }) => id === 'ap')?.state;
  await eventually({ what: 'ap is dead', read, until: (state) => state === 'DEAD' });
  await untilMore(eu, 'ok', 5);
  const failed = await handshakes(eu, 'failed');
  eu.node.join([{ target, origin: 'configured' }]);
  await eventually({ what: 'JOIN_FAILED', read: () => eu.logged('JOIN_FAILED').length, until: Boolean });
  await untilMore(eu, 'still_dead', 5);
  expect(await handshakes(eu, 'failed')).toBe(failed);
});
