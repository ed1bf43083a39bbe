import type { Logger } from 'pino';
import type { Millis, NodeId } from '../base/brands.ts';
import { unreachable } from '../base/invariant.ts';
import type { Effect } from '../gossip/contract/effect.ts';
import type { GossipEvent } from '../gossip/contract/event.ts';
import type { Input } from '../gossip/contract/input.ts';
import type { Diff } from '../gossip/contract/messages.ts';
import type { MemberView, NodeStatus } from '../gossip/contract/view.ts';
import type { Metrics } from '../metrics/metrics.ts';
import { type EffectiveConfig, isReplica } from '../platform/config/effective.ts';
import type { Tracing } from '../platform/observability/tracing.ts';
import { isOutboundAddress } from '../store/outbound-address.ts';
import type { AbsentPeers } from './absent-peers.ts';
import type { BootstrapAddresses } from './bootstrap-addresses.ts';
import { ClientPool } from './grpc/client-pool.ts';
import { GossipServer } from './grpc/gossip-server.ts';
import { gossipService, type Traffic } from './grpc/service.ts';
import { createLinkLog } from './links/link-log.ts';
import { MemberLinks } from './links/member-links.ts';
import { linkCapacity, RelayLinks } from './links/relay-links.ts';
import { routeCalls } from './links/route-calls.ts';
import { outboundWarnings } from './links/warnings.ts';
import type { OneWayLinks } from './one-way-links.ts';
import { OutgoingCalls } from './outgoing-calls.ts';
import type { RefusalReport } from './refusal-report.ts';
import type { SiblingCalls } from './sibling-calls.ts';
import type { DirectiveVerifier } from './signing/directive-verifier.ts';
import type { Signing } from './signing/signing.ts';
import type { MeshTls } from './tls/mesh-tls.ts';

/**
 * How long a peer's refusal of this node's certificate is shown as a warning. Peers are called every few seconds, so a
 * lasting refusal stays visible.
 */
const REFUSAL_MS = 60_000;

export interface PeersOptions {
  readonly config: EffectiveConfig;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly monotonic: () => Millis;
  /** The certificates of the mesh; undefined in plaintext. */
  readonly tls: MeshTls | undefined;
  readonly siblings: SiblingCalls | undefined;
  readonly signing: Signing | undefined;
  readonly directives: DirectiveVerifier;
  readonly bootstrap: BootstrapAddresses;
  readonly absent: AbsentPeers;
  readonly oneWay: OneWayLinks;
  readonly report: RefusalReport;
  readonly tracing: Tracing | undefined;
  readonly members: () => readonly MemberView[];
  /** Passes an input to the core. */
  readonly input: (input: Input) => void;
}

/**
 * All traffic of a node with its peers: its gRPC server, its calls, and the links between outbound members and relays.
 */
export class Peers {
  readonly #options: PeersOptions;
  readonly #clients: ClientPool;
  readonly #server: GossipServer;
  readonly #outgoingCalls: OutgoingCalls;
  /** The links to relays. Only an outbound member has them. */
  readonly #relayLinks: RelayLinks | undefined;
  /** The links of outbound members. Only a relay has them. */
  readonly #memberLinks: MemberLinks | undefined;
  /** The outbound members in the memberlist. Only a relay tracks them, to leave room for their connections. */
  readonly #outbound = new Set<NodeId>();
  /** The last time that a peer has refused the certificate of this node. */
  #refusal: { readonly detail: string; readonly at: Millis } | undefined;
  #hasWarnedOfOwnId = false;

