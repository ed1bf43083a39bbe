// @module-tag long
import { describe, expect, it } from 'vitest';
import { lists } from '../../../../sim/checkers/service.ts';
import { nodeId } from '../../../../src/base/brands.ts';
import { play } from '../../../helpers/sim/sim-scenario.ts';

const seeds = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);

const THREE_PODS = 'nodes 3; network wan; at 1s replica app1 app2 app3; at 3s service app1 app2 app3 ready';
/** Two members, so that nobody can probe for another. */
const TWO_CLUSTERS =
  'nodes 1; network wan; at 1s restart n0 as no-relay; at 2s replica app1 app2 web1 web2 web3; at 15s leave n0';

/** The violations and failed expectations of a scenario with several seeds. */
function problemsOf(text: string, runs: number): readonly string[] {
  return seeds(runs).flatMap((seed) => {
    const { violations, failed } = play(text, { seed });
    return [...violations, ...failed.map(({ seen }) => seen)].map((problem) => `seed ${seed}: ${problem}`);
  });
}

/** The times from 10 s on at which other members have shown the service of `app` as READY, or have not. */
function timesOf(text: string, isReady: boolean): readonly number[] {
  const times: number[] = [];
  for (const seed of seeds(12)) {
    const { violations } = play(text, {
      seed,
      onStep({ at, host }) {
        if (at > 10_000 && !host.isReplica && lists(host, nodeId('app')) === isReady) times.push(at);
      },
    });
    expect(violations).toEqual([]);
  }
  return times;
}

describe('the service of replicas', () => {
  // A check notices a failing server up to 2 s later.
  it.each([
    [20, 'the only pod is replaced by a bad one', 'at 8s leave app2 app3; at 30s replica app4; at 30s leave app1'],
    [18, 'the last working server fails', 'at 8s service app2 app3 failing; at 30s service app1 unknown'],
    [20, 'the last working pod is killed', 'at 8s service app2 app3 failing; at 30s crash app1'],
  ])('is not READY %i s after %s', (seconds, _, steps) => {
    const last = Math.max(...timesOf(`${THREE_PODS}; run 55s; ${steps}`, true));
    expect(last).toBeGreaterThan(30_000);
    expect(last).toBeLessThan(30_000 + 1_000 * seconds);
  });

  it.each([
    ['one bad pod of three', 'at 8s service app2 unknown; at 40s service app2 failing'],
    [
      'all servers without a pass for 9 s',
      'at 20s service app1 app2 app3 unknown; at 29s service app1 app2 app3 ready',
    ],
    [
      'a rollout',
      'each 12s from 12s replica app4 app5 app6; each 12s from 22s service app4 app5 app6 ready; each 12s from 23s leave app1 app2 app3',
    ],
  ])('has no gap with %s', (_, steps) => {
    expect(timesOf(`${THREE_PODS}; run 60s; ${steps}`, false)).toEqual([]);
  });
});

describe('the labels of replicas change once', () => {
  const rollout = 'run 35s; at 20s replica app4; at 20s relabel app4; expect relabelled app1 at most 1';

  it('beside a failing pod', () => {
    expect(problemsOf(`${THREE_PODS}; at 8s service app2 failing; ${rollout}`, 40)).toEqual([]);
  });

  it('if an old pod publishes a change before it hears of the new one', () => {
    expect(
      problemsOf(`nodes 3; network wan; at 1s replica app1; at 20400ms service app1 ready; ${rollout}`, 10),
    ).toEqual([]);
  });
});

describe('a cluster behind a balancer', () => {
  it.each(['crash app1 with machine', 'refuse app1', 'pause app1'])('is never DEAD after "%s"', (step) => {
    expect(problemsOf(`${TWO_CLUSTERS}; run 60s; at 30s ${step}; expect never dead app1`, 40)).toEqual([]);
  });

  it.each(['crash app1 app2 app3', 'crash app1 app2 app3 with machine'])('is DEAD in time after "%s"', (step) => {
    expect(problemsOf(`${THREE_PODS}; run 35s; at 20s ${step}; expect dead app3 within 10s`, 10)).toEqual([]);
  });
});

describe('a new node marks a list that lacks the members which its informant withholds', () => {
  it.each([
    ['a sibling', 'at 1s replica app1; at 45s replica app2'],
    ['a sibling, if the dead member is the bootstrap node', 'join n2; at 1s replica app1; at 45s replica app2'],
  ])('%s', (_, steps) => {
    expect(problemsOf(`nodes 3; run 70s; ${steps}; at 8s crash n2; at 25s partition n0 n1 | app1 app2`, 10)).toEqual(
      [],
    );
  });

  it('another member', () => {
    expect(problemsOf('nodes 3; run 70s; at 25s partition n1 n2 | n0 new1; at 45s join new1', 5)).toEqual([]);
  });
});
