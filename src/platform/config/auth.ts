import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { NodeId } from '../../base/brands.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { quote } from '../../base/text.ts';
import { formatHostPort, type HostPort, isUnspecified } from '../net/address.ts';
import type { HttpProxy } from '../net/proxy.ts';
import { hasPolicyKeys, prefixProblems, providerProblems } from './auth-conflicts.ts';
import { ALL_SETTING_LIST, ALL_SETTINGS, type AnySettingKey, AUTH_SETTING_LIST } from './auth-settings.ts';
import { missing, openAddress } from './conflicts.ts';
import type { Draft, Group } from './draft.ts';
import { deepFreeze, type EffectiveConfig } from './effective.ts';
import { blankRolesProblems, emptyRolesProblems } from './empty-roles.ts';
import { mayRelay, outboundAuthProblems } from './outbound.ts';
import type { ConfigProblem } from './problem.ts';
import { type ConfigInput, type ConfigReader, given, readSettings } from './read.ts';

const PORT = 8443;
/**
 * The default listen address in an outbound cluster. No other cluster dials its auth server, so any free port will do,
 * and the usual port stays free for other servers on the machine.
 */
const ANY_LOOPBACK_PORT: HostPort = { host: '127.0.0.1', port: 0 };

/** The settings below `auth.oidc`. */
export type OidcConfig = Group<'auth.oidc.'> & { readonly issuer: string; readonly clientId: string };

/** The configuration of the auth server: validated, complete and frozen. */
export interface AuthConfig {
  /** The member's id, which is also the cluster's name in kubeconfigs. */
  readonly nodeId: string;
  readonly mesh: string;
  /** CAs of the mesh, in PEM, or the path of a file with them. Absent if the mesh has no certificates. */
  readonly meshCa?: string;
  /**
   * Whether the cluster only dials out. The configuration of such a cluster always has `tls` and `meshCa`, and no
   * `urls`.
   */
  readonly outbound: boolean;
  /** The only members that an outbound cluster may choose as relays; empty for all. */
  readonly relays: readonly NodeId[];
  /**
   * Present if the cluster is outbound and several auth servers may run with its id. `isLasting` is true for permanent
   * replicas, and false if they overlap only during a rolling update.
   */
  readonly replica?: { readonly isLasting: boolean; readonly drainTimeout: number };
  /** Whether the auth server relays tunnels to outbound clusters. */
  readonly isRelay: boolean;
  /**
   * The proxy of `--gossip-proxy`, set only in an outbound cluster. The auth server reaches the other auth servers
   * through it.
   */
  readonly meshProxy?: HttpProxy;
  readonly bind: HostPort;
  /** The certificate and its key, each in PEM or as the path of its file. */
  readonly tls?: { readonly cert: string; readonly key: string };
  /**
   * The origins at which the server presents the certificate in `tls`: first `--auth-url`, then the default URL. An
   * origin is left out if the configuration does not determine it.
   */
  readonly urls?: readonly string[];
  /** The URL of `--auth-public-url`, at which clients get a certificate of a public authority. */
  readonly publicUrl?: string;
  /** The certificate for the host name in `publicUrl`. It is absent if an ingress terminates TLS for that name. */
  readonly publicTls?: { readonly cert: string; readonly key: string };
  readonly kubeconfig?: string;
  readonly agent: {
    /** The address of the agent's HTTP server. */
    readonly url: string;
    /**
     * Turns certificate verification off when the agent serves HTTPS and is reached at its default loopback URL. The
     * agent's certificate is for its external name, and loopback is trusted just as with plain HTTP.
     */
    readonly tls?: { readonly rejectUnauthorized: false };
    /** A file with tokens that the agent accepts. */
    readonly tokenFile?: string;
    /** The path with which the links in the agent's pages begin, or empty if there is none. */
    readonly basePath?: string;
  };
  readonly usersFile?: string;
  readonly tailscale?: { readonly socket: string; readonly capability: string };
  /** The OpenID Connect provider. */
  readonly oidc?: OidcConfig;
  /**
   * The settings below `auth.oidc` that were given, if the configuration names no issuer. They override the policy's
   * settings.
   */
  readonly oidcOverrides?: Partial<OidcConfig>;
  /** Present if sessions impersonate their users. */
  readonly impersonation?: { readonly prefix: string };
  /**
   * The only ClusterRoles that may be granted. A listed role may also be granted cluster-wide. The field is absent if
   * the setting is missing or empty.
   */
  readonly grantableRoles?: readonly string[];
  /** The probable mistakes in the settings that do not prevent a start. The field is absent if there are none. */
  readonly warnings?: readonly ConfigProblem[];
  /** The folder with the frontend of Headlamp. */
  readonly headlamp?: string;
  /** Clusters whose auth servers may pass on requests of browsers. */
  readonly trustedGateways: readonly string[];
  readonly cluster: { readonly apiEndpoint: string; readonly apiCaFile?: string; readonly apiTlsServerName?: string };
  /**
   * The labels by which the policy selects this cluster. They come from the configuration, and label changes through
   * the agent's HTTP API do not affect them.
   */
  readonly labels: Readonly<Record<string, string>>;
  readonly policy: EffectiveConfig['policy'];
  readonly log: EffectiveConfig['log'];
}

