import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { receivedBody } from '../../helpers/general/http-messages.ts';
import { makeCertificate } from '../../helpers/platform/certificates.ts';
import type { Lab, Lifetime } from './lab.ts';

interface Secret {
  readonly metadata: { readonly resourceVersion: string };
  readonly data?: { readonly history?: string };
}

interface StoredHistory {
  readonly members: readonly (readonly [string, { readonly periods: readonly { kind: string; end?: number }[] }])[];
}

/** The ids of the members whose failure lasts, according to the history in a Secret. */
function failedIn({ data }: Secret): readonly string[] {
  if (data?.history === undefined) return [];
  const { members } = JSON.parse(gunzipSync(Buffer.from(data.history, 'base64')).toString()) as StoredHistory;
  return members
    .filter(([, { periods }]) => periods.some(({ kind, end }) => kind === 'failure' && end === undefined))
    .map(([id]) => id);
}

/** Plays an API server with one state Secret until the test ends. Pods use it with the variables in `env`. */
export async function serveStateSecret({ agents, network }: Lab, context: Lifetime) {
  const [issuer, folder] = await Promise.all([agents.ca, agents.directory()]);
  for (const [name, text] of Object.entries({ token: 'token', namespace: 'shop', 'ca.crt': issuer.cert }))
    writeFileSync(join(folder, name), text);
  let secret: Secret = { metadata: { resourceVersion: '1' } };
  const update = (sent: Secret): number => {
    const { resourceVersion } = secret.metadata;
    if (sent.metadata.resourceVersion !== resourceVersion) return 409;
    secret = { ...sent, metadata: { resourceVersion: String(Number(resourceVersion) + 1) } };
    return 200;
  };
  const certificate = await makeCertificate({ issuer, names: [{ type: 7, ip: network.observer }] });
  const server = createServer(certificate, (request, response) => {
    void receivedBody(request).then((body) => {
      const status = request.method === 'PUT' ? update(JSON.parse(body) as Secret) : 200;
      return response.writeHead(status).end(JSON.stringify(secret));
    });
  });
  await once(server.listen(0, network.observer), 'listening');
  context.onTestFinished(() => server.close().closeAllConnections());
  const env = {
    KUBERNETES_SERVICE_HOST: network.observer,
    KUBERNETES_SERVICE_PORT: String((server.address() as AddressInfo).port),
    MUSTER_STATE_SECRET: 'muster-agent-state',
    MUSTER_STATE_TOKEN_FILE: join(folder, 'token'),
  };
  return { env, failedMembers: () => failedIn(secret) };
}
