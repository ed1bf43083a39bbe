/** `muster ui` with a login by key, to a reachable and an outbound cluster that trust no gateway. */
import { existsSync } from 'node:fs';
import { chmod, mkdir, readFile, stat } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { TestBrowser } from '../../helpers/http/browser.ts';
import { startTunnelMesh } from '../../helpers/sign-in/tunnel-mesh.ts';
import { startUi } from '../../helpers/sign-in/ui-process.ts';

const PAGE = 'api/v1alpha1/memberlist';
const HTML = { accept: 'text/html' };
const UPGRADE = { connection: 'upgrade', upgrade: 'websocket' };

async function expectRefusals({ address, send }: Awaited<ReturnType<typeof startUi>>): Promise<void> {
  const { port, pathname } = new URL(address);
  const pods = 'clusters/kiosk/api/v1/pods';
  const refused = [
    ['/', HTML],
    [`/${PAGE}`, HTML],
    [`/${PAGE}`, {}],
    ['/nothing', HTML],
    ['/headlamp/', HTML],
    [`/${pods}`, UPGRADE],
    [`/${'0'.repeat(32)}/${PAGE}`, HTML],
    [PAGE, { ...HTML, host: `rebound.example.com:${port}` }],
    [pods, { ...UPGRADE, host: `rebound.example.com:${port}` }],
    [PAGE, { origin: 'https://other.example.com' }],
    [pods, { ...UPGRADE, origin: 'http://127.0.0.1:1' }],
    [PAGE, { ...HTML, 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' }],
    // Another port is the same site.
    ['clusters/kiosk/access', { 'sec-fetch-site': 'same-site' }],
    ['', { 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'iframe' }],
  ] as const;
  for (const [path, headers] of refused) {
    const response = await send(path, headers);
    expect(response.status, `${path} ${JSON.stringify(headers)}`).toBe(403);
    expect(JSON.stringify(response)).not.toContain(pathname.slice(1, -1));
  }
  const remedies = [
    [`localhost:${port}`, 'Replace the name in the address with 127.0.0.1'],
    ['127.0.0.1:1', `ssh -L ${port}:127.0.0.1:${port}`],
    ['localhost', `ssh -L ${port}:127.0.0.1:${port}`],
  ] as const;
  for (const [host, remedy] of remedies) {
    const response = await send('', { ...HTML, host });
    expect(response).toMatchObject({ status: 403, body: expect.stringContaining(remedy) });
    expect(JSON.stringify(response)).not.toContain(pathname.slice(1, -1));
  }
  expect((await send(PAGE, HTML)).status).toBe(200);
}

test('muster ui shows the live fleet with roles to the person alone, and follows a logout, a login and a block', async () => {
  const [{ mesh, muster, login, kiosk }, browser] = await Promise.all([
    startTunnelMesh((machine) => (machine === 'kiosk' ? { MUSTER_HTTP_ALLOW_WRITES: 'true' } : {})),
    TestBrowser.start(),
  ]);
  onTestFinished(async () => browser.close());
  const launcher = await mesh.write('launcher', '#!/bin/sh\necho "$@" >"$0.new" && mv "$0.new" "$0.arguments"\n');
  await chmod(launcher, 0o700);
  await mkdir(mesh.path('frontend'));
  await mesh.write('frontend/index.html', '<!doctype html><h1></h1><script src="./index.js"></script>');
  await mesh.write(
    'frontend/index.js',
    "fetch('config').then((got) => got.json()).then(({ clusters }) => document.querySelector('h1').append(clusters.map(({ name }) => name)))",
  );
  const env = { HOME: mesh.folder, XDG_CONFIG_HOME: mesh.folder, BROWSER: launcher };
  const ui = await startUi(['--headlamp', mesh.path('frontend')], { env });
  await expectRefusals(ui);
  await ui.prints('as in a snap or under WSL');

  // Other users see the arguments of the launcher.
  await eventually({ what: 'the browser opens', read: () => existsSync(`${launcher}.arguments`), until: Boolean });
  const opened = (await readFile(`${launcher}.arguments`, 'utf8')).trim();
  expect(opened).not.toContain(new URL(ui.address).pathname.slice(1, -1));
  expect((await stat(fileURLToPath(opened))).mode & 0o077).toBe(0);

  const shown = await browser.open(opened);
  const { page } = shown;
  const roleIn = async (id: string) => page.locator(`muster-role[data-member="${id}"] bdi`).first().innerText();
  expect([await roleIn('eu'), await roleIn('kiosk')]).toEqual(['view', 'view']);
  expect(await page.locator('#person bdi').innerText()).toBe('bob');
  await shown.live();
  expect(await muster('label', 'set', '--http', kiosk.agent.url.href, 'floor=2')).toMatchObject({ code: 0 });
  await page.locator('tr[data-member="kiosk"] .chip', { hasText: 'floor' }).waitFor();
  expect(await page.locator('form.logout, a[rel~=noreferrer]').count()).toBe(0);
  expect(await page.context().cookies()).toEqual([]);
  expect(shown.complaints).toEqual([]);
  await shown.keep('ui-fleet');

  await page.getByRole('link', { name: 'Headlamp' }).click();
  await page.getByRole('heading', { name: 'eu,kiosk' }).waitFor();
  await page.goto(`${ui.address}members/kiosk`);
  expect(await roleIn('kiosk')).toBe('view');
  await page.locator('#now', { hasText: 'The API server of kiosk is not reached' }).waitFor();
  await shown.keep('ui-member');

  expect(await muster('logout')).toMatchObject({ code: 0 });
  await ui.prints('muster ui: you are not signed in; run "muster login"');
  await page.getByRole('heading', { name: 'Your login has ended' }).waitFor();
  expect(await page.locator('#problem').innerText()).toContain('run "muster login"');
  await shown.keep('ui-ended');
  expect(await login('bob.key')).toMatchObject({ code: 0 });
  expect(await roleIn('kiosk')).toBe('view');

  expect(await muster('block', 'bob', '--yes')).toMatchObject({ code: 0 });
  await page.locator('#problem', { hasText: 'An administrator has blocked you' }).waitFor();
  await ui.prints('muster ui: An administrator has blocked you');

  ui.process.kill('SIGINT');
  expect(await ui.process.exited).toMatchObject({ code: 0 });
  expect(existsSync(fileURLToPath(opened))).toBe(false);
}, 240_000);
