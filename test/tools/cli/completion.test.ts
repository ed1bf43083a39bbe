import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Terminal } from '../../helpers/cli/terminal.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'muster-completion-'));
const agents: AgentProcess[] = [];

/** Two agents, and the command `muster` in the folder, which asks one of them. */
beforeAll(async () => {
  const first = new AgentProcess('prod-eu', []);
  agents.push(first);
  await first.ready();
  const second = new AgentProcess('prod-us', ['--join', first.gossip]);
  agents.push(second);
  await first.waitFor(allHealthy('prod-eu', 'prod-us'), HANG_MS, 'both are HEALTHY');
  const program = `#!/bin/sh\nMUSTER_HTTP=${first.http} exec ${process.execPath} ${resolve('dist/src/cli/main.js')} "$@"\n`;
  writeFileSync(join(folder, 'muster'), program, { mode: 0o755 });
});

afterAll(async () => {
  for (const agent of agents) agent.kill('SIGKILL');
  await Promise.all(agents.map(async (agent) => agent.exited));
  rmSync(folder, { recursive: true });
});

/** The script of the shipped program for a shell, as a file. */
async function scriptFor(shell: string): Promise<string> {
  const { code, stdout } = await runMuster(['completion', shell]);
  expect(code).toBe(0);
  const file = join(folder, `muster.${shell}`);
  writeFileSync(file, stdout);
  return file;
}

/** Command lines of the shipped program, and some of the completions of each. */
const LINES: readonly [string, readonly string[]][] = [
  ['muster ', ['agent', 'members', 'demo', 'sim', 'completion', 'help']],
  ['muster sim ', ['run', 'list', 'replay']],
  ['muster members --', ['--output', '--state', '--watch']],
  ['muster members -o ', ['table', 'wide', 'json', 'yaml']],
  ['muster policy status --show ', ['policy', 'blocks', 'revocations']],
  ['muster agent --log-level ', ['trace', 'silent']],
  ['muster completion ', ['bash', 'zsh', 'fish']],
  ['muster describe ', ['prod-eu', 'prod-us']],
  ['muster members prod-us ', ['prod-eu', 'prod-us']],
];

describe('completion of the shipped program', () => {
  it('works in bash', async () => {
    const script = await scriptFor('bash');
    for (const [line, expected] of LINES) {
      const words = line.split(' ').map((word) => `'${word}'`);
      const command = `PATH=${folder}:$PATH; source ${script}; COMP_WORDS=(${words.join(' ')}); COMP_CWORD=${words.length - 1}; _muster; echo "\${COMPREPLY[@]}"`;
      const offered = execFileSync('bash', ['--norc', '-c', command], { encoding: 'utf8' }).trim().split(' ');
      expect(offered, line).toEqual(expect.arrayContaining([...expected]));
    }
  });

  it('works in fish', async () => {
    const script = await scriptFor('fish');
    for (const [line, expected] of [...LINES, ['muster agent --config exam', ['examples/']] as const]) {
      const command = `set PATH ${folder} $PATH; source ${script}; complete -C '${line}'`;
      const offered = execFileSync('fish', ['--no-config', '-c', command], { encoding: 'utf8' })
        .split('\n')
        .map((entry) => entry.split('\t')[0]);
      expect(offered, line).toEqual(expect.arrayContaining([...expected]));
    }
  });

  it('works in zsh, as typed on a terminal', async (context) => {
    const script = await scriptFor('zsh');
    const zsh = new Terminal(context, 'zsh -f -i');
    zsh.press(`PATH=${folder}:$PATH; autoload -U compinit; compinit -D -u; source ${script}; PS1='rea''dy> '\r`);
    await zsh.shows(/ready> /, HANG_MS);
    for (const [line, expected] of LINES) {
      const from = zsh.text.length;
      zsh.press(`${line}\t\t`);
      for (const word of expected) await zsh.shows(new RegExp(`[ \\n]${word}[ \\n\\r]`), HANG_MS, from);
      const before = zsh.text.length;
      zsh.press('\u0003');
      await zsh.shows(/ready> /, HANG_MS, before);
    }
  });
});
