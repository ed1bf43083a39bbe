/** How users reach the API server of this cluster, directly and through a tunnel. */
import { createHash } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import { withoutPrivateKeys } from '../../base/secrets.ts';
import type { AuthConfig } from '../../platform/config/auth.ts';
import { given } from '../../platform/config/read.ts';
import { readSmallFile } from '../../platform/files/read.ts';
import type { KubernetesAccess } from '../../platform/kubernetes/access.ts';
import { addressOf } from '../../platform/net/dial.ts';
import { verifyApiServer } from '../../platform/security/api-server-tls.ts';
import { withPort } from '../protocol/paths.ts';

/** The timeout of one check of the API server's certificate. It is short because a sign-in waits for the result. */
const CHECK_MS = 2_000;
const REMEMBERED_MS = 30_000;
/** The range of dynamic ports (RFC 6335), from which the URLs of tunnels take their ports. */
const FIRST_PORT = 49_152;
const PORTS = 16_384;
/**
 * How many ports a cluster can choose from for the URL of its tunnel. Among 300 clusters, some have the same first
 * port. Even among 3,000, a cluster hardly ever finds all of its ports taken.
 */
const PORTS_OF_CLUSTER = 8;

/** A URL of an API server, and the CA that verifies the server at that URL. */
interface Endpoint {
  readonly server: string;
  /** The CA of the server, in PEM. It is absent if the system's certificate authorities suffice. */
  readonly ca?: string;
}

interface TunnelEndpoint extends Endpoint {
  /**
   * Other ports that work in place of the port in `server`, for a user who already has another cluster with that URL.
   */
  readonly sparePorts?: readonly number[];
}

/** The API server as users reach it. */
export interface ClusterAccess extends Endpoint {
  /** The name of the cluster and of the context in kubeconfigs. */
  readonly name: string;
  readonly tlsServerName?: string;
  /**
   * Whether the API server's certificate is from a public authority instead of `ca`. It is absent if that is unknown.
   */
  readonly isPublic?: boolean;
  /**
   * The URL and CA to use through a tunnel. They may differ from the direct ones, because a tunnel ends where this
   * process reaches the API server, behind any load balancer or proxy.
   */
  readonly tunnel?: TunnelEndpoint;
  /**
   * Set if `server` is an internal address of an outbound cluster. From a user's machine that address leads nowhere, or
   * to another cluster.
   */
  readonly isTunnelOnly?: true;
}

type Config = Pick<AuthConfig, 'nodeId' | 'mesh' | 'cluster' | 'outbound'>;

/** Determines the URL, CA and TLS server name of the API server for the kubeconfigs of users. */
export class ApiServerAccess {
  readonly #config: Config;
  readonly #access: KubernetesAccess;
  readonly #ended: AbortSignal;
  /** The result of the last check. Its key is the configuration that was checked. */
  readonly #checks = new LRUCache<string, Promise<ClusterAccess>>({ max: 1, ttl: REMEMBERED_MS });

  /** @param config is read on each use, because a reload may change it */
  constructor(config: Config, access: KubernetesAccess, ended: AbortSignal) {
    this.#config = config;
    this.#access = access;
    this.#ended = ended;
  }

