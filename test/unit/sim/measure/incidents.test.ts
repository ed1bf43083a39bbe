// @module-tag long
import { expect, it } from 'vitest';
import { runScenario } from '../../../../sim/run/run.ts';
import { parseScenario } from '../../../../sim/scenario/parse.ts';

const SCENARIO = `nodes 4
run 40s
at 3s pause n1
at 4s resume n1
at 5s relabel n0
at 6s crash n2
at 25s restart n2
at 27s loss 1%
at 28s heal
at 30s leave n3`;

it('the data of a run list its incidents, and summarize its times', () => {
  const parsed = parseScenario(SCENARIO, 'incidents');
  if (!parsed.ok) throw new Error(parsed.error.join('\n'));
  const { incidents, updates, detections } = runScenario(parsed.value, { seed: 1 }).data;
  expect(incidents.map(({ at, kind, host }) => `${at} ${kind} ${host}`)).toEqual([
    ...['n0', 'n1', 'n2', 'n3'].map((host) => `0 start ${host}`),
    '3000 pause n1',
    '4000 resume n1',
    '6000 crash n2',
    '25000 restart n2',
    '27000 network null',
    '28000 heal null',
    expect.stringMatching(/^30\d{3}(?:\.\d+)? leave n3$/),
  ]);
  expect(updates[0]?.spread).toMatchObject({ count: 3, max: updates[0]?.heardMs.at(-1) });
  expect(detections[0]?.dead.summary).toMatchObject({ count: 3, max: detections[0]?.dead.afterMs.at(-1) });
});
