// Lets the administrator of a release start and end maintenances, and keeps the data folder of an agent that obeys
// them.
import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { OUTAGES_PATH } from '../../src/memberlist/json/paths.ts';
import { MIN_RECOVERY_MS } from '../../src/memberlist/outages/timeline.ts';
import { reservePorts } from '../../test/helpers/general/ports.ts';
import { type ProgramOptions, runMuster } from '../../test/helpers/general/program.ts';
import { AgentProcess, type MemberJson } from '../../test/helpers/node/agent-process.ts';
import { Agents } from '../../test/helpers/node/agents.ts';

const IDS = ['eu', 'us', 'ap'];
const PATIENCE_MS = 180_000;

const isReady = ({ service }: MemberJson): boolean => service?.status === 'READY';

export async function writeReleasedMaintenance(program: ProgramOptions, target: string): Promise<void> {
  const agents = new Agents();
  const work = await agents.directory();
  const path = (name: string): string => join(work, name);
  const muster = async (...args: readonly string[]): Promise<void> => {
    const { code, stdout, stderr } = await runMuster([...args, '--dir', path('acme')], program);
    if (code !== 0) throw new Error(`muster ${args.join(' ')}: ${stdout}${stderr}`);
  };

  const server = createServer((_request, response) => response.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const ports = await reservePorts(IDS.length);
  const start = async (id: string): Promise<AgentProcess> => {
    const port = ports[IDS.indexOf(id)];
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${id}`;
    const flags = [
      `--config=${path(`${id}.yaml`)}`,
      `--gossip-bind=127.0.0.1:${port}`,
      `--data-dir=${path(id)}`,
      `--overrides-file=${path('overrides.yaml')}`,
      `--service-url=${url}`,
      `--service-check-url=${url}`,
    ];
    await muster('invite', id, '--host=127.0.0.1', `--gossip-port=${port}`, `--output=${path(`${id}.yaml`)}`);
    return agents.add(new AgentProcess(id, flags, program)).ready();
  };

  try {
    writeFileSync(path('overrides.yaml'), 'cluster:\n  prefer: role=primary,role=standby\n');
    await muster('init', 'acme');
    const eu = await start('eu');
    await start('us');
    await start('ap');
    const allAreReady = (all: readonly MemberJson[]): boolean => all.filter(isReady).length === IDS.length;
    await eu.waitFor(allAreReady, PATIENCE_MS, 'all servers are ready');
    await setTimeout(MIN_RECOVERY_MS);

    await muster('maintenance', 'start', 'us', '--reason=Umzug nach Zürich: #7', `--http=${eu.http}`);
    await muster('maintenance', 'start', 'ap', '--reason=INC-42', `--http=${eu.http}`);
    await muster('maintenance', 'end', 'ap', `--http=${eu.http}`);
    await setTimeout(MIN_RECOVERY_MS);

    const served = await (await eu.get(OUTAGES_PATH)).text();
    eu.kill('SIGTERM');
    await eu.exited;
    mkdirSync(target, { recursive: true });
    writeFileSync(join(target, 'outages.txt'), served);
    cpSync(path('eu/history.json.gz'), join(target, 'history.json.gz'));
    cpSync(path('eu/snapshot.json'), join(target, 'snapshot.txt'));
    cpSync(path('overrides.yaml'), join(target, 'overrides.yaml'));
  } finally {
    await agents.dispose();
    server.close().closeAllConnections();
  }
}
