import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { modelOf } from '../../../src/cli/completion/command-model.ts';
import { manualPage } from '../../../src/cli/manual/page.ts';
import { buildProgram } from '../../../src/cli/program.ts';

it('the help and the manual page list the commands by task, but the help only names those of sign-in', () => {
  const program = buildProgram();
  const model = modelOf(program);
  expect(model.commands.filter(({ group }) => group === '')).toEqual([]);
  const [, commands = ''] = program.helpInformation().split('\nFirst steps:\n');
  const listed = commands.match(/(?<=^ {2})[a-z-]+/gm) ?? [];
  expect(listed.slice(0, 3)).toEqual(['demo', 'init', 'render']);
  const all = model.commands.map(({ path }) => path[1]);
  const signIn = model.commands.filter(({ group }) => /sign in/i.test(group)).map(({ path }) => path[1]);
  expect(signIn).toHaveLength(12);
  expect(listed).toEqual(all.filter((name) => !signIn.includes(name)));
  expect(model.epilogue.replaceAll('\n', ' ')).toContain(signIn.join(', '));
  const manual = manualPage(model, '1.2.3', []).replaceAll('\\-', '-');
  expect(manual).toContain('.SH "FIRST STEPS"\n.SS "muster demo');
  expect([...new Set(manual.match(/(?<=^\.SS "muster )[a-z-]+/gm))]).toEqual(all);
});

it('the help of remove, revoke, forget and leave says when to use each of them', () => {
  const names = ['remove', 'revoke', 'forget', 'leave'];
  const { commands } = modelOf(buildProgram());
  for (const name of names) {
    const { epilogue = '' } = commands.find(({ path }) => path[1] === name) ?? {};
    expect(epilogue.match(/(?<=^ {2})[a-z]+(?= {2})/gm), name).toEqual(names);
  }
});

const withSubcommands = (command: Command): Command[] => [command, ...command.commands.flatMap(withSubcommands)];

function helpOf(command: Command | undefined, columns: number): string {
  let text = '';
  command?.configureOutput({ getOutHelpWidth: () => columns, writeOut: (part) => (text += part) }).outputHelp();
  return text;
}

it.for([60, 80, 160])('the help of every command fits %i columns', (columns) => {
  const helps = withSubcommands(buildProgram()).map((command) => helpOf(command, columns));
  // Examples and tables are written for 80 columns.
  const lines = helps.flatMap((help) =>
    (columns < 80 ? help.replace(/^(?:Examples|Which command).*/ms, '') : help).split('\n'),
  );
  expect(lines.length).toBeGreaterThan(1_000);
  // A path or a URL can be longer than the column.
  expect(lines.filter((line) => line.length > columns && line.trim().includes(' '))).toEqual([]);
});

it.for([
  ['muster', 80],
  ['members', 80],
  ['members', 160],
  ['invite', 80],
] as const)('the help of %s at %i columns', async ([name, columns]) => {
  const command = withSubcommands(buildProgram()).find((each) => each.name() === name);
  await expect(helpOf(command, columns)).toMatchFileSnapshot(`screens/help-${name}-${columns}.txt`);
});

it('the help of muster agent has each flag once under a topic, with those of the first day on top', () => {
  const agent = buildProgram().commands.find((each) => each.name() === 'agent');
  const sections = agent?.helpInformation().split(/^[A-Z].*:$/m) ?? [];
  const groups = sections.slice(1).map((section) => Array.from(section.match(/(?<=^ {2}(?:-h, )?)--[a-z-]+/gm) ?? []));
  expect(groups[0]?.slice(0, 6)).toEqual([
    '--config',
    '--node-id',
    '--mesh',
    '--gossip-bind',
    '--gossip-advertise',
    '--join',
  ]);
  expect(groups.at(-1)).toEqual(['--drain-timeout', '--help']);
  expect(groups.flat()).toHaveLength((agent?.options.length ?? 0) + 1);
});

it('the help of all commands uses the terms of the manual, except in released names', () => {
  const text = manualPage(modelOf(buildProgram()), '1.2.3', []).replaceAll('\\-', '-');
  const prose = text.replaceAll(/--[a-z-]+|Node\.js|spiffe:\S+|Key: \S+/g, '');
  expect(prose).toContain('Run the sign-in server');
  expect(prose.match(/\b(?:node|peer|fleet|replica|sibling|directive|auth\s+server)s?\b.*/gi)).toBeNull();
});
