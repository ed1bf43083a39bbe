import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { type Agent, get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect, type TLSSocket } from 'node:tls';
import { parse } from 'yaml';
import type { Certificate } from '../../../src/http/middleware/certificate.ts';
import { nameFor } from '../../../src/sign-in/auth/sessions/sign-in.ts';
import { signTicket } from '../../../src/sign-in/gateway/tunnel/ticket.ts';
import { eventually } from '../general/eventually.ts';
import { reservePorts } from '../general/ports.ts';
import { type ProgramOptions, runMuster } from '../general/program.ts';
import { allHealthy, MEMBERLIST, type MemberJson } from '../node/agent-process.ts';
import { withSavedCertificates } from '../released/saved-certificates.ts';
import { AuthProcess } from './auth-process.ts';

const TICKET_MS = 3_600_000;

/** Registers a step of the cleanup. The steps must run in reverse order, as those of `onTestFinished` do. */
type Defer = (cleanUp: () => Promise<void> | void) => void;

export interface Cluster {
  readonly id: string;
  /** Has the CA folder and the files of all clusters. */
  readonly folder: string;
  /** URL of the agent. */
  readonly agent: string;
  /** Port of the auth server. */
  readonly port: number;
  readonly up: AuthProcess;
  /** The certificate of the auth server. */
  readonly tls: Certificate;
  /** The CA of the mesh, in PEM. */
  readonly ca: string;
}

interface ClusterOptions {
  readonly apiServer: string;
  /** Of its users file. Default: none. */
  readonly users?: readonly object[];
  /** Default: today's. */
  readonly build?: ProgramOptions;
  /** A folder with a release's `acme`, `eu.yaml` and `us.yaml`, whose certificates and keys the cluster uses. */
  readonly savedMesh?: string;
  /** Makes it outbound, with this only relay. */
  readonly relay?: string;
  /** Further top-level settings. */
  readonly settings?: object;
}

/** Starts the agent and the auth server of a cluster. */
async function startCluster(folder: string, id: string, options: ClusterOptions, defer: Defer): Promise<Cluster> {
  const { apiServer, users = [], build = {}, savedMesh, relay } = options;
  const [gossip = 0, http = 0, port = 0] = await reservePorts(3);
  const dir = join(folder, 'acme');
  const place =
    relay === undefined
      ? ['--host=127.0.0.1', `--gossip-port=${gossip}`, `--auth-port=${port}`]
      : ['--outbound', `--relay=${relay}`];
  const invited = await runMuster(['invite', id, `--dir=${dir}`, ...place]);
  const config = parse(
    savedMesh === undefined ? invited.stdout : await withSavedCertificates(invited.stdout, savedMesh, id),
  ) as { readonly auth: Pick<Cluster, 'tls'>; readonly cluster: object };
  const file = async (name: string, content: object): Promise<string> => {
    const path = join(folder, `${id}-${name}`);
    await writeFile(path, JSON.stringify(content));
    return path;
  };
  const kubeconfig = await file('kubeconfig', {
    'current-context': id,
    contexts: [{ name: id, context: { cluster: id } }],
    clusters: [{ name: id, cluster: { server: apiServer } }],
  });
  const usersFile = await file('users.yaml', { users });
  const changed = {
    ...config,
    ...options.settings,
    http: { bind: `127.0.0.1:${http}` },
    cluster: { ...config.cluster, apiEndpoint: apiServer },
    auth: { bind: `127.0.0.1:${port}`, ...config.auth, kubeconfig, usersFile, trustedGateways: ['eu'] },
  };
  const up = new AuthProcess([await file('muster.yaml', changed)], ['up'], build);
  defer(async () => {
    up.kill('SIGTERM');
    await up.exited;
  });
  await up.ready();
  return {
    id,
    folder,
    agent: `http://127.0.0.1:${http}`,
    port,
    up,
    tls: config.auth.tls,
    ca: await readFile(join(dir, 'ca.crt'), 'utf8'),
  };
}

