import type { NodeId } from '../../src/base/brands.ts';
import { isListed } from '../engine/balancer.ts';
import type { Host } from '../engine/host.ts';
import { type CheckerFactory, Violation } from './checker.ts';
import { History, isSteady, timeOf } from './history.ts';
import { hangingTime, hearEachOther, lists } from './service.ts';

/** Cycles beyond the tolerance for the first failed check, the calls and the broadcast. A question takes ten. */
const DROPS_WITHIN_CYCLES = 5;
/** Cycles after which "service ends" demands the same of all readers. */
const DEMANDED_FOR_CYCLES = 15;

/**
 * Settled pods that can call each other end their service right after the tolerance, without a question in the record.
 */
export const quickDrop: CheckerFactory = (world) => {
  const history = new History(world);

  function isDue(id: NodeId): boolean {
    const unready = history.unreadyFor(id);
    const time = unready + history.settlingTime(id);
    // Pods that have ended before that time must not matter.
    const pods = world.hostsOf(id).filter((pod) => world.now - pod.since < time || isListed(pod, world.now - time));
    const originals = pods.filter(({ isCopy }) => !isCopy);
    const isSettled = (pod: Host): boolean =>
      pod.callsSiblings && pod.sidecar?.site === originals[0]?.sidecar?.site && isSteady(world, pod, time);
    const wait = Math.max(...originals.map((pod) => pod.tolerance + hangingTime(pod, world.now - unready)));
    const overdue = unready - wait - timeOf(world, DROPS_WITHIN_CYCLES);
    if (overdue < 0 || overdue > timeOf(world, DEMANDED_FOR_CYCLES)) return false;
    return history.callableFor(id) >= time && originals.every(isSettled);
  }

  /** A broadcast reaches one pod of each member, and that may be a pod that has just come or gone. */
  function getsBroadcast(pods: readonly Host[], id: NodeId): boolean {
    const time = history.unreadyFor(id) + timeOf(world, DEMANDED_FOR_CYCLES);
    return pods.every((pod) =>
      pod.live
        ? isSteady(world, pod, time) && (pod.id === id || hearEachOther(world, history, pod, id))
        : world.now - pod.since >= time && !isListed(pod, world.now - time),
    );
  }

  return {
    invariant: 'quick drop',
    demands: 0,
    onStep: (step) => history.stepped(step),
    onCycle() {
      history.look();
      for (const id of [...history.served].filter(isDue)) {
        for (const { name, id: member } of world.live()) {
          const pods = world.hostsOf(member);
          if (!getsBroadcast(pods, id)) continue;
          this.demands += 1;
          if (pods.some((pod) => pod.live && !lists(pod, id))) continue;
          const why = `its pods can call each other, no server has worked for ${(history.unreadyFor(id) / 1_000).toFixed(0)} s, and it is listed`;
          throw new Violation('quick drop', world.now, name, id, why);
        }
      }
    },
  };
};
