/** The types of the values that settings have. `kind.ts` has the general ones, from which these are built. */
import { isIP } from 'node:net';
import { MAX_ID_BYTES, type NodeId, nodeId, PLAIN_NAME } from '../../base/brands.ts';
import {
  endpointProblem,
  isLine,
  isPort,
  isServerName,
  labelKeyProblem,
  labelValueProblem,
  MAX_ANNOTATION_BYTES,
  MAX_ANNOTATIONS,
  MAX_ENDPOINT_BYTES,
  MAX_LABELS,
  MAX_POLICY_KEYS,
} from '../../base/metadata.ts';
import { CLIENT_SECRET_PATTERN, MAX_REDIRECT_PORTS, MAX_SCOPES, SCOPE_PATTERN } from '../../base/oauth.ts';
import { err, ok } from '../../base/result.ts';
import { isPem, NOT_SHOWN, shownPath } from '../../base/secrets.ts';
import type { BootstrapTarget } from '../../gossip/contract/input.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import { formatHostPort, type HostPort, isLoopback, isUnspecified, parseBind, parseHostPort } from '../net/address.ts';
import { type HttpProxy, parseProxyUrl, proxyName } from '../net/proxy.ts';
import { parsePublicKey } from '../security/user-key.ts';
import { type Advertised, advertisedAddress } from './advertise.ts';
import { parseJoinTarget } from './join-target.ts';
import { type Kind, listOf, type MapEntry, orNone, orVariable, type Quote, single, splitEntry, text } from './kind.ts';
import type { ConfigProblem, ConfigProblemCode } from './problem.ts';
import { foldedLine } from './white-space.ts';

const MAX_PATH = 4_096;
const MAX_URL = 2_048;
const MAX_WORD = 256;

/** The path of a file or directory. */
export const PATH: Kind<string> = text(
  `a path of 1 to ${MAX_PATH} characters without control characters`,
  (given) => given !== '' && given.length <= MAX_PATH && !/\p{Cc}/u.test(given),
);

/**
 * Matches the paths that the HTTP server itself uses. They cannot be a base path, because the server could not tell
 * whether a proxy had stripped that base path from a request.
 */
const OWN_PATHS = /^\/(?:api|assets|clusters|headlamp|healthz|livez|login|logout|members|metrics|readyz|ws)(?:\/|$)/;
const PLAIN_PATH = /^(?:\/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)*\/?$/;

/** The path below which a proxy serves the HTTP server. A slash at its end is removed. */
export const BASE_PATH: Kind<string> = text(
  "a path such as /muster, of letters, digits, '.', '_', '~' and '-', and not below a path of the server itself such as /api",
  (given) => given.length <= MAX_WORD && PLAIN_PATH.test(given) && !OWN_PATHS.test(given),
  (given) => given.replace(/\/$/, ''),
);

/** A name without whitespace, such as an audience or a scope. */
export const WORD: Kind<string> = text(
  `1 to ${MAX_WORD} visible ASCII characters without spaces`,
  (given) => /^[\x21-\x7e]+$/.test(given) && given.length <= MAX_WORD,
);

/**
 * The URL of an OIDC issuer or of its keys. Plain HTTP is allowed on loopback only: whoever can replace the keys can
 * sign tokens.
 */
export const WEB_URL: Kind<string> = single({
  shape: 'text',
  placeholder: 'url',
  expects: 'an https:// URL without credentials, or an http:// one of this machine',
  parse: (given) => (isTrustworthyUrl(given) ? ok(given) : err('must be an https:// URL without credentials')),
  show: (value) => value,
  mask: maskCredentials,
});

export const ORIGINS: Kind<readonly string[]> = allowedList(
  'a list of origins, such as https://console.example.com',
  (given) => {
    const url = urlOf(given);
    return url !== undefined && /^https?:$/.test(url.protocol) && url.origin === given;
  },
);

const NODE_IDS_RULE = 'a list of member ids, such as prod-eu';

/** Ids of other members. */
export const NODE_IDS: Kind<readonly NodeId[]> = listOf(NODE_IDS_RULE, (given) =>
  given.length <= MAX_ID_BYTES && PLAIN_NAME.test(given) ? ok(nodeId(given)) : err(`must be ${NODE_IDS_RULE}`),
);

