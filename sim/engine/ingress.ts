import type { UrlProbe } from '../../src/memberlist/url-checks.ts';
import type { Host, NodeProcess } from './host.ts';
import { serviceUrlOf } from './identity.ts';
import type { PodNetworkSetup } from './pod-network.ts';

/** The agent's time limit for a request to a service's URL. */
const TIMEOUT_MS = 2_000;
/** A request with its TCP and TLS handshakes. */
const REQUEST_MS = 250;

/** The public URLs of the simulated servers. Partitions block them too, but all other faults of the network hit only gossip. */
export class Ingress {
  readonly #setup: Pick<PodNetworkSetup, 'network' | 'within'>;
  readonly #pods = new Map<string, Set<Host>>();

  constructor(setup: Pick<PodNetworkSetup, 'network' | 'within'>) {
    this.#setup = setup;
  }

  get urls(): readonly string[] {
    return [...this.#pods.keys()];
  }

  add(pod: Host): void {
    const url = serviceUrlOf(pod);
    this.#pods.set(url, (this.#pods.get(url) ?? new Set<Host>()).add(pod));
  }

  /** What a request from a host would get now. A site without a working server responds with 503 while it has machines. */
  outcome(from: Host, url: string): 'response' | 'gatewayError' | 'timeout' {
    const pods = [...(this.#pods.get(url) ?? [])].filter(({ name }) => this.#setup.network.routes(from.name, name));
    if (pods.some(({ life, serves }) => life !== undefined && serves)) return 'response';
    const isSilent = pods.length === 0 || pods.some(({ vanished, server }) => vanished || server.state === 'hanging');
    return isSilent ? 'timeout' : 'gatewayError';
  }

  /** A URL without a simulated server gets no verdict. */
  probeOf(host: Host, life: NodeProcess): UrlProbe {
    return (url, done) => {
      const outcome = this.outcome(host, url);
      const found = this.#pods.has(url) ? outcome : 'unknown';
      this.#setup.within(host, life, outcome === 'timeout' ? TIMEOUT_MS : REQUEST_MS, () => done(found));
    };
  }
}
