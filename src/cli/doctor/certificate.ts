import { unixMillis } from '../../base/brands.ts';
import type { EffectiveConfig } from '../../config/effective.ts';
import { MeshTls } from '../../node/tls/mesh-tls.ts';
import { createLogger } from '../../observability/logger.ts';
import { createMetrics } from '../../observability/metrics.ts';
import { readmission } from '../../policy/revocation.ts';
import { nameConstraintWarnings } from '../../security/name-constraints.ts';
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
    return { findings: [problem(what, error instanceof Error ? error.message : String(error))] };
  }
  const text = `valid until ${new Date(tls.expiresAt.certificate).toISOString().slice(0, 10)}`;
  const constraints = nameConstraintWarnings(tls.current.credentials.authorities).map((each) => warning(what, each));
  return { tls, findings: [{ what, text }, ...tls.warnings.map((each) => problem(what, each)), ...constraints] };
}

/** As the agent, the auth server and the refusal of a peer say it. */
const REVOKED = /this (?:cluster|node, because it) is revoked(?:.*?"muster invite ([^"]+)")?/;

/**
 * The one finding that replaces these, if any of them says that this cluster is revoked.
 *
 * @param id of this cluster, unless the finding names it
 */
export function revocationAmong(findings: readonly Finding[], id: string): Finding | undefined {
  const [found] = findings.flatMap(({ text }) => [REVOKED.exec(text)].filter((match) => match !== null));
  return (
    found &&
    problem('revocation', `this cluster is revoked, so other members refuse it: ${readmission(found[1] ?? id)}`)
  );
}
