/**
 * Describes one change of a member in words. Piped output prints each change this way, and narrator.ts combines related
 * changes for people.
 */
import { lengthText } from '../../base/duration.ts';
import { messageBeyondCause } from '../../base/service-causes.ts';
import { visible } from '../../base/text.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import type { FieldChange } from './field-changes.ts';
import type { JournalKind } from './journal.ts';

/**
 * A {@link FieldChange} as another node reports it. That node may run a later release, so `field` can be an unknown
 * name.
 */
export type ReportedField = { readonly field: string } & { readonly [Part in keyof FieldChange]?: string | undefined };

/** A change as a node reports it. All of its texts are untrusted. */
export interface ReportedChange {
  readonly id: string;
  /** A {@link JournalKind}. An unknown kind is shown as it is. */
  readonly kind: string;
  /** The state of the member's agent before and after the change. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly address?: string | undefined;
  readonly orphaned?: boolean | undefined;
  readonly lastError?: string | undefined;
  /** Whether the agent has lost contact with the member, and cannot tell whether it has failed. */
  readonly unjudged?: boolean | undefined;
  readonly outage?: string | undefined;
  readonly cause?: string | undefined;
  readonly seconds?: number | undefined;
  readonly next?: string | undefined;
  readonly suppressed?: number | undefined;
  readonly server?: string | undefined;
  readonly previous?: string | undefined;
  readonly choice?: string | undefined;
  readonly changes: readonly ReportedField[];
}

/** The description of a change, safe to print. `icon` also selects the colour. */
export interface ChangeDescription {
  readonly icon: 'healthy' | 'suspected' | 'unknown' | 'dead' | 'left' | 'note';
  /**
   * What has happened, worded to follow the member's name. `cause` is appended to it, and includes its own punctuation.
   */
  readonly text: string;
  readonly cause: string;
  readonly details: readonly string[];
  /** The complete line, beginning with the member's name: `us is DEAD (connection refused)`. */
  readonly line: string;
}

/** The main point of a change. Without `cause`, the change's own cause follows the text. */
export interface Headline extends Pick<ChangeDescription, 'icon' | 'text'> {
  readonly cause?: string | undefined;
}

const DESCRIPTIONS: Readonly<Record<Exclude<JournalKind, 'firstServer'>, Headline>> = {
  joined: { icon: 'healthy', text: 'joined' },
  suspected: { icon: 'suspected', text: 'is SUSPECTED_DEAD' },
  died: { icon: 'dead', text: 'is DEAD' },
  left: { icon: 'left', text: 'has LEFT the mesh' },
  returned: { icon: 'healthy', text: 'is HEALTHY again' },
  changed: { icon: 'note', text: 'changed' },
  renewed: { icon: 'note', text: 'confirmed that it is running' },
  removed: { icon: 'note', text: 'is no longer listed' },
  isolated: { icon: 'suspected', text: 'lost contact with all other agents' },
  reconnected: { icon: 'healthy', text: 'is back in contact with the mesh' },
  outageBegan: { icon: 'dead', text: 'is out' },
  outageEnded: { icon: 'healthy', text: 'was out' },
  unreachable: { icon: 'suspected', text: 'is unreachable from here' },
  unreachableEnded: { icon: 'healthy', text: 'was unreachable from here' },
};

/** Matches a policy checksum that is empty or all zeros, which means that the member holds no directives. */
export const NO_POLICY = /^0*$/;

/**
 * How a change of each field is worded: either a display name, or a function that builds a phrase from the new value.
 * The function gets an empty string if the value was removed. A field that is not listed is shown by its key.
 */
