import { execFile } from 'node:child_process';
import { cp, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { OPENAPI_COPY } from '../../../../scripts/openapi-copy.ts';

/** Runs a program with more arguments, and returns its output. */
type Program = (...args: readonly string[]) => Promise<string>;

export const CLIENTS = ['go', 'java okhttp-gson', 'java native', 'python'] as const;
export const PARSERS = ['yaml.v3 of Go', 'sigs.k8s.io/yaml of Go', 'SnakeYAML and Jackson', 'Python'] as const;
/** The clients send it as a bearer token. */
export const TOKEN = 'generated-0123456789abcdef';

export interface Programs {
  readonly clients: Readonly<Record<(typeof CLIENTS)[number], Program>>;
  readonly parsers: Readonly<Record<(typeof PARSERS)[number], Program>>;
}

/** The optimising compiler only costs time in runs this short. */
const QUICK_JVM = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
const GENERATORS = {
  'go/generated': { generatorName: 'go', additionalProperties: { withGoMod: false } },
  'java/okhttp-gson': { generatorName: 'java' },
  'java/native': { generatorName: 'java', library: 'native' },
  python: { generatorName: 'python' },
};

/**
 * Generates clients from the repository's OpenAPI document, with the generator's defaults, and compiles the programs of
 * this folder.
 */
export async function buildPrograms(folder: string): Promise<Programs> {
  const env = { ...process.env, TOKEN, NO_PROXY: '127.0.0.1', no_proxy: '127.0.0.1' };
  const run = async (file: string, args: readonly string[], more: object = {}): Promise<string> =>
    (await promisify(execFile)(file, args, { env: { ...env, ...more }, maxBuffer: 1 << 26 })).stdout;
  const tools = (await run('scripts/install/client-tools.sh', [])).trim();
  await cp(import.meta.dirname, folder, { recursive: true });

  const configs = Object.entries(GENERATORS).map(async ([output, settings], index) => {
    const config = join(folder, `${index}.json`);
    await writeFile(config, JSON.stringify({ ...settings, inputSpec: OPENAPI_COPY, outputDir: join(folder, output) }));
    return config;
  });
  await run('java', [...QUICK_JVM, '-jar', join(tools, 'generator.jar'), 'batch', ...(await Promise.all(configs))]);

  const java = async (library: string): Promise<(main: string) => Program> => {
    const root = join(folder, 'java', library);
    const classPath = ['-cp', `${tools}/java/*:${root}`];
    const generated = (await readdir(join(root, 'src/main'), { recursive: true }))
      .filter((name) => name.endsWith('.java'))
      .map((name) => join(root, 'src/main', name));
    const own = ['Library.java', '../Read.java', '../Parse.java'].map((name) => join(root, name));
    const options = [...QUICK_JVM.map((flag) => `-J${flag}`), '-encoding', 'UTF-8', '-proc:none', '-d', root];
    await run('javac', [...options, ...classPath, ...own, ...generated]);
    return (main) =>
      async (...args) =>
        run('java', [...QUICK_JVM, ...classPath, main, ...args]);
  };
  const [okhttp, native] = await Promise.all([
    java('okhttp-gson'),
    java('native'),
    // With -trimpath, Go's cache also serves the next run, which has another folder.
    run('go', ['build', '-C', join(folder, 'go'), '-trimpath', '-buildvcs=false', '-o', 'bin/', './read', './parse']),
  ]);
  const ofGo =
    (name: string, ...first: readonly string[]): Program =>
    async (...args) =>
      run(join(folder, 'go/bin', name), [...first, ...args]);
  const python =
    (name: string): Program =>
    async (...args) =>
      run('python3', [join(folder, 'python', name), ...args], { PYTHONPATH: join(tools, 'python') });
  return {
    clients: {
      go: ofGo('read'),
      'java okhttp-gson': okhttp('Read'),
      'java native': native('Read'),
      python: python('read.py'),
    },
    parsers: {
      'yaml.v3 of Go': ofGo('parse', 'v3'),
      'sigs.k8s.io/yaml of Go': ofGo('parse', 'kubernetes'),
      'SnakeYAML and Jackson': native('Parse'),
      Python: python('parse.py'),
    },
  };
}
