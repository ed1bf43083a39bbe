import type { JudgedMember } from '../../../fleet/fleet.ts';
import { usableUrl } from '../../../fleet/usable-services.ts';
import type { Problem } from '../../../fleet/verdict.ts';

export type Cause = Pick<Problem, 'summary' | 'message'>;

export function hasUnusableService(member: JudgedMember): boolean {
  return member.verdict.service !== undefined && usableUrl(member) === undefined;
}

/** Why a service is not usable although nothing has failed. Such a cause is no problem, and leaves `health` alone. */
export function whyUnusable(member: JudgedMember): Cause | undefined {
  const { service } = member.verdict;
  if (service === undefined || member.state === 'DEAD' || !hasUnusableService(member)) return undefined;
  const { status, url, maintenance } = service;
  if (maintenance !== undefined)
    return { summary: 'maintenance', message: `its service is in maintenance: ${maintenance}` };
  if (status === 'NOT_READY' || status === 'UNREACHABLE') return undefined;
  if (url === undefined) return cause('no service URL', 'it has no address; set serviceUrl or --service-url');
  if (!URL.canParse(url)) return cause('invalid URL', 'the host in serviceUrl is neither an IP address nor a name');
  if (member.decoded.lacksServiceCheck === true) {
    const remedy =
      member.decoded.overridesRefused === true
        ? 'correct serviceCheckUrl'
        : 'set serviceCheckUrl or --service-check-url';
    return cause('no check', `nothing checks it; ${remedy}`);
  }
  if (member.unconfirmed === true) return cause('not confirmed', 'this node has no current result of its check');
  // An agent of 0.4.0 does not say that it lacks a check.
  return cause('check not passed', 'its server may be starting or stopping; if this lasts, look at serviceCheckUrl');
}

function cause(summary: string, reason: string): Cause {
  return { summary, message: `its service is not usable: ${reason}` };
}
