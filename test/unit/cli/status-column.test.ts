import { stripVTControlCharacters } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { membersTable } from '../../../src/cli/members/table.ts';
import { runOnTerminal } from '../../helpers/cli/in-process.ts';
import { site } from '../../helpers/memberlist/sites.ts';
import { member, setUp } from '../http/fixture.ts';
import { listed, listOf } from './fixture.ts';

const LONG_ID = `prod-${'x'.repeat(58)}`;
const LONG_URL = `https://${'login.'.repeat(20)}example.com`;

test('muster services shows the whole status at 80 columns', async () => {
  const { app, port } = setUp();
  const { decoded } = site('lost', 0);
  const lost = {
    state: 'DEAD',
    lastKnown: true,
    responds: false,
    decoded: { ...decoded, serviceUrl: LONG_URL },
  } as const;
  port.list = [member(LONG_ID, lost)];
  onTestFinished(async () => app.close());
  const { stdout } = await runOnTerminal(['services'], {
    MUSTER_HTTP: await app.listen({ host: '127.0.0.1', port: 0 }),
  });
  const [header, row] = stripVTControlCharacters(stdout).split('\n');
  expect(header).toMatch(/^NAME +URL +LABELS +STATUS$/);
  expect(row).toMatch(/^prod-x+… {2}https:\S+… {2}\S+ {2}last known, URL failed$/);
  expect(row).toHaveLength(80);
});

test.each([false, true])('muster members shows every status at 80 columns (wide: %s)', (wide) => {
  const service = { url: LONG_URL, status: 'UNREACHABLE' } as const;
  const list = listOf(
    listed(LONG_ID, { service, apiServer: { status: 'NOT_READY' }, authServer: { status: 'NOT_READY' } }),
  );
  const [, row = ''] = membersTable(list, { wide, isCut: true, width: 80, color: false });
  expect(row.split(/ +/).slice(1).toSorted()).toEqual(['DEGRADED', 'HEALTHY', 'NOT_READY', 'UNREACHABLE', 'down']);
  expect(row.length).toBeLessThanOrEqual(80);
});
