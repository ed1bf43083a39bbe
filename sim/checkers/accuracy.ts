import { isBackend } from '../engine/balancer.ts';
import type { Host } from '../engine/host.ts';
import type { Step } from '../engine/node-runner.ts';
import type { World } from '../engine/world.ts';
import { changesOf } from './changes.ts';
import { type CheckerFactory, Violation } from './checker.ts';
import { History } from './history.ts';
import { Links } from './links.ts';
import { Silences } from './silences.ts';

/**
 * Cycles beyond the dead threshold for which a member must have been reachable. Only then a DEAD verdict is a
 * violation.
 */
const SETTLED_AFTER_CYCLES = 4;
/**
 * Maximum link impairment at which DEAD verdicts must be correct. With more packet loss, whole cycles of handshakes
 * fail. A host that delays every message by more than this share of an interval misses deadlines.
 */
const TELLS_DEATH = { loss: 0.25, slowness: 0.1 };
/**
 * Maximum link impairment that does not justify a suspicion: with less packet loss, five handshakes in a row do not
 * fail.
 */
const TELLS_SUSPICION = { loss: 0.1, slowness: 0.1 };
/** How long a justified suspicion may keep spreading, in cycles. */
const LINGER_CYCLES = 60;
/** A member must stay alive while one in so many pods behind its balancer responds. */
const ONE_POD_IN = 3;

/**
 * A node must not show a live member as DEAD if most of the mesh reaches both of them and they reach each other. Such a
 * member may be suspected only if some live node had a reason: it received messages from others but not from the
 * member. A compromised node needs none. An outbound member reaches others through its relays. A pod that must stay
 * silent reaches nobody, and may have local verdicts.
 */
export const accuracy: CheckerFactory = (world) => {
  const { gossipInterval, deadThreshold } = world.config;
  const window = (deadThreshold + SETTLED_AFTER_CYCLES) * gossipInterval;
  const forDeath = new Links(world, TELLS_DEATH);
  const forSuspicion = new Links(world, TELLS_SUSPICION);
  const history = new History(world);
  let sample = 0;
  const reasons = new Reasons(world, forSuspicion);
  const silences = new Silences(world, forSuspicion);

  /**
   * Whether the host has run without interruption, is reachable at its advertised address, and has been reached by most
   * of the mesh.
   */
  const isSettled = (host: Host, links: Links): boolean =>
    isHere(host) && runningFor(host) >= window && links.reachedByMost(host, window);

  /**
   * The host with this id, if it is the only one or a replica, is settled, and the observer has reached it all the
   * time.
   */
  const wronged = (observer: Host, id: string, links: Links): Host | undefined =>
    world
      .hostsOf(id)
      .filter((owner) => (owner.isReplica ? isBalanced(observer, owner, links) : onlyOwner(world, id) === owner))
      .find((owner) => isWronged(observer, owner, links));

  /** Whether enough of the pods that the balancer of a replica has lately listed respond to the observer. */
  const isBalanced = (observer: Host, { id, role }: Host, links: Links): boolean => {
    if (role === 'outbound') return true;
    const backends = world.hostsOf(id).filter((pod) => isBackend(pod, world.now - window));
    const good = backends.filter((pod) => pod.live && world.now - links.since(observer, pod) >= window);
    return good.length * ONE_POD_IN >= backends.length;
  };

  /** In a healthy network a new pod continues the life of those that it has overlapped. */
  const runningFor = (host: Host): number =>
    host.isReplica && host.role !== 'outbound' && history.undisturbedFor >= window
      ? history.presentFor(host.id)
      : world.now - host.since;

  const isWronged = (observer: Host, owner: Host, links: Links): boolean => {
    if (!isSettled(owner, links) || !isSettled(observer, links)) return false;
    if (world.now - observer.since < window) return false;
    // After a change of its role, a member is lost until it has joined again.
    if (observer.life?.deliveries.of(owner.id)?.address !== owner.advertised) return false;
    const isGood = (one: Host, other: Host): boolean => one === other || world.now - links.since(one, other) >= window;
    const ownEntries = entries(owner, links);
    const isConnected = entries(observer, links).some((one) =>
      ownEntries.some((other) => isGood(one, other) && haveMet(one, other)),
    );
    return isConnected && isGood(observer, owner);
  };

  /** Where a host takes part in gossip: itself, or the settled relays to which it has had a good link all the time. */
  const entries = (host: Host, links: Links): readonly Host[] => {
    if (host.role !== 'outbound') return [host];
    return [...(host.life?.links.values() ?? [])]
      .filter((end) => world.now - Math.max(end.since, links.since(host, end.other().host)) >= window)
      .map((end) => end.other().host)
      .filter((relay) => isSettled(relay, links) && onlyOwner(world, relay.id) === relay);
  };

  return {
    invariant: 'accuracy',
    demands: 0,
    onCycle() {
      reasons.look();
      history.look();
      // A correct core gives no occasion to judge, so one pair in each cycle stands for all.
      const live = world.live();
      sample += 1;
      const observer = live[sample % live.length];
      const member = live[Math.floor(sample / live.length) % live.length];
      if (observer && member && observer.id !== member.id && wronged(observer, member.id, forDeath)) this.demands += 1;
    },
    onStep(step: Step) {
      const { at, host, life } = step;
      history.stepped(step);
      silences.stepped(step);
      for (const { id, from, to } of changesOf(step)) {
        if (id === host.id) continue;
        // Only a local verdict differs from the record, and it is never gossiped.
        if (silences.isRecent(life) && life.core.record(id)?.state !== to) continue;
        if (to === 'DEAD' && from !== 'DEAD' && wronged(host, id, forDeath) !== undefined) {
          throw new Violation(
            'accuracy',
            at,
            host.name,
            id,
            'it lives, most of the mesh reaches it, and it is shown DEAD',
          );
        }
        if (to !== 'SUSPECTED_DEAD' || from === 'SUSPECTED_DEAD') continue;
        const suspected = wronged(host, id, forSuspicion);
        if (suspected === undefined || world.hostsOf(id).some((owner) => reasons.given(owner))) continue;
        throw new Violation('accuracy', at, host.name, id, 'it is suspected, and no node had a reason for that');
      }
    },
  };
};

