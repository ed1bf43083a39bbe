import { MAX_ID_BYTES, millis, nodeId, PLAIN_NAME } from '../base/brands.ts';
import { formatDuration } from '../base/duration.ts';
import { isIdentityTemplate, STANDARD_IDENTITY } from '../base/node-identity.ts';
import { DEFAULT_GOSSIP_CONFIG as GOSSIP } from '../gossip/config.ts';
import { ENDPOINT, HTTPS_ORIGIN, LABELS, PUBLIC_URL, SERVER_NAME } from './cluster-kinds.ts';
import { BASE_PATH, NETWORKS, NODE_IDS, ORIGINS, PATH, WEB_URL, WORD } from './http-kinds.ts';
import { choice, duration, text, wholeNumber, YES_NO } from './kind.ts';
import { CERTIFICATES, PRIVATE_KEY, SECRET_FILE } from './pem-kinds.ts';
import { ADVERTISED, BIND, PROXY, TARGETS } from './place-kinds.ts';
import { POLICY_KEYS } from './policy-kinds.ts';
import { type SettingTable, withKeys } from './setting.ts';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const DAY = 24 * 60 * MINUTE;

const NAME_RULE = "letters, digits, '.', '_' or '-', beginning and ending with a letter or digit";
const MAX_MESH_BYTES = 63;
const MAX_IDENTITY = 256;

