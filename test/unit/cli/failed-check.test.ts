import { expect, test } from 'vitest';
import { eventLine, narratedLines } from '../../../src/cli/events/text.ts';
import { changed } from './fixture.ts';

const RECORDED = 'its server failed the health check: connection refused';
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
