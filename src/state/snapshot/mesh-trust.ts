/**
 * Tells a mesh from an earlier one of the same name. `muster init` creates a new CA and a new policy key, whereas a
 * mesh that replaces its CA keeps its policy keys, and trusts both CAs for a while.
 */
import { hash, type X509Certificate } from 'node:crypto';
import * as z from 'zod';

/** The public keys that an agent trusts: hashes of its CAs' keys, and its policy keys. It is empty without a CA. */
export type MeshTrust = readonly string[];

/** The stored field. Files without it count as those of the present mesh. */
export const MESH_TRUST = z.array(z.string()).optional().catch(undefined);

export const EARLIER_MESH = 'it is from a mesh of the same name, but with another CA and other policy keys';

export function meshTrustOf(authorities: readonly X509Certificate[], policyKeys: readonly string[]): MeshTrust {
  const hashes = authorities.map(({ publicKey }) =>
    hash('sha256', publicKey.export({ type: 'spki', format: 'der' }), 'base64'),
  );
  return hashes.length === 0 ? [] : [...hashes, ...policyKeys];
}

export function isFromEarlierMesh(stored: MeshTrust | undefined, own: MeshTrust): boolean {
  return stored !== undefined && stored.length > 0 && own.length > 0 && !stored.some((key) => own.includes(key));
}
