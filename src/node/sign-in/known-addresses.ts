import { ADDRESS_REPORT } from '../../platform/security/reports.ts';
import type { RecordVerifier } from '../../transport/signing/record-verifier.ts';
import type { MusterNode } from '../muster-node.ts';
import { ReportLeases, type ReportTrust } from './report-leases.ts';

interface KnownAddressOptions extends ReportTrust {
  readonly node: Pick<MusterNode, 'join' | 'listening' | 'members'>;
  readonly verifier: Pick<RecordVerifier, 'validityOf'> | undefined;
}

/**
 * Joins the mesh through the member addresses that the auth server has stored in the cluster, as the agent does with
 * those in a snapshot. Only the first report is used, because any change in later reports comes from this agent's own
 * memberlist.
 */
export function joinKnownAddresses(options: KnownAddressOptions) {
  const { node, verifier, config, now } = options;
  // If the agent's certificate has expired, accept reports signed with an expired certificate too. A cluster that has
  // missed a renewal has only expired certificates, and needs the addresses to ask for renewed ones.
  const mayHaveExpired = (): boolean => now() > (verifier?.validityOf(config.nodeId)?.to ?? Number.POSITIVE_INFINITY);
  let hasJoined = false;
  const reports = new ReportLeases(ADDRESS_REPORT, { ...options, mayHaveExpired }, () => {
    const [report] = reports.current;
    if (hasJoined || report === undefined || !node.listening) return;
    hasJoined = true;
    const listed = new Set(node.members().map(({ address }) => address));
    const unknown = report.addresses.filter((address) => !listed.has(address));
    if (unknown.length > 0) node.join(unknown.map((target) => ({ target, origin: 'snapshot' })));
  });
  return reports;
}
