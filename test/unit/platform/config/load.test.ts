import { describe, expect, it } from 'vitest';
import { DEFAULT_GOSSIP_CONFIG } from '../../../../src/gossip/contract/config.ts';
import { advertisedAddress } from '../../../../src/platform/config/advertise.ts';
import { toGossipConfig } from '../../../../src/platform/config/effective.ts';
import { unknownVariables } from '../../../../src/platform/config/layer.ts';
import { configOf, linesOf, problemsOf } from './inputs.ts';

describe('defaults', () => {
  it('the burst is twice the rate', () => {
    expect(configOf({ flags: { httpRate: '7' } }).http.burst).toBe(14);
  });

  it('are these values', () => {
    const { sources, ...config } = configOf();
    expect(config).toEqual({
      nodeId: 'host-1',
      mesh: 'default',
      policy: { keys: [] },
      replicated: false,
      rollingUpdate: false,
      outbound: false,
      relays: [],
      noRelay: false,
      isRelay: false,
      gossip: {
        bind: { host: '127.0.0.1', port: 7946 },
        advertise: { host: '127.0.0.1', port: 7946 },
        tls: { identity: 'spiffe://{mesh}/node/{id}' },
        insecure: false,
        bootstrapPeers: [],
        schedule: 'adaptive',
        factor: 3,
        interval: 1_000,
        rpcTimeout: 900,
        reflection: false,
        stalenessThreshold: 5,
        deadThreshold: 10,
        deadRetention: 604_800_000,
        leftRetention: 604_800_000,
      },
      http: {
        bind: { host: '127.0.0.1', port: 8080 },
        insecure: false,
        allowWrites: false,
        oidc: { writeScope: 'muster:write', clockTolerance: 5_000 },
        tls: {},
        corsOrigins: [],
        trustedProxies: [],
        basePath: '',
        rate: 100,
        burst: 200,
      },
      metrics: { members: 1_000, labels: ['env', 'role'] },
      cluster: {
        apiEndpoint: '',
        apiPort: 8443,
        labels: {},
        checkLastKnown: true,
        serviceCheckVerify: false,
        serviceTolerance: 10_000,
      },
      drainTimeout: 25_000,
      log: { level: 'info', format: 'json' },
    });
    expect(new Set(Object.values(sources).map(({ kind }) => kind))).toEqual(new Set(['default']));
  });

  it('match the defaults of the protocol', () => {
    expect(toGossipConfig(configOf())).toEqual(DEFAULT_GOSSIP_CONFIG);
  });

  it('use the pretty log format on a terminal', () => {
    expect(configOf({ terminal: true }).log.format).toBe('pretty');
  });

  it('set the RPC timeout to nine tenths of the gossip interval', () => {
    expect(configOf({ flags: { gossipInterval: '300ms' } }).gossip.rpcTimeout).toBe(270);
    expect(configOf({ flags: { gossipInterval: '300ms', rpcTimeout: '1s' } }).gossip.rpcTimeout).toBe(1_000);
  });

  it('need a host name that is a valid node id; the error names --node-id', () => {
    const [line, ...others] = linesOf({ hostname: 'a host\u001b[2J' });
    expect(line).toMatch(/^host name: must be .*, got "a host\\u\{1b\}\[2J"; set --node-id$/);
    expect(others).toEqual([]);
    expect(configOf({ hostname: 'a host', flags: { nodeId: 'n1' } }).nodeId).toBe('n1');
  });
});

describe('the configuration', () => {
  it('is deeply frozen', () => {
    const config = configOf({ flags: { label: ['a=b'], join: 'a:1' } });
    const frozen = (value: unknown): boolean =>
      typeof value !== 'object' || value === null || (Object.isFrozen(value) && Object.values(value).every(frozen));
    expect(frozen(config)).toBe(true);
    expect(Object.isFrozen(toGossipConfig(config))).toBe(true);
  });

  it('passes its values to the protocol', () => {
    const flags = {
      mesh: 'm',
      gossipFactor: '4',
      gossipInterval: '200ms',
      stalenessThreshold: '6',
      deadThreshold: '7',
      deadRetention: '2m',
    };
    expect(toGossipConfig(configOf({ flags }))).toEqual({
      ...DEFAULT_GOSSIP_CONFIG,
      mesh: 'm',
      gossipFactor: 4,
      gossipInterval: 200,
      stalenessThreshold: 6,
      deadThreshold: 7,
      deadRetention: 120_000,
    });
  });

  it('has the source of each value', () => {
    const { sources } = configOf({
      flags: { mesh: 'm' },
      env: { MUSTER_LABELS: 'a=b' },
      file: '# a comment\ngossip:\n  factor: 4\n',
    });
    expect(sources.mesh).toEqual({ kind: 'flag', name: '--mesh' });
    expect(sources['cluster.labels']).toEqual({ kind: 'environment', name: 'MUSTER_LABELS' });
    expect(sources['gossip.factor']).toEqual({ kind: 'file', path: 'muster.yaml', line: 3 });
    expect(sources['http.bind']).toEqual({ kind: 'default' });
  });
});

