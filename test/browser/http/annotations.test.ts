import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { demoClusters } from '../../../src/cli/demo/clusters.ts';
import { encodeMetadata, validMetadataOf } from '../../../src/wire/metadata.ts';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { AS_TYPED } from '../../helpers/memberlist/annotations.ts';
import { MEMBERLIST, member } from '../../unit/http/fixture.ts';
import { sidecarFleet } from '../lab/fleet.ts';
import { Stage } from '../lab/stage.ts';

let browser: TestBrowser;
let stage: Stage;

beforeAll(async () => {
  [browser, stage] = await Promise.all([TestBrowser.start(), Stage.start()]);
});

afterEach(async () => browser.closePages());

afterAll(async () => Promise.all([browser.close(), stage.close()]));

test.each([
  [2, 1_280],
  [2, 375],
  [40, 1_280],
  [40, 375],
])('annotations: the rows of %i clusters have up to three links at %i px', async (size, width) => {
  const keys = ['example.com/alerts', 'long'.repeat(15), 'runbook', 'wiki'];
  const many = Object.fromEntries(keys.map((key) => [key, 'https://example.com/']));
  const members = sidecarFleet()
    .toSorted((a, b) => Number(b.isLocal) - Number(a.isLocal))
    .slice(0, size);
  const demo = demoClusters(size);
  for (const [at, { decoded }] of members.entries())
    Object.assign(decoded, { annotations: at === 1 ? many : demo[at]?.annotations });
  stage.showFleet(members);
  const shown = await browser.open(stage.url(MEMBERLIST), { width });
  const links = async (at: number) =>
    shown.page.locator(`tr[data-member="${members[at]?.id}"] .row-links a`).allTextContents();
  await shown.keep(`annotations-${size}-${width}`);
  expect([await links(0), await links(1)]).toEqual([
    ['dashboard', 'runbook'],
    ['alerts', keys[1], 'runbook'],
  ]);
  expect([...(await shown.tooWide()), ...(await shown.findings())]).toEqual([]);
});

test.each([1_280, 375])(
  'annotations: the search finds their links, and all but web URLs stay text at %i px',
  async (width) => {
    const annotations = { ...AS_TYPED, reversed: 'a\u202Eb', escape: '\u001B[2J' };
    const decoded = validMetadataOf(encodeMetadata({ apiEndpoint: '', apiPort: 443, labels: {}, annotations })) ?? {};
    stage.showFleet([member('own', { isLocal: true }), member('peer', { decoded })]);
    const shown = await browser.open(stage.url(`${MEMBERLIST}?q=dashboard`), { width });
    const { page } = shown;
    expect(await shown.members()).toEqual(['peer']);
    expect(await page.locator('.row-links a').allTextContents()).toEqual(['dashboard', 'quote']);
    expect(await page.locator('.row-links a').last().getAttribute('href')).toBe(AS_TYPED['quote']);
    await page.locator('tbody .who .name').click();
    await page.waitForURL(/peer$/);
    await shown.keep(`annotations-member-${width}`);
    expect(await page.locator('.annotations a').allTextContents()).toEqual([AS_TYPED['dashboard'], AS_TYPED['quote']]);
    expect(await page.locator('.annotations bdi').allTextContents()).toEqual(Object.values(AS_TYPED));
    expect(await page.locator('main img, [onfocus]').count()).toBe(0);
    expect([...shown.complaints, ...(await shown.tooWide()), ...(await shown.findings())]).toEqual([]);
  },
);

test('annotations: pasted URLs are links, unless their host is unclear or words follow', async () => {
  const links = [
    "https://kibana.example.com/app#/?_g=(time:(from:'now-1h'))",
    'https://grafana.example.com/explore?left={"expr":"a|b\\d^"}',
    'https://büro.example.com/Übersicht/東京',
    'https://example.com/"><img/src=x>',
  ];
  const texts = [
    'https://a.test\\@b.test/',
    'https://a.test\uFF0Fb.test/',
    'https:///a.test',
    'https://a.test/ or call',
    'data://a.test/',
  ];
  const annotations = Object.fromEntries([...links, ...texts].map((value, at) => [`k${at}`, value]));
  stage.showFleet([member('own', { isLocal: true, decoded: { annotations } })]);
  const { page } = await browser.open(stage.url('/members/own'));
  const anchors = await page.locator('.annotations a').all();
  expect(await Promise.all(anchors.map(async (anchor) => anchor.getAttribute('href')))).toEqual(links);
  expect(await page.locator('main img').count()).toBe(0);
});
