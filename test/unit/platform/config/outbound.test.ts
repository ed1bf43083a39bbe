import { describe, expect, it } from 'vitest';
import { MAX_ID_BYTES, nodeId } from '../../../../src/base/brands.ts';
import { MAX_LABELS } from '../../../../src/base/metadata.ts';
import { advertisedAddress } from '../../../../src/platform/config/advertise.ts';
import { AUTH_SERVER_CONFIG, type AuthConfig, loadAuthConfig } from '../../../../src/platform/config/auth.ts';
import { toGossipConfig } from '../../../../src/platform/config/effective.ts';
import type { FlagValues } from '../../../../src/platform/config/layer.ts';
import { AGENT_CONFIG } from '../../../../src/platform/config/load.ts';
import { formatProblem } from '../../../../src/platform/config/problem.ts';
import { renderEffectiveConfig } from '../../../../src/platform/config/render.ts';
import { outboundAddress } from '../../../../src/store/outbound-address.ts';
import { DEFAULT_WIRE_LIMITS } from '../../../../src/wire/limits.ts';
import { encodeMetadata } from '../../../../src/wire/metadata.ts';
import { afterReload, configOf, inputOf, linesOf } from './inputs.ts';

const AGENT = { nodeId: 'store', gossipTlsCert: 'a.crt', gossipTlsKey: 'a.key', gossipTlsCa: 'ca.crt' };
const AUTH = { ...AGENT, authTlsCert: 'b.crt', authTlsKey: 'b.key', authUsersFile: 'users.yaml' };
const OUTBOUND = { outbound: true, join: ['eu.example.com:7946'] };
const NO_CERTIFICATES = { gossipTlsCert: undefined, gossipTlsKey: undefined, gossipTlsCa: undefined };

function authOf(flags: FlagValues): AuthConfig {
  const loaded = loadAuthConfig(inputOf({ flags: { ...AUTH, ...flags } }));
  if (!loaded.ok) throw new Error(loaded.error.map(formatProblem).join('\n'));
  return loaded.value;
}

describe('the configuration of an outbound member', () => {
  it.each(['store', 'Store_17.EU'])('advertises the placeholder of %s, also on a host without an address', (id) => {
    const config = configOf({ flags: { ...AGENT, ...OUTBOUND, nodeId: id, gossipBind: '0.0.0.0:0' }, interfaces: {} });
    expect(advertisedAddress(config.gossip.advertise, 0)).toBe(outboundAddress(nodeId(id)));
  });

  it('publishes no auth URL, although it has an auth server', () => {
    const file = 'auth: { usersFile: users.yaml, tls: { cert: b.crt, key: b.key } }';
    expect(configOf({ flags: AGENT, file }).cluster.authUrl).toBeDefined();
    expect(configOf({ flags: { ...AGENT, ...OUTBOUND }, file }).cluster).not.toHaveProperty('authUrl');
    expect(authOf(OUTBOUND).urls).toEqual([]);
  });

  it('gives the core its relays, from flags, variable or file', () => {
    const flags = { ...AGENT, ...OUTBOUND };
    const inputs = [
      { flags: { ...flags, relay: ['eu', 'us'] } },
      { flags, env: { MUSTER_RELAYS: 'eu, us' } },
      { flags, file: 'relays: [eu, us]' },
    ];
    for (const input of inputs) expect(toGossipConfig(configOf(input)).allowedRelays).toEqual(['eu', 'us']);
    expect(toGossipConfig(configOf({ flags }))).not.toHaveProperty('allowedRelays');
  });

  it('is the same when the output of --print-config is read again', () => {
    const config = configOf({ flags: { ...AGENT, ...OUTBOUND, relay: ['eu'] } });
    const again = configOf({ file: renderEffectiveConfig(config) });
    expect({ ...again, sources: undefined }).toEqual({ ...config, sources: undefined });
  });

  it('has an auth server on a free port of loopback, unless --auth-bind is given', () => {
    expect(authOf(OUTBOUND).bind).toEqual({ host: '127.0.0.1', port: 0 });
    expect(authOf({ ...OUTBOUND, authBind: '0.0.0.0:8443' }).bind).toEqual({ host: '0.0.0.0', port: 8443 });
  });

  it('gives --gossip-proxy to its auth server; that of a reachable member ignores it, also an invalid one', () => {
    const gossipProxy = 'proxy.example.com:3128';
    expect(authOf({ ...OUTBOUND, gossipProxy }).meshProxy?.address).toEqual({ host: 'proxy.example.com', port: 3128 });
    expect(() => authOf({ ...OUTBOUND, gossipProxy: 'proxy' })).toThrow('--gossip-proxy: must be');
    for (const given of [gossipProxy, 'proxy']) expect(authOf({ gossipProxy: given })).not.toHaveProperty('meshProxy');
  });

  it('leaves room in the metadata for the longest ids of relays', () => {
    const keys = Array.from({ length: MAX_LABELS }, (_, at) => String(at).padStart(50, 'k'));
    const label = keys.map((key) => `${key}=${'v'.repeat(40)}`);
    const withText = (length: number) => {
      const apiEndpoint = 'https://a.example/'.padEnd(length - MAX_LABELS * 90, 'p');
      return { ...AGENT, label, apiEndpoint };
    };
    const relays = ['a', 'b'].map((letter) => nodeId(letter.repeat(MAX_ID_BYTES)));
    const { cluster } = configOf({ flags: { ...withText(6_758), ...OUTBOUND } });
    const most = DEFAULT_WIRE_LIMITS.maxMetadataBytes;
    expect(encodeMetadata({ ...cluster, relays, tunnelRelays: relays }).length).toBeLessThanOrEqual(most);
    expect(linesOf({ flags: { ...withText(6_759), ...OUTBOUND } })).toEqual([
      expect.stringContaining('of an outbound member may have 6758 characters'),
    ]);
    const reachable = configOf({ flags: withText(7_800) }).cluster;
    expect(encodeMetadata({ ...reachable, relaysGossip: true, relaysTunnels: true }).length).toBeLessThanOrEqual(most);
  });
});

