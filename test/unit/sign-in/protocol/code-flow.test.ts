import { text } from 'node:stream/consumers';
import { generateKeyPair, SignJWT } from 'jose';
import { describe, expect, it } from 'vitest';
import { CodeFlow } from '../../../../src/sign-in/protocol/code-flow.ts';
import { reservePorts } from '../../../helpers/general/ports.ts';
import { describedProvider } from '../../../helpers/sign-in/described-provider.ts';

it('a sign-in names the identity provider that can not be reached', async () => {
  const [port] = await reservePorts(1);
  const issuer = `http://127.0.0.1:${port}`;
  const flow = new CodeFlow({ issuer, clientId: 'muster' });
  await expect(flow.begin('http://127.0.0.1:2/callback')).rejects.toThrow(
    `the identity provider ${issuer} cannot be used: connection refused`,
  );
});

it.each([
  { offered: undefined, tried: ['header'] },
  { offered: ['client_secret_basic'], tried: ['header'] },
  { offered: ['client_secret_post'], tried: ['body'] },
  { offered: ['client_secret_basic', 'client_secret_post'], tried: ['body', 'header'] },
])(
  'a client secret goes to $tried if the provider offers $offered, and into no message',
  async ({ offered, tried }) => {
    const seen: string[] = [];
    const issuer = await describedProvider({
      metadata: () => ({ token_endpoint_auth_methods_supported: offered }),
      token: (request, response) => {
        void text(request).then((body) => {
          if (body.includes('client_secret=hush')) seen.push('body');
          if (request.headers.authorization === `Basic ${btoa('muster:hush')}`) seen.push('header');
          response.writeHead(401, { 'www-authenticate': 'Basic realm="test"' });
          return response.end(JSON.stringify({ error: 'invalid_client', error_description: 'hush has expired' }));
        });
      },
    });
    const flow = new CodeFlow({ issuer, clientId: 'muster', secret: async () => 'hush' });
    const { pending } = await flow.begin(`${issuer}/callback`);
    await expect(flow.finish(new URL(`${issuer}/callback?code=1&state=${pending.state}`), pending)).rejects.toThrow(
      '(invalid_client): (not shown) has expired',
    );
    expect(seen).toEqual(tried);
  },
);

describe('clocks: an id token with nbf that lasts a minute', async () => {
  const { privateKey } = await generateKeyPair('RS256');

  /** Signs in at a provider whose clock is ahead by `lead` seconds, and which dates its tokens back by `back`. */
  async function signIn(lead: number, { back = 0, hasDate = true } = {}) {
    const issuer: string = await describedProvider({
      token: (_request, response) => {
        const now = Math.round(Date.now() / 1_000) + lead;
        const claims = { iss: issuer, aud: 'muster', sub: 'alice', nonce: 'n', iat: now - back, nbf: now - back };
        const signed = new SignJWT({ ...claims, exp: now + 60 }).setProtectedHeader({ alg: 'RS256' }).sign(privateKey);
        response.setHeader('content-type', 'application/json');
        if (hasDate) response.setHeader('date', new Date(now * 1_000).toUTCString());
        void signed.then((token) =>
          response.end(JSON.stringify({ token_type: 'bearer', access_token: 'a', id_token: token })),
        );
      },
    });
    const flow = new CodeFlow({ issuer, clientId: 'muster' });
    const { pending } = await flow.begin(`${issuer}/callback`, { nonce: 'n' });
    return flow.finish(new URL(`${issuer}/callback?code=1&state=${pending.state}`), pending);
  }

  it.each([120, 290, -290])('is accepted from a provider that is %i s ahead', async (lead) => {
    expect(await signIn(lead)).toMatchObject({ claims: { sub: 'alice' } });
  });

  it.each([
    { lead: 1_200, options: {}, said: '20m behind' },
    { lead: -1_200, options: {}, said: '20m ahead of' },
    { lead: 1_200, options: { back: 300 }, said: '20m behind' },
    { lead: 1_200, options: { hasDate: false }, said: '20m behind' },
  ])('names the clock that is $said the provider, with $options', async ({ lead, options, said }) => {
    await expect(signIn(lead, options)).rejects.toThrow(
      new RegExp(`^the clock of this machine is ${said} that of the identity provider`),
    );
  });
});
