import { describe, expect, it } from 'vitest';
import { replay } from '../../../sim/replay/replay.ts';
import { faultRecordings, recordedLines } from '../../helpers/fault-recordings.ts';

describe('a long recording of a release, with faults,', () => {
  it.each(faultRecordings())('replays with the same effects: %s', (file) => {
    const lines = recordedLines(file);
    expect(lines.length).toBeGreaterThan(500);
    expect(lines.some((line) => line.includes('"to":"DEAD","left":false'))).toBe(true);
    expect(replay(lines).text).toContain('all effects the same');
  });

  it('of 0.6.0 depends on the rules of its rulesVersion 3', () => {
    const pods = faultRecordings().filter((file) => /^191cf2e-.*pod/.test(file));
    const differsUnderEarlierRules = pods.some((file) => {
      const [header = '', ...steps] = recordedLines(file);
      return replay([header.replace('"rulesVersion":3', '"rulesVersion":2'), ...steps]).kind === 'different';
    });
    expect(differsUnderEarlierRules).toBe(true);
  });

  it.each(['ee5a96e', '9c8081c'])('of %s gets an explanation if it differs', (release) => {
    const [header = '', ...steps] = recordedLines(`${release}-relay.br`);
    const { kind, text } = replay([header.replace('"gossipFactor":3', '"gossipFactor":1'), ...steps]);
    expect(kind).toBe('different');
    expect(text).toContain('that release had other rules');
  });
});
