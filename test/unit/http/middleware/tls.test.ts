import type { AddressInfo } from 'node:net';
import { connect } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { selfSigned } from '../../../helpers/platform/certificates.ts';
import { MEMBERLIST } from '../fixture.ts';
import { READ_TOKEN, setUpSecured } from '../secured.ts';

async function setUpTls() {
  return setUpSecured({ certificate: await selfSigned('unit') });
}

describe('with TLS', () => {
  it('answers have an HSTS header', async () => {
    const { app } = await setUpTls();
    const answer = await app.inject('/livez');
    expect(answer.headers['strict-transport-security']).toBe('max-age=31536000');
  });

  it('session cookies are Secure and have the prefix __Host-', async () => {
    const { app } = await setUpTls();
    const answer = await app.inject({ method: 'POST', url: '/login', payload: { token: READ_TOKEN } });
    expect(answer.cookies).toEqual([
      expect.objectContaining({ name: '__Host-muster-session', secure: true, path: '/' }),
    ]);
    const cookies = { '__Host-muster-session': answer.cookies[0]?.value ?? '' };
    const page = await app.inject({ url: MEMBERLIST, cookies, headers: { accept: 'text/html' } });
    expect(page.statusCode).toBe(200);
    expect(page.cookies).toEqual([
      expect.objectContaining({ name: '__Host-muster-csrf', secure: true, httpOnly: true }),
    ]);
  });

  it('a client cannot choose a key exchange that blocks the event loop', async () => {
    const { app } = await setUpTls();
    await app.listen({ host: '127.0.0.1', port: 0 });
    const { port } = app.server.address() as AddressInfo;
    const handshake = async (ecdhCurve: string): Promise<string> =>
      new Promise((resolve) => {
        const socket = connect({ port, host: '127.0.0.1', ecdhCurve, rejectUnauthorized: false });
        socket.once('secureConnect', () => resolve('accepted')).once('error', () => resolve('refused'));
        socket.once('secureConnect', () => socket.destroy());
      });
    expect([await handshake('P-256'), await handshake('ffdhe8192')]).toEqual(['accepted', 'refused']);
    await app.close();
  });
});
