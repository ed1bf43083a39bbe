import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { millis, nodeId, unixMillis, type Version } from '../../../../src/base/brands.ts';
import type { PodRuntime, ServerFinding } from '../../../../src/checks/pod/contract.ts';
import { Pod } from '../../../../src/checks/pod/pod.ts';
import type { SiblingResponse } from '../../../../src/wire/sibling-messages.ts';
import { freeze } from '../../../helpers/general/fake-time.ts';

const READY: ServerFinding = { status: 'READY', message: '' };
const BUSY: ServerFinding = { status: 'NOT_READY', message: 'the health check returned 503' };
const TIMEOUT: ServerFinding = { status: 'UNREACHABLE', message: 'no response', isTimeout: true };
const SIBLING: SiblingResponse = { instance: 'b', name: 'pods', address: 'B', isSettled: true, service: 'failed' };
const ORIGINAL: SiblingResponse = { instance: 'x', name: 'pods', address: 'X', isSettled: true, relation: 'foreign' };

/** What the pod at the address `A` finds. Undefined is silence. */
interface Around {
  listed: readonly string[] | undefined;
  sibling: SiblingResponse | undefined;
  advertised: SiblingResponse | undefined;
  server: (timeoutMs: number) => ServerFinding;
  version: number;
  isCalledInSilence: boolean;
}

function podWith(first: Partial<Around> = {}, toleranceMs = 0) {
  freeze('setTimeout', 'clearTimeout', 'Date');
  const around: Around = {
    listed: ['A', 'B'],
    sibling: SIBLING,
    advertised: SIBLING,
    server: () => READY,
    version: 1,
    isCalledInSilence: false,
    ...first,
  };
  const inputs: string[] = [];
  const contacted: string[] = [];
  const told: string[] = [];
  const counts = { calls: 0, checks: 0 };
  const runtime: PodRuntime = {
    now: () => ({ monotonic: millis(Date.now()), wall: unixMillis(Date.now()) }),
    after: (ms, run) => {
      const timer = setTimeout(run, ms);
      return () => clearTimeout(timer);
    },
    observe: () => undefined,
    record: () => ({
      version: around.version as Version,
      isAdopted: around.version > 1,
      hasReadyService: true,
      isCalledInSilence: around.isCalledInSilence,
    }),
    input: (input) => {
      if (input.kind === 'siblingHasNews') contacted.push(input.id);
      else if (input.kind === 'siblingsCalled') inputs.push(input.verdict);
      else if (!input.isFollowing) inputs.push('publish');
      else if (input.isSilent === true) inputs.push('silence');
    },
    siblings: {
      name: 'pods',
      instance: 'a',
      isReachable: true,
      ownAddresses: () => ['A'],
      resolve: (done) => void setTimeout(() => around.listed && done(around.listed), 1),
      call: (address, { news }, done) => {
        if (news !== undefined) told.push(`${address}: ${news}`);
        counts.calls += 1;
        const response = address === undefined ? around.advertised : around.sibling;
        if (response !== undefined) setTimeout(done, 5, response);
      },
    },
  };
  const pod = new Pod(runtime, { isReplica: true, drainTimeoutMs: 25_000 });
  onTestFinished(() => pod.stop());
  pod.configure((timeoutMs, done) => {
    counts.checks += 1;
    const found = around.server(timeoutMs);
    setTimeout(done, found.isTimeout === true ? timeoutMs : 1, found);
  }, toleranceMs);
  pod.start();
  /** Returns what the pod tells the core in this time, apart from `wait`. */
  const pass = (seconds: number, change: Partial<Around> = {}): string => {
    Object.assign(around, change);
    pod.review();
    vi.advanceTimersByTime(seconds * 1_000);
    return [...new Set(inputs.splice(0))].filter((input) => input !== 'wait').join();
  };
  return { pod, pass, counts, contacted, told };
}

const failing = { server: () => BUSY };

