import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { named, REPLICATED, Stage } from '../gossiping-mesh.ts';
import { type Behaviour, watched } from '../rig.ts';

const listOf = (stage: Stage, primary = 'r1') =>
  stage.rig.list.services({ selector: [], prefer: [{ key: 'name', value: primary }] }).services;

/** The service that a reader gets first, in each of the next seconds. */
function leaders(stage: Stage, seconds: number, primary?: string) {
  return Array.from({ length: seconds }, () => {
    stage.wait(1);
    return listOf(stage, primary)[0]?.id;
  });
}

const requestsToPrimary = ({ rig }: Stage) => rig.takeRequests()['r1'];

function cutOff(fault?: 'timeout' | 'noConnection' | 'unknown'): Stage {
  const stage = new Stage(named('r', 2), REPLICATED);
  if (fault !== undefined) stage.rig.urls['r1'] = fault;
  stage.block();
  return stage;
}

describe('last known services: in a mesh of two', () => {
  it.each(['timeout', 'noConnection'] as const)(
    'a primary whose URL gives %s goes last within 12 s, until it returns',
    (fault) => {
      const stage = cutOff(fault);
      stage.wait(11);
      expect(new Set(leaders(stage, 120))).toEqual(new Set(['r0']));
      expect(listOf(stage)).toMatchObject([{ id: 'r0' }, { id: 'r1', lastKnown: true, responds: false }]);
      stage.heal();
      stage.rig.urls['r1'] = 200;
      stage.wait(10);
      expect(listOf(stage)[0]).toEqual({ id: 'r1', url: 'https://r1.example.com', labels: { name: 'r1' } });
    },
  );

  it('a new pod of the survivor lets the lost primary lead for 6 s at most', () => {
    const stage = cutOff('timeout');
    stage.wait(60);
    stage.restart(true);
    while (stage.rig.list.joining() !== undefined) stage.wait(0.25);
    stage.wait(5);
    expect(new Set(leaders(stage, 60))).toEqual(new Set(['r0']));
  });

  it.each([undefined, 'unknown'] as const)('the primary stays first if only gossip is cut (%s)', (fault) => {
    const stage = cutOff(fault);
    expect(new Set(leaders(stage, 60))).toEqual(new Set(['r1']));
    expect(listOf(stage)[0]).toMatchObject({ lastKnown: true, responds: fault === undefined ? true : undefined });
    expect(requestsToPrimary(stage)).toBeLessThan(35);
  });

  it('a silent copy puts its own entry last, which has the URL of the lost original', () => {
    const stage = cutOff();
    stage.rig.findings.set(nodeId('r0'), { isCopy: true });
    stage.rig.urls['r0'] = 'timeout';
    expect(leaders(stage, 12, 'r0').at(-1)).toBe('r1');
  });

  it('one result moves no reader in either direction, and two do', () => {
    const results = [false, true, false, false, true, false, true, true];
    const sites = watched();
    sites.isIsolated = true;
    const replies = results.map((responds): Behaviour => (responds ? 200 : 'noConnection'));
    const leadersBefore: unknown[] = [];
    sites.urls['eu'] = () => {
      leadersBefore.push(sites.order()[0]);
      return replies.shift() ?? 200;
    };
    sites.run(30);
    expect(leadersBefore.slice(1, 9).join(' ')).toBe('eu eu eu us us us us eu');
  });
});

describe('last known services: in a larger mesh', () => {
  it('a death that peers confirm causes no request to its URL', () => {
    const stage = new Stage(named('r', 12), REPLICATED);
    for (const hasState of [true, false]) {
      stage.restart(hasState);
      stage.read(35);
    }
    // Its next turn in the round is then far off.
    while (stage.rig.takeRequests()['r5'] === undefined) stage.read(0.25);
    stage.mesh.kill('r5');
    stage.read(40);
    const requests = stage.rig.takeRequests();
    expect(requests).toHaveProperty('r6');
    expect(requests).not.toHaveProperty('r5');
  });

  it('an isolated agent checks the leader before it suspects it', () => {
    const stage = new Stage(named('r', 3));
    stage.rig.urls['r1'] = 'noConnection';
    stage.rig.status = { isolated: true };
    expect(leaders(stage, 4).at(-1)).toBe('r0');
    stage.rig.status = { isolated: false };
    stage.rig.urls['r1'] = 200;
    expect(leaders(stage, 6).at(-1)).toBe('r1');
  });

  it('eight URLs have open requests at most, the leader is checked first, and the others follow', () => {
    const names = named('r', 20);
    const stage = new Stage(names);
    for (const name of names) stage.rig.urls[name] = 'timeout';
    stage.block();
    stage.wait(60);
    stage.restart(true);
    while (stage.rig.list.joining() !== undefined) stage.wait(0.25);
    expect(leaders(stage, 7, 'r9').at(-1)).toBe('r0');
    leaders(stage, 40, 'r9');
    expect(listOf(stage).filter(({ responds }) => responds === false)).toHaveLength(19);
    expect(stage.mostOpen).toBe(8);
  });
});

function returned(): Stage {
  const stage = cutOff('noConnection');
  stage.wait(60);
  stage.heal();
  for (let step = 0; step < 100 && stage.rig.heard.get('r1')?.peerState !== 'HEALTHY'; step += 1) stage.wait(0.25);
  expect(stage.rig.heard.get('r1')).toMatchObject({ peerState: 'HEALTHY', service: { responds: false } });
  return stage;
}

describe('last known services: a lost primary whose agent returns', () => {
  it('stays last while its URL does not respond', () => {
    expect(new Set(leaders(returned(), 60))).toEqual(new Set(['r0']));
  });

  it('leads as soon as its URL responds', () => {
    const stage = returned();
    stage.rig.urls['r1'] = 200;
    expect(leaders(stage, 4).at(-1)).toBe('r1');
  });
});
