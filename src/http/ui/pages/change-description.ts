import type { UnixMillis } from '../../../base/brands.ts';
import { FIELDS, type FieldKey } from '../../../fleet/fields.ts';
import { shownAddress } from '../../../fleet/relays.ts';
import type { FieldChange } from '../../../observability/field-changes.ts';
import type { JournalEntry, JournalKind } from '../../../observability/journal.ts';
import { changeSentence } from './change-sentences.ts';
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
  renewed: { icon: 'note', text: 'renewed its record' },
  removed: { icon: 'note', text: 'was taken off the list' },
  isolated: { icon: 'suspected', text: 'lost contact with all others' },
  reconnected: { icon: 'healthy', text: 'is in contact again' },
};

/** The names of the changes that are not those of one whole field in {@link FIELDS}. */
const OTHER_NAMES: Readonly<Record<Exclude<FieldChange['field'], FieldKey | 'label'>, string>> = {
  address: 'address',
  apiServer: 'API server',
  apiServerMessage: 'problem of the API server',
  authServer: 'sign-in',
  authServerMessage: 'problem of sign-in',
  certificateExpiresAt: 'expiry of the certificate',
  policyKeys: 'policy keys',
  policyHeld: 'directives held',
  policyEnforced: 'directives enforced',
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
  if (field === 'label') return `label ${key}`;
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
