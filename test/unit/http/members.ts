import { nodeId, unixMillis, type Version } from '../../../src/base/brands.ts';
import type { NodeMetadata } from '../../../src/base/metadata.ts';
import type { NodeStatus } from '../../../src/gossip/contract/view.ts';
import type { SourceMember } from '../../../src/memberlist/verdict/source-member.ts';

export const NOON = Date.UTC(2026, 10, 21, 12);

/** A member with a default for everything. */
export function member(
  id: string,
  changes: Partial<Omit<SourceMember, 'id' | 'version' | 'lastSeen' | 'since' | 'decoded'>> & {
    version?: number;
    lastSeen?: number;
    since?: number;
    decoded?: Partial<NodeMetadata>;
  } = {},
): SourceMember {
  return {
    address: '10.0.3.7:7946',
    state: 'HEALTHY',
    left: false,
    isLocal: false,
    verified: false,
    reachability: 'direct',
    metadata: new Uint8Array(),
    ...changes,
    id: nodeId(id),
    lastSeen: unixMillis(changes.lastSeen ?? NOON - 1_500),
    since: unixMillis(changes.since ?? NOON - 60_000),
    version: (changes.version ?? 7) as Version,
    decoded: { apiEndpoint: `https://api.${id}.example.com:6443`, apiPort: 6443, labels: {}, ...changes.decoded },
  };
}

export function nodeStatus(changes: Partial<NodeStatus> = {}): NodeStatus {
  return {
    firstRoundTried: true,
    leaving: false,
    isolated: false,
    waitingFor: [],
    duplicateIds: [],
    wrongPeers: [],
    ...changes,
  };
}
