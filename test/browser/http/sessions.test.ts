import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { randomSecret } from '../../../src/sign-in/auth/browser/cookie-secret.ts';
import { IdentitySources } from '../../../src/sign-in/auth/identity/identity.ts';
import { UsersFileSource } from '../../../src/sign-in/auth/identity/users-file.ts';
import { TestBrowser, TestPage } from '../../helpers/http/browser.ts';
import { startWithReaders, TOKENS } from '../../helpers/http/readers-port.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { startAuthApp, usersOf } from '../../helpers/sign-in/auth-app.ts';
import { MEMBERLIST, member, setUp } from '../../unit/http/fixture.ts';
import { READ_TOKEN, setUpSecured, WRITE_TOKEN } from '../../unit/http/secured.ts';

const HOUR_MS = 3_600_000;

let browser: TestBrowser;

beforeAll(async () => {
  browser = await TestBrowser.start();
});
afterEach(async () => browser.closePages());
afterAll(async () => browser.close());

/** Starts the main port of an agent that asks for a token. */
async function startAgent() {
  const made = setUpSecured();
  made.port.list = [member('prod-eu', { isLocal: true }), member('prod-us')];
  const url = await made.app.listen({ port: 0, host: '127.0.0.1' });
  onTestFinished(async () => {
    made.app.server.closeAllConnections();
    await made.app.close();
  });
  return { ...made, url };
}

/** Opens another tab, which shares the cookies of the first. */
async function beside({ page }: TestPage, url: string): Promise<TestPage> {
  const tab = new TestPage(await page.context().newPage());
  await tab.page.goto(url);
  return tab;
}

async function logOut({ page }: TestPage): Promise<void> {
  await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Log out' }).click()]);
}

async function statusOfReload({ page }: TestPage): Promise<number | undefined> {
  return (await page.reload())?.status();
}

/** The headline and the warnings of a page. */
async function said({ page }: TestPage): Promise<string[]> {
  return page.locator('h1, [role=alert]').allTextContents();
}

/** Shows a page of another website. */
async function visitChat(page: Page, html: string): Promise<void> {
  await page.route('http://chat.test/', async (route) => route.fulfill({ contentType: 'text/html', body: html }));
  await page.goto('http://chat.test/');
}

test('the login page shows no warning until a wrong token is entered', async () => {
  const tab = await browser.open((await startAgent()).url);
  expect(await said(tab)).toEqual(['Log in']);
  await tab.page.getByLabel('Token').fill('wrong-0123456789');
  await tab.page.getByRole('button', { name: 'Log in' }).click();
  expect(await tab.page.getByRole('alert').textContent()).toBe('The bearer token is not valid.');
});

test('after a login in each of two tabs, a logout in the first ends both', async () => {
  const { url } = await startAgent();
  const first = await browser.open(url);
  const second = await beside(first, url);
  await first.logIn(READ_TOKEN);
  const firstCookies = await first.page.context().cookies();
  await second.logIn(WRITE_TOKEN);
  await logOut(first);
  expect(await said(first)).toEqual(['Log in']);
  await second.page.getByLabel('Token').waitFor();
  await first.page.context().addCookies(firstCookies);
  expect((await first.page.goto(url))?.status()).toBe(401);
});

test('a logout in a tab whose session has ended shows the login without a warning', async () => {
  const tab = await browser.open((await startAgent()).url, { scripts: false });
  await tab.page.getByLabel('Token').fill(READ_TOKEN);
  await tab.page.getByRole('button', { name: 'Log in' }).click();
  await tab.page.getByRole('button', { name: 'Log out' }).waitFor();
  await tab.page.context().clearCookies();
  await logOut(tab);
  expect(await said(tab)).toEqual(['Log in']);
});

