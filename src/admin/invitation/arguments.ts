/** The arguments of `muster invite`. */
import type { NodeId } from '../../base/brands.ts';
import type { LabelChanges } from './labels.ts';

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
  /**
   * The ports on which the agent and the auth server listen. They may differ from the public ports behind a load
   * balancer or NAT.
   */
  readonly gossipBindPort: number;
  readonly authBindPort: number;
}

/** How other clusters reach a cluster: at its addresses, or through its relays. An empty `relays` allows any relay. */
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
export function reachableFlags(
  flags: { readonly [Name in (typeof REACHABLE_FLAGS)[number][0]]?: unknown },
): readonly string[] {
  return REACHABLE_FLAGS.filter(([name]) => (flags[name] ?? false) !== false).map(([, flag]) => flag);
}

/** The validated arguments of `muster invite`. */
export interface InviteArguments extends GivenInvitation {
  readonly dir: string | undefined;
  /** The file that gets the configuration, in place of standard output. */
  readonly output: string | undefined;
  /**
   * The file descriptor to which the caller prints the configuration if `output` is not set. The Secret's manifest must
   * not overwrite that file.
   */
  readonly printedTo?: number;
  readonly secret: SecretTarget | undefined;
  /** The public keys that the cluster obeys in addition to the folder's keys. */
  readonly furtherKeys: readonly string[];
  readonly mayDropKeys: boolean;
  /** Whether the cluster keeps its certificates and their private keys. */
  readonly keepsKeys: boolean;
  readonly labels: LabelChanges;
  /** The API endpoint to publish. An empty text removes it, and undefined keeps the endpoint of the last invitation. */
  readonly apiEndpoint: string | undefined;
  /** Whether the command only prints its warnings, and does not ask for confirmation. */
  readonly isConfirmed: boolean;
  /** Set to refuse a cluster that the list has, instead of replacing its keys. */
  readonly mustBeNew?: true;
}
