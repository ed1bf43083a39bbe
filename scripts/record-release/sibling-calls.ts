// Runs a replica of a release, and keeps the lines of its calls between siblings.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect, createServer } from 'node:tls';
import { eventually } from '../../test/helpers/general/eventually.ts';
import { reservePorts } from '../../test/helpers/general/ports.ts';
import type { ProgramOptions } from '../../test/helpers/general/program.ts';
import { AgentProcess } from '../../test/helpers/node/agent-process.ts';
import { Agents } from '../../test/helpers/node/agents.ts';
import { makeNodeCertificate, tlsSettings } from '../../test/helpers/platform/certificates.ts';

export async function writeReleasedSiblingCalls(program: ProgramOptions, target: string): Promise<void> {
  const [agents, [port = 0]] = [new Agents(), await reservePorts(1)];
  const ca = await agents.ca;
  const key = await makeNodeCertificate('acme', 'app', ca);
  const tls = { ...key, ALPNProtocols: ['muster-sibling/1'] };
  let identityRequest = '';
  const advertised = createServer(tls, (socket) => {
    socket.on('error', () => socket.destroy());
    socket.once('data', (bytes) => {
      identityRequest = String(bytes);
      socket.destroy();
    });
  });
  await once(advertised.listen(0, '127.0.0.1'), 'listening');
  const flags = [
    ['--mesh=acme', '--replicated', '--siblings=localhost', `--gossip-bind=127.0.0.1:${port}`],
    `--gossip-advertise=127.0.0.1:${(advertised.address() as AddressInfo).port}`,
  ].flat();
  try {
    await agents.add(new AgentProcess('app', flags, { ...program, env: tlsSettings(key, ca) })).ready();
    await eventually({ what: 'the replica calls its address', read: () => identityRequest, until: Boolean });
    const calls: string[] = [];
    for (const request of [identityRequest, identityRequest.replace('identity', 'service')]) {
      const socket = connect({ ...tls, host: '127.0.0.1', port, rejectUnauthorized: false });
      socket.write(request);
      calls.push(request + (await text(socket)));
    }
    writeFileSync(join(target, 'sibling-calls.txt'), calls.join('\n'));
  } finally {
    await agents.dispose();
    advertised.close();
  }
}
