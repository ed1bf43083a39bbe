import type { X509Certificate } from 'node:crypto';
import { certificateFromDer } from '../../../platform/net/peer-certificate.ts';
import { parseCertificates } from '../../../platform/security/credentials.ts';

/**
 * The message that is published for a `READY` API server whose CA does not fit into the metadata. All members can read
 * it.
 */
export const AUTHORITY_TOO_LARGE =
  'its CA is too large to publish, so entries of "muster kubeconfig" lack it: use a CA of less than 4 KiB, or fewer labels';

interface Choice {
  /** The certificates of `--api-ca-file` in PEM, which have verified the endpoint. */
  readonly bundle: string;
  /** The certificate of the endpoint and its issuers, in DER. */
  readonly chain: readonly Buffer[];
  /** The CA certificates that are currently published, in PEM. */
  readonly previous: string | undefined;
  readonly fits: (pem: string) => boolean;
}

/**
 * Chooses the CA certificates to publish, with which clients verify the API endpoint. The whole bundle is preferred,
 * since it may already contain the next CA. If it is too large, as on OpenShift, only the certificates that verify the
 * endpoint are chosen.
 *
 * @returns the certificates in PEM, or undefined if no choice fits
 */
export function authorityToPublish({ bundle, chain, previous = '', fits }: Choice): string | undefined {
  if (fits(bundle)) return bundle;
  const shown = chain.map(certificateFromDer);
  const listed = (parseCertificates(bundle) ?? []).filter(({ validTo }) => Date.parse(validTo) > Date.now());
  const needed = listed.filter((ca) => shown.some((certificate) => isVerifiedBy(certificate, ca)));
  // Keep the CAs that are already published, because API servers with different CAs may share the address, and the
  // record must not change with each check.
  const steady = listed.filter((ca) => needed.includes(ca) || previous.includes(ca.toString()));
  const choices = needed.length === 0 ? [] : [steady, needed, ...needed.map((ca) => [ca])];
  return choices.map((certificates) => certificates.join('')).find(fits);
}

function isVerifiedBy(certificate: X509Certificate, ca: X509Certificate): boolean {
  return certificate.raw.equals(ca.raw) || (certificate.checkIssued(ca) && certificate.verify(ca.publicKey));
}
