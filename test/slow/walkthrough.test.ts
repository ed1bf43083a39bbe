import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const run = promisify(execFile);

/** The commands of the walkthrough, each with the output below it. `npm run docs` updates them. */
const WALKTHROUGH = [
  ...readFileSync('docs/internals/simulator.md', 'utf8').matchAll(/^```console\n\$ (.*)\n([^]*?)^```/gm),
].map(([, command = '', output = '']) => ({ command, output }));

test.for(WALKTHROUGH)('the walkthrough shows the output of $command', async ({ command, output }) => {
  const { stdout } = await run('bash', ['-c', command]);
  expect(stdout).toBe(output);
});
