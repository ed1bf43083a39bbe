import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { localAddressesOf } from '../../../../src/platform/net/hosts-file.ts';
import { sharedLookups } from '../../../../src/platform/net/lookups.ts';

const LOOPBACK = { address: '127.0.0.1', family: 4 };

it('lookups: localhost resolves while the resolver is blocked, and its queries do not pile up', async () => {
  const query = vi.fn<() => Promise<never>>(async () => new Promise(() => undefined));
  const lookUp = sharedLookups(query, 1);
  for (let check = 0; check < 3; check += 1) expect(await lookUp('localhost')).toContainEqual(LOOPBACK);
  await expect(lookUp('a.test')).rejects.toThrow('too many DNS lookups');
  expect(query).toHaveBeenCalledOnce();
});

it('lookups: a name that works does not wait behind those that have stalled before', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const threads = pLimit(2);
  const query = async (name: string) => {
    if (name === 'pods.test') return [LOOPBACK];
    await new Promise((resolve) => void setTimeout(resolve, 2_000));
    throw new Error('EAI_AGAIN');
  };
  const lookUp = sharedLookups(async (name) => threads(query, name), 3);
  const lookUpPeers = async () => Promise.allSettled(['a.test', 'b.test', 'c.test'].map(lookUp));
  await Promise.all([lookUpPeers(), vi.advanceTimersByTimeAsync(10_000)]);
  const again = lookUpPeers();
  await vi.advanceTimersByTimeAsync(100);
  expect(await Promise.race([lookUp('pods.test'), vi.advanceTimersByTimeAsync(100)])).toEqual([LOOPBACK]);
  await Promise.all([again, vi.advanceTimersByTimeAsync(10_000)]);
});

it.each([
  ['SHOP', ['10.0.0.1', 'fd00::1']],
  ['old', []],
  ['sho', []],
  ['localhost.', ['127.0.0.1', '::1']],
])('the hosts file gives %s the addresses %j', async (name, addresses) => {
  const folder = await mkdtemp(join(tmpdir(), 'muster-hosts-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  const file = join(folder, 'hosts');
  await writeFile(file, '# 10.0.0.9 shop\n 10.0.0.1\tpod Shop # old\r\nnonsense shop\n\nfd00::1 shop');
  expect((await localAddressesOf(name, file)).map(({ address }) => address)).toEqual(addresses);
});
