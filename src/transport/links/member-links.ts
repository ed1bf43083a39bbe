import { LRUCache } from 'lru-cache';
import type { Millis, NodeId } from '../../base/brands.ts';
import type { Input } from '../../gossip/contract/input.ts';
import type { Envelope } from '../../gossip/contract/messages.ts';
import { outboundAddress } from '../../store/outbound-address.ts';
import {
  everyPunctualSecond,
  type LinkRefusal,
  linkKindOf,
  MAX_REPLICA_LINKS,
  silenceLimit,
  type Ticker,
} from '../alpn/link.ts';
import type { Reply } from '../grpc/connection.ts';
import type { LastErrors } from '../grpc/last-errors.ts';
import { type CallOutcome, decodedAnswer, failureOf } from '../grpc/outcome.ts';
import type { GossipMethod, Incoming } from '../grpc/service.ts';
import type { AcceptedSocket, ProvenPeer } from '../socket/peer-socket.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import type { LinkLog } from './link-log.ts';
import { MemberLink, type MemberLinkOptions } from './member-link.ts';

/**
 * How often the open link of a member may be replaced within {@link CONTEST_MS}. Without a limit, two agents with the
 * same id would replace each other's link for ever.
 */
const MAX_REPLACEMENTS = 5;
const CONTEST_MS = 60_000;

export const NO_LINK = 'the outbound member has no link to this agent';

export interface MemberLinksOptions extends Pick<MemberLinkOptions, 'serve'> {
  readonly tls: MeshTls;
  /** Deadline of every call. */
  readonly timeout: Millis;
  readonly gossipInterval: Millis;
  /** How many members may have a link. If a member has links from several replicas, each link counts as a member. */
  readonly capacity: number;
  readonly log: LinkLog;
  readonly lastErrors: LastErrors;
  readonly input: (input: Input) => void;
  readonly ticker?: Ticker;
}

/**
 * The links of one member. Apart from the links of its replicas, the member has at most three, however often it
 * reconnects.
 */
interface Member {
  open?: MemberLink | undefined;
  opening?: MemberLink | undefined;
  /** The previous link, which closes once its running calls have ended. */
  replaced?: MemberLink | undefined;
  /** The links of its replicas, and whether each is open. */
  readonly replicas: Map<MemberLink, boolean>;
}

/**
 * The links that a relay has accepted. A link belongs to the member that its certificate names, and replaces that
 * member's previous link. Links of replicas are the exception: they exist side by side (docs/internals/replicas.md,
 * "Outbound replicas").
 */
export class MemberLinks {
  readonly #options: MemberLinksOptions;
  /** The outbound members, by their placeholder addresses. */
  readonly #members = new Map<string, Member>();
  readonly #replacements: LRUCache<NodeId, number>;
  readonly #stopChecks: () => void;
  /** The number of replica links, not counting the first link of each member. */
  #furtherLinks = 0;
  #isStopped = false;

