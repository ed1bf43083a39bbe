import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { MAX_ID_BYTES, nodeId } from '../../../src/base/brands.ts';
import { callSibling, SIBLING_PROTOCOL, serveSibling } from '../../../src/transport/alpn/sibling.ts';
import { makeCa, makeNodeCertificate } from '../../helpers/platform/certificates.ts';
import { openMeshTls } from '../../helpers/transport/mesh-tls.ts';

test('sibling calls: news arrives only if it can be the id of a member', async () => {
  const ca = await makeCa();
  const credentials = await makeNodeCertificate('acme', 'app', ca);
  const received: unknown[] = [];
  const server = createServer({ ...credentials, ALPNProtocols: [SIBLING_PROTOCOL] }, (socket) => {
    socket.on('error', () => socket.destroy());
    serveSibling(socket, ({ news }, respond) => {
      received.push(news);
      respond({ instance: 'b', name: 'pods', isSettled: true });
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const tls = await openMeshTls({ id: 'app', credentials, ca });
  onTestFinished(() => tls.close());
  const { port } = server.address() as AddressInfo;
  for (const news of ['', 'x'.repeat(MAX_ID_BYTES + 1), 'eu'])
    await callSibling({ host: '127.0.0.1', port }, { ask: 'service', news: nodeId(news) }, { tls });
  expect(received).toEqual(['eu']);
});
