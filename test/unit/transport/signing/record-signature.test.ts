import { generateKeyPairSync } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { nodeId, type Version } from '../../../../src/base/brands.ts';
import { type SignedFields, signRecord, verifyRecord } from '../../../../src/transport/signing/record-signature.ts';

const RECORD: SignedFields = {
  id: nodeId('größe'),
  version: 1_795_253_412_345 as Version,
  left: false,
  address: 'a.example:7946',
  metadata: new Uint8Array([1, 2, 3]),
};

const KEYS = {
  'P-256': () => generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  Ed25519: () => generateKeyPairSync('ed25519'),
  RSA: () => generateKeyPairSync('rsa', { modulusLength: 2_048 }),
};

describe('signature of a record', () => {
  it.each(Object.entries(KEYS))('is valid with %s for the same mesh, content and key only', async (_, generate) => {
    const { publicKey, privateKey } = generate();
    const signature = signRecord('acme', RECORD, privateKey);
    expect(await verifyRecord('acme', RECORD, signature, publicKey)).toBe(true);
    expect(await verifyRecord('other', RECORD, signature, publicKey)).toBe(false);
    expect(await verifyRecord('acme', RECORD, signature, generate().publicKey)).toBe(false);
    expect(await verifyRecord('acme', RECORD, new Uint8Array(3), publicKey)).toBe(false);
  });

  it.each([
    { id: nodeId('other') },
    { version: (RECORD.version + 1) as Version },
    { left: true },
    { address: 'b.example:7946' },
    { metadata: new Uint8Array([1, 2, 4]) },
    // The same bytes with another boundary between two fields.
    { address: 'a.example:794', metadata: new Uint8Array([54, 1, 2, 3]) },
  ])('covers %o', async (change) => {
    const { publicKey, privateKey } = KEYS['P-256']();
    const signature = signRecord('acme', RECORD, privateKey);
    expect(await verifyRecord('acme', { ...RECORD, ...change }, signature, publicKey)).toBe(false);
  });

  it('is invalid if the key cannot sign', async () => {
    const { publicKey } = generateKeyPairSync('x25519');
    expect(await verifyRecord('acme', RECORD, new Uint8Array(64), publicKey)).toBe(false);
  });
});
