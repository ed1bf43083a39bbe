import { rm } from 'node:fs/promises';
import { nodeId, unixMillis } from '../../../../src/base/brands.ts';
import { createMetrics } from '../../../../src/metrics/metrics.ts';
import { openAgent } from '../../../../src/node/agent.ts';
import type { MusterNode } from '../../../../src/node/muster-node.ts';
import { AUTH_SERVER_CONFIG } from '../../../../src/platform/config/auth.ts';
import type { FlagValues } from '../../../../src/platform/config/layer.ts';
import { AGENT_CONFIG } from '../../../../src/platform/config/load.ts';
import { createServerMetrics } from '../../../../src/platform/observability/server-metrics.ts';
import { AuthServer } from '../../../../src/sign-in/server/server.ts';
import { DirectiveSet, type Directives } from '../../../../src/store/directive-set.ts';
import { validMetadataOf } from '../../../../src/wire/metadata.ts';
import { reservePorts } from '../../../helpers/general/ports.ts';
import { auditLog } from '../../../helpers/platform/audit-log.ts';
import { FakeCluster } from '../../../helpers/sign-in/fake-cluster.ts';
import { inputOf, runningConfigOf } from '../../../unit/platform/config/inputs.ts';
import type { Network } from './network.ts';

/** What `muster invite` has written. */
export interface ClusterFile {
  readonly text: string;
  /** The start of its certificates, in milliseconds. */
  readonly from: number;
  readonly keys: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/** Default: a reachable cluster with an auth server, and with the labels of its file. */
export interface ClusterKind {
  readonly isOutbound?: true;
  readonly isAgentOnly?: true;
  /** They win over those of the file, like `MUSTER_LABELS` or the overrides. */
  readonly ownLabels?: ClusterFile['labels'];
}

interface Pod {
  readonly reload: () => void;
  readonly stop: () => Promise<void>;
}

const TUNING = { gossipInterval: '300ms', rpcTimeout: '2s', stalenessThreshold: '2', deadThreshold: '4' };

/** A cluster with a real agent and perhaps a real auth server in this process, and an API server in memory. */
export class Cluster {
  readonly id: string;
  readonly gossipPort: number;
  readonly authPort: number;
  readonly httpPort: number;
  readonly kind: ClusterKind;
  readonly log = auditLog();
  /** Undefined unless Muster is installed. */
  file: ClusterFile | undefined;
  readonly #flags: FlagValues;
  readonly #dataDir: string;
  readonly #api = new FakeCluster();
  #apiUrl: Promise<string> | undefined;
  #node: MusterNode | undefined;
  #pod: Pod | undefined;

  private constructor(
    id: string,
    kind: ClusterKind,
    [gossip = 0, auth = 0, http = 0]: readonly number[],
    dataDir: string,
    proxy: string,
  ) {
    this.id = id;
    this.gossipPort = gossip;
    this.authPort = auth;
    this.httpPort = http;
    this.kind = kind;
    this.#dataDir = dataDir;
    this.#flags = {
      ...TUNING,
      ...(!kind.isOutbound && { gossipBind: `127.0.0.1:${gossip}` }),
      ...(kind.ownLabels && { label: Object.entries(kind.ownLabels).map((label) => label.join('=')) }),
      authBind: `127.0.0.1:${auth}`,
      httpBind: `127.0.0.1:${http}`,
      dataDir,
      gossipProxy: proxy,
    };
    Object.defineProperty(this.#api, 'serverTime', { get: () => unixMillis(Date.now()) });
  }

  static async create(id: string, kind: ClusterKind, dataDir: string, network: Network): Promise<Cluster> {
    const ports = await reservePorts(3);
    return new Cluster(id, kind, ports, dataDir, await network.attach(id, ports.slice(0, 2)));
  }

  /** Whether a command can use it without `--http`. */
  get isServer(): boolean {
    return !(this.kind.isOutbound || this.kind.isAgentOnly);
  }

  get isRunning(): boolean {
    return this.#pod !== undefined;
  }

  /** Those of its agent, also after a stop. */
  get directives(): Directives {
    return this.#node?.directives.current ?? new DirectiveSet();
  }

  obeys(key: string): boolean {
    return this.file?.keys.includes(key) === true;
  }

  /** What its memberlist says of a cluster. */
  viewOf({ id }: Cluster) {
    const member = this.#node?.member(nodeId(id));
    const certificate = this.#node?.signing?.verifier.validityOf(nodeId(id));
    return member && { ...validMetadataOf(member.metadata), state: member.state, left: member.left, certificate };
  }

  /** Saves the wait for the agent's next attempt. */
  join(others: readonly Cluster[]): void {
    this.#node?.join(others.map(({ gossipPort }) => ({ target: `127.0.0.1:${gossipPort}`, origin: 'snapshot' })));
  }

  async install(file: ClusterFile): Promise<void> {
    this.file = file;
    if (this.#pod === undefined) await this.start();
    else this.#pod.reload();
  }

  async uninstall(): Promise<void> {
    await this.deletePod();
    this.#api.objects.clear();
    this.file = undefined;
    this.#node = undefined;
  }

  /** The agent's data go with the pod. What the auth server has stored in the cluster stays. */
  async deletePod(): Promise<void> {
    await this.stop();
    await rm(this.#dataDir, { recursive: true, force: true });
  }

  async stop(): Promise<void> {
    const pod = this.#pod;
    this.#pod = undefined;
    await pod?.stop();
  }

  async start(): Promise<void> {
    const { logger } = this.log;
    const input = inputOf({ file: '', flags: this.#flags, readFile: () => this.file?.text ?? '' });
    const agentConfig = runningConfigOf(AGENT_CONFIG, input);
    const authConfig = runningConfigOf(AUTH_SERVER_CONFIG, input);
    const metrics = createMetrics({ version: 'test', process: false });
    const agent = await openAgent(agentConfig, { logger, metrics });
    await agent.start(new Promise(() => undefined));
    this.#node = agent.node;
    this.#apiUrl ??= this.#api.listen();
    const authServer = this.kind.isAgentOnly
      ? undefined
      : await AuthServer.start({
          config: authConfig.current,
          access: { server: new URL(await this.#apiUrl), tls: {}, namespace: 'muster', credentials: async () => ({}) },
          metrics: createServerMetrics({ version: 'test', process: false }),
          logger,
        });
    this.#pod = {
      reload: () => {
        const reloaded = agentConfig.reload();
        if (!reloaded.ok || !authConfig.reload().ok) throw new Error(`${this.id} refuses its new file`);
        agent.reload(reloaded.value);
        authServer?.reload(authConfig.current);
      },
      stop: async () => {
        await authServer?.stop();
        await agent.stop();
      },
    };
  }
}
