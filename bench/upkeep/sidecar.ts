import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type Issued, selfSigned } from '../../test/helpers/platform/certificates.ts';
import { untilLogged } from '../clusters/polling.ts';
import { startApiServer } from '../fleet/api-server.ts';
import { serveStateSecret } from '../fleet/state-secret.ts';
import { asInTheImage } from '../mesh/muster.ts';
import { childrenOf } from '../mesh/process-figures.ts';
import { writeSidecarSettings } from '../sidecar/settings.ts';
import { HEAP_PROBE, liveHeapMiB } from './live-heap.ts';
import { writeReadersSettings } from './logins.ts';

export const SIDECAR_GOSSIP = '127.0.0.1:7946';
export const SIDECAR_HTTP = '127.0.0.1:7980';
const SERVER_PORT = 8_080;

export interface MeasuredSidecar {
  readonly secretWrites: { readonly count: number; readonly bytes: number };
  /** Adds up a figure of the supervisor and the agent. Throws if the agent has restarted. */
  total(figureOf: (pid: number) => number): number;
  /** The sum of both after a garbage collection. Only the sidecar of a soak can report it. */
  liveHeapMiB(): Promise<number>;
  /** Stops both in order, so that Node.js writes its profiles. */
  stop(): Promise<void>;
}

/** Starts the container of `deploy/sidecar/patch.yaml`, with stand-ins for its pod's server and the API server. */
export async function startSidecar(
  args: readonly string[],
  folder: string,
  ca: Issued,
  isSoak: boolean,
): Promise<MeasuredSidecar> {
  const apiCertificate = await selfSigned('kubernetes');
  const apiServer = await startApiServer('sidecar', apiCertificate);
  const secret = await serveStateSecret(apiCertificate);
  await once(createServer((_, response) => response.end()).listen(SERVER_PORT, '127.0.0.1'), 'listening');
  const env = {
    ...asInTheImage(),
    ...(await writeSidecarSettings(folder, ca, apiServer.url, apiCertificate.cert, secret.port)),
    ...(isSoak && (await writeReadersSettings(folder))),
    HOME: folder,
    MUSTER_NODE_ID: 'node-1',
    MUSTER_LOG_FORMAT: 'json',
    MUSTER_GOSSIP_BIND: SIDECAR_GOSSIP,
    MUSTER_HTTP_BIND: SIDECAR_HTTP,
    MUSTER_SIBLINGS: 'localhost',
    MUSTER_API_ENDPOINT: apiServer.url,
    MUSTER_SERVICE_URL: 'https://node-1.example.com',
    MUSTER_CHECK_LAST_KNOWN: 'false',
    MUSTER_SERVICE_CHECK_URL: `http://127.0.0.1:${SERVER_PORT}/`,
  };
  const command = [...(isSoak ? [HEAP_PROBE] : []), ...args, 'agent'];
  const supervisor = spawn(process.execPath, command, { env, stdio: ['ignore', 'pipe', 'pipe'] });
  await untilLogged(supervisor, '"msg":"ready"');
  const { pid = 0 } = supervisor;
  const pids = [pid, ...childrenOf(pid)];
  return {
    secretWrites: secret.written,
    total: (figureOf) => pids.reduce((sum, each) => sum + figureOf(each), 0),
    async liveHeapMiB() {
      const heaps = await Promise.all(pids.map(async (each) => liveHeapMiB(each, folder)));
      return heaps.reduce((sum, heap) => sum + heap);
    },
    async stop() {
      supervisor.kill('SIGTERM');
      await once(supervisor, 'close');
    },
  };
}
