import type { ApiServerHealth } from '../base/metadata.ts';
import { apiRefusalOf, apiServerOf } from './api-server.ts';
import { type JudgedMember, judged } from './fleet.ts';
import type { MembershipPort, ShownMember } from './port.ts';

/** A member in the JSON form of the memberlist. */
export function judgedJson(member: JudgedMember) {
  const { health, problems, authServer, policy, path, brokenLinks } = member.verdict;
  return Object.assign(memberJson(member), {
    certificateIssuedAt: timeJson(member.certificateIssuedAt),
    certificateExpiresAt: timeJson(member.certificateExpiresAt),
    authServer: { status: authServer.status, since: timeJson(authServer.since), message: authServer.message },
    policy,
    path,
    health,
    problems: problems.map(({ since, ...problem }) => Object.assign(problem, { since: timeJson(since) })),
    brokenLinks: brokenLinks.length === 0 ? undefined : brokenLinks,
  });
}

/** The fields that depend neither on other members nor on the time. */
export function memberJson(member: ShownMember) {
  const { apiServer: _, apiServerUnknown: __, authServer: ___, ...state } = member.decoded;
  const apiServer = apiServerOf(member);
  return {
    id: member.id,
    address: member.address,
    lastSeen: new Date(member.lastSeen).toISOString(),
    version: member.version,
    state,
    peerState: member.state,
    since: new Date(member.since).toISOString(),
    apiServer: apiServer === undefined ? unknownJson(apiRefusalOf(member)) : apiServerJson(apiServer),
    isLocal: member.isLocal,
    reachability: member.reachability,
    ...(member.lastError === undefined ? {} : { lastError: member.lastError }),
    verified: member.verified,
    ...(member.left ? { left: true } : {}),
    ...(member.outbound === true ? { outbound: true } : {}),
    ...(member.orphaned === true ? { orphaned: true } : {}),
  };
}

export function localMemberJson(port: MembershipPort, now: number) {
  const local = judged(port.members(), now).find(({ isLocal }) => isLocal);
  if (local === undefined) throw new Error('the node does not show itself');
  return judgedJson(local);
}

function timeJson(time: number | undefined): string | undefined {
  return time === undefined ? undefined : new Date(time).toISOString();
}

function unknownJson(message: string | undefined) {
  return { status: 'UNKNOWN', ...(message === undefined ? {} : { message }) };
}

function apiServerJson({ status, since, message }: ApiServerHealth) {
  return { status, since: new Date(since).toISOString(), ...(message === '' ? {} : { message }) };
}
