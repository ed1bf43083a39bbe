import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { parse } from 'yaml';
import { presentedAt } from '../../../src/admin/renewal/presented.ts';
import { millis, nodeId, unixMillis } from '../../../src/base/brands.ts';
import { SERVICE } from '../../../src/cli/doctor/peers.ts';
import { isRenewedFrom } from '../../../src/directives/renewed-certificate.ts';
import { parseCertificates } from '../../../src/platform/security/credentials.ts';
import { fetchSignInInfo } from '../../../src/remote/auth-server/identify.ts';
import { ClientPool } from '../../../src/transport/grpc/client-pool.ts';
import { eventually } from '../../helpers/general/eventually.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { reservePorts } from '../../helpers/general/ports.ts';
import { kubeconfigFor } from '../../helpers/general/server-process.ts';
import type { Issued } from '../../helpers/platform/certificates.ts';
import { AuthProcess } from '../../helpers/sign-in/auth-process.ts';
import { FakeCluster } from '../../helpers/sign-in/fake-cluster.ts';
import { openMeshTls } from '../../helpers/transport/mesh-tls.ts';
import { ApiServer } from './api-server.ts';
import { prepareForAuthServer } from './documented.ts';

/** The parts of a file of `muster invite` that tests read. */
export interface ClusterFile {
  readonly outbound?: boolean;
  readonly gossip: { readonly bootstrapPeers: readonly string[]; readonly tls: Issued & { readonly ca: string } };
  readonly auth: { readonly tls: Issued };
  readonly policy?: { readonly keys: readonly string[] };
}

/** One cluster of a `GuideMesh`: its ports, its API server, and `muster up` with the file that was installed last. */
export class GuideCluster {
  readonly id: string;
  readonly ports: Readonly<Record<'gossip' | 'auth' | 'http', number>>;
  /** Undefined if a `FakeCluster` stands in for it. */
  api: ApiServer | undefined;
  /** Undefined while the cluster is stopped. */
  up: AuthProcess | undefined;
  /** The installed configuration file. */
  text = '';
  /** The start of the paths of its files. */
  readonly #stem: string;
  #stopApi: (() => unknown) | undefined;

  private constructor(id: string, stem: string, [gossip = 0, auth = 0, http = 0]: readonly number[]) {
    this.id = id;
    this.#stem = stem;
    this.ports = { gossip, auth, http };
  }

  static async create(id: string, stem: string): Promise<GuideCluster> {
    return new GuideCluster(id, stem, await reservePorts(3));
  }

  get file(): ClusterFile {
    return parse(this.text) as ClusterFile;
  }

  get authUrl(): string {
    return `https://127.0.0.1:${this.ports.auth}`;
  }

  get agentUrl(): string {
    return `http://127.0.0.1:${this.ports.http}`;
  }

  /** The settings that keep the cluster on loopback, and lead it to its API server. */
  get env(): Readonly<Record<string, string>> {
    const { api, ports } = this;
    return {
      MUSTER_LOG_FORMAT: 'json',
      MUSTER_HTTP_BIND: `127.0.0.1:${ports.http}`,
      MUSTER_HTTP_ALLOW_WRITES: 'true',
      MUSTER_AUTH_BIND: `127.0.0.1:${ports.auth}`,
      MUSTER_AUTH_KUBECONFIG: `${this.#stem}.kubeconfig`,
      ...(this.file.outbound === true ? {} : { MUSTER_GOSSIP_BIND: `127.0.0.1:${ports.gossip}` }),
      ...(api && { MUSTER_API_ENDPOINT: api.url, MUSTER_API_CA_FILE: api.authority }),
    };
  }

  /** Call it before the first start. */
  async useRealApiServer(): Promise<void> {
    const api = await ApiServer.start();
    this.api = api;
    this.#stopApi = async () => api.stop();
    await api.startControllers();
    await prepareForAuthServer(api, `${this.#stem}.kubeconfig`);
  }

