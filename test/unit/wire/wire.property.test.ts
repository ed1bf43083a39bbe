// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { unixMillis } from '../../../src/base/brands.ts';
import { recordBytes } from '../../../src/store/delta.ts';
import { MemberRecord } from '../../../src/store/record.ts';
import {
  decodeDeltaResponse,
  decodeDiff,
  decodeHeartbeatRequest,
  decodeStepRequest,
  decodeStepResponse,
} from '../../../src/wire/decode.ts';
import { encodeDeltaResponse, encodeDiff, encodeHeartbeatRequest, encodeStep } from '../../../src/wire/encode.ts';
import { decodeMetadata, encodeMetadata } from '../../../src/wire/metadata.ts';
import {
  deltaAnswers,
  diffs,
  heartbeats,
  metadatas,
  nodeIds,
  records,
  times,
} from '../../helpers/store/arbitraries.ts';

const DECODERS = [decodeHeartbeatRequest, decodeDiff, decodeDeltaResponse];
const whole = <Message>(message: Message) => ({ ok: true, value: { message, refusals: [] } });

const ownMessages = fc.oneof(
  heartbeats.map(encodeHeartbeatRequest),
  diffs.map(encodeDiff),
  deltaAnswers.map(encodeDeltaResponse),
);
const damaged = damagedOf(ownMessages);

/** Bytes with a few of them changed, left out or doubled. */
function damagedOf(whole: fc.Arbitrary<Uint8Array>): fc.Arbitrary<Uint8Array> {
  const changes = fc.array(fc.tuple(fc.nat(), fc.nat(255), fc.constantFrom('set', 'cut', 'insert')), {
    minLength: 1,
    maxLength: 6,
  });
  return fc.tuple(whole, changes).map(([bytes, changes]) => {
    const damaged = [...bytes];
    for (const [place, byte, how] of changes) {
      const at = place % (damaged.length + 1);
      if (how === 'set') damaged[at] = byte;
      else damaged.splice(at, how === 'cut' ? 1 : 0, ...(how === 'insert' ? [byte] : []));
    }
    return Uint8Array.from(damaged);
  });
}

function decodesOrRefuses(bytes: Uint8Array): void {
  for (const decode of DECODERS) {
    const result = decode(bytes);
    expect(result.ok ? result.value.message.source : result.error.detail).toMatch(/^\P{Cc}+$/u);
  }
}

describe('every message is the same after encoding and decoding', () => {
  test('heartbeat', async () => {
    await fc.assert(
      fc.property(heartbeats, (message) => {
        expect(decodeHeartbeatRequest(encodeHeartbeatRequest(message))).toEqual(whole(message));
      }),
    );
  });

  test('diff, in both directions', async () => {
    await fc.assert(
      fc.property(diffs, (message) => {
        expect(decodeDiff(encodeDiff(message))).toEqual(whole(message));
      }),
    );
  });

  test('delta', async () => {
    await fc.assert(
      fc.property(deltaAnswers, (message) => {
        expect(decodeDeltaResponse(encodeDeltaResponse(message))).toEqual(whole(message));
      }),
    );
  });

  test('the time of a heartbeat, to the millisecond', async () => {
    await fc.assert(
      fc.property(nodeIds, times, (source, sentAt) => {
        const bytes = encodeHeartbeatRequest({ source, mesh: '', sentAt: unixMillis(sentAt), digest: new Map() });
        expect(decodeHeartbeatRequest(bytes)).toMatchObject({ value: { message: { sentAt } } });
      }),
      { numRuns: 500 },
    );
  });
});

describe('no bytes make a decoder throw', () => {
  test('random bytes', async () => {
    await fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), decodesOrRefuses), { numRuns: 1_000 });
  });

  test('damaged messages', async () => {
    await fc.assert(fc.property(damaged, decodesOrRefuses), { numRuns: 1_000 });
  });

  test('damaged steps', async () => {
    const steps = fc.oneof(
      fc.uint8Array({ maxLength: 100 }).map((bytes) => Buffer.from(bytes)),
      damaged.map((bytes) => encodeStep({ number: 1, step: 'diff', message: Buffer.from(bytes) })),
      damaged.map((bytes) => Buffer.concat([Buffer.from([34, bytes.length & 127]), bytes])),
      damaged.map((bytes) => Buffer.from(bytes)),
    );
    await fc.assert(
      fc.property(steps, (bytes) => {
        const request = decodeStepRequest(bytes);
        decodesOrRefuses(request.ok ? request.value.message : bytes);
        expect(request.ok ? request.value.step : request.error.detail).toMatch(/^\P{Cc}+$/u);
        const response = decodeStepResponse(bytes);
        const refusal = response.ok && response.value.step === 'refused' ? response.value : undefined;
        expect(refusal?.detail ?? '').toMatch(/^\P{Cc}*$/u);
      }),
      { numRuns: 1_000 },
    );
  });

  test('random metadata', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        expect(decodeMetadata(bytes)).toHaveProperty('ok');
      }),
      { numRuns: 1_000 },
    );
  });
});

test('a damaged message that can be decoded is the same after encoding it again', async () => {
  await fc.assert(
    fc.property(damaged, (bytes) => {
      const first = decodeDiff(bytes);
      if (!first.ok) return;
      expect(decodeDiff(encodeDiff(first.value.message))).toEqual(whole(first.value.message));
    }),
    { numRuns: 500 },
  );
});

test('an encoded record has at most the size that a delta counts for it', async () => {
  await fc.assert(
    fc.property(records, fc.nat(8_000), (record, padding) => {
      const sized = new MemberRecord(record.id, record, new Uint8Array(record.metadata.length + padding));
      const envelope = { source: record.id, mesh: '' };
      const bytes = encodeDeltaResponse({ ...envelope, delta: [sized] }).length;
      const empty = encodeDeltaResponse({ ...envelope, delta: [] }).length;
      expect(bytes - empty).toBeLessThanOrEqual(recordBytes(sized));
    }),
  );
});

describe('metadata', () => {
  test('are the same after encoding and decoding', async () => {
    await fc.assert(
      fc.property(metadatas, (metadata) => {
        expect(decodeMetadata(encodeMetadata(metadata))).toEqual({ ok: true, value: metadata });
      }),
    );
  });

  test('damaged ones drop their record, or arrive byte for byte', async () => {
    await fc.assert(
      fc.property(records, damagedOf(metadatas.map(encodeMetadata)), (record, bytes) => {
        const delta = [new MemberRecord(record.id, record, new Uint8Array(bytes))];
        const decoded = decodeDeltaResponse(encodeDeltaResponse({ source: record.id, mesh: '', delta }));
        expect(decoded.ok && decoded.value.message.delta).toEqual(decodeMetadata(bytes).ok ? delta : []);
      }),
      { numRuns: 500 },
    );
  });

  test('equal metadata are equal bytes, whatever the order of their labels', async () => {
    await fc.assert(
      fc.property(metadatas, (metadata) => {
        const labels = Object.fromEntries(Object.entries(metadata.labels).toReversed());
        expect(encodeMetadata({ ...metadata, labels })).toEqual(encodeMetadata(metadata));
      }),
    );
  });
});