/**
 * Whether the configuration names a users file, an OIDC issuer or a Tailscale socket, even with an invalid value.
 * Policy keys do not count as an identity source.
 */
export function hasIdentitySource(draft: Draft): boolean {
  return (['auth.usersFile', 'auth.oidc.issuer', 'auth.tailscale.socket'] as const).some(
    (key) => draft.source(key)?.kind !== 'default',
  );
}

/**
 * Whether the cluster has an auth server, according to `cluster.hasAuthServer` or else to its identity sources. Returns
 * undefined if only policy keys are set, because `muster invite` gives those to all clusters.
 */
export function hasAuthServer(draft: Draft): boolean | undefined {
  return (
    draft.find('cluster.hasAuthServer') ?? (hasIdentitySource(draft) || (hasPolicyKeys(draft) ? undefined : false))
  );
}

/**
 * Loads the configuration of the auth server. Invalid values of settings that only the agent uses are ignored, but
 * unknown or duplicate keys and wrong YAML types are still errors.
 */
export function loadAuthConfig(input: ConfigInput): Result<AuthConfig, readonly ConfigProblem[]> {
  const draft = read(input);
  return draft.ok ? ok(assemble(draft.value)) : draft;
}

export const AUTH_SERVER_CONFIG: ConfigReader<AuthConfig> = { server: 'authServer', read, assemble, changes };

function read(input: ConfigInput): Result<Draft, readonly ConfigProblem[]> {
  const { draft, problems } = readSettings(input, AUTH_SETTING_LIST, isUsed);
  problems.push(
    ...missing(draft, 'auth.tls.cert', 'auth.tls.key'),
    ...missing(draft, 'auth.tls.key', 'auth.tls.cert'),
    ...providerProblems(draft),
    ...prefixProblems(draft),
    ...missing(draft, 'auth.publicTls.cert', 'auth.publicTls.key'),
    ...missing(draft, 'auth.publicTls.key', 'auth.publicTls.cert'),
    ...missing(draft, 'auth.publicTls.cert', 'auth.tls.cert'),
    ...missing(draft, 'auth.publicTls.cert', 'cluster.authPublicUrl'),
    ...publicNameProblems(draft),
    ...plaintextProblems(draft),
    ...outboundAuthProblems(draft),
  );
  if (!hasIdentitySource(draft) && !hasPolicyKeys(draft)) {
    const { flag } = ALL_SETTINGS['auth.usersFile'];
    problems.push({
      code: 'MUSTER_CONFIG_INCOMPLETE',
      source: flag,
      message: 'must name a file: nobody could sign in',
    });
  }
  return problems.length > 0 ? err(problems) : ok(draft);
}

/**
 * Returns the keys of the changed settings that matter to the auth server. It uses some settings only in part, such as
 * the port of `http.bind`. So a setting counts only if swapping in its other value alters the old or the new
 * configuration.
 */
