import { copyFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { assert, describe, expect, it, onTestFinished } from 'vitest';
import { nodeId } from '../../../src/base/brands.ts';
import { outagesJson } from '../../../src/memberlist/json/outage-text.ts';
import { OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import type { Observed } from '../../../src/memberlist/outages/outages.ts';
import { decodeHistory, encodeHistory } from '../../../src/state/history/stored-history.ts';
import { readSnapshot } from '../../../src/state/snapshot/snapshot.ts';
import { validMetadataOf } from '../../../src/wire/metadata.ts';
import { expectReplay, recordedLines } from '../../helpers/released/recordings.ts';
import { historyJson } from '../../helpers/released/saved-files.ts';

const pathOf = (release: string, name = ''): string => join('test/released', release, 'causes', name);
const RELEASES = readdirSync('test/released').filter((release) => existsSync(pathOf(release)));

async function opened(bytes: Uint8Array): Promise<Observed> {
  const stored = await decodeHistory(bytes, 'acme');
  assert(stored.kind === 'found');
  return stored.history;
}

describe.for(RELEASES)('failed checks as release %s stored them:', (release) => {
  const history = readFileSync(pathOf(release, 'history.json.gz'));

  it('the history has the outages that the release served, with their causes', async () => {
    const { members, until } = await opened(history);
    const served = OUTAGES.parse(JSON.parse(readFileSync(pathOf(release, 'outages.txt'), 'utf8')));
    const stored = [...members].map(([id, timeline]) => [id, outagesJson(id, timeline, until).outages]);
    const expected = served.members.map(({ id, outages }) => [
      id,
      outages.map(({ kind, start, cause }) => ({ kind, start, cause })),
    ]);
    expect(Object.fromEntries(stored)).toMatchObject(Object.fromEntries(expected));
    expect(Object.fromEntries(stored)).toMatchObject({
      'long-local': [{ cause: 'its server returned 503' }],
      'long-public': [{ cause: 'its public URL returned 503' }],
    });
  });

  it('the history keeps `vagueness` and `check` when it is written again', async () => {
    const released = gunzipSync(history).toString();
    // Only 0.10.0 wrote `check`.
    expect(released).toContain(release === '2563ea5' ? '"vagueness":-1,"check":"public"' : '"vagueness":-1');
    const written = await encodeHistory(await opened(history), 'acme', 1 << 20, JSON.parse(released).trust);
    expect(JSON.parse(gunzipSync(written).toString())).toMatchObject(historyJson(history));
  });

  it("the snapshot has the public check's fields in a record", async () => {
    const directory = mkdtempSync(join(tmpdir(), 'muster-released-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    copyFileSync(pathOf(release, 'snapshot.txt'), join(directory, 'snapshot.json'));
    const reading = await readSnapshot(directory, 'acme', nodeId('eu'), new Date('2100-01-01'));
    assert(reading.kind === 'found');
    const record = reading.snapshot.records.find(({ id }) => id === 'last-public');
    expect(record && validMetadataOf(record.metadata)).toMatchObject({
      failsOnlyPublicCheck: true,
      serviceCertificateExpiresAt: expect.any(String),
    });
  });

  it('the recording has the same effects, unless the rules have changed', () => {
    const lines = recordedLines(pathOf(release, 'recording.br'));
    expect(lines.length).toBeGreaterThan(200);
    expectReplay(lines);
  });
});
