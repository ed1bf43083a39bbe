// @module-tag long
import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  ALLOWED,
  CROSSING,
  DIALING,
  type Finding,
  IMPORTED_FILES,
  IMPURE,
  LEAKING,
  READING,
  UNAWAITED,
} from '../../../unit/scripts/architecture/planted.ts';

/**
 * Tests the checks of the architecture. Files with one violation each are added to a copy of the pure core. Every tool
 * of `npm run check` that checks the core runs once over the copy and must report the file and its violation.
 */
const ROOT = join(import.meta.dirname, '../../../..');
const CONFIGS = ['package.json', 'tsconfig.json', 'tsconfig.core.json', '.oxlintrc.json', '.dependency-cruiser.mjs'];
const CORE = ['src/base', 'src/store', 'src/gossip'];
/** The violations that are planted after the compiler has run. */
const BEYOND_TYPES = [...CROSSING, ...DIALING, ...LEAKING, ...READING, ...UNAWAITED];

let tree = '';
let findings: readonly Finding[] = [];

beforeAll(async () => {
  tree = await realpath(await mkdtemp(join(tmpdir(), 'muster-boundaries-')));
  for (const folder of CORE) await cp(join(ROOT, folder), join(tree, folder), { recursive: true });
  for (const config of CONFIGS) await cp(join(ROOT, config), join(tree, config));
  await symlink(join(ROOT, 'node_modules'), join(tree, 'node_modules'));
  for (const { file, code } of IMPURE) await plant(file, code);
  const compiled = await types();
  for (const { file, code } of [...BEYOND_TYPES, ...ALLOWED]) await plant(file, code);
  for (const [file, code] of Object.entries(IMPORTED_FILES)) await plant(file, code);
  findings = [compiled, await lint(), await boundaries()].flat();
}, 300_000);

afterAll(async () => {
  await rm(tree, { recursive: true, force: true });
});

describe.each([
  { group: 'the pure core refuses', cases: IMPURE },
  { group: 'the import table refuses', cases: CROSSING },
  { group: 'only the dialer opens connections: the lint refuses', cases: DIALING },
  { group: "a peer's certificate is read without a leak: the lint refuses", cases: LEAKING },
  { group: 'one reader for text and one for YAML: the lint refuses', cases: READING },
  { group: 'a property is awaited: the lint refuses', cases: UNAWAITED },
])('$group', ({ cases }) => {
  it.each(cases)('$what', ({ file, expected }) => {
    for (const [tool, words] of Object.entries(expected)) {
      const said = findings
        .filter((finding) => finding.tool === tool && finding.file === file)
        .map(({ message }) => message);
      expect(said, `${tool} on ${file}`).toContainEqual(expect.stringMatching(words));
    }
  });
});

describe('the import table allows', () => {
  it.each(ALLOWED)('$what', ({ file }) => {
    expect(findings.filter((finding) => finding.file === file)).toEqual([]);
  });
});

describe('the architecture checks', () => {
  it('report nothing in the core itself', () => {
    const planted = new Set([...IMPURE, ...BEYOND_TYPES].map(({ file }) => file));
    // Without the runtime, a module of base may have no importer, and the added imports of `../gossip` make cycles.
    const others = findings.filter(
      ({ file, message }) => !planted.has(file) && !/^(?:no-orphans|no-circular)/.test(message),
    );
    expect(others).toEqual([]);
  });

  it('have a planted violation of each import rule', async () => {
    const { default: config } = (await import(join(ROOT, '.dependency-cruiser.mjs'))) as {
      default: { forbidden: { name: string }[] };
    };
    const violated = new Set(findings.map(({ message }) => message.split(':', 1)[0]));
    expect(config.forbidden.map(({ name }) => name).filter((name) => !violated.has(name))).toEqual([]);
  });

  it('are part of npm run check', async () => {
    const { scripts } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8')) as {
      scripts: Record<string, string>;
    };
    expect(scripts['check']).toMatch(/npm run lint .*npm run types:restricted .*npm run boundaries/);
    expect(scripts['types:restricted']).toContain('tsc -p tsconfig.core.json');
    // The linter compiles the whole project anyway, so it also reports the type errors.
    expect(scripts['lint']).toContain('--type-aware --type-check --deny-warnings');
    expect(scripts['boundaries']).toContain('--config .dependency-cruiser.mjs src');
  });
});

async function plant(file: string, code: string): Promise<void> {
  await mkdir(dirname(join(tree, file)), { recursive: true });
  await writeFile(join(tree, file), `${code}\n`);
}

/**
 * Runs a tool of node_modules in the copy and returns its standard output. The tool must fail, since there are
 * violations.
 */
function run(bin: string, ...args: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    const command = [join(ROOT, 'node_modules/.bin', bin), ...args];
    execFile(process.execPath, command, { cwd: tree, maxBuffer: 1 << 26 }, (error, stdout, stderr) => {
      if (error === null) reject(new Error(`${bin} found nothing in a tree full of violations`));
      else if (stdout === '') reject(new Error(`${bin} said nothing: ${stderr}`));
      else resolve(stdout);
    });
  });
}

async function types(): Promise<Finding[]> {
  const output = await run('tsc', '-p', 'tsconfig.core.json', '--pretty', 'false');
  return [...output.matchAll(/^(?<file>\S+?)\(\d+,\d+\): (?<message>.*)$/gm)].map(({ groups }) => ({
    tool: 'types',
    file: groups?.['file'] ?? '',
    message: groups?.['message'] ?? '',
  }));
}

async function lint(): Promise<Finding[]> {
  const runs = [
    await run('oxlint', '--deny-warnings', '-f', 'json', 'src'),
    await run('oxlint', '--type-aware', '-f', 'json', ...UNAWAITED.map(({ file }) => file)),
  ];
  const diagnostics = runs.flatMap((output) => JSON.parse(output).diagnostics) as {
    filename: string;
    code: string;
    message: string;
  }[];
  return diagnostics.map(({ filename, code, message }) => ({
    tool: 'lint',
    file: filename,
    message: `${code}: ${message}`,
  }));
}

async function boundaries(): Promise<Finding[]> {
  // In the copy, node_modules is a symbolic link, which dependency-cruiser must not resolve.
  await plant(
    'cruise.mjs',
    `import config from './.dependency-cruiser.mjs';
export default { ...config, options: { ...config.options, preserveSymlinks: true } };`,
  );
  const output = await run('depcruise', '--config', 'cruise.mjs', 'src', 'sim', 'test');
  return [...output.matchAll(/^ +error (?<rule>\S+): (?<from>\S+)(?: → *(?<to>.*))?$/gm)].map(({ groups }) => ({
    tool: 'boundaries',
    file: groups?.['from'] ?? '',
    message: `${groups?.['rule']}: ${groups?.['to'] ?? ''}`,
  }));
}
