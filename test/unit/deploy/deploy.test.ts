import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { sidecarComponents } from '../../../scripts/sidecar-components.ts';
import { createMetrics } from '../../../src/metrics/metrics.ts';
import { settingsSchema } from '../../../src/platform/config/schema.ts';
import { createSyncMetrics } from '../../../src/sync/metrics.ts';

const read = (file: string): unknown => parse(readFileSync(file, 'utf8'));

const FILES = [
  'deploy/prometheus/muster.rules.yaml',
  'deploy/prometheus/muster.rules.test.yaml',
  'deploy/grafana/muster.json',
];

describe('the Prometheus rules and the Grafana dashboard', () => {
  it.each(FILES)('%s uses only metrics that exist', async (file) => {
    const known = new Set((await createMetrics({ version: '0' }).registry.getMetricsAsJSON()).map(({ name }) => name));
    const named = readFileSync(file, 'utf8').matchAll(/\b((?:muster|nodejs|process)_[a-z0-9_]+)(?=[\s{}[")])/g);
    const names = [...named].map(([, name = '']) => name.replace(/_(?:bucket|sum|count)$/, ''));
    expect(names.length).toBeGreaterThan(10);
    expect(names.filter((name) => !known.has(name))).toEqual([]);
  });

  it('the rules of the sync use all its own metrics and no others, and the reference explains each', async () => {
    const all = await createSyncMetrics({ version: '0', process: false }).registry.getMetricsAsJSON();
    const own = all.filter(({ name }) => name.startsWith('muster_sync_'));
    const named = readFileSync('deploy/prometheus/muster-sync.rules.yaml', 'utf8').match(/\bmuster_\w+/g);
    expect(new Set(named)).toEqual(new Set(own.map(({ name }) => name)));
    const reference = readFileSync('docs/sign-in/reference/sync.md', 'utf8');
    for (const { help } of own) expect(reference).toContain(`| ${help} |`);
  });

  it('an alert advises only commands that read, or that the guides run for a sidecar', () => {
    const rules = JSON.stringify(read('deploy/prometheus/muster.rules.yaml'));
    const advised = [...rules.replaceAll(/ {{.*?}}/g, '').matchAll(/`muster ([^`]+)`/g)].map(([, command]) => command);
    const reading = ['describe', 'doctor', 'info', 'members', 'policy status'];
    const signing = ['maintenance start --reason TEXT', 'remove', 'renew'].map((command) => `${command} --http URL`);
    expect(new Set(advised)).toEqual(new Set([...reading, ...signing, 'init', 'invite']));
  });

  it.each(['muster', 'muster-sync'])('%s.rules.yaml has a test for every alert', (file) => {
    const rules = readFileSync(`deploy/prometheus/${file}.rules.yaml`, 'utf8');
    const tests = readFileSync(`deploy/prometheus/${file}.rules.test.yaml`, 'utf8');
    const alerts = [...rules.matchAll(/- alert: (\w+)/g)].map(([, name = '']) => name);
    expect(alerts.filter((name) => !new RegExp(`alertname(?:="|: )${name}\\b`).test(tests))).toEqual([]);
  });
});

describe('the components of the sidecar', () => {
  it.each(Object.entries(sidecarComponents()))('%s is what npm run docs makes of the patch', (file, text) => {
    expect(readFileSync(file, 'utf8')).toBe(text);
  });
});

describe('the Helm chart', () => {
  it('accepts exactly the settings of the agent as values, and its own section', () => {
    const { properties } = read('deploy/helm/muster/values.schema.json') as { properties: Record<string, unknown> };
    const own = new Set(['global', 'enabled', 'nameOverride', 'fullnameOverride', 'kubernetes']);
    const settings = Object.fromEntries(Object.entries(properties).filter(([key]) => !own.has(key)));
    expect(settings).toEqual(settingsSchema().properties);
  });
});
