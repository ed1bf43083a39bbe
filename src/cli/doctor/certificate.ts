import { unixMillis } from '../../base/brands.ts';
import { rawMessageOf } from '../../base/text.ts';
import type { EffectiveConfig } from '../../config/effective.ts';
import { MeshTls } from '../../node/tls/mesh-tls.ts';
import { createLogger } from '../../observability/logger.ts';
import { createMetrics } from '../../observability/metrics.ts';
import { nameConstraintWarnings } from '../../security/certificate.ts';
import { type Finding, problem, warning } from './finding.ts';

/** Loads the certificate for gossip as an agent does. `tls` is undefined if there is none or it cannot be used. */
export async function openCertificate({
  mesh,
  nodeId,
  gossip,
}: EffectiveConfig): Promise<{ readonly tls?: MeshTls; readonly findings: readonly Finding[] }> {
  const what = 'certificate';
  if (gossip.tls.cert === undefined) return { findings: [{ what, text: 'none: gossip is not encrypted' }] };
  const tls = new MeshTls({
    mesh,
    id: nodeId,
    sources: gossip.tls,
    logger: createLogger({ level: 'silent', format: 'json' }),
    metrics: createMetrics({ version: '', process: false }),
    now: () => unixMillis(Date.now()),
  });
  try {
    await tls.open();
  } catch (error) {
    return { findings: [problem(what, rawMessageOf(error))] };
  }
  const text = `valid until ${new Date(tls.expiresAt.certificate).toISOString().slice(0, 10)}`;
  const constraints = nameConstraintWarnings(tls.current.credentials.authorities).map((each) => warning(what, each));
  return { tls, findings: [{ what, text }, ...tls.warnings.map((each) => problem(what, each)), ...constraints] };
}
