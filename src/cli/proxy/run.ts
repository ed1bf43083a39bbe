import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isPort } from '../../base/metadata.ts';
import { ExplainedError, printable, quote } from '../../base/text.ts';
import { readSmallFile } from '../../files/read.ts';
import { assignments, variablesFor } from '../../login/proxy/environment.ts';
import { LOOPBACK } from '../../login/proxy/forwarder.ts';
import { LoopbackKubeconfig } from '../../login/proxy/loopback-kubeconfig.ts';
import { LoopbackProxy } from '../../login/proxy/loopback-proxy.ts';
import { personalKubeconfigs, proxyFolder } from '../../login/proxy/paths.ts';
import { withTemporaryProxy } from '../../login/proxy/temporary.ts';
import { ExitCode } from '../../process/exit-code.ts';
import { endSoon, nextSignal } from '../../process/process.ts';
import { attempt, misused, warn } from '../../terminal/complain.ts';
import { note } from '../../terminal/poll.ts';
import { type StandardOutput, standardOutput } from '../../terminal/standard-output.ts';
import { renderTable } from '../../terminal/table.ts';
import { runProgram } from './program.ts';

const COMMAND = 'muster proxy';
const COLUMNS = ['CURRENT', 'CONTEXT', 'NAMESPACE', 'ROUTE'].map((title) => ({ title }));

export interface ProxyFlags {
  readonly port?: string;
  readonly context?: string;
}

/**
 * `muster proxy`: serves the tunnels of all sign-ins on loopback, until Ctrl-C or the end of a program.
 *
 * @param program its name and arguments, or nothing
 * @returns the exit code, which is that of the program if it has run
 */
export async function runProxy(program: readonly string[], flags: ProxyFlags): Promise<number> {
  const port = flags.port === undefined ? undefined : Number(flags.port);
  if (port !== undefined && !isPort(port)) {
    return misused([`--port: must be a number from 1 to 65535, got ${quote(flags.port ?? '')}`]);
  }
  const { context } = flags;
  const personal = personalKubeconfigs(process.env);
  let code: number | undefined;
  const own = await attempt(COMMAND, async () => {
    if (program.length > 0) {
      code = await withTemporaryProxy(COMMAND, { personal, context, port }, async (made) => runWith(made, program));
    } else {
      await serve(new LoopbackKubeconfig(join(proxyFolder(process.env), 'kubeconfig'), personal, context), port);
    }
    return ExitCode.ok;
  });
  return code ?? own;
}

/** The kubeconfig stays afterwards: without its file, kubectl would turn to localhost:8080. */
async function serve(kubeconfig: LoopbackKubeconfig, port: number | undefined): Promise<void> {
  const signalled = nextSignal();
  const release = await claim(kubeconfig.path);
  try {
    const proxy = await LoopbackProxy.start(kubeconfig, { port, report: note });
    explain(proxy, kubeconfig, standardOutput());
    // Without tunnels there is no port that keeps the process alive.
    const alive = setInterval(() => undefined, 2 ** 30);
    await signalled;
    clearInterval(alive);
    await proxy.close();
    endSoon();
  } finally {
    await release();
  }
}

async function runWith(kubeconfig: LoopbackKubeconfig, program: readonly string[]): Promise<number> {
  if (kubeconfig.isContextGuessed) {
    warn(COMMAND, `the current context is ${printable(kubeconfig.currentContext ?? '')}; --context chooses another`);
  }
  return runProgram(program, variablesFor(kubeconfig.path, process.env));
}

/**
 * Keeps a second `muster proxy` from replacing the kubeconfig of this one.
 *
 * @returns a function that ends the claim
 */
async function claim(kubeconfig: string): Promise<() => Promise<void>> {
  const file = `${kubeconfig}.pid`;
  const other = Number(await readSmallFile(file, 'process id').catch(() => ''));
  if (other > 0 && other !== process.pid && isRunning(other)) {
    throw new ExplainedError(`it runs already, as process ${other}; if that is another program, delete ${file}`);
  }
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await writeFile(file, String(process.pid), { mode: 0o600 });
  return async () => rm(file, { force: true });
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

function explain({ served }: LoopbackProxy, kubeconfig: LoopbackKubeconfig, output: StandardOutput): void {
  const ports = new Map(served.map((each) => [kubeconfig.nameOf(each), each.port]));
  const rows = [...kubeconfig.contexts].map(([name, { cluster, namespace = '' }]) => {
    const port = ports.get(cluster);
    const route = port === undefined ? 'direct' : `tunnel at ${LOOPBACK}:${port}`;
    return [name === kubeconfig.currentContext ? '*' : '', name, namespace, route].map((text) => ({ text }));
  });
  const commands = assignments(variablesFor(kubeconfig.path, process.env), process.platform);
  const lines = [
    ...renderTable(COLUMNS, rows, { color: output.color }),
    '',
    'Leave this running; Ctrl-C ends it. In the terminal of kubectl or your program, run:',
    '',
    ...commands.map((command) => `  ${command}`),
  ];
  output.write(`${lines.join('\n')}\n`);
}