/** Every setting of the agent by its key in the file, in the order of the help. */
export const SETTINGS = {
  nodeId: {
    flag: '--node-id',
    kind: text(
      `1 to ${MAX_ID_BYTES} ${NAME_RULE}`,
      (given) => given.length <= MAX_ID_BYTES && PLAIN_NAME.test(given),
      nodeId,
    ),
    standard: (host) => ({ at: 'host name', text: host.hostname }),
    standardWords: 'the host name',
    summary: 'Name of this node, unique in its mesh.',
    advice: 'Keep it the same across restarts, so that the node replaces its old entry in the memberlist.',
  },
  mesh: {
    flag: '--mesh',
    kind: text(
      `1 to ${MAX_MESH_BYTES} ${NAME_RULE}`,
      (given) => given.length <= MAX_MESH_BYTES && PLAIN_NAME.test(given),
    ),
    standard: GOSSIP.mesh,
    summary: 'Name of the mesh. Nodes of different meshes refuse each other.',
  },
  replicated: {
    flag: '--replicated',
    kind: YES_NO,
    standard: 'false',
    summary: 'Whether several agents with this id and advertised address run at once, as one member.',
    advice: 'For the pods of a Deployment. A replica announces no leave when it stops.',
  },
  outbound: {
    flag: '--outbound',
    kind: YES_NO,
    standard: 'false',
    summary: 'Whether this cluster only dials out. It opens no gossip port, and others reach it through its relays.',
    advice: 'For a cluster behind NAT, a firewall or a proxy. Needs certificates and --join.',
  },
  relays: {
    flag: '--relay',
    variable: 'MUSTER_RELAYS',
    placeholder: 'id',
    kind: NODE_IDS,
    standard: '',
    standardWords: 'all members that relay',
    summary: 'Members among which an outbound cluster chooses its two relays, comma-separated.',
    advice: 'Name at least two, so that one may fail. Needs --outbound.',
  },
  noRelay: {
    flag: '--no-relay',
    kind: YES_NO,
    standard: 'false',
    summary: 'Whether this cluster refuses to relay for outbound clusters.',
    advice: 'A cluster without certificates, an outbound one and a replicated one never relay.',
  },
  'gossip.bind': {
    flag: '--gossip-bind',
    kind: BIND,
    standard: '127.0.0.1:7946',
    summary: 'Address that the gossip server listens on. Port 0 means any free port.',
    advice:
      'Use 0.0.0.0:7946 or [::]:7946 to accept connections from other machines, with certificates or --gossip-insecure.',
  },
  'gossip.advertise': {
    flag: '--gossip-advertise',
    kind: ADVERTISED,
    standardWords: 'the bind address; with 0.0.0.0 or [::] the first routable address of the host',
    summary: 'Address at which peers reach this node. Port 0 means the port that the gossip server listens on.',
    advice: 'Set it behind NAT, or when the host has several networks.',
  },
  'gossip.proxy': {
    flag: '--gossip-proxy',
    kind: PROXY,
    summary: 'Proxy for all calls to peers: HTTP with CONNECT, or SOCKS5. It resolves their names.',
    advice:
      'Give a URL with a password by the variable or the file. Variables such as http_proxy are ignored. With --outbound the auth server uses it too.',
  },
  'gossip.tls.cert': {
    flag: '--gossip-tls-cert',
    kind: CERTIFICATES,
    standardWords: 'none (plaintext)',
    summary: 'Certificate of this node for gossip, in PEM. Reloaded when it changes.',
    advice: 'Its only URI must be that of --gossip-tls-identity. `muster invite` issues it.',
  },
  'gossip.tls.key': {
    flag: '--gossip-tls-key',
    kind: PRIVATE_KEY,
    summary: 'Private key of this certificate, in PEM.',
  },
  'gossip.tls.ca': {
    flag: '--gossip-tls-ca',
    kind: CERTIFICATES,
    summary: 'Certificate authorities that issue the certificates of the mesh, in PEM.',
    advice: 'To replace a CA, first add the new one everywhere, then renew all certificates, then remove the old one.',
  },
  'gossip.tls.identity': {
    flag: '--gossip-tls-identity',
    placeholder: 'uri',
    kind: text(
      'a SPIFFE ID with {id} once in its path, such as spiffe://corp.example/cluster/{id}',
      (given) => given.length <= MAX_IDENTITY && isIdentityTemplate(given),
    ),
    standard: STANDARD_IDENTITY,
    summary: 'URI in the certificate of each node, with {id} for its name and {mesh} for that of the mesh.',
    advice: 'For certificates of your own CA. All nodes of a mesh need the same value.',
  },
  'gossip.insecure': {
    flag: '--gossip-insecure',
    kind: YES_NO,
    standard: 'false',
    summary: 'Whether the gossip server accepts other machines without certificates.',
    advice: 'Everybody who can reach the port can then read and change the memberlist.',
  },
  'gossip.bootstrapPeers': {
    flag: '--join',
    placeholder: 'target',
    kind: TARGETS,
    standard: '',
    summary: 'Bootstrap addresses: host:port, dns://name:port or dns+srv://_service._proto.name, comma-separated.',
    advice:
      'Three nodes that rarely fail together are enough. They need not run yet, and this node may be one of them.',
  },
  'gossip.factor': {
    flag: '--gossip-factor',
    kind: wholeNumber(1, 100),
    standard: String(GOSSIP.gossipFactor),
    summary: 'Peers to which each change is relayed, and random peers contacted per cycle while a member is failing.',
    advice: 'Sensible: 2 to 6. With more, changes spread faster and cost more traffic.',
  },
  'gossip.interval': {
    flag: '--gossip-interval',
    kind: duration(millis(50), millis(5 * MINUTE)),
    standard: formatDuration(GOSSIP.gossipInterval),
    summary: 'Length of a cycle.',
    advice: 'Sensible: 200ms to 10s. A longer cycle delays failure detection and reduces traffic, both in proportion.',
  },
  'gossip.rpcTimeout': {
    flag: '--rpc-timeout',
    kind: duration(millis(10), millis(5 * MINUTE)),
    standardWords: 'nine tenths of the gossip interval',
    summary: 'How long a call to a peer may take before it counts as failed.',
    advice:
      'Sensible: twice the longest round trip, up to the gossip interval. A longer timeout tolerates slower links. Near or above the interval, a failure is known only after the next cycle has started, which delays failure detection.',
  },
  'gossip.stalenessThreshold': {
    flag: '--staleness-threshold',
    placeholder: 'cycles',
    kind: wholeNumber(1, 9_999),
    standard: String(GOSSIP.stalenessThreshold),
    summary: 'Consecutive cycles without an answer until a peer is suspected.',
    advice:
      'Sensible: 3 to 20. Each further cycle tolerates worse links and delays detection by one interval. Up to the default, 3 cycles suffice if other peers confirm each failure.',
  },
  'gossip.deadThreshold': {
    flag: '--dead-threshold',
    placeholder: 'cycles',
    kind: wholeNumber(2, 10_000),
    standard: String(GOSSIP.deadThreshold),
    summary: 'Consecutive cycles without an answer until a peer is dead. Must be greater than the staleness threshold.',
    advice:
      'Sensible: twice the staleness threshold. The difference between the two, in intervals, is the suspicion timeout. If other peers confirm each failure, about 5.5 cycles suffice, but at least 5.4 s. Raise a threshold or the difference above its default to turn that off and tolerate longer pauses.',
  },
  'gossip.deadRetention': {
    flag: '--dead-retention',
    kind: duration(millis(0), millis(365 * DAY)),
    standard: formatDuration(GOSSIP.deadRetention),
    summary: 'How long a member that was found dead stays in the memberlist.',
    advice: 'Sensible: longer than a holiday. `muster forget` removes a member at once.',
  },
  'gossip.leftRetention': {
    flag: '--left-retention',
    kind: duration(millis(0), millis(365 * DAY)),
    standard: formatDuration(GOSSIP.leftRetention),
    summary: 'How long a member whose agent was shut down stays in the memberlist.',
    advice: '`muster leave` removes the cluster of an agent at once.',
  },
  'gossip.reflection': {
    flag: '--gossip-reflection',
    kind: YES_NO,
    standard: 'false',
    summary: 'Whether the gossip server offers gRPC server reflection, for tools such as grpcurl.',
  },
  'http.bind': {
    flag: '--http-bind',
    kind: BIND,
    standard: '127.0.0.1:8080',
    summary: 'Address that the HTTP server listens on. Port 0 means any free port.',
    advice:
      'An address other than loopback needs --http-token-file, --http-oidc-issuer or --http-insecure. With one of them, the default in the container image is 0.0.0.0:8080.',
  },
  'http.insecure': {
    flag: '--http-insecure',
    kind: YES_NO,
    standard: 'false',
    summary: 'Whether anyone who can reach the HTTP server may read the memberlist without a token.',
    advice: 'Changes need --http-allow-writes as well.',
  },
  'http.allowWrites': {
    flag: '--http-allow-writes',
    kind: YES_NO,
    standard: 'false',
    summary: 'Whether anyone who can reach the HTTP server may change labels, join, leave and forget without a token.',
    advice: 'Has no effect with --http-token-file or --http-oidc-issuer: the token then determines the rights.',
  },
  'http.tokenFile': {
    flag: '--http-token-file',
    kind: SECRET_FILE,
    summary: 'File with bearer tokens, one per line: "read TOKEN" or "read-write TOKEN". Reloaded when it changes.',
    advice: 'To rotate a token, add the new one first and remove the old one later.',
  },
  'http.sessionKeyFile': {
    flag: '--http-session-key-file',
    kind: SECRET_FILE,
    standardWords: 'none (sessions end with the process)',
    summary: 'File with the keys that encrypt browser sessions, one per line. Reloaded when it changes.',
    advice:
      'With it, a login by token survives a restart. To rotate a key, add the new one as the first line, and remove the old one after 8 h.',
  },
  'http.oidc.issuer': {
    flag: '--http-oidc-issuer',
    kind: WEB_URL,
    summary: 'Issuer of the JWTs that are accepted as bearer tokens, exactly as in their iss claim.',
    advice: 'Needs --http-oidc-audience.',
  },
  'http.oidc.audience': {
    flag: '--http-oidc-audience',
    kind: WORD,
    summary: 'Audience that the aud claim of a JWT must contain.',
  },
  'http.oidc.jwks': {
    flag: '--http-oidc-jwks',
    kind: WEB_URL,
    standardWords: 'found by OpenID Connect discovery',
    summary: "URL of the issuer's public keys (JWKS).",
  },
  'http.oidc.writeScope': {
    flag: '--http-oidc-write-scope',
    kind: WORD,
    standard: 'muster:write',
    summary: 'Scope that a JWT needs for changes. Every valid JWT may read.',
  },
  'http.oidc.clockTolerance': {
    flag: '--http-oidc-clock-tolerance',
    kind: duration(millis(0), millis(5 * MINUTE)),
    standard: '5s',
    summary: "How far the issuer's clock may differ from that of this host.",
  },
  'http.tls.cert': {
    flag: '--http-tls-cert',
    kind: SECRET_FILE,
    standardWords: 'none (plain HTTP)',
    summary: 'Certificate chain for HTTPS, in PEM. Reloaded when it changes.',
    advice: 'Needs --http-tls-key.',
  },
  'http.tls.key': {
    flag: '--http-tls-key',
    kind: SECRET_FILE,
    summary: 'Private key of the certificate, in PEM.',
  },
  'http.corsOrigins': {
    flag: '--http-cors-origin',
    variable: 'MUSTER_HTTP_CORS_ORIGINS',
    placeholder: 'origin',
    kind: ORIGINS,
    standard: '',
    summary: 'Origins whose pages may call the API from a browser: scheme://host[:port], comma-separated.',
    advice: "Include the node's own origin if browsers reach it directly, by a DNS name and without authentication.",
  },
  'http.trustedProxies': {
    flag: '--http-trusted-proxy',
    variable: 'MUSTER_HTTP_TRUSTED_PROXIES',
    placeholder: 'address',
    kind: NETWORKS,
    standard: '',
    summary: 'Proxies whose X-Forwarded-* headers are trusted: addresses or networks, comma-separated.',
    advice:
      'List only your own proxies. They determine the client address for the rate limit, and the host for the origin check.',
  },
  'http.basePath': {
    flag: '--http-base-path',
    placeholder: 'path',
    kind: BASE_PATH,
    standard: '',
    summary: 'Path below which a reverse proxy serves this node, such as /muster.',
    advice: 'The proxy may remove it from the requests or not.',
  },
  'http.rate': {
    flag: '--http-rate',
    kind: wholeNumber(1, 1_000_000),
    standard: '100',
    summary: 'Requests per second that one client address may make on average.',
  },
  'http.burst': {
    flag: '--http-burst',
    kind: wholeNumber(1, 2_000_000),
    standardWords: 'twice the rate',
    summary: 'Requests that one client address may make at once.',
  },
  'metrics.bind': {
    flag: '--metrics-bind',
    kind: BIND,
    standardWords: 'none (on the HTTP server)',
    summary: 'Address of a separate server for /metrics and the probes. The HTTP server then does not serve /metrics.',
    advice: 'It uses plain HTTP without authentication.',
  },
  'metrics.members': {
    flag: '--metrics-members',
    kind: wholeNumber(0, 10_000),
    standard: '1000',
    summary: 'Maximum number of members for which /metrics has series of their own.',
    advice: 'In a larger mesh only the number of members in each state is left, and alerts cannot name a cluster.',
  },
  'cluster.apiEndpoint': {
    flag: '--api-endpoint',
    kind: ENDPOINT,
    standard: '',
    summary: "URL of the cluster's API server, published to all members.",
    advice: 'Without it, the node publishes an empty endpoint and logs a warning. An outbound cluster needs none.',
  },
  'cluster.apiCaFile': {
    flag: '--api-ca-file',
    kind: SECRET_FILE,
    standardWords: "in a pod that of its service account, else the system's",
    summary: "Certificate authority of the cluster's API server, in PEM. Reloaded when it changes.",
    advice:
      'It is published to all members if the API endpoint needs it; of a bundle above 4 KiB, only what verifies the endpoint.',
  },
  'cluster.apiTlsServerName': {
    flag: '--api-tls-server-name',
    placeholder: 'name',
    kind: SERVER_NAME,
    standardWords: 'the host of --api-endpoint',
    summary: "Name in the certificate of the cluster's API server, published to all members.",
    advice: 'Kubeconfigs get it as tls-server-name. Most API servers have the name kubernetes.',
  },
  'cluster.apiCheckUrl': {
    flag: '--api-check-url',
    kind: PUBLIC_URL,
    summary: 'A second URL at which the agent checks the API server, as seen from inside the cluster.',
    advice:
      'Such as https://kubernetes.default.svc/readyz. It shows whether the API server or the way to it fails. Without --api-endpoint, it is checked alone.',
  },
  'cluster.apiTokenFile': {
    flag: '--api-token-file',
    kind: SECRET_FILE,
    summary: 'Bearer token for the checks of an API server that refuses anonymous requests. Read before each check.',
    advice: 'Use a service account without bindings. It is sent only to configured addresses, over verified TLS.',
  },
  'cluster.apiPort': {
    flag: '--api-port',
    placeholder: 'port',
    kind: wholeNumber(1, 65_535),
    standard: '8443',
    summary: "Port at which others reach the cluster's auth server, published to all members.",
  },
  'cluster.hasAuthServer': {
    flag: '--has-auth-server',
    kind: YES_NO,
    standardWords: 'true with an identity source; with only --policy-key, true once an auth server has reported',
    summary: 'Whether an auth server runs beside this agent. The agent then announces it, and muster up starts it.',
    advice: 'With only --policy-key, muster up starts it if it finds a kubeconfig or a service account.',
  },
  'cluster.authUrl': {
    flag: '--auth-url',
    kind: PUBLIC_URL,
    standardWords: 'the gossip host with --api-port, if the cluster has an auth server with a certificate',
    summary: "HTTPS address of this cluster's auth server, with the mesh's certificate; published to all members.",
    advice: 'Its host and port may differ from those of gossip and --auth-bind. A load balancer must pass TLS through.',
  },
  'cluster.authPublicUrl': {
    flag: '--auth-public-url',
    kind: HTTPS_ORIGIN,
    summary: 'A second address of the auth server, with a public certificate; published to all members.',
    advice:
      'Pages link to it, and muster login accepts it. The certificate is that of --auth-public-tls-cert, or of an ingress.',
  },
  'cluster.labels': {
    flag: '--label',
    variable: 'MUSTER_LABELS',
    placeholder: 'key=value',
    kind: LABELS,
    standard: '',
    summary:
      'Labels of the cluster, published to all members: key=value, comma-separated. The syntax is that of Kubernetes.',
    advice: 'Use few and short labels: every member stores them, and each change is sent to all members.',
  },
  'policy.keys': {
    flag: '--policy-key',
    variable: 'MUSTER_POLICY_KEYS',
    kind: POLICY_KEYS,
    standard: '',
    summary: 'Public keys whose policy, blocks and revocations this cluster obeys, comma-separated.',
    advice: '`muster invite` writes them. Removing a key discards all that it has signed.',
  },
  dataDir: {
    flag: '--data-dir',
    placeholder: 'directory',
    kind: PATH,
    standardWords: 'none (memory only)',
    summary: 'Directory for the snapshot, with which a restarted node can rejoin its mesh without a bootstrap node.',
    advice: 'It also keeps labels, endpoint and port that were changed over HTTP.',
  },
  drainTimeout: {
    flag: '--drain-timeout',
    kind: duration(millis(SECOND), millis(10 * MINUTE)),
    standard: '25s',
    summary: 'How long the agent may take to leave, finish requests and stop after a signal.',
    advice: 'Keep it below the time after which the process is killed: 30s in Kubernetes.',
  },
  'log.level': {
    flag: '--log-level',
    kind: choice(['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent']),
    standard: 'info',
    summary: 'Minimum severity of the messages that are logged.',
    advice: 'With debug a failed start shows its stack trace.',
  },
  'log.format': {
    flag: '--log-format',
    kind: choice(['json', 'pretty']),
    standard: (host) => ({ at: 'log.format', text: host.terminal ? 'pretty' : 'json' }),
    standardWords: 'json; pretty on a terminal',
    summary: 'Format of the log: json has one object per line, pretty is for reading in a terminal.',
  },
} satisfies SettingTable;

export type SettingKey = keyof typeof SETTINGS;

export const SETTING_LIST = withKeys(SETTINGS);

/** The path of the configuration file has a flag and a variable, but no key in the file. */
export const CONFIG_FILE = Object.freeze({
  flag: '--config',
  variable: 'MUSTER_CONFIG',
  placeholder: 'file',
  summary: 'YAML file with settings. Flags override the environment, and the environment overrides the file.',
});
