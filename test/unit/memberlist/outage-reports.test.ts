import { describe, expect, it } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../src/base/brands.ts';
import { outageOf } from '../../../src/memberlist/outage-causes.ts';
import { OutageRecorder } from '../../../src/memberlist/outage-recorder.ts';
import { OutageHistory } from '../../../src/memberlist/outages.ts';
import type { OutageEntry } from '../../../src/platform/observability/journal.ts';
import { member, NOON } from '../http/fixture.ts';

const EU = nodeId('eu');
const STATES = {
  works: member(EU),
  dead: member(EU, { state: 'DEAD' }),
  left: member(EU, { state: 'DEAD', left: true }),
  unreachable: member(EU, { unreachable: true, lastError: 'connection refused' }),
  removed: undefined,
};

function observer() {
  const reports: OutageEntry[] = [];
  const recorder = new OutageRecorder(new OutageHistory(1_000), (entry) => reports.push(entry));
  let now = 0;
  const see = (state: keyof typeof STATES, seconds: number) => {
    for (let second = 0; second < seconds; second += 1, now += 1_000) {
      recorder.advance({ monotonic: millis(now), wall: unixMillis(NOON + now) });
      recorder.note(new Set(second === 0 ? [EU] : []), () => STATES[state], outageOf);
    }
  };
  see('works', 10);
  return { see, reports };
}

describe('the reports of outages', () => {
  it('have the start and the end of a short outage, and of a second one within a minute', () => {
    const { see, reports } = observer();
    for (const seconds of [4, 7]) {
      see('dead', seconds);
      see('works', 10);
    }
    const about = { id: 'eu', outage: 'failure', cause: 'its agent did not respond' };
    expect(reports).toEqual([
      { ...about, kind: 'outageBegan' },
      { ...about, kind: 'outageEnded', seconds: 4 },
      { ...about, kind: 'outageBegan' },
      { ...about, kind: 'outageEnded', seconds: 7 },
    ]);
  });

  it('tell a planned stop from a failure', () => {
    const { see, reports } = observer();
    see('left', 5);
    expect(reports).toMatchObject([{ kind: 'outageBegan', outage: 'stopped' }]);
  });

  it('have the time in which a member was unreachable', () => {
    const { see, reports } = observer();
    see('unreachable', 20);
    see('works', 10);
    expect(reports).toEqual([
      { id: 'eu', kind: 'unreachable', cause: 'connection refused' },
      { id: 'eu', kind: 'unreachableEnded', cause: 'connection refused', seconds: 20 },
    ]);
  });

  it('are bounded for a member that flaps, and account for every outage', () => {
    const { see, reports } = observer();
    for (let round = 0; round < 360; round += 1) for (const state of ['dead', 'works'] as const) see(state, 5);
    see('works', 1_300);
    expect(reports.length).toBeLessThanOrEqual(7 * 10 + 1);
    const ended = reports.filter(({ kind }) => kind === 'outageEnded').length;
    expect(reports.reduce((sum, { suppressed = 0 }) => sum + suppressed, ended)).toBe(360);
  });

  it('end with the removal of a member', () => {
    const { see, reports } = observer();
    see('dead', 10);
    see('removed', 700);
    expect(reports.map(({ kind }) => kind)).toEqual(['outageBegan']);
  });
});