  constructor(options: PeersOptions) {
    const { config, logger, metrics, monotonic, tls, signing, bootstrap, report, tracing, input } = options;
    const { proxy, rpcTimeout: timeout, interval: gossipInterval, reflection } = config.gossip;
    this.#options = options;
    const distrusted: typeof report.message = (reason, remote, detail) => {
      if (reason === 'refused_by_peer') this.#refusal = { detail, at: monotonic() };
      report.message(reason, remote, detail);
    };
    tls?.onChange(() => {
      this.#refusal = undefined;
    });
    const disconnected = (address: string): void => input({ kind: 'disconnected', address });
    const dialing = { proxy, proxyFailed: report.proxy, distrusted, disconnected };
    // Tracing turns streams off, because the trace context travels in the headers of a call, which messages on a stream
    // do not have.
    const streams = tracing === undefined;
    this.#clients = new ClientPool(timeout, {
      ...dialing,
      tls,
      isConfigured: (address) => bootstrap.isConfigured(address),
      isLinked: (peer) => this.#relayLinks?.carriesCalls(peer) === true,
      streams,
    });
    const log = createLinkLog(logger, monotonic, config.outbound ? 'warn' : 'info');
    if (tls !== undefined && config.outbound) {
      const serve: GossipServer['serveLink'] = (...link) => this.#server.serveLink(...link);
      this.#relayLinks = new RelayLinks({
        ...dialing,
        tls,
        isReplica: isReplica(config),
        callTimeout: streams ? timeout : undefined,
        gossipInterval,
        log,
        serve,
        input,
      });
    } else if (tls !== undefined && config.isRelay) {
      const capacity = linkCapacity();
      const { lastErrors } = this.#clients;
      const serve: GossipServer['serveStep'] = (...step) => this.#server.serveStep(...step);
      this.#memberLinks = new MemberLinks({ tls, timeout, gossipInterval, capacity, log, lastErrors, serve, input });
    }
    const links = this.#memberLinks;
    const traffic = trafficIn(metrics);
    const sign = signing?.signer.sign;
    const receive = (received: Input): Promise<void> | undefined => this.#receive(received);
    this.#outgoingCalls = new OutgoingCalls({
      clients: routeCalls(this.#clients, links, this.#relayLinks),
      service: gossipService(traffic, sign),
      bootstrap,
      absent: options.absent,
      report,
      proofs: signing?.proofs,
      responded: ({ source }, address) => options.oneWay.responded(source, address),
      timeout,
      tracing,
      input: receive,
    });
    this.#server = new GossipServer({
      tls,
      traffic,
      sign,
      input: receive,
      refusedMessage: report.message,
      droppedRecords: report.records,
      reflection,
      isOutbound: config.outbound,
      siblings: options.siblings,
      tracing,
      relay: links && {
        accept: (link) => links.accept(link),
        linked: () => links.size,
        expected: () => this.#outbound.size,
      },
    });
  }

  /** Why a peer has refused this node's certificate within the last minute, or undefined if none has. */
  get refusal(): string | undefined {
    const refusal = this.#refusal;
    return refusal !== undefined && this.#options.monotonic() - refusal.at < REFUSAL_MS ? refusal.detail : undefined;
  }

  /**
   * Binds the gossip port. An outbound node needs it only for the calls of its siblings, and also starts without it.
   *
   * @returns the bound port, or 0
   * @throws {Error} when the address cannot be bound
   */
  async listen(): Promise<number> {
    const { config, siblings, logger } = this.#options;
    if (!config.outbound) return this.#server.listen(config.gossip.bind);
    if (siblings === undefined) return 0;
    return this.#server.listen(config.gossip.bind).catch(({ message: problem }: Error) => {
      logger.warn({ code: 'SIBLINGS_CANNOT_CALL', problem }, 'cannot listen for calls from the other pods');
      return 0;
    });
  }

  apply(effect: Exclude<Effect, { kind: 'event' | 'leaveFinished' }>): void {
    switch (effect.kind) {
      case 'sendHeartbeat':
      case 'sendDiff':
      case 'sendProbe':
      case 'resolve':
        this.#outgoingCalls.begin(effect);
        break;
      case 'answerHeartbeat':
      case 'answerDiff':
      case 'refuse':
        this.#server.answer(effect);
        break;
      case 'answerProbe':
        this.#server.answer(this.#options.signing?.proofs.sign(effect) ?? effect);
        break;
      case 'openLink':
        this.#relayLinks?.open(effect.relay, effect.address);
        break;
      case 'closeLink':
        this.#relayLinks?.close(effect.relay);
        break;
      default:
        unreachable(effect);
    }
  }

  /** Takes note of the members that were restored from the snapshot. It must be called once the core has started. */
  started(): void {
    for (const { id, address } of this.#options.members()) this.#noteMember(id, address);
  }

  noteEvent(event: GossipEvent): void {
    if (event.kind !== 'memberChanged') return;
    // Forget earlier refusals of a member that becomes healthy, because the refused agent may have returned with the
    // right certificate.
    if (event.to === 'HEALTHY' && event.from !== 'HEALTHY') this.#options.tls?.refused.forget(event.id);
    this.#noteMember(event.id, event.to === undefined ? undefined : event.address);
  }

  /** Why this node does not reach a member that is indirect, unreachable, suspected or dead. Safe to print. */
  lastErrorOf(member: MemberView | undefined): string | undefined {
    return this.#clients.lastErrors.of(member) ?? (member && this.#options.oneWay.unreachableCause(member.id));
  }

  /** The problems of this node as an outbound member. */
  linkWarnings(status: NodeStatus): readonly string[] {
    if (this.#relayLinks === undefined) return [];
    const { members, config } = this.#options;
    const { lastFailure } = this.#relayLinks;
    return outboundWarnings({ members: members(), status, allowed: config.relays, lastFailure });
  }

  /** Gives the running calls of peers a moment to finish, and closes the server and the links. */
  async stopServing(): Promise<void> {
    this.#memberLinks?.stop();
    this.#relayLinks?.stop();
    await this.#server.stop();
  }

  /** Aborts the running calls of this node. */
  stopCalling(): void {
    this.#clients.close();
    this.#options.siblings?.close();
  }

  /**
   * Updates a relay's set of outbound members after a change of a member.
   *
   * @param address undefined if the member was removed
   */
  #noteMember(id: NodeId, address: string | undefined): void {
    if (this.#memberLinks === undefined) return;
    if (address !== undefined && isOutboundAddress(address)) this.#outbound.add(id);
    else this.#outbound.delete(id);
  }

  /** Passes what a peer has sent to the core, with only those directives that a policy key has signed. */
  #receive(input: Input): Promise<void> | undefined {
    if (input.kind === 'heartbeatAnswered') this.#warnOfOwnId(input.message);
    const screened = this.#options.directives.screen(input);
    return screened instanceof Promise ? screened.then(async (proven) => this.#pass(proven)) : this.#pass(screened);
  }

  /**
   * Warns once if a response comes from another agent with this node's id, as when two agents on one host use the
   * default id. The core reports a duplicate only after half a minute, because it could be a rolling update.
   */
  #warnOfOwnId({ source, digest }: Diff): void {
    const { config, logger, members } = this.#options;
    if (source !== config.nodeId || isReplica(config) || this.#hasWarnedOfOwnId) return;
    const address = digest.get(source)?.address;
    if (address === undefined || address === members().find(({ id }) => id === source)?.address) return;
    this.#hasWarnedOfOwnId = true;
    const message = 'another agent has the same id, so both count as one member: give each its own --node-id';
    logger.warn({ code: 'ID_IN_USE', member: source, address }, message);
  }

  /**
   * Passes an input to the core. In a mesh with certificates, it passes only records that their members have signed.
   */
  #pass(input: Input): Promise<void> | undefined {
    const { signing } = this.#options;
    if (signing !== undefined) return signing.verifier.take(input);
    this.#options.input(input);
    return undefined;
  }
}

function trafficIn(metrics: Metrics): Traffic {
  return {
    bytes: (direction, bytes) => (direction === 'sent' ? metrics.grpcSentBytes : metrics.grpcReceivedBytes).inc(bytes),
    delta: (direction, records) => metrics.deltaRecords.observe({ direction }, records),
  };
}
