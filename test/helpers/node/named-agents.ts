import { pathToFileURL } from 'node:url';
import { onTestFailed, onTestFinished } from 'vitest';
import { eventually } from '../general/eventually.ts';
import { HANG_MS } from '../general/patience.ts';
import { endProcess, type ProgramOptions } from '../general/program.ts';
import { makeCa, makeNodeCertificate, tlsSettings } from '../platform/certificates.ts';
import { AgentProcess, allHealthy } from './agent-process.ts';

const MESH = 'acme';

/**
 * Agents with certificates whose resolver knows the domain `.test` (see `test-names.mjs`). They last until the test
 * ends.
 */
export function namedAgents() {
  const ca = makeCa();
  const started: AgentProcess[] = [];
  onTestFailed(() => void process.stderr.write(`${started.map((agent) => agent.describe()).join('\n')}\n`));
  onTestFinished(async () => {
    for (const agent of started) if (agent.isRunning) endProcess(agent);
    await Promise.all(started.map(async ({ exited }) => exited));
  });
  /** The variables of a node, also for commands such as `muster doctor`. */
  const envOf = async (id: string): Promise<Record<string, string>> => ({
    ...tlsSettings(await makeNodeCertificate(MESH, id, await ca), await ca),
    MUSTER_NODE_ID: id,
    MUSTER_MESH: MESH,
    MUSTER_GOSSIP_INTERVAL: '200ms',
    MUSTER_RPC_TIMEOUT: '3s',
    MUSTER_HTTP_RATE: '1000000',
    NODE_OPTIONS: `--import ${pathToFileURL('test/helpers/node/test-names.mjs').href}`,
  });
  const start = async (id: string, flags: readonly string[], options: ProgramOptions = {}): Promise<AgentProcess> => {
    const agent = new AgentProcess(id, flags, { ...options, env: { ...(await envOf(id)), ...options.env } });
    started.push(agent);
    return agent.ready();
  };
  return { envOf, start };
}

/** Waits until each agent shows exactly these, all HEALTHY, and reaches them directly. */
export async function formed(...agents: readonly AgentProcess[]): Promise<void> {
  const isWhole = allHealthy(...agents.map(({ id }) => id));
  const settle = async (agent: AgentProcess): Promise<void> => {
    await agent.handshakes(agents.length - 1);
    await agent.waitFor(
      (members) => isWhole(members) && members.every(({ reachability }) => reachability === 'direct'),
      HANG_MS,
      'the whole mesh',
    );
  };
  await Promise.all(agents.map(settle));
}

/** Waits for the first `JOIN_FAILED` of an agent. */
export async function joinCauses(agent: Pick<AgentProcess, 'logged'>): Promise<unknown> {
  await eventually({
    what: 'JOIN_FAILED',
    read: () => agent.logged('JOIN_FAILED'),
    until: (lines) => lines.length > 0,
  });
  return agent.logged('JOIN_FAILED')[0]?.['causes'];
}
