import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { nodeStatus } from '../../unit/http/fixture.ts';
import { fleet, sidecarFleet } from '../lab/fleet.ts';
import { Stage } from '../lab/stage.ts';

const LIST = '/api/v1alpha1/memberlist';

let browser: TestBrowser;
let stage: Stage;

beforeAll(async () => {
  [browser, stage] = await Promise.all([TestBrowser.start(), Stage.start()]);
});

afterEach(async () => {
  await browser.closePages();
  stage.reset();
});

afterAll(async () => Promise.all([browser.close(), stage.close()]));

test.each([
  ['list', LIST, 375, 'light'],
  ['member', '/members/store-3', 1_280, 'dark'],
] as const)(
  'outbound members: the %s page has no layout or accessibility errors',
  async (name, path, width, scheme) => {
    stage.showOutbound(5);
    const page = await browser.open(stage.url(path), { width, scheme });
    await page.live();
    await page.keep(`outbound-${name}`);
    expect(await page.tooWide()).toEqual([]);
    expect(await page.findings()).toEqual([]);
    expect(page.complaints).toEqual([]);
  },
);

test.each([
  ['list', LIST, 375, false],
  ['list', LIST, 900, true],
  ['list', LIST, 1_280, true],
  ['list', LIST, 1_440, false],
  ['member', '/members/identity-prod-eu-central-1', 375, false],
] as const)('services: the %s page at %s shows URL and maintenance at %i px', async (name, path, width, hasSignIn) => {
  stage.showFleet([
    ...sidecarFleet().slice(7, 13),
    ...(hasSignIn ? fleet(1) : sidecarFleet().filter(({ isLocal }) => isLocal)),
  ]);
  const page = await browser.open(stage.url(path), { width });
  await page.live();
  await page.keep(`services-${name}-${width}`);
  const text = await page.page.locator('main').innerText();
  expect(text).toContain('maintenance: database upgrade');
  expect(text).toMatch(/https:\/\/login-\d+\.example\.com/);
  expect(await page.tooWide()).toEqual([]);
  expect(await page.findings()).toEqual([]);
});

describe('the memberlist page', () => {
  test.each([
    [375, 812, 'light'],
    [800, 1_000, 'light'],
    [1_280, 800, 'dark'],
    [1_920, 1_080, 'light'],
    [1_920, 1_080, 'dark'],
  ] as const)('has no layout, accessibility or console errors at %i × %i, %s', async (width, height, scheme) => {
    stage.show(12);
    const page = await browser.open(stage.url(LIST), { width, height, scheme });
    await page.live();
    await page.keep(`list-${width}-${scheme}`);
    expect(await page.tooWide()).toEqual([]);
    expect(await page.findings()).toEqual([]);
    expect(page.complaints).toEqual([]);
    expect(await page.members()).toHaveLength(12);
  });

  test('has two lines for the name of a member on a phone, however long its endpoint is', async () => {
    stage.show(12);
    const page = await browser.open(stage.url(LIST), { width: 375, height: 812 });
    const heights = `[...new Set([...document.querySelectorAll('tbody th')].map((name) => Math.round(name.offsetHeight)))]`;
    expect(await page.page.evaluate(heights)).toHaveLength(1);
  });

  test('is smaller than 77.5 kB with 20 members, including its assets', async () => {
    stage.show(20);
    const page = await browser.open('about:blank');
    const fetched: string[] = [];
    page.page.on('request', (request) => fetched.push(new URL(request.url()).pathname));
    const answer = await page.page.goto(stage.url(LIST));
    // This server runs from the sources, so the inline script is counted below, with its built size.
    const document = ((await answer?.body())?.length ?? 0) - statSync('src/http/ui/assets/recover.js').size;
    const assets = fetched.filter((path) => path.startsWith('/assets/')).map((path) => basename(path));
    // The built program serves the assets without comments.
    const sizes = [...assets, 'mark.svg', 'recover.js'].map((name) => statSync(`dist/src/http/ui/assets/${name}`).size);
    expect(assets.length).toBeGreaterThan(6);
    expect(document + sizes.reduce((sum, size) => sum + size, 0)).toBeLessThan(77_500);
  });

  test('is printed on a white background, with every member and without controls', async () => {
    stage.show(20);
    const page = await browser.open(stage.url(LIST), { scheme: 'dark', width: 794, height: 1_123 });
    await page.page.emulateMedia({ media: 'print', colorScheme: 'light' });
    await page.keep('list-print');
    expect(await page.page.locator('.find').isVisible()).toBe(false);
    expect(await page.page.locator('.copy:visible').count()).toBe(0);
    expect(await page.page.locator('tbody tr:visible').count()).toBe(20);
    expect(await page.page.evaluate('getComputedStyle(document.body).backgroundColor')).toBe('rgb(255, 255, 255)');
    expect(page.complaints).toEqual([]);
  });
});

describe('pages without layout, accessibility or console errors', () => {
  test.each([
    ['alone', LIST, () => stage.show(1)],
    [
      'alone-waiting',
      LIST,
      () => {
        stage.show(1);
        stage.port.currentStatus = nodeStatus({
          waitingFor: ['dns://muster.example.com:7946'],
          firstRoundTried: false,
        });
      },
    ],
    [
      'isolated',
      LIST,
      () => {
        stage.show(5);
        stage.port.currentStatus = nodeStatus({
          isolated: true,
          duplicateIds: [{ id: nodeId('prod-eu'), addresses: ['10.0.3.7:7946', '10.9.9.9:7946'] }],
        });
      },
    ],
    ['grouped', `${LIST}?group=env&sort=state`, () => stage.show(20)],
    ['narrowed', `${LIST}?q=example&labelSelector=env%3Dprod&peerState=HEALTHY`, () => stage.show(20)],
    ['nobody-found', `${LIST}?q=nobody`, () => stage.show(5)],
    ['member', '/members/prod-us-east', () => stage.show(5)],
    ['member-left', '/members/prod-me-dubai', () => stage.show(20)],
    ['changes', '/api/v1alpha1/events', () => stage.show(5)],
  ] as const)('%s', async (name, path, arrange) => {
    arrange();
    for (const scheme of ['light', 'dark'] as const) {
      const page = await browser.open(stage.url(path), { scheme, width: scheme === 'light' ? 1_280 : 375 });
      await page.keep(`${name}-${scheme}`);
      expect(await page.tooWide()).toEqual([]);
      expect(await page.findings()).toEqual([]);
      expect(page.complaints).toEqual([]);
    }
  });

  test.each([
    ['bad-sort', `${LIST}?sort=size`],
    ['no-such-member', '/members/nobody'],
    ['no-such-page', '/nowhere'],
  ])('error page with a link to the memberlist: %s', async (name, path) => {
    const page = await browser.open(stage.url(path));
    await page.keep(`error-${name}`);
    expect(await page.tooWide()).toEqual([]);
    expect(await page.findings()).toEqual([]);
    // The browser itself logs answers with an error status.
    expect(page.complaints.filter((complaint) => !/status of 40[04]/.test(complaint))).toEqual([]);
    await page.page.getByRole('link', { name: 'all clusters' }).click();
    await page.page.getByRole('heading', { level: 1, name: 'cluster' }).waitFor();
  });
});
