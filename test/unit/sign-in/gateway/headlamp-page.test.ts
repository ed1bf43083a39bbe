import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { err, ok } from '../../../../src/base/result.ts';
import { errorMessage } from '../../../../src/base/text.ts';
import { Frontend } from '../../../../src/sign-in/gateway/headlamp/frontend.ts';
import { pageOf } from '../../../../src/sign-in/gateway/headlamp/index-page.ts';

const BUILD = `run "cd frontend && npm ci && npm run build" in Headlamp's repository, and name frontend/build`;

/** In the shape that Vite gives the page with this PUBLIC_URL. Its default is `/`. */
const builtWith = (publicUrl: string): string => `<link rel="icon" href="${publicUrl}favicon.ico" />
<script>__baseUrl__ = '${publicUrl}'; headlampBaseUrl = __baseUrl__;</script>
<script type="module" crossorigin src="${publicUrl}assets/index-1a2b.js"></script>`;

async function folderWith(index: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-headlamp-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  await mkdir(join(folder, 'assets'));
  await writeFile(join(folder, 'assets/index-1a2b.js'), '');
  await writeFile(join(folder, 'index.html'), index);
  return folder;
}

/** What the auth server prints when it exits. */
const refusalOf = async (folder: string): Promise<string | undefined> =>
  Frontend.open(folder, '/headlamp').then(() => undefined, errorMessage);

/** What the auth server warns of when it starts. */
const problemOf = async (folder: string, base = '/headlamp'): Promise<string | undefined> =>
  (await Frontend.open(folder, base)).problem;

describe('the folder with the frontend of Headlamp', () => {
  it.each([
    ['as in the image', builtWith('./'), '/headlamp'],
    ['as in the image, with a base path', builtWith('./'), '/muster/headlamp'],
    ['built for its path', builtWith('/headlamp/'), '/headlamp'],
    ['built for its path without the base path', builtWith('/headlamp/'), '/muster/headlamp'],
    ['built for another host', builtWith('https://cdn.example.com/'), '/headlamp'],
    ['with an added script that does not load', `<script src="/stats.js"></script>${builtWith('./')}`, '/headlamp'],
    ['with a query after its script', builtWith('./').replace('.js', '.js?v=2'), '/headlamp'],
  ])('is accepted %s', async (_, index, base) => {
    expect(await problemOf(await folderWith(index), base)).toBeUndefined();
  });

  it.each(['/', '/dashboard/', '/headlamp-ui/'])(
    'is unusable if it was built with PUBLIC_URL=%s',
    async (publicUrl) => {
      const folder = await folderWith(builtWith(publicUrl));
      expect(await problemOf(folder)).toBe(
        `it was built without PUBLIC_URL=./ and loads ${publicUrl}assets/index-1a2b.js from outside of /headlamp/: ${BUILD}`,
      );
    },
  );

  it('is unusable if its script is a symbolic link, which is not served', async () => {
    const folder = await folderWith(builtWith('./').replace('1a2b', 'link'));
    await symlink('index-1a2b.js', join(folder, 'assets/index-link.js'));
    expect(await problemOf(folder)).toContain('its script assets/index-link.js is missing or a symbolic link');
  });

  it('is refused if it has the source', async () => {
    expect(await refusalOf(await folderWith('<script type="module" src="/src/index.tsx"></script>'))).toContain(BUILD);
  });

  it('is refused if it does not exist', async () => {
    expect(await refusalOf('/nowhere')).toBe('the frontend of Headlamp /nowhere/index.html cannot be read: ENOENT');
  });

  it("gives the original page if it comes from a container in which Headlamp's server has rewritten it", async () => {
    const folder = await folderWith('');
    const original = join(folder, 'index.baseUrl.html');
    const site = { folder, base: '/headlamp', files: new Set(['index.baseUrl.html', 'assets/index-1a2b.js']) };
    await writeFile(original, builtWith('./'));
    expect(await pageOf(builtWith('/'), site)).toEqual(
      ok(expect.stringContaining('src="/headlamp/assets/index-1a2b.js"')),
    );
    await writeFile(original, builtWith('/'));
    expect(await pageOf(builtWith('/'), site)).toEqual(err(expect.stringContaining('PUBLIC_URL=./')));
  });
});
