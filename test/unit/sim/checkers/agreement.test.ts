import { beforeEach, describe, expect, it } from 'vitest';
import { agreement } from '../../../../sim/checkers/agreement.ts';
import type { Checker } from '../../../../sim/checkers/checker.ts';
import { Stage } from '../../../helpers/sim/sim-stage.ts';

let stage: Stage;
let checker: Checker;

const settled = (): void => checker.onSettled?.();

describe('agreement', () => {
  beforeEach(() => {
    stage = new Stage(3);
    checker = stage.checker(agreement);
  });

  it('accepts equal records, and a crashed member shown DEAD', () => {
    stage.setRecord('n0', 'gone', { state: 'DEAD' });
    expect(settled).not.toThrow();
  });

  it('rejects a live member that is missing, SUSPECTED_DEAD, or held at another version', () => {
    stage.core('n1').held.delete('n2');
    expect(settled).toThrow(/^agreement: .* node n1 about n2: it lives and is shown nowhere/);
    stage.setRecord('n1', 'n2', { state: 'SUSPECTED_DEAD' });
    expect(settled).toThrow(/shown SUSPECTED_DEAD/);
    stage.setRecord('n1', 'n2', { version: 2 });
    expect(settled).toThrow(/version 2 is held, the member is at 1/);
  });

  it('rejects two contents of one version', () => {
    stage.setRecord('n1', 'n2', { metadata: 'other' });
    expect(settled).toThrow(/contents differ/);
  });

  it('rejects two contents of one version of a dead member', () => {
    stage.world.crash('n2');
    stage.setRecord('n0', 'n2', { state: 'DEAD' });
    stage.setRecord('n1', 'n2', { state: 'DEAD', version: 2, address: 'elsewhere:1' });
    expect(settled).not.toThrow();
    stage.setRecord('n1', 'n2', { state: 'DEAD', address: 'elsewhere:1' });
    expect(settled).toThrow(/n1 about n2: version 1 is held with another content than n0 holds/);
  });

  it('rejects a member that does not run and is not shown DEAD', () => {
    stage.setRecord('n0', 'gone', { state: 'SUSPECTED_DEAD' });
    expect(settled).toThrow(/n0 about gone: no such node runs/);
  });
});
