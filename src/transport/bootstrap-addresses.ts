import { LRUCache } from 'lru-cache';
import type { Logger } from 'pino';
import { rawMessageOf, shortMessage } from '../base/text.ts';
import type { GossipEvent } from '../gossip/contract/event.ts';
import type { BootstrapTarget } from '../gossip/contract/input.ts';
import type { MemberView } from '../gossip/contract/view.ts';
import { failureReason } from '../platform/net/failure-reason.ts';
import { isOutboundAddress } from '../store/outbound-address.ts';
import type { CallOutcome } from './grpc/outcome.ts';
import { type Dns, resolveTarget } from './socket/resolver.ts';

/** The most addresses that are remembered. That is enough for one round, which has 16 names with 256 addresses each. */
const MAX_ADDRESSES = 4_096;
/** The most causes that one log line lists. */
const MAX_CAUSES = 8;

/** The causes of failed gossip handshakes in which the call itself succeeded, but the core rejected the response. */
const REJECTED_RESPONSES: ReadonlyMap<string, string> = new Map([
  ['wrong_mesh', 'an agent of another mesh responded'],
  ['wrong_peer', 'another agent with the same id responded'],
]);

export interface BootstrapAddressesOptions {
  /** Default: the resolver of the system. */
  readonly dns: Dns | undefined;
  readonly isProxied: boolean;
  readonly members: () => readonly Pick<MemberView, 'address' | 'state' | 'isLocal'>[];
  /** Returns a number that changes whenever the memberlist does. */
  readonly revision: () => number;
  readonly logger: Logger;
}

interface Attempts {
  readonly isConfigured: boolean;
  /** Why the last call has failed. */
  cause: string | undefined;
}

/**
 * Resolves bootstrap targets, and remembers why calls to their addresses fail. The core decides when to try a target.
 */
export class BootstrapAddresses {
  readonly #options: BootstrapAddressesOptions;
  readonly #configured = new Set<string>();
  /** The last result of each target: its addresses, or why it has none. */
  readonly #resolved = new Map<string, readonly string[] | string>();
  readonly #addresses = new LRUCache<string, Attempts>({ max: MAX_ADDRESSES });
  #healthy: { readonly revision: number; readonly addresses: ReadonlySet<string> } | undefined;

  constructor(options: BootstrapAddressesOptions) {
    this.#options = options;
  }

  /** Notes targets that the operator has given. */
  configure(targets: readonly BootstrapTarget[]): void {
    for (const { target, origin } of targets) if (origin === 'configured') this.#configured.add(target);
  }

  isConfiguredTarget(target: string): boolean {
    return this.#configured.has(target);
  }

  /** The targets that the operator has configured, and all other targets that have been looked up. */
  get targets(): readonly string[] {
    return [...new Set([...this.#configured, ...this.#resolved.keys()])];
  }

  /**
   * Whether an address was resolved from a target that the operator has configured. Targets from the snapshot do not
   * count, because members have announced them.
   */
  isConfigured(address: string): boolean {
    return this.#addresses.peek(address)?.isConfigured === true;
  }

  /** The current addresses of a target; none if the lookup fails. Never rejects. */
  async resolve(target: string): Promise<readonly string[]> {
    if (isOutboundAddress(target)) {
      this.#resolved.set(target, 'this is the placeholder of an outbound member, which nobody can dial');
      return [];
    }
    try {
      const addresses = await this.#lookUp(target);
      this.#resolved.set(target, addresses.length > 0 ? addresses : 'the name has no address');
      for (const address of addresses) {
        const isConfigured = this.#configured.has(target) || this.isConfigured(address);
        this.#addresses.set(address, { isConfigured, cause: this.#addresses.peek(address)?.cause });
      }
      return addresses;
    } catch (error) {
      const problem = rawMessageOf(error);
      this.#options.logger.debug({ code: 'RESOLVE_FAILED', target, problem }, 'cannot resolve a bootstrap address');
      this.#resolved.set(target, `DNS: ${failureReason(error, target)}`);
      return [];
    }
  }

  /**
   * Remembers why a call to a bootstrap address has failed, or clears the cause after a success. Other addresses are
   * ignored.
   */
  noteCall(address: string, outcome: CallOutcome<unknown>): void {
    const attempts = this.#addresses.peek(address);
    if (attempts === undefined) return;
    if (outcome.ok) attempts.cause = outcome.answer.ok ? undefined : outcome.answer.error.detail;
    else if (outcome.wasHeldBack === true) attempts.cause ??= outcome.detail;
    else attempts.cause = outcome.detail;
  }

  noteEvent(event: GossipEvent): void {
    if (event.kind !== 'handshakeFailed') return;
    const attempts = this.#addresses.peek(event.address);
    if (attempts !== undefined) attempts.cause = REJECTED_RESPONSES.get(event.reason) ?? attempts.cause;
  }

  /** Why a target has failed, as `address: cause` for each address. Safe to log. */
  causesOf(target: string): readonly string[] {
    const resolved = this.#resolved.get(target) ?? [];
    if (typeof resolved === 'string') return [resolved];
    const causes = resolved.flatMap((address) => {
      const cause = this.#addresses.peek(address)?.cause;
      return cause === undefined ? [] : [`${address}: ${shortMessage(cause)}`];
    });
    const more = causes.length - MAX_CAUSES;
    return more > 0 ? [...causes.slice(0, MAX_CAUSES), `and ${more} more`] : causes;
  }

  async #lookUp(target: string): Promise<readonly string[]> {
    const { dns, isProxied } = this.#options;
    const isAdvertised = (address: string): boolean => this.#healthyAddresses().has(address);
    return resolveTarget(target, { dns, isProxied, isAdvertised });
  }

  #healthyAddresses(): ReadonlySet<string> {
    const revision = this.#options.revision();
    if (this.#healthy?.revision !== revision) {
      const peers = this.#options.members().filter(({ state, isLocal }) => state === 'HEALTHY' && !isLocal);
      this.#healthy = { revision, addresses: new Set(peers.map(({ address }) => address)) };
    }
    return this.#healthy.addresses;
  }
}
