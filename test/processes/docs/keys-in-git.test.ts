/** Follows the manual in a Git repository, and checks that `git add -A` stages no private key or token. */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Profiles } from '../../../src/sign-in/login/profile/profile.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';

const PROGRAM = resolve(process.env['TESTED_PROGRAM'] ?? 'dist/src/cli/main.js');
/** Matches a private key in PEM, also inside a Secret, where it is in base64. */
const PRIVATE_KEY = 'PRIVATE KEY|LS0tLS1CRUdJTiBQUklWQVRFIEtFWS0tLS0t';
/** Its commands run inside the folder of the mesh. */
const TEAM_PAGE = 'docs/sign-in/team.md';
const PRINTS_SECRET = /get secrets? |helm (?:get values|template)|config view|openssl rand/;
const REDIRECT = / > ?([\w~][\w./-]*)/;

function repository() {
  const folder = mkdtempSync(join(tmpdir(), 'muster-git-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const run = (script: string): string =>
    execFileSync('bash', ['-ec', `muster() { "${process.execPath}" "${PROGRAM}" "$@"; }\n${script}`], {
      cwd: folder,
      env: { HOME: folder, PATH: process.env['PATH'] },
      encoding: 'utf8',
      stdio: 'pipe',
      timeout: 4 * HANG_MS,
    });
  run('git init --quiet');
  const filesOf = (command: string) => run(`${command} || [ $? = 1 ]`).split('\n').filter(Boolean);
  return {
    folder,
    run,
    /** Returns the output and the exit code of a command. */
    attempt: (command: string) => run(`{ ${command}; } 2>&1 || echo "exit $?"`),
    keysOnDisk: () => filesOf(`grep -rlE --exclude-dir .git '${PRIVATE_KEY}' .`),
    stagedKeys: () => filesOf(`git add -A; git grep --cached -lE '${PRIVATE_KEY}'`),
  };
}

function textsIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(?:md|ts)$/.test(name))
    .map((name) => join(folder, name));
}

/** The lines of a page or of the help, each with its continuation lines. */
function linesOf(path: string): readonly string[] {
  return readFileSync(path, 'utf8')
    .replaceAll(/(?<=[\\|])\n/g, ' ')
    .split('\n');
}

/** The files into which a line writes a key or a token. */
function secretFilesOf(line: string): readonly string[] {
  const invited = /muster invite .*?(?:--secret-file|--output|-o) ([\w./-]+\.yaml)/.exec(line);
  const created = /muster (?:key new|policy init --key) ([\w~][\w./-]*\.key)/.exec(line);
  const redirected = PRINTS_SECRET.test(line) ? REDIRECT.exec(line) : null;
  return [invited, created, redirected].flatMap((match) => match?.[1] ?? []);
}

test('Git ignores each file into which the manual or the help writes a key or a token', () => {
  const { folder, run, stagedKeys } = repository();
  run('muster init acme');
  const files = ['README.md', 'deploy/helm/muster/values.yaml', ...textsIn('docs'), ...textsIn('src/cli/commands')]
    .flatMap((page) =>
      linesOf(page)
        .flatMap(secretFilesOf)
        .filter((file) => !file.startsWith('~/'))
        .map((file) => (page === TEAM_PAGE ? join('acme', file) : file)),
    )
    .map((file) => join(folder, file));
  expect(new Set(files).size).toBeGreaterThan(15);
  for (const file of files) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, 'PRIVATE KEY');
  }
  expect(stagedKeys()).toEqual([]);
});

test('each redirect of a secret in the manual has a umask', () => {
  const redirects = textsIn('docs').flatMap((page) =>
    linesOf(page).flatMap((line, index, lines) =>
      PRINTS_SECRET.test(line) && REDIRECT.test(line) ? [`${lines[index - 1]}\n${line}`] : [],
    ),
  );
  expect(redirects.length).toBeGreaterThan(5);
  expect(redirects.filter((lines) => !lines.includes('umask 077'))).toEqual([]);
});

