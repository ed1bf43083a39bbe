// @module-tag long
import { describe, expect, it, vi } from 'vitest';
import { allCases } from '../../../sim/pairs/cases.ts';
import { violationsOf } from '../../../sim/pairs/judge.ts';
import { play } from '../../../sim/pairs/play.ts';
import { FailureCause } from '../../../src/checks/pod/failure-cause.ts';
import { UrlKnowledge } from '../../../src/memberlist/services/urls/knowledge.ts';
import { OwnHints } from '../../../src/memberlist/services/urls/own-hints.ts';
import { Prober } from '../../../src/memberlist/services/urls/prober.ts';
import { Reach } from '../../../src/memberlist/services/urls/reach.ts';
import { Round } from '../../../src/memberlist/services/urls/round.ts';
import { UrlHealth } from '../../../src/memberlist/services/urls/url-health.ts';
import { both, replaced } from '../../helpers/sim/sabotage/sabotage.ts';

const SEED = Number(process.env['FUZZ_SEED'] ?? 1);
/** The sample has every so-manyth case. `scripts/play-pairs.ts` plays them all. */
const STRIDE = 211;

function brokenRules(name: string, seed = SEED, intervalMs?: number): string[] {
  const open = violationsOf(play(name, seed, intervalMs)).filter(({ excuse }) => excuse === undefined);
  return [...new Set(open.map(({ rule }) => rule))];
}

