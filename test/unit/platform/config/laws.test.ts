// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { EffectiveConfig } from '../../../../src/platform/config/effective.ts';
import { flagAttribute } from '../../../../src/platform/config/layer.ts';
import { renderEffectiveConfig } from '../../../../src/platform/config/render.ts';
import { SETTING_LIST, type SettingKey } from '../../../../src/platform/config/settings.ts';
import { configOf } from './inputs.ts';

const name = fc.stringMatching(/^[A-Za-z0-9]([A-Za-z0-9._-]{0,40}[A-Za-z0-9])?$/);
const host = fc.oneof(
  fc.ipV4(),
  fc
    .ipV6()
    .filter((address) => !address.includes('.'))
    .map((address) => `[${address}]`),
  fc.stringMatching(/^[a-z]([a-z0-9-]{0,20}[a-z])?(\.[a-z]([a-z0-9-]{0,20}[a-z])?){0,2}$/),
);
const callable = host.filter((text) => text !== '0.0.0.0' && !/^\[[0:]+\]$/.test(text));
/** Not every such name is valid in a URL: `xn--a` is invalid Punycode. */
const webHost = callable.filter((text) => URL.canParse(`https://${text}`));
const hostPort = (of: fc.Arbitrary<string>, least: number) =>
  fc.tuple(of, fc.integer({ min: least, max: 65_535 })).map(([text, port]) => `${text}:${port}`);
const between = (min: number, max: number) => fc.integer({ min, max }).map(String);
const durationBetween = (min: number, max: number) => fc.integer({ min, max }).map((value) => `${value}ms`);
const target = fc.oneof(
  hostPort(callable, 1),
  name.map((label) => `dns://x${label.toLowerCase().replaceAll(/[^a-z]/g, '')}:7946`),
  fc.constant('dns+srv://_gossip._tcp.example.com'),
);

/**
 * Valid text for each setting, as a flag gives it. The ranges of the two thresholds do not overlap. For `relays` see
 * outbound.test.ts.
 */
