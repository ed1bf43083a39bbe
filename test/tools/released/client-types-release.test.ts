import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { API, flattenDiagnosticMessage, ModuleKind, type RawCompilerOptions, ScriptTarget } from 'typescript/sync';
import { expect, type TestContext, test } from 'vitest';
import { agentsOf } from '../../helpers/node/agents.ts';
import { lastRelease } from '../../helpers/released/release.ts';

const OPTIONS: RawCompilerOptions = {
  strict: true,
  noEmit: true,
  allowImportingTsExtensions: true,
  module: ModuleKind.Preserve,
  target: ScriptTarget.ES2023,
  types: [],
};

/** Compiles a program that has the library of a release as `Old`, and today's as `New`. */
async function typeErrors(context: TestContext, release: string, program: string): Promise<readonly string[]> {
  const folder = await agentsOf(context).directory();
  execFileSync('tar', ['-x'], { cwd: folder, input: execFileSync('git', ['archive', `${release}:src/client`]) });
  const file = join(folder, 'program.ts');
  const imports = `import * as Old from './index.ts'; import * as New from '${resolve('src/client/index.ts')}';`;
  await writeFile(file, `${imports}\n${program}`);
  using compiler = new API();
  const compiled = compiler.createProgram([file], OPTIONS);
  return [...compiled.getSyntacticDiagnostics(file), ...compiled.getSemanticDiagnostics(file)].map(
    (found) => `TS${found.code} ${flattenDiagnosticMessage(found, ' ')}`,
  );
}

/**
 * A program that both makes and reads a value of each type that a release exports. A required member breaks one, a
 * wider union the other.
 */
function usingAllTypes(release: string): string {
  const index = execFileSync('git', ['show', `${release}:src/client/index.ts`], { encoding: 'utf8' });
  return (index.match(/\b[A-Z]\w+/g) ?? [])
    .map((name) => (name === 'WatchEvent' ? `${name}<string>` : name))
    .map((type) => `(made: Old.${type}): New.${type} => made; (read: New.${type}): Old.${type} => read;`)
    .join('\n');
}

test('client library: no type of the last release gains a required member, and its programs compile', async (context) => {
  const release = lastRelease();
  const program = `${usingAllTypes(release)}
      const library: typeof Old = New;
      const fake: ReturnType<typeof New.createClient> = Old.createClient();
      async (client: New.Client) => (await client.members()).map(({ id }) => id);`;
  expect(await typeErrors(context, release, program)).toEqual([]);
});
