// The entry point of the executable that `npm run executable` creates. It contains the build as assets, and unpacks them when it is started
// for the first time: the program reads views, scenarios and worker threads as files.
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { getAsset } from 'node:sea';
import { compileProgram, runProgram } from './compile-program.ts';
import { printFromFile } from './login/print-credential.ts';

const { digest, files } = JSON.parse(getAsset('index', 'utf8')) as { digest: string; files: readonly string[] };
const caches = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
const folder = join(caches, 'muster', digest);
const program = join(folder, 'dist/src/cli/program.cjs');

if (!existsSync(folder)) unpack();
// `muster demo` starts its agents with the path of the program as the first argument, as Node.js expects it.
if (process.argv[2] === join(folder, 'dist/src/cli/main.js')) process.argv.splice(1, 1);
if (!printFromFile(process)) runProgram(compileProgram(program), program);

/** Another process may do the same at this time. */
function unpack(): void {
  const fresh = `${folder}.${process.pid}`;
  for (const file of files) {
    const path = join(fresh, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, Buffer.from(getAsset(file)));
  }
  try {
    renameSync(fresh, folder);
  } catch (error) {
    rmSync(fresh, { recursive: true });
    if (!existsSync(folder)) throw error;
  }
}
