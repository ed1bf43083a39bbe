import { execFile } from 'node:child_process';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { withServer } from '../../helpers/general/http-server.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { TestBrowser, type TestPage } from '../../helpers/http/browser.ts';
import { startWithReaders, TOKENS } from '../../helpers/http/readers-port.ts';
import { startListener, startNginx } from '../../helpers/http/web-proxies.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { startIdentityProvider } from '../../helpers/sign-in/identity-provider.ts';

const run = promisify(execFile);
const PAGES = ['/api/v1alpha1/memberlist', '/members/us', '/api/v1alpha1/events'];
const BUFFERING = 'proxy_ignore_headers X-Accel-Buffering; proxy_buffer_size 1m; proxy_buffers 4 1m;';

let browser: TestBrowser;
beforeAll(async () => {
  browser = await TestBrowser.start();
});
afterEach(async () => browser.closePages());
afterAll(async () => browser.close());

async function openPages(url: string): Promise<TestPage[]> {
  return Promise.all(PAGES.map(async (path) => browser.open(url + path)));
}

async function untilAllShow(tabs: readonly TestPage[], text: string): Promise<void> {
  for (const { page } of tabs) await page.getByText(text).first().waitFor({ timeout: HANG_MS });
}

test.for([
  ['buffers the stream', BUFFERING],
  ['refuses the stream', 'if ($arg_watch) { return 403; }'],
  ['sends a page in place of the stream', 'if ($arg_watch) { return 200 "<h1>Scanning</h1>"; }'],
  ['redirects the stream', 'if ($arg_watch) { return 302 https://login.test/; }'],
])('every page polls, and shows a failure, if nginx %s', async ([, rules], context) => {
  const agents = agentsOf(context);
  const [eu, us] = await agents.startPair(['eu', 'us']);
  const tabs = await openPages(await startNginx(await agents.directory(), `http://${eu.http}`, rules));
  us.kill('SIGKILL');
  await untilAllShow(tabs, 'us is out of contact');
  await untilAllShow(tabs, 'Updates every 5 s.');
  // A suspected member is already out of contact, but the headline waits until it is declared dead.
  const headline = async () => tabs[0]?.page.locator('h1').textContent();
  await expect.poll(headline, { timeout: HANG_MS }).toBe('This agent has lost contact');
  await tabs[0]?.keep('proxy-polling');
});

test('every page is out of date while nginx sends something else, and recovers without a reload', async (context) => {
  const faults = [
    ['return 502;', 'status 502'],
    ['return 404;', 'status 404'],
    ['return 403;', 'status 403'],
    ['return 400;', 'status 400'],
    ['return 429 "{}";', 'status 429'],
    ['return 200 "<h1>Maintenance</h1>";', 'status 200'],
    ['return 204;', 'status 204'],
    ['return 200 "<p id=pulse>The page is cut off<form>";', 'status 200'],
    ['return 444;', 'does not respond'],
    ['set $uncached 0;', 'a cached copy'],
    ['limit_rate 1;', 'does not respond'],
  ] as const;
  const agents = agentsOf(context);
  const [[eu], folder] = await Promise.all([agents.startPair(['eu', 'us']), agents.directory()]);
  // A file turns each fault on, so the streams stay open.
  const rules = `set $uncached 1;
    proxy_cache pages; proxy_cache_valid 1h; proxy_ignore_headers Cache-Control; proxy_cache_bypass $uncached;
    ${faults.map(([rule], index) => `if (-f ${folder}/${index}) { ${rule} }`).join('\n')}`;
  const tabs = await openPages(await startNginx(folder, `http://${eu.http}`, rules));
  await untilAllShow(tabs, 'Live.');
  for (const { page } of tabs) await page.evaluate('window.sameDocument = true');
  for (const [index, [rule, cause]] of faults.entries()) {
    await writeFile(`${folder}/${index}`, '');
    await untilAllShow(tabs, cause);
    for (const { page } of tabs) {
      expect(await page.title(), rule).toMatch(/^Out of date · (?!Out)/);
      expect(await page.locator('#pulse-name').textContent(), rule).toBe('Not connected, trying again.');
    }
    await tabs[index]?.keep(`proxy-stale-${index}`, false);
    await rm(`${folder}/${index}`);
    await untilAllShow(tabs, 'Live.');
  }
  for (const { page } of tabs) expect(await page.evaluate('window.sameDocument')).toBe(true);
});

test('a page that may load but never refresh says so, and reloads only after a pause', async (context) => {
  const agents = agentsOf(context);
  const eu = await agents.start('eu');
  const rules = 'if ($http_sec_fetch_dest = empty) { return 401; }';
  const { page } = await browser.open(await startNginx(await agents.directory(), `http://${eu.http}`, rules));
  let refusals = 0;
  page.on('request', (request) => (refusals += Number(request.resourceType() === 'fetch')));
  await Promise.all([page.getByText('You may have to log in again.').waitFor(), page.waitForEvent('load')]);
  expect(refusals).toBeGreaterThan(2);
});

