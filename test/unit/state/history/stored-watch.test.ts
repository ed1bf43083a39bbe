import { hash } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { invariant } from '../../../../src/base/invariant.ts';
import type { KnownUrl, StoredWatch } from '../../../../src/memberlist/services/urls/watch-memory.ts';
import { decodeHistory, encodeHistory } from '../../../../src/state/history/stored-history.ts';
import { NOON } from '../../http/fixture.ts';
import { historyOf } from '../../http/outage-history.ts';

const OUTAGES = historyOf([['eu', 60_000]]).toStore();
const CHAIN = { state: 'verified', issuer: 'issuer', authorities: 'public' } as const;
const KNOWN: KnownUrl = {
  usual: {
    outcome: 'notFound',
    redirectsTo: 'login.example',
    hasGoodCertificate: true,
    trusted: CHAIN,
    refuses: false,
    loops: true,
  },
  fault: {
    reply: {
      outcome: 'gatewayError',
      status: 502,
      certificate: 'expired',
      chain: CHAIN,
      loops: true,
      breaksHandshake: true,
    },
    isFirm: true,
  },
  changedAt: NOON,
};
const WATCH: StoredWatch = { urls: [['eu', KNOWN]] };

/** Returns the memory in a stored history, and checks that the outages beside it are whole. */
async function memoryIn(bytes: Uint8Array): Promise<StoredWatch | undefined> {
  const reading = await decodeHistory(bytes, 'shop');
  invariant(reading.kind === 'found', 'the history opens');
  expect(reading.history.members).toEqual(OUTAGES.members);
  return reading.history.watch;
}

const roundTrip = async (watch: StoredWatch, maxBytes = 65_536) =>
  memoryIn(await encodeHistory({ ...OUTAGES, watch }, 'shop', maxBytes));

async function opened(watch: unknown): Promise<StoredWatch | undefined> {
  const content = JSON.parse(gunzipSync(await encodeHistory(OUTAGES, 'shop', 65_536)).toString());
  return memoryIn(gzipSync(JSON.stringify({ ...content, watch })));
}

describe('the stored memory of the watch of URLs', () => {
  it('opens as it was written', async () => {
    expect(await roundTrip(WATCH)).toEqual(WATCH);
  });

  it('is absent if no URL is known', async () => {
    expect(await roundTrip({ urls: [] })).toBeUndefined();
  });

  it('gives way to the outages in a store with little room', async () => {
    const urls = Array.from({ length: 64 }, (_, at) => [hash('sha256', `${at}`), KNOWN] as const);
    expect(await roundTrip({ urls }, 2_000)).toBeUndefined();
  });

  it('opens with the queries that release 0.12.0 has stored', async () => {
    const queries = [{ query: { selector: [], prefer: [{ key: 'role' }] }, readAt: NOON }];
    expect(await opened({ ...WATCH, queries })).toEqual(WATCH);
  });

  it.each([null, 7, 'text', [], { urls: {} }])('costs no outage if it is %j', async (watch) => {
    expect((await opened(watch))?.urls ?? []).toEqual([]);
  });

  it.each([
    null,
    { ...KNOWN, changedAt: -1 },
    { ...KNOWN, usual: { outcome: 'gatewayError' } },
    { ...KNOWN, fault: { reply: { outcome: 'fire' }, isFirm: true } },
    { ...KNOWN, fault: { reply: { outcome: 'response', redirectsTo: 'a\n\u001B[2J' }, isFirm: true } },
  ])('drops only the invalid URL %j', async (known) => {
    expect(await opened({ ...WATCH, urls: [['us', known], ...WATCH.urls] })).toEqual(WATCH);
  });

  it('is dropped if it has more entries than an agent stores', async () => {
    const urls = Array.from({ length: 500 }, (_, at) => [`url${at}`, KNOWN]);
    expect(await opened({ ...WATCH, urls })).toBeUndefined();
  });
});
