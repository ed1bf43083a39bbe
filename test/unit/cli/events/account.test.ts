import { expect, test } from 'vitest';
import { eventLine, narratedLines } from '../../../../src/cli/events/text.ts';
import { memberChanges } from '../../../../src/cli/members/changes.ts';
import { Narrator } from '../../../../src/memberlist/events/narrator.ts';
import { changed, judgedAlone, NOON } from '../fixture.ts';

const CAUSE = 'its URL returned 500';
const DIED = { id: 'us', kind: 'died', lastError: 'connection refused' };
const WITHDRAWN = { id: 'us', changes: [{ field: 'service', from: 'READY', to: 'UNKNOWN' }] };
const SERVICE = { status: 'READY', url: 'https://us.example.com' } as const;

test.each([
  [
    { ...DIED, unjudged: true },
    'us is out of contact (connection refused)',
    'us is DEAD (connection refused); it may only be out of contact',
  ],
  [{ ...DIED, cause: CAUSE }, `us has failed (${CAUSE})`, 'us is DEAD (connection refused)'],
  [{ ...WITHDRAWN, cause: CAUSE }, `us is unusable (${CAUSE})`, `us: service is UNKNOWN (${CAUSE})`],
])('muster events prints the account of the agent: case %#', (fields, onTerminal, inPipe) => {
  const event = changed(fields);
  expect(narratedLines([event], false)).toEqual([expect.stringContaining(` ${onTerminal}`)]);
  expect(eventLine(event, false, () => 'at')).toBe(`at ${inPipe}`);
});

test('a pipe shows a recovery at its time', () => {
  const end = new Date(NOON - 3_000).toISOString();
  const event = changed({ id: 'us', kind: 'outageEnded', outage: 'failure', cause: CAUSE, seconds: 8, end });
  expect(eventLine(event, false, (at) => at.toISOString())).toBe(`${end} us was out for 8s (${CAUSE})`);
});

test('muster members --watch --explain says when a member that was out of contact has failed', () => {
  const dead = { peerState: 'DEAD', lastError: 'connection refused' } as const;
  const [lost, failed] = [judgedAlone('us', { ...dead, category: 'UNKNOWN' }), judgedAlone('us', dead)];
  const narrator = new Narrator();
  expect(memberChanges([judgedAlone('us')], [lost], true, narrator)).toEqual([
    'us is out of contact (connection refused)',
  ]);
  expect(memberChanges([lost], [failed], true, narrator)).toEqual(['us has failed (connection refused)']);
});

test.each([{ responds: false }, { status: 'UNKNOWN' } as const])(
  'muster members --watch --explain prints the cause of a service with %j',
  (change) => {
    const after = judgedAlone('us', { service: { ...SERVICE, ...change, cause: CAUSE } });
    expect(memberChanges([judgedAlone('us', { service: SERVICE })], [after], true, new Narrator())).toEqual([
      `us is unusable (${CAUSE})`,
    ]);
  },
);
