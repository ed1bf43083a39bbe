import { isDeepStrictEqual } from 'node:util';
import { describe, expect, it } from 'vitest';
import { AUTH_SERVER_CONFIG } from '../../../../src/platform/config/auth.ts';
import { ALL_SETTING_LIST } from '../../../../src/platform/config/auth-settings.ts';
import { AGENT_CONFIG } from '../../../../src/platform/config/load.ts';
import type { ConfigReader } from '../../../../src/platform/config/read.ts';
import type { Setting } from '../../../../src/platform/config/setting.ts';
import { newUserKey } from '../../../../src/platform/security/user-key.ts';
import { afterReload, type Given, inputOf, runningConfigOf } from '../config/inputs.ts';

type Values = Readonly<Record<string, string>>;

const GOSSIP_TLS = { 'gossip.tls.cert': 'a.crt', 'gossip.tls.key': 'a.key', 'gossip.tls.ca': 'ca.crt' };
const AUTH_TLS = { 'auth.tls.cert': 'b.crt', 'auth.tls.key': 'b.key' };
const PLAIN = { nodeId: 'eu', 'auth.usersFile': 'users.yaml', 'gossip.bootstrapPeers': 'us.example.com:7946' };
const CERTIFIED = { ...PLAIN, ...GOSSIP_TLS, ...AUTH_TLS };

/** Each setting can be changed alone in at least one of these configurations. */
const STARTS: readonly Values[] = [
  {
    ...CERTIFIED,
    'gossip.advertise': 'eu.example.com:7946',
    stateTokenFile: 'token',
    'http.readersBind': '127.0.0.1:7981',
    'http.readersDir': 'readers',
    'http.tls.cert': 'c.crt',
    'http.tls.key': 'c.key',
    'http.oidc.issuer': 'https://id.example.com',
    'http.oidc.audience': 'muster',
    'cluster.authPublicUrl': 'https://public.example.com',
    'auth.publicTls.cert': 'd.crt',
    'auth.publicTls.key': 'd.key',
    'auth.oidc.issuer': 'https://id.example.com',
    'auth.oidc.clientId': 'cli',
    'auth.oidc.pageClientId': 'page',
    'auth.impersonate': 'false',
    'auth.tailscale.socket': 'tailscaled.sock',
  },
  CERTIFIED,
  { ...CERTIFIED, outbound: 'true' },
];

/** Each setting accepts at least one of these values. */
const VALUES = [
  'true',
  '7',
  '20',
  '700ms',
  '2m',
  '127.0.0.1:1234',
  'https://new.example.com',
  'new',
  '/new',
  'env=new',
  '10.0.0.7',
  'spiffe://new/{id}',
  newUserKey().publicKey,
];

function given(values: Values): Given {
  const entries = ALL_SETTING_LIST.filter(({ key }) => key in values).map(({ key, variable, kind }) => [
    variable,
    kind.hasFreeText ? JSON.stringify({ note: values[key] }) : values[key],
  ]);
  return { env: Object.fromEntries(entries) };
}

/** A valid change of one setting for each configuration that allows one, as the input before and after. */
function changesOf(reader: ConfigReader<object>, { key, kind }: Setting): (readonly [Given, Given])[] {
  const values = (kind.rule?.enum?.toReversed() ?? VALUES).filter((text) => kind.read([{ at: key, text }], String).ok);
  return STARTS.flatMap((start) => {
    const after = values
      .map((value) => given({ ...start, [key]: value }))
      .find((input) => reader.read(inputOf(input)).ok);
    return after === undefined ? [] : [[given(start), after] as const];
  });
}

const BOTH = ['gossip.tls.ca', 'cluster.apiEndpoint', 'cluster.apiPort', 'cluster.labels', 'policy.keys', 'log.level'];

