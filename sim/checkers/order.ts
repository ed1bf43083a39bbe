import { type NodeId, nodeId } from '../../src/base/brands.ts';
import type { Host, NodeProcess } from '../engine/host.ts';
import { COPY_URL } from '../engine/identity.ts';
import type { World } from '../engine/world.ts';
import type { Excuse } from '../pairs/excuses.ts';
import { type CheckerFactory, Violation } from './checker.ts';
import { detectionTime, History, isSteady, timeOf } from './history.ts';

/** Cycles in which the survivor of two sites puts the other one last, and for which it may lead in a new pod. */
const ALONE_WITHIN_CYCLES = 12;
const NEW_POD_WITHIN_CYCLES = 6;
/** Cycles in which an outbound member that is cut off finds the others dead. */
const OUTBOUND_WITHIN_CYCLES = 35;
/** The time in which the order follows up to four URLs: two requests, and a pause before each, ms. */
const FOLLOWS_WITHIN_MS = 10_000;
const OPEN_REQUESTS = 4;
/** An entry that fails again within `AGAIN_MS` of a recovery is held back for `HOLD_MS` after the next one. */
const AGAIN_MS = 60_000;
const HOLD_MS = 60_000;

/** When each of these conditions was last true for a process. */
interface Times {
  /** Its site could exchange gossip with another member. */
  inTouch: number;
  /** It had no other member in its list. */
  empty: number;
  /** A request to the URL would have got a response, or would have failed. */
  readonly responded: Map<string, number>;
  readonly failed: Map<string, number>;
  /** The list lacked the URL. An entry that returns is held back until a request has had its result. */
  readonly missing: Map<string, number>;
  readonly listed: Map<string, number>;
  /** The URLs whose last failure or absence began soon after the one before it, until their hold has passed. */
  readonly flapping: Set<string>;
  /** The URL with which each member was last listed. */
  readonly urls: Map<string, string>;
  /** The members whose entry has changed to or from the URL of a copy, until a hold after that would have passed. */
  readonly swapped: Set<string>;
}

/**
 * A lost service that is still listed stands behind all that respond. One that responds keeps the place that `prefer`
 * gives it, before the reader's own, whatever happens to gossip.
 */
