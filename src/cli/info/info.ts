import { ok } from '../../base/result.ts';
import { RECORD_MISSING, STALLED } from '../../memberlist/port/readiness.ts';
import { authServerPresence } from '../../memberlist/verdict/auth-server.ts';
import { portTitle, usesKubernetes } from '../../memberlist/verdict/features.ts';
import { listingInJson } from '../../memberlist/verdict/listing.ts';
import { agentText } from '../../memberlist/verdict/member-state.ts';
import { policyStatusOf } from '../../memberlist/verdict/policy.ts';
import { Relays, shownAddress } from '../../memberlist/verdict/relays.ts';
import { type ServiceNote, serviceNoteOf } from '../../memberlist/verdict/service.ts';
import { type Style, styled } from '../../platform/observability/colors.ts';
import type { ExitCode } from '../../platform/process/exit-code.ts';
import { fetchInfo, fetchMemberlist, type NodeInfo } from '../../remote/agent-api.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import { labelsText } from '../members/table.ts';
import { type OutputFlags, runOnNode } from '../node-command.ts';
import { documentText } from '../terminal/document.ts';
import { parseOutput } from '../terminal/flags.ts';
import { asLines, counted, visible } from '../terminal/text.ts';
import { pastTime } from '../terminal/time.ts';

/** `muster info`: prints what a node reports about itself. */
export async function runInfo(flags: OutputFlags): Promise<ExitCode> {
  const checks = { form: parseOutput(flags.output, ['text', 'json', 'yaml']) };
  return runOnNode('muster info', flags, checks, async (node, { form }, { color, terminal }) => {
    const answer = await fetchInfo(node);
    if (!answer.ok) return answer;
    const { value, raw, asOf } = answer.value;
    if (form !== 'text') return ok(documentText(raw, form));
    const hasRole = isOutboundAddress(value.gossipAddress) || value.state.relaysGossip === true;
    const list = hasRole ? await fetchMemberlist(node) : ok({ members: [] });
    if (!list.ok) return list;
    return ok(asLines(infoLines(value, { asOf, color, terminal, relays: new Relays(list.value.members) })));
  });
}

interface InfoTextOptions {
  /** Reference time for ages, in milliseconds since 1970. */
  readonly asOf: number;
  readonly color: boolean;
  readonly terminal?: boolean;
  /** The relays of the memberlist. By default there are none. */
  readonly relays?: Relays;
}

type Fact = readonly [name: string, text: string, style?: Style | undefined];

const REASONS: Readonly<Record<string, string>> = {
  leaving: 'it is leaving its mesh, or has left it',
  not_listening: 'its gossip server is not listening yet',
  first_round_pending: 'it has not contacted the addresses to join yet',
};

/** The node's status, one line per property, safe to print. */
export function infoLines(info: NodeInfo, options: InfoTextOptions): string[] {
  const { asOf, color, terminal = false, relays = new Relays([]) } = options;
  const { state, software, startedAt } = info;
  const isOutbound = isOutboundAddress(info.gossipAddress);
  const policy = policyStatusOf(state);
  const note = ownServiceNote(info);
  const cause = note?.kind === 'unusable' ? { message: note.text } : {};
  const hasSignIn = authServerPresence({ ...info, outbound: isOutbound }) !== 'none';
  const port = isOutbound ? undefined : portTitle(state.apiPort, hasSignIn);
  const showsPolicy = policy !== undefined && (hasSignIn || policy.isLagging);
  const facts: readonly Fact[] = [
    ['name', info.id, 'title'],
    ['mesh', info.mesh],
    readinessFact(info),
    ...troubles(info),
    ['agents', membersText(info.members, terminal)],
    ...(isOutbound ? outboundFacts(info, relays, hasSignIn) : reachableFacts(info, relays)),
    ['http', info.httpAddress ?? 'none'],
    ...(info.service === undefined ? [] : [serverFact('service', { ...info.service, ...cause })]),
    ...(info.serviceMaintenance === undefined ? [] : [['maintenance', info.serviceMaintenance] as const]),
    ...(info.service?.url === undefined ? [] : [['service URL', info.service.url] as const]),
    ...(state.apiEndpoint === '' ? [] : [['API endpoint', state.apiEndpoint] as const]),
    ...(usesKubernetes(state, info.apiServer) ? [serverFact('API server', info.apiServer)] : []),
    ...(state.kubernetesVersion === undefined ? [] : [['Kubernetes', state.kubernetesVersion] as const]),
    ...authServerFacts(info.authServer),
    ...(port === undefined ? [] : [[port.toLowerCase(), String(state.apiPort)] as const]),
    ['labels', labelsText(state.labels) || 'none'],
    ...(showsPolicy ? [['policy', policy.text, policy.isLagging ? 'warning' : undefined] as const] : []),
    ['started', pastTime(startedAt, asOf)],
    ['software', `Muster ${software.muster}, Node.js ${software.node}`],
  ];
  const widest = Math.max(...facts.map(([name]) => name.length));
  return facts.map(([name, text, style]) => `${name.padEnd(widest)}   ${styled(visible(text), style, color)}`);
}

