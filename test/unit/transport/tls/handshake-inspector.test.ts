import { expect, test } from 'vitest';
import { HandshakeInspector } from '../../../../src/transport/tls/handshake-inspector.ts';

const SECRET = Buffer.from(`CLIENT_HANDSHAKE_TRAFFIC_SECRET 00 ${'01'.repeat(32)}\n`);
/**
 * Two successive records with that secret: the name of the curve P-256, and the type of the field of an unnamed curve.
 */
const NAMED = Buffer.from('170303001a1dd7478900455bffc5742dda4b1c5b98eceeb8a4ca20285a002a', 'hex');
const UNNAMED = Buffer.from('17030300197c486ec320819a3c4b5106cdbe43265d45efe27c5d9bfdeff5', 'hex');

test('OpenSSL gets no certificate with a curve of its own, which takes 200 ms to parse', () => {
  const inspector = new HandshakeInspector();
  inspector.use(SECRET);
  expect([NAMED, UNNAMED].map((record) => inspector.admits(record))).toEqual([true, false]);
});

test('OpenSSL gets records that cannot be decrypted, and answers them with an alert', () => {
  const inspector = new HandshakeInspector();
  inspector.use(SECRET);
  expect(inspector.admits(UNNAMED)).toBe(true);
});

test('an alert between two parts of a certificate does not hide its curve', () => {
  const inspector = new HandshakeInspector();
  inspector.use(SECRET);
  // The second one has the warning "user canceled".
  const records = [
    '17030300141dd747510e0f5ebd178feb217819e59f53711ce5',
    '17030300135794333847eba366d139903dda750aa5442a1b',
    '170303001437796454e80dad3b4fbf900adb1fdbc9b6558a25',
  ];
  expect(records.map((record) => inspector.admits(Buffer.from(record, 'hex')))).toEqual([true, true, false]);
});
