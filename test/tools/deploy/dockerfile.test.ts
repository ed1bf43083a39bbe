import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { codeCacheOf } from '../../../src/cli/compile-program.ts';

// test/cluster builds and runs the image, for its own platform.

const [, build = '', runtime = ''] = readFileSync('Dockerfile', 'utf8').split(/^FROM /m);

test('Dockerfile: a build for another platform runs neither Node.js nor npm under emulation', () => {
  expect(build).toMatch(/^--platform=\$BUILDPLATFORM /);
  expect(runtime).not.toMatch(/--platform|(?:^RUN|&&) +(?:node|npm|npx) /m);
});

test('docs/install/sidecar.md pushes one image for amd64 and arm64', () => {
  const guide = readFileSync('docs/install/sidecar.md', 'utf8');
  // Docker's default builder may lack both an emulator and a store for such an image. With --node, an upgrade can
  // repeat the command.
  const [, builder] = /docker buildx create --name (\S+) --node \S+ --driver docker-container$/m.exec(guide) ?? [];
  expect(guide.match(/docker (?:buildx )?build .*/g)).toEqual([
    expect.stringMatching(`--builder ${builder} --platform linux/amd64,linux/arm64 .*--push `),
  ]);
});

test("Dockerfile: the default data folder is a volume, which is declared after it was given to the image's user", () => {
  const [, state] = /XDG_STATE_HOME=(\S+)/.exec(runtime) ?? [];
  const [, user] = /^USER (\S+)$/m.exec(runtime) ?? [];
  expect(runtime).toMatch(new RegExp(`chown ${user} ${state}/muster\\n[^]*\\nVOLUME ${state}/muster\\n`));
});

test('Dockerfile: the base image names its Debian release', () => {
  expect(readFileSync('Dockerfile', 'utf8')).toMatch(/^ARG NODE_IMAGE=\S+\/node:\d+-[a-z]+-slim$/m);
});

test.each([
  { BUILDARCH: 'arm64', TARGETARCH: 'arm64', hasCache: true },
  { BUILDARCH: 'arm64', TARGETARCH: 'amd64', hasCache: false },
])(
  'Dockerfile: built on $BUILDARCH for $TARGETARCH, the code cache is kept: $hasCache',
  ({ hasCache, ...variables }) => {
    const cwd = mkdtempSync(join(tmpdir(), 'muster-dockerfile-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const folder = join(cwd, 'dist/src/cli');
    const program = join(folder, 'program.cjs');
    const caches = [codeCacheOf(program), codeCacheOf(program, 'up'), codeCacheOf(join(folder, 'agent.cjs'))];
    mkdirSync(folder, { recursive: true });
    for (const cache of caches) writeFileSync(cache, '');
    const declared = Object.entries(variables).filter(([name]) => build.includes(`\nARG ${name}\n`));
    const [, command = ''] = /^RUN (.*TARGETARCH.*)$/m.exec(build) ?? [];
    execFileSync('sh', ['-c', command], { cwd, env: { PATH: process.env['PATH'], ...Object.fromEntries(declared) } });
    expect(caches.map((cache) => existsSync(cache))).toEqual([hasCache, hasCache, hasCache]);
  },
);
