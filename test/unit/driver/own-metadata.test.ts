import { expect, it } from 'vitest';
import { MAX_ID_BYTES, nodeId, unixMillis } from '../../../src/base/brands.ts';
import { OwnMetadata, type Role, underConfiguration } from '../../../src/driver/own-metadata.ts';
import { metadataSizeProblem } from '../../../src/platform/config/conflicts.ts';
import { DEFAULT_WIRE_LIMITS } from '../../../src/wire/limits.ts';
import { decodeMetadata } from '../../../src/wire/metadata.ts';
import { RELAY_RULES } from '../../../src/wire/relay-metadata.ts';

const AUTHORITY = `-----BEGIN CERTIFICATE-----\n${`${'A'.repeat(64)}\n`.repeat(40)}-----END CERTIFICATE-----\n`;
const CONFIGURED = { apiEndpoint: 'https://a.example', apiPort: 443, labels: { env: 'dev', tier: 'gold' } };
const PUBLISHED = { apiEndpoint: 'https://b.example', apiPort: 8443, labels: { env: 'prod' } };
const BEFORE = { configured: CONFIGURED, published: PUBLISHED };

it('own metadata: without a snapshot the configuration applies', () => {
  expect(underConfiguration(CONFIGURED, undefined)).toEqual(CONFIGURED);
});

it('own metadata: published values are kept while the configuration is unchanged', () => {
  const same = { ...CONFIGURED, labels: Object.assign(Object.create(null), { tier: 'gold', env: 'dev' }) };
  expect(underConfiguration(same, BEFORE)).toEqual(PUBLISHED);
});

it.each([
  [{ apiEndpoint: 'https://c.example' }],
  [{ apiPort: 1 }],
  [{ labels: { env: 'dev' } }],
  [{ labels: {}, apiPort: 2 }],
])('own metadata: the changed setting %j applies, and other published values are kept', (changed) => {
  expect(underConfiguration({ ...CONFIGURED, ...changed }, BEFORE)).toEqual({ ...PUBLISHED, ...changed });
});

it('own metadata: the configuration applies if the merged metadata would be too large', () => {
  const labels = Object.fromEntries(
    Array.from({ length: 64 }, (_, at) => [`k${at}-${'x'.repeat(50)}`, 'v'.repeat(50)]),
  );
  const before = { configured: CONFIGURED, published: { ...CONFIGURED, labels } };
  expect(underConfiguration({ ...CONFIGURED, apiPort: 1 }, before).labels).toEqual(labels);
  const configured = { ...CONFIGURED, apiEndpoint: `https://a.example/${'x'.repeat(2_000)}` };
  expect(underConfiguration(configured, before)).toEqual(configured);
});

/** The optional keys that a node publishes beside labels of about this size. */
function optionalKeys(labelBytes: number) {
  const count = Math.floor(labelBytes / 126);
  const labels = Object.fromEntries(
    Array.from({ length: count }, (_, at) => [`${at}`.padEnd(63, 'x'), 'v'.repeat(63)]),
  );
  const own = new OwnMetadata({ ...CONFIGURED, labels });
  own.observe({ musterVersion: '1.0.0', authUrl: `https://a/${'x'.repeat(2_000)}`, certificateAuthority: AUTHORITY });
  const metadata = decodeMetadata(own.encoded);
  return metadata.ok ? Object.keys(metadata.value).slice(3) : metadata.error;
}

it('own metadata: what does not fit is left out, first the certificate authority and then the auth URL', () => {
  expect(optionalKeys(2_000)).toEqual(['authUrl', 'certificateAuthority', 'musterVersion']);
  expect(optionalKeys(5_000)).toEqual(['authUrl', 'musterVersion']);
  expect(optionalKeys(7_000)).toEqual(['musterVersion']);
});

