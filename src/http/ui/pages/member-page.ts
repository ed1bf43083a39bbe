import { PLAIN_NAME, type UnixMillis } from '../../../base/brands.ts';
import { LISTED_FIELDS } from '../../../base/member-fields.ts';
import { isWebUrl } from '../../../base/metadata.ts';
import { messageBeyondCause } from '../../../base/service-causes.ts';
import type { MembershipPort } from '../../../memberlist/port/port.ts';
import { AS_LAST_RESORT, lastResortIds } from '../../../memberlist/services/last-resort.ts';
import { offersSignIn, whyNoTunnels } from '../../../memberlist/verdict/auth-server.ts';
import { portTitle, showsPolicy, usesKubernetes, usesSignIn } from '../../../memberlist/verdict/features.ts';
import { isOwnLink, linkSentences } from '../../../memberlist/verdict/links.ts';
import { isListed, isWorking } from '../../../memberlist/verdict/listing.ts';
import type { JudgedMember } from '../../../memberlist/verdict/member-facts.ts';
import { agentText } from '../../../memberlist/verdict/member-state.ts';
import { Relays } from '../../../memberlist/verdict/relays.ts';
import { shownAnnotations } from './annotations.ts';
import { changeLines } from './change-description.ts';
import { type CommandServer, commandsFor } from './commands.ts';
import { certificateFact, pathFact, policyFact, serviceFact, signInFact } from './facts.ts';
import { behindText, firstServerTable } from './first-servers.ts';
import { frame, memberHref, plainName } from './frame.ts';
import { causesOf, shownState, stateLength } from './member-state.ts';
import { authUrlOf, endpoint, labelChips, ownPageOf, relayLinks } from './member-table.ts';
import { outageStrips } from './outage-strips.ts';
import { MAX_SEARCH_CHARACTERS, type PageQuery, pageHref, viewHref } from './page-query.ts';
import { shownTime } from './time.ts';

/** The most outbound members that the page of their relay lists by name. */
const MAX_SERVED = 20;

export interface PageSurroundings {
  /** Wall time; ages are relative to it. */
  readonly now: UnixMillis;
  /** Version of Muster. */
  readonly version: string;
  /**
   * How commands on the visitor's machine reach this agent. It is undefined if an auth server has forwarded the
   * request, because the visitor can then reach only that auth server.
   */
  readonly server: CommandServer | undefined;
  /** The view of the list to which the page's links lead. */
  readonly view: PageQuery;
}

/** Data for the page of one member. */
export function memberPage(port: MembershipPort, member: JudgedMember, surroundings: PageSurroundings) {
  const { now, version, server, view } = surroundings;
  const members = port.members();
  const past = port.outages?.();
  const relays = new Relays(members);
  const gateway = member.outbound === true ? gatewayOf(member, members) : undefined;
  // If an auth server has forwarded this request, the local member has one, even if its agent does not know of it.
  const lacksAuthServer = member.verdict.authServer.status === 'NONE' && !(member.isLocal && server === undefined);
  const login = loginUrlOf(member, members, server === undefined);
  const isPublic = members.some(({ state }) => state.authPublicUrl?.replace(/\/$/, '') === login);
  const hasSignIn = server === undefined || members.some(usesSignIn);
  const published = LISTED_FIELDS.filter(({ key }) => members.some(({ state }) => state[key] !== undefined));
  return {
    ...frame(port, now, version),
    view: viewHref(view),
    title: plainName(member.id),
    isForwarded: server === undefined,
    // If this agent is isolated, the fault may be here rather than at the member, so the page leaves advice to the
    // notice about the isolation.
    isIsolated: port.status().isolated,
    hasSignIn,
    hasPolicy: hasSignIn || showsPolicy(member),
    hasKubernetes: hasSignIn || usesKubernetes(member.state, member.apiServer),
    member: {
      id: member.id,
      isLocal: member.isLocal,
      state: shownState(member),
      agent: agentText(member),
      since: stateLength(member, port, past, now),
      problems: causesOf(member),
      otherLinks: linkSentences(member.verdict.brokenLinks.filter(isOwnLink)).map(({ text }) => text),
      listed: published.map(({ key, title }) => ({ title, text: member.state[key] ?? 'unknown' })),
      certificate: certificateFact(member, now),
      signIn: lacksAuthServer ? { text: 'none', note: 'It has no sign-in server.' } : signInFact(member),
      lacksAuthServer,
      portTitle: portTitle(member.state.apiPort, !lacksAuthServer),
      path: pathFact(member),
      isOrphan: member.orphaned === true,
      outbound: member.outbound === true ? outboundFacts(member, relays) : undefined,
      // Omit the link to the gateway's page for a visitor of an auth server, who already sees here what that page would
      // show.
      gateway: server === undefined ? undefined : gateway,
      relay: relayFacts(member, relays, view),
      policy: policyFact(member),
      policyKeys: member.state.policy?.keys.join(', '),
      apiServer: { ...member.apiServer, since: timeOf(member.apiServer.since, now) },
      service: serviceFacts(member, members, port, now),
      // A URL that never worked does not always cause a warning. If it does, `problems` already says so.
      hasUrlNeverWorked: member.service?.neverWorked !== true && port.neverWorked?.().includes(member.id) === true,
      hasAuthority: member.state.certificateAuthority !== undefined,
      ...endpoint(member),
      ownPage: ownPageOf(member),
      labels: labelChips(view)(member),
      annotations: shownAnnotations(member),
      seen: shownTime(member.lastSeen, now),
      version: member.version,
      verified: member.verified,
      address: member.address,
      metadataBytes: member.metadataBytes ?? 0,
    },
    past: past && outageStrips(past, 168),
    firstServers: member.service === undefined ? undefined : firstServerTable(past),
    changes: changeLines(port, now).filter(({ id, previous }) => id === member.id || previous === member.id),
    commands: commandsFor(member, server, login, isPublic),
    hasPlainName: PLAIN_NAME.test(member.id),
  };
}

