import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { type Issued, makeNodeCertificate } from '../../test/helpers/platform/certificates.ts';

/** Writes the files that `deploy/sidecar/patch.yaml` mounts, and returns the variables of the sidecar `node-1`. */
export async function writeSidecarSettings(
  folder: string,
  ca: Issued,
  apiUrl: string,
  apiCa: string,
  secretPort: number,
): Promise<NodeJS.ProcessEnv> {
  const write = async (name: string, text: string): Promise<string> => {
    await writeFile(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  const { cert, key } = await makeNodeCertificate('default', 'node-1', ca);
  return {
    NODE_ENV: 'production',
    MUSTER_CONTAINER: 'true',
    MUSTER_CONFIG: await write('muster.yaml', stringify({ gossip: { tls: { cert, key, ca: ca.cert } } })),
    MUSTER_SUPERVISE: 'true',
    MUSTER_REPLICATED: 'true',
    MUSTER_METRICS_BIND: '127.0.0.1:0',
    MUSTER_DATA_DIR: join(folder, 'data'),
    MUSTER_API_CA_FILE: await write('ca.crt', apiCa),
    MUSTER_API_TOKEN_FILE: await write('health-token', 'token'),
    MUSTER_API_CHECK_URL: `${apiUrl}/readyz`,
    MUSTER_OVERRIDES_FILE: await write('overrides.yaml', 'cluster: { labels: { env: prod } }'),
    MUSTER_STATE_SECRET: 'state',
    MUSTER_STATE_TOKEN_FILE: await write('token', 'token'),
    KUBERNETES_SERVICE_HOST: '127.0.0.1',
    KUBERNETES_SERVICE_PORT: String(secretPort),
  };
}
