import { X509Certificate } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { generate, type SubjectAltNameEntry } from 'selfsigned';

const DAY_MS = 24 * 60 * 60 * 1_000;

/** A certificate and its private key, both in PEM. */
export interface Issued {
  readonly cert: string;
  readonly key: string;
}

/** A self-signed certificate for 127.0.0.1 and `localhost`, valid for a day. */
export async function selfSigned(name: string): Promise<Issued> {
  const altNames = [
    { type: 2 as const, value: 'localhost' },
    { type: 7 as const, ip: '127.0.0.1' },
  ];
  const made = await generate([{ name: 'commonName', value: name }], {
    keyType: 'ec',
    notAfterDate: new Date(Date.now() + DAY_MS),
    extensions: [{ name: 'subjectAltName', altNames }],
  });
  return { cert: made.cert, key: made.private };
}

/** Writes a new certificate and its key into a directory, and replaces existing ones. */
export async function writeCertificate(directory: string, name: string) {
  const { cert, key } = await selfSigned(name);
  const files = { cert: join(directory, 'tls.crt'), key: join(directory, 'tls.key') };
  await Promise.all([writeFile(files.cert, cert), writeFile(files.key, key)]);
  return { ...files, ca: cert };
}

export interface MadeCertificate {
  readonly issuer?: Issued;
  /** Default: one URI, the identity of the node `c1` in the mesh `acme`. */
  readonly names?: readonly SubjectAltNameEntry[];
  readonly isCa?: boolean;
  readonly keyType?: 'ec' | 'rsa';
  readonly usages?: { readonly serverAuth?: boolean; readonly clientAuth?: boolean };
  readonly from?: Date;
  readonly to?: Date;
}

/** Makes the certificate of a node, valid from an hour ago for a day. Without an issuer it signs itself. */
export async function makeCertificate({
  issuer,
  names = [{ type: 6, value: 'spiffe://acme/node/c1' }],
  isCa = false,
  keyType = 'ec',
  usages = { serverAuth: true, clientAuth: true },
  from = new Date(Date.now() - DAY_MS / 24),
  to = new Date(Date.now() + DAY_MS),
}: MadeCertificate = {}): Promise<Issued> {
  const made = await generate([{ name: 'commonName', value: isCa ? `CA ${Math.random()}` : 'node' }], {
    keyType,
    algorithm: 'sha256',
    notBeforeDate: from,
    notAfterDate: to,
    extensions: [
      { name: 'basicConstraints', cA: isCa, critical: true },
      { name: 'keyUsage', digitalSignature: true, keyCertSign: isCa, critical: true },
      ...(isCa ? [] : [{ name: 'extKeyUsage' as const, ...usages }]),
      ...(names.length > 0 ? [{ name: 'subjectAltName' as const, altNames: [...names] }] : []),
    ],
    ...(issuer === undefined ? {} : { ca: issuer }),
  });
  return { cert: made.cert, key: made.private };
}

/** Makes a CA, valid for a year. */
export async function makeCa(): Promise<Issued> {
  return makeCertificate({ isCa: true, names: [], to: new Date(Date.now() + 365 * DAY_MS) });
}

/** Makes the certificate of a node. */
export async function makeNodeCertificate(mesh: string, id: string, issuer: Issued): Promise<Issued> {
  return makeCertificate({ issuer, names: [{ type: 6, value: `spiffe://${mesh}/node/${id}` }] });
}

/** The environment variables with which an agent uses a certificate. */
export function tlsSettings({ cert, key }: Issued, ca: Issued): Readonly<Record<string, string>> {
  return { MUSTER_GOSSIP_TLS_CERT: cert, MUSTER_GOSSIP_TLS_KEY: key, MUSTER_GOSSIP_TLS_CA: ca.cert };
}

export function parsed({ cert }: Issued): X509Certificate {
  return new X509Certificate(cert);
}
