import { LISTED_FIELDS } from '../../fleet/fields.ts';
import { shownState } from '../../fleet/member-state.ts';
import { shownAddress } from '../../fleet/relays.ts';
import type { Problem } from '../../fleet/verdict.ts';
import type { JudgedListedMember } from '../../remote/agent/judged-list.ts';
import { visible } from '../../terminal/text.ts';
import { labelsText } from './table.ts';

/**
 * The differences between two memberlists, one line per change, safe to print: `prod-eu HEALTHY -> SUSPECTED_DEAD`. Changes of `lastSeen`
 * and of the version are ignored.
 *
 * @param before the previous list; empty at the beginning, so that every member is reported once
 */
export function memberChanges(before: readonly JudgedListedMember[], after: readonly JudgedListedMember[]): string[] {
  const known = new Map(before.map((member) => [member.id, member]));
  const lines: string[] = [];
  for (const member of after) {
    const previous = known.get(member.id);
    known.delete(member.id);
    if (previous === undefined) lines.push(`${member.id} listed ${stateText(member)}`);
    else lines.push(...changesOf(previous, member));
  }
  for (const gone of known.values()) lines.push(`${gone.id} no longer listed, was ${shownState(gone)}`);
  return lines.map(visible);
}

function changesOf(before: JudgedListedMember, after: JudgedListedMember): string[] {
  const previous = facts(before);
  return facts(after).flatMap(([name, value], at) => {
    const old = previous[at]?.[1];
    return old === value ? [] : [`${after.id} ${name}${shown(old)} -> ${shown(value)}`];
  });
}

/** The properties of a member that are compared, each with its prefix in the output. */
function facts(member: JudgedListedMember): [string, string][] {
  const { apiEndpoint, apiPort, labels, relays = [] } = member.state;
  const { authServer, problems } = member.verdict;
  return [
    ['', stateText(member)],
    ['API server ', member.apiServer.status],
    ['API endpoint ', apiEndpoint],
    ['auth port ', String(apiPort)],
    ['labels ', labelsText(labels)],
    ['address ', shownAddress(member.address)],
    ['relays ', relays.join(',')],
    ...LISTED_FIELDS.map(({ key, title }): [string, string] => [`${title} `, member.state[key] ?? '']),
    ['auth server ', authServer.status],
    ['problems ', problemsText(problems)],
  ];
}

/** Leaves out the problems that another line reports. */
function problemsText(problems: readonly Problem[]): string {
  return problems
    .flatMap(({ kind, summary }) => (['certificate', 'policy', 'link'].includes(kind) ? [summary] : []))
    .join(', ');
}

function stateText(member: JudgedListedMember): string {
  return `${shownState(member)}${member.orphaned === true ? ' (relays down)' : ''}`;
}

function shown(value: string | undefined): string {
  return value === undefined || value === '' ? 'none' : value;
}
