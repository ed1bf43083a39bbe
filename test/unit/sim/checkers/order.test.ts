import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Checker } from '../../../../sim/checkers/checker.ts';
import { order } from '../../../../sim/checkers/order.ts';
import { COPY_URL } from '../../../../sim/engine/identity.ts';
import { Reader } from '../../../../sim/engine/reader.ts';
import { Stage } from '../../../helpers/sim/sim-stage.ts';

let stage: Stage;
let checker: Checker;

/** Lets the standby `n0` list these members for so many seconds. */
function list(ids: readonly string[], seconds: number, urls: Readonly<Record<string, string>> = {}): void {
  const services = new Map(ids.map((id) => [id, urls[id] ?? `https://${id}.example.com`]));
  stage.processOf('n0').reader = Object.create(Reader.prototype, { services: { value: services } });
  for (let passed = 0; passed < seconds; passed += 1) {
    stage.wait(1);
    checker.onStep?.(stage.step('n0'));
    checker.onCycle?.();
  }
}

beforeEach(() => {
  stage = new Stage(2);
  checker = stage.checker(order);
  for (const host of stage.world.hosts.values()) {
    vi.spyOn(host, 'serves', 'get').mockReturnValue(true);
    stage.world.ingress.add(host);
  }
});

describe('order: the hold of a URL that has flapped', () => {
  beforeEach(() => {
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

describe('order: the hold of a member that has a copy', () => {
  beforeEach(() => {
    stage.add('copy', 'n1').sidecar = { site: 'copy' };
    list(['n1', 'n0'], 100);
  });

  it("is excused and counted for a minute after the copy's URL was listed", () => {
    list(['n1', 'n0'], 5, { n1: COPY_URL });
    list(['n0', 'n1'], 70);
    expect(checker.excused).toEqual(new Map([['heldForCopy', 60]]));
    expect(() => list(['n0', 'n1'], 1)).toThrow(/it is behind the standby/);
  });

  it("is not excused if the copy's URL was never listed", () => {
    list(['n0'], 5);
    list(['n0', 'n1'], 10);
    expect(() => list(['n0', 'n1'], 1)).toThrow(/it is behind the standby/);
  });
});