const TEXTS: Readonly<Record<Exclude<SettingKey, 'relays'>, fc.Arbitrary<string>>> = {
  nodeId: name,
  mesh: name,
  'gossip.bind': hostPort(host, 0),
  'gossip.advertise': hostPort(callable, 0),
  'gossip.proxy': hostPort(callable, 1),
  'gossip.tls.cert': name,
  'gossip.tls.key': name,
  'gossip.tls.ca': name,
  'gossip.tls.identity': fc.constantFrom('spiffe://corp.example/cluster/{id}', 'spiffe://{mesh}/{id}'),
  'gossip.insecure': fc.constant('true'),
  'gossip.bootstrapPeers': fc.array(target, { minLength: 1, maxLength: 5 }).map((targets) => targets.join(',')),
  'gossip.schedule': fc.constantFrom('adaptive', 'fixed'),
  'gossip.factor': between(1, 100),
  'gossip.interval': durationBetween(50, 300_000),
  'gossip.rpcTimeout': durationBetween(10, 300_000),
  'gossip.stalenessThreshold': between(1, 9),
  'gossip.deadThreshold': between(10, 10_000),
  'gossip.deadRetention': durationBetween(0, 86_400_000),
  'gossip.leftRetention': durationBetween(0, 86_400_000),
  'gossip.reflection': fc.constantFrom('true', 'false'),
  'http.bind': hostPort(host, 0),
  'http.insecure': fc.constant('true'),
  'http.allowWrites': fc.constantFrom('true', 'false'),
  'http.tokenFile': name,
  'http.sessionKeyFile': name,
  'http.oidc.issuer': webHost.map((text) => `https://${text}`),
  'http.oidc.audience': name,
  'http.oidc.jwks': webHost.map((text) => `https://${text}/keys`),
  'http.oidc.writeScope': name,
  'http.oidc.clockTolerance': durationBetween(0, 300_000),
  'http.tls.cert': name,
  'http.tls.key': name,
  'http.corsOrigins': fc.constantFrom('https://a.example', 'https://a.example,http://b.example:8080'),
  'http.trustedProxies': fc.constantFrom('10.0.0.1', '10.0.0.0/8,fd00::/8'),
  'http.basePath': fc.constantFrom('/muster', '/tools/muster-eu'),
  'http.rate': between(1, 1_000_000),
  'http.burst': between(1, 2_000_000),
  'http.readersBind': hostPort(host, 0),
  'http.readersDir': name,
  'metrics.bind': hostPort(host, 0),
  'metrics.members': between(0, 10_000),
  'metrics.labels': fc.constantFrom('tier', 'env,example.com/tier'),
  'cluster.apiEndpoint': webHost.map((text) => `https://${text}:6443/path`),
  'cluster.apiCaFile': name,
  'cluster.apiTokenFile': name,
  replicated: fc.constantFrom('true', 'false'),
  siblings: fc.constantFrom('pods', 'pods.shop.svc.'),
  rollingUpdate: fc.constant('false'),
  outbound: fc.constant('false'),
  noRelay: fc.constantFrom('true', 'false'),
  'cluster.apiCheckUrl': webHost.map((text) => `https://${text}/readyz`),
  'cluster.apiPort': between(1, 65_535),
  'cluster.hasAuthServer': fc.constantFrom('true', 'false'),
  'policy.keys': fc.constant('MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE='),
  'cluster.apiTlsServerName': fc.constantFrom('kubernetes', 'api.example.com'),
  'cluster.authPublicUrl': fc.constantFrom('https://muster.example.com', 'https://muster.example.com:8443'),
  'cluster.authUrl': webHost.map((text) => `https://${text}/login`),
  'cluster.serviceUrl': webHost.map((text) => `https://${text}/shop`),
  'cluster.serviceCheckUrl': webHost.map((text) => `http://${text}/healthz`),
  'cluster.checkLastKnown': fc.constantFrom('true', 'false'),
  'cluster.serviceCheckHeaders': fc.constantFrom('X-Forwarded-Proto=https', 'Authorization=Bearer a'),
  'cluster.serviceCheckVerify': fc.constantFrom('true', 'false'),
  'cluster.servicePublicCheck': fc.constantFrom('/', '/dex/healthz', '/realms/acme?full=1'),
  'cluster.serviceTolerance': fc.constantFrom('0s', '2s', '2m'),
  'cluster.serviceCheckHost': fc.constantFrom('login.example.com', '[::1]:8443'),
  'cluster.annotations': fc.constantFrom('release=1.10', 'public=no', 'owner=Zürich: #12'),
  'cluster.prefer': fc.constantFrom('role=primary', 'role=primary,region'),
  'cluster.serviceMaintenance': fc.constantFrom('upgrade', 'Umzug nach Zürich: #12'),
  'cluster.labels': fc
    .uniqueArray(fc.tuple(name, fc.oneof(name, fc.constant(''))), {
      minLength: 1,
      maxLength: 8,
      selector: ([key]) => key,
    })
    .map((labels) => labels.map(([key, value]) => `${key}=${value}`).join(',')),
  dataDir: fc.string({ unit: 'grapheme', minLength: 1, maxLength: 60 }).filter((path) => !/\p{Cc}/u.test(path)),
  stateSecret: fc.constantFrom('state', 'muster.state-1'),
  stateTokenFile: fc.constantFrom('token', '/etc/muster/state/token'),
  overridesFile: fc.constantFrom('overrides.yaml', '/etc/muster/my overrides'),
  drainTimeout: durationBetween(1_000, 600_000),
  'log.level': fc.constantFrom('trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'),
  'log.format': fc.constantFrom('json', 'pretty'),
};

type Texts = Partial<Record<SettingKey, string>>;
/** Settings that are invalid or have no effect without each other. */
const TOGETHER: readonly (readonly SettingKey[])[] = [
  ['gossip.bind', 'gossip.insecure'],
  ['gossip.tls.cert', 'gossip.tls.key', 'gossip.tls.ca'],
  ['http.bind', 'http.insecure'],
  ['http.oidc.issuer', 'http.oidc.audience', 'http.oidc.jwks'],
  ['http.sessionKeyFile', 'http.tokenFile'],
  ['http.readersBind', 'http.readersDir'],
  ['http.tls.cert', 'http.tls.key'],
  ['stateSecret', 'stateTokenFile'],
];
const someTexts: fc.Arbitrary<Texts> = fc.record(TEXTS, { requiredKeys: [] }).map((texts: Texts) => {
  const incomplete = new Set<string>(TOGETHER.filter((group) => group.some((key) => texts[key] === undefined)).flat());
  return Object.fromEntries(Object.entries(texts).filter(([key]) => !incomplete.has(key)));
});

const asFlags = (texts: Texts) =>
  Object.fromEntries(given(texts).map(([{ flag }, text]) => [flagAttribute(flag), text]));
const asEnvironment = (texts: Texts) =>
  Object.fromEntries(
    given(texts).map(([{ variable, kind }, text]) => [
      variable,
      kind.hasFreeText ? JSON.stringify(Object.fromEntries([text.split('=')])) : text,
    ]),
  );

interface Nested {
  [key: string]: unknown;
}

