// @module-tag long
import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../../src/base/brands.ts';
import { serviceOf } from '../../../../src/memberlist/verdict/service.ts';
import { validMetadataOf } from '../../../../src/wire/metadata.ts';
import { play } from '../../../helpers/sim/sim-scenario.ts';

const N0 = nodeId('n0');

/**
 * What the successor of a pod shows of n0 in turn, which was lost with a ready service, and the second in which it
 * first lists it.
 */
function shownBySuccessor(state: string): { readonly shown: readonly string[]; readonly from: number | undefined } {
  const shown = new Map<string, number>();
  const steps = `at 1s service n0 ready; at 2s replica app1 with state; at 9s crash n0 app1; at 10s replica app2 ${state}`;
  play(`nodes 1; run 45s; ${steps}`, {
    onStep({ at, host, life }) {
      const view = life.core.member(N0, host.clock.read(at).wall);
      const decoded = view && validMetadataOf(view.metadata);
      if (view === undefined || decoded === undefined) return;
      const status = serviceOf({ ...view, decoded })?.status;
      const text = `${view.state} ${status}`;
      if (host.name === 'app2' && !shown.has(text)) shown.set(text, Math.round(at / 1_000));
    },
  });
  return { shown: [...shown.keys()], from: [...shown.values()][0] };
}

describe('a simulated pod', () => {
  const shown = ['SUSPECTED_DEAD UNKNOWN', 'DEAD UNKNOWN'];

  it('knows nobody without stored state', () => {
    expect(shownBySuccessor('').shown).toEqual([]);
  });

  it('lists the members that its predecessor has stored, and never their service as READY', () => {
    expect(shownBySuccessor('with state')).toEqual({ shown, from: 15 });
  });

  it('does the same after a late read', () => {
    expect(shownBySuccessor('with state after 8s')).toEqual({ shown, from: 23 });
  });
});
