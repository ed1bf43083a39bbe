import type { NodeId } from '../../base/brands.ts';
import { hasServiceDoubt, type NodeMetadata } from '../../base/metadata.ts';
import { MAINTENANCE, maintenanceOf, maintenancesOf } from '../../directives/maintenance.ts';
import type { MemberView } from '../../gossip/contract/view.ts';
import type { ControlPort } from '../../http/api/control/control-port.ts';
import type { DirectivesPort } from '../../http/middleware/directive-routes.ts';
import { HttpError } from '../../http/middleware/errors.ts';
import type { UrlRequester } from '../../memberlist/judged-list.ts';
import { JudgedMemberlist } from '../../memberlist/judged-list.ts';
import { maintenanceStart } from '../../memberlist/outages/maintenance-start.ts';
import { OutageRecorder } from '../../memberlist/outages/outage-recorder.ts';
import { OutageHistory } from '../../memberlist/outages/outages.ts';
import type { MemberSource } from '../../memberlist/port/port.ts';
import type { LocalFindings, SourceMember } from '../../memberlist/verdict/source-member.ts';
import { systemClock } from '../../driver/clock.ts';
import type { MusterNode } from '../muster-node.ts';
import { type EffectiveConfig, isReplica, toGossipConfig } from '../../platform/config/effective.ts';
import { probeUrl } from '../../platform/net/url-probe.ts';
import { metadataOf } from '../../wire/metadata.ts';
import { isReadyQuestioned } from '../../wire/replica-notes.ts';
import type { PodFindings } from '../../checks/pod/contract.ts';
import type { ServiceMonitor } from '../../checks/probes/service/monitor.ts';

/**
 * The substitute for metadata that do not decode. That cannot happen, because metadata are checked before a record is
 * merged.
 */
const NOTHING: NodeMetadata = Object.freeze({ apiEndpoint: '', apiPort: 0, labels: Object.freeze({}) });

type OwnService = Pick<ServiceMonitor, 'isFirstCheckOpen'> & Partial<Pick<ServiceMonitor, 'pod' | 'publicResult'>>;

/**
 * Creates the memberlist that API clients read, with a verdict on each member, and subscribes it to the node's changes.
 * The node must not have started yet.
 */
export function judgedListOf(
  node: MusterNode,
  config: EffectiveConfig,
  service: OwnService,
  warnings: Pick<MemberSource, 'warnings' | 'warningsByCode'>,
  history = new OutageHistory(toGossipConfig(config).gossipInterval),
  awaitsMemory = (): boolean => false,
): JudgedMemberlist {
  // A server stays `READY` for some seconds after its check has begun to fail.
  const passesServiceCheck = (): boolean =>
    node.observations.service?.status === 'READY' &&
    !hasServiceDoubt(node.observations) &&
    service.pod?.findings?.lastCheckFailure === undefined;
  let maintenances: ReadonlyMap<NodeId, string> = new Map();
  node.onDirectives((directives) => (maintenances = maintenancesOf(directives)));
  const source: MemberSource = {
    nodeId: config.nodeId,
    mesh: config.mesh,
    gossipInterval: toGossipConfig(config).gossipInterval,
    stalenessThreshold: toGossipConfig(config).stalenessThreshold,
    members: () => node.members().map((member) => shown(node, member)),
    member: (id) => {
      const member = node.member(id);
      return member && shown(node, member);
    },
    findings: () => findingsOf(node, service.pod?.findings),
    maintenances: () => maintenances,
    maintenanceStart: (id) => {
      const timeline = history.read().members.get(id);
      const directive = node.directives.get(MAINTENANCE, id);
      const signedAt = maintenanceOf(directive) === undefined ? undefined : directive?.version;
      return timeline && maintenanceStart(timeline, signedAt);
    },
    directivesChecksum: () => (config.policy.keys.length === 0 ? undefined : node.directives.checksum),
    revision: () => node.revision(),
    status: () => (service.isFirstCheckOpen ? { ...node.status(), incomplete: true } : node.status()),
    lastContact: () => node.lastContact,
    history: () => node.history(),
    listening: () => node.listening,
    ...warnings,
    isRevoked: () => node.isRevoked,
    expiry: () => node.expiry,
    passesServiceCheck,
    publicCheck: () => service.publicResult,
    checksLastKnown: config.cluster.checkLastKnown,
  };
  const requester: UrlRequester = {
    probe: (url, timeoutMs, report, avoidsCache) =>
      void probeUrl(url, node.address, timeoutMs, avoidsCache).then(({ cause: _cause, ...reply }) => report(reply)),
    after: (ms, run) => void setTimeout(run, ms).unref(),
  };
  const list = new JudgedMemberlist(source, {
    clock: systemClock,
    outages: new OutageRecorder(history, (entry) => node.reportOutage(entry)),
    requester: config.cluster.checkLastKnown ? requester : undefined,
    awaitsMemory,
    tellSiblings: (id) => service.pod?.tellSiblings(id),
    publishHint: (urlHint) => node.observe({ urlHint }),
    reliesOnCalls: () => service.pod?.reliesOnCalls === true,
    inTurn: (notify) => node.inTurn(notify),
  });
  node.onMemberChanged((id) => list.memberChanged(id));
  node.onStep(() => list.update());
  node.takeAccountsFrom((id) => list.accountOf(id));
  return list;
}

function findingsOf(node: MusterNode, findings: PodFindings | undefined): ReadonlyMap<NodeId, LocalFindings> {
  const found = new Map<NodeId, LocalFindings>();
  for (const [id, refusedCertificate] of node.refusedCertificates()) found.set(id, { refusedCertificate });
  return findings === undefined ? found : found.set(node.id, { ...found.get(node.id), ...findings });
}

/** Adapts a node to the interface that the control API expects. */
export function controlPort(node: MusterNode, config: EffectiveConfig): ControlPort {
  return {
    isReplica: isReplica(config),
    isOutbound: config.outbound,
    metadata: () => node.metadata,
    setMetadata: (metadata) => node.setMetadata(metadata),
    join: (targets) => node.join(targets),
    leave: async () => node.leave(true),
    forget: (id) => node.forget(id),
    store: async () => {
      await node.writeSnapshot();
      return node.snapshotErrorCode;
    },
  };
}

/** Adapts a node to the routes on which administrators read and send directives. */
export function directivesPort(node: MusterNode, current: () => EffectiveConfig): DirectivesPort {
  const { nodeId, mesh } = current();
  return {
    cluster: nodeId,
    trust: () => ({ mesh, keys: current().policy.keys }),
    held: () => node.directives,
    add: async (directives) => {
      if (node.status().leaving) throw new HttpError('LEAVING', 'This agent is leaving its mesh, or has left it.');
      return node.addDirectives(directives);
    },
    checksum: () => node.directives.checksum,
    storageErrorCode: () => node.snapshotErrorCode,
  };
}

function shown(node: MusterNode, member: MemberView): SourceMember {
  const metadata = metadataOf(member.metadata);
  const certificate = node.certificateOf(member.id);
  return {
    decoded: metadata.ok ? metadata.value : NOTHING,
    gossipedState: node.gossipedStateOf(member.id),
    isQuestioned: isReadyQuestioned(member.metadata),
    lastError: node.lastErrorOf(member),
    certificate: node.certificateDerOf(member.id),
    certificateIssuedAt: certificate?.from,
    certificateExpiresAt: certificate?.to,
    ...member,
  };
}
