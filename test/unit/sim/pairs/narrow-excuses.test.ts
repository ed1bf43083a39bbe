import { describe, expect, it } from 'vitest';
import type { Change, Fact, PodRecording } from '../../../../sim/pairs/recording.ts';
import { keptPlace } from '../../../../sim/pairs/rules/moves.ts';
import { presentCause } from '../../../../sim/pairs/rules/present-cause.ts';
import type { Rule } from '../../../../sim/pairs/rules/rule.ts';
import { Truth } from '../../../../sim/pairs/truth.ts';

/** The words that hold from each second on. */
type Timeline<Word> = Readonly<Record<number, readonly Word[]>>;

function changesOf<Word>(before: readonly Word[], timeline: Timeline<Word>): Change<readonly Word[]>[] {
  return [{ at: -60, value: before }, ...Object.entries(timeline).map(([at, value]) => ({ at: Number(at), value }))];
}

/** Judges a pod of `us` that prefers `eu`. Returns the time and the excuse of each finding. */
function judged(rule: Rule, eu: Timeline<Fact>, us: Timeline<Fact>, seen: Partial<PodRecording>): readonly string[] {
  const facts = { eu: changesOf<Fact>(['works'], eu), us: changesOf<Fact>(['works'], us) };
  const nothing = { lists: [], causes: {}, messages: [], periods: [], firstServers: [], adoptedFirstServers: [] };
  const pod = { name: 'us1', site: 'us', favourite: 'eu', from: -60, to: 240, ...nothing, ...seen };
  const truth = new Truth({ name: 'made up', truth: facts, pods: [pod] });
  return rule(truth, pod).map(({ at, excuse }) => `${at} ${excuse ?? 'FAILED'}`);
}

/** The lists of a pod in which `eu` loses the first place and regains it, in turns, at these seconds. */
function moves(...seconds: readonly number[]): Pick<PodRecording, 'lists'> {
  const turns = seconds.map((at, index) => [at, index % 2 === 0 ? ['us', 'eu'] : ['eu', 'us']] as const);
  return { lists: changesOf(['eu', 'us'], Object.fromEntries(turns)) };
}

describe('kept place: a hold after one outage with two causes', () => {
  const eu: Timeline<Fact> = { 0: ['ingress', 'checkFails'], 5: ['works', 'checkFails'], 60: ['works'] };
  const late = (...seconds: readonly number[]): readonly string[] =>
    judged(keptPlace, eu, {}, moves(...seconds)).filter((finding) => !finding.endsWith('failsOwnCheck'));

  it('is excused for a minute if the pod has seen a return between them', () => {
    expect(late(3, 6, 15, 200)).toEqual(['80 heldAfterTwoCauses', '140 FAILED']);
  });

  it('is excused if the site has recovered while it still led', () => {
    expect(late(15, 120)).toEqual(['80 heldAfterTwoCauses']);
  });

  it('is not excused without a return', () => {
    expect(late(3, 120)).toEqual(['80 FAILED']);
  });
});

describe('kept place: a hold after a hidden fault', () => {
  const eu: Timeline<Fact> = { 0: ['routeGone'], 120: ['works'] };
  const us: Timeline<Fact> = { 45: ['routeGone'], 105: ['works'] };

  it('is excused for a minute if the site has led meanwhile', () => {
    expect(judged(keptPlace, eu, us, moves(5, 50, 107, 220))).toEqual(['140 heldAfterHiddenFault', '200 FAILED']);
  });

  it('is not excused if nothing has hidden the fault', () => {
    expect(judged(keptPlace, eu, {}, moves(5, 50, 107, 180))).toEqual(['140 FAILED']);
  });
});

/** A 502, which a firewall's 403 hides until a further fault begins. */
const after = (fact: Fact): Timeline<Fact> => ({ 0: ['badGateway', 'gate'], 45: ['badGateway', 'gate', fact] });

describe("present cause: a 502 that is still named after a firewall's 403", () => {
  const seen = { causes: { eu: [{ at: 3, value: 'its URL returned 502' }] } };

  it('is excused for a run of timeouts', () => {
    expect(judged(presentCause, after('silent'), {}, seen)).toEqual(['65 silenceAfterRefusal', '100 FAILED']);
  });

  it('is not excused if the requests fail at once', () => {
    expect(judged(presentCause, after('refused'), {}, seen)).toEqual(['65 FAILED']);
  });

  it('is not excused without the firewall', () => {
    const eu: Timeline<Fact> = { 0: ['badGateway'], 45: ['badGateway', 'silent'] };
    expect(judged(presentCause, eu, {}, seen)).toEqual(['65 FAILED']);
  });
});
