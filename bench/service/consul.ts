import { type ChildProcess, execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { type MeshNetwork, SCRATCH } from '../clusters/network.ts';
import { checkUrlAt, type Server, startIngress, startServer } from '../clusters/nginx.ts';
import { readJson, untilLogged } from '../clusters/polling.ts';
import { PRIMARY, type Sites, STANDBY } from './sites.ts';

/** Turns off the check for updates. */
const ENV = { CHECKPOINT_DISABLE: '1' };

/** Consul has no default for this. Muster checks as often. */
const CHECK_INTERVAL = '1s';

const nameOf = (site: number): string => `site-${site}`;

async function consul(folder: string, ...args: readonly string[]): Promise<string> {
  const env = { PATH: process.env['PATH'], ...ENV };
  return (await promisify(execFile)('consul', args, { cwd: folder, env })).stdout;
}

/** Such as `Consul v1.7.3`. */
export async function consulVersion(): Promise<string> {
  return (await consul('.', 'version')).split('\n')[0] ?? '';
}

/** Federated datacenters with TLS and encrypted gossip. Each has one Consul server, which also runs the checks. */
export async function consulSites(network: MeshNetwork, pods: number): Promise<Sites> {
  const encrypt = randomBytes(32).toString('base64');
  const folder = await mkdtemp(`${SCRATCH}/consul-`);
  const slots = Array.from({ length: pods }, (_, slot) => slot);
  const startPod = async (site: number, slot: number): Promise<Server> => {
    await network.addPod(site, slot);
    return startServer(network, site, slot);
  };
  const servers = await Promise.all(
    network.clusters.map(async (site) => Promise.all(slots.map(async (slot) => startPod(site, slot)))),
  );
  const ingresses = await Promise.all(network.clusters.map(async (site) => startIngress(network, site, pods)));
  await consul(folder, 'tls', 'ca', 'create');
  const start = async (site: number): Promise<ChildProcess> => {
    const [name, address] = [nameOf(site), network.addressOf(site, 0)];
    await consul(folder, 'tls', 'cert', 'create', '-server', '-dc', name);
    const configuration = {
      server: true,
      bootstrap_expect: 1,
      datacenter: name,
      node_name: name,
      data_dir: `${folder}/${name}`,
      bind_addr: address,
      client_addr: address,
      ports: { dns: -1 },
      disable_update_check: true,
      retry_join_wan: [network.addressOf(site === 0 ? 1 : 0, 0)],
      retry_interval_wan: '1s',
      encrypt,
      ca_file: `${folder}/consul-agent-ca.pem`,
      cert_file: `${folder}/${name}-server-consul-0.pem`,
      key_file: `${folder}/${name}-server-consul-0-key.pem`,
      verify_incoming_rpc: true,
      verify_outgoing: true,
      verify_server_hostname: true,
      services: slots.map((slot) => ({
        name,
        id: `pod-${slot}`,
        check: { http: checkUrlAt(network.addressOf(site, slot)), interval: CHECK_INTERVAL },
      })),
    };
    const file = `${folder}/${name}.json`;
    await writeFile(file, JSON.stringify(configuration));
    const agent = network.start(site, 0, ['consul', 'agent', '-config-file', file], ENV);
    await untilLogged(agent, 'Synced service');
    return agent;
  };
  const agents = await Promise.all(network.clusters.map(start));
  const queries = `http://${network.addressOf(0, 0)}:8500/v1/query`;
  for (const name of network.clusters.map(nameOf)) await prepareQuery(queries, name);
  const offers: Sites['offers'] = async (site) => {
    const result = await readJson<{ readonly Nodes: readonly unknown[] | null }>(`${queries}/${nameOf(site)}/execute`);
    return result === undefined ? undefined : (result.Nodes ?? []).length > 0;
  };
  // A prepared query prefers its own datacenter, so the reader asks for the primary first.
  const leader: Sites['leader'] = async () => {
    const hasPrimary = await offers(PRIMARY);
    if (hasPrimary === true) return PRIMARY;
    return hasPrimary === false && (await offers(STANDBY)) === true ? STANDBY : undefined;
  };
  const isFormed = async (): Promise<boolean> =>
    (await Promise.all(network.clusters.map(offers))).every((isOffered) => isOffered === true);
  return { agents, servers, ingresses, isFormed, offers, leader, readEverywhere: async () => void (await leader()) };
}

/** A prepared query is Consul's way to fail over to another datacenter. */
async function prepareQuery(url: string, name: string): Promise<void> {
  const query = { Name: name, Service: { Service: name, OnlyPassing: true, Failover: { Datacenters: [name] } } };
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(query) });
  const body = await response.text();
  if (!response.ok) throw new Error(`Consul has refused the query ${name}: ${body}`);
}
