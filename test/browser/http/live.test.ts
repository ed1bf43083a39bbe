import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { untilMeshReady } from '../../helpers/sign-in/ready-mesh.ts';

let browser: TestBrowser;

beforeAll(async () => {
  browser = await TestBrowser.start();
});

afterEach(async () => browser.closePages());

afterAll(async () => browser.close());

/** The flags of a cluster with a region. */
const flags = (id: string): readonly string[] => ['--label', `region=${id}`];

/** A JavaScript expression for the state that the page shows of a member. */
const stateOf = (id: string): string => `document.querySelector('[data-key="${id}"] .state')?.textContent`;

/** Records the state that the page shows of a member, and each later one. A short one could fall between two polls. */
const recordStates = (id: string): string => `window.states = [${stateOf(id)}];
  new MutationObserver(() => {
    const state = ${stateOf(id)};
    if (state !== states.at(-1)) states.push(state);
  }).observe(document.body, { subtree: true, childList: true, characterData: true });`;

test('the memberlist page shows that a member is killed and returns, without a reload', async (context) => {
  const agents = agentsOf(context);
  const first = await agents.start('prod-eu', ...flags('prod-eu'));
  const join = ['--join', first.gossip];
  const [second, third] = await Promise.all([
    agents.start('prod-us', ...flags('prod-us'), ...join),
    agents.start('prod-ap', ...flags('prod-ap'), ...join),
  ]);
  const urls = [first, second, third].map(({ http }) => `http://${http}`);
  await untilMeshReady(urls, [], ['prod-ap', 'prod-eu', 'prod-us']);

  const page = await browser.open(`http://${first.http}/`);
  await page.live();
  expect(await page.members()).toEqual(['prod-ap', 'prod-eu', 'prod-us']);
  expect(await page.page.locator('h1').textContent()).toBe('All 3 clusters healthy');
  await page.page.evaluate('window.sameDocument = true');

  await page.page.evaluate(recordStates('prod-ap'));
  third.kill('SIGKILL');
  await page.until(`${stateOf('prod-ap')} === 'Failed'`, HANG_MS);
  expect(await page.page.evaluate('window.states')).toEqual(['Healthy', 'Suspected', 'Failed']);
  await page.until(`document.querySelector('h1').textContent === '2 of 3 clusters healthy'`);
  expect(await page.page.locator('.attention li').textContent()).toMatch(
    /^prod-ap: Failed. for \d+ s, since [\d :-]+ UTCIts agent is not responding/,
  );
  await page.until(`document.getElementById('spoken').textContent.includes('prod-ap has failed')`);
  await page.keep('killed', false);

  await agents.start('prod-ap', ...flags('prod-ap'), '--label', 'env=new', '--gossip-bind', third.gossip, ...join);
  await page.until(`${stateOf('prod-ap')} === 'Healthy'`, HANG_MS);
  await page.until(`document.querySelector('h1').textContent === 'All 3 clusters healthy'`);
  expect(await page.page.evaluate('window.sameDocument')).toBe(true);

  await page.page.locator('.lately').getByRole('link', { name: 'prod-ap' }).first().click();
  const history = await page.page.locator('#history .told').allTextContents();
  // The end of an outage is reported once the member has worked for a while.
  expect(history.map((line) => line.replace(/^prod-ap ?/, '')).filter((line) => !line.startsWith('was out'))).toEqual([
    ': label env is now new',
    'has failed',
    'is suspected',
    'joined',
  ]);
  await page.keep('killed-and-back');
  expect(page.complaints).toEqual([]);
});

test('the memberlist page reports a lost connection, and reconnects when the node is back', async (context) => {
  const agents = agentsOf(context);
  const [node, other] = await agents.startPair(['a', 'b']);
  const page = await browser.open(`http://${node.http}/`);
  await page.live();
  await page.page.evaluate('window.sameDocument = true');

  node.kill('SIGKILL');
  await node.exited;
  await page.page.locator('[data-pulse="lost"]').waitFor();
  expect(await page.page.locator('#pulse').textContent()).toContain('Not connected, trying again.');
  await page.page.getByText('This page is out of date').waitFor();
  expect(await page.page.locator('.c-seen time').first().textContent()).toMatch(/^\d\d:\d\d:\d\d UTC$/);
  await page.keep('lost', false);
  expect(await page.members()).toEqual(['a', 'b']);

  const place = ['--http-bind', node.http, '--gossip-bind', node.gossip, '--join', other.gossip];
  await agents.start('a', ...place, '--label', 'life=second');
  await page.live();
  await page.until(`document.querySelector('[data-key="a"] .chip')?.textContent === 'life=second'`);
  await page.until(`${stateOf('b')} === 'Healthy'`);
  expect(await page.page.evaluate('window.sameDocument')).toBe(true);
  expect(await page.page.locator('.stale').count()).toBe(0);
  // The browser itself logs failed connections.
  expect(page.complaints.filter((complaint) => !/net::ERR_/.test(complaint))).toEqual([]);
});

test('the memberlist page of a node without peers shows the command for joining it', async (context) => {
  const agent = await agentsOf(context).start('lone');
  const page = await browser.open(`http://${agent.http}/`);
  await page.live();
  expect(await page.page.locator('.first-steps code').textContent()).toBe(`muster agent --join ${agent.gossip}`);
  expect(page.complaints).toEqual([]);
});
