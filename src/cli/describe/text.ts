import { X509Certificate } from 'node:crypto';
import { whyNoTunnels } from '../../memberlist/auth-server.ts';
import { CATEGORY_NAMES, categoryOf } from '../../memberlist/category.ts';
import { LISTED_FIELDS } from '../../memberlist/fields.ts';
import { linkSentences, pathText } from '../../memberlist/links.ts';
import { shownState } from '../../memberlist/member-state.ts';
import { policyStatusOf } from '../../memberlist/policy.ts';
import { timeLeftText } from '../../memberlist/problems.ts';
import { RECORD_MISSING } from '../../memberlist/readiness.ts';
import { firstOf, type Relays, shownAddress } from '../../memberlist/relays.ts';
import type { ListedEvent, ListedMember } from '../../remote/agent-api.ts';
import type { JudgedListedMember } from '../../remote/judged-list.ts';
import { eventLine, newest } from '../events/text.ts';
import type { Person } from '../members/roles.ts';
import { HEALTH_STYLES } from '../members/table.ts';
import { type Style, stateStyle, styled } from '../terminal/table.ts';
import { counted, visible } from '../terminal/text.ts';
import { dateTime, pastTime } from '../terminal/time.ts';

const MAX_EVENTS = 20;
/** Outbound members that the description of their relay names. */
const MAX_SERVED = 10;

type Fact = readonly [name: string, texts: readonly string[], style?: Style | undefined];

interface DescriptionOptions {
  /** Reference time for ages, in milliseconds since 1970. */
  readonly asOf: number;
  readonly color: boolean;
  /** Of the whole memberlist. */
  readonly relays: Relays;
  readonly person?: Person | undefined;
  readonly isOutdated?: boolean | undefined;
}

interface Status {
  readonly text: string;
  readonly style: Style;
}

/**
 * Describes a member in the layout of `kubectl describe`. The lines are safe to print.
 *
 * @param events about this member, oldest first
 */
export function descriptionLines(
  member: JudgedListedMember,
  events: readonly ListedEvent[],
  { asOf, color, relays, person, isOutdated }: DescriptionOptions,
): string[] {
  const { state, verdict } = member;
  const status = statusOf(member, relays, asOf);
  const labels = Object.entries(state.labels).map(([key, value]) => `${key}=${value}`);
  const facts: readonly Fact[] = [
    ['Name', [member.isLocal ? `${member.id} (the cluster of this agent)` : member.id], 'title'],
    ['Status', [status.text], status.style],
    ['Record', isOutdated === true ? [`outdated: ${RECORD_MISSING}`] : [], 'warning'],
    ['Problems', verdict.problems.map(({ message }) => message), HEALTH_STYLES[verdict.health]],
    ...(person === undefined ? [] : [['Your role', [roleText(member.id, person)]] as const]),
    ...listedFacts(member, true),
    ['API endpoint', [state.apiEndpoint || 'none']],
    ...ifPresent('TLS server name', state.tlsServerName),
    ['CA of API server', certificateTexts(state.certificateAuthority)],
    ['Sign-in server', [authServerText(member, asOf)]],
    ...(member.outbound === true ? [] : authFacts(member)),
    ...serviceFacts(member, asOf),
    ['Labels', labels.length > 0 ? labels : ['none']],
    ['Annotations', Object.entries(state.annotations ?? {}).map(([key, value]) => `${key}: ${value}`)],
    ...(member.outbound === true ? outboundFacts(member, relays) : reachableFacts(member, relays)),
    ...policyFacts(member),
    ['Verified', [member.verified === true ? 'yes, signed by the member' : 'no']],
    ['Certificate', [expiryText(member)]],
    ['Reachability', [reachabilityOf(member, relays)]],
    ['Path', [pathText(verdict.path)]],
    ['Broken links', linkSentences(verdict.brokenLinks).map(({ text }) => text)],
    ...ifPresent('Last error', member.lastError),
    ['Last seen', [pastTime(member.lastSeen, asOf)]],
    ...listedFacts(member, false),
  ];
  const widest = Math.max(...facts.map(([name]) => name.length + 1));
  const factLines = facts.flatMap(([name, texts, style]) =>
    texts.map((text, at) => `${(at === 0 ? `${name}:` : '').padEnd(widest)}  ${styled(visible(text), style, color)}`),
  );
  const eventLines = newest(events, MAX_EVENTS).map((event) => `  ${eventLine(event, color)}`);
  return [
    ...factLines,
    ...(eventLines.length > 0 ? ['Events:', ...eventLines] : [`${'Events:'.padEnd(widest)}  none`]),
  ];
}

