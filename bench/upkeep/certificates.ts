import { type NodeId, nodeId } from '../../src/base/brands.ts';
import { createAuthority, issueCertificate, readAuthority, validityOf } from '../../src/platform/security/authority.ts';
import type { Issued } from '../../test/helpers/platform/certificates.ts';
import { MESH } from './member.ts';

export interface PeerCertificate extends Issued {
  readonly id: NodeId;
}

export interface StandInCertificates {
  readonly ca: Issued;
  readonly peers: readonly PeerCertificate[];
}

/** Issues certificates as `muster invite` does. Hundreds take seconds, so all runs of both builds share them. */
export async function issueForStandIns(count: number): Promise<StandInCertificates> {
  const now = new Date();
  const ca = await createAuthority(MESH, now);
  const authority = await readAuthority(ca);
  if (!authority.ok) throw new Error(authority.error);
  const peers = Array.from({ length: count }, async (_, index) => {
    const id = nodeId(`cluster-${index}`);
    const { certificate, key } = await issueCertificate(authority.value, { mesh: MESH, id }, validityOf(365, now));
    return { id, cert: certificate, key };
  });
  return { ca: { cert: ca.certificate, key: ca.key }, peers: await Promise.all(peers) };
}
