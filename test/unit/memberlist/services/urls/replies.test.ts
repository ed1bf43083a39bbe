import { describe, expect, it } from 'vitest';
import type { Chain } from '../../../../../src/platform/net/public-certificate.ts';
import { type Behaviour, type Rig, watched } from '../../rig.ts';

const withChain = (state: Chain['state'], issuer = 'public', authorities = 'system'): Behaviour => ({
  status: 200,
  chain: { state, issuer, authorities },
});
const VERIFIED = withChain('verified');
const LOOP = { status: 301, loops: true } as const;
const HIT = { status: 200, standIn: 'cache' } as const;

describe('a URL that has worked', () => {
  it.each<[Behaviour, string]>([
    [withChain('selfSigned', 'itself'), 'its URL had a self-signed certificate'],
    [withChain('unverified'), 'its URL had a certificate chain that no longer verified'],
    [LOOP, 'its URL redirected to itself'],
    ['tlsAlert', 'its URL broke off the TLS handshake'],
  ])('fails with %j, until it is as before', (eu, cause) => {
    const sites = watched({ eu: VERIFIED });
    expect(sites.run(700, { eu }, 1)).toBe('eu us');
    expect(sites.outage('eu')).toBe(cause);
    expect(sites.run(15, { eu: VERIFIED })).toBe('us eu');
  });

  it.each([
    ['has moved to a private CA', VERIFIED, withChain('unverified', 'private')],
    ['has never verified', withChain('unverified'), withChain('selfSigned', 'itself')],
    ['has verified only against other authorities', withChain('verified', 'public', 'more'), withChain('unverified')],
    ['has always redirected to itself', LOOP, LOOP],
  ])('keeps its place if it %s', (_what, before, eu) => {
    expect(watched({ eu: before }).run(120, { eu })).toBe('eu');
  });
});

describe('a refusal', () => {
  it.each([
    ['from the start', 401],
    ['since before the fault', 200],
  ])('ends a fault if the URL has returned it %s', (_since, eu) => {
    const sites = watched({ eu });
    sites.run(15, { eu: 401 });
    sites.run(15, { eu: 502 });
    expect(sites.run(5, { eu: 401 })).toBe('us eu');
  });

  it('is not learnt during a fault, even between its first and its second success', () => {
    const sites = watched();
    sites.run(15, { eu: 502 });
    const replies = [200];
    expect(sites.run(120, { eu: () => replies.shift() ?? 403 })).toBe('us');
  });
});

/** A cache that has the plain URL, and passes a unique query on. */
const behindCache =
  (origin: Behaviour) =>
  (avoidsCache: boolean): Behaviour =>
    avoidsCache ? origin : HIT;

describe('behind a cache', () => {
  it('the requests after a hit carry a unique query, at the usual pace', () => {
    const sites = watched();
    sites.run(45, { eu: behindCache(200) });
    const requests = sites.requests.filter(({ name }) => name === 'eu');
    expect(requests.map(({ avoidsCache }) => avoidsCache).slice(0, 4)).toEqual([false, true, true, true]);
    expect(requests.length).toBeLessThanOrEqual(5);
  });

  it('a lost site moves last', () => {
    const sites = watched({ eu: behindCache(200) }, ['eu', 'own']);
    sites.isIsolated = true;
    expect(sites.run(120, { eu: behindCache(522) })).toBe('eu own');
  });

  it.each([404, 500])('a server that returns %i for the unique query keeps its place', (status) => {
    expect(watched({ eu: HIT }).run(300, { eu: behindCache(status) })).toBe('eu');
  });

  it('a hit that remains does not vouch for a lost site, but ends a fault', () => {
    const sites = watched({ eu: HIT }, ['eu', 'own']);
    sites.run(15, { eu: 502 });
    expect(sites.run(5, { eu: HIT })).toBe('own eu');
    sites.isIsolated = true;
    sites.run(15);
    expect(sites.list.services(sites.query).services[0]).toMatchObject({
      id: 'eu',
      lastKnown: true,
      responds: undefined,
    });
  });
});

/** An ingress that lets one request a second through. */
function limited(sites: Rig, rejection: number): () => Behaviour {
  let admittedAt = 0;
  return () => {
    if (sites.seconds - admittedAt < 1) return rejection;
    admittedAt = sites.seconds;
    return 200;
  };
}

it.each([503, 429])('a primary returns behind a limit of one request a second that rejects with %i', (rejection) => {
  const sites = watched();
  sites.run(15, { eu: 502 });
  expect(sites.secondsUntil('eu', { eu: limited(sites, rejection) })).toBeLessThan(2);
  expect(sites.run(300)).toBe('eu');
});
