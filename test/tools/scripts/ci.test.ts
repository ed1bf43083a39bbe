import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const VITEST = resolve('node_modules/vitest/vitest.mjs');
const TEST_FILES = readdirSync('test', { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => `test/${name}`);
const { scripts } = JSON.parse(readFileSync('package.json', 'utf8')) as { readonly scripts: Record<string, string> };

const tagOf = (file: string): string => /^.*@module-tag.*/.exec(readFileSync(file, 'utf8'))?.[0] ?? '';

/** A folder with the configuration of CI and Vitest, and with these files, which have no more than their tag. */
function checkoutWith(files: readonly string[]): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'muster-ci-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const name of ['.ci/run', 'vitest.config.ts', 'package.json']) cpSync(name, join(root, name));
  symlinkSync(resolve('node_modules'), join(root, 'node_modules'));
  // The only program that `.ci/run` finds, so that it can install nothing.
  symlinkSync('/usr/bin/dirname', join(root, 'dirname'));
  for (const name of files) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), existsSync(name) ? tagOf(name) : '');
  }
  return root;
}

const node = (cwd: string, ...args: readonly string[]) => spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
const ci = (cwd: string, ...args: readonly string[]) =>
  spawnSync('/bin/bash', ['.ci/run', ...args], {
    cwd,
    env: { PATH: cwd },
    stdio: ['ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
  });

test('the steps of CI have every test file in one project, also a file in a new folder', () => {
  const folders = new Set(['test', ...TEST_FILES.map((name) => name.split('/', 2).join('/'))]);
  const files = [...TEST_FILES, ...[...folders].map((folder) => `${folder}/new/new.test.ts`)];
  const root = checkoutWith(files);
  const steps =
    /The steps are: (.*)/.exec(ci(root, 'full', 'bench', 'external', 'unknown').stderr)?.[1]?.split(' ') ?? [];
  const commands = steps.map((step) => scripts[step === 'test' ? 'test' : `test:${step}`]).join(' ');
  const projects = [...commands.matchAll(/--project '?([\w*-]+)/g)].map(([, name]) => `--project=${name}`);
  // Without a project, Vitest would list all.
  expect(projects).not.toEqual([]);
  const listed = JSON.parse(node(root, VITEST, 'list', '--filesOnly', ...projects, '--json').stdout) as {
    file: string;
  }[];
  expect(listed.map(({ file }) => relative(root, file)).toSorted()).toEqual(files.toSorted());
});

test('the gate fails if a file that it names is missing', () => {
  const missing = 'test/processes/agent/service.test.ts';
  expect(ci(checkoutWith(TEST_FILES.filter((name) => name !== missing)))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`The gate names ${missing}, which does not exist`),
  });
});

test('count-tests: --without-tag excuses only the skipped tests with that tag', () => {
  const root = checkoutWith([
    'test/unit/a.test.ts',
    'test/helpers/general/setup.ts',
    'test/helpers/general/own-environment.ts',
  ]);
  const count = (...flags: readonly string[]) => node(root, resolve('scripts/count-tests.mjs'), ...flags, 'run.json');
  const run = (further: string): void => {
    const tests = `test('a', () => {}); describe('b', { tags: 'full' }, () => { test('c', () => {}); }); ${further}`;
    writeFileSync(join(root, 'test/unit/a.test.ts'), `import { describe, test } from 'vitest'; ${tests}`);
    node(root, VITEST, 'run', '--project=unit', '--tagsFilter=!full', '--reporter=json', '--outputFile=run.json');
  };
  const failure = { status: 1, stdout: expect.stringMatching(/^1 passed, 0 failed, 1 skipped$/m) };
  run('');
  expect(count('--without-tag=full')).toMatchObject({ status: 0, stdout: '1 passed, 0 failed\n' });
  expect(count()).toMatchObject(failure);
  run("test.skip('d', () => {});");
  expect(count('--without-tag=full')).toMatchObject(failure);
});