function changes(before: Draft, after: Draft): readonly string[] {
  return ALL_SETTING_LIST.map(({ key }) => key as AnySettingKey)
    .filter(
      (key) =>
        !isDeepStrictEqual(before.find(key), after.find(key)) || before.source(key)?.kind !== after.source(key)?.kind,
    )
    .filter((key) => alters(key, before, after) || alters(key, after, before));
}

function alters(key: string, draft: Draft, other: Draft): boolean {
  // Warnings are left out of the comparison, because they contain line numbers, which change when a setting only moves.
  const [own, mixed] = [draft, draft.with([key], other)].map((one) =>
    Object.assign({}, assemble(one), { warnings: [] }),
  );
  return !isDeepStrictEqual(own, mixed);
}

function isOutboundReplica(draft: Draft): boolean {
  return draft.find('outbound') === true && (draft.find('replicated') === true || draft.find('rollingUpdate') === true);
}

/**
 * Whether a setting has an effect on this auth server. Only the auth server of an outbound cluster uses the proxy of
 * the agent, only its replicas drain, and only a policy uses the labels.
 */
function isUsed(key: string, draft: Draft): boolean {
  if (key === 'drainTimeout') return isOutboundReplica(draft);
  if (key === 'cluster.labels') return hasPolicyKeys(draft);
  return key !== 'gossip.proxy' || draft.find('outbound') === true;
}

function assemble(draft: Draft): AuthConfig {
  const { agent, bind: _, grantableRoles, impersonate, impersonationPrefix: prefix, ...own } = draft.group('auth.');
  const { issuer, clientId, ...oidc } = draft.group('auth.oidc.');
  const overrides = Object.entries(oidc).filter(
    ([name]) => draft.source(`auth.oidc.${name}` as AnySettingKey)?.kind !== 'default',
  );
  const { socket, capability } = draft.group('auth.tailscale.');
  const tls = keyPairOf(draft.group('auth.tls.'));
  const warnings = [...draft.slips.negations, ...emptyRolesProblems(draft), ...blankRolesProblems(draft)];
  const outbound = draft.get('outbound');
  const meshCa = draft.find('gossip.tls.ca');
  return deepFreeze({
    ...own,
    ...given({
      tls,
      urls: meshUrlsOf(draft),
      publicUrl: draft.find('cluster.authPublicUrl'),
      publicTls: keyPairOf(draft.group('auth.publicTls.')),
      meshCa,
      replica: isOutboundReplica(draft)
        ? { isLasting: draft.get('replicated'), drainTimeout: draft.get('drainTimeout') }
        : undefined,
      meshProxy: outbound ? draft.find('gossip.proxy') : undefined,
      warnings: warnings.length > 0 ? warnings : undefined,
      // An empty list counts as not set, because stored files rely on that. `emptyRolesProblems` warns of it.
      grantableRoles: grantableRoles?.length === 0 ? undefined : grantableRoles,
      impersonation: impersonate ? { prefix } : undefined,
      tailscale: socket === undefined ? undefined : { socket, capability },
      oidc: issuer === undefined || clientId === undefined ? undefined : { issuer, clientId, ...oidc },
      oidcOverrides: issuer === undefined && overrides.length > 0 ? Object.fromEntries(overrides) : undefined,
    }),
    nodeId: draft.get('nodeId'),
    mesh: draft.get('mesh'),
    outbound,
    relays: draft.get('relays'),
    isRelay: tls !== undefined && meshCa !== undefined && mayRelay(draft),
    bind: bindOf(draft),
    agent: {
      ...(agent === undefined ? agentOnLoopback(draft) : { url: agent }),
      ...given({ tokenFile: draft.find('http.tokenFile') }),
      basePath: draft.get('http.basePath'),
    },
    cluster: {
      apiEndpoint: draft.get('cluster.apiEndpoint'),
      ...given({
        apiCaFile: draft.find('cluster.apiCaFile'),
        apiTlsServerName: draft.find('cluster.apiTlsServerName'),
      }),
    },
    labels: draft.find('cluster.labels') ?? {},
    policy: draft.group('policy.'),
    log: draft.group('log.'),
  });
}

