import { describe, expect, it } from 'vitest';
import { type Behaviour, watched } from '../../rig.ts';

const EXPIRED = { status: 200, certificate: 'expired' } as const;
const OTHER_NAME = { status: 200, certificate: 'otherName' } as const;
const REDIRECT = { status: 302, redirectsTo: 'sorry.example' } as const;
const PLAIN = new Set<Behaviour>([502, 504, 522, EXPIRED]);
const SILENCES = ['timeout', 'noConnection'] as const;
const FAULTS: readonly (readonly [Behaviour, string])[] = [
  [502, 'its URL returned 502'],
  [503, 'its URL returned 503'],
  [504, 'its URL returned 504'],
  [522, 'its URL returned 522'],
  [404, 'its URL returned 404'],
  [500, 'its URL returned 500'],
  ['timeout', 'its URL did not respond to this agent'],
  ['noConnection', 'this agent could not connect to its URL'],
  [EXPIRED, 'its URL had an expired certificate'],
  [OTHER_NAME, 'its URL had a certificate for another host name'],
];

describe('without a doubt', () => {
  it.each(FAULTS)('a URL that changes to %j moves last, and has a mark and an outage', (eu, cause) => {
    const sites = watched();
    expect(sites.run(25, { eu })).toBe('eu us');
    expect(sites.order()).toEqual(['us', 'own', 'eu!']);
    expect(['eu', 'us', 'own'].map((name) => sites.outage(name))).toEqual([cause, undefined, undefined]);
  });

  it.each(FAULTS.filter(([eu]) => !PLAIN.has(eu)))('a URL that has given %j from the start keeps its place', (eu) => {
    const sites = watched({ eu });
    expect(sites.run(700, {}, 1)).toBe('eu');
    expect(sites.outage('eu')).toBeUndefined();
  });

  it.each<Behaviour>([502, 404, 'noConnection'])('seven failures in a row with %j move nothing', (failure) => {
    let count = 0;
    const eu = () => {
      count += 1;
      return count % 8 === 0 ? 200 : failure;
    };
    expect(watched().run(300, { eu })).toBe('eu');
    expect(count).toBeGreaterThan(80);
  });

  it('a request that says nothing about the server moves nothing', () => {
    expect(watched().run(120, { eu: 'unknown' })).toBe('eu');
  });
});

describe.each(SILENCES)('a URL that ends with %s', (silence) => {
  it.each([{}, { own: silence }])('moves nothing while the third site is silent too, with %j', (urls) => {
    const sites = watched();
    expect(sites.run(120, { eu: silence, us: silence, ...urls })).toBe('eu');
    expect(sites.order()).toEqual(['eu', 'us', 'own']);
  });

  it.each([3, 8, 13, 21, 34])("moves nothing if the agent's own network is down for %i s", (seconds) => {
    const sites = watched();
    sites.run(seconds, { eu: silence, us: silence, own: silence });
    expect(sites.run(60, { eu: 200, us: 200, own: 200 })).toBe('eu');
  });

  it("does not count the failures from the time in which the agent's own network was down", () => {
    const sites = watched();
    sites.run(120, { eu: silence, us: silence, own: silence });
    /** The failures that are left. They begin to run out when the third site has responded. */
    let left = Number.POSITIVE_INFINITY;
    const us = () => {
      left = Math.min(left, 4);
      return 200;
    };
    const eu = () => {
      left -= 1;
      return left < 0 ? 200 : silence;
    };
    expect(sites.run(90, { eu, us, own: 200 })).toBe('eu');
    expect(left).toBeLessThan(0);
  });

  it('moves last once the third site responds again', () => {
    const sites = watched();
    sites.run(60, { eu: silence, us: silence });
    expect(sites.run(40, { us: 200 })).toBe('eu us');
  });

  it.each([
    [200, 'eu own'],
    [silence, 'eu'],
  ] as const)("with two sites, and %j at the agent's own URL, leaves the leaders '%s'", (own, leaders) => {
    expect(watched({}, ['eu', 'own']).run(60, { eu: silence, own })).toBe(leaders);
  });

  it("moves last by the agent's own URL, if the third site has never let the agent through", () => {
    expect(watched({ us: silence }).run(40, { eu: silence })).toBe('eu us');
  });

  it("moves last if it is the cluster's own, and this pod has reached it", () => {
    expect(watched({}, ['own', 'us']).run(25, { own: silence })).toBe('own us');
  });
});

