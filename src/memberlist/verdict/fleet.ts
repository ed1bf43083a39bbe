import { authServerPresence } from './auth-server.ts';
import { linkProblem, missingLinks, ownLinks, pathOf } from './links.ts';
import { CATEGORY_OF_LISTING } from './listing.ts';
import type { JudgedMember, MemberFacts } from './member-facts.ts';
import { policyProblem, policyVerdict } from './policy.ts';
import {
  agentProblem,
  apiServerProblem,
  certificateProblem,
  duplicateProblem,
  overridesProblem,
  refusalProblem,
  restartProblem,
  serviceCertificateProblem,
  serviceProblem,
  signInProblem,
} from './problems.ts';
import { Relays, TRAFFICS } from './relays.ts';
import { isDownForMaintenance, type ServiceNote, serviceNoteOf } from './service.ts';
import type { Category, Health, Problem, Verdict } from './verdict.ts';

/** Judges the members of a memberlist. A verdict depends on the member, the time, the local member and the relays. */
export class Fleet {
  readonly relays: Relays;
  #local: MemberFacts | undefined;

  /** @param members the whole memberlist */
  constructor(members: readonly MemberFacts[]) {
    this.relays = new Relays(members);
    this.#local = members.find(({ isLocal }) => isLocal);
  }

  /**
   * Adds or replaces a member, or removes it.
   *
   * @returns the other members whose verdict may have changed with it
   */
  update(id: string, member: MemberFacts | undefined): readonly string[] | 'all' {
    const { relays } = this;
    const sharedInputs = (): string =>
      JSON.stringify([
        this.#local?.state.policy,
        this.#local?.state.relays,
        TRAFFICS.map((traffic) => relays.wanted(traffic)),
      ]);
    const before = sharedInputs();
    relays.update(id, member);
    if (member?.isLocal === true) this.#local = member;
    const isOwnRelay = this.#local?.state.relays?.includes(id) === true;
    return isOwnRelay || sharedInputs() !== before ? 'all' : relays.servedBy(id);
  }

  /** @param now in milliseconds since 1970 */
  judge(member: MemberFacts, now: number): JudgedMember {
    const { relays } = this;
    const local = this.#local;
    const { peerState, left, outbound, orphaned } = member;
    const presence = authServerPresence(member);
    const authServer = checkedAuthServer(member) ?? { status: presence === 'none' ? 'NONE' : 'UNKNOWN' };
    const policy = policyVerdict(member, local, presence !== 'none');
    const path = pathOf(member, local, relays);

    const isLinked = outbound === true && peerState === 'HEALTHY';
    const gossip = isLinked || (outbound === true && orphaned === true) ? missingLinks(member, relays, 'gossip') : [];
    const needsTunnels = presence === 'announced' || presence === 'unannounced';
    const tunnels = isLinked && needsTunnels ? missingLinks(member, relays, 'tunnels') : [];

    const signIn = signInProblem(authServer);
    const found = [
      duplicateProblem(member),
      refusalProblem(member),
      restartProblem(member),
      apiServerProblem(member),
      signIn,
      serviceProblem(member),
      overridesProblem(member),
      serviceCertificateProblem(member),
      isLinked ? linkProblem(gossip) : undefined,
      signIn?.severity === 'error' ? undefined : linkProblem(tunnels),
      left === true ? undefined : certificateProblem(member, now),
      peerState === 'DEAD' ? undefined : policyProblem(policy, authServer),
    ].filter((problem) => problem !== undefined);
    const agent = agentProblem(member, relays);
    const problems = [...(agent === undefined ? [] : [agent]), ...found.toSorted(bySeverity)];
    const health = healthOf(member, problems);
    const serviceNote = serviceNoteOf(member);
    const verdict = {
      category: categoryOf(member, health, serviceNote),
      health,
      problems,
      authServer,
      service: member.service,
      serviceNote,
      policy,
      path,
      brokenLinks: [...gossip, ...tunnels, ...ownLinks(member, local?.id ?? 'this agent', path)],
      judgedAt: now,
    };
    return { ...member, verdict };
  }
}

/**
 * Returns the published health of a member's auth server. It is undefined for a dead agent, because then nobody checks
 * that server.
 */
function checkedAuthServer({ authServer, peerState }: MemberFacts): Verdict['authServer'] | undefined {
  if (authServer === undefined || peerState === 'DEAD') return undefined;
  return { ...authServer, message: authServer.message || undefined };
}

function bySeverity(a: Problem, b: Problem): number {
  return Number(b.severity === 'error') - Number(a.severity === 'error');
}

/**
 * Returns the category of a member, which refines its `health`. Programs rely on the meaning of `health`, so that
 * field cannot say that this agent is unsure, or that a service is out of use.
 */
function categoryOf(member: MemberFacts, health: Health, note?: ServiceNote): Category {
  const { isUnjudged, unreachable, service, listing } = member;
  if (isDownForMaintenance(member)) return 'MAINTENANCE';
  if (isUnjudged === true) return 'UNKNOWN';
  const ofListing = CATEGORY_OF_LISTING[listing];
  const isUnusable = ofListing === 'UNUSABLE' || note?.kind === 'unusable';
  if (isUnusable && (health === 'HEALTHY' || health === 'WARNING')) return 'UNUSABLE';
  if (health !== 'HEALTHY') return health;
  if (note?.kind === 'maintenance') return 'MAINTENANCE';
  return ofListing ?? (unreachable === true || service?.neverWorked === true ? 'WARNING' : health);
}

function healthOf({ peerState, left }: MemberFacts, [worst]: readonly Problem[]): Health {
  if (peerState === 'DEAD') return left === true ? 'STOPPED' : 'FAILED';
  if (peerState === 'SUSPECTED_DEAD') return 'SUSPECTED';
  if (worst === undefined) return 'HEALTHY';
  return worst.severity === 'error' ? 'DEGRADED' : 'WARNING';
}
