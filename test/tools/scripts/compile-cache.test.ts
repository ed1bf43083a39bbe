// These tests need root, to give folders to another user and to run commands as that user.
import { execFile } from 'node:child_process';
import { chmod, chown, cp, mkdir, mkdtemp, readdir, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { HANG_MS } from '../../helpers/general/patience.ts';

const NOBODY = 65_534;
const CACHE = 'home/.cache/muster/compile-cache';
const INSTALL_MS = 250_000;
/** V8 crashes only on a cache from a close version, so the tests look at what it gets. */
const NAMES_CODE_CACHES = `
  const vm = require('node:vm');
  vm.Script = class extends vm.Script {
    constructor(code, options) {
      super(code, options);
      if (options?.cachedData) console.error(options.filename, 'has a code cache');
    }
  };`;
const OTHER_CPU = "Object.defineProperty(process, 'arch', { value: 's390x' })";

interface Options {
  /** The path of Node.js; default: `otherNode`. */
  readonly node?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** The id of the user and the group; default: root. */
  readonly user?: number;
}

const run = promisify(execFile);
const work = await mkdtemp(join(tmpdir(), 'muster-compile-cache-'));
/** A Node.js of another version than the one that runs the tests and has made the build. */
let otherNode = '';
/** Holds the home and the temporary folder of one test. */
let place = '';

beforeAll(async () => {
  // Another user may be unable to read the checkout, so the tests run a copy of the build.
  await chmod(work, 0o755);
  await cp('dist', join(work, 'dist'), { recursive: true });
  await cp('package.json', join(work, 'package.json'));
  otherNode = await installNode('26.0');
});

afterAll(async () => rm(work, { recursive: true }));

beforeEach(async () => {
  place = await mkdtemp(join(work, 'place-'));
  await chmod(place, 0o755);
  await make('home');
  await make('tmp', 0o1777);
});

async function installNode(version: string): Promise<string> {
  const folder = join(work, `node-${version}`);
  const { stdout } = await run('scripts/install/node.sh', [version, folder], { timeout: INSTALL_MS });
  return join(stdout.trim(), 'node');
}

async function make(folder: string, mode = 0o755, owner?: number): Promise<void> {
  const path = join(place, folder);
  await mkdir(path, { recursive: true, mode: 0o755 });
  await chmod(path, mode);
  if (owner !== undefined) await chown(path, owner, owner);
}

/** Runs a command, which must succeed, and returns its standard error. */
async function stderrOf(args: readonly string[], { node = otherNode, env, user }: Options): Promise<string> {
  const { stderr } = await run(node, [join(work, 'dist/src/cli/main.js'), ...args], {
    cwd: place,
    env: { HOME: join(place, 'home'), TMPDIR: join(place, 'tmp'), ...env },
    uid: user,
    gid: user,
    timeout: HANG_MS,
  });
  return stderr;
}

/** Runs a command, which must work silently, and returns the files and folders that it has added. */
async function addedBy(args: readonly string[], options: Options = {}): Promise<readonly string[]> {
  const before = await readdir(place, { recursive: true });
  expect(await stderrOf(args, options)).toBe('');
  return (await readdir(place, { recursive: true })).filter((path) => !before.includes(path));
}

test.each(['20.19', '24'])('on Node.js %s, a command stops with one sentence', async (version) => {
  const node = await installNode(version);
  for (const command of ['version', 'agent', 'credential'])
    await expect(stderrOf([command], { node })).rejects.toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/^muster: Node.js 26 or later is needed, but this is v[\d.]+\n$/),
    });
});

test.each(['version', 'agent', 'up'])(
  "muster %s never gives the build's code cache to another Node.js",
  async (command) => {
    const hook = join(place, 'hook.cjs');
    await writeFile(hook, NAMES_CODE_CACHES);
    const env = { NODE_OPTIONS: `--require ${hook}` };
    expect(await stderrOf([command, '--help'], { node: process.execPath, env })).toContain('has a code cache');
    expect(await stderrOf([command, '--help'], { env })).toBe('');
    const onOtherCpu = { NODE_OPTIONS: `${env.NODE_OPTIONS} --import=data:text/javascript,${encodeURI(OTHER_CPU)}` };
    expect(await stderrOf([command, '--help'], { node: process.execPath, env: onOtherCpu })).toBe('');
  },
);

describe('on another version of Node.js than that of the build', () => {
  test.each(['version', '--help'])('muster %s fills a private cache, and uses it the next time', async (command) => {
    const added = await addedBy([command]);
    expect(added.filter((path) => !path.startsWith(CACHE))).toEqual(['home/.cache', 'home/.cache/muster']);
    expect((await stat(join(place, CACHE))).mode & 0o777).toBe(0o700);
    const stderr = await stderrOf([command], { env: { NODE_DEBUG_NATIVE: 'COMPILE_CACHE' } });
    expect(stderr).toMatch(/(?:frequent|program)\.cjs was accepted/);
  });

  test('XDG_CACHE_HOME chooses the place, also through a link', async () => {
    await make('elsewhere');
    await symlink(join(place, 'elsewhere'), join(place, 'link'));
    const added = await addedBy(['version'], { env: { XDG_CACHE_HOME: join(place, 'link') } });
    expect(added).toContain('elsewhere/muster/compile-cache');
  });

  test.each([
    ['home', 0o777],
    ['home/.cache', 0o775],
    ['home/.cache/muster', 0o757],
    [CACHE, 0o1777],
    [CACHE, 0o755],
  ])('nothing is written if %s is open to others', async (folder, mode) => {
    await make(folder, mode);
    expect(await addedBy(['version'])).toEqual([]);
  });

  test.each(['home', 'home/.cache/muster', CACHE])(
    'nothing is written if %s belongs to another user, as under sudo',
    async (folder) => {
      await make(folder, 0o700, NOBODY);
      expect(await addedBy(['version'])).toEqual([]);
    },
  );

  test('nothing is written through a link into a shared folder', async () => {
    await make('shared', 0o777);
    await make('home/.cache');
    await symlink(join(place, 'shared'), join(place, 'home/.cache/muster'));
    expect(await addedBy(['version'])).toEqual([]);
  });

  test('a command works with a read-only home, and fills the cache once it can write there', async () => {
    await make('home', 0o555, NOBODY);
    expect(await addedBy(['version'], { user: NOBODY })).toEqual([]);
    await make('home', 0o755, NOBODY);
    expect(await addedBy(['version'], { user: NOBODY })).toContain(CACHE);
  });

  test('a missing home is not created', async () => {
    expect(await addedBy(['version'], { env: { HOME: join(place, 'missing') } })).toEqual([]);
  });

  test('NODE_DISABLE_COMPILE_CACHE turns the cache off', async () => {
    expect(await addedBy(['version'], { env: { NODE_DISABLE_COMPILE_CACHE: '1' } })).toEqual([]);
  });

  test.each(['agent', 'up', 'auth-server', 'sync'])('muster %s writes no cache', async (command) => {
    expect(await addedBy([command, '--help'])).toEqual([]);
  });
});

test('the version of Node.js that has made the build writes no cache', async () => {
  expect(await addedBy(['version'], { node: process.execPath })).toEqual([]);
});