describe.each([404, 500])('a new %i', (status) => {
  it('is a fault until the other sites begin to return it too', () => {
    const sites = watched();
    expect(sites.run(60, { eu: status })).toBe('eu us');
    sites.run(60, { us: status });
    expect(sites.order()[0]).toBe('own');
    sites.run(60, { own: status });
    expect(sites.order()).toEqual(['eu', 'us', 'own']);
  });

  it('moves nothing if all sites begin to return it together', () => {
    const sites = watched();
    expect(sites.run(700, { eu: status, us: status, own: status })).toBe('eu');
    expect(sites.order()).toEqual(['eu', 'us', 'own']);
  });

  it('is a fault if it comes with a loss of contact, although the other site has begun to return it too', () => {
    const sites = watched({}, ['eu', 'own']);
    sites.run(15, { own: status });
    sites.isIsolated = true;
    expect(sites.secondsUntil('own', { eu: status })).toBeLessThan(2);
  });

  it('moves nothing in a doubt, if all sites have begun to return it before', () => {
    const sites = watched();
    sites.run(15, { eu: status, us: status, own: status });
    sites.publish('eu', {}, 'asking');
    expect(sites.run(30)).toBe('eu');
  });

  it('is a fault although the other sites have always returned it', () => {
    const sites = watched({ us: status, own: status });
    expect(sites.run(700, { eu: status })).toBe('eu us');
  });

  it.each([
    [300, 'eu us'],
    [660, 'eu'],
  ])('that all sites have shared for %i s, and only one keeps, leaves the leaders "%s"', (seconds, leaders) => {
    const sites = watched();
    sites.run(seconds, { eu: status, us: status, own: status }, 1);
    expect(sites.run(60, { us: 200, own: 200 })).toBe(leaders);
  });

  it('is no fault if the member still passes its own public check a minute later', () => {
    const sites = watched();
    sites.publish('eu', { passesPublicCheck: true });
    sites.secondsUntil('us', { eu: status });
    expect(sites.secondsUntil('eu')).toBeCloseTo(61, -0.5);
    expect(sites.run(120)).toBe('eu');
  });

  it('stays a fault if the member that passed its public check is out of contact', () => {
    const sites = watched();
    sites.publish('eu', { passesPublicCheck: true });
    sites.secondsUntil('us', { eu: status });
    sites.isIsolated = true;
    expect(sites.run(120)).toBe('us');
  });
});

it.each<Behaviour>([502, 'timeout', EXPIRED])("a member's public check does not excuse %j", (eu) => {
  const sites = watched();
  sites.publish('eu', { passesPublicCheck: true });
  expect(sites.run(180, { eu })).toBe('eu us');
});

describe.each([401, 403, 429])('a new %i', (status) => {
  it('moves nothing, and a 404 after it is still new', () => {
    const sites = watched();
    expect(sites.run(700, { eu: status }, 1)).toBe('eu');
    expect(sites.run(15, { eu: 404 })).toBe('eu us');
  });

  it('does not replace a usual 404', () => {
    const sites = watched({ eu: 404 });
    sites.run(700, { eu: status }, 1);
    expect(sites.run(60, { eu: 404 })).toBe('eu');
  });

  it('does not end a fault', () => {
    const sites = watched();
    sites.run(15, { eu: 502 });
    expect(sites.run(120, { eu: status })).toBe('us');
    expect(sites.run(5, { eu: 200 })).toBe('us eu');
  });
});

describe('a redirect to another host', () => {
  it('moves nothing while the member is in contact', () => {
    expect(watched().run(120, { eu: REDIRECT })).toBe('eu');
  });

  it('is a fault if it is new and contact is lost, until contact returns', () => {
    const sites = watched({}, ['eu', 'own']);
    sites.isIsolated = true;
    expect(sites.run(700, { eu: REDIRECT })).toBe('eu own');
    expect(sites.order()).toEqual(['own', 'eu!']);
    sites.isIsolated = false;
    expect(sites.run(15)).toBe('own eu');
  });

  it.each([
    ['from the start', REDIRECT],
    ['for a minute', 200],
  ])('is no fault once contact is lost, if the URL has returned it %s', (_since, eu) => {
    const sites = watched({ eu }, ['eu', 'own']);
    sites.run(60, { eu: REDIRECT });
    sites.isIsolated = true;
    expect(sites.run(60)).toBe('eu');
  });
});

it('a bad certificate is a fault once the URL has had a good one', () => {
  const sites = watched({ eu: OTHER_NAME });
  sites.run(15, { eu: 200 });
  expect(sites.run(15, { eu: OTHER_NAME })).toBe('eu us');
});

it('if two members share a URL, the graver doubt decides', () => {
  const sites = watched({ eu: 503 });
  sites.publish('us', { serviceUrl: 'https://eu.example' }, 'asking');
  sites.run(1);
  expect(sites.order()).toEqual(['own', 'eu!', 'us!']);
});

describe('a site that is lost while a request at rest is open', () => {
  it.each([0.5, 1.5, 3])('moves last after two short timeouts, if the request is %f s old', (age) => {
    const sites = watched({}, ['eu', 'own']);
    sites.urls['eu'] = 'timeout';
    while (sites.takeRequests()['eu'] === undefined) sites.wait(0.05);
    sites.wait(age);
    sites.isIsolated = true;
    expect(sites.secondsUntil('own')).toBeLessThan(4.2);
  });
});
