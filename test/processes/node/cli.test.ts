import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import packageJson from '../../../package.json' with { type: 'json' };
import { closedAddress } from '../../helpers/general/ports.ts';
import { runMuster } from '../../helpers/general/program.ts';
import { agentsOf } from '../../helpers/node/agents.ts';

describe.concurrent('muster agent', () => {
  test('prints one line for each configuration error and exits 2', async () => {
    const mistakes = [
      '--gossip-factor',
      '0',
      '--label',
      'bad label',
      '--dead-threshold',
      '3',
      '--http-bind',
      'nonsense',
    ];
    const { code, stdout, stderr } = await runMuster(['agent', ...mistakes]);
    expect(code).toBe(2);
    expect(stdout).toBe('');
    const lines = stderr.trimEnd().split('\n');
    expect(lines).toHaveLength(4);
    for (const [flag, given, wanted] of [
      ['--gossip-factor', '"0"', 'from 1 to 100'],
      ['--label', '"bad label"', 'KEY=VALUE'],
      ['--dead-threshold', '3', 'greater than'],
      ['--http-bind', '"nonsense"', 'HOST:PORT'],
    ] as const) {
      const line = lines.find((text) => text.startsWith(`${flag}: `));
      expect(line).toContain(given);
      expect(line).toContain(wanted);
    }
  });

  test('refuses an unknown flag', async () => {
    const { code, stdout, stderr } = await runMuster(['agent', '--gosip-factor', '3']);
    expect(code).toBe(2);
    expect(stdout).toBe('');
    expect(stderr).toContain("unknown option '--gosip-factor'");
    expect(stderr).not.toContain('    at ');
  });

  test('warns of an unknown environment variable', async () => {
    const { code, stderr } = await runMuster(['agent', '--print-config'], { env: { MUSTER_GOSIP_FACTOR: '3' } });
    expect(code).toBe(0);
    expect(stderr).toBe(
      'warning: MUSTER_GOSIP_FACTOR: is not a Muster variable, and is ignored; did you mean MUSTER_GOSSIP_FACTOR?\n',
    );
  });

  test('--print-config prints a file that gives the same configuration', async (context) => {
    const file = join(await agentsOf(context).directory(), 'muster.yaml');
    const flags = ['--node-id', 'n-1', '--label', 'env=prod,tier=web', '--join', 'a:7946,dns://b.example:1'];
    const env = { MUSTER_GOSSIP_INTERVAL: '250ms', MUSTER_API_ENDPOINT: 'https://api.example.com:6443' };
    const printed = await runMuster(['agent', '--print-config', ...flags], { env });
    expect(printed).toMatchObject({ code: 0, stderr: '' });
    expect(parse(printed.stdout)).toMatchObject({
      nodeId: 'n-1',
      gossip: { interval: '250ms', bootstrapPeers: ['a:7946', 'dns://b.example:1'] },
      cluster: { apiEndpoint: 'https://api.example.com:6443', labels: { env: 'prod', tier: 'web' } },
    });
    await writeFile(file, printed.stdout);
    const again = await runMuster(['agent', '--print-config', '--config', file]);
    expect(again).toMatchObject({ code: 0, stderr: '' });
    expect(parse(again.stdout)).toStrictEqual(parse(printed.stdout));
  });

  test.for(['--gossip-bind', '--http-bind'])(
    'exits with a one-line error when the address of %s is in use',
    async (flag, context) => {
      const agents = agentsOf(context);
      const holder = await agents.start('holder');
      const taken = flag === '--gossip-bind' ? holder.gossip : holder.http;
      const free = flag === '--gossip-bind' ? '--http-bind' : '--gossip-bind';
      const { code, stderr, stdout } = await runMuster(['agent', flag, taken, free, '127.0.0.1:0']);
      expect(code).toBe(1);
      expect(stderr).toMatch(/^muster agent: .*\n$/);
      expect(stderr).toContain(taken);
      expect(`${stdout}${stderr}`).not.toContain('    at ');
    },
  );

  test('logs a missing --api-endpoint, as a warning only with sign-in', async (context) => {
    const agents = agentsOf(context);
    const without = agents.launch('without');
    const given = agents.launch('given', '--api-endpoint', 'https://api.example.com');
    const signIn = agents.launch('sign-in', '--auth-url', `https://${await closedAddress()}`);
    await Promise.all([without.ready(), given.ready(), signIn.ready()]);
    expect(signIn.logged('NO_API_ENDPOINT')).toMatchObject([{ level: 'warn' }]);
    expect(without.logged('NO_API_ENDPOINT')).toMatchObject([
      { level: 'info', msg: expect.stringContaining('--api-endpoint') },
    ]);
    expect(given.logged('NO_API_ENDPOINT')).toStrictEqual([]);
  });

  test('logs READY once, with its bound addresses', async (context) => {
    const agents = agentsOf(context);
    const agent = await agents.start('node', '--api-endpoint', 'https://api.example.com');
    expect(agent.logged('READY')).toMatchObject([{ level: 'info', nodeId: 'node', mesh: agents.mesh }]);
    for (const address of [agent.gossip, agent.http]) expect(address).toMatch(/^127\.0\.0\.1:[1-9]\d{3,4}$/);
  });

  test.for(['SIGTERM', 'SIGINT'] as const)('exits with 0 on %s', async (signal, context) => {
    const agent = await agentsOf(context).start('node');
    agent.kill(signal);
    expect(await agent.exited).toStrictEqual({ code: 0, signal: null });
    expect(agent.logged('STOPPING')).toMatchObject([{ signal }]);
  });
});

describe.concurrent('muster', () => {
  test('version prints the versions of Muster and Node.js, and the commit of the build', async () => {
    const commit = execFileSync('git', ['rev-parse', '--short=12', 'HEAD'], { encoding: 'utf8' }).trim();
    const { code, stdout, stderr } = await runMuster(['version']);
    expect({ code, stdout: stdout.replace('-dirty', ''), stderr }).toStrictEqual({
      code: 0,
      stdout: `muster ${packageJson.version} (node ${process.version}) commit ${commit}\n`,
      stderr: '',
    });
  });

  test('agent --help lists the flags of the agent', async () => {
    const { code, stdout } = await runMuster(['agent', '--help']);
    expect(code).toBe(0);
    for (const flag of ['--join', '--gossip-bind', '--dead-retention', '--data-dir', '--print-config', '--config']) {
      expect(stdout).toContain(`${flag} `);
    }
  });

  test('refuses an unknown command', async () => {
    const { code, stderr } = await runMuster(['agnet']);
    expect(code).toBe(2);
    expect(stderr).toContain("unknown command 'agnet'");
  });
});
