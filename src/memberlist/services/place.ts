/** The table that decides whether `/services` has a member, and where (docs/internals/services.md, "The table"). */
import { lastResortGrade } from '../../base/service-causes.ts';
import { contactCause, lostCause, type Observations, serviceCause } from '../outages/causes.ts';
import type { Condition } from '../outages/timeline.ts';
import type { Listing } from '../verdict/listing.ts';
import { hasCheckedService } from '../verdict/service.ts';
import type { SourceMember } from '../verdict/source-member.ts';

/**
 * The places in `/services`. Each has its `rank` in the order, the lowest first, and the `listing` from which the marks
 * and the category follow. A server that has just failed may be back sooner than a lost site.
 */
export const PLACES = {
  preferred: { rank: 1, listing: 'working' },
  // This place lasts only until the next reply, which is not worth a warning.
  untested: { rank: 2, listing: 'working' },
  heldBack: { rank: 2, listing: 'heldBack' },
  lastResort: { rank: 3, listing: 'lastResort' },
  failedLastResort: { rank: 4, listing: 'lastResort' },
  failed: { rank: 4, listing: 'last' },
  lost: { rank: 5, listing: 'last' },
  out: { rank: 6, listing: 'out' },
} as const satisfies Record<string, { readonly rank: number; readonly listing: Listing }>;
export type Place = keyof typeof PLACES;

/** What the table knows of a member. */
export interface Standing extends Observations {
  readonly member: SourceMember;
  /** Whether its record has a `READY` that counts, and a valid URL. */
  readonly isOffered: boolean;
  /** Whether that record counts only because this agent cannot get a later one. */
  readonly isLastKnown: boolean;
  /** Whether its URL has had no success since its return. */
  readonly isUntested: boolean;
  /** Whether it has failed twice in a row, and has not worked for long enough since. */
  readonly isHeld: boolean;
}

export interface Line {
  readonly when: (standing: Standing) => boolean;
  readonly place: Place;
  /** What the history records, and all views give as the cause. Without it, the member has no outage. */
  readonly outage?: (standing: Standing) => Condition;
}

/** The first line that applies decides. */
export const TABLE: readonly Line[] = [
  { when: (each) => works(each) && each.isUntested, place: 'untested' },
  { when: (each) => works(each) && each.isHeld, place: 'heldBack' },
  { when: works, place: 'preferred' },
  {
    when: ({ member }) => member.decoded.serviceMaintenance !== undefined,
    place: 'out',
    outage: ({ member }) => ({ kind: 'maintenance', cause: member.decoded.serviceMaintenance ?? '' }),
  },
  // A member without a server or without a check has nothing that could fail, except its agent.
  { when: ({ member }) => !hasCheckedService(member) && member.state !== 'DEAD', place: 'out' },
  {
    when: ({ member }) => member.left,
    place: 'out',
    outage: () => ({ kind: 'stopped', cause: 'its agent was shut down' }),
  },
  // Nobody can confirm the loss, and this agent's own network may be to blame.
  {
    when: ({ isOffered, isLastKnown }) => isOffered && isLastKnown,
    place: 'lost',
    outage: (each) => (each.member.isLocal ? ofService(each) : lostCause(each)),
  },
  {
    when: ({ member }) => member.state === 'DEAD' || member.unconfirmed === true,
    place: 'out',
    outage: ({ member }) => contactCause(member),
  },
  // The member's check passes, so the URL may fail only from here.
  { when: ({ isOffered }) => isOffered, place: 'failed', outage: ofService },
  { when: (each) => mayStillServe(each) && each.fault !== undefined, place: 'failedLastResort', outage: ofService },
  { when: mayStillServe, place: 'lastResort', outage: ofService },
];

const OTHERWISE: Omit<Line, 'when'> = { place: 'out', outage: ofService };

export interface Placement {
  readonly place: Place;
  readonly outage: Condition | undefined;
}

export function placeOf(standing: Standing): Placement {
  const { place, outage } = TABLE.find(({ when }) => when(standing)) ?? OTHERWISE;
  return { place, outage: outage?.(standing) };
}

function works({ isOffered, fault }: Standing): boolean {
  return isOffered && fault === undefined;
}

/**
 * Whether a member fails only its public check, or its check only times out. Both can happen in all clusters at once
 * while users are served.
 */
function mayStillServe({ member: { decoded } }: Standing): boolean {
  return lastResortGrade(decoded) > 0 && URL.canParse(decoded.serviceUrl ?? '');
}

function ofService(standing: Standing): Condition {
  return serviceCause(standing.member, standing);
}
