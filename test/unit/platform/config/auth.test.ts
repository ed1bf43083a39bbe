import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { loadAuthConfig } from '../../../../src/platform/config/auth.ts';
import { formatProblem } from '../../../../src/platform/config/problem.ts';
import { configOf, type Given, inputOf } from './inputs.ts';

const FILE = `
nodeId: prod-eu
gossip: { bind: 0.0.0.0:7946 }
auth:
  usersFile: users.yaml
  tls: { cert: auth.crt, key: auth.key }
`;

const load = (given: Given): unknown => {
  const loaded = loadAuthConfig(inputOf(given));
  return loaded.ok ? loaded.value : loaded.error.map(formatProblem);
};

const announced = (file: string) => configOf({ file }).cluster.authUrl;

const warningsOf = (given: Given): unknown => {
  const loaded = loadAuthConfig(inputOf(given));
  return loaded.ok ? loaded.value.warnings?.map(formatProblem) : loaded.error;
};

describe('a slip in the configuration', () => {
  it.each(['[]', '""', '', '\n    -'])('is a warning if auth.grantableRoles is %j', (value) => {
    expect(warningsOf({ file: `${FILE}  grantableRoles: ${value}\n` })).toEqual([
      expect.stringMatching(/:7 auth\.grantableRoles: is empty, .*list a role, or remove the key$/),
    ]);
  });

  it.each(['[view]', 'null'])('is not found if auth.grantableRoles is %s', (value) => {
    expect(warningsOf({ file: `${FILE}  grantableRoles: ${value}\n` })).toBeUndefined();
  });

  it('is a warning of the agent and the auth server if YAML drops a "!"', () => {
    const file = `${FILE.replace('0.0.0.0', '127.0.0.1')}cluster: { labels: { env: ! prod } }\n`;
    const expected = [expect.stringContaining(':7: YAML drops a "!"')];
    expect(warningsOf({ file })).toEqual(expected);
    expect(configOf({ file }).warnings?.map(formatProblem)).toEqual(expected);
  });
});

describe('the configuration of the auth server', () => {
  it('comes from the file of the agent, whose other settings do not matter', () => {
    expect(load({ file: FILE, env: { MUSTER_HTTP_BIND: '0.0.0.0:8080' } })).toMatchObject({
      nodeId: 'prod-eu',
      bind: { host: '0.0.0.0', port: 8443 },
      usersFile: 'users.yaml',
    });
    expect(configOf({ file: FILE.replace('0.0.0.0', '127.0.0.1') })).toMatchObject({ nodeId: 'prod-eu' });
  });

  it('listens on loopback without a certificate', () => {
    const flags = { authUsersFile: 'users.yaml' };
    expect(load({ flags })).toMatchObject({ bind: { host: '127.0.0.1', port: 8443 } });
    expect(load({ flags: { ...flags, authBind: '10.0.0.1:8443' } })).toEqual([
      expect.stringMatching(/^--auth-bind: must be a loopback address or come with --auth-tls-cert/),
    ]);
  });

  it('is announced to the mesh by the agent if others can sign in there', () => {
    const file = FILE.replace('bind: 0.0.0.0:7946', 'advertise: muster.eu.example.com:7946');
    expect(announced(file)).toBe('https://muster.eu.example.com:8443');
    expect(announced(file.replace('usersFile: users.yaml', ''))).toBeUndefined();
    expect(announced(file.replace(/tls: .*/, ''))).toBeUndefined();
    expect(announced(`${file}cluster: { authUrl: https://auth.example.com }`)).toBe('https://auth.example.com');
  });

  it('needs an identity source, and a key with its certificate', () => {
    const oidc = { authOidcIssuer: 'https://login.example.com', authOidcClientId: 'muster' };
    expect(load({ flags: { authUsersFile: 'users.yaml', ...oidc, authOidcPageClientId: 'muster' } })).toEqual([
      expect.stringMatching(/^--auth-oidc-page-client-id: must not be the client of --auth-oidc-client-id/),
    ]);
    expect(load({ flags: { authTlsCert: 'auth.crt' } })).toEqual([
      expect.stringContaining('needs --auth-tls-key too'),
      expect.stringMatching(/^--auth-users-file: must name a file/),
    ]);
  });
});