/**
 * Returns the URL at which users sign in to a member. A visitor who came through an auth server gets the URL of that
 * server, because others may be out of the visitor's reach.
 */
function loginUrlOf(member: JudgedMember, members: readonly JudgedMember[], isForwarded: boolean): string | undefined {
  if (member.outbound === true && !offersSignIn(member)) return undefined;
  const own = member.outbound === true ? gatewayOf(member, members)?.url : authUrlOf(member);
  if (own === undefined) return undefined;
  const local = isForwarded ? members.find(({ isLocal }) => isLocal) : undefined;
  return ((local && authUrlOf(local)) ?? own).replace(/\/$/, '');
}

/** Undefined if the member has no service. */
function serviceFacts(member: JudgedMember, members: readonly JudgedMember[], port: MembershipPort, now: UnixMillis) {
  if (member.service === undefined) return undefined;
  const { url } = member.service;
  // Show `since` only for a working service, because it dates the member's own check, which may still say READY. The
  // start of a failure is shown at the top of the page.
  const since =
    member.service.status === 'READY' && member.listing !== 'last' ? timeOf(member.service.since, now) : undefined;
  const forClients = isListed(member.listing) ? behindText(member, port, now) : outOfUseText(member, members);
  const status = { ...serviceFact(member), note: messageBeyondCause(member.service) };
  return { status, since, forClients, url, isLinked: url !== undefined && isWebUrl(url) };
}

function outOfUseText({ id, listing }: JudgedMember, members: readonly JudgedMember[]): string {
  if (lastResortIds(members).includes(id)) return `Clients get this server ${AS_LAST_RESORT}.`;
  // A client whose selector leaves out the working servers may still get this one.
  return listing === 'lastResort' && members.some((other) => isWorking(other.listing))
    ? 'Clients do not get this server while they have one that works.'
    : 'Clients do not get this server now.';
}

function timeOf(at: number | undefined, now: UnixMillis): string | undefined {
  return at === undefined ? undefined : shownTime(at, now).clock;
}

function outboundFacts(member: JudgedMember, relays: Relays) {
  const { id, state } = member;
  return {
    gossip: relayLinks(relays, id),
    tunnels: state.tunnelRelays === undefined ? undefined : relayLinks(relays, id, 'tunnels'),
    whyNoTunnels: whyNoTunnels(member),
    lacksRelay: relays.lacksRelay(id),
  };
}

/** Undefined if the member relays for nobody. */
function relayFacts({ id }: JudgedMember, relays: Relays, view: PageQuery) {
  const served = relays.servedBy(id);
  if (served.length === 0) return undefined;
  return {
    count: served.length,
    named: served.slice(0, MAX_SERVED).map((each) => ({ id: each, href: memberHref(each) })),
    more: Math.max(0, served.length - MAX_SERVED),
    search: pageHref(view, { search: `via ${id}`.slice(0, MAX_SEARCH_CHARACTERS) }),
  };
}

/**
 * Picks a healthy member with an auth server through which users can reach an outbound member. It prefers a relay of
 * the outbound member, which saves a hop.
 */
function gatewayOf({ id, state: { tunnelRelays = [] } }: JudgedMember, members: readonly JudgedMember[]) {
  const gateways = members.filter((member) => member.peerState === 'HEALTHY' && ownPageOf(member) !== undefined);
  const gateway = gateways.find((member) => tunnelRelays.includes(member.id)) ?? gateways[0];
  const url = gateway && authUrlOf(gateway)?.replace(/\/$/, '');
  if (gateway === undefined || url === undefined) return undefined;
  return { id: gateway.id, url, page: `${url}${memberHref(id) ?? ''}` };
}
