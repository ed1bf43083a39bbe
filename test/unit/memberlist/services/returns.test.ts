import { describe, expect, it } from 'vitest';
import { millis, nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { Returns } from '../../../../src/memberlist/services/returns.ts';
import { encodeMetadata } from '../../../../src/wire/metadata.ts';
import { member, NOON } from '../../http/fixture.ts';
import { metadataOf, named, REPLICATED, Stage } from '../reader-stage.ts';

/** What a pod observes while its server is starting or has ended. */
const uncheckedOf = (id: string) =>
  encodeMetadata({ apiEndpoint: '', apiPort: 443, labels: {}, serviceUrl: `https://${id}.example.com` });
const UNCHECKED = uncheckedOf('r1');

/** Waits in small steps, because a sibling can answer a question within milliseconds. */
function untilQuestioned(stage: Stage, isWanted = true, id = 'r1'): void {
  const isQuestioned = () => stage.questioned.has(id);
  for (let step = 0; step < 3_000 && isQuestioned() !== isWanted; step += 1) stage.wait(0.005);
  expect(isQuestioned()).toBe(isWanted);
}

function startFailingSibling(stage: Stage): void {
  stage.mesh.balance = (names, caller) => names.find((name) => name !== caller) ?? caller;
  stage.start('sibling', { id: 'r1', address: 'r1:1', metadata: UNCHECKED });
}

describe('the service of the only other member', () => {
  it.each([false, true])(
    'leaves when its pod stops, and is out until a server works (reader restarts: %s)',
    (restarts) => {
      const stage = new Stage(named('r', 2), REPLICATED);
      stage.mesh.relabel('r1', UNCHECKED);
      untilQuestioned(stage);
      stage.mesh.kill('r1');
      expect(stage.read(30)).toEqual(['r0 r1', 'r0']);
      if (restarts) stage.restart(true);
      expect(stage.read(30)).toEqual(['r0']);
      stage.start('r1', { metadata: UNCHECKED });
      expect(stage.read(7)).toEqual(['r0']);
      stage.mesh.relabel('r1', metadataOf('r1'));
      expect(stage.read(3).at(-1)).toBe('r0 r1');
    },
  );

  it('leaves list and watch with the first question after a crash', () => {
    const stage = new Stage(named('r', 2), REPLICATED);
    stage.mesh.kill('r1');
    stage.wait(60);
    stage.start('r1', { metadata: UNCHECKED });
    untilQuestioned(stage);
    expect(stage.watched.get('r1')?.service?.status).toBe('UNKNOWN');
    expect(stage.read(30)).toEqual(['r0']);
  });

  it('stays during questions that come long after its return', () => {
    const stage = new Stage(named('r', 2), REPLICATED);
    stage.block();
    stage.wait(30);
    stage.heal();
    stage.wait(30);
    startFailingSibling(stage);
    untilQuestioned(stage);
    expect(stage.read(30)).toEqual(['r0 r1']);
  });
});

it('a reader that was cut off from several members keeps one whose replicas keep asking', () => {
  const stage = new Stage(named('r', 4), REPLICATED);
  startFailingSibling(stage);
  for (const seconds of [20, 21, 22, 23]) {
    untilQuestioned(stage);
    untilQuestioned(stage, false);
    stage.block();
    expect(stage.read(seconds)).toEqual(['r0 r1 r2 r3']);
    stage.heal();
    expect(stage.read(40)).toEqual(['r0 r1 r2 r3']);
  }
});

it("a new pod shows its own member's READY only when an answer has stood for some cycles", () => {
  const stage = new Stage(named('r', 2), REPLICATED);
  stage.reliesOnCalls = true;
  stage.restart(true);
  stage.start('sibling', { id: 'r0', address: 'r0:1', metadata: uncheckedOf('r0') });
  untilQuestioned(stage, true, 'r0');
  untilQuestioned(stage, false, 'r0');
  stage.mesh.kill('sibling');
  expect(stage.watched.get('r0')?.service?.status).toBe('UNKNOWN');
  stage.wait(5);
  expect(stage.watched.get('r0')?.service?.status).toBe('READY');
});

/** The member `eu` was dead, and has just returned with the `READY` of its last record. */
function returnedMember() {
  const decoded = { service: { status: 'READY', message: '', since: unixMillis(NOON) } } as const;
  let now = 0;
  const clock = () => ({ monotonic: millis(now), wall: unixMillis(NOON + now) });
  const returns = new Returns(1_000, clock, () => false);
  returns.note(nodeId('eu'), member('eu', { decoded, state: 'DEAD' }));
  returns.note(nodeId('eu'), member('eu', { decoded }));
  /** Notes a version that arrives so many cycles after the return, and gives the status that readers then get. */
  return (cycles: number, kind: 'question' | 'answer') => {
    now = cycles * 1_000;
    const version = member('eu', { decoded, isQuestioned: kind === 'question' });
    returns.note(version.id, version);
    return returns.show(version).decoded.service?.status;
  };
}

describe('the READY with which a member returns', () => {
  it.each([
    [1, undefined],
    [4.5, undefined],
    [6, 'READY'],
  ])('with a first question after %d cycles is shown as %s', (cycles, status) => {
    expect(returnedMember()(cycles, 'question')).toBe(status);
  });

  it.each([
    [3, undefined],
    [4.5, 'READY'],
  ])('with an answer, and a second question after %d cycles, is shown as %s', (cycles, status) => {
    const see = returnedMember();
    see(1, 'question');
    expect(see(2, 'answer')).toBe('READY');
    expect(see(cycles, 'question')).toBe(status);
  });
});
