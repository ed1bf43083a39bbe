import { createServer } from 'node:http';
import { expect } from 'vitest';
import { SERVICES_PATH } from '../../../src/memberlist/json/paths.ts';
import { START_MS } from '../general/patience.ts';
import { type ProgramOptions, runMuster } from '../general/program.ts';
import type { AgentProcess } from '../node/agent-process.ts';
import { listen } from '../node/api-monitor.ts';
import { InvitedMesh } from './invited-mesh.ts';

export const PATIENTLY = { timeout: START_MS, interval: 100 };

/** The ids in an agent's `/services`, or the status of its error. */
export async function idsAt(agent: AgentProcess, query = '?prefer=role=primary'): Promise<string> {
  const response = await agent.get(SERVICES_PATH + query);
  const body = (await response.json()) as readonly { readonly id: string }[];
  return response.ok ? body.map(({ id }) => id).join(' ') : String(response.status);
}

/** An invited mesh whose members have working servers. `eu` is the primary. */
export async function servingMesh(builds: Readonly<Record<string, ProgramOptions>>) {
  const mesh = await InvitedMesh.init({});
  const { url } = await listen(createServer((_request, response) => response.end()));
  const agents = new Map<string, AgentProcess>();
  const override = async (id: string, more: object = {}): Promise<string> => {
    const settings = {
      labels: { role: id === 'eu' ? 'primary' : 'standby' },
      serviceUrl: `${url}/${id}`,
      serviceCheckUrl: url,
    };
    return mesh.write(`${id}-overrides.yaml`, JSON.stringify({ cluster: { ...settings, ...more } }));
  };
  const start = async (id: string): Promise<AgentProcess> => {
    const agent = await mesh.start(id, builds[id] ?? {}, '--overrides-file', await override(id), '--http-rate=100000');
    agents.set(id, agent);
    return agent;
  };
  const agent = (id: string): AgentProcess => agents.get(id) ?? expect.unreachable(`${id} has not started`);
  for (const id of Object.keys(builds)) await mesh.invite(id, {});
  for (const id of Object.keys(builds)) await start(id);
  for (const each of agents.values())
    await expect.poll(async () => (await idsAt(each)).split(' '), PATIENTLY).toHaveLength(agents.size);
  return {
    mesh,
    agent,
    start,
    override,
    /** Runs a command of the administrator through the agent of `us`. */
    admin: async (...args: readonly string[]) =>
      runMuster([...args, '--dir', mesh.path('acme'), '--http', `http://${agent('us').http}`]),
  };
}
