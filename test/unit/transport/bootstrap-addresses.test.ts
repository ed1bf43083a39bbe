import { pino } from 'pino';
import { afterEach, describe, expect, it, vi } from 'vitest';
import type { MemberView } from '../../../src/gossip/contract/view.ts';
import { BootstrapAddresses } from '../../../src/transport/bootstrap-addresses.ts';
import type { Dns } from '../../../src/transport/socket/resolver.ts';

const TARGET = 'eu.test:443';
const ADDRESS = 'eu.test@192.0.2.1:443';

function setUp(lookup: Dns['lookup'] = async () => ['192.0.2.1']) {
  const members: Pick<MemberView, 'address' | 'state' | 'isLocal'>[] = [];
  const bootstrap = new BootstrapAddresses({
    dns: { lookup, srv: async () => [] },
    isProxied: false,
    members: () => members,
    revision: () => members.length,
    logger: pino({ level: 'silent' }),
  });
  return { bootstrap, members };
}

const failed = (detail: string) => ({ ok: false, reason: 'unreachable', detail }) as const;

afterEach(() => void vi.useRealTimers());

describe('the causes of JOIN_FAILED', () => {
  it('stay when the limits hold back the next connection', async () => {
    const { bootstrap } = setUp();
    await bootstrap.resolve(TARGET);
    bootstrap.noteCall(ADDRESS, failed('connection refused'));
    await bootstrap.resolve(TARGET);
    bootstrap.noteCall(ADDRESS, { ...failed('too many'), wasHeldBack: true });
    expect(bootstrap.causesOf(TARGET)).toEqual([`${ADDRESS}: connection refused`]);
  });

  it('are bounded in number and length, and printable', async () => {
    const { bootstrap } = setUp(async () => Array.from({ length: 20 }, (_, index) => `192.0.2.${index}`));
    for (const address of await bootstrap.resolve(TARGET)) bootstrap.noteCall(address, failed('no\n'.repeat(1_000)));
    const causes = bootstrap.causesOf(TARGET);
    expect(causes.slice(7)).toEqual([`eu.test@192.0.2.7:443: ${'no'.repeat(120)}…`, 'and 12 more']);
  });

  it('name a silent name server', async () => {
    vi.useFakeTimers();
    const { bootstrap } = setUp(async () => new Promise(() => undefined));
    const addresses = bootstrap.resolve(TARGET);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(await addresses).toEqual([]);
    expect(bootstrap.causesOf(TARGET)).toEqual(['DNS: DNS lookup timed out after 5 s (check the name servers)']);
  });

  it('name a duplicate id, which only the core notices', async () => {
    const { bootstrap } = setUp();
    await bootstrap.resolve(TARGET);
    bootstrap.noteEvent({ kind: 'handshakeFailed', address: ADDRESS, reason: 'wrong_peer', isReconnect: false });
    expect(bootstrap.causesOf(TARGET)).toEqual([`${ADDRESS}: another agent with the same id responded`]);
  });
});

describe('a bootstrap name', () => {
  it('is resolved unless a healthy peer advertises it', async () => {
    const { bootstrap, members } = setUp();
    members.push(
      { address: TARGET, state: 'DEAD', isLocal: false },
      { address: TARGET, state: 'HEALTHY', isLocal: true },
    );
    expect(await bootstrap.resolve(TARGET)).toEqual([ADDRESS]);
    members.push({ address: TARGET, state: 'HEALTHY', isLocal: false });
    expect(await bootstrap.resolve(TARGET)).toEqual([TARGET]);
  });

  it('from the snapshot does not count as configured', async () => {
    const { bootstrap } = setUp();
    bootstrap.configure([{ target: TARGET, origin: 'configured' }]);
    const addresses = [...(await bootstrap.resolve(TARGET)), ...(await bootstrap.resolve('us.test:443'))];
    expect(addresses.map((address) => bootstrap.isConfigured(address))).toEqual([true, false]);
  });
});

it('the placeholder of an outbound member never reaches DNS', async () => {
  const lookup = vi.fn(async () => ['192.0.2.1']);
  const { bootstrap } = setUp(lookup);
  expect(await bootstrap.resolve('edge.outbound.invalid:7946')).toEqual([]);
  expect(lookup).not.toHaveBeenCalled();
  expect(bootstrap.causesOf('edge.outbound.invalid:7946')).toEqual([expect.stringContaining('placeholder')]);
});
