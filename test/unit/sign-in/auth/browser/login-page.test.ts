import { expect, it } from 'vitest';
import { startAppWithSources } from '../../../../helpers/sign-in/auth-app.ts';
import { setUpSecured } from '../../../http/secured.ts';

const SAYS = {
  token: 'Enter your token from this cluster',
  field: 'name="token"',
  provider: 'Log in with login.example.com',
  providerInTerminal: 'first run <code>muster login URL</code>',
  key: 'muster login URL --key FILE',
  tailscale: 'With Tailscale you enter nothing',
  nothing: 'There is nothing to enter here',
  ui: '<code>muster ui</code>',
  agent: '--http-token-file',
};

const saidIn = (page: string): readonly string[] =>
  Object.entries(SAYS).flatMap(([name, text]) => (page.includes(text) ? [name] : []));

it.for([
  [['key'], false, ['key', 'nothing', 'ui']],
  [['token', 'key'], false, ['token', 'field', 'key', 'ui']],
  [['oidc', 'key'], false, ['providerInTerminal', 'key', 'nothing', 'ui']],
  [['oidc', 'token'], true, ['token', 'field', 'provider', 'ui']],
  [['oidc'], true, ['provider', 'ui']],
  [['tailscale'], false, ['tailscale', 'ui']],
] as const)(
  'login page: says what to do with the sources %j (client for the page: %s)',
  async ([types, hasPageClient, said]) => {
    expect(saidIn((await startAppWithSources(types, hasPageClient).inject('/login')).body)).toEqual(said);
  },
);

it('login page: a route that refuses a browser shows the same ways to log in', async () => {
  const { statusCode, body } = await startAppWithSources(['key']).inject({
    url: '/api/v1alpha1/kubeconfig',
    headers: { accept: 'text/html' },
  });
  expect([statusCode, saidIn(body)]).toEqual([401, ['key', 'nothing', 'ui']]);
});

it('login page: that of an agent asks for its own tokens, and does not name muster ui', async ({ onTestFinished }) => {
  const { app } = setUpSecured();
  onTestFinished(async () => app.close());
  expect(saidIn((await app.inject('/login')).body)).toEqual(['field', 'agent']);
});
