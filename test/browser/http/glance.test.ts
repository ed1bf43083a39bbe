import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type Look, TestBrowser, type TestPage } from '../../helpers/http/browser.ts';
import { MEMBERLIST, member } from '../../unit/http/fixture.ts';
import { fleet } from '../lab/fleet.ts';
import { Stage } from '../lab/stage.ts';

const PHONE = { width: 390, height: 664 };

let browser: TestBrowser;
let stage: Stage;

beforeAll(async () => {
  [browser, stage] = await Promise.all([TestBrowser.start(), Stage.start()]);
});

afterEach(async () => browser.closePages());

afterAll(async () => Promise.all([browser.close(), stage.close()]));

async function open(members: ReturnType<typeof fleet>, look: Look = {}): Promise<TestPage> {
  stage.showFleet(members);
  return browser.open(stage.url(MEMBERLIST), look);
}

/** The texts of the elements that take more than one line. */
async function wrapped({ page }: TestPage, selector: string): Promise<string[]> {
  return page.evaluate<string[]>(`[...document.querySelectorAll('${selector}')].filter((element) => {
    const range = new Range();
    range.selectNodeContents(element);
    return range.getBoundingClientRect().height > 1.9 * parseFloat(getComputedStyle(element).fontSize);
  }).map((element) => element.textContent)`);
}

async function sum({ page }: TestPage, selector: string): Promise<number> {
  return (await page.locator(selector).allTextContents()).reduce(
    (total, count) => total + Number(count.replace('×', '')),
    0,
  );
}

test.each([
  [13, '10 of 13 clusters healthy', 320],
  [40, '33 of 40 clusters healthy', 390],
  [40, '33 of 40 clusters healthy', 900],
  [500, '479 of 500 clusters healthy', 320],
])(
  '%i clusters: "%s" is one line at %i px, the numbers add up, and nothing is too wide',
  async (size, headline, width) => {
    const page = await open(fleet(size), { width });
    expect(await page.page.locator('h1').textContent()).toBe(headline);
    expect(await wrapped(page, 'h1, .name, .word')).toEqual([]);
    expect(
      await page.page.evaluate(
        '(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)(document.getElementById("summary"))',
      ),
    ).toBe(0);
    expect(await page.tooWide()).toEqual([]);
    const healthy = Number(/\d+/.exec(headline)?.[0]);
    expect({
      states: healthy + (await sum(page, '.tally b')),
      cells: await page.page.locator('.cell').count(),
      rows: (await page.members()).length,
      kubernetes: await sum(page, '[data-key=Kubernetes] .count'),
      muster: await sum(page, '[data-key=Muster] .count'),
    }).toEqual({ states: size, cells: size, rows: size, kubernetes: size, muster: size });
    expect(await page.page.locator('.cell.healthy').count()).toBe(healthy);
  },
);

test('a phone can sort a small mesh, and a wide screen does that by the heads of the columns', async () => {
  const [phone, wide] = [await open(fleet(5), PHONE), await open(fleet(5))];
  expect(await wide.page.getByLabel('Sort').isVisible()).toBe(false);
  const before = await phone.members();
  await phone.page.getByLabel('Sort').selectOption('-seen');
  await phone.page.waitForURL(/sort=-seen/);
  await expect.poll(async () => phone.members()).not.toEqual(before);
});

test("a phone's first screen shows the failed clusters with their causes", async () => {
  const page = await open(fleet(40), { ...PHONE, scripts: false });
  const failed = await page.page.locator('.attention li.dead').all();
  expect(failed).toHaveLength(4);
  for (const item of failed) {
    const { y = Number.NaN, height = 0 } = (await item.boundingBox()) ?? {};
    expect(y + height).toBeLessThanOrEqual(PHONE.height);
  }
  expect(await failed[1]?.textContent()).toMatch(/^checkout-staging-ap-south-1.*connection refused/);
});

test('the list of problems stays short when 200 clusters have failed, and links to all', async () => {
  const page = await open(
    fleet(210, (index) => (index < 10 ? {} : { state: 'DEAD' })),
    PHONE,
  );
  expect(await page.page.locator('.attention li').count()).toBe(8);
  await page.page.getByRole('link', { name: 'and 192 more' }).click();
  await page.page.getByText('Showing 200 of 210').waitFor();
});

test('a version and a state lead to as many clusters as their counts say', async () => {
  const page = await open(fleet(40), { scheme: 'dark' });
  expect(await page.findings()).toEqual([]);
  await page.page.getByRole('link', { name: '1.31 × 5' }).click();
  await page.page.getByText('Showing 5 of 40').waitFor();
  expect(new URL(page.page.url()).search).toBe('?kubernetesVersion=1.31');
  expect(await page.page.locator('.cell:not(.out)').count()).toBe(5);
  await page.live();
  await page.page.getByLabel('Sort').selectOption('name');
  await page.until(`location.search === '?sort=name&kubernetesVersion=1.31'`);
  await page.page.getByRole('link', { name: '4 failed' }).click();
  await page.page.getByText('Showing 4 of 40').waitFor();
  expect(page.complaints).toEqual([]);
});

test('the grid is one stop for the Tab key, has arrow keys, and keeps the focus when members change', async () => {
  const page = await open(fleet(40));
  await page.live();
  const { keyboard } = page.page;
  const focused = async () => page.page.locator(':focus').getAttribute('aria-label');
  await page.page.locator('.by a').last().focus();
  await keyboard.press('Tab');
  expect(await focused()).toBe('analytics-prod-ap-south-1: agent down');
  await keyboard.press('End');
  await keyboard.press('ArrowLeft');
  expect(await focused()).toBe('store-138: healthy');
  stage.port.put(member('store-0'));
  await page.page.locator('.cell[data-member=store-0]').waitFor();
  expect(await focused()).toBe('store-138: healthy');
  await keyboard.press('Home');
  await keyboard.press('ArrowDown');
  expect(await focused()).toMatch(/-(?:eu|us)-/);
  await keyboard.press('Tab');
  expect(await page.page.locator('.versions :focus').count()).toBe(1);
  await keyboard.press('Shift+Tab');
  await keyboard.press('Enter');
  await page.page.getByRole('heading', { level: 1, name: 'analytics-prod-ap-south-1' }).waitFor();
  expect(page.complaints).toEqual([]);
});
