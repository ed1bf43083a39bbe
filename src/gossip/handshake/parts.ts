import type { Exchanges } from '../calls/exchanges.ts';
import type { MessageBuilder } from '../calls/message-builder.ts';
import type { Context } from '../contract/context.ts';
import type { Contacts } from '../detection/contacts.ts';
import type { FailureDetector } from '../detection/failure-detector.ts';
import type { IndirectProbes } from '../detection/indirect-probes.ts';
import type { Orphans } from '../detection/orphans.ts';
import type { RelayedMembers } from '../detection/relayed-members.ts';
import type { DirectiveGossip } from '../directives/directive-gossip.ts';
import type { Completeness } from '../joining/completeness.ts';
import type { MemberTable } from '../members/member-table.ts';
import type { Membership } from '../members/membership.ts';
import type { OwnRecord } from '../members/own-record.ts';
import type { Replica } from '../replicas/replica.ts';
import type { Broadcasts } from '../spreading/broadcasts.ts';
import type { GracefulLeave } from '../spreading/graceful-leave.ts';
import type { LinkBroadcasts } from '../spreading/link-broadcasts.ts';
import type { CloneCheck } from './clone-check.ts';

/** The parts of the core that this folder uses. To understand the handshake, begin with initiator.ts. */
export interface HandshakeParts {
  readonly context: Context;
  readonly table: MemberTable;
  readonly detector: FailureDetector;
  readonly own: OwnRecord;
  readonly replica: Replica | undefined;
  readonly clone: CloneCheck | undefined;
  readonly messages: MessageBuilder;
  readonly exchanges: Exchanges;
  readonly gracefulLeave: GracefulLeave;
  readonly directives: DirectiveGossip;
  readonly completeness: Completeness;
  readonly contacts: Contacts;
  readonly broadcasts: Broadcasts;
  readonly prober: IndirectProbes;
  readonly relayed: RelayedMembers;
  readonly linkBroadcasts: LinkBroadcasts;
  readonly membership: Membership;
  readonly orphans: Orphans;
}
