import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { nodeId, unixMillis } from '../../../src/base/brands.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { MEMBERLIST, member } from '../../unit/http/fixture.ts';
import { Stage } from '../lab/stage.ts';

const PHONE = { width: 375, height: 667 };
const MIDNIGHT = Date.UTC(2026, 10, 22);

let browser: TestBrowser;

beforeAll(async () => {
  browser = await TestBrowser.start();
});
afterEach(async () => browser.closePages());
afterAll(async () => browser.close());

async function startStage(): Promise<Stage> {
  const stage = await Stage.start();
  onTestFinished(async () => stage.close());
  return stage;
}

function change(seq: number, kind: 'died' | 'returned', at: number) {
  return { seq, kind, at: unixMillis(at), id: nodeId('us'), changes: [] };
}

test('the open page of a member says that it is no longer listed after muster forget', async (context) => {
  const agents = agentsOf(context);
  const eu = await agents.start('eu', '--http-allow-writes');
  const us = await agents.start('us', '--join', eu.gossip);
  const tab = await browser.open(`http://${eu.http}/`);
  const { page } = tab;
  await page.locator('tbody').getByRole('link', { name: 'us', exact: true }).click();
  us.kill('SIGTERM');
  await page.locator('#member .state').getByText('Stopped').waitFor({ timeout: HANG_MS });
  expect(await runMuster(['forget', 'us', '--http', `http://${eu.http}`])).toMatchObject({ code: 0 });
  await page.getByText('no longer listed').first().waitFor();
  await tab.keep('forgotten');
  const shown = async () => page.locator('h1, h2:visible, #pulse-name, .stale').allTextContents();
  expect(await shown()).toEqual(['Live.', 'us', 'Latest changes']);

  expect((await page.reload())?.status()).toBe(404);
  await tab.live();
  expect(await shown()).toEqual(['Live.', 'us', 'Latest changes']);
  await agents.start('us', '--join', eu.gossip);
  await page.getByRole('heading', { name: 'Commands' }).waitFor({ timeout: HANG_MS });
});

test.for([MEMBERLIST, '/members/prod-us-east'])(
  'on a phone, the banner of a lost agent stays in view at the end of %s',
  async (path) => {
    const stage = await Stage.start();
    stage.show(20);
    const tab = await browser.open(stage.url(path), PHONE);
    await tab.live();
    await tab.page.evaluate('scrollTo(0, document.body.scrollHeight)');
    await stage.close();
    const banner = tab.page.getByText('This page is out of date');
    await banner.waitFor();
    await tab.keep(`lost-phone${path.replaceAll('/', '-')}`, false);
    expect(await tab.page.evaluate('scrollY')).toBeGreaterThan(PHONE.height / 2);
    expect(await banner.boundingBox()).toMatchObject({ y: expect.closeTo(0, 0) });
    expect(await tab.page.evaluate(`document.elementFromPoint(100, 20).matches('.stale')`)).toBe(true);
  },
);

test.for([1_280, 375])("at midnight, yesterday's changes get their date, at %i px", async (width) => {
  const stage = await startStage();
  const { port } = stage;
  stage.showFleet([member('eu', { isLocal: true }), member('us')]);
  port.clock.wall = MIDNIGHT - 1_000;
  const failure = change(1, 'died', MIDNIGHT - 90_000);
  port.past = [failure];
  const tab = await browser.open(stage.url('/members/us'), { width });
  const clocks = async () => tab.page.locator('#history .clock').allTextContents();
  await tab.live();
  expect(await clocks()).toEqual(['23:58:30 UTC']);

  port.clock.wall = MIDNIGHT + 31_000;
  port.past = [failure, change(2, 'returned', MIDNIGHT + 30_000)];
  port.put(member('us', { version: 9 }));
  await tab.page.getByText('00:00:30 UTC').first().waitFor();
  await tab.keep(`midnight-${width}`);
  expect(await clocks()).toEqual(['00:00:30 UTC', '2026-11-21 23:58:30 UTC']);
  expect(await tab.page.getByRole('table', { name: 'Outages' }).innerText()).toContain('2026-11-21 03:12:00 UTC');
  const starts = await tab.page.evaluate<number[]>(
    `[...document.querySelectorAll('#history .told')].map((line) => line.getBoundingClientRect().x)`,
  );
  expect(new Set(starts).size).toBe(1);
  expect(await tab.tooWide()).toEqual([]);
});

test('a page that has been out of date since yesterday gives the date of its last update', async () => {
  const stage = await Stage.start();
  stage.show(5);
  const tab = await browser.open(stage.url(MEMBERLIST), { now: MIDNIGHT - 1_000 });
  await tab.live();
  await stage.close();
  await tab.page.getByText('its last update was at 12:00:00 UTC').waitFor();
  await tab.page.clock.setFixedTime(MIDNIGHT);
  await tab.page.getByText('its last update was at 2026-11-21 12:00:00 UTC').waitFor();
});
