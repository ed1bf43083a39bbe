import type { NodeId, Now, UnixMillis } from '../base/brands.ts';
import type { GossipConfig } from '../gossip/contract/config.ts';
import type { GossipEvent } from '../gossip/contract/event.ts';
import type { MemberView } from '../gossip/contract/view.ts';
import type { GossipCore } from '../gossip/core.ts';

/**
 * The direction from this node to a member counts as broken when all calls have failed for this many gossip cycles, and
 * at least {@link MIN_FAILURES} times. During a rollout or packet loss, some call succeeds within that time.
 */
const MIN_CYCLES = 20;
const MIN_FAILURES = 3;
/**
 * After this many rounds of indirect probes without a success, the node concludes that others do not reach the member
 * either.
 */
const PROBE_ROUNDS = 2;

/** The run of failed calls to a member since its last response. */
interface Streak {
  readonly address: string;
  /** The monotonic time of the first failure, and the member's `lastSeen` at that time. */
  readonly first: { readonly at: number; readonly lastSeen: UnixMillis };
  failures: number;
  failedProbes: number;
  wasReachedByProbe?: boolean;
  hasCalled?: boolean;
  isBroken?: boolean;
  isWrongPeer?: boolean;
  shown?: Pick<MemberView, 'reachability' | 'via' | 'unreachable'>;
}

interface OneWayLinksOptions {
  readonly config: Pick<GossipConfig, 'gossipInterval' | 'gossipFactor'>;
  readonly clock: () => Now;
  readonly changed: (id: NodeId) => void;
}

/**
 * Finds members that can call this node but cannot be called by it, for example because of a closed port or a wrong
 * advertised address. The core takes each message from such a member as a sign of life, and shows it as `direct` again.
 * This class counts only responses from the member's address. Its result affects only what the memberlist displays, and
 * changes no member's state.
 */
export class OneWayLinks {
  readonly #options: OneWayLinksOptions;
  readonly #streaks = new Map<NodeId, Streak>();

  constructor(options: OneWayLinksOptions) {
    this.#options = options;
  }

  show(member: MemberView): MemberView {
    const shown = this.#streaks.get(member.id)?.shown;
    return shown === undefined ? member : { ...member, ...shown };
  }

  /**
   * Returns the cause if a member is unreachable because another agent responds at its address. Those calls succeed, so
   * they leave no error that would explain it.
   */
  unreachableCause(id: NodeId): string | undefined {
    const streak = this.#streaks.get(id);
    return streak?.shown && streak.isWrongPeer === true ? 'another agent responds at its address' : undefined;
  }

  /** Notes a response to any call, even a late one. */
  responded(id: NodeId, address: string): void {
    const streak = this.#streaks.get(id);
    if (streak?.address !== address) return;
    this.#streaks.delete(id);
    if (streak.shown !== undefined) this.#options.changed(id);
  }

  noteEvent(event: GossipEvent, core: GossipCore): void {
    if (event.kind === 'handshakeFailed') {
      this.#failed(event, core);
    } else if (event.kind === 'memberChanged') {
      const isGone = event.to === undefined || event.to === 'DEAD';
      if (isGone || event.address !== this.#streaks.get(event.id)?.address) this.#streaks.delete(event.id);
      if (isGone) for (const [id, streak] of this.#streaks) this.#judge(id, streak, core);
    } else if (event.kind === 'probed') {
      const streak = this.#streaks.get(event.id);
      if (streak === undefined) return;
      streak.wasReachedByProbe ||= event.result === 'reached';
      streak.failedProbes = event.result === 'reached' ? 0 : streak.failedProbes + 1;
      this.#judge(event.id, streak, core);
    }
  }

  #failed({ peer, address, reason }: Extract<GossipEvent, { kind: 'handshakeFailed' }>, core: GossipCore): void {
    const { monotonic: at, wall } = this.#options.clock();
    const member = peer && core.member(peer, wall);
    if (member?.address !== address || member.state === 'DEAD' || member.outbound === true) return;
    const { id, lastSeen, reachability } = member;
    const streak = this.#streaks.getOrInsertComputed(id, () => ({
      address,
      first: { at, lastSeen },
      failures: 0,
      failedProbes: 0,
    }));
    streak.failures += 1;
    streak.isWrongPeer = reason === 'wrong_peer' || reason === 'wrong_mesh';
    // Infer from a changed `lastSeen` that the member has called. A successful indirect probe also changes `lastSeen`,
    // but leaves the member `indirect`.
    streak.hasCalled ||= reachability === 'direct' && lastSeen !== streak.first.lastSeen;
    const hasLasted = at - streak.first.at >= MIN_CYCLES * this.#options.config.gossipInterval;
    streak.isBroken = streak.hasCalled && hasLasted && streak.failures >= MIN_FAILURES;
    this.#judge(id, streak, core);
  }

  #judge(id: NodeId, streak: Streak, core: GossipCore): void {
    if (streak.isBroken !== true) return;
    const { config, clock, changed } = this.#options;
    const haveProbesFailed = streak.failedProbes >= PROBE_ROUNDS * config.gossipFactor;
    const prober = streak.wasReachedByProbe === true && !haveProbesFailed ? core.proberOf(id) : undefined;
    const via = prober !== undefined && core.shown(prober) === 'HEALTHY' ? prober : undefined;
    if (streak.shown !== undefined && streak.shown.via === via) return;
    const canProbe = (other: MemberView): boolean =>
      other.id !== id && !other.isLocal && other.state === 'HEALTHY' && other.outbound !== true;
    if (via === undefined && !haveProbesFailed && core.members(clock().wall).some(canProbe)) return;
    streak.shown =
      via === undefined ? { reachability: 'direct', via, unreachable: true } : { reachability: 'indirect', via };
    changed(id);
  }
}