it('own metadata: the largest settings are published whole, without observations', () => {
  const labels = Object.fromEntries(Array.from({ length: 64 }, (_, at) => [`${at}`.padEnd(60, 'x'), 'v'.repeat(60)]));
  const settings = { apiEndpoint: 'https://a/'.padEnd(120, 'x'), apiPort: 8443, labels };
  expect(metadataSizeProblem(settings)).toBeUndefined();
  const own = new OwnMetadata(settings);
  own.observe({ apiServer: { status: 'NOT_READY', since: unixMillis(1), message: 'x'.repeat(200) } });
  expect(own.encoded.length).toBeLessThanOrEqual(DEFAULT_WIRE_LIMITS.maxMetadataBytes);
  expect(decodeMetadata(own.encoded)).toEqual({ ok: true, value: settings });
});

it('own metadata: what was found at an endpoint is forgotten with it, and survives a restart without a change', () => {
  const apiServer = { status: 'READY', since: unixMillis(1), message: '' } as const;
  const own = new OwnMetadata(CONFIGURED);
  own.observe({ apiServer, certificateAuthority: AUTHORITY, musterVersion: '1.0.0' });
  const kept = own.toKeep;
  own.set({ ...CONFIGURED, apiEndpoint: 'https://other.example' });
  expect(own.observations).toEqual({ musterVersion: '1.0.0' });
  own.observe({ apiServerUnknown: 'the health check returned 401' });
  own.set(CONFIGURED);
  expect(own.observations).toEqual({ musterVersion: '1.0.0' });

  const restarted = new OwnMetadata(CONFIGURED);
  restarted.restore(kept);
  expect(restarted.observations).toEqual({ apiServer, certificateAuthority: AUTHORITY });
  const moved = new OwnMetadata({ ...CONFIGURED, apiEndpoint: 'https://other.example' });
  moved.restore(kept);
  expect(moved.observations).toEqual({});
});

const LONGEST_IDS = ['a', 'b'].map((letter) => nodeId(letter.repeat(MAX_ID_BYTES)));

it.each<[Role, object]>([
  ['plaintext', {}],
  ['direct', { relaysGossip: false, relaysTunnels: true }],
  ['replica', { relaysGossip: false }],
  ['relay', { relaysGossip: true, relaysTunnels: true }],
  ['outbound', { tunnelRelays: LONGEST_IDS }],
])('own metadata: the keys about relays fit beside the largest settings: %s', (role, keys) => {
  const outbound = role === 'outbound';
  const labels = Object.fromEntries(Array.from({ length: 64 }, (_, at) => [`${at}`.padEnd(50, 'x'), 'v'.repeat(50)]));
  const settings = { apiEndpoint: 'https://a/', apiPort: 8443, labels };
  while (metadataSizeProblem({ labels, apiEndpoint: `${settings.apiEndpoint}x` }, { outbound }) === undefined) {
    settings.apiEndpoint += 'x';
  }
  const own = new OwnMetadata(settings, role);
  own.observe({ relaysTunnels: true, tunnelRelays: LONGEST_IDS, authUrl: `https://a/${'x'.repeat(300)}` });
  const relays = outbound ? LONGEST_IDS : [];
  const published = RELAY_RULES.withRelays(own.encoded, relays);
  expect(published.length).toBeLessThanOrEqual(DEFAULT_WIRE_LIMITS.maxMetadataBytes);
  expect(decodeMetadata(published)).toEqual({ ok: true, value: { ...settings, ...keys, ...(outbound && { relays }) } });
});

it('own metadata: an observation leaves the others alone, and only undefined withdraws one', () => {
  const own = new OwnMetadata(CONFIGURED);
  own.observe({ musterVersion: '1.0.0', keepsState: true });
  expect([own.observe({}), own.observe({ hasDuplicate: undefined })]).toEqual([false, false]);
  expect(own.observe({ hasDuplicate: true, keepsState: undefined })).toBe(true);
  expect(own.observations).toStrictEqual({ musterVersion: '1.0.0', hasDuplicate: true });
});