describe('the public address of the auth server', () => {
  const file = FILE.replace('bind: 0.0.0.0:7946', 'advertise: mesh.example.com:7946');
  const certificate = { authPublicTlsCert: 'public.crt', authPublicTlsKey: 'public.key' };
  const withCertificate = (flags: Readonly<Record<string, string>>) =>
    load({ file, flags: { ...certificate, ...flags } });

  it('stands beside that of the mesh, whose host and port may differ from those of gossip', () => {
    const authPublicUrl = 'https://Muster.example.com:443/';
    expect(withCertificate({ authPublicUrl })).toMatchObject({
      urls: ['https://mesh.example.com:8443'],
      publicUrl: 'https://muster.example.com',
      publicTls: { cert: 'public.crt', key: 'public.key' },
    });
    expect(load({ file, flags: { authPublicUrl, authUrl: 'https://auth.example.com/' } })).toMatchObject({
      urls: ['https://auth.example.com', 'https://mesh.example.com:8443'],
      bind: { port: 8443 },
    });
  });

  it.for([
    [{}, 'needs --auth-public-url too'],
    [{ authPublicUrl: 'https://mesh.example.com' }, 'must have another name than --auth-url'],
    [{ authPublicUrl: 'https://192.0.2.1' }, 'must have a DNS name'],
    [{ authPublicUrl: 'http://muster.example.com' }, 'must be an https:// URL'],
    [{ authPublicUrl: 'https://muster.example.com/muster' }, 'without credentials or path'],
  ] as const)('with a certificate refuses %j', ([flags, problem]) => {
    expect(withCertificate(flags)).toEqual([expect.stringContaining(problem)]);
  });
});

describe('the way of the auth server to an agent with TLS', () => {
  const flags = { authUsersFile: 'users.yaml', httpTlsCert: 'agent.crt' };

  it('is HTTPS on loopback, without verification', () => {
    expect(loadAuthConfig(inputOf({ flags }))).toMatchObject({
      value: { agent: { url: 'https://127.0.0.1:8080', tls: { rejectUnauthorized: false } } },
    });
  });

  it('is verified if --auth-agent names it', () => {
    const loaded = loadAuthConfig(inputOf({ flags: { ...flags, authAgent: 'https://agent.example' } }));
    expect(loaded.ok && loaded.value.agent).toEqual({ url: 'https://agent.example', basePath: '' });
  });
});

describe('the settings of a provider, of impersonation and of grantable roles', () => {
  const flags = {
    authUsersFile: 'users.yaml',
    authOidcIssuer: 'https://login.example.com',
    authOidcClientId: 'muster',
  };

  it('come from the example file', () => {
    const file = readFileSync('examples/muster.yaml', 'utf8');
    expect(load({ file, flags: { authImpersonate: true, authBind: '127.0.0.1:0' } })).toMatchObject({
      oidc: { redirectPorts: [8000, 18_000], scopes: ['profile', 'email', 'groups'], nameClaim: 'upn' },
      impersonation: { prefix: 'muster:' },
      grantableRoles: ['view', 'edit'],
    });
  });

  it('take scopes as providers write them, and an empty list of roles as none', () => {
    const config = load({ file: 'auth: { grantableRoles: [], oidc: { scopes: openid profile } }', flags });
    expect(config).toMatchObject({ oidc: { scopes: ['openid', 'profile'] } });
    expect(config).not.toHaveProperty('grantableRoles');
    expect(config).not.toHaveProperty('impersonation');
  });

  it.each(['', 's', 'system', 'system:', 'system:x', 'a b', 'a/'])('refuse the prefix %j', (prefix) => {
    expect(load({ flags: { ...flags, authImpersonate: true, authImpersonationPrefix: prefix } })).toEqual([
      expect.stringMatching(/^--auth-impersonation-prefix: must be 1 to 64/),
    ]);
  });

  it.each([
    [{ authImpersonationPrefix: 'oidc:' }, 'needs --auth-impersonate too'],
    [{ authOidcPageClientSecretFile: 'secret' }, 'needs --auth-oidc-page-client-id too'],
    [
      { authOidcIssuer: undefined, authOidcClientId: undefined, authOidcCaFile: 'ca.crt' },
      'needs --auth-oidc-issuer too',
    ],
    [{ authOidcClientSecret: 'my secret' }, 'without spaces, got "(not shown)"'],
    [{ authOidcRedirectPorts: ['8000,0'] }, 'ports from 1 to 65535, got "0"'],
    [{ authOidcRedirectHost: '0.0.0.0' }, 'one of 127.0.0.1, localhost'],
    [{ authOidcSubjectClaim: 'aud' }, 'a claim about the user'],
  ])('refuse %j', (more, message) => {
    expect(load({ flags: { ...flags, ...more } })).toEqual([expect.stringContaining(message)]);
  });
});
