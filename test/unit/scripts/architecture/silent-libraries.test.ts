import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';

const SRC = join(import.meta.dirname, '../../../../src');

/** The standard streams, the modules that use them, and the folders that print. */
const TERMINAL_USE =
  /\bstd(?:in|out|err)\b(?!\$)|\bconsole\.|\bemitWarning\b|'node:(?:console|readline|tty)\b|'(?:\.\.\/)+cli\//;

function terminalUsesIn(code: string): readonly string[] {
  return code.split('\n').filter((line) => !/^\s*(?:\/[/*]|\*)/.test(line) && TERMINAL_USE.test(line));
}

describe('the libraries behind the commands print nothing', () => {
  it.each([
    'sign-in/admin',
    'sign-in/entry',
    'sign-in/login',
    'sign-in/api-client',
    'remote',
    'sync',
    'preflight',
    'manifests',
  ])('src/%s does not use the terminal', (folder) => {
    const files = readdirSync(join(SRC, folder), { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.ts'),
    );
    expect(files).not.toEqual([]);
    const uses = files.flatMap((name) =>
      terminalUsesIn(readFileSync(join(SRC, folder, name), 'utf8')).map((line) => `${name}: ${line.trim()}`),
    );
    expect(uses).toEqual([]);
  });

  it.each([
    "process.stderr.write('text');",
    'const { stdout } = process;',
    "console.error('text');",
    "import { createInterface } from 'node:readline/promises';",
    "import { warn } from '../../cli/terminal/complain.ts';",
    "await import('../cli/login/terminal.ts');",
  ])('the check finds %s', (line) => {
    expect(terminalUsesIn(`// stdout in a comment\n${line}`)).toEqual([line]);
  });
});
