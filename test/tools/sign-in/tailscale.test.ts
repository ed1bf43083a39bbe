// @module-tag external
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';

const run = promisify(execFile);

/** Starts a program until the test ends, and returns its first line. */
async function start(command: string, ...args: readonly string[]): Promise<string> {
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'ignore'] });
  onTestFinished(async () => {
    const ended = once(child, 'exit');
    child.kill();
    await ended;
  });
  if (args.length > 0) return '';
  const [line] = (await once(child.stdout.setEncoding('utf8'), 'data')) as [string];
  return line.trim();
}

test('a person of a tailnet signs in without credentials, and gets the grants of the policy file', async () => {
  const programs = execFileSync('bash', ['scripts/build-go.sh', 'tailscale'], { encoding: 'utf8' }).trim();
  const folder = await mkdtemp(join(tmpdir(), 'muster-tailnet-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  const control = await start(join(programs, 'tailnet'));
  const socketOf = (machine: string) => join(folder, `${machine}.sock`);
  const tailscale = async (machine: string, ...args: readonly string[]) =>
    (await run(join(programs, 'tailscale'), [`--socket=${socketOf(machine)}`, ...args])).stdout.trim();
  for (const machine of ['laptop', 'server']) {
    const state = `--statedir=${join(folder, machine)}`;
    await start(
      join(programs, 'tailscaled'),
      '--tun=userspace-networking',
      '--port=0',
      state,
      `--socket=${socketOf(machine)}`,
    );
    await eventually({
      what: `${machine} is in the tailnet`,
      read: async () => tailscale(machine, 'up', `--login-server=${control}`, '--accept-dns=false').catch(String),
      until: (answer) => answer === '',
    });
  }

  const cluster = new FakeCluster();
  cluster.serverTime = unixMillis(Date.now());
  const kubeconfig = join(folder, 'kubeconfig');
  const contexts = [{ name: 'test', context: { cluster: 'test' } }];
  const clusters = [{ name: 'test', cluster: { server: await cluster.listen() } }];
  await writeFile(kubeconfig, JSON.stringify({ 'current-context': 'test', contexts, clusters }));
  const auth = new AuthProcess(['--auth-kubeconfig', kubeconfig, '--auth-tailscale-socket', socketOf('server')]);
  onTestFinished(async () => {
    auth.kill('SIGTERM');
    await auth.exited;
  });
  await auth.ready();
  const [, port = ''] = auth.address?.split(':') ?? [];

  /** Sends a request from the laptop through the tailnet. */
  const ask = async (head: string): Promise<string> => {
    const place = [`--socket=${socketOf('laptop')}`, 'nc', await tailscale('server', 'ip', '-4'), port];
    const connection = spawn(join(programs, 'tailscale'), place, { stdio: ['pipe', 'pipe', 'ignore'] });
    connection.stdin.write(`${head} HTTP/1.1\r\nhost: server\r\nconnection: close\r\n\r\n`);
    let answer = '';
    for await (const text of connection.stdout.setEncoding('utf8')) answer += String(text);
    connection.stdin.end();
    return answer;
  };
  expect(await ask('POST /api/v1alpha1/login')).toMatch(/^HTTP\/1\.1 202 .*"username":"user-1@.*"role":"view"/s);
  expect(await ask('GET /api/v1alpha1/login')).toContain('"username":"user-1@');
  const here = await auth.send('GET', '/login');
  expect([here.status, await here.json()]).toMatchObject([401, { code: 'UNAUTHENTICATED' }]);
});