function bindOf(draft: Draft): HostPort {
  const host = draft.find('auth.tls.cert') === undefined ? '127.0.0.1' : '0.0.0.0';
  return draft.find('auth.bind') ?? (draft.find('outbound') === true ? ANY_LOOPBACK_PORT : { host, port: PORT });
}

/**
 * Returns the URL at which an agent reaches the auth server on its own host, or undefined if that server binds any free
 * port.
 */
export function localAuthUrl(draft: Draft): string | undefined {
  const { host, port } = bindOf(draft);
  const address = formatHostPort({ host: isUnspecified(host) ? '127.0.0.1' : host, port });
  return port === 0 ? undefined : `${draft.find('auth.tls.cert') === undefined ? 'http' : 'https'}://${address}`;
}

function agentOnLoopback(draft: Draft): Pick<AuthConfig['agent'], 'url' | 'tls'> {
  const address = `127.0.0.1:${draft.get('http.bind').port}`;
  if (draft.find('http.tls.cert') === undefined) return { url: `http://${address}` };
  return { url: `https://${address}`, tls: { rejectUnauthorized: false } };
}

function keyPairOf({ cert, key }: { readonly cert?: string; readonly key?: string }): AuthConfig['tls'] {
  return cert === undefined || key === undefined ? undefined : { cert, key };
}

/**
 * Returns the auth server URL that a member announces by default: `host` with `cluster.apiPort`. There is none for an
 * outbound cluster, or for a server without a certificate, which only its own host can reach.
 */
export function defaultAuthUrl(draft: Draft, host: string | undefined): string | undefined {
  const port = draft.find('cluster.apiPort');
  const isAnnounced = draft.find('auth.tls.cert') !== undefined && draft.find('outbound') !== true;
  return isAnnounced && host !== undefined && port !== undefined
    ? `https://${formatHostPort({ host, port })}`
    : undefined;
}

/**
 * Returns the HTTPS origins of `--auth-url` and of the default URL, without duplicates. The default URL is included
 * even if `--auth-url` is set, because that may name a proxy that terminates TLS.
 */
function meshUrlsOf(draft: Draft): readonly string[] {
  const urls = [draft.find('cluster.authUrl') ?? '', defaultAuthUrl(draft, draft.find('gossip.advertise')?.host) ?? ''];
  return [...new Set(urls.filter((url) => url.startsWith('https:')).flatMap((url) => URL.parse(url)?.origin ?? []))];
}

/**
 * Reports a public URL that has no DNS name of its own. The server chooses between its public certificate and the
 * mesh's only by the name that a client asks for.
 */
function publicNameProblems(draft: Draft): ConfigProblem[] {
  const publicUrl = draft.find('cluster.authPublicUrl');
  const url = meshUrlsOf(draft)[0];
  if (publicUrl === undefined || draft.find('auth.publicTls.cert') === undefined) return [];
  const { hostname } = new URL(publicUrl);
  const isAddress = hostname.startsWith('[') || isIP(hostname) !== 0;
  if (!isAddress && (url === undefined || new URL(url).hostname !== hostname)) return [];
  const wanted = isAddress ? 'a DNS name' : `another name than ${ALL_SETTINGS['cluster.authUrl'].flag} (${url})`;
  const message = `must have ${wanted}, because the name selects the certificate, got ${quote(publicUrl)}`;
  return draft.problem('MUSTER_CONFIG_CONFLICT', 'cluster.authPublicUrl', message);
}

/**
 * Reports a listen address other than loopback without a certificate, because tokens must not cross a network in plain
 * text.
 */
function plaintextProblems(draft: Draft): ConfigProblem[] {
  const address = openAddress(draft, 'auth.bind', ['auth.tls.cert']);
  if (address === undefined) return [];
  const message = `must be a loopback address or come with ${ALL_SETTINGS['auth.tls.cert'].flag}, got ${address}`;
  return draft.problem('MUSTER_CONFIG_INCOMPLETE', 'auth.bind', message);
}
