// @module-tag long
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { configOf } from '../../unit/platform/config/inputs.ts';

// `helm template | envsubst`, and Flux's substitution after a build. Each text for which the chart of a release takes a
// placeholder gets one.

const CHART = 'deploy/helm/muster';
/** This release checked neither names, labels nor quantities, so stored values may have placeholders there. */
const RELEASED = 'test/released/ae4f214/chart';
const HOST = /[\w.]+(?=:\d+$)|(?<=\/\/)[\w.]+/;

interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly pattern?: string;
  readonly enum?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | false;
  readonly items?: Schema;
  readonly definitions?: Readonly<Record<string, Schema>>;
}

type Values = Readonly<Record<string, unknown>>;

/** The values that exclude those of another case, by their path. */
const CASES = {
  'settings with files':
    /^(relays|kubernetes.(existingSecret|certificate|headlamp|proxy.url|image.digest|authServer.(publicTls|oidc)))/,
  'cert-manager and Secrets':
    /^(relays|gossip.(proxy|tls.(cert|key))|cluster.authUrl|auth.(tls|publicTls|headlamp|oidc.\w+File)|kubernetes.(existingSecret|proxy.url$))/,
  outbound:
    /^(gossip.(advertise|proxy|tls.(cert|key))|cluster.auth|auth.(tls|tailscale)|kubernetes.(certificate|headlamp|replicas|proxy.urlSecret|authServer.(publicTls|oidc)))/,
};

const FORMS: Readonly<Record<string, (name: string, text: string) => string>> = {
  'a name in braces': (name) => `\${${name}}`,
  'a bare name': (name) => `$${name}`,
  'a default of Flux': (name, text) => `\${${name}:=${text}}`,
};

const released = JSON.parse(readFileSync(join(RELEASED, 'schema.txt'), 'utf8')) as Schema;
const everyOption = parse(readFileSync(join(RELEASED, 'every-option-values.yaml'), 'utf8')) as Values;

const resolved = (schema: Schema): Schema => released.definitions?.[schema.$ref?.split('/').at(-1) ?? ''] ?? schema;

/** Adds a text wherever the schema takes any and `given` has none, and removes the paths that match. */
function completed(schema: Schema, given: unknown, without: RegExp, path: readonly string[] = []): unknown {
  if (without.test(path.join('.'))) return undefined;
  const { properties, items, additionalProperties, type, pattern, enum: choices } = resolved(schema);
  if (properties !== undefined) {
    const entries = Object.entries(properties).map(([key, inner]) => {
      return [key, completed(inner, (given as Values | undefined)?.[key], without, [...path, key])] as const;
    });
    return entries.some(([, value]) => value !== undefined) ? Object.fromEntries(entries) : undefined;
  }
  const text = path.at(-1)?.toLowerCase();
  if (additionalProperties) return { ...(given as Values | undefined), owner: text };
  if (given !== undefined) return given;
  if (items !== undefined) return [completed(items, undefined, without, path) ?? []].flat();
  return type?.includes('string') && pattern === undefined && choices === undefined ? text : undefined;
}

/** Replaces each text and each key of a map. Where the schema demands an address, it replaces the host. */
function replaced(schema: Schema, value: unknown, placeholderOf: (text: string) => string): unknown {
  const { properties, items = {}, additionalProperties, pattern = '', enum: choices } = resolved(schema);
  if (Array.isArray(value)) return value.map((item) => replaced(items, item, placeholderOf));
  if (typeof value === 'object' && value !== null) {
    const entries = Object.entries(value).map(([key, inner]) => [
      additionalProperties ? placeholderOf(key) : key,
      replaced(properties?.[key] ?? {}, inner, placeholderOf),
    ]);
    return Object.fromEntries(entries);
  }
  // Helm quotes no placeholder, so a text such as "true" would lose its type.
  if (typeof value !== 'string' || choices !== undefined || typeof parse(value) !== 'string') return value;
  const forms = [placeholderOf(value), value.replace(HOST, placeholderOf)];
  return (pattern === '' ? forms : forms.slice(1)).find((text) => new RegExp(pattern).test(text)) ?? value;
}

function template(chart: string, namespace: string, values: unknown): string {
  const args = ['template', 'eu', chart, `--namespace=${namespace}`, '--values=-'];
  return execFileSync('helm', args, { input: JSON.stringify(values), encoding: 'utf8', stdio: 'pipe' });
}