/** Records when a node last had a reason to suspect a member. */
class Reasons {
  readonly #world: World;
  readonly #links: Links;
  readonly #lastGiven = new Map<Host, number>();

  constructor(world: World, links: Links) {
    this.#world = world;
    this.#links = links;
    world.listenNetwork(() => this.look());
  }

  given(suspected: Host): boolean {
    const last = this.#lastGiven.get(suspected);
    return last !== undefined && this.#world.now - last < LINGER_CYCLES * this.#world.config.gossipInterval;
  }

  look(): void {
    const { now, network, hosts } = this.#world;
    const all = [...hosts.values()];
    const isCompromised = all.some(({ liar }) => liar !== undefined);
    // Connections that a balancer sends to a lost or paused pod fail.
    for (const pod of all) {
      if (pod.isReplica && pod.role !== 'outbound' && !pod.live && isBackend(pod, now)) this.#lastGiven.set(pod, now);
    }
    if (network.calm && this.#lastGiven.size === 0 && !isCompromised) return;
    const hearing = all.filter((host) => all.some((other) => other !== host && network.reaches(other.name, host.name)));
    // A paused node keeps its suspicions and gossips them after it resumes. So does one that hears from nobody.
    const anyStopped = all.some((host) => host.paused);
    const deaf = all.filter((host) => !hearing.includes(host));
    const isKept = ({ id }: Host): boolean =>
      anyStopped || deaf.some(({ life }) => life?.core.record(id)?.state === 'SUSPECTED_DEAD');
    for (const suspected of all) {
      const parted =
        !network.calm && hearing.some((host) => host !== suspected && this.#links.since(host, suspected) > now);
      if (isCompromised || parted || (this.given(suspected) && isKept(suspected))) this.#lastGiven.set(suspected, now);
    }
  }
}

/** Whether either host has heard of the other. A good link is of no use between two halves that never were one mesh. */
function haveMet(one: Host, other: Host): boolean {
  return one === other || knows(one, other) || knows(other, one);
}

function knows({ life }: Host, { id }: Host): boolean {
  return life?.deliveries.of(id) !== undefined;
}

/** Whether the node runs, is not leaving, and is reachable at its advertised address. */
function isHere(host: Host): boolean {
  return host.live && host.life?.isLeaving === false && !host.isMisplaced;
}

/** The host with this id, or undefined when several hosts have it. */
function onlyOwner(world: World, id: string): Host | undefined {
  const owners = world.hostsOf(id);
  return owners.length === 1 ? owners[0] : undefined;
}