  constructor(options: MemberLinksOptions) {
    this.#options = options;
    this.#replacements = new LRUCache({ max: 1_024, ttl: CONTEST_MS, noUpdateTTL: true });
    const limit = silenceLimit(options.gossipInterval);
    this.#stopChecks = (options.ticker ?? everyPunctualSecond)(() => {
      for (const member of this.#members.values()) for (const link of openLinksOf(member)) link.check(limit);
    });
  }

  /**
   * How much of the capacity is used: the members with an open or opening link, plus the further links of their
   * replicas.
   */
  get size(): number {
    return this.#members.size + this.#furtherLinks;
  }

  /** Takes the connection of a member, or returns why the caller must refuse it. */
  accept(accepted: AcceptedSocket): LinkRefusal | undefined {
    if (this.#isStopped) {
      accepted.socket.destroy();
      return undefined;
    }
    const address = outboundAddress(accepted.peer.id);
    const member: Member = this.#members.get(address) ?? { replicas: new Map() };
    if (linkKindOf(accepted.socket)?.isReplica === true) {
      return this.#acceptReplica(address, member, accepted);
    }
    if (!this.#members.has(address) && this.size >= this.#options.capacity) return 'too_many_links';
    if (member.open !== undefined && !this.#mayReplace(member.open.peer, accepted.peer)) return 'link_contested';
    const link = this.#begin(address, member, accepted);
    const overtaken = member.opening;
    member.opening = link;
    this.#members.set(address, member);
    overtaken?.destroy('the member has opened another link');
    return undefined;
  }

  /**
   * Calls an outbound member over its open links, and returns the first successful response. It never rejects: a
   * failure is an outcome.
   *
   * @param address the placeholder that the member has instead of a real address
   */
  async call<Request, Response extends Envelope>(
    method: GossipMethod<Request, Response>,
    address: string,
    request: Request,
    late?: (answer: Incoming<Response>) => void,
  ): Promise<CallOutcome<Response>> {
    const open = openLinksOf(this.#members.get(address));
    // Send a probe only over the links with the newest certificate. A response that a replaced key has signed proves
    // nothing, and it could arrive first.
    const links = method.step === undefined ? withNewestCertificate(open) : open;
    const message = method.requestSerialize(request);
    const result = await firstSuccess(
      links.map(async (link) => ({
        link,
        reply: await link.call(method, message, (answer) => late?.(decodedAnswer(method, answer))),
      })),
    );
    if (result === undefined) return { ok: false, reason: 'unreachable', detail: NO_LINK };
    const { link, reply } = result;
    const outcome = reply.ok ? ({ ok: true, answer: decodedAnswer(method, reply) } as const) : failureOf(reply);
    if (openLinksOf(this.#members.get(address)).includes(link)) this.#options.lastErrors.noteCall(address, outcome);
    return outcome;
  }

  stop(): void {
    this.#isStopped = true;
    this.#stopChecks();
    for (const { open, opening, replaced, replicas } of this.#members.values()) {
      for (const link of [open, opening, replaced, ...replicas.keys()]) link?.destroy('this agent has stopped');
    }
  }

  #acceptReplica(address: string, member: Member, accepted: AcceptedSocket): LinkRefusal | undefined {
    const { replicas } = member;
    const isFull = replicas.size >= MAX_REPLICA_LINKS;
    const needsRoom = replicas.size > 0 || !this.#members.has(address);
    // If there is no room, a link with an older certificate gives way, so that a stolen key cannot hold all links.
    const outdated = replicas.keys().find(({ peer }) => peer.validity.from < accepted.peer.validity.from);
    const isCrowded = isFull || (needsRoom && this.size >= this.#options.capacity);
    if (isCrowded && outdated === undefined) return isFull ? 'too_many_replicas' : 'too_many_links';
    if (replicas.size > 0) this.#furtherLinks += 1;
    replicas.set(this.#begin(address, member, accepted), false);
    this.#members.set(address, member);
    if (isCrowded) outdated?.destroy('a pod with a newer certificate has opened a link');
    return undefined;
  }

  #begin(address: string, member: Member, accepted: AcceptedSocket): MemberLink {
    const { tls, timeout, serve } = this.#options;
    const link: MemberLink = new MemberLink(accepted, {
      tls,
      timeout,
      serve,
      up: () => this.#opened(member, link),
      ended: (cause) => this.#ended(address, member, link, cause),
    });
    return link;
  }

  /**
   * Returns whether a new link may replace the member's open one, and counts the attempt. A newer certificate may
   * always do so, so that a stolen key cannot hold the link.
   */
  #mayReplace(holder: ProvenPeer, { id, validity }: ProvenPeer): boolean {
    if (validity.from > holder.validity.from) return true;
    const count = this.#replacements.get(id) ?? 0;
    this.#replacements.set(id, count + 1);
    return count < MAX_REPLACEMENTS;
  }

  #opened(member: Member, link: MemberLink): void {
    if (member.replicas.has(link)) {
      member.replicas.set(link, true);
      this.#options.input({ kind: 'linkOpened', peer: link.peer.id, isReplica: true });
      return;
    }
    member.replaced?.destroy('the member has opened another link');
    member.replaced = member.open;
    member.open = link;
    member.opening = undefined;
    member.replaced?.close();
    this.#options.input({ kind: 'linkOpened', peer: link.peer.id });
  }

  #ended(address: string, member: Member, link: MemberLink, cause: string): void {
    const { log, lastErrors, input } = this.#options;
    const wasOpen = openLinksOf(member).includes(link);
    if (member.replicas.delete(link) && member.replicas.size > 0) this.#furtherLinks -= 1;
    for (const role of ['open', 'opening', 'replaced'] as const) if (member[role] === link) member[role] = undefined;
    const hasLinks = (member.open ?? member.opening ?? member.replaced) !== undefined || member.replicas.size > 0;
    if (!hasLinks) this.#members.delete(address);
    if (!wasOpen || this.#isStopped || openLinksOf(member).length > 0) return;
    log.lost(link.peer.id, cause);
    lastErrors.note(address, `its link has ended: ${cause}`);
    input({ kind: 'linkClosed', peer: link.peer.id });
  }
}

function openLinksOf(member: Member | undefined): readonly MemberLink[] {
  const ofReplicas = [...(member?.replicas ?? [])].flatMap(([link, isOpen]) => (isOpen ? [link] : []));
  return member?.open === undefined ? ofReplicas : [member.open, ...ofReplicas];
}

function withNewestCertificate(links: readonly MemberLink[]): readonly MemberLink[] {
  const newest = Math.max(...links.map(({ peer }) => peer.validity.from));
  return links.filter(({ peer }) => peer.validity.from === newest);
}

/** The first call that succeeds, or else the last one that fails; undefined if there is none. */
async function firstSuccess<Call extends { readonly reply: Reply }>(
  calls: readonly Promise<Call>[],
): Promise<Call | undefined> {
  if (calls.length <= 1) return calls[0];
  let open = calls.length;
  return new Promise((resolve) => {
    const take = (call: Call): void => {
      open -= 1;
      if (call.reply.ok || open === 0) resolve(call);
    };
    for (const call of calls) void call.then(take);
  });
}
