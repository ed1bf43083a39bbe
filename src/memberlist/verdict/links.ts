import { firstOf } from '../../base/text.ts';
import type { MemberFacts } from './member-facts.ts';
import type { NamedRelay, Relays, Traffic } from './relays.ts';
import type { BrokenLink, Path, Problem } from './verdict.ts';

/** The most members that one sentence names. */
const MAX_NAMED = 5;

const LINK_NAMES: Readonly<Record<Traffic, string>> = { gossip: 'gossip link', tunnels: 'control link' };

const TROUBLES: Readonly<Record<NonNullable<NamedRelay['trouble']>, string>> = {
  down: 'the relay is down',
  suspected: 'the relay does not respond',
  left: 'the relay was shut down',
  'no longer relays': 'that member no longer relays',
  'not listed': 'the relay is not in the memberlist',
};

/** Returns the path on which the local member's gossip reaches another member. */
export function pathOf(member: MemberFacts, local: MemberFacts | undefined, relays: Relays): Path {
  const { id, isLocal, peerState, outbound, orphaned, reachability, via } = member;
  if (isLocal) return { kind: 'local' };
  if (peerState === 'DEAD' || orphaned === true || member.unreachable === true) return { kind: 'none' };
  if (outbound === true) return { kind: 'relay', via: relays.working(id) };
  if (local !== undefined && relays.isBeyondOwnRelays(id)) return { kind: 'relay', via: relays.working(local.id) };
  if (reachability !== 'indirect') return { kind: peerState === 'HEALTHY' ? 'direct' : 'none' };
  return via === undefined ? { kind: 'indirect' } : { kind: 'indirect', via: [via] };
}

/** Returns a text such as `direct`, `via hub` or `relay prod-eu, prod-us`. */
export function pathText({ kind, via = [] }: Path): string {
  return via.length === 0 ? kind : `${kind === 'relay' ? 'relay' : 'via'} ${via.join(', ')}`;
}

/**
 * Returns the link from the local member to another one, if it is broken. Links between two other members are not
 * gossiped, so they are unknown.
 */
export function ownLinks(member: MemberFacts, from: string, { kind, via = [] }: Path): readonly BrokenLink[] {
  if (kind !== 'indirect' && member.unreachable !== true) return [];
  const severity = kind === 'indirect' ? 'info' : 'warning';
  return [{ from, to: member.id, traffic: 'gossip', via, reason: member.lastError, severity }];
}

/**
 * Whether a link comes from {@link ownLinks}, and so is not a problem of a member. The others come from
 * {@link missingLinks}, and are errors if they have no detour.
 */
export function isOwnLink({ severity, via }: BrokenLink): boolean {
  return severity === 'info' || (severity === 'warning' && via.length === 0);
}

/** The links to relays that an outbound member lacks. */
export function missingLinks(
  { id: from, orphaned }: MemberFacts,
  relays: Relays,
  traffic: Traffic,
): readonly BrokenLink[] {
  const via = relays.working(from, traffic);
  if (via.length > 0 && !relays.lacksRelay(from, traffic)) return [];
  const link = { from, traffic, via, severity: via.length === 0 ? 'error' : 'warning' } as const;
  const broken = relays
    .namedBy(from, traffic)
    .flatMap(({ id: to, trouble }) => (trouble === undefined ? [] : [{ ...link, to, reason: TROUBLES[trouble] }]));
  if (broken.length > 0) return broken;
  const isOffered = orphaned === true || relays.wanted(traffic) > 0;
  return [isOffered ? link : { ...link, reason: `no member relays ${traffic}` }];
}

/** Returns the problem of an outbound member, given its {@link missingLinks} for one kind of traffic. */
export function linkProblem([link]: readonly BrokenLink[]): Problem | undefined {
  if (link === undefined) return undefined;
  const name = LINK_NAMES[link.traffic];
  if (link.via.length > 0) {
    const message = `it has a ${name} to ${link.via.join(', ')} only, and is cut off if that relay fails`;
    return { kind: 'link', severity: 'warning', summary: `one ${name} only`, message };
  }
  const effect = link.traffic === 'tunnels' ? 'nobody can sign in to it' : 'it is cut off';
  return { kind: 'link', severity: 'error', summary: `no ${name}`, message: `it has no ${name}, so ${effect}` };
}

interface LinkSentence {
  readonly severity: BrokenLink['severity'];
  /** The text has no full stop. It may contain text of members. */
  readonly text: string;
}

/**
 * Names broken links, the worst first. Those with the same cause and detour share a sentence, so a spoke has one for
 * all other spokes.
 */
export function linkSentences(links: readonly BrokenLink[]): readonly LinkSentence[] {
  const groups = new Map<string, { readonly link: BrokenLink; readonly members: string[]; reasons: Set<string> }>();
  for (const link of links) {
    const { from, to = '', traffic, via, severity, reason } = link;
    // The key of an own link leaves out the reason, because the error of a call may name the address, which would give
    // each member its own sentence.
    const key = JSON.stringify(isOwnLink(link) ? [from, via, severity] : [to, traffic, via, reason]);
    const group = groups.getOrInsert(key, { link, members: [], reasons: new Set() });
    group.members.push(isOwnLink(link) ? to : from);
    if (reason !== undefined) group.reasons.add(reason);
  }
  const sentences = [...groups.values()].map(({ link, members, reasons }) => ({
    severity: link.severity,
    text: sentenceOf(link, members, causeText(reasons)),
  }));
  return (['error', 'warning', 'info'] as const).flatMap((one) => sentences.filter(({ severity }) => severity === one));
}

/** Returns the first of the causes in parentheses, with a leading space. The text is empty if there is no cause. */
export function causeText([cause, other]: ReadonlySet<string>): string {
  const flat = cause?.replace(/ \(([^()]*)\)$/, ': $1');
  return flat === undefined ? '' : ` (${other === undefined ? '' : 'for example: '}${flat})`;
}

function sentenceOf(link: BrokenLink, members: readonly string[], cause: string): string {
  const { from, to, traffic, via, severity } = link;
  const names = firstOf(members, MAX_NAMED);
  if (severity === 'info') return `${from} reaches ${names} only through ${via.join(', ') || 'others'}${cause}`;
  if (isOwnLink(link)) return `${from} hears from ${names}, but cannot connect back${cause}`;
  const subject = `${names} ${members.length === 1 ? 'has' : 'have'} no ${LINK_NAMES[traffic]}`;
  if (via.length === 0) return `${subject} to ${to ?? 'any relay'}${cause}`;
  return `${subject} to ${to ?? 'a second relay'}${cause}, only to ${via.join(', ')}`;
}
