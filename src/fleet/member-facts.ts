import { apiServerOf, type ServerFacts } from './api-server.ts';
import type { ListedValues } from './fields.ts';
import type { Published } from './policy.ts';
import type { ShownMember } from './port.ts';
import type { RelayFacts } from './relays.ts';

/**
 * The facts from which a verdict on a member is computed. An agent takes them from its node, and a command from the JSON of an agent of any release. Times are
 * milliseconds since 1970.
 */
export interface MemberFacts extends RelayFacts {
  readonly state: RelayFacts['state'] & Published & ListedValues & { readonly hasDuplicate?: boolean | undefined };
  readonly since?: number | undefined;
  readonly reachability?: ShownMember['reachability'] | undefined;
  readonly via?: string | undefined;
  readonly lastError?: string | undefined;
  readonly apiServer: ServerFacts;
  /** Absent if the member publishes nothing about it. */
  readonly authServer?: ServerFacts | undefined;
  readonly certificateIssuedAt?: number | undefined;
  readonly certificateExpiresAt?: number | undefined;
}

export function factsOf(member: ShownMember): MemberFacts {
  return {
    id: member.id,
    peerState: member.state,
    isLocal: member.isLocal,
    left: member.left,
    outbound: member.outbound,
    orphaned: member.orphaned,
    state: member.decoded,
    since: member.since,
    reachability: member.reachability,
    via: member.via,
    lastError: member.lastError,
    apiServer: apiServerOf(member),
    authServer: member.decoded.authServer,
    certificateIssuedAt: member.certificateIssuedAt,
    certificateExpiresAt: member.certificateExpiresAt,
  };
}
