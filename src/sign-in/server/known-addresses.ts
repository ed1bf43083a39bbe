import { hash } from 'node:crypto';
import * as z from 'zod';
import { isRevoked } from '../../directives/revocation.ts';
import type { AuthConfig } from '../../platform/config/auth.ts';
import type { KubernetesProblem } from '../../platform/kubernetes/client.ts';
import { jsonIn } from '../../platform/net/json-client.ts';
import {
  ADDRESS_REPORT,
  type AddressReport,
  GOSSIP_ADDRESS,
  MAX_KNOWN_ADDRESSES,
} from '../../platform/security/reports.ts';
import { pause } from '../../platform/timers/pause.ts';
import { isRefused } from '../auth/policy/storage-objects.ts';
import { updateStoredValue } from '../auth/policy/stored-values.ts';
import { type Member, verifiedMembers } from '../gateway/tunnel/members.ts';
import type { ServerContext } from './context.ts';
import { ReportSender } from './report-sender.ts';

/** The time between two reads of the memberlist. It grows with the number of members, between `least` and `most`. */
const LOOK_MS = { least: 5_000, perMember: 50, most: 60_000 };
/** How long the agent must have had a healthy peer before its memberlist counts as complete. */
const SETTLED_MS = 60_000;
/** The time between two reads of the stored addresses. They detect a deleted value or a newly granted right. */
const READ_MS = 60_000;

const KNOWN = z.object({
  id: z.string(),
  address: GOSSIP_ADDRESS,
  /** When the member's certificate became valid. This decides whether a revocation or removal applies to the entry. */
  issuedAt: z.number(),
});
const STORED = z.object({ mesh: z.string(), members: z.array(KNOWN).max(MAX_KNOWN_ADDRESSES) });

type Known = z.infer<typeof KNOWN>;

interface KnownAddressesOptions extends Pick<ServerContext, 'api' | 'fetchMemberlist' | 'logger' | 'ended'> {
  readonly config: Pick<AuthConfig, 'mesh' | 'nodeId' | 'relays'>;
  readonly held: Pick<ServerContext['held'], 'current'>;
  /**
   * Is called with the report for the agent after each read of the memberlist, or with undefined if no address is
   * known.
   */
  readonly report: (content: AddressReport | undefined) => void;
  /** Monotonic time in milliseconds. */
  readonly now?: () => number;
}

/**
 * Starts storing the addresses of members. It does nothing in a mesh without certificates, where membership cannot be
 * verified.
 */
export function keepAddresses(context: ServerContext): void {
  if (context.certificate === undefined || context.config.meshCa === undefined) return;
  const sender = new ReportSender(ADDRESS_REPORT, context);
  void new KnownAddresses({ ...context, report: (content) => sender.set(content) }).follow();
}

/**
 * Keeps the gossip addresses of some reachable members in the cluster, so that a new pod finds the mesh while it has no
 * snapshot and its bootstrap nodes are down.
 */
export class KnownAddresses {
  readonly #options: KnownAddressesOptions;
  readonly #now: () => number;
  #known: readonly Known[] = [];
  /** Since when the agent has had a healthy peer. */
  #joinedAt: number | undefined;
  #readAt = Number.NEGATIVE_INFINITY;
  #failure: KubernetesProblem | undefined;
  #hasWarned = false;

