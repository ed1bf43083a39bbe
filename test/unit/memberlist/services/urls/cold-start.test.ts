import { describe, expect, it } from 'vitest';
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
    expect(unread({ eu: 502, us: 'timeout' }).unhealthy).toEqual(['eu']);
  });

  it.each<Behaviour>([502, EXPIRED])(
    'moves nothing with %j if all URLs give it, as a proxy or a clock may cause',
    (all) => {
      expect(unread({ eu: all, us: all, own: all }).unhealthy).toEqual([]);
    },
  );

  it('moves nothing if only URLs of another scheme have worked', () => {
    const sites = unread({ plain: { status: 502, certificate: undefined } });
    sites.publish('eu', { serviceUrl: 'http://plain.example' });
    expect(sites.run(60)).toBe('eu');
  });

  it.each<Behaviour>([503, 'timeout', 'tlsAlert', { status: 502, certificate: 'otherName' }])(
    'moves nothing with %j, and is named until it works',
    (eu) => {
      const sites = unread({ eu });
      expect(sites.run(60)).toBe('eu');
      expect(sites.list.port.neverWorked?.()).toEqual(['eu']);
      sites.run(15, { eu: 200 });
      expect(sites.list.port.neverWorked?.()).toEqual([]);
    },
  );
});
