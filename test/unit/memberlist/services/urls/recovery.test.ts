import { describe, expect, it } from 'vitest';
import { type Behaviour, DAY, NOT_READY, type Rig, watched } from '../../rig.ts';

const FAILURES: readonly Behaviour[] = [502, 404, 500, 'noConnection', { status: 200, certificate: 'expired' }];

describe('a fault', () => {
  it.each(FAILURES)('with %j is still there after a day', (eu) => {
    const sites = watched({}, ['eu', 'own']);
    expect(sites.run(DAY + 600, { eu }, 60)).toBe('eu own');
    expect(sites.order()).toEqual(['own', 'eu!']);
    expect(sites.secondsUntil('eu', { eu: 200 })).toBeLessThan(11);
  });

  it.each(FAILURES)('with %j ends within a second of a short outage, with its mark and its outage', (eu) => {
    const sites = watched();
    sites.run(25, { eu });
    expect(sites.secondsUntil('eu', { eu: 200 })).toBeLessThan(1);
    expect(sites.order()).toEqual(['eu', 'us', 'own']);
    sites.run(10);
    expect(sites.outage('eu')).toBeUndefined();
  });

  it('does not end while the requests say nothing, or all sites are silent', () => {
    const sites = watched();
    sites.run(15, { eu: 502 });
    expect(sites.run(120, { eu: 'unknown' })).toBe('us');
    expect(sites.run(120, { eu: 'timeout', us: 'timeout', own: 'timeout' })).toBe('us');
  });

  it('that only a doubt has made count ends 5 s after its last counted failure', () => {
    const sites = watched({ eu: 503 });
    sites.publish('eu', {}, 'asking');
    sites.secondsUntil('us');
    sites.publish('eu');
    expect(sites.secondsUntil('eu')).toBeCloseTo(5.25, 0);
  });
});

/** The primary has been out for 20 s, and has just published `READY` again. */
function returned(eu: Behaviour, sites = watched()): Rig {
  sites.publish('eu', NOT_READY);
  sites.run(20, { eu });
  sites.publish('eu');
  return sites;
}

describe('an entry that returns to the list', () => {
  it('is held back without a mark, and its failure lasts, until a request succeeds', () => {
    const sites = watched();
    sites.publish('eu', NOT_READY);
    sites.run(20);
    sites.urls['eu'] = { status: 200, tookMs: 4_000 };
    sites.publish('eu');
    expect(sites.run(3.5)).toBe('us');
    expect(sites.order()).toEqual(['us', 'own', 'eu']);
    expect(sites.outage('eu')).toBeDefined();
    expect(sites.run(1)).toBe('us eu');
    expect(sites.outage('eu')).toBeUndefined();
  });

  it.each<Behaviour>([503, 404, 'noConnection'])('does not lead while its ingress still gives %j', (lagging) => {
    const sites = returned(lagging);
    expect(sites.run(6)).toBe('us');
    expect(sites.secondsUntil('eu', { eu: 200 })).toBeLessThan(1);
  });

  it.each<Behaviour>([{ status: 503, tookMs: 4_000 }, 'timeout'])(
    'has one outage without a break if its URL takes seconds to fail with %j',
    (lagging) => {
      const sites = watched();
      sites.publish('eu', NOT_READY);
      sites.run(5);
      sites.urls['eu'] = lagging;
      sites.publish('eu');
      sites.run(10);
      expect(sites.history.timelineOf('eu')?.periods).toMatchObject([{ kind: 'failure', end: undefined, workedMs: 0 }]);
    },
  );

  it.each<Behaviour>([429, 'unknown'])('leads once a request with %j cannot count', (eu) => {
    expect(returned(eu).secondsUntil('eu')).toBeLessThan(0.5);
  });

  it('leads at once if its URL has never let the agent through', () => {
    expect(returned('timeout', watched({ eu: 'timeout' })).order()[0]).toBe('eu');
  });

  it('stands ahead of a failed entry while it is held back', () => {
    const sites = watched({}, ['us', 'eu', 'own']);
    sites.run(15, { us: 502 });
    expect(returned({ status: 200, tookMs: 4_000 }, sites).order()).toEqual(['own', 'eu', 'us!']);
  });
});

/** The primary has recovered from a fault some seconds ago. */
function recovered(seconds: number): Rig {
  const sites = watched();
  sites.secondsUntil('us', { eu: 502 });
  sites.secondsUntil('eu', { eu: 200 });
  sites.run(seconds);
  return sites;
}

describe('a URL that fails again', () => {
  it('has a new outage if it has passed the test of its return in between, although it was still held back', () => {
    const sites = recovered(40);
    sites.secondsUntil('us', { eu: 502 });
    sites.run(5, { eu: 200 });
    sites.publish('eu', NOT_READY);
    sites.run(5);
    sites.publish('eu');
    sites.run(5);
    sites.publish('eu', NOT_READY);
    expect(sites.history.timelineOf('eu')?.periods).toHaveLength(4);
  });
});
