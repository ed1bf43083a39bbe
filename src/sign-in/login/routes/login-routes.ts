import { checkServerIdentity } from 'node:tls';
import { printable } from '../../../base/text.ts';
import { tlsTo } from '../../../platform/security/certificate.ts';
import { identityOf } from '../../../remote/auth-server/client.ts';
import { identifyServer, originOf } from '../../../remote/auth-server/identify.ts';
import { whyRevoked } from '../../../remote/auth-server/revocations.ts';
import type { SignInInfo } from '../../../remote/auth-server/sign-in-info.ts';
import { gatewayOf } from '../../../remote/auth-server/tunnel.ts';
import { AuthApi, type KnownAuthServer } from '../../api-client/auth-api.ts';
import { credentialsOf, isForAllClusters } from '../credentials/user.ts';
import type { KnownMesh, NamedServer, Profile } from '../profile/profile.ts';

/**
 * The most servers of each kind that `serversToRead` returns. Without a limit, an offline laptop would try hundreds.
 */
const MAX_READ_SERVERS = 4;

/** The address of a cluster's auth server, with the tunnel that leads to it if it needs one. */
export type ServerRoute = Pick<KnownAuthServer, 'id' | 'url' | 'proxy'>;

/** The part of a login that says where the auth servers are, and which of them are trusted. */
export type KnownGateways = Pick<KnownMesh, 'mesh' | 'url' | 'named' | 'ca' | 'revoked' | 'gateways' | 'clusters'>;

/**
 * The auth servers that this machine knows in a mesh: which of them may be used for what, in which order, and how each
 * must prove who it is. The methods that involve credentials need a sign-in, and the others also work after a logout.
 */
export class LoginRoutes<Known extends KnownGateways = KnownGateways> {
  readonly #known: Known;

  constructor(known: Known) {
    this.#known = known;
  }

  /**
   * The auth servers that have an address and are not revoked. The gateway of the last login comes first, then the
   * servers that the login has reached directly, and then the rest.
   */
  get gateways(): readonly ServerRoute[] {
    const { revoked, url: last, clusters, gateways = [] } = this.#known;
    const direct = clusters.filter(({ proxy }) => proxy === undefined);
    const usable = [...direct, ...gateways].filter(({ id }) => whyRevoked(revoked, id) === undefined);
    const byUrl = new Map(usable.map(({ id, url }) => [url, { id, url }]));
    return [...byUrl.values()].toSorted((one, other) => Number(other.url === last) - Number(one.url === last));
  }

  /**
   * Returns the gateways that may be used instead of the given cluster or origin. Only HTTPS gateways qualify, because
   * no others can prove which cluster they belong to.
   */
  alternativesTo(replaced: { readonly id?: string; readonly origin?: string }): readonly ServerRoute[] {
    return this.gateways
      .filter(({ id, url }) => url.startsWith('https:') && id !== replaced.id && gatewayOf(url) !== replaced.origin)
      .map(({ id, url }) => ({ id, url: originOf(url) ?? url }));
  }

  /**
   * Returns the known server at an address. For a server's public address, it returns the address that has the
   * certificate of the mesh.
   *
   * @param given the address. The default is the server that the person has named last.
   */
  serverAt(given: string | undefined): NamedServer | undefined {
    const { url, named, gateways: announced = [] } = this.#known;
    const { gateways } = this;
    const last = named ?? { url, id: gateways.find((each) => each.url === url)?.id };
    const origin = originOf(given ?? '');
    if (given !== undefined && origin === undefined) return undefined;
    const found =
      [last, ...gateways, ...announced].find((each) => given === undefined || originOf(each.url) === origin) ??
      announced.find(({ publicUrl }) => publicUrl === origin);
    return found && { id: found.id, url: originOf(found.url) ?? found.url };
  }

  /**
   * Asks a server who it is, without credentials. Returns undefined unless it proves to be an auth server of the mesh
   * that is not revoked.
   */
  async identify(url: string, ended: AbortSignal): Promise<SignInInfo | undefined> {
    const { mesh, ca, revoked } = this.#known;
    const info = ca === undefined ? undefined : await identifyServer(url, { mesh, ca, revoked }, ended);
    return info?.ok === true ? info.value : undefined;
  }

  /**
   * Returns the TLS options that verify a gateway before it gets a ticket. They check the cluster's identity in the
   * certificate, as Muster does, and also the host name, as kubectl does.
   *
   * @param id the gateway's cluster. Without it, the gateway may belong to any cluster that is not revoked, as behind a
   *   load balancer.
   */
  gatewayTls(id?: string): { readonly ca: string; readonly checkServerIdentity: typeof checkServerIdentity } {
    const { mesh, ca = '', revoked } = this.#known;
    return {
      ca,
      checkServerIdentity: (host, certificate) => {
        const names = certificate.subjectaltname?.split(', ') ?? [];
        const cluster = id ?? revoked?.find((each) => names.includes(`URI:${identityOf(mesh, each.id)}`))?.id;
        if (cluster === undefined) return checkServerIdentity(host, certificate);
        const tls = tlsTo(identityOf(mesh, cluster), '', (validity) => whyRevoked(revoked, cluster, validity));
        return tls.checkServerIdentity?.(host, certificate) ?? checkServerIdentity(host, certificate);
      },
    };
  }

  /**
   * The servers through which a command may read from an agent. Those with a session come first: they accept the login
   * while it lasts.
   */
  serversToRead(this: LoginRoutes<Profile>): readonly ServerRoute[] {
    const { user, clusters } = this.#known;
    const { gateways } = this;
    const signedIn = new Set(clusters.map(({ id }) => id));
    const direct = gateways.filter(({ id }) => signedIn.has(id));
    const tunnelled = clusters.filter(({ proxy }) => proxy !== undefined);
    const others = isForAllClusters(user) ? gateways.filter(({ id }) => !signedIn.has(id)) : [];
    return [direct, tunnelled, others].flatMap((servers) => servers.slice(0, MAX_READ_SERVERS));
  }

  /**
   * The servers that a signed-in user may ask for a ticket, those with a session first. A static token is sent only to
   * servers with a session.
   */
  serversForTicket(this: LoginRoutes<Profile>): readonly ServerRoute[] {
    const { user, clusters } = this.#known;
    const direct = clusters.filter(({ proxy }) => proxy === undefined);
    const others = isForAllClusters(user) ? this.gateways : [];
    return [...direct, ...others.filter(({ id }) => !direct.some((cluster) => cluster.id === id))];
  }

  /**
   * Returns a client for an auth server. It verifies the server with the CA and the revocations of the mesh, and sends
   * the credentials of the login that owns the session in that cluster.
   */
  clientOf(this: LoginRoutes<Profile>, { id, url, proxy }: ServerRoute, ended: AbortSignal): AuthApi {
    const { mesh, ca, revoked, user, clusters } = this.#known;
    const session = clusters.find((cluster) => cluster.id === id);
    const server = { id, url, proxy, mesh, ca, revoked, login: session?.login };
    return new AuthApi(server, credentialsOf(session?.user ?? user), ended);
  }
}

/** The warning that a login uses another gateway because of a problem with the first one. */
export function otherGatewayWarning(problem: string, { id, url }: ServerRoute): string {
  return `${problem.replace(/\.$/, '')}; using ${printable(id)} at ${printable(url)} as the gateway instead`;
}
