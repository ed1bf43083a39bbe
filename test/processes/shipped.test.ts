import { execFile } from 'node:child_process';
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { codeCacheOf, compileProgram } from '../../src/cli/compile-program.ts';

const PROGRAM = 'dist/src/cli/program.cjs';
const run = promisify(execFile);

interface Sbom {
  readonly components: readonly { readonly purl: string }[];
}

interface Package {
  readonly devDependencies: Readonly<Record<string, string>>;
}

describe('the build', () => {
  test('has a code cache that this version of Node.js accepts', () => {
    expect(compileProgram(resolve(PROGRAM)).cachedDataRejected).toBe(false);
  });

  test.each(['missing', 'damaged'])('runs with its code cache %s', async (what) => {
    const copy = await copyOfBuild();
    const cache = join(copy, codeCacheOf(PROGRAM));
    await (what === 'missing' ? rm(cache) : writeFile(cache, 'no cache at all'));
    const { stdout, stderr } = await run(process.execPath, [join(copy, 'dist/src/cli/main.js'), 'version']);
    expect(stdout).toMatch(/^muster \d/);
    expect(stderr).toBe('');
  });

  test('has source positions in stack traces at log level debug', async () => {
    const copy = await copyOfBuild();
    await writeFile(join(copy, 'package.json'), '{ "type": "module" }');
    const failing = run(process.execPath, [join(copy, 'dist/src/cli/main.js'), 'version'], {
      env: { ...process.env, MUSTER_LOG_LEVEL: 'debug' },
    });
    await expect(failing).rejects.toMatchObject({ stderr: expect.stringContaining('src/process/version.ts:3') });
  });

  test('has the licences of the bundled packages', async () => {
    const licences = await readFile('dist/THIRD-PARTY-LICENCES.txt', 'utf8');
    for (const name of ['@grpc/grpc-js', 'commander', 'fastify', 'pino']) expect(licences).toContain(`\n${name} `);
  });

  test('has an SBOM of the bundled packages, without those that only the development needs', async () => {
    const { components } = JSON.parse(await readFile('dist/muster.cdx.json', 'utf8')) as Sbom;
    const { devDependencies } = JSON.parse(await readFile('package.json', 'utf8')) as Package;
    const purls = components.map(({ purl }) => purl);
    expect(purls).toContain(`pkg:npm/%40grpc/grpc-js@${devDependencies['@grpc/grpc-js']}`);
    expect(purls.filter((purl) => /vitest|typescript|esbuild/.test(purl))).toEqual([]);
    expect(new Set(purls).size).toBe(purls.length);
  });
});

test('an agent loads no optional packages at startup', async () => {
  const { sources } = JSON.parse(await readFile(`${PROGRAM}.map`, 'utf8')) as { readonly sources: readonly string[] };
  const isBundled = (name: string): boolean => sources.some((source) => source.includes(`node_modules/${name}/`));
  expect(['fastify', '@grpc/proto-loader', 'vega', 'vega-lite'].filter(isBundled)).toEqual(['fastify']);
});

/** A copy of the build that the test can change. */
async function copyOfBuild(): Promise<string> {
  const copy = await mkdtemp(join(tmpdir(), 'muster-build-'));
  onTestFinished(async () => rm(copy, { recursive: true, force: true }));
  await cp('dist', join(copy, 'dist'), { recursive: true });
  await cp('package.json', join(copy, 'package.json'));
  await symlink(resolve('node_modules'), join(copy, 'node_modules'));
  return copy;
}
