import { beforeEach, describe, expect, it } from 'vitest';
import type { Checker } from '../../../../sim/checkers/checker.ts';
import { noGhosts } from '../../../../sim/checkers/ghosts.ts';
import type { Step } from '../../../../sim/engine/node-runner.ts';
import { Stage } from '../../../helpers/sim/sim-stage.ts';

let stage: Stage;
let checker: Checker;

const check = (step: Step): void => checker.onStep?.(step);
const heal = (): void => stage.world.changeNetwork((network) => network.heal());

describe('no ghosts', () => {
  beforeEach(() => {
    stage = new Stage(3);
    checker = stage.checker(noGhosts);
    stage.wait(100);
  });

  it('accepts the return of a member with a newer version', () => {
    check(stage.change('n0', 'n1', { version: 1, state: 'DEAD' }));
    expect(() => check(stage.change('n0', 'n1', { version: 2 }))).not.toThrow();
  });

  it.each([
    ['died', false],
    ['left', true],
  ] as const)('rejects the return of a member that %s with the same version, even if it runs', (how, left) => {
    check(stage.change('n0', 'n1', { version: 1, state: 'DEAD', left }));
    check(stage.change('n0', 'n1', undefined));
    const again = stage.change('n0', 'n1', { version: 1 });
    expect(() => check(again)).toThrow(
      new RegExp(`^no ghosts: .* node n0 about n1: it ${how} at version 1 and is shown HEALTHY`),
    );
  });

  it('accepts the end of a local verdict, but not 16 s after the crash of the member', () => {
    const setLocalVerdict = (): void => {
      stage.setRecord('n0', 'n1');
      stage.core('n0').verdicts.set('n1', 'DEAD');
      check(stage.step('n0', [stage.changed('n0', 'n1')]));
      stage.core('n0').verdicts.delete('n1');
    };
    setLocalVerdict();
    expect(() => check(stage.change('n0', 'n1', {}))).not.toThrow();
    stage.world.crash('n1');
    setLocalVerdict();
    stage.wait(15);
    expect(() => check(stage.change('n0', 'n1', {}))).not.toThrow();
    setLocalVerdict();
    stage.wait(1);
    expect(() => check(stage.change('n0', 'n1', {}))).toThrow(/found dead/);
    stage.world.host('n2').since = stage.world.now;
    expect(() => check(stage.change('n0', 'n1', {}))).not.toThrow();
  });

  it.each([
    ['n2', 'HEALTHY', 32],
    ['n2', 'DEAD', 16],
    ['n0', 'HEALTHY', 16],
  ] as const)('with %s on the fixed schedule, where the member is %s, allows %i s', (fixed, state, seconds) => {
    const endLocalVerdict = (): void => {
      stage.core('n0').verdicts.set('n1', 'DEAD');
      check(stage.step('n0', [stage.changed('n0', 'n1')]));
      stage.core('n0').verdicts.delete('n1');
      check(stage.change('n0', 'n1', {}));
    };
    stage.processOf(fixed).hasFixedSchedule = true;
    stage.setRecord(fixed, 'n1', { state });
    stage.world.crash('n1');
    stage.wait(seconds - 1);
    expect(endLocalVerdict).not.toThrow();
    stage.wait(1);
    expect(endLocalVerdict).toThrow(/found dead/);
  });

  it('rejects a member that a new node shows HEALTHY 60 s after its crash', () => {
    stage.world.crash('n1');
    stage.wait(59);
    stage.add('x');
    expect(() => check(stage.change('x', 'n1', {}))).not.toThrow();
    stage.wait(1);
    expect(() => check(stage.change('x', 'n1', {}))).toThrow(/gone for long/);
    // As a node does with the members of its snapshot.
    stage.setRecord('x', 'n1');
    stage.core('x').verdicts.set('n1', 'SUSPECTED_DEAD');
    expect(() => check(stage.step('x', [stage.changed('x', 'n1')]))).not.toThrow();
    stage.core('x').verdicts.delete('n1');
    heal();
    expect(() => check(stage.change('x', 'n1', {}))).not.toThrow();
  });

  it('accepts an old record at a node that has just resumed', () => {
    stage.add('x');
    stage.world.crash('n1');
    stage.wait(80);
    // As after a resume.
    stage.world.host('x').since = stage.world.now;
    expect(() => check(stage.change('x', 'n1', {}))).not.toThrow();
    stage.wait(61);
    expect(() => check(stage.change('x', 'n1', {}))).toThrow(/gone for long/);
  });
});