describe('configuration errors', () => {
  it('are all reported at once, one line each', () => {
    const flags = { gossipFactor: '0', label: ['bad label'], deadThreshold: '3', httpBind: 'nonsense' };
    const lines = linesOf({ flags });
    expect(lines).toHaveLength(4);
    expect(lines).toContain('--gossip-factor: must be a whole number from 1 to 100, got "0"');
    expect(lines).toContain('--label: must be KEY=VALUE, got "bad label"');
    expect(lines).toContain('--dead-threshold: must be greater than the staleness threshold (5, the default), got "3"');
    expect(lines.find((line) => line.startsWith('--http-bind: must be HOST:PORT'))).toContain('got "nonsense"');
  });

  it.each([
    ['a:0', 'must be HOST (port 7946), HOST:PORT, '],
    ['https://a', 'must be HOST (port 7946), HOST:PORT, '],
    ['dns://a', 'must be dns://NAME:PORT '],
  ])('name the forms that may be meant by --join %s', (target, forms) => {
    expect(linesOf({ flags: { join: [target] } })).toEqual([expect.stringContaining(forms)]);
  });

  it('have a stable code', () => {
    const flags = { gossipFactor: '0', deadThreshold: '3' };
    expect(problemsOf({ flags }).map(({ code }) => code)).toEqual(['MUSTER_CONFIG_VALUE', 'MUSTER_CONFIG_CONFLICT']);
  });

  it('are also found in values that another source overrides', () => {
    const given = { flags: { gossipFactor: '3' }, env: { MUSTER_GOSSIP_FACTOR: 'x' }, file: 'gossip: {factor: 0}' };
    expect(linesOf(given).map((line) => line.split(': ')[0])).toEqual([
      'MUSTER_GOSSIP_FACTOR',
      'muster.yaml:1 gossip.factor',
    ]);
  });

  it.each([
    ['gossipFactor', '101'],
    ['gossipFactor', '1.5'],
    ['gossipFactor', '1e1'],
    ['gossipFactor', ''],
    ['gossipInterval', '49ms'],
    ['gossipInterval', '5m1s'],
    ['gossipInterval', '1'],
    ['rpcTimeout', '0s'],
    ['deadRetention', '366d'],
    ['stalenessThreshold', '-1'],
    ['apiPort', '0'],
    ['apiPort', '65536'],
    ['mesh', 'a b'],
    ['mesh', ''],
    ['mesh', 'a'.repeat(64)],
    ['nodeId', '-a'],
    ['nodeId', 'a\nb'],
    ['nodeId', 'a'.repeat(254)],
    ['gossipAdvertise', '0.0.0.0:7946'],
    ['gossipAdvertise', '[0::0]:7946'],
    ['gossipProxy', 'ftp://proxy:3128'],
    ['gossipProxy', 'proxy:0'],
    ['gossipProxy', '0.0.0.0:3128'],
    ['httpInsecure', 'yes'],
    ['apiEndpoint', 'api.example.com'],
    ['dataDir', ''],
    ['dataDir', 'a\0b'],
    ['logLevel', 'INFO'],
    ['logFormat', 'text'],
  ])('have one line for %s %j', (flag, value) => {
    const lines = linesOf({ flags: { [flag]: value } });
    expect(lines).toHaveLength(1);
    expect(lines[0]).toMatch(/^--[a-z-]+: .*, got "[^\n]*"$/);
  });

  it('do not show the credentials of an endpoint', () => {
    const lines = linesOf({ flags: { apiEndpoint: 'https://user:pass@word@api.example.com' } });
    expect(lines).toEqual(['--api-endpoint: must not hold credentials, got "…@api.example.com"']);
  });
});

describe('the staleness threshold and the dead threshold', () => {
  it('in the wrong order are one error, at the one that was set', () => {
    expect(linesOf({ flags: { stalenessThreshold: '12' } })).toEqual([
      '--staleness-threshold: must be less than the dead threshold (10, the default), got "12"',
    ]);
    expect(linesOf({ flags: { deadThreshold: '7' }, file: 'gossip:\n  stalenessThreshold: 7\n' })).toEqual([
      '--dead-threshold: must be greater than the staleness threshold (7, from muster.yaml:2 gossip.stalenessThreshold), got "7"',
    ]);
  });

  it('are not compared when one of them is invalid', () => {
    expect(linesOf({ flags: { stalenessThreshold: '12', deadThreshold: 'x' } })).toHaveLength(1);
    expect(linesOf({ flags: { stalenessThreshold: '12' }, file: 'gossip: {deadThreshold: [1]}' })).toHaveLength(1);
  });
});