export const order: CheckerFactory = (world) => {
  const history = new History(world);
  const timesOf = new WeakMap<NodeProcess, Times>();
  const excused = new Map<Excuse, number>();

  function sample(observer: Host, life: NodeProcess): Times {
    const times = timesOf.get(life) ?? {
      inTouch: Number.NEGATIVE_INFINITY,
      empty: world.now,
      responded: new Map(),
      failed: new Map(),
      missing: new Map(),
      listed: new Map(),
      flapping: new Set(),
      urls: new Map(),
      swapped: new Set(),
    };
    timesOf.set(life, times);
    if (isInTouch(world, observer)) times.inTouch = world.now;
    for (const url of world.ingress.urls) {
      if (world.ingress.outcome(observer, url) === 'response') times.responded.set(url, world.now);
      else noteOutage(times, 'failed', url);
    }
    return times;
  }

  function noteOutage(times: Times, kind: 'failed' | 'missing', url: string): void {
    const at = (each: ReadonlyMap<string, number>): number => each.get(url) ?? Number.NEGATIVE_INFINITY;
    const before = Math.max(at(times.failed), at(times.missing));
    const hadReturned = at(times.responded) > at(times.failed) && at(times.listed) > at(times.missing);
    times[kind].set(url, world.now);
    if (!hadReturned) return;
    if (world.now - before <= AGAIN_MS + FOLLOWS_WITHIN_MS) times.flapping.add(url);
    else times.flapping.delete(url);
  }

  /** Whether the observer has had the time to miss a member in gossip, and to request its URL. */
  function isLost(observer: Host, id: NodeId, { inTouch, empty }: Times, follows: number): boolean {
    const age = world.now - Math.max(observer.since, empty);
    const isPair = world.hosts.values().every((host) => host.id === id || host.id === observer.id);
    const isRelayed = [observer, ...world.hostsOf(id)].some(({ role }) => role === 'outbound');
    const usual = (isRelayed ? timeOf(world, OUTBOUND_WITHIN_CYCLES) : detectionTime(world)) + (isPair ? 0 : follows);
    if (history.soundFor < usual) return false;
    const isQuick = isPair && !isRelayed;
    // The last contact may have come up to a cycle after it was sampled.
    const alone = isQuick ? timeOf(world, ALONE_WITHIN_CYCLES + 1) : usual;
    if (world.now - inTouch >= alone && age >= alone) return true;
    if (history.absentFor(id) < usual || history.undisturbedFor < usual) return false;
    if (isQuick) return age >= timeOf(world, NEW_POD_WITHIN_CYCLES);
    return age >= usual && isSteady(world, observer, usual);
  }

  /** An entry may be missing for less than a cycle, so this runs after each step. */
  function noteMissing(life: NodeProcess): void {
    const times = timesOf.get(life);
    if (times === undefined) return;
    const listed = new Set(life.reader?.services?.values());
    for (const url of world.ingress.urls) {
      if (listed.has(url)) times.listed.set(url, world.now);
      else noteOutage(times, 'missing', url);
    }
    for (const [id, url] of life.reader?.services ?? []) {
      const before = times.urls.get(id) ?? url;
      if (before !== url && [before, url].includes(COPY_URL)) times.swapped.add(id);
      times.urls.set(id, url);
    }
  }

  function sampleAll(): void {
    for (const host of world.live()) if (host.life?.reader !== undefined) sample(host, host.life);
  }

  world.listenNetwork(sampleAll);
  world.listenServers(sampleAll);
  world.ingress.listen(({ life, url, wasLost }) => {
    const times = timesOf.get(life);
    if (wasLost && times !== undefined) noteOutage(times, 'failed', url);
  });
  return {
    invariant: 'order',
    demands: 0,
    excused,
    onStep(step) {
      history.stepped(step);
      if (step.input.kind === 'start' && step.life.reader !== undefined) sampleAll();
      noteMissing(step.life);
    },
    onCycle() {
      history.look();
      for (const observer of world.live()) {
        const { life, name } = observer;
        if (life?.reader === undefined) continue;
        const times = sample(observer, life);
        const services = [...(life.reader.services ?? [])].filter(([, url]) => world.ingress.urls.includes(url));
        if (services.every(([id]) => id === observer.id)) times.empty = world.now;
        const follows = FOLLOWS_WITHIN_MS * Math.ceil(services.length / OPEN_REQUESTS);
        const isLongAgo = (at = Number.NEGATIVE_INFINITY): boolean => world.now - at > follows;
        /** An earlier entry that no working service may follow. */
        let ahead: string | undefined;
        for (const [id, url] of services) {
          const isOwn = id === observer.id;
          // The hold begins when the reader sees the recovery, which it does only while the entry is listed.
          const backAt = Math.max(
            ...[times.failed, times.missing].map((at) => at.get(url) ?? Number.NEGATIVE_INFINITY),
          );
          const responds = [backAt + (times.flapping.has(url) ? HOLD_MS : 0), observer.since].every(isLongAgo);
          if (responds) times.flapping.delete(url);
          if (isLongAgo(backAt + HOLD_MS)) times.swapped.delete(id);
          // A copy lists the URL of its original as its own.
          const works = responds || (isOwn && observer.sidecar?.site === undefined && observer.serves);
          if (works && ahead !== undefined) {
            if (!times.swapped.has(id)) throw new Violation('order', world.now, name, id, `it is behind ${ahead}`);
            excused.set('heldForCopy', (excused.get('heldForCopy') ?? 0) + 1);
            continue;
          }
          if (isOwn) ahead = 'the standby, although its URL responds';
          else if (isLongAgo(times.responded.get(url)) && isLost(observer, nodeId(id), times, follows)) {
            ahead = `${id}, which is lost`;
            this.demands += 1;
          } else if (works && isLongAgo(times.inTouch)) this.demands += 1;
        }
      }
    },
  };
};

/** Whether packets pass, in either direction, between another member and the observer or a sibling that it hears. */
function isInTouch(world: World, observer: Host): boolean {
  const { network } = world;
  const reached = new Set([observer]);
  for (const { name } of reached) {
    for (const other of world.live()) {
      if (!network.reaches(name, other.name) && !network.reaches(other.name, name)) continue;
      if (other.id !== observer.id) return true;
      reached.add(other);
    }
  }
  return false;
}
