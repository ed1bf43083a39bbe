import { X509Certificate } from 'node:crypto';
import { LISTED_FIELDS } from '../../base/member-fields.ts';
import { pemBlocks } from '../../base/pem.ts';
import { messageBeyondCause } from '../../base/service-causes.ts';
import { firstOf } from '../../base/text.ts';
import { type FirstServers, firstServerLines } from '../../memberlist/json/first-server-text.ts';
import { type MemberOutages, ongoingOutage, outageLines } from '../../memberlist/json/outage-text.ts';
import { RECORD_MISSING } from '../../memberlist/port/readiness.ts';
import { AS_LAST_RESORT } from '../../memberlist/services/last-resort.ts';
import type { ServerFacts } from '../../memberlist/verdict/api-server.ts';
import { whyNoTunnels } from '../../memberlist/verdict/auth-server.ts';
import { portTitle, showsPolicy, usesKubernetes, usesSignIn } from '../../memberlist/verdict/features.ts';
import { linkSentences, pathText } from '../../memberlist/verdict/links.ts';
import type { JudgedMember } from '../../memberlist/verdict/member-facts.ts';
import { agentText, shownState } from '../../memberlist/verdict/member-state.ts';
import { policyStatusOf } from '../../memberlist/verdict/policy.ts';
import { timeLeftText } from '../../memberlist/verdict/problems.ts';
import { type Relays, shownAddress } from '../../memberlist/verdict/relays.ts';
import { type Style, styled } from '../../platform/observability/colors.ts';
import type { ListedEvent } from '../../remote/agent-api.ts';
import type { Person } from '../../sign-in/entry/reader.ts';
import { eventLine, narratedLines, newest } from '../events/text.ts';
import { HEALTH_STYLES } from '../members/table.ts';
import { stateStyle } from '../terminal/table.ts';
import { counted, visible } from '../terminal/text.ts';
import { pastTime, zonedTime } from '../terminal/time.ts';

const MAX_EVENTS = 20;
const MAX_OUTAGES = 5;
const MAX_FIRST_SERVERS = 10;
/** How many outbound members the description of their relay names at most. */
const MAX_SERVED = 10;

type Fact = readonly [name: string, texts: readonly string[], style?: Style | undefined];

export interface DescriptionOptions {
  /** Reference time for ages, in milliseconds since 1970. */
  readonly asOf: number;
  readonly color: boolean;
  /**
   * Whether the output is a terminal, where related events are merged. A pipe gets one line per event, in the wording
   * that scripts rely on.
   */
  readonly terminal?: boolean;
  /** The relays of the whole memberlist. */
  readonly relays: Relays;
  readonly person?: Person | undefined;
  readonly isOutdated?: boolean | undefined;
  /** Whether clients get the member's server as a last resort. */
  readonly isLastResort?: boolean;
  readonly history?: MemberOutages | undefined;
  readonly firstServers?: FirstServers | undefined;
}

/**
 * Describes a member in the layout of `kubectl describe`. The lines are safe to print.
 *
 * @param events the events about this member, oldest first
 */
