import { expect, it } from 'vitest';
import { modelOf } from '../../../src/cli/completion/command-model.ts';
import { manualPage } from '../../../src/cli/manual/page.ts';
import { buildProgram } from '../../../src/cli/program.ts';

it('the help and the manual page list every command under a task, with the first steps first', () => {
  const program = buildProgram();
  const model = modelOf(program);
  expect(model.commands.filter(({ group }) => group === '')).toEqual([]);
  const [, commands = ''] = program.helpInformation().split('\nFirst steps:\n');
  const listed = commands.match(/(?<=^ {2})[a-z-]+/gm) ?? [];
  expect(listed.slice(0, 3)).toEqual(['demo', 'init', 'invite']);
  expect(listed).toEqual(model.commands.map(({ path }) => path[1]));
  const manual = manualPage(model, '1.2.3', []).replaceAll('\\-', '-');
  expect(manual).toContain('.SH "FIRST STEPS"\n.SS "muster demo');
  expect([...new Set(manual.match(/(?<=^\.SS "muster )[a-z-]+/gm))]).toEqual(listed);
});

it('the help of remove, revoke, forget and leave says when to use each of them', () => {
  const names = ['remove', 'revoke', 'forget', 'leave'];
  const { commands } = modelOf(buildProgram());
  for (const name of names) {
    const { epilogue = '' } = commands.find(({ path }) => path[1] === name) ?? {};
    expect(epilogue.match(/(?<=^ {2})[a-z]+(?= {2})/gm), name).toEqual(names);
  }
});

it.for(['agent', 'auth-server'])('the help of muster %s wraps the descriptions of its flags', (name) => {
  const command = buildProgram().commands.find((each) => each.name() === name);
  const lines =
    command
      ?.configureOutput({ getOutHelpWidth: () => 80 })
      .helpInformation()
      .split('\n') ?? [];
  expect(lines.length).toBeGreaterThan(50);
  // A path or a URL can be longer than the column.
  expect(lines.filter((line) => line.length > 80 && line.trim().includes(' '))).toEqual([]);
});

it('the help of muster agent has each flag once under a topic, with those of the first day on top', () => {
  const agent = buildProgram().commands.find((each) => each.name() === 'agent');
  const sections = agent?.helpInformation().split(/^[A-Z].*:$/m) ?? [];
  const groups = sections.slice(1).map((section) => Array.from(section.match(/(?<=^ {2}(?:-h, )?)--[a-z-]+/gm) ?? []));
  expect(groups[0]?.slice(0, 4)).toEqual(['--config', '--node-id', '--mesh', '--join']);
  expect(groups.at(-1)).toEqual(['--drain-timeout', '--help']);
  expect(groups.flat()).toHaveLength((agent?.options.length ?? 0) + 1);
});

it('the help of all commands uses the terms of the manual, except in released names', () => {
  const text = manualPage(modelOf(buildProgram()), '1.2.3', []).replaceAll('\\-', '-');
  const prose = text.replaceAll(/--[a-z-]+|Node\.js|spiffe:\S+/g, '');
  expect(prose).toContain('Run the sign-in server');
  expect(prose.match(/\b(?:node|peer|fleet|replica|sibling|directive|auth\s+server)s?\b.*/gi)).toBeNull();
});
