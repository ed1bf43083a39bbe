import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { type Look, TestBrowser, type TestPage } from '../../helpers/http/browser.ts';
import { startNginx } from '../../helpers/http/web-proxies.ts';
import { agentsOf } from '../../helpers/node/agents.ts';
import { startAppWithSources } from '../../helpers/sign-in/auth-app.ts';
import { MEMBERLIST, member } from '../../unit/http/fixture.ts';
import { READ_TOKEN, setUpSecured } from '../../unit/http/secured.ts';

const LOOKS: readonly Look[] = [
  { width: 1_280, scheme: 'light' },
  { width: 375, scheme: 'dark' },
];

let browser: TestBrowser;
let origin = '';
let made: ReturnType<typeof setUpSecured>;

beforeAll(async () => {
  made = setUpSecured();
  made.port.list = [member('prod-eu', { isLocal: true }), member('prod-us')];
  [browser, origin] = await Promise.all([TestBrowser.start(), made.app.listen({ port: 0, host: '127.0.0.1' })]);
});

afterEach(async () => browser.closePages());

afterAll(async () => {
  await browser.close();
  made.app.server.closeAllConnections();
  await made.app.close();
});

/** Layout, accessibility and console errors of a page. The browser itself logs answers with an error status. */
async function faults(page: TestPage): Promise<string[]> {
  const complaints = page.complaints.filter((complaint) => !complaint.includes('status of 401'));
  return [...(await page.tooWide()), ...(await page.findings()), ...complaints];
}

async function logIn({ page }: TestPage): Promise<void> {
  await page.getByLabel('Token').fill(READ_TOKEN);
  await page.getByRole('button', { name: 'Log in' }).click();
  await page.getByRole('heading', { level: 1, name: 'clusters' }).waitFor();
}

describe('authentication in the browser', () => {
  test.each(LOOKS)(
    'the user logs in with a token, sees the memberlist and logs out, at $width, $scheme',
    async (look) => {
      const page = await browser.open(`${origin}${MEMBERLIST}`, look);
      await page.keep(`login-${look.scheme}`);
      expect(await faults(page)).toEqual([]);
      await logIn(page);
      await page.live();
      await page.keep(`logged-in-${look.scheme}`);
      expect(await page.members()).toEqual(['prod-eu', 'prod-us']);
      expect(await faults(page)).toEqual([]);
      await page.page.getByRole('button', { name: 'Log out' }).click();
      await page.page.getByRole('heading', { level: 1, name: 'Log in' }).waitFor();
      await page.page.goto(`${origin}/members/prod-us`);
      expect(await page.page.getByLabel('Token').isVisible()).toBe(true);
    },
  );

  test('the login returns to the page that was opened, also after a wrong token', async () => {
    const asked = `${origin}${MEMBERLIST}?q=prod-us`;
    const page = await browser.open(asked);
    await page.page.getByLabel('Token').fill('wrong-0123456789');
    await page.page.getByRole('button', { name: 'Log in' }).click();
    await page.page.waitForURL(/\/login\?/);
    await logIn(page);
    expect(page.page.url()).toBe(asked);
    expect(await page.page.getByText('Your role').isVisible()).toBe(false);
  });

  test('a live page asks for a token when its session has ended', async () => {
    const page = await browser.open(`${origin}${MEMBERLIST}`);
    await logIn(page);
    await page.live();
    await page.page.context().clearCookies();
    made.port.put(member('prod-za'));
    await page.page.getByLabel('Token').waitFor();
  });
});

describe('the login page of an auth server', () => {
  test.each([
    ['key', ['key'], false, LOOKS[0]],
    ['token', ['token', 'key'], false, LOOKS[1]],
    ['provider', ['oidc', 'token', 'key', 'tailscale'], true, LOOKS[0]],
  ] as const)('names muster ui, and has no faults: %s', async (name, sources, hasPageClient, look) => {
    const url = await startAppWithSources(sources, hasPageClient).listen({ port: 0, host: '127.0.0.1' });
    const page = await browser.open(`${url}/login`, look);
    await page.keep(`login-with-${name}`);
    expect(await page.page.getByText('muster ui').isVisible()).toBe(true);
    expect(await page.page.getByLabel('Token').isVisible()).toBe(name === 'token');
    expect(await faults(page)).toEqual([]);
  });
});

describe('the page for trying the API', () => {
  test.each(LOOKS)('sends requests and shows the answers, at $width, $scheme', async (look) => {
    const page = await browser.open(`${origin}/api/v1alpha1/try`, look);
    const operation = page.page.locator('section', { hasText: 'GET /livez' });
    await operation.getByRole('button', { name: 'Send' }).click();
    await operation.getByText('"status": "ok"').waitFor();
    await page.keep(`try-${look.scheme}`);
    expect(await faults(page)).toEqual([]);
  });
});

test.for(['Bearer an.id.token', 'Negotiate an.id.token'])(
  'the login names the cause, and admits nobody, if nginx sends its own Authorization: %s',
  async (header, context) => {
    const folder = await agentsOf(context).directory();
    const { page } = await browser.open(
      await startNginx(folder, origin, `proxy_set_header Authorization "${header}";`),
    );
    expect(await page.getByRole('alert').count()).toBe(0);
    await page.getByLabel('Token').fill(READ_TOKEN);
    await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Log in' }).click()]);
    expect(await page.getByRole('alert').allTextContents()).toEqual([
      expect.stringMatching(/Authorization header.*proxy/),
    ]);
    expect(await page.content()).not.toMatch(/an\.id\.token|prod-us/);
    expect((await page.reload())?.status()).toBe(401);
  },
);
