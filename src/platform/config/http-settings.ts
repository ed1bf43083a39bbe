import { millis } from '../../base/brands.ts';
import { duration, wholeNumber, YES_NO } from './kind.ts';
import { BASE_PATH, BIND, LABEL_KEYS, NETWORKS, ORIGINS, SECRET_FILE, WEB_URL, WORD } from './kinds.ts';
import type { SettingTable } from './setting.ts';

/** The settings of the agent's HTTP server and its metrics. */
export const HTTP_SETTINGS = {
  'http.bind': {
    flag: '--http-bind',
    kind: BIND,
    defaultText: '127.0.0.1:8080',
    summary: 'Address that the HTTP server listens on. Port 0 means any free port.',
    advice:
      'An address other than loopback needs --http-token-file, --http-oidc-issuer or --http-insecure. With one of them, the default in the container image is [::]:8080.',
  },
  'http.insecure': {
    flag: '--http-insecure',
    kind: YES_NO,
    defaultText: 'false',
    summary: 'Whether anyone who can reach the HTTP server may read the memberlist without a token.',
    advice: 'Changes need --http-allow-writes as well.',
  },
  'http.allowWrites': {
    flag: '--http-allow-writes',
    kind: YES_NO,
    defaultText: 'false',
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
    defaultWords: 'none (sessions end with the process)',
    summary: 'File with the keys that encrypt browser sessions, one per line. Reloaded when it changes.',
    advice:
      'With it, a login by token survives a restart. To rotate a key, add the new one as the first line, and remove the old one after 8 h.',
  },
  'http.oidc.issuer': {
    flag: '--http-oidc-issuer',
    kind: WEB_URL,
    summary: 'Issuer of the JWTs that are accepted as bearer tokens, exactly as in their iss claim.',
    advice: 'Needs --http-oidc-audience. Every valid token with an asymmetric signature can read.',
  },
  'http.oidc.audience': {
    flag: '--http-oidc-audience',
    kind: WORD,
    summary: 'Audience that the aud claim of a JWT must contain.',
  },
  'http.oidc.jwks': {
    flag: '--http-oidc-jwks',
    kind: WEB_URL,
    defaultWords: 'found by OpenID Connect discovery',
    summary: "URL of the issuer's public keys (JWKS).",
  },
  'http.oidc.writeScope': {
    flag: '--http-oidc-write-scope',
    kind: WORD,
    defaultText: 'muster:write',
    summary: 'Scope that a JWT needs for changes. Every valid JWT may read.',
  },
  'http.oidc.clockTolerance': {
    flag: '--http-oidc-clock-tolerance',
    kind: duration(millis(0), millis(5 * 60_000)),
    defaultText: '5s',
    summary: "How far the issuer's clock may differ from that of this host.",
  },
  'http.tls.cert': {
    flag: '--http-tls-cert',
    kind: SECRET_FILE,
    defaultWords: 'none (plain HTTP)',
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
    defaultText: '',
    summary: 'Origins whose pages may call the API from a browser: scheme://host[:port], comma-separated.',
    advice: "Include the agent's own origin if browsers reach it directly, by a DNS name and without authentication.",
  },
  'http.trustedProxies': {
    flag: '--http-trusted-proxy',
    variable: 'MUSTER_HTTP_TRUSTED_PROXIES',
    placeholder: 'address',
    kind: NETWORKS,
    defaultText: '',
    summary: 'Proxies whose X-Forwarded-* headers are trusted: addresses or networks, comma-separated.',
    advice:
      'List only your own proxies. They determine the client address for the rate limit, and the host for the origin check.',
  },
  'http.basePath': {
    flag: '--http-base-path',
    placeholder: 'path',
    kind: BASE_PATH,
    defaultText: '',
    summary: 'Path below which a reverse proxy serves this agent, such as /muster.',
    advice: 'It works whether or not the proxy strips the path from requests.',
  },
  'http.rate': {
    flag: '--http-rate',
    kind: wholeNumber(1, 1_000_000),
    defaultText: '100',
    summary: 'Requests per second that one client address may make on average.',
  },
  'http.burst': {
    flag: '--http-burst',
    kind: wholeNumber(1, 2_000_000),
    defaultWords: 'twice the rate',
    summary: 'Requests that one client address may make at once.',
  },
  'http.readersBind': {
    flag: '--http-readers-bind',
    kind: BIND,
    defaultWords: 'none',
    summary: 'Address of a second HTTP server, at which every client needs a token and can only read.',
    advice: 'Needs --http-readers-dir. It uses plain HTTP, and listens while there is a token.',
  },
  'http.readersDir': {
    flag: '--http-readers-dir',
    kind: SECRET_FILE,
    placeholder: 'folder',
    summary: "Folder with one reader's token in each file. Read again every second.",
  },
  'metrics.bind': {
    flag: '--metrics-bind',
    kind: BIND,
    defaultWords: 'none (on the HTTP server)',
    summary: 'Address of a separate server for /metrics and the probes. The HTTP server then does not serve /metrics.',
    advice: 'It uses plain HTTP without authentication.',
  },
  'metrics.members': {
    flag: '--metrics-members',
    kind: wholeNumber(0, 10_000),
    defaultText: '1000',
    summary: 'Largest mesh for which /metrics reports each member separately.',
    advice: 'In a larger mesh it only counts the members in each state, so alerts cannot name a cluster.',
  },
  'metrics.labels': {
    flag: '--metrics-labels',
    kind: LABEL_KEYS,
    placeholder: 'key',
    defaultText: 'env,role',
    summary: "Keys of the members' labels that /metrics shows to anybody, comma-separated.",
    advice: 'The list replaces the default, and an empty one shows no labels.',
  },
} satisfies SettingTable;
