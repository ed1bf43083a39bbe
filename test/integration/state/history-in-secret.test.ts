import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { historyStores } from '../../../src/state/history/stores.ts';
import { HANG_MS } from '../../helpers/general/patience.ts';
import { listen } from '../../helpers/node/api-monitor.ts';
import { selfSigned } from '../../helpers/platform/certificates.ts';
import { useProxyVariables } from '../../helpers/platform/proxy-variables.ts';
import { configOf } from '../../unit/platform/config/inputs.ts';

const SECRET = JSON.stringify({ metadata: { resourceVersion: '1' } });

/** Reads the history from an API server that responds to each write with this status. */
async function storedInSecret(writeStatus: number, keepsState: boolean) {
  const credentials = await selfSigned('kubernetes');
  const methods: unknown[] = [];
  const server = createServer(credentials, (request, response) => {
    methods.push(request.method);
    request.resume();
    response.writeHead(request.method === 'GET' ? 200 : writeStatus).end(SECRET);
  });
  const { port } = await listen(server, 'https');
  useProxyVariables({ KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: String(port) });

  const folder = await mkdtemp(join(tmpdir(), 'muster-history-'));
  onTestFinished(async () => rm(folder, { recursive: true }));
  const stateTokenFile = join(folder, 'token');
  await writeFile(stateTokenFile, 'made-up');
  await writeFile(join(folder, 'ca.crt'), credentials.cert);

  const config = { ...configOf(), stateSecret: 'muster-state', stateTokenFile };
  const [store] = historyStores(config, () => keepsState);
  const stored = await store?.(AbortSignal.timeout(HANG_MS));
  return { write: async () => stored?.replace(Uint8Array.of(1)), methods };
}

describe('the history in the state Secret', () => {
  it.each([
    [200, true],
    [409, false],
  ])('counts as written after the status %i: %s', async (status, isWritten) => {
    const { write, methods } = await storedInSecret(status, true);
    expect(await write()).toBe(isWritten);
    expect(methods).toEqual(['GET', 'PUT']);
  });

  it('is not written while the agent keeps no state there, as in the Secret of another mesh', async () => {
    const { write, methods } = await storedInSecret(200, false);
    expect(await write()).toBe(false);
    expect(methods).toEqual(['GET']);
  });

  it('fails if the write is refused, so that the keeper warns of it', async () => {
    const { write } = await storedInSecret(403, true);
    await expect(write()).rejects.toThrow('403');
  });
});