const advertised = (flags: Record<string, string>) =>
  configOf({ flags: { gossipInsecure: 'true', ...flags } }).gossip.advertise;

describe('the advertised address', () => {
  it('is the bind address by default', () => {
    expect(advertised({ gossipBind: 'node-1:7000' })).toEqual({ host: 'node-1', port: 7000 });
    expect(advertised({ gossipBind: '127.0.0.1:0' })).toEqual({ host: '127.0.0.1', port: 'bound' });
  });

  it('is a routable address of the same family when the node listens on all addresses', () => {
    expect(advertised({ gossipBind: '0.0.0.0:7946' })).toEqual({ host: '10.0.3.7', port: 7946 });
    expect(advertised({ gossipBind: '[::]:0' })).toEqual({ host: '2001:db8::7', port: 'bound' });
  });

  it('may be IPv4 when the node listens on [::] and the host has no routable IPv6 address', () => {
    const interfaces = { eth0: [{ address: '10.0.0.9', family: 'IPv4', internal: false }] };
    expect(
      configOf({ flags: { gossipBind: '[::]:1', gossipInsecure: 'true' }, interfaces }).gossip.advertise.host,
    ).toBe('10.0.0.9');
  });

  it('is published with the bound port when the configured port is 0', () => {
    expect(advertisedAddress(advertised({ gossipBind: '[::]:0' }), 41_234)).toBe('[2001:db8::7]:41234');
    expect(advertisedAddress(advertised({ gossipAdvertise: 'a:7' }), 41_234)).toBe('a:7');
  });

  it('accepts port 0 for the bound port', () => {
    expect(advertised({ gossipAdvertise: '10.1.1.1:0' })).toEqual({ host: '10.1.1.1', port: 'bound' });
  });

  it('must be set when the host has no routable address', () => {
    const interfaces = { eth0: [{ address: '2001:db8::1', family: 'IPv6', internal: false }] };
    const given = { env: { MUSTER_GOSSIP_BIND: '0.0.0.0:7946', MUSTER_GOSSIP_INSECURE: 'true' }, interfaces };
    const problems = problemsOf(given);
    expect(problems.map(({ code }) => code)).toEqual(['MUSTER_CONFIG_NO_ROUTABLE_ADDRESS']);
    expect(problems[0]?.source).toBe('MUSTER_GOSSIP_BIND');
    expect(problems[0]?.message).toContain('--gossip-advertise');
    expect(configOf({ ...given, flags: { gossipAdvertise: 'a:1' } }).gossip.advertise.host).toBe('a');
  });

  it('is not looked for when one of the configured addresses is invalid', () => {
    expect(linesOf({ flags: { gossipBind: 'x' }, interfaces: {} })).toHaveLength(1);
    expect(
      linesOf({ flags: { gossipBind: '0.0.0.0:1', gossipInsecure: 'true', gossipAdvertise: 'x' }, interfaces: {} }),
    ).toHaveLength(1);
    expect(
      linesOf({
        flags: { gossipBind: '0.0.0.0:1', gossipInsecure: 'true' },
        file: 'gossip: {advertise: 1}',
        interfaces: {},
      }),
    ).toHaveLength(1);
  });
});

const labels = (count: number) => Array.from({ length: count }, (_, index) => `k${index}=v`);