export const LABEL_KEYS: Kind<readonly string[]> = allowedList(
  'a list of keys of labels, such as env or example.com/tier',
  (given) => labelKeyProblem(given) === undefined,
);

/** IP addresses and networks in CIDR notation. */
export const NETWORKS: Kind<readonly string[]> = allowedList(
  'a list of IP addresses or networks, such as 10.0.0.7 or 10.1.0.0/16',
  (given) => {
    const [address = '', bits, ...rest] = given.split('/');
    const version = isIP(address);
    if (version === 0 || rest.length > 0) return false;
    return bits === undefined || (/^\d{1,3}$/.test(bits) && Number(bits) <= (version === 4 ? 32 : 128));
  },
);

function isTrustworthyUrl(given: string): boolean {
  const url = urlOf(given);
  if (url === undefined || url.username !== '' || url.password !== '' || url.hash !== '') return false;
  return url.protocol === 'https:' || (url.protocol === 'http:' && isLoopback(url.hostname.replaceAll(/[[\]]/g, '')));
}

function urlOf(given: string): URL | undefined {
  return given.length <= MAX_URL && URL.canParse(given) ? new URL(given) : undefined;
}

function allowedList(expects: string, isAllowed: (text: string) => boolean): Kind<readonly string[]> {
  return listOf(expects, (given) => (isAllowed(given) ? ok(given) : err(`must be ${expects}`)));
}

const HOST_PORT = { shape: 'text', placeholder: 'host:port', rule: { pattern: '^[^ ]+:[0-9]{1,5}$' } } as const;

const PLACEHOLDER = 'the placeholder of an outbound member';

/**
 * Whether an address has the placeholder host that outbound members advertise, which cannot be dialled. The port is
 * ignored.
 */
export function isPlaceholder(target: string): boolean {
  return isOutboundAddress(`${target.toLowerCase().replace(/\.?(?::\d+)?$/, '')}:7946`);
}

/** An address to listen on. Port 0 means any free port. */
export const BIND: Kind<HostPort> = single({
  ...HOST_PORT,
  rule: { pattern: '^[^ ]*:[0-9]{1,5}$' },
  expects: 'HOST:PORT, such as 127.0.0.1:7946, [::1]:7946 or 0.0.0.0:0',
  parse(given) {
    const address = parseBind(given);
    return address === undefined
      ? err('must be HOST:PORT, such as 127.0.0.1:7946, [::1]:7946 or 0.0.0.0:0')
      : ok(address);
  },
  show: formatHostPort,
});

/** An address to advertise. Port 0 means the port that the gossip server is bound to. */
export const ADVERTISED: Kind<Advertised> = single({
  ...HOST_PORT,
  expects: 'HOST:PORT that other agents can reach',
  parse(given) {
    const address = parseHostPort(given);
    if (address === undefined) return err('must be HOST:PORT, such as 10.0.3.7:7946 or node-1.example.com:7946');
    if (isUnspecified(address.host))
      return err('must be an address that other agents can reach, not a wildcard address');
    if (isPlaceholder(given))
      return err(`must be an address that other agents can reach, not ${PLACEHOLDER}; set --outbound`);
    return ok({ host: address.host, port: isPort(address.port) ? address.port : 'bound' });
  },
  show: (advertised) => advertisedAddress(advertised, 0),
});

const PROXY_FORMS = 'HOST:PORT, or a URL such as http://USER:PASSWORD@proxy.example.com:3128 (also https and socks5)';

/** A proxy. Its credentials are never shown. */
export const PROXY: Kind<HttpProxy> = single({
  shape: 'text',
  placeholder: 'url',
  rule: orVariable('://|:[0-9]{1,5}$'),
  expects: PROXY_FORMS,
  parse(given) {
    if (given.includes(NOT_SHOWN)) return err('must have its credentials, which --print-config leaves out');
    if (!/:\/\/|:\d+$/.test(given)) return err(`must be ${PROXY_FORMS}`);
    const proxy = parseProxyUrl(given);
    return proxy.ok && isUnspecified(proxy.value.address.host) ? err(`must be ${PROXY_FORMS}`) : proxy;
  },
  show(proxy) {
    const { address, tls, socks, authorization } = proxy;
    const hasCredentials = authorization !== undefined || (socks?.user.length ?? 0) + (socks?.password.length ?? 0) > 0;
    if (hasCredentials) return proxyName(proxy).replace('://', `://${NOT_SHOWN}@`);
    return tls === undefined && socks === undefined ? formatHostPort(address) : proxyName(proxy);
  },
  // An invalid value is hidden completely unless it is a plain host and port, because a password in it cannot be
  // located reliably.
  mask: (given) => (/^(?:\w+:\/\/)?[\w.-]+:\d{1,5}$/.test(given) ? given : NOT_SHOWN),
});