describe('a settled pod whose server fails', () => {
  test.each<[string, string, Partial<Around>]>([
    ['a sibling works', '', { sibling: { ...SIBLING, service: 'ready' } }],
    ['all siblings have failed', 'withdraw', {}],
    ['it has no sibling', 'withdraw', { listed: ['A'], advertised: undefined }],
    ['a failed sibling has published', 'withdraw', { version: 7, sibling: { ...SIBLING, versions: [7] } }],
    ['its server hangs', 'ask,withdraw', { server: () => TIMEOUT }],
    ['an unknown pod has published', 'ask', { version: 7 }],
    ['a sibling is unsure', 'ask', { sibling: { ...SIBLING, service: 'unsure' } }],
    ['a sibling is silent', 'ask', { sibling: undefined }],
    ['DNS is silent', 'ask', { listed: undefined }],
    ['the name is missing', 'ask', { listed: [] }],
    ['the name lacks it', 'ask', { listed: ['B'] }],
    ['it has 17 siblings', 'ask', { listed: 'ABCDEFGHIJKLMNOPQR'.split('') }],
    ['its address leads to another site', 'ask', { advertised: ORIGINAL }],
    ['the second check passes', 'ask', { server: (ms) => (ms < 1_000 ? READY : BUSY) }],
    ['only the second check times out', 'ask', { server: (ms) => (ms < 1_000 ? TIMEOUT : BUSY) }],
  ])('if %s, the verdict is "%s"', (_, verdict, change) => {
    const { pass } = podWith();
    pass(40);
    expect(pass(10, { ...failing, ...change })).toBe(verdict);
  });

  test('does not withdraw until a version of a sibling that lies ahead of the clock has arrived', () => {
    const { pass } = podWith();
    pass(40);
    const version = Date.now() + 5_000;
    expect(pass(3, { ...failing, sibling: { ...SIBLING, versions: [version] } })).toBe('ask');
    expect(pass(1, { version })).toBe('withdraw');
  });

  test('withdraws without waiting for a version of a sibling that the withdrawal beats', () => {
    const { pass } = podWith();
    pass(40);
    expect(pass(3, { ...failing, sibling: { ...SIBLING, versions: [Date.now()] } })).toBe('withdraw');
  });

  test('withdraws as soon as the sibling at the advertised address is sure of its failure too', () => {
    const { pass } = podWith();
    pass(40);
    expect(pass(5, { ...failing, sibling: { ...SIBLING, service: 'unsure' } })).toBe('ask');
    expect(pass(2, { sibling: SIBLING })).toBe('withdraw');
  });

  test('tells its siblings of the failure also while its next check is overdue', () => {
    const { pod, pass } = podWith();
    pass(40);
    pass(10, { server: () => TIMEOUT });
    const reported = new Set<SiblingResponse['service']>();
    for (let second = 0; second < 10; second += 1) {
      pod.serve({ ask: 'service' }, ({ service }) => reported.add(service));
      pass(1);
    }
    expect([...reported]).toEqual(['failed']);
  });

  test('waits 35 s for a caller that DNS lacks', () => {
    const { pod, pass } = podWith({ listed: ['A'], sibling: undefined, advertised: undefined });
    pass(40);
    pod.serve({ ask: 'service', instance: 'b', address: 'B' }, () => undefined);
    expect(pass(34, failing)).toBe('ask');
    expect(pass(5)).toContain('withdraw');
  });

  test('asks 10 s before a long tolerance ends, and withdraws at its end', () => {
    const { pass } = podWith({}, 60_000);
    pass(40);
    expect([pass(49, failing), pass(10)]).toEqual(['', 'ask']);
    expect(pass(5)).toContain('withdraw');
  });

  test('checks it at most ten times a second for a flood of calls', () => {
    const { pod, pass, counts } = podWith(failing);
    pass(40);
    counts.checks = 0;
    const respond = vi.fn<(response: SiblingResponse) => void>();
    for (let call = 0; call < 1_000; call += 1) {
      pod.serve({ ask: 'service' }, respond);
      pass(0.001);
    }
    pass(0.2);
    expect(respond).toHaveBeenCalledTimes(1_000);
    expect(counts.checks).toBeLessThan(15);
  });
});

test('only the first call of a sibling brings the next check forward', () => {
  const { pod, pass, counts } = podWith();
  pass(40.5);
  const added = [1, 2, 3].map(() => {
    const before = counts.checks;
    pod.serve({ ask: 'service', instance: 'b', address: 'B' }, () => undefined);
    pass(0.1);
    return counts.checks - before;
  });
  expect(added).toEqual([1, 0, 0]);
});

