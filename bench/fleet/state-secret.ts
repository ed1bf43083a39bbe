import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Issued } from '../../test/helpers/platform/certificates.ts';

interface StateSecret {
  readonly port: number;
  /** The updates so far, and the size of their bodies. */
  readonly written: { readonly count: number; readonly bytes: number };
  close(): void;
}

/** An API server on loopback with a single Secret, which keeps what an agent writes. */
export async function serveStateSecret(certificate: Issued): Promise<StateSecret> {
  let secret = JSON.stringify({ metadata: { resourceVersion: '1' } });
  const written = { count: 0, bytes: 0 };
  const server = createServer(certificate, (request, response) => {
    let body = '';
    request.setEncoding('utf8').on('data', (text: string) => {
      body += text;
    });
    request.on('end', () => {
      if (request.method === 'PUT') {
        secret = body;
        written.count += 1;
        written.bytes += Buffer.byteLength(body);
      }
      response.end(secret);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as AddressInfo).port, written, close: () => void server.close() };
}
