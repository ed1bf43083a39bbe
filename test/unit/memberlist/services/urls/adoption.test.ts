import { describe, expect, it } from 'vitest';
import { invariant } from '../../../../../src/base/invariant.ts';
import { decodeHistory, encodeHistory } from '../../../../../src/state/history/stored-history.ts';
import { named } from '../../gossiping-mesh.ts';
import { type Behaviour, DAY, only, Rig, watched } from '../../rig.ts';

const OWN_FIRST = ['own', 'us'];

/** One pod stores its history, and another one reads it. */
async function handOver(from: Rig, to: Rig): Promise<Rig> {
  const content = { ...from.history.toStore(), watch: from.list.memory.toStore() };
  const reading = await decodeHistory(await encodeHistory(content, 'shop', 65_536), 'shop');
  invariant(reading.kind === 'found' && reading.history.watch !== undefined, 'the memory is stored');
  to.list.memory.adopt(reading.history.watch);
  return to;
}

function withFault(eu: Behaviour): Rig {
  const sites = watched();
  sites.run(30, { eu });
  return sites;
}

function newPod(urls: Rig['urls'], names?: readonly string[], startsAt = 100): Rig {
  const sites = new Rig(names, { startsAt });
  Object.assign(sites.urls, urls);
  return sites;
}

describe.each<Behaviour>([503, 404, 500, 'timeout', { status: 200, certificate: 'otherName' }])('with %j', (eu) => {
  it('a new pod that adopts a fault before its first request never hands out the primary', async () => {
    const young = await handOver(withFault(eu), newPod({ eu }));
    expect(young.order()).toEqual(['us', 'own', 'eu!']);
    expect(young.run(120)).toBe('us');
    expect(young.secondsUntil('eu', { eu: 200 })).toBeLessThan(8);
  });

  it('a new pod that has taken the outage for usual adopts the fault', async () => {
    const young = newPod({ eu });
    expect(young.run(20)).toBe('eu');
    await handOver(withFault(eu), young);
    expect(young.run(120)).toBe('us');
  });

  it('a new pod finds the fault by the usual response that it has adopted', async () => {
    expect((await handOver(watched(), newPod({ eu }))).run(40)).toBe('eu us');
  });

  it('the first impression of a new pod does not end the fault in an old one', async () => {
    const young = newPod({ eu });
    young.run(20);
    expect((await handOver(young, withFault(eu))).run(120)).toBe('us');
  });
});

describe('a stored fault', () => {
  it.each<Behaviour>([403, { status: 200, standIn: 'cache' }])('is not hidden from a new pod by %j', async (eu) => {
    const young = await handOver(watched(), newPod({ eu: (avoidsCache) => (avoidsCache && eu !== 403 ? 502 : eu) }));
    young.run(1);
    expect((await handOver(withFault(502), young)).run(120)).toBe('us');
  });

  it('ends by a refusal if it is unknown whether that was usual, as in the data of release 0.12.0', () => {
    const { urls } = withFault(502).list.memory.toStore();
    const [key = ''] = urls.find(([, known]) => known.fault) ?? [];
    const fault = { reply: { outcome: 'gatewayError', status: 502 }, isFirm: true } as const;
    const young = newPod({ eu: 403 });
    young.list.memory.adopt({ urls: [[key, { usual: { outcome: 'response' }, fault, changedAt: 1 }]] });
    expect(young.run(30)).toBe('us eu');
  });

  it('outranks an earlier entry of a pod whose clock was a day ahead', async () => {
    const ahead = newPod({}, undefined, DAY);
    for (const eu of [200, 502, 200]) ahead.run(30, { eu });
    const failed = await handOver(ahead, withFault(502));
    const young = await handOver(ahead, newPod({ eu: 429 }));
    expect((await handOver(failed, young)).run(60)).toBe('us');
  });

  it('of the primary outlasts the lists of 200 other leaders', async () => {
    const names = ['eu', 'us', 'own', ...named('s', 200)];
    const sites = watched({}, names);
    sites.run(30, { eu: 502 });
    for (const name of names) {
      sites.order(only(name));
      sites.wait(1);
    }
    expect(sites.list.memory.toStore().urls).toHaveLength(64);
    expect((await handOver(sites, newPod({ eu: 503 }, names))).run(60)).toBe('us');
  });
});

describe('of two pods that differ', () => {
  it.each<Behaviour>([200, { status: 302, redirectsTo: 'login.example' }])(
    "the one that gets %j does not adopt the other's fault",
    async (eu) => {
      const served = watched();
      served.run(11, { eu });
      expect((await handOver(withFault('noConnection'), served)).run(60)).toBe('eu');
    },
  );

  it.each([404, 500])("the one that gets a new %i from all sites does not adopt the other's fault", async (status) => {
    const served = watched();
    served.run(15, { eu: status, us: status, own: status });
    await handOver(withFault(status), served);
    expect(served.order()).toEqual(['eu', 'us', 'own']);
    expect(served.outage('eu')).toBeUndefined();
  });

  it("the one that still sees the failure does not adopt the other's recovery", async () => {
    const [firewalled, other] = [withFault('noConnection'), withFault('noConnection')];
    other.run(30, { eu: 200 });
    expect((await handOver(other, firewalled)).run(60)).toBe('us');
  });

  it("the one that has never reached the cluster's own URL does not count its silence", async () => {
    const young = await handOver(watched({}, OWN_FIRST), newPod({ own: 'timeout' }, OWN_FIRST));
    expect(young.run(120)).toBe('own');
  });

  it.each<Behaviour>(['timeout', 'unknown', 429])(
    "the one that gets only %j at the cluster's own URL adopts a fault there, and its end",
    async (own) => {
      const [seeing, blind] = [watched({}, OWN_FIRST), watched({ own }, OWN_FIRST)];
      seeing.run(30, { own: 502 });
      await handOver(seeing, blind);
      expect(blind.run(30)).toBe('us');
      seeing.run(30, { own: 200 });
      await handOver(seeing, blind);
      expect(blind.run(30)).toBe('own');
    },
  );
});

it('a fault that a restarted member returns to is a failure, and does not prolong its stop', () => {
  const [rig, sibling] = [watched(), watched()];
  for (const each of [rig, sibling]) each.run(20, { eu: 502 });
  rig.publish('eu', {}, 'left');
  rig.run(5);
  rig.publish('eu', { service: undefined });
  rig.list.memory.adopt({
    urls: sibling.list.memory.toStore().urls.map(([key, known]) => [key, { ...known, changedAt: rig.wall + 1 }]),
  });
  expect(rig.history.outageOf('eu')?.kind).toBe('stopped');
  rig.publish('eu');
  expect(rig.history.outageOf('eu')).toMatchObject({ kind: 'failure', cause: 'its URL returned 502' });
});
