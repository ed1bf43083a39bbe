import pLimit from 'p-limit';
import { nodeId } from '../../base/brands.ts';
import { type Finding, problem, warning } from '../../base/finding.ts';
import { MAX_RELAYS } from '../../base/metadata.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { Overdue } from '../../platform/net/dial.ts';
import { type DialStep, hasConnected } from '../../platform/net/dial-step.ts';
import { failureReason } from '../../platform/net/failure-reason.ts';
import { authUrlOf, hasLoopbackAuthUrl } from '../../remote/auth-server/auth-url.ts';
import { dialAuthServer } from '../../sign-in/entry/checks.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import type { ClientPool } from '../../transport/grpc/client-pool.ts';
import type { MeshTls } from '../../transport/tls/mesh-tls.ts';
import { metadataOf } from '../../wire/metadata.ts';
import { AT_ONCE, agentPool, bootstrapAddresses, emptyHeartbeat, SERVICE } from './peers.ts';
import { checkRelays, type KnownMember } from './relays.ts';

const WHAT = 'relay';
/** The most relays that are tested. By default every reachable member relays, and a large mesh has hundreds. */
const MAX_TESTED = 10;

interface OutboundHost {
  readonly config: EffectiveConfig;
  readonly tls: MeshTls;
  readonly hasAuthServer: boolean;
}

interface GossipFinding extends Finding {
  /** Whether the relay reaches the agent; absent if the relay has not answered. */
  readonly hasLink?: boolean;
}

/**
 * Tests the connections from an outbound member to its relays: to their gossip ports and, if the member has an auth
 * server, to their auth servers.
 *
 * @param listed the agent's memberlist; empty if the agent does not run
 */
export async function checkOutbound(host: OutboundHost, listed: readonly KnownMember[]): Promise<readonly Finding[]> {
  const { config, tls, hasAuthServer } = host;
  const pool = agentPool(config, { tls });
  try {
    const joined = listed.length > 1 ? { members: listed, findings: [] } : await askForMembers(pool, config);
    const { members, findings } = joined;
    const isRunning = listed.length > 0;
    const own = listed.find(({ isLocal }) => isLocal)?.state;
    const gossip = candidates(members, config, 'relaysGossip', own?.relays);
    const tunnels = hasAuthServer ? candidates(members, config, 'relaysTunnels', own?.tunnelRelays) : [];
    const isLinked = ({ id }: KnownMember): boolean => own?.relays?.includes(id) === true;
    const [ofGossip, ofTunnels] = await Promise.all([
      Promise.all(gossip.map(async (relay) => tryGossip(pool, relay, config, isLinked(relay)))),
      Promise.all(tunnels.map(async (relay) => tryAuthServer(relay, config, gossip.some(hasLoopbackAuthUrl)))),
    ]);
    return [
      ...findings,
      ...checkRelays(members, { ...config, hasAuthServer, isRunning }),
      ...tolerated(ofGossip),
      ...(isRunning ? aboutOtherSettings(ofGossip) : []),
      ...tolerated(ofTunnels),
    ];
  } finally {
    pool.close();
  }
}

/** Fetches the members from the bootstrap peers, as a joining node does. */
async function askForMembers(pool: ClientPool, config: EffectiveConfig) {
  const { addresses, findings } = await bootstrapAddresses(config, () => false);
  const asked = await pLimit(AT_ONCE).map(addresses, async (address) => {
    const outcome = await pool.examine(SERVICE.sendHeartbeat, address, emptyHeartbeat(config));
    if (outcome.ok && outcome.answer.ok) return { delta: outcome.answer.value.message.delta };
    const failure = outcome.ok ? { detail: 'it is not an agent' } : outcome;
    return { failure: `${address} (a bootstrap address) cannot be reached: ${withGossipRemedy(failure, config)}` };
  });
  const records = asked.find(({ delta }) => delta !== undefined)?.delta;
  const members = (records ?? []).flatMap(({ id, address, state, left, metadata }): readonly KnownMember[] => {
    const decoded = metadataOf(metadata);
    if (!decoded.ok) return [];
    const outbound = isOutboundAddress(address);
    return [{ id, address, peerState: state, left, outbound, isLocal: id === config.nodeId, state: decoded.value }];
  });
  // If one bootstrap address has responded, failures of the others are only warnings, because one is enough to join.
  // Addresses that belong to relays are tested again later.
  const report = records === undefined ? problem : warning;
  const failures = asked.flatMap(({ failure }) => (failure === undefined ? [] : [report('peer', failure)]));
  return { members, findings: [...findings, ...failures] };
}

/**
 * Returns the relays to test: up to {@link MAX_TESTED} members that this member may choose, with the relays in use
 * first.
 */
