import { describe, expect, it } from 'vitest';
import { named } from '../../gossiping-mesh.ts';
import { type Behaviour, Rig, watched } from '../../rig.ts';

const EXPIRED = { status: 200, certificate: 'expired' } as const;

/** Rig whose URLs have done this from the start, for half a minute in which nobody has read a list. */
function unread(urls: Rig['urls']): Rig {
  const sites = new Rig();
  Object.assign(sites.urls, urls);
  sites.wait(30);
  return sites;
}

describe('without a reader', () => {
  it.each(['eu', 'own'])('the URL of %s shows as broken within 15 s', (name) => {
    const sites = unread({});
    sites.urls[name] = 502;
    sites.wait(15);
    expect(sites.unhealthy).toEqual([name]);
    expect(sites.outage(name)).toBe('its URL returned 502');
  });
});

describe('a URL that has never worked', () => {
  it.each<Behaviour>([502, 504, 522, EXPIRED])('is last in the first list if it gives %j, until it works', (eu) => {
    const sites = unread({ eu });
    expect(sites.order()).toEqual(['us', 'own', 'eu!']);
    expect(sites.run(5, { eu: 200 })).toBe('us eu');
  });

  it('gets no failover if it returns 502', () => {
    expect(watched({ us: 502 }).run(30, { eu: 503 })).toBe('eu own');
  });

  it("counts if only the agent's own URL has worked", () => {
    expect(unread({ eu: 502, us: 'timeout' }).order()).toEqual(['us', 'own', 'eu!']);
  });

  it.each<Behaviour>([502, EXPIRED])(
    'moves nothing with %j if all URLs give it, as a proxy or a clock may cause',
    (all) => {
      expect(unread({ eu: all, us: all, own: all }).unhealthy).toEqual([]);
    },
  );

  it('moves nothing if only URLs of another scheme have worked', () => {
    const sites = new Rig();
    sites.urls['plain'] = { status: 502, certificate: undefined };
    sites.publish('eu', { serviceUrl: 'http://plain.example' });
    expect(sites.run(60)).toBe('eu');
  });

  it.each<Behaviour>([503, 'timeout', 'tlsAlert', 'defaultBackend', { status: 502, certificate: 'otherName' }])(
    'moves nothing with %j, and is named until it works',
    (eu) => {
      const sites = unread({ eu });
      expect(sites.run(60)).toBe('eu');
      expect([sites.list.port.neverWorked?.(), sites.unhealthy]).toEqual([['eu'], ['eu']]);
      expect(sites.heard.get('eu')?.service).toMatchObject({ status: 'READY', neverWorked: true });
      sites.run(15, { eu: 200 });
      expect([sites.list.port.neverWorked?.(), sites.unhealthy]).toEqual([[], []]);
    },
  );

  it('is a warning only from the moment at which another URL works', () => {
    const sites = unread({ eu: 'noConnection', us: 'timeout', own: 'timeout' });
    expect(sites.unhealthy).toEqual([]);
    sites.urls['own'] = 200;
    while (sites.list.port.neverWorked?.().includes('own')) sites.wait(0.1);
    expect(['eu', 'us'].map((name) => sites.heard.get(name)?.service?.neverWorked)).toEqual([true, true]);
  });

  it.each<readonly [Behaviour, string[]]>([
    ['timeout', []],
    ['noConnection', []],
    ['unknown', []],
    [503, ['own']],
    ['unknownName', ['own']],
    ['defaultBackend', ['own']],
  ])("is a warning for the agent's own member with %j in %j", (own, warned) => {
    expect(unread({ own }).unhealthy).toEqual(warned);
  });

  it.each<readonly [Behaviour, string]>([
    [503, 'its URL returned 503'],
    ['unknownName', 'the host name of its URL did not exist'],
    ['defaultBackend', 'its URL had a certificate for another host name'],
  ])('has the present cause of %j in its warning, which names serviceUrl', (eu, cause) => {
    const sites = unread({ eu: 'timeout' });
    sites.run(20, { eu });
    expect(sites.heard.get('eu')?.service?.neverWorkedCause).toBe(cause);
    const [{ verdict } = {}] = sites.list.port.members();
    expect(verdict?.serviceNote?.text).toContain(`because ${cause}; check its serviceUrl`);
  });

  it('is no warning with a default backend at every URL, as a proxy may cause, and still shows its faults', () => {
    const sites = watched({ eu: 'defaultBackend', us: 'defaultBackend', own: 'defaultBackend' });
    expect(sites.unhealthy).toEqual([]);
    expect(sites.run(20, { eu: { status: 503, certificate: 'otherName' } })).toBe('eu us');
  });

  it("shows that the agent's firewall is to blame for a silence, if it has returned 503 until then", () => {
    const sites = watched({ eu: 503 });
    sites.run(120, { eu: 'timeout', us: 'timeout' });
    expect(sites.order()).toEqual(['eu', 'us', 'own']);
  });

  it('is no warning in a large mesh after one lost request, or for a rate limit', () => {
    const sites = new Rig([...named('s', 99), 'own']);
    const lost = new Set<string>();
    for (const name of named('s', 99)) sites.urls[name] = () => (lost.size < lost.add(name).size ? 'timeout' : 200);
    sites.urls['s3'] = 429;
    for (let second = 0; second < 120; second += 1) {
      sites.wait(1);
      expect(sites.unhealthy).toEqual([]);
    }
    expect(lost.size).toBeGreaterThan(15);
  });

  it.each<readonly [Behaviour, RegExp]>([
    [504, /^its URL returned 504$/],
    [503, /^its URL returned 503$/],
    ['noConnection', /^this agent could not connect to its URL$/],
    ['timeout', /^its URL did not respond to this agent$/],
  ])('has the cause of %j after a 502, even when the agent reads what it has stored', (eu, cause) => {
    const sites = unread({ eu: 502 });
    const stored = sites.list.memory.toStore();
    sites.run(25, { eu });
    sites.list.memory.adopt(stored);
    expect(sites.heard.get('eu')?.service?.cause).toMatch(cause);
  });
});

it.each<readonly [Behaviour, string[]]>([
  ['unknownName', ['own']],
  ['noConnection', []],
])('a new pod whose own URL has worked for its cluster, and gives it %j, finds a fault in %j', (own, unhealthy) => {
  const sites = new Rig();
  sites.urls['own'] = own;
  sites.list.memory.adopt(unread({}).list.memory.toStore());
  sites.wait(30);
  expect(sites.unhealthy).toEqual(unhealthy);
});
