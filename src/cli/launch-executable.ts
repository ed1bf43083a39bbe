// The entry point of the executable that `npm run executable` creates. It contains the build as assets, and unpacks
// them when it is started for the first time: the program reads views, scenarios and worker threads as files.
// The folder that they go into, by default ~/.cache/muster, can be deleted whenever Muster is not running.
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { getAsset } from 'node:sea';
import { leaveToOwner, makeFolder } from '../platform/files/owner.ts';
import { temporaryPathFor } from '../platform/files/temporary.ts';
import { LOGIN_DIR } from '../sign-in/entry/stored-credential.ts';
import { compileProgram, programFor, runProgram } from './compile-program.ts';
import { printFromFile } from './login/print-credential.ts';

/** The list of assets that scripts/executable.mjs writes. */
interface AssetIndex {
  readonly digest: string;
  readonly files: readonly string[];
  /** The files that have the execute bit in the build. */
  readonly executables: readonly string[];
}

const { digest, files, executables } = JSON.parse(getAsset('index', 'utf8')) as AssetIndex;

if (!printFromFile(process)) {
  const folder = unpacked();
  // `muster demo` starts its agents with the path of `main.js` as the first argument, as Node.js needs it. The
  // executable does not, so drop that argument.
  if (process.argv[2] === join(folder, 'dist/src/cli/main.js')) process.argv.splice(1, 1);
  const program = programFor(join(folder, 'dist/src/cli'), process.argv);
  runProgram(compileProgram(program, process.argv[2]), program);
}

function unpacked(): string {
  const { XDG_CACHE_HOME: caches, [LOGIN_DIR]: login } = process.env;
  try {
    return unpack(resolve(caches || join(homedir(), '.cache'), 'muster', digest));
  } catch (error) {
    // Fall back to the login's folder, because the program that runs `muster credential` may have no home folder.
    if (!login) throw error;
    return unpack(resolve(login, 'cache', digest));
  }
}

/**
 * Writes the assets to a folder unless it exists, and returns its path. The folder appears by an atomic rename, because
 * another process may be unpacking at the same time.
 */
function unpack(folder: string): string {
  if (existsSync(folder)) return folder;
  const fresh = temporaryPathFor(folder);
  for (const file of files) {
    const path = join(fresh, file);
    makeFolder(dirname(path));
    const mode = executables.includes(file) ? 0o777 : 0o666;
    writeFileSync(path, Buffer.from(getAsset(file)), { mode });
    leaveToOwner(path, mode & 0o700);
  }
  try {
    renameSync(fresh, folder);
  } catch (error) {
    rmSync(fresh, { recursive: true });
    if (!existsSync(folder)) throw error;
  }
  return folder;
}
