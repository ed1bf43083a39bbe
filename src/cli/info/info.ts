import { ok } from '../../base/result.ts';
import { policyStatusOf } from '../../memberlist/policy.ts';
import { RECORD_MISSING, STALLED } from '../../memberlist/readiness.ts';
import { Relays, shownAddress } from '../../memberlist/relays.ts';
import { type ServiceNote, serviceNoteOf } from '../../memberlist/service.ts';
import type { ExitCode } from '../../platform/process/exit-code.ts';
import { fetchInfo, fetchMemberlist, type NodeInfo } from '../../remote/agent-api.ts';
import { isOutboundAddress } from '../../store/outbound-address.ts';
import { labelsText } from '../members/table.ts';
import { type OutputFlags, runOnNode } from '../node-command.ts';
import { documentText } from '../terminal/document.ts';
import { parseOutput } from '../terminal/flags.ts';
import { type Style, styled } from '../terminal/table.ts';
import { asLines, counted, visible } from '../terminal/text.ts';
import { pastTime } from '../terminal/time.ts';

/** `muster info`: prints what a node reports about itself. */
export async function runInfo(flags: OutputFlags): Promise<ExitCode> {
  const checks = { form: parseOutput(flags.output, ['text', 'json', 'yaml']) };
  return runOnNode('muster info', flags, checks, async (node, { form }, { color }) => {
    const answer = await fetchInfo(node);
    if (!answer.ok) return answer;
    const { value, raw, asOf } = answer.value;
    if (form !== 'text') return ok(documentText(raw, form));
    const hasRole = isOutboundAddress(value.gossipAddress) || value.state.relaysGossip === true;
    const list = hasRole ? await fetchMemberlist(node) : ok({ members: [] });
    if (!list.ok) return list;
    return ok(asLines(infoLines(value, { asOf, color, relays: new Relays(list.value.members) })));
  });
}

interface InfoTextOptions {
  /** Reference time for ages, in milliseconds since 1970. */
  readonly asOf: number;
  readonly color: boolean;
  /** Of the memberlist. Default: of none. */
  readonly relays?: Relays;
}

type Fact = readonly [name: string, text: string, style?: Style | undefined];

const REASONS: Readonly<Record<string, string>> = {
  leaving: 'it is leaving its mesh, or has left it',
  not_listening: 'its gossip server does not listen yet',
  first_round_pending: 'it has not contacted its bootstrap addresses yet',
};

/** The node's status, one line per property, safe to print. */
export function infoLines(info: NodeInfo, { asOf, color, relays = new Relays([]) }: InfoTextOptions): string[] {
  const { state, software, startedAt } = info;
  const isOutbound = isOutboundAddress(info.gossipAddress);
  const policy = policyStatusOf(state);
  const note = ownServiceNote(info);
  const cause = note?.kind === 'unusable' ? { message: note.text } : {};
  const facts: readonly Fact[] = [
    ['node', info.id, 'title'],
    ['mesh', info.mesh],
    readinessFact(info),
    ...troubles(info),
    ['members', membersText(info.members)],
    ...(isOutbound ? outboundFacts(info, relays) : reachableFacts(info, relays)),
    ['http', info.httpAddress ?? 'none'],
    ['API endpoint', state.apiEndpoint || 'none'],
    serverFact('API server', info.apiServer),
    ...(state.kubernetesVersion === undefined ? [] : [['Kubernetes', state.kubernetesVersion] as const]),
    ...authServerFacts(info.authServer),
    ...(isOutbound ? [] : [['auth port', String(state.apiPort)] as const]),
    ...(info.service === undefined ? [] : [serverFact('service', { ...info.service, ...cause })]),
    ...(info.serviceMaintenance === undefined ? [] : [['maintenance', info.serviceMaintenance] as const]),
    ...(info.service?.url === undefined ? [] : [['service URL', info.service.url] as const]),
    ['labels', labelsText(state.labels) || 'none'],
    ...(policy === undefined ? [] : [['policy', policy.text, policy.isLagging ? 'warning' : undefined] as const]),
    ['version', `${info.version} (of its record)`],
    ['started', pastTime(startedAt, asOf)],
    ['software', `muster ${software.muster}, node ${software.node}`],
  ];
  const widest = Math.max(...facts.map(([name]) => name.length));
  return facts.map(([name, text, style]) => `${name.padEnd(widest)}   ${styled(visible(text), style, color)}`);
}

export function ownServiceNote({ state, service, serviceMaintenance: maintenance }: NodeInfo): ServiceNote | undefined {
  return serviceNoteOf({ peerState: 'HEALTHY', state, service: service && { ...service, maintenance } });
}

function outboundFacts({ id }: NodeInfo, relays: Relays): readonly Fact[] {
  return [
    ['gossip', `outbound, ${relays.via(id)}`, relays.lacksRelay(id) ? 'warning' : undefined],
    ['tunnels', relays.via(id, 'tunnels')],
  ];
}

function reachableFacts({ id, gossipAddress }: NodeInfo, relays: Relays): readonly Fact[] {
  const served = relays.servedBy(id).length;
  return [
    ['gossip', gossipAddress],
    ...(served === 0 ? [] : [['relays for', counted(served, 'outbound member')] as const]),
  ];
}

function readinessFact({ readiness: { status, reason = '' } }: NodeInfo): readonly [string, string, Style] {
  if (status === 'ready') return ['ready', 'yes', 'good'];
  const why = Object.hasOwn(REASONS, reason) ? REASONS[reason] : reason;
  return ['ready', why ? `no: ${why}` : 'no', 'bad'];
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

/** Conditions that need attention, with untrusted text. docs/operate/troubleshooting.md says what to do about each. */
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
    ...(isolated ? [['isolated', 'no other node answers; the list may be outdated', 'bad'] as const] : []),
    ...(stalled ? [['stalled', STALLED, 'bad'] as const] : []),
    ...outdatedIds.map((id) => ['outdated', `${id}: ${RECORD_MISSING}`, 'warning'] as const),
    ...(waitingFor.length > 0 ? [['waiting for', waitingFor.join(', '), 'warning'] as const] : []),
    ...duplicateIds.map(({ id, addresses }) => {
      const text = `two agents are ${id}, at ${addresses.map(shownAddress).join(' and ')}: give one of them another --node-id, or its own file of "muster invite"`;
      return ['duplicate id', text, 'bad'] as const;
    }),
    ...warnings.map((warning) => ['warning', warning, 'bad'] as const),
  ];
}

/** For example `5: 3 alive, 1 suspected, 1 left; 1 of them reachable only for others`. A cluster is healthy only if its API server is too. */
function membersText({ total, indirect, healthy: alive, ...states }: NodeInfo['members']): string {
  const parts = Object.entries({ alive, ...states }).flatMap(([name, count]) =>
    count > 0 ? [`${count} ${name}`] : [],
  );
  const reached = indirect > 0 ? `; ${indirect} of them reachable only for others` : '';
  return `${total}: ${parts.join(', ')}${reached}`;
}