describe('lists and labels', () => {
  it('are repeatable and comma-separated, and a target given twice counts once', () => {
    const { bootstrapPeers } = configOf({ flags: { join: ['a:1, b:2,', 'A:1', 'dns://c:3'] } }).gossip;
    expect(bootstrapPeers).toEqual(['a:1', 'b:2', 'dns://c:3'].map((target) => ({ target, origin: 'configured' })));
  });

  it('are not merged: they come from the source with the highest precedence', () => {
    const given = { flags: { label: ['a=1'] }, env: { MUSTER_LABELS: 'b=2,c=' }, file: 'cluster: {labels: {d: "4"}}' };
    expect(configOf(given).cluster.labels).toEqual({ a: '1' });
    expect(configOf({ ...given, flags: {} }).cluster.labels).toEqual({ b: '2', c: '' });
    expect(configOf({ file: given.file }).cluster.labels).toEqual({ d: '4' });
  });

  it('can be emptied by a source of higher precedence', () => {
    expect(configOf({ flags: { join: '' }, env: { MUSTER_JOIN: 'a:1' } }).gossip.bootstrapPeers).toEqual([]);
  });

  it('have an error for every invalid entry', () => {
    const label = ['ok=1', '-x=1', 'k=a b', 'ok=2', 'none'];
    expect(linesOf({ flags: { label, join: 'x:,y:1,z:0' } }).map((line) => line.split(':')[0])).toEqual([
      '--join',
      '--join',
      '--label',
      '--label',
      '--label',
      '--label',
    ]);
  });

  it('are limited in number', () => {
    expect(Object.keys(configOf({ flags: { label: labels(64) } }).cluster.labels)).toHaveLength(64);
    expect(linesOf({ flags: { label: labels(65) } })).toEqual(['--label: must be at most 64 labels, got 65']);
    const inFile = (count: number) =>
      linesOf({
        file: `cluster:\n  labels:\n${labels(count)
          .map((pair) => `    ${pair.replace('=', ': ')}\n`)
          .join('')}`,
      });
    expect(inFile(4_000)).toEqual([expect.stringMatching(/must be at most 64 labels, got 4000$/)]);
    expect(inFile(30_000)).toEqual([expect.stringMatching(/must be at most 64 labels, got at least 4998$/)]);
  });

  it('are limited in size, together with the endpoint', () => {
    const label = Array.from({ length: 50 }, (_, index) => `${'k'.repeat(60)}${index + 10}=${'v'.repeat(63)}`);
    expect(configOf({ flags: { label } }).cluster.apiEndpoint).toBe('');
    const apiEndpoint = `https://a/${'x'.repeat(2_000)}`;
    const problems = problemsOf({ flags: { label, apiEndpoint } });
    expect(problems.map(({ code, source }) => [code, source])).toEqual([['MUSTER_CONFIG_METADATA_SIZE', '--label']]);
    expect(problems[0]?.message).toContain('7800');
    expect(problems[0]?.message).toContain(String(50 * (62 + 63) + apiEndpoint.length));
  });
});

describe('the environment', () => {
  it('may have empty variables, which are ignored', () => {
    expect(configOf({ env: { MUSTER_MESH: '', MUSTER_JOIN: '', MUSTER_CONFIG: '', MUSTER_NO_SUCH: '' } }).mesh).toBe(
      'default',
    );
  });

  it('may have unknown variables: a warning suggests a similar one, and shows no value', () => {
    const env = { MUSTER_GOSIP_FACTOR: 'hush', MUSTER_ZEBRA_STRIPES: 'hush', MUSTER_EMPTY: '', HOME: '/' };
    expect(problemsOf({ env })).toEqual([]);
    const problems = unknownVariables(env);
    expect(JSON.stringify(problems)).not.toContain('hush');
    expect(problems.map(({ code }) => code)).toEqual(Array.from({ length: 2 }, () => 'MUSTER_CONFIG_UNKNOWN_VARIABLE'));
    expect(problems.map(({ source }) => source)).toEqual(['MUSTER_GOSIP_FACTOR', 'MUSTER_ZEBRA_STRIPES']);
    expect(problems[0]?.message).toContain('did you mean MUSTER_GOSSIP_FACTOR?');
    expect(problems[1]?.message).not.toContain('did you mean');
  });

  it('may hold the variable of `muster members`', () => {
    expect(unknownVariables({ MUSTER_HTTP: 'http://10.0.3.7:8080', MUSTER_TOKEN: 'a', MUSTER_CONFIG: 'a' })).toEqual(
      [],
    );
  });

  it('may hold the service links of Kubernetes', () => {
    const env = {
      MUSTER_SERVICE_HOST: '10.96.0.7',
      MUSTER_SERVICE_PORT: '8080',
      MUSTER_SERVICE_PORT_GOSSIP: '7946',
      MUSTER_PORT: 'tcp://10.96.0.7:8080',
      MUSTER_PORT_443_TCP: 'tcp://10.96.0.7:443',
      MUSTER_PORT_443_TCP_PROTO: 'tcp',
      MUSTER_PORT_443_TCP_PORT: '443',
      MUSTER_PORT_443_TCP_ADDR: '10.96.0.7',
      MUSTER_GOSSIP_SERVICE_HOST: '10.96.0.8',
      MUSTER_GOSSIP_PORT: 'tcp://10.96.0.8:7946',
      MUSTER_API_PORT: 'tcp://10.96.0.9:443',
    };
    expect(configOf({ env }).sources['cluster.apiPort']).toEqual({ kind: 'default' });
    expect(configOf({ env: { MUSTER_API_PORT: '6443' } }).cluster.apiPort).toBe(6443);
    expect(unknownVariables({ ...env, MUSTER_HTTP_PORT: '8080' })).toMatchObject([{ source: 'MUSTER_HTTP_PORT' }]);
  });
});
