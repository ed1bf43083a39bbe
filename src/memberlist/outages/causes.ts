/** The sentences that say why a member has failed. Stored histories contain them. */
import { BAD_CERTIFICATES, OVERDUE_CAUSE, readServiceCause, withoutAdvice } from '../../base/service-causes.ts';
import type { UrlReply } from '../../platform/net/url-probe.ts';
import { isServing } from '../verdict/api-server.ts';
import type { SourceMember } from '../verdict/source-member.ts';
import { type Condition, UNCONFIRMED } from './timeline.ts';

/** The {@link Condition.vagueness} of each source of a cause. Stored histories contain these numbers. */
const VAGUENESS = {
  /**
   * A member publishes a failure only after half a minute. Such a failure is lasting, so its cause replaces one from an
   * earlier moment of silence.
   */
  publishedFailure: -1,
  /** What was seen before that. It must stay above 0, or a restart and a first check become failures of their own. */
  observed: 1,
};

const PUBLIC_CHECK_FAILED = 'its public check failed';
export const NEVER_WORKED = 'it has never worked from here';
const AS_SUCCESSOR = `; ${NEVER_WORKED}, and that counts because it has replaced a URL that worked, so correct serviceUrl or, if it works for clients, start and end a maintenance`;

/** What this agent knows of a member beyond its record. */
export interface Observations {
  readonly warning?: string | undefined;
  /** The last reply that has counted as a failure, while the member's URL has a fault. */
  readonly fault?: UrlReply | undefined;
  /** Whether that fault counts only because the URL has replaced one that has worked from here. */
  readonly failsOnlyAsSuccessor?: boolean | undefined;
  readonly reachesNothing?: boolean;
}

/** The failure of a member that is listed as last known, and whose URL has a fault. */
export function lostCause({ fault, reachesNothing }: Observations): Condition {
  if (fault !== undefined && (fault.status ?? fault.breaksHandshake) !== undefined)
    return { kind: 'failure', cause: `its agent did not respond, and ${replyText(fault)}` };
  const caveat = reachesNothing === true ? ', so either site may have been cut off' : '';
  return { kind: 'failure', cause: `neither its agent nor its URL responded${caveat}` };
}

export function contactCause({ orphaned, lastError }: SourceMember): Condition {
  const detail = orphaned === true ? 'its relays were down' : lastError;
  return {
    kind: 'failure',
    cause: `its agent did not respond${detail === undefined ? '' : `: ${withoutAdvice(detail)}`}`,
  };
}

/**
 * Only a failure that the member has published blames its server or its public URL. Earlier signs mislead: the public
 * check fails after a short crash too, and one pod's server may be starting while the ingress is at fault. So until
 * then, this says what was observed, and by whom.
 */
export function serviceCause(member: SourceMember, { warning, fault, failsOnlyAsSuccessor }: Observations): Condition {
  const { decoded, lastCheckFailure, othersMayDiffer } = member;
  const { serviceUrl = '', service } = decoded;
  if (!URL.canParse(serviceUrl)) return { kind: 'failure', cause: 'its service URL was invalid' };
  if (service !== undefined && !isServing(service.status))
    return { kind: 'failure', cause: publishedText(service.message), vagueness: VAGUENESS.publishedFailure };
  const signs = [
    warning && checkText(warning),
    decoded.failsOnlyPublicCheck && PUBLIC_CHECK_FAILED,
    service !== undefined && fault && `${replyText(fault)}${failsOnlyAsSuccessor === true ? AS_SUCCESSOR : ''}`,
    lastCheckFailure && `${checkText(lastCheckFailure)}${othersMayDiffer === true ? ' in one pod' : ''}`,
    decoded.failsOnlyByTimeout && 'its health check timed out',
  ];
  return { kind: 'failure', cause: signs.find(Boolean) || UNCONFIRMED, vagueness: VAGUENESS.observed };
}

function publishedText(message: string): string {
  const { check, fact, response } = readServiceCause(message);
  if (check !== 'local') return fact;
  if (response !== undefined) return `its server ${response}`;
  return `its server failed the health check${fact === '' ? '' : `: ${fact}`}`;
}

function checkText(message: string): string {
  const { check, fact, response } = readServiceCause(message);
  if (check !== 'local') return check === 'public' ? PUBLIC_CHECK_FAILED : fact;
  if (response !== undefined) return `its server ${response}`;
  return fact === OVERDUE_CAUSE ? 'its health check was overdue' : `its health check failed with "${fact}"`;
}

/** Says what a URL has done, if that was no success. */
export function replyText(reply: UrlReply): string {
  const { outcome, status, redirectsTo, loops, certificate = 'good', chain, breaksHandshake, lacksName } = reply;
  if (lacksName === true) return 'the host name of its URL did not exist';
  if (breaksHandshake === true) return 'its URL broke off the TLS handshake';
  if (status === undefined)
    return outcome === 'timeout' ? 'its URL did not respond to this agent' : 'this agent could not connect to its URL';
  if (certificate !== 'good' && status < 500) return `its URL had ${BAD_CERTIFICATES[certificate]}`;
  if (loops === true) return 'its URL redirected to itself';
  if (redirectsTo !== undefined) return `its URL redirected to ${redirectsTo}`;
  if (
    outcome === 'notFound' ||
    outcome === 'rateLimit' ||
    status >= 500 ||
    chain === undefined ||
    chain.state === 'verified'
  )
    return `its URL returned ${status}`;
  return chain.state === 'selfSigned'
    ? 'its URL had a self-signed certificate'
    : 'its URL had a certificate chain that no longer verified';
}
