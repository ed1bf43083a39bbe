import { mkdir, readdir, readFile, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { agentsOf } from '../../helpers/node/agents.ts';
import { buildRelease } from '../../helpers/released/release.ts';

test('buildRelease: of several callers only one builds, also after a killed one has left its lock', async (context) => {
  const home = await agentsOf(context).directory();
  await writeFile(join(home, 'npm'), `#!/bin/sh\necho "$1" >>'${home}/calls'\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${home}:${process.env['PATH']}`).stubEnv('XDG_CACHE_HOME', home);
  onTestFinished(() => void vi.unstubAllEnvs());
  const [cache, hash] = [join(home, 'muster/releases'), (await readFile('.ci/last-release', 'utf8')).trim()];
  const folder = join(cache, hash);
  await mkdir(cache, { recursive: true });
  await writeFile(`${folder}.lock`, '');
  await utimes(`${folder}.lock`, 0, 0);

  expect(await Promise.all([hash, hash, hash].map(buildRelease))).toEqual([folder, folder, folder]);
  expect(await readFile(join(home, 'calls'), 'utf8')).toBe('ci\nrun\n');
  expect(await readdir(cache)).toEqual([hash]);
});
