import dns from 'node:dns/promises';
import { syncBuiltinESMExports } from 'node:module';
import { createServer } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { expect, it, onTestFinished, vi } from 'vitest';
import { enableDirectFallback } from '../../../../src/platform/net/direct-fallback.ts';
import { connectToCluster } from '../../../../src/sign-in/gateway/tunnel/connect.ts';
import { useProxyVariables } from '../../../helpers/platform/proxy-variables.ts';
import { issueAuthCertificates, listen } from '../../../helpers/sign-in/auth-servers.ts';

/** Connects from `eu` to `us.test`, which resolves to loopback, while the proxy of the environment refuses it. */
async function connectFrom(ownHost: string) {
  const { ca, credentials } = await issueAuthCertificates();
  const us = await listen(createTlsServer(credentials.us, (socket) => socket.on('error', () => undefined)));
  const proxy = await listen(createServer((socket) => socket.resume().end('HTTP/1.1 403 Forbidden\r\n\r\n')));
  useProxyVariables({ HTTPS_PROXY: proxy });
  const lookup = vi.spyOn(dns, 'lookup').mockResolvedValue([{ address: '127.0.0.1', family: 4 }] as never);
  syncBuiltinESMExports();
  onTestFinished(() => {
    lookup.mockRestore();
    syncBuiltinESMExports();
  });
  onTestFinished(enableDirectFallback(() => undefined));
  const members = Object.entries({ eu: ownHost, us: us.replace('127.0.0.1', 'us.test') }).map(([id, host]) => ({
    id,
    address: '127.0.0.1:1',
    peerState: 'HEALTHY',
    verified: true,
    state: { authUrl: `https://${host}`, apiPort: 1 },
  }));
  const config = { mesh: 'acme', nodeId: 'eu', meshCa: ca.cert };
  return connectToCluster('us', { config, fetchMemberlist: async () => members, certificate: () => credentials.eu });
}

it('a gateway reaches another cluster directly if an injected proxy refuses it', async () => {
  const socket = await connectFrom('127.0.0.1');
  expect(socket).toMatchObject({ authorized: true });
  socket.destroy();
});

it('a gateway never connects to an address of its own machine in place of a proxy', async () => {
  await expect(connectFrom('eu.test')).rejects.toThrow(/^us cannot be reached: the proxy .* returned 403/);
});
