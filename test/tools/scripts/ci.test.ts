import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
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
import { describe, expect, onTestFinished, test } from 'vitest';
import { FIXED_FILES, filesOfSteps } from '../../../scripts/gate-files.ts';
import { findTestFiles } from '../../../scripts/test-files.ts';
import { eventually } from '../../helpers/general/eventually.ts';

const VITEST = resolve('node_modules/vitest/vitest.mjs');
const TEST_FILES = readdirSync('test', { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => `test/${name}`);
const { scripts } = JSON.parse(readFileSync('package.json', 'utf8')) as { readonly scripts: Record<string, string> };

const CONFIGURATION = [
  '.ci/run',
  '.ci/share',
  'package.json',
  'scripts/gate-files.ts',
  'scripts/plan-gate.ts',
  'scripts/test-files.ts',
  'vitest.config.ts',
];

const tagOf = (file: string): string => /^.*@module-tag.*/.exec(readFileSync(file, 'utf8'))?.[0] ?? '';

/** A folder with the configuration of CI and Vitest, and with these files, which have no more than their tag. */
function checkoutWith(files: readonly string[]): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'muster-ci-')));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const name of CONFIGURATION) cpSync(name, join(root, name));
  symlinkSync(resolve('node_modules'), join(root, 'node_modules'));
  // The only programs that `.ci/run` finds, so that it can install nothing.
  symlinkSync('/usr/bin/dirname', join(root, 'dirname'));
  symlinkSync(process.execPath, join(root, 'node'));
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
  // The step `external` has a second command for the project that its first excludes.
  const projects = [...commands.matchAll(/--project '?([\w*-]+)/g)].map(([, name]) => `--project=${name}`);
  // Without a project, Vitest would list all.
  expect(projects).not.toEqual([]);
  const listed = JSON.parse(node(root, VITEST, 'list', '--filesOnly', ...projects, '--json').stdout) as {
    file: string;
  }[];
  expect(listed.map(({ file }) => relative(root, file)).toSorted()).toEqual(files.toSorted());
});

test('the gate fails if a file that it names is missing', () => {
  const missing = 'test/processes/checks/service.test.ts';
  expect(ci(checkoutWith(TEST_FILES.filter((name) => name !== missing)))).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(`The gate names ${missing}, which does not exist`),
  });
});