function listedFacts({ state }: ListedMember, areProminent: boolean): readonly Fact[] {
  const fields = LISTED_FIELDS.filter(({ isProminent }) => isProminent === areProminent);
  return fields.map(({ key, label }) => [label, [state[key] ?? 'unknown']]);
}

function authFacts({ state }: ListedMember): readonly Fact[] {
  return [
    ['Auth port', [String(state.apiPort)]],
    ['Auth URL', [state.authUrl ?? 'none']],
    ...ifPresent('Public auth URL', state.authPublicUrl),
  ];
}

function roleText(id: string, { names, roles }: Person): string {
  const [name, role] = [names.get(id), roles.get(id)];
  if (role === undefined) return 'none: you are not signed in to this cluster';
  return name === undefined ? 'unknown: its sign-in server does not respond' : `${role}, as ${name}`;
}

function authServerText({ peerState, verdict }: JudgedListedMember, asOf: number): string {
  const { status, since, message } = verdict.authServer;
  if (status === 'NONE') return 'none';
  if (status === 'UNKNOWN') return peerState === 'DEAD' ? 'unknown' : 'unknown: nothing is published about it';
  const time = since === undefined ? '' : ` since ${pastTime(new Date(since).toISOString(), asOf)}`;
  return `${status}${time}${message === undefined ? '' : `: ${message}`}`;
}

function serviceFacts({ service, verdict: { serviceNote } }: JudgedListedMember, asOf: number): readonly Fact[] {
  if (service === undefined) return [];
  const { url, status, since, message } = service;
  const time = since === undefined ? '' : ` since ${pastTime(since, asOf)}`;
  const text = status === 'UNKNOWN' ? 'unknown' : `${status}${time}${message === undefined ? '' : `: ${message}`}`;
  return [['Service', [serviceNote?.text ?? text]], ...ifPresent('Service URL', url)];
}

function expiryText({
  certificateExpiresAt,
  verified,
  verdict: { certificateLeftMs = 0 },
}: JudgedListedMember): string {
  if (certificateExpiresAt === undefined) return verified === true ? 'expiry unknown' : 'none';
  const time = dateTime(new Date(certificateExpiresAt));
  return certificateLeftMs > 0 ? `valid until ${time}, for ${timeLeftText(certificateLeftMs)}` : `expired on ${time}`;
}

function policyFacts({ state, peerState, verdict: { policy } }: JudgedListedMember): readonly Fact[] {
  const status = policyStatusOf(state);
  if (status === undefined) return [];
  if (peerState === 'DEAD') return [['Policy', [`when last seen: ${status.text}`]]];
  const isBehind = policy.status === 'BEHIND';
  const text = isBehind && !status.isLagging ? `${status.text}, but ${policy.message}` : status.text;
  return [['Policy', [text], isBehind || status.isLagging ? 'warning' : undefined]];
}

function outboundFacts(member: JudgedListedMember, relays: Relays): readonly Fact[] {
  const { id, verdict } = member;
  const lacks = (traffic: string): Style | undefined =>
    verdict.brokenLinks.some((link) => link.traffic === traffic) ? 'warning' : undefined;
  return [
    ['Gossip', [relays.via(id)], lacks('gossip')],
    ['Tunnels', [tunnelsText(member, relays)], lacks('tunnels')],
  ];
}

