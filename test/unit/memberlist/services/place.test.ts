import { describe, expect, it, onTestFinished } from 'vitest';
import { judgedJson } from '../../../../src/memberlist/json/memberlist-json.ts';
import { MEMBER } from '../../../../src/memberlist/json/response-shapes.ts';
import { type Line, PLACES, type Place, TABLE } from '../../../../src/memberlist/services/place.ts';
import { judgedList } from '../../../../src/remote/judged-list.ts';
import { type Rig, watched } from '../rig.ts';

const CAUSE = 'it was quarantined';

/** Returns sites in which `eu` has just got a label, for which the table has one more line. */
function quarantined(place: Place): Rig {
  const table = TABLE as Line[];
  table.unshift({
    when: ({ member }) => member.decoded.labels['quarantine'] === 'yes',
    outage: () => ({ kind: 'failure', cause: CAUSE }),
    place,
  });
  onTestFinished(() => void table.shift());
  const sites = watched();
  sites.change('eu', { labels: { name: 'eu', quarantine: 'yes' } });
  return sites;
}

/** What each place gives `eu`: the order of `/services`, its category, and its service in the JSON. */
const EXPECTED: Record<Place, readonly [string, string, object]> = {
  preferred: ['eu us own', 'HEALTHY', { status: 'READY' }],
  untested: ['us own eu', 'HEALTHY', { status: 'READY' }],
  heldBack: ['us own eu', 'WARNING', { status: 'READY', heldBack: true }],
  lastResort: ['us own', 'UNUSABLE', { status: 'UNKNOWN', lastResort: true }],
  failedLastResort: ['us own', 'UNUSABLE', { status: 'UNKNOWN', lastResort: true }],
  // The URL responds, so it does not get the mark of one that has failed.
  failed: ['us own eu', 'UNUSABLE', { status: 'READY' }],
  lost: ['us own eu', 'UNUSABLE', { status: 'READY' }],
  out: ['us own', 'UNUSABLE', { status: 'UNKNOWN' }],
};

describe.each(Object.keys(PLACES) as Place[])('one added line in the table with the place %s', (place) => {
  const [order, category, marks] = EXPECTED[place];

  it('decides the order, the category, the marks and the history, for as long as it applies', () => {
    const sites = quarantined(place);
    const eu = sites.list.port.members().find(({ id }) => id === 'eu');
    const { url: _, since: __, message: ___, ...service } = eu?.service ?? {};
    expect([sites.order().join(' '), eu?.verdict.category, sites.outage('eu')]).toEqual([order, category, CAUSE]);
    expect(service).toEqual({ ...marks, cause: CAUSE });
    expect(sites.heard.get('eu')?.service).toEqual(eu?.service);
    sites.publish('eu');
    expect([sites.order(), sites.unhealthy, sites.outage('eu')]).toEqual([['eu', 'us', 'own'], [], undefined]);
  });

  it('gives a command, which has only the JSON, the same listing and category', () => {
    const json = quarantined(place).list.port.members().map(judgedJson);
    const members = json.map((each) => MEMBER.parse(JSON.parse(JSON.stringify(each))));
    const [eu] = judgedList({ members, raw: [], asOf: Date.now() }).all;
    expect([eu?.id, eu?.listing, eu?.verdict.category]).toEqual(['eu', PLACES[place].listing, category]);
  });
});

it.each(['lastResort', 'failedLastResort'] as const)(
  'a line with the place %s lists it once no other works',
  (place) => {
    const sites = quarantined(place);
    for (const name of ['us', 'own']) sites.publish(name, { service: undefined });
    expect(sites.order()).toEqual(['eu!']);
  },
);