test('the gate fails if .ci/share holds no number', () => {
  const root = checkoutWith(TEST_FILES);
  writeFileSync(join(root, '.ci/share'), '2l\n');
  expect(ci(root)).toMatchObject({
    status: 1,
    stdout: '',
    stderr: expect.stringMatching(/^\.ci\/share must hold one whole number.*\n$/),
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

/**
 * Stands in for npm and for the scripts that the steps call. It notes its call, and whether LAB_RELEASE is set. It
 * reports one passed test if it is asked for a report, and then runs `hooks/SCRIPT` if a test has written that for
 * npm's script.
 */
const STAND_IN = `#!/bin/bash
echo "\${0##*/} $* \${LAB_RELEASE+LAB_RELEASE}" >>ignored/calls
for word; do
  [[ $word != --outputFile.json=* ]] || cp ignored/report.json "\${word#*=}"
done
[[ ! -e ignored/hooks/\${2:-none} ]] || source "ignored/hooks/$2"
`;
const REPORT = { numPassedTests: 1, numFailedTests: 0, numPendingTests: 0, numTodoTests: 0, success: true };
const reportWith = (fields: object = {}): string => JSON.stringify({ ...REPORT, testResults: [], ...fields });

/** The lines of `.ci/run` with the other steps. Each would cost time, and the lane `idle` starves on a busy machine. */
const OTHER_STEPS = /^ {2}'(?!(?:check|network|tools|browser|long|alone) )\w+ +\w+ +\d+ .*\n/gm;

/** A repository in which the real `.ci/run` runs steps that do nothing. Like that script, it needs root. */
class Repository {
  readonly root: string;
  readonly #options;

  constructor(files: readonly string[] = []) {
    this.root = checkoutWith(files);
    this.#options = { cwd: this.root, env: { PATH: `${this.root}/ignored/bin:${process.env['PATH']}` } };
    this.write('.ci/run', readFileSync('.ci/run', 'utf8').replaceAll(OTHER_STEPS, ''));
    for (const name of readdirSync('scripts', { recursive: true, encoding: 'utf8' })) {
      if (name.endsWith('.sh')) this.write(`scripts/${name}`, STAND_IN);
      if (name.endsWith('-tests.mjs')) this.write(`scripts/${name}`, readFileSync(`scripts/${name}`, 'utf8'));
    }
    for (const name of ['apt-get', 'npm']) this.write(`ignored/bin/${name}`, STAND_IN);
    this.write('ignored/bin/mount', '#!/bin/sh\nexit 1');
    this.write('ignored/report.json', reportWith());
    this.write('.gitignore', 'artifacts/\nignored/\nnode_modules\n');
    this.write('source', 'first');
    this.git('init');
    this.git('add', '.');
  }

  write(name: string, content: string): void {
    mkdirSync(dirname(join(this.root, name)), { recursive: true });
    writeFileSync(join(this.root, name), content, { mode: 0o755 });
  }

  git(...args: readonly string[]): void {
    execFileSync('git', args, { ...this.#options, stdio: 'pipe' });
  }

  /** Sets what a suite does after it has written its report. */
  during(suite: string, commands: string): void {
    this.write(`ignored/hooks/test:${suite}`, commands);
  }

  start(...args: readonly string[]) {
    return spawn('.ci/run', args, { ...this.#options, stdio: 'ignore' });
  }

  run(...args: readonly string[]) {
    this.write('ignored/calls', '');
    const { status, stdout } = spawnSync('.ci/run', args, { ...this.#options, encoding: 'utf8' });
    const rows = [...stdout.matchAll(/^(\w+) +\d+ +\d+ {2}(\w+)$/gm)];
    const rowsWith = (result: string) => rows.filter((row) => row[2] === result).map(([row]) => row);
    return {
      status,
      stdout,
      rowsWith,
      remembered: rowsWith('remembered').map((row) => row.split(' ')[0]),
      calls: readFileSync(join(this.root, 'ignored/calls'), 'utf8'),
      count: stdout.trim().split('\n').at(-1),
    };
  }
}

describe('the full run remembers the steps that have passed', () => {
  test('a repeated run runs only the failed step, and still gives all times and counts all tests', () => {
    const repository = new Repository();
    repository.during('network', 'sleep 1');
    repository.during('tools', 'exit 1');
    const first = repository.run('full');
    expect(first).toMatchObject({ status: 1, remembered: [], count: '5 passed, 0 failed' });

    repository.during('tools', '');
    const second = repository.run('full');
    expect(second).toMatchObject({ status: 0, count: '5 passed, 0 failed' });
    expect(second.calls.match(/test:\w+/g)).toEqual(['test:tools']);
    const [, ...earlier] = first.rowsWith('done');
    expect(earlier).toHaveLength(5);
    expect(second.rowsWith('remembered').toSorted()).toEqual(
      earlier.map((row) => row.replace(/done$/, 'remembered')).toSorted(),
    );
  });

  test('a named step always runs, and its latest result counts', () => {
    const repository = new Repository();
    repository.run('tools', 'browser');
    repository.during('browser', 'exit 1');
    expect(repository.run('browser')).toMatchObject({ status: 1 });
    expect(repository.run('full')).toMatchObject({ status: 1, remembered: ['tools'] });
  });

  test('the gate skips no step, and its steps do not count', () => {
    const repository = new Repository(TEST_FILES);
    repository.run('tools');
    const gate = repository.run();
    expect(gate).toMatchObject({ status: 0, remembered: [], calls: expect.stringContaining('test:tools') });
    expect(repository.run('full')).toMatchObject({ status: 0, remembered: ['tools'] });
  });

  test('a step with a skipped test has not passed', () => {
    const repository = new Repository();
    repository.write('ignored/report.json', reportWith({ numPendingTests: 1 }));
    expect(repository.run('check', 'tools')).toMatchObject({ status: 1 });
    repository.write('ignored/report.json', reportWith());
    expect(repository.run('full')).toMatchObject({ status: 0, remembered: ['check'] });
  });

  test.each([
    ['an edited file forgets them', 'echo other >source', []],
    ['a deleted file forgets them', 'rm source', []],
    ['an untracked file forgets them', 'touch "new file"', []],
    ['a changed mode forgets them', 'chmod -x source', []],
    ['an ignored file does not', 'touch ignored/new', ['tools']],
    ['a new time or a change of the index does not', 'touch source; git rm --cached source', ['tools']],
  ])('%s', (_, change, remembered) => {
    const repository = new Repository();
    repository.run('tools');
    execFileSync('bash', ['-ec', change], { cwd: repository.root });
    expect(repository.run('full')).toMatchObject({ status: 0, remembered });
  });

  test('a file that changes during a step fails the run, and forgets all steps', () => {
    const repository = new Repository();
    repository.during('alone', 'echo other >source');
    expect(repository.run('full')).toMatchObject({
      status: 1,
      stdout: expect.stringMatching(/have changed during the run:\nsource\n.* in: a changed file\n/s),
    });
    repository.during('alone', '');
    expect(repository.run('full')).toMatchObject({ status: 0, remembered: [] });
  });

  test('a change that is undone during a step keeps only the steps that had ended before it', () => {
    const repository = new Repository();
    repository.during('tools', 'mv source ignored/; mv ignored/source .');
    repository.run('network', 'tools', 'browser');
    repository.during('tools', '');
    expect(repository.run('full')).toMatchObject({ status: 0, remembered: ['network'] });
  });

  test('an interrupted run keeps the steps that had passed', async () => {
    const repository = new Repository();
    repository.during('tools', 'touch ignored/waiting; sleep 600');
    const run = repository.start('network', 'tools');
    const ended = once(run, 'exit');
    try {
      const read = () => existsSync(join(repository.root, 'ignored/waiting'));
      await eventually({ what: 'the second step', read, until: Boolean });
    } finally {
      run.kill('SIGINT');
    }
    expect(await ended).toEqual([143, null]);
    repository.during('tools', '');
    expect(repository.run('full')).toMatchObject({ status: 0, remembered: ['network'] });
  });
});

const filesIn = (text: string): string[] => text.match(/test\/\S+\.test\.ts/g)?.toSorted() ?? [];

/** A repository with this number in `.ci/share`. */
function repositoryAt(number: number, files: readonly string[] = TEST_FILES): Repository {
  const repository = new Repository(files);
  repository.write('.ci/share', `${number}\n`);
  return repository;
}

describe('the share of the gate', () => {
  const SUITES = ['network', 'processes', 'kubernetes', 'tools', 'browser', 'long'];
  const STEPS = SUITES.map((suite) => `share-${suite}`);
  const FILES = findTestFiles();
  const SHARES = Array.from({ length: 20 }, (_, share) => filesOfSteps(STEPS, FILES, share));
  const filesOf = (share: number): string[] => [...(SHARES[share]?.values() ?? [])].flat().toSorted();
  const shareWith = (file: string): number => SHARES.findIndex((_, share) => filesOf(share).includes(file));

  test('"gate share" names its files, and runs only them, as the full run would', () => {
    const share = SHARES.findIndex((steps) => steps.size === STEPS.length);
    const { status, stdout, calls, count } = repositoryAt(40 + share).run('gate', 'share');
    expect({ status, count }).toEqual({ status: 0, count: '6 passed, 0 failed' });
    expect(stdout).toContain(`.ci/share selects share ${share}\n`);
    expect(filesIn(stdout)).toEqual(filesOf(share));
    expect(filesIn(calls)).toEqual(filesOf(share));
    expect(calls).not.toMatch(/tagsFilter|no-file-parallelism|LAB_RELEASE/);
    expect(calls).toMatch(/^without-network\.sh npm run test:processes /m);
    expect(calls).toMatch(/^server\.sh traefik/m);
  });

  test('the gate runs its share after the fixed files, and a fixed file of the share only there', () => {
    const file = 'test/tools/docs/examples.test.ts';
    const { status, calls } = repositoryAt(shareWith(file)).run();
    expect(status).toBe(0);
    const runs = calls.split('\n').filter((call) => call.includes('--outputFile'));
    const firstOfShare = runs.findIndex((call) => call.includes('/share-'));
    expect(firstOfShare).toBeGreaterThan(0);
    for (const call of runs.slice(0, firstOfShare)) expect(call).toMatch(/--tagsFilter=!full .* LAB_RELEASE$/);
    expect(filesIn(runs.slice(firstOfShare).join('\n'))).toEqual(filesOf(shareWith(file)));
    expect(filesIn(calls).filter((name) => name === file)).toEqual([file]);
  });

  test('only the suites that have files in the share run and get their tools', () => {
    const file = 'test/browser/http/looks.test.ts';
    const repository = repositoryAt(shareWith(file), [...FIXED_FILES, file]);
    const { status, calls } = repository.run('gate', 'share-browser', 'share-tools');
    expect(status).toBe(0);
    expect(calls).toMatch(/^apt-get .* nginx /m);
    expect(calls).toMatch(/^server\.sh oauth2-proxy/m);
    expect(calls).not.toMatch(/podman|docker-compose|traefik|test:tools|test:kubernetes/);
  });

  test('a skipped test with the tag full fails the share, but not the fixed files', () => {
    const repository = repositoryAt(shareWith('test/tools/deploy/compose.test.ts'));
    const assertionResults = [{ status: 'skipped', tags: ['full'] }];
    const testResults = [{ name: 'a', status: 'passed', startTime: 0, endTime: 0, assertionResults }];
    repository.write('ignored/report.json', reportWith({ numPendingTests: 1, testResults }));
    expect(repository.run('gate', 'tools')).toMatchObject({ status: 0, count: '1 passed, 0 failed' });
    expect(repository.run('gate', 'share-tools')).toMatchObject({ status: 1, count: '1 passed, 0 failed, 1 skipped' });
  });
});

test('the step external runs only if it is named, and counts the tests of both its commands', () => {
  const repository = new Repository();
  expect(repository.run('full').calls).not.toMatch(/external|keycloak|vault/);
  expect(repository.run('external')).toMatchObject({ status: 0, count: '2 passed, 0 failed' });
  repository.during('external', 'exit 1');
  expect(repository.run('external')).toMatchObject({ status: 1, count: '2 passed, 0 failed' });
});
