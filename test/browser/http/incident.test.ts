import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { MEMBERLIST } from '../../unit/http/fixture.ts';
import { showScene } from '../../unit/http/scenes.ts';
import { Stage } from '../lab/stage.ts';

const PHONE = { width: 390, height: 664 };

let browser: TestBrowser;
let stage: Stage;

beforeAll(async () => {
  [browser, stage] = await Promise.all([TestBrowser.start(), Stage.start()]);
});
afterEach(async () => browser.closePages());
afterAll(async () => Promise.all([browser.close(), stage.close()]));

test.each([
  ['failure', 'returned 503'],
  ['siteDown', 'timed out'],
] as const)('a phone shows the cause and both rows of two clusters without scrolling: %s', async (scene, cause) => {
  showScene(stage.port, 2, scene);
  const { page } = await browser.open(stage.url(`${MEMBERLIST}?prefer=role=primary`), { ...PHONE, scripts: false });
  expect(await page.locator('.cause').innerText()).toContain(cause);
  const { y = Number.NaN, height = 0 } = (await page.locator('tbody tr').nth(1).boundingBox()) ?? {};
  expect(y + height).toBeLessThanOrEqual(PHONE.height);
});

test('no label is hidden or clipped at any width', async () => {
  showScene(stage.port, 2, 'rest');
  const tab = await browser.open(stage.url(MEMBERLIST));
  const seen = `[...document.querySelectorAll('[data-member=eu] .chip')].filter((chip) => {
    const { x, y, width, height } = chip.getBoundingClientRect();
    return chip.scrollWidth <= chip.clientWidth && chip.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  }).map((chip) => chip.textContent)`;
  for (const width of [320, 390, 900, 1_125, 1_280, 1_400]) {
    await tab.page.setViewportSize({ width, height: 800 });
    expect(await tab.page.evaluate(seen), `${width} px`).toEqual(['env=prod', 'region=eu', 'role=primary']);
    expect(await tab.tooWide()).toEqual([]);
  }
});

test.each([
  ['cutOff', MEMBERLIST, 'dark'],
  ['after', MEMBERLIST, 'light'],
  ['failure', '/members/eu', 'light'],
  ['warning', MEMBERLIST, 'light'],
  ['warning', '/members/eu', 'dark'],
] as const)('%s: %s has no layout or accessibility errors', async (scene, path, scheme) => {
  showScene(stage.port, 6, scene);
  const tab = await browser.open(stage.url(path), { ...PHONE, scheme });
  expect([...(await tab.tooWide()), ...(await tab.findings()), ...tab.complaints]).toEqual([]);
});

test('the details for experts are folded away, and stay open while the page updates', async () => {
  showScene(stage.port, 2, 'rest');
  const tab = await browser.open(stage.url('/members/eu'));
  await tab.live();
  const size = tab.page.getByText('Metadata size');
  expect(await size.isVisible()).toBe(false);
  await tab.page.getByText('Details for experts').click();
  showScene(stage.port, 2, 'failure');
  await tab.page.locator('#member.degraded').waitFor();
  expect(await size.isVisible()).toBe(true);
});
