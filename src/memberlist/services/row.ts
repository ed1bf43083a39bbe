/** All that the reader holds of one member. A row is never changed, but replaced. */
import { hasServiceDoubt } from '../../base/metadata.ts';
import type { Condition } from '../outages/timeline.ts';
import { lastUsableUrl, usableUrl } from '../verdict/service.ts';
import type { SourceMember } from '../verdict/source-member.ts';
import { type Contact, isKept, isUnreachable } from './contact.ts';
import { type Hold, released, STARTING } from './hold.ts';
import { type Presence, withPresence } from './presence.ts';
import type { Doubt } from './urls/findings.ts';
import type { Prober } from './urls/prober.ts';
import type { Target, UrlOwner } from './urls/knowledge.ts';
import type { Viewpoint } from './viewpoint.ts';

/** The places in `/services`, the best first. A server that has just failed may be back sooner than a lost site. */
export const PLACES = ['preferred', 'heldBack', 'lastResort', 'failed', 'lost', 'out'] as const;
export type Place = (typeof PLACES)[number];

/**
 * Whether a member's failure may be that of this agent's uplink. A member is `unproven` if its URL has failed while
 * several were lost. That lasts until the failure ends or is proven, because the members return one after the other.
 */
export type Blame = 'member' | 'uplink' | 'unproven';

type Mark = 'lastKnown' | 'failsUrlTest' | 'failsAtGateway' | 'heldBack' | 'neverWorked' | 'isUnjudged' | 'cause';

export interface Row {
  readonly record: SourceMember;
  /** The message with which a single agent doubts its `READY`, or did until its latest record withdrew both. */
  readonly warning?: string | undefined;
  readonly presence: Presence;
  readonly contact: Contact;
  readonly blame: Blame;
  readonly hold: Hold;
  /** Whether the service has ever worked or failed. A first start is no outage. */
  readonly hasStarted?: boolean | undefined;
  /** The member as the prober knows it. */
  readonly owner?: UrlOwner | undefined;
  readonly place: Place;
  /** What the history records. It is undefined while the member works. */
  readonly condition?: Condition | undefined;
  /** The latest observed cause of a failure that is not known to have ended. */
  readonly cause?: string | undefined;
  /** What all views add to the record, if anything. The member's category follows from it. */
  readonly marks?: Pick<SourceMember, Mark> | undefined;
}

export function withRecord(before: Row | undefined, record: SourceMember): Row {
  const presence = { state: record.isLocal ? 'starting' : 'present' } as const;
  const { decoded } = record.decoded.service === undefined && before !== undefined ? before.record : record;
  const warning = hasServiceDoubt(decoded) ? decoded.service?.message : undefined;
  return { presence, contact: 'inTouch', blame: 'member', hold: STARTING, place: 'out', ...before, record, warning };
}

/** Whether only a new record, a reply or a change of the viewpoint can change a row. */
export function isAtRest({ presence, contact, blame, hold }: Row): boolean {
  const dependsOnOthers = released(hold) !== hold;
  return contact === 'inTouch' && blame === 'member' && presence.state !== 'answered' && !dependsOnOthers;
}

/** Returns a member as readers get it. */
export function shown(member: SourceMember, row: Row | undefined): SourceMember {
  const visible = row === undefined ? member : withPresence(member, row.presence);
  return row?.marks === undefined ? visible : { ...visible, ...row.marks };
}

/** What follows from a row and the viewpoint. */
export interface Evidence {
  readonly row: Row;
  readonly member: SourceMember;
  readonly isLastKnown: boolean;
  /** Whether `/services` has the member, and not just as a last resort. */
  readonly isListed: boolean;
  readonly doubt: Doubt;
  /** Whether the member is unreachable, or this agent hears from nobody. */
  readonly isLost: boolean;
  /** The URL of a listed member. */
  readonly target: Target | undefined;
}

export function evidenceOf(row: Row, viewpoint: Viewpoint, prober: Prober): Evidence {
  const { record, presence, contact } = row;
  const member = withPresence(record, presence);
  const isLastKnown = isUnreachable(contact) || isKept(contact);
  const url = isLastKnown ? lastUsableUrl(member) : usableUrl(member);
  const question = record.isQuestioned === true || hasServiceDoubt(record.decoded) ? 'question' : 'none';
  const inTouch = record.isLocal || viewpoint.doubt === 'none' ? question : viewpoint.doubt;
  const doubt = isUnreachable(contact) ? 'lostContact' : inTouch;
  const isLost = !record.isLocal && (doubt === 'lostContact' || (doubt === 'silence' && record.state !== 'DEAD'));
  return { row, member, isLastKnown, isListed: url !== undefined, doubt, isLost, target: prober.of(url) };
}

/** Describes a member for the prober, if it has a valid URL. */
export function ownerOf({ member, isListed, doubt }: Evidence): UrlOwner | undefined {
  const { id, isLocal, left, decoded } = member;
  const { serviceUrl: url = '', passesPublicCheck = false, urlHint: hint } = decoded;
  if (!URL.canParse(url)) return undefined;
  const isInMaintenance = decoded.serviceMaintenance !== undefined;
  const standing = { isListed, isOutOnPurpose: left || isInMaintenance, isInMaintenance };
  return { id, url, isLocal, ...standing, doubt: isListed ? doubt : 'question', passesPublicCheck, hint };
}
