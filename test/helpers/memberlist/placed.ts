/** For tests that set the marks of a failed URL, a lost contact or a hold themselves, and play no requests. */
import { placeOf } from '../../../src/memberlist/services/place.ts';
import { offers, type Row, withRecord } from '../../../src/memberlist/services/row.ts';
import type { SourceMember } from '../../../src/memberlist/verdict/source-member.ts';

function placementOf(member: SourceMember) {
  const isLastKnown = member.lastKnown !== undefined;
  const hasFault = member.failsUrlTest === true || member.lastKnown?.responds === false;
  return placeOf({
    member,
    isLastKnown,
    isOffered: offers(member, isLastKnown),
    isOnProbation: member.heldBack === true,
    fault: hasFault ? { outcome: 'timeout' } : undefined,
  });
}

export const hasMarks = ({ lastKnown, failsUrlTest, heldBack }: SourceMember) =>
  (lastKnown ?? failsUrlTest ?? heldBack) !== undefined;

export const outageOf = (member: SourceMember) => placementOf(member).outage;

/** Adds the mark that follows from the table. */
export function placed(member: SourceMember): SourceMember {
  return placementOf(member).isLastResort ? { ...member, isLastResort: true } : member;
}

export function rowOf(member: SourceMember): Row {
  const { place } = placementOf(member);
  const listedUrl = place === 'out' ? undefined : member.decoded.serviceUrl;
  return { ...withRecord(undefined, member), place, listedUrl, marks: placed(member) };
}
