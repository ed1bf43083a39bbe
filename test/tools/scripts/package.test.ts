import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { type ProgramOptions, runMuster } from '../../helpers/general/program.ts';
import { AgentProcess, MEMBERLIST } from '../../helpers/node/agent-process.ts';
import { SpanCollector } from '../../helpers/platform/span-collector.ts';

const MAX_BYTES = 25e6;
const folder = mkdtempSync(join(tmpdir(), 'muster-package-'));
const installed = join(folder, 'lib/node_modules');
const options: ProgramOptions = { program: join(folder, 'bin/muster') };

const npm = (...args: readonly string[]) => execFileSync('npm', args, { encoding: 'utf8', stdio: 'pipe' });

/**
 * Installs the package of `npm pack` globally, below the folder. Offline, so that it fails if it depends on another
 * package.
 */
beforeAll(() => {
  const [{ filename }] = JSON.parse(npm('pack', '--ignore-scripts', '--json', '--pack-destination', folder)) as [
    { filename: string },
  ];
  npm('install', '--global', '--offline', '--no-audit', '--prefix', folder, join(folder, filename));
});

afterAll(() => rmSync(folder, { recursive: true }));

describe('the npm package', () => {
  test('installs one package in under 25 MB', () => {
    expect(readdirSync(installed)).toEqual(['muster-mesh']);
    const files = readdirSync(installed, { recursive: true, withFileTypes: true });
    expect(files.filter(({ name }) => name === 'node_modules')).toEqual([]);
    const sizes = files.map(({ parentPath, name }) => statSync(join(parentPath, name)).size);
    expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(MAX_BYTES);
  });

  test('has the source map that stack traces need', () => {
    expect(readdirSync(join(installed, 'muster-mesh/dist/src/cli'))).toContain('program.cjs.map');
  });

  test('has the code caches of the agent and of the short commands', () => {
    const files = readdirSync(join(installed, 'muster-mesh/dist/src/cli'));
    expect(files).toEqual(expect.arrayContaining(['agent.cjs.cache', 'frequent.cjs.cache', 'program.cjs.cache']));
  });

  test('installs the command, its completion and its manual page', () => {
    const command = `
      PATH=${folder}/bin:$PATH
      eval "$(muster completion bash)"
      COMP_WORDS=(muster vers) COMP_CWORD=1
      _muster
      muster "\${COMPREPLY[@]}"`;
    expect(execFileSync('bash', ['--norc', '-c', command], { encoding: 'utf8' })).toMatch(/^muster \d/);
    expect(readFileSync(join(folder, 'share/man/man1/muster.1'), 'utf8')).toContain('.SH NAME');
  });

  test('has a client library for Node.js and browsers, and its types fit the examples of its pages', async () => {
    const examples = ['docs/reference/cli-and-client.md', 'docs/sign-in/reference/http-api.md'].flatMap((page) => {
      const blocks = Array.from(readFileSync(page, 'utf8').matchAll(/^```ts\n(.*?)^```/gms));
      expect(blocks, page).not.toHaveLength(0);
      return blocks;
    });
    const files = examples.map(([, code = ''], index) => {
      const file = join(folder, `lib/example-${index}.mts`);
      writeFileSync(file, code);
      return file;
    });
    const flags = ['--strict', '--noEmit', '--module', 'nodenext', '--target', 'es2023', '--lib', 'es2023,dom'];
    execFileSync('node_modules/.bin/tsc', ['--ignoreConfig', ...flags, ...files], { encoding: 'utf8' });
    const script = `import { createClient } from 'muster-mesh/client'; createClient()`;
    const run = promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], {
      cwd: join(folder, 'lib'),
    });
    await expect(run).rejects.toThrow('createClient needs the URL of a sign-in server');
  });

  test('runs an agent that exports traces', async (context) => {
    const collector = await new SpanCollector().start();
    context.onTestFinished(async () => collector.stop());
    const agent = new AgentProcess('a', [], { ...options, env: collector.env('a') });
    context.onTestFinished(() => agent.kill('SIGKILL'));
    await agent.ready();
    expect((await agent.get(MEMBERLIST)).status).toBe(200);
    await eventually({
      what: 'a span of the request arrives',
      read: () => collector.spans.map(({ attributes }) => attributes['http.route']),
      until: (routes) => routes.includes(MEMBERLIST),
    });
  });

  test('issues certificates and runs the simulator', async () => {
    const mesh = join(folder, 'acme');
    expect(await runMuster(['init', 'acme', '--dir', mesh], options)).toMatchObject({ code: 0 });
    const invite = ['invite', 'prod-eu', '--host', '127.0.0.1', '--dir', mesh];
    expect(await runMuster(invite, options)).toMatchObject({ code: 0, stdout: expect.stringContaining('PRIVATE KEY') });
    const report = ['sim', 'run', 'crash', '--report', join(folder, 'report')];
    expect(await runMuster(report, options)).toMatchObject({ code: 0 });
    expect(await runMuster(['sim', 'fuzz', '--runs', '4'], options)).toMatchObject({ code: 0 });
  });
});
