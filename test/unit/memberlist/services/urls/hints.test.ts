import { describe, expect, it } from 'vitest';
import { named } from '../../gossiping-mesh.ts';
import { type Behaviour, DAY, Rig, watched } from '../../rig.ts';

/** The round reaches this site last. */
const FAR = 's99';

/** A mesh of 300 in which nobody reads a list, and whose agent has not requested {@link FAR} yet. */
function large(urls: Rig['urls'] = {}, nodeId = 'own'): Rig {
  const sites = new Rig([...named('s', 299), 'own'], { node: { nodeId } });
  Object.assign(sites.urls, urls);
  sites.wait(12);
  sites.takeRequests();
  return sites;
}

function hinted(behaviour: Behaviour, sites = large()): Rig {
  sites.urls[FAR] = behaviour;
  sites.hint(FAR, false);
  sites.wait(15);
  return sites;
}

const said = ({ hints }: Rig): string => hints.map(({ works }) => (works ? 'works' : 'fails')).join(' ');

describe('a pod', () => {
  it.each<Behaviour>([502, 503, 404, 'timeout'])(
    'hints once when its URL turns to %j, and when it works again',
    (own) => {
      const sites = watched();
      sites.run(600, { own }, 1);
      expect(said(sites)).toBe('fails');
      sites.run(600, { own: 200 }, 1);
      expect(said(sites)).toBe('fails works');
      expect(sites.hints[1]?.id).toBeGreaterThan(sites.hints[0]?.id ?? Number.NaN);
    },
  );

  it.each<Behaviour>([502, 503, 'timeout'])('gives no hint at a URL that has always given it %j', (own) => {
    expect(said(watched({ own }))).toBe('');
  });

  it('hints if its URL fails when a maintenance ends', () => {
    const sites = watched();
    sites.publish('own', { serviceMaintenance: 'planned' });
    sites.run(30, { own: 503 });
    expect(said(sites)).toBe('');
    sites.publish('own');
    sites.run(2);
    expect(said(sites)).toBe('fails');
  });

  it('gives no hint while its server is in doubt', () => {
    const sites = watched();
    sites.publish('own', {}, 'asking');
    sites.run(8, { own: 502 });
    expect([sites.order(), said(sites)]).toEqual([['eu', 'us', 'own!'], '']);
  });

  it('says that the URL works if another pod has reported a fault, with a higher id although its clock is behind', () => {
    const sites = watched();
    sites.clockStepMs = DAY * 1_000;
    const ahead = sites.wall;
    sites.hint('own', false);
    sites.clockStepMs = 0;
    sites.run(60);
    expect(sites.hints).toMatchObject([{ id: ahead + 1, works: true }]);
  });

  it('does not repeat a fault that a sibling has denied', () => {
    const sites = watched();
    sites.run(30, { own: 'timeout' });
    sites.hint('own', true);
    sites.run(1_000, {}, 1);
    expect(said(sites)).toBe('fails');
  });

  it('reports three faults of a flapping URL at once, and then one in five minutes', () => {
    const sites = watched();
    for (let turn = 0; turn < 90; turn += 1) {
      sites.run(20, { own: 502 }, 1);
      sites.run(20, { own: 200 }, 1);
    }
    expect(sites.hints.filter(({ works }) => !works)).toHaveLength(3 + 11);
    expect(sites.hints.at(-1)?.works).toBe(true);
  });
});

