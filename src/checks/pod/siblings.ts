import type { NodeId } from '../../base/brands.ts';
import type { Relation, SiblingRequest, SiblingResponse } from '../../wire/sibling-messages.ts';
import type { SiblingNetwork } from './contract.ts';
import type { Timers } from './timers.ts';

/**
 * How long DNS must have listed a pod before it counts as settled. This is longer than CoreDNS caches a response, so by
 * then all siblings find the pod too.
 */
export const SETTLE_MS = 35_000;
/** The most siblings that a pod calls at once. */
export const MAX_SIBLINGS = 16;
/** The time limit of a DNS query, and of a call to a pod. */
const CALL_MS = 1_000;
const GREETING_INTERVAL_MS = 5_000;
/**
 * How long DNS may lack this pod before the agent warns. The kubelet may report a new pod's address late, and DNS then
 * caches its absence, so this time is well above both delays.
 */
const UNLISTED_MS = 120_000;
/** A sibling's word on its server counts until the next greeting must have brought a new one. */
const REPORT_MS = GREETING_INTERVAL_MS + 2 * CALL_MS;
/** The start of the agent's warning. */
export const UNLISTED_WARNING = 'DNS does not list this pod under the name in --siblings';

type Responded = (response?: SiblingResponse) => void;

/**
 * The other pods of this member. They are the pods that the DNS name in the setting `siblings` lists and, because DNS
 * may be outdated, the pods that have called lately.
 */
export class Siblings {
  readonly network: SiblingNetwork;
  readonly #timers: Timers;
  /** The pods that have called this one, keyed by IP address. The latest caller comes last. */
  readonly #callers = new Map<string, { readonly instance: string; readonly at: number }>();
  /** The addresses of the other pods in the latest response of DNS. */
  #listed: readonly string[] = [];
  /**
   * This pod's address in that response, and since when DNS has listed the pod. It is undefined if the response lacks
   * this pod.
   */
  #own: { readonly address: string; readonly since: number } | undefined;
  /** The latest response of each sibling about its server, by IP address. */
  readonly #reports = new Map<string, { readonly response: SiblingResponse; readonly at: number }>();
  #firstGreetingAt: number | undefined;
  #wasListed = false;

  constructor(network: SiblingNetwork, timers: Timers) {
    this.network = network;
    this.#timers = timers;
  }

  /** What this pod says of itself in each response. */
  get identity(): SiblingResponse {
    const { instance, name } = this.network;
    const own = this.#own;
    const isSettled = own !== undefined && this.#timers.now - own.since >= SETTLE_MS;
    return { instance, name, address: own?.address, isSettled };
  }

  /** Whether the name has never listed this pod, although it has had time to. */
  get isUnlisted(): boolean {
    const since = this.#firstGreetingAt;
    return !this.#wasListed && since !== undefined && this.#timers.now - since >= UNLISTED_MS;
  }

  get addresses(): readonly string[] {
    for (const [address, { at }] of this.#callers) if (this.#timers.now - at > SETTLE_MS) this.#callers.delete(address);
    return [...new Set([...this.#listed, ...this.#callers.keys()])];
  }

  /** What the siblings have lately said of their servers. */
  get reports(): readonly SiblingResponse[] {
    for (const [address, { at }] of this.#reports) if (this.#timers.now - at > REPORT_MS) this.#reports.delete(address);
    return [...this.#reports.values()].map(({ response }) => response);
  }

  /** Makes this pod known to its siblings whenever it is not settled. */
  keepGreeting(): void {
    this.#firstGreetingAt ??= this.#timers.now;
    this.#timers.after(GREETING_INTERVAL_MS, () => this.keepGreeting());
    if (!this.identity.isSettled) this.callEach(() => undefined);
  }

  /** Updates the addresses, and calls each of them. */
  callEach(done: Responded): void {
    this.resolve(() => {
      for (const address of this.addresses.slice(0, MAX_SIBLINGS)) this.call(address, done);
    });
  }

  /**
   * Remembers a pod that has called. It keeps one caller more than a pod would call, which is enough to show that there
   * are too many.
   */
  noteCaller({ address, instance }: SiblingRequest): void {
    if (address === undefined || instance === undefined || instance === this.network.instance) return;
    this.#callers.delete(address);
    this.#callers.set(address, { instance, at: this.#timers.now });
    for (const oldest of [...this.#callers.keys()].slice(0, -(MAX_SIBLINGS + 1))) this.#callers.delete(oldest);
  }

  /** Updates the addresses, and says whether DNS has responded with any. If not, the previous ones stay. */
  resolve(done: (isCurrent: boolean) => void): void {
    const resolved = (listed: readonly string[] = []): void => {
      if (listed.length > 0) {
        const own = this.network.ownAddresses();
        const address = own.find((each) => listed.includes(each));
        this.#own = address === undefined ? undefined : { address, since: this.#own?.since ?? this.#timers.now };
        this.#wasListed ||= address !== undefined;
        this.#listed = listed.filter((each) => !own.includes(each));
      }
      done(listed.length > 0);
    };
    this.network.resolve(this.#timers.within(CALL_MS, resolved));
  }

  /** Asks a pod about its server. */
  call(address: string, done: Responded): void {
    const noted: Responded = (response) => {
      if (response === undefined) this.#reports.delete(address);
      else this.#reports.set(address, { response, at: this.#timers.now });
      done(response);
    };
    this.network.call(
      address,
      { ask: 'service', instance: this.network.instance },
      this.#timers.within(CALL_MS, noted),
    );
  }

  /** Tells the siblings that the service of a member has changed. */
  tell(news: NodeId): void {
    const request = { ask: 'service', instance: this.network.instance, news } as const;
    this.resolve(() => {
      for (const address of this.addresses.slice(0, MAX_SIBLINGS)) this.network.call(address, request, () => undefined);
    });
  }

  /** Asks who responds at the advertised address of the member. */
  callAdvertised(timeoutMs: number, done: Responded): void {
    const { instance, address } = this.identity;
    this.network.call(undefined, { ask: 'identity', instance, address }, this.#timers.within(timeoutMs, done));
  }

  /** Whether a process is this one, or has called it directly. */
  knows(instance: string | undefined): boolean {
    return instance === this.network.instance || this.#callers.values().some((each) => each.instance === instance);
  }

  /**
   * Finds out whether an agent that has come through the advertised address is one of these pods. Its address alone
   * does not show that, because two clusters may give their pods the same addresses.
   */
  relationOf({ instance, address }: Omit<SiblingRequest, 'ask'>, done: (relation: Relation) => void): void {
    if (this.knows(instance)) {
      done('sibling');
      return;
    }
    this.resolve((isCurrent) => {
      if (address === undefined) done('unknown');
      else if (this.addresses.includes(address)) {
        this.call(address, (there) => {
          if (there === undefined) done('unknown');
          else done(there.instance === instance ? 'sibling' : 'foreign');
        });
      } else done(isCurrent && this.#own !== undefined ? 'foreign' : 'unknown');
    });
  }
}
