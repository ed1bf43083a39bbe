import * as fc from 'fast-check';
import type { Action, Timed } from '../faults/action.ts';
import type { FuzzCase } from './case.ts';

/** Directives are published until this long after the last fault, ms. */
const AFTER_FAULTS_MS = 10_000;

/**
 * Adds to a case what happens to directives: they are published, hosts get other keys, and mostly one member forges
 * them.
 */
export function withDirectives(cases: fc.Arbitrary<FuzzCase>): fc.Arbitrary<FuzzCase> {
  const host = fc.nat({ max: 9_999 });
  const publish = fc.record({
    kind: fc.constant('publish'),
    host,
    blocks: fc.constantFrom(0, 0, 1, 3, 300),
    key: fc.constantFrom('a', 'a', 'a', 'b'),
  });
  const trust = fc.record({ kind: fc.constant('trust'), host, keys: fc.subarray(['a', 'b'] as const) });
  const step = fc.record({
    percent: fc.nat({ max: 100 }),
    action: fc.oneof({ weight: 2, arbitrary: publish }, { weight: 1, arbitrary: trust }),
  });
  const steps = fc.array(step, { maxLength: 12, size: 'max' });
  return fc.tuple(cases, steps, fc.option(host)).map(([{ actions, ...mesh }, drawn, forger]) => {
    const end = (actions.at(-1)?.at ?? 0) + AFTER_FAULTS_MS;
    const name = (index: number): string => `n${index % mesh.nodes}`;
    const added = drawn.map(({ percent, action }): Timed => {
      const named: Action = { ...action, host: name(action.host) };
      return { at: Math.floor((end * percent) / 100), action: named };
    });
    if (forger !== null) added.push({ at: 0, action: { kind: 'forge', host: name(forger) } });
    return Object.assign(mesh, { actions: [...actions, ...added].toSorted((a, b) => a.at - b.at) });
  });
}
