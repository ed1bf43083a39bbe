import type { World } from '../engine/world.ts';

/** Number of checks within the time limit. It determines the precision of the result. */
const LOOKS = 40;

/** The result of a check: the condition is true, is not true yet, or can no longer be evaluated. */
export type Finding =
  { readonly is: 'so' } | { readonly is: 'not yet'; readonly seen: string } | { readonly is: 'void' };

export const SO: Finding = { is: 'so' };
export const VOID: Finding = { is: 'void' };
export const notYet = (seen: string): Finding => ({ is: 'not yet', seen });

/**
 * A condition that must become true within a time limit. It is checked repeatedly. The checks do not affect the run.
 */
export class Trial {
  readonly subject: string;
  /** The time between two checks, ms. */
  readonly stepMs: number;
  /** How long it took, ms, or undefined if the condition has not become true. */
  took: number | undefined;
  /** What was observed instead when the time limit was reached. */
  failure: string | undefined;
  /** Whether later events have made the condition meaningless. */
  isVoid = false;

  constructor(world: World, subject: string, within: number, look: () => Finding) {
    this.subject = subject;
    const since = world.now;
    this.stepMs = within / LOOKS;
    const again = (count: number): void => {
      const finding = look();
      if (finding.is === 'so') this.took = world.now - since;
      else if (finding.is === 'void') this.isVoid = true;
      else if (count >= LOOKS) this.failure = finding.seen;
      else world.at(since + (count + 1) * this.stepMs, () => again(count + 1));
    };
    again(0);
  }
}
