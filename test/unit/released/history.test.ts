import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { assert, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { Now } from '../../../src/base/brands.ts';
import { HOUR_MS } from '../../../src/base/duration.ts';
import { outagesJson } from '../../../src/memberlist/json/outage-text.ts';
import { OUTAGES } from '../../../src/memberlist/json/response-shapes.ts';
import { type Observed, OutageHistory } from '../../../src/memberlist/outages/outages.ts';
import { decodeHistory, encodeHistory } from '../../../src/state/history/stored-history.ts';
import { HISTORY_KEY } from '../../../src/state/snapshot/state-rules.ts';
import { historyJson } from '../../helpers/released/saved-files.ts';

const pathOf = (release: string, name = ''): string => join('test/released', release, 'history', name);
const RELEASES = readdirSync('test/released').filter((release) => existsSync(pathOf(release)));

function inFolder(release: string): Buffer {
  return readFileSync(pathOf(release, 'history.json.gz'));
}

function inSecret(release: string): Buffer {
  const secret = parse(readFileSync(pathOf(release, 'state-secret.yaml'), 'utf8')) as { data: Record<string, string> };
  return Buffer.from(secret.data[HISTORY_KEY] ?? '', 'base64');
}

async function opened(bytes: Uint8Array): Promise<Observed> {
  const stored = await decodeHistory(bytes, 'acme');
  assert(stored.kind === 'found');
  return stored.history;
}

function outagesIn({ members, until }: Observed) {
  return Object.fromEntries([...members].map(([id, timeline]) => [id, outagesJson(id, timeline, until).outages]));
}

describe.for(RELEASES)('the history of release %s', (release) => {
  describe.for([
    { store: 'data folder', bytes: inFolder(release) },
    { store: 'state Secret', bytes: inSecret(release) },
  ])('in the $store', ({ bytes }) => {
    it('has the outages that ended and those that last', async () => {
      const outages = outagesIn(await opened(bytes));
      const end: unknown = expect.any(String);
      expect(outages).toMatchObject({
        eu: [],
        ap: [{ kind: 'failure', cause: 'its server returned 503', count: 1, end }],
        us: [{ kind: 'maintenance', cause: 'Umzug nach Zürich: #7', count: 1, end }],
        sa: [{ kind: 'failure' }],
        za: [{ kind: 'stopped' }],
      });
      expect([outages['sa']?.[0]?.end, outages['za']?.[0]?.end]).toEqual([undefined, undefined]);
    });

    it('gives an agent that starts an hour later the outages that the release served', async () => {
      const stored = await opened(bytes);
      const history = new OutageHistory(1_000);
      history.advance({ wall: stored.until + HOUR_MS, monotonic: 0 } as Now);
      history.adopt(stored);
      for (const id of stored.members.keys()) history.note(id, { kind: 'unobserved', cause: 'this agent is joining' });

      const served = OUTAGES.parse(JSON.parse(readFileSync(pathOf(release, 'outages.txt'), 'utf8')));
      // An outage that lasted is known only up to the time of the last write.
      const writtenAt = new Date(stored.until).toISOString();
      const seconds: unknown = expect.any(Number);
      const expected = served.members.map(({ id, outages }) => [
        id,
        outages.map((one) => (one.end === undefined ? { ...one, end: writtenAt, seconds } : one)),
      ]);
      expect(outagesIn(history.read())).toEqual(Object.fromEntries(expected));
    });

    it('loses nothing when it is written again', async () => {
      const released = historyJson(bytes);
      const written = await encodeHistory(await opened(bytes), 'acme', 1 << 20, released.trust);
      expect(JSON.parse(gunzipSync(written).toString())).toMatchObject(released);
    });
  });
});
