import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { receivedBody } from '../../helpers/general/http-messages.ts';
import { makeCertificate } from '../../helpers/platform/certificates.ts';
import type { Lab } from './lab.ts';

/** Plays an API server with one state Secret until the test ends. @returns the variables with which pods use it */
export async function serveStateSecret(
  { agents, network }: Lab,
  context: TestContext,
): Promise<Record<string, string>> {
  const [issuer, folder] = await Promise.all([agents.ca, agents.directory()]);
  for (const [name, text] of Object.entries({ token: 'token', namespace: 'shop', 'ca.crt': issuer.cert }))
    writeFileSync(join(folder, name), text);
  let secret = { metadata: { resourceVersion: '1' } };
  const update = (sent: typeof secret): number => {
    const { resourceVersion } = secret.metadata;
    if (sent.metadata.resourceVersion !== resourceVersion) return 409;
    secret = { ...sent, metadata: { resourceVersion: String(Number(resourceVersion) + 1) } };
    return 200;
  };
  const certificate = await makeCertificate({ issuer, names: [{ type: 7, ip: network.observer }] });
  const server = createServer(certificate, (request, response) => {
    void receivedBody(request).then((body) => {
      const status = request.method === 'PUT' ? update(JSON.parse(body) as typeof secret) : 200;
      return response.writeHead(status).end(JSON.stringify(secret));
    });
  });
  await once(server.listen(0, network.observer), 'listening');
  context.onTestFinished(() => server.close().closeAllConnections());
  return {
    KUBERNETES_SERVICE_HOST: network.observer,
    KUBERNETES_SERVICE_PORT: String((server.address() as AddressInfo).port),
    MUSTER_STATE_SECRET: 'muster-agent-state',
    MUSTER_STATE_TOKEN_FILE: join(folder, 'token'),
  };
}