test.each<[string, ServerFinding, string]>([
  ['works', READY, 'ready'],
  ['has just failed', BUSY, 'unsure'],
  ['is slow to respond', TIMEOUT, 'unsure'],
])('alarm: a pod checks its server before it vouches, and if that %s, it responds in time', (_, found, service) => {
  const { pod, pass } = podWith({}, 10_000);
  pass(40.5);
  pass(0, { server: () => found });
  const respond = vi.fn<(response: SiblingResponse) => void>();
  pod.serve({ ask: 'service' }, respond);
  pass(0.2);
  expect(respond.mock.calls).toMatchObject([[{ service }]]);
});

test('alarm: the later checks fall midway between those of the caller, so that one of them soon sees a change', () => {
  const { pod, pass, counts } = podWith();
  pass(40.3);
  pod.serve({ ask: 'service' }, () => undefined);
  const checksWithin = (seconds: number): number => {
    const before = counts.checks;
    pass(seconds);
    return counts.checks - before;
  };
  expect([0.4, 0.2, 0.8, 0.2].map(checksWithin)).toEqual([0, 1, 0, 1]);
});

describe('news about another member', () => {
  const eu = nodeId('eu');

  test('goes to the siblings that DNS lists now, and is repeated once for a flood of changes', () => {
    const { pod, pass, told } = podWith();
    pass(40);
    pass(0, { listed: ['A', 'C'] });
    for (let change = 0; change < 100; change += 1) pod.tellSiblings(eu);
    pass(0.01);
    expect(told).toEqual(['C: eu']);
    pass(10);
    expect(told).toEqual(['C: eu', 'C: eu']);
  });

  test('makes a sibling contact that member, and is not echoed', () => {
    const { pod, pass, contacted, told } = podWith();
    pass(40);
    pod.serve({ ask: 'service', news: eu }, () => undefined);
    pod.tellSiblings(eu);
    pass(5);
    expect([contacted, told]).toEqual([['eu'], []]);
  });

  test.each([
    [1, 10],
    [500, 80],
  ])('in a flood about %i members causes %i handshakes in 10 s, and no check', (members, handshakes) => {
    const { pod, pass, contacted, counts } = podWith();
    pass(40.5);
    counts.checks = 0;
    for (let call = 0; call < 9_990; call += 1) {
      pod.serve({ ask: 'service', news: nodeId(`m${call % members}`) }, () => undefined);
      pass(0.001);
    }
    expect([contacted.length, counts.checks]).toEqual([handshakes, 10]);
  });
});

test('a pod that is not settled only asks', () => {
  expect(podWith(failing).pass(34)).not.toContain('withdraw');
});

test('a settled pod whose server works makes no calls', () => {
  const { pass, counts } = podWith();
  pass(40);
  counts.calls = 0;
  pass(600);
  expect(counts.calls).toBe(0);
});

test.each<[string, string, Partial<Around>]>([
  ['a sibling works', '', { ...failing, sibling: { ...SIBLING, service: 'ready' } }],
  ['its server has ended', 'withdraw', failing],
  ['its server still runs', 'ask', {}],
  ['nothing responds', 'ask', { listed: undefined, sibling: undefined }],
])('a pod that stops needs no tolerance: if %s, the verdict is "%s"', (_, verdict, change) => {
  const { pod, pass } = podWith({}, 60_000);
  pass(40);
  const done = vi.fn<() => void>();
  pod.part(done);
  expect([pass(1.3, change), done.mock.calls.length]).toEqual([verdict, 1]);
});

test('a pod that stops ends only after it has given its verdict', () => {
  const { pod, pass } = podWith();
  pass(40);
  const done = vi.fn<() => void>();
  pod.part(done);
  expect(done).not.toHaveBeenCalled();
  expect([pass(0.1, failing), done.mock.calls.length]).toEqual(['withdraw', 1]);
});

test.each([
  ['itself', { instance: 'a', address: 'A' }, 'sibling'],
  ['a pod that has called it directly', { instance: 'b', address: 'B' }, 'sibling'],
  ['another pod with the address of that one', { instance: 'x', address: 'B' }, 'unknown'],
  ['a pod that the name lacks', { instance: 'x', address: 'X' }, 'foreign'],
])('a pod whose own calls are blocked takes %s, %j, for %s', (_, caller, relation) => {
  const { pod, pass } = podWith({ sibling: undefined });
  pass(40);
  pod.serve({ ask: 'service', instance: 'b', address: 'B' }, () => undefined);
  const respond = vi.fn<(response: SiblingResponse) => void>();
  pod.serve({ ask: 'identity', ...caller }, respond);
  pass(2);
  expect(respond.mock.calls).toMatchObject([[{ relation }]]);
});