function asFile(texts: Texts): string {
  const root: Nested = {};
  for (const [{ key, kind }, text] of given(texts)) {
    let value: unknown = text;
    if (kind.shape === 'number') value = Number(text);
    if (kind.shape === 'boolean') value = text === 'true';
    if (kind.shape === 'list') value = text.split(',');
    if (kind.shape === 'map') value = new Map(text.split(',').map((entry) => entry.split('=') as [string, string]));
    const groups = key.split('.');
    const leaf = groups.pop() ?? '';
    let parent = root;
    for (const group of groups) parent = (parent[group] ??= {}) as Nested;
    parent[leaf] = value;
  }
  // Without quotes, a text that begins with a typographic quote is refused on purpose.
  return stringify(root, { lineWidth: 0, defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN' });
}

function given(texts: Texts) {
  return SETTING_LIST.flatMap((setting) => {
    const text = texts[setting.key as SettingKey];
    return text === undefined ? [] : [[setting, text] as const];
  });
}

function valuesOf(config: EffectiveConfig) {
  return { ...config, sources: undefined, warnings: config.warnings?.map(({ message }) => message) };
}

describe('precedence', () => {
  it('is flag over environment over file over default, for every setting', async () => {
    await fc.assert(
      fc.property(someTexts, someTexts, someTexts, (flags, env, file) => {
        const config = configOf({ flags: asFlags(flags), env: asEnvironment(env), file: asFile(file) });
        const winners = { ...file, ...env, ...flags };
        expect(valuesOf(config)).toEqual(valuesOf(configOf({ flags: asFlags(winners) })));
        for (const { key } of SETTING_LIST) {
          const kind = key in flags ? 'flag' : key in env ? 'environment' : key in file ? 'file' : 'default';
          expect(config.sources[key as SettingKey].kind).toBe(kind);
        }
      }),
      { numRuns: 200 },
    );
  });
});

describe('the schema of the values', () => {
  it('allows every value that the agent accepts', async () => {
    await fc.assert(
      fc.property(fc.record(TEXTS), (texts) => {
        const refused = given(texts).filter(([{ kind }, text]) => {
          const { enum: choices, minimum = 0, maximum = Number.POSITIVE_INFINITY, pattern = '' } = kind.rule ?? {};
          const isInRange = kind.shape !== 'number' || (Number(text) >= minimum && Number(text) <= maximum);
          const items = kind.shape === 'list' ? text.split(',') : [text];
          return (
            !isInRange ||
            !items.every((item) => (choices === undefined || choices.includes(item)) && new RegExp(pattern).test(item))
          );
        });
        expect(refused).toEqual([]);
      }),
      { numRuns: 50 },
    );
  });
});

const withoutSecrets = (texts: Texts): Texts =>
  Object.fromEntries(Object.entries(texts).filter(([key]) => key !== 'cluster.serviceCheckHeaders'));

describe('the printed configuration', () => {
  it('gives the same configuration when it is loaded on another host', async () => {
    const elsewhere = { hostname: 'elsewhere', interfaces: {}, terminal: true };
    await fc.assert(
      fc.property(someTexts, someTexts, (flags, file) => {
        const config = configOf({ flags: asFlags(withoutSecrets(flags)), file: asFile(withoutSecrets(file)) });
        const again = configOf({ ...elsewhere, file: renderEffectiveConfig(config) });
        expect(valuesOf(again)).toEqual(valuesOf(config));
      }),
      { numRuns: 200 },
    );
  });

  it('names the source of every value', () => {
    const file = 'gossip:\n  factor: 4\n';
    const config = configOf({ flags: { mesh: 'm', label: ['a=b'] }, env: { MUSTER_HTTP_BIND: '127.0.0.2:1' }, file });
    const printed = renderEffectiveConfig(config);
    expect(printed).toContain('mesh: m # flag --mesh\n');
    expect(printed).toContain('  bind: 127.0.0.2:1 # environment MUSTER_HTTP_BIND\n');
    expect(printed).toContain('  factor: 4 # file muster.yaml:2\n');
    expect(printed).toContain('  # flag --label\n  labels:\n    a: b\n');
    expect(printed).toContain('dataDir: null # default\n');
    expect(printed.match(/# (?:flag|environment|file|default)/g)).toHaveLength(SETTING_LIST.length);
  });

  it('has every value on one line', () => {
    const dataDir = 'a very long directory name '.repeat(10).trim();
    expect(renderEffectiveConfig(configOf({ flags: { dataDir } }))).toContain(
      `\ndataDir: ${dataDir} # flag --data-dir\n`,
    );
  });

  it('has no line breaks from the name of the file', () => {
    const flags = { config: 'a\nmesh: evil' };
    const printed = renderEffectiveConfig(configOf({ flags, readFile: () => 'nodeId: n' }));
    expect(printed).toContain('nodeId: "n" # file a\\nmesh: evil:1\n');
  });
});
