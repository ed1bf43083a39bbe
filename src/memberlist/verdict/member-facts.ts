import type * as z from 'zod';
import type { UnixMillis } from '../../base/brands.ts';
import type { Reachability } from '../../gossip/contract/view.ts';
import { apiServerOf, type ServerFacts } from './api-server.ts';
import type { CLUSTER } from './cluster-shape.ts';
import type { Listing } from './listing.ts';
import type { PeerState } from './member-state.ts';
import { type ServiceFacts, serviceOf } from './service.ts';
import type { SourceMember } from './source-member.ts';
import type { Verdict } from './verdict.ts';

type DeepReadonly<Value> = { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

/**
 * What is known of a member before it is judged. The fields have the names and meanings of the JSON (`MEMBER` in
 * response-shapes.ts), but times are numbers. An agent takes them from its node, and a command from an agent's JSON.
 */
export interface MemberFacts {
  readonly id: string;
  readonly address: string;
  readonly lastSeen: UnixMillis;
  readonly version: number;
  readonly state: DeepReadonly<z.infer<typeof CLUSTER>>;
  readonly peerState: PeerState;
  readonly since?: UnixMillis | undefined;
  readonly apiServer: ServerFacts;
  /** The health of the member's auth server. It is absent if the member publishes none. */
  readonly authServer?: ServerFacts | undefined;
  readonly service?: ServiceFacts | undefined;
  /** How `/services` has the member. The JSON states that by the marks of `service`. */
  readonly listing: Listing;
  readonly isLocal: boolean;
  readonly isCopy?: boolean | undefined;
  /** The agent has lost contact, and cannot tell whether the member has failed. */
  readonly isUnjudged?: boolean | undefined;
  readonly reachability?: Reachability | undefined;
  /** The peer through which this agent last reached an indirect member. */
  readonly via?: string | undefined;
  readonly lastError?: string | undefined;
  readonly refusedCertificate?: string | undefined;
  readonly verified?: boolean | undefined;
  readonly left?: boolean | undefined;
  readonly outbound?: boolean | undefined;
  readonly unreachable?: boolean | undefined;
  readonly orphaned?: boolean | undefined;
  readonly certificateIssuedAt?: UnixMillis | undefined;
  readonly certificateExpiresAt?: UnixMillis | undefined;
  /** The member's certificate in DER. Only an agent has this field and the ones below, because the JSON lacks them. */
  readonly certificate?: Uint8Array | undefined;
  readonly metadataBytes?: number;
  /** Whether the URL of its `READY` service has worked from here, and now returns a gateway error or 503. */
  readonly failsAtGateway?: boolean | undefined;
}

/** A member with its verdict. All views take this shape: the JSON, watches, pages, metrics and commands. */
export interface JudgedMember extends MemberFacts {
  readonly verdict: Verdict;
}

export function factsOf(member: SourceMember): MemberFacts {
  const { apiServer: _, apiServerUnknown: __, authServer, ...others } = member.decoded;
  const { service: _health, serviceUrl: _url, serviceMaintenance: _reason, urlHint: _hint, ...state } = others;
  return {
    id: member.id,
    address: member.address,
    lastSeen: member.lastSeen,
    version: member.version,
    state,
    peerState: member.state,
    since: member.since,
    apiServer: apiServerOf(member),
    authServer,
    service: serviceOf(member),
    listing: member.listing ?? 'out',
    isLocal: member.isLocal,
    isCopy: member.isCopy === true || undefined,
    isUnjudged: member.isUnjudged,
    reachability: member.reachability,
    via: member.via,
    lastError: member.lastError,
    refusedCertificate: member.refusedCertificate,
    verified: member.verified,
    left: member.left,
    outbound: member.outbound,
    unreachable: member.unreachable,
    orphaned: member.orphaned,
    certificateIssuedAt: member.certificateIssuedAt,
    certificateExpiresAt: member.certificateExpiresAt,
    certificate: member.certificate,
    metadataBytes: member.metadata.length,
    failsAtGateway: member.failsAtGateway,
  };
}