  constructor(options: KnownAddressesOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => performance.now());
  }

  /** Follows the memberlist until `ended` aborts. */
  async follow(): Promise<void> {
    const { ended } = this.#options;
    while (!ended.aborted) {
      const members = await this.look();
      const delayMs = Math.min(LOOK_MS.most, Math.max(LOOK_MS.least, members * LOOK_MS.perMember));
      await pause(delayMs, ended, { ref: false });
    }
  }

  /**
   * Reads the memberlist, chooses the addresses to keep, stores them and reports them to the agent. Never rejects.
   *
   * @returns the number of members
   */
  async look(): Promise<number> {
    const { config, fetchMemberlist, report, ended } = this.#options;
    const members = await verifiedMembers(fetchMemberlist).catch(() => []);
    const isJoined = members.some(({ id, peerState }) => id !== config.nodeId && peerState === 'HEALTHY');
    this.#joinedAt = isJoined ? (this.#joinedAt ?? this.#now()) : undefined;
    // Ignore the memberlist of an agent without a healthy peer, because it is incomplete or shows all members as dead.
    const listed = isJoined ? members : [];
    const before = this.#textOf(this.#known);
    this.#known = this.#choose(listed, this.#known);
    const mayRetry = this.#failure !== undefined && !isRefused(this.#failure);
    if (this.#textOf(this.#known) !== before || mayRetry || this.#now() - this.#readAt >= READ_MS) {
      await this.#store(listed);
    }
    if (ended.aborted) return 0;
    const addresses = this.#known.filter((known) => this.#isAllowed(known)).map(({ address }) => address);
    report(addresses.length === 0 ? undefined : { addresses, isStored: this.#failure === undefined });
    this.#log();
    return members.length;
  }

  async #store(listed: readonly Member[]): Promise<void> {
    const { api, config } = this.#options;
    this.#readAt = this.#now();
    const updated = await updateStoredValue(api, 'addresses', (text) => {
      const stored = STORED.safeParse(jsonIn(text)).data;
      this.#known = this.#choose(listed, [...this.#known, ...(stored?.mesh === config.mesh ? stored.members : [])]);
      // Keep an invalid value, or one of another mesh, until there are addresses to replace it. This pod may have wrong
      // settings.
      return stored?.mesh !== config.mesh && this.#known.length === 0 ? text : this.#textOf(this.#known);
    });
    this.#failure = updated.ok ? undefined : updated.error;
  }

  /**
   * Chooses the best-ranked of the listed and the previously known members, sorted by id. Ties are broken by a hash, so
   * that the choice is stable and causes no needless writes.
   */
  #choose(listed: readonly Member[], earlier: readonly Known[]): readonly Known[] {
    const { config, held } = this.#options;
    const isSettled = this.#joinedAt !== undefined && this.#now() - this.#joinedAt >= SETTLED_MS;
    const ranked = new Map((isSettled ? [] : earlier).map((known) => [known.id, { known, rank: RANK.unlisted }]));
    const ownRelays = listed.find(({ id }) => id === config.nodeId)?.state.relays ?? [];
    for (const member of listed) {
      const { id, address, outbound, certificateIssuedAt = '' } = member;
      const known = KNOWN.safeParse({ id, address, issuedAt: Date.parse(certificateIssuedAt) }).data;
      if (outbound === true || !this.#isAllowed(member) || known === undefined) ranked.delete(id);
      else ranked.set(id, { known, rank: rankOf(member, ownRelays) });
    }
    const isUsable = ({ id, issuedAt }: Known): boolean =>
      id !== config.nodeId && !isRevoked(held.current, id, { from: issuedAt });
    const hashOf = ({ id }: Known): string => hash('sha256', `${config.nodeId}\n${id}`, 'hex');
    return [...ranked.values()]
      .filter(({ known }) => isUsable(known))
      .map(({ known, rank }) => ({ known, order: `${rank}${hashOf(known)}` }))
      .toSorted((a, b) => (a.order < b.order ? -1 : 1))
      .slice(0, MAX_KNOWN_ADDRESSES)
      .map(({ known }) => known)
      .toSorted((a, b) => (a.id < b.id ? -1 : 1));
  }

  /**
   * Whether a member's address may be used. If `--relay` is set, only those relays qualify, because others may be
   * unreachable.
   */
  #isAllowed({ id }: { readonly id: string }): boolean {
    const { relays } = this.#options.config;
    return relays.length === 0 || relays.some((relay) => relay === id);
  }

  #textOf(members: readonly Known[]): string {
    return members.length === 0 ? '' : JSON.stringify({ mesh: this.#options.config.mesh, members });
  }

  /** Warns once for each series of failures. `/readyz` does not show this warning, because sign-in is not affected. */
  #log(): void {
    const isFailing = this.#failure !== undefined && this.#known.length > 0;
    if (isFailing && !this.#hasWarned) {
      this.#options.logger.warn(
        { code: 'ADDRESSES_NOT_STORED', problem: this.#failure?.message },
        'the addresses of other members cannot be stored in the cluster, so a new pod knows only its bootstrap addresses',
      );
    }
    this.#hasWarned = isFailing;
  }
}

/**
 * The preference among members, where lower is better. An outbound member's own relays come first, because its firewall
 * is known to allow them.
 */
const RANK = { ownRelay: 0, relay: 1, other: 2, unlisted: 3, dead: 4 };

function rankOf({ id, peerState, state }: Member, ownRelays: readonly string[]): number {
  if (ownRelays.includes(id)) return RANK.ownRelay;
  if (peerState === 'DEAD') return RANK.dead;
  return state.relaysGossip === true ? RANK.relay : RANK.other;
}
