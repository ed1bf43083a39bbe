import { describe, expect, test } from 'vitest';
import { unixMillis } from '../../../../src/base/brands.ts';
import { memberFigures } from '../../../../src/node/diagnostics/member-figures.ts';
import { judged, MEMBERLIST, member, NOON, nodeStatus, setUp } from '../fixture.ts';
import { getPage, text } from '../html.ts';

const READY = { status: 'READY', since: unixMillis(NOON), message: '' } as const;
const CLOSED = { apiEndpoint: '', serviceUrl: 'https://us.example.com', serviceMaintenance: 'new database' };
const scaledDown = (more = {}) =>
  member('us', { state: 'DEAD', lastError: 'connection refused', decoded: { ...CLOSED, ...more } });

function isolatedBeside(...others: readonly ReturnType<typeof member>[]) {
  const { app, port } = setUp();
  port.list = [
    member('prod-eu', { isLocal: true, decoded: { serviceUrl: 'https://eu.example.com', service: READY } }),
    ...others,
  ];
  port.currentStatus = nodeStatus({ isolated: true });
  return async (path: string) => text((await getPage(app, path)).body);
}

test.each([
  [{}, '1 of 2 clusters healthy', false],
  [{ serviceUrl: 'https://us.example.com' }, 'No server is usable', true],
])('beside a cluster without a service, a maintenance with %j gives "%s"', async (more, headline, hasClients) => {
  const { app, port } = setUp();
  port.list = [
    member('prod-eu', { isLocal: true }),
    member('us', { decoded: { serviceMaintenance: 'new disks', ...more } }),
  ];
  const page = text((await getPage(app, MEMBERLIST)).body);
  expect(page).toContain(headline);
  expect(page).toContain('in maintenance: new disks');
  expect(page.includes('no server')).toBe(hasClients);
});

describe('a cluster that is scaled to zero in maintenance', () => {
  test('is no loss of contact in the headline, and its agent is said not to respond', async () => {
    const page = isolatedBeside(scaledDown());
    const overview = await page(MEMBERLIST);
    expect(overview).toContain('1 of 2 clusters healthy');
    expect(overview).toContain('agent not responding');
    expect(overview).not.toMatch(/Last known|lost contact|The fault may be here/);
    for (const each of [overview, await page('/members/us')])
      expect(each).toContain('Its agent does not respond. Its service is in maintenance: new database.');
  });

  test('is not called silent if its agent has stopped cleanly', async () => {
    const overview = await isolatedBeside(member('us', { state: 'DEAD', left: true, decoded: CLOSED }))(MEMBERLIST);
    expect(overview).toContain('agent stopped');
    expect(overview).not.toContain('not respond');
  });

  test('does not hide that the agent has lost another cluster too', async () => {
    const page = isolatedBeside(member('sa', { state: 'DEAD' }), scaledDown());
    expect(await page(MEMBERLIST)).toContain('The fault may be here');
  });

  test.each([
    [{}, true],
    [{ authUrl: 'https://auth.us.example.com' }, false],
    [{ serviceMaintenance: undefined }, false],
  ])('with %j is marked for the milder alert: %s', (more, isScaledDown) => {
    expect(judged([scaledDown(more)], NOON).map(memberFigures)).toMatchObject([{ isUp: false, isScaledDown }]);
  });
});
