import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { MEMBERLIST, member } from '../../unit/http/fixture.ts';
import { fleet } from '../lab/fleet.ts';
import { Stage } from '../lab/stage.ts';

/** The second member of a stage was out for ten seconds last night. */
const OUTAGE = { name: '1 outage, 10 s in all' };

let browser: TestBrowser;
let old: Stage;

beforeAll(async () => {
  [browser, old] = await Promise.all([TestBrowser.start(), Stage.start()]);
});
afterEach(async () => browser.closePages());
afterAll(async () => Promise.all([browser.close(), old.close()]));

function show(stage: Stage, mark = 'start'): void {
  stage.showFleet([member('eu', { isLocal: true }), member('us', { decoded: { labels: { mark } } })]);
}

test.each([375, 900])(
  'without JavaScript, an outage of ten seconds is visible and has a name at %i px',
  async (width) => {
    show(old);
    const { page } = await browser.open('about:blank', { width, scripts: false });
    for (const [path, span] of [
      [MEMBERLIST, '24 h'],
      ['/members/us', '7 d'],
    ] as const) {
      await page.goto(old.url(path));
      await page.getByRole('img', OUTAGE).waitFor();
      const line = `document.querySelector('[role=img] .down')`;
      expect(await page.evaluate(`${line}.getBoundingClientRect().width`)).toBeGreaterThan(1.9);
      expect(await page.evaluate(`getComputedStyle(${line}).stroke`)).not.toBe('none');
      expect(await page.getByText(`Outages in the last ${span}`).isVisible()).toBe(true);
    }
    const cells = await page.getByRole('table', { name: 'Outages' }).getByRole('cell').allInnerTexts();
    expect(cells).toEqual(['03:12:00 UTC', '10 s', 'Failure: its server failed the health check']);
  },
);

test('the strips fit beside the columns of a person who has signed in', async ({ onTestFinished }) => {
  old.showFleet(fleet(40));
  old.gateway = (_request, response) => response.end();
  onTestFinished(() => old.reset());
  const tab = await browser.open(old.url(MEMBERLIST));
  await tab.live();
  for (const width of [900, 1_125, 1_280, 1_380]) {
    await tab.page.setViewportSize({ width, height: 800 });
    expect(await tab.tooWide()).toEqual([]);
  }
});
