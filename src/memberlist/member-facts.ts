import { apiServerOf, type ServerFacts } from './api-server.ts';
import type { AuthServerSigns } from './auth-server.ts';
import type { ListedValues } from './fields.ts';
import type { ShownMember } from './port.ts';
import type { RelayFacts } from './relays.ts';
import { type ServiceFacts, serviceOf } from './service.ts';

interface PublishedPolicy {
  readonly keys: readonly string[];
  readonly held: string;
  readonly enforced?: string | undefined;
  readonly problem?: string | undefined;
}

/**
 * The facts from which a verdict on a member is computed. An agent takes them from its node, and a command from the JSON of an agent of any
 * release. Times are milliseconds since 1970.
 */
export interface MemberFacts extends RelayFacts {
  readonly state: RelayFacts['state'] &
    AuthServerSigns['state'] &
    ListedValues & {
      readonly policy?: PublishedPolicy | undefined;
      readonly hasDuplicate?: boolean | undefined;
      readonly lacksServiceCheck?: boolean | undefined;
      readonly overridesRefused?: boolean | undefined;
      readonly restartProblem?: string | undefined;
    };
  readonly since?: number | undefined;
  readonly reachability?: ShownMember['reachability'] | undefined;
  readonly unreachable?: boolean | undefined;
  readonly via?: string | undefined;
  readonly lastError?: string | undefined;
  readonly refusedCertificate?: string | undefined;
  readonly isCopy?: boolean | undefined;
  readonly apiServer: ServerFacts;
  /** Absent if the member publishes nothing about it. */
  readonly authServer?: ServerFacts | undefined;
  readonly service?: ServiceFacts | undefined;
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
    unreachable: member.unreachable,
    via: member.via,
    lastError: member.lastError,
    refusedCertificate: member.refusedCertificate,
    isCopy: member.isCopy,
    apiServer: apiServerOf(member),
    authServer: member.decoded.authServer,
    service: serviceOf(member),
    certificateIssuedAt: member.certificateIssuedAt,
    certificateExpiresAt: member.certificateExpiresAt,
  };
}
