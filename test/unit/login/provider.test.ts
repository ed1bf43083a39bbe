import { expect, it } from 'vitest';
import { flowAt, readProvider } from '../../../src/login/credentials/provider.ts';
import { makeCa, makeCertificate } from '../../helpers/certificates.ts';
import { describedProvider } from '../../helpers/described-provider.ts';

it.each([
  { issuer: 'http://login.test' },
  { issuer: 'file:///etc/passwd' },
  { clientId: 'a\u001b[2J' },
  { clientSecret: 'a\r\nb' },
  { redirectHost: 'evil.test' },
  { redirectPorts: [70_000] },
  { scopes: ['profile admin'] },
  { certificateAuthority: '/etc/ssl/ca.pem' },
])('muster login refuses a provider with %j', (field) => {
  expect(() => readProvider({ issuer: 'https://login.test', clientId: 'muster', ...field })).toThrow(
    `with an invalid ${Object.keys(field)[0]}`,
  );
});

it("muster login takes a provider's CA from the auth server only if the browser goes straight to the issuer", async () => {
  const ca = await makeCa();
  const tls = await makeCertificate({ issuer: ca, names: [{ type: 7, ip: '127.0.0.1' }] });
  const reach = async (page: (issuer: string) => string) => {
    const issuer = await describedProvider({ tls, metadata: (own) => ({ authorization_endpoint: page(own) }) });
    return flowAt(readProvider({ issuer, clientId: 'muster', certificateAuthority: ca.cert }));
  };
  await expect(reach((issuer) => `${issuer}/auth`)).resolves.toBeDefined();
  await expect(reach(() => 'https://evil.test/auth')).rejects.toThrow('only the auth server vouches');
  await expect(reach((issuer) => `${issuer}/auth?nonce=other`)).rejects.toThrow('only the auth server vouches');
});
