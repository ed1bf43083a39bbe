import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buildSync } from 'esbuild';
import { inject } from 'postject';

// node scripts/executable.mjs FILE: creates a single executable for Linux from the build in dist/ and the Node.js that
// runs this script.
const [, , file] = process.argv;
const FUSE = 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2';

const built = readdirSync('dist', { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile() && !entry.name.endsWith('.map'))
  .map((entry) => join(entry.parentPath, entry.name));
const files = ['LICENSE', 'package.json', ...built.toSorted()];
// Assets have no permissions, so the index names the files to unpack with the execute bit.
const executables = files.filter((each) => (statSync(each).mode & 0o100) !== 0);
const hash = createHash('sha256').update(JSON.stringify(executables));
for (const each of files) hash.update(readFileSync(each));

const work = mkdtempSync(join(tmpdir(), 'muster-executable-'));
try {
  const [main, index, config, blob] = ['main.cjs', 'index.json', 'config.json', 'blob'].map((name) => join(work, name));
  buildSync({
    entryPoints: ['src/cli/launch-executable.ts'],
    outfile: main,
    bundle: true,
    platform: 'node',
    format: 'cjs',
  });
  writeFileSync(index, JSON.stringify({ digest: hash.digest('hex').slice(0, 16), files, executables }));
  const assets = { index, ...Object.fromEntries(files.map((each) => [each, each])) };
  writeFileSync(config, JSON.stringify({ main, output: blob, disableExperimentalSEAWarning: true, assets }));
  execFileSync(process.execPath, ['--experimental-sea-config', config]);
  mkdirSync(dirname(file), { recursive: true });
  copyFileSync(process.execPath, file);
  chmodSync(file, 0o755);
  await inject(file, 'NODE_SEA_BLOB', readFileSync(blob), { sentinelFuse: FUSE });
} finally {
  rmSync(work, { recursive: true });
}
