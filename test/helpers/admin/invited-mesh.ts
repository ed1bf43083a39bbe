import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { reservePorts } from '../general/ports.ts';
import { type ProgramOptions, runMuster } from '../general/program.ts';
import { AgentProcess } from '../node/agent-process.ts';

/** Runs a command that must succeed, and returns its output. */
export async function outputOf(args: readonly string[], program: ProgramOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await runMuster(args, program);
  expect(code, `muster ${args.join(' ')}: ${stdout}${stderr}`).toBe(0);
  return stdout;
}

/**
 * The mesh `acme` on loopback, made by `muster init` and `muster invite` of any builds. It lasts until the test ends.
 */
export class InvitedMesh {
  readonly folder: string;
  /** All agents, also those that have ended. */
  readonly started: AgentProcess[] = [];
  readonly #ports = new Map<string, number>();

  private constructor(folder: string) {
    this.folder = folder;
  }

  static async init(program: ProgramOptions): Promise<InvitedMesh> {
    const mesh = new InvitedMesh(await mkdtemp(join(tmpdir(), 'muster-invited-')));
    onTestFailed(() => void process.stderr.write(mesh.started.map((agent) => agent.describe()).join('\n')));
    onTestFinished(async () => {
      for (const agent of mesh.started) agent.kill('SIGKILL');
      await Promise.all(mesh.started.map(async ({ exited }) => exited));
      await rm(mesh.folder, { recursive: true });
    });
    await outputOf(['init', 'acme', '--dir', mesh.path('acme')], program);
    return mesh;
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  /** @returns the path */
  async write(name: string, content: string): Promise<string> {
    await writeFile(this.path(name), content, { mode: 0o600 });
    return this.path(name);
  }

  /** Invites a cluster, or renews its certificates. @returns the path of its configuration */
  async invite(id: string, program: ProgramOptions): Promise<string> {
    const args = ['invite', id, '--dir', this.path('acme')];
    if (!this.#ports.has(id)) {
      const [gossip = 0, auth = 0] = await reservePorts(2);
      this.#ports.set(id, gossip);
      args.push('--host=127.0.0.1', `--gossip-port=${gossip}`, `--auth-port=${auth}`);
    }
    return this.write(`${id}.yaml`, await outputOf(args, program));
  }

  async start(id: string, program: ProgramOptions, ...flags: readonly string[]): Promise<AgentProcess> {
    const own = ['--config', this.path(`${id}.yaml`), '--gossip-bind', `127.0.0.1:${this.#ports.get(id)}`];
    const agent = new AgentProcess(id, [...own, '--data-dir', this.path(id), ...flags], program);
    this.started.push(agent);
    return agent.ready();
  }
}
