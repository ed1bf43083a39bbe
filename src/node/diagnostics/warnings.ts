import type { ClockDifference, NodeStatus, WrongPeer } from '../../gossip/contract/view.ts';

/**
 * Returns a sentence for each problem in the status of a node, and for a recent refusal of its certificate.
 *
 * @param refusal why a peer has just refused the certificate of this node
 */
export function warningsOf(status: NodeStatus, refusal: string | undefined): readonly string[] {
  const { clockDifference, wrongPeers, disputedSettings = [] } = status;
  return [
    ...(clockDifference === undefined ? [] : [clockWarning(clockDifference)]),
    ...(refusal === undefined ? [] : [`${refusal[0]?.toUpperCase()}${refusal.slice(1)}.`]),
    ...(disputedSettings.length === 0 ? [] : [replicasWarning(disputedSettings)]),
    ...wrongPeers.map(wrongPeerWarning),
  ];
}

function clockWarning({ peer, isAhead }: ClockDifference): string {
  const difference = isAhead
    ? `ahead of that of "${peer}", which refuses updates from this agent`
    : `behind that of "${peer}", so this agent refuses its updates`;
  return `The clock of this host is far ${difference}: synchronize both with NTP.`;
}

function replicasWarning(settings: readonly string[]): string {
  return `The pods of this member differ in ${settings.join(', ')}, and other clusters see the values of only one: unless a rollout is under way, give all the same configuration and version.`;
}

function wrongPeerWarning({ id, address, answeredBy }: WrongPeer): string {
  return `${address} responds as "${answeredBy}", not as "${id}": check which configuration file this host has, and the route of a load balancer in front of it.`;
}
