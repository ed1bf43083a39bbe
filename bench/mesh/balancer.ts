import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startHaproxy } from '../../test/helpers/transport/haproxy.ts';
import type { Place } from './agent.ts';

const EXAMPLE = new URL('../../examples/gateway/haproxy.cfg', import.meta.url);

/** The agents that the guide's configuration routes. */
const BACKENDS = ['eu', 'us', 'ap'].map((id, at) => ({ name: `${id}.example.com`, ip: `10.0.${at + 1}.7` }));

export interface Balancer {
  readonly places: readonly Place[];
  readonly stop: () => Promise<void>;
}

/**
 * Starts haproxy with the configuration of the guide. Only for namespaces of the mesh's own, which get the guide's
 * names and addresses.
 */
export async function startBalancer(): Promise<Balancer> {
  const configuration = await readFile(EXAMPLE, 'utf8');
  for (const { ip } of BACKENDS) execFileSync('ip', ['address', 'add', `${ip}/32`, 'dev', 'lo']);
  await resolveToLoopback(BACKENDS.map(({ name }) => name));
  const { stop } = await startHaproxy({}, configuration);
  return { places: BACKENDS.map(({ name, ip }) => ({ bind: `${ip}:7946`, advertise: `${name}:443` })), stop };
}

async function resolveToLoopback(names: readonly string[]): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-hosts-'));
  try {
    const hosts = join(folder, 'hosts');
    await writeFile(hosts, `127.0.0.1 localhost ${names.join(' ')}\n`);
    execFileSync('mount', ['--bind', hosts, '/etc/hosts']);
  } finally {
    await rm(folder, { recursive: true });
  }
}
