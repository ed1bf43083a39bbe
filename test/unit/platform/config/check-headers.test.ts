import { describe, expect, it } from 'vitest';
import { overridesWarnings, readOverrides, withOverrides } from '../../../../src/platform/config/overrides.ts';
import { formatProblem } from '../../../../src/platform/config/problem.ts';
import { renderEffectiveConfig } from '../../../../src/platform/config/render.ts';
import { configOf, inputOf, problemsOf } from './inputs.ts';

const variable = (headers: object) => ({ MUSTER_SERVICE_CHECK_HEADERS: JSON.stringify(headers) });
const env = variable({ Authorization: 'Basic hunter2' });
const HEADERS = { authorization: 'Basic hunter2' };

describe('check headers', () => {
  it('come from the file or a variable, also with the final line break of a Secret', () => {
    const file = 'cluster:\n  serviceCheckHeaders:\n    Authorization: |\n      Basic hunter2\n';
    for (const given of [{ file }, { env }, { env: variable({ authorization: 'Basic hunter2\n' }) }])
      expect(configOf(given).cluster.serviceCheckHeaders).toEqual(HEADERS);
  });

  it('are the remedy for a password in the URL of the check', () => {
    const report = JSON.stringify(problemsOf({ env: { MUSTER_SERVICE_CHECK_URL: 'http://me:hunter2@127.0.0.1/' } }));
    expect(report).toMatch(/must not hold credentials.*Authorization.*cluster\.serviceCheckHeaders/);
    expect(report).not.toContain('hunter2');
  });

  it('are hidden by --print-config, whose placeholder is not taken for a value', () => {
    const file = renderEffectiveConfig(configOf({ env }));
    expect(file).toContain('authorization: (not shown)');
    expect(JSON.stringify(problemsOf({ file }))).toContain('put its value back');
  });

  it.each([
    ['{ HOST: hunter2 }', 'serviceCheckHost'],
    ['{ Content-Length: hunter2 }', 'framing'],
    ['{ Transfer-Encoding: hunter2 }', 'framing'],
    [String.raw`{ A: "hunter2\r\nB: c" }`, 'line breaks'],
    ['{ A: hunter2€ }', 'ASCII'],
    ['{ A: hunter2, a: hunter2 }', 'header 2 repeats'],
    ['{ "A: hunter2": x }', 'needs a name'],
    ['{ A:hunter2 }', 'must be a map'],
    ['A=hunter2', 'must be a map'],
    ['[A: hunter2]', 'must be a map'],
    ['{ A: *hunter2 }', ''],
    [`{ ${Array.from({ length: 17 }, (_, at) => `h${at}: hunter2`).join(', ')} }`, 'too many'],
  ])('%s is refused with its line, and without its value', (text, cause) => {
    const report = JSON.stringify(problemsOf({ file: `cluster:\n  serviceCheckHeaders: ${text}` }));
    expect(report).toMatch(new RegExp(`:2.*${cause}`));
    expect(report).not.toContain('hunter2');
  });
});

function overridden(setting: string) {
  const file = 'cluster: { serviceCheckUrl: "https://shop.example/", serviceCheckVerify: true }';
  const config = configOf({ file, env: { ...env, MUSTER_OVERRIDES_FILE: '/overrides.yaml' } });
  const { overrides, problems } = readOverrides(config, { ...inputOf({}), readFile: () => `cluster:\n  ${setting}` });
  return {
    headers: withOverrides(config, overrides).cluster.serviceCheckHeaders,
    report: [...problems, ...overridesWarnings(config, overrides)].map(formatProblem).join('\n'),
  };
}

describe('check headers and the overrides', () => {
  it.each([
    'serviceTolerance: 2s',
    'serviceCheckUrl: https://shop.example/',
    'serviceCheckUrl: http://127.0.0.1:3000/\n  serviceCheckHost: shop.example',
    'serviceCheckUrl: http://localhost:3000/',
    'serviceCheckUrl: http://[::1]:3000/',
  ])('are sent with %s', (setting) => {
    expect(overridden(setting)).toEqual({ headers: HEADERS, report: '' });
  });

  it.each([
    'serviceCheckUrl: https://other.example/',
    'serviceCheckUrl: http://127.0.0.1.other.example/',
    'serviceCheckUrl: http://other.localhost/',
    'serviceCheckUrl: https://other.example/\n  invalid: file',
    'serviceCheckHost: other.example',
    'serviceCheckVerify: false',
  ])('are withheld with a warning after %s', (setting) => {
    expect(overridden(setting)).toEqual({ headers: undefined, report: expect.stringContaining('is not sent') });
  });

  it('cannot be set there', () => {
    const { headers, report } = overridden('serviceCheckHeaders: { A: hunter2 }');
    expect(headers).toEqual(HEADERS);
    expect(report).toContain('is not one of the settings');
    expect(report).not.toContain('hunter2');
  });

  it('warn of a setting that is indented like them, without its value', () => {
    const file = 'cluster:\n  serviceCheckHeaders:\n    Authorization: a\n    serviceCheckHost: hunter2';
    const report = overridesWarnings(configOf({ file }), new Map()).map(formatProblem).join('\n');
    expect(report).toMatch(/^[^\n]*does not set cluster\.serviceCheckHost.*as far as "serviceCheckHeaders:"$/);
    expect(report).not.toContain('hunter2');
  });

  it('a check that is not HTTP gets a warning', () => {
    expect(overridden('serviceCheckUrl: tcp://127.0.0.1:389').report).toContain('is not an HTTP check');
  });
});
