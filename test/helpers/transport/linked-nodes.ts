import type { GossipTls } from '../../../src/platform/config/effective.ts';
import { type Issued, makeCertificate } from '../platform/certificates.ts';

/** The mesh of the tests of links. */
export const MESH = 'acme';

/** @param ageMs how long ago it was issued. A younger one replaces an older one */
export async function certificateOf(id: string, issuer: Issued, ageMs = 3_600_000): Promise<Issued> {
  const names = [{ type: 6 as const, value: `spiffe://${MESH}/node/${id}` }];
  return makeCertificate({ issuer, names, from: new Date(Date.now() - ageMs) });
}

/** The settings with which a running node gets other certificates. */
export function sourcesOf(credentials: Issued, ...cas: readonly Issued[]): GossipTls {
  return { ...credentials, ca: cas.map(({ cert }) => cert).join('\n') };
}
