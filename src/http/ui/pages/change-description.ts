import type { UnixMillis } from '../../../base/brands.ts';
import { FIELDS, type FieldKey } from '../../../memberlist/fields.ts';
import { shownAddress } from '../../../memberlist/relays.ts';
import type { FieldChange } from '../../../platform/observability/field-changes.ts';
import type { JournalEntry, JournalKind } from '../../../platform/observability/journal.ts';
import { memberHref } from './frame.ts';
import { shownTime } from './time.ts';

/** The description of a change. `icon` also selects the style. */
export interface ChangeDescription {
  readonly icon: 'healthy' | 'suspected' | 'dead' | 'left' | 'note';
  /** Follows the member's name. */
  readonly text: string;
}

const DESCRIPTIONS: Readonly<Record<JournalKind, ChangeDescription>> = {
  joined: { icon: 'healthy', text: 'joined' },
  suspected: { icon: 'suspected', text: 'stopped answering' },
  died: { icon: 'dead', text: 'was declared dead' },
  left: { icon: 'left', text: 'left the mesh' },
  returned: { icon: 'healthy', text: 'came back' },
  changed: { icon: 'note', text: 'changed' },
  renewed: { icon: 'note', text: 'renewed its entry' },
  removed: { icon: 'note', text: 'was taken off the list' },
  isolated: { icon: 'suspected', text: 'lost contact with all others' },
  reconnected: { icon: 'healthy', text: 'is in contact again' },
};

/** The names of the changes that are not those of one whole field in {@link FIELDS}. */
const OTHER_NAMES: Readonly<Record<Exclude<FieldChange['field'], FieldKey | 'label' | 'annotation'>, string>> = {
  address: 'address',
  apiServer: 'API server',
  apiServerMessage: 'problem of the API server',
  authServer: 'sign-in',
  authServerMessage: 'problem of sign-in',
  serviceUrl: 'service URL',
  serviceMaintenance: 'maintenance of the service',
  service: 'service',
  serviceMessage: 'problem of the service',
  certificateExpiresAt: 'expiry of the certificate',
  policyKeys: 'policy keys',
  policyHeld: 'policy held',
  policyEnforced: 'policy enforced',
  policyProblem: 'problem of the policy',
};

const NAMES = new Map([
  ...Object.entries(FIELDS).map(([key, { name }]) => [key, name] as const),
  ...Object.entries(OTHER_NAMES),
]);

/** For a member that may well be running. */
const OF_ORPHANS: Readonly<Record<'suspected' | 'died', ChangeDescription>> = {
  suspected: { icon: 'suspected', text: 'is out of reach: relays down' },
  died: { icon: 'dead', text: 'counts as dead: relays still down' },
};

/**
 * Describes a change.
 *
 * @param kind a {@link JournalKind}; an unknown kind is shown as it is
 * @param from the previous state of the member
 */
export function describeChange({
  kind,
  from,
  orphaned,
}: {
  readonly kind: string;
  readonly from?: string | undefined;
  readonly orphaned?: boolean | undefined;
}): ChangeDescription {
  if (orphaned === true && (kind === 'suspected' || kind === 'died')) return OF_ORPHANS[kind];
  const known = Object.hasOwn(DESCRIPTIONS, kind)
    ? DESCRIPTIONS[kind as JournalKind]
    : { icon: 'note' as const, text: kind };
  return kind === 'returned' && from === 'SUSPECTED_DEAD' ? { ...known, text: 'answers again' } : known;
}

/** The display name of a changed field. */
export function fieldName({ field, key = '' }: { readonly field: string; readonly key?: string | undefined }): string {
  if (field === 'label' || field === 'annotation') return `${field} ${key}`;
  return NAMES.get(field) ?? field;
}

/** The value of a changed field, for display. */
export function fieldValue(field: string, value: string | undefined): string | undefined {
  return field === 'address' && value !== undefined ? shownAddress(value) : value;
}

