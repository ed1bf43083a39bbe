import { describe, expect, it, onTestFinished } from 'vitest';
import { type Line, TABLE } from '../../../../src/memberlist/services/place.ts';
import { watched } from '../rig.ts';

const CAUSE = 'it was quarantined';

/** Returns sites in which `eu` has just got a label, for which the table has one more line. */
function quarantined(line: Pick<Line, 'place' | 'isLastResort'>) {
  const table = TABLE as Line[];
  table.unshift({
    when: ({ member }) => member.decoded.labels['quarantine'] === 'yes',
    outage: () => ({ kind: 'failure', cause: CAUSE }),
    ...line,
  });
  onTestFinished(() => void table.shift());
  const sites = watched();
  sites.change('eu', { labels: { name: 'eu', quarantine: 'yes' } });
  return sites;
}

describe('one added line in the table', () => {
  it('takes a member out of /services, and changes its category and its history', () => {
    const sites = quarantined({ place: 'out' });
    expect([sites.order(), sites.unhealthy, sites.outage('eu')]).toEqual([['us', 'own'], ['eu'], CAUSE]);
    expect(sites.heard.get('eu')?.service).toMatchObject({ status: 'UNKNOWN', cause: CAUSE });
    sites.publish('eu');
    expect([sites.order(), sites.unhealthy, sites.outage('eu')]).toEqual([['eu', 'us', 'own'], [], undefined]);
  });

  it('moves a member last, with the mark of a failed server', () => {
    const sites = quarantined({ place: 'failed' });
    expect([sites.order(), sites.unhealthy, sites.outage('eu')]).toEqual([['us', 'own', 'eu!'], ['eu'], CAUSE]);
  });

  it('keeps a member only as a last resort', () => {
    const sites = quarantined({ place: 'lastResort', isLastResort: true });
    expect([sites.order(), sites.unhealthy]).toEqual([['us', 'own'], ['eu']]);
    for (const name of ['us', 'own']) sites.publish(name, { service: undefined });
    expect(sites.order()).toEqual(['eu!']);
  });
});
