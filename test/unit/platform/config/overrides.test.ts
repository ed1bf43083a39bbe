import { describe, expect, it } from 'vitest';
import { overridesWarnings, readOverrides, withOverrides } from '../../../../src/platform/config/overrides.ts';
import { formatProblem } from '../../../../src/platform/config/problem.ts';
import { configOf, inputOf } from './inputs.ts';

const MAIN = {
  labels: { env: 'dev', team: 'a' },
  serviceUrl: 'https://invited.example.com',
  serviceCheckUrl: 'tcp://127.0.0.1:1',
};
const INVITED = { ...MAIN, checkLastKnown: true, serviceCheckVerify: false, serviceTolerance: 10_000 };

function read(text: string, env = {}) {
  const flags = { config: 'muster.yaml', overridesFile: 'o.yaml' };
  const config = configOf({ flags, env, readFile: () => JSON.stringify({ cluster: MAIN }) });
  const { overrides, problems } = readOverrides(config, inputOf({ readFile: () => text }));
  const { apiEndpoint: _, apiPort: __, ...values } = withOverrides(config, overrides).cluster;
  return { values, problems: [...problems, ...overridesWarnings(config, overrides)].map(formatProblem).join('\n') };
}

describe('overrides', () => {
  it.each([
    ['cluster: { labels: { env: prod } }', { labels: { env: 'prod' } }],
    ['cluster: { labels: {} }', { labels: {} }],
    ['cluster: { serviceUrl: "https://new.example.com" }', { serviceUrl: 'https://new.example.com' }],
    ['cluster: { serviceUrl: "" }', { serviceUrl: undefined }],
    ['cluster: {}', {}],
    ['# nothing yet\ncluster: {}', {}],
    ['cluster:\n  serviceMaintenance:\n  # none', {}],
    ['cluster:\n  serviceMaintenance: "#12"', { serviceMaintenance: '#12' }],
    ['cluster: { labels: { mesh: a, service: b } }', { labels: { mesh: 'a', service: 'b' } }],
  ])('replace the main file setting by setting: %s', (text, changed) => {
    expect(read(text)).toEqual({ values: { ...INVITED, ...changed }, problems: '' });
  });

  it.each(['http://10.0.0.256', 'https://[1:2]', 'http://shop.1'])(
    'apply with a warning of the URL %s',
    (serviceUrl) => {
      expect(read(`cluster:\n  serviceUrl: ${serviceUrl}`)).toEqual({
        values: { ...INVITED, serviceUrl },
        problems: expect.stringMatching(/^o\.yaml:2 cluster\.serviceUrl: .*leaves this cluster out/),
      });
    },
  );

  it.each([
    ['# nothing yet', /^o\.yaml: has no setting/, {}],
    ['---\r\ncluster:\r\n  # serviceUrl: https://a\r\n', /^o\.yaml: has no setting/, {}],
    ['cluster:\r\n  serviceMaintenance: #12 upgrade', /^o\.yaml:2 .*no maintenance begins/, {}],
    ['cluster: { serviceCheckUrl: "" }', /set cluster\.serviceCheckUrl/, { serviceCheckUrl: undefined }],
    [
      'cluster:\n  labels:\n    serviceMaintenance: upgrade\n    service_tolerance: 2s',
      /^o\.yaml:2 .*not set cluster\.serviceMaintenance.*\n.*not set cluster\.serviceTolerance/,
      { labels: { serviceMaintenance: 'upgrade', service_tolerance: '2s' } },
    ],
  ])('apply with a warning: %j', (text, warning, changed) => {
    expect(read(text)).toEqual({ values: { ...INVITED, ...changed }, problems: expect.stringMatching(warning) });
  });

  it.each(['http://[127.0.0.1]:8080/?secret', 'tcp://10.0.0.256:1'])('warn of the check %s', (url) => {
    expect(read(`cluster:\n  serviceCheckUrl: ${url}`).problems).toMatch(/^(?!.*secret)o\.yaml:2 .*every check fails/);
  });

  it('give the whole check and the maintenance despite a wrong indentation', () => {
    const kept = { serviceCheckUrl: 'grpc://127.0.0.1:1', serviceCheckHost: 'dex', serviceMaintenance: 'new disks' };
    const lines = Object.entries(kept).map(([key, value]) => `\t${key}: ${value}\r\n`);
    expect(read(`cluster:\n  # serviceMaintenance: old\n${lines.join('')}`).values).toEqual({ ...INVITED, ...kept });
  });

  it.each(['  ', '\t'])('give the tolerance and the verification with the indentation %j', (indent) => {
    const { values } = read(`cluster:\n${indent}serviceTolerance: 0s\n${indent}serviceCheckVerify: true`);
    expect(values).toEqual({ ...INVITED, serviceTolerance: 0, serviceCheckVerify: true });
  });

  it.each(['\tservicePublicCheck', '  servicePublicChek', '  publicCheck'])(
    'give the public check despite %j',
    (key) => {
      expect(read(`cluster:\n${key}: /dex/healthz`).values).toEqual({ ...INVITED, servicePublicCheck: '/dex/healthz' });
    },
  );

  it('do not take a whole URL in the public check for that of the local check', () => {
    const { values } = read('cluster:\n\tservicePublicCheck: https://a.example/up\n\tserviceCheckUrl: tcp://dex:1');
    expect(values).toEqual({ ...INVITED, serviceCheckUrl: 'tcp://dex:1' });
  });

  it('yield to a variable', () => {
    expect(read('cluster: { labels: { env: prod } }', { MUSTER_LABELS: 'a=b' }).values.labels).toEqual({ a: 'b' });
  });

  const many = Array.from({ length: 64 }, (_, at) => `${'k'.repeat(60)}${at}: ${'v'.repeat(63)}`).join(', ');
  it.each([
    [/it is empty/, '\n'],
    [/did you mean "cluster.serviceUrl"/, 'cluster: { serviceUlr: https://a.example }'],
    [/set it in the main file/, 'cluster: { serviceCheckHeaders: { A: b } }'],
    [/^o\.yaml:1 policy: is not one of the settings/, 'policy: { keys: [] }\ncluster: { labels: { env: prod } }'],
    [/^o\.yaml:1 cluster\.apiEndpoint: is not one of/, 'cluster: { apiEndpoint: "https://other.example.com" }'],
    [/^o\.yaml:3 cluster\.serviceUrl: /, 'cluster:\n  labels: { env: prod }\n  serviceUrl: shop.example.com'],
    [/"gpu" must be text/, 'cluster: { labels: { env: prod, gpu: } }'],
    [/!/, 'cluster: { labels: { env: ! prod } }'],
    [/must be shorter/, `cluster: { labels: { ${many} } }`],
  ])('change nothing if a part is invalid: %s', (problem, text) => {
    expect(read(text)).toEqual({ values: INVITED, problems: expect.stringMatching(problem) });
  });

  it.each(['labels: { env: prod\n  serviceCheckUrl: ', 'serviceCheckURL: ', 'serviceCheckUrl:'])(
    'give the URL of the check despite the typo in %j',
    (typo) => {
      const { values } = read(`cluster:\n  ${typo}http://127.0.0.1:1/up\n`);
      expect(values).toEqual({ ...INVITED, serviceCheckUrl: 'http://127.0.0.1:1/up' });
    },
  );
});