/** Journal entries for display, the newest first. */
export function changeLines(entries: readonly JournalEntry[], now: UnixMillis, limit = entries.length) {
  return entries
    .toReversed()
    .slice(0, limit)
    .map((entry) => {
      const { icon, text } = describeChange(entry);
      const changes = entry.changes.map((change) => ({
        sentence: changeSentence(change),
        name: fieldName(change),
        was: fieldValue(change.field, change.from),
        to: fieldValue(change.field, change.to),
      }));
      const { seq, id } = entry;
      return { seq, id, href: memberHref(id), icon, text, when: shownTime(entry.at, now), changes };
    });
}

/** The checksum of no directives, or no checksum. */
const NO_POLICY = /^0*$/;

const API_SERVER: Readonly<Record<string, string>> = {
  READY: 'Its API server is ready.',
  NOT_READY: 'Its API server is not ready.',
  UNREACHABLE: 'Its API server is unreachable.',
};

const SERVICE: Readonly<Record<string, string>> = {
  READY: 'Its service is ready.',
  NOT_READY: 'Its service is not ready.',
  UNREACHABLE: 'Its service is unreachable.',
};

const SIGN_IN: Readonly<Record<string, string>> = {
  READY: 'Sign-in works.',
  NOT_READY: 'Sign-in is down: its sign-in server is not ready.',
  UNREACHABLE: 'Sign-in is down.',
};

/** By the new value, which is empty if there is none. Checksums are as short as in the column "Policy". */
const SENTENCES: { readonly [Field in FieldChange['field']]?: (to: string) => string } = {
  apiServer: (to) => API_SERVER[to] ?? 'The state of its API server is unknown.',
  apiServerMessage: problem('Its API server'),
  authServer: (to) => SIGN_IN[to] ?? 'It no longer reports whether sign-in works.',
  authServerMessage: problem('Its sign-in server'),
  service: (to) => SERVICE[to] ?? 'The state of its service is unknown.',
  serviceMaintenance: (to) =>
    to === ''
      ? 'The maintenance of its service has ended.'
      : `Its service is in maintenance: ${to.replace(/\.$/, '')}.`,
  serviceMessage: problem('Its service'),
  hasAuthServer: (to) =>
    to === ''
      ? 'It no longer reports whether it has a sign-in server.'
      : `It has ${to === 'true' ? 'a' : 'no'} sign-in server.`,
  certificateAuthority: () => 'The CA of its API server changed.',
  certificateExpiresAt: (to) =>
    to === '' ? 'It no longer reports a certificate.' : `Its certificate now expires on ${to.slice(0, 10)}.`,
  policyHeld: (to) => (NO_POLICY.test(to) ? 'Its agent has no policy.' : `Its agent has the policy ${to.slice(0, 8)}.`),
  policyEnforced: (to) => {
    if (to === '') return 'Its sign-in server no longer reports which policy it enforces.';
    return `Its sign-in server enforces ${NO_POLICY.test(to) ? 'no policy' : `the policy ${to.slice(0, 8)}`}.`;
  },
  policyProblem: problem('Its policy'),
  restartProblem: (to) => (to === '' ? 'Its files no longer prevent a restart.' : `A restart would fail: ${to}.`),
  lacksServiceCheck: (to) => `Its service ${to === 'true' ? 'now' : 'no longer'} lacks a check.`,
  overridesRefused: (to) => `Its overrides are ${to === 'true' ? 'invalid' : 'valid again'}.`,
  relaysGossip: (to) => `It ${to === 'true' ? 'now' : 'no longer'} relays gossip for outbound clusters.`,
  relaysTunnels: (to) => `It ${to === 'true' ? 'now' : 'no longer'} relays sign-in and kubectl for outbound clusters.`,
};

function problem(subject: string): (to: string) => string {
  return (to) =>
    to === '' ? `${subject} no longer reports a problem.` : `${subject} has a problem: ${to.replace(/\.$/, '')}.`;
}

/** Undefined for a field whose old and new value speak for themselves. */
function changeSentence({ field, to = '' }: FieldChange): string | undefined {
  return SENTENCES[field]?.(to);
}
