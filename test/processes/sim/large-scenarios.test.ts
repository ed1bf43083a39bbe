import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runMuster } from '../../helpers/general/program.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

test.for([
  ['13 MiB of steps', 'at 1s heal\n'.repeat(1_240_000), 2, /:200001: expected at most 200000 statements\n$/],
  ['too many repetitions', 'every 1ms from 0s to 90s heal\n'.repeat(3), 2, /at most 200000 steps/],
  ['200,000 repetitions', 'every 1ms from 1ms to 100s heal\n'.repeat(2), 0, /^$/],
  ['200,000 hosts in a step', `at 1s relabel ${'n1 '.repeat(200_000)}`, 0, /^$/],
  ['190,000 unknown hosts', 'at 1s crash n7\n'.repeat(190_000), 2, /^(.*expected a host from n0 to n1.*\n){100}$/],
] as const)('scenario limits: %s', async ([, steps, code, stderr], context) => {
  const file = join(await agentsOf(context).directory(), 'large.txt');
  await writeFile(file, `nodes 2\nrun 2s\n${steps}`);
  expect(await runMuster(['sim', 'run', file])).toMatchObject({ code, stderr: expect.stringMatching(stderr) });
});

test.for([
  'run 99999999h',
  'run 2s\nat 99999999h heal',
  'run 2s\neach 99999999h from 1s restart all',
  'run 2s\nevery 9999999h from 1s to 99999999h heal',
  'run 9999h\nset gossipInterval 10ms',
])('scenario limits: %j is refused before it runs', async (lines, context) => {
  const file = join(await agentsOf(context).directory(), 'long.txt');
  await writeFile(file, `nodes 2\n${lines}\n`);
  const stderr = expect.stringMatching(/expected a run of at most \w+ for 2 nodes, got \d+d/);
  expect(await runMuster(['sim', 'run', file])).toMatchObject({ code: 2, stderr });
});
