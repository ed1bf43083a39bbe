/** All that the reader holds of one member. A row is never changed, but replaced. */
import { hasServiceDoubt, shownService, withMaintenance } from '../../base/metadata.ts';
import type { Account } from '../outages/account.ts';
import type { SourceMember } from '../verdict/source-member.ts';
import { type Contact, isKept, isUnreachable } from './contact.ts';
import { type Hold, released, STARTING } from './hold.ts';
import type { Place } from './place.ts';
import { mayBeOutdated, type Presence, readySinceOf } from './presence.ts';
import type { Doubt } from './urls/findings.ts';
import type { UrlKnowledge } from './urls/knowledge.ts';
import type { UrlOwner } from './urls/owner.ts';
import type { Prober } from './urls/prober.ts';
import type { Viewpoint } from './viewpoint.ts';

/**
 * Whether a member's failure may be that of this agent's uplink. A member is `unproven` if its URL has failed while
 * several were lost. That lasts until the failure ends or is proven, because the members return one after the other.
 */
export type Blame = 'member' | 'uplink' | 'unproven';

type Mark =
  'listing' | 'lastKnown' | 'responds' | 'failsAtGateway' | 'neverWorked' | 'neverWorkedCause' | 'isUnjudged' | 'cause';

export interface Row extends Account {
  readonly record: SourceMember;
  /** The reason of a maintenance that an administrator has signed for the member. */
  readonly signedMaintenance?: string | undefined;
  /** The message with which a single agent doubts its `READY`, or did until its latest record withdrew both. */
  readonly warning?: string | undefined;
  /** The `since` of its last `READY`, even if that was withdrawn. A new pod can inherit it from a stored state. */
  readonly lastReadySince?: number | undefined;
  readonly presence: Presence;
  readonly contact: Contact;
  readonly blame: Blame;
  readonly hold: Hold;
  /** The member as the prober knows it. */
  readonly owner?: UrlOwner | undefined;
  readonly place: Place;
  /** The URL that `/services` has. It is undefined if the place is `out`. */
  readonly listedUrl?: string | undefined;
  /** Whether readers get the record without its `READY`, because that may be outdated or the table has overruled it. */
  readonly hidesReady?: boolean;
  /** What all views add to the record, if anything. The member's category follows from it. */
  readonly marks?: Pick<SourceMember, Mark> | undefined;
}

export function withRecord(before: Row | undefined, record: SourceMember): Row {
  const presence = { state: record.isLocal ? 'starting' : 'present' } as const;
  const { decoded } = record.decoded.service === undefined && before !== undefined ? before.record : record;
  const warning = hasServiceDoubt(decoded) ? decoded.service?.message : undefined;
  const lastReadySince = readySinceOf(record) ?? before?.lastReadySince;
  const first = { presence, contact: 'inTouch', blame: 'member', hold: STARTING, place: 'out' } as const;
  return { ...first, ...before, record, warning, lastReadySince };
}

/** Whether only a new record, a reply or a change of the viewpoint can change a row. */
export function isAtRest({ presence, contact, blame, hold }: Row): boolean {
  const dependsOnOthers = released(hold) !== hold;
  return contact === 'inTouch' && blame === 'member' && presence.state !== 'answered' && !dependsOnOthers;
}

/** Returns a member as readers get it. */
export function shown(member: SourceMember, row: Row | undefined): SourceMember {
  if (row === undefined) return member;
  const visible = corrected(member, row.signedMaintenance, row.hidesReady === true);
  return row.marks === undefined ? visible : { ...visible, ...row.marks };
}

/** Adds a signed maintenance as if the member had published it, and hides its `READY` if that does not count. */
function corrected(member: SourceMember, signed: string | undefined, hidesReady: boolean): SourceMember {
  if (signed === undefined && !hidesReady) return member;
  const { service, ...others } = withMaintenance(member.decoded, signed);
  return { ...member, decoded: hidesReady || service === undefined ? others : { ...others, service } };
}

/** What follows from a row and the viewpoint. */
export interface Evidence {
  readonly row: Row;
  readonly member: SourceMember;
  readonly isLastKnown: boolean;
  /** Whether the member's record has a `READY` that counts, and a valid URL. */
  readonly isOffered: boolean;
  readonly doubt: Doubt;
  /** Whether the member is unreachable, or this agent hears from nobody. */
  readonly isLost: boolean;
  /** What is known of the URL of a member that offers its server. */
  readonly known: UrlKnowledge | undefined;
}

export function evidenceOf(row: Row, viewpoint: Viewpoint, prober: Prober): Evidence {
  const { record, presence, contact } = row;
  const member = corrected(record, row.signedMaintenance, mayBeOutdated(record, presence));
  const isLastKnown = isUnreachable(contact) || isKept(contact);
  const isOffered = offers(member, isLastKnown);
  const question = record.isQuestioned === true || hasServiceDoubt(record.decoded) ? 'question' : 'none';
  const inTouch = record.isLocal || viewpoint.doubt === 'none' ? question : viewpoint.doubt;
  const doubt = isUnreachable(contact) ? 'lostContact' : inTouch;
  const isLost = !record.isLocal && (doubt === 'lostContact' || (doubt === 'silence' && record.state !== 'DEAD'));
  const known = isOffered ? prober.knownOf(member.decoded.serviceUrl) : undefined;
  return { row, member, isLastKnown, isOffered, doubt, isLost, known };
}

export function offers({ state, unconfirmed, isQuestioned, decoded }: SourceMember, isLastKnown: boolean): boolean {
  if (shownService(decoded)?.status !== 'READY' || !URL.canParse(decoded.serviceUrl ?? '')) return false;
  // A pod that stops asks whether a sibling still works. If the member died with that question open, its last pod has
  // stopped.
  return (state !== 'DEAD' && unconfirmed !== true) || (isLastKnown && isQuestioned !== true);
}

/** Describes a member for the prober, if it has a valid URL. */
export function ownerOf({ member, isOffered, doubt }: Evidence): UrlOwner | undefined {
  const { id, isLocal, left, decoded } = member;
  const { serviceUrl: url = '', passesPublicCheck = false, urlHint: hint } = decoded;
  if (!URL.canParse(url)) return undefined;
  const isInMaintenance = decoded.serviceMaintenance !== undefined;
  const standing = { isOffered, isOutOnPurpose: left || isInMaintenance, isInMaintenance };
  return { id, url, isLocal, ...standing, doubt: isOffered ? doubt : 'question', passesPublicCheck, hint };
}
