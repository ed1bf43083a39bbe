import { describe, expect, it } from 'vitest';
import { FailoverStory } from '../../../../src/cli/demo/failover-story.ts';
import type { View } from '../../../../src/cli/demo/view.ts';
import type { ListedServices } from '../../../../src/remote/agent-api.ts';
import { changed, entries, fleetViews } from './fixture.ts';

const PRIMARY = 'prod-eu-west';
const STANDBY = 'prod-us-east';
const TOKYO = 'prod-ap-tokyo';
const FAILED = { responds: false };

const AT_REST = entries([PRIMARY, STANDBY, TOKYO]);
const FAILED_OVER = [...entries([STANDBY, TOKYO]), ...entries([PRIMARY], FAILED)];
const HELD = [...entries([STANDBY, TOKYO]), ...entries([PRIMARY], { heldBack: true })];

/** One view for each of these responses of `/services`. */
function serving(...lists: readonly (ListedServices | undefined)[]): View[] {
  return fleetViews(lists.length).map((view, at) => Object.assign(view, { services: lists[at] }));
}

const everywhere = (list: ListedServices): View[] => serving(list, list, list);

function begun(list = AT_REST): FailoverStory {
  const story = new FailoverStory();
  expect(story.saw(everywhere(list), 0)).toEqual([]);
  return story;
}

describe('what the demo says about clients', () => {
  it('names the standby once, with the time of the last cluster, and the primary after the repair', () => {
    const story = begun();
    story.did(PRIMARY, 'failure', 10_000);
    expect(story.saw(everywhere(AT_REST), 10_100)).toEqual([]);
    expect(story.saw(serving(FAILED_OVER, FAILED_OVER, AT_REST), 10_400)).toEqual([]);
    expect(story.saw(everywhere(FAILED_OVER), 10_900)).toEqual([
      `0.9 s after the failure: clients get ${STANDBY} in all 3 clusters`,
    ]);
    expect(story.saw(everywhere(FAILED_OVER), 19_000)).toEqual([]);
    story.did(PRIMARY, 'repair', 20_000);
    expect(story.saw(everywhere(AT_REST), 21_500)).toEqual([
      `1.5 s after the repair: clients get ${PRIMARY} in all 3 clusters`,
    ]);
    expect(story.saw(everywhere(AT_REST), 30_000)).toEqual([]);
  });

  it('does not hide a cluster that lags behind', () => {
    const story = begun();
    story.did(PRIMARY, 'failure', 0);
    const lagging = serving(AT_REST, FAILED_OVER, FAILED_OVER);
    expect(story.saw(serving(AT_REST, AT_REST, FAILED_OVER), 500)).toEqual([]);
    expect(story.saw(lagging, 800)).toEqual([]);
    expect(story.saw(lagging, 3_000)).toEqual([
      `0.8 s after the failure: clients get ${STANDBY} in 2 of 3 clusters, ${PRIMARY} in 1`,
    ]);
    expect(story.saw(everywhere(FAILED_OVER), 11_100)).toEqual([
      `11.1 s after the failure: clients get ${STANDBY} in all 3 clusters`,
    ]);
  });

  it('explains a repaired server that is held back, and reports its return', () => {
    const story = begun(FAILED_OVER);
    story.did(PRIMARY, 'repair', 0);
    expect(story.saw(everywhere(FAILED_OVER), 500)).toEqual([]);
    expect(story.saw(everywhere(HELD), 1_000)).toEqual([
      `${PRIMARY} has failed twice in a row: it is held back for a minute`,
    ]);
    expect(story.saw(everywhere(HELD), 3_000)).toEqual([
      `after the repair, clients still get ${STANDBY} in all 3 clusters`,
    ]);
    story.did(TOKYO, 'pause', 30_000);
    story.did(PRIMARY, 'relabel', 40_000);
    expect(story.saw(everywhere(AT_REST), 61_000)).toEqual([
      `61.0 s after the repair: clients get ${PRIMARY} in all 3 clusters`,
    ]);
  });

  it('says that clients stay when another server fails, but only once all clusters know of the failure', () => {
    const story = begun();
    story.did(TOKYO, 'failure', 0);
    const known = [...entries([PRIMARY, STANDBY]), ...entries([TOKYO], FAILED)];
    expect(story.saw(serving(known, known, AT_REST), 1_000)).toEqual([]);
    expect(story.saw(serving(known, known, AT_REST), 5_000)).toEqual([]);
    expect(story.saw(everywhere(known), 6_000)).toEqual([]);
    expect(story.saw(everywhere(known), 8_000)).toEqual([
      `after the failure, clients still get ${PRIMARY} in all 3 clusters`,
    ]);
    expect(story.saw(everywhere(known), 20_000)).toEqual([]);
  });

  it('counts only the clusters whose agents run and have returned a list', () => {
    const story = begun();
    story.did(PRIMARY, 'kill', 0);
    const views = changed(serving(AT_REST, FAILED_OVER, undefined), 0, { process: 'ended', condition: 'ended' });
    expect(story.saw(views, 9_000)).toEqual([`9.0 s after the kill: clients get ${STANDBY} in 1 of 3 clusters`]);
  });

  it.each([
    ['is empty', []],
    ['has only failed servers', entries([PRIMARY], FAILED)],
  ])('names no server if the list %s', (_what, list) => {
    const story = begun();
    story.did(PRIMARY, 'failure', 0);
    expect(story.saw(everywhere(list), 700)).toEqual([
      '0.7 s after the failure: clients get no working server in all 3 clusters',
    ]);
  });
});
