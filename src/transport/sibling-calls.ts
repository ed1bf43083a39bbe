import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { isIP, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { EffectiveConfig } from '../platform/config/effective.ts';
import type { HostPort } from '../platform/net/address.ts';
import type { SiblingRequest, SiblingResponse } from '../wire/sibling-messages.ts';
import { callSibling, type SiblingAcceptor, serveSibling } from './alpn/sibling.ts';
import { type Dns, systemDns } from './socket/resolver.ts';
import type { MeshTls } from './tls/mesh-tls.ts';

/** The most calls that are open at once, in each direction. */
const MAX_OPEN_CALLS = 64;

/**
 * Returns the IP addresses at which an agent with this bind address takes calls. A loopback address is included only if
 * it is bound explicitly, because it leads each pod to itself.
 */
export function ownAddressesOf(bind: HostPort): readonly string[] {
  if (isSpecific(bind)) return [bind.host];
  try {
    return Object.values(networkInterfaces()).flatMap((all = []) =>
      all.flatMap(({ address, internal }) => (internal ? [] : [address])),
    );
  } catch {
    // A sandbox may forbid listing the network interfaces. The pod then cannot recognise its own address in DNS, and
    // asks its siblings through gossip instead.
    return [];
  }
}

function isSpecific({ host }: HostPort): boolean {
  return isIP(host) !== 0 && host !== '0.0.0.0' && host !== '::';
}

/**
 * Provides DNS lookups and connections for the calls between siblings, which are the replicas of one member. `Pod`
 * makes all decisions.
 */
export class SiblingCalls implements SiblingAcceptor {
  readonly name: string;
  readonly instance = randomUUID();
  readonly isReachable: boolean;
  readonly isOnlyUse: boolean;
  /** Takes the calls of siblings. */
  serve: Parameters<typeof serveSibling>[1] | undefined;
  readonly #gossip: EffectiveConfig['gossip'];
  readonly #tls: MeshTls;
  readonly #dns: Dns;
  readonly #closing = new AbortController();
  #incoming = 0;
  #outgoing = 0;

  constructor(name: string, { gossip, outbound }: EffectiveConfig, tls: MeshTls, dns = systemDns) {
    this.name = name;
    this.isReachable = !outbound;
    this.isOnlyUse = outbound;
    this.#gossip = gossip;
    this.#tls = tls;
    this.#dns = dns;
    setMaxListeners(MAX_OPEN_CALLS, this.#closing.signal);
  }

  ownAddresses(): readonly string[] {
    return ownAddressesOf(this.#gossip.bind);
  }

  resolve(resolved: (addresses: readonly string[]) => void): void {
    void this.#dns.lookup(this.name).then(resolved, () => resolved([]));
  }

  call(host: string | undefined, request: SiblingRequest, responded: (response?: SiblingResponse) => void): void {
    void this.#call(host, request).then(responded);
  }

  accept(socket: Socket): void {
    if (this.#incoming >= MAX_OPEN_CALLS) {
      socket.destroy();
      return;
    }
    this.#incoming += 1;
    socket.once('close', () => {
      this.#incoming -= 1;
    });
    serveSibling(socket, (request, respond) => {
      this.serve?.(request.ask === 'service' ? { address: socket.remoteAddress, ...request } : request, respond);
    });
  }

  close(): void {
    this.#closing.abort();
  }

  async #call(host: string | undefined, request: SiblingRequest): Promise<SiblingResponse | undefined> {
    const { bind, advertise, proxy } = this.#gossip;
    const options = { tls: this.#tls, signal: this.#closing.signal };
    if (this.#outgoing >= MAX_OPEN_CALLS || options.signal.aborted) return undefined;
    const advertised = { host: advertise.host, port: advertise.port === 'bound' ? bind.port : advertise.port };
    // Name the bound address in the request. On a machine with several addresses, the connection may come from an
    // address at which this agent does not listen.
    const direct = isSpecific(bind) ? { ...request, address: bind.host } : request;
    this.#outgoing += 1;
    const result = await (host === undefined
      ? callSibling(advertised, request, { ...options, proxy })
      : callSibling({ host, port: bind.port }, direct, options));
    this.#outgoing -= 1;
    return result.ok ? result.value : undefined;
  }
}
