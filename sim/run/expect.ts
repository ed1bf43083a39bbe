import { unreachable } from '../../src/base/invariant.ts';
import { agreement } from '../checkers/agreement.ts';
import { Violation } from '../checkers/checker.ts';
import { lacks } from '../checkers/directives.ts';
import type { Host } from '../engine/host.ts';
import { revisionIn } from '../engine/identity.ts';
import type { World } from '../engine/world.ts';
import type { Expectation } from '../scenario/expectation.ts';
import { changeJudge, failureJudge, falsehoodJudge, labelJudge, neverJudge, versionJudge } from './expect-counts.ts';
import { type ExpectationCheck, type ExpectationResult, type Expected, membersOf, seconds, TOO_LATE } from './judge.ts';
import { type Finding, notYet, SO, Trial, VOID } from './trial.ts';

/** Creates the judge of an expectation. Call it before the run starts and after its actions have been scheduled. */
export function judgeOf(expectation: Expectation, run: Expected): ExpectationCheck {
  switch (expectation.kind) {
    case 'dead':
      return deathJudge(expectation, run);
    case 'known':
      return updateJudge(expectation, run);
    case 'spread':
      return spreadJudge(expectation, run);
    case 'formed':
      return momentJudge(expectation, run, run.formedFrom, () => allSeeAll(run.world));
    case 'agreed': {
      const times = run.deeds.filter(({ deed }) => deed.verb === expectation.after).map(({ at }) => at);
      const checker = agreement(run.world);
      const last = times.length === 0 ? undefined : times.reduce((one, other) => Math.max(one, other));
      return momentJudge(expectation, run, last, () => {
        try {
          checker.onSettled?.();
          return SO;
        } catch (error) {
          if (error instanceof Violation) return notYet(error.message);
          throw error;
        }
      });
    }
    case 'never':
      return neverJudge(expectation, run);
    case 'false':
      return falsehoodJudge(expectation, run);
    case 'unchanged':
      return changeJudge(expectation, run);
    case 'shown':
      return stateJudge(expectation, run);
    case 'stable':
      return versionJudge(expectation, run);
    case 'relabelled':
      return labelJudge(expectation, run);
    case 'failed':
      return failureJudge(expectation, run);
    default:
      return unreachable(expectation);
  }
}

export function resultOf(judge: ExpectationCheck): ExpectationResult {
  return { text: judge.expectation.text, ...judge.verdict() };
}

function deathJudge(expectation: Extract<Expectation, { kind: 'dead' }>, { world, nodes }: Expected): ExpectationCheck {
  const trials: Trial[] = [];
  const who = membersOf(expectation.hosts, nodes);
  return {
    expectation,
    acted(action) {
      if ((action.kind !== 'crash' && action.kind !== 'leave') || !who(action.host)) return;
      const host = world.host(action.host);
      const since = world.now;
      const former = host.life;
      const look = onAllOf(world, since, host, (observer) => {
        if (host.life !== undefined && host.life !== former) return VOID;
        const shown = observer.life?.core.shown(host.id);
        return shown === undefined || shown === 'DEAD' ? SO : notYet(`${observer.name} shows it ${shown}`);
      });
      trials.push(new Trial(world, host.name, expectation.within, look));
    },
    verdict: () => verdictOf(trials, 'none of them crashed or left'),
  };
}

function updateJudge(
  expectation: Extract<Expectation, { kind: 'known' }>,
  { world, nodes }: Expected,
): ExpectationCheck {
  const trials: Trial[] = [];
  const who = membersOf(expectation.hosts, nodes);
  return {
    expectation,
    acted(action) {
      if (action.kind !== 'relabel' || !who(action.host)) return;
      const host = world.host(action.host);
      const { life, labelsSet } = host;
      if (life === undefined || !host.live) return;
      const version = life.core.ownVersion;
      const look = onAllOf(world, world.now, host, (observer) => {
        if (host.life !== life) return VOID;
        const held = observer.life?.core.record(host.id);
        // A replica that yields to its siblings publishes no version.
        const hasLabels = !host.isReplica || (revisionIn(held) >= labelsSet && revisionIn(held) <= host.labelsSet);
        return held !== undefined && held.version >= version && hasLabels
          ? SO
          : notYet(`${observer.name} has not received it`);
      });
      trials.push(new Trial(world, host.name, expectation.within, look));
    },
    verdict: () => verdictOf(trials, 'none of them changed its labels'),
  };
}

