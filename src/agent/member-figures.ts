import type { ShownMember } from '../memberlist/port.ts';
import { hasCheckedService, serviceOf } from '../memberlist/service.ts';
import type { MemberFigures } from '../platform/observability/metrics.ts';

/** What the metrics show of a member of the judged list. */
export function memberFigures(member: ShownMember): MemberFigures {
  const { id, state, left, decoded, isLocal, unconfirmed, certificateIssuedAt: issuedAt } = member;
  const { apiServer, authServer, kubernetesVersion, musterVersion } = decoded;
  const isUp = state !== 'DEAD';
  const service = serviceOf(member);
  const isInMaintenance = service?.maintenance !== undefined;
  const shouldPass = isUp && hasCheckedService(member) && unconfirmed !== true && !isInMaintenance;
  const [isApiReady, isAuthReady, isServiceReady] = [apiServer, authServer, service].map((health) =>
    isUp && health !== undefined && health.status !== 'UNKNOWN' ? health.status === 'READY' : undefined,
  );
  const expiry = isUp && !isLocal ? member.certificateExpiresAt : undefined;
  return {
    id,
    isLocal,
    isUp,
    isOutbound: member.outbound === true,
    isUnreachable: isUp && !isLocal && member.outbound !== true ? member.unreachable === true : undefined,
    hasLeft: left,
    isApiReady,
    isAuthReady,
    isServiceReady,
    isServicePassing: shouldPass ? isServiceReady === true : isServiceReady,
    responds: service?.responds,
    isInMaintenance,
    kubernetesVersion,
    musterVersion,
    certificateExpiry: expiry,
    certificateLifetimeMs: expiry === undefined || issuedAt === undefined ? undefined : expiry - issuedAt,
    refusesOverrides: isUp && decoded.overridesRefused === true,
    risksLockout: isUp && (decoded.restartProblem ?? member.refusedCertificate) !== undefined,
  };
}