test('the commands that init and invite suggest work, and stage no key', () => {
  const { run, keysOnDisk, stagedKeys } = repository();
  const follow = (output: string): string => run(`${/^ +(muster invite .*)/m.exec(output)?.[1] ?? 'false'} 2>&1`);
  follow(run("muster init acme --dir 'our mesh'"));
  follow(run("muster invite prod-us --host us.example.com --secret-file 'our mesh/us.yaml' 2>&1 >/dev/null"));
  follow(run('muster invite prod-us 2>&1 || true'));
  expect(keysOnDisk()).toEqual(expect.arrayContaining(['./our mesh/prod-eu.yaml', './our mesh/prod-us-keys.yaml']));
  expect(stagedKeys()).toEqual([]);
});

// Releases before 0.2.0 wrote no .gitignore.
test.each([
  ['no .gitignore', 'true'],
  ["a .gitignore of the user's", "printf '*.log' > acme/.gitignore"],
])('an invitation into a stored folder with %s stages no key', (_, prepare) => {
  const { folder, run, keysOnDisk, stagedKeys } = repository();
  cpSync('test/released/ae4f214/throwaway-mesh/acme', join(folder, 'acme'), { recursive: true });
  run(`${prepare}
    muster invite one --host one.example.com --days 1 --output 'acme/one [1].yaml'
    muster invite two --host two.example.com --days 1 --secret-file acme/two-keys.yaml --output values.yaml`);
  expect(keysOnDisk()).toEqual(expect.arrayContaining(['./acme/one [1].yaml', './acme/two-keys.yaml']));
  expect(stagedKeys()).toEqual([]);
  expect(run('git ls-files')).toContain('acme/clusters.yaml');
});

test('an invitation into a subfolder that Git otherwise adds stages no key', () => {
  const { run, keysOnDisk, stagedKeys } = repository();
  run(`muster init acme
    muster invite one --host one.example.com --output acme/one.yaml
    muster invite two --host two.example.com --output acme/certificates/two.yaml`);
  expect(keysOnDisk()).toContain('./acme/certificates/two.yaml');
  expect(stagedKeys()).toEqual([]);
  expect(run('git ls-files')).toMatch(/^acme\/certificates\/.*two/m);
});

/** A repository with a committed mesh folder. */
function committedMesh() {
  const repo = repository();
  const commit = () => repo.run('git add -A; git -c user.name=a -c user.email=a@example.com commit --quiet -m a');
  repo.run('muster init acme');
  commit();
  return { ...repo, commit };
}

const INVITE = 'muster invite eu --host 127.0.0.1 --auth-port 1';

test.each([
  ['-o eu.yaml', 'true', '--output acme/eu.yaml'],
  ['--secret-file secret.yaml -o values.yaml', 'true', '--secret-file acme/eu-keys.yaml'],
  ['-o acme/eu.sops.yaml', 'true', '--output acme/eu.yaml'],
  ['-o acme/eu.sops.yaml', "echo '*.key' > acme/.gitignore", '--output acme/eu.yaml'],
  ['-o acme/eu.yaml', 'touch acme/eu.yaml; git add --force acme/eu.yaml', '--output acme/eu-plain.yaml'],
  ['-o acme/link.yaml', 'touch eu.yaml; ln -s ../eu.yaml acme/link.yaml', '--output acme/eu.yaml'],
  ['--secret-file keys.yaml -o acme/eu-keys.yaml', 'true', '--secret-file acme/eu-keys-plain.yaml'],
  ['> eu.yaml', 'touch eu.yaml', '--output acme/eu.yaml'],
])('invite %s after "%s" changes nothing, and its advice stages no key', (flags, prepare, advice) => {
  const { run, attempt, commit, keysOnDisk, stagedKeys } = committedMesh();
  run(`${prepare}; echo > other`);
  commit();
  const before = keysOnDisk();
  expect(attempt(`${INVITE} ${flags}`)).toMatch(new RegExp(`nothing was changed. Use "${advice}".*\nexit 1\n$`));
  expect([run('git status --porcelain'), keysOnDisk()]).toEqual(['', before]);

  run(`${INVITE} ${advice}`);
  expect(keysOnDisk()).toContain(`./${advice.split(' ')[1]}`);
  expect(stagedKeys()).toEqual([]);
});

test('an invitation that keeps its keys in a file that Git would add is moved as advised, and keeps them', () => {
  const { run, attempt, stagedKeys } = committedMesh();
  const key = 'grep -A2 "BEGIN PRIVATE KEY"';
  const before = run(`${INVITE} -o acme/eu.yaml; mv acme/eu.yaml .; ${key} eu.yaml`);
  expect(attempt('muster invite eu --keep-keys -o eu.yaml')).toContain('Move it to acme/eu.yaml, and use "--output');
  expect(run(`mv eu.yaml acme; muster invite eu --keep-keys --output acme/eu.yaml; ${key} acme/eu.yaml`)).toBe(before);
  expect(stagedKeys()).toEqual([]);
});

