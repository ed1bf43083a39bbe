import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pathToFileURL } from 'node:url';
import { onTestFinished } from 'vitest';
import { InvitedMesh, outputOf } from '../../helpers/admin/invited-mesh.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { type Finished, runMuster } from '../../helpers/general/program.ts';
import { AgentProcess, allHealthy } from '../../helpers/node/agent-process.ts';
import { programOf } from '../../helpers/released/release.ts';
import { Balancer } from '../../helpers/transport/balancer.ts';
import type { ApiAdmin } from '../lab/api-admin.ts';
import { StoredSecret } from './stored-secret.ts';

interface Cluster {
  readonly secret: StoredSecret;
  readonly balancer: Balancer;
  readonly role: 'sidecar' | 'relay' | 'outbound';
}

/** A mesh without sign-in, whose agents are signed replicas behind balancers. No pod has the disk of another. */
export class SidecarMesh {
  readonly files: InvitedMesh;
  /** The clusters whose servers return 503. */
  readonly failing = new Set<string>();
  /** The release that new pods run. */
  build = 'today';
  readonly #api: ApiAdmin;
  readonly #clusters = new Map<string, Cluster>();
  readonly #server = createServer(({ url = '' }, response) =>
    response.writeHead(this.failing.has(url.slice(1)) ? 503 : 200).end(),
  );

  private constructor(api: ApiAdmin, files: InvitedMesh) {
    this.#api = api;
    this.files = files;
  }

  /** A cluster's file names only those before it. */
  static async of(api: ApiAdmin, ...ids: readonly string[]): Promise<SidecarMesh> {
    const mesh = new SidecarMesh(api, await InvitedMesh.init({}));
    await once(mesh.#server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void mesh.#server.close());
    for (const id of ids) await mesh.invite(id, 'sidecar');
    return mesh;
  }

  async invite(id: string, role: Cluster['role']): Promise<void> {
    const balancer = new Balancer();
    onTestFinished(() => balancer.close());
    const [gossip, [auth]] = [(await balancer.listen()).split(':')[1], await reservePorts(1)];
    const flags =
      role === 'outbound' ? ['--outbound'] : ['--host=127.0.0.1', `--gossip-port=${gossip}`, `--auth-port=${auth}`];
    await this.files.write(
      `${id}.yaml`,
      await outputOf(['invite', id, '--days=10', '--dir', this.files.path('acme'), ...flags]),
    );
    this.#clusters.set(id, { balancer, role, secret: await StoredSecret.create(this.#api) });
  }

  secretOf(id: string): StoredSecret {
    return this.#cluster(id).secret;
  }

  serverUrl(id: string): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/${id}`;
  }

  /** Starts a new pod. */
  async start(id: string, ...more: readonly string[]): Promise<AgentProcess> {
    const { secret, balancer, role } = this.#cluster(id);
    const [port = 0] = await reservePorts(1);
    const env = {
      ...secret.env,
      MUSTER_CONFIG: this.files.path(`${id}.yaml`),
      MUSTER_DATA_DIR: this.files.path(`disk-${port}`),
      MUSTER_REPLICATED: String(role !== 'relay'),
      MUSTER_SERVICE_CHECK_URL: this.serverUrl(id),
      NODE_OPTIONS: `--import=${pathToFileURL('test/helpers/general/shift-clock.mjs').href}`,
      CLOCK_FILE: this.files.path('clock'),
    };
    const agent = new AgentProcess(id, [`--gossip-bind=127.0.0.1:${port}`, ...more], {
      ...(await programOf(this.build)),
      env,
    });
    this.files.started.push(agent);
    balancer.backends.add(port);
    void agent.exited.then(() => balancer.backends.delete(port));
    return agent.ready();
  }

  /** Starts a pod for each id, and waits until they list just each other. Returns the first. */
  async startAll(first: string, ...others: readonly string[]): Promise<AgentProcess> {
    const pods: [AgentProcess, ...AgentProcess[]] = [await this.start(first)];
    for (const id of others) pods.push(await this.start(id));
    for (const pod of pods) await pod.waitFor(allHealthy(...new Set([first, ...others])), HANG_MS, 'all have joined');
    return pods[0];
  }

  /** Ends the pods of one cluster, or of all. */
  async end(signal: 'SIGKILL' | 'SIGTERM', id?: string): Promise<void> {
    const pods = this.files.started.filter((pod) => pod.id === (id ?? pod.id));
    for (const pod of pods) pod.kill(signal);
    await Promise.all(pods.map(async ({ exited }) => exited));
  }

  /** Runs an administrator's command, as through a forwarded port. */
  async command(at: AgentProcess, ...args: readonly string[]): Promise<Finished> {
    return runMuster([...args, '--yes', '--dir', this.files.path('acme'), '--http', at.http]);
  }

  #cluster(id: string): Cluster {
    const cluster = this.#clusters.get(id);
    if (cluster === undefined) throw new Error(`${id} is not invited`);
    return cluster;
  }
}
