/** The peak RSS of real processes that read a file, in MiB. It needs Linux. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable, readFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DIRECTIVES_PATH } from '../../src/directives/api.ts';
import { directiveJson } from '../../src/directives/json.ts';
import { MESH, PolicyAuthor } from '../../test/helpers/directives/policy-author.ts';
import { withoutSettings } from '../harness/environment.ts';
import { asInTheImage } from '../mesh/muster.ts';

const READY = /"(?:http|auth)Address":"([^"]+)".*"msg":"ready"/;
const HANG_MS = 180_000;

/** Waits for the next such line of the log. Returns its first group. */
type Logged = (line: RegExp) => Promise<string>;

/** An agent that starts with a configuration. */
export async function peakWithConfiguration(program: string, text: string): Promise<number> {
  return withFile(text, async (path) => {
    const flags = [`--config=${path}`, '--gossip-bind=127.0.0.1:0', '--http-bind=127.0.0.1:0'];
    return peakOf([program, 'agent', ...flags], async (logged) => logged(READY));
  });
}

/** An auth server that starts with a users file and reloads it, so that it holds both versions. */
export async function peakWithUsers(program: string, text: string): Promise<number> {
  return withFile(text, async (path) =>
    peakOfAuthServer(program, `--auth-users-file=${path}`, async (logged) => {
      await logged(READY);
      await writeFile(`${path}.new`, `${text}\n`);
      await rename(`${path}.new`, path);
      await logged(/USERS_RELOADED/);
    }),
  );
}

/** An auth server that gets three versions of a policy. */
export async function peakWithPolicy(program: string, text: string): Promise<number> {
  const author = new PolicyAuthor();
  return peakOfAuthServer(program, `--policy-key=${author.publicKey}`, async (logged) => {
    const address = await logged(READY);
    for (let sent = 0; sent < 3; sent += 1) {
      const policy = author.sign('', { kind: 'policy', content: Buffer.from(text) });
      const response = await fetch(`http://${address}${DIRECTIVES_PATH}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ directives: [directiveJson(policy)] }),
      });
      if (!response.ok) throw new Error(await response.text());
      await logged(/POLICY_APPLIED/);
    }
  });
}

/** Its API server and its agent are a stand-in that has only empty lists. */
async function peakOfAuthServer(
  program: string,
  flag: string,
  use: (logged: Logged) => Promise<unknown>,
): Promise<number> {
  const standIn = createServer((_, response) => response.end('{"metadata":{},"items":[]}')).listen(0, '127.0.0.1');
  await once(standIn, 'listening');
  const server = `http://127.0.0.1:${(standIn.address() as AddressInfo).port}`;
  const kubeconfig = JSON.stringify({
    'current-context': 'bench',
    contexts: [{ name: 'bench', context: { cluster: 'bench', user: 'bench' } }],
    clusters: [{ name: 'bench', cluster: { server } }],
    users: [{ name: 'bench', user: {} }],
  });
  const flags = [flag, '--auth-bind=127.0.0.1:0', `--auth-agent=${server}`];
  return withFile(kubeconfig, async (path) =>
    peakOf([program, 'auth-server', `--auth-kubeconfig=${path}`, ...flags], use),
  ).finally(() => standIn.close());
}

async function peakOf(command: readonly string[], use: (logged: Logged) => Promise<unknown>): Promise<number> {
  const flags = ['--node-id=bench', `--mesh=${MESH}`, '--log-format=json'];
  const env = { ...withoutSettings(), ...asInTheImage(), NODE_ENV: 'production' };
  const child = spawn(process.execPath, [...command, ...flags], { env, timeout: HANG_MS, killSignal: 'SIGKILL' });
  const closed = once(child, 'close');
  let log = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (log += chunk.toString()));
  try {
    await use(async (line) => {
      while (!line.test(log)) {
        if (child.exitCode !== null || child.signalCode !== null) throw new Error(`it has ended: ${log.slice(-500)}`);
        await sleep(20);
      }
      const [, found = ''] = line.exec(log) ?? [];
      log = '';
      return found;
    });
    return Number(/VmHWM:\s+(\d+)/.exec(await readFile(`/proc/${child.pid}/status`, 'utf8'))?.[1]) / 1_024;
  } finally {
    child.kill('SIGKILL');
    await closed;
  }
}

async function withFile(text: string, use: (path: string) => Promise<number>): Promise<number> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'muster-bench-'));
  const path = join(folder.path, 'file.yaml');
  await writeFile(path, text, { mode: 0o600 });
  return await use(path);
}
