/** For tests that set the marks of a failed URL, a lost contact or a hold themselves, and play no requests. */
import { PLACES, placeOf } from '../../../src/memberlist/services/place.ts';
import { offers, type Row, withRecord } from '../../../src/memberlist/services/row.ts';
import type { SourceMember } from '../../../src/memberlist/verdict/source-member.ts';

function placementOf(member: SourceMember) {
  const isLastKnown = member.lastKnown === true;
  return placeOf({
    member,
    isLastKnown,
    isOffered: offers(member, isLastKnown),
    isUntested: false,
    isHeld: member.listing === 'heldBack',
    fault: member.responds === false ? { outcome: 'timeout' } : undefined,
  });
}

export const hasMarks = ({ lastKnown, responds, listing }: SourceMember) =>
  (lastKnown ?? responds ?? listing) !== undefined;

export const outageOf = (member: SourceMember) => placementOf(member).outage;

/** Adds the listing that follows from the table. */
export function placed(member: SourceMember): SourceMember {
  return { ...member, listing: PLACES[placementOf(member).place].listing };
}

export function rowOf(member: SourceMember): Row {
  const { place } = placementOf(member);
  const listedUrl = place === 'out' ? undefined : member.decoded.serviceUrl;
  return { ...withRecord(undefined, member), place, listedUrl, marks: placed(member) };
}
