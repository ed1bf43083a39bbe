import type { UrlOutcome, UrlProbe } from '../../src/memberlist/services/url-checks.ts';
import type { Host, NodeProcess } from './host.ts';
import { serviceUrlOf } from './identity.ts';
import { RECONNECT_AFTER_MS, RESEND_AFTER_MS } from './network.ts';
import type { PodNetworkSetup } from './pod-network.ts';

/** The agent's time limit for a request to a service's URL. */
const TIMEOUT_MS = 2_000;
/** The time of a request with its TCP and TLS handshakes. */
const REQUEST_MS = 250;
/** The first retransmission timeout of each packet of a request: two for TCP, four for TLS and two for HTTP. */
const PACKETS = [RECONNECT_AFTER_MS, RECONNECT_AFTER_MS, ...Array.from({ length: 6 }, () => RESEND_AFTER_MS)];

type IngressSetup = Pick<PodNetworkSetup, 'network' | 'within' | 'random'>;

interface UrlRequest {
  readonly life: NodeProcess;
  readonly url: string;
  /** Packet loss makes this request miss its time limit. */
  readonly wasLost: boolean;
}

/**
 * The public URLs of the simulated servers. Partitions and packet loss hit them too, but cuts, refusals and delays hit
 * only gossip.
 */
export class Ingress {
  /** What a firewall does with all requests of agents. Gossip passes it. */
  firewall: 'passes' | 'drops' | 'rejects' = 'passes';
  readonly #setup: IngressSetup;
  readonly #pods = new Map<string, Set<Host>>();
  readonly #listeners: ((request: UrlRequest) => void)[] = [];

  constructor(setup: IngressSetup) {
    this.#setup = setup;
  }

  get urls(): readonly string[] {
    return [...this.#pods.keys()];
  }

  add(pod: Host): void {
    const url = serviceUrlOf(pod);
    this.#pods.set(url, (this.#pods.get(url) ?? new Set<Host>()).add(pod));
  }

  /** Registers a listener that is called at the start of every request. */
  listen(listener: (request: UrlRequest) => void): void {
    this.#listeners.push(listener);
  }

  /**
   * What a request from a host would get now, without packet loss. A site without a working server responds with 503
   * while it has machines.
   */
  outcome(from: Host, url: string): UrlOutcome {
    if (this.firewall !== 'passes') return this.firewall === 'drops' ? 'timeout' : 'noConnection';
    const pods = [...(this.#pods.get(url) ?? [])].filter(({ name }) => this.#setup.network.routes(from.name, name));
    const working = pods.find(({ life, serves }) => life !== undefined && serves);
    if (working !== undefined) return working.sidecar?.returns500 === 'always' ? 'serverError' : 'response';
    const isSilent = pods.length === 0 || pods.some(({ vanished, server }) => vanished || server.state === 'hanging');
    if (isSilent) return 'timeout';
    const returns500 = pods.some(({ life, sidecar }) => life !== undefined && sidecar?.returns500 !== undefined);
    return returns500 ? 'serverError' : 'gatewayError';
  }

  /** A URL without a simulated server gets no verdict. */
  probeOf(host: Host, life: NodeProcess): UrlProbe {
    return (requested, done) => {
      const url = new URL(requested).origin;
      const took = this.#duration(host, url);
      const wasLost = took >= TIMEOUT_MS;
      const outcome = wasLost ? 'timeout' : this.outcome(host, url);
      const found = this.#pods.has(url) ? outcome : 'unknown';
      for (const listener of this.#listeners) listener({ life, url, wasLost });
      const hangs = !wasLost && [...(this.#pods.get(url) ?? [])].some(({ server }) => server.state === 'hanging');
      // A server that has hung responds to the requests that still wait.
      const end = (): void => {
        const late = hangs && found === 'timeout' ? this.outcome(host, url) : found;
        done(late === 'response' || late === 'serverError' ? late : found);
      };
      this.#setup.within(host, life, outcome === 'timeout' ? TIMEOUT_MS : took, end);
    };
  }

  /** Draws the time of a request with its retransmissions, ms. It takes the worst path to a running pod. */
  #duration(from: Host, url: string): number {
    const { network, random } = this.#setup;
    const pods = [...(this.#pods.get(url) ?? [])].filter(({ life }) => life !== undefined);
    const loss = Math.max(0, ...pods.map(({ name }) => network.lossBetween(from.name, name)));
    let took = REQUEST_MS + Math.max(0, ...pods.map(({ serves, sidecar }) => (serves ? (sidecar?.delay ?? 0) : 0)));
    // A rejection is the response to the first packet.
    for (const first of this.firewall === 'rejects' ? PACKETS.slice(0, 2) : PACKETS) {
      for (let wait = first; took < TIMEOUT_MS && random.fraction() < loss; wait *= 2) took += wait;
    }
    return took;
  }
}
