import { describe, expect, it } from 'vitest';
import { encodeMetadata } from '../../../../src/wire/metadata.ts';
import { metadataOf, named, REPLICATED, Stage } from '../gossiping-mesh.ts';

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
    expect(stage.rig.heard.get('r1')?.service?.status).toBe('UNKNOWN');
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
  stage.rig.reliesOnCalls = true;
  stage.restart(true);
  stage.start('sibling', { id: 'r0', address: 'r0:1', metadata: uncheckedOf('r0') });
  untilQuestioned(stage, true, 'r0');
  untilQuestioned(stage, false, 'r0');
  stage.mesh.kill('sibling');
  expect(stage.rig.heard.get('r0')?.service?.status).toBe('UNKNOWN');
  stage.wait(5);
  expect(stage.rig.heard.get('r0')?.service?.status).toBe('READY');
});