// These include all settings that the servers of ae4f214 apply without RESTART_NEEDED.
describe.each<[string, ConfigReader<object>, readonly string[]]>([
  [
    'agent',
    AGENT_CONFIG,
    [
      ...BOTH,
      'gossip.tls.cert',
      'gossip.tls.key',
      'gossip.bootstrapPeers',
      'cluster.serviceUrl',
      'cluster.serviceCheckUrl',
      'cluster.serviceCheckHost',
      'cluster.serviceCheckHeaders',
      'cluster.serviceCheckVerify',
      'cluster.servicePublicCheck',
      'cluster.serviceTolerance',
      'cluster.serviceMaintenance',
      'cluster.prefer',
      'cluster.annotations',
    ],
  ],
  [
    'auth server',
    AUTH_SERVER_CONFIG,
    [
      ...BOTH,
      ...Object.keys(AUTH_TLS),
      'auth.publicTls.cert',
      'auth.publicTls.key',
      'auth.trustedGateways',
      'cluster.apiCaFile',
      'cluster.apiTlsServerName',
      'cluster.authUrl',
      'gossip.advertise',
    ],
  ],
])('reload of the %s', (_, reader, reloadable) => {
  /** The configuration of a new process, without the sources of its values. */
  const restarted = (input: Given): object => ({
    ...runningConfigOf(reader, inputOf(input)).current,
    sources: undefined,
  });

  it.each(ALL_SETTING_LIST.filter(({ key }) => reloadable.includes(key)))('applies $key', (setting) => {
    const reloads = changesOf(reader, setting).map(([before, after]) => {
      const reloaded = afterReload(reader, before, after);
      expect({ ...reloaded.current, sources: undefined }).toEqual(restarted(after));
      expect(reloaded.needRestart).not.toContain(setting.key);
      return reloaded;
    });
    expect(reloads.flatMap(({ changed }) => changed)).toContain(setting.key);
  });

  it.each(ALL_SETTING_LIST.filter(({ key }) => !reloadable.includes(key)))(
    'ignores $key, and asks for a restart if that would apply it',
    (setting) => {
      const changes = changesOf(reader, setting);
      expect(changes).not.toEqual([]);
      for (const [before, after] of changes) {
        const { started, current, needRestart = [] } = afterReload(reader, before, after);
        expect(current).toEqual(started);
        // The agent only derives a URL from this setting. The auth server asks for the restart.
        if (reader.server === 'agent' && setting.key === 'auth.bind') continue;
        expect(needRestart.length === 0).toBe(isDeepStrictEqual({ ...started, sources: undefined }, restarted(after)));
      }
    },
  );

  it.each([
    ['added', PLAIN, CERTIFIED],
    ['removed', CERTIFIED, PLAIN],
  ])('ignores certificates that are %s', (_how, before, after) => {
    const { started, current, needRestart } = afterReload(reader, given(before), given(after));
    expect(current).toEqual(started);
    expect(needRestart).toContain('gossip.tls.ca');
  });

  it.each(['nodeId', 'mesh'])('keeps its last certificate if a new one comes with a new %s', (key) => {
    const renewed = { ...CERTIFIED, 'gossip.tls.cert': 'a2.crt', 'auth.tls.cert': 'b2.crt' };
    const invited = { ...CERTIFIED, [key]: 'other', 'gossip.tls.cert': 'a3.crt', 'auth.tls.cert': 'b3.crt' };
    const { current, needRestart } = afterReload(reader, given(CERTIFIED), given(renewed), given(invited));
    expect({ ...current, sources: undefined }).toEqual(restarted(given(renewed)));
    expect(needRestart).toEqual([key, expect.stringMatching(/\.tls\.cert$/)]);
  });

  it('needs no restart after a change is undone', () => {
    const inputs = [given(PLAIN), given({ ...PLAIN, nodeId: 'us' }), given(PLAIN)] as const;
    expect(afterReload(reader, ...inputs)).toMatchObject({ changed: [], needRestart: [] });
  });
});