  /**
   * Replaces the configuration file, and waits until the agent has read it and the auth server has its certificate and
   * CAs. Starts a stopped cluster.
   */
  async install(text: string): Promise<void> {
    const { up } = this;
    if (up !== undefined && text === this.text) return;
    const reloads = (): number => up?.output.split('"RELOADED"').length ?? 0;
    const before = reloads();
    this.text = text;
    await writeFile(`${this.#stem}.new`, text, { mode: 0o600 });
    await rename(`${this.#stem}.new`, `${this.#stem}.yaml`);
    if (up === undefined) await this.#start();
    else await eventually({ what: `${this.id} reloads its file`, read: reloads, until: (count) => count > before });
    const { auth, gossip } = this.file;
    const [own, authorities] = [new X509Certificate(auth.tls.cert), parseCertificates(gossip.tls.ca) ?? []];
    // After a renewal, the auth server presents the certificate of an earlier file only until it finds the renewed
    // certificate.
    await eventually({
      what: `the auth server of ${this.id} has its certificate`,
      read: async () => this.presented(),
      until: (presented) => presented.raw.equals(own.raw) || isRenewedFrom(presented, own, authorities),
      show: ({ serialNumber }) => serialNumber,
    });
    await eventually({
      what: `the auth server of ${this.id} has its CAs`,
      read: async () => fetchSignInInfo(this.authUrl, 'anybody', AbortSignal.timeout(HANG_MS)),
      until: (info) => info.ok && info.value.certificateAuthority?.trim() === gossip.tls.ca.trim(),
    });
  }

  /** The certificate that the auth server presents now. */
  async presented(): Promise<X509Certificate> {
    const presented = await presentedAt(this.authUrl, AbortSignal.timeout(HANG_MS));
    if (!presented.ok) throw new Error(presented.error);
    return presented.value;
  }

  /** Starts the agent without a snapshot, as a new pod does. */
  async restart(text = this.text): Promise<void> {
    await this.stop();
    await this.install(text);
  }

  async stop(): Promise<void> {
    this.up?.kill('SIGTERM');
    await this.up?.exited;
    this.up = undefined;
  }

  async close(): Promise<void> {
    await this.stop();
    await this.#stopApi?.();
  }

  /**
   * Calls the agent as the node `id`.
   *
   * @param ca the certificate of the issuer
   * @returns `accepted`, or why the call has failed
   */
  async gossipAs(id: string, credentials: Issued, ca: string): Promise<string> {
    const tls = await openMeshTls({ id, credentials, ca: { cert: `${ca}\n${this.file.gossip.tls.ca}`, key: '' } });
    const request = { source: nodeId(id), mesh: 'acme', target: nodeId(this.id) };
    let verdict = '';
    // On a busy machine, a refused connection may close before its cause is read.
    await eventually({
      what: `${this.id} accepts ${id}, or says why not`,
      read: async () => {
        const pool = new ClientPool(millis(HANG_MS), { proxy: undefined, tls });
        const outcome = await pool.call(SERVICE.probe, `127.0.0.1:${this.ports.gossip}`, 'fresh', request);
        pool.close();
        verdict = outcome.ok ? 'accepted' : outcome.detail;
        return verdict;
      },
      until: (text) => text !== 'the connection was closed',
    }).finally(() => tls.close());
    return verdict;
  }

  async #start(): Promise<void> {
    if (this.#stopApi === undefined) await this.#useFakeApiServer();
    const up = new AuthProcess([`${this.#stem}.yaml`], ['up'], { env: this.env });
    this.up = up;
    await up.ready();
    await eventually({
      what: `the agent of ${this.id} is ready`,
      read: () => up.output,
      until: (output) => /"code":"READY".*"httpAddress"/.test(output),
    });
  }

  async #useFakeApiServer(): Promise<void> {
    const fake = new FakeCluster();
    const server = createServer((request, response) => {
      fake.serverTime = unixMillis(Date.now());
      void fake.serve(request, response);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.#stopApi = () => server.close().closeAllConnections();
    const { port } = server.address() as AddressInfo;
    await writeFile(`${this.#stem}.kubeconfig`, kubeconfigFor({ server: `http://127.0.0.1:${port}` }));
  }
}