describe('a copy', () => {
  test.each(['X', 'A', 'B'])('publishes nothing if the original has the address %s', (address) => {
    const { pod, pass } = podWith({ ...failing, advertised: { ...ORIGINAL, address } });
    expect([pass(120), pod.isCopy]).toEqual(['', true]);
  });

  test.each<[string, number, Partial<Around>]>([
    ['the address is silent', 2, { advertised: undefined }],
    ['the responder is not settled', 1, { advertised: { ...ORIGINAL, isSettled: false } }],
    ['the responder has another name', 1, { advertised: { ...ORIGINAL, name: 'other' } }],
    ['the responder knows it', 1, { advertised: { ...ORIGINAL, relation: 'sibling' } }],
    ['the responder is in doubt', 2, { advertised: { ...ORIGINAL, relation: 'unknown' } }],
    ['calls to the listed responder are blocked', 7, { advertised: { ...ORIGINAL, address: 'B' }, sibling: undefined }],
    ['the name lacks it', 43, { listed: ['B'] }],
    ['the name is missing', 43, { listed: [] }],
    ['DNS is silent', 43, { listed: undefined }],
  ])('a pod is none if %s, and publishes within %i s', (_, seconds, around) => {
    const { pod, pass } = podWith({ advertised: ORIGINAL, ...around });
    expect([pass(seconds), pass(120), pod.isCopy]).toEqual(['publish', '', false]);
  });

  test('waits for a starting pod of its own that has the address of the original', () => {
    const { pod, pass } = podWith({ advertised: { ...ORIGINAL, address: 'B' }, sibling: undefined });
    expect([pass(3) + pass(10, { sibling: SIBLING }), pod.isCopy]).toEqual(['', true]);
  });

  test('waits for DNS and through a rollout, and only falls silent without its original', () => {
    const { pod, pass } = podWith({ advertised: ORIGINAL, listed: [] });
    const young = { advertised: { ...ORIGINAL, isSettled: false, address: undefined } };
    const gone = { advertised: undefined };
    expect(pass(30) + pass(20, { listed: ['A', 'B'] }) + pass(30, young)).toBe('');
    expect([pass(7, gone), pass(20, young), pass(600, gone), pod.isCopy]).toEqual(['silence', '', 'silence', true]);
  });

  test('an undecided pod publishes after 10 s of silence', () => {
    const { pass } = podWith({ advertised: ORIGINAL, listed: [] });
    expect([pass(3) + pass(10, { advertised: undefined }), pass(6)]).toEqual(['', 'publish']);
  });

  test.each<[string, Partial<Around>]>([
    ["a peer's heartbeat", { isCalledInSilence: true }],
    ['a sibling', { sibling: { ...SIBLING, ownsAddress: true } }],
  ])('that cannot reach its balancer learns from %s that it owns the address, and says so', (_, change) => {
    const { pod, pass } = podWith({ advertised: ORIGINAL });
    expect([pass(40), pass(60, { advertised: undefined }), pass(4, change)]).toEqual(['', 'silence', 'publish']);
    const respond = vi.fn<(response: SiblingResponse) => void>();
    pod.serve({ ask: 'service' }, respond);
    pass(0.2);
    expect(respond.mock.calls).toMatchObject([[{ ownsAddress: true }]]);
  });

  test('stops at once, and without a verdict', () => {
    const { pod, pass } = podWith({ advertised: ORIGINAL });
    pass(40);
    const done = vi.fn<() => void>();
    pod.part(done);
    expect([done.mock.calls.length, pass(2, failing)]).toEqual([1, '']);
  });

  test('publishes as soon as the advertised address leads to it', () => {
    const { pod, pass } = podWith({ advertised: ORIGINAL });
    pass(10);
    pod.serve({ ask: 'identity', instance: 'x' }, () => undefined);
    expect([pass(0), pass(60), pod.isCopy]).toEqual(['publish', '', false]);
  });
});
