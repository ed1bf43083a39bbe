import { once } from 'node:events';
import type { AddressInfo, Server, Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { type Issued, makeCa, makeCertificate } from '../platform/certificates.ts';

export interface AuthCertificates {
  readonly ca: Issued;
  /** Those of the auth servers of two clusters. */
  readonly credentials: Readonly<Record<'eu' | 'us', Issued>>;
}

export async function issueAuthCertificates(): Promise<AuthCertificates> {
  const ca = await makeCa();
  const issue = async (id: string): Promise<Issued> => {
    const names = [
      { type: 6 as const, value: `spiffe://acme/auth/${id}` },
      { type: 7 as const, ip: '127.0.0.1' },
    ];
    return makeCertificate({ issuer: ca, names });
  };
  return { ca, credentials: { eu: await issue('eu'), us: await issue('us') } };
}

/** Opens a server until the end of the test, and returns its host and port. */
export async function listen(server: Server): Promise<string> {
  const open = new Set<Socket>();
  server.on('connection', (socket: Socket) => open.add(socket));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of open) socket.destroy();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