function spreadJudge(expectation: Extract<Expectation, { kind: 'spread' }>, { world }: Expected): ExpectationCheck {
  const trials: Trial[] = [];
  return {
    expectation,
    acted(action) {
      if (action.kind !== 'publish' || world.hosts.get(action.host)?.live !== true) return;
      const items = world.authors.latest;
      const look = onAllOf(world, world.now, world.host(action.host), (observer) => {
        const isObliged = observer.forger === undefined && observer.policyKeys.includes(action.key);
        return isObliged && items.some((item) => lacks(observer, item))
          ? notYet(`${observer.name} has not received it`)
          : SO;
      });
      trials.push(new Trial(world, action.host, expectation.within, look));
    },
    verdict: () => verdictOf(trials, 'nothing was published'),
  };
}

/**
 * Checks all nodes that have been running since before the event. It starts with the node that failed the last check,
 * which is faster.
 */
function onAllOf(world: World, since: number, subject: Host, at: (observer: Host) => Finding): () => Finding {
  let last: Host | undefined;
  const isAsked = (observer: Host): boolean => observer !== subject && observer.live && observer.since <= since;
  return () => {
    if (last !== undefined && isAsked(last)) {
      const finding = at(last);
      if (finding.is !== 'so') return finding;
    }
    for (const observer of world.hosts.values()) {
      if (!isAsked(observer)) continue;
      last = observer;
      const finding = at(observer);
      if (finding.is !== 'so') return finding;
    }
    return SO;
  };
}

/** A condition that must become true within a time limit. */
function momentJudge(
  expectation: Extract<Expectation, { within: number }>,
  { world }: Expected,
  from: number | undefined,
  look: () => Finding,
): ExpectationCheck {
  const trials: Trial[] = [];
  if (from !== undefined) world.at(from, () => trials.push(new Trial(world, 'the mesh', expectation.within, look)));
  return { expectation, verdict: () => verdictOf(trials, 'no such action took place') };
}

function stateJudge(
  expectation: Extract<Expectation, { kind: 'shown' }>,
  { world, nodes }: Expected,
): ExpectationCheck {
  const who = membersOf(expectation.hosts, nodes);
  const by = membersOf(expectation.by ?? 'all', nodes);
  const states = { healthy: 'HEALTHY', suspected: 'SUSPECTED_DEAD', dead: 'DEAD', nowhere: undefined } as const;
  const state = states[expectation.state];
  let verdict: Omit<ExpectationResult, 'text'> = TOO_LATE;
  world.at(expectation.at, () => {
    const members = [...world.hosts.values()].filter(({ name }) => who(name));
    verdict = { met: false, seen: 'none of these nodes ran' };
    for (const observer of world.live().filter(({ name }) => by(name))) {
      for (const { id, name } of members.filter((member) => member.id !== observer.id)) {
        const shown = observer.life?.core.shown(id);
        verdict = { met: shown === state, seen: `${observer.name} shows ${name} ${shown ?? 'nowhere'}` };
        if (!verdict.met) return;
      }
    }
    if (verdict.met) verdict = { met: true, seen: 'all do' };
  });
  return { expectation, verdict: () => verdict };
}

function allSeeAll(world: World): Finding {
  const live = world.live();
  for (const observer of live) {
    for (const { id, name } of live) {
      const shown = observer.life?.core.shown(id);
      if (shown !== 'HEALTHY') return notYet(`${observer.name} shows ${name} ${shown ?? 'nowhere'}`);
    }
  }
  return SO;
}

/** The result of the trial that failed, or else the longest time. */
function verdictOf(trials: readonly Trial[], ifNone: string): Omit<ExpectationResult, 'text'> {
  const told = trials.filter((trial) => !trial.isVoid);
  const failed = told.find((trial) => trial.failure !== undefined);
  if (failed !== undefined) return { met: false, seen: `${failed.subject}: ${failed.failure}` };
  const open = told.find((trial) => trial.took === undefined);
  if (open !== undefined) return { met: false, seen: `${open.subject}: the run ended before that was decided` };
  if (told.length === 0) return { met: false, seen: ifNone };
  const longest = told.reduce((most, { took = 0 }) => Math.max(most, took), 0);
  return { met: true, seen: `took ${seconds(longest)} at most, checked every ${seconds(told[0]?.stepMs ?? 0)}` };
}
