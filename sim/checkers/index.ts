import type { World } from '../engine/world.ts';
import { accuracy } from './accuracy.ts';
import { agreement } from './agreement.ts';
import { authorship } from './authorship.ts';
import { bounds } from './bounds.ts';
import type { Checker, CheckerFactory, Invariant } from './checker.ts';
import { completeness } from './completeness.ts';
import { copies } from './copies.ts';
import { directives } from './directives.ts';
import { noGhosts } from './ghosts.ts';
import { labels } from './labels.ts';
import { monotony } from './monotony.ts';
import { order } from './order.ts';
import { quickDrop } from './quick-drop.ts';
import { relaying } from './relaying.ts';
import { readyReturns, serviceLasts } from './service.ts';
import { serviceEnds } from './service-ends.ts';
import { becomesWhole, wholeList } from './whole-list.ts';

/** One checker per invariant (docs/internals/gossip.md, "Invariants"). */
export const CHECKER_OF: Readonly<Record<Invariant, CheckerFactory>> = {
  agreement,
  completeness,
  accuracy,
  monotony,
  authorship,
  'no ghosts': noGhosts,
  bounds,
  relaying,
  directives,
  'whole list': wholeList,
  'becomes whole': becomesWhole,
  'service ends': serviceEnds,
  'quick drop': quickDrop,
  order,
  'service lasts': serviceLasts,
  'ready returns': readyReturns,
  labels,
  copies,
};

export const CHECKERS: readonly CheckerFactory[] = Object.values(CHECKER_OF);

/** Attaches checkers to a run. They run after every step and once per cycle. */
export function watch(world: World, factories: readonly CheckerFactory[] = CHECKERS): readonly Checker[] {
  const checkers = factories.map((make) => make(world));
  world.listen((step) => {
    for (const checker of checkers) checker.onStep?.(step);
  });
  const everyCycle = (): void => {
    for (const checker of checkers) checker.onCycle?.();
    world.at(world.now + world.config.gossipInterval, everyCycle);
  };
  world.at(world.config.gossipInterval, everyCycle);
  return checkers;
}
