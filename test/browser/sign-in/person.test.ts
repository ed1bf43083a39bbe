/** Real auth servers in front of the pages of a fake node. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { Frontend } from '../../../src/sign-in/gateway/headlamp/frontend.ts';
import { type Look, TestBrowser, type TestPage } from '../../helpers/http/browser.ts';
import { ALICE, audited, type Cluster, startMesh } from '../../helpers/sign-in/cluster-mesh.ts';
import { MEMBERLIST, member } from '../../unit/http/fixture.ts';
import { Stage } from '../lab/stage.ts';

const BOB = {
  ...ALICE,
  name: '<img src=x onerror=alert(1)>bob@a-long-subsidiary.example.com',
  token: 'bob-0123456789ab',
};
const EDIT = { role: 'edit', period: '1h', namespaces: ['cart', 'mail', 'pay', 'shop'] };
const USERS = { eu: [ALICE, BOB], us: [{ ...ALICE, grants: [EDIT] }] };

let browser: TestBrowser;
let stage: Stage;
let folder: string;
let frontend: Frontend;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'muster-person-'));
  await writeFile(join(folder, 'index.html'), '<!doctype html><h1>Frontend</h1>');
  [browser, stage, frontend] = await Promise.all([
    TestBrowser.start(),
    Stage.start(),
    Frontend.open(folder, '/headlamp'),
  ]);
});
afterEach(async () => browser.closePages());
afterAll(async () => Promise.all([browser.close(), stage.close(), rm(folder, { recursive: true })]));

const withAuth = (id: string, changes: Parameters<typeof member>[1] = {}) =>
  member(id, { ...changes, decoded: { authUrl: `https://${id}.example.com` } });

async function start(options: Parameters<typeof startMesh>[0] = {}) {
  stage.port.list = [withAuth('closed'), member('eu', { isLocal: true }), withAuth('us')];
  return startMesh({ users: USERS, agent: stage.url(''), ...options });
}

const urlOf = ({ port }: Cluster, path: string): string => `https://127.0.0.1:${port}${path}`;

async function logIn({ page }: TestPage, token: string): Promise<void> {
  await page.getByLabel('Token').fill(token);
  await page.getByRole('button', { name: 'Log in' }).click();
}

async function open(url: string, { token } = ALICE, look?: Look): Promise<TestPage> {
  const shown = await browser.open(url, look);
  // The part of a member's page that signs in has tests of its own, and its source needs the build.
  await shown.page.route('**/cluster.js', async (route) => route.fulfill({ contentType: 'text/javascript' }));
  await logIn(shown, token);
  await shown.page.waitForURL(url);
  return shown;
}

async function roleIn({ page }: TestPage, id: string): Promise<string> {
  const slot = page.locator(`muster-role[data-member="${id}"]`);
  await slot.scrollIntoViewIfNeeded();
  return slot.locator('bdi').first().innerText();
}

const rolesOf = async (shown: TestPage) => [
  await roleIn(shown, 'eu'),
  await roleIn(shown, 'us'),
  await roleIn(shown, 'closed'),
];
const lookups = (at: Cluster) => audited(at).flatMap(({ path, cluster }) => (path === '/access' ? [cluster] : []));