const WORDS: { readonly [Field in FieldChange['field'] | 'problems' | 'place']?: string | ((to: string) => string) } = {
  musterVersion: 'Muster version',
  certificateExpiresAt: (to) => (to ? `certificate now expires on ${to.slice(0, 10)}` : 'no longer has a certificate'),
  problems: (to) => (to ? `needs attention (${to})` : 'an earlier problem is no longer reported'),
  restartProblem: (to) => (to ? `a restart would fail (${to})` : 'can be restarted safely again'),
  overridesRefused: (to) => `overrides are ${to === 'true' ? 'invalid' : 'valid again'}`,
  service: status('service'),
  serviceMessage: problem('service'),
  serviceUrl: 'service URL',
  serviceCertificateExpiresAt: (to) =>
    to
      ? `public certificate chain is valid only until ${to.slice(0, 10)}`
      : 'no longer warns of its public certificate',
  place: (to) => `service is ${to === 'last' ? 'listed last' : 'back in its place'}`,
  serviceMaintenance: (to) => (to ? `service is in maintenance (${to})` : 'maintenance has ended'),
  lacksServiceCheck: (to) => `no longer ${to === 'true' ? 'has' : 'lacks'} a health check`,
  apiServer: status('API server'),
  apiServerMessage: problem('API server'),
  apiEndpoint: 'API endpoint',
  kubernetesVersion: 'Kubernetes version',
  tlsServerName: "API server's TLS name",
  certificateAuthority: () => "API server's CA changed",
  authServer: status('sign-in server'),
  authServerMessage: problem('sign-in server'),
  hasAuthServer: (to) => (to === 'true' ? 'now has a sign-in server' : 'reports no sign-in server'),
  apiPort: 'sign-in port',
  authUrl: 'sign-in URL',
  authPublicUrl: 'public sign-in URL',
  policyKeys: 'policy key list',
  policyHeld: (to) => (NO_POLICY.test(to) ? 'has no policy' : 'received a change signed by an administrator'),
  policyEnforced: (to) =>
    `sign-in server ${to ? 'enforces' : 'reports'} ${NO_POLICY.test(to) ? 'no policy' : `policy ${to.slice(0, 8)}`}`,
  policyProblem: problem('policy'),
  relays: 'relay list',
  tunnelRelays: 'relay list for tunnels',
  relaysGossip: (to) => `${to === 'true' ? 'now' : 'no longer'} relays gossip for outbound clusters`,
  relaysTunnels: (to) => `${to === 'true' ? 'now' : 'no longer'} relays sign-in and kubectl for outbound clusters`,
};

/**
 * Describes a change of a member in words.
 *
 * @param headline replaces the default words for this kind of change
 */
export function describeChange(change: ReportedChange, headline?: Headline): ChangeDescription {
  const { id, kind, address, orphaned, lastError } = change;
  const known = headline ?? usualHeadline(change);
  const origin = kind === 'joined' && address !== undefined && !isOutboundAddress(address) ? ` from ${address}` : '';
  const length = change.seconds === undefined ? '' : ` for ${lengthText(change.seconds * 1_000)}`;
  const stays = change.next === undefined ? '' : ', and stays out for another reason';
  const isPlanned = headline === undefined && change.outage !== undefined && change.outage !== 'failure';
  const text = visible(`${known?.text ?? kind}${origin}${isPlanned ? ' on purpose' : ''}${length}`);
  const error = orphaned === true ? 'its relays are down' : lastError;
  const omitted = change.suppressed ? `; ${change.suppressed} more before it were left out` : '';
  const isMereChange = kind === 'changed' && headline === undefined;
  const isSilence = kind === 'suspected' || kind === 'died';
  // The cause of these kinds explains the service's status, and so follows that detail.
  const isAboutService = kind === 'changed' || kind === 'returned';
  const ownCause = isAboutService ? undefined : change.cause;
  const why = headline?.cause ?? (isSilence ? error : ownCause);
  const doubt = change.unjudged === true && headline === undefined ? '; it may only be out of contact' : '';
  const cause = isMereChange ? '' : `${withCause('', why && visible(why))}${stays}${doubt}${omitted}`;
  const fields = change.changes.filter((field) => !isImplied(field, change.changes));
  const account = isAboutService ? change.cause : undefined;
  const details = fields.map((field) => visible(withCause(fieldText(field), fieldCause(field, account))));
  const head = isMereChange && details.length > 0 ? '' : ` ${text}${cause}`;
  const line = `${visible(id)}${head}${details.length > 0 ? ': ' : ''}${details.join('; ')}`;
  const icon = (isMereChange ? worstNews(fields) : known?.icon) ?? 'note';
  return { icon: isPlanned && icon === 'dead' ? 'left' : icon, text, cause, details, line };
}