async function membersOf({ agent }: Cluster): Promise<readonly MemberJson[]> {
  return (await (await fetch(`${agent}${MEMBERLIST}`)).json()) as MemberJson[];
}

/** @returns the body of the answer */
export async function read(url: string, agent?: Agent): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { rejectUnauthorized: false, agent };
    get(url, options, (answer) => void text(answer).then(resolve, reject)).once('error', reject);
  });
}

/** Starts the clusters `eu` and `us`, which know each other and have this API server. */
export async function startGateways(apiServer: string, defer: Defer): Promise<readonly [eu: Cluster, us: Cluster]> {
  return startPair({ apiServer }, { apiServer }, defer);
}

/** The same for two clusters that differ. */
export async function startPair(
  eu: ClusterOptions,
  us: ClusterOptions,
  defer: Defer,
): Promise<readonly [eu: Cluster, us: Cluster]> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-tunnel-'));
  defer(async () => rm(folder, { recursive: true }));
  await runMuster(['init', 'acme', '--dir', join(folder, 'acme')]);
  if (eu.savedMesh !== undefined) {
    for (const name of ['ca.crt', 'ca.key'])
      await writeFile(join(folder, 'acme', name), await readFile(join(eu.savedMesh, 'acme', name)));
  }
  const clusters = [await startCluster(folder, 'eu', eu, defer), await startCluster(folder, 'us', us, defer)] as const;
  for (const cluster of clusters) {
    await eventually({
      what: `the agent of ${cluster.id} shows both clusters`,
      read: async () => membersOf(cluster),
      until: allHealthy('eu', 'us'),
    });
  }
  return clusters;
}

/** Adds the outbound cluster `store`, whose only relay is `eu`, and waits until both gateways know that. */
export async function addOutbound(
  pair: readonly [eu: Cluster, us: Cluster],
  options: ClusterOptions,
  defer: Defer,
): Promise<Cluster> {
  const store = await startCluster(pair[0].folder, 'store', { ...options, relay: 'eu' }, defer);
  for (const cluster of pair) {
    await eventually({
      what: `the agent of ${cluster.id} shows the control link of store`,
      read: async () => JSON.stringify(await membersOf(cluster)),
      until: (members) => members.includes('"tunnelRelays":["eu"]'),
    });
  }
  return store;
}

/** Starts a second agent and auth server with the file of a cluster, as a rolling update does. */
export async function addSuccessor(cluster: Cluster, defer: Defer): Promise<Cluster> {
  const [http = 0, port = 0] = await reservePorts(2);
  const config = parse(await readFile(join(cluster.folder, `${cluster.id}-muster.yaml`), 'utf8')) as {
    readonly auth: object;
  };
  const file = join(cluster.folder, `${cluster.id}-successor.yaml`);
  const binds = { http: { bind: `127.0.0.1:${http}` }, auth: { ...config.auth, bind: `127.0.0.1:${port}` } };
  await writeFile(file, JSON.stringify({ ...config, ...binds }));
  const up = new AuthProcess([file], ['up']);
  defer(async () => {
    up.kill('SIGTERM');
    await up.exited;
  });
  await up.ready();
  return { ...cluster, agent: `http://127.0.0.1:${http}`, port, up };
}

/**
 * Asks the gateway of one cluster for a tunnel to the API server of another. One that does not list sessions cannot
 * refuse it.
 */
export function openTunnel(
  [gateway, cluster]: readonly [Cluster, Cluster],
  target: string,
  defer: Defer,
  issued?: string,
): TLSSocket {
  const until = Date.now() + TICKET_MS;
  const ticket = issued ?? signTicket({ person: nameFor('alice'), username: 'alice', until }, cluster.tls);
  const authorization = Buffer.from(`${cluster.id}:${ticket}`).toString('base64');
  const socket = connect({ host: '127.0.0.1', port: gateway.port, rejectUnauthorized: false });
  socket.on('error', () => undefined);
  defer(() => void socket.destroy());
  socket.write(`CONNECT ${target} HTTP/1.1\r\nHost: ${target}\r\nProxy-Authorization: Basic ${authorization}\r\n\r\n`);
  return socket;
}
