import { DAY_MS, HOUR_MS } from '../../base/duration.ts';
import type { MemberFacts } from './member-facts.ts';
import type { Relays } from './relays.ts';
import { failureText } from './service.ts';
import type { Problem, Verdict } from './verdict.ts';

const CERTIFICATE_WARNING_MS = 30 * DAY_MS;

export const NOT_RESPONDING = 'its agent is not responding';

export function agentProblem({ id, peerState, left, since }: MemberFacts, relays: Relays): Problem | undefined {
  if (peerState === 'HEALTHY') return undefined;
  if (left === true) {
    return { kind: 'stopped', severity: 'warning', summary: 'stopped', message: 'its agent was shut down', since };
  }
  const grade =
    peerState === 'DEAD'
      ? ({ kind: 'failed', severity: 'error', summary: 'agent down' } as const)
      : ({ kind: 'suspected', severity: 'warning', summary: 'no response' } as const);
  const reason = relays.orphanReason(id);
  if (reason === undefined) return { ...grade, message: NOT_RESPONDING, since };
  return { ...grade, summary: 'relays down', message: `${reason}; it may still be running`, since };
}

export const DUPLICATE_PROBLEM: Problem = Object.freeze({
  kind: 'link',
  severity: 'error',
  summary: 'duplicate id',
  message: 'two live agents use its id, perhaps because a VM was cloned. Give one of them its own invitation',
});

export const COPY_PROBLEM: Problem = Object.freeze({
  kind: 'link',
  severity: 'error',
  summary: 'agent is a copy',
  message:
    'this agent is a copy and publishes nothing, because its advertised address leads to another host, cluster or namespace. ' +
    'To promote it or to keep both, see docs/operate/backup.md',
});

export function duplicateProblem({ peerState, state, isCopy }: MemberFacts): Problem | undefined {
  if (isCopy === true) return COPY_PROBLEM;
  return peerState !== 'DEAD' && state.hasDuplicate === true ? DUPLICATE_PROBLEM : undefined;
}

export function apiServerProblem({ apiServer: { status, since, message } }: MemberFacts): Problem | undefined {
  const kind = 'api-server';
  if ((status === 'READY' || status === 'UNKNOWN') && (message === undefined || message === '')) return undefined;
  if (status === 'READY') {
    const text = `its API server is ready, but ${message}`;
    return { kind, severity: 'warning', summary: 'CA not published', message: text };
  }
  if (status === 'UNKNOWN') {
    const text = withCause('its agent cannot check the API server', message);
    return { kind, severity: 'warning', summary: 'API server unchecked', message: text };
  }
  const text = withCause(`its API server is ${status === 'NOT_READY' ? 'not ready' : 'unreachable'}`, message);
  return { kind, severity: 'error', summary: 'API server down', message: text, since };
}

export function signInProblem({ status, since, message }: Verdict['authServer']): Problem | undefined {
  const kind = 'sign-in';
  if (status === 'NONE' || status === 'UNKNOWN') return undefined;
  if (status === 'READY') {
    if (message === undefined) return undefined;
    return { kind, severity: 'warning', summary: 'sign-in warning', message: `its sign-in server warns: ${message}` };
  }
  const text = withCause(`its sign-in server is ${status === 'NOT_READY' ? 'not ready' : 'unreachable'}`, message);
  return { kind, severity: 'error', summary: 'sign-in down', message: text, since };
}

export function serviceProblem({ service }: MemberFacts): Problem | undefined {
  const text = service && failureText(service);
  if (text === undefined) return undefined;
  const message = `its service is ${text}`;
  return { kind: 'service', severity: 'error', summary: 'service down', message, since: service?.since };
}

export function overridesProblem({ peerState, state }: MemberFacts): Problem | undefined {
  if (peerState === 'DEAD' || state.overridesRefused !== true) return undefined;
  const message = 'its overrides are invalid, so changes may not apply: run "muster doctor" there';
  return { kind: 'service', severity: 'warning', summary: 'overrides refused', message };
}

/**
 * Returns the warning that the certificate of a member's public URL expires soon. The member publishes the expiry only
 * while the warning applies.
 */
export function serviceCertificateProblem({ peerState, state }: MemberFacts): Problem | undefined {
  const day = state.serviceCertificateExpiresAt?.slice(0, 10);
  if (peerState === 'DEAD' || day === undefined) return undefined;
  const message = `the certificate chain of its public URL is valid only until ${day}`;
  return { kind: 'service', severity: 'warning', summary: 'public certificate expires', message };
}

/**
 * Returns the problem of a gossip certificate that has expired or soon will. A short-lived certificate is no problem
 * while a third of its lifetime is left, because tools such as cert-manager renew it only then.
 */
export function certificateProblem(member: MemberFacts, now: number): Problem | undefined {
  const { certificateExpiresAt: expiry, certificateIssuedAt: issue = Number.NEGATIVE_INFINITY } = member;
  if (expiry === undefined || expiry - now > Math.min(CERTIFICATE_WARNING_MS, (expiry - issue) / 3)) return undefined;
  const kind = 'certificate';
  const day = new Date(expiry).toISOString().slice(0, 10);
  if (expiry <= now) {
    const message = `its gossip certificate expired on ${day}`;
    return { kind, severity: 'error', summary: 'certificate expired', message, since: expiry };
  }
  const summary = `certificate expires in ${timeLeftText(expiry - now)}`;
  return { kind, severity: 'warning', summary, message: `its gossip certificate expires on ${day}` };
}

/**
 * Returns the problem of a member whose certificate is refused. A live member can have it too, if a second agent with
 * its id has a later invitation. The list then shows that second agent.
 */
export function refusalProblem({ refusedCertificate, peerState, isLocal }: MemberFacts): Problem | undefined {
  if (refusedCertificate === undefined) return undefined;
  const isGone = peerState === 'DEAD' || isLocal;
  const isRevoked = refusedCertificate === 'certificate_revoked';
  const what = isRevoked ? 'was revoked' : 'a later invitation has replaced';
  const text = isGone
    ? `its agent is refused for a certificate that ${what}: install its latest invitation`
    : `one of its agents is refused for a certificate that ${what}: stop that agent, or give all pods the latest invitation`;
  const message = isRevoked ? text : `${text}. With your own CA, all its pods must share one certificate`;
  return { kind: 'certificate', severity: isGone ? 'error' : 'warning', summary: 'certificate refused', message };
}

/**
 * Returns the problem of an agent that would fail after a restart. A dead member keeps it as the likely cause of its
 * death, unless a refused certificate already names the cause.
 */
export function restartProblem({ peerState, refusedCertificate, state }: MemberFacts): Problem | undefined {
  const cause = state.restartProblem;
  if (cause === undefined || (peerState === 'DEAD' && refusedCertificate !== undefined)) return undefined;
  const text = peerState === 'DEAD' ? 'its agent last reported' : 'its agent would not come back after a restart';
  return { kind: 'restart', severity: 'warning', summary: 'restart would fail', message: withCause(text, cause) };
}

/**
 * Formats a remaining time as `12d` or `30h`. It is rounded up, so that the filter by expiry matches the value shown.
 */
export function timeLeftText(leftMs: number): string {
  return leftMs > 2 * DAY_MS ? `${Math.ceil(leftMs / DAY_MS)}d` : `${Math.ceil(leftMs / HOUR_MS)}h`;
}

function withCause(text: string, cause: string | undefined): string {
  return cause === undefined || cause === '' ? text : `${text}: ${cause}`;
}
