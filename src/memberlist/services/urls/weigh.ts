/** What a reply that is no success does to the health of its URL. These rules have no state. */
import type { Failure } from './failure-run.ts';
import { type Doubt, type Finding, failsAtRest, failsInDoubt, isOutOfContact, isSilence } from './findings.ts';

/** What is known of a failed probe by itself. */
export interface ProbeFacts {
  readonly finding: Finding;
  /** The doubt at the start of the probe, and now. */
  readonly doubtAtStart: Doubt;
  readonly doubt: Doubt;
  /** Whether a doubt has shortened the probe's time limit. */
  readonly isShort: boolean;
  /** Whether the URL is expected to do better: it has worked, the reply is a plain failure, or it confirms a hint. */
  readonly shouldWork: boolean;
  /** Whether no old firewall explains a silence. */
  readonly isReached: boolean;
}

/** What is known of it beside the earlier probes, and beside the other URLs. */
export interface Facts extends ProbeFacts {
  /** Whether the URL has a fault, or its member has returned and no probe has succeeded since. */
  readonly isDownOrUntested: boolean;
  /** Whether the probe before it has failed during a doubt too. */
  readonly isSecondInDoubt: boolean;
  /** Whether the probe was for the member's first question in a while, and that question is still open. */
  readonly isDecisive: boolean;
  /** Whether enough probes have failed in a row for a fault at rest. */
  readonly isRunComplete: boolean;
  /** Whether a URL responds that would be silent too if this agent's own network were to blame. */
  readonly hasWitness: boolean;
  /** Whether the other sites have yet to show if they return the same new status. */
  readonly awaitsOthers: boolean;
  /** Whether only the member's hint says that the URL has ever worked. */
  readonly restsOnHint: boolean;
}

/**
 * A `fault` begins or goes on. A `stumble` is not enough for one, but interrupts a recovery. With `nothing` a fault
 * stays as it is, and with `lapse` it ends if it has rested on a doubt that is over.
 */
export type Result = 'fault' | 'stumble' | 'nothing' | 'lapse';

/** The first line that applies decides. */
const RULES: readonly (readonly [Result, (facts: Facts) => boolean])[] = [
  // Something else speaks against the member already, so two failures are enough.
  ['fault', (facts) => countsInDoubt(facts) && facts.isSecondInDoubt],
  // The member's own check has not passed either for as long as the probe took.
  ['fault', (facts) => countsInDoubt(facts) && facts.finding === 'timeout' && facts.isDecisive],
  // A URL that has failed, or whose member was out until just now, needs no second failure.
  ['fault', (facts) => facts.isDownOrUntested && (countsInDoubt(facts) || isFirm(facts))],
  // Without a doubt it takes a whole run. A status that all sites begin to return is a new version, not a fault.
  ['fault', (facts) => isFirm(facts) && facts.isRunComplete && !facts.awaitsOthers],
  // More of these would make a fault.
  ['stumble', (facts) => countsInDoubt(facts) || mayCountAtRest(facts)],
  // Whatever responds for a site that may be gone is no sign of its life.
  ['nothing', ({ doubt }) => isOutOfContact(doubt)],
  // The request has not reached the server.
  ['nothing', ({ finding }) => finding === 'rateLimit'],
  // The member will say when its URL works again.
  ['nothing', ({ restsOnHint }) => restsOnHint],
];

export function weigh(facts: Facts): Result {
  return RULES.find(([, applies]) => applies(facts))?.[0] ?? 'lapse';
}

/** How the probe counts in its run of failures. */
export function failureOf(facts: ProbeFacts): Omit<Failure, 'startedAt'> {
  return { countsInDoubt: countsInDoubt(facts), countsAtRest: countsAtRest(facts), isSilent: isSilence(facts.finding) };
}

/** Whether more failures like this one would make a fault without any doubt. */
export function mayCountAtRest(facts: Facts): boolean {
  return isUnexpected(facts) && (!isSilence(facts.finding) || facts.hasWitness);
}

/** Whether the failure counts without any doubt. A single silence never does, because a packet may have been lost. */
export function isFirm(facts: Facts): boolean {
  return countsAtRest(facts) && mayCountAtRest(facts) && (!isSilence(facts.finding) || facts.isRunComplete);
}

function isUnexpected({ finding, shouldWork, isReached }: ProbeFacts): boolean {
  return failsAtRest(finding) && shouldWork && (isReached || !isSilence(finding));
}

function countsAtRest(facts: ProbeFacts): boolean {
  return isUnexpected(facts) && !(facts.finding === 'timeout' && facts.isShort);
}

/** The doubt may have changed during the probe. A failure must count under both. */
function countsInDoubt({ finding, doubtAtStart, doubt, isReached }: ProbeFacts): boolean {
  return [doubtAtStart, doubt].every((each) => failsInDoubt(finding, each, isReached));
}
