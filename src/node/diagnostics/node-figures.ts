import { countAgents } from '../../base/count-agents.ts';
import type { ClockDifference, MemberView, NodeStatus, WrongPeer } from '../../gossip/contract/view.ts';
import type { GossipCore } from '../../gossip/core.ts';
import type { MemberFigures } from '../../metrics/member-gauges.ts';
import type { NodeFigures } from '../../metrics/metrics.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { given } from '../../platform/config/read.ts';
import { validityOf } from '../../platform/security/certificate.ts';
import { relayFiguresOf } from '../../transport/links/figures.ts';
import type { MeshTls } from '../../transport/tls/mesh-tls.ts';

/** Collects the figures that the metrics show of a node. */
export function figuresOf(
  core: GossipCore,
  views: readonly MemberView[],
  config: Pick<EffectiveConfig, 'metrics' | 'relays'>,
  tls: MeshTls | undefined,
  eachMember: () => readonly MemberFigures[],
): NodeFigures {
  const { indirect, ...members } = countAgents(views, ({ state }) => state);
  // A node that is leaving reports no figures for single members. It no longer learns who is alive, and its outdated
  // view would silence alerts.
  const status = core.status();
  const isTold = views.length <= config.metrics.members && !status.leaving;
  const each = isTold ? eachMember().map((member) => withPublicLabels(member, config.metrics.labels)) : [];
  const { tombstoneCount: tombstones, ownVersion, lastContact } = core;
  const own = tls && validityOf(tls.current.credentials.certificate);
  const certificate = tls &&
    own && { expiresAt: tls.expiresAt, lifetimeMs: own.to - own.from, isRenewalDue: tls.isRenewalDue };
  return {
    members,
    each,
    indirect,
    isIsolated: status.isolated,
    isStalled: status.stalled === true,
    relays: relayFiguresOf(views, status, config.relays),
    tombstones,
    ownVersion,
    ...given({ lastContact, certificate }),
  };
}

/** Leaves out the labels that `metrics.labels` does not name, because `/metrics` needs no token. */
function withPublicLabels(member: MemberFigures, keys: readonly string[]): MemberFigures {
  const labels = Object.entries(member.labels ?? {}).filter(([key]) => keys.includes(key));
  return { ...member, labels: Object.fromEntries(labels) };
}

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