const TARGET_LIST = listOf('a list of HOST:PORT, dns://NAME:PORT or dns+srv://_SERVICE._PROTO.NAME', (given) =>
  isPlaceholder(given) ? err(`must be the address of a reachable member, not ${PLACEHOLDER}`) : parseJoinTarget(given),
);

/** A list of bootstrap addresses without duplicates. */
export const TARGETS: Kind<readonly BootstrapTarget[]> = {
  ...TARGET_LIST,
  rule: orVariable('^[A-Za-z+]+://[^ ]+$|:[0-9]{1,5}$|^[A-Za-z0-9._-]+$|^\\[[0-9A-Fa-f:.]+\\]$'),
  read(given, quote) {
    const read = TARGET_LIST.read(given, quote);
    return read.ok ? ok(read.value.map((target) => ({ target, origin: 'configured' }))) : read;
  },
  show: (targets) => targets.map(({ target }) => target),
};

/** A URL that is not a credential and may be published, or empty. */
export const ENDPOINT: Kind<string> = single({
  shape: 'text',
  placeholder: 'url',
  rule: orVariable('^$|^[Hh][Tt][Tt][Pp][Ss]?://[^ ]+$'),
  expects: `an absolute http:// or https:// URL without credentials, of at most ${MAX_ENDPOINT_BYTES} bytes, or empty`,
  parse(given) {
    const problem = endpointProblem(given);
    return problem === undefined ? ok(given) : err(problem);
  },
  show: (value) => value,
  mask: maskCredentials,
});

export const PUBLIC_URL = orNone(ENDPOINT);

