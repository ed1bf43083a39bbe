import type { KeyObject } from 'node:crypto';
import type { NodeId, Version } from '../../base/brands.ts';
import { signParts, verifyParts, verifyPartsNow } from '../../platform/security/signature.ts';

/** What a member signs of its record. The state is missing, because other nodes assign it. */
export interface SignedFields {
  readonly id: NodeId;
  readonly version: Version;
  readonly left: boolean;
  readonly address: string;
  readonly metadata: Uint8Array;
}

/** Signs a record with the private key of its member. */
export function signRecord(mesh: string, fields: SignedFields, key: KeyObject): Uint8Array {
  return signParts(partsOf(mesh, fields), key);
}

/** Verifies the signature of a record in another thread. */
export async function verifyRecord(
  mesh: string,
  fields: SignedFields,
  signature: Uint8Array,
  key: KeyObject,
): Promise<boolean> {
  return verifyParts(partsOf(mesh, fields), signature, key);
}

/** Verifies the signature of a record at once, which takes 0.1 ms. */
export function verifyRecordNow(mesh: string, fields: SignedFields, signature: Uint8Array, key: KeyObject): boolean {
  return verifyPartsNow(partsOf(mesh, fields), signature, key);
}

function partsOf(mesh: string, { id, version, left, address, metadata }: SignedFields) {
  return ['muster-record-v1', mesh, id, String(version), left ? '1' : '0', address, metadata] as const;
}
