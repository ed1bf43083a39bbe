import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { eventually } from '../../helpers/general/eventually.ts';
import { LAB, type Node } from './node.ts';

/** Only against hangs. */
export const DEADLINE_MS = 300_000;
const BASH = ['bash', '--norc', '-euo', 'pipefail', '-c'];

export interface Command {
  readonly ended: Promise<unknown>;
  /** Waits for a text. @returns all output so far */
  readonly prints: (text: RegExp) => Promise<string>;
}

/**
 * The shell of a person on the laptop. Its folder is their home. It has `deploy` as a checkout does, and the package is
 * installed.
 */
export class Terminal {
  readonly folder: string;
  readonly #env: Readonly<Record<string, string>>;
  /** The command that takes a script. */
  readonly #shell: readonly string[];

  private constructor(folder: string, env: Readonly<Record<string, string>>, shell: readonly string[] = BASH) {
    this.folder = folder;
    this.#env = env;
    this.#shell = shell;
  }

  static open(person: string): Terminal {
    const folder = join(LAB, 'home', person);
    const bin = join(folder, 'node_modules/.bin');
    mkdirSync(bin, { recursive: true });
    symlinkSync(resolve('deploy'), join(folder, 'deploy'));
    const installed = join(folder, 'installed');
    mkdirSync(join(installed, 'lib/node_modules'), { recursive: true });
    writeFileSync(join(folder, '.npmrc'), `update-notifier=false\nprefix=${installed}\n`);
    // Helm and kubectl live briefly, so collecting garbage at Go's default rate only costs time.
    const terminal = new Terminal(folder, { HOME: folder, PATH: `${bin}:${process.env['PATH']}`, GOGC: '400' });
    terminal.installPackage('.');
    return terminal;
  }

  /** Makes the build of a checkout the installed package, with its `muster` command. */
  installPackage(checkout: string): void {
    const links = { 'node_modules/.bin/muster': 'dist/src/cli/main.js', 'installed/lib/node_modules/muster-mesh': '.' };
    for (const [link, target] of Object.entries(links)) {
      rmSync(join(this.folder, link), { force: true });
      symlinkSync(resolve(checkout, target), join(this.folder, link));
    }
  }

  /** The same folder with more variables. */
  with(env: Readonly<Record<string, string>>): Terminal {
    return new Terminal(this.folder, { ...this.#env, ...env }, this.#shell);
  }

  /** The same folder in the network of a node, behind its firewall. */
  at(node: Node): Terminal {
    return new Terminal(this.folder, this.#env, ['ip', 'netns', 'exec', node.name, ...BASH]);
  }

  write(name: string, content: string | Buffer): void {
    writeFileSync(join(this.folder, name), content);
  }

  /** Runs commands, and stops at the first that fails. @returns their standard output */
  async run(script: string): Promise<string> {
    return this.#execute([...this.#shell, script], ({ stdin }) => stdin?.end());
  }

  /** Like {@link run} on a pseudo-terminal, and says yes to each question. @returns all that the screen showed */
  async runAgreeing(script: string): Promise<string> {
    const onTerminal = ['script', '-qec', `${BASH.join(' ')} "$TYPED"`, '/dev/null'];
    return this.#execute([`TYPED=${script}`, 'NO_COLOR=1', ...onTerminal], ({ stdin, stdout }) => {
      stdout?.on('data', (text: string) => {
        if (text.includes('[y/N]')) stdin?.write('y\n');
      });
    });
  }

  async #execute(command: readonly string[], attend: (child: ChildProcess) => void): Promise<string> {
    const options = { cwd: this.folder, env: this.#env, timeout: DEADLINE_MS };
    const running = promisify(execFile)('env', command, options);
    attend(running.child);
    try {
      return (await running).stdout;
    } catch (error) {
      const failure = error as Error & { readonly stdout: string };
      failure.message += failure.stdout;
      throw failure;
    }
  }

  /** Repeats commands until they succeed with matching output. @returns that output */
  async until(script: string, expected = /(?:)/, deadlineMs = DEADLINE_MS): Promise<string> {
    let output = '';
    await eventually({
      what: `${script} prints ${expected}`,
      deadlineMs,
      read: async () => {
        // Each attempt starts processes, which the nodes would miss.
        output = await this.run(`sleep 0.5\n${script}`);
        return output;
      },
      until: (text) => expected.test(text),
    });
    return output;
  }

  /** Starts a command that runs at most until the test ends. */
  start(command: string): Command {
    const child = spawn('env', [...this.#shell, `exec ${command}`], { cwd: this.folder, env: this.#env });
    onTestFinished(() => void child.kill());
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text: Buffer) => {
        output += text.toString();
      });
    }
    const prints = async (text: RegExp): Promise<string> => {
      const what = `${command} prints ${text}`;
      await eventually({ what, deadlineMs: DEADLINE_MS, read: () => output, until: (seen) => text.test(seen) });
      return output;
    };
    return { ended: once(child, 'close'), prints };
  }
}
