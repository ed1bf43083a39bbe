import { execFile } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { runMuster } from '../../helpers/general/program.ts';
import { AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';

/** Node.js 26 comes with the first. */
const NPM_11 = '11.21.3';
const NPM_12 = '12.2.3';
const COMMAND_MS = 500_000;
/** The largest packages that only checks and tests need. Every install of this file would unpack them once more. */
const NOT_FOR_THE_BUILD = [
  '@biomejs/biome',
  '@types/oidc-provider',
  '@vitest/coverage-v8',
  'autocannon',
  'axe-core',
  'dependency-cruiser',
  'knip',
  'oidc-provider',
  'oxlint',
  'oxlint-tsgolint',
  'playwright-core',
  'vitest',
];
const MANIFESTS = ['package.json', 'package-lock.json'];

const work = mkdtempSync(join(tmpdir(), 'muster-install-'));
const repository = join(work, 'muster.git');
const url = `git+file://${repository}`;

async function run(program: string, args: readonly string[], cwd = '.', env: object = {}): Promise<string> {
  const options = { cwd, env: { ...process.env, ...env }, timeout: COMMAND_MS };
  const { stdout } = await promisify(execFile)(program, args, options);
  return stdout;
}

async function npm(version: string, args: readonly string[], cwd: string, env: object = {}): Promise<string> {
  const cli = join(work, `node_modules/npm-${version}/bin/npm-cli.js`);
  return run(process.execPath, [cli, ...args], cwd, { npm_config_prefer_offline: 'true', ...env });
}

function emptyProject(): string {
  const folder = mkdtempSync(join(work, 'project-'));
  writeFileSync(join(folder, 'package.json'), '{}');
  return folder;
}

/** Creates a mesh with the installed command, and starts two of its agents. */
async function expectMesh(program: string): Promise<void> {
  expect(await run(program, ['version'], work)).toMatch(/^muster \d/);
  const folder = mkdtempSync(join(work, 'mesh-'));
  const mesh = ['--dir', join(folder, 'acme')];
  expect(await runMuster(['init', 'acme', ...mesh], { program })).toMatchObject({ code: 0 });
  const start = async (id: string, peer: string): Promise<AgentProcess> => {
    const file = join(folder, `${id}.yaml`);
    writeFileSync(file, await run(program, ['invite', id, '--host', '127.0.0.1', ...mesh], work));
    // The file has the default port, and these agents take free ones.
    const addresses = ['--gossip-advertise', '127.0.0.1:0', '--join', peer];
    const agent = new AgentProcess(id, ['--config', file, ...addresses], { program });
    onTestFinished(() => agent.kill('SIGKILL'));
    return agent.ready();
  };
  const eu = await start('eu', '');
  const us = await start('us', eu.gossip);
  for (const agent of [eu, us]) await agent.waitFor(allHealthy('eu', 'us'), 30_000, 'both are HEALTHY');
}

/**
 * Commits the working tree, with what is not committed yet, to a repository of its own. Its manifests lack
 * {@link NOT_FOR_THE_BUILD}.
 */
beforeAll(async () => {
  const manifests = mkdtempSync(join(work, 'manifests-'));
  for (const name of MANIFESTS) copyFileSync(name, join(manifests, name));
  await run(
    'npm',
    ['uninstall', '--package-lock-only', '--ignore-scripts', '--prefer-offline', ...NOT_FOR_THE_BUILD],
    manifests,
  );
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  const git = async (tree: string, ...args: readonly string[]): Promise<string> =>
    run('git', ['--git-dir', repository, '--work-tree', '.', ...author, ...args], tree);
  await run('git', ['init', '--bare', repository]);
  await git('.', 'add', '--all');
  await git(manifests, 'add', ...MANIFESTS);
  await git('.', 'commit', '--no-gpg-sign', '--no-verify', '--message', 'the working tree');
  const versions = [NPM_11, NPM_12].map((version) => `npm-${version}@npm:npm@${version}`);
  await run('npm', ['install', '--no-save', '--prefix', work, ...versions]);
}, COMMAND_MS);

afterAll(() => rmSync(work, { recursive: true }));

describe('from a git URL, with no development packages wanted', () => {
  const production = { NODE_ENV: 'production' };

  test(`two agents of a local install with npm ${NPM_11} form a mesh`, async () => {
    const project = emptyProject();
    await npm(NPM_11, ['install', '--omit=dev', url], project, production);
    expect(readdirSync(join(project, 'node_modules')).filter((name) => !name.startsWith('.'))).toEqual(['muster-mesh']);
    await expectMesh(join(project, 'node_modules/.bin/muster'));
  });

  // Only a global install needs scripts/prepare.mjs to work around npm, so it is tested with both versions.
  test.for([NPM_11, NPM_12])('two agents of a global install with npm %s form a mesh', async (version) => {
    const prefix = mkdtempSync(join(work, 'prefix-'));
    await npm(
      version,
      ['install', '--global', '--prefix', prefix, '--omit=dev', '--allow-git=all', url],
      work,
      production,
    );
    const installed = join(prefix, 'lib/node_modules/muster-mesh');
    expect(lstatSync(installed).isDirectory()).toBe(true);
    expect(readdirSync(installed)).not.toContain('node_modules');
    // npm 12 links no manual page of any package.
    const page = version === NPM_11 ? join(prefix, 'share/man/man1/muster.1') : join(installed, 'man/muster.1');
    expect(existsSync(page)).toBe(true);
    await expectMesh(join(prefix, 'bin/muster'));
  });
});

describe('in a fresh clone', () => {
  const clone = join(work, 'clone');
  const program = join(clone, 'dist/src/cli/program.cjs');
  let hasCiBuilt = false;

  beforeAll(async () => {
    await run('git', ['clone', repository, clone]);
    await npm(NPM_11, ['ci'], clone);
    hasCiBuilt = existsSync(program);
  }, COMMAND_MS);

  beforeEach(() => rmSync(join(clone, 'dist'), { recursive: true, force: true }));

  test('npm ci does not build, npm pack does, and two agents from its tarball form a mesh', async () => {
    expect(hasCiBuilt).toBe(false);
    const prefix = join(work, 'from-tarball');
    mkdirSync(prefix);
    const tarball = await npm(NPM_11, ['pack', '--silent', '--pack-destination', prefix], clone);
    await npm(NPM_11, ['install', '--global', '--offline', '--prefix', prefix, join(prefix, tarball.trim())], work);
    await expectMesh(join(prefix, 'bin/muster'));
  });

  test('npm install --global . builds and keeps its link, and npx does not build again', async () => {
    const prefix = mkdtempSync(join(work, 'prefix-'));
    await npm(NPM_11, ['install', '--global', '--prefix', prefix, '.'], clone);
    expect(await run(join(prefix, 'bin/muster'), ['version'], work)).toMatch(/^muster \d/);
    const builtAt = statSync(program).mtimeMs;
    const cache = ['--cache', join(work, 'npx-cache')];
    expect(await npm(NPM_11, ['exec', ...cache, '--', 'muster', 'version'], clone)).toMatch(/^muster \d/);
    expect(statSync(program).mtimeMs).toBe(builtAt);
  });
});
