import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { framed, MessageReader } from '../../../../src/transport/grpc/frames.ts';

/** What a reader makes of bytes that come in pieces of these lengths, taken in turn. */
function readIn(bytes: Buffer, lengths: readonly number[]): { isValid: boolean; messages: string[] } {
  const reader = new MessageReader();
  const messages: Buffer[] = [];
  let isValid = true;
  for (let at = 0, turn = 0; at < bytes.length; turn += 1) {
    const end = at + (lengths[turn % lengths.length] ?? 1);
    isValid &&= reader.read(Buffer.from(bytes.subarray(at, end)), (message) => messages.push(message));
    at = end;
  }
  // Read at the end: a message must not change when more arrives.
  return { isValid, messages: messages.map((message) => message.toString('hex')) };
}

describe('gRPC frames: messages', () => {
  it('are read completely and in order, however their bytes are split', async () => {
    const message = fc.uint8Array({ maxLength: 300 }).map((bytes) => Buffer.from(bytes));
    const lengths = fc.array(fc.integer({ min: 1, max: 400 }), { minLength: 1, maxLength: 20 });
    await fc.assert(
      fc.property(fc.array(message, { maxLength: 10 }), lengths, (messages, pieces) => {
        expect(readIn(Buffer.concat(messages.map(framed)), pieces)).toEqual({
          isValid: true,
          messages: messages.map((one) => one.toString('hex')),
        });
      }),
    );
  });

  it('that are compressed or too long are refused after their header', () => {
    expect(readIn(Buffer.from([1, 0, 0, 0, 1]), [5]).isValid).toBe(false);
    expect(readIn(Buffer.from([0, 0xff, 0xff, 0xff, 0xff]), [1]).isValid).toBe(false);
  });
});