test('logins at several agents on one host all stay, and each logout ends only its own', async (context) => {
  const [one, two, readers] = await Promise.all([
    startAgent(),
    startAgent(),
    startWithReaders(agentsOf(context), 'eu'),
  ]);
  const first = await browser.open(one.url);
  await first.logIn(READ_TOKEN);
  const second = await beside(first, two.url);
  expect(await said(second)).toEqual(['Log in']);
  await second.logIn(READ_TOKEN);
  const third = await beside(first, readers.url);
  await third.logIn(TOKENS.people);
  const statuses = async () => Promise.all([first, second, third].map(statusOfReload));
  expect(await statuses()).toEqual([200, 200, 200]);
  await logOut(third);
  await third.page.goto(readers.url);
  expect(await statuses()).toEqual([200, 200, 401]);
  await logOut(first);
  await first.page.goto(one.url);
  expect(await statuses()).toEqual([401, 200, 401]);
});

test('logins at two sign-in servers on one host both stay, and each logout ends only its own', async () => {
  const users = usersOf({ users: [{ name: 'alice', token: READ_TOKEN, grants: [{ role: 'view', period: '1h' }] }] });
  const sources = new IdentitySources({ current: [new UsersFileSource(() => users)] });
  const agent = setUp().app;
  onTestFinished(async () => {
    agent.server.closeAllConnections();
    await agent.close();
  });
  const forwarded = { url: await agent.listen({ port: 0, host: '127.0.0.1' }), basePath: '' };
  const start = async () =>
    startAuthApp({ sources, secret: randomSecret(), agent: forwarded }).listen({ port: 0, host: '127.0.0.1' });
  const first = await browser.open(await start());
  await first.logIn(READ_TOKEN);
  const second = await beside(first, await start());
  expect(await said(second)).toEqual(['Log in']);
  await second.logIn(READ_TOKEN);
  await first.page.reload();
  expect(await first.members()).toEqual(['prod-eu']);
  await logOut(second);
  await Promise.all([first, second].map(async ({ page }) => page.goto(new URL('/', page.url()).href)));
  expect([await first.members(), await said(second)]).toEqual([['prod-eu'], ['Log in']]);
  await browser.closePages();
});

// Browsers tell only localhost and servers with TLS that a request comes from another site.
test.for(['127.0.0.1', 'muster.test'])('a link from a chat opens the page at %s, if logged in', async (host) => {
  const url = (await startAgent()).url.replace('127.0.0.1', host);
  const link = `${url}/members/prod-us#details`;
  const tab = await browser.open('about:blank');
  const { page } = tab;
  await visitChat(page, `<a href="${link}" rel="noreferrer">link</a>`);
  await page.getByRole('link').click();
  await tab.logIn(READ_TOKEN);
  await page.goto('http://chat.test/');
  await page.getByRole('link').click();
  await tab.live();
  expect([page.url(), ...(await said(tab))]).toEqual([link, 'prod-us']);
  expect((await page.context().cookies()).map(({ sameSite }) => sameSite)).toEqual(['Strict', 'Strict']);
  await page.goBack();
  expect(page.url()).toBe('http://chat.test/');
});

test('a form of another agent on the same host cannot log out, although it gets the cookies', async () => {
  const [one, two] = await Promise.all([startAgent(), startAgent()]);
  const tab = await browser.open(one.url);
  await tab.logIn(READ_TOKEN);
  const body = `<form method="post" action="${one.url}/logout"><button>Log out</button></form>`;
  await tab.page.route(`${two.url}/`, async (route) => route.fulfill({ contentType: 'text/html', body }));
  await tab.page.goto(two.url);
  await logOut(tab);
  expect(await said(tab)).toEqual(['Forbidden 403']);
  expect((await tab.page.goto(one.url))?.status()).toBe(200);
});

test('an open page asks for the token after 8 hours, and then returns to its view', async () => {
  const { url, port, sessionClock } = await startAgent();
  const view = `${url}${MEMBERLIST}?q=prod&sort=name`;
  const tab = await browser.open(view);
  await tab.logIn(READ_TOKEN);
  sessionClock.wall += 8 * HOUR_MS - 1;
  port.put(member('prod-za'));
  await tab.page.getByRole('row', { name: /^prod-za/ }).waitFor();
  sessionClock.wall += 1;
  port.put(member('prod-ap'));
  await tab.page.getByLabel('Token').waitFor();
  expect(await said(tab)).toEqual(['Log in']);
  await tab.logIn(READ_TOKEN);
  expect(tab.page.url()).toBe(view);
  expect(await tab.members()).toContain('prod-ap');
});
