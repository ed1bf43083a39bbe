import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Checker } from '../../../../sim/checkers/checker.ts';
import { order } from '../../../../sim/checkers/order.ts';
import { Reader } from '../../../../sim/engine/reader.ts';
import { Stage } from '../../../helpers/sim/sim-stage.ts';

let stage: Stage;
let checker: Checker;

/** Lets the standby `n0` list these members for so many seconds. */
function list(ids: readonly string[], seconds: number): void {
  const services = new Map(ids.map((id) => [id, `https://${id}.example.com`]));
  stage.processOf('n0').reader = Object.create(Reader.prototype, { services: { value: services } });
  for (let passed = 0; passed < seconds; passed += 1) {
    stage.wait(1);
    checker.onStep?.(stage.step('n0'));
    checker.onCycle?.();
  }
}

describe('order: the hold of a URL that has flapped', () => {
  beforeEach(() => {
    stage = new Stage(2);
    checker = stage.checker(order);
    for (const host of stage.world.hosts.values()) {
      vi.spyOn(host, 'serves', 'get').mockReturnValue(true);
      stage.world.ingress.add(host);
    }
    for (const firewall of ['drops', 'passes', 'drops'] as const) {
      stage.world.ingress.firewall = firewall;
      list(['n1', 'n0'], 3);
    }
    stage.world.ingress.firewall = 'passes';
  });

  it('counts from the return of an entry that was missing when its URL recovered', () => {
    list(['n0'], 100);
    expect(() => list(['n0', 'n1'], 70)).not.toThrow();
    expect(() => list(['n0', 'n1'], 1)).toThrow(/it is behind the standby/);
  });

  it('is granted again after an absence that follows soon', () => {
    list(['n0', 'n1'], 30);
    list(['n0'], 5);
    expect(() => list(['n0', 'n1'], 70)).not.toThrow();
  });

  it('is not granted again after a later absence', () => {
    list(['n0', 'n1'], 60);
    list(['n1', 'n0'], 15);
    list(['n0'], 5);
    expect(() => list(['n0', 'n1'], 10)).not.toThrow();
    expect(() => list(['n0', 'n1'], 1)).toThrow(/it is behind the standby/);
  });
});
