import { type LabelChanges, parseLabelChanges } from '../../admin/invitation/labels.ts';
import type { NodeId } from '../../base/brands.ts';
import { DNS_SUBDOMAIN } from '../../base/metadata.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { quote } from '../../base/text.ts';
import { type Kind, single, text as textKind, wholeNumber } from '../../config/kind.ts';
import { isPlaceholder } from '../../config/kinds.ts';
import { splitAtCommas } from '../../config/layer.ts';
import { formatProblem } from '../../config/problem.ts';
import { SETTINGS } from '../../config/settings.ts';
import { formatHostPort, isUnspecified, parseHostPort } from '../../net/address.ts';
import { parsePublicKey } from '../../security/user-key.ts';
import { allValid, eachValid } from '../../terminal/flags.ts';

/** The unparsed flags of `muster invite`. */
export interface InviteFlags {
  readonly host?: string;
  readonly outbound?: boolean;
  readonly relay?: readonly string[];
  readonly noRelay?: boolean;
  readonly label?: readonly string[];
  readonly dir?: string;
  readonly gossipPort?: string;
  readonly gossipBindPort?: string;
  readonly authHost?: string;
  readonly authPort?: string;
  readonly authBindPort?: string;
  readonly output?: string;
  readonly days?: string;
  readonly secretFile?: string;
  readonly secretName?: string;
  readonly policyKey?: readonly string[];
  readonly dropPolicyKeys?: boolean;
}

export const DEFAULT_SECRET_NAME = 'muster-keys';

/** The file that gets the keys as the manifest of a Kubernetes Secret, and the name of that Secret. */
export interface SecretTarget {
  readonly file: string;
  readonly name: string;
}

/** Where a reachable cluster is. A host is a DNS name, an IPv4 address, or an IPv6 address without brackets. */
export interface Addresses {
  /** Where other clusters reach the agent. */
  readonly host: string;
  readonly gossipPort: number;
  /** Where people and other clusters reach the auth server. */
  readonly authHost: string;
  readonly authPort: number;
  /** The ports on which the two listen. They differ from the public ones behind a load balancer or NAT. */
  readonly gossipBindPort: number;
  readonly authBindPort: number;
}

/** How other clusters reach a cluster: at its addresses, or through its relays. No relays means any. */
export type Reach =
  | (Addresses & { readonly outbound: false; readonly noRelay: boolean })
  | { readonly outbound: true; readonly relays: readonly NodeId[] };

/** All that `muster invite` needs to know of a cluster. `days` is how long its certificates are valid. */
export type Invitation = Reach & { readonly id: NodeId; readonly days: number };

type GivenAddresses = { readonly [Name in keyof Addresses]: Addresses[Name] | undefined };

/** The parts of an invitation that the flags give. */
export interface GivenInvitation extends GivenAddresses {
  readonly id: NodeId;
  readonly days: number | undefined;
  readonly outbound: boolean;
  readonly relays: readonly NodeId[] | undefined;
  readonly noRelay: boolean;
}

const REACHABLE_FLAGS = [
  ['host', '--host'],
  ['gossipPort', '--gossip-port'],
  ['gossipBindPort', '--gossip-bind-port'],
  ['authHost', '--auth-host'],
  ['authPort', '--auth-port'],
  ['authBindPort', '--auth-bind-port'],
  ['noRelay', '--no-relay'],
] as const;

/** The given flags that only a reachable cluster can have. */
export function reachableFlags(flags: InviteFlags | GivenInvitation): readonly string[] {
  return REACHABLE_FLAGS.filter(([name]) => (flags[name] ?? false) !== false).map(([, flag]) => flag);
}

/** The validated arguments of `muster invite`. */
export interface InviteArguments extends GivenInvitation {
  readonly dir: string | undefined;
  /** The file that gets the configuration, in place of standard output. */
  readonly output: string | undefined;
  readonly secret: SecretTarget | undefined;
  /** The public keys that the cluster obeys beside those of the folder. */
  readonly furtherKeys: readonly string[];
  readonly mayDropKeys: boolean;
  readonly labels: LabelChanges;
}

/** A value, or one line per problem, safe to print. */
type Parsed<Value> = Result<Value, readonly string[]>;