export function descriptionLines(
  member: JudgedMember,
  events: readonly ListedEvent[],
  {
    asOf,
    color,
    terminal = false,
    relays,
    person,
    isOutdated,
    isLastResort,
    history,
    firstServers,
  }: DescriptionOptions,
): string[] {
  const { state, verdict } = member;
  const health = member.verdict.category;
  const outSince = ongoingOutage(verdict.category, history?.outages)?.start;
  const since = (at?: string | number): string => (at === undefined ? '' : ` since ${pastTime(at, asOf)}`);
  const isAgentOut = outSince !== undefined && member.peerState !== 'HEALTHY';
  const agent = agentText(member, terminal) + since(isAgentOut ? undefined : member.since);
  const labels = Object.entries(state.labels).map(([key, value]) => `${key}=${value}`);
  const facts: readonly Fact[] = [
    ['Name', [member.isLocal ? `${member.id} (the cluster of this agent)` : member.id], 'title'],
    [
      'Health',
      [health + (outSince === undefined ? '' : `${terminal ? '' : ', out'}${since(outSince)}`)],
      HEALTH_STYLES[health],
    ],
    ['Problems', verdict.problems.map(({ message }) => message), HEALTH_STYLES[health]],
    ['Warning', isOutdated === true ? [`this entry is outdated: ${RECORD_MISSING}`] : [], 'warning'],
    ['Agent', [agent], stateStyle(shownState(member))],
    ...ifPresent('Last error', member.lastError),
    ...serviceFacts(member, verdict.serviceNote?.text, asOf, outSince === undefined),
    [
      'Clients',
      isLastResort === true ? [`get this server ${AS_LAST_RESORT}`] : behindTexts(member, firstServers),
      'warning',
    ],
    ...(person === undefined ? [] : [['Your role', [roleText(member.id, person)]] as const]),
    ...listedFacts(member, true),
    ...(usesKubernetes(state, member.apiServer) ? kubernetesFacts(member, asOf) : []),
    ...authFacts(member, asOf),
    ['Labels', labels.length > 0 ? labels : ['none']],
    ['Annotations', Object.entries(state.annotations ?? {}).map(([key, value]) => `${key}: ${value}`)],
    ...(member.outbound === true ? outboundFacts(member, relays) : reachableFacts(member, relays)),
    ...(showsPolicy(member) ? policyFacts(member) : []),
    ['Verified', [member.verified === true ? 'yes, signed by the member' : 'no']],
    ['Certificate', [expiryText(member, asOf)]],
    ['Path', [pathText(verdict.path)]],
    ['Broken links', linkSentences(verdict.brokenLinks).map(({ text }) => text)],
    ['Last seen', [pastTime(member.lastSeen, asOf)]],
    ...listedFacts(member, false),
    ['First server', firstServers === undefined || member.service === undefined ? [] : firstServerTexts(firstServers)],
    ['Outages', history === undefined ? [] : outageTexts(history)],
  ];
  const widest = Math.max(...facts.map(([name]) => name.length + 1));
  const factLines = facts.flatMap(([name, texts, style]) =>
    texts.map((text, at) => `${(at === 0 ? `${name}:` : '').padEnd(widest)}  ${styled(visible(text), style, color)}`),
  );
  const told = terminal ? narratedLines(events, color) : events.map((event) => eventLine(event, color));
  const eventLines = newest(told, MAX_EVENTS).map((line) => `  ${line}`);
  return [
    ...factLines,
    ...(eventLines.length > 0 ? ['Events:', ...eventLines] : [`${'Events:'.padEnd(widest)}  none`]),
  ];
}

function outageTexts(history: MemberOutages): readonly string[] {
  const lines = outageLines(history).map(
    ({ start, length, name, cause }) => `${zonedTime(new Date(start))}  ${name} (${length}): ${cause}`,
  );
  const total = history.outages.reduce((sum, { count }) => sum + count, 0);
  const seen = `${total === 0 ? 'none' : total} seen by this agent since ${zonedTime(new Date(history.since))}`;
  return [
    lines.length > MAX_OUTAGES ? `${seen}; the latest entries (-o json has all):` : seen,
    ...lines.slice(-MAX_OUTAGES),
  ];
}

function firstServerTexts(history: FirstServers): readonly string[] {
  const lines = firstServerLines(history).map(({ start, end, length, name, remark, cause }) => {
    const until = end === undefined ? '' : `, until ${zonedTime(new Date(end))}`;
    return `${zonedTime(new Date(start))}  ${name}${remark} (${length}${until}): ${cause}`;
  });
  const seen = `whom clients got from this agent since ${zonedTime(new Date(history.since))}`;
  return [
    lines.length > MAX_FIRST_SERVERS ? `${seen}; the latest entries (-o json has all):` : seen,
    ...lines.slice(-MAX_FIRST_SERVERS),
  ];
}

/** Says whom clients get while a member is held back or listed last. */
function behindTexts({ id, listing }: JudgedMember, history: FirstServers | undefined): readonly string[] {
  const first = history?.periods.find(({ end }) => end === undefined)?.server;
  if (first === undefined || (listing !== 'heldBack' && listing !== 'last')) return [];
  return [first === id ? 'get this server first, because there is no better one' : `get ${first} first`];
}

function listedFacts({ state }: JudgedMember, areProminent: boolean): readonly Fact[] {
  const fields = LISTED_FIELDS.filter(({ isProminent }) => isProminent === areProminent);
  return fields.flatMap(({ key, label }) => ifPresent(label, state[key]));
}

function kubernetesFacts({ state, apiServer }: JudgedMember, asOf: number): readonly Fact[] {
  return [
    ['API server', [statusText(apiServer, asOf)]],
    ['API endpoint', [state.apiEndpoint || 'none']],
    ...ifPresent('TLS server name', state.tlsServerName),
    ['CA of API server', certificateTexts(state.certificateAuthority)],
  ];
}