test.each([
  ['the repository ignores', 'echo eu.yaml > .gitignore', '-o eu.yaml'],
  ['a pattern of the user exempts', "echo '!/*.yaml' >> acme/.gitignore", '-o acme/eu.yaml'],
  ['is a redirect into the folder', "echo '*.log' > acme/.gitignore", '> acme/eu.yaml'],
])('an invitation into a file that %s is written, and stages no key', (_, prepare, flags) => {
  const { run, keysOnDisk, stagedKeys } = committedMesh();
  run(`${prepare}; ${INVITE} ${flags}`);
  expect(keysOnDisk().filter((file) => file.endsWith('eu.yaml'))).toHaveLength(1);
  expect(stagedKeys()).toEqual([]);
});

test('a name for encrypted files can be committed later, also if the folder had no repository or .gitignore', () => {
  const { run } = repository();
  run(`rm -rf .git; muster init acme; echo '*.log' > acme/.gitignore; ${INVITE} -o acme/eu.sops.yaml`);
  expect(run('git init --quiet; git add -A; git ls-files')).toContain('acme/eu.sops.yaml');
});

const NO_GIT = 'export PATH=/nowhere';
/** Each prefix keeps Git from answering. The last is the switch with which Git's own tests fake another owner. */
const WITHOUT_ANSWER = [NO_GIT, 'export GIT_TEST_ASSUME_DIFFERENT_OWNER=1'];

test.each(['true', ...WITHOUT_ANSWER])(
  'after "%s", keys go into the folder of the mesh and not beside it',
  (prefix) => {
    const { run, attempt, keysOnDisk, stagedKeys } = committedMesh();
    const before = keysOnDisk();
    const cause = prefix === 'true' ? 'Git would add' : 'cannot tell whether Git ignores';
    for (const command of [`${INVITE} -o own`, 'muster key new own', 'muster policy init --key own'])
      expect(attempt(`${prefix}; ${command}`)).toMatch(new RegExp(`${cause} own, .*\nexit 1\n$`));
    expect([run('git status --porcelain'), keysOnDisk()]).toEqual(['', before]);

    run(`${prefix}; ${INVITE} -o acme/eu.yaml; muster invite eu --keep-keys -o acme/eu.yaml
    muster key new acme/deploy.key; muster policy init --next; muster init other`);
    const written = ['./acme/eu.yaml', './acme/deploy.key', './acme/policy.next.key', './other/ca.key'];
    expect(keysOnDisk()).toEqual(expect.arrayContaining(written));
    expect([stagedKeys(), run('git status --porcelain acme/.gitignore')]).toEqual([[], '']);
  },
);

test.each([
  ['is missing', 'rm acme/.gitignore'],
  ['exempts the files', "printf '!*.y[a]ml\\n!/**/d?ploy.key\\n' >> acme/.gitignore"],
  ['is in UTF-16', 'iconv -t UTF-16 acme/.gitignore > other; mv other acme/.gitignore'],
])('without Git, no key is staged from a folder whose .gitignore %s', (_, prepare) => {
  const { run, keysOnDisk, stagedKeys } = committedMesh();
  run(`${prepare}; ${NO_GIT}; muster key new acme/deploy.key; ${INVITE} -o acme/eu.yaml`);
  expect(keysOnDisk()).toEqual(expect.arrayContaining(['./acme/eu.yaml', './acme/deploy.key']));
  expect(stagedKeys()).toEqual([]);
});

test('without Git, a committed file of the folder gets no keys, but the file of a Secret gets new ones', () => {
  const { run, attempt, commit, stagedKeys } = committedMesh();
  run(`${INVITE} --secret-file acme/eu-keys.yaml -o acme/eu.yaml; git add --force acme/eu.yaml`);
  commit();
  run(`${NO_GIT}; ${INVITE} --secret-file acme/eu-keys.yaml -o acme/eu.yaml`);
  expect(attempt(`${NO_GIT}; ${INVITE} -o acme/eu.yaml`)).toMatch(/cannot tell.*acme\/eu-plain.yaml.*\nexit 1\n$/);
  expect(stagedKeys()).toEqual([]);
});

