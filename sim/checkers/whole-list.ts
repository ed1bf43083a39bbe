import type { NodeId } from '../../src/base/brands.ts';
import type { Host, NodeProcess } from '../engine/host.ts';
import { type CheckerFactory, Violation } from './checker.ts';
import { History, isSteady } from './history.ts';

/**
 * A node marks its list as incomplete until it has each live member that its stored state or the first process to
 * respond knew. The excuses are the limits in docs/internals/gossip.md, "A complete list".
 */
export const wholeList: CheckerFactory = (world) => {
  const { deadRetention, deadThreshold, gossipInterval } = world.config;
  const history = new History(world);
  /** How many members a process had inherited when its list was last checked. */
  const accounted = new WeakMap<NodeProcess, number>();
  /** The processes to which another member has responded. */
  const withPeer = new WeakSet<NodeProcess>();
  /** The range of the clocks' errors so far. Retention is counted by wall clocks, so it may end that much sooner. */
  const clocks = { behind: 0, ahead: 0 };
  const firstStarts = new Map<NodeId, number>();
  const patience = deadThreshold * gossipInterval;

  function isOwed(host: Host, life: NodeProcess, id: NodeId): boolean {
    const age = world.now - life.startedAt;
    const owners = world.hostsOf(id);
    if (id === host.id || history.presentFor(id) < age + patience) return false;
    // A process that has not found the mesh cannot keep its member listed, whatever is known of an earlier process.
    if (!owners.some((owner) => owner.life?.deliveries.hasOtherThan(id) === true)) return false;
    // Nobody gossips an orphan, and a member that nobody can dial may have been removed.
    const isRelayed = (): boolean =>
      world.hosts
        .values()
        .every((other) => other.role !== 'relay' || history.presentFor(other.id) > age + 3 * patience);
    const isCalm = history.undisturbedFor > age + 3 * patience && host.onlineAt <= life.startedAt;
    if (owners.some(({ role, isMisplaced }) => isMisplaced || (role === 'outbound' && !(isCalm && isRelayed()))))
      return false;
    // After a fault or an earlier death, a live member may have outlasted its retention.
    const wasAbsent = history.presentFor(id) < world.now - (firstStarts.get(id) ?? 0);
    if ((wasAbsent || !isCalm) && deadRetention <= world.now + clocks.ahead - clocks.behind) return false;
    // A node with a peer waits only so long.
    return isCalm || !withPeer.has(life) || age < patience;
  }

  return {
    invariant: 'whole list',
    demands: 0,
    onCycle: () => history.look(),
    onStep(step) {
      const { at, host, life, input } = step;
      history.stepped(step);
      if (!firstStarts.has(host.id)) firstStarts.set(host.id, at);
      clocks.ahead = Math.max(clocks.ahead, host.clock.ahead);
      clocks.behind = Math.min(clocks.behind, host.clock.ahead);
      if (input.kind === 'heartbeatAnswered' && input.message.source !== host.id) withPeer.add(life);
      const { inherited } = life.deliveries;
      if ((accounted.get(life) ?? 0) === inherited.size || isMarked(life)) return;
      accounted.set(life, inherited.size);
      // Without an address to try, a node cannot tell a restart from its first start.
      if (host.join.every((address) => address === host.dialled)) return;
      for (const id of inherited) {
        if (!isOwed(host, life, id)) continue;
        this.demands += 1;
        if (life.core.shown(id) === undefined)
          throw new Violation(
            'whole list',
            at,
            host.name,
            id,
            'it lives, and a list without it is not marked as incomplete',
          );
      }
    },
  };
};

/**
 * A node that is in touch with another member ends that mark, even if a bootstrap address or a stored member is gone
 * for good. It may wait three times the dead threshold for its stored members, and once more after each new member.
 */
export const becomesWhole: CheckerFactory = (world) => {
  const patience = (world.config.deadThreshold + 2) * world.config.gossipInterval;
  const history = new History(world);
  /** When each member has first responded to a process, until the list of that one is whole. */
  const responses = new WeakMap<NodeProcess, Map<NodeId, number>>();
  const whole = new WeakSet<NodeProcess>();
  let grownAt = 0;

  function isDue(host: Host, life: NodeProcess): boolean {
    const time = 3 * patience;
    if (history.undisturbedFor < time || !isSteady(world, host, time + (host.readsStateAfter ?? 0))) return false;
    const isInTouch = ([id, at]: readonly [NodeId, number]): boolean =>
      Math.min(world.now - at, history.presentFor(id)) >= time;
    return world.now - grownAt >= time && [...(responses.get(life) ?? [])].some(isInTouch);
  }

  return {
    invariant: 'becomes whole',
    demands: 0,
    onStep(step) {
      const { at, host, life, input } = step;
      history.stepped(step);
      if (input.kind === 'start' && history.presentFor(host.id) === 0) grownAt = at;
      if (input.kind !== 'heartbeatAnswered' || input.message.source === host.id || whole.has(life)) return;
      responses.getOrInsertComputed(life, () => new Map()).getOrInsert(input.message.source, at);
    },
    onCycle() {
      history.look();
      for (const host of world.live()) {
        const { life } = host;
        if (life === undefined || whole.has(life) || !isDue(host, life)) continue;
        this.demands += 1;
        if (isMarked(life)) {
          const why = 'it has long been in touch with a peer, and its list is still marked as incomplete';
          throw new Violation('becomes whole', world.now, host.name, undefined, why);
        }
        whole.add(life);
        responses.delete(life);
      }
    },
  };
};

/**
 * The rule of `listState` in src/memberlist/port/readiness.ts. The agent adds the mark while it waits for its state
 * Secret.
 */
function isMarked({ core, awaitsState }: NodeProcess): boolean {
  const { incomplete, firstRoundTried, waitingFor } = core.status();
  return awaitsState || incomplete === true || (core.recordCount === 1 && (!firstRoundTried || waitingFor.length > 0));
}
