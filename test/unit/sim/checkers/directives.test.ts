import { describe, expect, it } from 'vitest';
import { directives } from '../../../../sim/checkers/directives.ts';
import { Forger } from '../../../../sim/engine/forger.ts';
import { seededRandom } from '../../../../src/base/random.ts';
import { Stage } from '../../../helpers/sim/sim-stage.ts';

/** Runs the final check `age` ms after only n0 has got a directive. */
function settleAfter(age: number, hasForger: boolean): void {
  const stage = new Stage(3);
  const { world } = stage;
  const checker = stage.checker(directives);
  for (const name of ['n0', 'n1']) world.host(name).policyKeys = stage.processOf(name).policyKeys = ['a'];
  if (hasForger) world.host('n2').forger = new Forger(world.authors, seededRandom(1));
  const policy = { kind: 'policy', name: '', version: 1, content: new Uint8Array(), signer: 'a' };
  stage.core('n0').directives.add(world.authors.sign(policy, 'default'));
  checker.onStep?.(stage.step('n0'));
  world.runUntil(world.now + age);
  checker.onSettled?.();
}

describe('the checker of directives', () => {
  it('rejects an older directive in place of a newer one', () => {
    const stage = new Stage(1);
    const checker = stage.checker(directives);
    stage.processOf('n0').policyKeys = ['a'];
    const hold = (version: number): void => {
      const held = stage.core('n0').directives;
      held.keepSigners([]);
      held.add(
        stage.world.authors.sign(
          { kind: 'policy', name: '', version, content: new Uint8Array(), signer: 'a' },
          'default',
        ),
      );
      checker.onStep?.(stage.step('n0'));
    };
    hold(1);
    hold(2);
    expect(() => hold(1)).toThrow('version 2 was lost or replaced by an older one');
  });

  it('demands a directive of all nodes at once, but in a mesh with a forger only 25 cycles after its arrival', () => {
    const lacking = 'it lacks version 1, which n0 holds';
    expect(() => settleAfter(0, false)).toThrow(lacking);
    expect(() => settleAfter(24_000, true)).not.toThrow();
    expect(() => settleAfter(25_000, true)).toThrow(lacking);
  });
});
