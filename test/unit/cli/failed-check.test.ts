import { expect, test } from 'vitest';
import { descriptionLines } from '../../../src/cli/describe/text.ts';
import { eventLine, narratedLines } from '../../../src/cli/events/text.ts';
import { noteLines } from '../../../src/cli/members/summary.ts';
import { membersTable } from '../../../src/cli/members/table.ts';
import { changed, judgedAlone, listed, listOf, NOON } from './fixture.ts';

const RECORDED = 'its server failed the health check: connection refused';
const UNKNOWN = { url: 'https://us.example.com', status: 'UNKNOWN' } as const;
const withdrawn = (cause: string) => changed({ changes: [{ field: 'service', from: 'READY', to: 'UNKNOWN', cause }] });
const outage = (kind: string, outageKind = 'failure') => changed({ kind, outage: outageKind, cause: RECORDED });

test.each([
  ['no longer passing a health check', 'failing its health check', withdrawn('no longer passing a health check')],
  ['no longer passing its public check', 'failing its public check', withdrawn('no longer passing its public check')],
  [RECORDED, 'its server is failing its health check: connection refused', outage('outageBegan')],
  [RECORDED, 'its server was failing its health check: connection refused', outage('outageEnded')],
  [RECORDED, RECORDED, outage('outageBegan', 'maintenance')],
])('a failed check in an event is "%s" in a pipe, and "%s" on a terminal', (piped, shown, event) => {
  expect(eventLine(event, false)).toContain(`(${piped})`);
  expect(narratedLines([event], false)[0]).toContain(`(${shown})`);
});

test.each([
  [true, true, 'failing its health check', 'its server is failing its health check: connection refused'],
  [true, false, 'starting or failing its health check', 'its server was failing its health check: connection refused'],
  [false, false, 'failing its health check', RECORDED],
])('muster describe (terminal: %s, ongoing outage: %s) says "%s"', (terminal, isOngoing, service, cause) => {
  const start = new Date(NOON).toISOString();
  const outages = [
    { kind: 'failure', start, end: isOngoing ? undefined : start, seconds: 1, count: 1, cause: RECORDED } as const,
  ];
  const history = { id: 'us', since: start, outages, notObserved: [] };
  const options = { asOf: NOON, color: false, terminal, relays: listOf().relays, history };
  const lines = descriptionLines(judgedAlone('us', { service: UNKNOWN }), [], options);
  expect(lines).toContainEqual(expect.stringMatching(`^Service: +UNKNOWN, ${service}$`));
  expect(lines).toContainEqual(expect.stringContaining(`): ${cause}`));
});

test.each([
  [undefined, 'connection refused', 'check not passed'],
  [undefined, undefined, 'check not passed'],
  [200, 'connection refused', 'failing health check'],
  [200, undefined, 'starting or failing'],
])('the column PROBLEM at the width %s, with the message %s, has "%s"', (width, message, cell) => {
  const list = listOf(listed('us', { service: { ...UNKNOWN, message } }));
  expect(membersTable(list, { wide: true, width, color: false })[1]).toMatch(new RegExp(` {2}${cell}$`));
});

test('the summary of muster members calls a server failing only if its outage is known', () => {
  const list = {
    ...listOf(listed('ap', { service: UNKNOWN }), listed('us', { service: UNKNOWN })),
    failing: new Set(['us']),
  };
  expect(noteLines(list).map(({ text }) => text)).toEqual([
    'ap: its server is starting or failing its health check',
    'us: its server is failing its health check',
  ]);
  expect(noteLines({ ...list, outagesWarning: 'the outages cannot be read' }).map(({ text }) => text)).toEqual([
    'ap, us: its server is starting or failing its health check',
  ]);
});
