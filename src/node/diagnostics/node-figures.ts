import { countAgents } from '../../base/count-agents.ts';
import type { MemberView } from '../../gossip/contract/view.ts';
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
