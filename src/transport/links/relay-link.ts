import type { Socket } from 'node:net';
import type { Millis, NodeId } from '../../base/brands.ts';
import type { HostPort } from '../../platform/net/address.ts';
import { type FirstBytesVerdict, judgeFirstBytes } from '../../platform/net/first-bytes.ts';
import { LINK_REFUSALS, linkKindOf, linkProtocolFor, OPEN_TIMEOUT_MS, Silence } from '../alpn/link.ts';
import { prefaceVerdict } from '../port/gossip-listener.ts';
import { PeerSocket, type PeerSocketOptions, type ProvenPeer } from '../socket/peer-socket.ts';
import { refusalIn } from '../socket/turn-away.ts';
import type { MeshTls } from '../tls/mesh-tls.ts';
import { refusedCertificate } from '../tls/refusals.ts';
import { RelayCalls } from './relay-calls.ts';

/** How many bytes are read at most while waiting for a complete refusal. Every real refusal is shorter. */
const MAX_REFUSAL_BYTES = 256;

export interface RelayLinkOptions extends PeerSocketOptions {
  readonly tls: MeshTls;
  readonly isReplica?: boolean | undefined;
  /** The deadline of the member's calls over the link. If it is absent, the link carries only the relay's calls. */
  readonly callTimeout?: Millis | undefined;
  /** Called when the relay has accepted the link. The relay's HTTP/2 preface can still be read from the socket. */
  readonly opened: (socket: Socket) => void;
  /** Called when the link has failed or ended, but not after {@link RelayLink.destroy}. */
  readonly ended: (cause: string) => void;
}

/**
 * An outbound member's end of one link to a relay. It dials the relay, waits to be accepted, and watches the link until
 * it ends.
 */
export class RelayLink {
  readonly #relay: NodeId;
  readonly #options: RelayLinkOptions;
  readonly #socket: PeerSocket;
  readonly #cancelDeadline: () => void;
  readonly #silence = new Silence();
  #calls: RelayCalls | undefined;
  #isOver = false;

  constructor(relay: NodeId, address: HostPort, options: RelayLinkOptions) {
    this.#relay = relay;
    this.#options = options;
    const kind = { isReplica: options.isReplica === true, isTwoWay: options.callTimeout !== undefined };
    this.#socket = new PeerSocket(
      address,
      // Offer `h2` as well, so that an agent that does not relay finishes the TLS handshake, and the cause of the
      // failure can be reported.
      { ...options, protocols: [linkProtocolFor(kind), 'h2'] },
      { ready: (socket) => this.#awaitRelay(socket), failed: (cause) => this.#end(cause) },
    );
    this.#cancelDeadline = this.#socket.deadlines.start(OPEN_TIMEOUT_MS, () => this.#end(this.#socket.timeoutCause));
  }

  /** The relay with the certificate that it has shown; undefined before the TLS handshake. */
  get peer(): ProvenPeer | undefined {
    return this.#socket.peer;
  }

  /**
   * Makes the member's calls over this link. It is undefined until the link is open, and if the link carries only the
   * relay's calls.
   */
  get calls(): RelayCalls | undefined {
    return this.#calls;
  }

  /** Ends an open link that is silent, or whose certificate has expired. Must be called once a second. */
  check(silenceLimit: number): void {
    const { peer } = this;
    if (peer !== undefined && this.#options.tls.checks.isOver(peer)) {
      this.#end('the certificate of the relay has expired, or was replaced or revoked');
    } else if (this.#silence.check(this.#socket.bytesRead) >= silenceLimit) {
      this.#end(`the relay has sent nothing for ${silenceLimit} s`);
    }
  }

  /** Ends the link if none of the present CAs has issued the relay's certificate. */
  checkIssuer(): void {
    const checked = this.peer && this.#options.tls.checks.checkAgain(this.peer);
    if (checked?.ok === false && checked.error.code !== 'certificate_replaced') this.#end(checked.error.detail);
  }

  destroy(): void {
    this.#isOver = true;
    this.#cancelDeadline();
    this.#socket.destroy();
    this.#calls?.stream.end();
  }

  #awaitRelay(socket: Socket): void {
    const id = this.peer?.id;
    if (id !== this.#relay) {
      this.#end(`"${id}" responds at the address of the relay: check the route of a load balancer in front of it`);
    } else if (linkKindOf(socket) === undefined) {
      this.#end('the agent accepts no links: it is replicated, or runs with --no-relay');
    } else {
      judgeFirstBytes(socket, greetingVerdict, (isAccepted, head) => {
        if (this.#isOver) return;
        this.#cancelDeadline();
        if (isAccepted) this.#open(socket);
        else this.#refused(refusalIn(head));
      });
    }
  }

  #open(socket: Socket): void {
    const { tls, callTimeout, opened } = this.#options;
    tls.revocationNotices.noteAcceptance(this.peer?.id);
    this.#socket.markUp();
    if (callTimeout !== undefined) this.#calls = new RelayCalls(this.#socket, callTimeout);
    opened(socket);
  }

  #refused(reason: string | undefined): void {
    const cause = reason === undefined ? 'the relay does not speak HTTP/2' : LINK_REFUSALS.get(reason);
    this.#options.tls.noteRefusal(this.peer?.id, reason ?? '');
    if (cause !== undefined) this.#end(cause);
    else this.#socket.distrust('refused_by_peer', refusedCertificate(reason ?? '', this.#options.tls.id));
  }

  #end(cause: string): void {
    if (this.#isOver) return;
    this.destroy();
    this.#options.ended(cause);
  }
}

/**
 * Judges the first bytes of a relay, which are the HTTP/2 preface or a refusal. It waits for the rest of a refusal that
 * arrives in parts.
 */
function greetingVerdict(head: Buffer): FirstBytesVerdict {
  const verdict = prefaceVerdict(head);
  const isPartial = verdict === 'refused' && head.length < MAX_REFUSAL_BYTES && refusalIn(head) === undefined;
  return isPartial ? 'unknown' : verdict;
}
