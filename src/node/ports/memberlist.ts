import type { NodeId } from '../../base/brands.ts';
import { hasServiceDoubt, type NodeMetadata } from '../../base/metadata.ts';
import type { PodFindings } from '../../checks/pod/contract.ts';
import type { ServiceMonitor } from '../../checks/probes/service/monitor.ts';
import { MAINTENANCE, maintenanceOf, maintenancesOf } from '../../directives/maintenance.ts';
import { systemClock } from '../../driver/clock.ts';
import type { MemberView } from '../../gossip/contract/view.ts';
import { FirstServerRecorder } from '../../memberlist/first-server/recorder.ts';
import type { UrlRequester } from '../../memberlist/judged-list.ts';
import { JudgedMemberlist } from '../../memberlist/judged-list.ts';
import { maintenanceStart } from '../../memberlist/outages/maintenance-start.ts';
import { OutageRecorder } from '../../memberlist/outages/outage-recorder.ts';
import { OutageHistory } from '../../memberlist/outages/outages.ts';
import type { MemberSource } from '../../memberlist/port/port.ts';
import type { LocalFindings, SourceMember } from '../../memberlist/verdict/source-member.ts';
import { type EffectiveConfig, toGossipConfig } from '../../platform/config/effective.ts';
import { probeUrl } from '../../platform/net/url-probe.ts';
import { isDemoAgent } from '../../platform/process/demo-agent.ts';
import { metadataOf } from '../../wire/metadata.ts';
import { isReadyQuestioned } from '../../wire/replica-notes.ts';
import type { MusterNode } from '../muster-node.ts';

/**
 * The substitute for metadata that do not decode. That cannot happen, because metadata are checked before a record is
 * merged.
 */
const NOTHING: NodeMetadata = Object.freeze({ apiEndpoint: '', apiPort: 0, labels: Object.freeze({}) });

/**
 * The address that an agent of the demo passes to {@link probeUrl} as its own, which allows loopback URLs. The demo's
 * outbound agent advertises only a placeholder, so it would request none of the demo's servers, and fail over late.
 */
const DEMO_ADDRESS = isDemoAgent() ? '127.0.0.1:7946' : undefined;

interface OwnService extends Pick<ServiceMonitor, 'isFirstCheckOpen'>, Partial<Pick<ServiceMonitor, 'publicResult'>> {
  readonly pod?: Pick<ServiceMonitor['pod'], 'findings' | 'reliesOnCalls' | 'tellSiblings'>;
}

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
  const { driver, directives, events, tls, certificateKeeper } = node;
  // A server stays `READY` for some seconds after its check has begun to fail.
  const passesServiceCheck = (): boolean =>
    driver.metadata.observations.service?.status === 'READY' &&
    !hasServiceDoubt(driver.metadata.observations) &&
    service.pod?.findings?.lastCheckFailure === undefined;
  let maintenances: ReadonlyMap<NodeId, string> = new Map();
  directives.onChange((held) => (maintenances = maintenancesOf(held)));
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
      const directive = directives.current.get(MAINTENANCE, id);
      const signedAt = maintenanceOf(directive) === undefined ? undefined : directive?.version;
      return timeline && maintenanceStart(timeline, signedAt);
    },
    directivesChecksum: () => (config.policy.keys.length === 0 ? undefined : directives.current.checksum),
    revision: () => driver.core?.revision ?? 0,
    status: () => (service.isFirstCheckOpen ? { ...node.status(), incomplete: true } : node.status()),
    lastContact: () => driver.core?.lastContact,
    history: () => events.journal.entries(),
    listening: () => node.listening,
    ...warnings,
    isRevoked: () => tls?.isRevoked === true,
    expiry: () => certificateKeeper?.expiry,
    passesServiceCheck,
    publicCheck: () => service.publicResult,
    checksLastKnown: config.cluster.checkLastKnown,
  };
  const requester: UrlRequester = {
    probe: (url, timeoutMs, report, avoidsCache) =>
      void probeUrl(url, DEMO_ADDRESS ?? node.address, timeoutMs, avoidsCache).then(({ cause: _cause, ...reply }) =>
        report(reply),
      ),
    after: (ms, run) => void setTimeout(run, ms).unref(),
  };
  const list = new JudgedMemberlist(source, {
    clock: systemClock,
    outages: new OutageRecorder(history, (entry) => events.takeOutage(entry)),
    firstServers: new FirstServerRecorder(history, (change) => events.takeFirstServer(change)),
    requester: config.cluster.checkLastKnown ? requester : undefined,
    awaitsMemory,
    tellSiblings: (id) => service.pod?.tellSiblings(id),
    publishHint: (urlHint) => driver.observe({ urlHint }),
    reliesOnCalls: () => service.pod?.reliesOnCalls === true,
    inTurn: (notify) => events.inTurn(notify),
  });
  events.onMemberChanged((id) => list.memberChanged(id));
  driver.onStep(() => list.update());
  return list;
}

function findingsOf(node: MusterNode, findings: PodFindings | undefined): ReadonlyMap<NodeId, LocalFindings> {
  const found = new Map<NodeId, LocalFindings>();
  const refused = node.tls?.refused.all((id) => node.member(id), node.clock().wall) ?? [];
  for (const [id, refusedCertificate] of refused) found.set(id, { refusedCertificate });
  return findings === undefined ? found : found.set(node.id, { ...found.get(node.id), ...findings });
}

function shown({ id: self, driver, peers, signing, tls }: MusterNode, member: MemberView): SourceMember {
  const metadata = metadataOf(member.metadata);
  const record = driver.core?.record(member.id);
  const certificate = signing?.verifier.validityOf(member.id);
  return {
    decoded: metadata.ok ? metadata.value : NOTHING,
    gossipedState: record?.state,
    isQuestioned: isReadyQuestioned(member.metadata),
    lastError: peers.lastErrorOf(member),
    certificate: member.id === self ? tls?.current.credentials.certificate.raw : record?.proof?.certificate,
    certificateIssuedAt: certificate?.from,
    certificateExpiresAt: certificate?.to,
    ...member,
  };
}
