import { apiServerOf, type ServerFacts } from './api-server.ts';
import { type JudgedMember, judged } from './fleet.ts';
import type { MembershipPort, ShownMember } from './port.ts';
import { type ServiceFacts, serviceOf } from './service.ts';

/** A member in the JSON form of the memberlist. */
export function judgedJson(member: JudgedMember) {
  const { health, problems, authServer, policy, path, brokenLinks } = member.verdict;
  return Object.assign(memberJson(member), {
    certificateIssuedAt: timeJson(member.certificateIssuedAt),
    certificateExpiresAt: timeJson(member.certificateExpiresAt),
    authServer: serverJson(authServer),
    policy,
    path,
    health,
    problems: problems.map(({ since, ...problem }) => Object.assign(problem, { since: timeJson(since) })),
    brokenLinks: brokenLinks.length === 0 ? undefined : brokenLinks,
  });
}

/** The fields that depend neither on other members nor on the time. */
export function memberJson(member: ShownMember) {
  const { apiServer: _, apiServerUnknown: __, authServer: ___, ...others } = member.decoded;
  const { service: _health, serviceUrl: _url, serviceMaintenance, ...state } = others;
  const service = serviceOf(member);
  return {
    id: member.id,
    address: member.address,
    lastSeen: new Date(member.lastSeen).toISOString(),
    version: member.version,
    state,
    peerState: member.state,
    since: new Date(member.since).toISOString(),
    apiServer: serverJson(apiServerOf(member)),
    ...(service === undefined ? {} : { service: serviceJson(service) }),
    ...(serviceMaintenance === undefined ? {} : { serviceMaintenance }),
    isLocal: member.isLocal,
    ...(member.isCopy === true ? { isCopy: true } : {}),
    reachability: member.reachability,
    ...(member.lastError === undefined ? {} : { lastError: member.lastError }),
    ...(member.refusedCertificate === undefined ? {} : { refusedCertificate: member.refusedCertificate }),
    verified: member.verified,
    ...(member.left ? { left: true } : {}),
    ...(member.outbound === true ? { outbound: true } : {}),
    ...(member.unreachable === true ? { unreachable: true } : {}),
    ...(member.orphaned === true ? { orphaned: true } : {}),
  };
}

export function localMemberJson(port: MembershipPort, now: number) {
  const local = judged(port.members(), now).find(({ isLocal }) => isLocal);
  if (local === undefined) throw new Error('the node does not show itself');
  return judgedJson(local);
}

function serviceJson(facts: ServiceFacts) {
  const { maintenance: _, ...service } = facts;
  return { ...service, ...serverJson(service) };
}

function timeJson(time: number | undefined): string | undefined {
  return time === undefined ? undefined : new Date(time).toISOString();
}

function serverJson<Status>({ status, since, message }: ServerFacts<Status>) {
  return { status, since: timeJson(since), message: message || undefined };
}
