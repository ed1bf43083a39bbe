import { millis } from '../../base/brands.ts';
import { type Finding, warning } from '../../base/finding.ts';
import type { EffectiveConfig } from '../../platform/config/effective.ts';
import { parseHostPort } from '../../platform/net/address.ts';
import { GrpcConnection } from '../../transport/grpc/connection.ts';
import { isOfOtherServer } from '../../transport/socket/causes.ts';
import type { MeshTls } from '../../transport/tls/mesh-tls.ts';

const CONNECT_TIMEOUT = millis(3_000);

/**
 * Connects to the address that the running agent advertises, and warns if something else responds there. It is only a
 * warning, because the name may resolve differently inside the cluster. A failure to connect is not reported, because
 * many pods cannot reach their own load balancer.
 */
export async function checkOwnAddress(
  address: string,
  { nodeId, gossip: { proxy } }: EffectiveConfig,
  tls: MeshTls | undefined,
): Promise<readonly Finding[]> {
  const target = parseHostPort(address);
  if (target === undefined) return [];
  const cause = await new Promise<string | undefined>((resolve) => {
    const connection = new GrpcConnection(target, {
      proxy,
      tls,
      connectTimeout: CONNECT_TIMEOUT,
      up: () => {
        const { peer = nodeId } = connection;
        resolve(
          peer === nodeId ? undefined : `the agent of ${peer} responds there: check the DNS record and the route`,
        );
        connection.close();
      },
      ended: (detail) => resolve(isOfOtherServer(detail) ? detail : undefined),
    });
  });
  return cause === undefined
    ? []
    : [warning('own address', `${address} does not lead to this agent from here: ${cause}`)];
}
