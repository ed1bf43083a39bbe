import { rm, writeFile } from 'node:fs/promises';
import type { Page, Route } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, type TestContext, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { TOKENS, writeTokens } from '../../helpers/http/readers-port.ts';
import { startNginx } from '../../helpers/http/web-proxies.ts';
import { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { buildRelease, lastRelease, lastVersion, programOf, RELEASE_BUILD_MS } from '../../helpers/released/release.ts';

const NOTICE = 'This page is out of date: its script has not loaded.';
const RETRY_MS = 10_000;

let browser: TestBrowser;
beforeAll(async () => {
  await buildRelease(lastRelease());
  browser = await TestBrowser.start();
}, RELEASE_BUILD_MS);
afterEach(async () => browser.closePages());
afterAll(async () => browser.close());

async function untilShown(page: Page, text: string): Promise<void> {
  await page.getByText(text).first().waitFor({ timeout: HANG_MS });
}

/** Starts nginx before the last release and today's build. The release gets the paths that match until `finish`. */
async function startRollout(context: TestContext, oldPaths: string) {
  const agents = agentsOf(context);
  const [today, folder] = await Promise.all([agents.start('eu'), agents.directory()]);
  const flags = ['--mesh', agents.mesh, '--join', today.gossip];
  const old = await agents.add(new AgentProcess('us', flags, await programOf(lastRelease()))).ready();
  const rules = `set $old 0;
    if ($uri ~ "${oldPaths}") { set $old 1; }
    if (-f ${folder}/after) { set $old 0; }
    if ($old) { proxy_pass http://${old.http}; }`;
  const finish = async (): Promise<void> => {
    await writeFile(`${folder}/after`, '');
    old.kill('SIGKILL');
  };
  return { url: await startNginx(folder, `http://${today.http}`, rules), finish };
}

/** Opens a page whose clock the test can advance, and hands the requests for one file to `handle`. */
async function openWith(context: TestContext, path: string, file: string, handle: (route: Route) => unknown) {
  const eu = await agentsOf(context).start('eu');
  const { page } = await browser.open('about:blank');
  await page.clock.install();
  await page.route(`**/${file}`, handle);
  await page.goto(`http://${eu.http}${path}`, { waitUntil: 'commit' });
  await page.locator('#spoken').waitFor({ state: 'attached' });
  return page;
}

test.for([
  ['all of its files', '^/api/'],
  ['the modules that its script imports', '^/api/|/page.js'],
] as const)("a page of the last release stays current if today's build serves %s", async ([, oldPaths], context) => {
  const { url, finish } = await startRollout(context, oldPaths);
  const { page, complaints } = await browser.open(url);
  expect(complaints).toStrictEqual([]);
  await untilShown(page, `Muster ${lastVersion()}`);
  await untilShown(page, 'Live.');
  await finish();
  await untilShown(page, '1 of 2 clusters healthy');
});

test.for([
  ['/members/eu', 'is missing', { status: 404 }],
  ['/api/v1alpha1/events', 'lacks an export', { contentType: 'text/javascript', body: '' }],
] as const)('%s is out of date while a module %s, and recovers', async ([path, , response], context) => {
  const page = await openWith(context, path, 'patch.js', async (route) => route.fulfill(response));
  await untilShown(page, NOTICE);
  await page.unrouteAll();
  await untilShown(page, 'Live.');
});

test('a page is out of date while its script hangs, and current without a reload when it arrives', async (context) => {
  const held: Route[] = [];
  const page = await openWith(context, '/', 'page.js', (route) => held.push(route));
  await page.clock.fastForward(RETRY_MS);
  await untilShown(page, NOTICE);
  await held[0]?.continue();
  await untilShown(page, 'Live.');
  expect(await page.title()).not.toContain('Out of date');
  expect(held).toHaveLength(1);
});

test('a page without its style reloads only when both the page and the style are served', async (context) => {
  const page = await openWith(context, '/', 'base.css', async (route) => route.fulfill({ status: 404 }));
  await untilShown(page, 'Live.');
  await page.evaluate('window.sameDocument = true');
  await Promise.all([page.waitForResponse('**/base.css'), page.clock.fastForward(RETRY_MS)]);
  await page.route('**/memberlist', async (route) => route.fulfill({ status: 502, body: 'Bad Gateway' }));
  await page.unroute('**/base.css');
  await page.clock.fastForward(RETRY_MS);
  await untilShown(page, 'status 502');
  expect(await page.evaluate('window.sameDocument')).toBe(true);
  await Promise.all([page.waitForEvent('load', { timeout: HANG_MS }), page.unrouteAll()]);
  expect(await page.evaluate("getComputedStyle(document.getElementById('pulse')).whiteSpace")).toBe('nowrap');
});

test("a session holds, and its logout works, while the last release and today's build take turns", async (context) => {
  const agents = agentsOf(context);
  const [folder, ports] = await Promise.all([agents.directory(), reservePorts(2)]);
  await writeTokens(folder);
  const flags = (at: number) => [`--http-readers-bind=127.0.0.1:${ports[at]}`, `--http-readers-dir=${folder}`];
  await agents.start('eu', ...flags(0));
  await agents
    .add(new AgentProcess('eu', ['--mesh', agents.mesh, ...flags(1)], await programOf(lastRelease())))
    .ready();
  const [today = '', old] = ports.map((port) => `http://127.0.0.1:${port}`);
  for (const pod of [today, old])
    await eventually({ what: `${pod} listens`, read: async () => (await fetch(`${pod}/livez`)).ok, until: Boolean });
  const url = await startNginx(await agents.directory(), today, `if (-f ${folder}/.old) { proxy_pass ${old}; }`);
  const serveOld = async (isOld: boolean) =>
    isOld ? writeFile(`${folder}/.old`, '') : rm(`${folder}/.old`, { force: true });
  // Without scripts, the page does not reload when the other release takes over.
  const { page } = await browser.open('about:blank', { scripts: false });
  for (const beginsOld of [true, false]) {
    await serveOld(beginsOld);
    await page.goto(url);
    await page.getByLabel('Token').fill(TOKENS.people);
    await page.getByRole('button', { name: 'Log in' }).click();
    await page.locator('footer').waitFor();
    await serveOld(!beginsOld);
    expect((await page.reload())?.status()).toBe(200);
    expect((await page.locator('footer').innerText()).includes(lastVersion())).toBe(!beginsOld);
    await serveOld(beginsOld);
    await page.getByRole('button', { name: 'Log out' }).click();
    await page.getByLabel('Token').waitFor();
    await serveOld(!beginsOld);
    expect((await page.goto(url))?.status()).toBe(401);
  }
});
