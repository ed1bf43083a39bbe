import { expect, test } from 'vitest';
import { narratedLines } from '../../../../src/cli/events/text.ts';
import { markUnjudged } from '../../../../src/cli/events/unjudged.ts';
import { memberChanges } from '../../../../src/cli/members/changes.ts';
import { Narrator } from '../../../../src/platform/observability/narrator.ts';
import { FakeAgent } from '../../../helpers/cli/fake-agent.ts';
import { runInProcess, runOnTerminal } from '../../../helpers/cli/in-process.ts';
import { changed, judgedAlone, listed, NOON } from '../fixture.ts';

const DIED = changed({ id: 'us', kind: 'died', lastError: 'connection refused' });
const LOST = { peerState: 'DEAD', category: 'UNKNOWN', lastError: 'connection refused' } as const;
const OUT_OF_CONTACT = 'us is out of contact (connection refused)';

test.each([
  ['UNKNOWN', OUT_OF_CONTACT],
  ['FAILED', 'us has failed (connection refused)'],
] as const)('muster events says of a dead member that is %s: %s', async (category, line) => {
  const agent = await FakeAgent.start(listed('us', { ...LOST, category }));
  agent.events = [DIED];
  const env = { MUSTER_HTTP: agent.url };
  expect((await runOnTerminal(['events'], env)).stdout).toContain(line);
  expect((await runOnTerminal(['describe', 'us'], env)).stdout).toContain(line);
  expect((await runInProcess(['events'], env)).stdout).toMatch(/ us is DEAD \(connection refused\)\n$/);
});

test('muster events claims no failure if the memberlist cannot be read', async () => {
  const agent = await FakeAgent.start();
  agent.events = [DIED];
  agent.nonsense = 'no JSON';
  expect((await runOnTerminal(['events'], { MUSTER_HTTP: agent.url })).stdout).toContain(OUT_OF_CONTACT);
});

test('a failure from before the member was last seen stays a failure', () => {
  const at = new Date(NOON - 60_000).toISOString();
  const events = [{ ...DIED, at }, changed({ id: 'us', kind: 'returned', at }), DIED];
  expect(narratedLines(markUnjudged(events, [judgedAlone('us', LOST)]), false).join('\n')).toMatch(
    /us has failed .*\n.* us is back\n.* us is out of contact /,
  );
});

test.each([
  ['died isolated returned', 'is out of contact'],
  ['isolated died reconnected returned', 'is out of contact'],
  ['outageBegan outageEnded died isolated returned', 'is out of contact'],
  ['isolated reconnected died returned', 'has failed'],
  ['outageBegan died isolated returned', 'has failed'],
  ['isolated outageBegan died returned', 'has failed'],
  ['died isolated outageBegan', 'is out of contact, has failed'],
  ['died isolated outageBegan returned', 'is out of contact, has failed'],
])('after the events "%s", the past death reads "%s"', (kinds, words) => {
  const events = kinds.split(' ').map((kind) => {
    const id = kind === 'isolated' || kind === 'reconnected' ? 'eu' : 'us';
    return changed({ id, kind, ...(kind.startsWith('outage') && { outage: 'failure' }) });
  });
  const lines = narratedLines(markUnjudged(events, [judgedAlone('us')]), false);
  expect(lines.join().match(/is out of contact|has failed/g)).toEqual(words.split(', '));
});

test('a member that is out of contact has failed once its outage begins', () => {
  const narrator = new Narrator();
  expect(narrator.tell({ ...DIED, isUnjudged: true })?.line).toBe(OUT_OF_CONTACT);
  const began = changed({ id: 'us', kind: 'outageBegan', outage: 'failure', cause: 'no response' });
  expect(narrator.tell(began)?.line).toBe('us has failed (no response)');
});

test('muster members --explain uses the same words', () => {
  const lost = judgedAlone('us', LOST);
  expect(memberChanges([judgedAlone('us')], [lost], true, new Narrator())).toEqual([OUT_OF_CONTACT]);
});
