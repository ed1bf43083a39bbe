import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { appendFile, cp, mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';

const run = promisify(execFile);
const WARNING = 'warning: the build has no code cache';

async function copyOfCheckout(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-checkout-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  for (const name of ['package.json', 'tsconfig.json', 'deploy', 'examples', 'proto', 'scripts', 'sim', 'src']) {
    await cp(name, join(folder, name), { recursive: true });
  }
  await symlink(resolve('node_modules'), join(folder, 'node_modules'));
  return folder;
}

test('a build works without a code cache, and leaves out hidden files', async () => {
  const folder = await copyOfCheckout();
  await writeFile(join(folder, 'src/http/ui/assets/.DS_Store'), '');
  const env = { ...process.env, TMPDIR: join(folder, 'missing') };
  const { stderr } = await run(process.execPath, ['scripts/build.mjs'], { cwd: folder, env });
  expect(stderr).toContain(WARNING);
  expect(existsSync(join(folder, 'dist/src/cli/program.cjs.cache'))).toBe(false);
  expect(await readdir(join(folder, 'dist/src/http/ui/assets'))).not.toContain('.DS_Store');
  const { stdout } = await run(process.execPath, [join(folder, 'dist/src/cli/main.js'), 'version']);
  expect(stdout).toMatch(/^muster \d/);
});

test.for(['main.ts', 'frequent-main.ts', 'agent-main.ts'])(
  'a build fails, and keeps the previous one, if %s cannot start',
  async (entry) => {
    const folder = await copyOfCheckout();
    await mkdir(join(folder, 'dist/previous'), { recursive: true });
    await appendFile(join(folder, 'src/cli', entry), 'process.exit(3);');
    await expect(run(process.execPath, ['scripts/build.mjs'], { cwd: folder })).rejects.toThrow(
      'The build cannot start',
    );
    expect(await readdir(join(folder, 'dist'))).toEqual(['previous']);
  },
);
