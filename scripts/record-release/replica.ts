// Runs replicas of a release, and keeps what another member has stored of their record.
import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { HANG_MS } from '../../test/helpers/general/patience.ts';
import { closedAddress } from '../../test/helpers/general/ports.ts';
import type { ProgramOptions } from '../../test/helpers/general/program.ts';
import { RELEASED_ANNOTATION_FLAGS } from '../../test/helpers/memberlist/annotations.ts';
import { AgentProcess } from '../../test/helpers/node/agent-process.ts';
import { Agents } from '../../test/helpers/node/agents.ts';

async function stop(agent: AgentProcess): Promise<void> {
  agent.kill('SIGTERM');
  await agent.exited;
}

export async function writeReleasedReplica(program: ProgramOptions, target: string): Promise<void> {
  const agents = new Agents();
  const service = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
  await once(service, 'listening');
  const start = async (id: string, ...flags: readonly string[]) =>
    agents.add(new AgentProcess(id, ['--mesh=acme', ...flags], program)).ready();
  try {
    const work = await agents.directory();
    const node = await start('node', '--data-dir', work, '--record', join(work, 'recording'));
    const shows = async (text: string) =>
      node.waitFor((members) => JSON.stringify(members).includes(text), HANG_MS, text);
    const config = join(work, 'app.yaml');
    writeFileSync(config, 'replicated: true');
    const flags = [
      `--config=${config}`,
      `--join=${node.gossip}`,
      `--gossip-bind=${await closedAddress()}`,
      ...RELEASED_ANNOTATION_FLAGS,
      '--service-url=https://app.example.com',
      `--service-check-url=http://127.0.0.1:${(service.address() as AddressInfo).port}`,
    ];
    for (const revision of ['1', '2']) {
      const replica = await start('app', ...flags, `--label=revision=${revision}`);
      await shows(`"revision":"${revision}"`);
      await shows('"READY"');
      await stop(replica);
    }
    // After a rollback the replica asks whether a sibling still has revision 2. The question stays open for eight of
    // its cycles.
    const rolledBack = await start('app', ...flags, '--label=revision=1', '--gossip-interval=3s');
    await rolledBack.handshakes(2);
    writeFileSync(config, 'replicated: [');
    await shows('restartProblem');
    await stop(node);
    copyFileSync(join(work, 'snapshot.json'), join(target, 'replica-snapshot.txt'));
    copyFileSync(join(work, 'recording'), join(target, 'replica-recording.txt'));
  } finally {
    await agents.dispose();
    service.close().closeAllConnections();
  }
}
