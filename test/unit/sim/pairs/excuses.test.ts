import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { EXCUSES, type Excuse } from '../../../../sim/pairs/excuses.ts';
import type { Fact, PodRecording } from '../../../../sim/pairs/recording.ts';
import { hiddenFaultOf, missingSiteOf, seemingFaultOf } from '../../../../sim/pairs/rules/unknowable.ts';
import { Truth } from '../../../../sim/pairs/truth.ts';

/** The facts of each site before the time 0 and after it, as in `works > ingress`. Without `>` they never change. */
type Sites = Readonly<Record<string, string>>;
type Row = readonly [title: string, sites: Sites, excuse: Excuse | undefined];

/** A pod of `us` judges `eu` in this window. */
const WINDOW = [40, 60] as const;
const POD: PodRecording = {
  name: 'us1',
  site: 'us',
  favourite: 'eu',
  from: -60,
  to: 90,
  lists: [],
  causes: {},
  messages: [],
  periods: [],
  firstServers: [],
  adoptedFirstServers: [],
};

const factsIn = (text: string) => text.split(' ') as Fact[];

/** As in a played case, no site works while its first pods start. */
function truthOf(sites: Sites): Truth {
  const truth = Object.entries({ us: 'works', ...sites }).map(([site, text]) => {
    const [before = '', after = before] = text.split(' > ');
    const changes = [
      { at: -63, value: factsIn(before).filter((fact) => fact !== 'works') },
      { at: -60, value: factsIn(before) },
      { at: 0, value: factsIn(after) },
    ];
    return [site, changes] as const;
  });
  return new Truth({ name: 'made up', truth: Object.fromEntries(truth), pods: [] });
}

describe('excuses', () => {
  it.each(Object.entries(EXCUSES))('%s is a sentence in the docs', (_, { page, says }) => {
    expect(readFileSync(page, 'utf8').replaceAll(/\s+/g, ' ')).toContain(says);
  });

  it.each<Row>([
    ['a new 503', { eu: 'works > ingress' }, undefined],
    ['a 503 from the start', { eu: 'ingress' }, 'neverWorked'],
    ['a 502 from the start', { eu: 'badGateway' }, undefined],
    ['a 502 from the start at all sites', { eu: 'badGateway', us: 'badGateway' }, 'noneWorked'],
    [
      'a silence behind a firewall before all URLs',
      { eu: 'works > silent', us: 'works > works egressAll' },
      'unwatchable',
    ],
    [
      "a silence while the reader's own URL responds",
      { eu: 'works > silent', us: 'works > works egressOut' },
      undefined,
    ],
    ['a crash that gossip reports', { eu: 'works > crash allDown', us: 'works > works egressAll' }, undefined],
    ['a 404 that is new at all sites', { eu: 'works > routeGone', us: 'works > works root404' }, 'shared404'],
    ['a 404 that a third site denies', { eu: 'works > routeGone', us: 'works > routeGone', ap: 'works' }, undefined],
    ['a 404 that the other site has always returned', { eu: 'works > routeGone', us: 'works root404' }, undefined],
    ['a 404 that the root has always returned', { eu: 'works root404 > root404 routeGone' }, 'usual404'],
    ['a lost site behind a cache', { eu: 'works > lost cached' }, 'standIn'],
    ['a broken ingress behind a cache', { eu: 'works cached > ingress cached' }, 'cachedRoot'],
  ])('for a fault that goes unnoticed: %s', (_, sites, excuse) => {
    expect(hiddenFaultOf(truthOf(sites), POD, 'eu', WINDOW)).toBe(excuse);
  });

  const NEW_404 = 'works > works root404';
  it.each<Row>([
    ['a new 404 at one site', { eu: NEW_404 }, 'changedRoot'],
    ['a new 404 at all sites', { eu: NEW_404, us: NEW_404 }, undefined],
    ['a 404 from the start', { eu: 'works root404' }, undefined],
    ['a new 404 beside only a usual one', { eu: NEW_404, us: 'works root404' }, 'changedRoot'],
    ['a new 404 beside a usual and a new one', { eu: NEW_404, us: 'works root404', ap: NEW_404 }, undefined],
    ['a new redirect', { eu: 'works > works root302' }, undefined],
    ['a new redirect without contact', { eu: 'works > works root302 gossipCut' }, 'rootInDoubt'],
    ['a 502 from the start', { eu: 'works root502' }, 'gatewayRoot'],
    ['a 503 from the start', { eu: 'works root503' }, undefined],
    ['a 503 from the start without contact', { eu: 'works root503 > works root503 gossipCut' }, 'unroutedRoot'],
    ['packet loss', { eu: 'works', us: 'works > works lossy' }, undefined],
    ['packet loss without contact', { eu: 'works', us: 'works > works lossy gossipCut' }, 'lossyLink'],
  ])('for a site that only looks broken: %s', (_, sites, excuse) => {
    expect(seemingFaultOf(truthOf(sites), 'us', 'eu', WINDOW)).toBe(excuse);
  });

  it.each<Row>([
    ['its gossip is blocked among three', { eu: 'works > works gossipCut', ap: 'works' }, 'agentFoundDead'],
    ['its gossip is blocked among two', { eu: 'works > works gossipCut' }, undefined],
    ["the reader's gossip is blocked", { eu: 'works', us: 'works > works gossipCut', ap: 'works' }, undefined],
    ['it was out when contact was lost', { eu: 'works > works checkFails gossipCut' }, 'noNews'],
    ['one of its pods was asking', { eu: 'works > works oneDown gossipCut' }, 'openQuestion'],
  ])('for a working site that the list lacks: %s', (_, sites, excuse) => {
    expect(missingSiteOf(truthOf(sites), 'us', 'eu', WINDOW)).toBe(excuse);
  });
});