/** The days that a new CA has left after its first moment. */
const MAX_DAYS = 3_649;
const PORT = wholeNumber(1, 65_535);
const HOST_RULE = 'a DNS name or an IP address that the other clusters can reach, without a port';
const HOST: Kind<string> = single({
  shape: 'text',
  expects: HOST_RULE,
  parse(given) {
    const place = parseHostPort(formatHostPort({ host: given, port: 0 }));
    return place === undefined || isUnspecified(place.host) || isPlaceholder(place.host)
      ? err(`must be ${HOST_RULE}`)
      : ok(place.host);
  },
  show: (host) => host,
});
const FILE = textKind('the path of a file', (given) => given !== '' && given !== '-');
const SECRET_NAME = textKind(
  'at most 253 lower-case letters, digits, "-" and ".", with a letter or digit at each end',
  (given) => given.length <= 253 && DNS_SUBDOMAIN.test(given),
);

/** Validates the arguments of `muster invite`. */
export function parseInviteFlags(id: string, flags: InviteFlags): Parsed<InviteArguments> {
  return allValid({
    id: read(SETTINGS.nodeId.kind, 'ID', id),
    host: readIfGiven(HOST, '--host', flags.host),
    gossipPort: readIfGiven(PORT, '--gossip-port', flags.gossipPort),
    gossipBindPort: readIfGiven(PORT, '--gossip-bind-port', flags.gossipBindPort),
    authHost: readIfGiven(HOST, '--auth-host', flags.authHost),
    authPort: readIfGiven(PORT, '--auth-port', flags.authPort),
    authBindPort: readIfGiven(PORT, '--auth-bind-port', flags.authBindPort),
    outbound: readOutbound(flags),
    relays: readRelays(id, flags),
    noRelay: ok(flags.noRelay === true),
    days: parseDays(flags.days),
    dir: ok(flags.dir),
    output: readIfGiven(FILE, '--output', flags.output === '-' ? undefined : flags.output),
    secret: readSecretTarget(flags),
    furtherKeys: eachValid(flags.policyKey ?? [], (text) => {
      const key = parsePublicKey(text);
      return key.ok ? key : err(`--policy-key: ${key.error}`);
    }),
    mayDropKeys: ok(flags.dropPolicyKeys === true),
    labels: parseLabelChanges(flags.label),
  });
}

export function parseDays(days: string | undefined): Parsed<number | undefined> {
  return readIfGiven(wholeNumber(1, MAX_DAYS), '--days', days);
}

/** Validates the name of a mesh with certificates. It is the trust domain of a SPIFFE ID, which has no capital letters. */
export function parseMeshName(name: string): Parsed<string> {
  const mesh = read(SETTINGS.mesh.kind, 'MESH', name);
  if (!mesh.ok) return mesh;
  return mesh.value === mesh.value.toLowerCase() ? mesh : err([`MESH: must be in lower case, got ${quote(name)}`]);
}

function readOutbound(flags: InviteFlags): Parsed<boolean> {
  if (flags.outbound !== true) return ok(false);
  const problems = reachableFlags(flags).map(
    (flag) => `${flag}: must not be given with --outbound, because nobody dials an outbound cluster`,
  );
  return problems.length > 0 ? err(problems) : ok(true);
}

function readRelays(id: string, { relay }: InviteFlags): Parsed<readonly NodeId[] | undefined> {
  if (relay === undefined) return ok(undefined);
  const ids = relay.flatMap(splitAtCommas);
  if (ids.includes(id)) return err([`--relay: must name other clusters than this one, got ${quote(id)}`]);
  const relays = SETTINGS.relays.kind.read(
    ids.map((text) => ({ at: '--relay', text })),
    quote,
  );
  return relays.ok ? relays : err(relays.error.map(formatProblem));
}

function readSecretTarget({ secretFile, secretName }: InviteFlags): Parsed<SecretTarget | undefined> {
  if (secretFile === undefined) {
    return secretName === undefined ? ok(undefined) : err(['--secret-name: needs --secret-file']);
  }
  return allValid({
    file: read(FILE, '--secret-file', secretFile),
    name: read(SECRET_NAME, '--secret-name', secretName ?? DEFAULT_SECRET_NAME),
  });
}

function readIfGiven<Value>(kind: Kind<Value>, at: string, text: string | undefined): Parsed<Value | undefined> {
  return text === undefined ? ok(undefined) : read(kind, at, text);
}

function read<Value>(kind: Kind<Value>, at: string, text: string): Parsed<Value> {
  const value = kind.read([{ at, text }], quote);
  return value.ok ? value : err(value.error.map(formatProblem));
}
