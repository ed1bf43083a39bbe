// Lets an agent of a release find a broken URL, and keeps the history with that fault and the snapshot with its
// overrides.
import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { eventually } from '../../test/helpers/general/eventually.ts';
import type { ProgramOptions } from '../../test/helpers/general/program.ts';
import { AgentProcess } from '../../test/helpers/node/agent-process.ts';
import { Agents } from '../../test/helpers/node/agents.ts';

const PATIENCE_MS = 180_000;
const OVERRIDES = 'cluster:\n  labels: { site: zrh }\n  serviceMaintenance: "Umzug: #7"\n';
const SERVICES = '/api/v1alpha1/services?labelSelector=env%3Dprod&prefer=role%3Dprimary';
const ROLES = ['primary', 'standby'];

/** @param program is of 0.12.0 or later */
export async function writeReleasedWatch(program: ProgramOptions, target: string): Promise<void> {
  const agents = new Agents();
  const work = await agents.directory();
  const requested = new Set<string>();
  const broken = new Set<string>();
  const server = createServer(({ url = '' }, response) => {
    requested.add(url);
    response.writeHead(broken.has(url) ? 502 : 200).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const start = async (id: string, ...flags: readonly string[]): Promise<AgentProcess> =>
    agents.add(new AgentProcess(id, ['--mesh=acme', ...flags], program)).ready();

  try {
    writeFileSync(join(work, 'overrides'), OVERRIDES);
    const reader = await start('eu', `--data-dir=${work}`, `--overrides-file=${join(work, 'overrides')}`);
    for (const role of ROLES) {
      const service = [`--service-url=${origin}/${role}`, `--service-check-url=${origin}/health`];
      await start(role, `--join=${reader.gossip}`, '--label=env=prod', `--label=role=${role}`, ...service);
    }
    const lists = async (order: readonly string[]) =>
      eventually({
        what: `the list is ${order.join()}`,
        deadlineMs: PATIENCE_MS,
        read: async () => (await (await reader.get(SERVICES)).json()) as readonly { readonly id: string }[],
        until: (list) => requested.has('/primary') && list.map(({ id }) => id).join() === order.join(),
      });
    await lists(ROLES);
    broken.add('/primary');
    await lists(ROLES.toReversed());

    reader.kill('SIGTERM');
    await reader.exited;
    mkdirSync(target, { recursive: true });
    cpSync(join(work, 'history.json.gz'), join(target, 'history.json.gz'));
    cpSync(join(work, 'snapshot.json'), join(target, 'snapshot.txt'));
  } finally {
    await agents.dispose();
    server.close().closeAllConnections();
  }
}
