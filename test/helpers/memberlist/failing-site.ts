import { once } from 'node:events';
import { rename, writeFile } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { eventually } from '../general/eventually.ts';
import { START_MS } from '../general/patience.ts';
import type { AgentProcess } from '../node/agent-process.ts';
import { agentsOf } from '../node/agents.ts';
import type { SidecarMesh } from '../node/sidecar-mesh.ts';

/** With `error` and `hang` the server fails, in the pod and at its URL. A `lost` site sends nothing at all. */
export type Trouble = 'none' | 'error' | 'hang' | 'ingress' | 'lost' | 'maintenance';

export const MAINTENANCE_REASON = 'new disks';

/** A cluster with real agents, a server and an ingress. */
export interface FailingSite {
  readonly id: string;
  readonly url: string;
  readonly agents: readonly AgentProcess[];
  suffer(trouble: Trouble): Promise<void>;
  /** Waits for two more requests at its URL, so that the first one has been evaluated. */
  untilRequested(): Promise<void>;
}

export async function startSite(context: TestContext, mesh: SidecarMesh, id: string, pods = 1): Promise<FailingSite> {
  let trouble: Trouble = 'none';
  const serve: RequestListener = (_request, response) => {
    if (trouble !== 'hang' && trouble !== 'lost') response.writeHead(trouble === 'error' ? 500 : 200).end();
  };
  const checkUrl = await listen(context, serve);
  let requests = 0;
  const url = await listen(context, (request, response) => {
    requests += 1;
    if (trouble === 'ingress') response.writeHead(502).end();
    else serve(request, response);
  });
  const file = join(await agentsOf(context).directory(), 'overrides');
  const more = [
    ['--service-url', url, '--service-check-url', checkUrl, '--overrides-file', file],
    [`--replicated=${pods > 1}`, '--check-last-known=true'],
  ].flat();
  const agents: AgentProcess[] = [];
  while (agents.length < pods) agents.push((await mesh.start(id, { more })).agent);
  const suffer = async (next: Trouble): Promise<void> => {
    trouble = next;
    for (const agent of agents) agent.kill(next === 'lost' ? 'SIGSTOP' : 'SIGCONT');
    const reason = next === 'maintenance' ? MAINTENANCE_REASON : '';
    await writeFile(`${file}.new`, `cluster:\n  serviceMaintenance: "${reason}"\n`);
    await rename(`${file}.new`, file);
  };
  const untilRequested = async (): Promise<void> => {
    const wanted = requests + 2;
    await eventually({
      what: `requests to ${id}`,
      deadlineMs: START_MS,
      read: () => requests,
      until: (n) => n >= wanted,
    });
  };
  return { id, url, agents, suffer, untilRequested };
}

async function listen({ onTestFinished }: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
