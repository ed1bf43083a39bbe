import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { AuthApi } from '../../../../src/sign-in/api-client/auth-api.ts';
import { signInWithBrowser } from '../../../../src/sign-in/login/credentials/browser-sign-in.ts';
import { flowAt, readProvider } from '../../../../src/sign-in/login/credentials/provider.ts';
import { accountPrompt } from '../../../../src/sign-in/protocol/code-flow.ts';
import { recordedInvocation } from '../../../helpers/cli/invocation.ts';
import { makeCa, makeCertificate } from '../../../helpers/platform/certificates.ts';
import { describedProvider } from '../../../helpers/sign-in/described-provider.ts';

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
  await expect(reach(() => 'https://evil.test/auth')).rejects.toThrow('only the sign-in server vouches');
  await expect(reach((issuer) => `${issuer}/auth?nonce=other`)).rejects.toThrow('only the sign-in server vouches');
});

it.each([
  { issuer: 'https://accounts.google.com', prompt: 'select_account' },
  { issuer: 'https://login.microsoftonline.com/tenant/v2.0', prompt: 'select_account' },
  { issuer: 'https://acme.okta.com/oauth2/default', prompt: 'login' },
  { issuer: 'https://login.test', prompt_values_supported: ['none', 'login'], prompt: 'login' },
  { issuer: 'https://login.test', prompt_values_supported: ['login', 'select_account'], prompt: 'select_account' },
])('prompt: $issuer is asked for another account with $prompt', ({ prompt, ...metadata }) => {
  expect(accountPrompt(metadata)).toBe(prompt);
});

it('prompt: the sign-in begins again without it if the provider refuses it, and a refused account is told the flag', async () => {
  const issuer = await describedProvider({ metadata: () => ({ scopes_supported: ['groups'] }) });
  const errors = ['invalid_scope', 'invalid_request', 'access_denied'];
  const asked: (string | null)[][] = [];
  const read = async (): Promise<string> => {
    const query = new URL(/^http\S+$/m.exec(invocation.shown.at(-2) ?? '')?.[0] ?? '').searchParams;
    asked.push([query.get('prompt'), query.get('scope')]);
    return `${query.get('redirect_uri')}?state=${query.get('state')}&error=${errors.shift()}`;
  };
  const invocation = recordedInvocation({ openPrompt: () => ({ read, close: () => undefined }) });
  const signedIn = signInWithBrowser(
    { issuer, clientId: 'muster' },
    { browser: false, chooseAccount: true },
    invocation,
  );
  await expect(signedIn).rejects.toThrow('access_denied');
  expect(asked).toEqual([
    ['login', 'openid profile email groups'],
    ['login', 'openid profile email'],
    [null, 'openid profile email'],
  ]);
  expect(invocation.shown.at(-1)).toContain('--choose-account');
});

it('a login at a provider that can not be used says how to go on', async () => {
  const issuer = await describedProvider({ metadata: () => ({ token_endpoint: undefined }) });
  const signedIn = signInWithBrowser({ issuer, clientId: 'muster' }, { browser: false }, recordedInvocation());
  await expect(signedIn).rejects.toThrow(/names no token_endpoint.*run "muster doctor"/);
});

it('new key of the provider: the client repeats a request once if the auth server names a pause', async () => {
  let requests = 0;
  const server = createServer((_request, response) => {
    requests += 1;
    response.writeHead(401, { 'retry-after': '0.01' }).end(JSON.stringify({ code: 'UNAUTHENTICATED' }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const api = new AuthApi({ id: 'eu', mesh: 'acme', url }, { headers: async () => ({}) }, new AbortController().signal);
  expect(await api.members()).toMatchObject({ error: { status: 401 } });
  expect(requests).toBe(2);
});