function candidates(
  members: readonly KnownMember[],
  { relays: allowed }: EffectiveConfig,
  offer: 'relaysGossip' | 'relaysTunnels',
  inUse: readonly string[] = [],
): readonly KnownMember[] {
  const rank = ({ id, peerState }: KnownMember): number =>
    2 * Number(inUse.includes(id)) + Number(peerState !== 'DEAD');
  return members
    .filter(({ state, left, address }) => state[offer] === true && left !== true && !isOutboundAddress(address))
    .filter(({ id }) => allowed.length === 0 || allowed.includes(nodeId(id)))
    .toSorted((a, b) => rank(b) - rank(a))
    .slice(0, MAX_TESTED);
}

/** Downgrades problems to warnings if enough relays work. A firewall may allow connections to only two of them. */
function tolerated(findings: readonly Finding[]): readonly Finding[] {
  if (findings.filter(({ isProblem }) => isProblem !== true).length < MAX_RELAYS) return findings;
  return findings.map((finding) => (finding.isProblem === true ? warning(finding.what, finding.text) : finding));
}

/**
 * Warns if this command reaches a relay but the agent has no link to any. The agent then probably runs with flags or
 * variables that this command cannot see.
 */
function aboutOtherSettings(tested: readonly GossipFinding[]): readonly Finding[] {
  const answered = tested.filter(({ hasLink }) => hasLink !== undefined);
  if (answered.length === 0 || answered.some(({ hasLink }) => hasLink === true)) return [];
  const cause = 'it may run with other settings, such as MUSTER_GOSSIP_PROXY';
  const remedy = 'Run "muster doctor" with the variables of the agent';
  return [warning('agent', `has no link, although this command reaches a relay: ${cause}. ${remedy}`)];
}

/**
 * Tests gossip with a relay by asking it to probe this agent over the agent's existing link. The test opens no link of
 * its own, because that would replace the agent's link.
 */
async function tryGossip(
  pool: ClientPool,
  { id, address }: KnownMember,
  config: EffectiveConfig,
  isLinked: boolean,
): Promise<GossipFinding> {
  const name = `${id} at ${address}`;
  const request = { source: config.nodeId, mesh: config.mesh, target: config.nodeId };
  const outcome = await pool.examine(SERVICE.probe, address, request);
  if (!outcome.ok) return problem(WHAT, `${name} cannot be reached: ${withGossipRemedy(outcome, config)}`);
  if (!outcome.answer.ok) return problem(WHAT, `${name} is not an agent: ${outcome.answer.error.detail}`);
  const { source, reached } = outcome.answer.value.message;
  if (source !== id) return problem(WHAT, `${name} leads to ${source}: correct its DNS entry or load balancer`);
  if (reached) return { what: WHAT, text: `${name}: connections work in both directions`, hasLink: true };
  if (!isLinked) return { what: WHAT, text: `${name}: its gossip port is reachable`, hasLink: false };
  const cause =
    'the path may drop large packets (check the MTU), or a proxy or firewall ends long connections. The logs of both agents have the cause';
  return { ...problem(WHAT, `${name} is reachable, but its link to this agent fails: ${cause}`), hasLink: false };
}

interface Failure {
  readonly detail: string;
  readonly stalledIn?: DialStep | undefined;
}

function withGossipRemedy(failure: Failure, { gossip: { proxy } }: EffectiveConfig): string {
  return withRemedy(
    failure,
    proxy === undefined
      ? 'Check that it is running and that the firewall allows this port; if this network needs a proxy, set --gossip-proxy'
      : 'Check that it is running, and that the proxy passes TLS through to this port',
  );
}

/**
 * Appends a remedy to the text of a failure, with two exceptions. A proxy's error already contains a remedy, and a
 * stall after connecting proves that the port is open.
 */
function withRemedy({ detail, stalledIn }: Failure, remedy: string): string {
  return hasConnected(stalledIn) || /^the proxy .*; /.test(detail) ? detail : `${detail}. ${remedy}`;
}

/**
 * Tests the connection to a relay's auth server by dialing it as this cluster's auth server does for its control link.
 * Nothing is sent after the TLS handshake.
 */
async function tryAuthServer(
  relay: KnownMember,
  { mesh, nodeId: own, gossip }: EffectiveConfig,
  allowsLocal: boolean,
): Promise<Finding> {
  const origin = authUrlOf(relay);
  const name = `the sign-in server of ${relay.id} at ${origin}`;
  const config = {
    mesh,
    nodeId: own,
    ...(gossip.tls.ca !== undefined && { meshCa: gossip.tls.ca }),
    ...(gossip.proxy && { meshProxy: gossip.proxy }),
  };
  try {
    const socket = await dialAuthServer(relay, { config, allowsLocal });
    socket.destroy();
    return { what: WHAT, text: `${name} is reachable` };
  } catch (error) {
    const remedy = 'Check that it is running, and that firewall, proxy and load balancer pass TLS through to this port';
    const stalledIn = error instanceof Error && error.cause instanceof Overdue ? error.cause.step : undefined;
    const failure = { detail: failureReason(error, origin, true), stalledIn };
    return problem(WHAT, `${name} cannot be reached: ${withRemedy(failure, remedy)}`);
  }
}
