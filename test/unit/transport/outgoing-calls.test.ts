import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../src/base/brands.ts';
import type { Input } from '../../../src/gossip/contract/input.ts';
import type { CallOutcome } from '../../../src/transport/grpc/outcome.ts';
import { gossipService } from '../../../src/transport/grpc/service.ts';
import { OutgoingCalls, type Request } from '../../../src/transport/outgoing-calls.ts';

const TIMEOUT = millis(1_000);
const ignore = (): void => undefined;

/** Outgoing calls that stay open until the test ends them. Peers whose address starts with `up` are connected. */
function setUp() {
  const inputs: Input[] = [];
  const called: string[] = [];
  const fail: (() => void)[] = [];
  const made = new OutgoingCalls({
    clients: {
      isConnected: (address) => address.startsWith('up'),
      call: async <Answer>(_method: unknown, address: string) => {
        called.push(address);
        return new Promise<CallOutcome<Answer>>((resolve) => {
          fail.push(() => resolve({ ok: false, reason: 'unreachable', detail: '' }));
        });
      },
    },
    service: gossipService({ bytes: ignore, delta: ignore }),
    absent: { admitJoin: () => true },
    bootstrap: { resolve: async () => [], noteCall: ignore },
    report: { message: ignore, records: ignore, directive: () => undefined, proxy: ignore },
    timeout: TIMEOUT,
    input: (input) => {
      inputs.push(input);
      return undefined;
    },
  });
  let exchange = 0;
  const heartbeat = (address: string, more: Partial<Extract<Request, { kind: 'sendHeartbeat' }>> = {}): void => {
    exchange += 1;
    const message = { source: nodeId('a'), mesh: 'default', sentAt: unixMillis(0), digest: new Map() };
    made.begin({ kind: 'sendHeartbeat', exchange, address, connection: 'pooled', message, ...more });
  };
  const probeForPeer = (address: string): void => {
    const message = { source: nodeId('a'), mesh: 'default', target: nodeId('b') };
    made.begin({ kind: 'sendProbe', exchange: 1, address, forOthers: true, message });
  };
  return { inputs, called, fail, heartbeat, probeForPeer };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('outgoing calls', () => {
  it('to a connected peer do not wait for calls to silent addresses', async () => {
    const { called, heartbeat } = setUp();
    for (let index = 0; index < 200; index += 1) heartbeat(`silent${index}:1`);
    for (let index = 0; index < 200; index += 1) heartbeat(`target${index}:1`, { connection: 'fresh' });
    heartbeat('up:1');
    await vi.advanceTimersByTimeAsync(0);
    expect(called.filter((address) => address.startsWith('silent'))).toHaveLength(32);
    expect(called.filter((address) => address.startsWith('target'))).toHaveLength(32);
    expect(called).toContain('up:1');
  });

  it('fail at once when too many wait', async () => {
    const { inputs, heartbeat } = setUp();
    for (let index = 0; index < 300; index += 1) heartbeat(`silent${index}:1`);
    await vi.advanceTimersByTimeAsync(0);
    expect(inputs.length).toBeGreaterThan(0);
    expect(inputs.at(-1)).toEqual({ kind: 'exchangeFailed', exchange: 300, reason: 'unreachable' });
  });

  it('for a probe on behalf of a peer fail only after the full deadline, even if the address refuses at once', async () => {
    const { fail, inputs, probeForPeer } = setUp();
    probeForPeer('closed:1');
    await vi.advanceTimersByTimeAsync(0);
    for (const end of fail) end();
    await vi.advanceTimersByTimeAsync(TIMEOUT - 1);
    expect(inputs).toEqual([]);
    await vi.advanceTimersByTimeAsync(1);
    expect(inputs).toEqual([{ kind: 'exchangeFailed', exchange: 1, reason: 'unreachable' }]);
  });
});