/** The address of an HTTPS server. */
export const HTTPS_ORIGIN: Kind<string> = single({
  shape: 'text',
  placeholder: 'url',
  expects: 'an https:// URL without credentials or path',
  parse(given) {
    const isOrigin =
      /^https:\/\/[^/?#]+\/?$/i.test(given) && endpointProblem(given) === undefined && URL.canParse(given);
    return isOrigin ? ok(new URL(given).origin) : err('must be an https:// URL without credentials or path');
  },
  show: (value) => value,
  mask: maskCredentials,
});

/** A DNS name that a server's certificate must contain. */
export const SERVER_NAME: Kind<string> = text('a DNS name without scheme or port, such as kubernetes', isServerName);

/** Hides everything before the last `@` of a URL for an error message, because that part may be credentials. */
export function maskCredentials(given: string): string {
  return given.replace(/^.*@/s, '…@');
}

type TextMap = Kind<Readonly<Record<string, string>>>;

/** Labels with the syntax of Kubernetes. */
export const LABELS: TextMap = {
  ...mapOf('label', MAX_LABELS, Number.POSITIVE_INFINITY, (value, quote) => {
    const problem = labelValueProblem(value);
    return problem && `${problem}, got ${quote(value)}`;
  }),
  expects: `a map of at most ${MAX_LABELS} labels, each key and value as Kubernetes allows them`,
};

export const ANNOTATIONS: TextMap = {
  ...mapOf('annotation', MAX_ANNOTATIONS, MAX_ANNOTATION_BYTES, (value, quote) => {
    const control = Array.from(value).find((character) => !isLine(character));
    return control && `must be one line without control characters, but has ${quote(control)}`;
  }),
  expects: `a map of at most ${MAX_ANNOTATIONS} annotations and ${MAX_ANNOTATION_BYTES} bytes, with keys like those of labels and text as values`,
  hasFreeText: true,
  repair(given) {
    const entry = splitEntry(given);
    return entry && !isLine(entry.value) ? { ...given, name: entry.key, text: foldedLine(entry.value) } : given;
  },
};

/**
 * Builds the kind for labels or annotations: a map whose keys have the syntax of label keys. Each invalid entry is
 * reported as a separate problem.
 */
function mapOf(
  noun: 'label' | 'annotation',
  most: number,
  mostBytes: number,
  valueProblem: (value: string, quote: Quote) => string | undefined,
): Omit<TextMap, 'expects'> {
  const entryProblem = ({ key, value }: MapEntry, quote: Quote): string | undefined => {
    const ofKey = labelKeyProblem(key);
    const ofValue = valueProblem(value, quote);
    if (ofKey !== undefined) return `the key of ${noun === 'label' ? 'a' : 'an'} ${noun} ${ofKey}, got ${quote(key)}`;
    return ofValue && `the value of ${noun} ${quote(key)} ${ofValue}`;
  };
  const read: TextMap['read'] = (given, quote) => {
    const entries = new Map<string, string>();
    const problems: ConfigProblem[] = [];
    const complain = (message: string, one = given[0], code: ConfigProblemCode = 'MUSTER_CONFIG_VALUE') =>
      problems.push({ code, source: one?.at ?? '', message });
    for (const one of given) {
      const entry = splitEntry(one);
      const problem = entry && entryProblem(entry, quote);
      if (entry === undefined) complain(`must be KEY=VALUE, got ${quote(one.text)}`, one);
      else if (problem !== undefined) complain(problem, one);
      else if (entries.has(entry.key))
        complain(`${noun} ${quote(entry.key)} is given twice`, one, 'MUSTER_CONFIG_DUPLICATE');
      else entries.set(entry.key, entry.value);
    }
    const bytes = Buffer.byteLength([...entries].flat().join(''));
    if (entries.size > most) complain(`must be at most ${most} ${noun}s, got ${entries.size}`);
    if (bytes > mostBytes) complain(`must have at most ${mostBytes} bytes in all keys and values, got ${bytes}`);
    return problems.length > 0 ? err(problems) : ok(Object.fromEntries(entries));
  };
  return { shape: 'map', read, show: (entries) => entries };
}

/** The most characters of PEM in one setting, which is enough for a bundle of ten CAs. */
const MAX_PEM = 1 << 16;

/**
 * Certificates in PEM, or the path of a file with them. The text is hidden in output if it also contains a private key,
 * as many tools write it.
 */
export const CERTIFICATES: Kind<string> = pemOrPath((pem) => (pem.includes('PRIVATE KEY') ? NOT_SHOWN : pem));

/** A private key in PEM, or the path of its file. The key itself is never shown. */
export const PRIVATE_KEY: Kind<string> = pemOrPath(() => NOT_SHOWN);

/**
 * The path of a file with secrets. A value that looks like the secret itself, and not like a path, is hidden in output.
 */
export const SECRET_FILE: Kind<string> = {
  ...PATH,
  placeholder: 'file',
  read: (given, quote) => PATH.read(given, (path) => quote(shownPath(path))),
  show: shownPath,
};

function pemOrPath(showPem: (pem: string) => string): Kind<string> {
  const expects = 'the path of a file in PEM, or its content';
  return single({
    shape: 'text',
    placeholder: 'file',
    expects,
    parse(given) {
      if (isPem(given) && given.length <= MAX_PEM) return ok(given);
      return PATH.read([{ at: '', text: given }], String).ok ? ok(given) : err(`must be ${expects}`);
    },
    show: (value) => (isPem(value) ? showPem(value) : shownPath(value)),
    // A value with control characters, such as line breaks, is not quoted, because it may be a damaged private key.
    mask: (given) => (/\p{Cc}/u.test(given) ? 'several lines' : shownPath(given)),
  });
}

const POLICY_KEYS_RULE = `a list of at most ${MAX_POLICY_KEYS} public keys`;
const SHOW_KEY_COMMAND = '"muster key show policy.key"';

/** Public policy keys. An error message never quotes the given text, which may be a private key. */
export const POLICY_KEYS: Kind<readonly string[]> = {
  shape: 'list',
  placeholder: 'key',
  expects: POLICY_KEYS_RULE,
  read(given) {
    const keys = new Set<string>();
    const problems: ConfigProblem[] = [];
    for (const { at, text } of given) {
      const key = parsePublicKey(text);
      if (key.ok) keys.add(key.value);
      else problems.push({ code: 'MUSTER_CONFIG_VALUE', source: at, message: mistakeIn(key.error) });
    }
    if (keys.size > MAX_POLICY_KEYS) {
      const message = `must be ${POLICY_KEYS_RULE}, got ${keys.size}`;
      problems.push({ code: 'MUSTER_CONFIG_VALUE', source: given[0]?.at ?? '', message });
    }
    return problems.length > 0 ? err(problems) : ok([...keys]);
  },
  show: (keys) => keys,
};

function mistakeIn(cause: string): string {
  return cause.startsWith('is a private key')
    ? `is a private key, which must never go to a cluster: ${SHOW_KEY_COMMAND} prints the public one`
    : `must be the public key itself, not a file: the 60 characters that ${SHOW_KEY_COMMAND} prints`;
}

const MAX_ROLES = 100;
const RESERVED_PREFIX = 'system:';
const PREFIX_PATTERN = '^[A-Za-z0-9:._-]{1,64}$';
const ROLE_PATTERN = '^[A-Za-z0-9]([A-Za-z0-9:._-]{0,250}[A-Za-z0-9])?$';

const SECRET_RULE = '1 to 512 visible ASCII characters without spaces';

/** The secret of an OAuth client. It is never shown. */
export const CLIENT_SECRET: Kind<string> = single({
  shape: 'text',
  placeholder: 'secret',
  expects: SECRET_RULE,
  parse: (given) => (CLIENT_SECRET_PATTERN.test(given) ? ok(given) : err(`must be ${SECRET_RULE}`)),
  show: () => NOT_SHOWN,
  mask: () => NOT_SHOWN,
});

const PORTS_RULE = `a list of at most ${MAX_REDIRECT_PORTS} ports from 1 to 65535`;
const PORT_TEXTS = atMost(
  MAX_REDIRECT_PORTS,
  allowedList(PORTS_RULE, (given) => /^[1-9]\d{0,4}$/.test(given) && Number(given) <= 65_535),
);

export const PORTS: Kind<readonly number[]> = {
  shape: 'list',
  placeholder: 'port',
  hasNumbers: true,
  expects: PORTS_RULE,
  read(given, quote) {
    const read = PORT_TEXTS.read(given, quote);
    return read.ok ? ok(read.value.map(Number)) : read;
  },
  show: (ports) => ports.map(String),
};

const SCOPES_RULE = `a list of at most ${MAX_SCOPES} scopes, such as profile`;
const SCOPE_LIST = atMost(
  MAX_SCOPES,
  allowedList(SCOPES_RULE, (given) => SCOPE_PATTERN.test(given)),
);

/**
 * A list of OAuth scopes. Spaces separate them as well as commas, because OAuth and the providers' manuals write them
 * that way.
 */
export const SCOPES: Kind<readonly string[]> = {
  ...SCOPE_LIST,
  placeholder: 'scope',
  read: (given, quote) =>
    SCOPE_LIST.read(
      given.flatMap(({ at, text: scopes }) => scopes.split(/ +/).map((scope) => ({ at, text: scope }))),
      quote,
    ),
};

/**
 * The prefix of impersonated names. It must not start with `system:`, which Kubernetes reserves. Nor may it be a start
 * of that word, such as `sys`, because a user's name could complete it.
 */
export const NAME_PREFIX: Kind<string> = {
  ...text(
    `1 to 64 letters, digits, ':', '.', '_' or '-' that neither begin with ${RESERVED_PREFIX} nor are a beginning of it`,
    (given) =>
      new RegExp(PREFIX_PATTERN).test(given) &&
      !given.startsWith(RESERVED_PREFIX) &&
      !RESERVED_PREFIX.startsWith(given),
  ),
  placeholder: 'prefix',
  rule: { pattern: PREFIX_PATTERN },
};

const ROLES_RULE = `a list of at most ${MAX_ROLES} names of ClusterRoles, such as view`;

export const ROLES: Kind<readonly string[]> = {
  ...atMost(
    MAX_ROLES,
    allowedList(ROLES_RULE, (given) => new RegExp(ROLE_PATTERN).test(given)),
  ),
  placeholder: 'role',
  rule: { pattern: ROLE_PATTERN },
};

function atMost(most: number, list: Kind<readonly string[]>): Kind<readonly string[]> {
  return {
    ...list,
    read(given, quote) {
      const read = list.read(given, quote);
      if (!read.ok || read.value.length <= most) return read;
      const message = `must be ${list.expects}, got ${read.value.length}`;
      return err([{ code: 'MUSTER_CONFIG_VALUE', source: given[0]?.at ?? '', message }]);
    },
  };
}