test('the list stays current while the form has an invalid selector', async (context) => {
  const agents = agentsOf(context);
  const eu = await agents.start('eu');
  // A small mesh has the form only while it is filtered.
  const tab = await browser.open(`http://${eu.http}${PAGES[0]}?labelSelector=!absent`);
  await tab.page.getByLabel('Label selector').fill('=(');
  await tab.page.locator('#find-problem:not(:empty)').waitFor();
  await agents.start('us', '--join', eu.gossip);
  await untilAllShow([tab], 'All 2 clusters healthy');
  expect(await tab.page.locator('#find-problem').textContent()).toContain('labelSelector');
});

test.for([
  ['signs in again by itself', true],
  ['shows its login', false],
] as const)('when the session of oauth2-proxy ends, every page %s', async ([, redirects], context) => {
  const agents = agentsOf(context);
  const [[eu, us], [port = 0]] = await Promise.all([agents.startPair(['eu', 'us']), reservePorts(1)]);
  const url = `http://127.0.0.1:${port}`;
  const client = { client_id: 'proxy', client_secret: 'secret', redirect_uris: [`${url}/oauth2/callback`] };
  const provider = await startIdentityProvider('muster', [], undefined, undefined, [client]);
  context.onTestFinished(provider.stop);
  const flags = `--http-address=127.0.0.1:${port} --upstream=http://${eu.http} --provider=oidc --email-domain=*
    --oidc-issuer-url=${provider.url} --client-id=proxy --client-secret=secret --redirect-url=${url}/oauth2/callback
    --code-challenge-method=S256 --cookie-secret=${'s'.repeat(32)} --cookie-secure=false --skip-provider-button=${redirects}`;
  const { stdout: folder } = await run('bash', ['scripts/install/server.sh', 'oauth2-proxy']);
  await startListener(port, join(folder.trim(), 'oauth2-proxy'), ...flags.split(/\s+/));
  const tabs = await openPages(url);
  const signIn = async (): Promise<void> => {
    if (!redirects) for (const { page } of tabs) await page.getByRole('button', { name: 'Sign in' }).click();
  };
  await signIn();
  await untilAllShow(tabs, 'Live.');
  for (const { page } of tabs) await page.context().clearCookies({ name: /^_oauth2_proxy/ });
  us.kill('SIGKILL');
  await signIn();
  await untilAllShow(tabs, 'us is out of contact');
  await untilAllShow(tabs, 'Live.');
  expect(tabs.map(({ page }) => page.url())).toEqual(PAGES.map((path) => url + path));
});

test.for([
  ['basic auth', 'auth_basic staff; auth_basic_user_file users;'],
  ['a bearer token of its own', 'proxy_set_header Authorization "Bearer an.id.token";'],
])("readers' port: the login holds behind nginx with %s, also for a link from a chat", async ([, rules], context) => {
  const agents = agentsOf(context);
  const [{ url: upstream }, folder] = await Promise.all([startWithReaders(agents, 'eu'), agents.directory()]);
  await writeFile(join(folder, 'users'), 'staff:{PLAIN}secret\n');
  const url = await startNginx(folder, upstream, rules);
  const tab = await browser.open(`${url.replace('//', '//staff:secret@')}/livez`);
  const { page } = tab;
  await page.goto(url);
  expect(await page.getByRole('alert').count()).toBe(0);
  await tab.logIn(TOKENS.people);
  await withServer(
    (_request, response) => response.setHeader('content-type', 'text/html').end(`<a href="${url}/members/eu">eu</a>`),
    async (chat) => void (await page.goto(chat.replace('127.0.0.1', 'chat.test'))),
  );
  await page.getByRole('link').click();
  await tab.live();
  expect(await page.locator('h1').textContent()).toBe('eu this agent');
  await page.getByRole('button', { name: 'Log out' }).click();
  await page.getByRole('heading', { name: 'Log in' }).waitFor();
});

test("readers' port: the page's commands work as copied behind TLS", async (context) => {
  const agents = agentsOf(context);
  const { url } = await startWithReaders(agents, 'eu', '--api-endpoint', 'https://127.0.0.1:1');
  const folder = await agents.directory();
  const tab = await browser.open(`${await startNginx(folder, url)}/members/eu`);
  await tab.logIn(TOKENS.people);
  await tab.keep('proxy-commands');
  const [kubeconfig, , entry = ''] = await tab.page.locator('.command code').allTextContents();
  const trust = { CURL_CA_BUNDLE: join(folder, 'tls.crt'), NODE_EXTRA_CA_CERTS: join(folder, 'tls.crt') };
  const env = { PATH: process.env['PATH'], HOME: folder, MUSTER_TOKEN: TOKENS.apps, ...trust };
  expect(JSON.parse((await run('sh', ['-c', entry], { env })).stdout)).toMatchObject({ id: 'eu' });
  await run('sh', ['-c', `muster() { node dist/src/cli/main.js "$@"; }; ${kubeconfig}`], { env });
  expect(await readFile(join(folder, '.kube/config'), 'utf8')).toContain('https://127.0.0.1:1');
});
