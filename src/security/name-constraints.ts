import type { X509Certificate } from 'node:crypto';
import type { Logger } from 'pino';
import { forLog } from '../base/text.ts';

/**
 * How the extension 2.5.29.30 begins in DER (RFC 5280, section 4.2.1.10): its id, and then its value or that it is critical. Node.js does
 * not list the extensions of a certificate.
 */
const BEGINNINGS = ['0603551d1e04', '0603551d1e0101'].map((hex) => Buffer.from(hex, 'hex'));

/** A sentence for each CA of a mesh that has name constraints, which `checkNodeCertificate` does not apply. */
export function nameConstraintWarnings(authorities: readonly X509Certificate[]): readonly string[] {
  return authorities
    .filter(({ ca, raw }) => ca && BEGINNINGS.some((beginning) => raw.includes(beginning)))
    .map(({ subject }) => {
      const name = forLog(subject.replaceAll('\n', ', '));
      return `The CA "${name}" in --gossip-tls-ca has name constraints, which Muster does not enforce: it can issue a certificate for any cluster of the mesh. List it only if you trust it with that.`;
    });
}

export function warnOfNameConstraints(authorities: readonly X509Certificate[], logger: Logger): void {
  for (const warning of nameConstraintWarnings(authorities)) logger.warn({ code: 'CA_CONSTRAINTS_IGNORED' }, warning);
}
