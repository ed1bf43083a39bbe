import { expect, it } from 'vitest';
import { providerProblem } from '../../../../../src/sign-in/auth/identity/provider-check.ts';
import { describedProvider } from '../../../../helpers/sign-in/described-provider.ts';

it('the check of a provider accepts one that lists no PKCE methods, also with a slash at the end of its issuer', async () => {
  const url = await describedProvider({ metadata: (issuer) => ({ issuer: `${issuer}/` }) });
  expect(await providerProblem({ issuer: `${url}/` })).toBeUndefined();
  expect(await providerProblem({ issuer: url })).toMatch(/calls itself \S+\/, .* mind the slash/);
  expect(await providerProblem({ issuer: `${url}/realms/x` })).toContain('openid-configuration has the status 404');
});

it.each([
  ['does not support PKCE', { code_challenge_methods_supported: ['plain'] }, 'RSA'],
  ['with no public key', { id_token_signing_alg_values_supported: ['HS256'] }, 'RSA'],
  ['with no public key', {}, 'oct'],
  ['names no authorization_endpoint', { authorization_endpoint: 'file:///etc/passwd' }, 'RSA'],
])('the check of a provider says "%s" for %j and a key of the type %s', async (problem, fields, kty) => {
  const issuer = await describedProvider({ metadata: () => fields, keys: [{ kty }] });
  expect(await providerProblem({ issuer })).toContain(problem);
});

it('the check of a provider names a wrong file, without its content', async () => {
  const issuer = await describedProvider({});
  expect(await providerProblem({ issuer, caFile: 'LICENSE' })).toContain('has no valid certificate');
  expect(await providerProblem({ issuer, pageClientSecretFile: 'LICENSE' })).toMatch(/only the secret: .* blanks$/);
});
