import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { DAY_MS } from '../../../src/base/duration.ts';
import type { SourceMember } from '../../../src/memberlist/verdict/source-member.ts';
import { TestBrowser, type TestPage } from '../../helpers/http/browser.ts';
import { FakePort, MEMBERLIST, NOON } from '../../unit/http/fixture.ts';
import { showScene } from '../../unit/http/scenes.ts';
import { fleet, sidecarFleet } from '../lab/fleet.ts';
import { Stage } from '../lab/stage.ts';

const REASON = 'PostgreSQL 17 upgrade, back by 14:00 UTC (CHG-20431)';
const EKS_ENDPOINT = 'https://0A1B2C3D4E5F60718293A4B5C6D7E8F9.gr7.eu-central-1.eks.amazonaws.com';

let browser: TestBrowser;
let stage: Stage;

beforeAll(async () => {
  [browser, stage] = await Promise.all([TestBrowser.start(), Stage.start()]);
});
afterEach(async () => browser.closePages());
afterAll(async () => Promise.all([browser.close(), stage.close()]));

/** Five sidecars of one version, of which `eu` is degraded. */
function fewSidecars(): readonly SourceMember[] {
  const port = new FakePort();
  showScene(port, 5, 'failure');
  return port.list;
}

/** Gives each member long URLs, puts the first one in maintenance, and gives the second a long label. */
function withLongTexts(members: readonly SourceMember[]): SourceMember[] {
  return members.map((each, at) => {
    const serviceUrl = `https://login.${each.id}.identity.example.com/realms/shop`;
    const maintenance = at === 0 ? { serviceMaintenance: REASON } : {};
    const apiEndpoint = at === 1 ? EKS_ENDPOINT : `https://api.${each.id}.example.com:6443`;
    const labels = { ...each.decoded.labels, ...(at === 1 && { 'topology.kubernetes.io/region': 'eu-central-1' }) };
    return Object.assign({}, each, { decoded: { ...each.decoded, serviceUrl, apiEndpoint, labels, ...maintenance } });
  });
}

async function open(members: readonly SourceMember[], width: number): Promise<TestPage> {
  stage.showFleet(withLongTexts(members));
  return browser.open(stage.url(MEMBERLIST), { width });
}

/** The texts of the endpoints, services and labels that do not fit in their boxes. */
async function cutOff({ page }: TestPage): Promise<string[]> {
  return page.evaluate<
    string[]
  >(`[...document.querySelectorAll('tbody th small:not(.row-links), td.c-service > *, td .chip')]
    .filter((box) => box.scrollWidth > box.clientWidth || box.scrollHeight > box.clientHeight)
    .map((box) => box.textContent)`);
}

async function headings({ page }: TestPage): Promise<string[]> {
  return page.locator('thead th:visible').allTextContents();
}

test.each([
  ['a few sidecars', 1_280, fewSidecars],
  ['a few sidecars', 900, fewSidecars],
  ['a fleet with long names and many versions', 1_280, sidecarFleet],
  ['a fleet with sign-in', 1_280, () => fleet(40)],
])('%s: no URL, reason of a maintenance or label is cut off at %i px', async (name, width, members) => {
  const tab = await open(members(), width);
  await tab.keep(`long-texts-${name.replaceAll(' ', '-')}-${width}`);
  expect(await tab.page.locator('tbody').innerText()).toContain(REASON);
  expect(await cutOff(tab)).toEqual([]);
  expect(await tab.tooWide()).toEqual([]);
});

test('an API endpoint has a label, and wraps at a dot rather than within the name of a region', async () => {
  const { page } = await open(sidecarFleet(), 1_440);
  const endpoints = await page.evaluate<{ label: string; lines: number; nameLines: number }[]>(`
    [...document.querySelectorAll('tbody th small:has(> .machine)')].map((box) => {
      const linesOf = (node) => {
        const range = document.createRange();
        range.selectNodeContents(node);
        return Math.round(range.getBoundingClientRect().height / parseFloat(getComputedStyle(box).lineHeight));
      };
      const label = getComputedStyle(box, '::before').content;
      return { label, lines: linesOf(box), nameLines: linesOf(box.querySelector('i')) };
    })`);
  expect(endpoints.some(({ lines }) => lines > 1)).toBe(true);
  for (const endpoint of endpoints) expect(endpoint).toMatchObject({ label: '"API: "', nameLines: 1 });
});

test('columns that are the same in every row give way to the service, except in a wide window', async () => {
  const tab = await open(fewSidecars(), 1_280);
  expect(await headings(tab)).toEqual(['Cluster', 'Health', 'Last 24 h', 'Service', 'Labels', 'Last seen']);
  await tab.page.setViewportSize({ width: 1_920, height: 1_080 });
  expect(await headings(tab)).toEqual(expect.arrayContaining(['Kubernetes', 'Muster', 'Gossip certificate', 'Path']));
});

test('a column stays if its rows differ, or if all of them warn', async () => {
  const members = fewSidecars();
  for (const each of members) {
    Object.assign(each, { certificateExpiresAt: unixMillis(NOON + 2 * DAY_MS) });
    if (each.id === 'sa') Object.assign(each, { decoded: { ...each.decoded, musterVersion: '0.8.0' } });
  }
  const shown = await headings(await open(members, 1_280));
  expect(shown).toEqual(expect.arrayContaining(['Muster', 'Gossip certificate']));
  expect(shown).not.toContain('Kubernetes');
});

test('a fleet with both services and sign-in fits at any width', async () => {
  const tab = await open(fleet(40), 1_280);
  for (const width of [320, 900, 1_125, 1_270, 1_280, 1_380, 1_540]) {
    await tab.page.setViewportSize({ width, height: 800 });
    expect(await tab.tooWide(), `${width} px`).toEqual([]);
  }
});

test.each([390, 880])('a gap and a rule separate "Needs attention" from the list at %i px', async (width) => {
  const { page } = await open(fewSidecars(), width);
  const { y = Number.NaN, height = 0 } = (await page.locator('.attention').boundingBox()) ?? {};
  const firstRow = await page.locator('tbody tr').first().boundingBox();
  expect((firstRow?.y ?? Number.NaN) - (y + height)).toBeGreaterThanOrEqual(12);
  expect(await page.evaluate('getComputedStyle(document.getElementById("members")).borderTopStyle')).toBe('solid');
});