export function ownServiceNote(info: NodeInfo): ServiceNote | undefined {
  const { state, service, serviceMaintenance: maintenance } = info;
  const listing = listingInJson({ service });
  return serviceNoteOf({ peerState: 'HEALTHY', listing, state, service: service && { ...service, maintenance } });
}

function outboundFacts({ id }: NodeInfo, relays: Relays, hasSignIn: boolean): readonly Fact[] {
  return [
    ['gossip', `outbound, ${relays.via(id)}`, relays.lacksRelay(id) ? 'warning' : undefined],
    ...(hasSignIn ? [['tunnels', relays.via(id, 'tunnels')] as const] : []),
  ];
}

function reachableFacts({ id, gossipAddress }: NodeInfo, relays: Relays): readonly Fact[] {
  const served = relays.servedBy(id).length;
  return [
    ['gossip', gossipAddress],
    ...(served === 0 ? [] : [['relays for', counted(served, 'outbound member')] as const]),
  ];
}

function readinessFact({ readiness: { status, reason } }: NodeInfo): readonly [string, string, Style] {
  return status === 'ready' ? ['ready', 'yes', 'good'] : ['ready', `no${unreadyCause(reason)}`, 'bad'];
}

/** Returns the reason why an agent is not ready, preceded by a colon, or an empty text if the agent gives no reason. */
export function unreadyCause(reason = ''): string {
  return reason && `: ${Object.hasOwn(REASONS, reason) ? REASONS[reason] : reason}`;
}

function authServerFacts(authServer: NodeInfo['authServer']): readonly Fact[] {
  if (authServer === undefined || authServer.status === 'NONE') return [];
  return [serverFact('sign-in server', { ...authServer, status: authServer.status })];
}

function serverFact(name: string, { status, message }: NodeInfo['apiServer']): Fact {
  const unknown = message === undefined ? 'faint' : 'warning';
  const style = { READY: 'good', UNKNOWN: unknown, NOT_READY: 'bad', UNREACHABLE: 'bad' } as const;
  return [name, message === undefined ? status : `${status}: ${message}`, style[status]];
}

/**
 * Returns the agent's conditions that need attention, each as name, text and style. The text is untrusted.
 * docs/operate/troubleshooting.md says what to do about each condition.
 */
export function troubles({ readiness }: NodeInfo): readonly (readonly [string, string, Style])[] {
  const {
    isolated = false,
    stalled = false,
    outdatedIds = [],
    waitingFor = [],
    duplicateIds = [],
    warnings = [],
  } = readiness;
  return [
    ...(isolated
      ? [['isolated', 'this agent cannot reach any other, so its list may be outdated', 'bad'] as const]
      : []),
    ...(stalled ? [['stalled', STALLED, 'bad'] as const] : []),
    ...outdatedIds.map((id) => ['outdated', `${id}: ${RECORD_MISSING}`, 'warning'] as const),
    ...(waitingFor.length > 0 ? [['waiting for', waitingFor.join(', '), 'warning'] as const] : []),
    ...duplicateIds.map(({ id, addresses }) => {
      const text = `two agents use the id ${id}, at ${addresses.map(shownAddress).join(' and ')}: give one of them another --node-id, or its own invitation`;
      return ['duplicate id', text, 'bad'] as const;
    }),
    ...warnings.map((warning) => ['warning', warning, 'bad'] as const),
  ];
}

/** Counts the members by state, such as `3 HEALTHY, 1 DEAD; 1 reachable only through others`. */
function membersText({ indirect, healthy, suspected, dead, left }: NodeInfo['members'], terminal: boolean): string {
  const stopped = agentText({ peerState: 'DEAD', left: true }, terminal);
  const counts = { HEALTHY: healthy, SUSPECTED_DEAD: suspected, DEAD: dead, [stopped]: left };
  const parts = Object.entries(counts).flatMap(([name, count]) => (count > 0 ? [`${count} ${name}`] : []));
  return `${parts.join(', ')}${indirect > 0 ? `; ${indirect} reachable only through others` : ''}`;
}