describe('pairs of events', () => {
  it.each([
    '3x2p:maint@us/inside/uplink@ap',
    '3x2p:crash@us/inside/uplink@ap',
    '3x2p:gossipCut@us/inside/uplink@us',
    '3x2p:lostCdn@eu/near/lostCdn@us',
    '2x2p:redirect@all/inside/crash@eu',
    '2x2p:redirect@all/inside/ingress@eu',
    '2x1p:redirect@all/inside/blip2@all',
    '2x2p:lost404@eu',
    '2x1p:lost500@eu',
    '2x2p:crash6@eu',
    '2x2p:crash29@eu',
    '2x2p:ingress@eu/near/rollout@eu',
    '2x2p:podDown@us/inside/ingress@all',
    '2x2p:slow@eu/inside/ingress@eu',
    '3x2p:gossipCut@eu/inside/rollout@all',
    '3x2p:crash6@all/near/gossipCut@eu',
    '3x2p:lostCdn@eu/near/uplink@us',
    '2x2:crash@eu/near/lostRedirect@eu',
    '2x2:silent@us/near/blip2@us',
    '2x1:crash6@all/near/maint@us',
    '2x1:maintZero@us/near/egressAll@eu',
    '2x2p:silent@eu/near/maintZero@us',
    '2x2p:hang@eu/inside/crash@eu',
    '3x2:gossipCut@us/near/expired@all',
    '3x2n:ingress@us/inside/egressOut@ap',
    '3x2n:lostRedirect@eu/near/uplink@us',
    '3x2n:routeGone@us/near/lossy@ap',
    '3x2:root404@all/near/lossy@us',
    '2x2p:crash6@us/near/gossipCut@eu',
  ])('%s, which once failed, keeps all rules', (name) => {
    expect(brokenRules(name)).toEqual([]);
  });

  it("a new pod whose question is overwritten by its sibling's first version does not show the old READY", () => {
    expect(brokenRules('2x2p:lostCdn@eu/near/refused@eu', 48)).toEqual([]);
  });

  it.each([
    ['a slow test of a return leaves no gap in the outage', '3x2:lossy@us/inside/lostRedirect@eu'],
    ["a sibling's fault does not make a pod record a failure of its own site", '3x2:root404@all/near/gossipCut@eu'],
    ['a bad pod does not take the last resort out of the record', '2x2p:redirect@all/near/podDown@eu'],
    ["a bad pod's server is not blamed for a silent ingress", '2x2p:podDown@us/near/silent@us'],
    ['a blip is named only in its aftermath', '2x2p:redirect@us/near/blip2@all'],
  ])('%s', (_, name) => {
    expect(brokenRules(name, 49)).toEqual([]);
  });

  it('a URL that has only returned 502 is a witness against a new firewall', () => {
    expect(brokenRules('3x1us:root502@us/inside/egressOut@eu', 61)).toEqual([]);
  });

  it('a primary that an agent has dropped only while it was cut off is not held back', () => {
    expect(brokenRules('3x2:crash6@all/near/gossipCut@us', 61)).toEqual([]);
  });

  it("a new pod serves no list before it has the record with its sibling's working server", () => {
    expect(brokenRules('2x2:gossipCut@us/inside/rollout@eu', 50)).toEqual([]);
  });

  it.each([
    '2x1u:badGateway@eu',
    '3x1us:badGateway@eu',
    '3x1us:badGateway@us/inside/crash@eu',
    '3x2u:sluggish@all/inside/hang@eu',
    '3x2:gatedGateway@eu/inside/rollout@us',
    '2x2:limitedGateway@eu',
    '2x2:lostBehindCache@eu',
    '2x2s:root404@eu/inside/root404@all',
    '3x2:signedMaint@eu/inside/lost@eu',
    '2x2:signedMaint@eu/inside/rollout@all',
    '2x2:typo@eu/inside/lostRedirect@eu',
    '2x2s:badGateway@eu/inside/ingress@eu',
    '3x1us:badGateway@eu/inside/refused@eu',
  ])('%s keeps all rules without a warm-up, or with a rare event', (name) => {
    expect(brokenRules(name)).toEqual([]);
  });

  it.each(['2x2:flap20@eu', '3x1:flap20@eu'])('%s moves the clients only until the second failure', (name) => {
    for (const { lists } of play(name, SEED).pods) {
      const leaders = lists.filter(({ at }) => at >= 0).map(({ value }) => value?.[0]);
      expect(leaders.filter((id, index) => id === 'eu' && leaders[index - 1] !== 'eu').length).toBeLessThanOrEqual(3);
    }
  });

  it("a pod that loses the way to its own ingress changes no other site's list", () => {
    const others = play('3x2:noWayBack@eu', SEED).pods.filter(({ site }) => site !== 'eu');
    expect(others.flatMap(({ lists }) => lists.filter(({ at }) => at >= 0))).toEqual([]);
  });

  it('a 404 that two sites begin to return needs no excuse beside a third that has always returned it', () => {
    expect(violationsOf(play('3x2s:root404@eu/inside/root404@all', SEED))).toEqual([]);
  });

  it('a 503 from the start has an excuse of its own', () => {
    const excuses = violationsOf(play('2x2s:ingress@eu', SEED)).map(({ excuse }) => excuse);
    expect(new Set(excuses)).toEqual(new Set(['neverWorked']));
  });

  it.each([
    ['heldAfterTwoCauses', '2x2p:sluggish@eu/near/root404@all', 1],
    ['forgottenFault', '3x1us:badGateway@eu/inside/maintZero@eu', 7],
    ['heldAfterHiddenFault', '2x2:routeGone@eu/inside/routeGone@us', 2],
    ['heldAfterLimit', '2x2:gossipCut@eu/inside/limitedGateway@eu', 7],
    ['firstRedirect', '3x2:wildcardTypo@eu/inside/lostRedirect@eu', 7],
    ['silenceAfterRefusal', '2x2:gatedGateway@eu/inside/silent@eu', 2],
  ])('the excuse %s is needed in %s with the seed %i', (excuse, name, seed) => {
    const excuses = violationsOf(play(name, seed)).map((violation) => violation.excuse);
    expect(excuses).toContain(excuse);
    expect(excuses).not.toContain(undefined);
  });

  it.each([500, 3_000])('a lost site and its return keep all rules with a gossip interval of %i ms', (intervalMs) => {
    expect(play('3x2:lost@eu', SEED, intervalMs)).not.toEqual(play('3x2:lost@eu', SEED));
    for (const name of ['2x2:lost@eu', '3x2:lost@eu', '2x2:lostCdn@eu'])
      expect(brokenRules(name, SEED, intervalMs)).toEqual([]);
  });

  it.each(allCases(SEED).filter((_, index) => index % STRIDE === 0))('%s keeps all rules', (name) => {
    expect(brokenRules(name)).toEqual([]);
  });

  it.each([
    {
      fault: 'an agent without contact blames every URL that fails',
      name: '3x2p:gossipCut@us/inside/uplink@us',
      rule: 'no false failure',
      plant: () => {
        const spy = vi.spyOn(UrlKnowledge.prototype, 'failsWithoutProof', 'get').mockReturnValue(false);
        return () => spy.mockRestore();
      },
    },
    {
      fault: 'a 404 never counts',
      name: '2x2:lost404@eu',
      rule: 'first place',
      plant: () =>
        replaced(
          UrlKnowledge.prototype,
          'findingOf',
          () =>
            ({ outcome }) =>
              outcome === 'notFound' ? 'response' : outcome,
        ),
    },
    {
      fault: 'no URL is requested at rest, or after a hint',
      name: '3x2n:ingress@us',
      rule: 'failure recorded',
      plant: () =>
        both(
          both(
            replaced(Prober.prototype, 'follow', () => () => []),
            replaced(OwnHints.prototype, 'after', () => () => undefined),
          ),
          replaced(Round.prototype, 'advance', () => () => ({ nextAt: Number.POSITIVE_INFINITY })),
        ),
    },
    {
      fault: 'an entry returns although its ingress fails',
      name: '2x2:maintZeroEarly@eu',
      rule: 'no early return',
      plant: () =>
        both(
          replaced(UrlHealth.prototype, 'fail', () => () => undefined),
          replaced(UrlHealth.prototype, 'awaitTest', () => () => undefined),
        ),
    },
    {
      fault: 'a firm fault is no baseline',
      name: '3x1us:badGateway@eu/inside/refused@eu',
      rule: 'present cause',
      plant: () => {
        const spy = vi.spyOn(UrlKnowledge.prototype, 'trackRecord', 'get').mockImplementation(function (
          this: UrlKnowledge,
        ) {
          if (this.baseline.usual !== undefined) return 'worked';
          return this.health.fault === undefined ? 'untried' : 'doubted';
        });
        return () => spy.mockRestore();
      },
    },
    {
      fault: 'a silence needs no witness',
      name: '3x2:egressOut@us',
      rule: 'kept place',
      plant: withoutWitnesses,
    },
    {
      fault: 'the aftermath of a crash is blamed on the URL',
      name: '2x2p:crash31@eu',
      rule: 'causes',
      plant: withoutAftermath,
    },
    {
      fault: 'a blip keeps the local cause for as long as a crash does',
      name: '2x1p:redirect@all/inside/blip2@all',
      rule: 'tolerance',
      plant: withoutTolerance,
    },
  ])('the rule "$rule" fails if $fault', ({ name, rule, plant }) => {
    const restore = plant();
    try {
      expect(brokenRules(name)).toContain(rule);
    } finally {
      restore();
    }
  });
});

/** Makes each failure of the public check seem to come long after the last local one. */
function withoutAftermath(): () => void {
  return replaced(
    FailureCause.prototype,
    'take',
    (take) =>
      function (this: FailureCause, found, at, tolerances) {
        take.call(this, found, found.isPublic === true ? at + 1e6 : at, tolerances);
      },
  );
}

function withoutTolerance(): () => void {
  return replaced(
    FailureCause.prototype,
    'take',
    (take) =>
      function (this: FailureCause, found, at) {
        take.call(this, found, at, { toleranceMs: 0, questionMs: 0 });
      },
  );
}

function withoutWitnesses(): () => void {
  const witness = Object.assign(new Reach(), { reachedAt: Number.POSITIVE_INFINITY });
  return replaced(
    UrlKnowledge.prototype,
    'take',
    (take) =>
      function (this: UrlKnowledge, request, reply, neighbours, uplinkAt, now) {
        return take.call(this, request, reply, { ...neighbours, witnesses: [witness] }, uplinkAt, now);
      },
  );
}
