import { nodeId, type UnixMillis, unixMillis } from '../../../src/base/brands.ts';
import { STANDARD_IDENTITY } from '../../../src/base/node-identity.ts';
import { createMetrics } from '../../../src/metrics/metrics.ts';
import { createLogger } from '../../../src/platform/observability/logger.ts';
import type { Directives } from '../../../src/store/directive-set.ts';
import { MeshTls } from '../../../src/transport/tls/mesh-tls.ts';
import type { Issued } from '../platform/certificates.ts';

interface MeshTlsOptions {
  readonly id: string;
  readonly credentials: Issued;
  readonly ca: Issued;
  /** Default: `acme`. */
  readonly mesh?: string;
  readonly now?: () => UnixMillis;
  readonly reliesOnSibling?: () => boolean;
  readonly directives?: Directives;
}

/** The certificates of a node, without the node. */
export async function openMeshTls({
  id,
  credentials,
  ca,
  mesh = 'acme',
  now = currentTime,
  reliesOnSibling = () => false,
  directives,
}: MeshTlsOptions): Promise<MeshTls> {
  const tls = new MeshTls({
    mesh,
    id: nodeId(id),
    sources: { ...credentials, ca: ca.cert, identity: STANDARD_IDENTITY },
    logger: createLogger({ level: 'silent', format: 'json' }, { write: () => undefined }),
    metrics: createMetrics({ version: 'test', process: false }),
    now,
    reliesOnSibling,
    ...(directives && { directives: () => directives }),
  });
  await tls.open();
  return tls;
}

function currentTime(): UnixMillis {
  return unixMillis(Date.now());
}