  /** The URLs by which clients name the API server when they ask for a tunnel. */
  get tunnelTargets(): readonly string[] {
    const published = this.#published;
    return [published.server, ...urlsOf(this.#forTunnel(published)), ...urlsOf(this.#forTunnel(this.#inner))];
  }

  /** @throws {Error} if the file of the certificate authority cannot be read */
  async describe(): Promise<ClusterAccess> {
    const { nodeId, cluster, outbound } = this.#config;
    const ca =
      cluster.apiCaFile === undefined
        ? this.#innerCa
        : withoutPrivateKeys(await readSmallFile(cluster.apiCaFile, 'certificate authority'));
    const isTunnelOnly = (outbound && cluster.apiEndpoint === '') || undefined;
    const configured = { name: nodeId, ...this.#published, ...given({ ca, isTunnelOnly }) };
    if (![configured, this.#inner].every(({ server }) => /^https:/i.test(server) && URL.canParse(server)))
      return configured;
    const key = JSON.stringify(configured);
    const checked = this.#checks.get(key) ?? this.#check(configured);
    this.#checks.set(key, checked, { noUpdateTTL: true });
    return checked;
  }

  async #check(configured: ClusterAccess): Promise<ClusterAccess> {
    const [isPublic, tunnel] = await Promise.all([this.#isPublic(configured), this.#tunnelFor(configured)]);
    return { ...configured, ...given({ isPublic }), tunnel };
  }

  /**
   * Whether the API server's certificate is from a public authority rather than the cluster's CA; undefined if that
   * cannot be determined. The agent's check of the API server uses the same rule.
   */
  async #isPublic({ server, ca, tlsServerName }: ClusterAccess): Promise<boolean | undefined> {
    if (ca === undefined) return undefined;
    for (const trusted of [ca, undefined]) {
      const { result } = await verifyApiServer(new URL(server), { ca: trusted, tlsServerName }, this.#limits);
      if (result === 'unreachable') return undefined;
      if (result !== 'unknown_authority') return trusted === undefined;
    }
    return undefined;
  }

  /**
   * Chooses the endpoint for tunnels. It has the published server name if the certificate at the tunnel's end is valid
   * for that name, and otherwise the name that this process uses.
   */
  async #tunnelFor(configured: ClusterAccess): Promise<TunnelEndpoint> {
    const { server, tls, proxy } = this.#access;
    const { ca } = configured;
    const published = new URL(configured.server);
    if (ca !== undefined && folderOf(published) === folderOf(server)) {
      const trust = { ca, tlsServerName: configured.tlsServerName ?? addressOf(published).host };
      const { result } = await verifyApiServer(server, trust, { ...this.#limits, proxy, isDirect: true });
      if (result === 'verified') return { ...this.#forTunnel(configured), ca };
    }
    // With `insecure-skip-tls-verify` this process may have no CA of its own, so fall back on the configured CA.
    const innerCa = this.#innerCa ?? (tls.rejectUnauthorized === false ? ca : undefined);
    return { ...this.#forTunnel(this.#inner), ...given({ ca: innerCa }) };
  }

  /**
   * Builds the URL that kubectl uses through a tunnel. The TLS server name becomes the host, which is never resolved,
   * because kubectl would apply `tls-server-name` to the gateway too. Many clusters have the same host, such as
   * `kubernetes` or 10.96.0.1, and kubectl caches discovery by URL, so each cluster gets a port of its own.
   */
  #forTunnel({ server, tlsServerName }: Pick<ClusterAccess, 'server' | 'tlsServerName'>): TunnelEndpoint {
    const { mesh, nodeId, cluster, outbound } = this.#config;
    // The endpoint of an outbound cluster may not be unique: sites behind NAT often have the same private addresses.
    const isUnique = server === cluster.apiEndpoint && !outbound;
    const url = URL.parse(server);
    if (url === null || (isUnique && tlsServerName === undefined)) return { server };
    url.hostname = tlsServerName ?? url.hostname;
    const isPublic = this.#innerCa === undefined && this.#access.tls.rejectUnauthorized !== false;
    // Keep the port if there may be a proxy in front of the API server, because it may route by the port in `Host`.
    if (folderOf(url) !== '' || isPublic) return { server: url.href };
    const hash = createHash('sha256').update(`${mesh}/${nodeId}`).digest();
    const portAt = (at: number): number => FIRST_PORT + (hash.readUInt16BE(2 * at) % PORTS);
    const sparePorts = Array.from({ length: PORTS_OF_CLUSTER - 1 }, (_, at) => portAt(at + 1));
    return { server: withPort(url.href, portAt(0)), sparePorts };
  }

  /** The address of the API server as the agent publishes it, or else as this process reaches it. */
  get #published(): Pick<ClusterAccess, 'server' | 'tlsServerName'> {
    const { apiEndpoint, apiTlsServerName } = this.#config.cluster;
    const inner = this.#inner;
    const server = apiEndpoint === '' ? inner.server : apiEndpoint;
    const isSame = URL.parse(server)?.host === this.#access.server.host;
    return { server, ...given({ tlsServerName: apiTlsServerName ?? (isSame ? inner.tlsServerName : undefined) }) };
  }

  get #inner(): Pick<ClusterAccess, 'server' | 'tlsServerName'> {
    const { server, tls } = this.#access;
    return { server: server.href, ...given({ tlsServerName: tls.servername || undefined }) };
  }

  get #innerCa(): string | undefined {
    const { ca } = this.#access.tls;
    return ca === undefined ? undefined : withoutPrivateKeys(ca);
  }

  get #limits(): { readonly timeoutMs: number; readonly signal: AbortSignal } {
    return { timeoutMs: CHECK_MS, signal: this.#ended };
  }
}

function urlsOf({ server, sparePorts = [] }: TunnelEndpoint): readonly string[] {
  return [server, ...sparePorts.map((port) => withPort(server, port))];
}

/** Returns the path prefix of an API server behind a proxy such as Rancher, or an empty string. */
function folderOf({ pathname }: URL): string {
  return pathname.replace(/\/+$/, '');
}