describe('a member is a relay', () => {
  it.each<[string, FlagValues, boolean]>([
    ['with certificates', {}, true],
    ['not without certificates', NO_CERTIFICATES, false],
    ['not with --no-relay', { noRelay: true }, false],
    ['not if it is replicated', { replicated: true }, false],
    ['not if it is outbound', OUTBOUND, false],
  ])('%s', (_, flags, isRelay) => {
    expect([configOf({ flags: { ...AGENT, ...flags } }).isRelay, authOf(flags).isRelay]).toEqual([isRelay, isRelay]);
  });
});

it.each<[FlagValues, boolean[]]>([
  [{}, [false, false]],
  [{ replicated: true }, [true, false]],
  [{ rollingUpdate: true }, [true, true]],
  [{ replicated: true, rollingUpdate: true }, [true, false]],
])('whether an outbound agent with %j is a replica, and reports a lasting overlap', (flags, expected) => {
  const { replicated, rollingUpdate } = toGossipConfig(configOf({ flags: { ...AGENT, ...OUTBOUND, ...flags } }));
  expect([replicated === true, rollingUpdate === true]).toEqual(expected);
});

describe('conflicts with --outbound', () => {
  it.each<[FlagValues, RegExp]>([
    [NO_CERTIFICATES, /^--outbound: needs certificates/],
    [{ rollingUpdate: true, outbound: 'false' }, /^--rolling-update: needs --outbound too/],
    [{ authUrl: 'https://a.example' }, /^--auth-url: must not be set with --outbound/],
    [{ authPublicUrl: 'https://a.example' }, /^--auth-public-url: must not be set with --outbound/],
    [{ relay: ['eu', 'store'] }, /^--relay: must name members other than this one, got "store"/],
    [{ relay: ['eu'], outbound: 'false' }, /^--relay: needs --outbound too/],
    [{ relay: ['eu'], outbound: 'yes' }, /^--outbound: must be true or false/],
    [{ relay: ['eu.example.com:7946'] }, /^--relay: must be a list of member ids/],
  ])('agent and auth server refuse %j', (flags, line) => {
    expect(linesOf({ flags: { ...AGENT, ...OUTBOUND, ...flags } })).toEqual([expect.stringMatching(line)]);
    expect(() => authOf({ ...OUTBOUND, ...flags })).toThrow(line);
  });

  it.each<[FlagValues, RegExp]>([
    [{ join: [] }, /^--outbound: needs --join too/],
    [{ join: ['eu:'] }, /^--join: /],
    [{ gossipTlsKey: undefined }, /^--gossip-tls-cert: needs --gossip-tls-key too/],
    [{ gossipAdvertise: 'a.example:7946' }, /^--gossip-advertise: must not be set with --outbound/],
  ])('the agent reports %j once', (flags, line) => {
    expect(linesOf({ flags: { ...AGENT, ...OUTBOUND, ...flags } })).toEqual([expect.stringMatching(line)]);
  });

  it.each<[FlagValues, RegExp]>([
    [{ authTlsCert: undefined, authTlsKey: undefined }, /^--outbound: needs certificates in --auth-tls-cert:/],
    [{ authTailscaleSocket: 'tailscaled.sock' }, /^--auth-tailscale-socket: must not be set with --outbound/],
  ])('the auth server refuses %j', (flags, line) => {
    expect(() => authOf({ ...OUTBOUND, ...flags })).toThrow(line);
  });

  it.each(['a.outbound.invalid:7946', 'A.Outbound.Invalid.:443'])('the placeholder %s is no address', (address) => {
    for (const flags of [{ join: [address] }, { join: [`dns://${address}`] }, { gossipAdvertise: address }]) {
      expect(linesOf({ flags })).toEqual([expect.stringContaining('not the placeholder of an outbound member')]);
    }
  });
});

describe('a reload', () => {
  it.each<[string, FlagValues, FlagValues]>([
    ['outbound', {}, OUTBOUND],
    ['relays', OUTBOUND, { ...OUTBOUND, relay: ['eu'] }],
    ['noRelay', {}, { noRelay: true }],
  ])('needs a restart if %s has changed', (key, before, after) => {
    const inputs = (base: FlagValues) => [{ flags: { ...base, ...before } }, { flags: { ...base, ...after } }] as const;
    expect(afterReload(AGENT_CONFIG, ...inputs(AGENT)).needRestart).toContain(key);
    expect(afterReload(AUTH_SERVER_CONFIG, ...inputs(AUTH)).needRestart).toContain(key);
  });
});
