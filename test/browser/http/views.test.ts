import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { demoClusters } from '../../../src/cli/demo/clusters.ts';
import { TestBrowser, type TestPage } from '../../helpers/http/browser.ts';
import { MEMBERLIST, member } from '../../unit/http/fixture.ts';
import { Stage } from '../lab/stage.ts';

const VIEW = '?sort=name&group=env&prefer=env%3Dprod';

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

/** Opens the list of 14 clusters with the demo's annotations, of which one has failed and one is suspected. */
async function openList(query = ''): Promise<TestPage> {
  stage.show(14);
  for (const { name, annotations } of demoClusters(14)) {
    const { decoded = {} } = stage.port.list.find(({ id }) => id === name) ?? {};
    Object.assign(decoded, { annotations });
  }
  stage.port.put(member('prod-za', { state: 'DEAD' }));
  const tab = await browser.open(stage.url(`${MEMBERLIST}${query}`));
  await tab.live();
  return tab;
}

async function search(tab: TestPage, words: string): Promise<string[]> {
  await tab.page.getByLabel('Search').fill(words);
  await tab.page.getByRole('link', { name: `“${words}”` }).waitFor();
  return tab.members();
}

async function untilShown(tab: TestPage, count: number): Promise<void> {
  await tab.until(`document.querySelectorAll('tbody tr:not(.group)').length === ${count}`);
}

describe('the search', () => {
  test('finds a region by what the rows show, and not by the URLs behind their links', async () => {
    const tab = await openList();
    // Sydney has the label `region=australiaeast`.
    const found = ['dev-us-west', 'prod-au-sydney', 'prod-us-east', 'prod-us-east-2'];
    expect((await search(tab, 'us')).toSorted()).toEqual(found);
    expect(await search(tab, 'failed')).toEqual(['prod-za']);
  });

  test('finds a row by all the words that it shows', async () => {
    const tab = await openList();
    const rows = await tab.page.evaluate<[string, string][]>(`[...document.querySelectorAll('tbody tr')]
      .filter((row) => !row.matches('.healthy') || row.querySelector('.local, .c-path small'))
      .map((row) => [row.dataset.member, [...row.querySelectorAll('.who, .row-links, td:not(.c-seen, .c-role, .c-past)')]
        .map((cell) => cell.innerText).join(' ').replaceAll(/[\\s–]+/g, ' ').trim()])`);
    expect(rows.length).toBeGreaterThan(3);
    for (const [id, words] of rows) expect(await search(tab, words), words).toEqual([id]);
  });
});

describe('the order, the groups and the preference', () => {
  test('stay on the way through a member and the changes, and after "Show all"', async () => {
    const { page } = await openList(`${VIEW}&q=tokyo`);
    const list = stage.url(`${MEMBERLIST}${VIEW}`);
    await page.getByRole('link', { name: 'Show all' }).click();
    await page.waitForURL(list);
    for (const link of ['tbody a.name', 'a.cell', '.attention a.name', '.lately .more a', '.where a', '.last a']) {
      await page.locator(link).first().click();
      await page.getByRole('link', { name: 'All clusters' }).click();
      await page.getByLabel('Search').waitFor();
      expect(page.url(), link).toBe(list);
      // The last outage is shown only while all clusters are healthy.
      if (link === '.where a') {
        stage.show(5);
        await page.reload();
      }
    }
  });

  test("stay in a member's labels and in the logo, also if the form has set them", async () => {
    const tab = await openList('?prefer=env%3Dprod');
    const { page } = tab;
    await page.getByLabel('Sort').selectOption('name');
    await page.getByLabel('Group by').selectOption('env');
    await page.locator('tr.group').first().waitFor();
    expect(await page.locator('.brand').getAttribute('href')).toBe(`${MEMBERLIST}${VIEW}`);
    await page.locator('tbody').getByRole('link', { name: 'prod-us-east', exact: true }).click();
    await tab.live();
    await page.getByRole('link', { name: 'env=prod' }).click();
    await page.waitForURL(stage.url(`${MEMBERLIST}?labelSelector=env%3Dprod&${VIEW.slice(1)}`));
  });
});

describe('the form', () => {
  test('Back and Forward go through the earlier views, one for each edit', async () => {
    const tab = await openList();
    const { page } = tab;
    const fields = async () => Promise.all(['Search', 'Sort'].map(async (name) => page.getByLabel(name).inputValue()));
    await search(tab, 'to');
    const found = await search(tab, 'tokyo');
    await page.getByLabel('Search').blur();
    await page.getByLabel('Sort').selectOption('name');
    await search(tab, 'failed');
    await page.goBack();
    await page.getByRole('link', { name: '“tokyo”' }).waitFor();
    expect(await fields()).toEqual(['tokyo', 'name']);
    await page.goBack();
    await page.goBack();
    await untilShown(tab, 15);
    expect(await fields()).toEqual(['', 'state']);
    await page.goForward();
    await untilShown(tab, found.length);
    expect(await fields()).toEqual(['tokyo', 'state']);
    expect(tab.complaints).toEqual([]);
  });

  test('a reload with an invalid selector shows the form with its error, and the page stays live', async () => {
    const tab = await openList('?q=prod');
    const { page } = tab;
    const [selector, problem] = [page.getByLabel('Label selector'), page.locator('#find-problem')];
    await selector.fill('env=prod,=');
    await problem.getByText('at character 10').waitFor();
    expect((await page.reload())?.status()).toBe(400);
    expect(await page.locator('#find').count()).toBe(1);
    expect([await selector.inputValue(), await page.getByLabel('Search').inputValue()]).toEqual(['env=prod,=', 'prod']);
    stage.port.put(member('prod-new', { decoded: { labels: { env: 'new' } } }));
    await page.getByRole('row', { name: /^prod-new/ }).waitFor();
    await tab.live();
    await tab.keep('bad-selector-reloaded', false);
    expect(await problem.textContent()).toBe("labelSelector: at character 10: expected a label key, found '='");
    await selector.fill('=');
    await problem.getByText('at character 1:').waitFor();
    await selector.fill('env=new');
    await untilShown(tab, 1);
    expect(await problem.textContent()).toBe('');
  });
});

test("the page's 304 has the Vary of its 200", async () => {
  const { page } = await openList();
  const [full, repeated] = await page.evaluate<unknown[]>(`(async () => {
    const ask = (headers) => fetch(location.href, { cache: 'no-store', headers: { accept: 'text/html', ...headers } });
    const first = await ask();
    const second = await ask({ 'if-none-match': first.headers.get('etag') });
    return [first, second].map(({ status, headers }) => [status, headers.get('vary')]);
  })()`);
  expect([full, repeated]).toEqual([200, 304].map((status) => [status, 'Accept, Accept-Encoding']));
});
