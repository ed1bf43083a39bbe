import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { codeBlock } from '../../cluster/lab/manual.ts';
import { START_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { AgentProcess } from '../../helpers/node/agent-process.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

const HOST_PAGE = 'install/host.md';
const HOST_LABELS = 'Change labels or the primary on a host';
const run = promisify(execFile);
const save = (file: string): string => `muster services --http 127.0.0.1:7980 --output json > ${file}`;

test('test-in-ci.sh: the script has both servers, then a failover, and stops all it starts', async (context) => {
  const folder = await agentsOf(context).directory();
  const launcher = `#!/bin/sh\nexec node '${resolve('dist/src/cli/main.js')}' "$@"\n`;
  await writeFile(join(folder, 'muster'), launcher, { mode: 0o755 });
  const script = (await readFile('examples/test-in-ci.sh', 'utf8'))
    .replace(/^# Test with both.*/m, save('before.json'))
    .replace(/^# Test the failover.*/m, save('after.json'));
  // The documented ports may be in use on this machine.
  const ports = [...new Set(script.match(/\b\d{4}\b/g))];
  const free = await reservePorts(ports.length);
  const moved = script.replaceAll(/\b\d{4}\b/g, (port) => String(free[ports.indexOf(port)]));
  const env = { HOME: folder, PATH: [folder, dirname(process.execPath), process.env['PATH']].join(':') };

  const shell = spawn('bash', ['-ec', moved], { cwd: folder, env, stdio: ['ignore', 'ignore', 'pipe'] });
  context.onTestFinished(() => void shell.kill('SIGTERM'));
  // The script's processes share its standard error, so that stream ends only when all of them have stopped.
  const [errors] = await Promise.all([textOf(shell.stderr), once(shell, 'exit')]);

  expect(shell.exitCode, errors).toBe(0);
  const working = async (file: string): Promise<readonly string[]> => {
    const services: { id: string; responds?: boolean }[] = JSON.parse(await readFile(join(folder, file), 'utf8'));
    return services.filter(({ responds }) => responds !== false).map(({ id }) => id);
  };
  expect(await working('before.json')).toEqual(['eu', 'us']);
  expect(await working('after.json')).toEqual(['eu']);
});

test("host.md: the overrides file changes a running agent's labels and URL", async (context) => {
  const agents = agentsOf(context);
  const [etc, home] = [await agents.directory(), await agents.directory()];
  const moved = (text: string): string => text.replaceAll('/etc/muster', etc).replaceAll('sudo ', '');
  // This machine has no API server, and the documented HTTP port may be in use.
  const lines = moved(codeBlock(HOST_PAGE, 'Start an agent on each host', 'sh', 'MUSTER_HTTP_BIND'));
  const variables = [...lines.matchAll(/^(MUSTER_(?!API_|HTTP_)\w+)=(.*)$/gm)];
  const env = Object.fromEntries(variables.map(([, name = '', value = '']) => [name, value]));
  const agent = await agents.add(new AgentProcess('prod-eu', ['--check-last-known=false'], { env })).ready();
  const [port = 0] = await reservePorts(1);
  await writeFile(join(home, 'overrides.yaml'), codeBlock(HOST_PAGE, HOST_LABELS, 'yaml').replace('8080', `${port}`));

  await run('sh', ['-ec', moved(codeBlock(HOST_PAGE, HOST_LABELS, 'sh'))], { cwd: home });

  await expect
    .poll(async () => agent.memberlist(), { timeout: START_MS })
    .toMatchObject([
      { state: { labels: { env: 'prod', role: 'primary' } }, service: { url: 'https://shop.eu.example.com' } },
    ]);
});
