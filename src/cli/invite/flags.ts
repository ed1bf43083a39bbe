import {
  DEFAULT_SECRET_NAME,
  type InviteArguments,
  reachableFlags,
  type SecretTarget,
} from '../../admin/invitation/arguments.ts';
import type { LabelChanges } from '../../admin/invitation/labels.ts';
import type { NodeId } from '../../base/brands.ts';
import { DNS_SUBDOMAIN, labelKeyProblem } from '../../base/metadata.ts';
import { err, ok, type Result } from '../../base/result.ts';
import { quote } from '../../base/text.ts';
import { type Kind, single, text as textKind, wholeNumber } from '../../platform/config/kind.ts';
import { ENDPOINT, isPlaceholder, LABELS } from '../../platform/config/kinds.ts';
import { splitAtCommas } from '../../platform/config/layer.ts';
import { formatProblem } from '../../platform/config/problem.ts';
import { SETTINGS } from '../../platform/config/settings.ts';
import { formatHostPort, isUnspecified, parseHostPort } from '../../platform/net/address.ts';
import { parsePublicKey } from '../../platform/security/user-key.ts';
import { allValid, eachValid } from '../terminal/flags.ts';

/** The unparsed flags of `muster invite`. */
export interface InviteFlags {
  readonly host?: string;
  readonly outbound?: boolean;
  readonly relay?: readonly string[];
  readonly noRelay?: boolean;
  readonly label?: readonly string[];
  readonly apiEndpoint?: string;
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
  readonly keepKeys?: boolean;
  readonly yes?: boolean;
}

/** A value, or one line per problem, safe to print. */
type Parsed<Value> = Result<Value, readonly string[]>;

/**
 * The longest validity of a certificate, in days. It is one day less than a CA's, because a certificate must not
 * outlast its CA.
 */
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
    keepsKeys: readKeepKeys(flags),
    labels: parseLabelChanges(flags.label),
    apiEndpoint: readIfGiven(ENDPOINT, '--api-endpoint', flags.apiEndpoint),
    isConfirmed: ok(flags.yes === true),
  });
}

export function parseDays(days: string | undefined): Parsed<number | undefined> {
  return readIfGiven(wholeNumber(1, MAX_DAYS), '--days', days);
}

function readKeepKeys({ keepKeys, days }: InviteFlags): Parsed<boolean> {
  if (keepKeys !== true || days === undefined) return ok(keepKeys === true);
  return err(['--days: must not be given with --keep-keys, which issues no certificate. "muster renew" extends them']);
}

function readOutbound(flags: InviteFlags): Parsed<boolean> {
  if (flags.outbound !== true) return ok(false);
  const problems = reachableFlags(flags).map(
    (flag) => `${flag}: must not be given with --outbound, because an outbound cluster accepts no connections`,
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

const isDrop = (item: string): boolean => item.endsWith('-') && labelKeyProblem(item.slice(0, -1)) === undefined;

/** Reads `KEY=VALUE` as the agent does, and `KEY-` as `kubectl label` does. */
function parseLabelChanges(texts: readonly string[] = []): Result<LabelChanges, readonly string[]> {
  // Keep an empty `--label`, so that it is refused below. It may come from an unset variable in a script, and must not
  // mean "no labels".
  const items = texts.flatMap((text) => (text.trim() === '' ? [text] : splitAtCommas(text)));
  const dropped = items.filter(isDrop).map((item) => item.slice(0, -1));
  const set = LABELS.read(
    items.filter((item) => !isDrop(item)).map((text) => ({ at: '--label', text })),
    quote,
  );
  if (!set.ok) return err(set.error.map(formatProblem));
  const both = dropped.find((key) => Object.hasOwn(set.value, key));
  return both === undefined ? ok({ set: set.value, dropped }) : err([`--label: label ${quote(both)} is given twice`]);
}
