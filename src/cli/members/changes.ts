import { LISTED_FIELDS } from '../../base/member-fields.ts';
import { describeChange, type ReportedField } from '../../memberlist/events/change-text.ts';
import { entryChanges } from '../../memberlist/events/field-changes.ts';
import { accountFor, kindOfState } from '../../memberlist/events/journal.ts';
import type { Narrator } from '../../memberlist/events/narrator.ts';
import { isWorking } from '../../memberlist/verdict/listing.ts';
import type { JudgedMember } from '../../memberlist/verdict/member-facts.ts';
import { shownState } from '../../memberlist/verdict/member-state.ts';
import { shownAddress } from '../../memberlist/verdict/relays.ts';
import type { Problem } from '../../memberlist/verdict/verdict.ts';
import { visible } from '../terminal/text.ts';
import { labelsText } from './table.ts';

/**
 * Returns a line for each difference between two memberlists, safe to print. Changes of `lastSeen` and of the version
 * are ignored.
 *
 * @param before the previous list; empty at the beginning, so that every member is reported once
 * @param explains whether to describe changes in sentences, as for `--explain`
 * @param narrator chooses the wording of those sentences for a terminal
 */
export function memberChanges(
  before: readonly JudgedMember[],
  after: readonly JudgedMember[],
  explains = false,
  narrator?: Narrator,
): string[] {
  const known = new Map(before.map((member) => [member.id, member]));
  const lines: string[] = [];
  for (const member of after) {
    const previous = known.get(member.id);
    known.delete(member.id);
    if (previous === undefined)
      lines.push(`${member.id} listed ${explains ? member.verdict.category : stateText(member)}`);
    else lines.push(...(explains ? sentencesOf(previous, member, narrator) : changesOf(previous, member)));
  }
  for (const gone of known.values()) lines.push(`${gone.id} no longer listed, was ${shownState(gone)}`);
  return lines.map(visible);
}

/**
 * Returns a line for each changed property, such as `prod-eu HEALTHY -> DEAD`. Scripts match these lines, so their
 * wording must not change.
 */
function changesOf(before: JudgedMember, after: JudgedMember): string[] {
  const previous = facts(before);
  return facts(after).flatMap(([name, value], at) => {
    const old = previous[at]?.[1];
    return old === value ? [] : [`${after.id} ${name}${old || 'none'} -> ${value || 'none'}`];
  });
}

/** The properties of a member that are compared, each with its prefix in the output. */
function facts(member: JudgedMember): [string, string][] {
  const { apiEndpoint, apiPort, labels, relays = [] } = member.state;
  const { authServer, problems } = member.verdict;
  return [
    ['', stateText(member)],
    ['API server ', member.apiServer.status],
    ['API endpoint ', apiEndpoint],
    ['auth port ', String(apiPort)],
    ['labels ', labelsText(labels)],
    ['annotations ', labelsText(member.state.annotations ?? {})],
    ['address ', shownAddress(member.address)],
    ['relays ', relays.join(',')],
    ...LISTED_FIELDS.map(({ key, title }): [string, string] => [`${title} `, member.state[key] ?? '']),
    ['auth server ', authServer.status],
    ['service ', member.service?.status ?? ''],
    ['service URL ', member.service?.url ?? ''],
    ['maintenance ', member.service?.maintenance ?? ''],
    ['problems ', problemsText(problems)],
  ];
}

/** Describes the changes of a member in a sentence, as the agent's log does: `prod-eu is DEAD (connection refused)`. */
function sentencesOf(before: JudgedMember, after: JudgedMember, narrator: Narrator | undefined): string[] {
  const was = fields(before).map(({ to }) => to);
  const changes = [
    ...fields(after).flatMap(({ field, to, cause }, at) => (to === was[at] ? [] : { field, from: was[at], to, cause })),
    ...placeChanges(before, after),
    ...entryChanges('label', before.state.labels, after.state.labels),
    ...entryChanges('annotation', before.state.annotations ?? {}, after.state.annotations ?? {}),
  ];
  const unjudged = after.isUnjudged === true;
  const isRejudged = after.peerState === 'DEAD' && unjudged !== (before.isUnjudged === true);
  const isSameState = stateText(before) === stateText(after) && !isRejudged;
  const kind = isSameState ? 'changed' : kindOfState({ to: after.peerState, left: after.left === true });
  if (isSameState && changes.length === 0) return [];
  const account = accountFor(kind, changes, { cause: after.service?.cause });
  const { id, orphaned, lastError } = after;
  const change = { id, kind, from: before.peerState, orphaned, lastError, changes, unjudged, ...account };
  const description = narrator === undefined ? describeChange(change) : narrator.tell(change);
  return description === undefined ? [] : [description.line];
}

/**
 * Reports that a service has moved to the end of `/services`, or back. The agent's own request to a service URL causes
 * such a move, without changing the service's status.
 */
function placeChanges(before: JudgedMember, { listing, service }: JudgedMember): ReportedField[] {
  if ((before.listing === 'last') === (listing === 'last')) return [];
  if (listing === 'last') return [{ field: 'place', to: 'last', cause: service?.cause }];
  return isWorking(listing) ? [{ field: 'place' }] : [];
}

/** Returns the fields of a member that `--explain` compares, with the cause of each status. */
function fields({ state, verdict, apiServer, service, ...member }: JudgedMember): ReportedField[] {
  return [
    { field: 'apiServer', to: apiServer.status, cause: apiServer.message },
    { field: 'apiEndpoint', to: state.apiEndpoint },
    { field: 'apiPort', to: String(state.apiPort) },
    { field: 'address', to: member.address },
    { field: 'relays', to: state.relays?.join(', ') ?? '' },
    ...LISTED_FIELDS.map(({ key }) => ({ field: key, to: state[key] })),
    { field: 'authServer', to: verdict.authServer.status, cause: verdict.authServer.message },
    { field: 'serviceMaintenance', to: service?.maintenance },
    { field: 'service', to: service?.status, cause: service?.message },
    { field: 'serviceUrl', to: service?.url },
    { field: 'problems', to: problemsText(verdict.problems) },
  ];
}

/** Summarises a member's problems, except for the kinds that already appear as a change of state or status. */
function problemsText(problems: readonly Problem[]): string {
  return problems
    .flatMap(({ kind, summary }) => (['certificate', 'policy', 'link', 'restart'].includes(kind) ? [summary] : []))
    .join(', ');
}

function stateText(member: JudgedMember): string {
  return `${shownState(member)}${member.orphaned === true ? ' (relays down)' : ''}`;
}
