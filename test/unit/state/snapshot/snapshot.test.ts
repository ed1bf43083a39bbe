import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { nodeId, unixMillis, type Version } from '../../../../src/base/brands.ts';
import { readSnapshot, writeSnapshot } from '../../../../src/state/snapshot/snapshot.ts';
import { MemberRecord } from '../../../../src/store/record.ts';
import { encodeMetadata } from '../../../../src/wire/metadata.ts';

const NOW = new Date('2026-11-21T12:00:00Z');
const CONFIGURED = { apiEndpoint: '', apiPort: 443, labels: {} };
const PUBLISHED = { apiEndpoint: 'https://api.example.com', apiPort: 8443, labels: { env: 'prod' } };
const SNAPSHOT = {
  mesh: 'fleet',
  nodeId: nodeId('a'),
  version: 7 as Version,
  records: [
    new MemberRecord(
      nodeId('b'),
      { version: 5 as Version, state: 'DEAD', left: false, diedAfter: 20, address: '10.0.0.1:7946' },
      encodeMetadata(PUBLISHED),
    ),
  ],
  metadata: { configured: CONFIGURED, published: PUBLISHED },
  apiServer: {
    endpoint: PUBLISHED.apiEndpoint,
    status: 'UNREACHABLE',
    since: unixMillis(9),
    message: 'connection refused',
    kubernetesVersion: 'v1.31.1+k3s1',
  },
  authServer: { status: 'NOT_READY', since: unixMillis(8), message: 'no rights' },
} as const;

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'muster-snapshot-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

const read = async (self = 'a') => readSnapshot(directory, 'fleet', nodeId(self), NOW);

it('a snapshot is read back unchanged by the same node', async () => {
  await writeSnapshot(directory, SNAPSHOT);
  expect(await read()).toEqual({ kind: 'found', snapshot: SNAPSHOT });
});

it('a snapshot opens whole if a text in it has U+FFFD', async () => {
  const snapshot = { ...SNAPSHOT, overrides: 'cluster: { annotations: { city: Z\uFFFDrich } }' };
  await writeSnapshot(directory, snapshot);
  expect(await read()).toEqual({ kind: 'found', snapshot });
});

it('a snapshot of another node id is used for its records only', async () => {
  await writeSnapshot(directory, SNAPSHOT);
  const { mesh, records } = SNAPSHOT;
  expect(await read('c')).toEqual({ kind: 'found', snapshot: { mesh, nodeId: 'c', version: 0, records } });
});

it.each([
  { ...PUBLISHED, apiEndpoint: 'https://me:secret@api.example.com' },
  { ...PUBLISHED, apiPort: 0 },
  { ...PUBLISHED, labels: { '-': 'x' } },
])('a snapshot with the metadata %j is set aside as damaged', async (published) => {
  await writeSnapshot(directory, SNAPSHOT);
  const file = join(directory, 'snapshot.json');
  const content = JSON.parse(readFileSync(file, 'utf8')) as object;
  writeFileSync(file, JSON.stringify({ ...content, metadata: { configured: CONFIGURED, published } }));
  expect(await read()).toMatchObject({ kind: 'unusable', code: 'SNAPSHOT_DAMAGED' });
  expect(readdirSync(directory)).toEqual([expect.stringMatching(/^snapshot\.json\.damaged-/)]);
});

it('records that a peer would refuse are dropped, and the others are used', async () => {
  const claim = { version: 5 as Version, state: 'HEALTHY', left: false, address: '10.0.0.1:7946' } as const;
  const metadata = encodeMetadata(PUBLISHED);
  const spoilt = [
    new MemberRecord(nodeId(''), claim, metadata),
    new MemberRecord(nodeId('\u001b[31m'), claim, metadata),
    new MemberRecord(nodeId('address'), { ...claim, address: 'nowhere' }, metadata),
    new MemberRecord(nodeId('metadata'), claim, new Uint8Array(3)),
    new MemberRecord(nodeId('a'), claim, metadata),
  ];
  await writeSnapshot(directory, { ...SNAPSHOT, records: [...spoilt, ...SNAPSHOT.records] });
  expect(await read()).toMatchObject({ kind: 'found', snapshot: { records: [{ id: 'b' }] } });
});
