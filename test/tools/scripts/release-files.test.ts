// @module-tag alone
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { version } from '../../../src/platform/process/version.ts';
import { GuideFolder } from '../../helpers/docs/guide-folder.ts';
import { startSupervised, untilMatch } from '../../helpers/node/supervised.ts';

const IMAGE = 'registry.example.com/acme/muster';
const SCRIPT = 'scripts/release-files.mjs';
const EXECUTABLE = `muster-${version}-linux-${process.arch}`;
const SIDECAR = `muster-sidecar-${version}.tar.gz`;

describe('the files of a release', () => {
  const folder = mkdtempSync(join(tmpdir(), 'muster-release-files-'));
  const run = (program: string, ...args: readonly string[]): string =>
    execFileSync(program, args, { cwd: folder, encoding: 'utf8' });
  let tools = '';
  let written: readonly string[] = [];

  beforeAll(() => {
    tools = execFileSync('bash', ['scripts/install/kubernetes.sh'], { encoding: 'utf8' }).trim();
    const env = { ...process.env, PATH: `${tools}:${process.env['PATH']}` };
    execFileSync(process.execPath, [SCRIPT, `v${version}`, IMAGE, folder], { env, stdio: 'pipe' });
    written = readdirSync(folder);
  }, 600_000);

  afterAll(() => rmSync(folder, { recursive: true }));

  test('are the executable, the chart, the package, the sidecar and the SBOM, with checksums', () => {
    const files = [
      `${EXECUTABLE}.tar.gz`,
      `muster-${version}.tgz`,
      `muster-mesh-${version}.tgz`,
      SIDECAR,
      'muster.cdx.json',
    ];
    expect(written.toSorted()).toEqual(['SHA256SUMS', ...files].toSorted());
    const checked = run('sha256sum', '--check', 'SHA256SUMS');
    for (const file of files) expect(checked).toContain(file);
  });

  test('the chart names the published image', () => {
    const values: unknown = parse(run(join(tools, 'helm'), 'show', 'values', `muster-${version}.tgz`));
    expect(values).toMatchObject({ kubernetes: { image: { repository: IMAGE } } });
  });

  test('the sidecar names the published image, and its post-renderer runs without a checkout', () => {
    run('tar', '-xzf', SIDECAR);
    const images = run('grep', '-rhoE', '[^ ]+/muster:[^ ]+', 'deploy').trim().split('\n');
    expect(new Set(images)).toEqual(new Set([`${IMAGE}:${version}`]));
    writeFileSync(join(folder, 'kustomization.yaml'), 'kind: Component\ncomponents: [deploy/sidecar]');
    const render = `PATH="${tools}:$PATH" deploy/sidecar/helm/run . < deploy/sidecar/sample-server.yaml`;
    expect(run('sh', '-c', render)).toContain(`image: ${IMAGE}:${version}`);
  });

  test('the executable runs a mesh and the simulator without Node.js', () => {
    run('tar', '-xzf', `${EXECUTABLE}.tar.gz`);
    const muster = (...args: readonly string[]) =>
      execFileSync(join(folder, EXECUTABLE, 'muster'), args, { cwd: folder, encoding: 'utf8', env: { HOME: folder } });
    expect(muster('version')).toContain(`muster ${version}`);
    // Fails unless the agents find each other.
    expect(muster('demo', '--nodes', '2', '--for', '10s')).toContain('HEALTHY');
    expect(muster('sim', 'fuzz', '--runs', '4')).toContain('nothing was violated');
  });

  test("the executable unpacks the build's programs as executable, and writes a post-renderer that runs", () => {
    run('tar', '-xzf', `${EXECUTABLE}.tar.gz`);
    const home = mkdtempSync(join(folder, 'home-'));
    const env = { HOME: home, PATH: `${join(folder, EXECUTABLE)}:${tools}:${process.env['PATH']}` };
    const shell = (script: string): string => execFileSync('sh', ['-ec', script], { cwd: home, encoding: 'utf8', env });
    const [build, component] = [resolve('dist'), resolve('deploy/sidecar')];
    const files = new GuideFolder(home);
    files.writeSites();
    files.edit('install/helm-flux-argo.md', "Name the chart's workload");
    shell("sed -i '/^workload:/d' sites.yaml; muster render");

    const programsIn = (path: string): string => shell(`cd ${path} && find . -type f -perm -u+x | sort`);
    expect(programsIn(`'${build}'`)).toContain('./deploy/sidecar/helm/run\n');
    expect(programsIn('.cache/muster/*/dist')).toBe(programsIn(`'${build}'`));
    // docs/install/own-folders.md has users of the executable copy the component from the checkout.
    expect(shell(`diff -r .cache/muster/*/dist/deploy/sidecar '${component}'`)).toBe('');

    expect(shell('sites/prod-ap/generated/muster/helm/run sites/prod-ap < base/web/server.yaml')).toContain(
      `/muster:${version}`,
    );
  });

  test('the executable supervises its agent', async (context) => {
    run('tar', '-xzf', `${EXECUTABLE}.tar.gz`);
    // The shell drops Node.js and its script from the command.
    const inside = ['sh', '-c', 'exec "$0" agent', join(folder, EXECUTABLE, 'muster')];
    const pod = await startSupervised(context, { inside, env: { HOME: folder } });
    await untilMatch(pod.output, /"READY"/);
    process.kill(pod.agentPid(), 'SIGKILL');
    await untilMatch(pod.output, /"AGENT_DOWN".*"READY"/s);
    pod.supervisor.kill('SIGTERM');
    expect(await pod.exited).toEqual({ code: 0, signal: null });
  });

  test('a tag that is not the version of the package is refused', () => {
    expect(spawnSync(process.execPath, [SCRIPT, 'v99.0.0', IMAGE, folder], { encoding: 'utf8' })).toMatchObject({
      status: 1,
      stderr: `The tag is v99.0.0, but package.json has the version ${version}.\n`,
    });
  });
});