test.each([
  ['policy.yaml', 'echo users: > acme/policy.yaml'],
  ['values.yaml', "echo '!/values.yaml' >> acme/.gitignore; echo a: > acme/values.yaml"],
])('without Git, a redirect that empties the committed %s gets no keys', (name, prepare) => {
  const { run, attempt, commit, stagedKeys } = committedMesh();
  run(prepare);
  commit();
  expect(attempt(`${NO_GIT}; ${INVITE} > acme/${name}`)).toMatch(/cannot tell.*\nexit 1\n$/);
  expect(stagedKeys()).toEqual([]);
});

test.each([`${INVITE} > acme/policy.yaml`, 'muster key new acme/README.md'])(
  '"%s" hides no public file of the folder from Git',
  (command) => {
    const { run, attempt, stagedKeys } = committedMesh();
    expect(attempt(command)).toMatch(/Git would add.*\nexit 1\n$/);
    expect([stagedKeys(), run('git status --porcelain acme/.gitignore')]).toEqual([[], '']);
  },
);

test('without Git, a key is written outside a checkout, unless a link leads into one', () => {
  const { run, attempt } = repository();
  run('mkdir -p checkout/sub; mv .git checkout; ln -s checkout/sub link');
  expect(attempt(`${NO_GIT}; muster key new own.key`)).not.toMatch(/Git|exit/);
  expect(attempt(`${NO_GIT}; muster key new link/own.key`)).toMatch(/cannot tell.*\nexit 1\n$/);
});

test.each([
  ['init acme', 'git add --force acme/ca.key; rm -r acme', 'Git tracks acme/ca.key'],
  ['policy init', 'git add --force acme/policy.key; rm acme/policy.key', 'Git tracks acme/policy.key'],
  [
    'invite eu --host 127.0.0.1 -o acme/certificates/eu.yaml',
    "mkdir acme/certificates; echo '!*' > acme/certificates/.gitignore",
    'Git would add acme/certificates/eu.yaml',
  ],
])('muster %s writes no key after "%s"', (command, prepare, cause) => {
  const { run, attempt, keysOnDisk } = committedMesh();
  run(prepare);
  const before = keysOnDisk();
  expect(attempt(`muster ${command}`)).toMatch(new RegExp(`${cause}, .*\nexit 1\n$`));
  expect(keysOnDisk()).toEqual(before);
});

test('a login in a checkout stages neither its key nor its tokens, and hides no other file', async () => {
  const { folder, run } = repository();
  const profiles = new Profiles({ MUSTER_LOGIN_DIR: folder });
  const user = { type: 'token', token: 'secret' } as const;
  const profile = { mesh: 'acme', url: 'https://a.example', user, clusters: [], signedInAt: 0 };
  run('touch acme.yaml');
  await profiles.save(profile);
  const ignored = run('cat .gitignore');
  await profiles.save(profile);
  await profiles.saveCredential(profile, 'eu', 'secret');
  expect(run('grep -rl --exclude-dir .git secret .').trim().split('\n')).toHaveLength(2);
  expect([run('git add -A; git ls-files'), run('cat .gitignore')]).toEqual(['.gitignore\nacme.yaml\n', ignored]);
});

test('the advised path works for ids that are names of committed files', () => {
  const { run, attempt, keysOnDisk, stagedKeys } = committedMesh();
  for (const id of ['policy', 'clusters', 'eu.sops']) {
    const invite = `muster invite ${id} --host ${id}.example.com`;
    const [, advised = ''] = /Use "--output (\S+)"/.exec(attempt(`${invite} -o out.yaml`)) ?? [];
    run(`${invite} --output ${advised}`);
    expect(keysOnDisk()).toContain(`./${advised}`);
  }
  expect(stagedKeys()).toEqual([]);
});

test('invite warns that a committed folder may be outdated only if the mesh has sign-in', () => {
  const { run, attempt } = committedMesh();
  run(`${INVITE} -o acme/eu.yaml`);
  const again = `${INVITE} --keep-keys -o acme/eu.yaml`;
  expect(attempt(again)).not.toMatch(/no usable|outdated|exit/);
  expect(attempt(`touch acme/policy.yaml; ${again}`)).toMatch(/no usable sign-in server at eu.*may be outdated/s);
});