function authFacts(member: JudgedMember, asOf: number): readonly Fact[] {
  const { state, verdict, outbound } = member;
  const server: Fact = ['Sign-in server', usesSignIn(member) ? [statusText(verdict.authServer, asOf)] : []];
  const title = portTitle(state.apiPort, usesSignIn(member));
  if (outbound === true || title === undefined) return [server];
  return [
    server,
    [title, [String(state.apiPort)]],
    ...ifPresent('Sign-in URL', state.authUrl),
    ...ifPresent('Public sign-in URL', state.authPublicUrl),
  ];
}

function roleText(id: string, { names, roles }: Person): string {
  const name = names.get(id);
  const role = roles.get(id);
  if (role === undefined) return 'none: you are not signed in to this cluster';
  return name === undefined ? 'unknown: its sign-in server does not respond' : `${role}, as ${name}`;
}

function statusText({ status, since, message }: ServerFacts<string>, asOf: number): string {
  const time = since === undefined ? '' : ` since ${pastTime(since, asOf)}`;
  return `${status}${time}${message === undefined ? '' : ` (${message})`}`;
}

function serviceFacts(
  { service }: JudgedMember,
  note: string | undefined,
  asOf: number,
  hasTime: boolean,
): readonly Fact[] {
  if (service === undefined) return [];
  // Say "failing since", because the time is when the first check failed, which is before the status changed.
  const status = statusText(hasTime ? service : { ...service, since: undefined }, asOf).replace(
    /^(NOT_READY|UNREACHABLE) since/,
    '$1, failing since',
  );
  const text = note === undefined ? status : `${service.status}, ${note}`;
  const lastCheck = note === undefined ? undefined : messageBeyondCause(service);
  return [['Service', [text]], ...ifPresent('Last check', lastCheck), ...ifPresent('Service URL', service.url)];
}

function expiryText({ certificateExpiresAt, verified }: JudgedMember, asOf: number): string {
  if (certificateExpiresAt === undefined) return verified === true ? 'expiry unknown' : 'none';
  const time = zonedTime(new Date(certificateExpiresAt));
  const leftMs = certificateExpiresAt - asOf;
  return leftMs > 0 ? `valid until ${time} (${timeLeftText(leftMs)} left)` : `expired on ${time}`;
}

function policyFacts({ state, peerState, verdict: { policy } }: JudgedMember): readonly Fact[] {
  const status = policyStatusOf(state);
  if (status === undefined) return [];
  if (peerState === 'DEAD') return [['Policy', [`when last seen: ${status.text}`]]];
  const isBehind = policy.status === 'BEHIND';
  const text = isBehind && !status.isLagging ? `${status.text}, but ${policy.message}` : status.text;
  return [['Policy', [text], isBehind || status.isLagging ? 'warning' : undefined]];
}

function outboundFacts(member: JudgedMember, relays: Relays): readonly Fact[] {
  const { id, state, verdict } = member;
  const tunnels = state.tunnelRelays === undefined ? `no relay: ${whyNoTunnels(member)}` : relays.via(id, 'tunnels');
  const lacks = (traffic: string): Style | undefined =>
    verdict.brokenLinks.some((link) => link.traffic === traffic) ? 'warning' : undefined;
  return [
    ['Gossip', [`outbound, ${relays.via(id)}`], lacks('gossip')],
    ['Tunnels', usesSignIn(member) ? [tunnels] : [], lacks('tunnels')],
  ];
}

function reachableFacts({ id, address }: JudgedMember, relays: Relays): readonly Fact[] {
  const served = relays.servedBy(id);
  const text = `${counted(served.length, 'outbound member')}: ${firstOf(served, MAX_SERVED)}`;
  return [
    ['Gossip address', [shownAddress(address)]],
    ...ifPresent('Relays for', served.length > 0 ? text : undefined),
  ];
}

/** Returns a line with the subject and the expiry of each certificate in a PEM text. */
export function certificateTexts(pem: string | undefined): readonly string[] {
  const blocks = pemBlocks(pem ?? '', 'CERTIFICATE');
  return blocks.length === 0 ? ['none'] : blocks.map(certificateText);
}

function certificateText(pem: string): string {
  try {
    const { subject, validTo } = new X509Certificate(pem);
    return `${subject.replaceAll('\n', ', ')}; valid until ${zonedTime(new Date(validTo))}`;
  } catch {
    return 'not a valid certificate';
  }
}

function ifPresent(name: string, value: string | undefined): readonly Fact[] {
  return value === undefined ? [] : [[name, [value]]];
}