function tunnelsText(member: JudgedListedMember, relays: Relays): string {
  if (member.state.tunnelRelays !== undefined) return relays.via(member.id, 'tunnels');
  return `${member.verdict.authServer.status === 'NONE' ? 'none' : 'no relay'}: ${whyNoTunnels(member)}`;
}

function reachableFacts({ id, address }: ListedMember, relays: Relays): readonly Fact[] {
  const served = relays.servedBy(id);
  const text = `${counted(served.length, 'outbound member')}: ${firstOf(served, MAX_SERVED)}`;
  return [
    ['Gossip address', [shownAddress(address)]],
    ...ifPresent('Relays for', served.length > 0 ? text : undefined),
  ];
}

/** The status of the whole cluster: that of its agent, else of its API server, else its other problems. */
function statusOf(member: JudgedListedMember, relays: Relays, asOf: number): Status {
  const state = shownState(member);
  const { status, since = member.since, message } = member.apiServer;
  const style = stateStyle(state);
  const at = (word: string, time: string | undefined): string =>
    time === undefined ? '' : ` ${word} ${pastTime(time, asOf)}`;
  const agentSince = at('since', member.since);
  if (state === 'LEFT') return { text: `left the mesh${at('on', member.since)}`, style };
  const reason = relays.orphanReason(member.id);
  if (reason !== undefined) return { text: `${state}${agentSince}: ${reason}; it may well be running`, style };
  if (state === 'DEAD') return { text: `agent DEAD${agentSince}`, style };
  if (state === 'SUSPECTED_DEAD') return { text: `agent SUSPECTED_DEAD${agentSince}`, style };
  if (status === 'UNKNOWN' && message !== undefined) {
    return { text: `agent healthy${agentSince}; API server unknown: ${message}`, style: 'warning' };
  }
  const { health, problems } = member.verdict;
  if (health !== 'HEALTHY' && (status === 'UNKNOWN' || status === 'READY')) {
    return { text: `${health}: ${problems.map(({ summary }) => summary).join(', ')}`, style: HEALTH_STYLES[health] };
  }
  const category = categoryOf(member);
  if (category !== health)
    return { text: `service ${CATEGORY_NAMES[category]}; agent alive${agentSince}`, style: 'warning' };
  if (status === 'UNKNOWN') return { text: `healthy${agentSince}; its API server is not checked`, style };
  if (status === 'READY') {
    const both = Date.parse(since ?? '') > Date.parse(member.since ?? '') ? since : member.since;
    return { text: `healthy${at('since', both)}`, style };
  }
  const problem = status === 'UNREACHABLE' ? 'unreachable' : 'not ready';
  const why = message === undefined ? '' : `: ${message}`;
  return { text: `API server ${problem}${at('since', since)}${why}`, style: 'bad' };
}

function reachabilityOf(member: ListedMember, relays: Relays): string {
  const { id, isLocal, peerState, reachability, outbound, unreachable } = member;
  if (outbound === true) return 'outbound: it only dials out';
  if (isLocal) return 'direct';
  if (peerState === 'DEAD' || unreachable === true) return 'none';
  if (relays.isBeyondOwnRelays(id)) return 'through the relays of this agent';
  return reachability === 'indirect' ? 'indirect: only other members reach it' : (reachability ?? 'unknown');
}

/** Subject and expiry of each certificate. */
export function certificateTexts(pem: string | undefined): readonly string[] {
  return pem?.match(/-----BEGIN[^]+?-----END CERTIFICATE-----/g)?.map(certificateText) ?? ['none'];
}

function certificateText(pem: string): string {
  try {
    const { subject, validTo } = new X509Certificate(pem);
    return `${subject.replaceAll('\n', ', ')}; valid until ${dateTime(new Date(validTo))}`;
  } catch {
    return 'not a valid certificate';
  }
}

function ifPresent(name: string, value: string | undefined): readonly Fact[] {
  return value === undefined ? [] : [[name, [value]]];
}