function usualHeadline({ kind, server, previous, choice }: ReportedChange): Headline | undefined {
  if (kind !== 'firstServer')
    return Object.hasOwn(DESCRIPTIONS, kind) ? DESCRIPTIONS[kind as keyof typeof DESCRIPTIONS] : undefined;
  if (server === undefined) return { icon: 'dead', text: 'is no longer first, and clients get no server' };
  const icon = choice === 'preferred' ? 'healthy' : 'note';
  if (server === previous) return { icon, text: 'stays first for clients' };
  return { icon, text: `is now first for clients${previous === undefined ? '' : `, instead of ${previous}`}` };
}

/**
 * Whether a field's change only follows from another one, and so is not shown. A certificate renewal also changes the
 * policy checksum, and maintenance makes the service `UNKNOWN`.
 */
function isImplied({ field }: ReportedField, all: readonly ReportedField[]): boolean {
  const has = (name: FieldChange['field']): boolean => all.some((other) => other.field === name && Boolean(other.to));
  return (field === 'policyHeld' && has('certificateExpiresAt')) || (field === 'service' && has('serviceMaintenance'));
}

/**
 * Returns the cause of a field's change. For the service that is the agent's account, which its outage has too. The
 * member's own message is added only if it says more.
 */
function fieldCause({ field, cause: message }: ReportedField, account: string | undefined): string | undefined {
  if (field !== 'service' || account === undefined) return message;
  const lastCheck = messageBeyondCause({ message, cause: account });
  return lastCheck === undefined ? account : `${account}; last check: ${lastCheck}`;
}

function worstNews(fields: readonly ReportedField[]): ChangeDescription['icon'] | undefined {
  const news = new Set(fields.map(newsOf));
  return (['dead', 'suspected', 'left', 'healthy'] as const).find((icon) => news.has(icon));
}

function newsOf({ field, to = '' }: ReportedField): ChangeDescription['icon'] {
  if (field === 'serviceMaintenance') return to === '' ? 'note' : 'left';
  if (['restartProblem', 'policyProblem', 'overridesRefused', 'serviceCertificateExpiresAt'].includes(field))
    return to === '' || to === 'false' ? 'healthy' : 'suspected';
  if (!['service', 'apiServer', 'authServer'].includes(field) || to === '' || to === 'NONE') return 'note';
  // An UNKNOWN service gets the icon `dead`, because clients are not sent to it. An API server or auth server with that
  // status may still be used.
  return to === 'READY' ? 'healthy' : to === 'UNKNOWN' && field !== 'service' ? 'suspected' : 'dead';
}

function fieldText({ field, key, from, to }: ReportedField): string {
  const words = (Object.hasOwn(WORDS, field) ? WORDS[field as FieldChange['field']] : undefined) ?? field;
  if (typeof words !== 'string') return words(to ?? '');
  // A label may have an empty value. For other fields, empty means absent.
  const shown = (value: string | undefined): string | undefined => {
    if (value === '' && key !== undefined) return '""';
    return field === 'address' && isOutboundAddress(value ?? '') ? 'outbound' : value;
  };
  const name = key === undefined ? words : `${words} ${key}`;
  const was = shown(from);
  const is = shown(to);
  return withCause(is ? `${name} is now ${is}` : `${name} ${was ? 'removed' : 'changed'}`, was && `was ${was}`);
}

function withCause(text: string, cause: string | undefined): string {
  if (!cause) return text;
  return cause.endsWith(')') ? `${text}: ${cause}` : `${text} (${cause})`;
}

function status(subject: string): (to: string) => string {
  return (to) => `${subject} is ${to === '' || to === 'NONE' ? 'no longer reported' : to}`;
}

function problem(subject: string): (to: string) => string {
  return (to) => (to ? `${subject} has a problem (${to})` : `${subject} no longer reports a problem`);
}