describe('the person on the page', () => {
  test('two people see their own names and roles at the same address', async () => {
    const { eu, us } = await start({ frontend });
    const url = urlOf(eu, `${MEMBERLIST}?sort=name`);
    const [alice, bob] = [await open(url), await open(url, BOB, { width: 375, scheme: 'dark' })];
    expect(await rolesOf(alice)).toEqual(['view', 'edit in cart, mail +2', 'unknown']);
    expect(await rolesOf(bob)).toEqual(['view', 'no access', 'unknown']);
    for (const [shown, { name }, file] of [
      [alice, ALICE, 'wide'],
      [bob, BOB, 'narrow'],
    ] as const) {
      await shown.keep(`person-${file}`);
      const shownName = shown.page.locator('#person bdi');
      expect(await shownName.innerText()).toBe(name);
      expect((await shownName.boundingBox())?.width).toBeGreaterThan(name === BOB.name ? 150 : 0);
      expect([...(await shown.tooWide()), ...(await shown.findings()), ...shown.complaints]).toEqual([]);
    }
    expect(us.store.objects.size).toBe(0);
    await alice.page.getByRole('link', { name: 'Headlamp' }).click();
    await alice.page.getByRole('heading', { name: 'Frontend' }).waitFor();

    // As if Alice had logged in in another tab of Bob's browser.
    await bob.page.context().addCookies(await alice.page.context().cookies());
    await bob.page.evaluate("document.dispatchEvent(new Event('visibilitychange'))");
    await bob.page.locator('#person', { hasText: 'alice' }).waitFor();
  });

  test("a member's page has all namespaces and leads to its cluster in Headlamp, also through a new login", async () => {
    const { eu } = await start({ frontend });
    const shown = await open(urlOf(eu, '/members/us'), ALICE, { width: 375 });
    expect(await roleIn(shown, 'us')).toBe('edit in cart, mail, pay, shop');
    await shown.keep('person-member');
    expect([...(await shown.tooWide()), ...(await shown.findings()), ...shown.complaints]).toEqual([]);
    await shown.page.getByRole('link', { name: 'Open in Headlamp' }).click();
    await shown.page.waitForURL(urlOf(eu, '/headlamp/c/us/'));

    await shown.page.context().clearCookies();
    const deep = urlOf(eu, '/headlamp/c/us/pods?namespace=shop+pay');
    await shown.page.goto(deep);
    await logIn(shown, 'wrong-0123456789');
    await shown.page.getByRole('alert').waitFor();
    await logIn(shown, ALICE.token);
    await shown.page.waitForURL(deep);
  });

  test('a page says why a role is unknown, has no link without Headlamp, and comes back after its login has ended', async () => {
    const { eu } = await start({ trusted: [] });
    const url = urlOf(eu, '/members/us');
    const shown = await open(url);
    expect(await roleIn(shown, 'us')).toBe('unknown');
    await shown.page.getByText('us does not trust the gateway eu').waitFor();
    await shown.keep('person-untrusted');
    expect(await shown.page.getByRole('link', { name: 'Headlamp' }).count()).toBe(0);
    await shown.live();
    await shown.page.context().clearCookies();
    stage.port.put(member('za'));
    await logIn(shown, ALICE.token);
    await shown.page.waitForURL(url);
  });

  test('a cluster without an auth server is not asked for roles', async () => {
    const { eu } = await start({ frontend });
    stage.port.list = [member('ap'), ...stage.port.list];
    const shown = await open(urlOf(eu, MEMBERLIST));
    expect(await rolesOf(shown)).toHaveLength(3);
    expect(await shown.page.locator('tr[data-member="ap"] .c-role').innerText()).toBe('no sign-in');
    await shown.page.goto(urlOf(eu, '/members/ap'));
    await shown.page.locator('#person bdi').waitFor();
    await shown.keep('person-no-auth-server');
    expect(await shown.page.locator('main').innerText()).not.toMatch(/Your role|Headlamp|Current problems/);
    expect(lookups(eu)).not.toContain('ap');
  });

  test('of 500 clusters only those on the screen are asked, and again only if their state changes', async () => {
    const { eu } = await start();
    const stores = Array.from({ length: 497 }, (_, index) => withAuth(`store-${String(index).padStart(3, '0')}`));
    stage.port.list = [...stage.port.list, ...stores];
    const shown = await open(urlOf(eu, `${MEMBERLIST}?sort=name`));
    await shown.live();
    expect(await roleIn(shown, 'eu')).toBe('view');
    expect(lookups(eu)).not.toContain('us');
    expect(await roleIn(shown, 'us')).toMatch(/^edit in/);

    stage.port.put(withAuth('ur'));
    expect(await roleIn(shown, 'ur')).toBe('unknown');
    expect(await roleIn(shown, 'us')).toMatch(/^edit in/);
    expect(lookups(eu)).toEqual([...new Set(lookups(eu))]);
    expect(lookups(eu).length).toBeLessThan(100);
    stage.port.put(withAuth('us', { state: 'DEAD' }));
    await expect.poll(() => lookups(eu).filter((id) => id === 'us'), { timeout: 30_000 }).toHaveLength(2);
  });
});
