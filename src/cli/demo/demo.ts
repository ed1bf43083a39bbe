import { once } from 'node:events';
import { formatDuration } from '../../base/duration.ts';
import { ExitCode } from '../../platform/process/exit-code.ts';
import { pause } from '../../platform/timers/pause.ts';
import { failed, misused } from '../terminal/complain.ts';
import { endSignal } from '../terminal/poll.ts';
import { type StandardOutput, standardOutput } from '../terminal/standard-output.ts';
import { asLines, counted } from '../terminal/text.ts';
import { DEMO_PREFER, demoClusters } from './clusters.ts';
import { type DemoDisplay, linesDisplay } from './display.ts';
import { type DemoFlags, type DemoRequest, parseDemoFlags } from './flags.ts';
import { Fleet } from './fleet.ts';
import { followFleet } from './follow.ts';
import { readKeys } from './keys.ts';
import { DemoNetwork } from './network.ts';
import { type DemoNode, StartFailed } from './node.ts';
import { DemoScreen } from './screen.ts';
import { type DemoServers, startServers } from './servers.ts';
import { DemoShow } from './show.ts';
import { allSeeAll } from './view.ts';

const COMMAND = 'muster demo';
/**
 * The largest demo whose gossip goes through the proxies of {@link DemoNetwork}. In a larger demo, the proxies would
 * take the CPU time that the agents need.
 */
const MOST_WITH_NETWORK = 24;

/**
 * `muster demo`: runs real agents on loopback and shows their memberlists until a signal, until its output is closed,
 * or for the requested time. On a terminal, keys inject faults and repair them. All agents end with the demo.
 *
 * @param program the entry point of the command `muster`, which starts the agents
 * @returns the exit code, once all agents have ended
 */
export async function runDemo(flags: DemoFlags, program: string): Promise<ExitCode> {
  const parsed = parseDemoFlags(flags);
  if (!parsed.ok) return misused(parsed.error);
  const request = parsed.value;
  const output = standardOutput();
  const ended = endSignal(output.closed);
  const hasKeys = output.terminal && process.stdin.isTTY && process.env['TERM'] !== 'dumb';
  const network = hasKeys && request.nodes <= MOST_WITH_NETWORK ? new DemoNetwork() : undefined;
  const fleet = new Fleet(program, network);
  const servers = await startServers();
  const clusters = demoClusters(request.nodes, (name) => `${servers.url}/${name}`);
  try {
    output.write(`Starting ${counted(request.nodes, 'agent')} …\n`);
    const nodes = await Promise.race([fleet.start(clusters), aborted(ended)]);
    return nodes === undefined
      ? ExitCode.ok
      : await present({ fleet, servers, nodes, hasKeys, request, output, ended });
  } catch (error) {
    if (!(error instanceof StartFailed)) throw error;
    const code = failed(COMMAND, error.message);
    process.stderr.write(asLines(error.errors.map((line) => `  ${line}`)));
    return code;
  } finally {
    output.write(`Ending ${counted(request.nodes, 'agent')} …\n`);
    await fleet.stop();
    network?.close();
    servers.close();
  }
}

interface DemoRun {
  readonly fleet: Fleet;
  readonly servers: DemoServers;
  readonly nodes: readonly DemoNode[];
  readonly hasKeys: boolean;
  readonly request: DemoRequest;
  readonly output: StandardOutput;
  readonly ended: AbortSignal;
}

/** Shows the fleet until the demo ends. */
async function present({ fleet, servers, nodes, hasKeys, request, output, ended }: DemoRun): Promise<ExitCode> {
  const { runFor } = request;
  const readyAt = performance.now();
  const screen = hasKeys ? new DemoScreen(output, nodes) : undefined;
  const display = screen ?? linesDisplay(output);
  if (!hasKeys) output.write(introduction(nodes));
  const finish = new AbortController();
  const over = AbortSignal.any([ended, finish.signal]);
  let closeKeys: (() => void) | undefined;
  try {
    if (screen !== undefined) {
      const show = new DemoShow(fleet, servers, screen, () => finish.abort());
      closeKeys = readKeys((command) => show.take(command));
    }
    servers.onToggle((name, fails) => {
      display.did(name, fails ? 'failure' : 'repair');
      display.say(`the login server of ${name} ${fails ? 'now fails with the status 500' : 'is repaired'}`);
    });
    const isNoneLeft = (): boolean => !hasKeys && nodes.every((node) => node.process === 'ended');
    for (const node of nodes) {
      node.onUnexpectedEnd = (how) => {
        display.did(node.cluster.name, 'end');
        display.say(`the agent of ${node.cluster.name} (pid ${node.pid}) exited: ${how}`);
        if (isNoneLeft()) finish.abort();
      };
    }
    const agreement = watchAgreement(nodes, display, over, readyAt);
    await (runFor === undefined ? aborted(over) : pause(runFor, over));
    const isQuit = over.aborted;
    finish.abort();
    if (ended.aborted) return ExitCode.ok;
    if (isNoneLeft()) return failed(COMMAND, 'all agents have exited');
    if (runFor === undefined || isQuit || agreement.reached) return ExitCode.ok;
    return failed(
      COMMAND,
      `not all ${request.nodes} clusters saw ${request.nodes} HEALTHY within ${formatDuration(runFor)}`,
    );
  } finally {
    finish.abort();
    closeKeys?.();
    display.close();
  }
}

/** Polls the agents, and reports each time that all memberlists show all members as HEALTHY. */
function watchAgreement(
  nodes: readonly DemoNode[],
  display: DemoDisplay,
  over: AbortSignal,
  readyAt: number,
): { readonly reached: boolean } {
  const agreement = { reached: false };
  let agree = false;
  followFleet(nodes, over, (views) => {
    display.update(views);
    const before = agree;
    agree = allSeeAll(views);
    if (!agree || before) return;
    const after = `${((performance.now() - readyAt) / 1_000).toFixed(1)} s after the last agent was ready`;
    const when = agreement.reached ? ' again' : `, ${after}`;
    display.say(`all ${nodes.length} clusters see ${nodes.length} HEALTHY${when}`);
    agreement.reached = true;
  });
  return agreement;
}

/** Returns the text with the agents' URLs and process ids that a non-interactive demo prints at its start. */
function introduction(nodes: readonly DemoNode[]): string {
  const widest = Math.max(...nodes.map(({ cluster }) => cluster.name.length));
  const pages = nodes.map(
    ({ cluster, addresses, pid }) => `  ${cluster.name.padEnd(widest)}  ${addresses.http.href}  pid ${pid}`,
  );
  const hint = nodes.length > 1 ? ` To watch a crash being detected: kill -9 ${nodes.at(-1)?.pid}` : '';
  const usage = [
    `Press Ctrl-C to stop them.${hint}`,
    `To make the primary's login server fail (repeat to repair it): curl -X POST ${nodes[0]?.cluster.serviceUrl}`,
    `To see the failover: ${nodes.at(-1)?.addresses.http.href}?prefer=${DEMO_PREFER}`,
  ];
  return asLines(['', 'Each cluster serves a page:', '', ...pages, '', ...usage, '']);
}

async function aborted(signal: AbortSignal): Promise<undefined> {
  if (!signal.aborted) await once(signal, 'abort');
}