/** Only the given names, because the alert rules have dollar signs too. envsubst knows no defaults. */
function substituted(manifests: string, variables: Readonly<Record<string, string>>): string {
  const names = Object.keys(variables).map((name) => `$${name}`);
  const input = manifests.replaceAll(/\$\{TEXT_\d+:=([^}]*)\}/g, '$1');
  return execFileSync('envsubst', [names.join(' ')], {
    input,
    env: { ...process.env, ...variables },
    encoding: 'utf8',
  });
}

/** Parses the agent's settings, and drops their checksum, which Helm computes from the placeholders. */
function reviver(key: unknown, value: unknown): unknown {
  if (key === 'checksum/fixed-settings') return undefined;
  return key === 'muster.yaml' && typeof value === 'string' ? parse(value) : value;
}

function objectsIn(manifests: string): readonly unknown[] {
  return parseAllDocuments(manifests).map((document): unknown => document.toJS({ reviver }));
}

describe.each(Object.entries(CASES))('placeholders in all texts: %s', (name, without) => {
  let values: unknown;
  let expected: readonly unknown[];
  beforeAll(() => {
    const given = {
      ...everyOption,
      outbound: name === 'outbound',
      gossip: { ...(everyOption['gossip'] as Values), bind: '10.0.0.1:7946', proxy: 'proxy.example.com:3128' },
      // With equal ports the auth server has a Service of its own.
      cluster: { ...(everyOption['cluster'] as Values), apiPort: 7946, authUrl: 'https://login.example.com' },
    };
    values = completed(released, given, without);
    expected = objectsIn(template(CHART, 'fleet', values));
  });

  test.each(Object.entries(FORMS))('%s gives the same objects as the text', (_, form) => {
    const texts: string[] = [];
    const placeholderOf = (text: string): string => {
      if (!texts.includes(text)) texts.push(text);
      return form(`TEXT_${texts.indexOf(text)}`, text);
    };
    const input = [placeholderOf('fleet'), replaced(released, values, placeholderOf)] as const;
    expect(texts.length).toBeGreaterThan(80);
    const variables = Object.fromEntries(texts.map((text, index) => [`TEXT_${index}`, text]));
    expect(objectsIn(substituted(template(CHART, ...input), variables))).toEqual(expected);
  });
});

const rendered = (cluster: Values, gossip: Values = {}, kubernetes: Values = { existingSecret: 'keys' }): string =>
  template(CHART, 'fleet', {
    nodeId: 'eu',
    cluster,
    gossip: { advertise: 'gossip.example.com:7946', ...gossip },
    kubernetes,
  });

const certified = (authUrl: string): string =>
  rendered({ authUrl }, {}, { certificate: { issuerRef: { name: 'mesh' } }, authServer: { usersSecret: 'users' } });

const everywhere = (url: string): string => {
  const names = ['apiEndpoint', 'apiCheckUrl', 'authUrl', 'authPublicUrl', 'serviceUrl', 'serviceCheckUrl'];
  return rendered(Object.fromEntries(names.map((name) => [name, url])), {
    proxy: url,
    bootstrapPeers: url === '' ? [] : [url],
  });
};

describe('a whole URL', () => {
  const URL = 'https://eu.example.com:8443';

  test.each(Object.entries(FORMS))('may be %s', (_, form) => {
    expect(objectsIn(substituted(everywhere(form('TEXT_0', URL)), { TEXT_0: URL }))).toEqual(
      objectsIn(everywhere(URL)),
    );
  });

  test('may be empty, and the agent then has none', () => {
    const [file = ''] = parseAllDocuments(everywhere('')).flatMap(
      (each) => each.getIn(['stringData', 'muster.yaml']) ?? [],
    );
    expect(configOf({ file: file as string }).cluster).not.toHaveProperty('serviceUrl');
  });

  test.each(Object.entries(FORMS))('must leave cert-manager its host, which may be %s', (_, form) => {
    expect(() => certified(form('TEXT_0', URL))).toThrow(/the certificate needs its host/);
    const manifests = certified(`https://${form('TEXT_0', 'eu.example.com')}:${form('TEXT_1', '8443')}/`);
    expect(substituted(manifests, { TEXT_0: 'eu.example.com' })).toMatch(
      /dnsNames:\s+- gossip\S+\s+- eu\.example\.com\n/,
    );
  });
});
