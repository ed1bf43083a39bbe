import type { Random } from '../../src/base/random.ts';
import type { SiblingNetwork } from '../../src/checks/pod/contract.ts';
import type { SiblingRequest, SiblingResponse } from '../../src/wire/sibling-messages.ts';
import { isListed } from './balancer.ts';
import type { Host, NodeProcess } from './host.ts';
import type { Network } from './network.ts';

/** `outdated` responses come from one of two caches. */
export const DNS_STATES = ['current', 'outdated', 'silent'] as const;

/** How well the pods of a member find and reach each other. Gossip does not depend on it. */
export interface PodConditions {
  readonly dns: (typeof DNS_STATES)[number];
  /** A NetworkPolicy drops the packets between pods. */
  readonly blocked: boolean;
}

/** The time in which a new or ended pod reaches DNS, and for which CoreDNS caches a response. */
const ENDPOINTS_MS = 800;
const CACHE_MS = 30_000;
/** The time of one way between two pods of a cluster, with its share of the TLS handshake. */
const HOP_MS = 4;

export interface PodNetworkSetup {
  readonly network: Network;
  readonly random: Random;
  readonly now: () => number;
  readonly hostsOf: (id: string) => readonly Host[];
  /** The pod that a new connection to an advertised address reaches. */
  readonly behind: (address: string) => Host | undefined;
  /** Runs an action in a process after a delay, unless that process has ended. */
  readonly within: (host: Host, life: NodeProcess, delay: number, action: () => void) => void;
}

/** The headless Service of each site, and the calls between siblings. All sites give out the same IP addresses. */
export class PodNetwork {
  readonly #setup: PodNetworkSetup;
  /** The conditions of each member's pods. A member without an entry has never had a fault. */
  readonly conditions = new Map<string, PodConditions>();

  constructor(setup: PodNetworkSetup) {
    this.#setup = setup;
  }

  seenBy(host: Host, life: NodeProcess): SiblingNetwork {
    const own = [this.#addressOf(host)];
    return {
      name: 'muster-agent-pods',
      instance: `${host.name}@${life.startedAt}`,
      isReachable: host.role !== 'outbound',
      ownAddresses: () => own,
      resolve: (done) => {
        const addresses = this.#resolve(host);
        if (addresses !== undefined) this.#setup.within(host, life, HOP_MS, () => done(addresses));
      },
      call: (address, request, done) => {
        if (address !== undefined && this.conditions.get(host.id)?.blocked === true) return;
        const target =
          address === undefined
            ? this.#setup.behind(host.advertised)
            : this.#siteOf(host).find((_, index) => addressAt(index) === address);
        const sent = request.ask === 'service' ? { ...request, address: own[0] } : request;
        if (target !== undefined) this.#call({ host, life, done }, target, sent);
      },
    };
  }

  #resolve(host: Host): readonly string[] | undefined {
    const { network, random, now } = this.#setup;
    const dns = this.conditions.get(host.id)?.dns;
    if (dns === 'silent' || network.offline.has(host.name)) return undefined;
    const age = dns === 'outdated' ? (now() + (random.below(2) * CACHE_MS) / 3) % CACHE_MS : 0;
    const at = now() - age - ENDPOINTS_MS;
    return this.#siteOf(host).flatMap((pod, index) =>
      pod.createdAt <= at && (pod.since > at || isListed(pod, at)) ? [addressAt(index)] : [],
    );
  }

  #call({ host, life, done }: Caller, target: Host, request: SiblingRequest): void {
    const { network, within } = this.#setup;
    const respond = (response?: SiblingResponse): void => {
      const back = this.#travel(target, host);
      if (back !== undefined) within(host, life, back, () => done(response));
    };
    const there = this.#travel(host, target);
    if (there === undefined || target.vanished || !network.reaches(target.name, host.name)) return;
    const served = target.life;
    if (served === undefined || !target.callsSiblings || network.refuses(target.name)) respond();
    else {
      within(target, served, there, () => served.pod?.serve(request, respond));
      if (request.ask !== 'identity') return;
      served.hasFoundAddress = true;
      life.hasFoundAddress ||= target.sidecar?.site === host.sidecar?.site && !this.conditions.has(host.id);
    }
  }

  #travel(from: Host, to: Host): number | undefined {
    const { network, random } = this.#setup;
    const isLost = !network.reaches(from.name, to.name) || random.fraction() < network.lossBetween(from.name, to.name);
    if (isLost) return undefined;
    return HOP_MS * (1 + random.fraction()) + network.slowness(from.name) + network.slowness(to.name);
  }

  #siteOf({ id, sidecar }: Host): readonly Host[] {
    return this.#setup.hostsOf(id).filter((pod) => pod.sidecar?.site === sidecar?.site);
  }

  #addressOf(host: Host): string {
    return addressAt(this.#siteOf(host).indexOf(host));
  }
}

interface Caller {
  readonly host: Host;
  readonly life: NodeProcess;
  readonly done: (response?: SiblingResponse) => void;
}

function addressAt(index: number): string {
  return `10.0.${index >> 8}.${index & 0xff}`;
}
