import type { MembershipPort } from '../../memberlist/port/port.ts';
import { showsAuthServer } from '../../memberlist/verdict/auth-server.ts';
import type { JudgedMember } from '../../memberlist/verdict/member-facts.ts';
import { isChecked } from '../../memberlist/verdict/service.ts';
import type { MemberFigures } from '../../metrics/member-gauges.ts';

/** Returns the values that the metrics report for each member of a list. */
export function listFigures(port: MembershipPort): readonly MemberFigures[] {
  const list = port.defaultList?.();
  return port.members().map((member) => {
    const hasPlace = list !== undefined && member.service?.url !== undefined;
    return Object.assign(memberFigures(member), { isFirstServer: hasPlace ? list[0]?.id === member.id : undefined });
  });
}

/** Returns the values that the metrics report for one member. */
export function memberFigures(member: JudgedMember): MemberFigures {
  const { id, state, isLocal, apiServer, service, verdict, certificateIssuedAt: issuedAt } = member;
  const isUp = member.peerState !== 'DEAD';
  const isInMaintenance = service?.maintenance !== undefined;
  const shouldPass = isUp && isChecked(service?.url, state) && service?.unconfirmed !== true && !isInMaintenance;
  const [isApiReady, isAuthReady, isServiceReady] = [apiServer, verdict.authServer, service].map((server) =>
    server === undefined || ['UNKNOWN', 'NONE'].includes(server.status) ? undefined : server.status === 'READY',
  );
  const expiry = isUp && !isLocal ? member.certificateExpiresAt : undefined;
  const serviceExpiry = isUp ? state.serviceCertificateExpiresAt : undefined;
  return {
    id,
    isLocal,
    isUp,
    isOutbound: member.outbound === true,
    isRelay: state.relaysGossip === true,
    isUnreachable: isUp && !isLocal && member.outbound !== true ? member.unreachable === true : undefined,
    hasLeft: member.left === true,
    isApiReady,
    isApiCheckRefused: apiServer.status === 'UNKNOWN' && apiServer.message !== undefined,
    isAuthReady,
    isServiceReady,
    isServicePassing: shouldPass ? isServiceReady === true && member.listing !== 'last' : isServiceReady,
    responds: service?.responds,
    failsAtGateway: member.failsAtGateway,
    hasUrlNeverWorked: service?.neverWorked,
    isInMaintenance,
    isScaledDown: !isUp && isInMaintenance && !showsAuthServer(member),
    labels: state.labels,
    kubernetesVersion: state.kubernetesVersion,
    musterVersion: state.musterVersion,
    certificateExpiry: expiry,
    certificateLifetimeMs: expiry === undefined || issuedAt === undefined ? undefined : expiry - issuedAt,
    serviceCertificateExpiry: serviceExpiry === undefined ? undefined : Date.parse(serviceExpiry),
    refusesOverrides: isUp && state.overridesRefused === true,
    risksLockout: isUp && (state.restartProblem ?? member.refusedCertificate) !== undefined,
  };
}
