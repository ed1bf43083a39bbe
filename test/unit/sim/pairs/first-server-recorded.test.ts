// @module-tag long
import { describe, expect, it, onTestFinished } from 'vitest';
import { violationsOf } from '../../../../sim/pairs/judge.ts';
import { play } from '../../../../sim/pairs/play.ts';
import { FirstServerRecorder } from '../../../../src/memberlist/first-server/recorder.ts';
import { OutageHistory } from '../../../../src/memberlist/outages/outages.ts';
import { replaced } from '../../../helpers/sim/sabotage/sabotage.ts';

const HOLD = '2x1:crash6@eu/inside/crash6@eu';
const ROLLOUT = '2x1:crash@eu/inside/rollout@us';

function findings(name: string): string[] {
  const own = violationsOf(play(name, 1)).filter(({ rule }) => rule === 'first server recorded');
  return [...new Set(own.map(({ what }) => what))];
}

describe('the rule "first server recorded"', () => {
  it.each([HOLD, ROLLOUT])('holds in %s', (name) => {
    expect(findings(name)).toEqual([]);
  });

  it('catches a history that overlooks a hold', () => {
    const restore = replaced(
      FirstServerRecorder.prototype,
      'record',
      (original) =>
        function (this: FirstServerRecorder, list, now) {
          const orderOf: typeof list.orderOf = (query) =>
            list.orderOf(query).toSorted((a, b) => Number(b.heldBack === true) - Number(a.heldBack === true));
          original.call(this, { ...list, orderOf }, now);
        },
    );
    onTestFinished(restore);
    expect(findings(HOLD)).toContain('the history has another first server than the list');
  });

  it('catches a new pod that does not adopt the first servers', () => {
    const restore = replaced(
      OutageHistory.prototype,
      'adopt',
      (original) =>
        function (this: OutageHistory, stored) {
          original.call(this, { ...stored, firstServers: undefined });
        },
    );
    onTestFinished(restore);
    expect(findings(ROLLOUT)).toEqual(['an adopted first server is lost']);
  });
});
