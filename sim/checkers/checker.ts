import type { Step } from '../engine/node-runner.ts';
import type { World } from '../engine/world.ts';
import type { Excuse } from '../pairs/excuses.ts';

/** The names of the invariants (docs/internals/gossip.md, "Invariants"). */
export type Invariant =
  | 'agreement'
  | 'completeness'
  | 'accuracy'
  | 'monotony'
  | 'authorship'
  | 'no ghosts'
  | 'bounds'
  | 'relaying'
  | 'directives'
  | 'whole list'
  | 'service ends'
  | 'quick drop'
  | 'order'
  | 'service lasts'
  | 'ready returns'
  | 'becomes whole'
  | 'copies'
  | 'labels';

/** A violated invariant. */
export class Violation extends Error {
  override readonly name = 'Violation';
  readonly invariant: Invariant;
  /** Virtual time, ms. */
  readonly at: number;
  /** The node that violated it. */
  readonly node: string;
  /** The member concerned, if any. */
  readonly member: string | undefined;

  constructor(invariant: Invariant, at: number, node: string, member: string | undefined, why: string) {
    const about = member === undefined ? '' : ` about ${member}`;
    super(`${invariant}: at ${(at / 1_000).toFixed(3)} s node ${node}${about}: ${why}`);
    this.invariant = invariant;
    this.at = at;
    this.node = node;
    this.member = member;
  }
}

export type Excused = ReadonlyMap<Excuse, number>;

/** Checks an invariant during a run. Each method throws a {@link Violation} if it is violated. */
export interface Checker {
  readonly invariant: Invariant;
  /** How often it has demanded the invariant so far, with no excuse that applied. */
  demands: number;
  /** How often it has found the invariant violated so far, and has let that pass with each excuse. */
  readonly excused?: Excused;
  /** Called after every step of any node. */
  onStep?(step: Step): void;
  /** Called once per gossip interval of virtual time. */
  onCycle?(): void;
  /** Called after all faults have ended and the mesh has had time to settle. */
  onSettled?(): void;
}

/** Adds up the excuses that the checkers of a run have needed. */
export function excusedBy(checkers: readonly Checker[]): Excused {
  const sums = new Map<Excuse, number>();
  for (const { excused = [] } of checkers) {
    for (const [excuse, count] of excused) sums.set(excuse, (sums.get(excuse) ?? 0) + count);
  }
  return sums;
}

/** Creates a checker for one run. */
export type CheckerFactory = (world: World) => Checker;
