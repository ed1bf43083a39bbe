import type { X509Certificate } from 'node:crypto';
import { unixMillis } from '../../base/brands.ts';
import { type Finding, problem, warning } from '../../base/finding.ts';
import { rawMessageOf } from '../../base/text.ts';
import { RENEWED_CERTIFICATE_PATH, RENEWED_CERTIFICATES_JSON } from '../../directives/renewed-certificate.ts';
import { createMetrics } from '../../metrics/metrics.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { createLogger } from '../../platform/observability/logger.ts';
import { nameConstraintWarnings } from '../../platform/security/certificate.ts';
import type { NodeAccess } from '../../remote/node-access.ts';
import { requestJson } from '../../remote/request.ts';
import { readKeptCertificate } from '../../state/renewed-certificate/kept.ts';
import { MeshTls } from '../../transport/tls/mesh-tls.ts';

/**
 * Loads the gossip certificate as an agent does. That includes its renewed certificate (from `muster renew`), which
 * comes from the data directory or the running agent. In the result, `tls` is undefined if no certificate is set or it
 * cannot be used.
 */
export async function openCertificate(
  { mesh, nodeId, gossip, policy, dataDir }: EffectiveConfig,
  agent: NodeAccess,
): Promise<{ readonly tls?: MeshTls; readonly findings: readonly Finding[] }> {
  const what = 'certificate';
  if (gossip.tls.cert === undefined) return { findings: [{ what, text: 'none is set, so gossip is not encrypted' }] };
  const tls = new MeshTls({
    mesh,
    id: nodeId,
    sources: gossip.tls,
    logger: createLogger({ level: 'silent', format: 'json' }),
    metrics: createMetrics({ version: '', process: false }),
    now: () => unixMillis(Date.now()),
  });
  try {
    await tls.open({ mayHaveExpired: true, kept: await readKeptCertificate(dataDir) });
    if (policy.keys.length > 0 || tls.hasExpired) tls.adoptRenewed([await fetchRenewedCertificate(agent)]);
    tls.requireUnexpired();
  } catch (error) {
    const remedy = tls.hasExpired && policy.keys.length > 0 ? '. "muster renew" extends it without a new file' : '';
    tls.close();
    return { findings: [problem(what, rawMessageOf(error) + remedy)] };
  }
  const until = new Date(tls.expiresAt.certificate).toISOString().slice(0, 10);
  const text = `valid until ${until}${tls.renewedCertificate === undefined ? '' : ' (renewed)'}`;
  const constraints = nameConstraintWarnings(tls.current.credentials.authorities).map((each) => warning(what, each));
  return { tls, findings: [{ what, text }, ...tls.warnings.map((each) => problem(what, each)), ...constraints] };
}

/**
 * Fetches the renewed certificate that the running agent uses. A failure is ignored here, because the check of the
 * agent reports it.
 */
async function fetchRenewedCertificate(agent: NodeAccess): Promise<X509Certificate | undefined> {
  const expected = { shape: RENEWED_CERTIFICATES_JSON, name: 'its extension' };
  const response = await requestJson(agent, { method: 'GET', path: RENEWED_CERTIFICATE_PATH }, expected);
  return response.ok ? response.value.value.agent : undefined;
}