describe('after the hint of a fault', () => {
  it.each([500, 502, 503])('%j moves a URL last that has never worked, after at most six requests', (status) => {
    const sites = hinted(status);
    expect(sites.serviceOf(FAR)).toMatchObject({ responds: false, cause: `its URL returned ${status}` });
    expect(sites.takeRequests()[FAR]).toBeLessThanOrEqual(6);
  });

  it.each<Behaviour>(['timeout', 'noConnection', 404])('%j moves no such URL', (behaviour) => {
    const sites = hinted(behaviour);
    expect(sites.serviceOf(FAR)?.responds).toBeUndefined();
  });

  it.each<Behaviour>([503, 404, 'timeout', 'tlsAlert'])(
    '%j moves a URL last that has worked, after at most six requests',
    (behaviour) => {
      const sites = hinted(behaviour, hinted(200));
      expect(sites.serviceOf(FAR)?.responds).toBe(false);
      expect(sites.takeRequests()[FAR]).toBeLessThanOrEqual(1 + 6);
    },
  );

  it('a URL that works gets one request, however long the hint stays or how often it returns', () => {
    const sites = hinted(200);
    const { urlHint } = sites.members.get(FAR)?.decoded ?? {};
    for (let turn = 0; turn < 30; turn += 1) {
      sites.change(FAR, { urlHint: turn % 2 === 0 ? undefined : urlHint });
      sites.wait(10, 10);
    }
    expect([sites.takeRequests()[FAR], sites.unhealthy]).toEqual([1, []]);
  });

  it('a blip long after a hint that was wrong moves nothing', () => {
    const sites = watched();
    sites.hint('eu', false);
    sites.run(30);
    let count = 0;
    expect(sites.run(30, { eu: () => ((count += 1) <= 7 ? 502 : 200) })).toBe('eu');
  });

  it('a 404 does not become the usual response', () => {
    const sites = hinted(404);
    sites.urls[FAR] = 200;
    sites.hint(FAR, true);
    sites.wait(5);
    expect(hinted(404, sites).serviceOf(FAR)?.responds).toBe(false);
  });

  it('300 agents spread their requests over a second', () => {
    const tenths = named('agent', 25).map((id) => {
      const { requests } = hinted(200, large({}, id));
      return Math.floor(10 * ((requests.find(({ name }) => name === FAR)?.at ?? Number.NaN) - 12));
    });
    expect(new Set(tenths).size).toBeGreaterThanOrEqual(7);
    expect(Math.max(...tenths)).toBeLessThanOrEqual(10);
  });

  it('a member that keeps hinting gets 12 requests, and then one in 10 s', () => {
    const sites = large();
    for (let second = 0; second < 200; second += 1) {
      sites.hint(FAR, false);
      sites.wait(1);
    }
    expect(sites.takeRequests()[FAR]).toBeLessThanOrEqual(12 + 20);
  });
});

describe('a fault that rests on a hint', () => {
  it.each<Behaviour>([503, 'timeout', 429])('outlasts minutes of %j', (behaviour) => {
    const sites = hinted(503);
    sites.urls[FAR] = behaviour;
    sites.wait(300, 5);
    expect(sites.serviceOf(FAR)?.responds).toBe(false);
  });

  it('ends with a success', () => {
    const sites = hinted(503);
    sites.urls[FAR] = 200;
    sites.wait(20);
    expect(sites.unhealthy).toEqual([]);
  });

  it.each<readonly [string, (sites: Rig) => void]>([
    ['says that the URL works again', (sites) => sites.hint(FAR, true)],
    ['has restarted and knows of no hint', (sites) => sites.publish(FAR)],
  ])('ends at a root without a route if the member %s', (_, act) => {
    const sites = hinted(503);
    act(sites);
    expect(sites.serviceOf(FAR)?.responds).toBeUndefined();
    sites.wait(120, 5);
    expect(sites.serviceOf(FAR)?.responds).toBeUndefined();
  });

  it('does not pass to the next URL of the member', () => {
    const sites = watched({ eu: 'timeout', new: 503 });
    sites.hint('eu', false);
    sites.change('eu', { serviceUrl: 'https://new.example' });
    expect(sites.run(60)).toBe('eu');
  });
});

describe('the hint "works again"', () => {
  it('brings a URL back in two seconds among 300 members', () => {
    const sites = hinted(502);
    sites.wait(1);
    sites.urls[FAR] = 200;
    sites.hint(FAR, true);
    sites.wait(2);
    expect(sites.unhealthy).toEqual([]);
  });

  it('does not end a fault that this agent still finds', () => {
    const sites = watched();
    sites.run(15, { eu: 503 });
    sites.hint('eu', true);
    expect(sites.run(30)).toBe('us');
  });

  it('causes no request at an agent that knows of no fault', () => {
    const sites = large();
    sites.hint(FAR, true);
    sites.wait(15);
    expect(sites.takeRequests()[FAR]).toBeUndefined();
  });
});
